//! Controls the tasks that talk to the relay: the receiver, the pusher and the registrar.

use std::collections::VecDeque;
use std::sync::{Arc, mpsc};
use std::time::Duration;

use sealpost_protocol::address::RelayAddress;
use tokio::runtime::Handle;
use tokio::sync::mpsc::{UnboundedSender, unbounded_channel};
use tokio::sync::{Notify, oneshot, watch};
use tokio::task::AbortHandle;

use super::call::{Input, Shared};
use crate::core::device::Device;
use crate::core::relay_access::AccessPlan;
use crate::core::status::ConnectFailure;
use crate::core::step::{Push, SessionId};
use crate::net::dial::Dialler;
use crate::net::session::push::Pusher;
use crate::net::session::receive::{ReceiveCommand, Receiver};
use crate::net::session::registrar::{Job, Registrar, Waiter};
use crate::net::session::{QueuePermit, ReceiveGoal, Report, Reporter, Route};
use crate::net::timing::Timing;

/// How long closing waits for a changed [`AccessPlan`] to reach the relay. Otherwise a command that
/// removes a member would exit before it has revoked that member's tokens.
const REGISTRATION_GRACE: Duration = Duration::from_secs(1);

/// The relay sessions of one state machine and identity. They are replaced when either changes, so
/// two identities never share a connection and old reports never reach a new state machine.
pub(super) struct Sessions {
    goals: watch::Sender<ReceiveGoal>,
    commands: UnboundedSender<ReceiveCommand>,
    relays: watch::Sender<Option<RelayAddress>>,
    pushes: UnboundedSender<Push>,
    hurry: Arc<Notify>,
    receiver: Option<AbortHandle>,
    pusher: AbortHandle,
    jobs: UnboundedSender<Job>,
    registrar: AbortHandle,
    /// The relay and access plan that were last passed to the registrar.
    plan: Option<(RelayAddress, AccessPlan)>,
    /// This channel disconnects once the registrar has tried to send the latest access plan.
    registering: Option<mpsc::Receiver<()>>,
    /// The receive queue's permits for the blobs that are still unprocessed, in order of delivery.
    permits: VecDeque<QueuePermit>,
    target: Option<Target>,
    /// Whether, at the last [`Self::update_goals`], outgoing copies waited for the inbox to be
    /// read.
    had_held_copies: bool,
    report: Reporter,
}

/// The inputs of the last [`Sessions::update_goals`], kept to detect changes.
#[derive(PartialEq, Eq)]
struct Target {
    wants_receive: bool,
    relay: Option<RelayAddress>,
}

impl Sessions {
    /// Spawns the tasks. They stay idle until [`Self::update_goals`] gives them a relay.
    pub(super) fn start(runtime: &Handle, shared: &Arc<Shared>, generation: u64) -> Self {
        let reporter = Arc::clone(shared);
        let report: Reporter =
            Arc::new(move |report| reporter.input(Input::Session { generation, report }));
        let (goals, goals_rx) = watch::channel(ReceiveGoal::Idle(None));
        let (commands, commands_rx) = unbounded_channel();
        let (relays, relays_rx) = watch::channel(None);
        let (pushes, pushes_rx) = unbounded_channel();
        let hurry = Arc::new(Notify::new());
        let receiver = Receiver {
            goals: goals_rx,
            commands: commands_rx,
            hurry: Arc::clone(&hurry),
            failures: shared.receive_failures.clone(),
            report: Arc::clone(&report),
            dialler: Dialler::Network,
            dialect: shared.dialect.clone(),
            timing: Timing::default(),
        };
        let (jobs, jobs_rx) = unbounded_channel();
        let registrar = Registrar::new(Arc::clone(&report), Dialler::Network, Timing::default());
        let failure = shared.push_failure.clone();
        let pusher = Pusher {
            relays: relays_rx,
            pushes: pushes_rx,
            report: Arc::clone(&report),
            failure,
            registrar: jobs.clone(),
            dialler: Dialler::Network,
            dialect: shared.dialect.clone(),
            timing: Timing::default(),
        };
        let receiver = Some(runtime.spawn(receiver.run()).abort_handle());
        let pusher = runtime.spawn(pusher.run()).abort_handle();
        let permits = VecDeque::new();
        Self {
            goals,
            commands,
            relays,
            pushes,
            hurry,
            receiver,
            pusher,
            jobs,
            registrar: runtime.spawn(registrar.run(jobs_rx)).abort_handle(),
            plan: None,
            registering: None,
            permits,
            target: None,
            had_held_copies: false,
            report,
        }
    }

