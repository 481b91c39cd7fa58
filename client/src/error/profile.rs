//! Errors of profiles, key stores and backups.

use sealpost_engine::backup::{BackupError, GROUPS_MAX};
use sealpost_engine::keys::KeyStoreError;
use sealpost_engine::profile::{NotWritable, ProfileError};

use super::{Error, ErrorCode, KeychainTrouble};

impl From<ProfileError> for Error {
    fn from(error: ProfileError) -> Self {
        match error {
            ProfileError::InvalidName => ErrorCode::ProfileNameInvalid.into(),
            ProfileError::InUse { pid: None } => ErrorCode::ProfileInUse.into(),
            ProfileError::InUse { pid: Some(pid) } => {
                Self::new(ErrorCode::ProfileInUse).with_number("pid", pid)
            }
            ProfileError::NotWritable(reason) => {
                let error =
                    Self::new(ErrorCode::ProfileNotWritable).with_word("kind", reason.code());
                match reason {
                    NotWritable::Other(kind) => error.with_system(kind),
                    _ => error,
                }
            }
            ProfileError::TooNew { found, known } => {
                Self::new(ErrorCode::ProfileTooNew).with_versions(found, known)
            }
            ProfileError::Damaged => ErrorCode::ProfileDamaged.into(),
            ProfileError::Io(kind) => Self::new(ErrorCode::ProfileDamaged)
                .with_system(kind)
                .caused_by(error),
        }
    }
}

impl From<KeyStoreError> for KeychainTrouble {
    fn from(error: KeyStoreError) -> Self {
        match error {
            KeyStoreError::Locked => Self::Locked,
            KeyStoreError::Dismissed => Self::Dismissed,
            KeyStoreError::Damaged => Self::Damaged,
            KeyStoreError::OtherProfile => Self::OtherProfile,
            _ => Self::Missing,
        }
    }
}

impl From<KeychainTrouble> for Error {
    fn from(trouble: KeychainTrouble) -> Self {
        let error = Self::new(ErrorCode::KeychainUnusable).caused_by(trouble);
        let kind = error.reason.clone();
        error.with_word("kind", kind)
    }
}

impl From<KeyStoreError> for Error {
    fn from(error: KeyStoreError) -> Self {
        let key_file = Self::new(ErrorCode::KeyFileUnusable).caused_by(error);
        match error {
            KeyStoreError::TooNew { found, known } => {
                Self::new(ErrorCode::KeysTooNew).with_versions(found, known)
            }
            KeyStoreError::WrongPassphrase => ErrorCode::PassphraseWrong.into(),
            KeyStoreError::Exposed { mode } => key_file
                .with_word("kind", "exposed")
                .with_word("mode", format!("{mode:o}")),
            KeyStoreError::Io(kind) => key_file.with_system(kind),
            KeyStoreError::AlreadyThere => key_file,
            _ => Self::from(KeychainTrouble::from(error)).with_reason(&key_file.reason),
        }
    }
}

impl From<BackupError> for Error {
    fn from(error: BackupError) -> Self {
        let damaged = |kind| {
            Self::new(ErrorCode::BackupDamaged)
                .with_word("kind", kind)
                .caused_by(error)
        };
        match error {
            BackupError::NotABackup => ErrorCode::BackupForeign.into(),
            BackupError::TooNew { found, known } => {
                Self::new(ErrorCode::BackupTooNew).with_versions(found, known)
            }
            BackupError::WrongPassphrase => ErrorCode::BackupPassphraseWrong.into(),
            BackupError::Damaged => damaged("changed"),
            BackupError::Truncated => damaged("truncated"),
            BackupError::Reordered => damaged("reordered"),
            BackupError::Appended => damaged("appended"),
            BackupError::Occupied => ErrorCode::BackupOccupied.into(),
            BackupError::WouldReplaceWhole => ErrorCode::BackupWouldReplace.into(),
            BackupError::TooManyGroups => {
                Self::new(ErrorCode::BackupTooManyGroups).with_number("max", GROUPS_MAX)
            }
            BackupError::NotSynced(kind) => Self::new(ErrorCode::BackupNotSynced).with_system(kind),
            BackupError::Full => ErrorCode::BackupNoRoom.into(),
            BackupError::Unwritable(kind) => Self::new(ErrorCode::FileUnwritable).with_system(kind),
            BackupError::Unreadable(kind) => Self::new(ErrorCode::FileUnreadable).with_system(kind),
            BackupError::Storage(fault) => fault.into(),
            BackupError::Closed | BackupError::Cancelled => ErrorCode::Closed.into(),
            BackupError::KeyStore(error) => error.into(),
            BackupError::Profile(error) => error.into(),
            BackupError::NoMemory => ErrorCode::NoMemory.into(),
        }
    }
}
