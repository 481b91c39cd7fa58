//! The settings of a cluster, which are valid only together.

use hyper::Uri;

use super::value::unless;
use super::{Setting, Settings, settings};
use crate::config::{BucketConfig, ClusterConfig, ConfigError, Dsn, Place, Reason};

/// What has been set so far.
#[derive(Debug, Default)]
pub(super) struct ClusterDraft {
    is_postgres: bool,
    dsn: Option<Dsn>,
    bucket: Option<BucketConfig>,
    endpoint: Option<String>,
}

pub(super) const SETTINGS: &[Setting] = settings! { |to, text|
    "store.type", "TRUESEAL_RELAY_STORE_TYPE" =>
        to.cluster.is_postgres = is_postgres(text)?;
    "store.postgres_dsn", "TRUESEAL_RELAY_STORE_POSTGRES_DSN" =>
        to.cluster.dsn = unless(text, "", |text| Dsn::parse(text).ok_or(Reason::NotAddress))?;
    "files.s3_bucket", "TRUESEAL_RELAY_FILES_S3_BUCKET" =>
        to.cluster.bucket = unless(text, "", bucket)?;
    "files.s3_endpoint", "TRUESEAL_RELAY_FILES_S3_ENDPOINT" =>
        to.cluster.endpoint = unless(text, "", endpoint)?;
};

fn is_postgres(text: &str) -> Result<bool, Reason> {
    match text {
        "sqlite" => Ok(false),
        "postgres" | "postgresql" => Ok(true),
        _ => Err(Reason::UnknownStore),
    }
}

fn bucket(text: &str) -> Result<BucketConfig, Reason> {
    BucketConfig::parse(text).ok_or(Reason::NotAddress)
}

fn endpoint(text: &str) -> Result<String, Reason> {
    let uri: Uri = text.parse().map_err(|_| Reason::NotAddress)?;
    let is_web = matches!(uri.scheme_str(), Some("http" | "https"));
    let is_plain = is_web && uri.query().is_none() && !text.contains('@');
    let url = text.trim_end_matches('/').to_owned();
    is_plain.then_some(url).ok_or(Reason::NotAddress)
}

impl Settings {
    /// The cluster, if `store.type` is `postgres`. Call it after the last source has been read.
    ///
    /// # Errors
    ///
    /// Names a setting that needs another one.
    pub fn cluster(&self) -> Result<Option<ClusterConfig>, ConfigError> {
        let draft = &self.cluster;
        let setting = match (draft.is_postgres, &draft.dsn, &draft.bucket) {
            (true, None, _) => "store.type",
            (false, Some(_), _) => "store.postgres_dsn",
            (false, _, Some(_)) => "files.s3_bucket",
            (_, _, None) if draft.endpoint.is_some() => "files.s3_endpoint",
            (_, dsn, bucket) => {
                let endpoint = draft.endpoint.clone();
                let bucket = bucket.clone().map(|one| BucketConfig { endpoint, ..one });
                return Ok(dsn.clone().map(|dsn| ClusterConfig {
                    bucket,
                    ..ClusterConfig::new(dsn)
                }));
            }
        };
        Err(ConfigError::Invalid {
            place: self.places.get(setting).cloned().unwrap_or(Place::Code),
            setting,
            reason: Reason::HalfTls,
        })
    }
}
