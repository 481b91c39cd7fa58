//! Errors of profiles, key stores and backups.

use sealpost_engine::backup::{BackupError, GROUPS_MAX};
use sealpost_engine::keys::KeyStoreError;
use sealpost_engine::profile::{NotWritable, ProfileError};

use super::{Error, ErrorCode as E, KeychainTrouble};

impl From<ProfileError> for Error {
    fn from(error: ProfileError) -> Self {
        let not_writable = |kind| Self::new(E::ProfileNotWritable).with_word("kind", kind);
        match error {
            ProfileError::InvalidName => E::ProfileNameInvalid.into(),
            ProfileError::InUse { pid: None } => E::ProfileInUse.into(),
            ProfileError::InUse { pid: Some(pid) } => E::ProfileInUse.with_number("pid", pid),
            ProfileError::NotWritable(cause @ NotWritable::Other(kind)) => {
                not_writable(cause.code()).with_system(kind)
            }
            ProfileError::NotWritable(cause) => not_writable(cause.code()),
            ProfileError::TooNew { found, known } => E::ProfileTooNew.with_versions(found, known),
            ProfileError::Damaged => E::ProfileDamaged.into(),
            ProfileError::Io(kind) => E::ProfileDamaged.because("io").with_system(kind),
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
        E::KeychainUnusable.of_kind(match trouble {
            KeychainTrouble::Missing => "missing",
            KeychainTrouble::Locked => "locked",
            KeychainTrouble::Dismissed => "dismissed",
            KeychainTrouble::Damaged => "damaged",
            KeychainTrouble::OtherProfile => "otherProfile",
        })
    }
}

impl From<KeyStoreError> for Error {
    fn from(error: KeyStoreError) -> Self {
        match error {
            KeyStoreError::TooNew { found, known } => E::KeysTooNew.with_versions(found, known),
            KeyStoreError::WrongPassphrase => E::PassphraseWrong.into(),
            KeyStoreError::Exposed { mode } => E::KeyFileUnusable
                .of_kind("exposed")
                .with_word("mode", format!("{mode:o}")),
            KeyStoreError::Io(kind) => E::KeyFileUnusable.because("io").with_system(kind),
            KeyStoreError::AlreadyThere => E::KeyFileUnusable.because("alreadyThere"),
            KeyStoreError::Failed => Self::from(KeychainTrouble::Missing).with_reason("failed"),
            _ => KeychainTrouble::from(error).into(),
        }
    }
}

impl From<BackupError> for Error {
    fn from(error: BackupError) -> Self {
        match error {
            BackupError::NotABackup => E::BackupForeign.into(),
            BackupError::TooNew { found, known } => E::BackupTooNew.with_versions(found, known),
            BackupError::WrongPassphrase => E::BackupPassphraseWrong.into(),
            BackupError::Damaged => E::BackupDamaged
                .because("damaged")
                .with_word("kind", "changed"),
            BackupError::Truncated => E::BackupDamaged.of_kind("truncated"),
            BackupError::Reordered => E::BackupDamaged.of_kind("reordered"),
            BackupError::Appended => E::BackupDamaged.of_kind("appended"),
            BackupError::Occupied => E::BackupOccupied.into(),
            BackupError::TooManyGroups => E::BackupTooManyGroups.with_number("max", GROUPS_MAX),
            BackupError::NotSynced(kind) => Self::new(E::BackupNotSynced).with_system(kind),
            BackupError::Full => E::BackupNoRoom.into(),
            BackupError::Unwritable(kind) => Self::new(E::FileUnwritable).with_system(kind),
            BackupError::Unreadable(kind) => Self::new(E::FileUnreadable).with_system(kind),
            BackupError::Storage(fault) => fault.into(),
            BackupError::Closed | BackupError::Cancelled => E::Closed.into(),
            BackupError::KeyStore(error) => error.into(),
            BackupError::Profile(error) => error.into(),
            BackupError::NoMemory => E::NoMemory.into(),
        }
    }
}
