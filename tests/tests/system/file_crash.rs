//! Sender, relay and recipient are killed with SIGKILL at random points of file transfers.
//!
//! A proxy in front of the relay counts the bytes on the wire. Most transfers suffer one kill, so
//! that its cost is known exactly; some suffer several, which also strike during recovery.
//! `SEALPOST_SEED` chooses other kill points.

use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use anyhow::{Context as _, ensure};
use rand_chacha::ChaCha8Rng;
use rand_core::{Rng as _, SeedableRng as _};
use sealpost_protocol::address::RelayAddress;
use sealpost_protocol::transfer::{TransferAccess, TransferSeed};
use sealpost_testkit::tier::{by_tier, number_from};
use sealpost_testkit::wait::TIMEOUT;
use sealpost_tests::fixtures::counting_proxy::CountingProxy;
use sealpost_tests::fixtures::device_process::{Device, RunningCommand, pair};
use sealpost_tests::fixtures::file_tree::{digest, names_in, write_random};
use sealpost_tests::fixtures::process::wait_until;
use sealpost_tests::fixtures::relay_process::{FILES_ON, RelayProcess};
use sealpost_tests::fixtures::terminal::say;
use tempfile::TempDir;

const MIB: u64 = 1 << 20;

/// What one kill may cost, in each direction.
const REPEATED_BYTES_MAX: u64 = 16 * MIB;

/// Covers handshakes, requests and the offer.
const OVERHEAD_BYTES_MAX: u64 = MIB / 4;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Victim {
    Sender,
    Relay,
    Recipient,
}

const VICTIMS: [Victim; 3] = [Victim::Sender, Victim::Relay, Victim::Recipient];

#[test]
#[ignore = "slow"]
fn without_a_kill_every_chunk_travels_once() -> anyhow::Result<()> {
    let mut scene = Scene::new()?;
    (0..by_tier(3, 24)).try_for_each(|_| scene.transfer(&[]).map(drop))
}

#[test]
fn each_kill_costs_at_most_16_mib_and_the_files_arrive() -> anyhow::Result<()> {
    let mut scene = Scene::new()?;
    let (mut kills, mut worst) = (0, [[0; 2]; 3]);
    while kills < by_tier(3, 100) {
        let (struck, repeated) = scene.transfer(&[VICTIMS[kills % 3]])?;
        for (worst, repeated) in worst[kills % 3].iter_mut().zip(repeated) {
            *worst = repeated.max(*worst);
        }
        kills += struck;
    }
    for (victim, bytes) in VICTIMS.iter().zip(worst) {
        let [up, down] = bytes.map(|bytes| bytes as f64 / MIB as f64);
        say(&format!(
            "{victim:?}: at most {up:.1} MiB up and {down:.1} MiB down again"
        ));
    }
    Ok(())
}

#[test]
#[ignore = "slow"]
fn files_arrive_through_repeated_kills() -> anyhow::Result<()> {
    let mut scene = Scene::new()?;
    let mut kills = 0;
    while kills < by_tier(3, 30) {
        let mut any = || VICTIMS[scene.rng.next_u32() as usize % 3];
        let victims: Vec<_> = (0..by_tier(4, 8)).map(|_| any()).collect();
        kills += scene.transfer(&victims)?.0;
    }
    Ok(())
}

struct Scene {
    receiving: RunningCommand,
    sender: Device,
    recipient: Device,
    relay: RelayProcess,
    proxy: CountingProxy,
    inbox: TempDir,
    rng: ChaCha8Rng,
    transfers: u64,
}

impl Scene {
    fn new() -> anyhow::Result<Self> {
        let relay = RelayProcess::start_with(&FILES_ON)?;
        let [receive, push, _] = relay.ports();
        let proxy = CountingProxy::start(push)?;
        let key = *RelayAddress::parse(&relay.address()?)?.public_key();
        let address = RelayAddress::new(key, "127.0.0.1", receive, proxy.port())?;
        let (sender, recipient) = (Device::new("cli", "Anna")?, Device::new("cli", "Ben")?);
        pair(&sender, &recipient, "Home", &address.to_text())?;
        let inbox = tempfile::tempdir()?;
        Ok(Self {
            receiving: receive_into(&recipient, inbox.path())?,
            sender,
            recipient,
            relay,
            proxy,
            inbox,
            rng: ChaCha8Rng::seed_from_u64(number_from("SEALPOST_SEED").unwrap_or(1)),
            transfers: 0,
        })
    }

