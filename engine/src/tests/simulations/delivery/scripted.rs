//! Regression histories, written out step by step. A seed can't preserve one, because any change to
//! the generator gives that seed a different history.

use rand_chacha::ChaCha8Rng;
use rand_core::SeedableRng as _;

use super::junk_flood::JunkFlood;
use super::mutation::Mutation;
use super::plan::{Faults, Kind, Plan, SMALL_STORE_BYTES};
use super::scenario::{RELAY, World};
use crate::core::group::issue::DeliveryIssue;
use crate::core::status::Status;
use crate::tests::simulations::world::Verdict;
use crate::tests::simulations::world::clock::DAY_MS;
use crate::tests::simulations::world::relay::RelayPlan;

fn world(kind: Kind, devices: usize, faults: Faults, relay: RelayPlan) -> World {
    let plan = Plan {
        kind,
        devices,
        upgraded: 0,
        were_announced: true,
        events: 0,
        faults,
        relay,
    };
    let mut world = World::of_plan(plan, ChaCha8Rng::seed_from_u64(1), None);
    for index in 0..devices {
        world.connect(index).expect("it connects");
    }
    world
}

/// Seed 1,883,272,091,029,885: a copy is as old as it is when it is looked at, even where its
/// message is finished in the same step, and was young enough when its handler began.
#[test]
fn a_copy_that_waited_behind_its_message_for_weeks_is_too_old() {
    let faults = Faults {
        repeat: 1_000,
        ..Faults::NONE
    };
    let mut world = world(Kind::Busy, 2, faults, RelayPlan::default());
    world.send(0).expect("it is sent");
    world.faults = Faults {
        repeat: 1_000,
        ..Faults::NONE
    };
    for _ in 0..4 {
        world.answer(0).expect("it is stored, and again");
    }
    for _ in 0..4 {
        world.deliver(1).expect("both are delivered");
    }
    assert_eq!(world.nodes[1].runs.len(), 1, "one is at the handler");
    world.wait(61 * DAY_MS).expect("the handler takes its time");
    world.finish_handler(1).expect("it ends well");
    world.commit_ahead(1).expect("it is recorded");
    let codes: Vec<_> = world.nodes[1]
        .disk
        .issues
        .iter()
        .map(|issue| issue.code())
        .collect();
    assert!(codes.contains(&"unreadable.expired"), "{codes:?}");
    world.settle().expect("all is quiet");
    world.judge_end().expect("nothing is lost");
}

/// Seed 1,883,272,091,027,280: a Revoke for a device that is gone waits while its inbox is
/// full, which nobody empties any more. The relay does, after 30 days.
#[test]
fn the_end_of_a_group_outlasts_a_full_inbox_that_nobody_reads() {
    let relay = RelayPlan {
        inbox_blobs_max: 4,
        ..RelayPlan::default()
    };
    // With delivery tokens, a reserved share would take the Revoke.
    let mut world = world(Kind::Destroyed, 3, Faults::NONE, relay);
    world.mutation = Some(Mutation::NoDeliveryTokens);
    world.is_ending = true;
    world.go_offline(1).expect("it is away");
    let clock_ms = world.clock_ms(0);
    world.nodes[0]
        .device
        .handle_destroy(clock_ms)
        .expect("it is a member");
    world.step(0).expect("it is told");
    let gone = world.nodes[2].keys.noise;
    for _ in 0..20 {
        for index in [0, 2] {
            world.answer(index).expect("it is stored");
            world.deliver(index).expect("it is delivered");
        }
    }
    assert_eq!(world.nodes[2].device.status(), Status::NotJoined);
    while world.relays[RELAY]
        .push(gone, b"to nobody", world.now_ms)
        .is_ok()
    {}
    let before_ms = world.now_ms;
    world.settle().expect("it ends in the end");
    let days = (world.now_ms - before_ms) / DAY_MS;
    assert!((29..=32).contains(&days), "after {days} days");
    let is_over = |status| status == Status::NotJoined;
    assert!(world.nodes.iter().all(|node| is_over(node.device.status())));
}

