//! A running relay whose database fails and recovers.

use sealpost_tests::fixtures::cluster::{status, wait_for_readiness};

use super::*;

#[tokio::test]
async fn restart_of_the_database_ends_sessions_and_loses_nothing() -> anyhow::Result<()> {
    let mut server = Postgres::start()?;
    let relay = start(&Postgres::dsn(&[&server]))?;
    ensure!(push(&relay, b"before").await? == Ok(()));
    let mut session = receive(&relay).await?;
    expect_blob(&mut session, b"before").await?;
    server.kill();
    ensure!(within("the session's end", session.hear()).await.is_err());
    wait_for_readiness(&relay, false)?;
    ensure!(status(&relay, "/livez") == Some(200));
    ensure!(push(&relay, b"during").await? == Err(Refusal::Unavailable));
    server.resume()?;
    wait_for_readiness(&relay, true)?;
    ensure!(push(&relay, b"after").await? == Ok(()));
    let mut session = receive(&relay).await?;
    expect_blob(&mut session, b"before").await?;
    expect_blob(&mut session, b"after").await?;
    let log = relay.log()?;
    ensure!(
        log.contains("the database is back") && !log.contains(PASSWORD),
        "{log}"
    );
    Ok(())
}

#[tokio::test]
#[ignore = "slow"]
async fn access_rules_are_read_again_from_a_new_primary() -> anyhow::Result<()> {
    let mut server = Postgres::start()?;
    let relay = start(&Postgres::dsn(&[&server]))?;
    // As on a standby that has reached the same generation through other changes.
    server.relay_sql("UPDATE access SET is_private = true")?;
    ensure!(push(&relay, b"before").await? == Ok(()));
    server.kill();
    wait_for_readiness(&relay, false)?;
    server.resume()?;
    wait_for_readiness(&relay, true)?;
    ensure!(push(&relay, b"after").await?.is_err());
    server.relay_sql("UPDATE access SET is_private = false, generation = generation + 1")?;
    while push(&relay, b"last").await?.is_err() {}
    Ok(())
}

#[tokio::test]
#[ignore = "slow"]
async fn frozen_first_host_is_passed_over() -> anyhow::Result<()> {
    let server = Postgres::start()?;
    let frozen = std::net::TcpListener::bind("127.0.0.1:0")?;
    let dsn = Postgres::dsn(&[&server]).replace('@', &format!("@{},", frozen.local_addr()?));
    let relay = start(&format!("{dsn}?connect_timeout=2"))?;
    ensure!(push(&relay, b"stored").await? == Ok(()));
    Ok(())
}

#[tokio::test]
#[ignore = "slow"]
async fn full_disk_or_missing_privilege_refuses_pushes_and_still_delivers() -> anyhow::Result<()> {
    let server = Postgres::start()?;
    let relay = start(&Postgres::dsn(&[&server]))?;
    let fill =
        "CREATE FUNCTION fill() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RAISE disk_full; END';
        CREATE TRIGGER fill BEFORE INSERT ON blobs FOR EACH ROW EXECUTE FUNCTION fill()";
    for (fault, repair, cause) in [
        (fill, "DROP TRIGGER fill ON blobs", "disk is full"),
        (
            "REVOKE ALL ON SEQUENCE blob_ids FROM relay",
            "GRANT ALL ON SEQUENCE blob_ids TO relay",
            "lacks a privilege",
        ),
    ] {
        ensure!(push(&relay, b"before").await? == Ok(()));
        server.relay_sql(fault)?;
        ensure!(push(&relay, b"during").await? == Err(Refusal::Unavailable));
        let mut session = receive(&relay).await?;
        let blob_id = expect_blob(&mut session, b"before").await?;
        session.say(&Frame::DeliverAck { blob_id }).await?;
        session.say(&Frame::Heartbeat).await?;
        ensure!(Frame::decode(&session.hear().await?)? == Frame::Heartbeat);
        ensure!(server.relay_sql("SELECT count(*) FROM blobs")? == "0");
        ensure!(relay.log()?.contains(cause), "{}", relay.log()?);
        server.relay_sql(repair)?;
    }
    ensure!(push(&relay, b"after").await? == Ok(()));
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn push_that_no_standby_has_is_never_acknowledged() -> anyhow::Result<()> {
    let server = Postgres::start()?;
    // The relay must override a default that doesn't wait for standbys.
    server.set("synchronous_commit", "local")?;
    let relay = start(&Postgres::dsn(&[&server]))?;
    // Waits for the relay's own writes at its start.
    ensure!(push(&relay, b"first").await? == Ok(()));
    server.set("synchronous_standby_names", "absent")?;
    let waiting = "FROM pg_stat_activity WHERE wait_event = 'SyncRep'";
    let cancel = format!("SELECT count(pg_cancel_backend(pid)) {waiting}");
    let cancelled = std::thread::scope(|scope| {
        let runtime = tokio::runtime::Handle::current();
        let relay = &relay;
        let pushing = scope.spawn(move || runtime.block_on(push(relay, b"cancelled")));
        wait_until("the answer", || {
            server
                .relay_sql(&cancel)
                .ok()
                .filter(|_| pushing.is_finished())
        })?;
        pushing.join().unwrap()
    });
    ensure!(cancelled? == Err(Refusal::Unavailable));

    ensure!(push(&relay, b"timed out").await? == Err(Refusal::Unavailable));
    ensure!(push(&relay, b"refused at once").await? == Err(Refusal::Unavailable));
    ensure!(server.relay_sql(&format!("SELECT count(*) {waiting}"))? == "1");
    server.set("synchronous_standby_names", "")?;
    while push(&relay, b"last").await?.is_err() {}
    let mut session = receive(&relay).await?;
    for envelope in ["first", "cancelled", "timed out", "last"] {
        expect_blob(&mut session, envelope.as_bytes()).await?;
    }
    Ok(())
}

#[tokio::test]
#[ignore = "slow"]
async fn blob_whose_notification_was_lost_is_delivered() -> anyhow::Result<()> {
    let server = Postgres::start()?;
    let relay = start(&Postgres::dsn(&[&server]))?;
    let mut session = receive(&relay).await?;
    ensure!(push(&relay, b"notified").await? == Ok(()));
    expect_blob(&mut session, b"notified").await?;
    // As by a relay that died right after its commit.
    server.relay_sql(
        "INSERT INTO blobs SELECT recipient, nextval('blob_ids'), expires_at, NULL, 'silent' FROM blobs",
    )?;
    expect_blob(&mut session, b"silent").await.map(drop)
}
