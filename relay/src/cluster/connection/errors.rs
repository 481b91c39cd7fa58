//! Classifies the errors of `tokio-postgres`, without keeping any of their text.

use std::error::Error as _;
use std::io;

use tokio_postgres::Error;
use tokio_postgres::error::SqlState;
use tokio_rustls::rustls::{self, CertificateError};

use crate::store::database_error::DatabaseError;

/// PgBouncer reports all of these as a protocol violation, and doesn't translate them.
const POOLER_MESSAGES: [(&str, DatabaseError); 8] = [
    ("unsupported startup parameter", DatabaseError::Options),
    ("authentication failed", DatabaseError::Login),
    ("login rejected", DatabaseError::Login),
    ("no authentication method", DatabaseError::Login),
    ("SSL required", DatabaseError::Login),
    ("no such database", DatabaseError::NoDatabase),
    ("no more connections", DatabaseError::TooManyConnections),
    ("query_wait_timeout", DatabaseError::NoSession),
];

/// Whether `pg_hba.conf` has rejected a connection, which it does before any password is sent.
pub(super) fn is_rejected_by_rule(error: &Error) -> bool {
    error.as_db_error().is_some_and(|error| {
        *error.code() == SqlState::INVALID_AUTHORIZATION_SPECIFICATION
            && error.message().contains("pg_hba.conf")
    })
}

impl From<Error> for DatabaseError {
    fn from(error: Error) -> Self {
        if let Some(error) = error.as_db_error() {
            let of_pooler = POOLER_MESSAGES.iter().find(|(text, _)| {
                *error.code() == SqlState::PROTOCOL_VIOLATION && error.message().contains(text)
            });
            return of_pooler.map_or_else(|| of_state(error.code()), |(_, known)| *known);
        }
        let cause: Option<&io::Error> = error.source().and_then(|source| source.downcast_ref());
        if let Some(known) = cause.and_then(|cause| of_tls(cause.get_ref()?.downcast_ref()?)) {
            return known;
        }
        // The library's kinds of errors are private, and show only in their text.
        let detail = error.source().map(ToString::to_string).unwrap_or_default();
        match (error.to_string().as_str(), cause) {
            ("error performing TLS handshake", _) => Self::Tls,
            ("authentication error", _) if detail.contains("channel binding") => {
                Self::ChannelBinding
            }
            ("authentication error", _) if detail.contains("unsupported") => Self::LoginMethod,
            ("invalid configuration" | "authentication error", _) => Self::Login,
            ("error connecting to server", Some(cause)) => of_connect(cause),
            _ if error.is_closed() || cause.is_some() => Self::Disconnected,
            _ => Self::Damaged,
        }
    }
}

fn of_tls(error: &rustls::Error) -> Option<DatabaseError> {
    match error {
        rustls::Error::InvalidCertificate(CertificateError::Other(cause)) => {
            let is_old = cause.0.downcast_ref() == Some(&webpki::Error::UnsupportedCertVersion);
            is_old.then_some(DatabaseError::CertificateVersion)
        }
        // With TLS 1.3, the server refuses a client certificate after the handshake.
        rustls::Error::AlertReceived(_) => Some(DatabaseError::Tls),
        _ => None,
    }
}

fn of_connect(error: &io::Error) -> DatabaseError {
    match (error.kind(), error.raw_os_error()) {
        (io::ErrorKind::PermissionDenied, None) => DatabaseError::NotPrimary,
        (io::ErrorKind::TimedOut, _) | (_, Some(_)) => DatabaseError::Unreachable(error.kind()),
        (_, None) => DatabaseError::UnknownHost,
    }
}

fn of_state(state: &SqlState) -> DatabaseError {
    match *state {
        SqlState::DISK_FULL => DatabaseError::Full,
        SqlState::TOO_MANY_CONNECTIONS => DatabaseError::TooManyConnections,
        SqlState::INVALID_PASSWORD | SqlState::INVALID_AUTHORIZATION_SPECIFICATION => {
            DatabaseError::Login
        }
        SqlState::INVALID_CATALOG_NAME => DatabaseError::NoDatabase,
        SqlState::INVALID_SCHEMA_NAME => DatabaseError::NoSchema,
        SqlState::INSUFFICIENT_PRIVILEGE => DatabaseError::Forbidden,
        SqlState::DUPLICATE_TABLE => DatabaseError::Foreign,
        SqlState::UNDEFINED_TABLE | SqlState::UNDEFINED_COLUMN => DatabaseError::Damaged,
        SqlState::CANNOT_CONNECT_NOW | SqlState::READ_ONLY_SQL_TRANSACTION => {
            DatabaseError::NotPrimary
        }
        SqlState::ADMIN_SHUTDOWN
        | SqlState::CRASH_SHUTDOWN
        | SqlState::IDLE_IN_TRANSACTION_SESSION_TIMEOUT => DatabaseError::Disconnected,
        SqlState::LOCK_NOT_AVAILABLE | SqlState::QUERY_CANCELED => DatabaseError::TimedOut,
        _ => DatabaseError::Other(state.code().as_bytes().try_into().unwrap_or(*b"?????")),
    }
}
