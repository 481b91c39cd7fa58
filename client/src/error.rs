//! The one error type of all front ends: a code and arguments, never sentences.
//!
//! Each code has three sentences (what happened, why, what to do) in `locales/*.ftl` under
//! `error-<code>`, and a reason can have its own under `error-<code>-<reason>`. An error never
//! carries a key, a name, an address or a text, and a path only in [`Error::path`], which is never
//! logged.

mod connection;
mod files;
mod groups;
mod links;
mod profile;
#[cfg(test)]
mod tests;

use std::collections::BTreeMap;
use std::fmt;

use serde::{Deserialize, Serialize};
use ts_rs::TS;

pub(crate) use self::connection::{connection_error, session_fault};
pub(crate) use self::files::{destination_not_unicode, spool_lost, write_error};

/// Why a command failed, or what keeps something from working.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize, TS)]
#[ts(rename = "AppError")]
pub struct Error {
    /// What happened.
    pub code: ErrorCode,
    /// The numbers and fixed words that the sentences need.
    #[ts(type = "Record<string, string | number>")]
    pub args: BTreeMap<String, ErrorArgument>,
    /// The exact cause, where a code has several.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    #[ts(as = "Option<String>", optional)]
    pub reason: String,
    /// The local file that can't be sent, for display.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[ts(optional)]
    pub path: Option<String>,
}

/// A number or a fixed word in an error's sentences.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(untagged)]
pub enum ErrorArgument {
    /// A number.
    Number(u64),
    /// A word of a fixed list, or an id; never anything a person or a peer wrote.
    Word(String),
}

