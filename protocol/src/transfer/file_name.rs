//! File names from peers, made safe to show and to save.

use unicode_normalization::UnicodeNormalization as _;
use unicode_properties::{GeneralCategory, UnicodeGeneralCategory as _};

use crate::limit::FILE_NAME_BYTES_MAX;
use crate::name::is_filler;

/// Replaces each character that a file system forbids, and prefixes empty or reserved names.
const REPLACEMENT: char = '_';

/// The maximum number of consecutive spaces. More could push the file extension out of view.
const SPACES_MAX: usize = 2;

/// The longest suffix that is preserved as the file extension when a name is truncated.
const EXTENSION_BYTES_MAX: usize = 32;

/// Sanitises an untrusted name into one path component that Linux, macOS and Windows accept, with
/// no invisible characters that could disguise it. Ordinary names are only normalised to NFC.
///
/// The rules are the same on every platform, because a mounted disk may use any file system.
#[must_use]
pub fn safe_name(raw: &str) -> String {
    let name = truncate_and_trim(&sanitise_chars(raw));
    if name.is_empty() || is_windows_device(&name) {
        return truncate_and_trim(&format!("{REPLACEMENT}{name}"));
    }
    name
}

/// Like [`safe_name`], for a top-level item that is saved directly into the user's folder. The
/// result is never a dotfile, because a shell or Git would run code from `.bash_profile` or `.git`.
#[must_use]
pub fn safe_item_name(raw: &str) -> String {
    let name = safe_name(raw);
    if name.starts_with('.') {
        return safe_name(&format!("{REPLACEMENT}{name}"));
    }
    name
}

/// Like [`safe_name`], for a name inside a folder on a POSIX file system. A name that is one path
/// component and can't disguise itself stays as it is, even if Windows would refuse it.
#[must_use]
pub fn safe_inner_name(raw: &str) -> String {
    let (mut previous, mut spaces) = (None, 0_usize);
    let is_kept = |c: char| {
        spaces = if c.is_whitespace() {
            spaces.saturating_add(1)
        } else {
            0
        };
        let before = previous.replace(c);
        c != '/'
            && spaces <= SPACES_MAX
            && (c.is_ascii_graphic() || kept_char(c, before) == Some(c))
    };
    if !matches!(raw, "" | "." | "..")
        && raw.len() <= FILE_NAME_BYTES_MAX
        && raw.chars().all(is_kept)
    {
        return raw.to_owned();
    }
    safe_name(raw)
}

fn sanitise_chars(raw: &str) -> String {
    let mut name = String::new();
    let mut spaces: usize = 0;
    for c in raw.nfc() {
        let previous = name.chars().next_back();
        let Some(c) = kept_char(c, previous) else {
            continue;
        };
        spaces = if c.is_whitespace() {
            spaces.saturating_add(1)
        } else {
            0
        };
        if spaces <= SPACES_MAX {
            name.push(c);
        }
    }
    name.nfc().collect()
}

fn kept_char(c: char, previous: Option<char>) -> Option<char> {
    // Keep zero-width joiners and selectors after non-ASCII characters, because Persian and emoji
    // need them. Elsewhere they would only make different names look the same.
    if matches!(c, '\u{200c}' | '\u{200d}' | '\u{fe0f}') {
        let is_needed = previous.is_some_and(|p| p != c && !p.is_ascii() && !p.is_whitespace());
        return is_needed.then_some(c);
    }
    match c.general_category() {
        _ if "/\\<>:\"|?*".contains(c) => Some(REPLACEMENT),
        GeneralCategory::SpaceSeparator => Some(c),
        _ if c.is_whitespace() => Some(' '),
        GeneralCategory::Control | GeneralCategory::Format => None,
        _ if is_filler(c) || is_reserved_as_invisible(c) => None,
        _ => Some(c),
    }
}

/// Unicode's default-ignorable ranges, where even unassigned characters are drawn as nothing.
const fn is_reserved_as_invisible(c: char) -> bool {
    matches!(c, '\u{2065}' | '\u{fff0}'..='\u{fff8}' | '\u{e0000}'..='\u{e0fff}')
}

/// Truncates a long name, keeping its extension. Trims trailing dots and spaces, as Windows does.
fn truncate_and_trim(name: &str) -> String {
    let is_dropped = |c: char| c == '.' || c.is_whitespace();
    let name = name.trim_start().trim_end_matches(is_dropped);
    let dot = name.rfind('.');
    let dot = dot.filter(|dot| name.len().saturating_sub(*dot) <= EXTENSION_BYTES_MAX);
    let (stem, extension) = name.split_at(dot.unwrap_or(name.len()));
    let room = FILE_NAME_BYTES_MAX.saturating_sub(extension.len());
    let (stem, _) = stem.split_at(stem.floor_char_boundary(room));
    format!("{stem}{extension}")
        .trim_end_matches(is_dropped)
        .to_owned()
}

/// Returns whether this is a reserved Windows device name such as `NUL`, with any extension.
fn is_windows_device(name: &str) -> bool {
    let stem = name.split('.').next().unwrap_or_default();
    let stem = stem.trim_end().to_ascii_uppercase();
    let port = stem.strip_prefix("COM").or(stem.strip_prefix("LPT"));
    let is_number = |text: &str| {
        text.parse()
            .is_ok_and(|c: char| "0123456789¹²³".contains(c))
    };
    port.is_some_and(is_number)
        || ["CON", "PRN", "AUX", "NUL", "CONIN$", "CONOUT$"].contains(&stem.as_str())
}
