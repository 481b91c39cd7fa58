//! What `sealpost doctor` says of set-ups that are broken as people's are.
//!
//! The real programs, each on a host of its own in a network that the test makes. The same
//! causes are tested on tables beside the code that decides them.

use std::time::{Duration, Instant};

use anyhow::{Context as _, ensure};
use sealpost_tests::fixtures::device_process::{Device, Outcome};
use sealpost_tests::fixtures::home_network::{HOSTS, HomeNetwork, HomeRelay, RELAY_ADDRESS};
use sealpost_tests::fixtures::time_goal;
use serde_json::Value;

/// How long the doctor may take, whatever is wrong.
const DOCTOR_MAX: Duration = Duration::from_secs(15);

/// A key that no relay of these tests has.
const KEY: &str = "38ab664bd86f77d7e66bdd9ae0792913a94fd8b33a1260027e4b46c1f4884c67";

/// How firewalls turn away where nobody chose otherwise.
const ADMIN_PROHIBITED: &str = "icmpx admin-prohibited";

/// The minutes of a year.
const YEAR_MINUTES: i32 = 365 * 24 * 60;

/// Where the relay of these tests has its web door, and its other ports.
const WITH_WEB: [(&str, &str); 1] = [("TRUESEAL_RELAY_LISTEN_WEB", "0.0.0.0:7703")];

struct Stage {
    network: HomeNetwork,
    devices: [Device; 2],
}

impl Stage {
    fn set(network: HomeNetwork) -> anyhow::Result<Self> {
        let [anna, ben] = HOSTS;
        let mut devices = [Device::new(anna, "Anna")?, Device::new(ben, "Ben")?];
        for (device, host) in devices.iter_mut().zip(HOSTS) {
            device.move_to(host);
        }
        Ok(Self { network, devices })
    }

    /// Checks that the doctor names `cause`, first in `step`, on both computers at once.
    fn both_find(&self, address: &str, step: &str, cause: &str) -> anyhow::Result<Vec<Value>> {
        let begun = Instant::now();
        let outcomes = std::thread::scope(|scope| {
            let asked = self
                .devices
                .each_ref()
                .map(|device| scope.spawn(move || device.run(&["doctor", address])));
            asked.map(|asked| asked.join())
        });
        time_goal::report(cause, begun.elapsed(), DOCTOR_MAX)?;
        let mut found = Vec::new();
        for outcome in outcomes {
            let outcome = outcome.ok().context("the command ended badly")??;
            found.push(diagnosis(&outcome, step, cause)?);
        }
        Ok(found)
    }
}

/// What a doctor said in the end, which has to be this.
fn diagnosis(outcome: &Outcome, step: &str, cause: &str) -> anyhow::Result<Value> {
    let said = outcome.said.last().context("the doctor said nothing")?;
    ensure!(
        said["type"] == "diagnosis" && said["step"] == step && said["cause"] == cause,
        "not {cause} in {step}: {:?} {:?}",
        outcome.said,
        outcome.error
    );
    ensure!(
        outcome.said.len() == 11,
        "not ten steps: {:?}",
        outcome.said
    );
    let error = outcome.error.as_ref().context("no error")?;
    for part in ["what", "why", "action"] {
        ensure!(error[part].as_str().is_some_and(|text| text.len() > 8));
    }
    Ok(said.clone())
}

/// The same place under another key.
fn with_another_key(address: &str) -> anyhow::Result<String> {
    let (_, place) = address.split_once('@').context("no key")?;
    Ok(format!("trueseal://{KEY}@{place}"))
}

fn at_ports(address: &str, receive: u16, push: u16) -> anyhow::Result<String> {
    let (key, _) = address.split_once('@').context("no key")?;
    Ok(format!("{key}@{RELAY_ADDRESS}:{receive}?push={push}"))
}

#[test]
#[ignore = "slow"]
fn each_fault_of_a_network_is_named_on_both_sides_in_time() {
    let name = "doctor::each_fault_of_a_network_is_named_on_both_sides_in_time";
    let Some(network) = HomeNetwork::enter(name).unwrap() else {
        return;
    };
    break_network(&Stage::set(network).unwrap()).unwrap();
}

