//! The actor's side of the sessions.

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
use crate::net::session::{QueuePlace, ReceiveGoal, Report, Reporter, Route};
use crate::net::timing::Timing;

/// How long closing waits for the relay to learn of a changed plan. Otherwise a command that
/// removes a member would exit before it has revoked that member's tokens.
const REGISTRATION_GRACE: Duration = Duration::from_secs(1);

/// The sessions of one machine under one identity: another one gets sessions of its own, so
/// that they never share a connection and nothing of one reaches the other.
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
    /// What the registrar was given last.
    plan: Option<(RelayAddress, AccessPlan)>,
    /// Disconnects once the registrar has tried to send the last change of the plan.
    registering: Option<mpsc::Receiver<()>>,
    /// Places of the blobs that the machine hasn't decided, in the order of delivery.
    places: VecDeque<QueuePlace>,
    aim: Option<Aim>,
    /// Whether copies waited for the inbox at the last [`Self::aim`].
    had_held_copies: bool,
    report: Reporter,
}

/// What the goals were derived from last.
#[derive(PartialEq, Eq)]
struct Aim {
    wants_receive: bool,
    relay: Option<RelayAddress>,
}

impl Sessions {
    /// Starts both, with nowhere to go yet.
    pub(super) fn start(runtime: &Handle, shared: &Arc<Shared>, generation: u64) -> Self {
        let reporter = Arc::clone(shared);
        let report: Reporter =
            Arc::new(move |report| reporter.input(Input::Session { generation, report }));
        let (goals, goals_of) = watch::channel(ReceiveGoal::Idle(None));
        let (commands, orders_of) = unbounded_channel();
        let (relays, relays_of) = watch::channel(None);
        let (pushes, pushes_of) = unbounded_channel();
        let hurry = Arc::new(Notify::new());
        let receiver = Receiver {
            goals: goals_of,
            commands: orders_of,
            hurry: Arc::clone(&hurry),
            failures: shared.receive_failures.clone(),
            report: Arc::clone(&report),
            dialler: Dialler::Network,
            dialect: shared.dialect.clone(),
            timing: Timing::default(),
        };
        let (jobs, jobs_of) = unbounded_channel();
        let registrar = Registrar::new(Arc::clone(&report), Dialler::Network, Timing::default());
        let failure = shared.push_failure.clone();
        let pusher = Pusher {
            relays: relays_of,
            pushes: pushes_of,
            report: Arc::clone(&report),
            failure,
            registrar: jobs.clone(),
            dialler: Dialler::Network,
            dialect: shared.dialect.clone(),
            timing: Timing::default(),
        };
        let receiver = Some(runtime.spawn(receiver.run()).abort_handle());
        let pusher = runtime.spawn(pusher.run()).abort_handle();
        let places = VecDeque::new();
        Self {
            goals,
            commands,
            relays,
            pushes,
            hurry,
            receiver,
            pusher,
            jobs,
            registrar: runtime.spawn(registrar.run(jobs_of)).abort_handle(),
            plan: None,
            registering: None,
            places,
            aim: None,
            had_held_copies: false,
            report,
        }
    }

    /// Sends both where the machine wants them. Nothing happens while that is the same.
    pub(super) fn aim(&mut self, relay: Option<&RelayAddress>, device: &Device) {
        if let Some(relay) = relay {
            self.follow_plan(relay, device);
        }
        // A new message doesn't wait out the backoff of the Receive Session.
        let had_held_copies =
            std::mem::replace(&mut self.had_held_copies, device.has_held_copies());
        if !had_held_copies && device.catch_up_failure().is_some() {
            self.hurry();
        }
        let aim = Aim {
            wants_receive: device.wants_receive_session(),
            relay: relay.cloned(),
        };
        if self.aim.as_ref() == Some(&aim) {
            return;
        }
        let goal = match &aim.relay {
            None => ReceiveGoal::Idle(Some(ConnectFailure::NoRelay)),
            Some(_) if !aim.wants_receive => ReceiveGoal::Idle(Some(ConnectFailure::NoHandler)),
            Some(relay) => ReceiveGoal::Connect(Arc::new(Route {
                relay: relay.clone(),
                device: device.secrets().noise.clone(),
            })),
        };
        self.goals.send_replace(goal);
        // A push session goes on while the relay stays, whatever becomes of receiving.
        let is_same = |last: &Aim| last.relay == aim.relay;
        if !self.aim.as_ref().is_some_and(is_same) {
            self.relays.send_replace(aim.relay.clone());
        }
        self.aim = Some(aim);
    }

    /// The first plan is most likely on the relay already, so it waits for a Receive Session or
    /// a refused push. A change is sent at once.
    fn follow_plan(&mut self, relay: &RelayAddress, device: &Device) {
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
        drop(self.jobs.send(Job::Aim(Box::new((route, plan.clone())))));
        if self.plan.replace((relay.clone(), plan)).is_some() {
            let (waiter, registering) = mpsc::channel::<()>();
            self.register(Some(Box::new(waiter)));
            self.registering = Some(registering);
        }
    }

    /// Sends the plan again, because the relay may have lost it or have been upgraded.
    pub(super) fn register(&self, waiter: Option<Waiter>) {
        drop(self.jobs.send(Job::Register(waiter)));
    }

    /// Blocks for up to [`REGISTRATION_GRACE`] while a changed plan is being sent.
    pub(super) fn finish_registering(&mut self) {
        if let Some(registering) = self.registering.take() {
            let _ = registering.recv_timeout(REGISTRATION_GRACE);
        }
    }

    /// Starts both afresh, whatever they are doing: after a sleep of the computer nobody can
    /// tell whether the other side is still there. To be sent anywhere anew ends what there
    /// is, and begins without the delay after a failure.
    pub(super) fn renew(&self) {
        self.goals.send_modify(|_| {});
        self.relays.send_modify(|_| {});
    }

    /// Connects now instead of after the current delay.
    pub(super) fn hurry(&self) {
        self.hurry.notify_one();
    }

    // A session that is gone takes no orders; that is what the core expects.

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

    /// Sends [`Report::Drained`] behind the last blob that waits on the relay.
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

    /// Holds the place of a delivered blob.
    pub(super) fn take_place(&mut self, place: QueuePlace) {
        self.places.push_back(place);
    }

    /// Gives up the places of all but the last `waiting` blobs.
    pub(super) fn release_places(&mut self, waiting: usize) {
        let decided = self.places.len().saturating_sub(waiting);
        self.places.drain(..decided);
    }

    /// Ends both, once the acknowledgements that wait are written. What they still report is
    /// of an earlier machine.
    pub(super) fn retire(mut self) {
        self.goals.send_replace(ReceiveGoal::Idle(None));
        // It goes by itself when it finds that nobody gives it goals any more.
        drop(self.receiver.take());
    }

    /// Ends both.
    pub(super) fn end(&mut self) {
        self.places.clear();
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
