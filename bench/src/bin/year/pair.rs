//! A sender, a recipient and their relay.

use std::net::{Ipv4Addr, TcpListener};
use std::path::Path;

use anyhow::{Context as _, Result};
use sealpost_bench::group::Build;
use sealpost_testkit::template::copy_folder;
use sealpost_tests::fixtures::device_process::{Device, pair};
use sealpost_tests::fixtures::program::Program;
use sealpost_tests::fixtures::relay_process::{FILES_ON, LIMITS_OFF, RelayProcess};

/// The devices, in the order of every array that has an element for each.
pub(crate) const ROLES: [&str; 2] = ["sender", "recipient"];

/// The cached profiles store their relay's address, so its ports never change.
const RELAY_PORTS: [u16; 3] = [19_700, 19_701, 19_702];

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Version {
    Release,
    Current,
}

impl Version {
    const fn build(self) -> Build<'static> {
        match self {
            Self::Release => Build::Release,
            Self::Current => Build::Current,
        }
    }
}

/// Two devices in one group. Their relay is running.
pub(crate) struct Pair {
    pub(crate) sender: Device,
    pub(crate) recipient: Device,
    pub(crate) relay: RelayProcess,
}

impl Pair {
    /// Creates the devices and their group.
    pub(crate) fn new(version: Version) -> Result<Self> {
        let mut this = Self::without_data(version)?;
        this.relay.resume()?;
        for (device, name) in this.devices().into_iter().zip(ROLES) {
            device.run_well(&["init", "--name", name, "--key-store", "file"])?;
        }
        let address = this.relay.address()?;
        pair(&this.sender, &this.recipient, "Photos", &address)?;
        Ok(this)
    }

    /// Continues with a copy of what [`Self::store`] has put into `folder`.
    pub(crate) fn load(folder: &Path, version: Version) -> Result<Self> {
        let mut this = Self::without_data(version)?;
        for (device, name) in this.devices().into_iter().zip(ROLES) {
            copy_folder(&folder.join(name), &device.data())?;
        }
        copy_folder(&folder.join("relay"), this.relay.folder())?;
        this.relay.resume()?;
        Ok(this)
    }

    /// Copies the profiles and the relay's data into `folder`. No device may be running.
    pub(crate) fn store(mut self, folder: &Path) -> Result<()> {
        self.relay.stop()?;
        for (device, name) in self.devices().into_iter().zip(ROLES) {
            copy_folder(&device.data(), &folder.join(name))?;
        }
        Ok(copy_folder(self.relay.folder(), &folder.join("relay"))?)
    }

    /// Runs the devices' later commands with the command line of `version`.
    pub(crate) fn use_client(&mut self, version: Version) -> Result<()> {
        let program = version.build().path(Program::Client)?;
        for device in [&mut self.sender, &mut self.recipient] {
            device.use_program(&program);
            device.use_default_log();
        }
        Ok(())
    }

    /// Makes the recipient save its files in `folder` automatically.
    pub(crate) fn save_to(&self, folder: &Path) -> Result<()> {
        let arguments = ["group", "save-to", &folder.to_string_lossy()];
        self.recipient.run_well(&arguments).map(drop)
    }

    pub(crate) const fn devices(&self) -> [&Device; 2] {
        [&self.sender, &self.recipient]
    }

    fn without_data(version: Version) -> Result<Self> {
        for port in RELAY_PORTS {
            let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, port));
            listener.with_context(|| format!("port {port} is taken; use scripts/bench-year"))?;
        }
        let mut relay = RelayProcess::stopped(&FILES_ON)?;
        relay.configure(&LIMITS_OFF);
        relay.use_program(&version.build().path(Program::Relay)?);
        relay.use_ports(RELAY_PORTS);
        relay.use_default_log();
        let mut this = Self {
            sender: Device::bare("cli")?,
            recipient: Device::bare("cli")?,
            relay,
        };
        this.use_client(version)?;
        Ok(this)
    }
}
