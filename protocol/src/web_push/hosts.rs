//! The hosts to which a phone may make its computer post.

use core::net::Ipv4Addr;

use thiserror::Error;

use super::url::{Authority, HTTPS_PORT};

/// The push services of Safari, Chrome, Chromium's other builds, Firefox and Edge.
const DEFAULT_HOSTS: [&str; 5] = [
    "*.push.apple.com",
    "fcm.googleapis.com",
    "jmt17.google.com",
    "*.push.services.mozilla.com",
    "*.notify.windows.com",
];

const WILDCARD: &str = "*.";

/// The allowed push services. The default has those of Apple, Google, Mozilla and Microsoft.
#[derive(Clone, PartialEq, Eq)]
pub struct PushHosts(Vec<Pattern>);

/// An entry of a host list is malformed.
#[derive(Clone, Copy, Debug, Error, PartialEq, Eq)]
#[error("the entry at index {index} isn't a host, *.suffix or host:port")]
pub struct InvalidPushHost {
    /// The index of the first such entry.
    pub index: usize,
}

impl PushHosts {
    /// Reads entries of the form `host` or `*.suffix`, each with an optional `:port`. An entry
    /// without a port allows only port 443, and an empty list allows nothing.
    ///
    /// # Errors
    ///
    /// An entry has another form.
    pub fn parse(entries: &[String]) -> Result<Self, InvalidPushHost> {
        let entries = entries.iter().enumerate();
        entries
            .map(|(index, entry)| Pattern::parse(entry.trim()).ok_or(InvalidPushHost { index }))
            .collect::<Result<_, _>>()
            .map(Self)
    }

    /// The entries in canonical form.
    #[must_use]
    pub fn entries(&self) -> Vec<String> {
        self.0.iter().map(Pattern::to_text).collect()
    }

    pub(super) fn allows(&self, authority: &Authority) -> bool {
        self.0.iter().any(|pattern| pattern.matches(authority))
    }
}

impl Default for PushHosts {
    fn default() -> Self {
        let patterns = DEFAULT_HOSTS.into_iter().filter_map(Pattern::parse);
        Self(patterns.collect())
    }
}

#[derive(Clone, PartialEq, Eq)]
struct Pattern {
    is_suffix: bool,
    authority: Authority,
}

impl Pattern {
    fn parse(text: &str) -> Option<Self> {
        let suffix = text.strip_prefix(WILDCARD);
        let authority = Authority::parse(suffix.unwrap_or(text), HTTPS_PORT)?;
        let is_name =
            !authority.host.starts_with('[') && authority.host.parse::<Ipv4Addr>().is_err();
        let is_suffix = suffix.is_some();
        (is_name || !is_suffix).then_some(Self {
            is_suffix,
            authority,
        })
    }

    fn matches(&self, other: &Authority) -> bool {
        let has_host = match other.host.strip_suffix(self.authority.host.as_str()) {
            Some(rest) if self.is_suffix => rest.ends_with('.'),
            Some(rest) => rest.is_empty(),
            None => false,
        };
        has_host && other.port == self.authority.port
    }

    fn to_text(&self) -> String {
        let wildcard = if self.is_suffix { WILDCARD } else { "" };
        format!("{wildcard}{}", self.authority.to_text())
    }
}

redacted_debug!(PushHosts);
