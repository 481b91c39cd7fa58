//! What a phone sees of addressed messages, and which devices it can address.
//!
//! Invariant: a phone gets nothing of an addressed message unless it wrote it or is an addressee.
//! Every request that names a message therefore passes [`Viewer`].

use std::collections::BTreeMap;

use sealpost_engine::group::{Addressed, Engine, StoredMessage};
use sealpost_engine::link::LinkName;
use sealpost_protocol::addressing::{Addressing, Endpoint};
use sealpost_protocol::link::feed::Device;

use super::feed::Asked;
use super::{Phones, records};
use crate::error::{Error, ErrorCode};
use crate::groups::Directory;

/// How many devices a phone is sent, so that its tail has room for messages.
const DEVICES_MAX: usize = 64;

/// A phone, by the id under which messages are addressed to it.
#[derive(Clone, Copy, Default)]
pub(super) struct Viewer(pub(super) u64);

/// The result of [`Engine::audiences`].
pub(super) type Audiences = BTreeMap<u64, Option<Addressed>>;

impl Viewer {
    /// Whether there is a message at `position` that it may see. One that is gone doesn't count,
    /// because the caller may have read it just before, and its addressees went with it.
    pub(super) fn sees(self, audiences: &Audiences, position: u64) -> bool {
        let found = audiences.get(&position);
        found.is_some_and(|addressed| addressed.as_ref().is_none_or(|of| self.takes_part(of)))
    }

    fn takes_part(self, message: &Addressed) -> bool {
        message.addressing.phones().any(|id| id == self.0)
    }

    /// Returns those of `positions` that it [sees](Self::sees).
    pub(super) async fn visible_among(
        self,
        engine: &Engine,
        positions: impl IntoIterator<Item = u64>,
    ) -> Result<Vec<u64>, Error> {
        let mut positions = Vec::from_iter(positions);
        let audiences = engine.audiences(positions.clone());
        let audiences = audiences.await?;
        positions.retain(|position| self.sees(&audiences, *position));
        Ok(positions)
    }

    /// Fails with `message-unknown` if it may not act on the message at `position`. One that is
    /// gone passes, so that a repeated reply still finds its earlier result.
    pub(super) async fn check(self, engine: &Engine, position: u64) -> Result<(), Error> {
        let found = engine.participants(vec![position]);
        match found.await?.values().all(|of| self.takes_part(of)) {
            true => Ok(()),
            false => Err(ErrorCode::MessageUnknown.into()),
        }
    }

    /// Like [`Engine::messages_before`], for the messages that it may see.
    pub(super) async fn messages_before(
        self,
        engine: &Engine,
        before: Option<u64>,
        limit: usize,
    ) -> Result<Vec<StoredMessage>, Error> {
        let rows = engine.messages_for_phone(self.0, before, limit);
        Ok(rows.await?)
    }

    pub(super) fn endpoint(self, engine: &Engine) -> Endpoint {
        Endpoint {
            member: engine.me().keys.signing,
            phone: Some(self.0),
        }
    }

    /// The devices that it can choose from.
    pub(super) fn devices(self, engine: &Engine, directory: &Directory) -> Vec<Device> {
        let views = directory.views(self.endpoint(engine)).into_iter();
        let devices = views.take(DEVICES_MAX).map(|view| {
            let mut device = Device::default();
            (device.id, device.name) = (view.id, view.name);
            (device.computer, device.is_outdated) = (view.computer, view.is_outdated);
            device
        });
        devices.collect()
    }
}

impl Phones {
    pub(super) fn viewer(&self, phone: &LinkName) -> Viewer {
        Viewer(records::listed_id(&self.state().settings, phone))
    }

    /// A group's devices, as far as its view has loaded them.
    pub(crate) fn directory(&self, group: &str) -> Result<Directory, Error> {
        let phones = self.listed_in(group).unwrap_or_default();
        Ok(self.groups.get(group)?.devices.directory(phones))
    }

    /// Returns the addressees of a phone's new message, which are none if it is for the whole group.
    pub(super) async fn address(
        &self,
        group: &str,
        asked: &Asked<'_>,
        reply_to: Option<u64>,
    ) -> Result<Addressing, Error> {
        let writer = asked.viewer.endpoint(&self.groups.engine(group)?);
        let phones = async { Ok(self.listed_in(group).ok_or(ErrorCode::Closed)?) };
        let open = self.groups.get(group)?;
        open.address(writer, asked.to, reply_to, phones).await
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tests::App;
    use crate::view::SendMessage;

    /// A message can be stored or deleted between the check and the reading of its content.
    #[tokio::test(flavor = "multi_thread")]
    async fn position_without_a_message_is_not_visible() {
        let data = tempfile::tempdir().unwrap();
        let app = App::fresh(data.path(), "default").await;
        let (group, client) = (app.start_group().await, &app.controller.client);
        for text in ["deleted", "kept"] {
            let message = SendMessage::plain(&group, text.to_owned());
            client.send_message(message, None).await.unwrap();
        }
        let engine = client.groups.engine(&group).unwrap();
        engine.delete_message(1).await.unwrap();
        let visible = Viewer(7).visible_among(&engine, [1, 2, 3, u64::MAX]).await;
        assert_eq!(visible.unwrap(), [2]);
    }
}
