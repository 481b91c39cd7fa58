//! Reports when each member was last heard, and what it has yet to get from this device.

use std::collections::BTreeMap;

use sealpost_protocol::key::{MemberId, NoisePublic};

use super::Engine;
use crate::core::error::{EngineError, StorageFault};
use crate::core::group::outbox::backlog::Backlog;
use crate::group::store::Store;

/// What one member isn't known to have. Messages are named by their positions, oldest first.
#[derive(Default)]
#[non_exhaustive]
pub struct MemberBacklog {
    /// When the member was last known to be running. After a restart, this may be an hour early.
    pub heard_ms: Option<u64>,
    /// Whether the member confirms what it gets. If not, only the relay knows what it has collected.
    pub confirms: bool,
    /// The messages that no relay has taken.
    pub in_outbox: Vec<u64>,
    /// The messages that only this device's own relay has.
    pub on_own_relay: Vec<u64>,
    /// The messages on other computers' relays, if the member `confirms`.
    pub elsewhere: Vec<u64>,
    /// The names of the members whose removal by this device it hasn't confirmed.
    pub removals: Vec<String>,
}

impl Engine {
    /// Returns each other member's backlog. `own_relay` is the relay on this computer.
    ///
    /// # Errors
    ///
    /// [`EngineError::Storage`] or [`EngineError::Closed`].
    pub async fn backlogs(
        &self,
        own_relay: Option<NoisePublic>,
    ) -> Result<BTreeMap<MemberId, MemberBacklog>, EngineError> {
        let found = self.actor.query(move |store, device| {
            // A store that can't be read fails the queries that follow too.
            let position_of = |id: &_| store.position_of_id(id).ok().flatten();
            let (resent, mut found) = (store.resent_without_receipt()?, BTreeMap::new());
            for (member, backlog) in device.backlogs(own_relay, position_of, &resent) {
                found.insert(member.clone(), read(store, &member, &backlog)?);
            }
            Ok(found)
        });
        found.await
    }
}

fn read(store: &Store, to: &MemberId, backlog: &Backlog) -> Result<MemberBacklog, StorageFault> {
    let mut found = MemberBacklog {
        heard_ms: backlog.heard_ms,
        confirms: backlog.confirms,
        in_outbox: store.waiting_for(to)?,
        ..MemberBacklog::default()
    };
    if let Some(from) = backlog.unconfirmed.first() {
        (found.on_own_relay, found.elsewhere) = (store.on_relay_from(to, from)?.into_iter())
            .filter(|position| backlog.unconfirmed.contains(*position))
            .partition(|position| backlog.here.contains(*position));
    }
    if let Some(sequence) = backlog.manifest {
        found.removals = store.removals_from(sequence)?;
    }
    Ok(found)
}
