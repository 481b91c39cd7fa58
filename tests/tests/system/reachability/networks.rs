//! With the founder off, a text and a file arrive in each network in which there is a path.

use anyhow::{Context as _, Result};
use sealpost_tests::fixtures::daemon::Daemon;
use sealpost_tests::fixtures::device_process::Device;
use sealpost_tests::fixtures::file_tree::write_random;
use sealpost_tests::fixtures::internet::{HOME, Internet};
use sealpost_tests::fixtures::local_network::{replace_file, shell};
use sealpost_tests::fixtures::process::{OwnedProcess, wait_until};
use serde_json::Value;

use super::{HOSTS, deliver, enter, found_group, join, listed, relay_in, stand_in, three_hosts};

const FILE_BYTES: u64 = 30_000_000;

/// A group in one kind of network, just before its founder goes off.
struct Scene {
    /// The founder, the desktop and the laptop.
    hosts: [Daemon; 3],
    _tunnel: Vec<OwnedProcess>,
}

impl From<[Daemon; 3]> for Scene {
    fn from(hosts: [Daemon; 3]) -> Self {
        Self {
            hosts,
            _tunnel: Vec::new(),
        }
    }
}

/// Defines a test for each row, because each one needs a network of its own.
macro_rules! table {
    ($($(#[$mark:meta])* $name:ident: $set_up:expr, $approvals:expr $(, unless $skip:expr)?;)*) => {$(
        #[test]
        $(#[$mark])*
        fn $name() -> Result<()> {
            $(if $skip {
                return Ok(());
            })?
            match enter(concat!("networks::", stringify!($name)))? {
                Some(network) => check(&network, $set_up(&network)?, $approvals),
                None => Ok(()),
            }
        }
    )*};
}

// Each row has the network, and whether its user may be asked for an approval.
table! {
    #[ignore = "slow"] no_multicast: without_multicast, Approvals::OnePerHost;
    #[ignore = "slow"] vpn_with_the_laptop_away: away_with_vpn, Approvals::OnePerHost, unless Internet::lacks_vpn();
    #[ignore = "slow"] ipv6_only: without_ipv4, Approvals::None;
    #[ignore = "slow"] ipv6_only_without_discovery: without_ipv4_and_mdns, Approvals::OnePerHost;
    #[ignore = "slow"] firewall_at_the_sender: |network| with_firewall(network, "laptop"), Approvals::OnePerHost;
    #[ignore = "slow"] firewall_at_the_recipient: |network| with_firewall(network, "desktop"), Approvals::OnePerHost;
    #[ignore = "slow"] name_whose_address_changes: away_with_dynamic_name, Approvals::None;
    #[ignore = "slow"] two_users_of_one_computer: two_users, Approvals::None;
}

#[derive(Clone, Copy, PartialEq)]
enum Approvals {
    None,
    OnePerHost,
}

fn check(network: &Internet, scene: Scene, approvals: Approvals) -> Result<()> {
    let [founder, desktop, laptop] = scene.hosts;
    network.cut_off("founder")?;
    drop(founder);
    for (here, other) in [(&desktop, "laptop"), (&laptop, "desktop")] {
        let is_asked = || Ok::<_, anyhow::Error>(listed(here, other)?["suggests_approval"] == true);
        if approvals == Approvals::OnePerHost && is_asked()? {
            here.device
                .run_well(&["group", "relays", "approve", other])?;
        }
        assert!(!is_asked()?, "one approval too many for {other}");
    }
    deliver(&desktop, &laptop, "from the desktop")?;
    deliver(&laptop, &desktop, "from the laptop")?;
    let source = laptop.device.folder().join("film.bin");
    write_random(&source, FILE_BYTES)?;
    let _sending = laptop
        .device
        .start(&["send", "--file", &source.to_string_lossy()])?;
    desktop.device.wait_until_listed("film.bin")?;
    desktop.device.assert_saves(&source)?;
    for host in [desktop, laptop] {
        assert_eq!(host.device.run_well(&["issues"])?, [] as [Value; 0]);
    }
    Ok(())
}

fn without_multicast(network: &Internet) -> Result<Scene> {
    HOSTS
        .iter()
        .try_for_each(|host| network.block_multicast(host))?;
    let hosts = three_hosts()?;
    assert_eq!(listed(&hosts[2], "desktop")?["reachable"], false);
    Ok(hosts.into())
}

fn away_with_vpn(network: &Internet) -> Result<Scene> {
    let tunnel = network.connect_by_vpn("tailscale0", "100.101.0", 51_820)?;
    let hosts = three_hosts()?;
    hosts[2].wait_for_relays(3)?;
    network.move_laptop("home", "cafe")?;
    hosts[2].wait_for_relays(1)?;
    let reports = hosts[2].device.run(&["doctor"])?.said;
    let diagnosis = reports
        .iter()
        .find(|report| report["type"] == "group_diagnosis");
    assert_eq!(
        relay_in(diagnosis.context("no diagnosis")?, "desktop")?["cause"],
        "needsApproval"
    );
    Ok(Scene {
        hosts,
        _tunnel: tunnel,
    })
}

fn without_ipv4(_: &Internet) -> Result<Scene> {
    for (host, number) in HOSTS.iter().zip(1..) {
        shell(&format!(
            "ip -n {host} -4 address flush dev lan0
            ip -n {host} address add fd00:77::{number}/64 dev lan0 nodad"
        ))?;
    }
    let hosts = three_hosts()?;
    let address = listed(&hosts[1], "desktop")?["address"].to_string();
    assert!(address.contains("@[fd00:77::2]"), "{address}");
    Ok(hosts.into())
}

/// IPv6 itself needs multicast, so only mDNS is dropped.
fn without_ipv4_and_mdns(network: &Internet) -> Result<Scene> {
    for host in HOSTS {
        shell(&format!(
            "ip netns exec {host} nft 'table inet mdns {{ chain input {{
                type filter hook input priority 0; udp dport 5353 drop; }}; }}'"
        ))?;
    }
    without_ipv4(network)
}

