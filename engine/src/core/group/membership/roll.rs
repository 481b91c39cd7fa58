//! Numbers the known keys and manifests, so that `view` can work with bit sets.
//!
//! Computing the view tests hundreds of times whether a manifest lists a key, which would be slow
//! with byte-wise key comparisons. The [`ManifestIndex`] is rebuilt for each computation.

use std::collections::BTreeMap;

use sealpost_protocol::key::SigningPublic;
use sealpost_protocol::manifest::{ManifestHash, Member, SignedManifest};

use super::known::{KnownManifest, MembershipSnapshot};
use super::view::rank;

/// A set of key numbers or of manifest positions.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct BitSet(Vec<u64>);

impl BitSet {
    /// Adds `number`, and returns whether it was absent before.
    pub(super) fn insert(&mut self, number: usize) -> bool {
        let (word, bit) = place(number);
        if self.0.len() <= word {
            self.0.resize(word.saturating_add(1), 0);
        }
        let bits = self.0.get_mut(word);
        bits.is_some_and(|bits| {
            let is_new = *bits & bit == 0;
            *bits |= bit;
            is_new
        })
    }

    pub(super) fn remove(&mut self, number: usize) {
        let (word, bit) = place(number);
        if let Some(bits) = self.0.get_mut(word) {
            *bits &= !bit;
        }
    }

    pub(super) fn contains(&self, number: usize) -> bool {
        let (word, bit) = place(number);
        self.0.get(word).is_some_and(|bits| bits & bit != 0)
    }

    pub(super) fn is_empty(&self) -> bool {
        self.0.iter().all(|bits| *bits == 0)
    }

    pub(super) fn add_all(&mut self, others: &Self) {
        if self.0.len() < others.0.len() {
            self.0.resize(others.0.len(), 0);
        }
        for (bits, others) in self.0.iter_mut().zip(&others.0) {
            *bits |= others;
        }
    }

    pub(super) fn keep_all(&mut self, others: &Self) {
        let others = others.0.iter().chain(std::iter::repeat(&0));
        for (bits, others) in self.0.iter_mut().zip(others) {
            *bits &= others;
        }
    }

    pub(super) fn without(mut self, others: &Self) -> Self {
        for (bits, others) in self.0.iter_mut().zip(&others.0) {
            *bits &= !others;
        }
        self
    }

    /// The numbers, lowest first.
    pub(super) fn iter(&self) -> impl Iterator<Item = usize> {
        let words = (0_usize..).step_by(WORD_BITS).zip(&self.0);
        words.flat_map(|(first, bits)| {
            let set = (0..WORD_BITS).filter(move |bit| bits >> bit & 1 != 0);
            set.map(move |bit| first.saturating_add(bit))
        })
    }
}

impl FromIterator<usize> for BitSet {
    fn from_iter<I: IntoIterator<Item = usize>>(numbers: I) -> Self {
        let mut set = Self::default();
        for number in numbers {
            set.insert(number);
        }
        set
    }
}

const WORD_BITS: usize = 64;

const fn place(number: usize) -> (usize, u64) {
    (number / WORD_BITS, 1 << (number % WORD_BITS))
}

/// A known manifest, with its keys and its parent replaced by their numbers.
pub(super) struct Entry<'a> {
    /// The manifest's position among all known manifests, in ascending rank.
    pub(super) place: usize,
    pub(super) hash: ManifestHash,
    pub(super) known: &'a KnownManifest,
    pub(super) issuer: usize,
    /// The position of the parent, if the parent is known.
    pub(super) parent: Option<usize>,
    /// The numbers of the keys that the manifest lists.
    pub(super) lists: BitSet,
    /// The same numbers as in `lists`, in the order of the manifest's member list.
    numbers: Vec<usize>,
}

impl<'a> Entry<'a> {
    pub(super) const fn manifest(&self) -> &'a SignedManifest {
        &self.known.manifest
    }

    /// The members, each with its number.
    pub(super) fn members(&self) -> impl Iterator<Item = (usize, &'a Member)> {
        let numbers = self.numbers.iter().copied();
        numbers.zip(self.manifest().members())
    }
}

