//! The relay in a daemon at home, reached from outside: by port mappings on miniupnpd, or by a VPN.

use std::time::{Duration, Instant};

use anyhow::{Context as _, Result, ensure};
use sealpost_tests::fixtures::daemon::Daemon;
use sealpost_tests::fixtures::device_process::{Device, RunningCommand, admit};
use sealpost_tests::fixtures::internet::{HOME, HOSTS, Internet, MappingDaemon};
use sealpost_tests::fixtures::local_network::shell;
use sealpost_tests::fixtures::process::wait_until;
use sealpost_tests::fixtures::time_goal;
use serde_json::json;

/// How long a device may take to have its messages in another network.
const MOVE_GOAL: Duration = Duration::from_secs(10);

/// The receive and push ports, and no web port.
const MAPPINGS: [&str; 2] = ["192.168.77.20:7700", "192.168.77.20:7701"];

fn enter(test: &str) -> Result<Option<Internet>> {
    Internet::enter(&format!("away_from_home::{test}"))
}

/// Starts the desktop at home, whose daemon runs the relay of a group.
fn start_desktop() -> Result<Daemon> {
    Daemon::found_group(Device::on_host(HOSTS[0])?, "Desktop")
}

fn map(desktop: &Daemon, network: &Internet) -> Result<()> {
    let report = desktop.device.run_well(&["relay", "outside", "on"])?;
    let address = report[0]["address"].as_str().unwrap_or_default();
    ensure!(address.contains(&format!("@{HOME}")), "{report:?}");
    // The router renews a mapping by deleting its rule and adding it again.
    wait_until("both mappings", || {
        (network.mappings().ok()? == MAPPINGS).then_some(())
    })
}

/// Sends a text, and waits for it on the laptop.
fn send(desktop: &Daemon, laptop: &mut RunningCommand, text: &str) -> Result<()> {
    desktop.device.run_well(&["send", text])?;
    while laptop.wait_for("message")?["text"] != text {}
    Ok(())
}

/// Sealpost waits only briefly for a slow router. The leases last far longer than this wait.
fn until_unmapped(network: &Internet) -> Result<()> {
    wait_until("no mappings", || {
        network.mappings().ok()?.is_empty().then_some(())
    })
}

#[test]
fn laptop_that_leaves_home_gets_its_messages_through_a_mapping() -> Result<()> {
    let Some(network) = enter("laptop_that_leaves_home_gets_its_messages_through_a_mapping")?
    else {
        return Ok(());
    };
    let _router = MappingDaemon::start(false)?;
    let (mut desktop, laptop) = (start_desktop()?, Device::on_host(HOSTS[1])?);
    map(&desktop, &network)?;
    admit(&desktop.device, &laptop)?;
    let mut tail = laptop.start(&["tail", "--stdin"])?;
    send(&desktop, &mut tail, "at home")?;
    for (from, to) in [("home", "cafe"), ("cafe", "home"), ("home", "cafe")] {
        network.move_laptop(from, to)?;
        let begun = Instant::now();
        send(&desktop, &mut tail, &format!("now at {to}"))?;
        time_goal::report(
            &format!("a message after moving to {to}"),
            begun.elapsed(),
            MOVE_GOAL,
        )?;
    }
    tail.terminate()?;
    laptop.run_well(&["send", "from the café", "--wait", "60"])?;
    let mut at_home = desktop.device.start(&["tail"])?;
    while at_home.wait_for("message")?["text"] != "from the café" {}
    drop(at_home);

    desktop.process.terminate()?;
    until_unmapped(&network)?;
    for device in [&desktop.device, &laptop] {
        ensure!(
            !device.log()?.contains(HOME),
            "the public address was logged"
        );
    }
    Ok(())
}

