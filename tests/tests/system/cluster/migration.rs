//! `sealpost-relay migrate`.

use sealpost_protocol::address::RelayAddress;
use sealpost_tests::fixtures::cluster::wait_for_readiness;
use sealpost_tests::fixtures::kept_data::{
    GROUP, UnderWay, keep_wormhole, link, receive as receive_texts, texts,
};
use sealpost_tests::fixtures::port::free_ports;

use super::*;

/// More than the SQLite store moves out of its spool when it stops.
const LARGE_BLOBS: u32 = 400;

fn large(number: u32) -> Vec<u8> {
    number.to_be_bytes().repeat(15_000)
}

async fn push_large_blobs(address: &RelayAddress) -> anyhow::Result<()> {
    let mut session = RelaySession::push(address.push_port(), *address.public_key()).await?;
    let recipient = device().public();
    for envelope in &Vec::from_iter((0..LARGE_BLOBS).map(large)) {
        session
            .say(&Frame::Push {
                recipient,
                envelope,
            })
            .await?;
    }
    for _ in 0..LARGE_BLOBS {
        ensure!(Frame::decode(&session.hear().await?)? == Frame::Ack);
    }
    Ok(())
}

pub(super) fn configure_for(relay: &mut RelayProcess, server: &Postgres) {
    relay.configure(&[
        ("TRUESEAL_RELAY_STORE_TYPE", "postgres"),
        (
            "TRUESEAL_RELAY_STORE_POSTGRES_DSN",
            &Postgres::dsn(&[server]),
        ),
    ]);
}

/// Moves a stopped relay to a new server, with the mistakes on the way, and deletes its old store.
fn migrate(relay: &mut RelayProcess) -> anyhow::Result<Postgres> {
    let fails_with = |relay: &RelayProcess, cause| {
        run(relay, &["migrate"]).is_err_and(|errors| errors.contains(cause))
    };
    ensure!(fails_with(relay, "names no database"));
    let server = Postgres::start()?;
    relay.resume()?;
    configure_for(relay, &server);
    ensure!(fails_with(relay, "stop that relay"));
    relay.stop()?;
    let report = run(relay, &["migrate"]).map_err(anyhow::Error::msg)?;
    ensure!(
        report.contains("1 link, 1 wormhole, 1 token and 1 file transfer"),
        "{report}"
    );
    ensure!(fails_with(relay, "already holds"));
    std::fs::remove_file(relay.folder().join("inbox.db"))?;
    std::fs::remove_dir_all(relay.folder().join("inbox.db-spool"))?;
    std::fs::remove_dir_all(relay.folder().join("inbox.files"))?;
    Ok(server)
}

#[tokio::test]
#[ignore = "slow"]
async fn everything_under_way_arrives_after_the_move() -> anyhow::Result<()> {
    let web = format!("127.0.0.1:{}", free_ports::<1>()?[0]);
    let mut relay = RelayProcess::stopped(&FILES_ON)?;
    relay.configure(&[("TRUESEAL_RELAY_LISTEN_WEB", &web)]);
    relay.resume()?;
    let address = RelayAddress::parse(&relay.address()?)?;
    let (laptop, phone) = (
        Device::new("laptop", "Laptop")?,
        Device::new("phone", "Phone")?,
    );
    pair(&laptop, &phone, GROUP, &address.to_text())?;
    link(&laptop, &phone, &format!("http://{web}"))?;
    keep_wormhole(&laptop, &phone, &format!("http://{web}"))?;
    let film = laptop.folder().join("film");
    write_random(&film, 3 << 20)?;
    laptop.run_well(&["send", "--file", &film.to_string_lossy(), "--wait", "60"])?;
    push_large_blobs(&address).await?;
    let under_way = UnderWay::write(&laptop, &mut [&mut relay])?;
    run(&relay, &["make-private", "--keep-devices"]).unwrap();
    let tokens = run(&relay, &["token", "list"]).unwrap();
    let server = migrate(&mut relay)?;
    ensure!(run(&relay, &["token", "list"]).unwrap() == tokens);
    relay.resume()?;
    ensure!(server.relay_sql("SELECT is_private FROM access")? == "t");

    let mut session =
        RelaySession::receive(address.receive_port(), *address.public_key(), &device()).await?;
    for number in 0..LARGE_BLOBS {
        expect_blob(&mut session, &large(number)).await?;
    }
    let inbox = tempfile::tempdir()?;
    let mut saving = phone.start(&["tail", "--save-to", &inbox.path().to_string_lossy()])?;
    wait_until("the file", || {
        inbox.path().join("film").exists().then_some(())
    })?;
    ensure!(digest(&inbox.path().join("film"))? == digest(&film)?);
    saving.terminate()?;
    let _sending = laptop.start(&["tail", "--group", GROUP])?;
    receive_texts(&phone, GROUP, 3)?;
    ensure!(texts(&phone, GROUP)?.ends_with(&[under_way.on_relay, under_way.in_outbox]));
    for (tail, kind, text) in [
        (&["link", "tail"][..], "link_message", under_way.in_link),
        (
            &["wormhole", "keep", "tail"],
            "kept_message",
            under_way.in_wormhole,
        ),
    ] {
        ensure!(phone.start(tail)?.wait_for(kind)?["text"] == text);
    }
    Ok(())
}

#[test]
#[ignore = "slow"]
fn copy_that_reads_back_differently_is_rolled_back() -> anyhow::Result<()> {
    let mut relay = RelayProcess::start()?;
    wait_for_readiness(&relay, true)?;
    run(&relay, &["token", "new", "family"]).unwrap();
    relay.stop()?;
    let server = Postgres::start()?;
    configure_for(&mut relay, &server);
    let without_store = member(&Postgres::dsn(&[&server]), &key(), &[])?;
    ensure!(run(&without_store, &["token", "list"]).unwrap().is_empty());
    server.relay_sql(
        "CREATE FUNCTION harm() RETURNS trigger LANGUAGE plpgsql
             AS 'BEGIN NEW.bytes_max = 1; RETURN NEW; END';
         CREATE TRIGGER harm BEFORE INSERT ON access_tokens FOR EACH ROW EXECUTE FUNCTION harm()",
    )?;
    let errors = run(&relay, &["migrate"]).unwrap_err();
    ensure!(
        errors.contains("the copy of `access_tokens` differs"),
        "{errors}"
    );
    server.relay_sql("DROP TRIGGER harm ON access_tokens")?;
    run(&relay, &["migrate"]).unwrap();
    ensure!(run(&relay, &["token", "list"]).unwrap().contains("family"));
    Ok(())
}
