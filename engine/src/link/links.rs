//! The handle through which an application uses its links.
//!
//! Each call is passed to the actor thread and returns once its changes are durable. The handle
//! never touches the store, a key or a socket itself.
//!
//! Invariants:
//! - A received message is kept until the application marks it as handled. Handling must be
//!   idempotent, because a crash can cause it to be repeated.
//! - After [`Links::close`], every call fails with [`LinksError::Closed`].
//! - No call waits for the network.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use sealpost_protocol::link::key::MailboxId;
use sealpost_protocol::link::payload::PayloadId;

use super::actor::{self, Actor, ActorHandle};
use super::error::LinksError;
use super::event::LinksEvents;
use super::info::{Arrived, LinkContent, LinkInfo, LinkPlace, PairingStarted, SentRow};
use super::store;
use super::transport::{LinkAddress, LinkTransport};
use crate::core::discovery::relay_url::RelayUrl;
use crate::core::group::prekeys::Protection;
use crate::core::link::LinkName;
use crate::core::profile_id::ProfileId;
use crate::db;
use crate::db::OpenError;
use crate::keys::KeyStore;
use crate::net::{LinkFailure, Stream};
use crate::os::clock::Clock;
use crate::os::tasks::Settled;

/// What the links of a profile are opened with.
pub struct LinksOptions {
    /// The directory of the profile: the database stands there.
    pub directory: PathBuf,
    /// The profile that the key belongs to.
    pub profile_id: ProfileId,
    /// Where the key is.
    pub key_store: Arc<dyn KeyStore>,
    /// What time it is.
    pub clock: Arc<dyn Clock>,
}

/// How a pairing is begun.
pub struct PairingOptions {
    /// Where the mailbox is made.
    pub place: LinkPlace,
    /// The URL at which the other device reaches the relay's web port. It goes into the code.
    pub shown_url: RelayUrl,
    /// What this device is called.
    pub my_name: String,
}

/// The links of a profile. Cheap to clone; clones share them.
///
/// They close when [`Self::close`] is called or the last clone is dropped.
#[derive(Clone)]
pub struct Links {
    actor: Arc<ActorHandle>,
}

impl Links {
    /// Whether the profile in `directory` has ever had a link. One that hasn't needs no key.
    #[must_use]
    pub fn exist(directory: &Path) -> bool {
        // What can't be looked at is there, so that opening it tells.
        db::file::exists(&store::path(directory)).unwrap_or(true)
    }

    /// Opens the links of a profile, with an empty store where there is none, and goes on with
    /// what was going on.
    ///
    /// Must be called inside a tokio runtime: requests run there.
    ///
    /// # Errors
    ///
    /// Any [`OpenError`].
    pub async fn open(options: LinksOptions) -> Result<Self, OpenError> {
        let actor = actor::start(options).await?;
        Ok(Self {
            actor: Arc::new(actor),
        })
    }

    /// Ends every request and watch and closes the store. Closing twice is fine.
    pub async fn close(&self) {
        self.actor.close().await;
    }

    /// Every link, those that are being paired and those that ended too, oldest first.
    #[must_use]
    pub fn list(&self) -> Vec<LinkInfo> {
        self.actor.view().links.clone()
    }

    /// One link.
    #[must_use]
    pub fn info(&self, name: &LinkName) -> Option<LinkInfo> {
        let view = self.actor.view();
        view.links.iter().find(|link| link.name == *name).cloned()
    }

    /// The mailbox of a paired link, wherever its relay is.
    #[must_use]
    pub fn mailbox(&self, name: &LinkName) -> Option<MailboxId> {
        Some(self.actor.view().paired.get(name)?.mailbox)
    }

    /// Whether a paired link erases its old keys (`docs/wire/link-keys.md`), or why not.
    #[must_use]
    pub fn protection(&self, name: &LinkName) -> Option<Protection> {
        self.actor.view().protection.get(name).copied()
    }

