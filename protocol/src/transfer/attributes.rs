//! What an offer says about its files beyond the listing: permissions, symlinks and what the sender
//! left out (`docs/wire/folders.md`).

use prost::Message as _;
use serde::{Deserialize, Serialize};

use crate::limit::FILE_ATTRIBUTES_BYTES_MAX;

/// The attributes of a transfer's files. Indexes, names and targets are untrusted.
#[derive(Clone, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct FileAttributes {
    /// The files that their owner may run.
    pub executable: EntrySet,
    /// The files and folders that not every user may read.
    pub private: EntrySet,
    /// The symlinks inside folders.
    pub symlinks: Vec<Symlink>,
    /// The paths of the first things that the sender left out, each with the reason.
    pub omitted: Vec<(String, ChangeKind)>,
    /// How many things the sender left out, including those that `omitted` has no room for.
    pub omitted_count: u32,
    /// Whether permissions or symlinks are missing. Every top-level item is then private.
    pub is_truncated: bool,
}

redacted_debug!(FileAttributes);

/// A symbolic link inside a folder.
#[derive(Clone, PartialEq, Eq)]
pub struct Symlink {
    /// The index in the listing of the folder that holds it.
    pub parent: u32,
    /// Its name in that folder.
    pub name: String,
    /// The path that it points to, with `/` between the components.
    pub target: String,
}

redacted_debug!(Symlink);

impl Symlink {
    /// Creates a symlink without checking it.
    #[must_use]
    pub const fn new(parent: u32, name: String, target: String) -> Self {
        Self {
            parent,
            name,
            target,
        }
    }
}

/// How a file differs from its original, or why it is missing. The variant names are stored.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum ChangeKind {
    /// The sender left it out for a reason that this version doesn't know.
    Omitted,
    /// It is a symlink that isn't certain to stay inside its top-level folder.
    LinkOutside,
    /// It is a device, a pipe or a socket.
    Special,
    /// The sender couldn't read it.
    Unreadable,
    /// Its name, or a symlink's target, isn't valid Unicode.
    NameNotUnicode,
    /// It is a symlink for which the offer had no room.
    LinkOverflow,
    /// It is a symlink that the save didn't create.
    LinkNotCreated,
    /// It is saved under another name.
    Renamed,
    /// It was saved without its executable bit.
    NotExecutable,
    /// It was saved where it can't be made private.
    NotPrivate,
}

/// The reasons for which a sender leaves something out. Each one's index is its number on the wire.
const OMISSIONS: [ChangeKind; 6] = [
    ChangeKind::Omitted,
    ChangeKind::LinkOutside,
    ChangeKind::Special,
    ChangeKind::Unreadable,
    ChangeKind::NameNotUnicode,
    ChangeKind::LinkOverflow,
];

/// A set of indexes into a listing. A run of neighbours takes as little room as one index.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct EntrySet {
    /// The start and the exclusive end of each run, in ascending order.
    bounds: Vec<u32>,
}

impl EntrySet {
    /// Adds an index. It is ignored unless it is greater than all that were added before.
    pub fn push(&mut self, index: u32) {
        let next = index.saturating_add(1);
        match self.bounds.last_mut() {
            Some(end) if *end >= index => *end = next.max(*end),
            _ => self.bounds.extend([index, next]),
        }
    }

    /// Whether the entry at `index` is in the set.
    #[must_use]
    pub fn contains(&self, index: usize) -> bool {
        let passed = self
            .bounds
            .partition_point(|bound| *bound as usize <= index);
        !passed.is_multiple_of(2)
    }

    fn to_runs(&self) -> Vec<u32> {
        let starts = core::iter::once(&0_u32).chain(&self.bounds);
        let runs = self.bounds.iter().zip(starts);
        runs.map(|(end, start)| end.saturating_sub(*start))
            .collect()
    }

