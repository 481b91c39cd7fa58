//! `run`: runs the relay until it is stopped.

use std::io::IsTerminal as _;
use std::sync::Arc;

use bytesize::ByteSize;
use sealpost_relay::{AccessMode, Config, Relay, SystemClock, reachable_addresses};
use tokio::runtime::Runtime;
use tracing::level_filters::LevelFilter;
use tracing_subscriber::EnvFilter;

use super::access::{NEW_TOKEN, open_operator};
use super::arguments::RunOptions;
use super::explanation::Explanation;
use super::setup::Setup;
use super::{bucket, cluster, key, print, report, shown, store_choice};

/// Runs the relay.
pub(crate) fn run(options: &RunOptions) -> Result<(), Explanation> {
    let setup = Setup::load(
        &options.place,
        &[
            (
                "--listen-receive",
                "relay.listen_receive",
                options.listen_receive.as_deref(),
            ),
            (
                "--listen-push",
                "relay.listen_push",
                options.listen_push.as_deref(),
            ),
            (
                "--listen-health",
                "relay.listen_health",
                options.listen_health.as_deref(),
            ),
            (
                "--listen-web",
                "relay.listen_web",
                options.listen_web.as_deref(),
            ),
            ("--dev", "TRUESEAL_RELAY_DEV", options.dev.then_some("1")),
            (
                "--reset-store",
                "TRUESEAL_RELAY_RESET_STORE",
                options.reset_store.then_some("1"),
            ),
        ],
    )?;
    setup.sources.warn();
    start_log(options, &setup.config);
    if rlimit::increase_nofile_limit(u64::MAX).is_err() {
        tracing::debug!("the open file limit could not be raised");
    }
    #[cfg(unix)]
    warn_of_file_limit(&setup);
    let runtime = Runtime::new().map_err(|error| Explanation::runtime(&error))?;
    finish(runtime, serve(&setup))
}

/// Runs `work` and leaves behind what still waits for a disk: a thread that hangs there
/// mustn't keep a program alive that was told to stop at once.
fn finish<T>(runtime: Runtime, work: impl Future<Output = T>) -> T {
    let result = runtime.block_on(work);
    runtime.shutdown_background();
    result
}

async fn serve(setup: &Setup) -> Result<(), Explanation> {
    let mut stop = Box::pin(stop_signal().map_err(|error| Explanation::runtime(&error))?);
    let relay = tokio::select! {
        started = start(setup) => started?,
        () = &mut stop => return Ok(()),
    };
    let access = relay.access().await;
    if let Err(error) = print_start(setup, &relay, access) {
        relay.stop().await;
        return Err(error);
    }
    let ended = relay.ended();
    run_until(relay, stop, ended).await
}

async fn start(setup: &Setup) -> Result<Relay, Explanation> {
    let (config, options, clock) = (
        setup.config.clone(),
        setup.options.clone(),
        Arc::new(SystemClock),
    );
    store_choice::check_not_moved(setup)?;
    let Some(store) = &store_choice::cluster(setup) else {
        let started = Relay::start_with(config, options, key::for_run(setup)?, clock).await;
        return started.map_err(|error| Explanation::start(&setup.config.store_path, &error));
    };
    let cluster = cluster::connect(setup, store).await?;
    store_choice::check_migrated(setup, cluster::NOT_STARTED)?;
    let key = match cluster.relay_key().await {
        Ok(None) if setup.supplied_key.is_none() => key::for_run(setup)?,
        Ok(_) => key::existing(setup, "the relays of this database already have a key.")?,
        Err(error) => {
            return Err(cluster::explain_database(
                setup,
                cluster::NOT_STARTED,
                error,
            ));
        }
    };
    if let Err(error) = cluster.check_chunks().await {
        let advice = bucket::advice(error);
        report(format!(
            "Warning: file storage isn't working, because {error}; {advice}"
        ));
    }
    let started = Relay::start_in(cluster, config, options, key, clock).await;
    let relay = started.map_err(|error| cluster::explain(setup, cluster::NOT_STARTED, &error))?;
    store_choice::remember_postgres(setup);
    Ok(relay)
}

