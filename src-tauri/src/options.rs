//! The command line of the app.
//!
//! Owns the flags and their defaults. It opens nothing.

use std::ffi::{OsStr, OsString};
use std::path::PathBuf;
use std::sync::LazyLock;

use clap::Parser;
use clap::error::{ContextKind, ErrorKind};
use sealpost_client::log::LogLevel;
use sealpost_protocol::limit;

pub use sealpost_client::PRODUCT_NAME;
pub use sealpost_client::profile::{APP_PROFILE as DEFAULT_PROFILE, IDENTIFIER};

/// The name of the app's icon in the system's themes: packages name it like the program.
pub const ICON_NAME: &str = "sealpost-app";

/// The name of the app's entry in the menus of Linux desktops, which packages name like the
/// product; a notification that names it is known to be this app's.
#[cfg(target_os = "linux")]
pub const DESKTOP_ENTRY: &str = PRODUCT_NAME;

/// How links of invitations start, whose scheme the packages register.
pub const LINK_START: &str = "trueseal:";

/// Private messages between a person's own devices and small groups.
#[derive(Clone, Parser)]
#[command(name = "sealpost-app", version = VERSIONS.as_str(), about, disable_help_subcommand = true)]
pub struct Options {
    /// Opens another profile; each has its own device, groups and relay
    #[arg(long, value_name = "NAME", default_value = DEFAULT_PROFILE)]
    pub profile: String,

    /// Keeps the profiles in this folder
    #[arg(long, value_name = "DIR")]
    pub data_dir: Option<PathBuf>,

    /// Starts in the background, without a window
    #[arg(long)]
    pub hidden: bool,

    /// What invitations name as this computer; the relay then listens at that address only
    /// if it is an address of this computer itself, such as 127.0.0.1
    #[arg(long, value_name = "HOST", env = "SEALPOST_RELAY_HOST")]
    pub relay_host: Option<String>,

    /// Sends the clipboard to the group that is chosen in the settings, without showing the window
    #[arg(long, conflicts_with = "items")]
    pub send_clipboard: bool,

    /// Quits the app if it is running
    #[arg(long, conflicts_with_all = ["items", "send_clipboard", "hidden"])]
    pub quit: bool,

    /// Files and folders, whose preview opens; or an invitation, which opens the form that joins
    #[arg(value_name = "PATH|INVITATION")]
    pub items: Vec<OsString>,

    /// How much is written to the error output and to app.log in the data folder; never anything
    /// that identifies somebody
    #[arg(long, value_enum, value_name = "LEVEL", default_value_t = LogLevel::Warn)]
    pub log_level: LogLevel,
}

impl Options {
    /// The arguments that count. A link that comes first was opened by the system, for a page
    /// or another program; what follows it was in the link. Windows puts a link into a command
    /// line, where a quote in it would end it and the rest would be flags.
    pub fn arguments<T: AsRef<OsStr>>(all: impl IntoIterator<Item = T>) -> Vec<T> {
        let mut all: Vec<T> = all.into_iter().collect();
        if all.get(1).is_some_and(is_link) {
            all.truncate(2);
        }
        all
    }

    /// Parses a command line. Before a link, arguments that this version doesn't know are skipped:
    /// a launcher may add its own, and whoever clicked on the link sees no error output.
    ///
    /// # Errors
    ///
    /// Any other mistake, and `--help` and `--version`.
    pub fn read<T: AsRef<OsStr>>(all: impl IntoIterator<Item = T>) -> Result<Self, clap::Error> {
        let mut all = Self::arguments(all);
        loop {
            let error = match Self::try_parse_from(all.iter().map(AsRef::as_ref)) {
                Err(error) if error.kind() == ErrorKind::UnknownArgument => error,
                parsed => return parsed,
            };
            let Some(unknown) = unknown_before_link(&all, &error) else {
                return Err(error);
            };
            all.remove(unknown);
            all = Self::arguments(all);
        }
    }

    /// The folder of the profiles; nothing when the system names no home.
    pub fn data_dir(&self) -> Option<PathBuf> {
        self.data_dir
            .clone()
            .or_else(sealpost_client::profile::default_data_dir)
    }
}

/// Whether an argument starts like an invitation.
pub fn is_link(argument: &impl AsRef<OsStr>) -> bool {
    let start = argument.as_ref().as_encoded_bytes().get(..LINK_START.len());
    start.is_some_and(|start| start.eq_ignore_ascii_case(LINK_START.as_bytes()))
}