    fn from_runs(runs: &[u32]) -> Option<Self> {
        let (mut bounds, mut end) = (Vec::new(), 0_u32);
        for run in runs {
            end = end.checked_add(*run)?;
            bounds.push(end);
        }
        runs.len().is_multiple_of(2).then_some(Self { bounds })
    }
}

impl FileAttributes {
    /// Removes what exceeds [`FILE_ATTRIBUTES_BYTES_MAX`], and returns the removed symlinks, which
    /// then count as omitted. Losing more than paths of `omitted` sets `is_truncated`.
    pub fn truncate(&mut self) -> Vec<Symlink> {
        let counters = WireAttributes {
            omitted_count: u32::MAX,
            is_truncated: true,
            ..WireAttributes::default()
        };
        let mut room = FILE_ATTRIBUTES_BYTES_MAX.saturating_sub(counters.encoded_len());
        let mut fits = |bytes: usize| {
            let left = room.checked_sub(bytes);
            room = left.unwrap_or(room);
            left.is_some()
        };
        let wire = self.to_wire();
        for set in [&mut self.private, &mut self.executable] {
            let alone = WireAttributes {
                private: set.to_runs(),
                ..WireAttributes::default()
            };
            if !fits(alone.encoded_len()) {
                (*set, self.is_truncated) = (EntrySet::default(), true);
            }
        }
        let symlinks = wire.symlinks.iter().map(field_bytes);
        let removed = self
            .symlinks
            .split_off(symlinks.take_while(|bytes| fits(*bytes)).count());
        let omitted = wire.omitted.iter().map(field_bytes);
        self.omitted
            .truncate(omitted.take_while(|bytes| fits(*bytes)).count());
        let count = u32::try_from(removed.len()).unwrap_or(u32::MAX);
        self.omitted_count = self.omitted_count.saturating_add(count);
        self.is_truncated |= count > 0;
        removed
    }

    /// Encodes the attributes as they stand in an offer.
    #[must_use]
    pub fn encode(&self) -> Vec<u8> {
        self.to_wire().encode_to_vec()
    }

    /// Malformed or oversized attributes count as truncated, so that no private file is exposed.
    #[must_use]
    pub fn decode(bytes: &[u8]) -> Self {
        let wire = WireAttributes::decode(bytes).ok();
        let wire = wire.filter(|wire| wire.encoded_len() <= FILE_ATTRIBUTES_BYTES_MAX);
        wire.and_then(Self::from_wire).unwrap_or_else(|| Self {
            is_truncated: true,
            ..Self::default()
        })
    }

    fn to_wire(&self) -> WireAttributes {
        let symlinks = self.symlinks.iter().map(|link| WireSymlink {
            parent: link.parent,
            name: link.name.clone(),
            target: link.target.clone(),
        });
        let omitted = self.omitted.iter().map(|(path, kind)| WireOmission {
            path: path.clone(),
            reason: OMISSIONS
                .iter()
                .position(|known| known == kind)
                .unwrap_or(0) as u32,
        });
        WireAttributes {
            executable: self.executable.to_runs(),
            private: self.private.to_runs(),
            symlinks: symlinks.collect(),
            omitted: omitted.collect(),
            omitted_count: self.omitted_count,
            is_truncated: self.is_truncated,
        }
    }

    fn from_wire(wire: WireAttributes) -> Option<Self> {
        let symlinks = wire.symlinks.into_iter();
        let symlinks = symlinks.map(|link| Symlink::new(link.parent, link.name, link.target));
        let omitted = wire.omitted.into_iter().map(|omission| {
            let kind = OMISSIONS.get(omission.reason as usize).copied();
            (omission.path, kind.unwrap_or(ChangeKind::Omitted))
        });
        Some(Self {
            executable: EntrySet::from_runs(&wire.executable)?,
            private: EntrySet::from_runs(&wire.private)?,
            symlinks: symlinks.collect(),
            omitted: omitted.collect(),
            omitted_count: wire.omitted_count,
            is_truncated: wire.is_truncated,
        })
    }
}

