//! A full outbox is emptied in batches, so the group stays responsive and the WAL stays small.

use sealpost_protocol::limit::OUTBOX_LIFE_MS;
use sealpost_protocol::message_id::MessageId;
use sealpost_testkit::tier::by_tier;

use super::*;
use crate::core::group::issue::SendFailure;
use crate::core::group::message::{DeliveryState, NewMessage};
use crate::core::group::relays::relay_list::AddedServers;
use crate::core::group::step::{OutboxBody, OutboxEntry, OutboxKind, OutboxMessage};
use crate::core::timing::COPIES_REMOVED_AT_ONCE_MAX;

const BODY_BYTES: usize = 3_000;

/// An odd sequence number above those that pairing has used.
const FIRST_SEQUENCE: u64 = NOW_MS + 1_001;

/// The outbox alone is larger than this, in every tier.
const WAL_BYTES_MAX: u64 = 6 * 1_024 * 1_024;

/// Removing one copy writes four rows, plus at most one delivery issue.
const ROWS_WRITTEN_AT_ONCE_MAX: i64 = 6 * COPIES_REMOVED_AT_ONCE_MAX as i64;

fn backlog() -> u64 {
    by_tier(2_500, 6_000)
}

/// Builds an actor in a group of two, with [`backlog`] messages queued for the other member.
fn full_actor(home: &Home) -> Actor {
    full_actor_of(home, 2, |_| NOW_MS)
}

/// Builds an actor in a group of `devices`, with [`backlog`] messages queued for each other member.
/// `sent_at_ms` maps a sequence number to the message's timestamp.
fn full_actor_of(home: &Home, devices: usize, sent_at_ms: fn(u64) -> u64) -> Actor {
    let mut actor = manual_member_of(home, devices);
    let (me, peers) = (actor.group.device.me(), actor.group.device.members());
    for first in (FIRST_SEQUENCE..FIRST_SEQUENCE + backlog()).step_by(500) {
        let mut changes = vec![Change::SequenceSaved(first + 499)];
        for sequence in first..first + 500 {
            let message = OutboxMessage {
                sequence,
                kind: OutboxKind::Sync {
                    sent_at_ms: sent_at_ms(sequence),
                },
                first: None,
                reported: Vec::new(),
            };
            let entries = peers.iter().map(|peer| OutboxEntry {
                sequence,
                recipient: peer.keys,
            });
            let body = OutboxBody(vec![7; BODY_BYTES]);
            changes.push(Change::MessageStored(NewMessage {
                id: MessageId::derive(&me.keys.signing, sequence),
                own: true,
                author: me.id.clone(),
                author_name: me.name.clone(),
                app_id: None,
                body: b"text".to_vec(),
                sent_at_ms: NOW_MS,
                stored_at_ms: NOW_MS,
                recipients: peers.clone(),
            }));
            changes.push(Change::OutboxMessageAdded(message, body));
            changes.extend(entries.map(Change::OutboxEntryAdded));
        }
        actor.group.store.apply(&changes, None).unwrap();
    }
    actor.group.restore(NOW_MS).unwrap();
    connect(&mut actor);
    actor.turn(None);
    actor.group.store.truncate_wal();
    actor
}

fn wal_bytes(home: &Home) -> u64 {
    let mut log = home.database().into_os_string();
    log.push("-wal");
    std::fs::metadata(log).unwrap().len()
}

fn states(store: &Store) -> Vec<DeliveryState> {
    let (mut found, mut position) = (Vec::new(), 0);
    while let page = store.messages_after(position, 1_000).unwrap()
        && !page.is_empty()
    {
        position = page.last().map_or(position, |row| row.position);
        found.extend(
            page.into_iter()
                .flat_map(|row| row.deliveries)
                .map(|delivery| delivery.state),
        );
    }
    found
}