fn with_firewall(network: &Internet, host: &str) -> Result<Scene> {
    network.turn_firewall_on(host)?;
    Ok(three_hosts()?.into())
}

fn away_with_dynamic_name(network: &Internet) -> Result<Scene> {
    const NEW_HOME: &str = "11.0.0.9";
    let resolve_to = |address| replace_file("/etc/hosts", &format!("{address} home.example\n"));
    resolve_to(HOME)?;
    network.forward_to_desktop("tcp dport 7700-7701")?;
    let hosts = three_hosts()?;
    let [_, desktop, laptop] = &hosts;
    desktop
        .device
        .run_well(&["relay", "outside", "--address", "Home.Example"])?;
    // The name reaches the laptop before a later text does.
    deliver(desktop, laptop, "at home")?;
    network.move_laptop("home", "cafe")?;
    wait_until("the relay at its name", || {
        let address = listed(laptop, "desktop").ok()?["address"].to_string();
        address.contains("@home.example").then_some(())
    })?;
    deliver(desktop, laptop, "at the first address")?;
    shell(&format!(
        "ip -n home address flush dev wan0
        ip -n home address add {NEW_HOME}/24 dev wan0
        ip -n home route add default via 11.0.0.1"
    ))?;
    resolve_to(NEW_HOME)?;
    Ok(hosts.into())
}

/// Both users have run their relay on the usual ports, while the other one was logged out.
fn two_users(_: &Internet) -> Result<Scene> {
    let founder = found_group()?;
    let first = join(&founder, Device::on_host("desktop")?)?.stop()?;
    let mut second = Device::new("laptop", "laptop")?;
    second.move_to("desktop");
    let second = join(&founder, second)?;
    let hosts = [founder, stand_in(first)?, second];
    for host in &hosts {
        host.wait_for_relays(3)?;
    }
    Ok(hosts.into())
}