/// Stops the relay when somebody asks for it, or when it has `ended`: a process that lives on
/// with a relay that can't store would be restarted by nobody.
async fn run_until(
    relay: Relay,
    stop: impl Future<Output = ()>,
    ended: impl Future<Output = ()>,
) -> Result<(), Explanation> {
    tokio::select! {
        () = stop => {}
        () = ended => {
            relay.stop().await;
            return Err(Explanation::ended());
        }
    }
    let at_once = stop_signal().map_err(|error| Explanation::runtime(&error))?;
    // Whoever read the first lines may be gone by now, which is no reason not to stop in order.
    let _ = print("Stopping; press Ctrl+C again to stop immediately.");
    let _ = tokio::select! {
        () = relay.stop() => print("Stopped."),
        () = at_once => print("Stopped immediately."),
    };
    Ok(())
}

fn print_start(setup: &Setup, relay: &Relay, access: AccessMode) -> Result<(), Explanation> {
    let ports = relay.ports();
    print("The relay is running.")?;
    print(format!("  Receive port: {}", ports.receive))?;
    print(format!("  Push port:    {}", ports.push))?;
    match ports.health {
        Some(port) => print(format!("  Health:       http://localhost:{port}/healthz"))?,
        None => print("  Health:       off")?,
    }
    if let Some(port) = ports.web {
        print(format!("  Web port:     {port}"))?;
    }
    if let Some(port) = ports.transit {
        print(format!(
            "  Transit port: {port} (open to anyone who can reach it, even on a private relay)"
        ))?;
    }
    if setup.key_path.exists() {
        print(format!("  Key file:     {}", shown(&setup.key_path)))?;
    }
    let data = match &setup.cluster {
        None => shown(&setup.config.store_path),
        Some(cluster) if cluster.bucket.is_some() => {
            "PostgreSQL, with files in a bucket".to_owned()
        }
        Some(_) => "PostgreSQL".to_owned(),
    };
    print(format!("  Data:         {data}"))?;
    if let Ok(address) = relay.address("HOST") {
        print(format!(
            "  Address:      {}",
            address.to_text().replace("@host:", "@HOST:")
        ))?;
        print("                (replace HOST with this machine's name or IP address)")?;
    }
    print_network(relay)?;
    print_files(setup, relay.file_quota())?;
    print_access(setup, access)?;
    print("Stop it with Ctrl+C.")
}

fn print_files(setup: &Setup, quota: u64) -> Result<(), Explanation> {
    let state = match (quota, setup.options.files.bytes_max) {
        (0, None) => "off while the relay is open; set files.max_bytes to allow them".to_owned(),
        (0, Some(_)) => "off".to_owned(),
        _ => format!("up to {}", ByteSize(quota)),
    };
    print(format!("  Files:        {state}"))
}

fn print_access(setup: &Setup, access: AccessMode) -> Result<(), Explanation> {
    let advice = if access == AccessMode::Open {
        print("  Access:       open; anyone who can reach this relay can use it, and fill it")?;
        match setup.options.access {
            Some(_) => "remove relay.access, then close it with `sealpost-relay make-private`",
            None => "close it with `sealpost-relay make-private`",
        }
        .to_owned()
    } else {
        print("  Access:       private")?;
        let tokens = open_operator(setup).and_then(|store| store.token_names());
        if !tokens.is_ok_and(|tokens| tokens.is_empty()) {
            return Ok(());
        }
        format!("nobody can use it yet; create a token with `{NEW_TOKEN}`")
    };
    print(format!("                ({advice},"))?;
    print("                with the same --config or --data-dir)")
}

/// The addresses that work on this network, as long as this machine has them: for the person
/// at a terminal. Elsewhere what is printed is kept as a log, which names no address.
fn print_network(relay: &Relay) -> Result<(), Explanation> {
    if std::io::stdout().is_terminal() {
        for address in reachable_addresses() {
            if let Ok(address) = relay.address(&address.to_string()) {
                print(format!("  On this network: {}", address.to_text()))?;
            }
        }
    }
    if relay.is_announced() {
        print("  Announced on this network, for devices that look for a relay.")?;
    }
    Ok(())
}

/// Logs to standard output. Development mode logs decisions too, and still nothing that
/// names a device: only Sealpost's own crates promise that, so only they may write.
fn start_log(options: &RunOptions, config: &Config) {
    let default = if config.dev_mode {
        LevelFilter::DEBUG
    } else {
        LevelFilter::INFO
    };
    let level = options.log.unwrap_or(default);
    tracing_subscriber::fmt()
        .with_env_filter(EnvFilter::new(format!("off,sealpost={level}")))
        .with_ansi(false)
        .with_writer(std::io::stdout)
        // It would tell standard error, and panic where that is closed too.
        .log_internal_errors(false)
        .init();
    if config.dev_mode {
        tracing::warn!("development mode is on; don't use it in production");
    }
}