/// Everything that can go wrong in a way of its own for the person.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, TS)]
#[serde(rename_all = "kebab-case")]
#[ts(rename = "AppErrorCode")]
pub enum ErrorCode {
    /// The text holds no access token; `kind` says why.
    AccessTokenInvalid,
    /// The relay is private, and no access token was given.
    AccessTokenNeeded,
    /// The relay doesn't know the access token.
    AccessTokenUnknown,
    /// This device is in a group or on its way into one already.
    AlreadyInGroup,
    /// The local API can't be served, or the connection to it is unusable.
    ApiUnavailable,
    /// The window holds no such attachment any more.
    AttachmentUnknown,
    /// The window holds no more than `max` attachments.
    AttachmentsTooMany,
    /// The backup isn't what was written; `kind` says how.
    BackupDamaged,
    /// The file is no backup.
    BackupForeign,
    /// There is no room for the backup, or for what is in it.
    BackupNoRoom,
    /// The backup is written, but its folder can't be synced.
    BackupNotSynced,
    /// A file that is no backup is in the place of the backup.
    BackupOccupied,
    /// The passphrase doesn't open the backup.
    BackupPassphraseWrong,
    /// The backup has format `found` and this version knows `known`.
    BackupTooNew,
    /// There are more groups than the `max` that a backup holds.
    BackupTooManyGroups,
    /// A file is in the place of a backup in which groups would be missing.
    BackupWouldReplace,
    /// The caption of files is longer than `max` bytes, or doesn't fit into the message.
    CaptionTooLong,
    /// The clipboard holds neither text nor an image.
    ClipboardEmpty,
    /// The text could not be put on the clipboard.
    ClipboardUnavailable,
    /// The app is closing.
    Closed,
    /// The window refused a paste or a drop; `kind` says of what.
    InputRefused,
    /// The code was given up here.
    CodeCancelled,
    /// More than two used the code.
    CodeCrowded,
    /// The relay on this computer is off, or its web port has changed.
    CodeDoorClosed,
    /// Nobody came with the code in time.
    CodeExpired,
    /// What was typed is no code; `part` says where.
    CodeInvalid,
    /// The code stands for something else than a text.
    CodeNotAText,
    /// The other device can't use what it was given.
    CodeRefusedThere,
    /// What was typed names no relay; `part` says where.
    CodeRelayInvalid,
    /// The relay takes no codes; `kind` says why.
    CodeRelayRefuses,
    /// The relay isn't reached; `kind` says why.
    CodeRelayUnreached,
    /// Somebody came with the code and fell silent.
    CodeSilent,
    /// The text is longer than the relay takes.
    CodeTextTooLarge,
    /// What the code stands for can't be used here.
    CodeUnusable,
    /// The two codes were not the same.
    CodeWrong,
    /// Received files can't be written to the chosen folder.
    FileNotSaved,
    /// The relay doesn't take the files; `kind` says why.
    FileRefused,
    /// What was to be sent can't be read, or exceeds a limit; `kind` says how.
    FileSourceUnusable,
    /// The contents of a transfer can't be had; `kind` says why.
    FileUnavailable,
    /// The group has no file message at that position.
    FileUnknown,
    /// The file can't be read; `kind` says why.
    FileUnreadable,
    /// The file can't be written; `kind` says why.
    FileUnwritable,
    /// The system has no program that shows folders.
    FileManagerUnavailable,
    /// More than one group could be meant.
    GroupAmbiguous,
    /// This group is full; `max` members.
    GroupFull,
    /// A group's name is empty or longer than `max` bytes.
    GroupNameInvalid,
    /// This device is still in the group; `status` says how.
    GroupNotOver,
    /// There is no such group in this profile.
    GroupUnknown,
    /// This group has removed `max` devices and lets nobody in any more.
    GroupWornOut,
    /// The picture holds no pairing code.
    ImageHoldsNoCode,
    /// The file is no image that the viewer decodes, or exceeds its limits.
    ImageNotViewable,
    /// The file is not a picture that can be read.
    ImageUnreadable,
    /// This computer has no such network interface.
    InterfaceUnknown,
    /// A fault of the program itself.
    Internal,
    /// The request is not one that the API understands.
    InvalidRequest,
    /// The invitation can't be read; `part` says where.
    InvitationInvalid,
    /// The invitation is one of this device's own.
    InvitationIsOwn,
    /// The key file can't be read or written; `kind` says why.
    KeyFileUnusable,
    /// The keychain can't be used; `kind` says how.
    KeychainUnusable,
    /// One of the keys of the device that asks belongs to a member.
    KeysMismatch,
    /// The keys are of a newer version of this app: format `found`, and it knows `known`.
    KeysTooNew,
    /// A link has ended, or can't deliver at the moment.
    LinkProblem,
    /// Only addresses that begin with http or https are opened.
    LinkRefused,
    /// The program that holds the profile is locked.
    Locked,
    /// News of the group that the change needs is still on its way.
    ManifestAwaited,
    /// The group has no such member.
    MemberUnknown,
    /// There is nothing in the message.
    MessageEmpty,
    /// The message has `size` bytes and `max` are allowed.
    MessageTooLarge,
    /// There is no such message in the group any more.
    MessageUnknown,
    /// Only its author can edit a message or delete it for everyone.
    MessageNotOwn,
    /// Only a text can be edited.
    MessageNotText,
    /// A reaction is one emoji.
    ReactionInvalid,
    /// A timer has at least `min` and at most `max` seconds.
    TimerInvalid,
    /// Another member has that name, or one that looks like it.
    NameTaken,
    /// The device's name is empty.
    NameEmpty,
    /// This version can't do that yet.
    NotAvailable,
    /// There is too little memory to derive a key from a passphrase.
    NoMemory,
    /// The group doesn't list this device at the moment.
    NotListed,
    /// Not possible in the group's `status`.
    NotMember,
    /// Only a private relay can be made reachable from outside.
    OutsideNeedsPrivate,
    /// The router doesn't forward the relay's ports; `kind` says why.
    OutsideUnavailable,
    /// The pairing window is closed.
    PairingClosed,
    /// The caller has to give the profile's passphrase first.
    PassphraseNeeded,
    /// A passphrase needs `min` characters.
    PassphraseTooShort,
    /// The passphrase doesn't open the key file.
    PassphraseWrong,
    /// A proxy or a reverse proxy keeps this device from a relay; `kind` says how.
    PathBlocked,
    /// This computer's `.local` name doesn't resolve, or not only to this computer.
    PhoneNameUnresolved,
    /// Another program uses `port`, at which phones find this computer.
    PhonePortInUse,
    /// The pairing with a phone is over.
    PhonePairingOver,
    /// No group's relay pairs phones at this URL.
    PhoneServerUnknown,
    /// There is no such phone.
    PhoneUnknown,
    /// What is known of the phones can't be opened again; `kind` says why.
    PhonesLost,
    /// This computer is in no network in which a phone could reach it.
    PhonesNeedNetwork,
    /// The relay on this computer doesn't run, and phones come in through it.
    PhonesNeedRelay,
    /// There are as many phones as there can be: `max`.
    PhonesTooMany,
    /// The links to the phones can't be read or written; `kind` says why.
    PhonesUnusable,
    /// The profile's own file can't be understood.
    ProfileDamaged,
    /// Another program has this profile open.
    ProfileInUse,
    /// No profile of this name was created.
    ProfileMissing,
    /// Not a name for a profile.
    ProfileNameInvalid,
    /// The data directory can't be written; `kind` says why.
    ProfileNotWritable,
    /// The profile has format `found` and this version knows `known`.
    ProfileTooNew,
    /// The text isn't the URL of a SOCKS5, HTTP or HTTPS proxy.
    ProxyInvalid,
    /// The relay's address can't be read; `part` says where.
    RelayAddressInvalid,
    /// The relay's folder can't be written.
    RelayDataNotWritable,
    /// The pairing token names no relay and none was given.
    RelayNeeded,
    /// The two ports have to be different numbers from 1 to 65,535.
    RelayPortsInvalid,
    /// This user may not open `port`.
    RelayPortForbidden,
    /// Another program uses `port`.
    RelayPortInUse,
    /// The relay's own data can't be opened.
    RelayStoreUnusable,
    /// A step of the relay test failed.
    RelayTestFailed,
    /// A group's relay can't be reached.
    RelayUnreachable,
    /// The group has removed the device that asks before.
    RemovedBefore,
    /// The device that asked is no longer waiting.
    RequestUnknown,
    /// What was saved is no longer in its place.
    SavedFileMissing,
    /// The entry that starts the app at login can't be written; `kind` says why.
    StartAtLoginUnavailable,
    /// The group's data can't be read or written; `kind` says why.
    Storage,
    /// The group's data is of a newer version of this app.
    StoreTooNew,
    /// An access token's name is empty or longer than `max` bytes.
    TokenNameInvalid,
    /// Another access token of the embedded relay has that name.
    TokenNameTaken,
    /// The embedded relay has no access token of that name.
    TokenNameUnknown,
    /// The members of the group can't change any more.
    VersionsExhausted,
    /// A lasting wormhole has ended, or can't be used at the moment.
    WormholeProblem,
}

