//! Unique names on disk for the entries of a listing.
//!
//! [`safe_name`] sanitises a single name. This module prevents two names from colliding on the
//! destination's file system, by numbering the later one: `a.txt`, `A (2).txt`.

use std::collections::{HashMap, HashSet};

use sealpost_protocol::limit::FILE_NAME_BYTES_MAX;
use sealpost_protocol::transfer::{Entry, Listing, safe_inner_name, safe_item_name, safe_name};
use serde::{Deserialize, Serialize};
use sha2::{Digest, Sha256};
use unicode_normalization::UnicodeNormalization;

/// The bytes reserved in a name for the longest number suffix, ` (4294967295)`.
const NUMBER_BYTES_MAX: usize = 13;
/// The longest suffix, from the last dot on, that is treated as a file extension.
const EXTENSION_BYTES_MAX: usize = 64;
/// The number that stands for a name without a suffix. The first duplicate gets ` (2)`.
pub(super) const UNNUMBERED: u32 = 1;

/// A hash of the parent's index and the case-folded name. Hashing bounds memory for long names.
type Key = [u8; 16];

/// Which names a file system can hold inside a saved folder. It is part of the stored format. The
/// default suits every file system, and is what release 0.2 used.
#[derive(Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Naming {
    /// Whether it accepts the characters and names that Windows reserves.
    pub(super) is_posix: bool,
    pub(super) folding: Folding,
}

/// Which differences between two names a file system ignores.
#[derive(Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(super) enum Folding {
    #[default]
    CaseAndForm,
    /// Only the Unicode normalisation form.
    Form,
    Exact,
}

impl Naming {
    /// Whether `name` can be saved as it is.
    pub(super) fn keeps(self, name: &str) -> bool {
        self.sanitise(name) == name
    }

    fn sanitise(self, name: &str) -> String {
        if self.is_posix {
            safe_inner_name(name)
        } else {
            safe_name(name)
        }
    }
}

/// A safe name, before numbering.
pub(super) struct Name {
    text: String,
    parent: Option<u32>,
    is_folder: bool,
    folding: Folding,
}

impl Name {
    /// Returns the sanitised name of an entry.
    ///
    /// A top-level name never starts with a dot, so it can't collide with a partial folder.
    pub(super) fn of(entry: &Entry, naming: Naming) -> Self {
        let text = match entry.parent {
            Some(_) => naming.sanitise(&entry.name),
            None => safe_item_name(&entry.name),
        };
        Self {
            text,
            parent: entry.parent,
            is_folder: entry.size.is_none(),
            folding: naming.folding,
        }
    }

    /// The name of a top-level item that is already safe, or that the user chose.
    pub(super) fn top_level(text: String, is_folder: bool) -> Self {
        Self {
            text,
            parent: None,
            is_folder,
            folding: Folding::CaseAndForm,
        }
    }

    /// The name with a number before its extension.
    pub(super) fn numbered(&self, number: u32) -> String {
        if number == UNNUMBERED {
            return self.text.clone();
        }
        let (stem, extension) = self.text.split_at(self.extension_start());
        let room = FILE_NAME_BYTES_MAX - NUMBER_BYTES_MAX - extension.len();
        let (stem, _) = stem.split_at(stem.floor_char_boundary(room));
        format!("{stem} ({number}){extension}")
    }

    fn extension_start(&self) -> usize {
        let dot_in = |text: &str| text.rfind('.').filter(|dot| *dot > 0);
        let start = dot_in(&self.text)
            .filter(|dot| !self.is_folder && self.text.len() - dot <= EXTENSION_BYTES_MAX);
        let Some(start) = start else {
            return self.text.len();
        };
        let (stem, _) = self.text.split_at(start);
        let is_tar = |dot: &usize| stem.split_at(*dot).1.eq_ignore_ascii_case(".tar");
        dot_in(stem).filter(is_tar).unwrap_or(start)
    }

    fn key(&self, number: u32) -> Key {
        let name = self.numbered(number);
        let folded = match self.folding {
            Folding::CaseAndForm => fold(&name),
            Folding::Form => fold_form(&name),
            Folding::Exact => name,
        };
        let hash = Sha256::new()
            .chain_update(self.parent.map_or(u64::MAX, u64::from).to_be_bytes())
            .chain_update(folded)
            .finalize();
        let mut key = Key::default();
        key.copy_from_slice(&hash[..size_of::<Key>()]);
        key
    }
}

