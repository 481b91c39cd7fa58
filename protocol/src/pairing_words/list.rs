//! The one list of the pairing words, the same in every language of the interface.
//!
//! Everyday English words of three to eight letters, in alphabetical order. The first four
//! letters tell any two apart, words that sound alike are kept to one, and unkind ones are left
//! out. Both devices must have the same list: a word is never changed, moved or replaced.

use crate::word_list::lines;

/// The words; each stands for eleven bits, its index.
///
/// The list is Sealpost's own, because the usual one has a licence that the project doesn't allow.
pub(super) static WORDS: [&str; 2_048] = lines(include_str!("../../words/pairing.txt"));