/// Seed 1,883,284,398,159,197: a profile that was copied while it ran knows the run of the
/// original, which counts as it does. The original's marker displaced the copy's own under the
/// same number, which was acknowledged before the original had read it; and the copy took the
/// original's for one of an earlier run.
#[test]
fn a_copy_of_a_running_device_is_noticed_whose_marker_has_the_number_of_its_own() {
    let mut world = world(Kind::Copied, 2, Faults::NONE, RelayPlan::default());
    for index in 0..2 {
        world.answer(index).expect("its marker is stored");
    }
    world.copy(0).expect("it is copied");
    world
        .connect(0)
        .expect("it connects anew in the same moment");
    for index in [2, 0] {
        world.answer(index).expect("its marker is stored");
        world.deliver(2).expect("the copy reads it");
    }
    for _ in 0..10 {
        for index in [0, 2] {
            world.answer(index).expect("it is stored");
            world.deliver(index).expect("it is delivered");
        }
        world.wait(1_000).expect("time passes");
    }
    world.judge_end().expect("one of the two says so");
}

/// The original of a copy goes on with a clock that is behind, and so under numbers far below
/// the copy's. Each of the two hears of the other all the same.
#[test]
fn a_copy_notices_the_original_whose_clock_is_behind() {
    let mut world = world(Kind::Copied, 2, Faults::NONE, RelayPlan::default());
    for index in 0..2 {
        world.answer(index).expect("its marker is stored");
        world.deliver(index).expect("it reads it");
    }
    world.wait(60_000).expect("time passes");
    world.copy(0).expect("it is copied");
    world.nodes[0].clock_error_ms -= DAY_MS.cast_signed();
    for _ in 0..20 {
        for index in [2, 0] {
            world.answer(index).expect("it is stored");
            world.deliver(index).expect("it is delivered");
        }
        world.wait(1_000).expect("time passes");
    }
    for index in [0, 2] {
        let issues = &world.nodes[index].disk.issues;
        assert_eq!(issues, &[DeliveryIssue::DeviceCopied], "{index}");
    }
}

/// Deletes a text after a restart, when one member has confirmed it and the other's copy waits.
/// Only the store then knows that it has left, which random histories hardly ever reach.
fn delete_half_delivered_text(mutation: Option<Mutation>) -> Verdict {
    let mut world = world(Kind::Busy, 3, Faults::NONE, RelayPlan::default());
    world.mutation = mutation;
    world.send_plain_text()?;
    let unreached = world.nodes[2].keys.noise;
    world.nodes[0]
        .in_flight
        .retain(|batch| batch[0].recipient != unreached);
    for _ in 0..20 {
        for index in 0..2 {
            world.answer(index)?;
            world.deliver(index)?;
            world.finish_handler(index)?;
        }
        world.wait(1_000)?;
    }
    world.crash(0)?;
    while world.nodes[0].disk.rows.values().any(|row| row.own) {
        world.delete(0)?;
    }
    world.settle()?;
    world.judge_end()
}

#[test]
fn a_deleted_text_that_one_member_has_confirmed_reaches_the_other() {
    assert_eq!(delete_half_delivered_text(None), Ok(()));
    let violation = delete_half_delivered_text(Some(Mutation::DeletedThoughItLeft)).unwrap_err();
    assert!(violation.contains("is lost at device 2"), "{violation}");
}

/// Runs one flood of junk, and then the checks of every history.
fn junk_flood(flood: JunkFlood, relay: RelayPlan, mutation: Option<Mutation>) -> Verdict {
    let mut world = world(Kind::JunkFlood, 2, Faults::NONE, relay);
    world.mutation = mutation;
    world.flood_with_junk(flood)?;
    world.settle()?;
    world.judge_end()
}

/// Floods that end at the rate limit, at a full inbox and at a full store.
fn junk_floods() -> impl Iterator<Item = (JunkFlood, RelayPlan)> {
    let defaults = RelayPlan::default();
    let small_inbox = RelayPlan {
        inbox_blobs_max: 50,
        ..defaults
    };
    let small_store = RelayPlan {
        total_bytes_max: SMALL_STORE_BYTES,
        ..defaults
    };
    let limits = [(defaults, false), (small_inbox, false), (small_store, true)];
    limits.into_iter().flat_map(|(relay, fills_store)| {
        [true, false].map(|is_connected| {
            let flood = JunkFlood {
                is_connected,
                fills_store,
                junk_bytes: 100,
            };
            (flood, relay)
        })
    })
}

#[test]
fn a_text_and_a_removal_pass_a_flood_of_junk_in_time() {
    for (flood, relay) in junk_floods() {
        assert_eq!(
            junk_flood(flood, relay, None),
            Ok(()),
            "{flood:?}, {relay:?}"
        );
    }
}

#[test]
fn without_delivery_tokens_a_flood_of_junk_holds_them_up() {
    for (flood, relay) in junk_floods() {
        let violation = junk_flood(flood, relay, Some(Mutation::NoDeliveryTokens)).unwrap_err();
        assert!(violation.contains("takes longer"), "{flood:?}: {violation}");
    }
}