/// Folds case and Unicode form, so that names which a file system may treat as equal are equal.
fn fold(name: &str) -> String {
    if name.is_ascii() {
        return name.to_ascii_uppercase();
    }
    // Lower case first: the upper case of ẞ is itself, but that of ß is SS.
    fold_form(name)
        .to_lowercase()
        .to_uppercase()
        .nfd()
        .collect()
}

fn fold_form(name: &str) -> String {
    name.nfd().filter(|c| !is_ignorable(*c)).collect()
}

/// Whether HFS+, or ext4 with case folding, ignores this character when it compares names.
const fn is_ignorable(letter: char) -> bool {
    matches!(
        letter,
        '\u{ad}'
            | '\u{34f}'
            | '\u{115f}'..='\u{1160}'
            | '\u{17b4}'..='\u{17b5}'
            | '\u{180b}'..='\u{180f}'
            | '\u{200b}'..='\u{200f}'
            | '\u{2060}'..='\u{206f}'
            | '\u{3164}'
            | '\u{fe00}'..='\u{fe0f}'
            | '\u{feff}'
            | '\u{ffa0}'
            | '\u{e0000}'..='\u{e0fff}'
    )
}

/// The names that are already assigned.
#[derive(Default)]
pub(super) struct Taken {
    names: HashSet<Key>,
    /// The last number tried for each family of numbered names, so that none is tried twice.
    /// Long names that are cut to the same stem are one family.
    last_numbers: HashMap<Key, u32>,
}

impl Taken {
    /// Reserves the name without a number. Returns whether it was free.
    pub(super) fn claim(&mut self, name: &Name) -> bool {
        self.names.insert(name.key(UNNUMBERED))
    }

    /// Reserves and returns the next free number for the name.
    pub(super) fn claim_number(&mut self, name: &Name) -> u32 {
        let family = name.key(UNNUMBERED + 1);
        let number = self.last_numbers.entry(family).or_insert(UNNUMBERED);
        loop {
            *number += 1;
            if self.names.insert(name.key(*number)) {
                return *number;
            }
        }
    }
}

/// The names of a listing's entries. They depend only on the listing and the naming, so that a
/// resumed save finds its files again.
pub(super) struct UniqueNames {
    listing: Listing,
    naming: Naming,
    numbers: Vec<u32>,
}

impl UniqueNames {
    /// Assigns the names. Top-level items are called 0, 1, 2 and so on in the partial folder.
    pub(super) fn new(listing: Listing, naming: Naming) -> Self {
        let entries = listing.entries();
        let mut taken = Taken::default();
        let mut numbers = vec![UNNUMBERED; entries.len()];
        let (mut cleaned, mut duplicates) = (Vec::new(), Vec::new());
        let mut items = 0;
        // Number the duplicates last, so that `a (2)` never displaces a file of that name.
        for (index, entry) in entries.iter().enumerate() {
            if entry.parent.is_none() {
                numbers[index] = items;
                items += 1;
                continue;
            }
            let name = Name::of(entry, naming);
            // A cleaned name displaces no intact one either, except in the naming of release 0.2.
            if naming.is_posix && name.text != entry.name {
                cleaned.push(index);
            } else if !taken.claim(&name) {
                duplicates.push(index);
            }
        }
        cleaned.retain(|index| !taken.claim(&Name::of(&entries[*index], naming)));
        for index in duplicates.into_iter().chain(cleaned) {
            numbers[index] = taken.claim_number(&Name::of(&entries[index], naming));
        }
        Self {
            listing,
            naming,
            numbers,
        }
    }

    pub(super) const fn listing(&self) -> &Listing {
        &self.listing
    }

    pub(super) const fn naming(&self) -> Naming {
        self.naming
    }

    /// An entry's name once the top-level items have been moved to the names `items`.
    pub(super) fn published(&self, index: usize, items: &[String]) -> Option<String> {
        match self.entries()[index].parent {
            None => items.get(self.numbers[index] as usize).cloned(),
            Some(_) => Some(self.get(index)),
        }
    }

    pub(super) fn entries(&self) -> &[Entry] {
        self.listing.entries()
    }

    pub(super) fn get(&self, index: usize) -> String {
        let (entry, number) = (&self.entries()[index], self.numbers[index]);
        match entry.parent {
            None => number.to_string(),
            Some(_) => Name::of(entry, self.naming).numbered(number),
        }
    }
}

