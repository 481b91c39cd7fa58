//! Checks that an HTTPS front end leads to the embedded relay (`docs/wire/link.md`).

use std::time::Duration;

use bytes::Bytes;
use http_body_util::Full;
use hyper::header::{CONNECTION, HOST, SEC_WEBSOCKET_KEY, SEC_WEBSOCKET_VERSION, UPGRADE};
use hyper::{Request, Response};
use sealpost_protocol::limit::FRONT_END_PATH;
use serde_json::Value;
use tokio::time::timeout;
use tokio_tungstenite::tungstenite::handshake::client::generate_key;

use super::http::ConnectionPool;
use super::timing::HTTP_CONNECT_TIMEOUT;
use super::{LinkFailure, tls, web};
use crate::core::discovery::relay_url::RelayUrl;

/// How long the user waits for the check.
const CHECK_TIMEOUT: Duration = Duration::from_secs(10);

/// Why phones couldn't use a front end.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FrontEndFault {
    /// Its name can't be resolved.
    Name,
    /// The connection was refused, broke or timed out.
    Connection,
    /// Its certificate isn't trusted.
    Certificate,
    /// It doesn't speak TLS, or has no certificate for the name.
    Handshake,
    /// It can't reach the port that it forwards to.
    Gateway,
    /// It rewrites the `Host` header.
    Host,
    /// It drops WebSocket upgrades.
    Upgrade,
    /// It forwards to another relay, or to another port of this one.
    OtherRelay,
    /// It answers with something other than a relay.
    OtherSite,
    /// It accepts connections, but doesn't complete TLS in time. Tailscale behaves like that for up
    /// to a minute while it fetches its certificate, so the check is worth repeating.
    Slow,
}

impl FrontEndFault {
    /// Returns a stable, machine-readable name for the fault.
    #[must_use]
    pub const fn code(self) -> &'static str {
        match self {
            Self::Name => "httpsName",
            Self::Connection => "httpsConnection",
            Self::Certificate => "httpsCertificate",
            Self::Handshake => "httpsHandshake",
            Self::Gateway => "httpsGateway",
            Self::Host => "httpsHost",
            Self::Upgrade => "httpsUpgrade",
            Self::OtherRelay => "httpsOtherRelay",
            Self::OtherSite => "httpsOtherSite",
            Self::Slow => "httpsSlow",
        }
    }

    const fn of_failure(failure: LinkFailure) -> Self {
        match failure {
            LinkFailure::NameNotFound => Self::Name,
            LinkFailure::Certificate => Self::Certificate,
            LinkFailure::SomethingElse => Self::Handshake,
            _ => Self::Connection,
        }
    }
}

/// Checks that `url` leads to the web port that reports `id`, with the headers that phones need.
///
/// # Errors
///
/// Returns the first fault on the way there. If it is the proxy's, [`super::path_fault`] says so.
pub async fn check_front_end(url: &RelayUrl, id: &str) -> Result<(), FrontEndFault> {
    // The relay only reports this upgrade, but a front end may reject an incomplete one.
    let request = Request::get(format!("{}{FRONT_END_PATH}", url.path()))
        .header(HOST, url.authority())
        .header(CONNECTION, "Upgrade")
        .header(UPGRADE, "websocket")
        .header(SEC_WEBSOCKET_VERSION, "13")
        .header(SEC_WEBSOCKET_KEY, generate_key())
        .body(Full::default())
        .map_err(|_| FrontEndFault::Name)?;
    let pool = ConnectionPool::new(url.clone());
    if url.is_tls() {
        check_tls(url).await?;
    }
    let response = timeout(CHECK_TIMEOUT, pool.send(request)).await;
    let response = response.unwrap_or(Err(LinkFailure::NoAnswer));
    check_response(&response.map_err(FrontEndFault::of_failure)?, id)
}

/// Connects in two steps, to tell a slow TLS handshake from an address at which nothing answers.
async fn check_tls(url: &RelayUrl) -> Result<(), FrontEndFault> {
    tls::load_certificates().await;
    let dialled = timeout(CHECK_TIMEOUT, web::dial(url)).await;
    let dialled = dialled.unwrap_or(Err(LinkFailure::NoAnswer));
    let stream = dialled.map_err(FrontEndFault::of_failure)?.stream;
    let secured = timeout(HTTP_CONNECT_TIMEOUT, tls::connect(url.host(), stream)).await;
    let secured = secured.map_err(|_| FrontEndFault::Slow)?;
    secured.map(drop).map_err(FrontEndFault::of_failure)
}

fn check_response(response: &Response<Bytes>, id: &str) -> Result<(), FrontEndFault> {
    let report: Value = serde_json::from_slice(response.body()).unwrap_or_default();
    let is_ours = report["id"] == id;
    let is_relay =
        report["upgrade"].is_boolean() || response.headers().contains_key("x-relay-error");
    match response.status().as_u16() {
        _ if is_ours && report["host"] != true => Err(FrontEndFault::Host),
        _ if is_ours && report["upgrade"] != true => Err(FrontEndFault::Upgrade),
        _ if is_ours => Ok(()),
        _ if is_relay => Err(FrontEndFault::OtherRelay),
        502..=504 => Err(FrontEndFault::Gateway),
        _ => Err(FrontEndFault::OtherSite),
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;
    use tokio::io::AsyncReadExt as _;
    use tokio::net::TcpListener;

    use super::{FrontEndFault as Fault, *};

    #[tokio::test]
    async fn front_end_that_accepts_but_stays_silent_is_reported_as_slow() {
        let silent = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let url = RelayUrl::parse(&format!("https://{}", silent.local_addr().unwrap())).unwrap();
        let accept = async {
            let (mut stream, _) = silent.accept().await.unwrap();
            // Once the handshake has begun, only its timeout is left to wait for.
            stream.read_u8().await.unwrap();
            tokio::time::pause();
            stream
        };
        let (checked, _open) = tokio::join!(Box::pin(check_front_end(&url, "ours")), accept);
        assert_eq!(checked.map_err(Fault::code), Err("httpsSlow"));
    }

    #[test]
    fn each_wrong_response_has_its_own_fault() {
        let report = |id: &str, host: bool, upgrade: bool| {
            json!({ "id": id, "host": host, "upgrade": upgrade }).to_string()
        };
        for (status, body, expected) in [
            (200_u16, report("ours", true, true), None),
            (200, report("ours", false, true), Some(Fault::Host)),
            (200, report("ours", true, false), Some(Fault::Upgrade)),
            (200, report("other", true, true), Some(Fault::OtherRelay)),
            (502, String::new(), Some(Fault::Gateway)),
            (200, "<html>".to_owned(), Some(Fault::OtherSite)),
            (302, "[]".to_owned(), Some(Fault::OtherSite)),
        ] {
            let response = Response::builder().status(status).body(Bytes::from(body));
            assert_eq!(check_response(&response.unwrap(), "ours").err(), expected);
        }
    }
}
