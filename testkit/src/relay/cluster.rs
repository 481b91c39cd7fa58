//! A [`TestRelay`](super::TestRelay) as several relays on PostgreSQL, which `scripts/test-cluster`
//! selects. Its ports are then those of a proxy that gives each connection to the next relay.

use std::net::Ipv4Addr;
use std::path::Path;
use std::process::Command;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Arc, LazyLock};

use sealpost_relay::cluster::{Cluster, ClusterError};
use sealpost_relay::{BucketConfig, ClusterConfig, Dsn, Ports, Relay, StartError};
use tokio::net::{TcpListener, TcpStream};
use tokio::runtime::Runtime;
use tokio::task::JoinSet;
use tokio_postgres::SimpleQueryMessage;

use super::TestRelayBuilder;
use crate::tier::number_from;
use crate::wait::within;

/// The server's DSN, in the form of keywords.
const SERVER: &str = "SEALPOST_TEST_POSTGRES";

/// The cluster that stands for the store at `path`, which is a schema of its own; `None` unless the
/// tests run on PostgreSQL.
pub(super) fn config_of(path: &Path) -> Option<ClusterConfig> {
    let (server, schema) = (std::env::var(SERVER).ok()?, schema_of(path));
    let dsn = Dsn::parse(&format!("{server} options=-csearch_path={schema}"));
    let mut config = ClusterConfig::new(dsn.expect("the test server's DSN is valid"));
    if let Ok(endpoint) = std::env::var("SEALPOST_TEST_BUCKET") {
        // Without keys, the S3 client would ask the cloud's metadata address for some.
        let has_dummy_key = std::env::var("AWS_ACCESS_KEY_ID").is_ok_and(|id| id == "test");
        assert!(
            has_dummy_key && endpoint.starts_with("http://127.0.0.1:"),
            "a test bucket needs a loopback endpoint and AWS_ACCESS_KEY_ID=test"
        );
        config.bucket = BucketConfig::parse(&format!("files/{schema}"));
        config.bucket.as_mut()?.endpoint = Some(endpoint);
    }
    Some(config)
}

fn schema_of(path: &Path) -> String {
    let name = path.to_string_lossy().to_lowercase();
    name.replace(|one: char| !one.is_ascii_alphanumeric(), "_")
}

/// Runs `statements` in the schema of the store at `path`, and returns the first row, if any.
pub(super) async fn sql(path: &Path, statements: &str) -> Vec<String> {
    let server = std::env::var(SERVER).expect("the tests run on PostgreSQL");
    let connecting = tokio_postgres::connect(&server, tokio_postgres::NoTls);
    let (client, connection) = connecting.await.expect("the test server answers");
    tokio::spawn(connection);
    let statements = format!("SET search_path = {}; {statements}", schema_of(path));
    let messages = client.simple_query(&statements).await;
    let messages = messages.expect("the statements succeed");
    let row = messages.iter().find_map(|message| match message {
        SimpleQueryMessage::Row(row) => Some(row),
        _ => None,
    });
    let values = row
        .into_iter()
        .flat_map(|row| (0..row.len()).filter_map(|at| row.get(at)));
    values.map(str::to_owned).collect()
}

/// Asks the bucket with curl, if there is one.
pub(super) fn has_chunks(path: &Path, cluster: &ClusterConfig) -> bool {
    let Some(bucket) = &cluster.bucket else {
        return !block_on(sql(path, "SELECT 1 FROM chunks LIMIT 1")).is_empty();
    };
    let variable = |name| std::env::var(name).expect("the bucket has credentials");
    let user = ["AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY"]
        .map(variable)
        .join(":");
    let (endpoint, prefix) = (
        bucket.endpoint.as_deref().unwrap_or_default(),
        &bucket.prefix,
    );
    let mut curl = Command::new("curl");
    curl.args([
        "--fail",
        "--aws-sigv4",
        "aws:amz:us-east-1:s3",
        "--user",
        &user,
    ]);
    let listing = curl
        .arg(format!("{endpoint}/files?list-type=2&prefix={prefix}"))
        .output();
    let listing = listing.expect("curl runs");
    assert!(listing.status.success(), "the bucket can be listed");
    let listing = String::from_utf8_lossy(&listing.stdout);
    listing.matches("</Key>").count() > listing.matches("/probe</Key>").count()
}

