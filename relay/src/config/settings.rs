//! Parses settings from a TOML file, the environment and the command line; later sources win.
//!
//! All sources use one table of settings, so they accept the same values. The caller reads the file
//! and the environment.

mod cluster;
mod files;
mod spelling;
mod transit;
mod value;
mod warnings;
mod web;
mod wormhole;

use std::collections::{BTreeMap, BTreeSet};
use std::ffi::OsString;
use std::ops::Range;
use std::path::PathBuf;

use sealpost_protocol::key::NoiseSecret;
use toml::de::{DeTable, DeValue};

use self::cluster::ClusterDraft;
pub(super) use self::spelling::intended_variable;
use self::value::{
    BYTES_MAX, COUNT, QUOTA_BYTES, access, address, body_bytes, checked, deadline, duration,
    milliseconds, number, path, size, switch, unless, words,
};
use self::web::WebDraft;
use super::{
    CONNECTIONS, Config, ConfigError, NOT_TEXT, Options, PUSH_RATE, Place, Reason,
    SESSIONS_PER_KEY, check_drain, check_life,
};
use crate::key_file;
use crate::os::text_file::trim;

/// A configuration together with where the key comes from.
#[derive(Debug, Default)]
pub struct Settings {
    /// What the relay itself needs.
    pub config: Config,
    /// Its access mode and optional services.
    pub options: Options,
    /// Whether the store's path was set and isn't the default.
    pub store_path_is_set: bool,
    /// The file that holds the relay's key.
    pub key_path: Option<PathBuf>,
    /// A key that the operator supplies instead of having one generated.
    pub supplied_key: Option<SuppliedKey>,
    web: WebDraft,
    cluster: ClusterDraft,
    /// Where each setting was last set.
    places: BTreeMap<&'static str, Place>,
    /// The settings whose value is not the default.
    changed: BTreeSet<&'static str>,
    /// The overridden values and ignored variables so far.
    warnings: Vec<String>,
}

/// A relay key out of the environment.
#[derive(Debug)]
pub struct SuppliedKey(pub NoiseSecret);

impl Settings {
    /// Takes over what a configuration file sets.
    ///
    /// # Errors
    ///
    /// Names the line and the reason of the first thing that can't be used.
    pub fn read_file(&mut self, text: &str) -> Result<(), ConfigError> {
        let document = DeTable::parse(text).map_err(|error| ConfigError::Syntax {
            line: line_of(text, error.span()),
            message: error.message().to_owned(),
        })?;
        for (section, value) in document.get_ref() {
            let DeValue::Table(table) = value.get_ref() else {
                return Err(unknown_key(
                    text,
                    section.span(),
                    section.get_ref().to_string(),
                ));
            };
            for (key, value) in table {
                let name = format!("{}.{}", section.get_ref(), key.get_ref());
                let Some(setting) = all().find(|one| one.key == Some(name.as_str())) else {
                    return Err(unknown_key(text, key.span(), name));
                };
                let place = Place::Line(line_of(text, Some(key.span())));
                let Some(scalar) = scalar_text(value.get_ref()) else {
                    let reason = "a string, a decimal integer or a boolean is expected";
                    return Err(setting.refuse(place, reason.into()));
                };
                self.set(setting, place, &scalar)?;
            }
        }
        Ok(())
    }

    /// Takes over what the environment sets.
    ///
    /// # Errors
    ///
    /// Names the variable and the reason of the first thing that can't be used.
    pub fn read_environment(
        &mut self,
        variables: impl Iterator<Item = (OsString, OsString)>,
    ) -> Result<(), ConfigError> {
        for (name, value) in variables {
            // The first name of an environment file can carry the file's byte order mark.
            let name = trim(&name.to_string_lossy()).to_owned();
            self.cluster.read_variable(&name, &value);
            if !name.starts_with(VARIABLE_PREFIX) || spelling::is_service_link(&name) {
                self.warnings.extend(spelling::warning(&name, &value));
                continue;
            }
            match all().find(|one| one.variable == name) {
                Some(setting) => {
                    let place = Place::Variable(setting.variable);
                    match value.to_str() {
                        Some(value) => self.set(setting, place, value)?,
                        None => return Err(setting.refuse(place, NOT_TEXT.into())),
                    }
                }
                None => return Err(ConfigError::UnknownVariable { name }),
            }
        }
        Ok(())
    }

