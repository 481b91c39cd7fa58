//! A cheap WebSocket client: it masks text frames with zeros and searches responses instead of
//! parsing them.

use anyhow::ensure;
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _, BufReader};
use tokio::net::TcpStream;

/// Lengths below this fit in one byte; the value itself announces a two-byte length.
const SHORT: usize = 126;

/// The mask bit in the second byte of a client's frame.
const MASKED: u8 = 0x80;

/// One connection.
pub(super) struct Client {
    stream: BufReader<TcpStream>,
    frame: Vec<u8>,
}

impl Client {
    /// Connects and reads the welcome.
    pub(super) async fn connect(port: u16) -> anyhow::Result<Self> {
        let stream = TcpStream::connect(("127.0.0.1", port)).await?;
        stream.set_nodelay(true)?;
        let mut client = Self {
            stream: BufReader::with_capacity(1_024, stream),
            frame: Vec::new(),
        };
        let upgrade = format!(
            "GET /v1 HTTP/1.1\r\nHost: 127.0.0.1:{port}\r\nUpgrade: websocket\r\n\
             Connection: Upgrade\r\nSec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r\n\
             Sec-WebSocket-Version: 13\r\n\r\n"
        );
        client.stream.write_all(upgrade.as_bytes()).await?;
        let mut head = Vec::new();
        while !head.ends_with(b"\r\n\r\n") {
            head.push(client.stream.read_u8().await?);
        }
        ensure!(head.starts_with(b"HTTP/1.1 101"), "no WebSocket");
        client.hear(b"\"welcome\"").await?;
        Ok(client)
    }

    /// Binds, opens a mailbox if there is to be one, and waits until that is done.
    pub(super) async fn settle(&mut self, side: &str, mailbox: Option<&str>) -> anyhow::Result<()> {
        let bind = format!(r#"{{"type":"bind","appid":"bench","side":"{side}"}}"#);
        self.say(&bind).await?;
        if let Some(mailbox) = mailbox {
            let open = format!(r#"{{"type":"open","mailbox":"{mailbox}"}}"#);
            self.say(&open).await?;
        }
        self.say(r#"{"type":"ping","ping":0}"#).await?;
        self.hear(b"\"pong\"").await
    }

    /// Sends a frame.
    pub(super) async fn say(&mut self, text: &str) -> anyhow::Result<()> {
        self.frame.clear();
        self.frame.push(0x81);
        match u8::try_from(text.len()) {
            Ok(length) if text.len() < SHORT => self.frame.push(MASKED | length),
            _ => {
                self.frame.push(MASKED | 126);
                let length = u16::try_from(text.len())?;
                self.frame.extend(length.to_be_bytes());
            }
        }
        // A mask of zeros changes nothing.
        self.frame.extend([0; 4]);
        self.frame.extend(text.as_bytes());
        Ok(self.stream.write_all(&self.frame).await?)
    }

    /// Reads frames until one contains the given text.
    pub(super) async fn hear(&mut self, part: &[u8]) -> anyhow::Result<()> {
        loop {
            let [_, length] = [self.stream.read_u8().await?, self.stream.read_u8().await?];
            let length = match length {
                126 => self.stream.read_u16().await?,
                127 => anyhow::bail!("a frame of that size isn't expected"),
                length => length.into(),
            };
            self.frame.resize(length.into(), 0);
            self.stream.read_exact(&mut self.frame).await?;
            let has = |part: &[u8]| self.frame.windows(part.len()).any(|one| one == part);
            if has(part) {
                return Ok(());
            }
            // After a refusal the expected frame never comes, so fail instead of hanging.
            ensure!(
                !has(br#""type":"error""#),
                "refused: {}",
                String::from_utf8_lossy(&self.frame)
            );
        }
    }
}
