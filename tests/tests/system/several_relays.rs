//! A group that loses its founder's relay or moves to a server, with each program on its own host.

use std::path::PathBuf;
use std::time::{Duration, Instant};

use anyhow::{Context as _, Result, ensure};
use sealpost_tests::fixtures::cluster::wait_for_readiness;
use sealpost_tests::fixtures::daemon::Daemon;
use sealpost_tests::fixtures::device_process::{Device, RunningCommand, admit};
use sealpost_tests::fixtures::file_tree::write_random;
use sealpost_tests::fixtures::internet::{Internet, SERVER};
use sealpost_tests::fixtures::local_network::shell;
use sealpost_tests::fixtures::process::wait_until;
use sealpost_tests::fixtures::relay_process::{FILES_ON, RelayProcess};
use sealpost_tests::fixtures::settle::settle;
use sealpost_tests::fixtures::time_goal;
use serde_json::Value;

const FIRST_TEXT_GOAL: Duration = Duration::from_secs(15);
const LATER_TEXT_GOAL: Duration = Duration::from_secs(1);

const FILE_NAME: &str = "film.bin";

fn enter(test: &str) -> Result<Option<Internet>> {
    Internet::enter(&format!("several_relays::{test}"))
}

/// Returns the founder, `laptop`, and the members `desktop` and `attic`, which get `options`.
fn group_of_three(network: &Internet, options: &[&str]) -> Result<[Daemon; 3]> {
    network.add_host("attic", 40)?;
    let laptop = Daemon::found_group(Device::on_host("laptop")?, "laptop")?;
    let desktop = Daemon::start(Device::on_host("desktop")?, options)?;
    let attic = Daemon::start(Device::on_host("attic")?, options)?;
    admit(&laptop.device, &desktop.device)?;
    admit(&laptop.device, &attic.device)?;
    settle(&[&laptop, &desktop, &attic])?;
    assert_eq!(desktop.device.member_count()?, 3);
    Ok([laptop, desktop, attic])
}

fn three_hosts(network: &Internet) -> Result<[Daemon; 3]> {
    let hosts = group_of_three(network, &["--stand-in"])?;
    for host in &hosts {
        host.wait_for_relays(3)?;
    }
    Ok(hosts)
}

fn wait_for_text(tail: &mut RunningCommand, text: &str) -> Result<()> {
    while tail.wait_for("message").context(text.to_owned())?["text"] != text {}
    Ok(())
}

/// Sends a text, and returns how long it took to appear in the recipient's `tail`.
fn deliver(from: &Device, to: &mut RunningCommand, text: &str) -> Result<Duration> {
    let begun = Instant::now();
    from.run_well(&["send", text])?;
    wait_for_text(to, text)?;
    Ok(begun.elapsed())
}

/// Checks that `device` gets exactly these texts from `author`, in this order.
fn assert_receives(device: &Device, author: &str, texts: &[&str]) -> Result<()> {
    wait_for_text(
        &mut device.start(&["tail"])?,
        texts.last().context("no text")?,
    )?;
    let mut messages = device.run_well(&["messages"])?;
    messages.retain(|message| message["author_name"] == author && message["files"].is_null());
    let received: Vec<_> = messages
        .iter()
        .filter_map(|message| message["text"].as_str())
        .collect();
    assert_eq!(received, texts);
    assert_eq!(device.run_well(&["issues"])?, [] as [Value; 0]);
    Ok(())
}

fn start_sending_file(from: &Device, bytes: u64) -> Result<(PathBuf, RunningCommand)> {
    let source = from.folder().join(FILE_NAME);
    write_random(&source, bytes)?;
    let sending = from.start(&["send", "--file", &source.to_string_lossy(), "--wait", "60"])?;
    Ok((source, sending))
}

fn finish(mut command: RunningCommand) -> Result<()> {
    ensure!(command.wait()?.success(), "{:?}", command.error()?);
    Ok(())
}

/// Returns the names of the relays that `device` lists in this state, sorted.
fn relays_in_state(device: &Device, state: &str) -> Result<Vec<String>> {
    let report = device.run_well(&["group", "relays"])?;
    let relays = report[0]["relays"].as_array().context("no relays")?;
    let matching = relays.iter().filter(|relay| relay["state"] == state);
    let mut names: Vec<_> = matching
        .filter_map(|relay| relay["name"].as_str().map(str::to_owned))
        .collect();
    names.sort();
    Ok(names)
}

