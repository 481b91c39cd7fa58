//! The builder that opens a group.

use std::sync::Arc;
use std::time::Duration;

use super::Engine;
use crate::core::group::sessions::catch_up::Receiving;
use crate::group::actor::{self, Choices};
use crate::group::{OpenError, OpenOptions};

/// Keeps the deadline of closing within what an `Instant` can hold.
const CLOSE_TIMEOUT_MAX: Duration = Duration::from_secs(3600);

/// Configures and opens an [`Engine`]. [`Engine::open`] describes the defaults.
#[must_use = "a builder does nothing until `open` is called"]
pub struct EngineBuilder {
    options: OpenOptions,
    choices: Choices,
    on_upgrade: Option<Box<dyn Fn(u8) + Send + Sync>>,
}

redacted_debug!(EngineBuilder(..));

impl EngineBuilder {
    /// Postpones receiving until there is something to send, or until a call to
    /// [`Engine::wait_for_inbox`] or [`Engine::keep_receiving`]. A handler is still required.
    ///
    /// This suits a short-lived program that may only read the history. Pairing needs
    /// [`Engine::keep_receiving`].
    pub const fn receive_on_demand(mut self) -> Self {
        self.choices.receiving = Receiving::OnDemand;
        self
    }

    /// Lets the engine send while it has no handler, for a program that never receives.
    ///
    /// Such an engine doesn't read its inbox, so it never learns of a change of members or prekeys.
    /// **It goes on sending to a member that another has removed**, a new member gets nothing, and
    /// one prekey opens all that it sends. Once it has a handler, it reads before it sends again.
    pub const fn send_without_handler(mut self) -> Self {
        self.choices.sends_without_handler = true;
        self
    }

    /// Sets how long [`Engine::close`] may wait for the relays to store unconfirmed copies. The
    /// default is one second, and a timeout above one hour counts as one hour.
    ///
    /// Closing ends as soon as the relays have answered, so a longer timeout delays it only on a slow
    /// or silent connection. Copies that were not stored in time are pushed after the next start.
    pub fn close_timeout(mut self, timeout: Duration) -> Self {
        self.choices.close_timeout = timeout.min(CLOSE_TIMEOUT_MAX);
        self
    }

    /// Sets a function that is told the progress, in percent, while [`Self::open`] upgrades a database
    /// from an earlier release. The upgrade is over when `open` returns, which may be before 100.
    ///
    /// It runs on the group's thread, and isn't called for a database that is new or up to date.
    pub fn on_upgrade(mut self, report: impl Fn(u8) + Send + Sync + 'static) -> Self {
        self.on_upgrade = Some(Box::new(report));
        self
    }

    /// Opens the group, creating its keys and database on first use. Connections to relays are made
    /// in the background.
    ///
    /// Must be called inside a tokio runtime: the sessions and handlers run there.
    ///
    /// # Errors
    ///
    /// Any [`OpenError`].
    pub async fn open(self) -> Result<Engine, OpenError> {
        let clock = Arc::clone(&self.options.clock);
        let on_upgrade = self.on_upgrade.unwrap_or_else(|| Box::new(drop));
        let actor = Arc::new(actor::start(self.options, self.choices, on_upgrade).await?);
        Ok(Engine { actor, clock })
    }
}

impl Engine {
    /// Opens a group, creating its keys and database on first use. The engine works as in the app:
    ///
    /// - It encrypts each message to a prekey that its recipient replaces and erases. Members
    ///   without prekeys get ordinary envelopes; see [`Self::protection`].
    /// - It uses every relay in [`Self::relays`], and keeps each copy until its recipient confirms
    ///   it. [`Self::close`] takes up to a second to put unconfirmed copies on all connected relays.
    /// - It receives as soon as [`Self::on_message`] has registered a handler.
    /// - It reads its inbox before it sends, to learn of removed members. Without a handler,
    ///   messages therefore stay in the outbox.
    ///
    /// # Errors
    ///
    /// As [`EngineBuilder::open`].
    pub async fn open(options: OpenOptions) -> Result<Self, OpenError> {
        Self::builder(options).open().await
    }

    /// Returns a builder for changing the defaults of [`Self::open`].
    pub fn builder(options: OpenOptions) -> EngineBuilder {
        EngineBuilder {
            options,
            choices: Choices::default(),
            on_upgrade: None,
        }
    }
}