/// The size of a nested message, with its one-byte key and its length.
fn field_bytes(message: &impl prost::Message) -> usize {
    let bytes = message.encoded_len();
    bytes
        .saturating_add(prost::length_delimiter_len(bytes))
        .saturating_add(1)
}

#[derive(Clone, PartialEq, prost::Message)]
struct WireAttributes {
    #[prost(uint32, repeated, tag = "1")]
    executable: Vec<u32>,
    #[prost(uint32, repeated, tag = "2")]
    private: Vec<u32>,
    #[prost(message, repeated, tag = "3")]
    symlinks: Vec<WireSymlink>,
    #[prost(message, repeated, tag = "4")]
    omitted: Vec<WireOmission>,
    #[prost(uint32, tag = "5")]
    omitted_count: u32,
    #[prost(bool, tag = "6")]
    is_truncated: bool,
}

#[derive(Clone, PartialEq, prost::Message)]
struct WireSymlink {
    #[prost(uint32, tag = "1")]
    parent: u32,
    #[prost(string, tag = "2")]
    name: String,
    #[prost(string, tag = "3")]
    target: String,
}

#[derive(Clone, PartialEq, prost::Message)]
struct WireOmission {
    #[prost(string, tag = "1")]
    path: String,
    #[prost(uint32, tag = "2")]
    reason: u32,
}

#[cfg(test)]
mod tests {
    use super::*;

    fn set_of(indexes: impl IntoIterator<Item = u32>) -> EntrySet {
        let mut set = EntrySet::default();
        indexes.into_iter().for_each(|index| set.push(index));
        set
    }

    fn sample() -> FileAttributes {
        FileAttributes {
            executable: set_of([2, 3, 7]),
            private: set_of([0]),
            symlinks: vec![Symlink::new(1, "a".into(), "b".into())],
            omitted: vec![("c".into(), ChangeKind::Special)],
            omitted_count: 1,
            is_truncated: false,
        }
    }

    #[test]
    fn attributes_have_their_golden_bytes() {
        let fields = [
            "0a0402020301",
            "12020001",
            "1a0808011201611a0162",
            "22050a01631002",
            "2801",
        ];
        let bytes = hex::decode(fields.concat()).unwrap();
        assert_eq!(sample().encode(), bytes);
        let decoded = FileAttributes::decode(&bytes);
        assert_eq!(decoded, sample());
        let executable = (0..10).filter(|index| decoded.executable.contains(*index));
        assert_eq!(Vec::from_iter(executable), [2, 3, 7]);
    }

    #[test]
    fn only_lost_permissions_or_symlinks_count_as_truncation() {
        let mut cases = [sample(), sample(), sample(), sample()];
        cases[0].private = set_of(0..100_000);
        cases[1].omitted = vec![("name".into(), ChangeKind::Special); 5_000];
        cases[2].private = set_of((0..100_000).step_by(2));
        cases[3].symlinks = vec![Symlink::new(1, "a".into(), "b".into()); 5_000];
        for (mut case, is_truncated) in cases.into_iter().zip([false, false, true, true]) {
            let removed = case.truncate();
            assert_eq!(case.is_truncated, is_truncated);
            assert_eq!(case.omitted_count as usize, 1 + removed.len());
            assert_eq!(case.executable, sample().executable);
            assert_eq!(FileAttributes::decode(&case.encode()), case);
        }
    }

    #[test]
    fn malformed_or_oversized_attributes_count_as_truncated() {
        let mut oversized = sample();
        oversized.symlinks[0].target = "t".repeat(FILE_ATTRIBUTES_BYTES_MAX);
        for bytes in [vec![0xff], vec![0x0a, 1, 1], oversized.encode()] {
            let decoded = FileAttributes::decode(&bytes);
            assert!(decoded.is_truncated && decoded.symlinks.is_empty());
        }
        assert_eq!(FileAttributes::decode(&[]), FileAttributes::default());
    }
}
