//! Files and folders in a group. A transfer is named by its group and its message's position.

use serde::{Deserialize, Serialize};
use ts_rs::TS;

use super::FilePath;
use crate::error::Error;

/// The name of the event that carries a [`TransferChanged`].
pub const TRANSFER_EVENT: &str = "transfer";

/// The most bytes that one call of `spool` takes or `read_file` returns.
pub const PIECE_BYTES_MAX: usize = 4 * 1024 * 1024;

/// The files and folders of one message.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub struct FilesView {
    /// The first top-level items.
    pub items: Vec<FileItem>,
    /// How many top-level items there are.
    pub item_count: u64,
    /// How many files there are, including those in folders.
    pub file_count: u64,
    /// The size of all files together.
    pub bytes: u64,
    /// The sender's caption; may be empty.
    pub caption: String,
    /// The names, sizes and caption as plain text.
    pub text: String,
    /// A preview of a single image.
    pub thumbnail: Option<ThumbnailView>,
    /// When the relay deletes the files at the latest.
    pub expires_at_ms: u64,
    /// How far the transfer is on this device.
    pub transfer: TransferView,
}

/// A top-level file or folder.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub struct FileItem {
    /// Its name, safe to display and to use as a file name.
    pub name: String,
    /// Its size; for a folder, that of its contents.
    pub bytes: u64,
    /// Whether it is a folder.
    pub is_folder: bool,
}

/// A preview of an image.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub struct ThumbnailView {
    /// A JPEG file of small dimensions, in base64.
    pub jpeg_base64: String,
    /// The original's width in pixels as the sender states it; at least 1.
    pub width: u32,
    /// The original's height, likewise.
    pub height: u32,
}

/// How far a transfer is on this device.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub struct TransferView {
    /// The state.
    pub state: TransferState,
    /// What it waits for, in the state `waiting`.
    pub wait: Option<TransferWait>,
    /// Why it stopped, in the state `failed`. While `waiting`, it may say more than `wait`: that the
    /// relay's storage fails, for whom a full relay holds files, or which member was asked for them.
    pub failure: Option<Error>,
    /// How many bytes of the running upload, download or save are done.
    pub done_bytes: u64,
    /// Of how many.
    pub total_bytes: u64,
    /// The current speed, once it is known.
    pub bytes_per_second: Option<u64>,
    /// Whether the profile holds a complete encrypted copy.
    pub is_kept: bool,
    /// Whether the contents can be read now, without the relay.
    pub is_readable: bool,
    /// The paths of the top-level items that were saved last, for display.
    pub saved: Vec<String>,
    /// The folder that an unfinished save writes to, for display.
    pub saving_to: Option<String>,
}

/// The states of a transfer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub enum TransferState {
    /// Not on this device, and not requested.
    Offered,
    /// Going to the relay.
    Uploading,
    /// Coming from the relay.
    Downloading,
    /// Being written to a folder.
    Saving,
    /// Held up; it continues by itself.
    Waiting,
    /// Paused by the user.
    Paused,
    /// Uploaded, fetched or saved.
    Done,
    /// Stopped; `resume_file` tries again.
    Failed,
}

/// What a transfer waits for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub enum TransferWait {
    /// The relay can't be reached, or its file storage fails.
    Relay,
    /// The sender, or a member that was asked for the files, hasn't uploaded the rest yet.
    Sender,
    /// The phone that sends it hasn't delivered the rest yet.
    Phone,
    /// The relay has no room.
    RelayFull,
    /// This computer's disk is full.
    DiskFull,
    /// The relay is private and doesn't know this device.
    NotRegistered,
}

/// A transfer's new status.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub struct TransferChanged {
    /// The group.
    pub group: String,
    /// The message's position.
    pub position: u64,
    /// Replaces [`FilesView::transfer`].
    pub transfer: TransferView,
}

/// The arguments of `send_transfer`.
#[derive(Default, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub struct SendTransfer {
    /// The group.
    pub group: String,
    /// The top-level files and folders.
    pub items: Vec<FileSource>,
    /// A text to go with them.
    #[serde(default)]
    pub caption: String,
    /// Whether to remove location data from photos, also inside folders. Videos keep theirs.
    #[serde(default)]
    pub remove_location: bool,
    /// An id of 32 hexadecimal digits that the caller chose. A retry with it sends nothing new.
    pub id: Option<String>,
    /// The position of the message that it answers, if any.
    pub reply_to: Option<u64>,
    /// Whether to leave out what can't be read or has no Unicode name, instead of failing.
    #[serde(default)]
    pub skip_unreadable: bool,
}

/// Where a top-level item comes from.
#[derive(Serialize, Deserialize, TS)]
#[serde(untagged)]
pub enum FileSource {
    /// A file or folder on this computer.
    Path {
        /// Its absolute path.
        path: FilePath,
    },
    /// Bytes that this session passed to `spool`. Sending uses them up, even if it fails.
    Spooled {
        /// The spool's id.
        spool: String,
        /// The file's name.
        name: String,
    },
}

/// The answer of `send_transfer`.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub struct SentFiles {
    /// The Message ID.
    pub id: String,
    /// The message's position.
    pub position: u64,
    /// How many links and files were left out. `file_changes` names them.
    pub skipped: u64,
}

/// The arguments of `spool`.
#[derive(Clone, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub struct SpoolPiece {
    /// An id of 32 hexadecimal digits that the caller chose.
    pub spool: String,
    /// How many bytes came before this piece; 0 creates the spool.
    pub offset: u64,
    /// At most [`PIECE_BYTES_MAX`] bytes, in base64.
    pub bytes_base64: String,
}

