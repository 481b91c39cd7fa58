//! A new relay and a group on it, with the programs' default settings.

use std::io::{Read as _, Write as _};
use std::net::{Ipv4Addr, TcpStream};
use std::path::Path;

use anyhow::{Context as _, ensure};
use sealpost_tests::fixtures::device_process::{Device, RunningCommand, admit};
use sealpost_tests::fixtures::relay_process::{FILES_ON, RelayProcess};

use crate::{RUN_TIMEOUT, Source, timed};

pub(crate) struct Group {
    pub(crate) relay: RelayProcess,
    pub(crate) sender: Device,
    pub(crate) recipients: Vec<Device>,
}

impl Group {
    pub(crate) fn new(recipients: usize) -> anyhow::Result<Self> {
        let mut relay = RelayProcess::stopped(&FILES_ON)?;
        relay.use_default_log();
        relay.resume()?;
        let device = |number| {
            let mut device = Device::new("cli", &format!("Device {number}"))?;
            device.use_default_log();
            anyhow::Ok(device)
        };
        let sender = device(0)?;
        sender.run_well(&["group", "new", "Bench", "--relay", &relay.address()?])?;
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

pub(crate) fn finish(command: &mut RunningCommand) -> anyhow::Result<()> {
    while command.next(RUN_TIMEOUT)?.is_some() {}
    ensure!(command.wait()?.success(), "{:?}", command.error()?);
    Ok(())
}
