//! The arguments and results of the API, and the state that subscribers see.
//!
//! These are plain data types, without logic or user-facing text. `make bindings` generates the
//! TypeScript types in `ui/src/bindings` from them, omitting fields that the window doesn't use.
//!
//! Invariants:
//! - All JSON names are camelCase, and every number fits in a JavaScript `number`.
//! - [`AppView`] holds all state except the messages, so a subscriber that has missed events only
//!   needs the latest view.
//! - No type derives `Debug` if it can hold a name, a text, an address or a link.

mod access;
mod addressing;
mod arguments;
mod backup;
mod code_files;
mod codes;
mod conversation;
mod device_states;
mod diagnosis;
pub(crate) mod event;
mod files;
mod history;
mod index;
mod links;
mod messages;
mod network;
mod phone_settings;
mod phones;
mod protection;
mod reach;
mod relay_test;
mod relays;
mod settings;
mod storage;
pub(crate) mod timeline;
mod wormholes;

pub use access::*;
pub use addressing::*;
pub use arguments::*;
pub use backup::*;
pub use code_files::*;
pub use codes::*;
pub use conversation::*;
pub use device_states::*;
pub use diagnosis::*;
pub use files::*;
pub use history::*;
pub(crate) use index::*;
pub use links::*;
pub use messages::*;
pub use network::*;
pub use phone_settings::*;
pub use phones::*;
pub use protection::*;
pub use reach::*;
pub use relay_test::*;
pub use relays::*;
use serde::{Deserialize, Serialize};
pub use settings::*;
pub use storage::*;
use ts_rs::TS;
pub use wormholes::*;

use crate::error::Error;
pub use crate::error::KeychainTrouble;

/// The name of the event that carries an [`AppView`].
pub const VIEW_EVENT: &str = "view";

/// The name of the event that carries a [`MessagesChanged`].
pub const MESSAGES_EVENT: &str = "messages";

/// The name of the event that carries a [`RelayTestView`].
pub const RELAY_TEST_EVENT: &str = "relay-test";

/// The name of the event that asks the page of a hidden window for its state.
pub const SUSPEND_EVENT: &str = "suspend";

/// The name of the event that carries a [`FileDrag`].
pub const FILE_DRAG_EVENT: &str = "file-drag";

/// The name of the event that carries the position of dragged files, as fractions of the page's size.
pub const DRAG_POSITION_EVENT: &str = "drag-position";

/// What happens to files that are dragged over the window.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub enum FileDrag {
    /// They entered it.
    Entered,
    /// They left it, or the drag was cancelled.
    Left,
    /// They were dropped. Their paths stay in the client.
    Dropped,
}

/// The whole state of the window, but for the messages.
#[derive(Clone, PartialEq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub struct AppView {
    /// Which screen there is.
    pub screen: Screen,
    /// What is wrong with the keychain, on the screen `keychain`.
    pub keychain: Option<KeychainView>,
    /// Why the app can't go on, on the screen `failed`; elsewhere what went wrong at start.
    pub failure: Option<Error>,
    /// This device's name, empty until one was chosen.
    pub device_name: String,
    /// What to fill into an empty name field.
    pub suggested_device_name: String,
    /// The groups of this profile, in the order of their creation.
    pub groups: Vec<GroupView>,
    /// The relay on this computer.
    pub relay: RelayView,
    /// Relays on the local network.
    pub network: NetworkView,
    /// The phones of this profile.
    pub phones: PhonesView,
    /// The codes that are read out and typed.
    pub codes: CodesView,
    /// What this program is.
    pub versions: VersionsView,
    /// The language of the interface, as in `locales/`.
    pub language: String,
    /// Whether a tray shows the app's icon.
    pub has_tray: bool,
    /// What the person chose about the app itself.
    pub settings: SettingsView,
    /// How many delivery issues there are in all groups.
    pub issue_count: u64,
    /// Where the window is asked to go: by a notification, the tray or a link. The window
    /// goes there once and then says `arrived`.
    pub destination: Option<DestinationView>,
    /// What is done with the data at the moment: a backup, a restore or an export.
    pub data_work: Option<DataWorkView>,
    /// Whether a backup can be restored and messages be read out: also where no group opens.
    pub is_data_open: bool,
    /// The settings for phones, while the app or the daemon has the profile open.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[ts(optional)]
    pub phone_settings: Option<PhoneSettingsView>,
    /// The offers and the progress of files by code, if there are any.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[ts(optional)]
    pub code_details: Option<CodeDetails>,
    /// The choice of `set_keep_once`, once the user has made it.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[ts(optional)]
    pub keep_once: Option<bool>,
    /// The bytes that it could free, while the user should be asked to choose.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[ts(optional)]
    pub keep_once_offer: Option<u64>,
    /// How far the upgrade of a group's database is, while one runs.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[ts(optional)]
    pub upgrade_percent: Option<u8>,
}

