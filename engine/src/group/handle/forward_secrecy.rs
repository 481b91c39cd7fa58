//! Reports which members have forward secrecy.

use std::collections::BTreeMap;

use sealpost_protocol::key::MemberId;

use super::Engine;
use crate::core::error::EngineError;
use crate::core::group::prekeys::Protection;

impl Engine {
    /// Returns for each other member whether the messages to and from it have forward secrecy.
    ///
    /// # Errors
    ///
    /// [`EngineError::Closed`].
    pub async fn protection(&self) -> Result<BTreeMap<MemberId, Protection>, EngineError> {
        self.actor
            .query(|store, device| Ok(device.protection(store.time())))
            .await
    }
}
