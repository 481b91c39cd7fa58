//! What `doctor`, `status` and the daemon say about relays that run on members' computers.

use std::process::Command;

use anyhow::{Context as _, Result};
use sealpost_tests::fixtures::daemon::Daemon;
use sealpost_tests::fixtures::device_process::{Device, admit};
use sealpost_tests::fixtures::local_network::shell;
use sealpost_tests::fixtures::process::{OwnedProcess, wait_until};
use serde_json::{Value, json};

use super::{HOSTS, deliver, enter, found_group, join, listed, relay_in, stand_in, three_hosts};

/// What `doctor` has printed.
struct Findings {
    group: Value,
    verdict: Value,
    error: Value,
}

impl Findings {
    fn on(device: &Device) -> Result<Self> {
        let outcome = device.run(&["doctor"])?;
        let find = |kind| outcome.said.iter().find(|report| report["type"] == kind);
        Ok(Self {
            group: find("group_diagnosis")
                .context("no diagnosis of the group")?
                .clone(),
            verdict: find("diagnosis").context("no verdict")?.clone(),
            error: outcome.error.unwrap_or_default(),
        })
    }

    /// Repeats the test until every member has answered in time, which a busy one may not.
    fn with_all_members(device: &Device) -> Result<Self> {
        wait_until("all members to answer", || {
            Self::on(device)
                .ok()
                .filter(|findings| findings.group["silent"] == json!([]))
        })
    }

    fn without(&self, name: &str) -> Result<&Value> {
        let mut outages = self.group["outages"].as_array().into_iter().flatten();
        outages
            .find(|outage| outage["off"] == name)
            .with_context(|| self.group.clone())
    }
}

#[test]
fn doctor_says_beforehand_that_two_firewalls_leave_no_path() -> Result<()> {
    let Some(network) =
        enter("diagnosis::doctor_says_beforehand_that_two_firewalls_leave_no_path")?
    else {
        return Ok(());
    };
    network.turn_firewall_on("desktop")?;
    network.turn_firewall_on("laptop")?;
    let [_founder, desktop, _laptop] = three_hosts()?;
    desktop
        .device
        .run_well(&["group", "relays", "approve", "laptop"])?;
    let findings = Findings::with_all_members(&desktop.device)?;
    assert_eq!(findings.verdict["group_warnings"], true);
    assert_eq!(
        *findings.without("founder")?,
        json!({ "off": "founder", "talking": [], "cut_off": ["desktop", "laptop"], "is_certain": true })
    );
    for host in ["desktop", "laptop"] {
        let commands = relay_in(&findings.group, host)?["commands"].to_string();
        assert!(
            commands.contains("ufw allow 7700,7701,7703/tcp"),
            "{host}: {}",
            findings.group
        );
    }
    Ok(())
}

#[test]
#[ignore = "slow"]
fn missing_approval_is_reported_until_it_is_given() -> Result<()> {
    let Some(network) = enter("diagnosis::missing_approval_is_reported_until_it_is_given")? else {
        return Ok(());
    };
    HOSTS
        .iter()
        .try_for_each(|host| network.block_multicast(host))?;
    let [founder, desktop, laptop] = three_hosts()?;
    let findings = Findings::with_all_members(&desktop.device)?;
    assert_eq!(
        relay_in(&findings.group, "laptop")?["cause"],
        "needsApproval"
    );
    assert_eq!(
        findings.without("founder")?["cut_off"],
        json!(["desktop", "laptop"])
    );
    let endpoint = json!({ "host": "192.168.77.30", "receive_port": 7700, "push_port": 7701 });
    assert_eq!(listed(&desktop, "laptop")?["unapproved"], json!([endpoint]));
    wait_until("the daemon's note", || {
        let logged = desktop.process.logged().ok()?;
        logged
            .contains("192.168.77.30, ports 7700 and 7701")
            .then_some(())
    })?;

    for (here, name) in [&founder, &desktop, &laptop].into_iter().zip(HOSTS) {
        for other in ["desktop", "laptop"]
            .into_iter()
            .filter(|other| *other != name)
        {
            here.device
                .run_well(&["group", "relays", "approve", other])?;
        }
        here.wait_for_relays(3)?;
    }
    let findings = Findings::with_all_members(&desktop.device)?;
    assert_eq!(
        findings.without("founder")?["talking"],
        json!([["desktop", "laptop"]])
    );
    assert!(
        findings.verdict["group_warnings"].is_null(),
        "{}",
        findings.group
    );
    Ok(())
}

