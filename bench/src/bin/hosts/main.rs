//! `make bench NAME=hosts`: what it costs when all four members of a group host a relay.
//!
//! Each member is a daemon in its own network namespace, and finds the other relays by mDNS. The
//! idle group is measured first with the founder's relay alone, and then with all four. After that
//! the members write in turn, and the benchmark fails if the relays store too many copies.
//!
//! `SECONDS` sets each idle time. The default is the interval between two heartbeats.

mod member;

use std::thread::sleep;
use std::time::Duration;

use anyhow::{Context as _, ensure};
use sealpost_bench::cpu;
use sealpost_protocol::limit::HEARTBEAT_INTERVAL_MS;
use sealpost_tests::fixtures::device_process::admit;
use sealpost_tests::fixtures::internet::Internet;
use sealpost_tests::fixtures::terminal::say;
use serde_json::json;

use self::member::Member;

const MEMBERS: u8 = 4;
const TEXTS: u32 = 40;
const TEXT_INTERVAL: Duration = Duration::from_millis(250);
const COPIES_GOAL: f64 = 1.25;

/// How long activity takes to end. It outlasts the delay before a copy goes to further relays.
const SETTLING: Duration = Duration::from_secs(10);

fn main() -> anyhow::Result<()> {
    let Some(network) = Internet::enter("bench-hosts")? else {
        return Ok(());
    };
    let idle = match std::env::var("SECONDS") {
        Ok(text) => Duration::from_secs(text.parse().context("SECONDS")?),
        Err(_) => Duration::from_millis(HEARTBEAT_INTERVAL_MS),
    };
    let start = |number| Member::start(&network, number);
    let members: Vec<_> = (1..=MEMBERS).map(start).collect::<Result<_, _>>()?;
    let (founder, others) = members.split_first().context("there is no founder")?;
    let group = json!({ "deviceName": founder.name, "relay": { "kind": "thisComputer" } });
    founder.daemon.call("start_group", &group)?;
    for member in others {
        admit(&founder.daemon.device, &member.daemon.device)?;
    }
    measure_idle(&members, 1, idle)?;
    for member in others {
        member
            .daemon
            .call("set_stand_in", &json!({ "group": null, "on": true }))?;
    }
    measure_idle(&members, members.len(), idle)?;
    measure_copies(&members)
}

fn measure_idle(members: &[Member], hosts: usize, time: Duration) -> anyhow::Result<()> {
    for member in members {
        member.daemon.wait_for_relays(hosts)?;
    }
    sleep(SETTLING);
    let usage = || {
        members
            .iter()
            .map(Member::usage)
            .collect::<Result<Vec<_>, _>>()
    };
    let before = usage()?;
    sleep(time);
    say(&format!("idle, {hosts} of {MEMBERS} members hosting"));
    for ((member, before), after) in members.iter().zip(before).zip(usage()?) {
        let percent = cpu::percent(after.cpu_ns_since(&before), time);
        let rate = (after.bytes - before.bytes) as f64 / time.as_secs_f64();
        let name = &member.name;
        say(&format!(
            "    {name}  {percent:.3} % of a core  {rate:5.0} B/s"
        ));
    }
    Ok(())
}

fn measure_copies(members: &[Member]) -> anyhow::Result<()> {
    members.iter().try_for_each(Member::start_counting_blobs)?;
    for (number, member) in (0..TEXTS).zip(members.iter().cycle()) {
        let text = format!("text {number}");
        let message = json!({ "group": member.daemon.first_group()?, "text": text });
        member.daemon.call("send_message", &message)?;
        sleep(TEXT_INTERVAL);
    }
    for member in members {
        let mut tail = member.daemon.device.start(&["tail"])?;
        for _ in 0..TEXTS {
            tail.wait_for("message")?;
        }
    }
    sleep(SETTLING);
    let blobs: Vec<_> = members
        .iter()
        .map(Member::blobs)
        .collect::<Result<_, _>>()?;
    let per_delivery = |total: u32| f64::from(total) / f64::from(TEXTS * u32::from(MEMBERS - 1));
    let copies = per_delivery(blobs.iter().map(|blobs| blobs.copies).sum());
    let control = per_delivery(blobs.iter().map(|blobs| blobs.control).sum());
    let bytes = per_delivery(blobs.iter().map(|blobs| blobs.control_bytes).sum());
    say("stored per message and recipient");
    say(&format!("    {copies:.2} copies (goal {COPIES_GOAL})"));
    say(&format!(
        "    {control:.2} control blobs, {bytes:.0} B in all"
    ));
    ensure!(copies >= 1.0, "some copies weren't counted");
    ensure!(copies <= COPIES_GOAL, "the goal is missed");
    Ok(())
}
