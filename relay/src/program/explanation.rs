//! Error messages for operators, which say what happened, why, and what to do.

use std::path::Path;
use std::{fmt, io};

use sealpost_protocol::address::AddressError;
use sealpost_relay::key_file::KeyFileError;
use sealpost_relay::{CertificateError, ConfigError, Port, StartError, StoreOpenError};

use super::escape;

/// The three parts. Unlike the library's errors it may name files.
#[derive(Debug)]
pub(crate) struct Explanation {
    what: String,
    why: String,
    advice: String,
}

impl Explanation {
    pub(crate) fn new(
        what: impl Into<String>,
        why: impl Into<String>,
        advice: impl Into<String>,
    ) -> Self {
        Self {
            what: what.into(),
            why: why.into(),
            advice: advice.into(),
        }
    }

    pub(crate) fn output(error: &io::Error) -> Self {
        Self::new(
            "The result could not be printed.",
            format!("standard output can't be written: {error}."),
            "check where the output of this program goes.",
        )
    }

    pub(crate) fn runtime(error: &io::Error) -> Self {
        Self::new(
            "The relay did not start.",
            format!("its threads or signal handlers can't be set up: {error}."),
            "close other programs or raise the limits of this user, and start it again.",
        )
    }

    pub(crate) fn no_health_port() -> Self {
        Self::new(
            "The relay's health can't be checked.",
            "its configuration has no fixed health port.",
            "set relay.listen_health, such as 127.0.0.1:7702.",
        )
    }

    pub(crate) fn no_health_answer(error: impl fmt::Display) -> Self {
        Self::new(
            "The health check failed.",
            format!("the health port gives no answer: {error}."),
            "check that the relay is running, and that it uses the same configuration as this \
             command.",
        )
    }

    pub(crate) fn not_a_relay() -> Self {
        Self::new(
            "The relay's health is unknown.",
            "the response on the health port is not from a relay.",
            "check relay.listen_health, and which program listens on that port.",
        )
    }

    pub(crate) fn no_working_directory(error: &io::Error) -> Self {
        Self::new(
            "The folder of --data-dir can't be located.",
            format!("the working directory is not accessible: {error}."),
            "give --data-dir an absolute path.",
        )
    }

    /// Replaces the first part, for a failure that follows a completed action.
    pub(crate) fn with_summary(self, what: String) -> Self {
        Self { what, ..self }
    }

    pub(crate) fn unwell() -> Self {
        Self::new(
            "The relay is running, but can't serve devices.",
            "its store can't be read or written.",
            "check its log, and its database or the free space and permissions of its data folder.",
        )
    }

    pub(crate) fn full() -> Self {
        Self::new(
            "The relay is full: it still delivers, but refuses new messages.",
            "it has reached store.max_bytes or relay.max_inboxes, or its disk is nearly full.",
            "free disk space or raise the limit. If strangers fill it, also run \
             `sealpost-relay make-private`. A restart alone doesn't help.",
        )
    }

    pub(crate) fn no_data_folder() -> Self {
        Self::new(
            "The relay has no data folder.",
            "this user has no home folder.",
            "choose a folder with --data-dir FOLDER.",
        )
    }

    pub(crate) fn data_folder_is_of_no_use() -> Self {
        Self::new(
            "The option --data-dir is not used, so nothing was done.",
            "the configuration already sets the paths of the key file and the store.",
            "leave --data-dir out, or change relay.keypair_path and store.sqlite_path in the \
             configuration file or their variables in the environment.",
        )
    }

    pub(crate) fn ended() -> Self {
        Self::new(
            "The relay has stopped.",
            "its store shut down unexpectedly.",
            "restart it; acknowledged messages are kept. Report the problem with the relay's log.",
        )
    }

    pub(crate) fn config_file(path: &Path, error: &io::Error) -> Self {
        Self::new(
            format!(
                "The configuration file {} could not be read.",
                path.display()
            ),
            format!("{error}."),
            match error.kind() {
                io::ErrorKind::InvalidData => "save the file as UTF-8.",
                io::ErrorKind::PermissionDenied => "run this as a user who may read the file.",
                _ => "check the path given with --config, or use --no-config for the defaults.",
            },
        )
    }

