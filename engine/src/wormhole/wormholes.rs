//! The handle through which an application uses its lasting wormholes.
//!
//! Each call is passed to the actor thread and returns once its changes are durable. The handle
//! never touches the store, a key or a socket itself.
//!
//! Invariants:
//! - A received message is durable before the relay may delete it, and is kept until the
//!   application marks it as handled. Handling must be idempotent, because a crash can repeat it.
//! - After [`Wormholes::close`], every call fails with [`WormholesError::Closed`].
//! - No call waits for the network.

use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use sealpost_protocol::wormhole::WormholeCode;
use tokio::time::sleep;
use zeroize::Zeroizing;

use super::actor::{self, Actor, ActorHandle};
use super::error::WormholesError;
use super::event::WormholesEvents;
use super::info::{WormholeArrived, WormholeInfo};
use super::name::WormholeName;
use super::store;
use crate::actor::BoxFuture;
use crate::actor::subscription::Subscription;
use crate::core::discovery::relay_url::RelayUrl;
use crate::core::group::issue::HandlerError;
use crate::core::profile_id::ProfileId;
use crate::core::timing::doubled_ms;
use crate::core::wormhole::Start;
use crate::db;
use crate::db::OpenError;
use crate::keys::KeyStore;
use crate::os::clock::Clock;

/// How long a message waits whose handler failed, at first and at most.
const HANDLER_BACKOFF_FIRST_MS: u64 = 1_000;
const HANDLER_BACKOFF_MAX_MS: u64 = 60_000;

/// How many messages are read at once for a handler.
const HANDLED_AT_ONCE_MAX: usize = 64;

/// What the wormholes of a profile are opened with.
pub struct WormholesOptions {
    /// The directory of the profile: the database stands there.
    pub directory: PathBuf,
    /// The profile that the key belongs to.
    pub profile_id: ProfileId,
    /// Where the key is.
    pub key_store: Arc<dyn KeyStore>,
    /// What time it is.
    pub clock: Arc<dyn Clock>,
}

/// The lasting wormholes of a profile. Cheap to clone; clones share them.
///
/// They close when [`Self::close`] is called or the last clone is dropped; each goes on where
/// it was when they are opened again.
#[derive(Clone)]
pub struct Wormholes {
    actor: Arc<ActorHandle>,
}

impl Wormholes {
    /// Whether the profile in `directory` has ever had one. One that hasn't needs no key.
    #[must_use]
    pub fn exist(directory: &Path) -> bool {
        // What can't be looked at is there, so that opening it tells.
        db::file::exists(&store::path(directory)).unwrap_or(true)
    }

    /// Opens the wormholes of a profile, with an empty store where there is none, and goes on
    /// with what was going on.
    ///
    /// Must be called inside a tokio runtime: connections run there.
    ///
    /// # Errors
    ///
    /// Any [`OpenError`].
    pub async fn open(options: WormholesOptions) -> Result<Self, OpenError> {
        let actor = actor::start(options).await?;
        Ok(Self {
            actor: Arc::new(actor),
        })
    }

    /// Ends every connection and closes the store. Closing twice is fine.
    pub async fn close(&self) {
        self.actor.close().await;
    }

    /// Every wormhole, those that are being made and those that ended too, oldest first.
    #[must_use]
    pub fn list(&self) -> Vec<WormholeInfo> {
        self.actor.view().as_ref().clone()
    }

    /// One wormhole.
    #[must_use]
    pub fn info(&self, name: &WormholeName) -> Option<WormholeInfo> {
        let view = self.actor.view();
        view.iter().find(|one| one.name == *name).cloned()
    }

    /// Events from now on.
    #[must_use]
    pub fn subscribe(&self) -> WormholesEvents {
        self.actor.listen()
    }

    /// Creates a wormhole. Its code appears in [`super::WormholeState::ByCode`] once the relay has
    /// allocated a nameplate. `own_name` is the name that the peer sees.
    ///
    /// # Errors
    ///
    /// [`WormholesError::TooMany`], [`WormholesError::NameEmpty`],
    /// [`WormholesError::Storage`] or [`WormholesError::Closed`].
    pub async fn make(
        &self,
        relay: RelayUrl,
        own_name: &str,
    ) -> Result<WormholeName, WormholesError> {
        self.begin(relay, Start::Allocate, own_name).await
    }

    /// Joins one that the other side made the code for. A code that isn't good shows as its
    /// end.
    ///
    /// # Errors
    ///
    /// As for [`Self::make`].
    pub async fn join(
        &self,
        relay: RelayUrl,
        code: WormholeCode,
        own_name: &str,
    ) -> Result<WormholeName, WormholesError> {
        self.begin(relay, Start::Code(code), own_name).await
    }

    async fn begin(
        &self,
        relay: RelayUrl,
        start: Start,
        own_name: &str,
    ) -> Result<WormholeName, WormholesError> {
        let own_name = own_name.to_owned();
        let begin = move |actor: &mut Actor| actor.begin(relay, start, &own_name);
        self.actor.call(begin).await
    }

    /// Sends a message; it is durable on return, under the number that is returned, and goes
    /// until the other side has it.
    ///
    /// # Errors
    ///
    /// [`WormholesError::Unknown`], [`WormholesError::NotMade`], [`WormholesError::Ended`],
    /// [`WormholesError::Stopped`], [`WormholesError::TooLarge`], [`WormholesError::Full`],
    /// [`WormholesError::Storage`] or [`WormholesError::Closed`].
    pub async fn send(
        &self,
        name: &WormholeName,
        body: Zeroizing<Vec<u8>>,
    ) -> Result<u64, WormholesError> {
        self.actor.send(name, body).await
    }

