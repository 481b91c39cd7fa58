//! The word lists for generated device names. Changing a word would rename existing devices.

use crate::word_list::lines;

/// First words: kind qualities.
pub(super) const QUALITIES: [&str; 120] = lines(include_str!("../../words/qualities.txt"));

/// Second words: animals.
pub(super) const ANIMALS: [&str; 120] = lines(include_str!("../../words/animals.txt"));
