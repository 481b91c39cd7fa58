//! Relays on a network as people have it at home: announced, found, and found again.
//!
//! The real programs, each on a host of its own in a network that the test makes.

use std::collections::BTreeSet;
use std::net::IpAddr;
use std::str::FromStr as _;
use std::time::{Duration, Instant};

use anyhow::{Context as _, ensure};
use sealpost_tests::fixtures::desktop::{Desktop, Keychain};
use sealpost_tests::fixtures::device_process::{Device, RunningCommand, pair};
use sealpost_tests::fixtures::driver::AppWindow;
use sealpost_tests::fixtures::home_network::{
    HOSTS, HomeNetwork, HomeRelay, OWN_ADDRESS, RELAY_ADDRESS,
};
use sealpost_tests::fixtures::home_traffic::Destination;
use sealpost_tests::fixtures::process::wait_until;
use sealpost_tests::fixtures::program::Program;
use sealpost_tests::fixtures::time_goal;
use serde_json::Value;

/// The address that the relay's computer has later.
const LATER_ADDRESS: &str = "192.168.77.99";

/// How long devices may take to be back after their relay moved.
const BACK_MAX: Duration = Duration::from_secs(20);

/// How long a device is watched that looks for its silent relay.
const SILENCE: Duration = Duration::from_secs(15);

/// Two devices in a group on a relay that announces itself.
struct Stage {
    network: HomeNetwork,
    relay: HomeRelay,
    anna: Device,
    ben: Device,
}

impl Stage {
    fn set(network: HomeNetwork) -> anyhow::Result<Self> {
        let relay = HomeRelay::start()?;
        let [anna, ben] = HOSTS;
        let mut devices = [Device::new(anna, "Anna")?, Device::new(ben, "Ben")?];
        for (device, host) in devices.iter_mut().zip(HOSTS) {
            device.move_to(host);
        }
        let [anna, ben] = devices;
        Ok(Self {
            network,
            relay,
            anna,
            ben,
        })
    }
}

/// The relays that a device finds.
fn found(device: &Device) -> anyhow::Result<Vec<Value>> {
    device.run_well(&["relays"])
}

fn host_of(address: &str) -> &str {
    let (_, rest) = address.split_once('@').unwrap_or_default();
    rest.rsplit_once(':').map_or(rest, |(host, _)| {
        host.rsplit_once(':').map_or(host, |(host, _)| host)
    })
}

/// Waits for a text.
fn read(tail: &mut RunningCommand, text: &str) -> anyhow::Result<()> {
    loop {
        let message = tail.wait_for("message")?;
        if message["text"] == text {
            return Ok(());
        }
    }
}

fn play(stage: &Stage, with_messages: usize) -> anyhow::Result<()> {
    let listed = found(&stage.ben)?;
    ensure!(listed.len() == 1, "not one relay: {}", listed.len());
    ensure!(listed[0]["name"] == "Attic", "another name");
    let address = listed[0]["address"].as_str().context("no address")?;
    ensure!(
        address == stage.relay.address(RELAY_ADDRESS)?,
        "the tunnel's or the container's address was announced: {}",
        host_of(address)
    );
    ensure!(
        stage.relay.own_address()? == address,
        "another address was printed"
    );
    ensure!(
        !stage.relay.log().contains(RELAY_ADDRESS),
        "the address is in the log"
    );
    pair(&stage.anna, &stage.ben, "Home", address)?;
    let mut tails = [
        stage.anna.start(&["tail", "--stdin"])?,
        stage.ben.start(&["tail", "--stdin"])?,
    ];
    let [anna, ben] = &mut tails;
    anna.type_line("before")?;
    read(ben, "before")?;

    stage.network.move_relay(RELAY_ADDRESS, LATER_ADDRESS)?;
    let moved = Instant::now();
    for number in 0..with_messages {
        anna.type_line(&format!("from Anna {number}"))?;
        ben.type_line(&format!("from Ben {number}"))?;
    }
    for number in 0..with_messages {
        read(ben, &format!("from Anna {number}"))?;
        read(anna, &format!("from Ben {number}"))?;
    }
    time_goal::report("back after the relay moved", moved.elapsed(), BACK_MAX)?;
    for tail in &mut tails {
        let logged = tail.logged()?;
        ensure!(logged.contains("relay-found"), "nobody was told");
        tail.terminate()?;
    }
    drop(tails);
    // It is remembered: the next program goes there at once, without looking.
    for device in [&stage.anna, &stage.ben] {
        let said = device.run_well(&["status"])?;
        let status = said.first().context("no status")?;
        ensure!(status["relay_host"] == LATER_ADDRESS && status["relay"] == "answers");
    }
    Ok(())
}

