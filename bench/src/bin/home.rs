//! Measures the CPU time of idle programs on a simulated home network.
//!
//! The app has ten groups on a relay in the network and two phones on its embedded relay. It
//! browses for relays and announces its own. The command-line client follows one group. Discovery
//! is on, because everything runs in network namespaces that this program creates. CPU time comes
//! from the kernel's per-thread counters, in nanoseconds. A missed goal is not a failure, because
//! machines differ.
//!
//! `SECONDS` sets the measured time (default 60). The web view's processes are not counted.

use std::collections::BTreeMap;
use std::process::{Command, Stdio};
use std::time::Duration;

use anyhow::{Context as _, ensure};
use sealpost_bench::cpu::{percent, threads};
use sealpost_testkit::wait::TIMEOUT;
use sealpost_tests::fixtures::desktop::{Desktop, Keychain};
use sealpost_tests::fixtures::device_process::{Device, RunningCommand};
use sealpost_tests::fixtures::driver::AppWindow;
use sealpost_tests::fixtures::home_network::{HOSTS, HomeNetwork, HomeRelay, RELAY_ADDRESS};
use sealpost_tests::fixtures::process::{OwnedProcess, wait_until};
use sealpost_tests::fixtures::program::Program;
use sealpost_tests::fixtures::terminal::say;
use serde_json::{Value, json};

/// How many groups the app has.
const GROUPS: usize = 10;

/// For how long it is watched, unless `SECONDS` says otherwise.
const IDLE_SECONDS: u64 = 60;

/// What is left to do after a start is no idle work.
const SETTLING: Duration = Duration::from_secs(20);

/// The share of one processor that a device may take, in per cent.
const GOAL: &str = "0.1 %";

fn main() -> anyhow::Result<()> {
    let Some(_network) = HomeNetwork::enter("bench-home")? else {
        return Ok(());
    };
    let runtime = tokio::runtime::Runtime::new()?;
    runtime.block_on(measure())
}

async fn measure() -> anyhow::Result<()> {
    let relay = HomeRelay::start()?;
    let address = relay.address(RELAY_ADDRESS)?;
    let mut desktop = Desktop::start(Keychain::Unlocked)?;
    desktop.join_network();
    let data = desktop.folder().join("profiles");
    let data = data.to_string_lossy().into_owned();
    let arguments = ["--data-dir", &data];
    let app = Program::App.built()?;
    let log = desktop.folder().join("app.log");
    let window = AppWindow::open(&desktop, &app, &arguments, &log).await?;
    make_groups(&window, &address).await?;
    let mut phones = Vec::new();
    for host in HOSTS {
        phones.push(pair_phone(&window, host).await?);
    }
    window.close()?;

    let mut command = Command::new(&app);
    desktop
        .place(&mut command)
        .args(arguments)
        .arg("--hidden")
        .stdout(Stdio::null())
        .stderr(Stdio::null());
    let mut app = OwnedProcess::start("sealpost-app", &mut command)?;
    let mut followed = Vec::new();
    for (_, phone) in &phones {
        followed.push(phone.start(&["link", "tail"])?);
    }
    let client = client(&address)?;
    let tail = client.start(&["tail"])?;
    wait_until("the phones", || {
        let mut lists = phones.iter().map(|(_, phone)| phone.log());
        let is_there = |log: anyhow::Result<String>| log.is_ok_and(|log| !log.is_empty());
        lists.all(is_there).then_some(())
    })?;
    tokio::time::sleep(SETTLING).await;
    watch(&[
        ("the app, ten groups, two phones", app.id()),
        ("the command-line client, one group", tail.id()),
        (
            "the command-line client as a phone",
            followed_id(&followed)?,
        ),
        ("the relay", relay.id()?),
    ])
    .await?;
    drop((tail, followed));
    app.terminate(TIMEOUT)?;
    Ok(())
}

