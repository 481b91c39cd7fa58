//! What the simulation tracks for each device: its handler, its pushes, its backup and what it was
//! delivered.

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use sealpost_protocol::message_id::MessageId;

use super::model::{Known, Shown};
use super::scenario::RELAY;
use crate::core::group::message::Message;
use crate::core::group::relays::relay_access::AccessPlan;
use crate::core::group::step::{HandlerRun, Push, SessionId};
use crate::tests::simulations::world::disk::Disk;
use crate::tests::simulations::world::network::Reach;
use crate::tests::simulations::world::node::Node;

/// A run of the message handler.
pub(super) struct Run {
    pub(super) run: HandlerRun,
    pub(super) message: Message,
    pub(super) is_hung: bool,
}

/// What a restored store goes back to.
pub(super) struct Backup {
    pub(super) disk: Disk,
    pub(super) shown: Shown,
    /// The place of the last message sent by then.
    pub(super) place: usize,
}

#[derive(Default)]
pub(super) struct NodeState {
    /// Which of the devices that were paired it is; a copy is the same one.
    pub(super) device_of: usize,
    /// What a crash leaves, where that is less than what was written.
    pub(super) synced: Option<Disk>,
    /// The End-to-End Version that it speaks.
    pub(super) version: u8,
    /// What the relay was told in the current session.
    pub(super) registered: Option<AccessPlan>,
    /// How many of the relay's arrivals the deliveries of this session have passed.
    pub(super) arrivals_passed: usize,
    /// Blobs that were delivered in this run.
    pub(super) taken: BTreeMap<(SessionId, u64), Known>,
    /// Blobs delivered in the current session that the device hasn't acknowledged.
    pub(super) unacknowledged: BTreeSet<u64>,
    /// The session in which the first attempt at a message began.
    pub(super) begun: BTreeMap<MessageId, SessionId>,
    /// What the handler took in the step that isn't committed yet.
    pub(super) unrecorded: BTreeSet<MessageId>,
    /// Whether inputs wait for a drain that they share with the next one.
    pub(super) is_ahead: bool,
    pub(super) overtaken: BTreeSet<u64>,
    /// The unanswered batches. A single push is a batch of one.
    pub(super) in_flight: Vec<Vec<Push>>,
    pub(super) runs: Vec<Run>,
    /// How often the handler failed at a message by chance.
    pub(super) chance_failures: BTreeMap<MessageId, u32>,
    pub(super) backup: Option<Backup>,
    /// The clock at each `send` since the backup, for a mutation.
    pub(super) sent_at_ms: VecDeque<u64>,
    pub(super) reused_ms: VecDeque<u64>,
}

impl Node<NodeState> {
    /// Its latest session.
    pub(super) fn session(&self) -> SessionId {
        self.routes[RELAY].session
    }

    pub(super) fn is_up(&self) -> bool {
        self.routes[RELAY].is_open()
    }

    /// Whether the network keeps it from the relay.
    pub(super) fn is_cut(&self) -> bool {
        self.routes[RELAY].reach == Reach::Cut
    }

    /// A commit follows: it is synced, with all before it, or may be lost with the power.
    pub(super) fn write(&mut self, is_synced: bool) {
        if is_synced {
            self.synced = None;
        } else {
            self.state.synced.get_or_insert_with(|| self.disk.clone());
        }
    }

    /// Forgets what only the process knew, and what it hadn't synced.
    pub(super) fn lose_memory(&mut self) {
        if let Some(synced) = self.synced.take() {
            self.disk = synced;
        }
        self.runs.clear();
        self.taken.clear();
        self.begun.clear();
        self.unrecorded.clear();
        self.is_ahead = false;
    }
}
