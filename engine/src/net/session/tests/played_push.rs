//! Tests of Push Sessions with a mock network and a paused clock. After a network change, a message
//! must not have to wait for the dead session to time out.

use std::sync::Mutex;

use sealpost_protocol::key::NoisePublic;
use sealpost_protocol::version::{PREFIX_BYTES, Prefix};
use tokio::io::{DuplexStream, duplex, split};
use tokio::sync::mpsc::UnboundedSender;
use tokio::sync::watch;
use tokio::time::Instant;

use super::*;
use crate::core::group::step::Push;
use crate::net::dial::{Dialler, IpRoute, RawConnection};
use crate::net::session::push::{PushFailure, Pusher};
use crate::net::timing::ROUTE_CHECK_FIRST;

/// The buffer size of a mock connection. A larger write blocks until the relay reads.
const WIRE_BYTES: usize = 4 * 1024;

/// A [`Pusher`] with an in-memory relay whose first session hangs after the handshake.
struct Rig {
    relays: watch::Sender<Option<RelayAddress>>,
    pushes: UnboundedSender<Vec<Push>>,
    reports: UnboundedReceiver<Report>,
}

impl Rig {
    /// `ip_route` is that of the first connection.
    fn new(ip_route: Option<IpRoute>) -> Self {
        let key = NoiseSecret::generate(&mut system_rng());
        let relay = RelayAddress::new(key.public(), "relay.invalid", 1, 1).unwrap();
        let first = Mutex::new(Some(ip_route));
        let connect = move || {
            let first = first.lock().unwrap().take();
            let (ours, theirs) = duplex(WIRE_BYTES);
            tokio::spawn(serve(key.clone(), theirs, first.is_none()));
            let (reader, writer) = split(ours);
            Ok(RawConnection {
                reader: Box::new(reader),
                writer: Box::new(writer),
                ip_route: first.flatten(),
            })
        };
        let (relays, relays_of) = watch::channel(Some(relay));
        let (pushes, pushes_of) = unbounded_channel();
        let (report, reports) = reports();
        let pusher = Pusher {
            relays: relays_of,
            pushes: pushes_of,
            report,
            failure: PushFailure::default(),
            registrar: unbounded_channel().0,
            dialect: dialect::DialectMemory::default(),
            names_recipients: false,
            dialler: Dialler::Mock(Arc::new(connect)),
            timing: Timing::default(),
        };
        tokio::spawn(pusher.run());
        Self {
            relays,
            pushes,
            reports,
        }
    }

    fn push(&self, id: u64, bytes: usize) {
        let push = Push {
            id: PushId(id),
            recipient: NoisePublic::from_bytes([7; 32]),
            envelope: vec![7; bytes],
        };
        self.pushes.send(vec![push]).unwrap();
    }

    async fn outcome(&mut self) -> (u64, PushOutcome) {
        match self.reports.recv().await {
            Some(Report::Pushed(push, outcome)) => (push.0, outcome),
            _ => panic!("no outcome"),
        }
    }
}

async fn serve(key: NoiseSecret, mut stream: DuplexStream, is_alive: bool) {
    let mut hello = [0; PREFIX_BYTES + 2 + PUSH_HELLO_BYTES];
    stream.read_exact(&mut hello).await.unwrap();
    let expect = ExpectPushHello::with_prefix(Prefix::SEALPOST, &key, &mut system_rng()).unwrap();
    let (channel, answer) = expect.handle_hello(&hello[PREFIX_BYTES + 2..]).unwrap();
    stream.write_all(&answer).await.unwrap();
    let (mut sealer, _opener) = channel.split();
    let (reader, mut writer) = split(stream);
    if !is_alive {
        std::future::pending::<()>().await;
    }
    let mut records = RecordReader::new(reader, RecordBuffer::new());
    while records.next().await.is_ok() {
        let answer = sealer.seal(&Frame::Ack).unwrap();
        writer.write_all(&answer).await.unwrap();
    }
}

/// Two envelope sizes: one is written and awaits its answer, and the other blocks in the write.
const SMALL_AND_STUCK: [usize; 2] = [100, 3 * WIRE_BYTES];

#[tokio::test(start_paused = true)]
async fn network_change_abandons_the_push_and_the_next_one_reconnects() {
    for bytes in SMALL_AND_STUCK {
        let mut rig = Rig::new(Some(IpRoute::moved()));
        let begun = Instant::now();
        rig.push(1, bytes);
        assert_eq!(rig.outcome().await, (1, PushOutcome::Unanswered));
        assert!(
            begun.elapsed() <= 2 * ROUTE_CHECK_FIRST,
            "{:?}",
            begun.elapsed()
        );
        let begun = Instant::now();
        rig.push(2, bytes);
        assert_eq!(rig.outcome().await, (2, PushOutcome::Stored));
        assert!(begun.elapsed() < Duration::from_secs(1));
    }
}

#[tokio::test(start_paused = true)]
async fn relay_update_abandons_a_hanging_push_at_once() {
    for bytes in SMALL_AND_STUCK {
        let mut rig = Rig::new(None);
        rig.push(1, bytes);
        rig.push(2, bytes);
        tokio::time::sleep(Duration::from_secs(2)).await;
        let begun = Instant::now();
        rig.relays.send_modify(|_| {});
        assert_eq!(rig.outcome().await, (1, PushOutcome::Unanswered));
        // A small second push was in flight too. A large one was still queued, and is sent now.
        let expected = if bytes < WIRE_BYTES {
            PushOutcome::Unanswered
        } else {
            PushOutcome::Stored
        };
        assert_eq!(rig.outcome().await, (2, expected));
        assert!(begun.elapsed() < Duration::from_secs(1));
    }
}

#[tokio::test(start_paused = true)]
async fn hanging_push_waits_for_the_session_deadline_if_nothing_changes() {
    let mut rig = Rig::new(None);
    let begun = Instant::now();
    rig.push(1, 100);
    assert_eq!(rig.outcome().await, (1, PushOutcome::Unanswered));
    assert!(begun.elapsed() >= Timing::default().push_session);
}
