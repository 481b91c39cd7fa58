//! Serialises a [`Source`], so that its upload can resume after a restart.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use prost::Message;
use sealpost_protocol::transfer::Listing;

use super::{Item, Patch, Source};
use crate::os::home::MovedHome;

#[derive(Message)]
#[prost(skip_debug)]
struct StoredSource {
    #[prost(bytes = "vec", tag = "1")]
    listing: Vec<u8>,
    #[prost(bytes = "vec", repeated, tag = "2")]
    roots: Vec<Vec<u8>>,
    #[prost(sfixed64, repeated, tag = "3")]
    modified_ns: Vec<i64>,
    // Release 0.2 wrote a count of skipped files as field 4.
    #[prost(message, repeated, tag = "5")]
    patches: Vec<StoredPatch>,
    #[prost(btree_map = "uint32, bytes", tag = "6")]
    hashes: BTreeMap<u32, Vec<u8>>,
}

redacted_debug!(StoredSource(..));

#[derive(Message)]
#[prost(skip_debug)]
struct StoredPatch {
    /// The index in `roots` of the top-level item that contains the patched file.
    #[prost(uint64, tag = "1")]
    root: u64,
    /// The file's path within that item; empty for the item itself.
    #[prost(bytes = "vec", tag = "2")]
    inner: Vec<u8>,
    #[prost(uint64, tag = "3")]
    offset: u64,
    #[prost(bytes = "vec", tag = "4")]
    bytes: Vec<u8>,
}

redacted_debug!(StoredPatch(..));

impl Source {
    /// Serialises the source. Returns `None` if it has a spool, whose keys exist only in memory.
    pub(crate) fn encode(&self) -> Option<Vec<u8>> {
        if self.packed.is_some() {
            return None;
        }
        let mut stored = StoredSource {
            listing: self.listing.encode(),
            modified_ns: self.modified_ns.clone(),
            hashes: self.hashes.clone(),
            ..StoredSource::default()
        };
        for (root, (_, item)) in (0..).zip(&self.roots) {
            let Item::Path { path, patches } = item else {
                return None;
            };
            stored.roots.push(path_to_bytes(path)?);
            for (inner, patches) in patches {
                let inner = path_to_bytes(inner)?;
                stored
                    .patches
                    .extend(patches.iter().map(|patch| StoredPatch {
                        root,
                        inner: inner.clone(),
                        offset: patch.offset,
                        bytes: patch.bytes.clone(),
                    }));
            }
        }
        Some(stored.encode_to_vec())
    }

    /// The inverse of [`Self::encode`]. It touches no file.
    pub(crate) fn decode(bytes: &[u8], home: &MovedHome) -> Option<Self> {
        let stored = StoredSource::decode(bytes).ok()?;
        let mut by_root = vec![BTreeMap::<_, Vec<_>>::new(); stored.roots.len()];
        for patch in stored.patches {
            let files = by_root.get_mut(usize::try_from(patch.root).ok()?)?;
            let (inner, offset, bytes) = (path_from_bytes(patch.inner)?, patch.offset, patch.bytes);
            files
                .entry(inner)
                .or_default()
                .push(Patch { offset, bytes });
        }
        let roots = stored.roots.into_iter().zip(by_root);
        let roots = roots.map(|(path, patches)| {
            let mut path = path_from_bytes(path)?;
            home.follow(&mut path);
            Some(Item::Path { path, patches })
        });
        let roots = roots.collect::<Option<_>>()?;
        let listing = Listing::decode(&stored.listing).ok()?;
        Self::new(listing, roots, stored.modified_ns, stored.hashes)
    }
}

fn path_to_bytes(path: &Path) -> Option<Vec<u8>> {
    let is_decodable = cfg!(unix) || path.to_str().is_some();
    is_decodable.then(|| path.as_os_str().as_encoded_bytes().to_vec())
}

#[cfg(unix)]
fn path_from_bytes(bytes: Vec<u8>) -> Option<PathBuf> {
    use std::os::unix::ffi::OsStringExt;
    Some(std::ffi::OsString::from_vec(bytes).into())
}

#[cfg(not(unix))]
fn path_from_bytes(bytes: Vec<u8>) -> Option<PathBuf> {
    String::from_utf8(bytes).ok().map(PathBuf::from)
}