    /// Takes over one option of the command line, by the key of its setting or, if that has none,
    /// its variable.
    ///
    /// # Errors
    ///
    /// Names the option and the reason.
    pub fn read_option(
        &mut self,
        option: &'static str,
        key: &str,
        value: &str,
    ) -> Result<(), ConfigError> {
        match all().find(|one| one.name() == key) {
            Some(setting) => self.set(setting, Place::Option(option), value),
            None => Err(ConfigError::UnknownOption { name: option }),
        }
    }

    fn set(&mut self, setting: &Setting, place: Place, value: &str) -> Result<(), ConfigError> {
        let changes = |settings: &mut Self| {
            let before = settings.values();
            (setting.apply)(settings, trim(value))
                .map(|()| settings.values() != before)
                .map_err(|reason| setting.refuse(place.clone(), reason))
        };
        let name = setting.name();
        if changes(self)?
            && let Some(earlier) = self.places.get(name)
        {
            let warning = format!("{earlier} sets {name}, but {place} overrides it.");
            self.warnings.push(warning);
        }
        if changes(&mut Self::default())? {
            self.changed.insert(name);
        } else {
            self.changed.remove(name);
        }
        self.places.insert(name, place);
        self.config.web = self.web.config();
        Ok(())
    }

    /// A copy of the parsed values, in which `60m` equals `1h`.
    fn values(&self) -> impl PartialEq + use<> {
        let drafts = (self.web.clone(), self.cluster.clone());
        let key_path = self.key_path.clone();
        (self.config.clone(), self.options.clone(), key_path, drafts)
    }
}

/// One thing an operator can set.
struct Setting {
    key: Option<&'static str>,
    variable: &'static str,
    apply: fn(&mut Settings, &str) -> Result<(), Reason>,
}

impl Setting {
    fn name(&self) -> &'static str {
        self.key.unwrap_or(self.variable)
    }

    fn refuse(&self, place: Place, reason: Reason) -> ConfigError {
        ConfigError::Invalid {
            place,
            setting: self.name(),
            reason,
        }
    }
}

const VARIABLE_PREFIX: &str = "TRUESEAL_RELAY_";

/// A table of settings. Each row has a key, a variable, and the expression that parses `text` and
/// stores it in `to`.
macro_rules! settings {
    (|$to:ident, $text:ident| $($key:literal, $variable:literal => $apply:expr;)*) => {
        &[$(Setting {
            key: Some($key),
            variable: $variable,
            apply: |$to, $text| {
                $apply;
                Ok(())
            },
        }),*]
    };
}
use settings;

const SETTINGS: &[Setting] = settings! { |to, text|
    "relay.keypair_path", "TRUESEAL_RELAY_KEYPAIR_PATH" =>
        to.key_path = Some(path(text)?);
    "relay.listen_receive", "TRUESEAL_RELAY_LISTEN_RECEIVE" =>
        to.config.listen_receive = address(text)?;
    "relay.listen_push", "TRUESEAL_RELAY_LISTEN_PUSH" =>
        to.config.listen_push = address(text)?;
    "relay.listen_health", "TRUESEAL_RELAY_LISTEN_HEALTH" =>
        to.config.listen_health = unless(text, "off", address)?;
    "relay.access", "TRUESEAL_RELAY_ACCESS" =>
        to.options.access = unless(text, "", access)?;
    "relay.announce", "TRUESEAL_RELAY_ANNOUNCE" =>
        to.config.announce = switch(text)?;
    "relay.announce_name", "TRUESEAL_RELAY_ANNOUNCE_NAME" =>
        to.config.announce_name = words(text);
    "relay.ttl", "TRUESEAL_RELAY_TTL" =>
        to.config.life_ms = checked(milliseconds(text)?, check_life)?;
    "relay.reap_interval", "TRUESEAL_RELAY_REAP_INTERVAL" =>
        to.config.reap_interval = deadline(text)?;
    "relay.max_body_bytes", "TRUESEAL_RELAY_MAX_BODY_BYTES" =>
        to.config.sessions.body_bytes_max = body_bytes(text)?;
    "relay.max_connections", "TRUESEAL_RELAY_MAX_CONNECTIONS" =>
        to.config.sessions.connections_max = number(text, CONNECTIONS)?;
    "relay.max_receive_sessions_per_key", "TRUESEAL_RELAY_MAX_RECEIVE_SESSIONS_PER_KEY" =>
        to.config.sessions.receive_sessions_per_key_max = number(text, SESSIONS_PER_KEY)?;
    "relay.push_rate", "TRUESEAL_RELAY_PUSH_RATE" =>
        to.config.sessions.push_rate.per_second = number(text, PUSH_RATE)?;
    "relay.push_burst", "TRUESEAL_RELAY_PUSH_BURST" =>
        to.config.sessions.push_rate.burst = number(text, PUSH_RATE)?;
    "relay.handshake_timeout", "TRUESEAL_RELAY_HANDSHAKE_TIMEOUT" =>
        to.config.sessions.handshake = deadline(text)?;
    "relay.push_session_timeout", "TRUESEAL_RELAY_PUSH_SESSION_TIMEOUT" =>
        to.config.sessions.push_session = deadline(text)?;
    "relay.receive_idle_timeout", "TRUESEAL_RELAY_RECEIVE_IDLE_TIMEOUT" =>
        to.config.sessions.receive_idle = deadline(text)?;
    "relay.shutdown_drain", "TRUESEAL_RELAY_SHUTDOWN_DRAIN" =>
        to.config.shutdown_drain = checked(duration(text)?, check_drain)?;
    "relay.inbox_max_blobs", "TRUESEAL_RELAY_INBOX_MAX_BLOBS" =>
        to.config.store.inbox_blobs_max = number(text, COUNT)?;
    "relay.inbox_max_bytes", "TRUESEAL_RELAY_INBOX_MAX_BYTES" =>
        to.config.store.inbox_bytes_max = size(text, QUOTA_BYTES)?;
    "relay.max_inboxes", "TRUESEAL_RELAY_MAX_INBOXES" =>
        to.config.store.inboxes_max = number(text, COUNT)?;
    "store.sqlite_path", "TRUESEAL_RELAY_STORE_SQLITE_PATH" =>
        (to.config.store_path, to.store_path_is_set) = (path(text)?, true);
    "store.max_bytes", "TRUESEAL_RELAY_STORE_MAX_BYTES" =>
        to.config.store.total_bytes_max = size(text, QUOTA_BYTES)?;
    "store.min_free_bytes", "TRUESEAL_RELAY_STORE_MIN_FREE_BYTES" =>
        to.config.store.disk_free_bytes_min = size(text, 0..=BYTES_MAX)?;
};

