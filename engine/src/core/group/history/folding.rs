//! Normalises (*folds*) text for search, and maps matches back to the original text.
//!
//! Folding removes differences in Unicode composition, character width, case and accents. It
//! ignores the locale, so a Turkish dotless i matches an ordinary i.
//!
//! Each cluster (a letter with its combining marks) is folded independently of its neighbours, so a
//! search term folds the same way on its own as inside a stored text.

use std::ops::Range;

use unicode_normalization::UnicodeNormalization;
use unicode_normalization::char::is_combining_mark;

/// A folded text, with a map from its byte offsets to those of the original.
pub(crate) struct Folded {
    text: String,
    /// For each cluster, its offset in the folded text and its byte range in the original.
    clusters: Vec<(usize, Range<usize>)>,
}

impl Folded {
    pub(crate) fn of(text: &str) -> Self {
        let mut folded = Self {
            text: String::with_capacity(text.len()),
            clusters: Vec::new(),
        };
        let mut begin = 0;
        for (place, letter) in text.char_indices() {
            if place > begin && !is_joined(letter) {
                folded.add(text, begin..place);
                begin = place;
            }
        }
        if begin < text.len() {
            folded.add(text, begin..text.len());
        }
        folded
    }

    pub(crate) fn text(&self) -> &str {
        &self.text
    }

    /// Returns up to `limit` matches of the already folded `term`, as byte ranges of the original.
    pub(crate) fn find(&self, term: &str, limit: usize) -> Vec<Range<usize>> {
        let places = self.text.match_indices(term).take(limit);
        places
            .filter_map(|(begin, found)| {
                let last = begin.saturating_add(found.len()).saturating_sub(1);
                let (begin, last) = (self.cluster(begin)?, self.cluster(last)?);
                Some(begin.start..last.end)
            })
            .collect()
    }

    /// The part of the original that a byte of the folded text came from.
    fn cluster(&self, place: usize) -> Option<&Range<usize>> {
        let after = self.clusters.partition_point(|(begin, _)| *begin <= place);
        let (_, original) = self.clusters.get(after.checked_sub(1)?)?;
        Some(original)
    }

    fn add(&mut self, text: &str, original: Range<usize>) {
        let Some(cluster) = text.get(original.clone()) else {
            return;
        };
        self.clusters.push((self.text.len(), original));
        match cluster.as_bytes() {
            [byte] if byte.is_ascii() => self.text.push(char::from(byte.to_ascii_lowercase())),
            _ => {
                let letters = cluster.nfkc().flat_map(fold_case).nfkd().enumerate();
                // Keep an accent that has no base letter, or it couldn't be searched for.
                let plain = letters.filter(|(place, letter)| *place == 0 || !is_accent(*letter));
                let plain = plain.map(|(_, letter)| without_stroke(letter));
                self.text.extend(plain.nfkc());
            }
        }
    }
}

/// Whether it is a mark that people leave out when typing: a Latin, Greek or Cyrillic accent, or
/// a Hebrew or Arabic vowel point. U+0338 negates a mathematical sign, so it stays.
const fn is_accent(letter: char) -> bool {
    matches!(
        letter,
        '\u{300}'..='\u{337}' | '\u{339}'..='\u{36f}' | '\u{5b0}'..='\u{5bd}' | '\u{64b}'..='\u{652}'
    )
}

/// Removes the stroke from letters for which Unicode defines no decomposition.
const fn without_stroke(letter: char) -> char {
    match letter {
        'ø' => 'o',
        'ł' => 'l',
        'đ' => 'd',
        'ħ' => 'h',
        other => other,
    }
}

/// Folds case without context, so that final and ordinary sigma match. Going through upper case
/// turns ß into ss, and lower-casing first does the same for ẞ.
fn fold_case(letter: char) -> impl Iterator<Item = char> {
    letter
        .to_lowercase()
        .flat_map(char::to_uppercase)
        .flat_map(char::to_lowercase)
}

/// Whether `letter` continues the previous cluster: a combining mark, a Hangul vowel or final
/// consonant, or a half-width kana sound mark.
fn is_joined(letter: char) -> bool {
    matches!(letter, '\u{1160}'..='\u{11ff}' | '\u{ff9e}' | '\u{ff9f}') || is_combining_mark(letter)
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    fn fold(text: &str) -> String {
        Folded::of(text).text().to_owned()
    }

    #[test]
    fn equivalent_spellings_fold_to_the_same_text() {
        let alike = [
            ("Straße", "STRASSE"),
            ("Straße", "STRAẞE"),
            ("ΟΔΥΣΣΕΎΣ", "οδυσσεύς"),
            ("Привет, Ёж", "привет, ёж"),
            ("caf\u{e9}", "cafe\u{301}"),
            ("\u{1100}\u{1161}\u{11a8}", "\u{ac01}"),
            ("ﾊﾞｽ", "バス"),
            ("ＡＢＣ　１", "abc 1"),
            ("q\u{323}\u{307}", "q\u{307}\u{323}"),
            ("ﬁn", "FIN"),
            ("café", "cafe"),
            ("schön", "schon"),
            ("Łódź", "lodz"),
            ("Việt", "viet"),
            ("مَرْحَبًا", "مرحبا"),
        ];
        for (one, other) in alike {
            assert_eq!(fold(one), fold(other), "{one} and {other}");
        }
        for (one, other) in [("か", "が"), ("क", "कु"), ("=", "≠")] {
            assert_ne!(fold(one), fold(other));
        }
    }

    #[test]
    fn folding_ignores_case_and_is_idempotent_for_every_letter() {
        let letters = char::MIN..=char::MAX;
        let cased = letters.filter(|letter| letter.is_lowercase() || letter.is_uppercase());
        for letter in cased.map(String::from) {
            let folded = fold(&letter);
            for form in [&letter.to_lowercase(), &letter.to_uppercase(), &folded] {
                assert_eq!(fold(form), folded, "{letter} as {form}");
            }
        }
    }

    #[test]
    fn matches_map_to_ranges_of_the_original() {
        let text = "Die STRASSE nach Cafe\u{301}-Nord, 東京都";
        let found = |term: &str| -> Vec<&str> {
            let places = Folded::of(text).find(&fold(term), 10);
            places
                .into_iter()
                .map(|place| text.get(place).unwrap())
                .collect()
        };
        assert_eq!(found("straße"), ["STRASSE"]);
        assert_eq!(found("CAFÉ"), ["Cafe\u{301}"]);
        assert_eq!(found("京"), ["京"]);
        assert_eq!(found("s"), ["S", "S", "S"]);
        assert_eq!(found("cafe"), ["Cafe\u{301}"]);
        // Half of a letter that folds to two is shown as the whole letter.
        assert_eq!(Folded::of("groß").find("s", 10), [3..5, 3..5]);
    }

    proptest! {
        #[test]
        fn a_text_contains_itself_and_folding_twice_changes_nothing(text in "\\PC{0,40}") {
            let folded = Folded::of(&text);
            prop_assert_eq!(fold(folded.text()), folded.text());
            if !text.is_empty() {
                let whole = folded.find(folded.text(), 1);
                prop_assert_eq!(whole, vec![0..text.len()]);
            }
        }

        #[test]
        fn matches_are_valid_ranges_of_the_text(text in "\\PC{0,40}", term in "\\PC{1,2}") {
            for place in Folded::of(&text).find(&fold(&term), 100) {
                prop_assert!(text.get(place).is_some());
            }
        }
    }
}
