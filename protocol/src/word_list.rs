//! Splits the files in `protocol/words/` into arrays at compile time.

/// The lines of `text`, which must have exactly `N`, each ending in a line feed.
#[expect(
    clippy::indexing_slicing,
    clippy::arithmetic_side_effects,
    reason = "it runs at compile time, where a panic is a compile error"
)]
pub(crate) const fn lines<const N: usize>(mut text: &'static str) -> [&'static str; N] {
    let mut words = [""; N];
    let mut index = 0;
    while index < N {
        let mut end = 0;
        while text.as_bytes()[end] != b'\n' {
            end += 1;
        }
        let (word, rest) = text.split_at(end);
        words[index] = word;
        text = rest.split_at(1).1;
        index += 1;
    }
    assert!(text.is_empty(), "the file has more than N lines");
    words
}