    /// Offers to move a link's keys forward, as the page for phones does. One side's offer is
    /// enough. It lasts until the links close, and for good once the other device has answered.
    ///
    /// # Errors
    ///
    /// As [`Self::set_app_data`].
    pub async fn announce_epochs(&self, name: &LinkName) -> Result<(), LinksError> {
        self.actor.call_on(name, Actor::announce_epochs).await
    }

    /// The paired link that has `mailbox`.
    #[must_use]
    pub fn of_mailbox(&self, mailbox: &MailboxId) -> Option<LinkInfo> {
        let view = self.actor.view();
        let mut paired = view.paired.iter();
        let (name, _) = paired.find(|(_, address)| address.mailbox == *mailbox)?;
        view.links.iter().find(|link| link.name == *name).cloned()
    }

    /// Opens the stream on which a link's relay forwards the chunk requests of its phone, and
    /// returns it with the link's mailbox.
    ///
    /// # Errors
    ///
    /// The relay can't be reached or forwards nothing; [`LinkFailure::RelayOff`] for a link that
    /// isn't paired through a server.
    pub async fn open_chunk_stream(
        &self,
        name: &LinkName,
    ) -> Result<(MailboxId, Box<dyn Stream>), LinkFailure> {
        let address = self.actor.view().paired.get(name).cloned();
        let place = self.info(name).map(|info| info.place);
        let (Some(address), Some(LinkPlace::At(url))) = (address, place) else {
            return Err(LinkFailure::RelayOff);
        };
        let stream = super::http::open_chunk_stream(&url, &address).await?;
        Ok((address.mailbox, stream))
    }

    /// The mailboxes that links have on the in-process relay. All of them must be claimed before
    /// its web port opens.
    #[must_use]
    pub fn known_mailboxes(&self) -> Vec<LinkAddress> {
        self.actor.view().here.clone()
    }

    /// Events from now on.
    #[must_use]
    pub fn subscribe(&self) -> LinksEvents {
        self.actor.listen()
    }

    /// The relay in this program runs and is reached so, or doesn't run any more.
    pub fn set_here(&self, transport: Option<Arc<dyn LinkTransport>>) {
        self.actor.set_here(transport);
    }

    /// The network has changed, or the person wants it now: what waits is tried at once.
    pub fn hurry(&self) {
        self.actor.hurry();
    }

    /// Waits for the requests that are under way, and for what is in the watched mailboxes.
    ///
    /// That can cause more work. The links have settled once two calls return the same `steps`.
    #[doc(hidden)]
    pub async fn finish_work(&self) -> Settled {
        self.actor.finish_work().await.unwrap_or_default()
    }

    /// Shows a code to another device. The mailbox is made in the background; a relay that
    /// can't be reached shows in [`LinkInfo::trouble`].
    ///
    /// # Errors
    ///
    /// [`LinksError::TooMany`], [`LinksError::NameEmpty`], [`LinksError::Storage`] or
    /// [`LinksError::Closed`].
    pub async fn start_pairing(
        &self,
        options: PairingOptions,
    ) -> Result<PairingStarted, LinksError> {
        self.actor
            .call(move |actor| actor.start_pairing(&options))
            .await
    }

    /// Joins a device that shows a code.
    ///
    /// # Errors
    ///
    /// [`LinksError::Code`], [`LinksError::RelayUrl`], [`LinksError::TooMany`],
    /// [`LinksError::NameEmpty`], [`LinksError::Storage`] or [`LinksError::Closed`]. A code that
    /// is no longer good shows as the end of the pairing.
    pub async fn join(&self, code: &str, my_name: &str) -> Result<LinkName, LinksError> {
        let (code, my_name) = (zeroize::Zeroizing::new(code.to_owned()), my_name.to_owned());
        self.actor
            .call(move |actor| actor.join(&code, &my_name))
            .await
    }

