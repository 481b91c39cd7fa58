//! The tasks that talk to one relay: the receiver, the pusher and the registrar.

use std::collections::VecDeque;
use std::sync::{Arc, mpsc};
use std::time::{Duration, Instant};

use sealpost_protocol::address::RelayAddress;
use sealpost_protocol::key::NoisePublic;
use tokio::runtime::Handle;
use tokio::sync::mpsc::{UnboundedSender, unbounded_channel};
use tokio::sync::{Notify, oneshot, watch};
use tokio::task::{AbortHandle, JoinHandle};

use super::call::{Input, Shared};
use crate::core::group::device::Device;
use crate::core::group::relays::relay_access::AccessPlan;
use crate::core::group::relays::relay_list::RelayRoute;
use crate::core::group::step::{Push, SessionId};
use crate::core::status::ConnectFailure;
use crate::net::dial::Dialler;
use crate::net::session::backoff::Failures;
use crate::net::session::push::Pusher;
use crate::net::session::receive::{ReceiveCommand, Receiver};
use crate::net::session::registrar::{Job, Registrar, Waiter};
use crate::net::session::{QueuePermit, ReceiveGoal, Report, Reporter, Route};
use crate::net::timing::Timing;
use crate::os::tasks::Busy;

/// How long a relay may leave pushes unanswered before a liveness probe is due.
const PROBE_AFTER: Duration = Duration::from_secs(2);

/// What a task needs to run and to reach the actor.
#[derive(Clone)]
pub(super) struct Spawner {
    pub(super) runtime: Handle,
    pub(super) shared: Arc<Shared>,
    pub(super) generation: u64,
}

impl Spawner {
    /// Spawns a tracked task.
    pub(super) fn spawn(&self, task: impl Future<Output = ()> + Send + 'static) -> JoinHandle<()> {
        self.runtime.spawn(self.shared.tasks.track(task))
    }

    pub(super) fn reporter(&self, relay: NoisePublic) -> Reporter {
        let (shared, generation) = (Arc::clone(&self.shared), self.generation);
        Arc::new(move |mut report| {
            // This runs in the session's task, beside the actor, like the rest of the decryption.
            if let Report::Delivered {
                envelope, outcome, ..
            } = &mut report
                && let Some(unwrapped) = shared.keyring().and_then(|keyring| keyring.open(envelope))
            {
                *outcome = unwrapped;
            }
            shared.input(Input::Session {
                generation,
                relay,
                report,
            })
        })
    }
}

/// What a relay's tasks are to do.
#[derive(PartialEq, Eq)]
pub(super) struct Target {
    /// The address to dial. Without one, every push fails.
    pub(super) address: Option<RelayAddress>,
    /// Whether to keep a Receive Session open.
    pub(super) listens: bool,
    /// The reason to report while the receiver is idle.
    pub(super) idle_reason: Option<ConnectFailure>,
}

/// The handle to one relay's tasks. Dropping it aborts them.
pub(super) struct RelayTasks {
    spawner: Spawner,
    goals: watch::Sender<ReceiveGoal>,
    commands: UnboundedSender<ReceiveCommand>,
    addresses: watch::Sender<Option<RelayAddress>>,
    pushes: UnboundedSender<Vec<Push>>,
    jobs: UnboundedSender<Job>,
    hurry: Arc<Notify>,
    report: Reporter,
    receiver: Option<AbortHandle>,
    /// The pusher and the registrar.
    senders: Vec<AbortHandle>,
    target: Option<Target>,
    /// The address and access plan that were last passed to the registrar.
    plan: Option<(RelayAddress, AccessPlan)>,
    /// This channel disconnects once the registrar has tried to send the latest access plan.
    registering: Option<mpsc::Receiver<()>>,
    /// The receive queue's permits for the blobs that are still unprocessed, in order of delivery.
    permits: VecDeque<QueuePermit>,
    /// The Receive Session that started last.
    session: Option<SessionId>,
    /// Whether the pusher was asked about batches since that session started.
    has_asked_for_batches: bool,
    /// How many pushes have no report yet.
    unanswered: usize,
    /// Held while there are any.
    pushing: Option<Busy>,
    probe_at: Option<Instant>,
}