/// Runs the actor until no timer is due, and returns the number of turns.
fn run_until_idle(home: &Home, actor: &mut Actor) -> usize {
    let is_due = |actor: &Actor| actor.group.device.next_wakeup() <= Some(home.clock.now_ms());
    let mut turns = 0;
    while turns == 0 || is_due(actor) {
        let before = actor.group.store.rows_written();
        actor.turn(None);
        assert_eq!(actor.stale, None);
        let written = actor.group.store.rows_written() - before;
        assert!(
            written <= ROWS_WRITTEN_AT_ONCE_MAX,
            "{written} rows at once"
        );
        let log = wal_bytes(home);
        assert!(log <= WAL_BYTES_MAX, "a log of {log} bytes");
        turns += 1;
    }
    turns
}

fn check_taken(actor: &Actor, turns: usize, expected: DeliveryState, in_flight: usize) {
    let rows = usize::try_from(backlog()).unwrap();
    assert!(turns >= rows / COPIES_REMOVED_AT_ONCE_MAX, "{turns} turns");
    let states = states(&actor.group.store);
    let taken = states.iter().filter(|state| **state == expected);
    assert_eq!(taken.count(), rows - in_flight);
}

#[tokio::test]
async fn copies_for_a_removed_member_are_withdrawn_in_batches() {
    let home = Home::new();
    let mut actor = full_actor(&home);
    let device = &mut actor.group.device;
    let peer = device.members().remove(0).id;
    device
        .handle_remove(&peer, AddedServers::Drop, NOW_MS)
        .unwrap();
    let turns = run_until_idle(&home, &mut actor);
    check_taken(&actor, turns, DeliveryState::Withdrawn, 0);
}

#[tokio::test]
#[ignore = "slow"]
async fn leaving_or_destroying_withdraws_queued_messages_in_batches() {
    for ends_for_all in [false, true] {
        let home = Home::new();
        let mut actor = full_actor(&home);
        let device = &mut actor.group.device;
        if ends_for_all {
            device.handle_destroy(NOW_MS).unwrap();
        } else {
            device.handle_leave(NOW_MS).unwrap();
        }
        let turns = run_until_idle(&home, &mut actor);
        check_taken(&actor, turns, DeliveryState::Withdrawn, 0);
        // Only the notice that the group was left or destroyed remains queued.
        assert_eq!(actor.group.store.outbox_copies(), Ok(1));
    }
}

#[tokio::test]
async fn full_outbox_expires_in_batches() {
    let home = Home::new();
    let mut actor = full_actor(&home);
    home.clock.advance(OUTBOX_LIFE_MS);
    let turns = run_until_idle(&home, &mut actor);
    // One copy is in flight, and doesn't expire before the relay answers.
    let expired = DeliveryState::Failed(SendFailure::Expired);
    check_taken(&actor, turns, expired, 1);
    assert_eq!(actor.group.store.issue_count(), Ok(backlog() - 1));
}

#[tokio::test]
#[ignore = "slow"]
async fn withdrawn_and_expired_copies_share_one_batch_limit() {
    let home = Home::new();
    // Messages with odd sequence numbers, including the one in flight, don't expire yet.
    let mut actor = full_actor_of(&home, 4, |sequence| NOW_MS + sequence % 2);
    home.clock.advance(OUTBOX_LIFE_MS);
    let device = &mut actor.group.device;
    let peer = device.members().remove(0).id;
    device
        .handle_remove(&peer, AddedServers::Drop, home.clock.now_ms())
        .unwrap();
    let turns = run_until_idle(&home, &mut actor);
    let half = usize::try_from(backlog()).unwrap() / 2;
    let states = states(&actor.group.store);
    assert_eq!(states.len(), 6 * half);
    let count = |state| states.iter().filter(|other| **other == state).count();
    let withdrawn = count(DeliveryState::Withdrawn);
    let expired = count(DeliveryState::Failed(SendFailure::Expired));
    // An expired copy for the removed member may end as either withdrawn or expired.
    assert!(withdrawn >= half && expired >= 2 * half);
    assert_eq!(withdrawn + expired, 4 * half);
    assert!(
        turns >= 4 * half / COPIES_REMOVED_AT_ONCE_MAX,
        "{turns} turns"
    );
}