    /// The person said that the six digits are the same on both screens.
    ///
    /// # Errors
    ///
    /// [`LinksError::UnknownLink`], [`LinksError::NotPairing`], [`LinksError::NoDigits`],
    /// [`LinksError::Storage`] or [`LinksError::Closed`].
    pub async fn confirm_digits(&self, name: &LinkName) -> Result<(), LinksError> {
        self.actor.call_on(name, Actor::confirm_digits).await
    }

    /// The person said that the digits differ, or wants no pairing any more. The mailbox is
    /// erased and nothing is kept.
    ///
    /// # Errors
    ///
    /// [`LinksError::UnknownLink`], [`LinksError::NotPairing`], [`LinksError::Storage`] or
    /// [`LinksError::Closed`].
    pub async fn cancel_pairing(&self, name: &LinkName) -> Result<(), LinksError> {
        self.actor.call_on(name, Actor::cancel_pairing).await
    }

    /// Calls the other device something else, on this one.
    ///
    /// # Errors
    ///
    /// [`LinksError::UnknownLink`], [`LinksError::NameEmpty`], [`LinksError::Storage`] or
    /// [`LinksError::Closed`].
    pub async fn rename(&self, name: &LinkName, peer_name: &str) -> Result<(), LinksError> {
        let (name, peer_name) = (name.clone(), peer_name.to_owned());
        self.actor
            .call(move |actor| actor.rename(&name, &peer_name))
            .await
    }

    /// Lists a device as if it had ended its link, so that a restored backup can name it.
    ///
    /// # Errors
    ///
    /// [`LinksError::TooMany`], [`LinksError::NameEmpty`] or [`LinksError::Closed`].
    /// [`LinksError::Storage`], also if `name` is in use.
    pub async fn add_ended(&self, name: LinkName, peer_name: String) -> Result<(), LinksError> {
        self.actor
            .call(move |actor| actor.add_ended(&name, &peer_name))
            .await
    }

    /// The value of [`Self::set_app_data`]; `None` if there is none or the link has ended.
    ///
    /// # Errors
    ///
    /// [`LinksError::UnknownLink`], [`LinksError::StillPairing`], [`LinksError::Storage`] or
    /// [`LinksError::Closed`].
    pub async fn app_data(&self, name: &LinkName) -> Result<Option<Vec<u8>>, LinksError> {
        self.actor.call_on(name, Actor::app_data).await
    }

    /// Stores one opaque value with a link, until either side ends the link. It is never sent.
    ///
    /// Changing or removing a value [vacuums](Self::vacuum) the store, so it should change rarely.
    ///
    /// # Errors
    ///
    /// As [`Self::app_data`], or [`LinksError::Ended`].
    pub async fn set_app_data(
        &self,
        name: &LinkName,
        value: Option<Vec<u8>>,
    ) -> Result<(), LinksError> {
        self.actor
            .call_on(name, move |actor, name| {
                actor.set_app_data(name, value.as_deref())
            })
            .await
    }

    /// Ends a link: its keys, what waits and what arrived are gone on return. The mailbox is
    /// erased as soon as its relay can be reached, for 30 days.
    ///
    /// # Errors
    ///
    /// [`LinksError::UnknownLink`], [`LinksError::Storage`] or [`LinksError::Closed`].
    pub async fn unpair(&self, name: &LinkName) -> Result<(), LinksError> {
        self.actor.call_on(name, Actor::unpair).await
    }

    /// Takes a link off the list that ended by itself, with what had arrived.
    ///
    /// # Errors
    ///
    /// [`LinksError::UnknownLink`], [`LinksError::StillPairing`], [`LinksError::NotEnded`],
    /// [`LinksError::Storage`] or [`LinksError::Closed`].
    pub async fn dismiss(&self, name: &LinkName) -> Result<(), LinksError> {
        self.actor.call_on(name, Actor::dismiss).await
    }

