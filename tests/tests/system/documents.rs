//! Checks the manual against the repository and the built programs.
//!
//! The relay's own tests compare its configuration keys and metrics with `docs/relay`.

mod commands;
mod first_steps;
mod home_server;
mod page;

use std::collections::HashSet;
use std::path::{Path, PathBuf};

use regex::Regex;
use sealpost_tests::fixtures::program::workspace_folder;

use self::page::Page;
use crate::source_files::files;

const MAX_PAGE_BYTES: usize = 30_000;

#[test]
fn links_and_their_anchors_resolve() {
    let pages = Page::all();
    let mut broken = Vec::new();
    for page in &pages {
        for (path, anchor) in page.local_links() {
            let target = pages.iter().find(|other| other.path == path);
            let has_anchor = |anchor| target.is_some_and(|page| page.anchors.contains(anchor));
            if !path.exists() || !anchor.as_ref().is_none_or(has_anchor) {
                broken.push(format!("{page} links to {} {anchor:?}", path.display()));
            }
        }
    }
    assert_none(&broken);
}

#[test]
fn every_page_and_image_is_reachable_from_the_readme() {
    let pages = Page::all();
    let mut reached = HashSet::new();
    let mut pending = vec![Page::read("README.md").path];
    while let Some(path) = pending.pop() {
        let page = pages.iter().find(|page| page.path == path);
        if reached.insert(path) {
            let links = page.into_iter().flat_map(Page::local_links);
            pending.extend(links.map(|(path, _)| path));
        }
    }
    let images = files(&root().join("docs"), &["png"]);
    let unreachable: Vec<String> = (pages.iter().map(|page| &page.path))
        .chain(&images)
        .filter(|path| !reached.contains(*path))
        .map(|path| format!("no link leads to {}", path.display()))
        .collect();
    assert_none(&unreachable);
}

#[test]
fn pages_stay_within_their_size_limits() {
    for page in Page::all() {
        let size = page.text.len();
        assert!(size <= MAX_PAGE_BYTES, "{page} has {size} bytes");
    }
}

#[test]
fn tests_named_in_the_threat_model_exist() {
    let sources: String = files(&root(), &["rs"]).iter().map(read).collect();
    for page in [
        "docs/threat-model.md",
        "docs/threat-model-networks.md",
        "docs/threat-model-phones.md",
        "docs/threat-model-restores.md",
    ] {
        let named = Page::read(page).code_in_column("test");
        assert!(!named.is_empty(), "{page} names no test");
        let missing: Vec<String> = named
            .into_iter()
            .filter(|name| !sources.contains(&format!("fn {name}(")))
            .collect();
        assert_none(&missing);
    }
}

/// Comments and pages may cite only what a reader of the repository can open.
#[test]
fn no_reference_leads_outside_the_repository() {
    let numbered = r"(?i)\b(amendment|decision|specification,?( section)?|spec:?) [0-9]";
    let numbered = Regex::new(numbered).unwrap();
    let page_path = Regex::new(r"\bdocs/[a-z/-]+\.md").unwrap();
    let mut dangling = Vec::new();
    for path in files(&root(), &["rs", "md"]) {
        let text = read(&path);
        // Keeps this search fast in an unoptimised build.
        let prose = text
            .lines()
            .filter(|line| path.extension().is_some_and(|end| end == "md") || line.contains("//"));
        for line in prose {
            let is_missing = |found: regex::Match<'_>| !root().join(found.as_str()).exists();
            if numbered.is_match(line) || page_path.find_iter(line).any(is_missing) {
                dangling.push(format!("{}: {line}", path.display()));
            }
        }
    }
    assert_none(&dangling);
}

#[track_caller]
fn assert_none(findings: &[String]) {
    assert!(findings.is_empty(), "\n{}", findings.join("\n"));
}

fn read(path: impl AsRef<Path>) -> String {
    let path = path.as_ref();
    std::fs::read_to_string(path).unwrap_or_else(|error| panic!("{}: {error}", path.display()))
}

fn root() -> PathBuf {
    workspace_folder().canonicalize().unwrap()
}
