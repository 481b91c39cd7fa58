//! Tracks the messages from this device's linked phones that the user hasn't read on this device.
//!
//! They count as this device's own messages, so [`Engine::unread`] excludes them.
//! [`Engine::mark_read`] leaves them unread, because it is also called when the phone shows them.

use super::Engine;
use crate::core::error::EngineError;
use crate::core::group::history::UnreadFromPhones;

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

    /// Marks the messages from this device's phones as read, up to `position`.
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
