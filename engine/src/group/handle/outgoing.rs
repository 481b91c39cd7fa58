//! Reports on the messages in the outbox, whether or not the history still has them.

use std::collections::BTreeSet;

use sealpost_protocol::body::{Body, BodyKind};
use sealpost_protocol::message_id::MessageId;

use super::Engine;
use crate::core::error::{EngineError, StorageFault};
use crate::core::group::device::Device;
use crate::core::group::message::CopyOutcome;
use crate::core::group::step::Lookup as _;
use crate::group::store::Store;

/// What the user has written and no relay has yet, for at least one member.
#[derive(Debug, Default)]
#[non_exhaustive]
pub struct Unsent {
    /// The positions of the messages.
    pub positions: BTreeSet<u64>,
    /// The number of edits, deletions and other actions, and of messages that aren't in the history.
    pub others: usize,
    /// The number of histories that are offered to new members.
    pub histories: usize,
}

impl Engine {
    /// Returns what [`Self::leave`] and [`Self::destroy_group`] would drop now.
    ///
    /// # Errors
    ///
    /// [`EngineError::Storage`] or [`EngineError::Closed`].
    pub async fn unsent(&self) -> Result<Unsent, EngineError> {
        self.actor.query(unsent).await
    }

    /// Returns the copies of this device's message `id` that are in the outbox, or have recently
    /// left it since the group was opened. A resent message can have several for one recipient.
    ///
    /// # Errors
    ///
    /// [`EngineError::Storage`] or [`EngineError::Closed`].
    pub async fn copy_outcomes(&self, id: MessageId) -> Result<Vec<CopyOutcome>, EngineError> {
        let found = self.actor.query(move |store, device| {
            let mut ids = vec![id];
            if let Some(position) = store.position_of_id(&id)? {
                ids.extend(store.resent_ids(position)?);
            }
            Ok(ids.iter().flat_map(|id| device.copy_outcomes(id)).collect())
        });
        found.await
    }

    /// Whether the last message is durable, but the disk has no room to add it to the history yet.
    ///
    /// # Errors
    ///
    /// [`EngineError::Closed`].
    pub async fn awaits_room(&self) -> Result<bool, EngineError> {
        self.actor
            .query(|store, _| Ok(store.has_pending_sends() && store.pending_send()?.is_some()))
            .await
    }
}

fn unsent(store: &Store, device: &Device) -> Result<Unsent, StorageFault> {
    let (mut found, author) = (Unsent::default(), device.keys().signing);
    for sequence in device.unsent_sequences() {
        let body = store.outbox_body(sequence);
        let body = body.map_err(|_| StorageFault::Unavailable)?;
        match Body::decode(&body.unwrap_or_default()).kind {
            BodyKind::HistoryOffer(_) => found.histories += 1,
            BodyKind::Action(_) => found.others += 1,
            kind if kind.is_shown() => {
                match store.message(&MessageId::derive(&author, sequence))? {
                    Some(message) => _ = found.positions.insert(message.position),
                    None => found.others += 1,
                }
            }
            _ => {}
        }
    }
    found.positions.extend(store.undecided_positions()?);
    let offers = store.resendable_offers()?.into_iter();
    found.histories += offers
        .filter(|of| device.holds_history_offer(of.counter))
        .count();
    Ok(found)
}