impl RelayTasks {
    /// Spawns the tasks for `route`. They stay idle until [`Self::set_target`] gives them an address.
    pub(super) fn start(spawner: &Spawner, route: &RelayRoute) -> Self {
        let Spawner {
            runtime, shared, ..
        } = spawner;
        let report = spawner.reporter(route.key);
        let (goals, goals_rx) = watch::channel(ReceiveGoal::Idle(None));
        let (commands, commands_rx) = unbounded_channel();
        let (addresses, addresses_rx) = watch::channel(None);
        let (pushes, pushes_rx) = unbounded_channel();
        let (jobs, jobs_rx) = unbounded_channel();
        let hurry = Arc::new(Notify::new());
        let receiver = Receiver {
            goals: goals_rx,
            commands: commands_rx,
            hurry: Arc::clone(&hurry),
            failures: match route.is_home {
                true => shared.receive_failures.clone(),
                false => Failures::default(),
            },
            report: Arc::clone(&report),
            dialler: Dialler::Network,
            dialect: shared.dialect.clone(),
            timing: timing_of(route),
        };
        let registrar = Registrar::new(Arc::clone(&report), Dialler::Network, Timing::default());
        let pusher = Pusher {
            relays: addresses_rx,
            pushes: pushes_rx,
            report: Arc::clone(&report),
            failure: shared.push_failure.clone(),
            registrar: jobs.clone(),
            dialler: Dialler::Network,
            dialect: shared.dialect.clone(),
            names_recipients: false,
            timing: Timing::default(),
        };
        Self {
            spawner: spawner.clone(),
            goals,
            commands,
            addresses,
            pushes,
            jobs,
            hurry,
            report,
            receiver: Some(spawner.spawn(receiver.run()).abort_handle()),
            senders: vec![
                runtime.spawn(pusher.run()).abort_handle(),
                spawner.spawn(registrar.run(jobs_rx)).abort_handle(),
            ],
            target: None,
            plan: None,
            registering: None,
            permits: VecDeque::new(),
            session: None,
            has_asked_for_batches: false,
            unanswered: 0,
            pushing: None,
            probe_at: None,
        }
    }

    /// Points the tasks at `target`. Sessions whose goal is unchanged keep running.
    pub(super) fn set_target(&mut self, target: Target, device: &Device) {
        if let Some(address) = &target.address {
            self.update_plan(address, device);
        }
        if self.target.as_ref() == Some(&target) {
            return;
        }
        self.goals.send_replace(match &target.address {
            Some(address) if target.listens => {
                ReceiveGoal::Connect(Arc::new(route_to(address, device)))
            }
            _ => ReceiveGoal::Idle(target.idle_reason),
        });
        // Notify the pusher only if the address changed, because that ends its current session.
        if *self.addresses.borrow() != target.address {
            self.addresses.send_replace(target.address.clone());
        }
        self.target = Some(target);
    }

    /// Passes the access plan to the registrar. A changed plan is sent at once. The first plan is
    /// probably on the relay already, so it waits for a Receive Session or a refused push.
    fn update_plan(&mut self, address: &RelayAddress, device: &Device) {
        let plan = device.access_plan(*address.public_key());
        if self
            .plan
            .as_ref()
            .is_some_and(|last| (&last.0, &last.1) == (address, &plan))
        {
            return;
        }
        let target = Box::new((route_to(address, device), plan.clone()));
        drop(self.jobs.send(Job::SetTarget(target)));
        if self.plan.replace((address.clone(), plan)).is_some() {
            let (waiter, registering) = mpsc::channel::<()>();
            self.register(Some(Box::new(waiter)));
            self.registering = Some(registering);
        }
    }

    /// Sends the access plan again, because the relay may have lost it or have been upgraded.
    pub(super) fn register(&self, waiter: Option<Waiter>) {
        drop(self.jobs.send(Job::Register(waiter)));
    }

    /// Blocks while a changed plan is being sent, but not beyond `deadline`.
    pub(super) fn finish_registering(&self, deadline: Instant) {
        if let Some(registering) = &self.registering {
            let _ = registering.recv_timeout(deadline.saturating_duration_since(Instant::now()));
        }
    }

    /// Reconnects the receiver and the pusher, whose connections may be dead after a system sleep
    /// or a network change. Marking their goals as changed ends the sessions and skips any backoff.
    pub(super) fn renew(&self) {
        self.goals.send_modify(|_| {});
        self.addresses.send_modify(|_| {});
    }