/// A place in the window that something outside of it leads to.
#[derive(Clone, PartialEq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub struct DestinationView {
    /// Names it in `arrived`.
    pub id: u32,
    /// The place.
    pub place: Place,
    /// The group, in the places of a group.
    pub group: Option<String>,
    /// The invitation to fill in, in the place `join`.
    pub invitation: Option<String>,
}

/// The places that something outside of the window leads to.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub enum Place {
    /// The messages of a group, with the cursor where one writes.
    Group,
    /// The list of delivery issues.
    Issues,
    /// The pairing code of a group. Without a group, the code that opens the page of paired phones.
    Pair,
    /// The form that joins a group.
    Join,
    /// The relay on this computer.
    Relay,
    /// The preview of sending what is on the clipboard to a group.
    SendClipboard,
    /// The dialog that picks files for a group.
    SendFile,
}

/// The screens of the app.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub enum Screen {
    /// The profile and the keys are being opened.
    Starting,
    /// The keychain can't be used; see [`AppView::keychain`].
    Keychain,
    /// The keys are in a file and its passphrase is wanted.
    Passphrase,
    /// There is no group yet.
    FirstStart,
    /// There are groups.
    Ready,
    /// Nothing can be opened; see [`AppView::failure`].
    Failed,
}

/// What is wrong with the keychain.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub struct KeychainView {
    /// Which of the known troubles it is.
    pub kind: KeychainTrouble,
    /// Whether the profile is still without keys, so that a passphrase file may be chosen.
    pub may_choose_passphrase: bool,
}

