//! Follows the manual's first example on two computers that have no profile yet.

use anyhow::{Context as _, bail, ensure};
use sealpost_tests::fixtures::device_process::{Device, RunningCommand};
use sealpost_tests::fixtures::file_tree::{digest, write_random};
use sealpost_tests::fixtures::home_network::{HOSTS, HomeNetwork};

use super::page::Page;

const COMMANDS_MAX: usize = 4;

#[test]
fn first_steps_deliver_a_file_without_an_address() -> anyhow::Result<()> {
    let name = "documents::first_steps::first_steps_deliver_a_file_without_an_address";
    let Some(network) = HomeNetwork::enter(name)? else {
        return Ok(());
    };
    network.wait_for_addresses()?;
    let computers = HOSTS.map(|host| {
        let mut device = Device::bare("cli").unwrap();
        device.move_to(host);
        device
    });
    let [source, saved] = computers
        .each_ref()
        .map(|one| one.folder().join("photo.jpg"));
    write_random(&source, 300_000)?;
    let (mut counts, mut _daemon, mut inviting) = ([0, 0], None, None);
    for (computer, line) in steps() {
        counts[computer] += 1;
        let device = &computers[computer];
        // This process runs only this test, and the commands use relative paths.
        std::env::set_current_dir(device.folder())?;
        match Vec::from_iter(line.split(' ').skip(1))[..] {
            ["daemon"] => _daemon = Some(device.start_daemon()?),
            ["pair", "--code"] => inviting = Some(device.start(&["pair", "--code"])?),
            ["join", "CODE"] => join(device, &mut inviting.take().context("no invitation")?)?,
            ref words if line.contains("--relay") => bail!("{words:?} needs an address"),
            ref words => drop(device.run_well(words)?),
        }
    }
    ensure!(
        counts.iter().all(|count| *count <= COMMANDS_MAX),
        "{counts:?}"
    );
    ensure!(digest(&saved)? == digest(&source)?);
    Ok(())
}

/// The commands with the index of their computer. The blocks alternate between the two.
fn steps() -> Vec<(usize, String)> {
    let mut blocks = Page::read("docs/cli.md").shell_blocks;
    blocks.retain(|(heading, _)| heading == "first-steps");
    let mut steps = Vec::new();
    for (index, (_, block)) in blocks.iter().enumerate() {
        steps.extend(block.lines().map(|line| (index % 2, line.to_owned())));
    }
    steps
}

fn join(device: &Device, inviting: &mut RunningCommand) -> anyhow::Result<()> {
    let code = inviting.wait_for("wormhole_code")?;
    let mut joining = device.start(&["join", code["code"].as_str().context("no code")?])?;
    for (question, answer) in [("code_relay", "1"), ("relay", "yes"), ("words", "same")] {
        ensure!(joining.wait_for("question")?["question"] == question);
        joining.type_line(answer)?;
    }
    inviting.wait_for("question")?;
    inviting.type_line("yes")?;
    ensure!(inviting.wait()?.success() && joining.wait()?.success());
    Ok(())
}
