//! Checks the pages in `docs/wire/` against the test vectors, and their index.
//!
//! A block fenced as `vector /pointer` holds the hex or text of the vector at that JSON pointer.
//! It may span lines, and `# ` starts a comment. Every block must equal its vector, and every
//! vector must appear on some page.

use std::collections::BTreeSet;
use std::path::PathBuf;

use serde_json::Value;

const VECTORS: &str = include_str!("../vectors/trueseal.json");

/// The link vectors, which the pages show under `/link`.
const LINK_VECTORS: &str = include_str!("../vectors/paired-mailbox.json");

/// The token vectors, which the pages show under `/tokens`.
const TOKEN_VECTORS: &str = include_str!("../vectors/tokens.json");

/// The vectors of file transfers, which the pages show under `/files`.
const FILE_VECTORS: &str = include_str!("../vectors/files.json");

/// The wrapper's vector, which its page shows under `/wrapper`.
const WRAPPER_VECTORS: &str = include_str!("../vectors/wrapper.json");

fn vectors() -> Value {
    let mut vectors: Value = serde_json::from_str(VECTORS).unwrap();
    vectors["link"] = serde_json::from_str(LINK_VECTORS).unwrap();
    vectors["tokens"] = serde_json::from_str(TOKEN_VECTORS).unwrap();
    vectors["files"] = serde_json::from_str(FILE_VECTORS).unwrap();
    vectors["wrapper"] = serde_json::from_str(WRAPPER_VECTORS).unwrap();
    vectors
}

/// Each page's file name and text.
fn pages() -> Vec<(String, String)> {
    let folder = PathBuf::from(env!("CARGO_MANIFEST_DIR")).join("../docs/wire");
    std::fs::read_dir(folder)
        .unwrap()
        .map(|entry| entry.unwrap().path())
        .map(|path| {
            (
                path.file_name().unwrap().to_string_lossy().into_owned(),
                std::fs::read_to_string(path).unwrap(),
            )
        })
        .collect()
}

/// Each block's JSON pointer and its text without comments and white space.
fn blocks(page: &str) -> Vec<(String, String)> {
    let mut blocks = Vec::new();
    let mut open = None;
    for line in page.lines() {
        if let Some(place) = line.strip_prefix("```vector ") {
            open = Some((place.to_owned(), String::new()));
        } else if line == "```" {
            blocks.extend(open.take());
        } else if let Some((_, text)) = &mut open {
            let shown = line.split("# ").next().unwrap_or_default();
            text.extend(shown.split_whitespace());
        }
    }
    blocks
}

/// Collects the pointers of all strings of ten or more bytes, except the inputs.
fn places(value: &Value, place: &str, found: &mut BTreeSet<String>) {
    match value {
        Value::Object(fields) => {
            for (name, value) in fields {
                places(value, &format!("{place}/{name}"), found);
            }
        }
        Value::String(text) if text.len() >= 10 && !place.starts_with("/inputs") => {
            found.insert(place.to_owned());
        }
        _ => {}
    }
}

#[test]
fn the_pages_show_every_vector_as_it_is() {
    let vectors = vectors();
    let mut missing = BTreeSet::new();
    places(&vectors, "", &mut missing);
    missing.remove("/about");
    missing.remove("/link/note");
    // These are one repeated byte, which the page describes in prose.
    missing.remove("/link/rotation/secret_a");
    missing.remove("/link/rotation/secret_b");
    for (name, page) in pages() {
        for (place, shown) in blocks(&page) {
            let vector = vectors.pointer(&place).and_then(Value::as_str);
            let vector = vector.map(|text| text.split_whitespace().collect::<String>());
            assert_eq!(Some(&shown), vector.as_ref(), "{place} in {name}");
            missing.remove(&place);
        }
    }
    assert_eq!(missing, BTreeSet::new(), "vectors that no page shows");
}

#[test]
fn the_index_links_every_page() {
    let pages = pages();
    let (_, index) = pages.iter().find(|(name, _)| name == "README.md").unwrap();
    for (name, _) in &pages {
        let is_linked = name == "README.md" || index.contains(&format!("]({name})"));
        assert!(is_linked, "docs/wire/README.md doesn't link to {name}");
    }
}
