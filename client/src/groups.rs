//! The groups of a profile.
//!
//! The engine implements delivery, pairing and membership. [`Groups`] opens, joins and closes
//! groups, and passes each engine's events to the parts of its [`Group`], which adapt one topic each
//! to the client's API.

mod access;
mod albums;
pub(crate) mod auto_save;
mod clipboard_senders;
mod conversation;
mod copies;
mod deletion;
mod device_info;
mod directory;
mod events;
pub(crate) mod files;
mod from_phones;
mod hosting;
pub(crate) mod invitation;
mod issues;
mod joining;
mod membership;
mod names;
mod new_keys;
mod opening;
mod pairing;
mod preferences;
mod presence;
mod receiving;
mod rejoin;
mod relay_state;
pub(crate) mod relays;
mod scope;
mod search;
#[cfg(test)]
pub(crate) mod tests;
mod view;

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::sync::{Arc, Mutex, MutexGuard, Weak};

use sealpost_engine::core::namespace::Namespace;
use sealpost_engine::discovery::Finder;
use sealpost_engine::doctor::ClockWitnesses;
use sealpost_engine::group::{AppMessageId, Engine, OpenError};
use sealpost_engine::profile::Profile;
use sealpost_protocol::address::RelayAddress;
use sealpost_protocol::invitation::extract_link;
use sealpost_protocol::key::MemberId;
use tokio::sync::watch;

pub(crate) use self::access::Grant;
use self::access::RelayAccess;
use self::auto_save::AutoSaver;
use self::clipboard_senders::ClipboardSenders;
use self::conversation::Conversation;
pub(crate) use self::conversation::{check_may_write, message_at};
use self::copies::Copies;
use self::device_info::Devices;
pub(crate) use self::device_info::ListedPhone;
pub(crate) use self::directory::Directory;
use self::files::Files;
pub(crate) use self::files::{absolute, count_file_messages, into_folder};
pub(crate) use self::hosting::OwnRelay;
use self::issues::Issues;
use self::names::Names;
pub(crate) use self::pairing::DrawnCode;
use self::pairing::Invitations;
use self::preferences::GroupPreferences;
use self::presence::Presence;
pub(crate) use self::presence::{Holdings, LocalRelay, WaitingHere};
pub(crate) use self::relay_state::check_relay;
use self::scope::Scope;
use crate::context::Context;
use crate::error::{Error, ErrorCode};
use crate::profile::settings::GROUPS_ON_RELAY_HERE;
use crate::runtime::lock;
use crate::view::{HistoryTransfer, StatusReason};

/// The number of leading key bytes in a fingerprint that users compare.
const SHORT_KEY_BYTES: usize = 8;

pub(crate) struct Groups {
    context: Arc<Context>,
    pub(crate) access: RelayAccess,
    names: Names,
    this: Weak<Self>,
    state: Mutex<State>,
    /// Held during [`Self::save_ends`], so that a concurrent call also waits for the write.
    pub(crate) saving_ends: tokio::sync::Mutex<()>,
    /// Held while cached counts are reloaded or a read position is published, so that a concurrent
    /// task never sees or stores outdated counts.
    counting: tokio::sync::Mutex<()>,
}

#[derive(Default)]
struct State {
    /// The open groups, keyed by id. Ids sort in the order of creation.
    open: BTreeMap<String, Arc<Group>>,
    /// The groups that couldn't be opened, and why.
    unopened: BTreeMap<Namespace, OpenError>,
    /// The reasons why this device's memberships ended, by group, until [`Groups::save_ends`]
    /// writes them to the profile. `None` removes a stored reason.
    unsaved_ends: BTreeMap<String, Option<StatusReason>>,
    /// Recently joined groups, whose duplicates from a restored backup still have to be deleted.
    newly_joined: Vec<String>,
    /// The times at which recent messages were written on paired phones, by the phones' clocks.
    written_on_phones: VecDeque<(AppMessageId, u64)>,
}

/// An open group. Each part owns its state, and uses only the parts that are declared before it.
pub(crate) struct Group {
    scope: Arc<Scope>,
    pub(crate) files: Arc<Files>,
    pub(crate) auto_save: Arc<AutoSaver>,
    pub(crate) copies: Arc<Copies>,
    pub(crate) conversation: Conversation,
    pub(crate) invitations: Invitations,
    pub(crate) issues: Arc<Issues>,
    pub(crate) devices: Devices,
    pub(crate) presence: Presence,
    pub(crate) preferences: GroupPreferences,
    pub(crate) clipboard: ClipboardSenders,
    state: Mutex<GroupState>,
}

impl Group {
    fn new(scope: Arc<Scope>, profile: &Profile, state: GroupState) -> Self {
        let saves_due = watch::Sender::new(());
        let files = Files::open(Arc::clone(&scope), profile, saves_due.clone());
        Self {
            auto_save: AutoSaver::new(Arc::clone(&scope), Arc::clone(&files), saves_due),
            copies: Copies::new(Arc::clone(&scope), Arc::clone(&files)),
            conversation: Conversation::new(Arc::clone(&scope), Arc::clone(&files)),
            invitations: Invitations::new(Arc::clone(&scope), Arc::clone(&files)),
            issues: Arc::new(Issues::new(Arc::clone(&scope))),
            devices: Devices::new(Arc::clone(&scope)),
            presence: Presence::new(Arc::clone(&scope), Arc::clone(&files)),
            preferences: GroupPreferences::new(Arc::clone(&scope), profile),
            clipboard: ClipboardSenders::new(Arc::clone(&scope)),
            state: Mutex::new(state),
            files,
            scope,
        }
    }

