//! Delays a disappearing message's timer until its files are transferred, as expiry would cancel
//! that.
//!
//! The message is stored with the maximum delay added to its lifetime, so it still expires if the
//! timer is never started.

use rusqlite::params;
use sealpost_protocol::body::{Body, BodyKind};
use sealpost_protocol::limit::{TRANSFER_LIFE_MS, TRANSFER_LIFE_MS_MAX};
use sealpost_protocol::message_id::MessageId;

use super::Store;
use super::apply::Applied;
use crate::core::error::StorageFault;
use crate::core::group::message::NewMessage;
use crate::db::{Queries as _, integer};

/// Returns a message's lifetime plus the maximum delay for its files, or `None` without a lifetime.
pub(super) fn kept_seconds(message: &NewMessage, body: &Body) -> Option<i64> {
    let lifetime_s = u64::from(body.attributes.lifetime_s?);
    let offered_ms = match &body.kind {
        BodyKind::Files(offer) => offer.expires_at_ms.saturating_sub(message.stored_at_ms),
        _ => 0,
    };
    let wait_ms = match message.own {
        true if message.recipients.is_empty() => 0,
        true => offered_ms.min(TRANSFER_LIFE_MS_MAX),
        // The sender chooses when its files expire, so a recipient waits at most the default time.
        false => offered_ms.min(TRANSFER_LIFE_MS),
    };
    Some(integer(lifetime_s + wait_ms / 1_000))
}

impl Store {
    /// Starts a message's timer after its transfer has ended, unless it has none or it is running.
    /// A timer that is deferred until the message is shown (`unlisted.rs`) stays deferred.
    pub(crate) fn start_timer(&self, position: u64, now_ms: u64) -> Result<Applied, StorageFault> {
        let sql = "SELECT body FROM message WHERE position = ?1";
        let body: Option<Vec<u8>> = self.connection.optional(sql, [integer(position)])?;
        let mut applied = Applied::default();
        if let Some(seconds) = body.and_then(|body| Body::decode(&body).attributes.lifetime_s) {
            self.connection.write(
                "UPDATE message SET unlisted_lifetime_ms = 1000 * ?2
                 WHERE position = ?1 AND unlisted_lifetime_ms > 1000 * ?2",
                params![integer(position), seconds],
            )?;
            let sql = "UPDATE message SET expires_at_ms = ?2 + 1000 * ?3
                WHERE position = ?1 AND expires_at_ms > ?2 + 1000 * ?3
                    AND unlisted_lifetime_ms IS NULL RETURNING id";
            let values = params![integer(position), integer(now_ms), seconds];
            let id = self.connection.optional(sql, values)?;
            applied.changed.extend(id.map(MessageId::from_bytes));
        }
        Ok(applied)
    }
}
