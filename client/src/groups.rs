//! The groups of a profile, each with its engine, its file transfers and some cached state.
//!
//! The engine implements delivery, pairing and membership. Each submodule adapts one of the
//! engine's topics to the client's API.

mod access;
mod albums;
pub(crate) mod auto_save;
mod conversation;
mod deletion;
mod device_info;
mod events;
pub(crate) mod files;
mod from_phones;
mod hosting;
pub(crate) mod invitation;
mod issues;
mod joining;
mod membership;
mod opening;
mod pairing;
mod preferences;
mod protection;
mod receiving;
mod rejoin;
mod relay_state;
pub(crate) mod relays;
mod search;
#[cfg(test)]
pub(crate) mod tests;
mod view;

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::sync::{Arc, Mutex, MutexGuard, Weak};

use sealpost_engine::core::diagnosis::ClockWitnesses;
use sealpost_engine::core::message::AppMessageId;
use sealpost_engine::core::namespace::Namespace;
use sealpost_engine::discovery::Finder;
use sealpost_engine::group::{Engine, OpenError};
use sealpost_engine::transfer::Transfers;
use sealpost_protocol::address::RelayAddress;
use sealpost_protocol::control_message::DeviceInfo;
use sealpost_protocol::invitation::extract_link;
use sealpost_protocol::key::{MemberId, NoiseSecret};

use self::device_info::Published;
use self::issues::IssueState;
use self::view::StoreSummary;
use crate::context::Context;
use crate::error::{Error, ErrorCode};
use crate::profile::settings::GROUPS_ON_RELAY_HERE;
use crate::runtime::lock;
use crate::view::{
    DeviceProtection, DroppedAdmissionView, HistoryTransfer, PairingClosed, StaleRequestView,
    StatusReason,
};

pub(crate) use self::access::Grant;
pub(crate) use self::conversation::message_at;
pub(crate) use self::files::{absolute, count_file_messages};
pub(crate) use self::hosting::OwnRelay;
pub(crate) use self::pairing::DrawnCode;
pub(crate) use self::relay_state::check_relay;

/// The number of leading key bytes in a fingerprint that users compare.
const SHORT_KEY_BYTES: usize = 8;

pub(crate) struct Groups {
    context: Arc<Context>,
    this: Weak<Self>,
    state: Mutex<State>,
    /// Held during [`Self::save_ends`], so that a concurrent call also waits for the write.
    saving_ends: tokio::sync::Mutex<()>,
    /// Held while cached counts are reloaded or a read position is published, so that a concurrent
    /// task never sees or stores outdated counts.
    counting: tokio::sync::Mutex<()>,
}

#[derive(Default)]
struct State {
    /// The open groups, keyed by id. Ids sort in the order of creation.
    open: BTreeMap<String, Group>,
    /// The groups that couldn't be opened, and why.
    unopened: BTreeMap<Namespace, OpenError>,
    /// The reasons why this device's memberships ended, by group, until [`Groups::save_ends`]
    /// writes them to the profile. `None` removes a stored reason.
    unsaved_ends: BTreeMap<String, Option<StatusReason>>,
    /// Recently joined groups, whose duplicates from a restored backup still have to be deleted.
    newly_joined: Vec<String>,
    /// The embedded relay's keys and its owner's access token, cached from the key store.
    owner: Option<(Grant, Arc<NoiseSecret>)>,
    /// The times at which recent messages were written on paired phones, by the phones' clocks.
    written_on_phones: VecDeque<(AppMessageId, u64)>,
}

struct Group {
    engine: Engine,
    transfers: Transfers,
    state: GroupState,
}

impl Group {
    /// Stops the transfers and the engine. All of the group's state is on disk when this returns.
    async fn close(&self) {
        self.transfers.close().await;
        self.engine.flush_receipts().await;
        self.engine.close().await;
    }
}

