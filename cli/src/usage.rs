//! Argument parsing that never exits successfully by accident.

use std::ffi::OsString;
use std::io::{self, Write as _};

use clap::Parser;
use clap::error::ErrorKind;

use crate::failure::Exit;

/// The arguments that ask for help or the version.
const HELP_ARGUMENTS: [&str; 5] = ["-h", "--help", "help", "-V", "--version"];

/// Parses a command line.
///
/// clap reads `"-hello there"` as `-h` and more flags, prints the help and exits with 0. Here only
/// a whole argument asks for help.
///
/// # Errors
///
/// A usage error, or the help or version that was asked for.
pub(crate) fn parse<T: Parser>(arguments: &[OsString]) -> Result<T, clap::Error> {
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

/// Prints the help or version that [`parse`] returned, and returns the exit code.
pub(crate) fn print_help(help: &clap::Error) -> i32 {
    match help.print().and_then(|()| io::stdout().flush()) {
        Err(error) if error.kind() != io::ErrorKind::BrokenPipe => {
            let _ = writeln!(io::stderr(), "error: can't write the output: {error}");
            Exit::Other as i32
        }
        _ => 0,
    }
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
}