/// Each connection takes a descriptor, so a low limit overrides the `max_connections` settings.
#[cfg(unix)]
fn warn_of_file_limit(setup: &Setup) {
    use rustix::process::{Resource, getrlimit};
    let (config, transit) = (&setup.config, &setup.options.transit);
    let web = config.web.as_ref();
    let connections = 2 * config.sessions.connections_max
        + web.map_or(0, |web| web.limits.connections_max)
        + transit.listen.map_or(0, |_| transit.connections_max);
    let limit = getrlimit(Resource::Nofile).current.unwrap_or(u64::MAX);
    if limit <= connections as u64 {
        tracing::warn!(
            "the max_connections settings allow {connections} connections, but the open file \
             limit is {limit}; raise it with LimitNOFILE or ulimit -n"
        );
    }
}

/// Resolves when somebody asks the program to stop.
#[cfg(unix)]
fn stop_signal() -> std::io::Result<impl Future<Output = ()>> {
    use tokio::signal::unix::{SignalKind, signal};
    let mut interrupt = signal(SignalKind::interrupt())?;
    let mut terminate = signal(SignalKind::terminate())?;
    Ok(async move {
        tokio::select! {
            _ = interrupt.recv() => {}
            _ = terminate.recv() => {}
        }
    })
}

/// Resolves when somebody asks the program to stop: by a key, by closing its window, or by
/// ending the session or the computer (`SetConsoleCtrlHandler` names them). Windows gives a
/// program a few seconds for the last two.
#[cfg(windows)]
fn stop_signal() -> std::io::Result<impl Future<Output = ()>> {
    use tokio::signal::windows::{ctrl_break, ctrl_c, ctrl_close, ctrl_logoff, ctrl_shutdown};
    let (mut key, mut key_break) = (ctrl_c()?, ctrl_break()?);
    let (mut close, mut log_off, mut shut_down) = (ctrl_close()?, ctrl_logoff()?, ctrl_shutdown()?);
    Ok(async move {
        tokio::select! {
            _ = key.recv() => {}
            _ = key_break.recv() => {}
            _ = close.recv() => {}
            _ = log_off.recv() => {}
            _ = shut_down.recv() => {}
        }
    })
}

#[cfg(test)]
mod tests {
    use std::future::{pending, ready};
    use std::sync::mpsc;

    use sealpost_protocol::key::NoiseSecret;
    use sealpost_relay::Options;

    use super::*;

    /// Both ways to the end, and whether that was the plan.
    #[tokio::test]
    async fn a_relay_that_ends_by_itself_is_stopped_and_that_is_a_failure() {
        let folder = tempfile::tempdir().unwrap();
        let anywhere = "127.0.0.1:0".parse().unwrap();
        let config = Config {
            listen_receive: anywhere,
            listen_push: anywhere,
            listen_health: None,
            store_path: folder.path().join("inbox.db"),
            ..Config::default()
        };
        let start = || {
            let key = NoiseSecret::from_bytes([7; 32]);
            Relay::start_with(
                config.clone(),
                Options::default(),
                key,
                Arc::new(SystemClock),
            )
        };
        let relay = start().await.unwrap();
        let explanation = run_until(relay, pending(), ready(())).await.unwrap_err();
        assert!(explanation.to_string().contains("shut down unexpectedly"));
        // The store is free again, so the first one has let go of it.
        let relay = start().await.unwrap();
        run_until(relay, ready(()), pending()).await.unwrap();
    }

    #[test]
    fn a_hanging_disk_does_not_keep_the_program() {
        let (_disk, answer) = mpsc::channel::<()>();
        let (done, ended) = mpsc::channel();
        std::thread::spawn(move || {
            let runtime = Runtime::new().unwrap();
            finish(runtime, async {
                let (begun, begin) = tokio::sync::oneshot::channel();
                tokio::task::spawn_blocking(move || {
                    begun.send(()).unwrap();
                    answer.recv()
                });
                begin.await.unwrap();
            });
            done.send(())
        });
        ended.recv_timeout(sealpost_testkit::wait::TIMEOUT).unwrap();
    }
}