/// The client's in-memory state for an open group, much of it cached for building views.
#[derive(Default)]
struct GroupState {
    /// The task that searches for the relay while it is unreachable, and whether it uses mDNS.
    finder: Option<(Finder, bool)>,
    /// The host at which the relay was rediscovered, kept until the user dismisses the notice.
    found_again: Option<String>,
    /// The reason why the group last stopped accepting join requests.
    pairing_closed: Option<PairingClosed>,
    /// The reason for the latest change of this device's membership status.
    status_reason: Option<StatusReason>,
    hosted: hosting::Hosted,
    /// The current invitation's QR code, cached so that it is rendered only once.
    drawn_code: Option<DrawnCode>,
    /// The latest join request that was made with an already used or closed invitation.
    stale_request: Option<StaleRequestView>,
    /// The latest device that this one admitted but that didn't end up as a member.
    dropped_admission: Option<DroppedAdmissionView>,
    /// Estimates the error of this computer's clock from the timestamps of received messages.
    clock: ClockWitnesses,
    /// Whether the latest view warned that this computer's clock is wrong.
    shows_clock_warning: bool,
    /// Whether `draft` and `device_infos` have been loaded from the store.
    has_details: bool,
    draft: String,
    /// The unread counts, the newest message and other values cached from the group's store.
    summary: StoreSummary,
    /// Whether `summary` is up to date. If not, building the next view reloads it.
    summary_is_current: bool,
    issues: IssueState,
    /// For each member, who added it and when, and the time of its latest message.
    members: BTreeMap<MemberId, KnownMember>,
    /// Whether `members` is up to date. If not, building the next view reloads it.
    members_are_current: bool,
    device_infos: BTreeMap<MemberId, DeviceInfo>,
    /// The device info that this process last sent, kept to avoid sending it again unchanged.
    published: Option<Published>,
    /// The position of the first message that was stored since the view was last built.
    stored_from: Option<u64>,
    /// The engine handle for the message handler. The engine owns the handler, which therefore
    /// holds only a weak reference to this, to avoid a reference cycle.
    receiver: Option<Arc<Engine>>,
    /// Whether messages and files are fetched even if there is nothing to send.
    is_receiving: bool,
    /// The features that each member has announced.
    features: BTreeMap<MemberId, u64>,
    /// Whether each other member has forward secrecy with this device.
    protection: Vec<DeviceProtection>,
    /// Incremented whenever the membership history may have changed, so that the UI can reload it.
    history_revision: u32,
    /// The transfer of chat history to a new member that this device is sending or receiving.
    history_transfer: Option<HistoryTransfer>,
    /// Wakes the task that cleans up transfers after a message is deleted or a member is removed.
    transfer_cleanup: Option<tokio::sync::watch::Sender<()>>,
    /// Whether incoming files are downloaded automatically regardless of their size.
    fetches_all_files: bool,
    /// Whether notifications are suppressed for this group.
    is_muted: bool,
    /// Wakes the task that checks for new files to download. It is set once the group is receiving.
    transfer_refresh: Option<tokio::sync::watch::Sender<()>>,
    auto_save: auto_save::Progress,
    /// When this device finished reading its inbox, or `None` while it is offline or catching up.
    caught_up_at_ms: Option<u64>,
}

impl GroupState {
    fn has_announced(&self, member: &MemberId, feature: u64) -> bool {
        self.features
            .get(member)
            .is_some_and(|features| features & feature != 0)
    }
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
            context,
            this: this.clone(),
            state: Mutex::default(),
            saving_ends: tokio::sync::Mutex::default(),
            counting: tokio::sync::Mutex::default(),
        })
    }

    pub(crate) fn engine(&self, group: &str) -> Result<Engine, Error> {
        let engine = self
            .state()
            .open
            .get(group)
            .map(|group| group.engine.clone());
        engine.ok_or_else(|| ErrorCode::GroupUnknown.into())
    }

    pub(crate) fn engines(&self) -> Vec<(String, Engine)> {
        let state = self.state();
        let groups = state.open.iter();
        groups
            .map(|(id, group)| (id.clone(), group.engine.clone()))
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
        self.move_engine(&self.engine(group)?, relay).await?;
        self.context.changed();
        GROUPS_ON_RELAY_HERE.update(&profile, |groups| match is_embedded {
            true => groups.insert(group.to_owned()),
            false => groups.remove(group),
        })?;
        Ok(())
    }

    /// Calls `access` with the group's state. Returns `None` if the group isn't open.
    fn with<T>(&self, group: &str, access: impl FnOnce(&mut GroupState) -> T) -> Option<T> {
        self.state()
            .open
            .get_mut(group)
            .map(|group| access(&mut group.state))
    }

    /// Sets a flag in an open group's state. Returns `true` if the flag wasn't already set.
    fn set_flag(&self, group: &str, flag: fn(&mut GroupState) -> &mut bool) -> bool {
        self.with(group, |group| std::mem::replace(flag(group), true)) == Some(false)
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
