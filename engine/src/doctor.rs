//! Diagnoses a relay in named steps, for a user who wants to know why it doesn't work.
//!
//! The test compares the clocks, resolves the host, connects to both ports, checks the protocol and
//! the key, pushes a blob to itself and receives it, has the group's own device do the same, and
//! queries the web port. All steps but the one with the group's device use throwaway keys and touch
//! no group state. The test leaves nothing on the relay, never retries and fixes nothing.
//!
//! Each step is reported when it ends, with its duration and, if it failed, the likely cause from
//! `core::discovery::diagnosis`. A step that depends on a failed one is reported as skipped. All
//! ports are probed concurrently, so that a single fault is diagnosed within 15 s. No conclusion is
//! drawn from a closed port until a relay has proven its key at the other one.
//!
//! - `ports` connects to the receive and push ports, and records what the OS reports.
//! - `indirect` reaches the same ports through a proxy or over WebSocket.
//! - `neighbour` checks whether the OS can see the relay's computer on the local network.
//! - `program` identifies a server that answers but isn't the relay.
//! - `web` queries the web port and reads the server's time.

mod indirect;
mod neighbour;
mod ports;
mod program;
mod web;

use std::collections::BTreeSet;
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use sealpost_protocol::address::RelayAddress;
use sealpost_protocol::envelope::{MessageTag, Sealing, seal};
use sealpost_protocol::frame::{Frame, Refusal};
use sealpost_protocol::key::DeviceSecrets;
use sealpost_protocol::limit::WEB_PORT;
use sealpost_protocol::version::Dialect;
use tokio::io::AsyncWriteExt as _;
use tokio::task::JoinSet;
use tokio::time::{Instant, timeout};

use self::ports::{PortsProbe, Target};
use self::web::WebProbe;
pub use crate::core::discovery::diagnosis::remedy::firewall_remedies;
pub use crate::core::discovery::diagnosis::{
    Cause, ClockOf, ClockWitnesses, Door, Mend, MendedAt, Program, RelayStep, RelayStepFailure,
    System,
};
use crate::core::discovery::diagnosis::{ClockFacts, Facts, PortFact, diagnose, mends};
use crate::core::discovery::relay_url::RelayUrl;
use crate::core::status::ConnectFailure;
use crate::core::timing::{RELAY_TEST_GREETING_MS, RELAY_TEST_STEP_MS};
use crate::group::Engine;
use crate::net::dial::RawConnection;
use crate::net::relay_info::relay_info;
use crate::net::session::SessionFault;
use crate::net::session::dialect::in_either_dialect;
use crate::net::session::fallback::Port;
use crate::net::session::handshake::{Greeted, Open, Peer, greet, open_push};
use crate::net::timing::Timing;
use crate::net::with_allowance;
use crate::os::clock::{Clock, SystemClock};
use crate::os::system_rng;

impl From<SessionFault> for RelayStepFailure {
    fn from(fault: SessionFault) -> Self {
        match fault {
            SessionFault::Failed(failure) => Self::NotReached(failure),
            SessionFault::Unsupported { min, max } => Self::VersionUnsupported { min, max },
        }
    }
}

/// How far a step is.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RelayStepState {
    /// It has begun.
    Running,
    /// It went well.
    Passed {
        /// How long it took.
        took: Duration,
    },
    /// It failed.
    Failed {
        /// How long it took.
        took: Duration,
        /// Why.
        failure: RelayStepFailure,
        /// What is likely to be behind that.
        cause: Cause,
    },
    /// A step that it needs failed, or there is nothing to be tested.
    Skipped,
}

/// The report on one step of the test.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RelayStepReport {
    /// The step.
    pub step: RelayStep,
    /// How far it is.
    pub state: RelayStepState,
}

/// The first step that failed, and what is likely to be behind that.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Diagnosis {
    /// The step.
    pub step: RelayStep,
    /// Why it failed.
    pub failure: RelayStepFailure,
    /// What is likely to be behind that.
    pub cause: Cause,
}

