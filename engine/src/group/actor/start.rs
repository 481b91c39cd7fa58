//! Starts the actor of a group.

use std::collections::VecDeque;
use std::sync::Arc;
use std::sync::mpsc::{self, Receiver, Sender};
use std::time::{Duration, Instant};

use tokio::runtime::Handle;

use super::call::{ActorHandle, Input, Shared};
use super::group::Group;
use super::open::OpenOptions;
use super::runs::Runs;
use super::sessions::Sessions;
use super::view::View;
use super::{Actor, TIDY_AFTER, words_of};
use crate::actor::handle::Control as _;
use crate::core::backoff::Backoff;
use crate::core::discovery::finding::RelayPlaces;
use crate::core::error::StorageFault;
use crate::core::group::event::Event;
use crate::core::group::sessions::catch_up::Receiving;
use crate::core::status::{Status, StatusReason};
use crate::db::OpenError;
use crate::group::notices::Notices;
use crate::group::store::{FLOOR, OnUpgrade};
use crate::net::monitor::ClockJumps;
use crate::net::vetting::local_networks;
use crate::os::tasks::Tasks;

/// How long closing waits for the relays by default. Otherwise a command would exit while its message
/// is on only one relay, or before it has revoked the tokens of a member that it removed.
const CLOSE_TIMEOUT: Duration = Duration::from_secs(1);

/// What a program has chosen with the builder.
#[derive(Clone, Copy)]
pub(crate) struct Choices {
    pub(crate) receiving: Receiving,
    pub(crate) sends_without_handler: bool,
    pub(crate) close_timeout: Duration,
}

impl Default for Choices {
    fn default() -> Self {
        Self {
            receiving: Receiving::Always,
            sends_without_handler: false,
            close_timeout: CLOSE_TIMEOUT,
        }
    }
}

/// Opens the group on a thread of its own and returns its handle.
pub(crate) async fn start(
    options: OpenOptions,
    choices: Choices,
    on_upgrade: impl Fn(u8) + Send + 'static,
) -> Result<ActorHandle, OpenError> {
    let (inputs, inputs_rx) = mpsc::channel();
    let runtime = Handle::current();
    ActorHandle::spawn("sealpost-group", move || {
        let mut actor = Actor::build(options, runtime, inputs, inputs_rx, &on_upgrade)?;
        actor.apply(choices);
        Ok((Arc::clone(&actor.shared), move || actor.run()))
    })
    .await
}

impl Actor {
    pub(super) fn build(
        options: OpenOptions,
        runtime: Handle,
        inputs: Sender<Input>,
        inputs_rx: Receiver<Input>,
        on_upgrade: OnUpgrade<'_>,
    ) -> Result<Self, OpenError> {
        let now_ms = options.clock.now_ms();
        let group = Group::open_above(FLOOR, &options, now_ms, on_upgrade)?;
        Self::of(group, options, runtime, inputs, inputs_rx)
    }

    /// Call it before the first commit.
    fn apply(&mut self, choices: Choices) {
        self.close_timeout = choices.close_timeout;
        self.group.device.handle_receiving(choices.receiving);
        if choices.sends_without_handler {
            self.group.device.allow_sending_without_handler();
            self.publish_view();
        }
    }

    /// Builds the actor for a group that is already open.
    pub(super) fn of(
        mut group: Group,
        options: OpenOptions,
        runtime: Handle,
        inputs: Sender<Input>,
        inputs_rx: Receiver<Input>,
    ) -> Result<Self, OpenError> {
        let clock = options.clock;
        let relay = group.resolve_relay(options.relay)?;
        group
            .device
            .handle_home(relay.as_ref().map(RelayPlaces::current));
        group.device.handle_local_networks(local_networks());
        let notices = Notices::start().map_err(|_| StorageFault::Unavailable)?;
        let opened_ms = clock.now_ms();
        if group.is_reset {
            notices.emit(Event::StatusChanged {
                status: Status::NotJoined,
                reason: Some(StatusReason::StoreReset),
            });
        }
        let view = View::of(&group.device, relay.clone());
        let tasks = Tasks::new(Arc::clone(&clock));
        let shared = Arc::new(Shared::new(inputs, notices, tasks, view));
        shared.dialect.set(group.store.trueseal_relay()?);
        shared.set_relay_state(&group.device);
        let sessions = Sessions::new(&runtime, &shared, 0);
        let monitor = shared.monitor(&clock);
        Ok(Self {
            inputs: inputs_rx,
            shared,
            clock,
            runtime,
            group,
            relay,
            sessions,
            close_timeout: CLOSE_TIMEOUT,
            runs: Runs::default(),
            generation: 0,
            backoff: Backoff::default(),
            jumps: ClockJumps::new(Instant::now(), opened_ms),
            _monitor: monitor,
            is_ahead: false,
            has_unsynced_send: false,
            late_send: None,
            tidy_at: Instant::now().checked_add(TIDY_AFTER),
            words: VecDeque::new(),
            is_computing: false,
            compute: words_of,
            stale: None,
        })
    }
}
