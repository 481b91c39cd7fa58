//! The relay's pool and its sessions' settings, with and without PgBouncer.

use std::net::TcpStream;

use sealpost_tests::fixtures::cluster::wait_for_readiness;
use sealpost_tests::fixtures::port::free_ports;
use sealpost_tests::fixtures::program::workspace_folder;

use super::*;

/// PgBouncer in front of `server`, and its DSN.
fn pooler(server: &Postgres, mode: &str) -> anyhow::Result<(OwnedProcess, String)> {
    let (process, port) = pooler_with(server, &format!("auth_type = any\npool_mode = {mode}"))?;
    Ok((process, format!("postgres://relay@127.0.0.1:{port}/relay")))
}

/// PgBouncer with further settings, and its port. It logs to `pgbouncer.log` in the server's folder.
pub(super) fn pooler_with(
    server: &Postgres,
    settings: &str,
) -> anyhow::Result<(OwnedProcess, u16)> {
    let ([port], target) = (free_ports()?, server.relay_sql("SHOW port")?);
    let path = server.folder().join("pgbouncer.ini");
    let config = format!(
        "[databases]\nrelay = host=127.0.0.1 port={target} user=relay password={PASSWORD}\n\
         [pgbouncer]\nlisten_addr = 127.0.0.1\nlisten_port = {port}\nunix_socket_dir =\n\
         default_pool_size = 32\n{settings}\n"
    );
    std::fs::write(&path, config)?;
    let mut command = Command::new(workspace_folder().join("scripts/postgres"));
    command.arg("pool").arg(server.folder());
    let log = server.folder().join("pgbouncer.log");
    command.stderr(std::fs::File::create(&log)?);
    let process = OwnedProcess::start("pgbouncer", &mut command)?;
    wait_until("PgBouncer", || TcpStream::connect(("127.0.0.1", port)).ok())
        .map_err(|error| error.context(std::fs::read_to_string(log).unwrap_or_default()))?;
    Ok((process, port))
}

/// Makes a push fail if its commit wouldn't wait for the disk.
const REQUIRE_SYNC: &str = "
    CREATE FUNCTION require_sync() RETURNS trigger LANGUAGE plpgsql AS
        $$ BEGIN ASSERT current_setting('synchronous_commit') = 'on'; RETURN NEW; END $$;
    CREATE TRIGGER require_sync BEFORE INSERT ON blobs FOR EACH ROW EXECUTE FUNCTION require_sync()";

#[test]
#[ignore = "slow"]
fn transaction_pooler_is_refused_by_name_and_keeps_no_setting() -> anyhow::Result<()> {
    let server = Postgres::start()?;
    for mode in ["transaction", "statement"] {
        let (_pooler, dsn) = pooler(&server, mode)?;
        let relay = member(&dsn, &key(), &[])?;
        let listed = run(&relay, &["token", "list"]);
        let (client, query) = (
            workspace_folder().join("scripts/postgres"),
            "SHOW synchronous_commit",
        );
        let port = dsn.rsplit([':', '/']).nth(1).unwrap();
        let shown = Command::new(client)
            .args(["sql", port, query, "relay"])
            .output()?;
        ensure!(shown.stdout == b"on\n", "{shown:?}");
        ensure!(listed.is_err_and(|errors| errors.contains("PgBouncer")));
        expect_refusal(&relay, &["run"], "pooler in transaction mode")?;
    }
    Ok(())
}

#[tokio::test]
#[ignore = "slow"]
async fn session_pooler_works_and_a_crash_loses_nothing() -> anyhow::Result<()> {
    let mut server = Postgres::start()?;
    let (pooler, dsn) = pooler(&server, "session")?;
    let (first, second) = (start(&dsn)?, start(&dsn)?);
    server.relay_sql(REQUIRE_SYNC)?;
    let mut session = receive(&second).await?;
    for number in 0..20 {
        ensure!(push(&first, &[number]).await? == Ok(()));
        expect_blob(&mut session, &[number]).await?;
    }
    server.kill();
    drop(pooler);
    server.resume()?;
    ensure!(server.relay_sql("SELECT count(*) FROM blobs")? == "20");
    Ok(())
}

