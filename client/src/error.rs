//! The one error type of all front ends: a code and arguments, never sentences.
//!
//! `table.rs` lists every code and reason, and `locales/` has their sentences: what happened, why,
//! and what to do. An error never carries a key, a name, an address or a text, and a path only in
//! [`Error::path`], which is never logged.

mod connection;
mod files;
mod groups;
mod links;
mod profile;
mod table;
#[cfg(test)]
mod tests;

use std::collections::BTreeMap;
use std::fmt;
use std::path::Path;

use serde::{Deserialize, Serialize};
use ts_rs::TS;

pub(crate) use self::connection::{connection_error, session_fault};
pub(crate) use self::files::{destination_not_unicode, spool_lost, write_error};
pub use self::table::{ErrorCode, ErrorRow, Exit};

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
    /// The local file that can't be sent, or the profile's file that is damaged, for display.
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

    /// Whether a file of the profile is damaged, missing or without its key. Trying again doesn't
    /// help then, but setting that file aside does.
    pub fn is_damage(&self) -> bool {
        let reason = self.reason.as_str();
        match self.code {
            ErrorCode::PhonesLost => true,
            ErrorCode::Storage => reason == "damaged",
            ErrorCode::KeychainUnusable => {
                matches!(reason, "damaged" | "keysMissing" | "otherProfile")
            }
            ErrorCode::RelayStoreUnusable => matches!(reason, "damaged" | "foreign"),
            ErrorCode::WormholeProblem => matches!(reason, "keyMissing" | "storage.damaged"),
            _ => false,
        }
    }

    /// Names `file` as the damaged one, if this error [is about damage](Self::is_damage).
    pub(crate) fn in_file(self, file: &Path) -> Self {
        match self.is_damage() {
            true => self.with_path(file.display()),
            false => self,
        }
    }

    pub(crate) fn with_path(mut self, path: impl fmt::Display) -> Self {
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
