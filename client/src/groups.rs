//! The groups of a profile: one engine each, and what the client remembers beside it.
//!
//! The rules of delivery, pairing and membership are the engine's. The modules below translate
//! between them and the API, one topic each.

mod access;
mod albums;
mod auto_save;
mod conversation;
mod deletion;
mod device_info;
mod events;
mod files;
mod forwarding;
mod from_phones;
mod issues;
mod joining;
mod membership;
mod messages;
mod opening;
mod pairing;
mod preferences;
mod receiving;
mod rejoin;
mod relay_state;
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
use sealpost_protocol::key::MemberId;

use self::device_info::Published;
use self::issues::IssueState;
use self::view::Counted;
use crate::context::{Context, lock};
use crate::error::{Error, ErrorCode};
use crate::settings::GROUPS_ON_RELAY_HERE;
use crate::view::{
    DroppedAdmissionView, HistoryTransfer, PairingClosed, StaleRequestView, StatusReason,
};

pub(crate) use self::access::Grant;
pub(crate) use self::files::count_file_messages;
pub(crate) use self::messages::message_at;
pub(crate) use self::pairing::DrawnCode;
pub(crate) use self::relay_state::check_relay;

/// How many bytes of a key are shown for comparing by eye.
const SHORT_KEY_BYTES: usize = 8;

pub(crate) struct Groups {
    context: Arc<Context>,
    this: Weak<Self>,
    state: Mutex<State>,
    /// Held while group ends are written, so that nobody goes on before they are on disk.
    saving_ends: tokio::sync::Mutex<()>,
    /// Held while counts are read, so that nobody shows those from before, and while a read mark is
    /// published.
    counting: tokio::sync::Mutex<()>,
}

#[derive(Default)]
struct State {
    /// By namespace, which sorts in the order of creation.
    open: BTreeMap<String, Group>,
    /// The groups that couldn't be opened, and why.
    unopened: BTreeMap<Namespace, OpenError>,
    /// How groups ended, or that they go on, as far as that isn't on disk yet.
    unsaved_ends: BTreeMap<String, Option<StatusReason>>,
    /// Groups that were joined and whose restored copies are yet to be deleted.
    newly_joined: Vec<String>,
    /// The embedded relay's key and its owner's token, once they were read.
    owner: Option<Grant>,
    /// When the latest messages from this device's phones were written, by the phones' clocks.
    written_on_phones: VecDeque<(AppMessageId, u64)>,
}

struct Group {
    engine: Engine,
    transfers: Transfers,
    state: GroupState,
}

impl Group {
    /// Stops the group; all that it holds is on disk then.
    async fn close(&self) {
        self.transfers.close().await;
        self.engine.flush_receipts().await;
        self.engine.close().await;
    }
}

/// What the client remembers of an open group, beside its engine.
#[derive(Default)]
struct GroupState {
    /// Looks for its relay while that is silent, and whether it does so on the local network.
    finder: Option<(Finder, bool)>,
    /// Where its relay was found again, until the person has read that.
    found_again: Option<String>,
    /// Why the last pairing window closed.
    pairing_closed: Option<PairingClosed>,
    /// What last changed this device's place in the group.
    status_reason: Option<StatusReason>,
    /// The picture of the open window's code, which is drawn once.
    drawn_code: Option<DrawnCode>,
    /// The device that last asked with a code that is used up.
    stale_request: Option<StaleRequestView>,
    /// The device whose admission by this one came to nothing last.
    dropped_admission: Option<DroppedAdmissionView>,
    /// What the times in received messages say of this computer's clock.
    clock: ClockWitnesses,
    /// Whether the window was last told that it is off.
    clock_shown_off: bool,
    /// Whether the draft and the device infos have been read.
    has_details: bool,
    /// What was typed and not sent.
    draft: String,
    /// What was counted in its store.
    counted: Counted,
    /// Whether nothing has happened since it was counted.
    counted_is_current: bool,
    /// What is known of the delivery issues.
    issues: IssueState,
    /// What the members panel says of each member beside its name.
    members: BTreeMap<MemberId, KnownMember>,
    /// Whether that was asked for since the members changed.
    members_known: bool,
    /// The latest device info of each member.
    device_infos: BTreeMap<MemberId, DeviceInfo>,
    /// The device info that this device last sent in this run.
    published: Option<Published>,
    /// The first message that was stored since the view was last built.
    stored_from: Option<u64>,
    /// The message handler has a weak reference to this, because a strong one would keep the
    /// engine from being dropped.
    receiver: Option<Arc<Engine>>,
    /// Whether messages and files are fetched even if there is nothing to send.
    is_receiving: bool,
    /// The features that each member has announced.
    features: BTreeMap<MemberId, u64>,
    /// Counts the reports after which the member history may have a new line.
    history_revision: u32,
    /// The earlier messages that are on their way from or to this device.
    history_transfer: Option<HistoryTransfer>,
    /// Makes the transfers clean up after deleted messages and removed members.
    transfer_cleanup: Option<tokio::sync::watch::Sender<()>>,
    /// Whether files are fetched whatever their size.
    fetches_all_files: bool,
    /// Whether its messages raise no notification.
    is_muted: bool,
    /// Makes the transfers look for new offers. Set while the group is receiving.
    transfer_refresh: Option<tokio::sync::watch::Sender<()>>,
    auto_save: auto_save::Progress,
    /// Since when nothing has been waiting on the relay; `None` while offline or catching up.
    caught_up_at_ms: Option<u64>,
}

impl GroupState {
    fn has_announced(&self, member: &MemberId, feature: u64) -> bool {
        self.features
            .get(member)
            .is_some_and(|features| features & feature != 0)
    }
}

/// What is known of a member beside its name.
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

    /// The engine of an open group.
    pub(crate) fn engine(&self, group: &str) -> Result<Engine, Error> {
        let engine = self
            .state()
            .open
            .get(group)
            .map(|group| group.engine.clone());
        engine.ok_or_else(|| ErrorCode::GroupUnknown.into())
    }

    /// The ids and engines of all open groups.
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

    /// Takes this device's part of a group to another relay.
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

    /// Reads or changes what is remembered of a group, if it is open.
    fn with<T>(&self, group: &str, access: impl FnOnce(&mut GroupState) -> T) -> Option<T> {
        self.state()
            .open
            .get_mut(group)
            .map(|group| access(&mut group.state))
    }

    /// Sets a flag of an open group, and returns whether it was clear.
    fn set_flag(&self, group: &str, flag: fn(&mut GroupState) -> &mut bool) -> bool {
        self.with(group, |group| std::mem::replace(flag(group), true)) == Some(false)
    }

    fn state(&self) -> MutexGuard<'_, State> {
        lock(&self.state)
    }
}

/// Reads a relay address, also from the text around it.
///
/// # Errors
///
/// `relay-address-invalid`.
pub fn read_address(text: &str) -> Result<RelayAddress, Error> {
    Ok(RelayAddress::parse(extract_link(text))?)
}

/// The beginning of a key in groups of four hexadecimal digits.
pub(crate) fn fingerprint(key: &[u8]) -> String {
    let pairs = key.chunks(2).take(SHORT_KEY_BYTES / 2);
    pairs.map(hex::encode).collect::<Vec<_>>().join(" ")
}
