//! The handshakes with a proxy: SOCKS5 (RFC 1928) and HTTP CONNECT (RFC 9110, section 9.3.6).
//!
//! The proxy resolves the target's name, so no DNS query reveals it.

use bytes::Bytes;
use http_body_util::Empty;
use hyper::client::conn::http1;
use hyper::header::{HOST, PROXY_AUTHORIZATION, USER_AGENT};
use hyper::{Request, StatusCode};
use hyper_util::rt::TokioIo;
use tokio_socks::Error as SocksError;
use tokio_socks::tcp::Socks5Stream;

use super::proxy::{InvalidProxy, Protocol, Proxy, authority};
use super::timing::Timing;
use super::vetting::Scope;
use super::{Connected, PRODUCT, PathFault, Stream, direct, tls};
use crate::core::status::ConnectFailure;

/// Why a connection through the proxy failed.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct TunnelError {
    pub(super) failure: ConnectFailure,
    /// Set if the proxy is the cause, rather than the target.
    pub(super) fault: Option<PathFault>,
}

impl From<ConnectFailure> for TunnelError {
    fn from(failure: ConnectFailure) -> Self {
        let fault = None;
        Self { failure, fault }
    }
}

impl From<PathFault> for TunnelError {
    fn from(fault: PathFault) -> Self {
        let (failure, fault) = (ConnectFailure::NoAnswer, Some(fault));
        Self { failure, fault }
    }
}

pub(super) async fn open(
    timing: &Timing,
    proxy: Result<Proxy, InvalidProxy>,
    target: (&str, u16),
) -> Result<Connected, TunnelError> {
    let proxy = proxy.map_err(|_| PathFault::ProxyInvalid)?;
    let connected = direct(timing, &proxy.host, proxy.port, Scope::Any).await;
    let Connected { stream, ip_route } = connected.map_err(|_| PathFault::ProxyUnreachable)?;
    let stream = match proxy.protocol {
        Protocol::Socks5 => socks5(&proxy, stream, target).await?,
        Protocol::Http => http_connect(&proxy, stream, target).await?,
        Protocol::Https => {
            let secured = tls::connect(&proxy.host, stream).await;
            let secured = secured.map_err(|_| PathFault::NotAProxy)?;
            http_connect(&proxy, secured, target).await?
        }
    };
    Ok(Connected { stream, ip_route })
}

async fn socks5(
    proxy: &Proxy,
    stream: Box<dyn Stream>,
    target: (&str, u16),
) -> Result<Box<dyn Stream>, TunnelError> {
    let opened = match proxy.login.raw_auth() {
        Some((user, password)) => {
            // RFC 1929 forbids an empty password, so send the user name again. Tor accepts any
            // password, because it uses the credentials only to select a circuit.
            let password = if password.is_empty() { user } else { password };
            Socks5Stream::connect_with_password_and_socket(stream, target, user, password).await
        }
        None => Socks5Stream::connect_with_socket(stream, target).await,
    };
    opened
        .map(Socks5Stream::into_inner)
        .map_err(|error| match error {
            SocksError::ConnectionRefused => ConnectFailure::Refused.into(),
            SocksError::GeneralSocksServerFailure
            | SocksError::NetworkUnreachable
            | SocksError::HostUnreachable
            | SocksError::TtlExpired
            | SocksError::AddressTypeNotSupported => ConnectFailure::NoAnswer.into(),
            SocksError::InvalidTargetAddress(_) => ConnectFailure::NameNotFound.into(),
            SocksError::ConnectionNotAllowedByRuleset => PathFault::ProxyDenied.into(),
            SocksError::NoAcceptableAuthMethods
            | SocksError::InvalidAuthValues(_)
            | SocksError::PasswordAuthFailure(_)
            | SocksError::AuthorizationRequired => PathFault::ProxyLogin.into(),
            _ => PathFault::NotAProxy.into(),
        })
}

