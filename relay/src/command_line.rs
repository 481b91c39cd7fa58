//! Command-line code that `sealpost` and `sealpost-relay` share: argument parsing that never exits
//! successfully by accident, shell completions, man pages, and decoding of text files.

use std::ffi::OsString;
use std::io::{self, Write as _};
use std::path::Path;

use clap::error::ErrorKind;
use clap::{Command, Parser};
pub use clap_complete::Shell;

/// The arguments that ask for help or the version.
const HELP_ARGUMENTS: [&str; 5] = ["-h", "--help", "help", "-V", "--version"];

/// Parses a command line.
///
/// clap reads `"-hello there"` as `-h` and more flags, prints the help and exits with 0. Here only
/// a whole argument asks for help.
///
/// # Errors
///
/// A usage error, or the help or version that was asked for. Pass it to [`print_usage`].
pub fn parse<T: Parser>(arguments: &[OsString]) -> Result<T, clap::Error> {
    T::try_parse_from(arguments).map_err(|error| {
        let is_help = |argument: &OsString| HELP_ARGUMENTS.iter().any(|help| argument == help);
        if error.use_stderr() || arguments.iter().any(is_help) {
            return error;
        }
        T::command().error(
            ErrorKind::UnknownArgument,
            "an argument starts with '-' but is not an option; to pass it as a value, put '--' \
             before it",
        )
    })
}

/// Prints the result of a failed [`parse`] and returns the exit code.
#[must_use]
pub fn print_usage(error: &clap::Error) -> u8 {
    match error.print().and_then(|()| io::stdout().flush()) {
        _ if error.use_stderr() => 2,
        Err(failure) if failure.kind() != io::ErrorKind::BrokenPipe => {
            let _ = writeln!(io::stderr(), "error: can't write the output: {failure}");
            1
        }
        _ => 0,
    }
}

/// The completion script of a program for a shell.
#[must_use]
pub fn completions(mut program: Command, shell: Shell) -> String {
    let (name, mut script) = (program.get_name().to_owned(), Vec::new());
    clap_complete::generate(shell, &mut program, name, &mut script);
    String::from_utf8_lossy(&script).into_owned()
}

/// Writes a man page for a program and each of its subcommands into `directory`, creating it.
///
/// # Errors
///
/// The directory or a page can't be written.
pub fn write_man_pages(program: Command, directory: &Path) -> io::Result<()> {
    std::fs::create_dir_all(directory)?;
    clap_mangen::generate_to(program, directory)
}

/// Text that is neither UTF-8 nor UTF-16 with a byte order mark.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("not valid UTF-8 (line {line})")]
#[non_exhaustive]
pub struct InvalidText {
    /// The first line that can't be decoded, counted from 1.
    pub line: usize,
}

/// Decodes UTF-8, or UTF-16 with a byte order mark as Windows PowerShell writes it. A byte order
/// mark stays in the result as U+FEFF; see [`without_bom`].
///
/// # Errors
///
/// Anything else.
pub fn decode_text(bytes: &[u8]) -> Result<String, InvalidText> {
    let invalid_after = |valid: &[u8]| InvalidText {
        line: valid.split(|byte| *byte == b'\n').count(),
    };
    let unit = match bytes {
        [0xff, 0xfe, ..] => u16::from_le_bytes,
        [0xfe, 0xff, ..] => u16::from_be_bytes,
        _ => {
            let text = String::from_utf8(bytes.to_vec());
            return text.map_err(|error| invalid_after(&bytes[..error.utf8_error().valid_up_to()]));
        }
    };
    let (pairs, rest) = bytes.as_chunks();
    let mut text = String::new();
    for character in char::decode_utf16(pairs.iter().copied().map(unit)) {
        text.push(character.map_err(|_| invalid_after(text.as_bytes()))?);
    }
    match rest {
        [] => Ok(text),
        _ => Err(invalid_after(text.as_bytes())),
    }
}

/// Removes a leading byte order mark.
#[must_use]
pub fn without_bom(text: &str) -> &str {
    text.strip_prefix('\u{feff}').unwrap_or(text)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[derive(Debug, Parser)]
    #[command(version = "1")]
    struct Example {
        text: String,
    }

    fn parsed(arguments: &[&str]) -> Result<Example, clap::Error> {
        let arguments = ["example"].iter().chain(arguments).map(OsString::from);
        parse(&arguments.collect::<Vec<_>>())
    }

    #[test]
    fn only_a_whole_argument_asks_for_help() {
        for text in ["-hello there", "-Very well", "-hh"] {
            assert_eq!(parsed(&[text]).unwrap_err().exit_code(), 2, "{text}");
            assert_eq!(parsed(&["--", text]).unwrap().text, text);
        }
        for flag in ["-h", "--help", "-V", "--version"] {
            assert_eq!(parsed(&[flag]).unwrap_err().exit_code(), 0, "{flag}");
        }
    }

    #[test]
    fn utf16_with_a_byte_order_mark_is_decoded() {
        let text = "\u{feff}caf\u{e9} \u{1f512}\r\n";
        for to_bytes in [u16::to_le_bytes, u16::to_be_bytes] {
            let bytes: Vec<u8> = text.encode_utf16().flat_map(to_bytes).collect();
            assert_eq!(decode_text(&bytes).unwrap(), text);
            assert_eq!(decode_text(&bytes[..bytes.len() - 1]).unwrap_err().line, 1);
        }
    }

    #[test]
    fn invalid_utf8_names_its_line() {
        assert_eq!(decode_text(b"one\ncaf\xe9\n").unwrap_err().line, 2);
    }
}