/// The settings that only the environment can give.
const SPECIAL_SETTINGS: &[Setting] = &[
    Setting {
        key: None,
        variable: "TRUESEAL_RELAY_DEV",
        apply: |to, text| switch(text).map(|on| to.config.dev_mode = on),
    },
    Setting {
        key: None,
        variable: "TRUESEAL_RELAY_RESET_STORE",
        apply: |to, text| switch(text).map(|on| to.config.reset_store = on),
    },
    Setting {
        key: None,
        variable: "TRUESEAL_RELAY_KEYPAIR_HEX",
        apply: |to, text| {
            let key = key_file::parse(text).ok_or("64 hex digits are expected")?;
            to.supplied_key = Some(SuppliedKey(key));
            Ok(())
        },
    },
];

/// Every setting.
fn all() -> impl Iterator<Item = &'static Setting> {
    let endpoints = web::SETTINGS.iter().chain(wormhole::SETTINGS);
    let endpoints = endpoints.chain(transit::SETTINGS).chain(files::SETTINGS);
    let endpoints = endpoints.chain(cluster::SETTINGS);
    SETTINGS.iter().chain(SPECIAL_SETTINGS).chain(endpoints)
}

/// The key, where there is one, and the variable of every setting.
#[cfg(test)]
pub(super) fn names() -> impl Iterator<Item = (Option<&'static str>, &'static str)> {
    all().map(|setting| (setting.key, setting.variable))
}

fn scalar_text(value: &DeValue<'_>) -> Option<String> {
    match value {
        DeValue::String(text) => Some(text.to_string()),
        DeValue::Integer(number) if number.radix() == 10 => Some(number.as_str().to_owned()),
        DeValue::Boolean(value) => Some(value.to_string()),
        DeValue::Integer(_)
        | DeValue::Float(_)
        | DeValue::Datetime(_)
        | DeValue::Array(_)
        | DeValue::Table(_) => None,
    }
}

fn unknown_key(text: &str, span: Range<usize>, key: String) -> ConfigError {
    ConfigError::UnknownKey {
        line: line_of(text, Some(span)),
        key,
    }
}

/// The line, from 1, in which a span of the file starts.
fn line_of(text: &str, span: Option<Range<usize>>) -> usize {
    let start = span.map_or(0, |span| span.start);
    let breaks = text
        .bytes()
        .take(start)
        .filter(|byte| *byte == b'\n')
        .count();
    breaks.saturating_add(1)
}

#[cfg(test)]
mod tests;
