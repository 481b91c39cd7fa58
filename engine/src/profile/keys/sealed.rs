//! One key item, sealed in a [pair of files](twin_file) beside the databases.
//!
//! Layout: `"SPKS"` · format `u8` · the secret's id `[16]` · nonce `[24]` · the item, encrypted with
//! XChaCha20-Poly1305 and its name as associated data · check `[8]`.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::{fs, io};

use chacha20poly1305::XChaCha20Poly1305;
use chacha20poly1305::aead::{Aead as _, KeyInit as _, Payload};
use rand_core::Rng as _;
use zeroize::Zeroizing;

use super::{SecretId, Secrets};
use crate::db;
use crate::keys::layout::{check, checked, take};
use crate::keys::{KeyItem, KeyItemName, KeyStoreError};
use crate::os::{system_rng, twin_file};
use crate::profile::DATABASE_PREFIX;

const MAGIC: &[u8; 4] = b"SPKS";
const FORMAT: u8 = 1;
const CHECK_LABEL: &[u8] = b"sealpost sealed keys check v1";
const SUFFIX: &str = ".keys";
const NONCE_BYTES: usize = 24;

pub(super) fn file_name(name: &KeyItemName) -> String {
    name.subject().replace("group/", DATABASE_PREFIX) + SUFFIX
}

/// The secrets that the sealed files in `directory` need.
pub(super) fn secret_ids(directory: &Path) -> io::Result<BTreeSet<SecretId>> {
    let mut ids = BTreeSet::new();
    for entry in fs::read_dir(directory)? {
        let entry = entry?;
        let name = entry.file_name();
        let name = name.to_string_lossy();
        if name.trim_end_matches(twin_file::COPY).ends_with(SUFFIX)
            && let Ok(Some(bytes)) = twin_file::read_one(&entry.path())
            && let Ok((id, _)) = parse(&bytes)
        {
            ids.insert(*id);
        }
    }
    Ok(ids)
}

/// Splits a file into its secret's id, and its nonce with the ciphertext.
fn parse(bytes: &[u8]) -> Result<(&SecretId, &[u8]), KeyStoreError> {
    let rest = checked(CHECK_LABEL, bytes)?.strip_prefix(MAGIC);
    let mut rest = rest.ok_or(KeyStoreError::Damaged)?;
    match *take(&mut rest)? {
        [FORMAT] => Ok((take(&mut rest)?, rest)),
        [found] => Err(KeyStoreError::TooNew {
            found,
            known: FORMAT,
        }),
    }
}

pub(super) struct SealedItem<'a> {
    path: PathBuf,
    name: &'a KeyItemName,
}

impl<'a> SealedItem<'a> {
    pub(super) fn new(directory: &Path, name: &'a KeyItemName) -> Self {
        let path = directory.join(file_name(name));
        Self { path, name }
    }

    /// Returns `None` if both files are missing, or `secrets` lacks the one that opens them.
    pub(super) fn read(&self, secrets: &Secrets) -> Result<Option<KeyItem>, KeyStoreError> {
        let is_whole = |bytes: &[u8]| checked(CHECK_LABEL, bytes).is_ok();
        let Some(bytes) = twin_file::read(&self.path, is_whole)? else {
            return Ok(None);
        };
        let (id, mut msg) = parse(&bytes)?;
        let Some(secret) = secrets.get(id) else {
            return Ok(None);
        };
        let (nonce, aad) = (
            *take::<NONCE_BYTES>(&mut msg)?,
            self.name.as_str().as_bytes(),
        );
        let opened = cipher(secret).decrypt(&nonce.into(), Payload { msg, aad });
        let opened = opened.map_err(|_| KeyStoreError::Damaged)?;
        Ok(Some(KeyItem::from_bytes(opened)))
    }

    pub(super) fn write(
        &self,
        (id, secret): (&SecretId, &Zeroizing<[u8; 32]>),
        item: &KeyItem,
    ) -> Result<(), KeyStoreError> {
        let mut nonce = [0; NONCE_BYTES];
        system_rng().fill_bytes(&mut nonce);
        let (msg, aad) = (item.as_bytes(), self.name.as_str().as_bytes());
        let sealed = cipher(secret).encrypt(&nonce.into(), Payload { msg, aad });
        let sealed = sealed.map_err(|_| KeyStoreError::Failed)?;
        let mut bytes = [&MAGIC[..], &[FORMAT], id, &nonce, &sealed].concat();
        bytes.extend(check(CHECK_LABEL, &bytes));
        Ok(twin_file::write(&self.path, &bytes)?)
    }

    pub(super) fn set_aside(&self) -> Result<(), KeyStoreError> {
        let paths = twin_file::paths(&self.path);
        let mut found = paths.iter().filter(|path| path.exists());
        let retired = found.try_for_each(|path| db::file::retire(path));
        retired.map_err(|_| KeyStoreError::Io(io::ErrorKind::Other))
    }

    pub(super) fn remove(&self) -> Result<(), KeyStoreError> {
        Ok(twin_file::remove(&self.path)?)
    }
}

fn cipher(secret: &[u8; 32]) -> XChaCha20Poly1305 {
    XChaCha20Poly1305::new(secret.into())
}
