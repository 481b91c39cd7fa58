//! Finds an offer by its transfer's id, which is how a phone names it.

use std::collections::BTreeSet;

use sealpost_protocol::transfer::TransferId;

use super::{TransferError, Transfers};

impl Transfers {
    /// Like [`Self::position_of`], but returns every match. There can be several, because a member
    /// can copy another transfer's id into its own offer.
    #[must_use]
    pub fn positions_of(&self, id: &TransferId) -> BTreeSet<u64> {
        self.cache.positions_of(id)
    }
}

impl Transfers {
    /// Like [`Self::positions_of`], but searches all offers in the group's store.
    ///
    /// # Errors
    ///
    /// As [`Self::status`].
    pub async fn search(&self, id: TransferId) -> Result<BTreeSet<u64>, TransferError> {
        let found = self.group.store(move |store| store.offers_with_id(&id));
        Ok(found.await?.into_iter().collect())
    }
}
