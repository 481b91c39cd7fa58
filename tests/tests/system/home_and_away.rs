//! Devices that come home and leave again: their relay has one address there, and another one
//! elsewhere, and each leads to nobody in the other network.
//!
//! The real programs, each on a host of its own in a network that the test makes.

use std::time::{Duration, Instant};

use sealpost_tests::fixtures::device_process::{Device, RunningCommand, pair};
use sealpost_tests::fixtures::home_network::{
    HOSTS, HomeNetwork, HomeRelay, OWN_ADDRESS, RELAY_HOST,
};
use sealpost_tests::fixtures::local_network::ip;
use sealpost_tests::fixtures::time_goal;

/// The relay's address elsewhere, and that of what leads on from there, to nobody.
const RELAY_AWAY: &str = "10.99.0.20";
const NOBODY_AWAY: &str = "10.99.0.10";

/// How long a device may take to be back once its link is.
const BACK_MAX: Duration = Duration::from_secs(10);

/// Makes the other network, with the relay in both.
fn make_away() -> anyhow::Result<()> {
    let address = |address: &str| format!("{address}/24");
    let relay = RELAY_HOST;
    ip(&["link", "add", "away", "type", "bridge"])?;
    ip(&["link", "set", "away", "up"])?;
    ip(&["address", "add", &address(NOBODY_AWAY), "dev", "away"])?;
    let link = ["link", "add", "port-away", "type", "veth"];
    ip(&[&link[..], &["peer", "name", "lan1", "netns", relay]].concat())?;
    ip(&["link", "set", "port-away", "master", "away", "up"])?;
    ip(&["-n", relay, "link", "set", "lan1", "up"])?;
    let own = address(RELAY_AWAY);
    ip(&["-n", relay, "address", "add", &own, "dev", "lan1"])?;
    // What isn't in a network goes to somebody who drops it without a word.
    std::fs::write("/proc/sys/net/ipv4/ip_forward", "0")?;
    Ok(())
}

/// Takes both devices into a network.
fn go(bridge: &str, addresses: [&str; 2], way_on: &str) -> anyhow::Result<()> {
    for (host, address) in HOSTS.into_iter().zip(addresses) {
        let port = format!("port-{host}");
        let address = format!("{address}/24");
        ip(&["-n", host, "link", "set", "lan0", "down"])?;
        ip(&["-n", host, "-4", "address", "flush", "dev", "lan0"])?;
        ip(&["link", "set", &port, "master", bridge])?;
        ip(&["-n", host, "address", "add", &address, "dev", "lan0"])?;
        ip(&["-n", host, "link", "set", "lan0", "up"])?;
        ip(&["-n", host, "route", "add", "default", "via", way_on])?;
    }
    Ok(())
}

fn go_home() -> anyhow::Result<()> {
    go("hub", ["192.168.77.30", "192.168.77.31"], OWN_ADDRESS)
}

fn go_away() -> anyhow::Result<()> {
    go("away", ["10.99.0.30", "10.99.0.31"], NOBODY_AWAY)
}

/// A message comes over, from the moment on that both have their links.
fn message(tails: &mut [RunningCommand; 2], text: &str) -> anyhow::Result<()> {
    let begun = Instant::now();
    let [from, to] = tails;
    from.type_line(text)?;
    while to.wait_for("message")?["text"] != text {}
    time_goal::report(text, begun.elapsed(), BACK_MAX)
}

#[test]
#[ignore = "slow"]
fn who_comes_home_and_leaves_again_is_back_in_time() {
    let name = "home_and_away::who_comes_home_and_leaves_again_is_back_in_time";
    if HomeNetwork::enter(name).unwrap().is_some() {
        play().unwrap();
    }
}

fn play() -> anyhow::Result<()> {
    make_away()?;
    go_away()?;
    let relay = HomeRelay::start()?;
    let [anna, ben] = HOSTS;
    let mut devices = [Device::new(anna, "Anna")?, Device::new(ben, "Ben")?];
    for (device, host) in devices.iter_mut().zip(HOSTS) {
        device.move_to(host);
    }
    let [anna, ben] = &devices;
    pair(anna, ben, "Home", &relay.address(RELAY_AWAY)?)?;
    let start = |device: &Device| device.start(&["tail", "--stdin"]);
    let mut tails = [start(anna)?, start(ben)?];
    message(&mut tails, "away")?;
    go_home()?;
    message(&mut tails, "home")?;
    go_away()?;
    message(&mut tails, "away again")?;
    for tail in &mut tails {
        tail.terminate()?;
    }
    Ok(())
}