    pub(crate) fn key_file(path: &Path, error: KeyFileError) -> Self {
        let what = format!("The relay's key file {} could not be used.", path.display());
        let advice = match error {
            KeyFileError::Missing => "start the relay once, or check the path.",
            KeyFileError::Damaged => {
                "restore the file from your backup. If there is none, move it away to generate a \
                 new key; every device then needs the new address."
            }
            KeyFileError::Different => {
                "remove TRUESEAL_RELAY_KEYPAIR_HEX to use the file, or move the file away to \
                 use the variable."
            }
            KeyFileError::Write(io::ErrorKind::StorageFull | io::ErrorKind::QuotaExceeded) => {
                "free some space, or choose another folder with --data-dir."
            }
            KeyFileError::Read(io::ErrorKind::IsADirectory | io::ErrorKind::NotADirectory) => {
                "check the path: relay.keypair_path names a file, and --data-dir a folder."
            }
            KeyFileError::Read(_) | KeyFileError::Write(_) => {
                "give this user permission to read and write it, or choose another folder with \
                 --data-dir."
            }
        };
        Self::new(what, format!("{error}."), advice)
    }

    pub(crate) fn certificate(error: CertificateError) -> Self {
        Self::new(
            "The web port's certificate can't be used.",
            format!("{error}."),
            "check web.tls_cert and web.tls_key: both must be PEM files that this user can read, \
             and the chain must start with the relay's own certificate.",
        )
    }

    pub(crate) fn address(error: AddressError) -> Self {
        Self::new(
            "The relay address is invalid.",
            format!("{error}."),
            "give --host a name or an IP address without scheme, path and port.",
        )
    }

    pub(crate) fn no_address() -> Self {
        Self::new(
            "This machine's address could not be determined.",
            "it has no local network address.",
            "pass --host with the name or IP address at which devices reach it.",
        )
    }

    pub(crate) fn start(store_path: &Path, error: &StartError) -> Self {
        let what = "The relay did not start.";
        match error {
            StartError::Config(error) => Self::from(error.clone()),
            StartError::PortInUse { port, .. } => {
                let option = option_of(*port);
                let advice = format!(
                    "stop the other program (perhaps another relay), or choose another port \
                     with {option} :PORT."
                );
                Self::new(what, format!("{error}."), advice)
            }
            StartError::PortForbidden { port, .. } => {
                let option = option_of(*port);
                Self::new(
                    what,
                    format!("{error}."),
                    format!("choose one above 1023 with {option} :PORT."),
                )
            }
            StartError::AddressUnavailable { port } | StartError::Listen { port, .. } => {
                let option = option_of(*port);
                let advice = format!("listen on every address with {option} :PORT.");
                Self::new(what, format!("{error}."), advice)
            }
            StartError::Certificate(error) => Self::certificate(*error),
            StartError::WebOpen => Self::new(
                what,
                format!("{error}."),
                "start it again; if the error persists, report it.",
            ),
            StartError::Store(error) => Self::store(store_path, *error),
        }
    }

    fn store(path: &Path, error: StoreOpenError) -> Self {
        let what = format!(
            "The relay did not start; its data in {} is unchanged.",
            path.display()
        );
        let advice = match error {
            StoreOpenError::NotWritable(_) => {
                "give this user permission to write there, free some space, or choose another \
                 folder with --data-dir."
            }
            StoreOpenError::InUse => {
                "stop the other relay, or choose another folder with --data-dir."
            }
            StoreOpenError::Newer { .. } => "start a release at least as new as the last one.",
            StoreOpenError::Outdated { .. } => {
                "start once with --reset-store. That deletes all waiting messages, and \
                 keeps the key."
            }
            StoreOpenError::Foreign => "choose another folder with --data-dir.",
            StoreOpenError::Damaged => {
                "move the file away, along with its -wal, -shm and -spool files. Then restore a \
                 backup, or start with an empty store and lose the waiting messages."
            }
            StoreOpenError::Panicked => "start it again; if the error persists, report it.",
            StoreOpenError::Thread(_) | StoreOpenError::Database(_) => {
                "start it again; if the error persists, move the file away and report the code."
            }
        };
        Self::new(what, format!("{error}."), advice)
    }
}

fn option_of(port: Port) -> &'static str {
    match port {
        Port::Receive => "--listen-receive",
        Port::Push => "--listen-push",
        Port::Health => "--listen-health",
        Port::Web => "--listen-web",
        Port::Transit => "transit.listen =",
    }
}

impl From<ConfigError> for Explanation {
    fn from(error: ConfigError) -> Self {
        let advice = match error {
            ConfigError::Syntax { .. } => {
                "correct the line; strings, sizes with a unit and durations need quotes in TOML."
            }
            ConfigError::UnknownKey { .. }
            | ConfigError::UnknownVariable { .. }
            | ConfigError::UnknownOption { .. } => "correct its name or remove it.",
            ConfigError::Invalid { .. } => "correct the value or remove it to use the default.",
        };
        Self::new("The configuration is invalid.", format!("{error}."), advice)
    }
}

impl fmt::Display for Explanation {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        writeln!(formatter, "{}", escape(&self.what))?;
        writeln!(formatter, "  Why: {}", escape(&self.why))?;
        write!(formatter, "  What to do: {}", escape(&self.advice))
    }
}
