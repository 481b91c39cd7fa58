//! What the command line prints, without running a command.

mod failures;
mod prompts;
mod reports;
