//! An operator's mistakes that must not leave a relay open or empty.

use sealpost_tests::fixtures::cluster::{status, wait_for_readiness};

use super::migration::configure_for;
use super::*;

fn make_private(relay: &RelayProcess) -> anyhow::Result<()> {
    wait_for_readiness(relay, true)?;
    run(relay, &["token", "new", "family"]).map_err(anyhow::Error::msg)?;
    run(relay, &["make-private"]).map_err(anyhow::Error::msg)?;
    Ok(())
}

fn stopped_private_relay() -> anyhow::Result<RelayProcess> {
    let mut relay = RelayProcess::start()?;
    make_private(&relay)?;
    relay.stop()?;
    Ok(relay)
}

/// Starts another relay with the key of `relay`, and with an empty folder.
fn start_beside(relay: &RelayProcess, server: &Postgres) -> anyhow::Result<RelayProcess> {
    let key = sealpost_relay::key_file::load(&relay.folder().join("keypair.hex"))?;
    let mut second = member(&Postgres::dsn(&[server]), &key, &[])?;
    second.resume()?;
    wait_for_readiness(&second, true)?;
    Ok(second)
}

/// Waits until the relay has reconnected, and has refused the database for `cause`.
fn expect_waiting(relay: &RelayProcess, cause: &str) -> anyhow::Result<()> {
    let has_decided = |log: &String| log.contains(cause) || log.contains("is back");
    let log = wait_until(cause, || relay.log().ok().filter(has_decided))?;
    ensure!(!log.contains("is back"), "it serves although {cause}");
    ensure!(status(relay, "/readyz") == Some(503));
    Ok(())
}

#[tokio::test]
#[ignore = "slow"]
async fn running_relay_waits_for_the_whole_dump_and_stays_private() -> anyhow::Result<()> {
    let server = Postgres::start()?;
    let relay = start(&Postgres::dsn(&[&server]))?;
    ensure!(push(&relay, b"waiting").await? == Ok(()));
    make_private(&relay)?;
    server.dump_and_recreate()?;
    expect_waiting(&relay, "holds no relay's data")?;
    for section in ["pre-data", "data"] {
        server.restore_section(section)?;
        expect_refusal(&relay, &["token", "list"], "incomplete")?;
        expect_waiting(&relay, "incomplete")?;
    }
    server.restore_section("post-data")?;
    wait_for_readiness(&relay, true)?;
    ensure!(push(&relay, b"for a stranger").await?.is_err());
    expect_blob(&mut receive(&relay).await?, b"waiting")
        .await
        .map(drop)
}

#[tokio::test]
#[ignore = "slow"]
async fn running_relay_stays_private_when_a_new_one_fills_the_recreated_database()
-> anyhow::Result<()> {
    let server = Postgres::start()?;
    let first = start(&Postgres::dsn(&[&server]))?;
    make_private(&first)?;
    ensure!(push(&first, b"for a stranger").await?.is_err());
    server.dump_and_recreate()?;
    expect_waiting(&first, "holds no relay's data")?;
    let _second = start(&Postgres::dsn(&[&server]))?;
    wait_for_readiness(&first, true)?;
    ensure!(push(&first, b"for a stranger").await?.is_err());
    ensure!(server.relay_sql("SELECT is_private FROM access")? == "t");
    run(&first, &["make-open"]).unwrap();
    ensure!(push(&first, b"for a stranger").await? == Ok(()));
    Ok(())
}

#[test]
#[ignore = "slow"]
fn open_store_is_not_left_for_a_cluster_that_another_relay_has_created() -> anyhow::Result<()> {
    let (server, mut relay) = (Postgres::start()?, RelayProcess::start()?);
    wait_for_readiness(&relay, true)?;
    relay.stop()?;
    configure_for(&mut relay, &server);
    let _second = start_beside(&relay, &server)?;
    expect_refusal(&relay, &["token", "list"], "sealpost-relay migrate")?;
    expect_refusal(&relay, &["run"], "sealpost-relay migrate")
}

#[test]
#[ignore = "slow"]
fn neither_a_restart_nor_a_command_fills_a_recreated_database() -> anyhow::Result<()> {
    let server = Postgres::start()?;
    let mut relay = start(&Postgres::dsn(&[&server]))?;
    make_private(&relay)?;
    relay.stop()?;
    server.dump_and_recreate()?;
    for command in [&["run"][..], &["token", "list"], &["make-private"]] {
        expect_refusal(&relay, command, "restore")?;
    }
    ensure!(server.relay_sql("SELECT to_regclass('access')")?.is_empty());
    // The error names this way to start afresh.
    std::fs::remove_file(relay.folder().join("inbox.postgres"))?;
    relay.resume()
}

