//! Joins a group's members with this computer's phones, to send to the addressees of a message.

use sealpost_engine::group::PAGE_ROWS_MAX;
use sealpost_protocol::addressing::Addressing;

use super::Client;
use crate::error::Error;
use crate::groups::files::spools::Spools;
use crate::groups::{Directory, check_may_write};
use crate::view::timeline::{addressee_names, phone_names};
use crate::view::{
    AddressedMessage, AddresseeView, ReadRecipients, Recipients, SendMessage, SendTransfer,
    SentFiles, SentMessage,
};

impl Client {
    /// Returns the devices that a message can be addressed to.
    pub(crate) async fn addressees(&self, group: &str) -> Result<Vec<AddresseeView>, Error> {
        let me = self.groups.get(group)?.devices.own_endpoint();
        Ok(self.directory(group).await?.views(me))
    }

    /// Like [`Self::addressees`], from what the group's view has loaded.
    pub(crate) fn known_addressees(&self, group: &str) -> Vec<AddresseeView> {
        match (self.phones.directory(group), self.groups.get(group)) {
            (Ok(directory), Ok(open)) => directory.views(open.devices.own_endpoint()),
            _ => Vec::new(),
        }
    }

    /// Returns the addressees of a new message from this computer; see [`Group::address`].
    ///
    /// [`Group::address`]: crate::groups::Group::address
    pub(crate) async fn address(
        &self,
        group: &str,
        to: Option<&[String]>,
        reply_to: Option<u64>,
    ) -> Result<Addressing, Error> {
        let (open, phones) = (self.groups.get(group)?, self.phones.load_listed_in(group));
        let me = open.devices.own_endpoint();
        open.address(me, to, reply_to, phones).await
    }

    /// Returns who would get a new message. Fails as sending it would for its addressees.
    pub(crate) async fn recipients(&self, args: ReadRecipients) -> Result<Recipients, Error> {
        let to = self
            .address(&args.group, args.to.as_deref(), args.reply_to)
            .await?;
        let engine = self.groups.engine(&args.group)?;
        check_may_write(&engine)?;
        let mut members = engine.members().into_iter();
        Ok(Recipients {
            has_computers: members.any(|of| to.to.is_empty() || to.reaches(&of.keys.signing)),
            phones: phone_names(&to),
        })
    }

    /// Queues a text for the group, or for the devices named in `to`.
    pub(crate) async fn send_message(
        &self,
        args: SendMessage,
        to: Option<&[String]>,
    ) -> Result<SentMessage, Error> {
        let to = self.address(&args.group, to, args.reply_to).await?;
        let group = self.groups.get(&args.group)?;
        group.conversation.send(args, to).await
    }

    /// Like [`Self::send_message`], for files. `spools` holds the data that the caller has uploaded.
    pub(crate) async fn send_transfer(
        &self,
        args: SendTransfer,
        to: Option<&[String]>,
        spools: Spools,
    ) -> Result<SentFiles, Error> {
        let to = self.address(&args.group, to, args.reply_to).await?;
        let group = self.groups.get(&args.group)?;
        group.files.send(args, spools, to).await
    }

    /// Describes those of the messages at `positions` that aren't for the whole group.
    pub(crate) async fn addressed_messages(
        &self,
        group: &str,
        mut positions: Vec<u64>,
    ) -> Result<Vec<AddressedMessage>, Error> {
        positions.truncate(PAGE_ROWS_MAX);
        let engine = self.groups.engine(group)?;
        let found = engine.participants(positions).await?;
        if found.is_empty() {
            return Ok(Vec::new());
        }
        let me = self.groups.get(group)?.devices.own_endpoint();
        // A damaged store of phones must not hide the messages.
        let directory = self.directory(group).await.unwrap_or_default();
        let described = found
            .into_iter()
            .map(|(position, message)| AddressedMessage {
                position,
                to: addressee_names(&message.addressing),
                replies_go_to: directory.reply_names(&message, me),
                is_for_this_computer: message.addressing.is_for(me),
                is_for_phone: !phone_names(&message.addressing).is_empty(),
            });
        Ok(described.collect())
    }

    async fn directory(&self, group: &str) -> Result<Directory, Error> {
        let phones = self.phones.load_listed_in(group).await?;
        Ok(self.groups.get(group)?.load_directory(phones).await)
    }
}
