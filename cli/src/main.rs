//! `sealpost`: the command-line client.
//!
//! Owns the arguments, the prompts, the output and the exit codes. Everything else is the client
//! crate's, reached through a connection to whoever holds the profile.

mod access_token;
mod arguments;
mod command;
mod countdown;
mod failure;
mod input;
mod interrupt;
mod invocation;
mod open_group;
mod open_invitation;
mod output;
mod passphrase;
mod progress;
mod question;
mod report;
mod terminal_code;
mod terminal_text;
#[cfg(test)]
mod tests;
mod texts;
mod usage;

use std::ffi::OsString;

// The exit handlers of SQLCipher would crash other threads (`docs/design/storage.md#exiting`).
use signal_hook::low_level::exit;
use tokio::runtime::Builder;

use crate::arguments::{Arguments, Command, Global};
use crate::failure::{Exit, Failure};
use crate::invocation::Invocation;
use crate::output::{OUTPUT_CLOSED, Output};
use crate::terminal_text::one_line;

fn main() -> ! {
    let typed: Vec<OsString> = std::env::args_os().collect();
    let Arguments { global, command } = match usage::parse(&typed) {
        Ok(arguments) => arguments,
        Err(error) => exit(report_usage(&error, &typed)),
    };
    sealpost_client::log::start(global.log_level);
    // macOS starts programs with 256 descriptors, which a few groups and a relay use up.
    let _ = rlimit::increase_nofile_limit(10_240);
    let output = Output::new(global.json, command.is_listing());
    match run(global, &command, output) {
        Ok(()) => exit(0),
        // A reader such as `head` has seen enough, and nothing is left undone.
        Err(failure) if failure.code == OUTPUT_CLOSED && command.only_prints() => exit(0),
        Err(failure) => {
            output.fail(&failure);
            exit(failure.exit as i32)
        }
    }
}

fn run(global: Global, command: &Command, output: Output) -> Result<(), Failure> {
    // Sending a text is brief and reads its input first, so it needs no thread to serve others.
    let mut builder = match command {
        Command::Send(send) if send.attachments.is_empty() => Builder::new_current_thread(),
        _ => Builder::new_multi_thread(),
    };
    let runtime = builder.worker_threads(2).enable_all().build();
    let runtime =
        runtime.map_err(|error| Failure::new("internal", Exit::Other).with_system(&error))?;
    let outcome = runtime.block_on(async {
        let cli = Invocation::new(global, command, output);
        let outcome = match command::run(&cli, command).await {
            Ok(()) => cli.finish(),
            Err(failure) => Err(cli.add_end_reason(failure).await),
        };
        // Closing may wait for `send --file -`, which in turn may wait for the end of this output.
        #[cfg(unix)]
        if matches!(command, Command::Backup(_) | Command::Export(_)) {
            output::close_output();
        }
        cli.close().await;
        outcome.map_err(|failure| failure.with("profile", cli.profile.as_str()))
    });
    // The profile is closed, and the process exits next. Dropping the runtime could wait for input
    // that never comes, and threads that end during the exit can hang Wine.
    std::mem::forget(runtime);
    outcome
}

/// Prints what clap says, as an error object if JSON was asked for. Returns the exit code.
fn report_usage(error: &clap::Error, typed: &[OsString]) -> i32 {
    if !error.use_stderr() {
        return usage::print_help(error);
    }
    // The message repeats arguments, which may hold anything.
    let text = error.render().to_string();
    let lines = text.lines().map(one_line);
    if typed.iter().any(|argument| argument == "--json") {
        let cause: Vec<_> = lines
            .take_while(|line| !line.is_empty())
            .map(|line| line.trim().to_owned())
            .collect();
        let failure = Failure::new("usage", Exit::Usage)
            .with("cause", cause.join(" ").trim_start_matches("error: "));
        Output::new(true, false).fail(&failure);
    } else {
        output::print_status(&lines.collect::<Vec<_>>().join("\n"));
    }
    Exit::Usage as i32
}
