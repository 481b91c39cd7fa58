//! The API types for backups.

use std::ffi::OsString;
use std::path::PathBuf;

use serde::{Deserialize, Serialize};
use ts_rs::TS;

use crate::error::Error;

use super::Passphrase;

/// What is done with the data at the moment, and how far it is.
#[derive(Clone, Copy, PartialEq, Eq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub struct DataWorkView {
    /// What it is.
    pub kind: DataWork,
    /// How many messages are done.
    pub done: u64,
    /// Of how many, once that is known.
    pub total: Option<u64>,
}

/// What may be done with the data.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub enum DataWork {
    /// A backup is written.
    Backup,
    /// A backup is brought back.
    Restore,
    /// What can be read is written as text.
    Export,
}

/// What a backup holds, apart from files.
#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub struct BackedUp {
    /// Where it was written; nothing when the person chose no place or cancelled.
    pub file: Option<String>,
    /// How many groups it has.
    pub groups: u64,
    /// How many messages.
    pub messages: u64,
    /// How many groups can't be opened and are not in it.
    pub left_out: u64,
    /// How many of the messages offer files. Their names are included, their contents are not.
    pub file_messages: u64,
}

/// The answer of `create_backup` and `back_up`.
#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub struct BackupSummary {
    /// Its `file_messages` counts only the messages whose files aren't included. For a stream, its
    /// `file` is `-`.
    #[serde(flatten)]
    pub backup: BackedUp,
    /// How many messages have their files in it.
    pub transfers: u64,
    /// The size of those files.
    pub file_bytes: u64,
    /// The messages whose files were asked for, but aren't in it.
    pub missing: Vec<MissingFiles>,
    /// The earlier backup of that name, if it was renamed and not replaced.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[ts(optional)]
    pub kept: Option<KeptBackup>,
}

/// An earlier backup that a new one couldn't replace.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize, TS)]
pub struct KeptBackup {
    /// Its new path.
    pub file: String,
    /// `passphrase` or `unreadable`; or what only it has: `groups`, `messages`, `files` or `phones`.
    pub reason: String,
}

/// A message whose files aren't on this device, have changed or were cancelled.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub struct MissingFiles {
    /// The group's id.
    pub group: String,
    /// The group's name.
    pub group_name: String,
    /// The message's position.
    pub position: u64,
    /// The names of the files and folders that the message lists.
    pub names: Vec<String>,
}

/// How far a backup or a restore is with its files.
#[derive(Clone, Copy, PartialEq, Eq, Serialize, Deserialize, TS)]
pub struct DataWorkBytes {
    /// How many bytes are done.
    pub done: u64,
    /// How many bytes are expected.
    pub total: u64,
}

/// The answer of `data_progress`.
#[derive(Clone, Copy, PartialEq, Eq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub struct DataProgress {
    /// What is running, and how far it is with the messages.
    #[serde(flatten)]
    pub work: DataWorkView,
    /// How far it is with the files, if it has any.
    pub file_bytes: Option<DataWorkBytes>,
}

/// The arguments of `create_backup`.
#[derive(Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub struct CreateBackup {
    /// Where to write it, and its passphrase.
    #[serde(flatten)]
    pub file: BackupFile,
    /// Whether to include the contents of files.
    #[serde(default)]
    pub with_files: bool,
}

/// The arguments of `start_backup_stream` and `back_up`.
#[derive(Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub struct StartBackup {
    /// The backup's passphrase.
    #[serde(flatten)]
    pub passphrase: Passphrase,
    /// Whether to include the contents of files.
    #[serde(default)]
    pub with_files: bool,
}

/// The answer of `read_backup_stream`.
#[derive(Deserialize)]
pub struct BackupPiece {
    /// The next bytes of the backup; empty at its end. They follow the JSON as a payload.
    #[serde(skip)]
    pub bytes: Vec<u8>,
    /// Set at the end.
    pub summary: Option<BackupSummary>,
}

/// The answer of `export_messages`.
#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub(crate) struct Exported {
    /// Where it was written; nothing when the person chose no place or cancelled.
    pub file: Option<String>,
    /// Of how many groups it has something.
    pub groups: u64,
    /// How many messages.
    pub messages: u64,
    /// Of how many groups a part, or all, can't be read any more.
    pub damaged: u64,
    /// How many of the messages offer files. Their names are included, their contents are not.
    pub file_messages: u64,
}