fn break_network(stage: &Stage) -> anyhow::Result<()> {
    let network = &stage.network;
    let mut relay = HomeRelay::start()?;
    let address = relay.address(RELAY_ADDRESS)?;
    for device in &stage.devices {
        let well = device.run(&["doctor", &address])?;
        ensure!(well.status.success(), "{:?} {:?}", well.said, well.error);
    }
    network.block_ports(&[7701])?;
    for said in stage.both_find(&address, "pushPort", "firewall")? {
        ensure!(said["door"] == "push" && said["mended_at"] == "relay");
    }
    network.block_ports(&[7700, 7701])?;
    stage.both_find(&address, "connect", "firewall")?;
    network.reject_ports(&[7701], ADMIN_PROHIBITED)?;
    stage.both_find(&address, "pushPort", "firewall")?;
    for with in [ADMIN_PROHIBITED, "icmpx host-unreachable", "icmpx no-route"] {
        network.reject_ports(&[7700, 7701], with)?;
        stage.both_find(&address, "connect", "firewall")?;
    }
    network.open_ports()?;
    for host in HOSTS {
        network.keep_in(host, true)?;
    }
    stage.both_find(&address, "connect", "firewallHere")?;
    for host in HOSTS {
        network.keep_in(host, false)?;
    }

    network.isolate(true)?;
    stage.both_find(&address, "connect", "clientIsolation")?;
    network.isolate(false)?;
    // Both computers have met it, and don't know that it is gone by now.
    for (device, host) in stage.devices.iter().zip(HOSTS) {
        let well = device.run(&["doctor", &address])?;
        ensure!(well.status.success(), "{:?} {:?}", well.said, well.error);
        network.age_neighbour(host)?;
    }
    network.plug_relay(false)?;
    stage.both_find(&address, "connect", "clientIsolation")?;
    network.plug_relay(true)?;
    break_ways(stage, &address)?;
    relay.stop()?;
    stage.both_find(&address, "connect", "relayOff")?;
    Ok(())
}

/// The ways to a relay that a VPN takes, or that are none.
fn break_ways(stage: &Stage, address: &str) -> anyhow::Result<()> {
    let network = &stage.network;
    for host in HOSTS {
        network.start_vpn(host)?;
    }
    stage.both_find(address, "connect", "vpn")?;
    for host in HOSTS {
        network.stop_vpn(host)?;
        network.start_routed_vpn(host, "192.168.99.0/24")?;
    }
    // At home, behind the VPN, and off.
    let far = address.replace(RELAY_ADDRESS, "192.168.99.20");
    stage.both_find(&far, "connect", "behindVpn")?;
    for host in HOSTS {
        network.stop_vpn(host)?;
        network.set_link(host, false)?;
    }
    stage.both_find(address, "connect", "noNetwork")?;
    for host in HOSTS {
        network.set_link(host, true)?;
    }
    Ok(())
}

#[test]
fn each_fault_of_a_relay_or_an_address_is_named_on_both_sides_in_time() {
    let name = "doctor::each_fault_of_a_relay_or_an_address_is_named_on_both_sides_in_time";
    let Some(network) = HomeNetwork::enter(name).unwrap() else {
        return;
    };
    break_relay(&mut Stage::set(network).unwrap()).unwrap();
}

fn break_relay(stage: &mut Stage) -> anyhow::Result<()> {
    let mut relay = HomeRelay::start_with(&WITH_WEB)?;
    let address = relay.address(RELAY_ADDRESS)?;
    stage.both_find(&with_another_key(&address)?, "key", "keyChanged")?;
    // A web server, as far as somebody who looks for a relay there can tell.
    for said in stage.both_find(&at_ports(&address, 7703, 7701)?, "protocol", "otherProgram")? {
        ensure!(said["program"] == "http" && said["door"] == "receive");
    }
    stage.both_find(&at_ports(&address, 7701, 7700)?, "protocol", "wrongPort")?;
    let push_elsewhere = at_ports(&address, 7700, 7709)?;
    stage.both_find(&push_elsewhere, "pushPort", "wrongPort")?;
    stage.both_find(&at_ports(&address, 7700, 7700)?, "push", "wrongPort")?;
    for said in stage.both_find(&at_ports(&address, 7700, 7703)?, "push", "otherProgram")? {
        ensure!(said["program"] == "http" && said["door"] == "push");
    }
    // No relay at all: what has the one port is what counts, whatever the other does.
    stage.both_find(&at_ports(&address, 7703, 7709)?, "protocol", "otherProgram")?;
    stage.both_find(&at_ports(&address, 7709, 7703)?, "connect", "relayOff")?;
    let (key, _) = address.split_once('@').context("no key")?;
    let nobody = format!("{key}@nobody.invalid:7700");
    stage.both_find(&nobody, "lookUp", "nameUnknown")?;
    for device in &mut stage.devices {
        device.step_clock(-YEAR_MINUTES)?;
    }
    for said in stage.both_find(&address, "clock", "clockOff")? {
        let ahead_ms = said["clock_ahead_ms"].as_i64().context("no number")?;
        let year_ms = i64::from(YEAR_MINUTES) * 60_000;
        ensure!((ahead_ms + year_ms).abs() < 120_000, "{ahead_ms}");
    }
    for device in &mut stage.devices {
        device.step_clock(0)?;
    }
    relay.stop()?;
    // More than any disk has free.
    let full = ("TRUESEAL_RELAY_STORE_MIN_FREE_BYTES", "1000000000000000");
    let relay = HomeRelay::start_with(&[full])?;
    let address = relay.address(RELAY_ADDRESS)?;
    stage.both_find(&address, "push", "relayFull")?;
    Ok(())
}