fn followed_id(followed: &[RunningCommand]) -> anyhow::Result<u32> {
    Ok(followed.first().context("no phone")?.id())
}

/// A device of the command-line client with a group.
fn client(address: &str) -> anyhow::Result<Device> {
    let [_, host] = HOSTS;
    let mut device = Device::new("client", "Client")?;
    device.move_to(host);
    device.run_well(&["group", "new", "Alone", "--relay", address])?;
    Ok(device)
}

async fn make_groups(window: &AppWindow, address: &str) -> anyhow::Result<()> {
    window.element("device-name").await?;
    for _ in 0..GROUPS {
        let relay = json!({ "kind": "address", "address": address });
        let args = json!({ "deviceName": "Anna", "relay": relay });
        window.invoke("start_group", args).await?;
    }
    window
        .invoke("set_relay_running", json!({ "on": true }))
        .await?;
    window
        .invoke("set_phones_on", json!({ "on": true }))
        .await?;
    let are_connected = |view: &Value| {
        let groups = view["groups"].as_array().into_iter().flatten();
        let connected = groups.filter(|one| one["connection"]["state"] == "connected");
        connected.count() == GROUPS && view["phones"]["door"] == "open"
    };
    window
        .until_view("all groups and the door", are_connected)
        .await?;
    Ok(())
}

/// Pairs a phone, which is the command-line client on another host.
async fn pair_phone(
    window: &AppWindow,
    host: &'static str,
) -> anyhow::Result<(&'static str, Device)> {
    let mut phone = Device::new(host, host)?;
    phone.move_to(host);
    window
        .invoke("start_phone_pairing", json!({ "insteadOf": null }))
        .await?;
    let has_link = |view: &Value| view["phones"]["pairing"]["link"].is_string();
    let view = window.until_view("the code", has_link).await?;
    let link = view["phones"]["pairing"]["link"].as_str();
    let link = link.context("no code")?.to_owned();
    let joining = std::thread::spawn(move || {
        let joined = phone.run_well(&["link", "join", &link, "--yes"]);
        joined.map(|_| phone)
    });
    let has_digits = |view: &Value| view["phones"]["pairing"]["digits"].is_string();
    window.until_view("the digits", has_digits).await?;
    window.invoke("confirm_phone", json!({})).await?;
    let joined = tokio::task::spawn_blocking(move || joining.join()).await?;
    let phone = joined.ok().context("the phone's thread broke")??;
    let is_over = |view: &Value| view["phones"]["pairing"].is_null();
    window.until_view("the end of pairing", is_over).await?;
    Ok((host, phone))
}

/// Watches all of them for the same time, and says what each took.
async fn watch(programs: &[(&str, u32)]) -> anyhow::Result<()> {
    let seconds = std::env::var("SECONDS").ok();
    let seconds = seconds.and_then(|text| text.parse().ok());
    let time = Duration::from_secs(seconds.unwrap_or(IDLE_SECONDS));
    let before: Vec<_> = programs.iter().map(|(_, id)| threads(*id)).collect();
    tokio::time::sleep(time).await;
    for ((what, id), before) in programs.iter().zip(before) {
        let mut by_name = BTreeMap::<String, f64>::new();
        for (thread, (name, worked)) in threads(*id) {
            let earlier = before.get(&thread).map_or(0, |(_, worked)| *worked);
            let share = percent(worked.saturating_sub(earlier), time);
            *by_name.entry(name).or_default() += share;
        }
        ensure!(!by_name.is_empty(), "{what} has ended");
        let all: f64 = by_name.values().sum();
        say(&format!("{what:<40} {all:>7.3} %   goal {GOAL}"));
        let mut shares: Vec<_> = by_name.into_iter().collect();
        shares.sort_by(|one, other| other.1.total_cmp(&one.1));
        for (name, share) in shares.into_iter().filter(|(_, share)| *share >= 0.001) {
            say(&format!("    {name:<36} {share:>7.3} %"));
        }
    }
    Ok(())
}