#[test]
fn a_relay_that_moved_is_found_again_by_both_devices() {
    let name = "home_network::a_relay_that_moved_is_found_again_by_both_devices";
    let Some(network) = HomeNetwork::enter(name).unwrap() else {
        return;
    };
    let mut stage = Stage::set(network).unwrap();
    play(&stage, 5).unwrap();
    // A wire that was out is a network that went and came back.
    stage.network.plug_relay(false).unwrap();
    let outcome = stage.ben.run(&["relays", "--wait", "1"]).unwrap();
    assert_eq!(outcome.error.unwrap()["code"], "relays-none");
    stage.network.plug_relay(true).unwrap();
    let is_back = || {
        let listed = found(&stage.ben).ok()?;
        let address = listed.first()?["address"].as_str()?;
        address.contains(LATER_ADDRESS).then_some(())
    };
    wait_until("the relay behind its wire", is_back).unwrap();
    // It says goodbye: nobody lists a relay that is off.
    stage.relay.stop().unwrap();
    let outcome = stage.ben.run(&["relays", "--wait", "2"]).unwrap();
    assert_eq!(outcome.error.unwrap()["code"], "relays-none");
}

#[test]
#[ignore = "slow"]
fn the_same_holds_without_ipv6() {
    let name = "home_network::the_same_holds_without_ipv6";
    let Some(network) = HomeNetwork::enter(name).unwrap() else {
        return;
    };
    network.switch_ipv6_off().unwrap();
    play(&Stage::set(network).unwrap(), 2).unwrap();
}

#[test]
#[ignore = "slow"]
fn a_network_that_keeps_devices_from_hearing_each_other_is_told_and_an_address_works() {
    let name = "home_network::a_network_that_keeps_devices_from_hearing_each_other_is_told_and_an_address_works";
    let Some(network) = HomeNetwork::enter(name).unwrap() else {
        return;
    };
    network.block_multicast().unwrap();
    let stage = Stage::set(network).unwrap();
    let begun = Instant::now();
    let outcome = stage.ben.run(&["relays", "--wait", "2"]).unwrap();
    time_goal::report("no relay found", begun.elapsed(), Duration::from_secs(10)).unwrap();
    assert_eq!(outcome.status.code(), Some(10));
    assert_eq!(outcome.error.unwrap()["code"], "relays-none");
    let address = stage.relay.address(RELAY_ADDRESS).unwrap();
    pair(&stage.anna, &stage.ben, "Home", &address).unwrap();
}

/// Nobody who watches the network may take the search for a relay for an attack.
#[test]
#[ignore = "slow"]
fn a_device_whose_relay_is_silent_sends_nothing_but_to_who_was_named() {
    let name = "home_network::a_device_whose_relay_is_silent_sends_nothing_but_to_who_was_named";
    let Some(network) = HomeNetwork::enter(name).unwrap() else {
        return;
    };
    search_in_silence(&Stage::set(network).unwrap()).unwrap();
}

fn search_in_silence(stage: &Stage) -> anyhow::Result<()> {
    let [host, _] = HOSTS;
    pair(
        &stage.anna,
        &stage.ben,
        "Home",
        &stage.relay.address(RELAY_ADDRESS)?,
    )?;
    stage.network.note_destinations(host)?;
    let mut tail = stage.anna.start(&["tail", "--stdin"])?;
    let relay = IpAddr::from_str(RELAY_ADDRESS)?;
    let is_asking = |protocol: &str| {
        let seen = stage.network.destinations(host).ok()?;
        seen.iter().any(|(_, by, _)| by == protocol).then_some(())
    };
    wait_until("the session", || is_asking("tcp"))?;
    stage.network.plug_relay(false)?;
    tail.type_line("into silence")?;
    // It is silent, it is asked for, and it is called again in vain.
    let asked = network_silence(&stage.network, host, &[relay]);
    let asked = asked.context("while the relay was silent")?;
    ensure!(asked.iter().any(|(_, by, _)| by == "tcp"));
    // Back at another address it is called there, because it says so itself.
    stage.network.move_relay(RELAY_ADDRESS, LATER_ADDRESS)?;
    stage.network.plug_relay(true)?;
    let later = IpAddr::from_str(LATER_ADDRESS)?;
    let is_called = || {
        let seen = stage.network.destinations(host).ok()?;
        seen.iter().any(|(at, _, _)| *at == later).then_some(())
    };
    wait_until("a call at the new address", is_called)?;
    network_silence(&stage.network, host, &[relay, later])?;
    tail.terminate()?;
    Ok(())
}

