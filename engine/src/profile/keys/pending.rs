//! The private file that holds a new secret until the keychain is known to have kept it.
//!
//! KWallet writes its file 5 s after a change and answers from memory meanwhile, so reading an item
//! back at once proves nothing.

use std::path::Path;
use std::{fs, io};

use zeroize::Zeroizing;

use super::Secrets;
use crate::keys::layout::{CHECK_BYTES, check, checked};
use crate::os::{durable_file, twin_file};

const FILE_NAME: &str = "secret.pending";
const CHECK_LABEL: &[u8] = b"sealpost pending secret check v1";
const ENTRY_BYTES: usize = 16 + 32;

/// How long after its write a keychain must still have a secret.
const CONFIRMATION_DELAY_MS: u64 = 60_000;

pub(super) const fn is_due(since_ms: u64, now_ms: u64) -> bool {
    now_ms.abs_diff(since_ms) >= CONFIRMATION_DELAY_MS
}

#[derive(Default)]
pub(super) struct Pending {
    /// When the secrets were written to the keychain; 0 if the file is damaged.
    pub(super) since_ms: u64,
    pub(super) secrets: Secrets,
}

impl Pending {
    pub(super) fn read(directory: &Path) -> io::Result<Option<Self>> {
        let bytes = twin_file::read_one(&directory.join(FILE_NAME))?;
        Ok(bytes.map(|bytes| Self::decode(&bytes).unwrap_or_default()))
    }

    fn decode(bytes: &[u8]) -> Option<Self> {
        let (since_ms, entries) = checked(CHECK_LABEL, bytes).ok()?.split_first_chunk()?;
        let entry = |entry: &[u8; ENTRY_BYTES]| {
            Some((*entry.first_chunk()?, Zeroizing::new(*entry.last_chunk()?)))
        };
        Some(Self {
            since_ms: u64::from_be_bytes(*since_ms),
            secrets: entries.as_chunks().0.iter().filter_map(entry).collect(),
        })
    }

    pub(super) fn write(&self, directory: &Path) -> io::Result<()> {
        let capacity = 8 + self.secrets.len() * ENTRY_BYTES + CHECK_BYTES;
        let mut bytes = Zeroizing::new(Vec::with_capacity(capacity));
        bytes.extend(self.since_ms.to_be_bytes());
        for (id, secret) in &self.secrets {
            bytes.extend(id.iter().chain(secret.iter()));
        }
        let check = check(CHECK_LABEL, &bytes);
        bytes.extend(check);
        durable_file::replace(&directory.join(FILE_NAME), &bytes)
    }

    /// Overwrites the file and removes it, if there is one.
    pub(super) fn erase(directory: &Path) -> io::Result<()> {
        let path = directory.join(FILE_NAME);
        let Ok(metadata) = fs::metadata(&path) else {
            return Ok(());
        };
        let length = metadata.len().min(twin_file::BYTES_MAX);
        twin_file::overwrite(&path, &vec![0; length.try_into().unwrap_or_default()])?;
        durable_file::sync(&path)?;
        durable_file::remove(&path)
    }
}
