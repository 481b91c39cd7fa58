//! Random files and folders to send.

use std::path::{Path, PathBuf};

use anyhow::{Context as _, ensure};
use sealpost_tests::fixtures::file_tree::{digest, write_random};

/// What is sent.
pub struct Source {
    /// The file or folder.
    pub path: PathBuf,
    /// The size of all its files.
    pub bytes: u64,
    digest: [u8; 32],
}

impl Source {
    /// The name of the file or folder.
    pub const NAME: &str = "data";

    /// Writes one file into `folder`.
    ///
    /// # Errors
    ///
    /// It can't be written.
    pub fn file(folder: &Path, bytes: u64) -> anyhow::Result<Self> {
        write_random(&folder.join(Self::NAME), bytes)?;
        Self::of(folder, bytes)
    }

    /// Writes a tree of files of 4 KiB into `folder`.
    ///
    /// # Errors
    ///
    /// They can't be written.
    pub fn folder(folder: &Path, files: u64) -> anyhow::Result<Self> {
        for number in 0..files {
            let name = format!("{}/{:03}/{number:05}.bin", Self::NAME, number / 100);
            write_random(&folder.join(name), 4_096)?;
        }
        Self::of(folder, files * 4_096)
    }

    fn of(folder: &Path, bytes: u64) -> anyhow::Result<Self> {
        let path = folder.join(Self::NAME);
        let digest = digest(&path)?;
        Ok(Self {
            path,
            bytes,
            digest,
        })
    }

    /// Checks the copy in `folder`.
    ///
    /// # Errors
    ///
    /// It is missing or differs.
    pub fn verify(&self, folder: &Path) -> anyhow::Result<()> {
        let copy = digest(&folder.join(Self::NAME)).context("nothing arrived")?;
        ensure!(copy == self.digest, "what arrived is not what was sent");
        Ok(())
    }
}