/// Watches for a while where a device sends something, and lets only multicast DNS and the ports
/// of the relay at these addresses pass. Its own interface has addresses of one link, where a
/// relay may be announced, too.
fn network_silence(
    network: &HomeNetwork,
    host: &str,
    named: &[IpAddr],
) -> anyhow::Result<BTreeSet<Destination>> {
    let groups = [
        IpAddr::from([224, 0, 0, 251]),
        IpAddr::from([0xff02, 0, 0, 0, 0, 0, 0, 0xfb]),
    ];
    std::thread::sleep(SILENCE);
    let seen = network.destinations(host)?;
    ensure!(
        seen.iter().any(|(at, _, _)| groups.contains(at)),
        "nobody was asked"
    );
    for (at, by, port) in &seen {
        let is_question = groups.contains(at) && by == "udp" && *port == 5_353;
        let is_relay =
            named.contains(at) || matches!(at, IpAddr::V6(at) if at.is_unicast_link_local());
        let is_call = is_relay && by == "tcp" && [7_700, 7_701].contains(port);
        ensure!(is_question || is_call, "nobody named {by} {port}");
    }
    let reached: BTreeSet<&IpAddr> = seen.iter().map(|(at, _, _)| at).collect();
    ensure!(reached.len() <= groups.len() + named.len() + 1, "a sweep");
    Ok(seen)
}

#[test]
fn the_app_lists_relays_and_announces_its_own_until_it_is_told_not_to() {
    let name = "home_network::the_app_lists_relays_and_announces_its_own_until_it_is_told_not_to";
    let Some(network) = HomeNetwork::enter(name).unwrap() else {
        return;
    };
    let stage = Stage::set(network).unwrap();
    let runtime = tokio::runtime::Runtime::new().unwrap();
    runtime.block_on(look_in_window(&stage)).unwrap();
}

async fn look_in_window(stage: &Stage) -> anyhow::Result<()> {
    let mut desktop = Desktop::start(Keychain::Unlocked)?;
    desktop.join_network();
    let log = desktop.folder().join("app.log");
    let data = desktop.folder().join("profiles");
    let data = data.to_string_lossy().into_owned();
    let app = Program::App.built()?;
    let window = AppWindow::open(&desktop, &app, &["--data-dir", &data], &log).await?;
    window.click("relay-elsewhere").await?;
    // The addresses come one by one, and the best of them is shown.
    let shown = "return [...document.querySelectorAll('[data-testid=\"found-relay\"]')]\
        .some((one) => one.textContent.includes('Attic') && one.textContent.includes(arguments[0]))";
    let address = vec![serde_json::json!(RELAY_ADDRESS)];
    window
        .run_until("the relay in the list", shown, address)
        .await?;
    window.click("relay-here").await?;
    window.click("start-group").await?;
    window.element("qr-code").await?;
    let is_listed = |wanted: bool| {
        move || {
            let listed = found(&stage.ben).ok()?;
            let own = listed.iter().filter_map(|one| one["address"].as_str());
            let is_there = own.into_iter().any(|one| one.contains(OWN_ADDRESS));
            (is_there == wanted).then_some(())
        }
    };
    wait_until("the app's relay", is_listed(true))?;
    window.click("relay-line").await?;
    window.click("fold-network").await?;
    window.element("is-announced").await?;
    window.click("announce-relay").await?;
    wait_until("the end of the announcement", is_listed(false))?;
    window.close()
}
