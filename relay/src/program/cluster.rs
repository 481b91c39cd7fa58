//! Connecting to a cluster's database, `migrate`, and the explanations of their errors.

use std::time::{Duration, Instant};

use sealpost_relay::cluster::{Cluster, ClusterError, ImportError};
use sealpost_relay::{ClusterConfig, DatabaseError, HiddenTables, StoreOpenError};
use tokio::runtime::Runtime;

use super::arguments::Place;
use super::explanation::Explanation;
use super::setup::Setup;
use super::{bucket, count, key, print, report, shown, store_choice};

/// How long a starting relay waits for a database that may be starting too.
const WAIT: Duration = Duration::from_secs(30);
const RETRY_INTERVAL: Duration = Duration::from_millis(250);

pub(super) const NOT_STARTED: &str = "The relay did not start.";
const NOT_COPIED: &str = "Nothing was copied.";

/// Connects for `run`.
pub(super) async fn connect(setup: &Setup, config: &ClusterConfig) -> Result<Cluster, Explanation> {
    bucket::check_variables(setup)?;
    let (deadline, mut is_reported) = (Instant::now() + WAIT, false);
    loop {
        match Cluster::connect(config).await {
            Err(ClusterError::Database(error))
                if error.is_temporary() && Instant::now() < deadline =>
            {
                if !std::mem::replace(&mut is_reported, true) {
                    report(format!(
                        "Waiting up to {} s, because {error}.",
                        WAIT.as_secs()
                    ));
                }
                tokio::time::sleep(RETRY_INTERVAL).await;
            }
            connected => return connected.map_err(|error| explain(setup, NOT_STARTED, &error)),
        }
    }
}

/// Copies the SQLite store of the configuration into its database.
pub(crate) fn migrate(place: &Place) -> Result<(), Explanation> {
    let setup = Setup::load(place, &[])?;
    setup.sources.warn();
    let Some(mut config) = setup.cluster.clone() else {
        return Err(Explanation::new(
            NOT_COPIED,
            "the configuration names no database to copy to.",
            "set store.type = \"postgres\" and store.postgres_dsn, and leave store.sqlite_path as it is.",
        ));
    };
    bucket::check_variables(&setup)?;
    let path = &setup.config.store_path;
    if !path.is_file() {
        return Err(explain_import(&setup, ImportError::Missing));
    }
    let key = key::existing(
        &setup,
        "the store can't be migrated without the relay's key.",
    )?;
    let runtime = Runtime::new().map_err(|error| Explanation::runtime(&error))?;
    // A store that was copied before is out of date, and would bring revoked tokens back.
    config.must_exist = store_choice::has_used_postgres(&setup);
    let cluster = runtime.block_on(Cluster::connect(&config));
    let cluster = cluster.map_err(|error| explain(&setup, NOT_COPIED, &error))?;
    report(format!("Copying {}.", shown(path)));
    let imported = runtime.block_on(cluster.import(path, key.public()));
    let imported = imported.map_err(|error| explain_import(&setup, error))?;
    store_choice::remember_postgres(&setup);
    print(format!(
        "Copied and verified {}, {}, {}, {} and {}.\n\
         Start the relays with this configuration and the key in {}.\n\
         The old store is no longer used; delete it once they work.",
        count(imported.blobs, "message", "messages"),
        count(imported.mailboxes, "link", "links"),
        count(imported.wormholes, "wormhole", "wormholes"),
        count(imported.tokens, "token", "tokens"),
        count(imported.transfers, "file transfer", "file transfers"),
        shown(&setup.key_path),
    ))
}

fn explain_import(setup: &Setup, error: ImportError) -> Explanation {
    let advice = match error {
        ImportError::Database(error) => return explain_database(setup, NOT_COPIED, error),
        ImportError::Bucket(error) => bucket::advice(error),
        ImportError::Missing => "pass the --config or --data-dir that the single relay uses.",
        ImportError::Source(StoreOpenError::InUse) => "stop that relay, and run this again.",
        ImportError::Source(_) | ImportError::Files(_) => {
            "run this as root or as the relay's user, and check that the relay can start with this \
             store."
        }
        ImportError::NotEmpty => "name an empty database or schema, before any relay uses it.",
        _ => "run this again; if the error persists, report it.",
    };
    let what = format!(
        "Nothing was copied from {}.",
        setup.config.store_path.display()
    );
    Explanation::new(what, format!("{error}."), advice)
}

