//! Reports which of this device's files the recipients have yet to download, and where they are.

use std::collections::BTreeMap;

use sealpost_protocol::access::TokenHash;
use sealpost_protocol::key::{MemberId, NoisePublic};
use sealpost_protocol::transfer::{ReleaseToken, TransferId};

use super::{TransferError, Transfers};

/// An upload that has ended. It no longer moves, so the value can be cached.
pub struct FinishedUpload {
    /// Its id on the relay.
    pub id: TransferId,
    /// The relay that took it.
    pub relay: Option<NoisePublic>,
    /// When the relay deletes it at the latest, in Unix ms.
    pub expires_at_ms: u64,
    /// The token with which each recipient releases it.
    pub tokens: BTreeMap<MemberId, TokenHash>,
}

impl Transfers {
    /// Returns the positions of this device's recent offers, once for each recipient that hasn't
    /// reported its download.
    ///
    /// # Errors
    ///
    /// As [`Self::status`].
    pub async fn undownloaded(&self) -> Result<Vec<(u64, MemberId)>, TransferError> {
        let actor = self.group.engine.actor();
        Ok(actor.query(|store, _| store.undownloaded_offers()).await?)
    }

    /// Describes the upload at `position`, whose status must say that it is uploaded.
    ///
    /// # Errors
    ///
    /// As [`Self::status`].
    pub async fn finished_upload(&self, position: u64) -> Result<FinishedUpload, TransferError> {
        let transfer = self.group.read_stored(position).await?;
        let (secret, engine) = (self.group.device_secret().await?, &self.group.engine);
        let id = *transfer.offer.access.id();
        let tokens = engine.members().into_iter().filter_map(|member| {
            let token = ReleaseToken::for_recipient(&secret, &member.keys.noise, &id)?;
            Some((member.id, token.hash()))
        });
        let recorded = transfer.record().relay.map(NoisePublic::from_bytes);
        Ok(FinishedUpload {
            id,
            relay: recorded.or(engine.relay().map(|home| *home.public_key())),
            expires_at_ms: transfer.offer.expires_at_ms,
            tokens: tokens.collect(),
        })
    }
}
