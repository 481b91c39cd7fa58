//! Counts the commits of a burst, each of which costs a disk sync.

use sealpost_testkit::sqlcipher::commits;

use super::*;
use crate::core::group::device::Device;

const BURST: u64 = 60;

/// An input that writes one row, as a received message does.
fn bad_frame(actor: &Actor) -> Input {
    Input::Session {
        generation: actor.generation,
        relay: RELAY,
        report: Report::BadFrame,
    }
}

/// A query that reports how many such rows are committed.
fn counting_query(counts: &mpsc::Sender<u64>) -> Input {
    let counts = counts.clone();
    Input::Query(Box::new(move |store: &Store, _: &Device| {
        counts.send(store.issue_count().unwrap()).unwrap();
        None
    }))
}

#[tokio::test]
async fn queries_see_earlier_inputs_without_a_commit_for_each() {
    let home = Home::new();
    let mut actor = manual_actor(&home);
    actor.group.store.truncate_wal();
    let (counts, counted) = mpsc::channel();
    for _ in 0..BURST {
        actor.shared.input(bad_frame(&actor));
        actor.shared.input(counting_query(&counts));
    }
    while let Ok(input) = actor.inputs.try_recv() {
        actor.turn(Some(input));
    }
    let seen = Vec::from_iter(counted.try_iter());
    assert_eq!(seen.len() as u64, BURST);
    assert!((1..).zip(&seen).all(|(earlier, seen)| *seen >= earlier));
    // It is one commit, unless a busy computer cuts a batch short.
    let commits = commits(&home.database());
    assert!((1..=10).contains(&commits), "{commits} commits");
}

#[tokio::test]
async fn query_runs_before_a_later_input_that_reads_or_closes_the_store() {
    let home = Home::new();
    let mut actor = manual_actor(&home);
    let (counts, counted) = mpsc::channel();
    let from_call = counts.clone();
    let stored_call = Input::StoredCall(Box::new(move |_, _, _| {
        from_call.send(u64::MAX).unwrap();
        Ok(Box::new(drop))
    }));
    for input in [
        bad_frame(&actor),
        counting_query(&counts),
        stored_call,
        bad_frame(&actor),
        counting_query(&counts),
        Input::Close(oneshot::channel().0),
    ] {
        actor.shared.input(input);
    }
    while actor.turn(actor.inputs.try_recv().ok()).is_none() {}
    assert_eq!(Vec::from_iter(counted.try_iter()), [1, u64::MAX, 2]);
}
