//! Short codes between two computers in one network, with no address typed and no server.

use std::io::{ErrorKind, Read as _, Write as _};
use std::net::TcpStream;
use std::path::PathBuf;
use std::process::Command;
use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use sealpost_protocol::limit::WEB_PORT;
use sealpost_tests::fixtures::device_process::{Device, RunningCommand};
use sealpost_tests::fixtures::file_tree::{digest, names_in, write_random};
use sealpost_tests::fixtures::home_network::{HOSTS, HomeNetwork, HomeRelay, RELAY_ADDRESS};
use sealpost_tests::fixtures::local_network::{ip, shell};
use sealpost_tests::fixtures::process::{OwnedProcess, wait_until};
use sealpost_tests::fixtures::program::Program;
use serde_json::{Value, json};

const ANNA_ADDRESS: &str = "192.168.77.30";

/// Two computers whose firewalls leave only Anna's web port open.
struct Computers {
    network: HomeNetwork,
    anna: Device,
    ben: Device,
    source: PathBuf,
}

impl Computers {
    fn enter(test: &str) -> Result<Option<Self>> {
        let Some(network) = HomeNetwork::enter(&format!("nearby_codes::{test}"))? else {
            return Ok(None);
        };
        let [mut anna, mut ben] = [Device::bare("cli")?, Device::bare("cli")?];
        anna.move_to(HOSTS[0]);
        ben.move_to(HOSTS[1]);
        network.allow_only(HOSTS[0], &[WEB_PORT])?;
        network.allow_only(HOSTS[1], &[1])?;
        network.wait_for_addresses()?;
        let source = anna.folder().join("report.pdf");
        write_random(&source, 3_000_000)?;
        Ok(Some(Self {
            network,
            anna,
            ben,
            source,
        }))
    }

    /// Returns the sender, and the object with its code.
    fn offer(&self) -> Result<(RunningCommand, Value)> {
        let file = self.source.to_string_lossy();
        let mut sender = self.anna.start(&["wormhole", "send", "--file", &file])?;
        let code = sender.wait_for("wormhole_code")?;
        Ok((sender, code))
    }

    fn receive(&self, code: &Value, options: &[&str]) -> Result<RunningCommand> {
        let code = code["code"].as_str().context("no code")?;
        let to = self.ben.folder().to_string_lossy();
        let receive = ["wormhole", "receive", code, "--accept", "--to", &to];
        self.ben.start(&[&receive, options].concat())
    }

    fn expect_file(&self, mut sender: RunningCommand, mut recipient: RunningCommand) -> Result<()> {
        let saved = recipient.wait_for("wormhole_saved")?;
        let saved = PathBuf::from(saved["path"].as_str().context("no path")?);
        ensure!(digest(&saved)? == digest(&self.source)?);
        ensure!(recipient.wait()?.success() && sender.wait()?.success());
        Ok(())
    }
}

#[test]
fn file_passes_two_firewalls_and_the_relay_leaves_nothing() -> Result<()> {
    let name = "file_passes_two_firewalls_and_the_relay_leaves_nothing";
    let Some(mut computers) = Computers::enter(name)? else {
        return Ok(());
    };
    let temporary = tempfile::tempdir()?;
    (computers.anna).set_variable("TMPDIR", &temporary.path().to_string_lossy());
    let (sender, code) = computers.offer()?;
    ensure!(code["relay"] == ANNA_ADDRESS, "{code}");
    ensure!(names_in(temporary.path())?.len() == 1);
    let listed = computers.ben.run(&["relays"])?;
    ensure!(listed.said.is_empty(), "it is offered for groups");
    let mut recipient = computers.receive(&code, &[])?;
    ensure!(recipient.wait_for("wormhole_connected")?["direct"] == false);
    computers.expect_file(sender, recipient)?;
    ensure!(names_in(temporary.path())?.is_empty());
    Ok(())
}

#[test]
#[ignore = "slow"]
fn running_daemon_lends_its_port_and_the_recipient_chooses_among_relays() -> Result<()> {
    let name = "running_daemon_lends_its_port_and_the_recipient_chooses_among_relays";
    let Some(computers) = Computers::enter(name)? else {
        return Ok(());
    };
    let _server = HomeRelay::start_with(&[("TRUESEAL_RELAY_LISTEN_WEB", "0.0.0.0:7703")])?;
    computers.anna.run_well(&["group", "new", "Home"])?;
    let _daemon = computers.anna.start_daemon()?;
    let lists_both = || (computers.ben.run_well(&["relays"]).ok()?.len() == 2).then_some(());
    wait_until("both announcements", lists_both)?;
    // No relay has a sender for this code, so the first one that answers is never taken.
    let unknown = json!({ "code": "77-guitarist-revenge" });
    let question = computers.receive(&unknown, &[])?.wait_for("question")?;
    let own = format!("http://{ANNA_ADDRESS}:{WEB_PORT}");
    let server = format!("http://{RELAY_ADDRESS}:{WEB_PORT}");
    let mut answers: Vec<String> = serde_json::from_value(question["answers"].clone())?;
    answers.sort();
    ensure!(answers == [server, own.clone()], "{question}");
    let (sender, code) = computers.offer()?;
    ensure!(code["relay"] == ANNA_ADDRESS, "{code}");
    let mut recipient = computers.receive(&code, &[])?;
    recipient.type_line(&own)?;
    computers.expect_file(sender, recipient)
}