#[cfg(test)]
mod tests {
    use std::path::{Component, Path};

    use proptest::prelude::*;

    use super::*;

    fn entry(parent: Option<u32>, name: &str, size: Option<u64>) -> Entry {
        Entry {
            parent,
            name: name.to_owned(),
            size,
            modified_s: 0,
        }
    }

    /// Returns the names assigned to files called `names` that share one folder.
    fn unique(names: &[impl AsRef<str>]) -> Vec<String> {
        let files = names.iter().map(|n| entry(Some(0), n.as_ref(), Some(0)));
        let entries = std::iter::once(entry(None, "folder", None)).chain(files);
        let unique = UniqueNames::new(Listing::new(entries.collect()).unwrap(), Naming::default());
        (1..=names.len()).map(|index| unique.get(index)).collect()
    }

    #[test]
    fn later_duplicates_are_numbered_before_the_extension() {
        assert_eq!(
            unique(&["a.txt", "A.TXT", "a (2).txt", "b.tar.gz", "b.tar.gz"]),
            [
                "a.txt",
                "A (3).TXT",
                "a (2).txt",
                "b.tar.gz",
                "b (2).tar.gz"
            ]
        );
        let folder = Name::of(&entry(None, "v1.2", None), Naming::default());
        assert_eq!(folder.numbered(2), "v1.2 (2)");
    }

    #[test]
    fn case_and_normalisation_collide_but_accents_do_not() {
        for (a, b) in [("é", "e\u{301}"), ("ß", "ẞ"), ("σ", "ς"), ("k", "\u{212a}")] {
            assert!(unique(&[a, b])[1].ends_with(" (2)"), "{a} {b}");
        }
        assert_eq!(unique(&["e", "é", "x2", "x²"]), ["e", "é", "x2", "x²"]);
    }

    #[test]
    fn only_top_level_names_lose_their_leading_dot() {
        let top = Name::of(&entry(None, ".bash_profile", Some(1)), Naming::default());
        assert_eq!(top.numbered(UNNUMBERED), "_.bash_profile");
        assert_eq!(unique(&[".gitignore"]), [".gitignore"]);
    }

    #[test]
    fn long_names_with_one_stem_share_a_counter() {
        let mut taken = Taken::default();
        for index in 0..500 {
            let text = format!("{}{index:05}", "x".repeat(250));
            let name = Name::top_level(text, false);
            assert_eq!(taken.claim_number(&name), index + 2);
        }
        assert_eq!(taken.last_numbers.len(), 1);
    }

    fn hostile_name() -> impl Strategy<Value = String> {
        let parts = [
            ".", "..", "/", "\\", "a", "A", "é", "e\u{301}", " ", " (2)", "CON", "nul", ":", "\0",
            "\n", "\u{202e}", "\u{200d}", ".exe", ".tar", "ß", "SS", "C:",
        ];
        let part = prop_oneof![
            8 => proptest::sample::select(parts.to_vec()).prop_map(str::to_owned),
            1 => Just("ü".repeat(100)),
            1 => any::<char>().prop_map(String::from),
        ];
        proptest::collection::vec(part, 1..5).prop_map(|parts| parts.concat())
    }

    proptest! {
        #[test]
        fn names_are_distinct_single_components(
            names in proptest::collection::vec(hostile_name(), 1..30),
        ) {
            let names = [names.clone(), names].concat();
            let given = unique(&names);
            prop_assert_eq!(&given, &unique(&names));
            let mut seen = HashSet::new();
            for (name, original) in given.iter().zip(&names) {
                let components: Vec<_> = Path::new(name).components().collect();
                prop_assert_eq!(components, [Component::Normal(name.as_ref())]);
                prop_assert!(name.len() <= FILE_NAME_BYTES_MAX);
                prop_assert!(!name.contains(['\\', ':', '\0', '\n', '\u{202e}']), "{name:?}");
                prop_assert!(!name.ends_with(['.', ' ']));
                let stem = name.split('.').next().unwrap().trim_end().to_uppercase();
                prop_assert!(stem != "CON" && stem != "NUL");
                let is_program = |name: &str| Path::new(name).extension() == Some("exe".as_ref());
                prop_assert_eq!(is_program(name), is_program(&safe_name(original)));
                prop_assert!(seen.insert(name.nfc().collect::<String>().to_lowercase()));
            }
        }
    }
}
