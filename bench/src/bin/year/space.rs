//! The space that saved photos still take in the profiles after 400 days.
//!
//! A year of full-size photos would need 60 GB, so this moves 50. The ratio is a little higher for
//! that, because the size of an empty profile counts.

use std::fs;
use std::path::Path;
use std::time::Duration;

use anyhow::{Result, ensure};
use sealpost_tests::fixtures::file_tree::digest;
use sealpost_tests::fixtures::stepped_clock::DAY;

use crate::Trial;
use crate::content::{FULL_WIDTH, write_photos};
use crate::daemon::{Daemons, position};
use crate::pair::{Pair, Version};
use crate::table::{Goal, Sample};
use crate::usage::wait_until_quiet;

const AGE_MINUTES: i32 = 400 * DAY;
const GOAL: Goal = Goal::AtMost(0.1);

/// A daemon first looks for copies that can go this long after its start. This is `START_DELAY` of
/// `client/src/groups/copies.rs`; the benchmark knows the client only as a program.
const FIRST_PASS_DELAY: Duration = Duration::from_secs(2 * 60);

pub(crate) fn measure(trial: &Trial<'_>) -> Result<Vec<Sample>> {
    // A temporary folder counts as lasting storage if it holds the profiles too, as this one does.
    let (mut pair, folder) = (Pair::new(trial.version)?, tempfile::tempdir()?);
    let [sources, saved] = ["photos", "saved"].map(|name| folder.path().join(name));
    let photos = write_photos(&sources, 0..(trial.photos / 100).max(3), FULL_WIDTH)?;
    let photo_bytes = total_bytes(&sources)?;
    let originals = digest(&sources)?;
    pair.save_to(&saved)?;
    if trial.version == Version::Current {
        for device in pair.devices() {
            device.run_well(&["storage", "--keep-once", "on"])?;
        }
    }
    let daemons = Daemons::start(&pair)?;
    daemons.move_photos(&photos, &saved)?;
    wait_until_quiet(daemons.ids())?;
    daemons.stop()?;

    pair.relay.stop()?;
    pair.relay.step_clock(AGE_MINUTES)?;
    pair.relay.resume()?;
    pair.sender.step_clock(AGE_MINUTES)?;
    pair.recipient.step_clock(AGE_MINUTES)?;
    let daemons = Daemons::start(&pair)?;
    std::thread::sleep(FIRST_PASS_DELAY);
    wait_until_quiet(daemons.ids())?;
    let ratios = [
        total_bytes(&pair.sender.data())? / photo_bytes,
        total_bytes(&pair.recipient.data())? / photo_bytes,
    ];

    let are_intact = digest(&sources)? == originals && digest(&saved)? == originals;
    ensure!(are_intact, "the originals or the saved photos have changed");
    check_readable(&pair, &daemons, originals)?;
    Ok(Sample::each("after 400 days: profile / photos", GOAL, ratios).into())
}

/// Checks that both devices can still save every photo.
fn check_readable(pair: &Pair, daemons: &Daemons, originals: [u8; 32]) -> Result<()> {
    for (device, daemon) in pair.devices().into_iter().zip(daemons.both()) {
        let (messages, folder) = (daemon.api.messages()?, tempfile::tempdir()?);
        let to = folder.path().to_string_lossy();
        for message in &messages {
            device.run_well(&["save", &position(message)?.to_string(), "--to", &to])?;
        }
        ensure!(digest(folder.path())? == originals, "a photo is damaged");
    }
    Ok(())
}

fn total_bytes(folder: &Path) -> Result<f64> {
    Ok(file_sizes(folder)?.into_iter().sum::<u64>() as f64)
}

/// The sizes of all regular files below a folder.
pub(crate) fn file_sizes(folder: &Path) -> Result<Vec<u64>> {
    let mut sizes = Vec::new();
    for entry in fs::read_dir(folder)? {
        let entry = entry?;
        let metadata = entry.metadata()?;
        if metadata.is_dir() {
            sizes.extend(file_sizes(&entry.path())?);
        } else if metadata.is_file() {
            sizes.push(metadata.len());
        }
    }
    Ok(sizes)
}
