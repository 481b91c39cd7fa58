//! Searches the messages of all groups.
//!
//! Each engine finds its own matches. This module merges them, newest first, and builds snippets.

use std::ops::Range;

use sealpost_engine::group::{PAGE_ROWS_MAX, SearchHit as Found};

use super::Groups;
use super::membership::page_rows;
use crate::error::Error;
use crate::view::timeline::{Content, passed_on_by};
use crate::view::{MatchRange, Search, SearchHit, SearchPage};

/// The number of characters that a snippet shows before the first match. Twice as many follow.
const CONTEXT_CHARS: usize = 60;

impl Groups {
    /// Returns a page of matching messages from all groups, newest first. Fails with `storage`.
    pub(crate) async fn search(&self, args: Search) -> Result<SearchPage, Error> {
        self.ensure_all_open().await?;
        let skipped = usize::try_from(args.before.unwrap_or_default()).unwrap_or(PAGE_ROWS_MAX);
        let end = skipped.saturating_add(page_rows(args.limit));
        let mut found: Vec<(String, String, Found)> = Vec::new();
        for (group, engine) in self.engines() {
            let name = engine.group_name().unwrap_or_default();
            for hit in engine
                .search_with_senders(&args.text, None, end.saturating_add(1))
                .await?
            {
                found.push((group.clone(), name.clone(), hit));
            }
        }
        let age = |hit: &Found| (hit.message.stored_at_ms, hit.message.position);
        found.sort_by_key(|(_, _, hit)| std::cmp::Reverse(age(hit)));
        let next = (found.len() > end).then(|| u64::try_from(end).unwrap_or(u64::MAX));
        let shown = found.into_iter().take(end).skip(skipped);
        let hits = shown.map(|(group, name, hit)| hit_view(group, name, hit));
        let mut hits: Vec<_> = hits.collect();
        for group in self.all() {
            let mut hits: Vec<_> = hits
                .iter_mut()
                .filter(|hit| hit.group == group.scope.id)
                .collect();
            let positions = Vec::from_iter(hits.iter().map(|hit| hit.position));
            let passed_on = group.conversation.provenance(positions.clone()).await?;
            let mut found = group.files.views_at(positions).await?;
            for hit in &mut hits {
                hit.files = found.remove(&hit.position).map(|(files, _)| files);
                hit.passed_on_by = passed_on_by(&passed_on, hit.position);
            }
        }
        Ok(SearchPage { hits, next })
    }
}

fn hit_view(group: String, group_name: String, hit: Found) -> SearchHit {
    let message = hit.message;
    let content = Content::from(message.content);
    let (snippet, matches) = snippet(content.plain_text().unwrap_or_default(), &hit.places);
    SearchHit {
        group,
        group_name,
        position: message.position,
        author_name: message.author_name,
        own: message.own,
        snippet,
        matches,
        at_ms: message.stored_at_ms,
        files: None,
        passed_on_by: None,
    }
}

/// Returns a one-line excerpt around the first match, and the matches in it as UTF-16 ranges.
/// `places` holds the byte ranges of the matches in `text`.
fn snippet(text: &str, places: &[Range<usize>]) -> (String, Vec<MatchRange>) {
    let first = places.first().map_or(0, |place| place.start);
    let begin = offset_before(text, first, CONTEXT_CHARS);
    let end = offset_after(text, first, CONTEXT_CHARS.saturating_mul(2));
    let mut snippet = String::new();
    let mut matches: Vec<MatchRange> = Vec::new();
    if begin > 0 {
        snippet.push('…');
    }
    for (at, character) in text.char_indices() {
        if at < begin || at >= end {
            continue;
        }
        let is_found = places.iter().any(|place| place.contains(&at));
        let start = utf16_length(&snippet);
        // Replace line breaks and other control characters, to keep the snippet on one line.
        let shown = if character.is_control() {
            ' '
        } else {
            character
        };
        snippet.push(shown);
        if is_found {
            let units = utf16_length(&snippet);
            match matches.last_mut() {
                Some(last) if last.end == start => last.end = units,
                _ => matches.push(MatchRange { start, end: units }),
            }
        }
    }
    if end < text.len() {
        snippet.push('…');
    }
    (snippet, matches)
}

fn utf16_length(text: &str) -> u32 {
    u32::try_from(text.encode_utf16().count()).unwrap_or(u32::MAX)
}

/// Returns the byte offset that is `characters` characters before `from`, or the start of `text`.
fn offset_before(text: &str, from: usize, characters: usize) -> usize {
    let before = text.get(..from).unwrap_or_default();
    let place = before
        .char_indices()
        .rev()
        .nth(characters.saturating_sub(1));
    place.map_or(0, |(at, _)| at)
}

/// Returns the byte offset that is `characters` characters after `from`, or the end of `text`.
fn offset_after(text: &str, from: usize, characters: usize) -> usize {
    let after = text.get(from..).unwrap_or_default();
    let place = after.char_indices().nth(characters);
    place.map_or(text.len(), |(at, _)| from.saturating_add(at))
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns the snippet and its highlighted parts, sliced by UTF-16 offsets as in JavaScript.
    fn marked(text: &str, places: &[Range<usize>]) -> (String, Vec<String>) {
        let (snippet, matches) = snippet(text, places);
        let units: Vec<u16> = snippet.encode_utf16().collect();
        let parts = matches.iter().map(|range| {
            let range = range.start as usize..range.end as usize;
            String::from_utf16(&units[range]).expect("whole characters")
        });
        let parts = parts.collect();
        (snippet, parts)
    }

    fn one(place: Range<usize>) -> Vec<Range<usize>> {
        vec![place]
    }

    #[test]
    fn match_ranges_are_correct_after_multibyte_characters() {
        for before in ["", "é", "𝄞𝄞 ", "日本語 ", "👩‍👩‍👧 "] {
            let text = format!("{before}Nadel und nadel");
            let first = before.len()..before.len() + 5;
            let second = text.len() - 5..text.len();
            let (snippet, parts) = marked(&text, &[first, second]);
            assert_eq!(snippet, text);
            assert_eq!(parts, ["Nadel", "nadel"]);
        }
    }

    #[test]
    fn long_text_is_truncated_around_the_first_match() {
        let text = format!("{}needle{}", "ö".repeat(500), "ü".repeat(500));
        let at = "ö".len() * 500;
        let (snippet, parts) = marked(&text, &one(at..at + 6));
        assert_eq!(parts, ["needle"]);
        assert!(
            snippet.starts_with("…ö") && snippet.ends_with("ü…"),
            "{snippet}"
        );
        assert!(snippet.chars().count() < 200);
    }

    #[test]
    fn adjacent_matches_merge_and_invalid_ranges_are_tolerated() {
        assert_eq!(marked("abcd", &[0..2, 2..4]).1, ["abcd"]);
        assert_eq!(marked("ab", &one(1..900)).1, ["b"]);
        assert_eq!(marked("é", &one(1..2)).0, "é");
        assert_eq!(marked("", &[]).0, "");
        assert_eq!(
            marked("a\nb", &one(2..3)),
            ("a b".to_owned(), vec!["b".to_owned()])
        );
    }
}