#[test]
#[ignore = "slow"]
fn second_sender_outlives_the_first_and_works_without_multicast() -> Result<()> {
    let name = "second_sender_outlives_the_first_and_works_without_multicast";
    let Some(computers) = Computers::enter(name)? else {
        return Ok(());
    };
    computers.network.block_multicast()?;
    shell(&format!("ip netns exec {} nft flush ruleset", HOSTS[0]))?;
    let (mut first, _) = computers.offer()?;
    let (sender, code) = computers.offer()?;
    first.terminate()?;
    let relay = code["relay"].as_str().context("no relay")?;
    let recipient = computers.receive(&code, &["--relay", relay])?;
    computers.expect_file(sender, recipient)
}

#[test]
#[ignore = "slow"]
fn relay_whose_first_answer_over_ipv4_is_lost_is_still_found() -> Result<()> {
    let name = "relay_whose_first_answer_over_ipv4_is_lost_is_still_found";
    let Some(computers) = Computers::enter(name)? else {
        return Ok(());
    };
    let (sender, code) = computers.offer()?;
    // This drops the IPv4 answers that name the service type: announcements, and answers to a search.
    let is_for_type = "ip protocol udp udp sport 5353 @th,160,80 0x095f747275657365616c";
    let chain = "chain input { type filter hook input priority 0;";
    let rules = format!("table inet lossy {{ {chain} {is_for_type} drop; }}; }}");
    shell(&format!("ip netns exec {} nft '{rules}'", HOSTS[1]))?;
    computers.expect_file(sender, computers.receive(&code, &[])?)
}

#[test]
fn code_port_pairs_no_two_strangers() -> Result<()> {
    let Some(computers) = Computers::enter("code_port_pairs_no_two_strangers")? else {
        return Ok(());
    };
    let _sender = computers.offer()?;
    let request = |side: u8| format!("please relay {:064} for side {side:016}", 7);
    let mut strangers = Vec::new();
    for side in [1, 2] {
        let mut stream = TcpStream::connect((ANNA_ADDRESS, WEB_PORT))?;
        stream.write_all(format!("{}\n", request(side)).as_bytes())?;
        stream.set_read_timeout(Some(Duration::from_secs(1)))?;
        strangers.push(stream);
    }
    let waited = strangers[1].read(&mut [0; 3]).map_err(|error| error.kind());
    ensure!(waited == Err(ErrorKind::WouldBlock), "{waited:?}");
    // The first one is still waiting, and a program on Anna's computer gets it.
    let client = format!(
        "exec 3<>/dev/tcp/{ANNA_ADDRESS}/{WEB_PORT}; printf '%s' '{}\n' >&3; head -n 1 <&3",
        request(2)
    );
    let mut local = Command::new("ip");
    local.args(["netns", "exec", HOSTS[0], "bash", "-c", &client]);
    let _local = OwnedProcess::start("bash", &mut local)?;
    let mut answer = [0; 3];
    strangers[0].set_read_timeout(Some(sealpost_testkit::wait::TIMEOUT))?;
    strangers[0].read_exact(&mut answer)?;
    ensure!(answer == *b"ok\n");
    Ok(())
}

#[test]
fn proxy_keeps_both_sides_off_the_local_network() -> Result<()> {
    let name = "proxy_keeps_both_sides_off_the_local_network";
    let Some(mut computers) = Computers::enter(name)? else {
        return Ok(());
    };
    (computers.ben).set_variable("all_proxy", "socks5://127.0.0.1:9");
    for command in [["send", "hello"], ["receive", "7-guitarist-revenge"]] {
        let outcome = computers.ben.run(&[&["wormhole"][..], &command].concat())?;
        assert_eq!(outcome.status.code(), Some(2));
        let error = outcome.error.context("no error")?;
        ensure!(
            error["why"].to_string().contains("A proxy is set"),
            "{error}"
        );
    }
    Ok(())
}

#[test]
#[ignore = "slow"]
fn other_side_is_never_told_a_loopback_address() -> Result<()> {
    let Some(computers) = Computers::enter("other_side_is_never_told_a_loopback_address")? else {
        return Ok(());
    };
    let _relay = computers.offer()?;
    let instructions = |options: &[&str]| -> Result<String> {
        let mut send = Command::new("ip");
        send.args(["netns", "exec", HOSTS[0]])
            .arg(Program::Client.built()?)
            .args(["wormhole", "send", "hello", "--wait", "3"])
            .args(options)
            .env("SEALPOST_DATA_DIR", computers.anna.data());
        Ok(String::from_utf8(send.output()?.stderr)?)
    };
    let text = instructions(&["--relay", "localhost"])?;
    ensure!(
        text.contains(&format!("--relay {ANNA_ADDRESS}\n")),
        "{text}"
    );
    ensure!(!text.contains("localhost"), "{text}");
    ip(&["-n", HOSTS[0], "link", "set", "lan0", "down"])?;
    let text = instructions(&["--relay", "127.0.0.1"])?;
    ensure!(text.contains("--relay ADDRESS\n"), "{text}");
    let text = instructions(&[])?;
    ensure!(text.contains("has no network address"), "{text}");
    Ok(())
}
