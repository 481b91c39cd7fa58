//! A parsed Markdown page of the repository.

use std::fmt;
use std::path::{Path, PathBuf};

use pulldown_cmark::{CodeBlockKind, Event, Options, Parser, Tag, TagEnd};

use super::{read, root};
use crate::source_files::files;

#[derive(Default)]
pub(super) struct Page {
    pub(super) path: PathBuf,
    pub(super) text: String,
    /// The anchors of the headings.
    pub(super) anchors: Vec<String>,
    /// The inline code spans.
    pub(super) code: Vec<String>,
    /// The `sh` blocks, each with the anchor of the heading above it.
    pub(super) shell_blocks: Vec<(String, String)>,
    links: Vec<String>,
}

impl Page {
    pub(super) fn all() -> Vec<Self> {
        files(&root(), &["md"]).iter().map(Self::read).collect()
    }

    pub(super) fn read(path: impl AsRef<Path>) -> Self {
        let path = root().join(path);
        let text = read(&path);
        let mut page = Self::default();
        let mut content = String::new();
        let mut is_shell = false;
        for event in Parser::new_ext(&text, Options::ENABLE_TABLES) {
            match event {
                Event::Start(Tag::Link { dest_url, .. } | Tag::Image { dest_url, .. }) => {
                    page.links.push(dest_url.into_string());
                }
                Event::Html(html) | Event::InlineHtml(html) => {
                    let sources = html.split("src=\"").skip(1);
                    let sources = sources.filter_map(|rest| rest.split('"').next());
                    page.links.extend(sources.map(str::to_owned));
                }
                Event::Start(Tag::Heading { .. }) => content.clear(),
                Event::End(TagEnd::Heading(_)) => page.anchors.push(anchor(&content)),
                Event::Start(Tag::CodeBlock(kind)) => {
                    is_shell = kind == CodeBlockKind::Fenced("sh".into());
                    content.clear();
                }
                Event::End(TagEnd::CodeBlock) if is_shell => {
                    let heading = page.anchors.last().cloned().unwrap_or_default();
                    page.shell_blocks.push((heading, content.clone()));
                }
                Event::Text(text) => content.push_str(&text),
                Event::Code(code) => {
                    content.push_str(&code);
                    page.code.push(code.into_string());
                }
                _ => {}
            }
        }
        Self { path, text, ..page }
    }

    /// The file and the anchor of each link within the repository.
    pub(super) fn local_links(&self) -> impl Iterator<Item = (PathBuf, Option<String>)> {
        let local = self.links.iter().filter(|link| !link.contains("://"));
        local.map(|link| {
            let (file, anchor) = match link.split_once('#') {
                Some((file, anchor)) => (file, Some(anchor.to_owned())),
                None => (link.as_str(), None),
            };
            let path = match file {
                "" => self.path.clone(),
                file => self.path.with_file_name(file),
            };
            (path.canonicalize().unwrap_or(path), anchor)
        })
    }

    /// The code spans in all table columns with this title.
    pub(super) fn code_in_column(&self, title: &str) -> Vec<String> {
        let mut found = Vec::new();
        let (mut column, mut wanted, mut is_head) = (0, None, false);
        for event in Parser::new_ext(&self.text, Options::ENABLE_TABLES) {
            match event {
                Event::Start(Tag::TableHead) => (column, is_head) = (0, true),
                Event::Start(Tag::TableRow) => (column, is_head) = (0, false),
                Event::Start(Tag::TableCell) => column += 1,
                Event::End(TagEnd::Table) => wanted = None,
                Event::Text(text) if is_head && text.eq_ignore_ascii_case(title) => {
                    wanted = Some(column);
                }
                Event::Code(code) if wanted == Some(column) => found.push(code.into_string()),
                _ => {}
            }
        }
        found
    }
}

impl fmt::Display for Page {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.path.display().fmt(formatter)
    }
}

/// The anchor that GitHub gives to a heading.
fn anchor(heading: &str) -> String {
    let is_kept = |character: &char| character.is_alphanumeric() || "-_ ".contains(*character);
    let kept: String = heading.chars().filter(is_kept).collect();
    kept.to_lowercase().replace(' ', "-")
}