/// The arguments of `save_file`.
#[derive(Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub struct SaveFile {
    /// The group.
    pub group: String,
    /// The message's position.
    pub position: u64,
    /// The folder's absolute path. It is created if need be.
    pub folder: FilePath,
    /// Another name for a single top-level item.
    pub name: Option<String>,
    /// Whether that item replaces a file of its name. Otherwise a taken name gets a number.
    #[serde(default)]
    pub replace: bool,
}

/// The arguments of `file_entries`.
#[derive(Clone, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub struct ReadEntries {
    /// The group.
    pub group: String,
    /// The message's position.
    pub position: u64,
    /// `next` of the page before; null for the first.
    pub from: Option<u64>,
    /// How many at most.
    pub limit: u32,
}

/// A page of a transfer's files and folders. A folder precedes its contents.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub struct EntryPage {
    /// The entries.
    pub entries: Vec<FileEntry>,
    /// Where the next page begins; null at the end.
    pub next: Option<u64>,
}

/// A file or folder at any depth of a transfer.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub struct FileEntry {
    /// Its relative path: safe names, joined by `/`.
    pub path: String,
    /// Its size; null for a folder.
    pub bytes: Option<u64>,
    /// Where its bytes begin for `read_file`.
    pub offset: u64,
}

/// The arguments of `read_file`.
#[derive(Clone, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub struct ReadFile {
    /// The group.
    pub group: String,
    /// The message's position.
    pub position: u64,
    /// Where to begin in the transfer's files, laid end to end.
    pub offset: u64,
    /// How many bytes to read; no more than [`PIECE_BYTES_MAX`] are returned.
    pub length: u64,
}

/// The answer of `read_file`.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub struct FilePiece {
    /// The bytes in base64; empty at the end.
    pub bytes_base64: String,
}

/// The answer of `file_space` and `free_file_space`.
#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub struct FileSpace {
    /// How many bytes the files of all groups take in the profile.
    pub used_bytes: u64,
    /// How many bytes this call freed.
    pub freed_bytes: u64,
    /// The largest 100 of the copies that this call couldn't free. Each may be the last one.
    pub remaining: Vec<RemainingCopy>,
    /// How many such copies there are.
    pub remaining_count: u64,
}

/// A copy in the profile that only `remove_file_copy` deletes.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub struct RemainingCopy {
    /// The group.
    pub group: String,
    /// Its name on this device.
    pub group_name: String,
    /// The message's position.
    pub position: u64,
    /// The name of its first top-level item.
    pub name: String,
    /// How many top-level items it has.
    pub item_count: u64,
    /// The space that the copy takes.
    pub bytes: u64,
}

/// A recipient's report that it has downloaded a message's files.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub struct FileDownload {
    /// The message's position.
    pub position: u64,
    /// The recipient's id.
    pub member: String,
    /// When its download ended.
    pub at_ms: u64,
}

/// The arguments of `set_auto_fetch`.
#[derive(Clone, Copy, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub struct SetAutoFetch {
    /// The largest transfer that is fetched without being requested; 0 for none.
    pub bytes: u64,
}

/// The arguments of `set_fetch_all`.
#[derive(Clone, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub struct SetFetchAll {
    /// The group.
    pub group: String,
    /// Whether its files are fetched whatever their size.
    pub on: bool,
}

/// The arguments of `set_auto_save`.
#[derive(Serialize, Deserialize, TS)]
pub struct SetAutoSave {
    /// The group.
    pub group: String,
    /// The absolute path of a folder that exists; null turns automatic saving off.
    pub folder: Option<FilePath>,
}

/// Where a group's files are saved automatically.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize, TS)]
pub struct AutoSaveView {
    /// The folder's path, for display.
    pub folder: String,
    /// How many messages wait for the folder to be usable.
    pub waiting: u64,
    /// Why they wait.
    pub trouble: Option<Error>,
}

/// A computer or a phone in a group, as the source of what lands on the clipboard.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize, TS)]
pub struct ClipboardSender {
    /// The id of the computer, or of the phone's computer.
    pub member: String,
    /// The phone's name; null for the computer itself.
    pub phone: Option<String>,
}

/// The latest completed save of a transfer to one destination.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize, TS)]
pub struct FileSave {
    /// An id that differs for every save.
    pub id: String,
    /// The folder that was requested.
    pub folder: String,
    /// The name that was requested, if any.
    pub name: Option<String>,
    /// The paths that all top-level items got.
    pub paths: Vec<String>,
}

/// The arguments of `check_save`.
#[derive(Serialize, Deserialize, TS)]
pub struct CheckSave {
    /// The group.
    pub group: String,
    /// The message's position.
    pub position: u64,
    /// The save's id.
    pub id: String,
}

/// How a transfer's files differ from their originals.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub struct FileChanges {
    /// The first 1,000 changes whose paths are known.
    pub named: Vec<FileChange>,
    /// How many other changes there are.
    pub more: u64,
    /// Whether the message lacked room for permissions or links, which makes its items private.
    pub is_truncated: bool,
}

/// A file, folder or link that was changed or left out.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub struct FileChange {
    /// Its original path, from the top-level item on, for display.
    pub path: String,
    /// What happened to it. `docs/folders.md` lists the kinds, and a later release may add some.
    pub kind: String,
    /// Its new name, for the kind `renamed`.
    pub new_name: Option<String>,
}