    /// Queues something for the other device; it is in the outbox on return. `id` names it
    /// where its sender has a name for it already; what is queued twice under one id goes once.
    ///
    /// # Errors
    ///
    /// [`LinksError::UnknownLink`], [`LinksError::StillPairing`], [`LinksError::Ended`],
    /// [`LinksError::TooLarge`], [`LinksError::OutboxFull`], [`LinksError::Storage`] or
    /// [`LinksError::Closed`].
    pub async fn send(
        &self,
        name: &LinkName,
        content: LinkContent,
        body: Vec<u8>,
        id: Option<PayloadId>,
    ) -> Result<PayloadId, LinksError> {
        self.actor
            .call_on(name, move |actor, name| actor.send(name, content, body, id))
            .await
    }

    /// Replaces the bodies of the outbox rows `ids`, to erase what they said. They keep their
    /// places, and what the relay has of them still arrives. See also [`Self::vacuum`].
    ///
    /// # Errors
    ///
    /// As [`Self::send`].
    pub async fn overwrite(
        &self,
        name: &LinkName,
        ids: Vec<PayloadId>,
        body: &[u8],
    ) -> Result<(), LinksError> {
        let (name, body) = (name.clone(), body.to_vec());
        self.actor
            .call(move |actor| actor.overwrite(&name, &ids, &body))
            .await
    }

    /// Rewrites the store, so that neither it nor its WAL has a trace of removed bodies.
    ///
    /// # Errors
    ///
    /// [`LinksError::Storage`] or [`LinksError::Closed`].
    pub async fn vacuum(&self) -> Result<(), LinksError> {
        self.actor.call(Actor::vacuum).await
    }

    /// What arrived after `position` and wasn't handled yet, oldest first, up to `limit`.
    ///
    /// # Errors
    ///
    /// [`LinksError::UnknownLink`], [`LinksError::Storage`] or [`LinksError::Closed`].
    pub async fn arrived(
        &self,
        name: &LinkName,
        position: u64,
        limit: usize,
    ) -> Result<Vec<Arrived>, LinksError> {
        self.actor
            .call_on(name, move |actor, name| {
                actor.arrived(name, position, limit)
            })
            .await
    }

    /// Something that arrived has been handled; it is forgotten.
    ///
    /// # Errors
    ///
    /// [`LinksError::UnknownLink`], [`LinksError::Storage`] or [`LinksError::Closed`].
    pub async fn handled(&self, name: &LinkName, id: PayloadId) -> Result<(), LinksError> {
        self.actor
            .call_on(name, move |actor, name| actor.handled(name, &id))
            .await
    }

    /// What was sent and the other device hasn't said that it has, oldest first, and what
    /// failed.
    ///
    /// # Errors
    ///
    /// [`LinksError::UnknownLink`], [`LinksError::Storage`] or [`LinksError::Closed`].
    pub async fn outbox(&self, name: &LinkName) -> Result<Vec<SentRow>, LinksError> {
        self.actor.call_on(name, Actor::outbox).await
    }

    /// Takes something that failed off the list. Returns whether it was there.
    ///
    /// # Errors
    ///
    /// [`LinksError::UnknownLink`], [`LinksError::Storage`] or [`LinksError::Closed`].
    pub async fn dismiss_failed(&self, name: &LinkName, id: PayloadId) -> Result<bool, LinksError> {
        self.actor
            .call_on(name, move |actor, name| actor.dismiss_failed(name, &id))
            .await
    }

    /// Records that the user has seen `count` skipped envelopes. Later ones are still reported.
    ///
    /// # Errors
    ///
    /// [`LinksError::UnknownLink`], [`LinksError::StillPairing`], [`LinksError::Ended`],
    /// [`LinksError::Storage`] or [`LinksError::Closed`].
    pub async fn note_passed_over(&self, name: &LinkName, count: u64) -> Result<(), LinksError> {
        self.actor
            .call_on(name, move |actor, name| actor.note_passed_over(name, count))
            .await
    }

    /// Whether links wait to be erased at their relays.
    #[must_use]
    pub fn erasing(&self) -> usize {
        self.actor.view().erasing
    }
}

redacted_debug!(Links);