async fn http_connect(
    proxy: &Proxy,
    stream: Box<dyn Stream>,
    (host, port): (&str, u16),
) -> Result<Box<dyn Stream>, TunnelError> {
    let target = authority(host, port);
    let mut request = Request::connect(&target)
        .header(HOST, &target)
        .header(USER_AGENT, PRODUCT);
    if let Some(login) = proxy.login.basic_auth() {
        request = request.header(PROXY_AUTHORIZATION, login);
    }
    let request = request.body(Empty::<Bytes>::new());
    let request = request.map_err(|_| ConnectFailure::NameNotFound)?;
    let not_a_proxy = |_| PathFault::NotAProxy;
    let handshake = http1::Builder::new()
        .title_case_headers(true)
        .handshake(TokioIo::new(stream));
    let (mut sender, connection) = handshake.await.map_err(not_a_proxy)?;
    // The task ends when the connection is upgraded to a tunnel, or when `sender` is dropped.
    tokio::spawn(connection.with_upgrades());
    let response = sender.send_request(request).await.map_err(not_a_proxy)?;
    match response.status() {
        status if status.is_success() => {}
        StatusCode::PROXY_AUTHENTICATION_REQUIRED | StatusCode::UNAUTHORIZED => {
            return Err(PathFault::ProxyLogin.into());
        }
        StatusCode::FORBIDDEN => return Err(PathFault::ProxyDenied.into()),
        status if status.is_server_error() => return Err(ConnectFailure::NoAnswer.into()),
        _ => return Err(PathFault::NotAProxy.into()),
    }
    let upgraded = hyper::upgrade::on(response).await.map_err(not_a_proxy)?;
    Ok(Box::new(TokioIo::new(upgraded)))
}

#[cfg(test)]
mod tests {
    use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
    use tokio::net::TcpListener;

    use super::*;

    /// Answers each of the client's messages with the next reply. Returns what the client sent.
    async fn talk(scheme: &str, replies: &[&[u8]]) -> (Result<(), TunnelError>, Vec<u8>) {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let proxy = Proxy::parse(&format!("{scheme}{}", listener.local_addr().unwrap()));
        let serve = async {
            let (mut stream, mut sent) = (listener.accept().await.unwrap().0, Vec::new());
            for reply in replies {
                sent.reserve(512);
                stream.read_buf(&mut sent).await.unwrap();
                stream.write_all(reply).await.unwrap();
            }
            (stream, sent)
        };
        let timing = Timing::default();
        let opening = open(&timing, proxy, ("a.onion", 7700));
        let (opened, (_stream, sent)) = tokio::join!(opening, serve);
        (opened.map(drop), sent)
    }

    #[tokio::test]
    async fn the_proxy_is_given_the_name_to_resolve() {
        let granted = [5, 0, 0, 1, 0, 0, 0, 0, 0, 0];
        let (opened, sent) = talk("socks5://", &[&[5, 0], &granted]).await;
        assert!(opened.is_ok() && sent.ends_with(b"\x05\x01\x00\x03\x07a.onion\x1e\x14"));
        let (opened, sent) = talk("http://", &[b"HTTP/1.0 200 OK\r\n\r\n"]).await;
        assert!(opened.is_ok() && sent.starts_with(b"CONNECT a.onion:7700 HTTP/1.1\r\n"));
        assert!(String::from_utf8_lossy(&sent).contains("\r\nUser-Agent: Sealpost\r\n"));
    }

    #[tokio::test]
    async fn socks_user_needs_no_password() {
        let granted = [5, 0, 0, 1, 0, 0, 0, 0, 0, 0];
        assert_eq!(talk("socks5://anna@", &[&[5, 0], &granted]).await.0, Ok(()));
        let (opened, sent) = talk("socks5://anna@", &[&[5, 2], &[1, 0], &granted]).await;
        assert!(opened.is_ok() && String::from_utf8_lossy(&sent).contains("\x01\x04anna"));
    }

    #[tokio::test]
    async fn refusals_blame_the_proxy_or_the_target() {
        use PathFault::{NotAProxy, ProxyDenied, ProxyLogin};
        let socks = |code| [5, code, 0, 1, 0, 0, 0, 0, 0, 0];
        let cases: [(&str, &[&[u8]], TunnelError); 9] = [
            ("socks5://", &[&[5, 0xff]], ProxyLogin.into()),
            ("socks5://a:b@", &[&[5, 2], &[1, 1]], ProxyLogin.into()),
            ("socks5://", &[&[5, 0], &socks(2)], ProxyDenied.into()),
            (
                "socks5://",
                &[&[5, 0], &socks(5)],
                ConnectFailure::Refused.into(),
            ),
            (
                "socks5://",
                &[b"HTTP/1.1 400 Bad\r\n\r\n"],
                NotAProxy.into(),
            ),
            (
                "http://",
                &[b"HTTP/1.1 407 Log in\r\n\r\n"],
                ProxyLogin.into(),
            ),
            ("http://", &[b"HTTP/1.1 403 No\r\n\r\n"], ProxyDenied.into()),
            (
                "http://",
                &[b"HTTP/1.1 503 Down\r\n\r\n"],
                ConnectFailure::NoAnswer.into(),
            ),
            ("http://", &[b"SSH-2.0-OpenSSH\r\n"], NotAProxy.into()),
        ];
        for (scheme, replies, expected) in cases {
            assert_eq!(talk(scheme, replies).await.0, Err(expected), "{replies:?}");
        }
    }
}
