//! The Receive Session, over which the relay delivers blobs, and the loop that reconnects it.

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use sealpost_protocol::channel::{Opener, Sealer};
use sealpost_protocol::frame::Frame;
use sealpost_protocol::key::NoiseSecret;
use tokio::io::AsyncWriteExt;
use tokio::sync::mpsc::UnboundedReceiver;
use tokio::sync::{Notify, Semaphore, oneshot, watch};
use tokio::time::{Instant, MissedTickBehavior, interval_at, timeout};

use super::backoff::Failures;
use super::dialect::DialectMemory;
use super::drain::{Drain, Echo};
use super::fallback::Port;
use super::handshake::{HandshakeFault, Open, open_receive};
use super::record::RecordReader;
use super::{QueuePermit, ReceiveGoal, Report, Reporter, Route, SessionFault};
use crate::core::group::inbox;
use crate::core::group::step::SessionId;
use crate::core::status::{ConnectFailure, Connection};
use crate::net::dial::{Dialler, Reader, Writer, moved};
use crate::net::timing::{QUEUE_BYTES_MAX, QUEUE_FRAMES_MAX, Timing, liveness_timeout};
use crate::os::system_rng;
use crate::os::tasks::{idle, sleep};

/// How many acknowledgements are written at once.
const ACKS_AT_ONCE_MAX: usize = 64;

/// The id of the next session. All relays share it, so that an id also identifies its relay.
static NEXT_SESSION: AtomicU64 = AtomicU64::new(1);

/// What the actor asks of the running session.
#[derive(Debug)]
pub(crate) enum ReceiveCommand {
    /// Acknowledges a blob by its id. Ignored if the given session has ended.
    Acknowledge(SessionId, u64),
    /// Ends the given session, and reconnects after the usual backoff.
    Restart(SessionId),
    /// Signals once the relay has delivered the whole inbox. Dropped if there is no session.
    Drain(oneshot::Sender<()>),
    /// Sends a heartbeat, and ends the session if the relay goes silent before echoing it.
    Probe,
}

/// The task that keeps a Receive Session open while its goal is [`ReceiveGoal::Connect`].
pub(crate) struct Receiver {
    pub(crate) goals: watch::Receiver<ReceiveGoal>,
    pub(crate) commands: UnboundedReceiver<ReceiveCommand>,
    /// Notified to skip the remaining backoff and reconnect immediately.
    pub(crate) hurry: Arc<Notify>,
    pub(crate) failures: Failures,
    pub(crate) report: Reporter,
    pub(crate) dialler: Dialler,
    pub(crate) dialect: DialectMemory,
    pub(crate) timing: Timing,
}

impl Receiver {
    /// Runs until the actor drops its end of the channels.
    pub(crate) async fn run(mut self) {
        let mut last = None;
        loop {
            let goal = self.goals.borrow_and_update().clone();
            let route = match goal {
                ReceiveGoal::Connect(route) => route,
                ReceiveGoal::Idle(reason) => {
                    self.emit(Connection::Disconnected(reason));
                    // `Idle(None)` is the initial goal. A restarted task must keep its backoff.
                    if reason.is_some() {
                        self.failures.reset();
                    }
                    last = None;
                    if idle(self.wait_for_goal()).await.is_err() {
                        return;
                    }
                    continue;
                }
            };
            if !last.is_some_and(is_persistent) {
                self.emit(Connection::Connecting);
            }
            let session = SessionId(NEXT_SESSION.fetch_add(1, Ordering::Relaxed));
            let Some(end) = self.run_session(&route, session).await else {
                // The goal or the network changed, so start over without a delay.
                self.failures.reset();
                last = None;
                continue;
            };
            let fault = end.fault;
            if end.lived >= self.timing.stable_after {
                self.failures.reset();
            }
            last = Some(fault);
            let delay = self.failures.delay(self.timing, fault, &mut system_rng());
            let hurry = Arc::clone(&self.hurry);
            tokio::select! {
                () = sleep(delay) => {}
                () = hurry.notified() => {}
                changed = self.wait_for_goal() => match changed {
                    Ok(()) => self.failures.reset(),
                    Err(Gone) => return,
                },
            }
        }
    }

