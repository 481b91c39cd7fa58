//! Tests of the Receive Session with a mock network and a paused clock, so hours pass instantly.

use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Arc, Mutex};
use std::task::{Context, Wake, Waker};

use sealpost_protocol::channel::ExpectReceiveHello;
use sealpost_protocol::version::{PREFIX_BYTES, Prefix};
use tokio::io::{DuplexStream, duplex, split};
use tokio::sync::mpsc::UnboundedSender;
use tokio::sync::mpsc::error::TryRecvError;
use tokio::sync::{Notify, oneshot, watch};

use super::*;
use crate::net::dial::{Dialler, IpRoute, RawConnection};
use crate::net::session::backoff::Failures;
use crate::net::session::receive::{ReceiveCommand, Receiver};
use crate::net::timing::liveness_timeout;

const HOUR: Duration = Duration::from_secs(3_600);
/// The time within which a session must reconnect after a network change or a suspend.
const RENEWED_MAX: Duration = Duration::from_secs(10);

/// A relay that answers in memory.
#[derive(Clone)]
struct MockRelay {
    key: Arc<Mutex<NoiseSecret>>,
    /// The route that the next connection gets.
    ip_route: Arc<Mutex<Option<IpRoute>>>,
    dialled: Arc<AtomicUsize>,
    /// How many sessions are open.
    open: Arc<AtomicUsize>,
}

impl MockRelay {
    fn new() -> Self {
        Self {
            key: Arc::new(Mutex::new(NoiseSecret::generate(&mut system_rng()))),
            ip_route: Arc::default(),
            dialled: Arc::default(),
            open: Arc::default(),
        }
    }

    fn address(&self) -> RelayAddress {
        let key = self.key.lock().unwrap().public();
        RelayAddress::new(key, "relay.invalid", 1, 1).unwrap()
    }

    fn dialler(&self) -> Dialler {
        let mock = self.clone();
        Dialler::Mock(Arc::new(move || {
            mock.dialled.fetch_add(1, Ordering::SeqCst);
            let (ours, theirs) = duplex(64 * 1024);
            tokio::spawn(mock.clone().serve(theirs));
            let (reader, writer) = split(ours);
            Ok(RawConnection {
                reader: Box::new(reader),
                writer: Box::new(writer),
                ip_route: mock.ip_route.lock().unwrap().take(),
            })
        }))
    }

    /// Completes the handshake and keeps the session open, without echoing heartbeats.
    async fn serve(self, mut stream: DuplexStream) {
        let key = self.key.lock().unwrap().clone();
        let mut hello = [0; PREFIX_BYTES + 2 + RECEIVE_HELLO_BYTES];
        stream.read_exact(&mut hello).await.unwrap();
        let expect =
            ExpectReceiveHello::with_prefix(Prefix::SEALPOST, &key, &mut system_rng()).unwrap();
        let (expect, answer) = expect.handle_hello(&hello[PREFIX_BYTES + 2..]).unwrap();
        stream.write_all(&answer).await.unwrap();
        let mut finish = [0; 2 + RECEIVE_FINISH_BYTES];
        if stream.read_exact(&mut finish).await.is_err() {
            return;
        }
        expect.handle_finish(&finish[2..]).unwrap();
        self.open.fetch_add(1, Ordering::SeqCst);
        let _ = stream.read_to_end(&mut Vec::new()).await;
        self.open.fetch_sub(1, Ordering::SeqCst);
    }
}

/// A running [`Receiver`] that connects to a mock relay.
struct Rig {
    goals: watch::Sender<ReceiveGoal>,
    commands: UnboundedSender<ReceiveCommand>,
    reports: UnboundedReceiver<Report>,
}

