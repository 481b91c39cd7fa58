//! The names and parameters of the methods between a caller and the holder.

use std::path::{Path, PathBuf};

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use sealpost_engine::transfer::{Changes, FinishedSave};
use sealpost_protocol::transfer::Thumbnail;
use serde::{Deserialize, Serialize};

use crate::view::{FilePath, MessageIn, SaveFile};

pub(super) const INSPECT_PATHS: &str = "inspect_paths";
pub(super) const SAVE_WITH_UMASK: &str = "save_with_umask";
pub(super) const DESCRIBE_FILES: &str = "describe_files";
pub(super) const READ_SAVES: &str = "read_saves";
pub(super) const RECORD_SAVE: &str = "record_save";
pub(super) const SEND_PACKED: &str = "send_packed";

/// What is to be done at a path.
#[derive(Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Access {
    /// A file or folder is to be read.
    Read,
    /// Files are to be created in a folder.
    Write,
}

#[derive(Serialize, Deserialize)]
pub(super) struct InspectPaths {
    pub(super) paths: Vec<FilePath>,
    pub(super) access: Access,
}

impl InspectPaths {
    /// Returns what this process finds at each path. This blocks.
    pub(super) fn answer(self) -> Vec<Sight> {
        let paths = self.paths.into_iter().map(PathBuf::from);
        paths.map(|path| Sight::of(&path, self.access)).collect()
    }
}

/// What one process finds at a path.
#[derive(Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(super) struct Sight {
    /// The device and inode numbers, which are the same in every mount namespace.
    identity: Option<[u64; 2]>,
    is_allowed: bool,
}

impl Sight {
    #[cfg(unix)]
    fn of(path: &Path, access: Access) -> Self {
        use std::os::unix::fs::MetadataExt as _;

        let wanted = match access {
            Access::Read => rustix::fs::Access::READ_OK,
            Access::Write => rustix::fs::Access::WRITE_OK,
        };
        Self {
            identity: path.metadata().ok().map(|found| [found.dev(), found.ino()]),
            is_allowed: rustix::fs::access(path, wanted).is_ok(),
        }
    }

    #[cfg(not(unix))]
    fn of(_path: &Path, _access: Access) -> Self {
        Self::default()
    }

    pub(super) const fn is_missing(&self) -> bool {
        self.identity.is_none()
    }
}

/// The parameters of `save_file`, and the caller's umask.
#[derive(Serialize, Deserialize)]
pub(super) struct SaveWithUmask {
    #[serde(flatten)]
    pub(super) save: SaveFile,
    pub(super) umask: u32,
}

#[derive(Serialize, Deserialize)]
pub(super) struct RecordSave {
    #[serde(flatten)]
    pub(super) message: MessageIn,
    pub(super) save: FinishedSave,
    pub(super) changes: Changes,
}

#[derive(Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(super) struct SendPacked {
    pub(super) group: String,
    pub(super) id: String,
    pub(super) spool: String,
    pub(super) caption: String,
    pub(super) reply_to: Option<u64>,
    pub(super) thumbnail: Option<PackedThumbnail>,
    pub(super) to: Option<Vec<String>>,
}

#[derive(Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(super) struct PackedThumbnail {
    jpeg_base64: String,
    width: u32,
    height: u32,
}

impl PackedThumbnail {
    pub(super) fn decode(self) -> Option<Thumbnail> {
        Some(Thumbnail {
            jpeg: STANDARD.decode(self.jpeg_base64).ok()?,
            width: self.width,
            height: self.height,
        })
    }
}

impl From<Thumbnail> for PackedThumbnail {
    fn from(thumbnail: Thumbnail) -> Self {
        Self {
            jpeg_base64: STANDARD.encode(thumbnail.jpeg),
            width: thumbnail.width,
            height: thumbnail.height,
        }
    }
}
