//! Tests of batches, against a scripted relay with a paused clock and against a real one.

use std::ops::Range;

use sealpost_protocol::access::{DeliveryToken, InboxProof};
use sealpost_protocol::extension::{Batch, RelayInfo, Request, Response};
use sealpost_protocol::frame::Refusal;
use sealpost_protocol::limit::BATCH_BYTES_MAX;
use sealpost_protocol::version::Unsupported;
use sealpost_testkit::TestRelay;
use tokio::io::{DuplexStream, duplex, split};
use tokio::sync::mpsc::UnboundedSender;
use tokio::sync::watch;
use tokio::time::{Instant, sleep};

use super::slow_line::RelayEnd;
use super::*;
use crate::core::group::step::Push;
use crate::net::dial::{Dialler, RawConnection};
use crate::net::session::extension::ExtensionSession;
use crate::net::session::push::{PushFailure, Pusher};
use crate::net::session::registrar::{Job, Registrar};

fn relay_key() -> NoiseSecret {
    NoiseSecret::from_bytes([1; 32])
}

fn recipient() -> NoiseSecret {
    NoiseSecret::from_bytes([2; 32])
}

fn stored(count: u32, rejection: Option<Rejection>) -> Vec<u8> {
    Response::BatchStored { count, rejection }.encode()
}

type Connections = UnboundedReceiver<DuplexStream>;

async fn accept(connections: &mut Connections) -> RelayEnd {
    RelayEnd::accept(connections.recv().await.unwrap(), &relay_key()).await
}

/// A pusher and its registrar.
struct Rig {
    relays: watch::Sender<Option<RelayAddress>>,
    pushes: UnboundedSender<Vec<Push>>,
    jobs: UnboundedSender<Job>,
    reports: UnboundedReceiver<Report>,
}

impl Rig {
    fn new(relay: RelayAddress, dialler: Dialler) -> Self {
        let (relays, relays_rx) = watch::channel(Some(relay));
        let (pushes, pushes_rx) = unbounded_channel();
        let (jobs, jobs_rx) = unbounded_channel();
        let ((report, reports), timing) = (reports(), Timing::default());
        tokio::spawn(Registrar::new(Arc::clone(&report), dialler.clone(), timing).run(jobs_rx));
        let pusher = Pusher {
            relays: relays_rx,
            pushes: pushes_rx,
            report,
            failure: PushFailure::default(),
            registrar: jobs.clone(),
            dialect: dialect::DialectMemory::default(),
            names_recipients: false,
            dialler,
            timing,
        };
        tokio::spawn(pusher.run());
        Self {
            relays,
            pushes,
            jobs,
            reports,
        }
    }

    /// The connections have large buffers, so a write returns long before the relay reads it.
    fn scripted() -> (Self, Connections) {
        let (dialled, connections) = unbounded_channel();
        let dialler = Dialler::Mock(Arc::new(move || {
            let (near, far) = duplex(4 << 20);
            dialled.send(far).map_err(|_| ConnectFailure::Refused)?;
            let (reader, writer) = split(near);
            Ok(RawConnection {
                reader: Box::new(reader),
                writer: Box::new(writer),
                ip_route: None,
            })
        }));
        let relay = RelayAddress::new(relay_key().public(), "relay.invalid", 1, 1).unwrap();
        (Self::new(relay, dialler), connections)
    }

    fn push(&self, ids: Range<u8>, bytes: usize) {
        let push = |id: u8| Push {
            id: PushId(id.into()),
            recipient: recipient().public(),
            envelope: vec![id; bytes],
        };
        self.pushes.send(ids.map(push).collect()).unwrap();
    }

    async fn assert_outcomes(&mut self, ids: Range<u64>, expected: PushOutcome) {
        for id in ids {
            let Some(Report::Pushed(push, outcome)) = self.reports.recv().await else {
                panic!("push {id} has no outcome");
            };
            assert_eq!((push.0, outcome), (id, expected));
        }
    }

    async fn assert_skipped(&mut self, id: u64) {
        assert!(matches!(next(&mut self.reports).await, Report::Skipped(push) if push.0 == id));
    }

    async fn assert_support(&mut self, expected: bool) {
        let report = next(&mut self.reports).await;
        assert!(matches!(report, Report::BatchSupport(found) if found == expected));
    }
}

#[tokio::test(start_paused = true)]
async fn burst_is_pipelined_in_the_anonymous_session_that_asked_for_support() {
    let (mut rig, mut connections) = Rig::scripted();
    rig.pushes.send(Vec::new()).unwrap();
    let mut relay = accept(&mut connections).await;
    assert_eq!(relay.request().await, Request::Info { token: None });
    let mut info = RelayInfo::default();
    info.features = RelayInfo::BATCHES;
    relay.respond(&Response::Info(info).encode()).await;
    rig.assert_support(true).await;
    for first in [0, 2] {
        rig.push(first..first + 2, 1);
        let batch = Batch::new(recipient().public(), vec![vec![first], vec![first + 1]]);
        assert_eq!(relay.request().await, Request::PushBatch(batch));
    }
    relay.respond(&stored(2, None)).await;
    relay.respond(&stored(2, None)).await;
    rig.assert_outcomes(0..4, PushOutcome::Stored).await;
}