    /// What arrived behind the message `after` and wasn't handled yet, oldest first, up to
    /// `limit`, and fewer where they are long. Nothing means that there is nothing more.
    ///
    /// # Errors
    ///
    /// [`WormholesError::Unknown`], [`WormholesError::Storage`] or
    /// [`WormholesError::Closed`].
    pub async fn arrived(
        &self,
        name: &WormholeName,
        after: Option<u64>,
        limit: usize,
    ) -> Result<Vec<WormholeArrived>, WormholesError> {
        self.actor
            .call_on(name, move |actor, name| actor.arrived(name, after, limit))
            .await
    }

    /// What arrived was handled, up to and with the message `through`; it is forgotten. With the
    /// last of it goes a wormhole that was ended here.
    ///
    /// # Errors
    ///
    /// As for [`Self::arrived`].
    pub async fn handled(&self, name: &WormholeName, through: u64) -> Result<(), WormholesError> {
        self.actor
            .call_on(name, move |actor, name| actor.handled(name, through))
            .await
    }

    /// Records that the user has been notified of `count` lost messages, and subtracts them from
    /// [`WormholeInfo::missed`].
    ///
    /// # Errors
    ///
    /// As for [`Self::arrived`].
    pub async fn missed_told(&self, name: &WormholeName, count: u64) -> Result<(), WormholesError> {
        self.actor
            .call_on(name, move |actor, name| actor.missed_told(name, count))
            .await
    }

    /// Has every message of a wormhole handled, one at a time and in order. A message is
    /// forgotten once its handler has succeeded; one whose handler fails is tried again, later
    /// and later, and those behind it wait.
    ///
    /// Must be called inside a tokio runtime: the handler runs there.
    pub fn on_message<H>(&self, name: &WormholeName, handler: H) -> Subscription
    where
        H: Fn(WormholeArrived) -> BoxFuture<Result<(), HandlerError>> + Send + Sync + 'static,
    {
        let (wormholes, name) = (self.clone(), name.clone());
        let task = tokio::spawn(async move { wormholes.handle_all(&name, handler).await });
        let task = task.abort_handle();
        Subscription::new(move || task.abort())
    }

    async fn handle_all<H>(&self, name: &WormholeName, handler: H)
    where
        H: Fn(WormholeArrived) -> BoxFuture<Result<(), HandlerError>> + Send + Sync + 'static,
    {
        let mut events = self.subscribe();
        let mut failures = 0;
        loop {
            match self.arrived(name, None, HANDLED_AT_ONCE_MAX).await {
                Ok(arrived) if arrived.is_empty() => {
                    if events.next().await.is_none() {
                        return;
                    }
                    continue;
                }
                Ok(arrived) => {
                    let (mut done, mut failed) = (None, false);
                    for message in arrived {
                        let number = message.number;
                        if handler(message).await.is_err() {
                            failed = true;
                            break;
                        }
                        done = Some(number);
                    }
                    if let Some(done) = done {
                        failed |= self.handled(name, done).await.is_err();
                    }
                    if !failed {
                        failures = 0;
                        continue;
                    }
                }
                Err(WormholesError::Storage(_)) => {}
                Err(_) => return,
            }
            let delay_ms = doubled_ms(HANDLER_BACKOFF_FIRST_MS, failures, HANDLER_BACKOFF_MAX_MS);
            sleep(Duration::from_millis(delay_ms)).await;
            failures = failures.saturating_add(1);
        }
    }

    /// Ends one on both sides, behind everything that was sent. It stays in the list until the
    /// other side knows, for 30 days at most, and until what had arrived before was handled.
    ///
    /// # Errors
    ///
    /// [`WormholesError::Unknown`], [`WormholesError::Ended`], [`WormholesError::Stopped`],
    /// [`WormholesError::Storage`] or [`WormholesError::Closed`].
    pub async fn end(&self, name: &WormholeName) -> Result<(), WormholesError> {
        self.actor.call_on(name, Actor::end).await
    }

    /// Deletes a wormhole without notifying the peer. Its seed and its queued and received messages
    /// are gone on return, or as soon as this device has left the mailbox.
    ///
    /// # Errors
    ///
    /// [`WormholesError::Unknown`], [`WormholesError::Storage`] or
    /// [`WormholesError::Closed`].
    pub async fn forget(&self, name: &WormholeName) -> Result<(), WormholesError> {
        self.actor.call_on(name, Actor::forget).await
    }

    /// Takes one off the list that ended by itself, with what had arrived.
    ///
    /// # Errors
    ///
    /// [`WormholesError::Unknown`], [`WormholesError::NotEnded`] or
    /// [`WormholesError::Closed`].
    pub async fn dismiss(&self, name: &WormholeName) -> Result<(), WormholesError> {
        self.actor.call_on(name, Actor::dismiss).await
    }

    /// Tries one again that has stopped.
    ///
    /// # Errors
    ///
    /// [`WormholesError::Unknown`], [`WormholesError::NotMade`],
    /// [`WormholesError::Storage`] or [`WormholesError::Closed`].
    pub async fn try_again(&self, name: &WormholeName) -> Result<(), WormholesError> {
        self.actor.call_on(name, Actor::try_again).await
    }

    /// The relay is reached under another address from now on.
    ///
    /// # Errors
    ///
    /// [`WormholesError::Unknown`], [`WormholesError::Storage`] or
    /// [`WormholesError::Closed`].
    pub async fn move_to(
        &self,
        name: &WormholeName,
        relay: RelayUrl,
    ) -> Result<(), WormholesError> {
        self.actor
            .call_on(name, move |actor, name| actor.move_to(name, relay))
            .await
    }
}

redacted_debug!(Wormholes);