#[test]
#[ignore = "slow"]
fn each_protocol_maps_survives_a_crash_and_unmaps() -> Result<()> {
    let Some(network) = enter("each_protocol_maps_survives_a_crash_and_unmaps")? else {
        return Ok(());
    };
    let mut desktop = start_desktop()?;
    let refusal = desktop.device.run(&["relay", "outside", "on"])?.error;
    assert_eq!(refusal.context("no error")?["code"], "outside-unavailable");
    // The first byte is the version: 2 for PCP, 0 for NAT-PMP.
    for (is_upnp, dropped_version) in [(false, 0), (false, 2), (true, 0)] {
        shell(&format!(
            "ip netns exec home nft 'table ip version {{}}; flush table ip version;
                table ip version {{ chain input {{ type filter hook input priority 0;
                    udp dport 5351 @th,64,8 {dropped_version} drop; }}; }}'"
        ))?;
        let _router = MappingDaemon::start(is_upnp)?;
        map(&desktop, &network)?;
        desktop.process.kill();
        desktop = Daemon::start(desktop.device, &[])?;
        map(&desktop, &network)?;
        desktop.device.run_well(&["relay", "outside", "off"])?;
        until_unmapped(&network)?;
    }
    let _router = MappingDaemon::start(true)?;
    map(&desktop, &network)?;
    desktop.device.run_well(&["relay", "make-open"])?;
    until_unmapped(&network)?;
    let refusal = desktop.device.run(&["relay", "outside", "on"])?.error;
    assert_eq!(
        refusal.context("no error")?["code"],
        "outside-needs-private"
    );
    Ok(())
}

#[test]
#[ignore = "slow"]
fn mappings_return_after_the_router_restarts() -> Result<()> {
    let Some(network) = enter("mappings_return_after_the_router_restarts")? else {
        return Ok(());
    };
    let (router, desktop) = (MappingDaemon::start(false)?, start_desktop()?);
    map(&desktop, &network)?;
    drop(router);
    let _router = MappingDaemon::start(false)?;
    assert_eq!(network.mappings()?, [""; 0]);
    // The renewal is due after a minute, which is as long as one wait.
    let restored = || {
        wait_until("a renewal", || {
            (network.mappings().ok()? == MAPPINGS).then_some(())
        })
    };
    restored().or_else(|_| restored())
}

#[test]
#[ignore = "slow"]
fn doctor_names_carrier_grade_nat() -> Result<()> {
    let Some(network) = enter("doctor_names_carrier_grade_nat")? else {
        return Ok(());
    };
    shell("ip -n home -4 address flush dev wan0; ip -n home address add 100.72.3.4/10 dev wan0")?;
    let desktop = start_desktop()?;
    for is_upnp in [false, true] {
        let _router = MappingDaemon::start(is_upnp)?;
        for command in [&["relay", "outside", "on"][..], &["doctor"]] {
            let error = desktop.device.run(command)?.error.context("no error")?;
            let has = |field: &str, word| error[field].as_str().is_some_and(|it| it.contains(word));
            ensure!(
                has("why", "carrier-grade NAT") && has("action", "Tailscale"),
                "{error}"
            );
        }
        assert_eq!(network.mappings()?, [""; 0]);
    }
    Ok(())
}

/// Tailscale is WireGuard too, with an interface and a range of addresses of its own.
#[test]
#[ignore = "slow"]
fn chosen_vpn_address_works_from_another_network() -> Result<()> {
    if Internet::lacks_vpn() {
        return Ok(());
    }
    let Some(network) = enter("chosen_vpn_address_works_from_another_network")? else {
        return Ok(());
    };
    network.move_laptop("home", "cafe")?;
    let desktop = start_desktop()?;
    for (interface, prefix, port) in [
        ("tailscale0", "100.101.0", 51_820),
        ("wg0", "10.9.0", 51_821),
    ] {
        let _tunnel = network.connect_by_vpn(interface, prefix, port)?;
        desktop.call("set_relay_interface", &json!({ "interface": interface }))?;
        let mut laptop = Device::new("laptop", interface)?;
        laptop.move_to(HOSTS[1]);
        let invitation = admit(&desktop.device, &laptop)?;
        ensure!(invitation.contains(&format!("@{prefix}.1")), "{invitation}");
        send(&desktop, &mut laptop.start(&["tail"])?, interface)?;
        laptop.run_well(&["doctor"])?;
    }
    Ok(())
}
