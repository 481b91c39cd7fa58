//! What a soak runs against, and how that is killed.

use std::time::Duration;

use anyhow::{Context as _, ensure};
use rand_chacha::ChaCha20Rng;
use rand_core::RngCore as _;
use sealpost_protocol::address::RelayAddress;

use crate::cluster::Cluster;
use crate::relay_process::RelayProcess;

/// Relays that are killed and come back.
pub(super) trait Target {
    /// Whether a push may be refused as unavailable.
    const MAY_REFUSE: bool;

    fn address(&self) -> anyhow::Result<RelayAddress>;

    /// Kills something and returns what. `is_late` from the middle of the soak on.
    fn strike(&mut self, rng: &mut ChaCha20Rng, is_late: bool) -> anyhow::Result<String>;

    fn finish(self) -> anyhow::Result<()>;
}

fn kill_and_resume(relay: &mut RelayProcess, rng: &mut ChaCha20Rng) -> anyhow::Result<()> {
    relay.kill();
    std::thread::sleep(Duration::from_millis(u64::from(rng.next_u32() % 200)));
    relay.resume()
}

impl Target for RelayProcess {
    const MAY_REFUSE: bool = false;

    fn address(&self) -> anyhow::Result<RelayAddress> {
        RelayAddress::parse(&self.address()?).context("the relay's address")
    }

    fn strike(&mut self, rng: &mut ChaCha20Rng, _is_late: bool) -> anyhow::Result<String> {
        kill_and_resume(self, rng).map(|()| "the relay".to_owned())
    }

    fn finish(mut self) -> anyhow::Result<()> {
        self.stop()
    }
}

/// A cluster whose primary is killed once.
pub(super) struct FailingCluster {
    pub(super) cluster: Cluster,
    pub(super) has_failed_over: bool,
}

impl Target for FailingCluster {
    const MAY_REFUSE: bool = true;

    fn address(&self) -> anyhow::Result<RelayAddress> {
        Ok(self.cluster.address.clone())
    }

    fn strike(&mut self, rng: &mut ChaCha20Rng, is_late: bool) -> anyhow::Result<String> {
        if is_late && !std::mem::replace(&mut self.has_failed_over, true) {
            self.cluster.fail_over()?;
            return Ok("the primary, whose standby is promoted".to_owned());
        }
        let index = rng.next_u32() as usize % self.cluster.relays.len();
        kill_and_resume(&mut self.cluster.relays[index], rng)?;
        Ok(format!("relay {}", index + 1))
    }

    fn finish(mut self) -> anyhow::Result<()> {
        ensure!(
            self.has_failed_over,
            "the soak was too short to kill the primary"
        );
        self.cluster
            .relays
            .iter_mut()
            .try_for_each(RelayProcess::stop)
    }
}