/// What is to be tested.
#[derive(Clone)]
pub struct RelayExam {
    /// The relay.
    pub relay: RelayAddress,
    /// The URL of the relay's web port, if known. With `None` the default port is tried, and it is
    /// not a failure if nothing listens there.
    pub web: Option<RelayUrl>,
    /// By how much this computer's clock is ahead, as far as the newest messages tell.
    pub messages_off_ms: Option<i64>,
    /// A group of this device on that relay, which delivers to itself.
    pub own: Option<Engine>,
    /// This computer's clock.
    pub clock: Arc<dyn Clock>,
}

impl RelayExam {
    /// Tests a relay of which nothing else is known.
    #[must_use]
    pub fn of(relay: RelayAddress) -> Self {
        Self {
            relay,
            web: None,
            messages_off_ms: None,
            own: None,
            clock: Arc::new(SystemClock),
        }
    }

    /// Returns the remedies for `cause`: the commands that the user can run to fix it.
    #[must_use]
    pub fn mends(&self, cause: Cause, here: System) -> Vec<Mend> {
        let web_port = self.web.as_ref().map_or(WEB_PORT, RelayUrl::port);
        mends(cause, &self.relay, web_port, here)
    }
}

redacted_debug!(RelayExam);

/// Tests a relay and tells each step as it begins and ends. Dropping the future ends it.
///
/// # Errors
///
/// The first step that failed, and why.
pub async fn test_relay(
    exam: &RelayExam,
    on_report: impl FnMut(RelayStepReport) + Send,
) -> Result<(), Diagnosis> {
    let step_max = with_allowance(Duration::from_millis(RELAY_TEST_STEP_MS));
    RelayTest::new(exam, step_max, on_report).run().await
}

/// How long a connection that says nothing is good for: relays end one after ten seconds.
const CONNECTION_FRESH: Duration = Duration::from_secs(4);

/// A device that exists for one test.
struct RelayTest<'a, F> {
    exam: &'a RelayExam,
    device: DeviceSecrets,
    /// The dialect in which the receive port answered.
    dialect: Dialect,
    timing: Timing,
    step_max: Duration,
    on_report: F,
    facts: Facts,
    passed: BTreeSet<RelayStep>,
    first: Option<Diagnosis>,
}

impl<'a, F: FnMut(RelayStepReport) + Send> RelayTest<'a, F> {
    fn new(exam: &'a RelayExam, step_max: Duration, on_report: F) -> Self {
        Self {
            exam,
            device: DeviceSecrets::generate(&mut system_rng()),
            dialect: Dialect::Sealpost,
            timing: Timing::default(),
            step_max,
            on_report,
            facts: Facts::default(),
            passed: BTreeSet::new(),
            first: None,
        }
    }

    async fn run(mut self) -> Result<(), Diagnosis> {
        // Both end with this test.
        let (mut web, mut ports) = (JoinSet::new(), JoinSet::new());
        web.spawn(web::ask(self.exam.clone()));
        ports.spawn(indirect::probe(self.exam.relay.clone()));
        let web = self.clock(&mut web).await;
        let mut found = self.ports(&mut ports).await;
        let session = self.handshake(&found.target, found.receive.take()).await;
        self.port(RelayStep::PushPort, found.push_fact, found.push_took);
        self.blob(&found.target, found.push, session).await;
        self.own().await;
        self.web(&web);
        self.first.map_or(Ok(()), Err)
    }

    /// Compares the clocks, while the ports are being probed in the background.
    async fn clock(&mut self, web: &mut JoinSet<WebProbe>) -> WebProbe {
        let begun = self.begin(RelayStep::Clock);
        let probed = web.join_next().await.and_then(Result::ok);
        let probed = probed.unwrap_or_default();
        self.facts.web = probed.fact;
        let clocks = ClockFacts {
            here_ms: probed.here_ms.unwrap_or_else(|| self.exam.clock.now_ms()),
            relay_ms: probed.relay_ms,
            messages_off_ms: self.exam.messages_off_ms,
        };
        match clocks.failure() {
            Some(failure) => self.end(RelayStep::Clock, begun.elapsed(), Err(failure)),
            None if clocks.has_witness() => self.end(RelayStep::Clock, begun.elapsed(), Ok(())),
            None => self.emit(RelayStep::Clock, RelayStepState::Skipped),
        }
        probed
    }

