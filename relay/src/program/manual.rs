//! `completions` and `man`: documentation generated from the arguments.

use std::path::Path;

use clap::CommandFactory as _;
use clap_complete::Shell;

use super::arguments::Arguments;
use super::explanation::Explanation;
use super::print;
use super::setup::check_path;

/// Prints the completion script for a shell.
pub(crate) fn print_completions(shell: Shell) -> Result<(), Explanation> {
    let mut script = Vec::new();
    clap_complete::generate(
        shell,
        &mut Arguments::command(),
        "sealpost-relay",
        &mut script,
    );
    // For bash, clap_complete 4.6 spells the hyphen in the program's name in two ways, so that
    // nothing completes after a subcommand.
    print(
        String::from_utf8_lossy(&script)
            .replace("sealpost__subcmd__relay", "sealpost__relay")
            .trim_end(),
    )
}

/// Writes the man pages into a directory.
pub(crate) fn write_pages(directory: &Path) -> Result<(), Explanation> {
    check_path(directory)?;
    let written = std::fs::create_dir_all(directory)
        .and_then(|()| clap_mangen::generate_to(Arguments::command(), directory));
    written.map_err(|error| {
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
