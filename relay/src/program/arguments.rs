//! The options of the command line.

use std::ffi::OsString;
use std::io::{self, Write as _};
use std::path::PathBuf;

use bytesize::ParseOptions;
use clap::error::ErrorKind;
use clap::{Args, CommandFactory as _, Parser, Subcommand};
use clap_complete::Shell;

use super::{escape, report};

/// The arguments that ask for help or the version.
const HELP_ARGUMENTS: [&str; 5] = ["-h", "--help", "help", "-V", "--version"];

/// Parses the arguments of this process.
pub(crate) fn parse() -> Result<Arguments, clap::Error> {
    let arguments: Vec<OsString> = std::env::args_os().collect();
    Arguments::try_parse_from(&arguments).map_err(|error| {
        // clap reads `-hourly.db` as `-h` and more flags, and would exit with 0.
        let is_help = |argument: &OsString| HELP_ARGUMENTS.iter().any(|help| argument == help);
        if !error.use_stderr() && !arguments.iter().any(is_help) {
            return Arguments::command().error(
                ErrorKind::UnknownArgument,
                "an argument starts with '-' but is not an option; to pass it as a value, put \
                 '--' before it",
            );
        }
        // clap echoes arguments verbatim, so take the message for their escaped form.
        let escaped = arguments
            .iter()
            .map(|argument| escape(&argument.to_string_lossy()));
        Arguments::try_parse_from(escaped)
            .err()
            .filter(|escaped| escaped.kind() == error.kind())
            .unwrap_or(error)
    })
}

/// Prints the usage error, help or version of a failed [`parse`], and returns the exit code.
pub(crate) fn print_usage(error: &clap::Error) -> i32 {
    match error.print().and_then(|()| io::stdout().flush()) {
        Err(failure) if !error.use_stderr() && failure.kind() != io::ErrorKind::BrokenPipe => {
            report(format!("error: can't write the output: {failure}"));
            1
        }
        _ => error.exit_code(),
    }
}

/// Stores and forwards messages between devices, without being able to read them.
#[derive(Debug, Parser)]
#[command(name = "sealpost-relay", version)]
pub(crate) struct Arguments {
    #[command(subcommand)]
    pub(crate) command: Command,
}

#[derive(Debug, Subcommand)]
pub(crate) enum Command {
    /// Run the relay until it is stopped with Ctrl+C or SIGTERM
    Run(RunOptions),
    /// Print the relay's public key
    Pubkey(Place),
    /// Print the address that devices need, for a host name or IP address of this machine
    Address(AddressOptions),
    /// Check the configuration and print each value with its source
    CheckConfig(Place),
    /// Check the health of the relay that runs on this machine
    Health(HealthOptions),
    /// Copy the waiting messages to a new file, whether or not the relay is running
    Backup(BackupOptions),
    /// Copy a stopped relay's SQLite store and files to the configured PostgreSQL database
    Migrate(Place),
    /// Close the relay: store messages only for registered devices
    MakePrivate(MakePrivateOptions),
    /// Let anyone use the relay again
    MakeOpen(Place),
    /// Create, list and revoke the access tokens of a private relay
    #[command(subcommand)]
    Token(TokenCommand),
    /// Register devices that can't use a token, such as TrueSeal's
    #[command(subcommand)]
    Device(DeviceCommand),
    /// Print the completion script for a shell
    Completions {
        /// The shell that will load the script
        shell: Shell,
    },
    /// Write the man pages into a directory
    Man {
        /// The output directory; created if it doesn't exist
        #[arg(value_name = "DIR")]
        directory: PathBuf,
    },
}

#[derive(Debug, Subcommand)]
pub(crate) enum TokenCommand {
    /// Create a token and print it, once
    New(NewTokenOptions),
    /// List the tokens, with the devices and storage that each uses of its quota
    List(Place),
    /// Delete a token and unregister its devices
    Revoke {
        #[command(flatten)]
        place: Place,
        /// The token's name
        name: String,
    },
}

#[derive(Debug, Subcommand)]
pub(crate) enum DeviceCommand {
    /// Register devices under a token
    Add {
        #[command(flatten)]
        place: Place,
        /// The name of the token whose quota they use
        #[arg(value_name = "TOKEN_NAME")]
        token: String,
        /// An invitation made by the device (`sealpost pair`), or its X25519 key as 64 hex digits
        #[arg(value_name = "KEY", required = true)]
        keys: Vec<String>,
    },
    /// Unregister devices
    Remove {
        #[command(flatten)]
        place: Place,
        /// A key from `device list`, or an invitation made by the device
        #[arg(value_name = "KEY", required = true)]
        keys: Vec<String>,
    },
    /// List the registered keys, each with the name of its token
    List(Place),
}

#[derive(Args, Clone, Debug)]
pub(crate) struct NewTokenOptions {
    #[command(flatten)]
    pub(crate) place: Place,
    /// A name for your own records, such as the group's
    pub(crate) name: String,
    /// How many devices it may register [default: 100]
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u32).range(1..=100_000))]
    pub(crate) devices: Option<u32>,
    /// Storage quota for its devices' messages, such as 500MiB or 2GB [default: 1GiB]
    #[arg(long, value_name = "SIZE", value_parser = parse_quota)]
    pub(crate) bytes: Option<u64>,
}