/// One group as the window shows it.
#[derive(Clone, Default, PartialEq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub struct GroupView {
    /// The group's id in this app: its namespace.
    pub id: String,
    /// The group's name on this device.
    pub name: String,
    /// Where this device stands in the group.
    pub status: GroupStatus,
    /// What led there last.
    pub status_reason: Option<StatusReason>,
    /// Whether the relay is reached.
    pub connection: ConnectionView,
    /// Why the relay isn't reached.
    pub connection_error: Option<Error>,
    /// Why a private relay doesn't serve this device.
    pub rejection: Option<RelayRejection>,
    /// The recipients for whom the relay hasn't taken a membership change, or rejects copies.
    pub waiting: Vec<WaitingView>,
    /// The address at which this device reaches the relay.
    #[ts(skip)]
    pub relay_address: Option<String>,
    /// The member list's version and hash, while this device is in the group.
    #[ts(skip)]
    pub manifest: Option<ManifestView>,
    /// The relay's host, empty when the group has no relay.
    pub relay_host: String,
    /// Where the relay was found on this network, beside its address; null where it isn't.
    pub relay_found_host: Option<String>,
    /// Where the relay was found again in this run, until the person has read that.
    pub found_again: Option<String>,
    /// Whether the group's relay is the one on this computer.
    pub relay_is_here: bool,
    /// The name of the other member whose app runs the group's relay, if one does.
    pub relay_owner: Option<String>,
    /// This device.
    pub me: MemberView,
    /// The other members.
    pub members: Vec<MemberView>,
    /// The open pairing window.
    pub pairing: Option<PairingView>,
    /// Why the last pairing window closed, until the next one opens.
    pub pairing_closed: Option<PairingClosed>,
    /// The device that last asked with a code that is used up, until the next window opens.
    pub stale_request: Option<StaleRequestView>,
    /// The device whose admission by this one came to nothing last, until the next window
    /// opens.
    pub dropped_admission: Option<DroppedAdmissionView>,
    /// How this device stands with the others: what it can't repair shows here.
    pub cohesion: CohesionView,
    /// The words of an admission that this device asked for.
    pub join: Option<JoinView>,
    /// How many messages were not read yet.
    pub unread: u64,
    /// The position of the newest message, zero when there is none.
    pub last_position: u64,
    /// The newest message.
    pub last_message: Option<LastMessage>,
    /// How long a text may be, in bytes of UTF-8.
    pub max_body_bytes: u32,
    /// The position up to which all was read.
    pub read_position: u64,
    /// How many delivery issues there are.
    pub issue_count: u64,
    /// What was typed and not sent.
    pub draft: String,
    /// By how much this computer's clock is ahead of everybody else's, where it is off by so
    /// much that it matters.
    pub clock_off_ms: Option<i64>,
    /// Whether its files are fetched automatically whatever their size.
    pub fetches_all_files: bool,
    /// Whether its messages raise no notification and leave the tray icon unmarked.
    pub muted: bool,
    /// How long new messages are kept, in seconds; null if they don't disappear.
    pub timer_seconds: Option<u32>,
    /// When its messages were last cleared on this device; zero if they never were.
    pub cleared_at_ms: u64,
    /// Changes whenever `membership_history` may have a new line.
    pub history_revision: u32,
    /// Earlier messages on their way to a new device, which may be this one.
    pub history_transfer: Option<HistoryTransfer>,
    /// The name of the device that passed the newest message on.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[ts(optional)]
    pub last_passed_on_by: Option<String>,
    /// Whether messages are sent although the inbox couldn't be read to its end.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub inbox_overdue: bool,
    /// How many messages from this device's phones weren't read here. `unread` doesn't count them.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[ts(optional)]
    pub unread_from_phones: Option<u64>,
    /// The position of the oldest of them.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[ts(optional)]
    pub first_unread_from_phones: Option<u64>,
    /// Where its files are saved automatically.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[ts(optional)]
    pub auto_save: Option<AutoSaveView>,
    /// Whether the user doesn't want that.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub auto_save_declined: bool,
    /// Whether the window sends photos with their location.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub keeps_location: bool,
    /// The devices whose new messages land on the clipboard.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub clipboard_senders: Vec<ClipboardSender>,
    /// Whether the user should choose those again, because a permission fitted two phones.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub clipboard_asks_again: bool,
    /// Its relays.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[ts(optional)]
    pub relays: Option<GroupRelaysView>,
    /// Set while the user should be asked whether this computer stands in for the group's host.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[ts(optional)]
    pub stand_in_offer: Option<StandInOffer>,
    /// Which members have forward secrecy with this computer, and then which of `me.phones`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub protection: Vec<DeviceProtection>,
    /// The computers and phones that a message can be addressed to.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub addressees: Vec<AddresseeView>,
    /// The ids of those that the window has chosen. One that isn't among `addressees` has left.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub send_to: Vec<String>,
    /// Which devices are reachable, and what waits for them. Only the app and the daemon set it.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[ts(optional)]
    pub device_states: Option<DeviceStates>,
}

/// Identifies a group's member list. Devices that agree have the same.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize, TS)]
pub struct ManifestView {
    /// The version.
    pub version: u64,
    /// The hash in hexadecimal.
    pub hash: String,
}

/// Where this device stands in a group.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub enum GroupStatus {
    /// Started here, and no other device was admitted yet: there is nobody to write to.
    #[default]
    New,
    /// Not in the group any more; what was written stays readable.
    NotJoined,
    /// Has asked to be admitted.
    PendingJoin,
    /// A member.
    Member,
    /// On its way out.
    Leaving,
    /// Destroying the group.
    Destroying,
}

