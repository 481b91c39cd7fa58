//! Starts the actor of a group.

use std::collections::VecDeque;
use std::sync::mpsc::{self, Sender};
use std::sync::{Arc, mpsc::Receiver};
use std::time::{Duration, Instant};

use tokio::runtime::Handle;

use super::call::{ActorHandle, Input, Shared};
use super::group::Group;
use super::open::{OpenError, OpenOptions};
use super::runs::Runs;
use super::sessions::Sessions;
use super::view::View;
use super::{Actor, TIDY_AFTER, words_of};
use crate::actor::handle::Control as _;
use crate::core::discovery::finding::RelayPlaces;
use crate::core::error::StorageFault;
use crate::core::group::event::Event;
use crate::core::group::sessions::catch_up::Receiving;
use crate::core::status::{Status, StatusReason};
use crate::group::notices::Notices;
use crate::group::store::{FLOOR, OnUpgrade};
use crate::net::monitor::ClockJumps;
use crate::net::vetting::local_networks;
use crate::os::tasks::Tasks;

/// How long closing waits for the relays by default. Otherwise a command would exit while its message
/// is on only one relay, or before it has revoked the tokens of a member that it removed.
const CLOSE_TIMEOUT: Duration = Duration::from_secs(1);

/// When a group receives, how it delivers its messages, and how long it may take to close.
#[derive(Clone, Copy)]
pub(crate) struct Mode {
    pub(crate) receiving: Receiving,
    pub(crate) delivery: Delivery,
    pub(crate) close_timeout: Duration,
}

impl Default for Mode {
    fn default() -> Self {
        Self {
            receiving: Receiving::Always,
            delivery: Delivery::ForwardSecrecy,
            close_timeout: CLOSE_TIMEOUT,
        }
    }
}

/// How a group delivers its messages.
#[derive(Clone, Copy)]
pub(crate) enum Delivery {
    /// Through the configured relay. A copy is deleted once that relay has it.
    OneRelay,
    /// Through all relays of the group. A copy is kept until its recipient confirms it.
    SeveralRelays,
    /// As [`Self::SeveralRelays`], with prekeys.
    ForwardSecrecy,
}

/// Opens the group on a thread of its own and returns its handle.
pub(crate) async fn start(
    options: OpenOptions,
    mode: Mode,
    on_upgrade: impl Fn(u8) + Send + 'static,
) -> Result<ActorHandle, OpenError> {
    let (inputs, inputs_rx) = mpsc::channel();
    let runtime = Handle::current();
    ActorHandle::spawn("sealpost-group", move || {
        let mut actor = Actor::build(options, runtime, inputs, inputs_rx, &on_upgrade)?;
        actor.set_mode(mode);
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

    /// Applies `mode`. Call it once, before the first commit.
    pub(super) fn set_mode(&mut self, mode: Mode) {
        self.close_timeout = mode.close_timeout;
        let device = &mut self.group.device;
        device.handle_receiving(mode.receiving);
        match mode.delivery {
            Delivery::OneRelay => {}
            Delivery::SeveralRelays => device.enable_several_relays(),
            Delivery::ForwardSecrecy => device.enable_prekeys(),
        }
        self.publish_view();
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
            backoff: None,
            jumps: ClockJumps::new(Instant::now(), opened_ms),
            _monitor: monitor,
            is_ahead: false,
            has_unsynced_send: false,
            tidy_at: Instant::now().checked_add(TIDY_AFTER),
            words: VecDeque::new(),
            is_computing: false,
            compute: words_of,
            stale: None,
        })
    }
}
