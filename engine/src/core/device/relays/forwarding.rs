//! Forwards another member's removal in a group whose relays are all hosted.
//!
//! There, the removal may be stored only on computers that are off, while the members that are on
//! go on writing to the removed device.

use sealpost_protocol::control_message::Capabilities;
use sealpost_protocol::key::SigningPublic;
use sealpost_protocol::manifest::SignedManifest;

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
        for member in removed {
            let Some(manifest) = self.removal_by_other(&member) else {
                continue;
            };
            let mut recipients = Vec::from_iter(self.members().iter().map(|to| to.keys));
            recipients.retain(|to| {
                let pin = self.pin(&to.signing);
                to.signing != *manifest.issuer()
                    && manifest.lists(&to.signing)
                    && pin.and_then(|pin| pin.has_feature(Capabilities::SEVERAL_RELAYS))
                        == Some(true)
            });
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

    /// Returns a manifest with which another device has removed `member`.
    fn removal_by_other(&self, member: &SigningPublic) -> Option<&SignedManifest> {
        let snapshot = self.membership.as_ref()?.snapshot();
        let removals = snapshot.tombs.get(member)?.removals.iter();
        removals
            .filter_map(|hash| Some(&snapshot.manifests.get(hash)?.manifest))
            .find(|manifest| ![member, &self.keys.signing].contains(&manifest.issuer()))
    }
}
