//! Finds out whether a mailbox server has a sender for a code, without using the code.

use std::time::Duration;

use sealpost_protocol::wormhole::code::Nameplate;
use sealpost_protocol::wormhole::frame::{ClientFrame, LIST_REQUEST, ServerFrame};
use sealpost_protocol::wormhole::{Application, Side};
use tokio::time::timeout;

use super::socket::connect;
use crate::core::discovery::relay_url::RelayUrl;
use crate::net::text_socket::Incoming;
use crate::os::system_rng;

/// How long a server in the local network may take.
const TIMEOUT: Duration = Duration::from_secs(3);

/// Whether somebody offers a text or files under `nameplate` at `url`. The server doesn't learn the
/// nameplate. One that fails, or keeps its list secret, counts as having no sender.
pub async fn has_sender(url: &RelayUrl, nameplate: &Nameplate) -> bool {
    timeout(TIMEOUT, ask(url, nameplate)).await == Ok(Some(true))
}

async fn ask(url: &RelayUrl, nameplate: &Nameplate) -> Option<bool> {
    let mut socket = connect(url).await.ok()?;
    let bind = ClientFrame::Bind {
        app: Application::Transfer,
        side: Side::generate(&mut system_rng()),
    };
    let frames = [bind.encode(1), LIST_REQUEST.to_owned()];
    socket.send(frames).await.then_some(())?;
    while let Incoming::Text(frame) = socket.next().await {
        if let Ok(ServerFrame::Nameplates(listed)) = ServerFrame::decode(&frame) {
            socket.close().await;
            return Some(listed.contains(nameplate));
        }
    }
    None
}