    /// Points the tasks at `relay`, and starts or stops receiving as `device` requires. Sessions
    /// whose goal is unchanged keep running.
    pub(super) fn update_goals(&mut self, relay: Option<&RelayAddress>, device: &Device) {
        if let Some(relay) = relay {
            self.update_plan(relay, device);
        }
        // A new message needs the inbox read first, so skip the Receive Session's backoff.
        let had_held_copies =
            std::mem::replace(&mut self.had_held_copies, device.has_held_copies());
        if !had_held_copies && device.catch_up_failure().is_some() {
            self.hurry();
        }
        let target = Target {
            wants_receive: device.wants_receive_session(),
            relay: relay.cloned(),
        };
        if self.target.as_ref() == Some(&target) {
            return;
        }
        let goal = match &target.relay {
            None => ReceiveGoal::Idle(Some(ConnectFailure::NoRelay)),
            Some(_) if !target.wants_receive => ReceiveGoal::Idle(Some(ConnectFailure::NoHandler)),
            Some(relay) => ReceiveGoal::Connect(Arc::new(Route {
                relay: relay.clone(),
                device: device.secrets().noise.clone(),
            })),
        };
        self.goals.send_replace(goal);
        // Notify the pusher only if the relay changed, because that ends its current session.
        let is_same = |last: &Target| last.relay == target.relay;
        if !self.target.as_ref().is_some_and(is_same) {
            self.relays.send_replace(target.relay.clone());
        }
        self.target = Some(target);
    }

    /// Passes the access plan to the registrar. A changed plan is sent at once. The first plan is
    /// probably on the relay already, so it waits for a Receive Session or a refused push.
    fn update_plan(&mut self, relay: &RelayAddress, device: &Device) {
        let plan = device.access_plan(*relay.public_key());
        if self
            .plan
            .as_ref()
            .is_some_and(|last| (&last.0, &last.1) == (relay, &plan))
        {
            return;
        }
        let route = Route {
            relay: relay.clone(),
            device: device.secrets().noise.clone(),
        };
        drop(
            self.jobs
                .send(Job::SetTarget(Box::new((route, plan.clone())))),
        );
        if self.plan.replace((relay.clone(), plan)).is_some() {
            let (waiter, registering) = mpsc::channel::<()>();
            self.register(Some(Box::new(waiter)));
            self.registering = Some(registering);
        }
    }

    /// Sends the access plan again, because the relay may have lost it or have been upgraded.
    pub(super) fn register(&self, waiter: Option<Waiter>) {
        drop(self.jobs.send(Job::Register(waiter)));
    }

    /// Blocks for up to [`REGISTRATION_GRACE`] while a changed plan is being sent.
    pub(super) fn finish_registering(&mut self) {
        if let Some(registering) = self.registering.take() {
            let _ = registering.recv_timeout(REGISTRATION_GRACE);
        }
    }

    /// Reconnects the receiver and the pusher, whose connections may be dead after a system sleep
    /// or a network change. Marking their goals as changed ends the sessions and skips any backoff.
    pub(super) fn renew(&self) {
        self.goals.send_modify(|_| {});
        self.relays.send_modify(|_| {});
    }

    /// Makes the receiver connect now, skipping its backoff.
    pub(super) fn hurry(&self) {
        self.hurry.notify_one();
    }

    // A command for a session that has ended is dropped, as the state machine expects.

    pub(super) fn acknowledge(&self, session: SessionId, blob: u64) {
        let _ = self
            .commands
            .send(ReceiveCommand::Acknowledge(session, blob));
    }

    pub(super) fn restart(&self, session: SessionId) {
        let _ = self.commands.send(ReceiveCommand::Restart(session));
    }

    pub(super) fn drain(&self, waiter: oneshot::Sender<()>) {
        let _ = self.commands.send(ReceiveCommand::Drain(waiter));
    }

    /// Sends [`Report::Drained`] to the actor once the relay has delivered the whole inbox.
    pub(super) fn report_drained(&self, runtime: &Handle, session: SessionId) {
        let ((waiter, drained), report) = (oneshot::channel(), Arc::clone(&self.report));
        self.drain(waiter);
        runtime.spawn(async move {
            if drained.await.is_ok() {
                report(Report::Drained(session));
            }
        });
    }

    pub(super) fn push(&self, push: Push) {
        drop(self.pushes.send(push));
    }

    /// Holds a delivered blob's queue permit, which limits how far the receiver reads ahead.
    pub(super) fn hold_permit(&mut self, place: QueuePermit) {
        self.permits.push_back(place);
    }

    /// Releases the queue permits of all blobs but the last `waiting`, which are still unprocessed.
    pub(super) fn release_permits(&mut self, waiting: usize) {
        let decided = self.permits.len().saturating_sub(waiting);
        self.permits.drain(..decided);
    }

    /// Stops the tasks, but lets the receiver write its pending acknowledgements first. Its
    /// remaining reports carry an old generation and are ignored.
    pub(super) fn retire(mut self) {
        self.goals.send_replace(ReceiveGoal::Idle(None));
        // Detach the receiver so that `Drop` doesn't abort it. It exits when `goals` is dropped.
        drop(self.receiver.take());
    }

    /// Aborts all three tasks at once.
    pub(super) fn end(&mut self) {
        self.permits.clear();
        if let Some(receiver) = &self.receiver {
            receiver.abort();
        }
        self.pusher.abort();
        self.registrar.abort();
    }
}

impl Drop for Sessions {
    fn drop(&mut self) {
        self.end();
    }
}
