//! What members have announced, and the history of their keys and names.
//!
//! *Device info* is what members share about themselves: their phones and whether they host the
//! relay.

use std::collections::{BTreeMap, BTreeSet};

use sealpost_protocol::body::{Body, BodyKind};
use sealpost_protocol::control_message::{Capabilities, ControlMessage, DeviceInfo};
use sealpost_protocol::key::MemberId;

use super::Engine;
use crate::core::error::EngineError;
use crate::core::group::members::roster::MemberChange;
use crate::core::group::message::Message;
use crate::core::group::prekeys::Protection;
use crate::os::system_rng;

impl Engine {
    /// Returns the features that each other member supports. A member has no entry until its
    /// announcement has arrived.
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

    /// Sends this device's info to the other members, unless all of them have it already. Call it
    /// whenever the info or the members change.
    ///
    /// # Errors
    ///
    /// As [`Self::send`].
    pub async fn publish_device_info(&self, info: DeviceInfo) -> Result<(), EngineError> {
        let me = self.me().id;
        let members: BTreeSet<MemberId> = self.members().into_iter().map(|one| one.id).collect();
        let mut stored = self.actor().query(|store, _| store.device_infos()).await?;
        let last = stored.remove(&me).unwrap_or_default();
        // A member that has received nothing assumes the default.
        let is_known = members.is_subset(&last.sent_to) || info == DeviceInfo::default();
        if members.is_empty() || (last.info == info && is_known) {
            return Ok(());
        }
        let body = ControlMessage::DeviceInfo(info).encode(&mut system_rng());
        self.send(body.clone()).await?;
        self.actor()
            .change_store(move |store| store.set_device_info(&me, &body, &members))
            .await
    }

    /// Stores the device info in a received message, and returns whether there was one. Call it
    /// from the message handler.
    ///
    /// # Errors
    ///
    /// [`EngineError::Storage`] or [`EngineError::Closed`].
    pub async fn record_device_info(&self, message: Message) -> Result<bool, EngineError> {
        let Message { from, body, .. } = message;
        let BodyKind::Control(ControlMessage::DeviceInfo(_)) = Body::decode(&body).kind else {
            return Ok(false);
        };
        self.actor()
            .change_store(move |store| store.set_device_info(&from.id, &body, &BTreeSet::new()))
            .await?;
        Ok(true)
    }

    /// The latest recorded info of each device that has sent one.
    ///
    /// # Errors
    ///
    /// [`EngineError::Storage`] or [`EngineError::Closed`].
    pub async fn device_infos(&self) -> Result<BTreeMap<MemberId, DeviceInfo>, EngineError> {
        let stored = self.actor().query(|store, _| store.device_infos()).await?;
        Ok(stored.into_iter().map(|(id, row)| (id, row.info)).collect())
    }
}