    fn state(&self) -> MutexGuard<'_, GroupState> {
        lock(&self.state)
    }

    /// Stops the transfers and the engine. All of the group's state is on disk when this returns.
    async fn close(&self) {
        self.files.transfers().close().await;
        self.scope.engine.flush_receipts().await;
        self.scope.engine.close().await;
    }
}

/// The state of an open group's relay connection and membership, much of it cached for its view.
#[derive(Default)]
struct GroupState {
    /// The task that searches for the relay while it is unreachable, and whether it uses mDNS.
    finder: Option<(Finder, bool)>,
    /// The host at which the relay was rediscovered, kept until the user dismisses the notice.
    found_again: Option<String>,
    /// The reason for the latest change of this device's membership status.
    status_reason: Option<StatusReason>,
    hosted: hosting::Hosted,
    /// Estimates the error of this computer's clock from the timestamps of received messages.
    clock: ClockWitnesses,
    /// Whether the latest view warned that this computer's clock is wrong.
    shows_clock_warning: bool,
    /// Whether the draft and the device infos have been loaded from the store.
    has_details: bool,
    /// For each member, who added it and when, and the time of its latest message.
    members: BTreeMap<MemberId, KnownMember>,
    /// Whether `members` is up to date. If not, building the next view reloads it.
    members_are_current: bool,
    /// The position of the first message that was stored since the view was last built.
    stored_from: Option<u64>,
    /// The engine handle for the message handler. The engine owns the handler, which therefore
    /// holds only a weak reference to this, to avoid a reference cycle.
    receiver: Option<Arc<Engine>>,
    /// Whether messages and files are fetched even if there is nothing to send.
    is_receiving: bool,
    /// Incremented whenever the membership history may have changed, so that the UI can reload it.
    history_revision: u32,
    /// The transfer of chat history to a new member that this device is sending or receiving.
    history_transfer: Option<HistoryTransfer>,
    /// When this device finished reading its inbox, or `None` while it is offline or catching up.
    caught_up_at_ms: Option<u64>,
}

/// A member's details for the members panel, derived from the membership and message histories.
#[derive(Clone, Default)]
struct KnownMember {
    added_by: Option<String>,
    added_at_ms: Option<u64>,
    last_message_at_ms: Option<u64>,
}

impl Groups {
    pub(crate) fn new(context: Arc<Context>) -> Arc<Self> {
        Arc::new_cyclic(|this| Self {
            access: RelayAccess::new(Arc::clone(&context)),
            context,
            names: Names::default(),
            this: this.clone(),
            state: Mutex::default(),
            saving_ends: tokio::sync::Mutex::default(),
            counting: tokio::sync::Mutex::default(),
        })
    }

    /// Returns an open group, or fails with `group-unknown`.
    pub(crate) fn get(&self, group: &str) -> Result<Arc<Group>, Error> {
        let found = self.state().open.get(group).cloned();
        found.ok_or_else(|| ErrorCode::GroupUnknown.into())
    }

    pub(crate) fn all(&self) -> Vec<Arc<Group>> {
        self.state().open.values().cloned().collect()
    }

    pub(crate) fn engine(&self, group: &str) -> Result<Engine, Error> {
        Ok(self.get(group)?.scope.engine.clone())
    }

    pub(crate) fn engines(&self) -> Vec<(String, Engine)> {
        let state = self.state();
        let groups = state.open.iter();
        groups
            .map(|(id, group)| (id.clone(), group.scope.engine.clone()))
            .collect()
    }

    pub(crate) fn ids(&self) -> BTreeSet<String> {
        self.state().open.keys().cloned().collect()
    }

    /// Switches a group to another relay on this device only.
    pub(crate) async fn set_relay(
        &self,
        group: &str,
        relay: RelayAddress,
        is_embedded: bool,
    ) -> Result<(), Error> {
        let (profile, _) = self.context.opened()?;
        self.access.move_engine(&self.engine(group)?, relay).await?;
        self.context.changed();
        GROUPS_ON_RELAY_HERE.update(&profile, |groups| match is_embedded {
            true => groups.insert(group.to_owned()),
            false => groups.remove(group),
        })?;
        Ok(())
    }

    /// Takes a group off the list of open groups. The caller closes it.
    fn remove(&self, group: &str) -> Option<Arc<Group>> {
        let removed = self.state().open.remove(group);
        removed.inspect(|group| group.scope.mark_closed())
    }

    /// Calls `access` with the group, if it is open.
    fn visit(&self, group: &str, access: impl FnOnce(&Group)) {
        if let Ok(group) = self.get(group) {
            access(&group);
        }
    }

    /// Calls `access` with the group's state. Returns `None` if the group isn't open.
    fn with<T>(&self, group: &str, access: impl FnOnce(&mut GroupState) -> T) -> Option<T> {
        Some(access(&mut self.get(group).ok()?.state()))
    }

    fn state(&self) -> MutexGuard<'_, State> {
        lock(&self.state)
    }
}

/// Parses a relay address, ignoring any text that was pasted around it.
///
/// # Errors
///
/// Returns `relay-address-invalid` if the text contains no valid address.
pub fn read_address(text: &str) -> Result<RelayAddress, Error> {
    Ok(RelayAddress::parse(extract_link(text))?)
}

/// Formats the first bytes of a key as groups of four hexadecimal digits.
pub(crate) fn fingerprint(key: &[u8]) -> String {
    let pairs = key.chunks(2).take(SHORT_KEY_BYTES / 2);
    pairs.map(hex::encode).collect::<Vec<_>>().join(" ")
}
