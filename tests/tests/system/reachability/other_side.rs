//! Files and invitations use a relay that works for the device on the other side.

use anyhow::Result;
use sealpost_tests::fixtures::daemon::Daemon;
use sealpost_tests::fixtures::device_process::{Device, admit, admit_by};
use sealpost_tests::fixtures::file_tree::write_random;
use sealpost_tests::fixtures::internet::{HOME, Internet};
use sealpost_tests::fixtures::local_network::{replace_file, shell};
use sealpost_tests::fixtures::process::wait_until;

use super::{HOSTS, deliver, enter, found_group, join, listed, three_hosts};

#[test]
#[ignore = "slow"]
fn founders_file_arrives_after_its_lid_is_closed() -> Result<()> {
    let Some(network) = enter("other_side::founders_file_arrives_after_its_lid_is_closed")? else {
        return Ok(());
    };
    let hosts = three_hosts()?;
    hosts.iter().try_for_each(|host| host.wait_for_relays(3))?;
    let [founder, desktop, laptop] = hosts;
    let source = founder.device.folder().join("film.bin");
    write_random(&source, 27_000_000)?;
    founder
        .device
        .run_well(&["send", "--file", &source.to_string_lossy(), "--wait", "60"])?;
    network.cut_off("founder")?;
    for member in [&laptop, &desktop] {
        member.device.wait_until_listed("film.bin")?;
        member.device.assert_saves(&source)?;
    }
    Ok(())
}

#[test]
#[ignore = "slow"]
fn founder_behind_a_firewall_invites_through_another_member() -> Result<()> {
    let Some(network) =
        enter("other_side::founder_behind_a_firewall_invites_through_another_member")?
    else {
        return Ok(());
    };
    let founder = found_group()?;
    let desktop = join(&founder, Device::on_host("desktop")?)?;
    founder.wait_for_relays(2)?;
    deliver(&desktop, &founder, "no firewall yet")?;
    let mut pair = founder.device.start(&["pair"])?;
    let link = pair.wait_for("invitation")?["link"].to_string();
    assert!(link.contains("@192.168.77.40:"), "{link}");
    pair.terminate()?;

    let founder = founder.stop()?;
    network.turn_firewall_on("founder")?;
    let founder = Daemon::start(founder, &[])?;
    founder.wait_for_relays(2)?;
    deliver(&desktop, &founder, "through the desktop's relay")?;
    let laptop = Daemon::start(Device::on_host("laptop")?, &[])?;
    let invitation = admit(&founder.device, &laptop.device)?;
    assert!(invitation.contains("@192.168.77.20:"), "{invitation}");
    deliver(&founder, &laptop, "welcome")?;
    deliver(&laptop, &founder, "thanks")?;
    desktop.device.wait_until_listed("thanks")
}

#[test]
#[ignore = "slow"]
fn device_in_another_network_joins_by_the_outside_link() -> Result<()> {
    let Some(network) = enter("other_side::device_in_another_network_joins_by_the_outside_link")?
    else {
        return Ok(());
    };
    network.move_laptop("home", "cafe")?;
    network.forward_to_desktop("tcp dport 7700-7701")?;
    let desktop = Daemon::found_group(Device::on_host("desktop")?, "desktop")?;
    for (typed, code) in [
        ("my home", "outside-host-invalid"),
        ("home.example:0", "outside-ports-invalid"),
    ] {
        let refusal = desktop
            .device
            .run(&["relay", "outside", "--address", typed])?
            .error;
        assert_eq!(refusal.unwrap_or_default()["code"], code);
    }
    desktop
        .device
        .run_well(&["relay", "outside", "--address", HOME])?;
    let laptop = Daemon::start(Device::on_host("laptop")?, &[])?;
    admit_by(&desktop.device, &laptop.device, "outside_link")?;
    deliver(&laptop, &desktop, "from the café")?;

    network.move_laptop("cafe", "home")?;
    deliver(&desktop, &laptop, "welcome home")
}

/// A member can state any name, and make it resolve to any address.
#[test]
#[ignore = "slow"]
fn stated_addresses_lead_to_no_private_host_and_around_no_proxy() -> Result<()> {
    let Some(network) =
        enter("other_side::stated_addresses_lead_to_no_private_host_and_around_no_proxy")?
    else {
        return Ok(());
    };
    // Counts the connections that the laptop opens.
    let watch = |rule: &str| {
        shell(&format!(
            "ip netns exec laptop nft 'table inet watch {{}}; delete table inet watch;
            table inet watch {{ chain output {{ type filter hook output priority 0;
                oifname != lo tcp flags & (syn | ack) == syn {rule} counter; }}; }}'"
        ))
    };
    let assert_none_sent = || -> Result<()> {
        let counted = shell("ip netns exec laptop nft list table inet watch")?;
        assert!(counted.contains("counter packets 0 "), "{counted}");
        Ok(())
    };
    replace_file("/etc/hosts", "192.168.77.1 router.example\n")?;
    // The laptop then joins through the founder, and has no other way to learn of the desktop.
    HOSTS
        .iter()
        .try_for_each(|host| network.block_multicast(host))?;
    shell("ip -n desktop address add 10.1.2.3/32 dev lan0")?;
    watch("ip daddr != 192.168.77.40")?;
    let [_founder, desktop, laptop] = three_hosts()?;
    desktop
        .device
        .run_well(&["relay", "outside", "--address", "router.example:80"])?;
    wait_until("the name to be refused", || {
        let unapproved = listed(&laptop, "desktop").ok()?["unapproved"].to_string();
        unapproved.contains("router.example").then_some(())
    })?;
    laptop.device.run(&["doctor"])?;
    laptop.device.start(&["pair"])?.wait_for("invitation")?;
    assert_none_sent()?;

    laptop.device.run_well(&["proxy", "socks5://127.0.0.1:9"])?;
    watch("")?;
    laptop
        .device
        .run_well(&["group", "relays", "approve", "desktop"])?;
    assert_eq!(listed(&laptop, "desktop")?["reachable"], false);
    laptop.device.run(&["doctor"])?;
    assert_none_sent()
}

#[test]
#[ignore = "slow"]
fn laptop_that_is_back_home_stops_giving_out_the_vpn_address() -> Result<()> {
    if Internet::lacks_vpn() {
        return Ok(());
    }
    let Some(network) =
        enter("other_side::laptop_that_is_back_home_stops_giving_out_the_vpn_address")?
    else {
        return Ok(());
    };
    let _tunnel = network.connect_by_vpn("tailscale0", "100.101.0", 51_820)?;
    let desktop = Daemon::found_group(Device::on_host("desktop")?, "desktop")?;
    let laptop = Daemon::start(Device::on_host("laptop")?, &[])?;
    admit(&desktop.device, &laptop.device)?;
    deliver(&desktop, &laptop, "at home")?;
    laptop
        .device
        .run_well(&["group", "relays", "approve", "desktop"])?;
    for (from, to, host) in [
        ("home", "cafe", "@100.101.0.1:"),
        ("cafe", "home", "@192.168.77.20:"),
    ] {
        network.move_laptop(from, to)?;
        deliver(&desktop, &laptop, &format!("now at {to}"))?;
        wait_until(host, || {
            let address = listed(&laptop, "desktop").ok()?["address"].to_string();
            address.contains(host).then_some(())
        })?;
    }
    Ok(())
}