    /// Connects and runs one session. Returns `None` if a change of goal or network ended it.
    async fn run_session(&mut self, route: &Route, session: SessionId) -> Option<End> {
        let mut goals = self.goals.clone();
        let opened = tokio::select! {
            opened = self.connect(route) => opened,
            _ = goals.changed() => return None,
        };
        let open = match opened {
            Ok(open) => open,
            Err(fault) => {
                tracing::debug!(?fault, "no receive session");
                self.emit(fault.connection());
                return Some(End {
                    fault,
                    lived: Duration::ZERO,
                });
            }
        };
        let (began, ip_route) = (Instant::now(), open.ip_route);
        tracing::debug!(session = session.0, "receive session up");
        (self.report)(Report::Started(session));
        let mut drain = Drain::default();
        // A session counts as idle. Only a drain can tell whether a blob is on its way.
        let frames = self.exchange_frames(open, session, &route.device, &mut drain);
        let ended = tokio::select! {
            // Poll the session first, so that queued acknowledgements are written before it ends.
            biased;
            fault = idle(frames) => Some(fault),
            _ = goals.changed() => None,
            () = moved(ip_route) => None,
        };
        tracing::debug!(session = session.0, ?ended, "receive session ended");
        let connection = ended.map_or(Connection::Connecting, SessionFault::connection);
        (self.report)(Report::Ended(session, connection));
        // The waiters wake only now, so their next call finds that the session has ended.
        drop(drain);
        ended.map(|fault| End {
            fault,
            lived: began.elapsed(),
        })
    }

    /// Runs a session's read and write loops concurrently until either one fails.
    async fn exchange_frames(
        &mut self,
        open: Open,
        session: SessionId,
        device: &NoiseSecret,
        drain: &mut Drain,
    ) -> SessionFault {
        let (timing, commands, report) = (&self.timing, &mut self.commands, &self.report);
        let Open {
            records,
            writer,
            sealer,
            opener,
            ..
        } = open;
        let (probed, probes) = watch::channel(0);
        let read_half = ReadHalf {
            records,
            opener,
            device,
            probes,
        };
        let write_half = WriteHalf {
            writer,
            sealer,
            probed,
        };
        let (echoed, echoes) = watch::channel(Echo::default());
        let failure = tokio::select! {
            failure = read_frames(timing, read_half, session, report, echoed) => failure,
            failure = write_frames(timing, write_half, session, commands, echoes, drain) => failure,
        };
        failure.into()
    }

    async fn connect(&self, route: &Route) -> Result<Open, SessionFault> {
        let (dialler, timing, relay) = (&self.dialler, &self.timing, &route.relay);
        let open = |peer| {
            let handshake = move |raw| open_receive(timing, &route.device, peer, raw);
            dialler.open(timing, relay, Port::Receive, handshake)
        };
        let opened = self.dialect.open(*relay.public_key(), &self.report, open);
        opened.await.map_err(HandshakeFault::fault)
    }

    /// Waits for the next goal, and drops commands for sessions that are gone.
    async fn wait_for_goal(&mut self) -> Result<(), Gone> {
        loop {
            tokio::select! {
                changed = self.goals.changed() => return changed.map_err(|_| Gone),
                command = self.commands.recv() => { command.ok_or(Gone)?; }
            }
        }
    }

    fn emit(&self, connection: Connection) {
        (self.report)(Report::Connection(connection));
    }
}

/// Whether a retry is unlikely to fix `fault`. Such a fault remains the reported state during
/// retries, so that the status doesn't flicker between the error and "connecting".
const fn is_persistent(fault: SessionFault) -> bool {
    matches!(
        fault,
        SessionFault::Unsupported { .. } | SessionFault::Failed(ConnectFailure::WrongKey)
    )
}

/// Why a session failed, and how long it had been open.
struct End {
    fault: SessionFault,
    lived: Duration,
}

/// The error that means that the actor has dropped its channels.
struct Gone;

struct ReadHalf<'a> {
    records: RecordReader<Reader>,
    opener: Opener,
    device: &'a NoiseSecret,
    /// The number of the latest heartbeat that is a liveness probe, counting from 1.
    probes: watch::Receiver<u64>,
}

impl ReadHalf<'_> {
    /// Reads the next record, after `echoes` heartbeats have been echoed.
    async fn next(&mut self, timing: &Timing, echoes: u64) -> Result<Vec<u8>, ConnectFailure> {
        let activity = self.records.activity();
        let probe_fails = async {
            drop(self.probes.wait_for(|probe| *probe > echoes).await);
            activity.until_quiet(liveness_timeout()).await;
        };
        tokio::select! {
            biased;
            record = timeout(timing.idle_timeout, self.records.next()) => {
                record.unwrap_or(Err(ConnectFailure::Lost))
            }
            () = probe_fails => Err(ConnectFailure::NoAnswer),
        }
    }
}