/// What changed a device's place in a group.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub enum StatusReason {
    /// It started the group.
    Created,
    /// It was admitted.
    Joined,
    /// It left.
    Left,
    /// Another member removed it.
    Removed,
    /// Whoever let it in had been removed by then.
    AdmissionVoid,
    /// It came last into a group that was full.
    GroupFull,
    /// A member destroyed the group.
    Destroyed,
    /// Its stored state was of a version that can't be read any more.
    StoreReset,
    /// Its history came out of a backup.
    Restored,
    /// Its profile was a copy of another, and was made a separate device.
    Separated,
}

/// Whether the relay of a group is reached.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub struct ConnectionView {
    /// The state.
    pub state: ConnectionState,
    /// Why not, when that is known.
    pub reason: Option<ConnectReason>,
}

/// The states of the connection to a relay.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub enum ConnectionState {
    /// On the way.
    #[default]
    Connecting,
    /// There.
    Connected,
    /// Not there; the next attempt comes by itself.
    Disconnected,
    /// The relay speaks none of our Transport versions.
    Unsupported,
}

/// Why a relay isn't reached.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub enum ConnectReason {
    /// The relay's name isn't known to the network.
    NameNotFound,
    /// Nothing listens at that port.
    Refused,
    /// Nothing answers.
    NoAnswer,
    /// What answers there is not a relay.
    SomethingElse,
    /// A relay answers, but not the one whose key the address names.
    WrongKey,
    /// The group has no relay.
    NoRelay,
    /// The relay answers, but says that it can't serve anybody now.
    Unavailable,
    /// The connection was there and broke.
    Lost,
}

/// A member of a group.
#[derive(Clone, Default, PartialEq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub struct MemberView {
    /// The Member ID.
    pub id: String,
    /// The name it gave itself.
    pub name: String,
    /// A short form of its key, to compare by eye.
    pub fingerprint: String,
    /// The key of its inbox in hexadecimal, which the operator of a private relay can register.
    pub relay_key: String,
    /// Whether it is this device.
    pub is_me: bool,
    /// The names of the phones that read and write the group through it.
    pub phones: Vec<String>,
    /// The name of who admitted it, where this device knows.
    pub added_by: Option<String>,
    /// When this device learned of it.
    pub added_at_ms: Option<u64>,
    /// When its last message was stored here.
    pub last_message_at_ms: Option<u64>,
    /// Whether it is known to be up to date. If not, files may reach it only after an update.
    pub receives_files: bool,
    /// Whether it is known to be up to date. If not, it may keep every message as it first arrived,
    /// until it is updated.
    pub applies_changes: bool,
}

/// An open pairing window.
#[derive(Clone, PartialEq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub struct PairingView {
    /// The invitation as a link.
    pub link: String,
    /// The same as a QR code: a complete SVG document, dark on light, quiet zone included.
    pub qr_svg: String,
    /// When the app closes the window.
    pub expires_at_ms: u64,
    /// Who asks to be admitted.
    pub requests: Vec<JoinRequestView>,
}

/// A device that asks to be admitted.
#[derive(Clone, PartialEq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub struct JoinRequestView {
    /// The request's id.
    pub id: String,
    /// The name the device gives itself.
    pub name: String,
    /// The four words that its screen must show too.
    pub words: Vec<String>,
    /// The member whose name a person could take this one for.
    pub looks_like: Option<String>,
}

/// Why a pairing window closed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub enum PairingClosed {
    /// Its ten minutes are over.
    Expired,
    /// A device was accepted.
    Accepted,
    /// The person closed it or left its screen.
    Cancelled,
}

