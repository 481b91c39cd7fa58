//! Decides what a typed code of any Magic Wormhole client may mean.
//!
//! A code is a password, and its sender may have chosen any text. So a text that is itself a valid
//! code can have two readings, and only the user knows which one is right.

use super::words::PGP_WORDS;
use super::{CodeError, Nameplate, TypedCode, WormholeCode, checked, parts};

/// The ways to read a typed code.
pub struct CodeReadings {
    /// The reading in the words of a known list, if there is one, and otherwise the text itself.
    pub likely: TypedCode,
    /// The text itself, if it is a valid code and differs from `likely`.
    pub literal: Option<WormholeCode>,
}

impl CodeReadings {
    /// Reads a code for a user who can choose between the readings.
    ///
    /// # Errors
    ///
    /// Those of [`WormholeCode::read_any`].
    pub fn of(text: &str) -> Result<Self, CodeError> {
        let likely = match in_known_words(text) {
            Some(code) => TypedCode::uncorrected(code),
            None => WormholeCode::read_any(text)?,
        };
        let literal = WormholeCode::parse(text).ok();
        Ok(Self {
            literal: literal.filter(|literal| *literal != likely.code),
            likely,
        })
    }
}

/// The code in lower case and with hyphens, if all its words are in Sealpost's list or all are in
/// the PGP word list.
fn in_known_words(text: &str) -> Option<WormholeCode> {
    let own = WormholeCode::read_typed(text).ok();
    let own = own.filter(|typed| typed.corrected.is_empty());
    own.map(|typed| typed.code).or_else(|| in_pgp_words(text))
}

/// The code in lower case and with hyphens, if all its words are in the list of the other clients.
pub(super) fn in_pgp_words(text: &str) -> Option<WormholeCode> {
    let text = checked(text).ok()?.to_lowercase();
    let mut parts = parts(&text);
    let nameplate = Nameplate::parse(parts.next()?)?;
    let words: Vec<&str> = parts.collect();
    let is_listed = |word: &&str| PGP_WORDS.contains(word);
    (!words.is_empty() && words.iter().all(is_listed))
        .then(|| WormholeCode::of(nameplate, &words.join("-")))
}
