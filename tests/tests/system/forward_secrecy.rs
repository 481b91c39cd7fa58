//! Prekeys with the real programs, on a relay that records every blob.

mod erasure;
mod recovery;
mod traffic;

use anyhow::{Result, ensure};
use sealpost_protocol::wrapper::PrekeySecret;
use sealpost_tests::fixtures::device_process::{Device, RunningCommand, pair};
use sealpost_tests::fixtures::relay_process::RelayProcess;
use sealpost_tests::fixtures::relay_store::RelayStore;
use sealpost_tests::fixtures::stolen_profile::{StolenProfile, find_prekey_secrets};

/// The age in minutes at which a prekey that has opened a message is due for replacement.
const ROTATION_MINUTES: i32 = 61;

/// How often each device must run a command until both have rotated, confirmed and erased.
const ROTATION_ROUNDS: usize = 4;

/// Two devices and their relay.
struct Scene {
    devices: [Device; 2],
    store: RelayStore,
    relay: RelayProcess,
}

impl Scene {
    fn unpaired(relay_settings: &[(&'static str, &'static str)]) -> Result<Self> {
        let relay = RelayProcess::start_with(relay_settings)?;
        Ok(Self {
            devices: [Device::new("cli", "Anna")?, Device::new("cli", "Ben")?],
            store: RelayStore::recording(&relay)?,
            relay,
        })
    }

    fn paired(relay_settings: &[(&'static str, &'static str)]) -> Result<Self> {
        let scene = Self::unpaired(relay_settings)?;
        let [anna, ben] = &scene.devices;
        pair(anna, ben, "Home", &scene.relay.address()?)?;
        Ok(scene)
    }

    /// Dropping the daemons kills them, which leaves their WALs in place.
    fn start_daemons(&self) -> Result<Vec<RunningCommand>> {
        self.devices.iter().map(Device::start_daemon).collect()
    }

    /// Sets the clocks of later programs this far ahead of the real time.
    fn step_clocks(&mut self, minutes: i32) -> Result<()> {
        self.devices
            .iter_mut()
            .try_for_each(|device| device.step_clock(minutes))
    }

    /// Lets each device in turn read its inbox and send `text`.
    fn both_send(&self, text: &str) -> Result<()> {
        self.devices
            .iter()
            .try_for_each(|device| send(device, text).map(drop))
    }

    /// Replaces and erases the used prekeys, with nothing but commands that exit at once.
    fn rotate_by_commands(&mut self) -> Result<()> {
        self.step_clocks(ROTATION_MINUTES)?;
        (0..ROTATION_ROUNDS).try_for_each(|_| self.both_send("an hour later"))
    }

    fn steal(&self) -> Result<[StolenProfile; 2]> {
        let [anna, ben] = &self.devices;
        Ok([StolenProfile::of(anna)?, StolenProfile::of(ben)?])
    }

    /// Returns the secrets in a profile that open a recorded wrapper. There must be one.
    fn secrets(&self, profile: &StolenProfile) -> Result<Vec<PrekeySecret>> {
        let secrets = find_prekey_secrets(&profile.bytes()?, &self.store.recorded()?);
        ensure!(!secrets.is_empty(), "the profile opens no wrapper");
        Ok(secrets)
    }

    fn assert_all_wrapped(&self) -> Result<()> {
        for profile in self.steal()? {
            let bare = profile.bare_contents(&self.store.recorded()?);
            ensure!(bare.is_empty(), "not wrapped: {bare:?}");
        }
        Ok(())
    }

    fn assert_no_issues(&self) -> Result<()> {
        for device in &self.devices {
            let issues = device.run_well(&["issues"])?;
            ensure!(issues.is_empty(), "{issues:?}");
        }
        Ok(())
    }
}

/// Waits until the relay has the text, and returns its Message ID.
fn send(device: &Device, text: &str) -> Result<String> {
    let said = device.run_well(&["send", text, "--wait", "50"])?;
    Ok(serde_json::from_value(said[0]["message_id"].clone())?)
}

fn contains(bytes: &[u8], needle: &[u8]) -> bool {
    bytes.windows(needle.len()).any(|window| window == needle)
}

fn contains_any(bytes: &[u8], secrets: &[PrekeySecret]) -> bool {
    secrets
        .iter()
        .any(|secret| contains(bytes, secret.to_bytes().as_slice()))
}
