//! Connecting to a cluster's database, `migrate`, and the explanations of their errors.

use std::time::{Duration, Instant};

use sealpost_relay::cluster::{BucketError, Cluster, ClusterError, ImportError};
use sealpost_relay::{ClusterConfig, DatabaseError, StoreOpenError};
use tokio::runtime::Runtime;

use super::arguments::Place;
use super::explanation::Explanation;
use super::setup::Setup;
use super::{count, key, print, report, shown, store_choice};

/// How long a starting relay waits for a database that may be starting too.
const WAIT: Duration = Duration::from_secs(30);
const RETRY_INTERVAL: Duration = Duration::from_millis(250);

pub(super) const NOT_STARTED: &str = "The relay did not start.";
const NOT_COPIED: &str = "Nothing was copied.";

/// Connects for `run`.
pub(super) async fn connect(setup: &Setup, config: &ClusterConfig) -> Result<Cluster, Explanation> {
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
    let Some(mut config) = setup.cluster.clone() else {
        return Err(Explanation::new(
            NOT_COPIED,
            "the configuration names no database to copy to.",
            "set store.type = \"postgres\" and store.postgres_dsn, and leave store.sqlite_path as it is.",
        ));
    };
    let path = &setup.config.store_path;
    if !path.is_file() {
        return Err(explain_import(&setup, ImportError::Missing));
    }
    let key = key::existing(&setup, "the relay's store is of no use without its key.")?;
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
        ImportError::Bucket(error) => bucket_advice(error),
        ImportError::Missing => "pass the --config or --data-dir that the single relay uses.",
        ImportError::Source(StoreOpenError::InUse) => "stop that relay, and run this again.",
        ImportError::Source(_) | ImportError::Files(_) => {
            "run this as the relay's user, and check that the relay can start with this store."
        }
        ImportError::NotEmpty => "name an empty database or schema, before any relay uses it.",
        _ => "run this again; if it stays, report it.",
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
            Explanation::new(what, format!("{error}."), bucket_advice(*error))
        }
        _ => Explanation::new(what, format!("{error}."), "check the configuration."),
    }
}

pub(super) const fn bucket_advice(error: BucketError) -> &'static str {
    match error {
        BucketError::NotFound => "create the bucket, or correct files.s3_bucket.",
        BucketError::Unreachable => {
            "check files.s3_endpoint, AWS_REGION, AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY."
        }
        _ => {
            "check AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, which must be allowed to put, get, \
             list and delete objects."
        }
    }
}

pub(super) fn explain_database(setup: &Setup, what: &str, error: DatabaseError) -> Explanation {
    let advice = match error {
        DatabaseError::Unreachable(_) | DatabaseError::UnknownHost => {
            "check that PostgreSQL runs, and the host and port in store.postgres_dsn."
        }
        DatabaseError::NotPrimary => "wait for it, or list the primary in store.postgres_dsn.",
        DatabaseError::TooManyConnections => "raise max_connections; each relay uses up to 16.",
        DatabaseError::Full => "free disk space on the database server.",
        DatabaseError::Tls | DatabaseError::RootCertificate => {
            "check the host, sslmode and sslrootcert in store.postgres_dsn."
        }
        DatabaseError::Login => {
            "check the user and the password in store.postgres_dsn, and the server's pg_hba.conf."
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