struct WriteHalf {
    writer: Writer,
    sealer: Sealer,
    probed: watch::Sender<u64>,
}

async fn read_frames(
    timing: &Timing,
    mut half: ReadHalf<'_>,
    session: SessionId,
    report: &Reporter,
    echoed: watch::Sender<Echo>,
) -> ConnectFailure {
    let mut read = Echo::default();
    let frames = Arc::new(Semaphore::new(QUEUE_FRAMES_MAX));
    let bytes = Arc::new(Semaphore::new(QUEUE_BYTES_MAX));
    loop {
        // While the actor's queue is full, the socket isn't read and the idle timeout doesn't run.
        let Ok(frame_place) = Arc::clone(&frames).acquire_owned().await else {
            return ConnectFailure::Lost;
        };
        let record = match half.next(timing, read.echoes).await {
            Ok(record) => record,
            Err(failure) => return failure,
        };
        let Ok(plain) = half.opener.open(&record) else {
            return ConnectFailure::Lost;
        };
        match Frame::decode(&plain) {
            Ok(Frame::Deliver { blob_id, envelope }) => {
                let count = u32::try_from(envelope.len()).unwrap_or(u32::MAX);
                let Ok(bytes_place) = Arc::clone(&bytes).acquire_many_owned(count).await else {
                    return ConnectFailure::Lost;
                };
                let place = QueuePermit {
                    _frame: frame_place,
                    _bytes: bytes_place,
                };
                read.blobs += 1;
                report(Report::Delivered {
                    session,
                    blob: blob_id,
                    envelope: envelope.to_vec(),
                    outcome: inbox::read(envelope, half.device),
                    place,
                });
                // Decrypting a whole backlog at once would hold up the runtime's other tasks.
                tokio::task::yield_now().await;
            }
            Ok(Frame::Heartbeat) => {
                read.echoes += 1;
                echoed.send_replace(read);
            }
            Ok(Frame::Error(refusal)) if !refusal.is_permanent() => {
                return ConnectFailure::Unavailable;
            }
            _ => {
                report(Report::BadFrame);
                return ConnectFailure::SomethingElse;
            }
        }
    }
}

async fn write_frames(
    timing: &Timing,
    mut half: WriteHalf,
    session: SessionId,
    commands: &mut UnboundedReceiver<ReceiveCommand>,
    mut echoes: watch::Receiver<Echo>,
    drain: &mut Drain,
) -> ConnectFailure {
    let mut heartbeat = interval_at(Instant::now() + timing.heartbeat, timing.heartbeat);
    heartbeat.set_missed_tick_behavior(MissedTickBehavior::Delay);
    let mut waiting = Vec::with_capacity(ACKS_AT_ONCE_MAX);
    loop {
        let (mut bytes, mut sends_heartbeat) = (Vec::new(), false);
        tokio::select! {
            _ = heartbeat.tick() => sends_heartbeat = true,
            Ok(()) = echoes.changed() => sends_heartbeat = drain.handle_echo(*echoes.borrow()),
            count = commands.recv_many(&mut waiting, ACKS_AT_ONCE_MAX) => {
                if count == 0 {
                    return ConnectFailure::Lost;
                }
                for command in waiting.drain(..) {
                    match command {
                        ReceiveCommand::Acknowledge(of, blob_id) if of == session => {
                            match half.sealer.seal(&Frame::DeliverAck { blob_id }) {
                                Ok(record) => bytes.extend(record),
                                Err(_) => return ConnectFailure::Lost,
                            }
                        }
                        ReceiveCommand::Restart(of) if of == session => return ConnectFailure::Lost,
                        ReceiveCommand::Acknowledge(..) | ReceiveCommand::Restart(_) => {}
                        ReceiveCommand::Probe => {
                            half.probed.send_replace(drain.heartbeats() + 1);
                            sends_heartbeat = true;
                        }
                        ReceiveCommand::Drain(waiter) => {
                            drain.add(waiter);
                            sends_heartbeat = true;
                        }
                    }
                }
            }
        }
        if sends_heartbeat {
            drain.handle_heartbeat_sent();
            match half.sealer.seal(&Frame::Heartbeat) {
                Ok(record) => bytes.extend(record),
                Err(_) => return ConnectFailure::Lost,
            }
        }
        match timeout(timing.idle_timeout, half.writer.write_all(&bytes)).await {
            Ok(Ok(())) => {}
            _ => return ConnectFailure::Lost,
        }
    }
}