impl Rig {
    fn new(address: RelayAddress, mock: &MockRelay) -> Self {
        let device = NoiseSecret::generate(&mut system_rng());
        let route = Arc::new(Route {
            relay: address,
            device,
        });
        let (goals, goals_of) = watch::channel(ReceiveGoal::Connect(route));
        let (commands, commands_of) = unbounded_channel();
        let (report, reports) = reports();
        let receiver = Receiver {
            dialect: dialect::DialectMemory::default(),
            goals: goals_of,
            commands: commands_of,
            hurry: Arc::new(Notify::new()),
            failures: Failures::default(),
            report,
            dialler: mock.dialler(),
            timing: Timing::default(),
        };
        tokio::spawn(receiver.run());
        Self {
            goals,
            commands,
            reports,
        }
    }

    /// Returns the connection states reported since the last call.
    fn states(&mut self) -> Vec<Connection> {
        let mut states = Vec::new();
        loop {
            match self.reports.try_recv() {
                Ok(Report::Connection(state) | Report::Ended(_, state)) => states.push(state),
                Ok(Report::Started(_)) => states.push(Connection::Connected),
                Ok(_) => panic!("no state"),
                Err(TryRecvError::Empty) => return states,
                Err(TryRecvError::Disconnected) => panic!("the receiver is gone"),
            }
        }
    }
}

/// Captures log output.
#[derive(Clone, Default)]
struct LogLines(Arc<Mutex<Vec<u8>>>);

impl std::io::Write for LogLines {
    fn write(&mut self, bytes: &[u8]) -> std::io::Result<usize> {
        self.0.lock().unwrap().extend_from_slice(bytes);
        Ok(bytes.len())
    }

    fn flush(&mut self) -> std::io::Result<()> {
        Ok(())
    }
}

impl LogLines {
    fn text(&self) -> String {
        String::from_utf8(self.0.lock().unwrap().clone()).unwrap()
    }
}

#[tokio::test(start_paused = true)]
async fn changed_relay_key_gives_a_stable_state_and_few_log_lines() {
    let lines = LogLines::default();
    let writer = lines.clone();
    let log = tracing_subscriber::fmt()
        .with_max_level(tracing::Level::TRACE)
        .with_writer(move || writer.clone())
        .finish();
    let _log = tracing::subscriber::set_default(log);
    let mock = MockRelay::new();
    let mut rig = Rig::new(mock.address(), &mock);
    tokio::time::sleep(Duration::from_secs(60)).await;
    assert_eq!(mock.open.load(Ordering::SeqCst), 1);
    let right = mock.key.lock().unwrap().clone();
    rig.states();

    // The relay is reinstalled with a new key, and the open session ends.
    *mock.key.lock().unwrap() = NoiseSecret::generate(&mut system_rng());
    rig.goals.send_modify(|_| {});
    let (dialled_before, lines_before) = (
        mock.dialled.load(Ordering::SeqCst),
        lines.text().lines().count(),
    );
    tokio::time::sleep(6 * HOUR).await;
    let wrong = Connection::Disconnected(Some(ConnectFailure::WrongKey));
    let mut states = rig.states();
    states.dedup();
    let expected = [Connection::Connecting, wrong];
    assert_eq!(states, expected, "no flicker");
    assert_eq!(mock.open.load(Ordering::SeqCst), 0, "never accepted");
    let dialled = mock.dialled.load(Ordering::SeqCst) - dialled_before;
    // Eight attempts while the backoff grows, then one every five minutes with ±20 % jitter.
    assert!((60..=99).contains(&dialled), "{dialled}");
    let text = lines.text();
    let told = text.lines().count() - lines_before;
    assert!(told <= 2 * dialled, "{told} lines for {dialled} attempts");
    let loud = [" INFO ", " WARN ", "ERROR "];
    let is_loud = |line: &&str| loud.iter().any(|level| line.contains(level));
    assert_eq!(text.lines().filter(is_loud).count(), 0);

    // Once the relay has its old key again, the receiver reconnects by itself.
    *mock.key.lock().unwrap() = right;
    tokio::time::sleep(HOUR / 10).await;
    assert_eq!(rig.states().first(), Some(&Connection::Connected));
}

