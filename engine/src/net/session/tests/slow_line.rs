//! Tests of an extension session's timeouts on a slow line, with a paused clock.

use std::sync::Mutex;

use sealpost_protocol::extension::{RelayInfo, Request, Response};
use sealpost_protocol::transfer::PayloadKey;
use sealpost_protocol::version::{PREFIX_ACCEPTED, Prefix};
use tokio::io::{DuplexStream, duplex, split};
use tokio::time::{Instant, sleep};

use super::*;
use crate::net::dial::{Dialler, RawConnection};
use crate::net::session::extension::ExtensionSession;

const MINUTE: Duration = Duration::from_mins(1);

pub(super) struct RelayEnd {
    stream: DuplexStream,
    sealer: Sealer,
    opener: Opener,
}

impl RelayEnd {
    pub(super) async fn accept(mut stream: DuplexStream, key: &NoiseSecret) -> Self {
        let mut prefix = [0; Prefix::Extension.bytes().len()];
        stream.read_exact(&mut prefix).await.unwrap();
        stream.write_u8(PREFIX_ACCEPTED).await.unwrap();
        let mut hello = [0; 2 + PUSH_HELLO_BYTES];
        stream.read_exact(&mut hello).await.unwrap();
        let expect =
            ExpectPushHello::with_prefix(Prefix::Extension, key, &mut system_rng()).unwrap();
        let (channel, reply) = expect.handle_hello(&hello[2..]).unwrap();
        stream.write_all(&reply).await.unwrap();
        let (sealer, opener) = channel.split();
        Self {
            stream,
            sealer,
            opener,
        }
    }

    pub(super) async fn respond(&mut self, response: &[u8]) {
        let record = self.sealer.seal_bytes(response).unwrap();
        self.stream.write_all(&record).await.unwrap();
    }

    pub(super) async fn request(&mut self) -> Request {
        let mut record = vec![0; usize::from(self.stream.read_u16().await.unwrap())];
        self.stream.read_exact(&mut record).await.unwrap();
        Request::decode(&self.opener.open(&record).unwrap()).unwrap()
    }
}

async fn open_session() -> (ExtensionSession, RelayEnd) {
    let (key, timing) = (NoiseSecret::generate(&mut system_rng()), Timing::default());
    let address = RelayAddress::new(key.public(), "relay.invalid", 1, 1).unwrap();
    let (near, far) = duplex(1_024);
    let near = Mutex::new(Some(near));
    let dialler = Dialler::Mock(Arc::new(move || {
        let (reader, writer) = split(near.lock().unwrap().take().unwrap());
        Ok(RawConnection {
            reader: Box::new(reader),
            writer: Box::new(writer),
            ip_route: None,
        })
    }));
    let opening = ExtensionSession::open(&dialler, &timing, &address);
    let (session, relay) = tokio::join!(opening, RelayEnd::accept(far, &key));
    (session.unwrap().unwrap(), relay)
}

#[tokio::test(start_paused = true)]
async fn blocked_upload_times_out_only_after_the_relays_last_report() {
    let (mut session, mut relay) = open_session().await;
    let (began, mut payload) = (Instant::now(), vec![0; 4_096]);
    let key = PayloadKey::seal(&mut payload, &mut system_rng()).unwrap();
    let request = Request::PutChunk { index: 0, key };
    let reporting = async {
        for _ in 0..20 {
            sleep(MINUTE).await;
            relay
                .respond(&Response::Stored { chunks: 0 }.encode())
                .await;
        }
    };
    let sending = session.send_payload(&request, &payload, |_| Ok::<(), ConnectFailure>(()));
    let (sent, ()) = tokio::join!(sending, reporting);
    assert_eq!(sent, Err(ConnectFailure::NoAnswer));
    assert_eq!(
        began.elapsed(),
        20 * MINUTE + Timing::default().idle_timeout
    );
}

#[tokio::test(start_paused = true)]
async fn slow_download_sends_keepalives_and_skips_their_answers() {
    let (mut session, mut relay) = open_session().await;
    let trickling = async {
        for _ in 0..20 {
            sleep(MINUTE).await;
            relay.stream.write_u8(7).await.unwrap();
            let keepalive = timeout(SOON, relay.request()).await.unwrap();
            assert_eq!(keepalive, Request::Info { token: None });
        }
        for _ in 0..20 {
            relay
                .respond(&Response::Info(RelayInfo::default()).encode())
                .await;
        }
        relay.respond(&Response::encode_pending(true)).await;
    };
    let mut payload = [0; 20];
    let (read, ()) = tokio::join!(session.read_payload(&mut payload), trickling);
    assert_eq!((read, payload), (Ok(()), [7; 20]));
    assert_eq!(session.response().await, Ok(Response::Pending));
    assert!(session.is_sender_uploading());
}
