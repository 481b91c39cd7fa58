//! Forwards another member's removal in a group whose relays are all hosted.
//!
//! There, the removal may be stored only on computers that are off, while the members that are on
//! go on writing to the removed device.

use crate::core::device::Device;
use crate::core::relay_list::ListedState;
use crate::core::status::Phase;
use crate::core::step::OutboxKind;

impl Device {
    /// Queues the removals that this step has learned of, and returns whether there were any.
    ///
    /// Call it after the outbox has seen the new routes. It would otherwise take these manifests
    /// for this device's own removals, and push them to the dropped relays.
    pub(in crate::core::device) fn forward_removals(&mut self, now_ms: u64) -> bool {
        let removed = std::mem::take(&mut self.relays.newly_removed);
        if removed.is_empty() || self.phase != Phase::Member || !self.depends_on_hosts() {
            return false;
        }
        let Some(membership) = &self.membership else {
            return false;
        };
        let mut members = Vec::from_iter(self.members().iter().map(|to| to.keys));
        members.retain(|to| self.follows_relays(&to.signing, now_ms));
        for manifest in membership.removals_to_forward(&removed) {
            let mut recipients = members.clone();
            recipients.retain(|to| to.signing != *manifest.issuer() && manifest.lists(&to.signing));
            let body = manifest.encode();
            self.queue_control(OutboxKind::GroupManifest, None, body, &recipients, now_ms);
        }
        true
    }

    /// Whether several hosts serve the group, and no server does. A server has the removal anyway,
    /// and a forwarded one could overtake the statement with which the remover keeps that server.
    fn depends_on_hosts(&self) -> bool {
        let relays = self.relays.selected.iter();
        let mut active = relays.filter(|relay| relay.state <= ListedState::Active);
        active.clone().count() > 1 && active.all(|relay| relay.is_owned)
    }
}
