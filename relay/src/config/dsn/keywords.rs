//! libpq's connection options, up to PostgreSQL 18, and the values that the relay accepts for them.

use self::Values::{Any, Integer, OneOf, Unsupported};
use crate::config::{NOT_TEXT, Reason};

/// One connection option.
#[derive(Debug)]
pub(super) struct Keyword {
    pub(super) name: &'static str,
    /// Its name in a [`ConfigError`](crate::config::ConfigError).
    pub(super) setting: &'static str,
    /// The environment variable that supplies its default; empty if there is none.
    pub(super) variable: &'static str,
    values: Values,
}

#[derive(Debug)]
enum Values {
    Any,
    Integer,
    OneOf(&'static [&'static str]),
    /// Only the empty value, which libpq treats as unset.
    Unsupported,
}

macro_rules! keywords {
    ($($name:literal, $variable:literal, $values:expr;)*) => {
        &[$(Keyword {
            name: $name,
            setting: concat!("the option ", $name, " of store.postgres_dsn"),
            variable: $variable,
            values: $values,
        }),*]
    };
}

const SWITCH: Values = OneOf(&["", "0", "1"]);

/// An option that restricts the connection is either applied or refused, never ignored.
const CHECKED: &[Keyword] = keywords! {
    "host", "PGHOST", Any;
    "hostaddr", "PGHOSTADDR", Any;
    "port", "PGPORT", Any;
    "dbname", "PGDATABASE", Any;
    "user", "PGUSER", Any;
    "password", "PGPASSWORD", Any;
    "passfile", "PGPASSFILE", Any;
    "options", "PGOPTIONS", Any;
    "application_name", "PGAPPNAME", Any;
    "fallback_application_name", "", Any;
    "connect_timeout", "PGCONNECT_TIMEOUT", Integer;
    "tcp_user_timeout", "", Integer;
    "keepalives", "", Integer;
    "keepalives_idle", "", Integer;
    "keepalives_interval", "", Integer;
    "keepalives_count", "", Integer;
    "channel_binding", "PGCHANNELBINDING", OneOf(&["disable", "prefer", "require"]);
    "sslmode", "PGSSLMODE",
        OneOf(&["disable", "allow", "prefer", "require", "verify-ca", "verify-full"]);
    "requiressl", "PGREQUIRESSL", SWITCH;
    "sslnegotiation", "PGSSLNEGOTIATION", OneOf(&["postgres", "direct"]);
    "sslrootcert", "PGSSLROOTCERT", Any;
    "sslcert", "PGSSLCERT", Any;
    "sslkey", "PGSSLKEY", Any;
    "sslcertmode", "PGSSLCERTMODE", OneOf(&["disable", "allow"]);
    "sslsni", "PGSSLSNI", SWITCH;
    "ssl_min_protocol_version", "PGSSLMINPROTOCOLVERSION",
        OneOf(&["", "TLSv1", "TLSv1.1", "TLSv1.2", "TLSv1.3"]);
    "ssl_max_protocol_version", "PGSSLMAXPROTOCOLVERSION", OneOf(&["", "TLSv1.2", "TLSv1.3"]);
    "sslpassword", "", Unsupported;
    "sslcrl", "PGSSLCRL", Unsupported;
    "sslcrldir", "PGSSLCRLDIR", Unsupported;
    "sslkeylogfile", "", Unsupported;
    "require_auth", "PGREQUIREAUTH", Unsupported;
    "requirepeer", "PGREQUIREPEER", Unsupported;
    "service", "PGSERVICE", Unsupported;
    "scram_client_key", "", Unsupported;
    "scram_server_key", "", Unsupported;
    "oauth_issuer", "", Unsupported;
    "oauth_client_id", "", Unsupported;
    "oauth_client_secret", "", Unsupported;
    "oauth_scope", "", Unsupported;
};

/// The options whose accepted values make no difference to the relay.
pub(super) const WITHOUT_EFFECT: &[Keyword] = keywords! {
    "client_encoding", "PGCLIENTENCODING", Any;
    "gssencmode", "PGGSSENCMODE", OneOf(&["disable", "prefer"]);
    "gssdelegation", "PGGSSDELEGATION", Any;
    "gsslib", "PGGSSLIB", Any;
    "krbsrvname", "PGKRBSRVNAME", Any;
    "load_balance_hosts", "PGLOADBALANCEHOSTS", OneOf(&["disable", "random"]);
    "min_protocol_version", "PGMINPROTOCOLVERSION", OneOf(&["3.0"]);
    "max_protocol_version", "PGMAXPROTOCOLVERSION", OneOf(&["3.0", "3.2", "latest"]);
    "replication", "", OneOf(&["", "0", "false", "no", "off"]);
    "sslcompression", "PGSSLCOMPRESSION", Any;
    // The relay always needs the primary, even with `read-only`.
    "target_session_attrs", "PGTARGETSESSIONATTRS",
        OneOf(&["any", "read-write", "primary", "prefer-standby", "read-only"]);
};

pub(super) fn all() -> impl Iterator<Item = &'static Keyword> {
    CHECKED.iter().chain(WITHOUT_EFFECT)
}

pub(super) fn find(name: &str) -> Option<&'static Keyword> {
    all().find(|keyword| keyword.name == name)
}

impl Keyword {
    pub(super) fn check(&self, value: &[u8]) -> Result<(), Reason> {
        if self.name == "password" {
            return Ok(());
        }
        let text = str::from_utf8(value).map_err(|_| NOT_TEXT)?;
        match self.values {
            Integer if text.trim().parse::<i64>().is_err() => {
                Err("a whole number is expected".into())
            }
            OneOf(values) if !values.contains(&text) => {
                let values = values.strip_prefix(&[""]).unwrap_or(values);
                Err(format!("the relay supports only {}", values.join(", ")))
            }
            Unsupported if !text.is_empty() => Err("the relay doesn't support this option".into()),
            _ => Ok(()),
        }
    }
}