#[tokio::test]
#[ignore = "slow"]
async fn pushes_stay_durable_when_the_servers_default_is_relaxed() -> anyhow::Result<()> {
    let server = Postgres::start()?;
    let relay = start(&Postgres::dsn(&[&server]))?;
    server.relay_sql(REQUIRE_SYNC)?;
    ensure!(push(&relay, b"before").await? == Ok(()));
    server.set("synchronous_commit", "off")?;
    ensure!(push(&relay, b"after").await? == Ok(()));
    Ok(())
}

#[tokio::test]
#[ignore = "slow"]
async fn servers_timeouts_do_not_apply_to_the_relay() -> anyhow::Result<()> {
    let server = Postgres::start()?;
    let timeouts = "pg_settings
        WHERE name IN ('statement_timeout', 'idle_session_timeout', 'transaction_timeout')";
    for name in server
        .relay_sql(&format!("SELECT name FROM {timeouts}"))?
        .lines()
    {
        server.relay_sql(&format!("ALTER ROLE relay SET {name} = '1h'"))?;
    }
    let relay = start(&Postgres::dsn(&[&server]))?;
    server.relay_sql(&format!(
        "CREATE FUNCTION untimed() RETURNS bool RETURN (SELECT every(setting = '0') FROM {timeouts});
         ALTER TABLE blobs ADD CHECK (untimed())"
    ))?;
    ensure!(push(&relay, b"blob").await? == Ok(()));
    Ok(())
}

#[tokio::test]
#[ignore = "slow"]
async fn read_only_database_fails_readiness_and_is_named() -> anyhow::Result<()> {
    let server = Postgres::start()?;
    let relay = start(&Postgres::dsn(&[&server]))?;
    let expect_named = || {
        wait_for_readiness(&relay, false)?;
        wait_until("the cause", || {
            let errors = run(&relay, &["health"]).err()?;
            errors
                .contains("default_transaction_read_only")
                .then_some(())
        })
    };
    server.set("default_transaction_read_only", "on")?;
    expect_named()?;
    server.set("default_transaction_read_only", "off")?;
    wait_for_readiness(&relay, true)?;
    ensure!(push(&relay, b"blob").await? == Ok(()));

    // This affects only new sessions. The oldest one, which pings, stays writable.
    server.relay_sql("ALTER ROLE relay SET default_transaction_read_only = on")?;
    server.relay_sql(
        "SELECT pg_terminate_backend(pid) FROM (SELECT pid FROM pg_stat_activity
         WHERE usename = 'relay' ORDER BY backend_start OFFSET 1) AS pooled",
    )?;
    expect_named()
}

/// Loads a relay behind a pooler with four sessions, while reading an inbox takes long, and returns
/// its log once that names the setting.
async fn log_of_overload(connections: &str) -> anyhow::Result<String> {
    let server = Postgres::start()?;
    let (_pooler, port) = pooler_with(&server, "auth_type = any\ndefault_pool_size = 4")?;
    let dsn = format!("postgres://relay@127.0.0.1:{port}/relay");
    let size = ("TRUESEAL_RELAY_STORE_POSTGRES_MAX_CONNECTIONS", connections);
    let sessions = ("TRUESEAL_RELAY_MAX_RECEIVE_SESSIONS_PER_KEY", "16");
    let mut relay = member(&dsn, &key(), &[size, sessions])?;
    relay.resume()?;
    // The relay's background tasks may have exhausted the pooler already.
    if push(&relay, b"blob").await?.is_err() {
        return relay.log();
    }
    server.relay_sql(
        "ALTER TABLE blobs ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY;
         CREATE POLICY slow ON blobs USING (pg_sleep(6) IS NOT NULL)",
    )?;
    let mut sessions = Vec::new();
    for _ in 0..12 {
        sessions.push(receive(&relay).await?);
    }
    wait_until("the warning", || {
        let log = relay.log().ok()?;
        log.contains("store.postgres_max_connections")
            .then_some(log)
    })
}

#[tokio::test]
#[ignore = "slow"]
async fn exhausted_pooler_is_named() -> anyhow::Result<()> {
    let log = log_of_overload("16").await?;
    ensure!(log.contains("a pooler has fewer free sessions"), "{log}");
    Ok(())
}

#[tokio::test]
#[ignore = "slow"]
async fn smaller_pool_fits_the_pooler_and_is_named_when_exhausted() -> anyhow::Result<()> {
    let log = log_of_overload("4").await?;
    ensure!(
        log.contains("connections are busy") && !log.contains("a pooler"),
        "{log}"
    );
    Ok(())
}