#[test]
fn texts_a_file_and_a_removal_arrive_while_the_founder_is_cut_off() -> Result<()> {
    let Some(network) = enter("texts_a_file_and_a_removal_arrive_while_the_founder_is_cut_off")?
    else {
        return Ok(());
    };
    let [_laptop, desktop, attic] = three_hosts(&network)?;
    let mut tail = attic.device.start(&["tail"])?;
    deliver(&desktop.device, &mut tail, "before")?;

    network.cut_off("laptop")?;
    let took = deliver(&desktop.device, &mut tail, "first")?;
    time_goal::report("the first text without the founder", took, FIRST_TEXT_GOAL)?;
    for text in ["second", "third"] {
        let took = deliver(&desktop.device, &mut tail, text)?;
        time_goal::report("a later text without the founder", took, LATER_TEXT_GOAL)?;
    }
    let (source, sending) = start_sending_file(&desktop.device, 3_000_000)?;
    finish(sending)?;
    attic.device.assert_saves(&source)?;

    desktop.device.run_well(&["remove", "laptop", "--yes"])?;
    // Settling would wait for each attempt to reach the laptop's relay to time out.
    attic.device.wait_for_members(2)?;
    assert_eq!(attic.device.run_well(&["status"])?[0]["relay"], "answers");
    assert_eq!(
        relays_in_state(&attic.device, "active")?,
        ["attic", "desktop"]
    );
    assert_receives(
        &attic.device,
        "desktop",
        &["before", "first", "second", "third"],
    )
}

#[test]
#[ignore = "slow"]
fn founder_that_returns_has_everything_once_and_in_order() -> Result<()> {
    let Some(network) = enter("founder_that_returns_has_everything_once_and_in_order")? else {
        return Ok(());
    };
    let [laptop, desktop, attic] = three_hosts(&network)?;
    let texts = ["before", "first", "second", "third", "after"];
    let mut tail = attic.device.start(&["tail"])?;
    deliver(&desktop.device, &mut tail, texts[0])?;

    network.cut_off("laptop")?;
    laptop.device.run_well(&["send", "alone"])?;
    for text in &texts[1..4] {
        deliver(&desktop.device, &mut tail, text)?;
    }
    let (source, sending) = start_sending_file(&attic.device, 3_000_000)?;
    finish(sending)?;
    network.add_host("tablet", 50)?;
    let tablet = Daemon::start(Device::on_host("tablet")?, &[])?;
    admit(&desktop.device, &tablet.device)?;
    deliver(&tablet.device, &mut tail, "new here")?;

    network.reconnect("laptop")?;
    deliver(&desktop.device, &mut tail, texts[4])?;
    assert_receives(&laptop.device, "desktop", &texts)?;
    assert_receives(&laptop.device, "tablet", &["new here"])?;
    laptop.device.assert_saves(&source)?;
    laptop.device.run_well(&["send", "back"])?;
    assert_receives(&tablet.device, "laptop", &["back"])?;
    assert_receives(&attic.device, "laptop", &["alone", "back"])?;
    assert_receives(&attic.device, "desktop", &texts)
}

#[test]
#[ignore = "slow"]
fn removed_founder_learns_of_its_removal_and_gets_nothing_later() -> Result<()> {
    let Some(network) = enter("removed_founder_learns_of_its_removal_and_gets_nothing_later")?
    else {
        return Ok(());
    };
    let [laptop, desktop, attic] = three_hosts(&network)?;
    let laptop = laptop.stop()?;
    desktop.device.run_well(&["remove", "laptop", "--yes"])?;
    deliver(
        &desktop.device,
        &mut attic.device.start(&["tail"])?,
        "secret",
    )?;

    let laptop = Daemon::start(laptop, &[])?;
    let mut tail = laptop.device.start(&["tail"])?;
    while tail.wait_for("status")?["reason"] != "removed" {}
    assert_eq!(laptop.device.run_well(&["messages"])?, [] as [Value; 0]);
    desktop.wait_for_relays(2)?;
    attic.wait_for_relays(2)
}

#[test]
#[ignore = "slow"]
fn command_without_a_daemon_sends_while_the_founder_is_cut_off() -> Result<()> {
    let Some(network) = enter("command_without_a_daemon_sends_while_the_founder_is_cut_off")?
    else {
        return Ok(());
    };
    let [_laptop, desktop, attic] = three_hosts(&network)?;
    let desktop = desktop.stop()?;
    network.cut_off("laptop")?;
    let took = deliver(&desktop, &mut attic.device.start(&["tail"])?, "nightly")?;
    time_goal::report(
        "a command's text without the founder",
        took,
        FIRST_TEXT_GOAL,
    )?;
    let (source, sending) = start_sending_file(&desktop, 100_000)?;
    finish(sending)?;
    attic.device.assert_saves(&source)
}