    /// The name and the receive port.
    async fn ports(&mut self, ports: &mut JoinSet<PortsProbe>) -> PortsProbe {
        self.begin(RelayStep::LookUp);
        let probed = ports.join_next().await.and_then(Result::ok);
        let mut probed = probed.unwrap_or_default();
        self.facts.network = probed.network;
        self.facts.receive = probed.receive_fact;
        self.facts.push = probed.push_fact;
        let found = if probed.target.is_unresolved() {
            Err(ConnectFailure::NameNotFound.into())
        } else {
            Ok(())
        };
        self.end(RelayStep::LookUp, probed.look_up_took, found);
        if probed.receive_fact == PortFact::Refused
            && let Some((stream, _)) = probed.push.take()
        {
            let key = self.exam.relay.public_key();
            self.facts.relay_shown = program::is_push_port(&self.timing, stream, key).await;
        }
        self.port(RelayStep::Connect, probed.receive_fact, probed.receive_took);
        probed
    }

    fn port(&mut self, step: RelayStep, fact: PortFact, took: Duration) {
        if self.may_begin(step) {
            self.begin(step);
            let failure = fact.failure().map(RelayStepFailure::from);
            self.end(step, took, failure.map_or(Ok(()), Err));
        }
    }

    /// Sees that it is a relay, and the right one.
    async fn handshake(&mut self, target: &Target, stream: Option<RawConnection>) -> Option<Open> {
        let greeted = self.greet(target, stream).await;
        if !self.may_begin(RelayStep::Key) {
            return None;
        }
        let proven = async {
            let proven = greeted.ok_or(ConnectFailure::Lost)?.prove().await;
            proven.map_err(|fault| fault.or_silence(ConnectFailure::Lost).into())
        };
        let session = self.step(RelayStep::Key, proven).await;
        self.facts.relay_shown |= session.is_some();
        session
    }

    async fn greet(
        &mut self,
        target: &Target,
        mut stream: Option<RawConnection>,
    ) -> Option<Greeted> {
        if !self.may_begin(RelayStep::Protocol) {
            return None;
        }
        let (relay, device, timing) = (&self.exam.relay, &self.device.noise.clone(), self.timing);
        let begun = self.begin(RelayStep::Protocol);
        let open = |peer| {
            let connected = stream.take();
            async move {
                let raw = match connected {
                    Some(raw) => raw,
                    None => target.connect(&timing, relay, Port::Receive).await?,
                };
                greet(device, peer, raw).await
            }
        };
        let greeted = async {
            let greeted = in_either_dialect(*relay.public_key(), Dialect::Sealpost, open).await;
            // Nothing shows that it is a relay.
            greeted.map_err(|fault| fault.or_silence(ConnectFailure::SomethingElse).into())
        };
        let greeted = timeout(self.greeting_max(), greeted).await;
        let greeted = greeted.unwrap_or_else(|_| Err(ConnectFailure::NoAnswer.into()));
        let took = begun.elapsed();
        let greeted = match greeted {
            Err(RelayStepFailure::NotReached(failure)) => {
                Err(self.identify(Door::Receive, target, failure).await)
            }
            greeted => greeted,
        };
        let (greeted, dialect) = self.conclude(RelayStep::Protocol, took, greeted)?;
        self.dialect = dialect;
        Some(greeted)
    }

    /// Finds out what it is that greets otherwise than the relay at one of its ports.
    async fn identify(
        &mut self,
        endpoint: Door,
        target: &Target,
        failure: ConnectFailure,
    ) -> RelayStepFailure {
        let Target::Direct(addresses) = target else {
            return failure.into();
        };
        let program = program::identify(&self.timing, addresses, endpoint, &self.exam.relay).await;
        self.facts.program = Some(program);
        match program {
            Program::OtherRelay => ConnectFailure::WrongKey.into(),
            _ => failure.into(),
        }
    }

    /// How long a greeting may take.
    fn greeting_max(&self) -> Duration {
        self.step_max.min(with_allowance(Duration::from_millis(
            RELAY_TEST_GREETING_MS,
        )))
    }

