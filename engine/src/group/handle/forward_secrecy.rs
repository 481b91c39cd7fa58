//! Opens a group with forward secrecy, and reports which members have it.

use std::collections::BTreeMap;

use sealpost_protocol::key::MemberId;

use super::Engine;
use crate::core::error::EngineError;
use crate::core::prekeys::Protection;
use crate::group::actor::Mode;
use crate::group::{OpenError, OpenOptions};

impl Engine {
    /// Like [`Self::open_with_several_relays`], but also encrypts each message to a prekey that its
    /// recipient replaces and erases. Members without prekeys get ordinary envelopes.
    ///
    /// Once a group has prekeys, it uses them however it is opened.
    ///
    /// # Errors
    ///
    /// Any [`OpenError`].
    pub async fn open_with_forward_secrecy(options: OpenOptions) -> Result<Self, OpenError> {
        Self::start(options, Mode::ForwardSecrecy).await
    }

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