    /// Makes the receiver connect now, skipping its backoff.
    pub(super) fn hurry(&self) {
        self.hurry.notify_one();
    }

    /// Passes a command to the receiver, which drops it if its session has ended.
    pub(super) fn command(&self, command: ReceiveCommand) {
        let _ = self.commands.send(command);
    }

    pub(super) const fn session(&self) -> Option<SessionId> {
        self.session
    }

    /// Returns a channel that answers once the relay has delivered the whole inbox, and closes if
    /// the session ends first.
    pub(super) fn drain(&self) -> oneshot::Receiver<()> {
        let (waiter, drained) = oneshot::channel();
        self.command(ReceiveCommand::Drain(waiter));
        drained
    }

    /// Registers, and has [`Report::Drained`] sent once the relay has delivered the whole inbox.
    pub(super) fn handle_started(&mut self, session: SessionId) {
        (self.session, self.has_asked_for_batches) = (Some(session), false);
        let (drained, report) = (self.drain(), Arc::clone(&self.report));
        self.spawner.spawn(async move {
            if drained.await.is_ok() {
                report(Report::Drained(session));
            }
        });
        self.register(None);
    }

    /// Pushes one recipient's copies in order.
    pub(super) fn push(&mut self, pushes: Vec<Push>) {
        self.unanswered += pushes.len();
        self.pushing = self.is_pushing().then(|| self.spawner.shared.tasks.busy());
        self.probe_at
            .get_or_insert_with(|| Instant::now() + PROBE_AFTER);
        drop(self.pushes.send(pushes));
    }

    /// Has the pusher find out whether the relay takes batches, once per Receive Session.
    pub(super) fn ask_for_batches(&mut self) {
        if !std::mem::replace(&mut self.has_asked_for_batches, true) {
            drop(self.pushes.send(Vec::new()));
        }
    }

    /// Counts a push's report. An answer shows that the relay is alive, and postpones the probe.
    /// A failure that leaves nothing in flight is followed by a probe at once, even if the group has
    /// no other relay: the search for a relay that has moved begins only when its session has ended.
    pub(super) fn handle_push_report(&mut self, is_answer: bool) {
        self.unanswered = self.unanswered.saturating_sub(1);
        self.pushing.take_if(|_| self.unanswered == 0);
        if is_answer {
            self.probe_at = self.is_pushing().then(|| Instant::now() + PROBE_AFTER);
        } else if !self.is_pushing() {
            self.command(ReceiveCommand::Probe);
        }
    }

    pub(super) const fn is_pushing(&self) -> bool {
        self.unanswered > 0
    }

    pub(super) const fn probe_at(&self) -> Option<Instant> {
        self.probe_at
    }

    pub(super) fn probe_if_due(&mut self, now: Instant) {
        if self.probe_at.take_if(|due| *due <= now).is_some() {
            self.command(ReceiveCommand::Probe);
        }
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

    /// Stops the tasks, but lets the receiver write its pending acknowledgements first.
    pub(super) fn retire(mut self) {
        self.goals.send_replace(ReceiveGoal::Idle(None));
        // Detach the receiver so that `Drop` doesn't abort it. It exits when `goals` is dropped.
        drop(self.receiver.take());
    }

    /// Like [`Self::retire`], but every push in flight is still reported. Without an address the
    /// pusher fails them at once, and then it and the registrar find their channels closed.
    pub(super) fn retire_after_reports(mut self) {
        self.addresses.send_replace(None);
        self.senders.clear();
        self.retire();
    }
}

impl Drop for RelayTasks {
    fn drop(&mut self) {
        self.receiver
            .iter()
            .chain(&self.senders)
            .for_each(AbortHandle::abort);
    }
}

/// Another member's computer is often off for hours, so its relay is redialled less often.
pub(super) fn timing_of(route: &RelayRoute) -> Timing {
    if route.host.is_some() && !route.is_own && !route.is_home {
        Timing::for_member_relay()
    } else {
        Timing::default()
    }
}

fn route_to(address: &RelayAddress, device: &Device) -> Route {
    Route {
        relay: address.clone(),
        device: device.secrets().noise.clone(),
    }
}