#[tokio::test(start_paused = true)]
async fn session_reconnects_after_a_network_change() {
    let mock = MockRelay::new();
    *mock.ip_route.lock().unwrap() = Some(IpRoute::moved());
    let mut rig = Rig::new(mock.address(), &mock);
    tokio::time::sleep(RENEWED_MAX).await;
    let (connecting, connected) = (Connection::Connecting, Connection::Connected);
    let expected = [connecting, connected, connecting, connecting, connected];
    assert_eq!(rig.states(), expected);
    assert_eq!(mock.open.load(Ordering::SeqCst), 1, "no second session");
    assert_eq!(mock.dialled.load(Ordering::SeqCst), 2);
}

#[tokio::test(start_paused = true)]
async fn goal_update_reconnects_at_once_during_a_session_or_backoff() {
    let mock = MockRelay::new();
    let right = mock.key.lock().unwrap().clone();
    let mut rig = Rig::new(mock.address(), &mock);
    // Update the goal during a session.
    tokio::time::sleep(Duration::from_secs(30)).await;
    rig.goals.send_modify(|_| {});
    tokio::time::sleep(Duration::from_secs(1)).await;
    assert_eq!(rig.states().last(), Some(&Connection::Connected));
    assert_eq!(mock.open.load(Ordering::SeqCst), 1, "no second session");
    // Update the goal during the longest backoff.
    *mock.key.lock().unwrap() = NoiseSecret::generate(&mut system_rng());
    rig.goals.send_modify(|_| {});
    tokio::time::sleep(HOUR).await;
    *mock.key.lock().unwrap() = right;
    rig.goals.send_modify(|_| {});
    tokio::time::sleep(Duration::from_secs(1)).await;
    assert_eq!(rig.states().last(), Some(&Connection::Connected));
    assert_eq!(mock.open.load(Ordering::SeqCst), 1, "no second session");
}

#[tokio::test(start_paused = true)]
async fn unanswered_probe_ends_the_session_long_before_the_idle_timeout() {
    let mock = MockRelay::new();
    let mut rig = Rig::new(mock.address(), &mock);
    tokio::time::sleep(Duration::from_secs(30)).await;
    assert_eq!(
        rig.states(),
        [Connection::Connecting, Connection::Connected]
    );
    rig.commands.send(ReceiveCommand::Probe).unwrap();
    tokio::time::sleep(liveness_timeout() + Duration::from_millis(100)).await;
    assert_eq!(
        rig.states(),
        [Connection::Disconnected(Some(ConnectFailure::NoAnswer))]
    );
}

/// A waker that records which states had been reported at the moment of waking.
struct StatesAtWake(Mutex<(Rig, Vec<Connection>)>);

impl Wake for StatesAtWake {
    fn wake(self: Arc<Self>) {
        let (rig, states) = &mut *self.0.lock().unwrap();
        *states = rig.states();
    }
}

#[tokio::test(start_paused = true)]
async fn end_of_a_session_is_reported_before_a_drain_fails() {
    let mock = MockRelay::new();
    let mut rig = Rig::new(mock.address(), &mock);
    tokio::time::sleep(Duration::from_secs(30)).await;
    assert_eq!(rig.states().last(), Some(&Connection::Connected));
    let (waiter, drained) = oneshot::channel();
    rig.commands.send(ReceiveCommand::Probe).unwrap();
    rig.commands.send(ReceiveCommand::Drain(waiter)).unwrap();
    let seen = Arc::new(StatesAtWake(Mutex::new((rig, Vec::new()))));
    let (waker, mut drained) = (Waker::from(Arc::clone(&seen)), Box::pin(drained));
    let polled = drained.as_mut().poll(&mut Context::from_waker(&waker));
    assert!(polled.is_pending());

    tokio::time::sleep(liveness_timeout() * 2).await;
    let failed = Connection::Disconnected(Some(ConnectFailure::NoAnswer));
    assert_eq!(seen.0.lock().unwrap().1, [failed]);
}
