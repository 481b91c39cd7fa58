//! Released methods of [`Engine`] that are special cases of another method.
//!
//! Rustdoc lists them last because this module follows `handle`.

use sealpost_protocol::app_message::{AppMessage, AppMessageKind};
use sealpost_protocol::key::MemberId;
use sealpost_protocol::message_id::MessageId;
use sealpost_protocol::name::DeviceName;

use super::actor::Delivery;
use super::handle::text::body_of;
use super::store::Query;
use super::{Engine, OpenError, OpenOptions};
use crate::core::error::EngineError;
use crate::core::group::event::JoinRequestId;
use crate::core::group::history::SearchHit;
use crate::core::group::message::AppMessageId;
use crate::core::group::relays::relay_list::AddedServers;
use crate::core::group::sessions::catch_up::Receiving;

/// # Shorthands from earlier releases
///
/// Each has the requirements and errors of the method that it links. A group that has prekeys keeps
/// its forward secrecy, however it is opened.
impl Engine {
    /// [`Self::builder`] with one relay and **without forward secrecy**. Without a handler, this
    /// engine sends without reading its inbox, and so never learns that a member was removed.
    pub async fn open(options: OpenOptions) -> Result<Self, OpenError> {
        let builder = Self::builder(options).receiving(Receiving::WithHandler);
        builder.delivery(Delivery::OneRelay).open().await
    }

    /// [`Self::builder`], receiving on demand, with one relay and **without forward secrecy**.
    pub async fn open_on_demand(options: OpenOptions) -> Result<Self, OpenError> {
        let builder = Self::builder(options).receive_on_demand();
        builder.delivery(Delivery::OneRelay).open().await
    }

    /// [`Self::builder`], receiving on demand and **without forward secrecy**.
    pub async fn open_with_several_relays(options: OpenOptions) -> Result<Self, OpenError> {
        let builder = Self::builder(options).receive_on_demand();
        builder.delivery(Delivery::SeveralRelays).open().await
    }

    /// [`Self::builder`], [receiving on demand](super::EngineBuilder::receive_on_demand).
    pub async fn open_with_forward_secrecy(options: OpenOptions) -> Result<Self, OpenError> {
        Self::builder(options).receive_on_demand().open().await
    }

    /// [`Self::admit`] without its result.
    pub async fn accept(&self, request: JoinRequestId) -> Result<(), EngineError> {
        self.admit(request).await.map(drop)
    }

    /// [`Self::remove_with`], dropping the servers that the member added.
    pub async fn remove(&self, member: MemberId) -> Result<(), EngineError> {
        self.remove_with(member, AddedServers::Drop).await
    }

    /// [`Self::send`] with a text. Unlike one from [`Self::write_text`], it requests no receipts.
    pub async fn send_text(&self, text: &str) -> Result<MessageId, EngineError> {
        self.send(body_of(text)).await
    }

    /// [`Self::write_once`] with a text that was written on `phone`.
    pub async fn write_phone_text(
        &self,
        id: AppMessageId,
        phone: &str,
        text: String,
    ) -> Result<MessageId, EngineError> {
        self.write_once(AppMessage {
            id,
            kind: AppMessageKind::Text(text),
            via: DeviceName::of_phone(phone),
        })
        .await
    }

    /// [`Self::search_with_senders`], without matching the senders' names.
    pub async fn search(
        &self,
        text: &str,
        before: Option<u64>,
        limit: usize,
    ) -> Result<Vec<SearchHit>, EngineError> {
        self.run_query(Query::parse(text), before, limit).await
    }
}
