//! Groups whose relays run on the members' computers, in the networks that people have.

mod diagnosis;
mod networks;
mod other_side;

use anyhow::{Context as _, Result};
use sealpost_tests::fixtures::daemon::Daemon;
use sealpost_tests::fixtures::device_process::{Device, admit};
use sealpost_tests::fixtures::internet::Internet;
use serde_json::Value;

const HOSTS: [&str; 3] = ["founder", "desktop", "laptop"];

/// Enters a network in which all of [`HOSTS`] are at home.
fn enter(test: &str) -> Result<Option<Internet>> {
    let network = Internet::enter(&format!("reachability::{test}"))?;
    if let Some(network) = &network {
        network.add_host("founder", 40)?;
    }
    Ok(network)
}

fn stand_in(device: Device) -> Result<Daemon> {
    Daemon::start(device, &["--stand-in"])
}

fn join(founder: &Daemon, device: Device) -> Result<Daemon> {
    let member = stand_in(device)?;
    admit(&founder.device, &member.device)?;
    Ok(member)
}

fn found_group() -> Result<Daemon> {
    Daemon::found_group(Device::on_host("founder")?, "founder")
}

/// Returns the daemons on [`HOSTS`], each of which runs a relay and knows of the two others.
fn three_hosts() -> Result<[Daemon; 3]> {
    let founder = found_group()?;
    let desktop = join(&founder, Device::on_host("desktop")?)?;
    let laptop = join(&founder, Device::on_host("laptop")?)?;
    let hosts = [founder, desktop, laptop];
    for host in &hosts {
        host.wait_for_listed_relays(3)?;
    }
    Ok(hosts)
}

/// Returns the entry for the relay on `name` in a report's list of relays.
fn relay_in(report: &Value, name: &str) -> Result<Value> {
    let mut relays = report["relays"].as_array().into_iter().flatten();
    let relay = relays.find(|relay| relay["name"] == name);
    relay
        .cloned()
        .with_context(|| format!("no relay on {name}: {report}"))
}

/// Returns what `group relays` prints about the relay on `name`.
fn listed(on: &Daemon, name: &str) -> Result<Value> {
    relay_in(&on.device.run_well(&["group", "relays"])?[0], name)
}

fn deliver(from: &Daemon, to: &Daemon, text: &str) -> Result<()> {
    // It exits with a timeout if the message is only on the sender's own relay for now.
    from.device.run(&["send", text, "--wait", "1"])?;
    to.device.wait_until_listed(text)
}
