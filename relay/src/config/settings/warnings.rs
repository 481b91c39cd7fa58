//! Tracks the source of each setting, and warns about settings that have no effect.
//!
//! These are warnings and not errors, because the relay works with such a configuration.

use sealpost_protocol::name;

use super::Settings;
use crate::config::{AccessMode, Place};

impl Settings {
    /// Where each setting was last set, by its key or, if it has none, its variable.
    pub fn sources(&self) -> impl Iterator<Item = (&'static str, &Place)> {
        self.places.iter().map(|(name, place)| (*name, place))
    }

    /// A sentence for each value that is overridden or has no effect. None contains a value. Call
    /// it after the last source has been read.
    pub fn warnings(&self) -> Vec<String> {
        let mut warnings = self.warnings.clone();
        for (name, place) in self.sources() {
            if let Some(cause) = self.why_unused(name) {
                warnings.push(format!(
                    "{place} sets {name}, which has no effect because {cause}."
                ));
            } else if let Some(limit) = self.capped_by(name) {
                warnings.push(format!("{place} sets {name}, which is limited by {limit}."));
            }
        }
        warnings
    }

    /// Why a setting has no effect, if that is so. One that restates its default doesn't count.
    pub fn why_unused(&self, name: &str) -> Option<&'static str> {
        self.changed.get(name)?;
        let is_open = self.options.access == Some(AccessMode::Open);
        let has_files = self.options.files.quota(!is_open) > 0;
        Some(match name.split_once('.').unwrap_or(("", name)) {
            ("wormhole", "on") | ("transit", "listen") => return None,
            ("web" | "wormhole", _) if self.config.web.is_none() => "relay.listen_web is off",
            ("wormhole", _) if !self.web.has_wormhole => "wormhole.on is false",
            ("transit", _) if self.options.transit.listen.is_none() => "transit.listen is off",
            ("relay", "announce_name") if !self.config.announce => "relay.announce is false",
            (_, "min_free_bytes" | "TRUESEAL_RELAY_RESET_STORE") if self.cluster.is_postgres => {
                "store.type is postgres"
            }
            ("files", "max_token_bytes") if is_open => "relay.access is open",
            ("files", "max_token_bytes" | "ttl" | "min_free_bytes") if !has_files => {
                "files are off (see files.max_bytes)"
            }
            _ => return None,
        })
    }

    fn capped_by(&self, name: &str) -> Option<&'static str> {
        self.changed.get(name)?;
        let (store, options) = (&self.config.store, &self.options);
        let (is_capped, limit) = match name {
            "relay.inbox_max_bytes" => (
                store.inbox_bytes_max > store.total_bytes_max,
                "store.max_bytes",
            ),
            "files.max_token_bytes" => (
                options.files.token_bytes_max > options.files.quota(true),
                "files.max_bytes",
            ),
            "transit.max_connections_per_address" => (
                options.transit.connections_per_address_max > options.transit.connections_max,
                "transit.max_connections",
            ),
            "web.max_connections_per_address" => {
                let web = &self.config.web.as_ref()?.limits;
                let is_capped = web.connections_per_address_max > web.connections_max;
                (is_capped, "web.max_connections")
            }
            "relay.announce_name" => {
                let written = &self.config.announce_name;
                let is_altered = written.as_deref().and_then(name::clean) != *written;
                (is_altered, "the length and characters allowed in a name")
            }
            _ => return None,
        };
        is_capped.then_some(limit)
    }
}
