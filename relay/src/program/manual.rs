//! `completions` and `man`: documentation generated from the arguments.

use std::path::Path;

use clap::CommandFactory as _;
use sealpost_relay::command_line::{Shell, completions, write_man_pages};

use super::arguments::Arguments;
use super::explanation::Explanation;
use super::print;
use super::setup::check_path;

/// Prints the completion script for a shell.
pub(crate) fn print_completions(shell: Shell) -> Result<(), Explanation> {
    // For bash, clap_complete 4.6 spells the hyphen in the program's name in two ways, so that
    // nothing completes after a subcommand.
    let script = completions(Arguments::command(), shell);
    print(
        script
            .replace("sealpost__subcmd__relay", "sealpost__relay")
            .trim_end(),
    )
}

/// Writes the man pages into a directory.
pub(crate) fn write_pages(directory: &Path) -> Result<(), Explanation> {
    check_path(directory)?;
    write_man_pages(Arguments::command(), directory).map_err(|error| {
        Explanation::new(
            format!(
                "The man pages could not be written to {}.",
                directory.display()
            ),
            format!("{error}."),
            "name a directory that this user can write to.",
        )
    })
}