pub(super) fn explain(setup: &Setup, what: &str, error: &ClusterError) -> Explanation {
    match error {
        ClusterError::Start(error) => Explanation::start(&setup.config.store_path, error),
        ClusterError::Database(error) => explain_database(setup, what, *error),
        ClusterError::Bucket(error) => {
            Explanation::new(what, format!("{error}."), bucket::advice(*error))
        }
    }
}

pub(super) fn explain_database(setup: &Setup, what: &str, error: DatabaseError) -> Explanation {
    let advice = match error {
        DatabaseError::Unreachable(_) | DatabaseError::UnknownHost => {
            "check that PostgreSQL is running, and the host and port in store.postgres_dsn."
        }
        DatabaseError::NotPrimary => {
            "list the primary in store.postgres_dsn, allow writes, or wait until it has started."
        }
        DatabaseError::TooManyConnections => {
            "raise the server's or the pooler's limit, or lower store.postgres_max_connections."
        }
        DatabaseError::NoSession => {
            "check the host, the firewall and the size of the pooler's pool."
        }
        DatabaseError::Options => "remove them, and use ALTER ROLE … SET instead.",
        DatabaseError::ChannelBinding => {
            "connect directly with TLS and a password, or use sslmode=verify-full instead."
        }
        DatabaseError::LoginMethod => "choose scram-sha-256, cert or peer in pg_hba.conf.",
        DatabaseError::ClientCertificate => {
            "supply a PEM certificate and its unencrypted key. The key needs mode 600, or for the \
             service mode 640, root as its owner, and a group that the service is in."
        }
        DatabaseError::CertificateVersion => "reissue the certificate with a subjectAltName.",
        DatabaseError::RevocationList => "run the relay as a user without that file.",
        DatabaseError::Full => "free disk space on the database server.",
        DatabaseError::Tls | DatabaseError::RootCertificate => {
            "check host, sslmode, sslrootcert, sslcert, sslnegotiation and the TLS versions in \
             store.postgres_dsn, the PG variables, and ~/.postgresql/root.crt."
        }
        DatabaseError::Login => {
            "check user, password, sslmode and sslcert in store.postgres_dsn and the PG variables \
             against the server's pg_hba.conf. A password file (passfile) needs mode 600, so \
             give the service PGPASSWORD in its secrets file instead."
        }
        DatabaseError::NoDatabase => "create it, or correct its name in store.postgres_dsn.",
        DatabaseError::NoSchema | DatabaseError::Forbidden => {
            "make the user the owner of the database, or of a schema on its search path."
        }
        DatabaseError::Foreign => "give the relays a database or a schema of their own.",
        DatabaseError::Newer { .. } => {
            "use a release at least as new as the cluster's newest relay."
        }
        DatabaseError::Empty => return store_choice::explain_empty(setup, what),
        DatabaseError::Hidden(tables) => return explain_hidden(what, tables),
        DatabaseError::Incomplete => {
            "wait until the restore has finished, or repeat it in a new database."
        }
        DatabaseError::Pooler => {
            "put the database's direct host and port in store.postgres_dsn, or use session mode."
        }
        DatabaseError::OtherKey => key::CLUSTER_ADVICE,
        _ => "look at the database server's log.",
    };
    Explanation::new(what, format!("{error}."), advice)
}

fn explain_hidden(what: &str, tables: &HiddenTables) -> Explanation {
    let [first, real] = [&tables.first_schema, &tables.tables_schema].map(|name| quoted(name));
    Explanation::new(
        what,
        format!(
            "the relay's tables are in the schema {real}, but the schema {first} comes first on \
             the database user's search path."
        ),
        format!(
            "rename or drop the schema {first}, or run `ALTER ROLE CURRENT_USER SET search_path = \
             {real}` as the relay's database user."
        ),
    )
}

/// An SQL identifier that can be pasted into a statement.
fn quoted(name: &str) -> String {
    format!("\"{}\"", name.replace('"', "\"\""))
}
