//! Durability, with and without PgBouncer between the relays and their database.

use std::net::TcpStream;

use sealpost_tests::port::free_ports;
use sealpost_tests::program::workspace_folder;

use super::*;

/// PgBouncer in front of `server`, and its DSN.
fn pooler(server: &Postgres, mode: &str) -> anyhow::Result<(OwnedProcess, String)> {
    let ([port], target) = (free_ports()?, server.relay_sql("SHOW port")?);
    let path = server.folder().join("pgbouncer.ini");
    let config = format!(
        "[databases]\nrelay = host=127.0.0.1 port={target} user=relay password={PASSWORD}\n\
         [pgbouncer]\nlisten_addr = 127.0.0.1\nlisten_port = {port}\nunix_socket_dir =\n\
         auth_type = any\npool_mode = {mode}\ndefault_pool_size = 32\n"
    );
    std::fs::write(&path, config)?;
    let mut command = Command::new(workspace_folder().join("scripts/postgres"));
    command.arg("pool").arg(server.folder());
    let process = OwnedProcess::start("pgbouncer", &mut command)?;
    wait_until("PgBouncer", || TcpStream::connect(("127.0.0.1", port)).ok())?;
    Ok((process, format!("postgres://relay@127.0.0.1:{port}/relay")))
}

/// Makes a push fail if its commit wouldn't wait for the disk.
const REQUIRE_SYNC: &str = "
    CREATE FUNCTION require_sync() RETURNS trigger LANGUAGE plpgsql AS
        $$ BEGIN ASSERT current_setting('synchronous_commit') = 'on'; RETURN NEW; END $$;
    CREATE TRIGGER require_sync BEFORE INSERT ON blobs FOR EACH ROW EXECUTE FUNCTION require_sync()";

#[test]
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
            .args(["sql", port, query])
            .env("PGDATABASE", "relay")
            .output()?;
        ensure!(shown.stdout == b"on\n", "{shown:?}");
        ensure!(listed.is_err_and(|errors| errors.contains("PgBouncer")));
        expect_refusal(&relay, &["run"], "pooler in transaction mode")?;
    }
    Ok(())
}

#[tokio::test]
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
async fn pushes_stay_durable_when_the_servers_default_is_relaxed() -> anyhow::Result<()> {
    let server = Postgres::start()?;
    let relay = start(&Postgres::dsn(&[&server]))?;
    server.relay_sql(REQUIRE_SYNC)?;
    ensure!(push(&relay, b"before").await? == Ok(()));
    server.set("synchronous_commit", "off")?;
    ensure!(push(&relay, b"after").await? == Ok(()));
    Ok(())
}
