//! The `sealpost-relay` program. It contains the command-line options, the default paths and the
//! messages for operators. The relay itself is in the library.

mod program;

// The exit handlers of SQLCipher would crash other threads (`docs/design/storage.md#exiting`).
use signal_hook::low_level::exit;

use crate::program::arguments::{self, Command};
use crate::program::{
    access, address, backup, check_config, cluster, device, health, manual, report, run, token,
};

fn main() -> ! {
    let arguments = arguments::parse().unwrap_or_else(|error| exit(arguments::print_usage(&error)));
    let result = match arguments.command {
        Command::Run(options) => run::run(&options),
        Command::Pubkey(options) => address::print_public_key(&options),
        Command::Address(options) => address::print_address(&options),
        Command::CheckConfig(options) => check_config::check(&options),
        Command::Health(options) => health::check(&options),
        Command::Backup(options) => backup::back_up_store(&options),
        Command::Migrate(options) => cluster::migrate(&options),
        Command::MakePrivate(options) => access::make_private(&options),
        Command::MakeOpen(options) => access::make_open(&options),
        Command::Token(command) => token::run(&command),
        Command::Device(command) => device::run(&command),
        Command::Completions { shell } => manual::print_completions(shell),
        Command::Man { directory } => manual::write_pages(&directory),
    };
    match result {
        Ok(()) => exit(0),
        Err(explanation) => {
            report(explanation);
            exit(1)
        }
    }
}