/// All known manifests in ascending rank, and the mapping between keys and their numbers.
pub(super) struct ManifestIndex<'a> {
    ascending: Vec<Entry<'a>>,
    places: BTreeMap<ManifestHash, usize>,
    keys: Vec<SigningPublic>,
    numbers: BTreeMap<SigningPublic, usize>,
}

impl<'a> ManifestIndex<'a> {
    pub(super) fn new(known: &'a MembershipSnapshot) -> Self {
        let mut ascending: Vec<_> = known.manifests.iter().collect();
        ascending.sort_by_key(|(hash, known)| rank(hash, &known.manifest));
        let places = ascending.iter().enumerate();
        let mut index = Self {
            places: places.map(|(place, (hash, _))| (**hash, place)).collect(),
            ascending: Vec::with_capacity(ascending.len()),
            keys: Vec::new(),
            numbers: BTreeMap::new(),
        };
        for key in known.base.keys() {
            index.give_number(key);
        }
        for (hash, known) in ascending {
            index.enter(*hash, known);
        }
        index
    }

    fn enter(&mut self, hash: ManifestHash, known: &'a KnownManifest) {
        let manifest = &known.manifest;
        let numbers = self.member_numbers(manifest);
        let issuer = self.give_number(manifest.issuer());
        let parent = manifest.parent();
        self.ascending.push(Entry {
            place: self.ascending.len(),
            hash,
            known,
            issuer,
            parent: parent.and_then(|parent| self.places.get(&parent).copied()),
            lists: numbers.iter().copied().collect(),
            numbers,
        });
    }

    /// Returns the number of each member. The previous manifest usually lists most of the same keys
    /// in the same order, so walking both lists together avoids most map lookups.
    fn member_numbers(&mut self, manifest: &SignedManifest) -> Vec<usize> {
        let last: Vec<_> = self.ascending.last().map_or_else(Vec::new, |last| {
            let members = last.members();
            members
                .map(|(number, member)| (number, member.keys.signing))
                .collect()
        });
        let mut last = last.into_iter().peekable();
        let members = manifest.members().iter().map(|member| member.keys.signing);
        let numbers = members.map(|key| {
            while last.next_if(|(_, before)| *before < key).is_some() {}
            match last.next_if(|(_, same)| *same == key) {
                Some((number, _)) => number,
                None => self.give_number(&key),
            }
        });
        numbers.collect()
    }

    fn give_number(&mut self, key: &SigningPublic) -> usize {
        *self.numbers.entry(*key).or_insert_with(|| {
            self.keys.push(*key);
            self.keys.len().saturating_sub(1)
        })
    }

    pub(super) fn ascending(&self) -> impl DoubleEndedIterator<Item = &Entry<'a>> {
        self.ascending.iter()
    }

    /// The manifests whose positions are in `places`, in ascending rank.
    pub(super) fn among<'s>(
        &'s self,
        places: &'s BitSet,
    ) -> impl DoubleEndedIterator<Item = &'s Entry<'a>> {
        self.ascending()
            .filter(|entry| places.contains(entry.place))
    }

    pub(super) fn parent(&self, entry: &Entry<'a>) -> Option<&Entry<'a>> {
        self.ascending.get(entry.parent?)
    }

    pub(super) fn with_hash(&self, hash: &ManifestHash) -> Option<&Entry<'a>> {
        self.ascending.get(*self.places.get(hash)?)
    }

    /// A manifest and its ancestors, as far as the parents are known.
    pub(super) fn lineage(&self, of: &ManifestHash) -> BitSet {
        let mut lineage = BitSet::default();
        let mut next = self.with_hash(of);
        while let Some(entry) = next.filter(|entry| lineage.insert(entry.place)) {
            next = self.parent(entry);
        }
        lineage
    }

    /// The number of `key`, or `None` if it appears neither in a manifest nor in the base.
    pub(super) fn number(&self, key: &SigningPublic) -> Option<usize> {
        self.numbers.get(key).copied()
    }

    /// The key of each number.
    pub(super) fn keys(&self, numbers: &BitSet) -> impl Iterator<Item = SigningPublic> {
        let keys = numbers.iter().filter_map(|number| self.keys.get(number));
        keys.copied()
    }
}
