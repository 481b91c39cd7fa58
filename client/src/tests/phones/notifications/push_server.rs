//! A mock push service on a loopback port. It records each request, and accepts it unless the test
//! has queued another answer.

use std::collections::VecDeque;
use std::io;
use std::net::SocketAddr;
use std::sync::{Arc, Mutex};

use base64::Engine as _;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use sealpost_protocol::web_push;
use sealpost_testkit::subprocess;
use serde_json::{Value, json};
use tokio::io::{
    AsyncBufRead, AsyncBufReadExt as _, AsyncReadExt as _, AsyncWriteExt as _, BufReader,
};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::oneshot;
use tokio_rustls::TlsAcceptor;
use tokio_rustls::rustls::ServerConfig;
use tokio_rustls::rustls::crypto::aws_lc_rs;
use tokio_rustls::rustls::pki_types::pem::PemObject as _;
use tokio_rustls::rustls::pki_types::{CertificateDer, PrivateKeyDer};
use tokio_rustls::server::TlsStream;
use tokio_util::task::AbortOnDropHandle;

const CERTIFICATE: &str = concat!(
    env!("CARGO_MANIFEST_DIR"),
    "/../relay/tests/certificate/cert.pem"
);
const KEY: &[u8] = include_bytes!("../../../../../relay/tests/certificate/key.pem");
const VECTORS: &str =
    include_str!("../../../../../protocol/src/link/feed/notifications/vectors.json");

pub(super) struct PushServer {
    address: SocketAddr,
    state: Arc<Mutex<State>>,
    _task: AbortOnDropHandle<()>,
}

#[derive(Default)]
struct State {
    requests: Vec<Request>,
    answers: VecDeque<oneshot::Receiver<Answer>>,
}

/// A status, which headers may follow, and a body.
pub(super) type Answer = (String, &'static str);

/// What came over one connection. The heads are in lower case, and empty if they never came.
#[derive(Debug, Default)]
pub(super) struct Request {
    /// The `CONNECT` request of a client that takes the server for its proxy.
    pub(super) tunnel: String,
    /// The request line and the headers.
    pub(super) head: String,
    pub(super) body: Vec<u8>,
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
        let acceptor = TlsAcceptor::from(Arc::new(config.unwrap()));
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let (address, state) = (listener.local_addr().unwrap(), Arc::default());
        let shared = Arc::clone(&state);
        let task = tokio::spawn(async move {
            while let Ok((stream, _)) = listener.accept().await {
                tokio::spawn(serve(stream, acceptor.clone(), Arc::clone(&shared)));
            }
        });
        Some(Self {
            address,
            state,
            _task: AbortOnDropHandle::new(task),
        })
    }

    pub(super) fn authority(&self) -> String {
        self.address.to_string()
    }

    pub(super) fn url(&self, path: &str) -> String {
        format!("https://{}/{path}", self.authority())
    }

    pub(super) fn subscription(&self, path: &str) -> Value {
        let mut subscription = vector("/requests/0/subscription");
        subscription["endpoint"] = json!(self.url(path));
        subscription
    }

    /// Leaves the next request without an answer until one is sent here.
    pub(super) fn hold_next(&self) -> oneshot::Sender<Answer> {
        let (sender, answer) = oneshot::channel();
        self.state.lock().unwrap().answers.push_back(answer);
        sender
    }

    pub(super) fn answer_next(&self, status: &str, body: &'static str) {
        self.hold_next().send((status.to_owned(), body)).unwrap();
    }

    /// Returns the requests since the last call, of which there must be `N`.
    #[track_caller]
    pub(super) fn take<const N: usize>(&self) -> [Request; N] {
        let requests = std::mem::take(&mut self.state.lock().unwrap().requests);
        requests.try_into().expect("that many requests")
    }

    /// Whether nobody has connected since the last [`Self::take`].
    pub(super) fn is_idle(&self) -> bool {
        self.state.lock().unwrap().requests.is_empty()
    }
}

/// Records a connection before it answers or closes it, so the client can't finish first.
async fn serve(mut tcp: TcpStream, acceptor: TlsAcceptor, state: Arc<Mutex<State>>) {
    let mut request = Request::default();
    let stream = request.read(&mut tcp, acceptor).await;
    let queued = {
        let mut state = state.lock().unwrap();
        state.requests.push(request);
        state.answers.pop_front()
    };
    let Ok(mut stream) = stream else { return };
    let (status, body) = match queued {
        Some(answer) => answer.await.unwrap(),
        None => ("201 Created".to_owned(), ""),
    };
    let length = body.len();
    let response =
        format!("HTTP/1.1 {status}\r\nContent-Length: {length}\r\nConnection: close\r\n\r\n{body}");
    stream.write_all(response.as_bytes()).await.unwrap();
    stream.flush().await.unwrap();
    let _ = stream.read_u8().await;
}

impl Request {
    async fn read<'a>(
        &mut self,
        tcp: &'a mut TcpStream,
        acceptor: TlsAcceptor,
    ) -> io::Result<BufReader<TlsStream<&'a mut TcpStream>>> {
        let mut first = [0];
        tcp.peek(&mut first).await?;
        if first == *b"C" {
            self.tunnel = read_head(&mut BufReader::new(&mut *tcp)).await?;
            tcp.write_all(b"HTTP/1.1 200 OK\r\n\r\n").await?;
        }
        let mut stream = BufReader::new(acceptor.accept(tcp).await?);
        self.head = read_head(&mut stream).await?;
        let length = self.header("content-length").map(str::parse);
        self.body = vec![0; length.map_or(0, Result::unwrap)];
        stream.read_exact(&mut self.body).await?;
        Ok(stream)
    }

    pub(super) fn header(&self, name: &str) -> Option<&str> {
        let mut lines = self.head.lines();
        lines.find_map(|line| line.strip_prefix(name)?.strip_prefix(": "))
    }

    /// Decrypts the notification as a browser does.
    pub(super) fn notification(&self) -> Value {
        let (secret, auth) = (key("/browserSecret"), key("/requests/0/subscription/auth"));
        let payload = web_push::decrypt(&self.body, &secret, &auth).unwrap();
        serde_json::from_slice::<Value>(&payload).unwrap()["notification"].take()
    }
}

async fn read_head(stream: &mut (impl AsyncBufRead + Unpin + Send)) -> io::Result<String> {
    let mut head = String::new();
    while stream.read_line(&mut head).await? > "\r\n".len() {}
    Ok(head.to_ascii_lowercase())
}

fn vector(pointer: &str) -> Value {
    let vectors: Value = serde_json::from_str(VECTORS).unwrap();
    vectors.pointer(pointer).unwrap().clone()
}

fn key<const N: usize>(pointer: &str) -> [u8; N] {
    let bytes = BASE64_URL_SAFE_NO_PAD.decode(vector(pointer).as_str().unwrap());
    bytes.unwrap().try_into().unwrap()
}