#[tokio::test(start_paused = true)]
async fn older_and_unreachable_relays_have_no_batches() {
    let (mut rig, mut connections) = Rig::scripted();
    rig.pushes.send(Vec::new()).unwrap();
    let mut without_extensions = connections.recv().await.unwrap();
    let refusal = Unsupported::HERE.encode();
    without_extensions.write_all(&refusal).await.unwrap();
    rig.assert_support(false).await;

    rig.pushes.send(Vec::new()).unwrap();
    let mut without_batches = accept(&mut connections).await;
    let info = Response::Info(RelayInfo::default());
    without_batches.respond(&info.encode()).await;
    rig.assert_support(false).await;

    drop((without_batches, connections));
    rig.pushes.send(Vec::new()).unwrap();
    rig.assert_support(false).await;
}

#[tokio::test(start_paused = true)]
async fn downgraded_relay_withdraws_support_and_refuses_no_copy() {
    let (mut rig, mut connections) = Rig::scripted();
    rig.push(0..2, 1);
    let mut relay = accept(&mut connections).await;
    let unsupported = Response::Rejected(Rejection::Unsupported);
    relay.respond(&unsupported.encode()).await;
    rig.assert_support(false).await;
    rig.assert_outcomes(0..1, PushOutcome::Unanswered).await;
    rig.assert_skipped(1).await;
}

#[tokio::test(start_paused = true)]
async fn refusal_applies_to_one_copy_and_skips_the_rest() {
    for refusal in [Refusal::TooLarge, Refusal::InboxFull] {
        let (mut rig, mut connections) = Rig::scripted();
        rig.push(0..3, 1);
        let mut relay = accept(&mut connections).await;
        relay.respond(&stored(1, Some(refusal.into()))).await;
        rig.assert_outcomes(0..1, PushOutcome::Stored).await;
        rig.assert_outcomes(1..2, PushOutcome::Refused(refusal))
            .await;
        rig.assert_skipped(2).await;
    }
}

#[tokio::test(start_paused = true)]
async fn answer_that_does_not_fit_the_batch_acknowledges_nothing() {
    let (full, done) = (Some(Rejection::InboxFull), Response::Done.encode());
    for answer in [stored(3, None), stored(1, None), stored(2, full), done] {
        let (mut rig, mut connections) = Rig::scripted();
        rig.push(0..2, 1);
        let mut relay = accept(&mut connections).await;
        relay.respond(&answer).await;
        rig.assert_outcomes(0..1, PushOutcome::Unanswered).await;
        rig.assert_skipped(1).await;
    }
}

#[tokio::test(start_paused = true)]
async fn silent_relay_is_abandoned_after_a_change_or_at_the_deadline() {
    for (changes, wait) in [
        (true, Duration::ZERO),
        (false, Timing::default().push_session),
    ] {
        let (mut rig, mut connections) = Rig::scripted();
        rig.push(0..2, 1);
        let mut relay = accept(&mut connections).await;
        relay.request().await;
        let began = Instant::now();
        rig.relays.send_if_modified(|_| changes);
        rig.assert_outcomes(0..1, PushOutcome::Unanswered).await;
        rig.assert_skipped(1).await;
        assert_eq!(began.elapsed().as_secs(), wait.as_secs());
    }
}

#[tokio::test(start_paused = true)]
async fn full_batches_for_a_large_group_all_pass_a_line_of_128_kbit_per_second() {
    let (mut rig, mut connections) = Rig::scripted();
    for member in 0..31 {
        rig.push(2 * member..2 * member + 2, BATCH_BYTES_MAX / 2);
    }
    let mut relay = accept(&mut connections).await;
    for member in 0..31 {
        if !connections.is_empty() {
            relay = accept(&mut connections).await;
        }
        let bits = 8 * relay.request().await.encode().len() as u64;
        sleep(Duration::from_millis(bits / 128)).await;
        relay.respond(&stored(2, None)).await;
        rig.assert_outcomes(2 * member..2 * member + 2, PushOutcome::Stored)
            .await;
    }
}

#[tokio::test]
async fn refused_rest_is_repeated_with_the_delivery_token() {
    // The inbox holds three blobs, and so does the sender's share.
    let server = TestRelay::start_with(|config| config.store.inbox_blobs_max = 3).await;
    let (relay, device) = (server.address(), NoiseSecret::from_bytes([3; 32]));
    let key = *relay.public_key();
    let opened = ExtensionSession::open(&Dialler::Network, &Timing::default(), &relay).await;
    let mut session = opened.unwrap().unwrap();
    let token = DeliveryToken::from_sender(&recipient(), &device.public(), &key).unwrap();
    let reserve = Request::SetDeliveryTokens {
        inbox: recipient().public(),
        proof: InboxProof::new(&recipient(), &key, session.handshake_hash()).unwrap(),
        tokens: vec![token.hash()],
    };
    assert_eq!(session.command(&reserve).await, Ok(None));

    let mut rig = Rig::new(relay.clone(), Dialler::Network);
    let plan = crate::core::group::tests::rig::Rig::new(1, "Anna")
        .device
        .access_plan(key);
    let target = Box::new((Route { relay, device }, plan));
    rig.jobs.send(Job::SetTarget(target)).unwrap();
    rig.push(0..8, 1);
    rig.assert_outcomes(0..6, PushOutcome::Stored).await;
    let report = next(&mut rig.reports).await;
    assert!(matches!(
        report,
        Report::Rejected(PushId(6), Rejection::InboxFull)
    ));
    rig.assert_skipped(7).await;
    assert_eq!(server.stats().blobs, 6);
}
