//! From the URL of a web port to a connection, with TLS if the URL asks for it.

use tokio::time::timeout;

use super::LinkFailure;
use super::timing::{CONNECT_MAX, Timing};
use crate::core::relay_url::RelayUrl;
use crate::net::{self, Connected, tls};

/// Connects to the relay, and gives up after `CONNECT_MAX`.
pub(crate) async fn open(url: &RelayUrl) -> Result<Connected, LinkFailure> {
    timeout(net::with_allowance(CONNECT_MAX), connect(url))
        .await
        .unwrap_or(Err(LinkFailure::NoAnswer))
}

async fn connect(url: &RelayUrl) -> Result<Connected, LinkFailure> {
    let timing = Timing {
        dial: CONNECT_MAX,
        ..Timing::default()
    };
    let mut connected = net::connect(&timing, url.host(), url.port()).await?;
    if url.is_tls() {
        connected.stream = tls::connect(url.host(), connected.stream).await?;
    }
    Ok(connected)
}
