//! What this device's phones wrote and nobody has read on this device.
//!
//! These are own messages, so [`Engine::unread`] doesn't count them and [`Engine::mark_read`], which
//! a phone calls too, leaves them unread.

use super::Engine;
use crate::core::error::EngineError;
use crate::core::history::UnreadFromPhones;

impl Engine {
    /// The unread messages from this device's phones.
    ///
    /// # Errors
    ///
    /// [`EngineError::Storage`] or [`EngineError::Closed`].
    pub async fn unread_from_phones(&self) -> Result<UnreadFromPhones, EngineError> {
        self.actor
            .query(|store, _| store.unread_from_phones())
            .await
    }

    /// Marks those up to `position` as read.
    ///
    /// # Errors
    ///
    /// [`EngineError::Storage`] or [`EngineError::Closed`].
    pub async fn mark_read_from_phones(&self, position: u64) -> Result<(), EngineError> {
        self.actor
            .change_store(move |store| store.mark_read_from_phones(position))
            .await
    }
}
