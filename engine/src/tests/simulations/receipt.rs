//! Receipts and resending: real devices on a relay that loses a tenth of the blobs that it
//! has acknowledged, in one thread.
//!
//! Devices write, delete, go offline for days and crash between a commit and its effects, and whole
//! inboxes expire. Some send no receipts. Then only the losses go on.
//!
//! Checked at every commit: a message counts as delivered only to a device that has stored it.
//! Checked at the end: between devices with receipts on, each message was stored exactly
//! once and is confirmed, and each deletion has arrived. The same seed gives the same history.

mod scenario;
mod tests;

use std::collections::BTreeMap;

use sealpost_protocol::conversation::MessageRef;

use self::scenario::World;
use super::History;
use super::world::Verdict;
use super::world::clock::{DAY_MS, MINUTE_MS};
use super::world::disk::Disk;
use super::world::network::Reach;
use crate::core::group::conversation::Receipts;
use crate::core::group::message::{AppMessageId, MessageHandle};

const TEXT_BYTES: usize = 5;

/// The author of each message, and whether it has deleted it for everyone.
type Written = BTreeMap<AppMessageId, (usize, bool)>;

/// Runs the history of `seed`.
#[must_use]
pub(crate) fn run(seed: u64) -> History {
    run_with(seed, false)
}

/// Runs the history of `seed`, and keeps its trace.
#[must_use]
pub(crate) fn run_logged(seed: u64) -> History {
    run_with(seed, true)
}

fn run_with(seed: u64, is_logged: bool) -> History {
    let mut world = World::of_seed(seed);
    world.is_logged = is_logged;
    world.play(|world| play(world, 2 + (seed % 4) as usize));
    world.history
}

fn play(world: &mut World, count: usize) -> Verdict {
    world.found_group(count)?;
    world.loss_percent = 10;
    let mut confirming = Vec::new();
    for device in 0..count {
        // The first two devices always send receipts.
        if device >= 2 && world.hits(33) {
            world.nodes[device].device.handle_receipts(Receipts::Off);
            world.drive(device)?;
        } else {
            confirming.push(device);
        }
    }
    let mut written = Written::new();
    for _ in 0..60 {
        take_turn(world, &mut written)?;
    }
    (0..count).try_for_each(|device| world.reconnect(device, Reach::Up))?;
    world.crash_percent = 0;
    world.run_for(25 * DAY_MS)?;
    judge_end(world, &written, &confirming)
}

/// The pushes that a burst of messages causes within a day.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Burst {
    /// One for each message and recipient.
    pub(crate) copies: u64,
    /// Receipts, and requests for them.
    pub(crate) receipts: u64,
    /// All the rest, such as queries, their answers and new prekeys.
    pub(crate) others: u64,
}

/// Counts the pushes that a burst of `messages` causes in a group.
///
/// The messages are written `interval_ms` apart. `None` unless all are confirmed by everybody.
#[must_use]
pub(crate) fn burst(members: usize, messages: u64, interval_ms: u64) -> Option<Burst> {
    let mut world = World::of_seed(1);
    world.found_group(members).ok()?;
    world.run_for(MINUTE_MS).ok()?;
    world.pushes = 0;
    world.receipts = Some(0);
    for _ in 0..messages {
        write(&mut world, 0).ok()?;
        world.run_for(interval_ms).ok()?;
    }
    world.run_for(DAY_MS).ok()?;
    let copies = messages * (members as u64 - 1);
    let is_confirmed = world.nodes[0].disk.delivered.len() as u64 == copies;
    let receipts = world.receipts?;
    is_confirmed.then(|| Burst {
        copies,
        receipts,
        others: world.pushes - copies - receipts,
    })
}

fn take_turn(world: &mut World, written: &mut Written) -> Verdict {
    let device = world.below(world.nodes.len());
    let what = match world.below(20) {
        0..11 => {
            for _ in 0..=world.below(4) {
                written.insert(write(world, device)?, (device, false));
            }
            "writes"
        }
        11 => {
            written.extend(delete(world, device).map(|id| (id, (device, true))));
            world.drive(device)?;
            "deletes"
        }
        12 | 13 => {
            world.reconnect(device, Reach::Cut)?;
            "goes offline"
        }
        14..17 => {
            world.reconnect(device, Reach::Up)?;
            "comes online"
        }
        17 => {
            world.expire_inbox(device);
            "loses its inbox"
        }
        _ => {
            world.crash_percent = 2 - world.crash_percent;
            "switches crashes on or off"
        }
    };
    world.note(|_| format!("* d{device} {what}"));
    let longest_ms = [10, 1_000, 10_000, 10 * MINUTE_MS, DAY_MS][world.below(5)];
    let pause_ms = world.delay_ms(longest_ms) - 1;
    world.run_for(pause_ms)
}

fn write(world: &mut World, author: usize) -> Verdict<AppMessageId> {
    let id = world.write_text(author, TEXT_BYTES);
    world.drive(author).map(|()| id)
}

/// Deletes a device's newest message for everyone.
fn delete(world: &mut World, author: usize) -> Option<AppMessageId> {
    let node = &world.nodes[author];
    let mut rows = node.disk.rows.iter();
    let (&position, row) = rows.rfind(|(_, row)| row.own)?;
    let message = MessageHandle {
        failed: Vec::new(),
        has_left: true,
        ..node.disk.message_handle(position)?
    };
    let target = MessageRef {
        author: node.keys.signing,
        id: row.app_id?,
    };
    let (device, now_ms, _) = world.machine(author);
    let deleted = device.handle_delete_for_everyone(target, &message, now_ms);
    deleted.expect("an author can delete");
    Some(target.id)
}

fn position_of(disk: &Disk, id: &AppMessageId) -> Option<u64> {
    let found = disk.rows.iter().find(|(_, row)| row.app_id == Some(*id));
    found.map(|(position, _)| *position)
}

fn judge_end(world: &World, written: &Written, confirming: &[usize]) -> Verdict {
    for (id, &(from, is_deleted)) in written
        .iter()
        .filter(|(_, (from, _))| confirming.contains(from))
    {
        for &to in confirming.iter().filter(|to| **to != from) {
            let (author, recipient) = (&world.nodes[from], &world.nodes[to]);
            let is_confirmed = position_of(&author.disk, id).is_some_and(|position| {
                author
                    .disk
                    .delivered
                    .contains(&(position, recipient.keys.signing.member_id()))
            });
            let fault = match (is_deleted, position_of(&recipient.disk, id)) {
                (true, Some(_)) => "a deleted message is still shown",
                (false, None) => "a message never arrived",
                (false, Some(_)) if !is_confirmed => "a message was never confirmed",
                _ => continue,
            };
            return Err(format!("{fault}, from {from} to {to}"));
        }
    }
    Ok(())
}
