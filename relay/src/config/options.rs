//! A relay's access mode and optional services.

use super::{Config, ConfigError, FilesConfig, TransitConfig};

/// Who may use a relay, and what it serves besides messages. [`Config`] has its store and limits.
#[derive(Clone, Debug, Eq, PartialEq)]
#[non_exhaustive]
pub struct Options {
    /// Who may have an inbox. Without it, the [operator's](crate::store::Operator) choice in the
    /// store applies, which is open at first.
    pub access: Option<AccessMode>,
    /// The Magic Wormhole transit relay.
    pub transit: TransitConfig,
    /// The limits of file transfers.
    pub files: FilesConfig,
    /// Whether the web port also carries what the receive and push ports do, inside WebSockets.
    pub web_sessions: bool,
}

impl Default for Options {
    fn default() -> Self {
        Self {
            access: None,
            transit: TransitConfig::default(),
            files: FilesConfig::default(),
            web_sessions: true,
        }
    }
}

impl Options {
    pub(crate) fn check(&self, config: &Config) -> Result<(), ConfigError> {
        config.check()?;
        self.transit.check()?;
        self.files.check()
    }
}

/// Who may have an inbox on a relay.
#[derive(Clone, Copy, Debug, Eq, PartialEq)]
pub enum AccessMode {
    /// Any key.
    Open,
    /// Only keys that are registered under an access token.
    Private,
}

impl AccessMode {
    /// The name of the mode in the configuration and in `/healthz`.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Open => "open",
            Self::Private => "private",
        }
    }
}