/// The answer of `choose_backup`.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub(crate) struct ChosenFile {
    /// The name of the file; nothing when the person chose none.
    pub name: Option<String>,
}

/// The answer of `restore_backup`.
#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub struct RestoredBackup {
    /// The ids of the restored groups.
    #[ts(skip)]
    pub ids: Vec<String>,
    /// When the backup was made.
    #[ts(skip)]
    pub made_at_ms: u64,
    /// Whether it was restored; not when the person cancelled it.
    pub is_done: bool,
    /// How many groups came back.
    pub groups: u64,
    /// How many messages.
    pub messages: u64,
    /// The ids of the groups that go on, because they had no other computer.
    #[serde(default)]
    pub continued: Vec<String>,
    /// The names of the phones that came back, and have to be paired again.
    #[serde(default)]
    pub phones: Vec<String>,
}

/// The arguments of `check_profile`.
#[derive(Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub struct CheckProfile {
    /// Whether to rename the damaged files, and continue without them.
    #[serde(default)]
    pub set_aside: bool,
}

/// A file of the profile about which `check_profile` has something to say.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize, TS)]
pub struct CheckedFile {
    /// Its absolute path.
    pub path: String,
    /// What is the matter with it.
    pub state: FileCondition,
    /// Why it is damaged or was set aside.
    pub error: Option<Error>,
}

/// What `check_profile` has found or done.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub enum FileCondition {
    /// It is missing, unreadable or without its key.
    Damaged,
    /// It was damaged, and this call has renamed it.
    SetAside,
    /// It was damaged, and has been replaced by its second copy.
    Repaired,
    /// It was set aside earlier, or is what a repair read from.
    Kept,
    /// Another program has made it, and it is ignored.
    Foreign,
}

/// The arguments of `read_backup`.
#[derive(Serialize, Deserialize, TS)]
pub struct BackupFile {
    /// The file's absolute path.
    pub path: FilePath,
    /// The backup's passphrase.
    #[serde(flatten)]
    pub passphrase: Passphrase,
}

/// A path. JSON strings can't hold one that isn't Unicode.
#[derive(Serialize, Deserialize, TS)]
#[serde(untagged)]
pub enum FilePath {
    /// A path in Unicode.
    Text(String),
    /// Any other, as serde writes an `OsString`.
    #[ts(skip)]
    Raw(OsString),
}

impl From<PathBuf> for FilePath {
    fn from(path: PathBuf) -> Self {
        path.into_os_string()
            .into_string()
            .map_or_else(Self::Raw, Self::Text)
    }
}

impl From<FilePath> for PathBuf {
    fn from(path: FilePath) -> Self {
        match path {
            FilePath::Text(path) => path.into(),
            FilePath::Raw(path) => path.into(),
        }
    }
}

/// The arguments of `open_export`.
#[derive(Clone, PartialEq, Serialize, Deserialize, TS)]
pub struct OpenExport {
    /// The id of a group, which needn't open any more.
    pub id: String,
}

/// What can be read of a group.
#[derive(Clone, PartialEq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub struct ExportView {
    /// The group's name.
    pub name: Option<String>,
    /// How many messages can be read.
    pub messages: u64,
    /// Whether those are all.
    pub complete: bool,
    /// How many of the messages offer files. Their names are included, their contents are not.
    pub file_messages: u64,
}

/// The arguments of `read_export`.
#[derive(Clone, PartialEq, Serialize, Deserialize, TS)]
pub struct ReadExport {
    /// The position to start after.
    pub after: u64,
}

/// The arguments of `export_addressees`.
#[derive(Clone, Serialize, Deserialize, TS)]
pub struct InExport {
    /// The positions of the messages.
    pub positions: Vec<u64>,
}

impl InExport {
    /// Names the messages of a page from `read_export`.
    pub fn new(page: &[super::MessageView]) -> Self {
        let positions = page.iter().map(|message| message.position).collect();
        Self { positions }
    }
}

/// A message of an export that isn't for the whole group.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize, TS)]
pub struct ExportedAddressees {
    /// The message.
    pub position: u64,
    /// The names that its addressees had when it was written.
    pub to: Vec<String>,
}