#[test]
#[ignore = "slow"]
fn schema_that_hides_the_tables_is_named_and_not_filled() -> anyhow::Result<()> {
    let server = Postgres::start()?;
    let dsn = Postgres::dsn(&[&server]);
    let mut relay = start(&dsn)?;
    make_private(&relay)?;
    relay.stop()?;
    server.relay_sql("CREATE SCHEMA relay AUTHORIZATION relay")?;
    let cause = r#"are in the schema "public", but the schema "relay" comes first"#;
    // The second relay has no marker, so it would create a new, open cluster.
    for relay in [&relay, &member(&dsn, &key(), &[])?] {
        expect_refusal(relay, &["run"], cause)?;
        expect_refusal(relay, &["token", "list"], cause)?;
    }
    let created = server.relay_sql("SELECT to_regclass('relay.access')")?;
    ensure!(created.is_empty());
    // The error names this remedy.
    server.relay_sql(r#"ALTER ROLE relay SET search_path = "public""#)?;
    relay.resume()?;
    let tokens = run(&relay, &["token", "list"]).map_err(anyhow::Error::msg)?;
    ensure!(tokens.contains("family"));
    Ok(())
}

#[test]
#[ignore = "slow"]
fn start_before_migrate_is_refused_and_migrate_still_works() -> anyhow::Result<()> {
    let (server, mut relay) = (Postgres::start()?, stopped_private_relay()?);
    configure_for(&mut relay, &server);
    let expect_refusals = || {
        expect_refusal(&relay, &["run"], "sealpost-relay migrate")?;
        expect_refusal(&relay, &["token", "new", "work"], "sealpost-relay migrate")
    };
    expect_refusals()?;
    // Also if a second relay, which has no old store, was started too early.
    let _second = start_beside(&relay, &server)?;
    expect_refusals()?;
    run(&relay, &["migrate"]).unwrap();
    relay.resume()?;
    ensure!(server.relay_sql("SELECT is_private FROM access")? == "t");
    Ok(())
}

#[test]
#[ignore = "slow"]
fn store_that_was_migrated_is_never_used_again() -> anyhow::Result<()> {
    let (server, mut relay) = (Postgres::start()?, stopped_private_relay()?);
    let expect_refusals = |relay: &mut RelayProcess| {
        relay.configure(&[
            ("TRUESEAL_RELAY_STORE_TYPE", "sqlite"),
            ("TRUESEAL_RELAY_STORE_POSTGRES_DSN", ""),
        ]);
        for line in [
            "token revoke family",
            "token new work",
            "make-private",
            "backup copy",
            "check-config",
            "run",
        ] {
            expect_refusal(relay, &Vec::from_iter(line.split(' ')), "is in PostgreSQL")?;
        }
        configure_for(relay, &server);
        anyhow::Ok(())
    };
    configure_for(&mut relay, &server);
    run(&relay, &["migrate"]).unwrap();
    expect_refusals(&mut relay)?;
    // Release 0.2 left no marker, so the first start adds it.
    std::fs::remove_file(relay.folder().join("inbox.postgres"))?;
    relay.resume()?;
    wait_for_readiness(&relay, true)?;
    relay.stop()?;
    std::fs::remove_file(relay.folder().join("inbox.db"))?;
    expect_refusals(&mut relay)
}

#[test]
#[ignore = "slow"]
fn private_relay_stays_private_after_a_lost_store_or_an_old_backup() -> anyhow::Result<()> {
    let mut relay = RelayProcess::start()?;
    wait_for_readiness(&relay, true)?;
    run(&relay, &["backup", "open.db"]).unwrap();
    make_private(&relay)?;
    let is_open_after = |relay: &mut RelayProcess, script| {
        relay.stop()?;
        ensure!(
            Command::new("sh")
                .args(["-ec", script])
                .current_dir(relay.folder())
                .status()?
                .success()
        );
        relay.resume()?;
        wait_for_readiness(relay, true)?;
        let notices = relay.command(&["token", "list"]).output()?.stderr;
        Ok(String::from_utf8(notices)?.contains("The relay is open"))
    };
    ensure!(!is_open_after(&mut relay, "rm -r inbox.db*")?);
    ensure!(!is_open_after(
        &mut relay,
        "rm -r inbox.db*; cp open.db inbox.db"
    )?);
    run(&relay, &["make-open"]).unwrap();
    ensure!(is_open_after(&mut relay, "true")?);
    Ok(())
}
