//! Identifies blobs, and makes them look like those of a newer release.

use sealpost_protocol::limit::TAG_BYTES;

/// Where a bare envelope has its version (field 7, behind the recipient's key).
const VERSION_AT: usize = 35;

/// A wrapper starts with field 7. These are its key and the lowest byte of its value.
const VERSION_KEY: u8 = 0x38;
const WRAPPER_VERSION: u8 = 0xd0;

/// Returns the authentication tag, which identifies a blob whatever its version.
pub(super) fn tag_of(blob: &[u8]) -> &[u8] {
    &blob[blob.len().saturating_sub(TAG_BYTES)..]
}

/// Sets the version of an envelope or a wrapper, where 1 stands for the current one.
pub(super) fn set_version(blob: &mut [u8], version: u8) {
    if let [VERSION_KEY, lowest, ..] = blob {
        *lowest = WRAPPER_VERSION + (version - 1);
    } else if let Some(byte) = blob.get_mut(VERSION_AT) {
        *byte = version;
    }
}
