//! The list of pairing words, which is the same in every interface language.
//!
//! It holds common English words of three to eight letters in alphabetical order, without
//! homophones or offensive words. The first four letters of each word are unique. Both devices must
//! use the same list, so a word must never be changed, moved or replaced.

use crate::word_list::lines;

/// The words; each stands for eleven bits, its index.
///
/// The list is Sealpost's own, because the usual one has a licence that the project doesn't allow.
pub(super) static WORDS: [&str; 2_048] = lines(include_str!("../../words/pairing.txt"));
