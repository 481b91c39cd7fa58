//! Members of release 0.1 and of the release under test, in one group with several relays.

use anyhow::Result;
use sealpost_tests::fixtures::daemon::Daemon;
use sealpost_tests::fixtures::device_process::{Device, admit};
use sealpost_tests::fixtures::internet::Internet;
use serde_json::json;

use crate::mixed::{assert_only_texts, exchange};
use crate::version::Version::{New, Old};
use crate::version::{old_is_0_1, oldest_client};

fn on_host(mut device: Device, host: &str) -> Result<Device> {
    device.run_well(&["init", "--name", host, "--key-store", "file"])?;
    device.move_to(host);
    Ok(device)
}

#[test]
fn old_members_get_everything_when_their_relay_returns() -> Result<()> {
    let test = "before_0_3::several_relays::old_members_get_everything_when_their_relay_returns";
    let Some(network) = Internet::enter(test)? else {
        return Ok(());
    };
    for (host, number) in [("attic", 40), ("old", 50), ("oldest", 60)] {
        network.add_host(host, number)?;
    }
    let laptop = Daemon::found_group(on_host(New.bare_device(), "laptop")?, "laptop")?;
    let stand_in = |host| Daemon::start(on_host(New.bare_device(), host)?, &["--stand-in"]);
    let (desktop, attic) = (stand_in("desktop")?, stand_in("attic")?);
    let mut oldest = Old.bare_device();
    oldest.use_program(&oldest_client());
    let (old, oldest) = (
        on_host(Old.bare_device(), "old")?,
        on_host(oldest, "oldest")?,
    );
    let members = [&desktop.device, &attic.device, &old, &oldest];
    for member in members {
        admit(&laptop.device, member)?;
    }
    for member in members {
        member.wait_for_members(5).unwrap();
    }
    desktop.wait_for_relays(3)?;
    attic.wait_for_relays(3)?;
    exchange(&members, "all online");
    let status = desktop.device.run_well(&["status"])?;
    let lists = |field, name| {
        status[0][field]
            .as_array()
            .is_some_and(|all| all.contains(&json!(name)))
    };
    // Release 0.1 announces nothing, so at first it can't be told from a member that is offline.
    assert!(lists("unannounced_members", "oldest"), "{status:?}");
    assert_eq!(lists("old_members", "old"), !old_is_0_1(), "{status:?}");

    let laptop = laptop.stop()?;
    let mut tail = attic.device.start(&["tail"])?;
    let missed = ["first", "second", "third"];
    for text in missed {
        desktop.device.run_well(&["send", text])?;
        while tail.wait_for("message")?["text"] != text {}
    }
    drop(tail);

    let _laptop = Daemon::start(laptop, &[])?;
    exchange(&members, "the founder is back");
    for member in [&old, &oldest] {
        assert_only_texts(member, 2 * members.len() + missed.len());
        let rows = member.run_well(&["messages"])?;
        let from_desktop = rows.iter().filter(|row| row["author_name"] == "desktop");
        let texts: Vec<_> = from_desktop
            .filter_map(|row| row["text"].as_str())
            .collect();
        assert_eq!(texts[1..4], missed);
    }
    Ok(())
}

#[test]
fn old_members_of_a_founder_behind_a_firewall_get_the_same_relay() -> Result<()> {
    let test =
        "before_0_3::several_relays::old_members_of_a_founder_behind_a_firewall_get_the_same_relay";
    let Some(network) = Internet::enter(test)? else {
        return Ok(());
    };
    let laptop = Daemon::found_group(on_host(New.bare_device(), "laptop")?, "laptop")?;
    let desktop = Daemon::start(on_host(New.bare_device(), "desktop")?, &["--stand-in"])?;
    admit(&laptop.device, &desktop.device)?;
    laptop.wait_for_relays(2)?;
    let laptop = laptop.stop()?;
    network.turn_firewall_on("laptop")?;
    let laptop = Daemon::start(laptop, &[])?;
    laptop.wait_for_relays(2)?;
    exchange(&[&laptop.device, &desktop.device], "behind the firewall");

    network.add_host("first", 50)?;
    network.add_host("second", 60)?;
    let old = [
        on_host(Old.bare_device(), "first")?,
        on_host(Old.bare_device(), "second")?,
    ];
    for member in &old {
        admit(&laptop.device, member)?;
    }
    old[0].wait_for_members(4)?;
    exchange(
        &[&old[0], &old[1], &laptop.device],
        "on the desktop's relay",
    );
    Ok(())
}
