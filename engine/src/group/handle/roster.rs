//! What members have announced, and the history of their keys and names.

use std::collections::BTreeMap;

use sealpost_protocol::control_message::Capabilities;
use sealpost_protocol::key::MemberId;

use super::Engine;
use crate::core::error::EngineError;
use crate::core::group::members::roster::MemberChange;

impl Engine {
    /// Returns the features that each other member supports. A member without an entry runs release
    /// 0.1, or its announcement hasn't arrived yet.
    ///
    /// # Errors
    ///
    /// [`EngineError::Closed`].
    pub async fn capabilities(&self) -> Result<BTreeMap<MemberId, Capabilities>, EngineError> {
        self.actor
            .query(|_, device| Ok(device.capabilities()))
            .await
    }

    /// Up to `limit` changes and attempted changes of members' keys and names, but a page at
    /// most, newest first. Each new one is followed by an
    /// [`Event::MembersChanged`](crate::core::group::event::Event::MembersChanged).
    ///
    /// # Errors
    ///
    /// [`EngineError::Storage`] or [`EngineError::Closed`].
    pub async fn member_changes(&self, limit: usize) -> Result<Vec<MemberChange>, EngineError> {
        self.actor
            .query(move |store, _| store.member_changes(limit))
            .await
    }
}
