//! Caches which members have forward secrecy with this device.

use sealpost_engine::group::Engine;

use super::{GroupState, Groups};
use crate::view::DeviceProtection;

impl Groups {
    /// Returns each other member's protection, as [`Self::read_protection`] last found it.
    pub(crate) fn protection(&self, group: &str) -> Vec<DeviceProtection> {
        self.with(group, |group| group.protection.clone())
            .unwrap_or_default()
    }

    /// Reloads the members' protection, which changes without an event.
    pub(crate) async fn read_protection(&self, group: &str, engine: &Engine) {
        let members = engine.protection().await.unwrap_or_default().into_iter();
        let unanswering = engine.unanswering_members().await.unwrap_or_default();
        let current = members
            .map(|(id, one)| DeviceProtection {
                silent_since_ms: unanswering.get(&id).copied(),
                ..DeviceProtection::of_member(id.as_str().to_owned(), one)
            })
            .collect();
        let replace = |group: &mut GroupState| {
            std::mem::replace(&mut group.protection, current) != group.protection
        };
        if self.with(group, replace) == Some(true) {
            self.context.changed();
        }
    }
}
