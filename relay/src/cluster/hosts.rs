//! Finds the primary among the hosts of a DSN.

use std::sync::Arc;

use tokio::net::lookup_host;
use tokio::time::timeout;
use tokio_postgres::Config;
use tokio_postgres::config::Host;
use tokio_postgres_rustls::MakeRustlsConnect;
use tokio_util::sync::CancellationToken;

use super::connection::{Primary, TIMEOUT, Target};
use super::notifier::Notifier;
use super::{libpq_files, tls};
use crate::config::ClusterConfig;
use crate::store::database_error::DatabaseError;

/// Connects to the first address that accepts writes, or returns the most useful error. Reads the
/// certificates and the password file on every call.
pub(super) async fn find_primary(
    config: &ClusterConfig,
    notifier: &Arc<Notifier>,
    closed: &CancellationToken,
) -> Result<Primary, DatabaseError> {
    let mut errors = Vec::new();
    for host in &config.dsn.servers {
        let tls = MakeRustlsConnect::new(tls::for_database(&config.dsn, host)?);
        let login = host.get_connect_timeout().copied().unwrap_or(TIMEOUT);
        let resolving = addresses(libpq_files::with_password(&config.dsn, host));
        for target in timeout(login, resolving).await.unwrap_or_default() {
            let (notifier, lost) = (Arc::clone(notifier), closed.child_token());
            let size = config.connections_max;
            let connecting = Primary::connect(target, tls.clone(), size, notifier, lost);
            // The login has the DSN's limit, and the checks after it that of a request.
            match timeout(login.saturating_add(TIMEOUT), connecting).await {
                Ok(Ok(primary)) => return Ok(primary),
                Ok(Err(error)) => errors.push(error),
                Err(_) => errors.push(DatabaseError::TimedOut),
            }
        }
    }
    let most_useful = errors.into_iter().max_by_key(|error| {
        let is_reachable = !matches!(error, DatabaseError::Unreachable(_));
        (!error.is_temporary(), is_reachable)
    });
    Err(most_useful.unwrap_or(DatabaseError::UnknownHost))
}

/// One target for each address of the host. The library reports only the last address's
/// error, so an unreachable IPv6 address would hide a wrong password or certificate.
async fn addresses(host: Config) -> Vec<Target> {
    let target = |by_address: &Config| Target {
        by_name: host.clone(),
        by_address: by_address.clone(),
    };
    let ([Host::Tcp(name)], []) = (host.get_hosts(), host.get_hostaddrs()) else {
        return vec![target(&host)];
    };
    let found = lookup_host((name.as_str(), 0)).await.into_iter().flatten();
    Vec::from_iter(found.map(|address| target(host.clone().hostaddr(address.ip()))))
}
