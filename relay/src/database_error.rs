//! Why a PostgreSQL database can't be used.

use std::io;

/// See the module. It never repeats the server's words, which can contain parts of the DSN or of a
/// row.
#[derive(Clone, Copy, Debug, Eq, PartialEq, thiserror::Error)]
#[non_exhaustive]
pub enum DatabaseError {
    /// No connection to any of its hosts.
    #[error("the database can't be reached ({0})")]
    Unreachable(io::ErrorKind),
    /// The host's name can't be resolved.
    #[error("the database's host name can't be resolved")]
    UnknownHost,
    /// It is starting or stopping, or the last host that answered is a standby.
    #[error("the database is starting, stopping or read-only")]
    NotPrimary,
    /// The connection ended. A commit may have succeeded all the same.
    #[error("the connection to the database was lost")]
    Disconnected,
    /// No answer in time. A commit may still succeed.
    #[error("the database doesn't answer in time; a synchronous standby may be missing")]
    TimedOut,
    /// It has no free connection.
    #[error("the database has too many connections")]
    TooManyConnections,
    /// Its disk is full.
    #[error("the database's disk is full")]
    Full,
    /// The TLS handshake failed.
    #[error("the database offers no TLS, or its certificate is not trusted for this host")]
    Tls,
    /// The file of `sslrootcert` can't be used.
    #[error("the file of sslrootcert can't be read, or has no certificate in PEM")]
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
        )
    }
}
