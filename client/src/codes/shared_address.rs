//! The address of a code's relay that the other side is told. A loopback address would lead it to
//! its own computer.

use std::time::Duration;

use sealpost_engine::transfer::by_code::Server;
use sealpost_protocol::interface::is_loopback_host;
use sealpost_relay::own_addresses;
use tokio::net::TcpStream;
use tokio::time::timeout;

use crate::relay::web_url;

/// How long a connection to one of this computer's own addresses may take.
const CONNECT_TIMEOUT: Duration = Duration::from_millis(500);

/// Returns `server`, or for a loopback address the best other address of this computer at which the
/// same port is open. Returns `None` if there is none.
pub async fn for_other_side(server: &Server) -> Option<Server> {
    let url = server.mailbox();
    if !is_loopback_host(url.host()) {
        return Some(server.clone());
    }
    // A certificate or a reverse proxy's path is valid only under the original name.
    if url.is_tls() || !url.path().is_empty() {
        return None;
    }
    for own in own_addresses() {
        let connecting = TcpStream::connect((own.address, url.port()));
        if let Ok(Ok(_)) = timeout(CONNECT_TIMEOUT, connecting).await {
            return Some(web_url(&own.address.to_string(), url.port()).ok()?.into());
        }
    }
    None
}
