//! The word list for wormhole codes, chosen so that a code can be dictated over the phone.
//!
//! It is a subset of the pairing words. Each word has at least four letters, and its first four are
//! unique. Any two words are more than one edit apart, or more than two if they start with the same
//! letter. No two have the same sequence of consonants, counting similar sounds as equal (b and p,
//! d and t, f and v, m and n, c and k, s and z). Both devices must use the same list, so a word
//! must never be changed, moved or replaced.

use crate::word_list::lines;

/// The words, in alphabetical order; each stands for ten bits.
pub(super) static WORDS: [&str; 1_024] = lines(include_str!("../../../words/codes.txt"));

/// The PGP word list by Patrick Juola and Philip Zimmermann, from which the other Magic Wormhole
/// clients make their codes. It is in lower case and alphabetical order, and only used for reading.
pub(super) static PGP_WORDS: [&str; 512] = lines(include_str!("../../../words/pgp.txt"));
