//! A transfer's [`FileAttributes`] outside an offer, in the encoding that they have inside one.

use crate::transfer::FileAttributes;

/// Encodes the attributes.
#[must_use]
pub fn encode(attributes: &FileAttributes) -> Vec<u8> {
    attributes.encode()
}

/// Decodes attributes. Malformed or oversized ones count as truncated.
#[must_use]
pub fn decode(bytes: &[u8]) -> FileAttributes {
    FileAttributes::decode(bytes)
}