    /// A blob to the device of the moment and back.
    async fn blob(
        &mut self,
        target: &Target,
        connection: Option<(RawConnection, Instant)>,
        session: Option<Open>,
    ) {
        let envelope = self.envelope();
        if self.may_begin(RelayStep::Push) {
            let begun = self.begin(RelayStep::Push);
            let pushed = self.push(target, connection, &envelope).await;
            if pushed == Err(RelayStepFailure::Refused(Refusal::Unavailable))
                && let Ok(Some(info)) = relay_info(&self.exam.relay, None).await
                && info.is_private
            {
                // A private relay has no inbox for this key. The group's own device is next.
                for step in [RelayStep::Push, RelayStep::Receive] {
                    self.passed.insert(step);
                    self.emit(step, RelayStepState::Skipped);
                }
                return;
            }
            self.end(RelayStep::Push, begun.elapsed(), pushed);
        }
        if self.may_begin(RelayStep::Receive) {
            let received =
                async { receive_back(session.ok_or(ConnectFailure::Lost)?, &envelope).await };
            self.step(RelayStep::Receive, received).await;
        }
    }

    /// Pushes `envelope` to the device of the moment.
    async fn push(
        &mut self,
        target: &Target,
        connection: Option<(RawConnection, Instant)>,
        envelope: &[u8],
    ) -> Result<(), RelayStepFailure> {
        let (timing, relay) = (self.timing, &self.exam.relay);
        let peer = Peer::new(*relay.public_key(), self.dialect);
        let opened = async {
            let raw = match connection {
                Some((raw, at)) if at.elapsed() < CONNECTION_FRESH => raw,
                _ => target.connect(&timing, relay, Port::Push).await?,
            };
            let opened = open_push(&timing, peer, raw).await;
            // The relay is there, as its receive port has shown, and nothing shows that it is
            // what has this port.
            opened.map_err(|fault| fault.or_silence(ConnectFailure::SomethingElse).into())
        };
        let opened = timeout(self.greeting_max(), opened).await;
        match opened.unwrap_or_else(|_| Err(ConnectFailure::NoAnswer.into())) {
            Ok(open) => {
                let pushed = timeout(self.step_max, push(open, &self.device, envelope)).await;
                pushed.unwrap_or(Err(RelayStepFailure::NotDelivered))
            }
            Err(RelayStepFailure::NotReached(
                failure @ (ConnectFailure::SomethingElse | ConnectFailure::NoAnswer),
            )) => Err(self.identify(Door::Push, target, failure).await),
            Err(failure) => Err(failure),
        }
    }

    /// The device of the group to itself, over its own sessions.
    async fn own(&mut self) {
        match &self.exam.own {
            Some(own) if self.may_begin(RelayStep::Own) => {
                let own = own.clone();
                let delivered = async move { own.deliver_to_itself().await };
                self.step(RelayStep::Own, delivered).await;
            }
            Some(_) => {}
            None => self.emit(RelayStep::Own, RelayStepState::Skipped),
        }
    }

    fn web(&mut self, web: &WebProbe) {
        if !self.may_begin(RelayStep::Web) {
            return;
        }
        match web.failure {
            Some(failure) if self.exam.web.is_some() => {
                self.facts.program = web.program;
                self.begin(RelayStep::Web);
                self.end(RelayStep::Web, web.took, Err(failure));
            }
            Some(_) => self.emit(RelayStep::Web, RelayStepState::Skipped),
            None => {
                self.begin(RelayStep::Web);
                self.end(RelayStep::Web, web.took, Ok(()));
            }
        }
    }

    /// Whether all that a step needs went well; tells that it is skipped if not.
    fn may_begin(&mut self, step: RelayStep) -> bool {
        let may = step.needs().iter().all(|need| self.passed.contains(need));
        if !may {
            self.emit(step, RelayStepState::Skipped);
        }
        may
    }

    fn emit(&mut self, step: RelayStep, state: RelayStepState) {
        (self.on_report)(RelayStepReport { step, state });
    }

    fn begin(&mut self, step: RelayStep) -> Instant {
        self.emit(step, RelayStepState::Running);
        Instant::now()
    }

    fn end(&mut self, step: RelayStep, took: Duration, ended: Result<(), RelayStepFailure>) {
        self.conclude(step, took, ended);
    }