/// What the joining side shows.
#[derive(Clone, PartialEq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub struct JoinView {
    /// The four words that the admitting screen must show too; none until they are computed.
    pub words: Vec<String>,
    /// Whether the person said that they are the same.
    pub confirmed: bool,
    /// How far the request has come.
    pub progress: JoinProgress,
    /// Why the inviting device refused the request, if it did.
    pub refusal: Option<JoinRefusal>,
}

/// Why an inviting device refused a request to join.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub enum JoinRefusal {
    /// The invitation expired or was closed.
    Closed,
    /// Another device joined with it.
    Used,
    /// The person there declined.
    Declined,
}

/// How far a request to join has come, as far as this device can know.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub enum JoinProgress {
    /// It waits here, because no relay is reached or the relay has no room.
    Queued,
    /// It is on its way to the relay.
    Sending,
    /// The relay has it; somebody must accept it.
    OnRelay,
    /// The relay or the inviting device refused it for good.
    Refused,
    /// This device is in the group; only the words are still to be compared.
    Admitted,
}

/// A device that asked with a code that is used up.
#[derive(Clone, PartialEq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub struct StaleRequestView {
    /// The name the device gives itself.
    pub name: String,
    /// What became of the code.
    pub spent: SpentCode,
}

/// A device that was let in and isn't in the group after all.
#[derive(Clone, PartialEq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub struct DroppedAdmissionView {
    /// The name the device gives itself.
    pub name: String,
    /// Why.
    pub reason: DroppedReason,
}

/// Why an admission came to nothing.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub enum DroppedReason {
    /// Others were let in at the same time, and the group was full.
    GroupFull,
    /// It was removed meanwhile.
    Removed,
}

/// How this device stands with the other members of its group.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub enum CohesionView {
    /// Nothing speaks against it.
    #[default]
    Whole,
    /// The others don't list this device at the moment; what it sends waits.
    Unlisted,
    /// Whoever let this device in had been removed; it has to join again.
    AdmissionVoid,
    /// Whoever let this device in is gone, and nothing was heard of the others.
    CutOff,
}

/// What became of a pairing code.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub enum SpentCode {
    /// Another device was let in with it.
    Accepted,
    /// Its window was closed or its time was over.
    Closed,
}

/// The relay on this computer.
#[derive(Clone, PartialEq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub struct RelayView {
    /// Whether it runs.
    pub state: RelayState,
    /// Its relay addresses (`trueseal://…`) for other devices, best first; none unless it runs.
    pub addresses: Vec<String>,
    /// The port of receive sessions, zero until one was chosen.
    pub receive_port: u16,
    /// The port of push sessions, zero until one was chosen.
    pub push_port: u16,
    /// How many messages wait in it.
    pub waiting_blobs: u64,
    /// For how many devices they wait.
    pub waiting_inboxes: u64,
    /// How many bytes they take.
    pub stored_bytes: u64,
    /// How many devices are connected.
    pub devices: u64,
    /// When the first of the waiting messages is given up.
    pub first_expiry_ms: Option<u64>,
    /// Why it doesn't run, in the state `failed`.
    pub failure: Option<Error>,
    /// Whether it announces itself on the local network now.
    pub is_announced: bool,
    /// Whether only registered devices have an inbox on it.
    pub is_private: bool,
    /// Whether its store or its disk is full.
    pub is_full: bool,
    /// How many of its inboxes are full.
    pub full_inboxes: u64,
    /// The interfaces whose address can be given out, best first.
    pub interfaces: Vec<InterfaceView>,
    /// The one that the user chose, while it is up.
    pub interface: Option<String>,
    /// Whether it can be reached from outside its network.
    pub outside: OutsideView,
}

/// The states of the relay on this computer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub enum RelayState {
    /// Switched off.
    Off,
    /// Coming up.
    Starting,
    /// Running.
    On,
    /// Switched on, but can't run.
    Failed,
}

/// What this program is.
#[derive(Clone, PartialEq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub struct VersionsView {
    /// The app.
    pub app: String,
    /// The Transport version it speaks.
    pub transport: u16,
    /// The End-to-End version it speaks.
    pub end_to_end: u16,
}
