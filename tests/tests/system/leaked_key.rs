//! The procedures of "Replace a leaked key" in `docs/relay/backup-and-upgrade.md`.

use anyhow::{Context as _, Result, ensure};
use sealpost_protocol::address::RelayAddress;
use sealpost_tests::fixtures::cluster::wait_for_readiness;
use sealpost_tests::fixtures::daemon::Daemon;
use sealpost_tests::fixtures::device_process::{Device, admit};
use sealpost_tests::fixtures::kept_data::texts;
use sealpost_tests::fixtures::postgres::Postgres;
use sealpost_tests::fixtures::relay_process::RelayProcess;
use serde_json::json;

#[test]
fn apps_relay_gets_a_new_key_whether_it_runs_or_not() -> Result<()> {
    let (mut host, guest) = (Device::new("host", "Anna")?, Device::new("guest", "Ben")?);
    host.set_variable("SEALPOST_RELAY_HOST", "127.0.0.1");
    let refused = host.run_well(&["relay", "replace-key"]).unwrap_err();
    ensure!(refused.to_string().contains("relay-never-ran"), "{refused}");
    let mut host = Daemon::start(host, &[])?;
    let group = json!({ "deviceName": "Anna", "relay": { "kind": "thisComputer" } });
    host.call("start_group", &group)?;
    admit(&host.device, &guest)?;
    for is_running in [true, false] {
        let old = host.call("relay_code", &json!({}))?;
        let old = RelayAddress::parse(old["address"].as_str().context("no address")?)?;
        host.device.run_well(&["send", "before", "--wait", "60"])?;
        if !is_running {
            host.process.terminate()?;
        }
        let report = host.device.run_well(&["relay", "replace-key"])?;
        let address = report[0]["address"].as_str().context("no address")?;
        ensure!(RelayAddress::parse(address)?.public_key() != old.public_key());
        if !is_running {
            host = Daemon::start(host.device, &[])?;
        }
        guest.run_well(&["group", "relay", address])?;
        guest.run_well(&["send", "answer", "--wait", "60"])?;
        host.device.run_well(&["send", "after", "--wait", "60"])?;
        let mut tail = guest.start(&["tail"])?;
        while tail.wait_for("message")?["text"] != "after" {}
        tail.terminate()?;
        ensure!(host.device.run_well(&["relay", "users"])?[0]["private"] == true);
    }
    let history = texts(&guest, "1")?;
    ensure!(history.iter().filter(|text| *text == "before").count() == 2);
    Ok(())
}

#[test]
#[ignore = "slow"]
fn cluster_gets_a_new_key() -> Result<()> {
    let server = Postgres::start()?;
    let mut relay = RelayProcess::stopped(&[
        ("TRUESEAL_RELAY_STORE_TYPE", "postgres"),
        (
            "TRUESEAL_RELAY_STORE_POSTGRES_DSN",
            &Postgres::dsn(&[&server]),
        ),
    ])?;
    relay.resume()?;
    wait_for_readiness(&relay, true)?;
    relay.stop()?;
    std::fs::write(relay.folder().join("keypair.hex"), "5a".repeat(32) + "\n")?;
    let key = String::from_utf8(relay.command(&["pubkey"]).output()?.stdout)?;
    server.relay_sql(&format!(
        "UPDATE sealpost_meta SET relay_key = decode('{key}', 'hex')"
    ))?;
    relay.resume()?;
    wait_for_readiness(&relay, true)
}
