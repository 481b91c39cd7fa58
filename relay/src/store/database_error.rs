//! Why a PostgreSQL database can't be used.

use std::io;
use std::sync::Mutex;

use crate::os::lock;

/// See the module. It never repeats the server's words, which can contain parts of the DSN or of a
/// row.
#[derive(Clone, Copy, Debug, Eq, PartialEq, thiserror::Error)]
pub enum DatabaseError {
    /// No connection to any of its hosts.
    #[error("the database can't be reached ({0})")]
    Unreachable(io::ErrorKind),
    /// The host's name can't be resolved.
    #[error("the database's host name can't be resolved")]
    UnknownHost,
    /// It is starting or stopping, a standby, or configured to be read-only.
    #[error(
        "the database is read-only (a standby, or default_transaction_read_only is on), or is \
         starting or stopping"
    )]
    NotPrimary,
    /// The connection ended. A commit may have succeeded all the same.
    #[error("the connection to the database was lost")]
    Disconnected,
    /// No answer in time. A commit may still succeed.
    #[error("the database didn't respond in time; a synchronous standby may be missing")]
    TimedOut,
    /// It has no free connection.
    #[error("the database has too many connections")]
    TooManyConnections,
    /// Its disk is full.
    #[error("the database's disk is full")]
    Full,
    /// The TLS handshake failed.
    #[error("the database offers no TLS with these options, or a certificate is not trusted")]
    Tls,
    /// The file of `sslrootcert` can't be used.
    #[error("the file in sslrootcert can't be read, or contains no PEM certificate")]
    RootCertificate,
    /// The user or the password is wrong or missing, or `pg_hba.conf` doesn't allow the login.
    #[error("the database refuses the user or the password")]
    Login,
    /// The server has no database of that name.
    #[error("the server has no database of that name")]
    NoDatabase,
    /// The search path has no schema that the user may use.
    #[error("the user's search path has no schema that it may use")]
    NoSchema,
    /// The user lacks a privilege.
    #[error("the database user lacks a privilege on the relay's schema or tables")]
    Forbidden,
    /// Another program's table has the name of one of the relay's.
    #[error("the schema has tables of another program")]
    Foreign,
    /// A later release has migrated the schema.
    #[error("the schema has version {found}, and this release reads up to version {supported}")]
    Newer {
        /// The version of the schema.
        found: u32,
        /// The version of this release.
        supported: u32,
    },
    /// The cluster's relays have another key.
    #[error("the relays of this database have another key")]
    OtherKey,
    /// A table is missing, or a row contradicts another.
    #[error("the relay's tables in the database are damaged")]
    Damaged,
    /// Anything else, with its SQLSTATE.
    #[error("the database reports SQLSTATE {}", .0.escape_ascii())]
    Other([u8; 5]),
    /// No relay has used it, and a new cluster was not to be created.
    #[error("the database holds no relay's data")]
    Empty,
    /// Indexes or triggers are missing, which a dump creates after its rows.
    #[error("the relay's tables in the database are incomplete, as during a restore")]
    Incomplete,
    /// Connections don't keep their server session, so settings and `LISTEN` don't work.
    #[error("the database is behind a connection pooler in transaction mode, such as PgBouncer")]
    Pooler,
    /// All connections of the relay's own pool stayed in use.
    #[error(
        "all of the relay's database connections are busy; the database is slow, or \
         store.postgres_max_connections is too low"
    )]
    PoolExhausted,
    /// A new connection wasn't ready in time.
    #[error(
        "a new database connection timed out; the server isn't responding, or a pooler has fewer \
         free sessions than store.postgres_max_connections"
    )]
    NoSession,
    /// A pooler doesn't pass on the DSN's `options`.
    #[error("the connection pooler refuses the settings in options or PGOPTIONS")]
    Options,
    /// The DSN requires channel binding, and the login didn't use it.
    #[error("channel_binding=require is set, but the database offers no SCRAM channel binding")]
    ChannelBinding,
    /// The server asks for a method that the relay lacks.
    #[error("the database asks for an unsupported authentication method, such as GSSAPI or OAuth")]
    LoginMethod,
    /// The files of `sslcert` and `sslkey` can't be used.
    #[error("the client certificate (sslcert) or its key (sslkey) can't be used")]
    ClientCertificate,
    /// The issuer of an X.509 version 1 certificate can't be checked.
    #[error("the database has an X.509 version 1 certificate, which sslrootcert can't verify")]
    CertificateVersion,
    /// libpq would check a revocation list.
    #[error(
        "~/.postgresql/root.crl exists, but the relay doesn't support revocation lists (sslcrl)"
    )]
    RevocationList,
    /// The relay's tables are in a schema that is not the first on the search path.
    #[error("another schema on the search path hides the relay's tables")]
    Hidden(&'static HiddenTables),
}

/// The schemas of [`DatabaseError::Hidden`]. They are not part of its text, which is logged.
#[derive(Eq, PartialEq)]
pub struct HiddenTables {
    /// The first schema on the search path, which has no tables of a relay.
    pub first_schema: String,
    /// The schema that has them.
    pub tables_schema: String,
}

redacted_debug!(HiddenTables(..));

impl HiddenTables {
    /// Keeps the names until the process ends, because [`DatabaseError`] is `Copy`. Each pair is
    /// kept once, however often a relay reconnects.
    pub(crate) fn intern(self) -> &'static Self {
        static KNOWN: Mutex<Vec<&'static HiddenTables>> = Mutex::new(Vec::new());
        let mut known = lock(&KNOWN);
        if let Some(same) = known.iter().find(|one| ***one == self) {
            return same;
        }
        let kept = Box::leak(Box::new(self));
        known.push(kept);
        kept
    }
}

impl DatabaseError {
    /// Whether it can pass without a change to the configuration or the schema.
    pub const fn is_temporary(self) -> bool {
        matches!(
            self,
            Self::Unreachable(_)
                | Self::UnknownHost
                | Self::NotPrimary
                | Self::Disconnected
                | Self::TimedOut
                | Self::TooManyConnections
                | Self::Full
                | Self::PoolExhausted
                | Self::NoSession
        )
    }
}