#[test]
#[ignore = "slow"]
fn deletions_and_timers_reach_a_founder_that_was_cut_off() -> Result<()> {
    let Some(network) = enter("deletions_and_timers_reach_a_founder_that_was_cut_off")? else {
        return Ok(());
    };
    let [laptop, desktop, attic] = three_hosts(&network)?;
    let mut founder_tail = laptop.device.start(&["tail"])?;
    let mut tail = attic.device.start(&["tail"])?;
    deliver(&desktop.device, &mut founder_tail, "seen by all")?;

    network.cut_off("laptop")?;
    deliver(&desktop.device, &mut tail, "missed by the founder")?;
    desktop.device.run_well(&["delete", "1"])?;
    desktop.device.run_well(&["delete", "2"])?;
    desktop.device.run_well(&["group", "timer", "10s"])?;
    deliver(&desktop.device, &mut tail, "short-lived")?;
    desktop.device.run_well(&["group", "timer", "off"])?;
    deliver(&desktop.device, &mut tail, "kept")?;
    desktop.device.wait_until_gone("short-lived")?;

    network.reconnect("laptop")?;
    wait_for_text(&mut founder_tail, "short-lived")?;
    for member in [&laptop, &attic] {
        member.device.wait_until_gone("short-lived")?;
        assert_receives(&member.device, "desktop", &["kept"])?;
    }
    Ok(())
}

#[test]
#[ignore = "slow"]
fn file_crosses_a_slow_line_once_although_there_are_two_relays() -> Result<()> {
    const BYTES: u64 = 1_200_000;
    let Some(network) = enter("file_crosses_a_slow_line_once_although_there_are_two_relays")?
    else {
        return Ok(());
    };
    let [laptop, desktop, attic] = group_of_three(&network, &[])?;
    attic.device.run_well(&["group", "relays", "stand-in"])?;
    desktop.wait_for_relays(2)?;
    shell("tc -n desktop qdisc add dev lan0 root tbf rate 128kbit burst 4k latency 2s")?;
    let transmitted = || -> Result<u64> {
        let queues = shell("tc -n desktop -json -stats qdisc show dev lan0")?;
        let queues: Value = serde_json::from_str(&queues)?;
        queues[0]["bytes"].as_u64().context("no byte count")
    };

    let source = desktop.device.folder().join(FILE_NAME);
    write_random(&source, BYTES)?;
    let send = ["send", "--file", &source.to_string_lossy(), "--wait", "240"];
    let mut sending = desktop.device.start(&send)?;
    wait_until("the upload's start", || {
        (transmitted().ok()? > 150_000).then_some(())
    })?;
    desktop.device.run_well(&["send", "meanwhile"])?;
    while sending.next(Duration::from_mins(5))?.is_some() {}
    finish(sending)?;

    for member in [&laptop, &attic] {
        member.device.assert_saves(&source)?;
        assert_receives(&member.device, "desktop", &["meanwhile"])?;
    }
    let bytes = transmitted()?;
    ensure!(bytes < BYTES * 5 / 4, "{bytes} bytes passed for {BYTES}");
    Ok(())
}

/// Starts a private relay on the internet, and returns it with an access token.
fn private_server() -> Result<(RelayProcess, Vec<u8>)> {
    let mut server = RelayProcess::stopped(&FILES_ON)?;
    server.use_host(SERVER);
    server.resume()?;
    wait_for_readiness(&server, true)?;
    ensure!(server.command(&["make-private"]).status()?.success());
    let token = server.command(&["token", "new", "Family"]).output()?;
    ensure!(token.status.success(), "{token:?}");
    Ok((server, token.stdout))
}