/// The position of the argument that `error` is about, if it stands before a link.
fn unknown_before_link<T: AsRef<OsStr>>(all: &[T], error: &clap::Error) -> Option<usize> {
    let link = all.iter().position(is_link)?;
    let unknown = error.get(ContextKind::InvalidArg)?.to_string();
    let before = all.get(..link)?;
    let is_unknown = |one: &T| {
        let text = one.as_ref().to_string_lossy();
        let is_short = !unknown.starts_with("--") && text.starts_with(&unknown);
        is_short || text.split('=').next() == Some(&unknown)
    };
    before.iter().rposition(is_unknown)
}

/// What `--version` says.
static VERSIONS: LazyLock<String> = LazyLock::new(|| {
    format!(
        "{} (Transport {}, End-to-End {})",
        env!("CARGO_PKG_VERSION"),
        limit::TRANSPORT_VERSION,
        limit::END_TO_END_VERSION,
    )
});

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_folder_is_named_like_the_app() {
        let conf: serde_json::Value =
            serde_json::from_str(include_str!("../../tauri.conf.json")).expect("it is JSON");
        assert_eq!(conf["identifier"], IDENTIFIER);
    }

    #[test]
    fn the_packages_register_the_scheme_of_invitations() {
        let conf: serde_json::Value =
            serde_json::from_str(include_str!("../../tauri.conf.json")).expect("it is JSON");
        // The bundler reads it; the desktop then starts the app with the link as argument.
        let schemes = &conf["plugins"]["deep-link"]["desktop"]["schemes"];
        assert_eq!(*schemes, serde_json::json!(["trueseal"]));
        let options = Options::parse_from(["sealpost-app", "trueseal://x#y"]);
        assert_eq!(options.items, ["trueseal://x#y"]);
    }

    #[test]
    fn unknown_arguments_before_a_link_are_skipped() {
        for unknown in [
            &["--new-window"][..],
            &["--class=x"],
            &["-xy"],
            &["--class", "x"],
        ] {
            let all = [
                &["sealpost-app"],
                unknown,
                &["--profile", "work", "trueseal:a"],
            ]
            .concat();
            let options = Options::read(all).unwrap();
            assert_eq!(options.items.last().unwrap(), "trueseal:a");
            assert_eq!(options.profile, "work");
        }
        assert!(Options::read(["sealpost-app", "--new-window"]).is_err());
        assert!(Options::read(["sealpost-app", "--log-level", "loud", "trueseal:a"]).is_err());
    }

    #[test]
    fn a_link_can_bring_no_flags() {
        let kept = |all: &[&'static str]| Options::arguments(all.iter().copied());
        let link = ["sealpost-app", "TrueSeal:a"];
        assert_eq!(
            kept(&["sealpost-app", "TrueSeal:a", "--data-dir", "\\\\host\\x"]),
            link
        );
        assert_eq!(kept(&link), link);
        // Whoever writes a command line writes flags first, and a login entry has no link.
        for all in [
            &["sealpost-app", "--profile", "work", "trueseal:a"][..],
            &["sealpost-app", "--hidden", "--profile", "work"],
            &["sealpost-app", "truesealing", "--hidden"],
            &["sealpost-app"],
            &[],
        ] {
            assert_eq!(kept(all), all);
        }
    }

    #[test]
    fn nothing_is_loaded_from_anywhere_but_the_app_itself() {
        let conf: serde_json::Value =
            serde_json::from_str(include_str!("../../tauri.conf.json")).expect("it is JSON");
        let security = &conf["app"]["security"];
        let policy = security["csp"].as_object().expect("a policy by directive");
        assert_eq!(policy["default-src"], "'none'");
        for (directive, sources) in policy {
            for source in sources.as_str().expect("sources").split(' ') {
                let known = ["'none'", "'self'", "data:", "ipc:", "http://ipc.localhost"];
                assert!(known.contains(&source), "{directive} {source}");
            }
        }
        assert_eq!(policy["script-src"], "'self'");
        assert_eq!(conf["app"]["withGlobalTauri"], false);
        assert_eq!(security["capabilities"], serde_json::json!(["main-window"]));
    }

    #[test]
    fn flags_are_read() {
        let options = Options::parse_from([
            "sealpost-app",
            "--profile",
            "work",
            "--data-dir",
            "/somewhere",
            "--hidden",
            "--relay-host",
            "127.0.0.1",
            "--log-level",
            "trace",
        ]);
        assert_eq!(options.profile, "work");
        assert_eq!(options.data_dir(), Some(PathBuf::from("/somewhere")));
        assert!(options.hidden);
        assert_eq!(options.relay_host.as_deref(), Some("127.0.0.1"));
        assert_eq!(options.log_level.level(), Some(tracing::Level::TRACE));
    }
}