/// Starts the relays. The first has the ports of `setup`, unless a proxy takes those.
pub(super) async fn start(
    setup: &TestRelayBuilder,
    cluster: &ClusterConfig,
) -> Result<(Vec<Relay>, Option<Proxy>), StartError> {
    let path = &setup.config.store_path;
    sql(
        path,
        &format!("CREATE SCHEMA IF NOT EXISTS {}", schema_of(path)),
    )
    .await;
    let count = number_from("SEALPOST_TEST_RELAYS").unwrap_or(1);
    let mut relays = Vec::new();
    for _ in 0..count {
        relays.push(join(setup, cluster, count > 1).await?);
    }
    let proxy = match count {
        1 => None,
        _ => Some(Proxy::start(setup, &relays).await),
    };
    Ok((relays, proxy))
}

async fn join(
    setup: &TestRelayBuilder,
    cluster: &ClusterConfig,
    on_free_ports: bool,
) -> Result<Relay, StartError> {
    let mut config = setup.config.clone();
    if on_free_ports {
        let web = config.web.as_mut().map(|web| &mut web.listen);
        let fixed = [&mut config.listen_receive, &mut config.listen_push];
        let addresses = fixed
            .into_iter()
            .chain(&mut config.listen_health)
            .chain(web);
        addresses.for_each(|address| address.set_port(0));
    }
    let cluster = Cluster::connect(cluster)
        .await
        .expect("the database can be used");
    let (options, key, clock) = (
        setup.options.clone(),
        setup.key.clone(),
        setup.faulty_clock(),
    );
    match Relay::start_in(cluster, config, options, key, clock).await {
        Ok(relay) => Ok(relay),
        Err(ClusterError::Start(error)) => Err(error),
        Err(error) => panic!("the relay can't join its cluster: {error}"),
    }
}

/// Runs `work` to its end, while the test's own runtime may be blocked.
pub(super) fn block_on<T: Send>(work: impl Future<Output = T> + Send) -> T {
    static RUNTIME: LazyLock<Runtime> = LazyLock::new(|| Runtime::new().expect("threads start"));
    let joined = std::thread::scope(|scope| scope.spawn(|| RUNTIME.block_on(work)).join());
    joined.unwrap_or_else(|panic| std::panic::resume_unwind(panic))
}

/// A further relay without clients, whose statistics [`block_on`] can refresh.
pub(super) fn observer(setup: &TestRelayBuilder, cluster: &ClusterConfig) -> Relay {
    let mut setup = setup.clone();
    // It leaves what expires to the others, which count it.
    (setup.config.web, setup.config.reap_interval) = (None, std::time::Duration::from_hours(1));
    block_on(join(&setup, cluster, true)).expect("the observer starts")
}

/// Dropping it closes its ports. Connections stay open until an end closes them.
pub(super) struct Proxy {
    pub(super) ports: Ports,
    _listeners: JoinSet<()>,
}

/// This isn't `until_some`, whose closure would keep a relay's start from being `Send`.
async fn bind_when_free(port: u16) -> TcpListener {
    loop {
        match TcpListener::bind((Ipv4Addr::LOCALHOST, port)).await {
            Ok(listener) => return listener,
            Err(_) => tokio::time::sleep(std::time::Duration::from_millis(10)).await,
        }
    }
}

impl Proxy {
    async fn start(setup: &TestRelayBuilder, relays: &[Relay]) -> Self {
        // One count for all ports, so that a push and its delivery go through different relays.
        let (mut listeners, count) = (JoinSet::new(), Arc::<AtomicUsize>::default());
        let mut open = async |port: u16, of: fn(Ports) -> Option<u16>| {
            let targets = Vec::from_iter(relays.iter().filter_map(|relay| of(relay.ports())));
            let listener = within("the proxy's port is free", bind_when_free(port)).await;
            let port = listener
                .local_addr()
                .expect("a listener has an address")
                .port();
            listeners.spawn(forward(listener, targets, Arc::clone(&count)));
            port
        };
        let config = &setup.config;
        let ports = Ports {
            receive: open(config.listen_receive.port(), |ports| Some(ports.receive)).await,
            push: open(config.listen_push.port(), |ports| Some(ports.push)).await,
            health: relays[0].ports().health,
            transit: relays[0].ports().transit,
            web: match &config.web {
                Some(web) => Some(open(web.listen.port(), |ports| ports.web).await),
                None => None,
            },
        };
        Self {
            ports,
            _listeners: listeners,
        }
    }
}

async fn forward(listener: TcpListener, targets: Vec<u16>, count: Arc<AtomicUsize>) {
    while let Ok((mut client, _)) = listener.accept().await {
        let port = targets[count.fetch_add(1, Ordering::Relaxed) % targets.len()];
        tokio::spawn(async move {
            let mut relay = TcpStream::connect((Ipv4Addr::LOCALHOST, port)).await?;
            relay.set_nodelay(true).and(client.set_nodelay(true))?;
            tokio::io::copy_bidirectional(&mut client, &mut relay).await
        });
    }
}