#[test]
#[ignore = "slow"]
fn group_moves_to_a_server_with_a_member_off_and_a_file_half_uploaded() -> Result<()> {
    let Some(network) =
        enter("group_moves_to_a_server_with_a_member_off_and_a_file_half_uploaded")?
    else {
        return Ok(());
    };
    let (server, token) = private_server()?;
    let [laptop, desktop, attic] = group_of_three(&network, &[])?;
    let attic = attic.stop()?;
    desktop.device.run_well(&["send", "before"])?;
    // The laptop takes half of the file, and after that only connections that carry little.
    shell(
        "ip netns exec laptop nft 'table inet half { chain input { type filter hook input priority 0;
            ct original bytes > 100000 quota over 4 mbytes counter drop; }; }'",
    )?;
    let (source, sending) = start_sending_file(&desktop.device, 8 << 20)?;
    wait_until("half of the upload", || {
        let rules = shell("ip netns exec laptop nft list table inet half").ok()?;
        (!rules.contains("counter packets 0 ")).then_some(())
    })?;

    let token_file = laptop.device.folder().join("token");
    std::fs::write(&token_file, token)?;
    let (address, token_file) = (server.address()?, token_file.to_string_lossy());
    let add = [
        "group",
        "relays",
        "add",
        &address,
        "--prefer",
        "--token-file",
        &token_file,
    ];
    laptop.device.run_well(&add)?;
    finish(sending)?;
    desktop.device.run_well(&["send", "during"])?;
    laptop.device.assert_saves(&source)?;

    let attic = Daemon::start(attic, &[])?;
    attic.wait_for_relays(2)?;
    laptop.stop()?;
    desktop.device.run_well(&["send", "after"])?;
    assert_receives(&attic.device, "desktop", &["before", "during", "after"])?;
    attic.device.assert_saves(&source)?;
    assert_eq!(relays_in_state(&attic.device, "preferred")?, [SERVER]);
    assert_eq!(attic.device.run_well(&["status"])?[0]["relay_host"], SERVER);
    attic.device.run_well(&["doctor"])?;
    let changes = attic.device.run_well(&["group", "relays", "--history"])?;
    let names_the_adder = |change: &Value| change["by"] == "laptop" && change["server"] == SERVER;
    ensure!(changes.iter().any(names_the_adder), "{changes:?}");
    Ok(())
}

#[test]
fn daemon_runs_although_a_proxy_keeps_it_from_standing_in() -> Result<()> {
    let proxy = std::net::TcpListener::bind("127.0.0.1:0")?;
    let url = format!("socks5://{}", proxy.local_addr()?);
    let daemon = Daemon::start(Device::new("attic", "attic")?, &[])?;
    daemon.call("set_proxy", &serde_json::json!({ "url": url }))?;
    Daemon::start(daemon.stop()?, &["--stand-in"])?.stop()?;
    Ok(())
}

#[test]
#[ignore = "slow"]
fn founder_that_was_off_learns_of_changes_whose_authors_are_off() -> Result<()> {
    let Some(network) = enter("founder_that_was_off_learns_of_changes_whose_authors_are_off")?
    else {
        return Ok(());
    };
    let [laptop, desktop, attic] = group_of_three(&network, &[])?;
    let desktop = Daemon::start(desktop.stop()?, &["--stand-in"])?;
    attic.wait_for_relays(2)?;
    let laptop = laptop.stop()?;
    network.add_host("tablet", 50)?;
    let tablet = Daemon::start(Device::on_host("tablet")?, &["--stand-in"])?;
    admit(&desktop.device, &tablet.device)?;
    desktop.device.run_well(&["send", "welcome"])?;
    assert_receives(&tablet.device, "desktop", &["welcome"])?;
    attic.wait_for_relays(2)?;
    desktop.stop()?;

    let laptop = Daemon::start(laptop, &[])?;
    laptop.device.wait_for_members(4)?;
    laptop.device.run_well(&["send", "back"])?;
    assert_receives(&tablet.device, "laptop", &["back"])?;

    let laptop = laptop.stop()?;
    tablet.device.run_well(&["remove", "desktop", "--yes"])?;
    attic.device.wait_for_members(3)?;
    tablet.stop()?;
    Daemon::start(laptop, &[])?.device.wait_for_members(3)?;
    Ok(())
}

#[test]
#[ignore = "slow"]
fn link_local_address_of_a_stand_in_gives_way() -> Result<()> {
    let Some(network) = enter("link_local_address_of_a_stand_in_gives_way")? else {
        return Ok(());
    };
    let [_laptop, desktop, _attic] = three_hosts(&network)?;
    shell("ip -n attic address add fe80::40/64 dev lan0 nodad")?;
    let address = || {
        let report = desktop.device.run_well(&["group", "relays"]).ok()?;
        let mut relays = report[0]["relays"].as_array()?.iter();
        let address = relays.find(|relay| relay["name"] == "attic")?["address"].as_str()?;
        (!address.contains('%')).then(|| address.to_owned())
    };
    let shared = wait_until("an address without a zone", address)?;
    let (key, _) = shared.split_once('@').context("no key")?;
    let zoned = format!("{key}@[fe80::40%lan0]");
    desktop.device.run_well(&["relay", "test", &zoned])?;
    desktop
        .device
        .run_well(&["group", "relays", "approve", &zoned])?;
    wait_until("an address without a zone again", address)?;
    desktop.wait_for_relays(3)
}
