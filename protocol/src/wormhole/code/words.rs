//! The words of typed codes, made to be said over the phone and typed by somebody else.
//!
//! A selection of the pairing words: of four letters or more, no two that one wrong, missing,
//! added or swapped letter turns into each other, none that a second one does where the first
//! letter is the same, and no two with the same consonants in the same order once those are
//! taken together that are hard to tell apart by ear (b and p, d and t, f and v, m and n, c and
//! k, s and z). The first four letters tell any two apart. Both devices must have the
//! same list: a word is never changed, moved or replaced.

use crate::word_list::lines;

/// The words, in alphabetical order; each stands for ten bits.
pub(super) static WORDS: [&str; 1_024] = lines(include_str!("../../../words/codes.txt"));
