//! A client of the wormhole endpoint that says what a test says and shows every frame.

use std::time::Duration;

use futures_util::{SinkExt as _, StreamExt as _};
use sealpost_relay::{WebConfig, WormholeConfig};
use sealpost_testkit::wait::{until_some, within};
use serde_json::{Value, json};
use tokio::net::{TcpSocket, TcpStream};
use tokio_tungstenite::WebSocketStream;
use tokio_tungstenite::tungstenite::client::IntoClientRequest as _;
use tokio_tungstenite::tungstenite::{Error, Message};

/// The wormhole endpoint of a configuration.
pub(crate) fn wormhole(web: &mut WebConfig) -> &mut WormholeConfig {
    web.wormhole.as_mut().unwrap()
}

/// One connection.
pub(crate) struct Person {
    socket: WebSocketStream<TcpStream>,
    said: u64,
}

impl Person {
    /// A connection that has read its welcome.
    pub(crate) async fn connect(port: u16) -> Self {
        Self::connect_as(port, &[]).await.unwrap()
    }

    /// Tries until there is a place.
    pub(crate) async fn connect_in_the_end(port: u16, headers: &[(&'static str, &str)]) -> Self {
        until_some("a connection is accepted", async || {
            Self::connect_as(port, headers).await.ok()
        })
        .await
    }

    /// With headers; the status if that is refused, or nought if nothing was said.
    pub(crate) async fn connect_as(
        port: u16,
        headers: &[(&'static str, &str)],
    ) -> Result<Self, u16> {
        let stream = TcpStream::connect(("127.0.0.1", port)).await.unwrap();
        Self::upgrade(stream, port, headers).await
    }

    /// With a system that takes little in before it is read.
    pub(crate) async fn connect_narrow(port: u16) -> Self {
        let socket = TcpSocket::new_v4().unwrap();
        socket.set_recv_buffer_size(4_096).unwrap();
        let address = ([127, 0, 0, 1], port).into();
        let stream = socket.connect(address).await.unwrap();
        Self::upgrade(stream, port, &[]).await.unwrap()
    }

    async fn upgrade(
        stream: TcpStream,
        port: u16,
        headers: &[(&'static str, &str)],
    ) -> Result<Self, u16> {
        let url = format!("ws://127.0.0.1:{port}/v1");
        let mut request = url.into_client_request().unwrap();
        for (name, value) in headers {
            request.headers_mut().insert(*name, value.parse().unwrap());
        }
        let socket = match tokio_tungstenite::client_async(request, stream).await {
            Ok((socket, answer)) => {
                let server = answer.headers()["server"].to_str().unwrap();
                assert!(server.contains("Magic Wormhole"), "{server}");
                socket
            }
            Err(Error::Http(answer)) => {
                if answer.status() == 429 {
                    let pause = answer.headers()["retry-after"].to_str().unwrap();
                    assert!(pause.parse::<u64>().unwrap() > 0);
                }
                return Err(answer.status().as_u16());
            }
            // Closed without a word.
            Err(_) => return Err(0),
        };
        Ok(Self { socket, said: 0 })
    }

    /// A connection that is bound and has a mailbox open, and what it was sent for that.
    pub(crate) async fn opened(port: u16, side: &str, mailbox: &str) -> (Self, Vec<Value>) {
        let mut person = Self::bound(port, side).await;
        let sent = person
            .ask(json!({"type": "open", "mailbox": mailbox}))
            .await;
        (person, sent)
    }

    /// A connection that is bound as one that doesn't count.
    pub(crate) async fn bound(port: u16, side: &str) -> Self {
        let mut person = Self::connect(port).await;
        person.welcomed().await;
        let bind = json!({"type": "bind", "appid": "app", "side": side});
        assert!(person.ask(bind).await.is_empty());
        person
    }

    /// A connection that is bound as one that counts.
    pub(crate) async fn counting(port: u16, side: &str) -> Self {
        let mut person = Self::connect(port).await;
        person.welcomed().await;
        let abilities = ["message-seqnum-v1"];
        let bind = json!({
            "type": "bind", "appid": "app", "side": side, "mailbox-abilities": abilities,
        });
        assert!(person.ask(bind).await.is_empty());
        person
    }

    /// The welcome, which is the first frame.
    pub(crate) async fn welcomed(&mut self) -> Value {
        let welcome = self.next().await.unwrap();
        assert_eq!(welcome["type"], "welcome");
        welcome["welcome"].clone()
    }

    /// Sends a command and returns what comes between its ack, which has to be the first, and
    /// the answer to a ping behind it.
    pub(crate) async fn ask(&mut self, command: Value) -> Vec<Value> {
        let number = self.say(command).await;
        let behind = self.say(json!({"type": "ping", "ping": number})).await;
        let first = self.next().await.unwrap();
        assert_eq!(
            (&first["type"], &first["id"]),
            (&json!("ack"), &json!(number))
        );
        let mut between = Vec::new();
        loop {
            let frame = self.next().await.unwrap();
            if frame["type"] == "ack" {
                assert_eq!(frame["id"], behind);
                break;
            }
            between.push(frame);
        }
        let pong = self.next().await.unwrap();
        assert_eq!(
            (&pong["type"], &pong["pong"]),
            (&json!("pong"), &json!(number))
        );
        between
    }

    /// What a command is refused with.
    pub(crate) async fn refused(&mut self, command: Value) -> String {
        let sent = self.ask(command.clone()).await;
        let [error] = sent.as_slice() else {
            panic!("{command}: {sent:?}");
        };
        assert_eq!(error["type"], "error", "{command}");
        assert_eq!(error["orig"]["type"], command["type"]);
        error["error"].as_str().unwrap().to_owned()
    }

    /// Adds a message and waits for its echo.
    pub(crate) async fn add(&mut self, phase: &str, body: &str, seqnum: Option<u64>) {
        let mut add = json!({"type": "add", "phase": phase, "body": body});
        if let Some(seqnum) = seqnum {
            add["seqnum"] = seqnum.into();
        }
        let sent = self.ask(add).await;
        assert!(sent.iter().any(|one| one["phase"] == phase), "{sent:?}");
    }

    /// Sends a command with the next number as its id.
    pub(crate) async fn say(&mut self, mut command: Value) -> u64 {
        self.said += 1;
        command["id"] = self.said.into();
        self.send(Message::text(command.to_string())).await;
        self.said
    }

    /// The same at a relay that may be gone.
    pub(crate) async fn try_say(&mut self, mut command: Value) -> Result<(), Error> {
        self.said += 1;
        command["id"] = self.said.into();
        self.socket.send(Message::text(command.to_string())).await
    }

    /// Acknowledges, and waits until that is on the disk; what comes meanwhile is passed over.
    pub(crate) async fn ack_quietly(&mut self, side: &str, seqnum: u64) {
        let ack = json!({"type": "message-ack", "side": side, "seqnum": seqnum});
        self.say(ack).await;
        self.say(json!({"type": "ping", "ping": seqnum})).await;
        while self.next().await.unwrap()["type"] != "pong" {}
    }

    pub(crate) async fn send(&mut self, message: Message) {
        self.socket.send(message).await.unwrap();
    }

    /// The next frame, which has to be text and one JSON object with a type and a time; nothing
    /// once the connection has ended.
    pub(crate) async fn next(&mut self) -> Option<Value> {
        let message = self.next_message().await?;
        let Message::Text(text) = &message else {
            panic!("{message:?}");
        };
        let frame: Value = serde_json::from_str(text).unwrap();
        assert!(
            frame["type"].is_string() && frame["server_tx"].is_f64(),
            "{frame}"
        );
        Some(frame)
    }

    /// The next thing that is no ping.
    async fn next_message(&mut self) -> Option<Message> {
        loop {
            match within("the next frame", self.socket.next()).await?.ok()? {
                Message::Ping(_) | Message::Pong(_) => {}
                message => return Some(message),
            }
        }
    }

    /// Reads frames until the connection ends, and how it was closed.
    pub(crate) async fn rest(&mut self) -> (Vec<Value>, Option<u16>) {
        let mut frames = Vec::new();
        while let Some(message) = self.next_message().await {
            match message {
                Message::Text(text) => frames.push(serde_json::from_str(&text).unwrap()),
                Message::Close(close) => return (frames, close.map(|close| close.code.into())),
                other => panic!("{other:?}"),
            }
        }
        (frames, None)
    }

    /// Sends every command without reading in between, and reads `count` frames meanwhile. With
    /// `head_start`, nothing is read for so long.
    pub(crate) async fn pour(
        &mut self,
        commands: Vec<Message>,
        count: usize,
        head_start: Duration,
    ) -> Vec<Value> {
        let (mut sink, mut stream) = (&mut self.socket).split();
        let writing = async {
            for command in commands {
                sink.send(command).await.unwrap();
            }
        };
        let reading = async {
            tokio::time::sleep(head_start).await;
            let mut frames = Vec::new();
            while frames.len() < count {
                let next = within("the next frame", stream.next()).await;
                match next.unwrap().unwrap() {
                    Message::Text(text) => frames.push(serde_json::from_str(&text).unwrap()),
                    Message::Ping(_) => {}
                    other => panic!("{other:?}"),
                }
            }
            frames
        };
        tokio::join!(writing, reading).1
    }
}

/// The phases of messages.
pub(crate) fn phases(sent: &[Value]) -> Vec<&str> {
    let phase = |message: &'_ Value| {
        assert_eq!(message["type"], "message", "{message}");
    };
    sent.iter().for_each(phase);
    sent.iter()
        .map(|message| message["phase"].as_str().unwrap())
        .collect()
}
