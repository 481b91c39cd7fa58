//! Frames the records of a backup, each with a length of four bytes.
//!
//! The profile comes first. Each group follows with its messages and their files, its issues, its
//! membership history and its tombstones. The last record counts the groups.

use std::io::{Read, Write};

use prost::Message as _;

use super::BackupError;
use super::seal::{Opener, Sealer};
use crate::core::backup_record::{Kind, Record};

/// The longest record: a chunk of 1 MiB, with its field's key and length.
pub(super) const RECORD_BYTES_MAX: usize = (1 << 20) + 4;

/// Writes a record.
pub(super) fn write<W: Write>(to: &mut Sealer<W>, kind: Kind) -> Result<(), BackupError> {
    let record = Record { kind: Some(kind) };
    let bytes = zeroize::Zeroizing::new(record.encode_to_vec());
    if bytes.len() > RECORD_BYTES_MAX {
        // No row that this program wrote is so long.
        return Err(crate::core::error::StorageFault::Damaged.into());
    }
    let length = u32::try_from(bytes.len()).unwrap_or(u32::MAX);
    to.write(&length.to_be_bytes())?;
    to.write(&bytes)
}

/// Reads the next record.
pub(super) fn read<R: Read>(from: &mut Opener<R>) -> Result<Kind, BackupError> {
    let mut length = [0; 4];
    from.read(&mut length)?;
    let length = usize::try_from(u32::from_be_bytes(length)).unwrap_or(usize::MAX);
    if length > RECORD_BYTES_MAX {
        return Err(BackupError::Damaged);
    }
    let mut bytes = zeroize::Zeroizing::new(vec![0; length]);
    from.read(&mut bytes)?;
    let record = Record::decode(bytes.as_slice()).map_err(|_| BackupError::Damaged)?;
    record.kind.ok_or(BackupError::Damaged)
}
