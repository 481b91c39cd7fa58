//! The subcommands.

pub(crate) mod access;
pub(crate) mod address;
pub(crate) mod arguments;
pub(crate) mod backup;
mod bucket;
pub(crate) mod check_config;
pub(crate) mod cluster;
pub(crate) mod device;
pub(crate) mod explanation;
pub(crate) mod health;
mod key;
pub(crate) mod manual;
pub(crate) mod run;
mod secrets;
mod setup;
mod sources;
mod store_choice;
pub(crate) mod token;

use std::fmt::Display;
use std::io::{self, Write};
use std::path::Path;

use self::explanation::Explanation;

/// Prints one line to standard output.
fn print(line: impl Display) -> Result<(), Explanation> {
    let mut output = io::stdout().lock();
    writeln!(output, "{line}")
        .and_then(|()| output.flush())
        .map_err(|error| Explanation::output(&error))
}

/// Prints a notice or an error to standard error. If that fails, there is nowhere to report it.
pub(crate) fn report(message: impl Display) {
    let _ = writeln!(io::stderr().lock(), "{message}");
}

/// Escapes the characters that would control a terminal, reorder its text or be invisible.
fn escape(text: &str) -> String {
    let mut escaped = String::new();
    for character in text.chars() {
        let is_format = matches!(
            character,
            '\u{61c}' | '\u{200b}' | '\u{200e}' | '\u{200f}' | '\u{2028}'..='\u{202e}' | '\u{2060}'..='\u{2069}' | '\u{feff}'
        );
        if is_format || character.is_control() {
            escaped.extend(character.escape_default());
        } else {
            escaped.push(character);
        }
    }
    escaped
}

/// A number with its noun, such as "1 device".
fn count(number: u64, singular: &str, plural: &str) -> String {
    format!("{number} {}", if number == 1 { singular } else { plural })
}

/// A path, escaped for a terminal.
fn shown(path: &Path) -> String {
    escape(&path.to_string_lossy())
}
