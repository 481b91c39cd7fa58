//! A proxy in front of a relay's wormhole endpoint that loses one message.

#![expect(clippy::unwrap_used, reason = "a test that can't go on has failed")]

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use futures_util::{SinkExt as _, StreamExt as _};
use serde_json::Value;
use tokio::net::{TcpListener, TcpStream};
use tokio::runtime::Runtime;
use tokio_tungstenite::tungstenite::Message;
use tokio_tungstenite::{accept_async, client_async};

/// Drops the client's first greeting, and disconnects the client once the peer's greeting has
/// reached it. Later connections work.
pub(crate) struct LossyProxy {
    pub(crate) url: String,
    has_dropped: Arc<AtomicBool>,
    _runtime: Runtime,
}

impl LossyProxy {
    pub(crate) fn start(relay_url: &str) -> Self {
        let runtime = Runtime::new().unwrap();
        let listener = runtime.block_on(TcpListener::bind("127.0.0.1:0")).unwrap();
        let url = format!("http://{}", listener.local_addr().unwrap());
        let relay = relay_url.trim_start_matches("http://").to_owned();
        let has_dropped = Arc::new(AtomicBool::new(false));
        let shared = Arc::clone(&has_dropped);
        runtime.spawn(async move {
            while let Ok((client, _)) = listener.accept().await {
                tokio::spawn(forward(client, relay.clone(), Arc::clone(&shared)));
            }
        });
        Self {
            url,
            has_dropped,
            _runtime: runtime,
        }
    }

    pub(crate) fn has_dropped(&self) -> bool {
        self.has_dropped.load(Ordering::SeqCst)
    }
}

async fn forward(client: TcpStream, relay: String, has_dropped: Arc<AtomicBool>) -> Option<()> {
    let mut client = accept_async(client).await.ok()?;
    let stream = TcpStream::connect(&relay).await.ok()?;
    let address = format!("ws://{relay}/v1");
    let (mut relay, _) = client_async(address, stream).await.ok()?;
    let (mut is_cut, mut is_greeted) = (false, false);
    while !(is_cut && is_greeted) {
        tokio::select! {
            frame = client.next() => {
                let frame = frame?.ok()?;
                is_cut |= is_greeting(&frame) && !has_dropped.swap(true, Ordering::SeqCst);
                if !is_cut {
                    relay.send(frame).await.ok()?;
                }
            }
            frame = relay.next() => {
                let frame = frame?.ok()?;
                is_greeted |= is_greeting(&frame);
                client.send(frame).await.ok()?;
            }
        }
    }
    client.close(None).await.ok()
}

fn is_greeting(frame: &Message) -> bool {
    let text = frame.to_text().unwrap_or_default();
    serde_json::from_str::<Value>(text).is_ok_and(|frame| frame["phase"] == "0")
}