#[derive(Args, Clone, Debug)]
pub(crate) struct MakePrivateOptions {
    #[command(flatten)]
    pub(crate) place: Place,
    /// Register the devices that have connected in the last 30 days
    #[arg(long)]
    pub(crate) keep_devices: bool,
    /// Cut those devices off until their groups have a token
    #[arg(long, conflicts_with = "keep_devices")]
    pub(crate) drop_devices: bool,
}

/// Where configuration, key and data are.
#[derive(Args, Clone, Debug, Default)]
pub(crate) struct Place {
    /// Configuration file [default: relay.toml in this folder, if there is one]
    #[arg(long, value_name = "FILE")]
    pub(crate) config: Option<PathBuf>,
    /// Read no configuration file, only the environment
    #[arg(long, conflicts_with = "config")]
    pub(crate) no_config: bool,
    /// Folder for the key and the data, unless the configuration sets their paths
    #[arg(long, value_name = "FOLDER")]
    pub(crate) data_dir: Option<PathBuf>,
}

#[derive(Args, Clone, Debug, Default)]
pub(crate) struct RunOptions {
    #[command(flatten)]
    pub(crate) place: Place,
    /// Where devices connect to receive, as ADDRESS:PORT or :PORT [default: :7700]
    #[arg(long, value_name = "ADDRESS")]
    pub(crate) listen_receive: Option<String>,
    /// Where devices connect to send [default: :7701]
    #[arg(long, value_name = "ADDRESS")]
    pub(crate) listen_push: Option<String>,
    /// Address of the health and metrics endpoints, or "off" [default: :7702]
    #[arg(long, value_name = "ADDRESS")]
    pub(crate) listen_health: Option<String>,
    /// Where phones and browsers connect, or "off" [default: off]
    #[arg(long, value_name = "ADDRESS")]
    pub(crate) listen_web: Option<String>,
    /// Report development mode on the health endpoint and log at debug level
    #[arg(long)]
    pub(crate) dev: bool,
    /// Drop all inboxes of a store that is too old for this release; otherwise no effect
    #[arg(long)]
    pub(crate) reset_store: bool,
    /// Log level: error, warn, info, debug or trace
    #[arg(long, value_name = "LEVEL")]
    pub(crate) log: Option<tracing::level_filters::LevelFilter>,
}

#[derive(Args, Clone, Debug)]
pub(crate) struct AddressOptions {
    #[command(flatten)]
    pub(crate) place: Place,
    /// The name or IP address at which devices reach this machine [default: its first address
    /// in the local network]
    #[arg(long, value_name = "HOST")]
    pub(crate) host: Option<String>,
    /// The receive port as devices see it [default: the configured one]
    #[arg(long, value_name = "PORT")]
    pub(crate) receive_port: Option<u16>,
    /// The push port as devices see it [default: the configured one]
    #[arg(long, value_name = "PORT")]
    pub(crate) push_port: Option<u16>,
    /// Also print the address as a QR code
    #[arg(long)]
    pub(crate) code: bool,
}

#[derive(Args, Clone, Debug)]
pub(crate) struct HealthOptions {
    /// Succeed even if file storage has a fault, since messages still flow
    #[arg(long)]
    pub(crate) ignore_files: bool,
    #[command(flatten)]
    pub(crate) place: Place,
}

#[derive(Args, Clone, Debug)]
pub(crate) struct BackupOptions {
    #[command(flatten)]
    pub(crate) place: Place,
    /// The file to create; it must not exist yet
    #[arg(value_name = "FILE")]
    pub(crate) file: PathBuf,
}

/// Parses a quota such as `500MiB`. The smallest one still holds the largest envelope.
fn parse_quota(text: &str) -> Result<u64, &'static str> {
    let size = ParseOptions::default().reject_short_units().parse(text);
    let size = size.map_err(|_| "expected a size such as 500MiB or 2GB")?;
    Some(size.as_u64())
        .filter(|bytes| (1 << 16..=1 << 50).contains(bytes))
        .ok_or("it must be from 64KiB to 1024TiB")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_options_are_consistent() {
        Arguments::command().debug_assert();
    }

    #[test]
    fn quota_is_parsed_with_or_without_a_unit() {
        for (text, bytes) in [
            ("65536", 65_536),
            ("64KiB", 65_536),
            (" 500 mib ", 500 << 20),
            ("2GB", 2_000_000_000),
            ("1024TiB", 1 << 50),
        ] {
            assert_eq!(parse_quota(text), Ok(bytes), "{text}");
        }
    }

    #[test]
    fn invalid_quota_names_its_cause() {
        for text in ["", "GiB", "-1", "1G", "1 000 000", "٣MiB"] {
            assert!(parse_quota(text).unwrap_err().contains("a size"), "{text}");
        }
        for text in ["0", "65535", "1025TiB", "99999999999TiB", &"9".repeat(30)] {
            assert!(parse_quota(text).unwrap_err().contains("from"), "{text}");
        }
    }
}
