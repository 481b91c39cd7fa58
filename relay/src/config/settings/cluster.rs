//! The settings of a cluster, which are valid only together.

use std::ffi::OsStr;
use std::ops::RangeInclusive;

use hyper::Uri;

use super::value::{number, unless};
use super::{Setting, Settings, settings};
use crate::config::dsn::Parameters;
use crate::config::{BucketConfig, ClusterConfig, ConfigError, Dsn, Place, Reason};

/// Notifications and the inbox writer each keep a connection, and `migrate` uses two at once.
const CONNECTIONS: RangeInclusive<u64> = ClusterConfig::MIN_CONNECTIONS as u64..=256;

/// What has been set so far.
#[derive(Clone, Debug, Default, PartialEq)]
pub(super) struct ClusterDraft {
    pub(super) is_postgres: bool,
    dsn: Option<Parameters>,
    /// The `PG` variables.
    environment: Parameters,
    connections_max: Option<usize>,
    bucket: Option<BucketConfig>,
    endpoint: Option<String>,
}

impl ClusterDraft {
    pub(super) fn read_variable(&mut self, name: &str, value: &OsStr) {
        self.environment.read_variable(name, value);
    }
}

pub(super) const SETTINGS: &[Setting] = settings! { |to, text|
    "store.type", "TRUESEAL_RELAY_STORE_TYPE" =>
        to.cluster.is_postgres = is_postgres(text)?;
    "store.postgres_dsn", "TRUESEAL_RELAY_STORE_POSTGRES_DSN" =>
        to.cluster.dsn = unless(text, "", dsn)?;
    "store.postgres_max_connections", "TRUESEAL_RELAY_STORE_POSTGRES_MAX_CONNECTIONS" =>
        to.cluster.connections_max = Some(number(text, CONNECTIONS)?);
    "files.s3_bucket", "TRUESEAL_RELAY_FILES_S3_BUCKET" =>
        to.cluster.bucket = unless(text, "", bucket)?;
    "files.s3_endpoint", "TRUESEAL_RELAY_FILES_S3_ENDPOINT" =>
        to.cluster.endpoint = unless(text, "", endpoint)?;
};

fn is_postgres(text: &str) -> Result<bool, Reason> {
    match text {
        "sqlite" => Ok(false),
        "postgres" | "postgresql" => Ok(true),
        _ => Err("sqlite or postgres is expected".into()),
    }
}

fn dsn(text: &str) -> Result<Parameters, Reason> {
    Ok(Parameters::parse(text).ok_or(
        "a connection string is expected, such as postgres://USER:PASSWORD@HOST/DATABASE, with the \
         password percent-encoded, and only options that psql accepts",
    )?)
}

fn bucket(text: &str) -> Result<BucketConfig, Reason> {
    Ok(BucketConfig::parse(text).ok_or("NAME or NAME/PREFIX is expected")?)
}

fn endpoint(text: &str) -> Result<String, Reason> {
    let is_plain =
        |uri: Uri| matches!(uri.scheme_str(), Some("http" | "https")) && uri.query().is_none();
    if text.contains('@') || !text.parse().is_ok_and(is_plain) {
        return Err("a URL without credentials is expected, such as https://s3.example".into());
    }
    Ok(text.trim_end_matches('/').to_owned())
}

impl Settings {
    /// Whether the configuration file supplies the database's password.
    pub fn file_has_password(&self) -> bool {
        let dsn = self.cluster.dsn.as_ref();
        matches!(self.places.get("store.postgres_dsn"), Some(Place::Line(_)))
            && dsn.is_some_and(|dsn| dsn.bytes("password").is_some())
    }

    /// The cluster, if `store.type` is `postgres`. Call it after the last source has been read.
    ///
    /// # Errors
    ///
    /// Names a setting that needs another one, or a connection option that can't be used.
    pub fn cluster(&self) -> Result<Option<ClusterConfig>, ConfigError> {
        let draft = &self.cluster;
        let place = |setting| self.places.get(setting).cloned().unwrap_or(Place::Code);
        let default = ClusterConfig::DEFAULT_CONNECTIONS;
        let connections_max = draft.connections_max.unwrap_or(default);
        let needs_postgres = "it needs store.type = \"postgres\"";
        let (setting, reason) = match (draft.is_postgres, &draft.dsn, &draft.bucket) {
            (true, None, _) => ("store.type", "postgres needs store.postgres_dsn"),
            (false, Some(_), _) => ("store.postgres_dsn", needs_postgres),
            (false, _, Some(_)) => ("files.s3_bucket", needs_postgres),
            (false, _, _) if connections_max != default => {
                ("store.postgres_max_connections", needs_postgres)
            }
            (_, _, None) if draft.endpoint.is_some() => {
                ("files.s3_endpoint", "it needs files.s3_bucket")
            }
            (false, None, None) => return Ok(None),
            (true, Some(dsn), bucket) => {
                let dsn = Dsn::resolve(dsn, place("store.postgres_dsn"), &draft.environment)?;
                let endpoint = draft.endpoint.clone();
                let bucket = bucket.clone().map(|one| BucketConfig { endpoint, ..one });
                return Ok(Some(ClusterConfig {
                    connections_max,
                    bucket,
                    ..ClusterConfig::new(dsn)
                }));
            }
        };
        Err(ConfigError::Invalid {
            place: place(setting),
            setting,
            reason: reason.into(),
        })
    }
}