impl ErrorCode {
    pub(crate) fn because(self, reason: &str) -> Error {
        Error::new(self).with_reason(reason)
    }

    /// An error whose reason is also its argument `kind`.
    pub(crate) fn of_kind(self, kind: &str) -> Error {
        self.because(kind).with_word("kind", kind)
    }

    fn in_part(self, part: &str, reason: &str) -> Error {
        self.because(reason).with_word("part", part)
    }

    fn with_number(self, name: &str, number: impl TryInto<u64>) -> Error {
        Error::new(self).with_number(name, number)
    }

    fn with_versions(self, found: impl TryInto<u64>, known: impl TryInto<u64>) -> Error {
        self.with_number("found", found).with_number("known", known)
    }
}

impl Error {
    /// An error whose sentences need nothing.
    pub fn new(code: ErrorCode) -> Self {
        Self {
            code,
            args: BTreeMap::new(),
            reason: String::new(),
            path: None,
        }
    }

    /// Adds a number.
    #[must_use]
    pub fn with_number(mut self, name: &str, number: impl TryInto<u64>) -> Self {
        let number = ErrorArgument::Number(number.try_into().unwrap_or(u64::MAX));
        self.args.insert(name.to_owned(), number);
        self
    }

    /// Adds a word of a fixed list.
    #[must_use]
    pub fn with_word(mut self, name: &str, word: impl fmt::Display) -> Self {
        self.args
            .insert(name.to_owned(), ErrorArgument::Word(word.to_string()));
        self
    }

    /// Sets the reason.
    #[must_use]
    pub fn with_reason(mut self, reason: &str) -> Self {
        reason.clone_into(&mut self.reason);
        self
    }

    /// Qualifies the reason, as `full` becomes `storage.full`.
    pub(crate) fn within(mut self, scope: &str) -> Self {
        self.reason = format!("{scope}.{}", self.reason);
        self
    }

    fn with_system(self, words: impl fmt::Display) -> Self {
        self.with_word("system", words)
    }

    fn with_path(mut self, path: impl fmt::Display) -> Self {
        self.path = Some(path.to_string());
        self
    }
}

/// An addressee of a message is no longer in the group.
pub(crate) fn addressee_gone() -> Error {
    ErrorCode::MemberUnknown.because("toGone")
}

/// Converts the error of sending. The engine finds no member only if an addressee is gone.
pub(crate) fn not_sent(error: impl Into<Error>) -> Error {
    match error.into() {
        error if error.code == ErrorCode::MemberUnknown => addressee_gone(),
        error => error,
    }
}

/// Returns `invalid-request` with a reason that names the faulty part of the request.
pub(crate) fn invalid(reason: &str) -> Error {
    ErrorCode::InvalidRequest.because(reason)
}

impl From<ErrorCode> for Error {
    fn from(code: ErrorCode) -> Self {
        Self::new(code)
    }
}

impl fmt::Display for ErrorCode {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.serialize(formatter)
    }
}

impl fmt::Debug for Error {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter
            .debug_struct("Error")
            .field("code", &self.code)
            .field("args", &self.args)
            .field("reason", &self.reason)
            .finish_non_exhaustive()
    }
}

impl fmt::Display for Error {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "{}", self.code)
    }
}

impl std::error::Error for Error {}

/// The known troubles with a keychain.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub enum KeychainTrouble {
    /// There is no keychain on this computer, or it doesn't answer.
    Missing,
    /// It is locked.
    Locked,
    /// The person dismissed the question for its password.
    Dismissed,
    /// The item of this profile is not there any more, or can't be read.
    Damaged,
    /// The item belongs to another profile.
    OtherProfile,
}
