//! A new relay and a group on it, with the programs' default settings.

use std::io::{Read as _, Write as _};
use std::net::{Ipv4Addr, TcpStream};
use std::path::{Path, PathBuf};

use anyhow::{Context as _, ensure};
use sealpost_tests::fixtures::device_process::{Device, RunningCommand, admit};
use sealpost_tests::fixtures::relay_process::{FILES_ON, RelayProcess};

use crate::{RUN_TIMEOUT, Source, delay, timed};

/// Which programs run, and how they reach their relay.
#[derive(Clone, Copy, Default)]
pub(crate) struct Setup {
    /// Whether the programs are those of release 0.2.
    pub(crate) is_release: bool,
    pub(crate) is_delayed: bool,
}

pub(crate) struct Group {
    pub(crate) relay: RelayProcess,
    pub(crate) sender: Device,
    pub(crate) recipients: Vec<Device>,
}

impl Group {
    pub(crate) fn new(recipients: usize) -> anyhow::Result<Self> {
        Self::with(recipients, Setup::default())
    }

    pub(crate) fn with(recipients: usize, setup: Setup) -> anyhow::Result<Self> {
        let mut relay = RelayProcess::stopped(&FILES_ON)?;
        if setup.is_release {
            relay.use_program(&released("sealpost-relay")?);
        }
        relay.use_default_log();
        relay.resume()?;
        let device = |number| {
            let mut device = Device::bare("cli")?;
            if setup.is_release {
                device.use_program(&released("sealpost")?);
            }
            let name = format!("Device {number}");
            device.run_well(&["init", "--name", &name, "--key-store", "file"])?;
            device.use_default_log();
            anyhow::Ok(device)
        };
        let address = match setup.is_delayed {
            true => delayed_address(&relay)?,
            false => relay.address()?,
        };
        let sender = device(0)?;
        sender.run_well(&["group", "new", "Bench", "--relay", &address])?;
        let recipients: Vec<_> = (1..=recipients).map(device).collect::<Result<_, _>>()?;
        for recipient in &recipients {
            admit(&sender, recipient)?;
        }
        // Takes the admissions out of the inboxes.
        for device in recipients.iter().chain([&sender]) {
            device.run_well(&["files"])?;
        }
        Ok(Self {
            relay,
            sender,
            recipients,
        })
    }

    /// Sends `source` to all recipients, which save it in `targets`. Returns the seconds.
    pub(crate) fn transfer(&self, source: &Source, targets: &[&Path]) -> anyhow::Result<f64> {
        timed(|| {
            let mut commands = vec![self.send(source)?];
            for (recipient, target) in self.recipients.iter().zip(targets) {
                let target = target.to_string_lossy();
                commands.push(recipient.start(&["tail", "--save-to", &target, "--count", "1"])?);
            }
            commands.iter_mut().try_for_each(finish)
        })
    }

    pub(crate) fn send(&self, source: &Source) -> anyhow::Result<RunningCommand> {
        self.sender
            .start(&["send", "--file", &source.path.to_string_lossy()])
    }

    /// The bytes of chunks that the relay has received.
    pub(crate) fn uploaded_bytes(&self) -> anyhow::Result<u64> {
        let health = (Ipv4Addr::LOCALHOST, self.relay.ports()[2]);
        let mut stream = TcpStream::connect(health)?;
        stream.write_all(b"GET /metrics HTTP/1.1\r\nHost: relay\r\nConnection: close\r\n\r\n")?;
        let mut page = String::new();
        stream.read_to_string(&mut page)?;
        let name = "sealpost_relay_file_received_bytes_total ";
        let value = page.lines().find_map(|line| line.strip_prefix(name));
        Ok(value.context("the relay doesn't count chunks")?.parse()?)
    }
}

/// A program of release 0.2, which `scripts/bench` puts beside this one.
fn released(program: &str) -> anyhow::Result<PathBuf> {
    let path = std::env::current_exe()?.with_file_name(format!("{program}-0.2"));
    ensure!(
        path.exists(),
        "{program}-0.2 is missing; run `make bench NAME=files`"
    );
    Ok(path)
}

/// Puts the delaying proxy in front of a relay, and returns the address that leads through it.
fn delayed_address(relay: &RelayProcess) -> anyhow::Result<String> {
    let [receive, push, _] = relay.ports();
    let mut command = relay.command(&["address", "--host", delay::HOST]);
    for (flag, port) in [("--receive-port", receive), ("--push-port", push)] {
        delay::start(Ipv4Addr::LOCALHOST, port, delay::ROUND_TRIP)?;
        command.arg(flag).arg(port.to_string());
    }
    let output = command.output()?;
    ensure!(output.status.success(), "the relay printed no address");
    Ok(String::from_utf8(output.stdout)?.trim().to_owned())
}

pub(crate) fn finish(command: &mut RunningCommand) -> anyhow::Result<()> {
    while command.next(RUN_TIMEOUT)?.is_some() {}
    ensure!(command.wait()?.success(), "{:?}", command.error()?);
    Ok(())
}
