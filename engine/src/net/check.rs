//! Checks that a URL is a relay's web port, and that HTTP and WebSocket requests reach it.

use bytes::Bytes;
use hyper::{Response, StatusCode};
use sealpost_protocol::limit::{PUSH_SESSION_PATH, WORMHOLE_FRAME_BYTES_MAX};

use super::http::get;
use super::websocket::{self, UpgradeError};
use super::{LinkFailure, path_fault};
use crate::core::discovery::relay_url::RelayUrl;

/// Checks that a relay answers at `url`, and that WebSocket upgrades reach it.
///
/// # Errors
///
/// Returns why the check failed. After [`LinkFailure::SomethingElse`], [`path_fault`] may give a
/// more precise cause.
pub async fn check_web_port(url: &RelayUrl) -> Result<(), LinkFailure> {
    let has_links = info(url).await?.is_some();
    // Try the wormhole endpoint, then the push endpoint. A relay can disable either, and the port
    // that the app opens for short codes serves only the first.
    for path in ["/v1", PUSH_SESSION_PATH] {
        match websocket::open(url, path, None, WORMHOLE_FRAME_BYTES_MAX).await {
            Ok(_) => return Ok(()),
            Err(UpgradeError::Refused(StatusCode::NOT_FOUND)) if has_links => {}
            Err(error) => return Err(error.into()),
        }
    }
    Ok(())
}

/// Whether the relay at `url` serves the phone page, and lets a device create mailboxes.
pub async fn serves_phones(url: &RelayUrl) -> bool {
    let is_open = matches!(info(url).await, Ok(Some(info)) if info["claims"] == "open");
    let is_ok = |page: Response<Bytes>| page.status() == StatusCode::OK;
    is_open && get(url, "/p").await.is_ok_and(is_ok) && check_web_port(url).await.is_ok()
}

/// Fetches the JSON that describes the relay's link endpoint. Returns `None` if it has none.
async fn info(url: &RelayUrl) -> Result<Option<serde_json::Value>, LinkFailure> {
    let response = get(url, "/v1/info").await?;
    if path_fault(url.host(), url.port()).is_some() {
        return Err(LinkFailure::SomethingElse);
    }
    let info = serde_json::from_slice::<serde_json::Value>(response.body()).ok();
    Ok(info.filter(|info| info["claims"].is_string()))
}