    /// Tells how a step ended.
    fn conclude<T>(
        &mut self,
        step: RelayStep,
        took: Duration,
        ended: Result<T, RelayStepFailure>,
    ) -> Option<T> {
        match ended {
            Ok(result) => {
                self.passed.insert(step);
                self.emit(step, RelayStepState::Passed { took });
                Some(result)
            }
            Err(failure) => {
                let cause = diagnose(step, failure, &self.facts);
                let diagnosis = Diagnosis {
                    step,
                    failure,
                    cause,
                };
                self.first.get_or_insert(diagnosis);
                let state = RelayStepState::Failed {
                    took,
                    failure,
                    cause,
                };
                self.emit(step, state);
                None
            }
        }
    }

    /// Runs one step within its time, and tells its begin and its end.
    async fn step<T>(
        &mut self,
        step: RelayStep,
        work: impl Future<Output = Result<T, RelayStepFailure>>,
    ) -> Option<T> {
        let begun = self.begin(step);
        let done = timeout(self.step_max, work).await;
        let done = done.unwrap_or_else(|_| {
            Err(match step {
                RelayStep::Push | RelayStep::Receive | RelayStep::Own => {
                    RelayStepFailure::NotDelivered
                }
                _ => ConnectFailure::NoAnswer.into(),
            })
        });
        self.conclude(step, begun.elapsed(), done)
    }

    /// An envelope like any other, from this device to itself. Nobody ever opens it, so its
    /// time is of no importance.
    fn envelope(&self) -> Vec<u8> {
        let sealing = Sealing {
            author: &self.device.signing,
            recipient: &self.device.noise.public(),
            sequence: 1,
            timestamp_ms: 0,
            tag: MessageTag::Sync,
            body: &[],
        };
        // Only a body that is too long, or a weak key, can't be sealed.
        seal(&sealing, &mut system_rng()).unwrap_or_default()
    }
}

/// Where a port is, of a host whose addresses are known.
fn at_port(addresses: &[SocketAddr], port: u16) -> Vec<SocketAddr> {
    let mut addresses = addresses.to_vec();
    for address in &mut addresses {
        address.set_port(port);
    }
    addresses
}

/// Pushes `envelope` to `device` and waits for the relay's answer.
async fn push(
    mut open: Open,
    device: &DeviceSecrets,
    envelope: &[u8],
) -> Result<(), RelayStepFailure> {
    let frame = Frame::Push {
        recipient: device.noise.public(),
        envelope,
    };
    send_frame(&mut open, &frame).await?;
    let record = open.records.next().await?;
    let plain = open.opener.open(&record);
    let plain = plain.map_err(|_| ConnectFailure::SomethingElse)?;
    match Frame::decode(&plain) {
        Ok(Frame::Ack) => Ok(()),
        Ok(Frame::Error(refusal)) => Err(RelayStepFailure::Refused(refusal)),
        _ => Err(ConnectFailure::SomethingElse.into()),
    }
}

/// Waits for `envelope`, acknowledges it, and waits until the relay has read that: it reads
/// in order, so the echo of a heartbeat shows it.
async fn receive_back(mut session: Open, envelope: &[u8]) -> Result<(), RelayStepFailure> {
    let mut acknowledged = false;
    loop {
        let record = session.records.next().await?;
        let plain = session.opener.open(&record);
        let plain = plain.map_err(|_| ConnectFailure::Lost)?;
        match Frame::decode(&plain) {
            Ok(Frame::Deliver {
                blob_id,
                envelope: delivered,
            }) if delivered == envelope && !acknowledged => {
                acknowledged = true;
                send_frame(&mut session, &Frame::DeliverAck { blob_id }).await?;
                send_frame(&mut session, &Frame::Heartbeat).await?;
            }
            Ok(Frame::Heartbeat) if acknowledged => return Ok(()),
            Ok(Frame::Error(refusal)) => return Err(RelayStepFailure::Refused(refusal)),
            _ => return Err(ConnectFailure::SomethingElse.into()),
        }
    }
}

async fn send_frame(open: &mut Open, frame: &Frame<'_>) -> Result<(), RelayStepFailure> {
    let record = open.sealer.seal(frame).map_err(|_| ConnectFailure::Lost)?;
    let written = open.writer.write_all(&record).await;
    written.map_err(|_| ConnectFailure::Lost.into())
}

#[cfg(test)]
mod tests;
