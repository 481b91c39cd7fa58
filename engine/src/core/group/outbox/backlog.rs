//! Reports what a member has yet to get from this device, and where that is.

use std::collections::{BTreeMap, BTreeSet};

use sealpost_protocol::key::NoisePublic;
use sealpost_protocol::message_id::MessageId;

use super::Outbox;
use super::marks::Cursor;
use crate::core::group::relays::relay_list::RelayRole;
use crate::core::group::step::OutboxKind;

/// The messages whose copies are at the end of a member's queue.
#[derive(Default)]
pub(crate) struct Suffix {
    /// The oldest one that is there for the first time. All later messages follow it.
    from: Option<u64>,
    /// Those that are there again, and so not in the order of their positions.
    resent: BTreeSet<u64>,
}

impl Suffix {
    /// The lowest position.
    pub(crate) fn first(&self) -> Option<u64> {
        let resent = self.resent.first().copied();
        self.from.into_iter().chain(resent).min()
    }

    pub(crate) fn contains(&self, position: u64) -> bool {
        self.from.is_some_and(|from| position >= from) || self.resent.contains(&position)
    }
}

/// One member's unconfirmed copies. Each relay has a prefix of them, so it lacks a suffix.
#[derive(Default)]
pub(crate) struct Backlog {
    /// When the member was last known to be running.
    pub(crate) heard_ms: Option<u64>,
    /// Whether the member is known to confirm its copies.
    pub(crate) confirms: bool,
    /// The messages with an unconfirmed copy, or only those in `here` if it confirms nothing.
    pub(crate) unconfirmed: Suffix,
    /// The messages with a copy that no relay on another computer has.
    pub(crate) here: Suffix,
    /// The sequence number of the oldest manifest that it isn't known to have.
    pub(crate) manifest: Option<u64>,
}

impl Outbox {
    /// `position_of` finds a message in the history. Control messages and actions aren't there,
    /// nor are the ids under which messages were `resent`.
    pub(in crate::core) fn backlog(
        &self,
        member: &NoisePublic,
        own_relay: Option<NoisePublic>,
        position_of: impl Fn(&MessageId) -> Option<u64>,
        resent: &BTreeMap<MessageId, u64>,
    ) -> Backlog {
        let Some((queue, topology)) = self.queues.get(member).zip(self.topology.as_ref()) else {
            return Backlog::default();
        };
        let confirms = topology.members.get(member).is_some_and(|of| of.is_current);
        let elsewhere = topology
            .relays
            .iter()
            .filter(|relay| Some(relay.key) != own_relay && relay.role != RelayRole::Dropped)
            .filter_map(|relay| Some(queue.lanes.get(&relay.key)?.stored))
            .fold(Cursor::START, Cursor::max);
        let behind = |cursor| {
            let copies = queue.copies.between(cursor, Cursor::END);
            copies.filter_map(|sequence| Some((sequence, self.messages.get(&sequence)?)))
        };
        let suffix = |cursor| Suffix {
            from: behind(cursor).find_map(|(_, of)| position_of(&of.id)),
            resent: behind(cursor)
                .filter_map(|(_, of)| resent.get(&of.id).copied())
                .collect(),
        };
        // A member that confirms nothing has probably collected what a relay has taken for it.
        let mut unconfirmed = behind(match confirms {
            true => Cursor::START,
            false => queue.marked(),
        });
        let manifest = unconfirmed.find(|(_, queued)| queued.kind == OutboxKind::GroupManifest);
        Backlog {
            heard_ms: queue.active_ms.or(queue.contact.last_heard_ms()),
            confirms,
            unconfirmed: suffix(if confirms { Cursor::START } else { elsewhere }),
            here: suffix(elsewhere),
            manifest: manifest.map(|(sequence, _)| sequence),
        }
    }
}