#[test]
#[ignore = "slow"]
fn closed_app_is_not_taken_for_a_server() -> Result<()> {
    let Some(_network) = enter("diagnosis::closed_app_is_not_taken_for_a_server")? else {
        return Ok(());
    };
    let founder = found_group()?;
    let alone = founder.device.run_well(&["doctor"])?;
    assert!(
        alone
            .iter()
            .all(|report| report["type"] != "group_diagnosis")
    );
    let desktop = join(&founder, Device::on_host("desktop")?)?;
    desktop.wait_for_relays(2)?;
    let founder = founder.stop()?;
    for (device, what) in [
        (
            &desktop.device,
            "Sealpost's relay isn't running on founder.",
        ),
        (&founder, "This computer's relay isn't running."),
    ] {
        let findings = Findings::on(device)?;
        assert_eq!(findings.error["what"], what);
        assert_eq!(findings.verdict["commands"], json!([]));
        assert!(!findings.group.to_string().contains("systemctl"));
    }
    Ok(())
}

#[test]
#[ignore = "slow"]
fn hosts_that_swap_addresses_are_not_called_impostors() -> Result<()> {
    let Some(_network) = enter("diagnosis::hosts_that_swap_addresses_are_not_called_impostors")?
    else {
        return Ok(());
    };
    let founder = found_group()?;
    // It joins first, so that its main relay is the founder's.
    let laptop = join(&founder, Device::on_host("laptop")?)?;
    let _desktop = join(&founder, Device::on_host("desktop")?)?;
    laptop.wait_for_relays(3)?;
    let laptop = laptop.stop()?;
    shell(
        "ip -n founder address flush dev lan0 scope global
        ip -n desktop address flush dev lan0 scope global
        ip -n founder address add 192.168.77.20/24 dev lan0
        ip -n desktop address add 192.168.77.40/24 dev lan0
        ip -n laptop neighbour flush all",
    )?;
    let swapped = [
        ("founder", "@192.168.77.20:"),
        ("desktop", "@192.168.77.40:"),
    ];
    wait_until("the hosts to announce their new addresses", || {
        let found = laptop.run_well(&["relays"]).ok()?;
        let is_announced = |(host, address): &(&str, &str)| {
            found.iter().any(|relay| {
                relay["name"] == *host && relay["address"].to_string().contains(address)
            })
        };
        swapped.iter().all(is_announced).then_some(())
    })?;
    let status = &laptop.run_well(&["status"])?[0];
    assert_eq!(status["relay"], "answers");
    for (host, address) in swapped {
        let relay = relay_in(status, host)?;
        assert!(
            relay["reachable"] == true && relay["address"].to_string().contains(address),
            "{relay}"
        );
    }

    // The founder goes off, and the desktop gets its address.
    founder.stop()?;
    shell(
        "ip -n founder address flush dev lan0 scope global
        ip -n desktop address add 192.168.77.20/24 dev lan0
        ip -n laptop neighbour flush all",
    )?;
    assert_eq!(
        laptop.run_well(&["status"])?[0]["relay_reason"],
        "addressTaken"
    );
    let error = Findings::on(&laptop)?.error.to_string();
    assert!(
        error.contains("last known address of founder") && !error.contains("in between"),
        "{error}"
    );
    Ok(())
}

#[test]
#[ignore = "slow"]
fn relay_starts_when_another_program_frees_its_port() -> Result<()> {
    let Some(_network) = enter("diagnosis::relay_starts_when_another_program_frees_its_port")?
    else {
        return Ok(());
    };
    let founder = found_group()?;
    let laptop = Daemon::start(Device::on_host("laptop")?, &[])?;
    admit(&founder.device, &laptop.device)?;
    let founder = founder.stop()?;
    let mut command = Command::new("ip");
    command.args([
        "netns",
        "exec",
        "founder",
        "socat",
        "TCP6-LISTEN:7700,reuseaddr,fork",
        "/dev/null",
    ]);
    let other_program = OwnedProcess::start("socat", &mut command)?;
    wait_until("the other program", || {
        shell("ip netns exec founder ss -ltn")
            .ok()?
            .contains(":7700")
            .then_some(())
    })?;
    let founder = stand_in(founder)?;
    let findings = Findings::on(&founder.device)?;
    assert_eq!(
        findings.error["what"],
        "The relay can't start: port 7700 is in use."
    );
    drop(other_program);
    deliver(&laptop, &founder, "the port is free")
}
