//! The configuration of a cluster's database and bucket.

use super::Dsn;

/// The database that several relays share, and optionally a bucket for the chunks of files.
#[derive(Clone, Debug, Eq, PartialEq)]
pub struct ClusterConfig {
    /// The database. The tables are in the first schema of the user's search path.
    pub dsn: Dsn,
    /// Without one, chunks are stored in the database.
    pub bucket: Option<BucketConfig>,
    /// Refuses a database that no relay has used, instead of creating an open, empty cluster in it.
    pub must_exist: bool,
    /// The most connections that one relay opens; at least 4.
    pub connections_max: usize,
}

impl ClusterConfig {
    pub(super) const DEFAULT_CONNECTIONS: usize = 16;
    pub(crate) const MIN_CONNECTIONS: usize = 4;

    /// A cluster without a bucket.
    pub const fn new(dsn: Dsn) -> Self {
        Self {
            dsn,
            bucket: None,
            must_exist: false,
            connections_max: Self::DEFAULT_CONNECTIONS,
        }
    }
}

/// A bucket of an S3-compatible service. The credentials and the region come from the usual `AWS_`
/// variables of the process.
#[derive(Clone, Debug, Eq, PartialEq)]
pub struct BucketConfig {
    /// The bucket's name.
    pub name: String,
    /// What the keys of all objects begin with; may be empty.
    pub prefix: String,
    /// The service's URL, unless it is Amazon's.
    pub endpoint: Option<String>,
    pub(crate) variables: Overrides,
}

/// Variables that replace those of the process.
#[derive(Clone, Default, Eq, PartialEq)]
pub(crate) struct Overrides(pub(crate) Vec<(String, String)>);

redacted_debug!(Overrides(..));

impl BucketConfig {
    /// Uses `value` instead of the process's variable `name`.
    pub fn set_variable(&mut self, name: &str, value: &str) {
        self.variables.0.push((name.to_owned(), value.to_owned()));
    }

    /// Parses `NAME` or `NAME/PREFIX`, with or without `s3://` in front.
    pub fn parse(text: &str) -> Option<Self> {
        let text = text.strip_prefix("s3://").unwrap_or(text);
        let text = text.trim_end_matches('/');
        let is_plain = |part: &str| {
            let is_allowed = |byte: u8| byte.is_ascii_alphanumeric() || b"-._".contains(&byte);
            part.bytes().all(is_allowed) && !part.trim_matches('.').is_empty()
        };
        let (name, prefix) = text.split_once('/').unwrap_or((text, ""));
        text.split('/').all(is_plain).then(|| Self {
            name: name.to_owned(),
            prefix: prefix.to_owned(),
            endpoint: None,
            variables: Overrides::default(),
        })
    }
}
