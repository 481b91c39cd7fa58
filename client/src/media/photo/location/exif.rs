//! Empties the GPS directory of a TIFF structure, which is also what an EXIF block is.

use std::ops::Range;

const GPS_DIRECTORY_TAG: usize = 0x8825;
const EXIF_DIRECTORY_TAG: usize = 0x8769;
const IPTC_TAG: usize = 0x83bb;

/// Cameras write this GPS tag even when they have no position.
const GPS_VERSION_TAG: usize = 0;

const ENTRY_BYTES: usize = 12;

/// Limits for damaged files, whose directories can form a cycle.
const DIRECTORIES_MAX: usize = 256;
const ENTRIES_MAX: usize = 512;

/// A longer GPS value is damaged, and overwriting it could destroy the picture.
const GPS_VALUE_BYTES_MAX: usize = 1024;

/// Overwrites the location in `bytes`, which start with a TIFF header. Skips what is out of bounds.
pub(super) fn erase(bytes: &mut [u8]) {
    let mut tiff = Tiff {
        is_big_endian: bytes.starts_with(b"MM"),
        bytes,
    };
    let mut directories = Vec::from_iter(tiff.number(4, 4));
    for _ in 0..DIRECTORIES_MAX {
        let Some(directory) = directories.pop() else {
            return;
        };
        let entries = tiff.entries(directory);
        if let Some(last) = entries.last() {
            directories.extend(tiff.number(last + ENTRY_BYTES, 4));
        }
        for entry in entries {
            match (tiff.number(entry, 2), tiff.number(entry + 8, 4)) {
                (Some(GPS_DIRECTORY_TAG), Some(offset)) => tiff.empty_gps_directory(offset),
                (Some(EXIF_DIRECTORY_TAG), Some(offset)) => directories.push(offset),
                (Some(IPTC_TAG), Some(offset)) => {
                    super::erase_iptc(tiff.bytes.get_mut(offset..).unwrap_or_default());
                }
                _ => {}
            }
        }
    }
}

struct Tiff<'a> {
    bytes: &'a mut [u8],
    is_big_endian: bool,
}

impl Tiff<'_> {
    /// An unsigned number of two or four bytes.
    fn number(&self, offset: usize, length: usize) -> Option<usize> {
        let digits = self.bytes.get(offset..)?.get(..length)?.iter();
        let append = |number: usize, digit: &u8| number << 8 | usize::from(*digit);
        Some(match self.is_big_endian {
            true => digits.fold(0, append),
            false => digits.rev().fold(0, append),
        })
    }

    /// The offsets of a directory's entries, as far as they are within the bytes.
    fn entries(&self, directory: usize) -> Vec<usize> {
        // An offset of zero means "none", and the header takes eight bytes.
        let count = self.number(directory, 2).filter(|_| directory >= 8);
        (0..count.unwrap_or(0).min(ENTRIES_MAX))
            .map(|index| directory + 2 + index * ENTRY_BYTES)
            .take_while(|entry| entry + ENTRY_BYTES <= self.bytes.len())
            .collect()
    }

    /// Where an entry's value is, unless it is short enough to be in the entry.
    fn external_value(&self, entry: usize) -> Option<Range<usize>> {
        let unit: usize = match self.number(entry + 2, 2)? {
            3 | 8 => 2,
            4 | 9 | 11 => 4,
            5 | 10 | 12 => 8,
            _ => 1,
        };
        let length = unit.checked_mul(self.number(entry + 4, 4)?)?;
        let start = self.number(entry + 8, 4)?;
        let end = start.checked_add(length)?.min(self.bytes.len());
        ((5..=GPS_VALUE_BYTES_MAX).contains(&length) && (8..end).contains(&start))
            .then_some(start..end)
    }

    /// Zeroes the entries and their values. The version stays, because a valid directory needs it.
    fn empty_gps_directory(&mut self, directory: usize) {
        let entries = self.entries(directory);
        let is_version = |entry: &usize| self.number(*entry, 2) == Some(GPS_VERSION_TAG);
        if entries.iter().all(is_version) {
            return;
        }
        let kept = entries.first().is_some_and(is_version);
        let removed = &entries[usize::from(kept)..];
        let values = removed.iter().map(|entry| self.external_value(*entry));
        for value in Vec::from_iter(values.flatten()) {
            self.bytes[value].fill(0);
        }
        for entry in removed {
            self.bytes[*entry..][..ENTRY_BYTES].fill(0);
        }
        let count = match self.is_big_endian {
            true => u16::from(kept).to_be_bytes(),
            false => u16::from(kept).to_le_bytes(),
        };
        self.bytes[directory..][..2].copy_from_slice(&count);
    }
}