    /// Returns how many kills came before the files had arrived, and the bytes that were sent
    /// again to and from the relay.
    fn transfer(&mut self, victims: &[Victim]) -> anyhow::Result<(usize, [u64; 2])> {
        let folder = tempfile::tempdir()?;
        let (source, sealed_bytes) = self.write_source(folder.path())?;
        let name = source.file_name().context("no name")?.to_string_lossy();
        let target = self.inbox.path().join(&*name);
        let before = self.proxy.bytes();
        let send = ["send", "--file", &source.to_string_lossy(), "--wait", "600"];
        let mut sending = self.sender.start(&send)?;
        // Above the overhead, so that the transfer has begun.
        let mut point = || MIB / 4 + self.rng.next_u64() % (sealed_bytes - MIB / 4);
        let mut points: Vec<u64> = victims.iter().map(|_| point()).collect();
        points.sort_unstable();
        let mut struck = 0;
        for (victim, point) in victims.iter().zip(points) {
            let direction = usize::from(*victim == Victim::Recipient);
            self.wait_for_bytes(direction, before[direction] + point)?;
            match victim {
                Victim::Sender => sending.kill(),
                Victim::Relay => self.relay.kill(),
                Victim::Recipient => self.receiving.kill(),
            }
            struck += usize::from(!target.exists());
            match victim {
                Victim::Sender => sending = self.sender.start(&["tail"])?,
                Victim::Relay => self.relay.resume()?,
                Victim::Recipient => {
                    self.receiving = receive_into(&self.recipient, self.inbox.path())?;
                }
            }
        }
        let expected = digest(&source)?;
        wait_until(&format!("{name} after {victims:?}"), || {
            target.exists().then_some(())
        })?;
        ensure!(
            digest(&target)? == expected,
            "{name} differs after {victims:?}"
        );
        wait_until("an inbox without duplicates or partial files", || {
            (names_in(self.inbox.path()).ok()? == [&*name]).then_some(())
        })?;
        self.finish_sending(sending, victims)?;
        std::fs::rename(&target, folder.path().join("received"))?;

        let mut repeated = self.proxy.bytes();
        for (bytes, before) in repeated.iter_mut().zip(before) {
            *bytes = (*bytes - before)
                .checked_sub(sealed_bytes)
                .context("bytes bypass the proxy")?;
            let allowed = OVERHEAD_BYTES_MAX.max(REPEATED_BYTES_MAX * victims.len() as u64);
            ensure!(
                *bytes <= allowed,
                "{victims:?} cost {bytes} bytes of {name}"
            );
        }
        Ok((struck, repeated))
    }

    fn finish_sending(
        &self,
        mut sending: RunningCommand,
        victims: &[Victim],
    ) -> anyhow::Result<()> {
        if !victims.contains(&Victim::Sender) {
            ensure!(sending.wait()?.success(), "{:?}", sending.error()?);
        }
        wait_until("the sender's end", || {
            let transfers = self.sender.run_well(&["files"]).ok()?;
            (transfers.last()?["state"] == "done").then_some(())
        })?;
        sending.terminate().map(drop)
    }

    /// Writes a large file, a folder, or a file that is small enough to be downloaded at once.
    /// Returns its path and its size on the wire.
    fn write_source(&mut self, folder: &Path) -> anyhow::Result<(PathBuf, u64)> {
        self.transfers += 1;
        let path = folder.join(format!("transfer-{}", self.transfers));
        // Far enough from a step of the padding that the listing's size doesn't matter.
        let bytes = [48 * MIB, 24 * MIB][usize::from(self.transfers % 4 == 1)] + 4_096;
        if self.transfers % 4 == 2 {
            for number in 0..64 {
                write_random(&path.join(format!("{}/{number}", number % 5)), bytes / 64)?;
            }
        } else {
            write_random(&path, bytes)?;
        }
        let access = TransferAccess::new(&TransferSeed::from_bytes([1; 32]), 1, bytes);
        Ok((path, access.context("too large")?.layout().sealed_bytes()))
    }

    /// Polls more often than [`wait_until`], between whose polls many chunks pass.
    fn wait_for_bytes(&self, direction: usize, bytes: u64) -> anyhow::Result<()> {
        let deadline = Instant::now() + TIMEOUT;
        while self.proxy.bytes()[direction] < bytes {
            ensure!(
                Instant::now() < deadline,
                "transfer {} is stuck",
                self.transfers
            );
            std::thread::sleep(Duration::from_micros(500));
        }
        Ok(())
    }
}

fn receive_into(recipient: &Device, folder: &Path) -> anyhow::Result<RunningCommand> {
    recipient.start(&["tail", "--save-to", &folder.to_string_lossy()])
}
