//! The file offers in a group's history. [`crate::transfer::Transfers`] moves their contents.

use std::collections::BTreeMap;

use sealpost_protocol::transfer::FileOffer;

use super::Engine;
use crate::core::error::EngineError;
use crate::core::group::history::StoredMessage;

impl Engine {
    /// Returns the file offers in the messages at `positions`. Other messages are skipped.
    ///
    /// # Errors
    ///
    /// [`EngineError::Storage`] or [`EngineError::Closed`].
    pub async fn file_offers(
        &self,
        positions: Vec<u64>,
    ) -> Result<BTreeMap<u64, FileOffer>, EngineError> {
        self.actor
            .query(move |store, _| {
                let mut offers = BTreeMap::new();
                for position in positions {
                    offers.extend(store.offer(position)?.map(|offer| (position, offer)));
                }
                Ok(offers)
            })
            .await
    }

    /// Up to `limit` messages with an offer before `position` (`None`: the newest), newest first.
    /// [`Self::file_offers`] leaves out one whose offer is malformed.
    ///
    /// # Errors
    ///
    /// [`EngineError::Storage`] or [`EngineError::Closed`].
    pub async fn file_messages(
        &self,
        position: Option<u64>,
        limit: usize,
    ) -> Result<Vec<StoredMessage>, EngineError> {
        self.read_messages(move |store| store.offers_before(position, limit))
            .await
    }
}
