//! Continues a restored history as a group.

use super::Engine;
use crate::core::error::EngineError;

const COMPARED_MESSAGES: usize = 100;

impl Engine {
    /// Lets a history that was restored from a backup take new messages and members. Use it only
    /// if the group had no other computer, because none of them would know this device's new keys.
    ///
    /// # Errors
    ///
    /// [`EngineError::Storage`] or [`EngineError::Closed`].
    pub async fn continue_alone(&self) -> Result<(), EngineError> {
        let actor = &self.actor;
        actor
            .change_store(|store| store.make_group_of_one(None))
            .await?;
        let continued = actor.call(|device, _, _| {
            device.handle_made_group_of_one();
            Ok(())
        });
        continued.await
    }

    /// Whether one of `other`'s newest messages is in this history too.
    ///
    /// # Errors
    ///
    /// [`EngineError::Storage`] or [`EngineError::Closed`].
    pub async fn shares_history_with(&self, other: &Self) -> Result<bool, EngineError> {
        let newest = other.messages_before(None, COMPARED_MESSAGES).await?;
        for message in newest {
            if self.message(message.id).await?.is_some() {
                return Ok(true);
            }
        }
        Ok(false)
    }
}
