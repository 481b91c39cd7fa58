//! Reports what a member has yet to get from this device, and where that is.

use sealpost_protocol::key::NoisePublic;
use sealpost_protocol::message_id::MessageId;

use super::Outbox;
use super::marks::Cursor;
use super::routing::Support;
use crate::core::group::relays::relay_list::RelayRole;
use crate::core::group::step::OutboxKind;

/// One member's unconfirmed copies. Each relay has a prefix of them, so positions describe them.
#[derive(Default)]
pub(crate) struct Backlog {
    /// When the member was last known to be running.
    pub(crate) heard_ms: Option<u64>,
    /// Whether the member is known to confirm its copies.
    pub(crate) confirms: bool,
    /// The position of the oldest message with an unconfirmed copy.
    pub(crate) unconfirmed_from: Option<u64>,
    /// The same among the copies that no relay on another computer has.
    pub(crate) here_from: Option<u64>,
    /// Whether its copies leave the outbox as soon as this device's own relay has them.
    pub(crate) ends_on_own_relay: bool,
    /// The sequence number of the oldest manifest that it isn't known to have.
    pub(crate) manifest: Option<u64>,
}

impl Outbox {
    /// `position_of` finds a message in the history. Control messages and actions aren't there.
    pub(in crate::core) fn backlog(
        &self,
        member: &NoisePublic,
        own_relay: Option<NoisePublic>,
        position_of: impl Fn(&MessageId) -> Option<u64>,
    ) -> Backlog {
        let Some((queue, topology)) = self.queues.get(member).zip(self.topology.as_ref()) else {
            return Backlog::default();
        };
        let support = topology.members.get(member).map(|member| member.support);
        let confirms = support == Some(Support::Announced);
        let elsewhere = topology
            .relays
            .iter()
            .filter(|relay| Some(relay.key) != own_relay && relay.role != RelayRole::Dropped)
            .filter_map(|relay| Some(queue.lanes.get(&Some(relay.key))?.stored))
            .fold(Cursor::START, Cursor::max);
        let behind = |cursor| {
            let copies = queue.copies.between(cursor, Cursor::END);
            copies.filter_map(|sequence| Some((sequence, self.messages.get(&sequence)?)))
        };
        let first_position = |cursor| behind(cursor).find_map(|(_, of)| position_of(&of.id));
        // A member that confirms nothing has probably collected what a relay has taken for it.
        let mut unconfirmed = behind(match confirms {
            true => Cursor::START,
            false => queue.marked(),
        });
        let manifest = unconfirmed.find(|(_, queued)| queued.kind == OutboxKind::GroupManifest);
        let own_lane = own_relay.and_then(|own| queue.lanes.get(&Some(own)));
        Backlog {
            heard_ms: queue.active_ms.or(queue.contact.last_heard_ms()),
            confirms,
            unconfirmed_from: confirms.then(|| first_position(Cursor::START)).flatten(),
            here_from: first_position(elsewhere),
            ends_on_own_relay: own_lane.is_some_and(|lane| lane.is_final),
            manifest: manifest.map(|(sequence, _)| sequence),
        }
    }
}
