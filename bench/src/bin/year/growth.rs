//! Costs that could grow with something other than the stored history: the number of groups, and
//! the photos that have passed through a running daemon.

use anyhow::{Result, ensure};

use crate::Trial;
use crate::content::{SMALL_WIDTH, write_photos};
use crate::daemon::Daemons;
use crate::history::COMMANDS_PER_ROUND;
use crate::pair::{Pair, Version};
use crate::table::{Goal, Sample};
use crate::usage::{command_cpu_ms, wait_until_quiet};

/// The full size has 50 groups, and the tenth 5.
const PHOTOS_PER_GROUP: u32 = 100;

/// The daemons get this many photos at a time.
const BATCH_PHOTOS: usize = 50;

/// Runs `send --group NAME` for the newest of the groups that the baseline has created.
pub(crate) fn send_among_groups(trial: &Trial<'_>) -> Result<Vec<Sample>> {
    let mut pair = trial.cache.pair(0, Version::Release)?;
    let (groups, relay) = (
        (trial.photos / PHOTOS_PER_GROUP).max(2),
        pair.relay.address()?,
    );
    for number in 2..=groups {
        let arguments = ["group", "new", &format!("Team {number}"), "--relay", &relay];
        pair.sender.run_well(&arguments)?;
    }
    pair.use_client(trial.version)?;
    Daemons::start_quiet(&pair)?.stop()?;

    let (name, mut samples) = (format!("Team {groups}"), Vec::new());
    for _ in 0..trial.rounds * COMMANDS_PER_ROUND {
        let cpu = command_cpu_ms(&pair.sender, &["send", "Hello", "--group", &name])?;
        samples.push(Sample::new("send --group: CPU ms", Goal::Flat, cpu));
    }
    let stored = pair.sender.run_well(&["messages", "--group", &name])?;
    ensure!(stored.len() == samples.len(), "texts are lost");
    samples.push(Sample::new(
        "send --group: groups",
        Goal::None,
        groups.into(),
    ));
    Ok(samples)
}

/// Moves photos between two new daemons: 2,000 at the full size. The memory per photo is that of
/// the second half, when the caches have filled.
pub(crate) fn memory(trial: &Trial<'_>) -> Result<Vec<Sample>> {
    let half = trial.photos / 5;
    let (pair, folder) = (Pair::new(trial.version)?, tempfile::tempdir()?);
    let saved = folder.path().join("saved");
    pair.save_to(&saved)?;
    let daemons = Daemons::start(&pair)?;
    let memory_after = |numbers| {
        for batch in write_photos(folder.path(), numbers, SMALL_WIDTH)?.chunks(BATCH_PHOTOS) {
            daemons.move_photos(batch, &saved)?;
        }
        wait_until_quiet(daemons.ids())?;
        daemons.memory_kib()
    };
    let (midway, end) = (memory_after(0..half)?, memory_after(half..2 * half)?);
    let per_photo = [0, 1].map(|role| (end[role] - midway[role]) / f64::from(half));
    let total = end.map(|kib| kib / 1_024.0);
    let mut samples = vec![Sample::new(
        "running: photos",
        Goal::None,
        (2 * half).into(),
    )];
    samples.extend(Sample::each("running: MiB of memory", Goal::Flat, total));
    samples.extend(Sample::each(
        "running: KiB per photo",
        Goal::None,
        per_photo,
    ));
    Ok(samples)
}
