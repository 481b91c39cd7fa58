//! A mock push service on a loopback port. The test answers each request itself.

use base64::Engine as _;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use sealpost_protocol::web_push;
use sealpost_testkit::subprocess;
use sealpost_testkit::wait::within;
use serde_json::{Value, json};
use tokio::io::{
    AsyncBufRead, AsyncBufReadExt as _, AsyncReadExt as _, AsyncWriteExt as _, BufReader,
};
use tokio::net::{TcpListener, TcpStream};
use tokio_rustls::TlsAcceptor;
use tokio_rustls::rustls::ServerConfig;
use tokio_rustls::rustls::crypto::aws_lc_rs;
use tokio_rustls::rustls::pki_types::pem::PemObject as _;
use tokio_rustls::rustls::pki_types::{CertificateDer, PrivateKeyDer};
use tokio_rustls::server::TlsStream;

const CERTIFICATE: &str = concat!(
    env!("CARGO_MANIFEST_DIR"),
    "/../relay/tests/certificate/cert.pem"
);
const KEY: &[u8] = include_bytes!("../../../../../relay/tests/certificate/key.pem");
const VECTORS: &str =
    include_str!("../../../../../protocol/src/link/feed/notifications/vectors.json");

pub(super) struct PushServer {
    listener: TcpListener,
    acceptor: TlsAcceptor,
}

/// A request that hangs until it is answered or dropped.
pub(super) struct Request {
    /// The request line and the headers, in lower case.
    pub(super) head: String,
    pub(super) body: Vec<u8>,
    stream: BufReader<TlsStream<TcpStream>>,
}

impl PushServer {
    /// Trust in a certificate is process-wide, so this runs the test in a child process, and then
    /// returns `None` in the parent.
    pub(super) async fn start() -> Option<Self> {
        if !subprocess::is_child() {
            subprocess::rerun_current_test_with(&[("SSL_CERT_FILE", CERTIFICATE)]);
            return None;
        }
        let chain = vec![CertificateDer::from_pem_file(CERTIFICATE).unwrap()];
        let config = ServerConfig::builder_with_provider(aws_lc_rs::default_provider().into())
            .with_safe_default_protocol_versions()
            .unwrap()
            .with_no_client_auth()
            .with_single_cert(chain, PrivateKeyDer::from_pem_slice(KEY).unwrap());
        Some(Self {
            listener: TcpListener::bind("127.0.0.1:0").await.unwrap(),
            acceptor: std::sync::Arc::new(config.unwrap()).into(),
        })
    }

    pub(super) fn authority(&self) -> String {
        self.listener.local_addr().unwrap().to_string()
    }

    pub(super) fn url(&self, path: &str) -> String {
        format!("https://{}/{path}", self.authority())
    }

    pub(super) fn subscription(&self, path: &str) -> Value {
        let mut subscription = vector("/requests/0/subscription");
        subscription["endpoint"] = json!(self.url(path));
        subscription
    }

    pub(super) async fn next(&self) -> Request {
        let (stream, _) = within("a request", self.listener.accept()).await.unwrap();
        self.read_request(stream).await
    }

    /// Acts as an HTTP proxy that is asked for `target`, and then as the service there.
    pub(super) async fn next_as_proxy_for(&self, target: &str) -> Request {
        let (mut stream, _) = within("a tunnel", self.listener.accept()).await.unwrap();
        let head = read_head(&mut BufReader::new(&mut stream)).await;
        assert!(head.starts_with(&format!("connect {target} ")), "{head}");
        stream.write_all(b"HTTP/1.1 200 OK\r\n\r\n").await.unwrap();
        self.read_request(stream).await
    }

    async fn read_request(&self, stream: TcpStream) -> Request {
        let mut stream = BufReader::new(self.acceptor.accept(stream).await.unwrap());
        let head = read_head(&mut stream).await;
        let length = head
            .lines()
            .find_map(|line| line.strip_prefix("content-length: "));
        let mut body = vec![0; length.unwrap().parse().unwrap()];
        stream.read_exact(&mut body).await.unwrap();
        Request { head, body, stream }
    }

    /// Whether no connection waits.
    pub(super) async fn is_idle(&self) -> bool {
        let wait = std::time::Duration::from_millis(300);
        tokio::time::timeout(wait, self.listener.accept())
            .await
            .is_err()
    }
}

impl Request {
    /// Answers with a status, which headers may follow, and waits until the client hangs up.
    pub(super) async fn answer(&mut self, status: &str) {
        self.answer_with_body(status, "").await;
    }

    pub(super) async fn answer_with_body(&mut self, status: &str, body: &str) {
        let length = body.len();
        let response = format!(
            "HTTP/1.1 {status}\r\nContent-Length: {length}\r\nConnection: close\r\n\r\n{body}"
        );
        self.stream.write_all(response.as_bytes()).await.unwrap();
        self.stream.flush().await.unwrap();
        let _ = within("the end of the connection", self.stream.read_u8()).await;
    }

    /// Decrypts the notification as a browser does.
    pub(super) fn notification(&self) -> Value {
        let (secret, auth) = (key("/browserSecret"), key("/requests/0/subscription/auth"));
        let payload = web_push::decrypt(&self.body, &secret, &auth).unwrap();
        serde_json::from_slice::<Value>(&payload).unwrap()["notification"].take()
    }
}

async fn read_head(stream: &mut (impl AsyncBufRead + Unpin + Send)) -> String {
    let mut head = String::new();
    while stream.read_line(&mut head).await.unwrap() > "\r\n".len() {}
    head.to_ascii_lowercase()
}

fn vector(pointer: &str) -> Value {
    let vectors: Value = serde_json::from_str(VECTORS).unwrap();
    vectors.pointer(pointer).unwrap().clone()
}

fn key<const N: usize>(pointer: &str) -> [u8; N] {
    let bytes = BASE64_URL_SAFE_NO_PAD.decode(vector(pointer).as_str().unwrap());
    bytes.unwrap().try_into().unwrap()
}
