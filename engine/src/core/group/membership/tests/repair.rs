//! Which manifests of a repair count.

use sealpost_protocol::repair::Repair;

use super::*;
use crate::core::group::membership::bound::DAY_MS;

fn repair_of(manifests: &[&SignedManifest]) -> Repair {
    Repair {
        manifests: manifests.iter().map(|of| of.encode()).collect(),
        ..Repair::default()
    }
}

/// Returns the machines of the first two people. Only the first has seen that the others joined,
/// and that two of them were removed on different branches.
fn informed_and_outdated([a, b, c, x, y]: &[Person; 5]) -> (Membership, Membership) {
    let mut informed = founded(a, b);
    let root = informed.current().clone();
    let admitted = informed.issue_admission(&c.keys(), &c.member.name, &a.secrets.signing, NOW_MS);
    admitted.unwrap();
    let all = manifest(3, Some(informed.current()), &[a, b, c, x, y], c);
    take(&mut informed, c, &all);
    for kept in [x, y] {
        take(
            &mut informed,
            c,
            &manifest(4, Some(&all), &[a, b, c, kept], c),
        );
    }
    (informed, joined(b, &root))
}

#[test]
fn no_part_of_a_repair_admits_a_removed_device() {
    let people = Person::many();
    let (informed, outdated) = informed_and_outdated(&people);
    let whole = informed.repair_for(&outdated.request(false), usize::MAX, NOW_MS);
    assert_eq!(whole.manifests.len(), 4);
    for subset in 0..16 {
        let (mut part, mut device, mut bits) = (whole.clone(), outdated.clone(), 0..);
        part.manifests
            .retain(|_| subset >> bits.next().unwrap() & 1 == 1);
        device.handle_repair(&people[0].key(), &part, NOW_MS);
        assert!(
            listed(&device, &people).iter().all(|at| *at < 3),
            "{subset}"
        );
        let rest = informed.repair_for(&device.request(false), usize::MAX, NOW_MS);
        device.handle_repair(&people[0].key(), &rest, NOW_MS);
        assert_eq!(listed(&device, &people), [0, 1, 2], "{subset}");
    }
}

#[test]
fn repair_gives_an_expired_issuer_no_new_time() {
    let people = Person::many();
    let (informed, mut device) = informed_and_outdated(&people);
    let ([a, b, _, x, _], now_ms) = (&people, NOW_MS + 31 * DAY_MS);
    let repair = informed.repair_for(&device.request(false), usize::MAX, now_ms);
    device.handle_repair(&a.key(), &repair, now_ms);
    let parent = device.accepted_descending().find(|of| of.lists(&x.key()));
    let takeover = manifest(9, parent, &[b, x], x);
    take_at(&mut device, x, &takeover, now_ms);
    device.handle_repair(&a.key(), &repair_of(&[&takeover]), now_ms);
    assert_eq!(listed(&device, &people), [0, 1, 2]);
}

#[test]
fn own_manifest_is_taken_only_from_a_member() {
    let people = Person::many();
    let [a, b, newcomer] = &people;
    let mut device = founded(a, b);
    let forgotten = manifest(2, Some(device.current()), &[a, b, newcomer], a);
    device.handle_repair(&newcomer.key(), &repair_of(&[&forgotten]), NOW_MS);
    assert_eq!(device.drain(), (Vec::new(), Vec::new()));
    device.handle_repair(&b.key(), &repair_of(&[&forgotten]), NOW_MS);
    assert_eq!(listed(&device, &people), [0, 1, 2]);
}

#[test]
fn own_removal_is_relearned_from_a_newcomer_that_another_member_admitted() {
    let people = Person::many();
    let [a, b, newcomer, removed] = &people;
    let mut device = founded(a, b);
    let admission = manifest(2, Some(device.current()), &[a, b, newcomer, removed], b);
    let mut informed = joined(newcomer, &admission);
    take(
        &mut informed,
        a,
        &manifest(3, Some(&admission), &[a, b, newcomer], a),
    );
    let introduction = informed.introduction(usize::MAX, NOW_MS);
    device.handle_repair(&newcomer.key(), &introduction, NOW_MS);
    assert_eq!(listed(&device, &people), [0, 1, 2]);
}

#[test]
fn repair_from_a_stranger_counts_only_if_it_admits_that_device() {
    let people = Person::many();
    let [a, b, newcomer, stranger] = &people;
    let mut device = founded(a, b);
    let admission = manifest(2, Some(device.current()), &[a, b, newcomer], b);
    let forged = manifest(3, Some(&admission), &[a, b, stranger], stranger);
    let repair = repair_of(&[&admission, &forged]);
    device.handle_repair(&stranger.key(), &repair, NOW_MS);
    assert_eq!(device.drain(), (Vec::new(), Vec::new()));
    device.handle_repair(&newcomer.key(), &repair, NOW_MS);
    assert_eq!(listed(&device, &people), [0, 1, 2]);
    assert_eq!(device.snapshot().manifest(&forged.hash()), None);
}

#[test]
fn small_repairs_bridge_a_long_history_and_then_end() {
    let people = Person::many::<22>();
    let (a, b) = (&people[0], &people[1]);
    let mut informed = founded(a, b);
    let mut device = joined(b, informed.current());
    for guest in &people[2..] {
        let (secret, name) = (&a.secrets.signing, &guest.member.name);
        informed
            .issue_admission(&guest.keys(), name, secret, NOW_MS)
            .unwrap();
        informed
            .issue_removal(&guest.key(), secret, NOW_MS)
            .unwrap();
    }
    let last_round = (0..10).position(|_| {
        let repair = informed.repair_for(&device.request(false), 5_000, NOW_MS);
        device.handle_repair(&a.key(), &repair, NOW_MS);
        assert_eq!(listed(&device, &people), [0, 1]);
        repair.is_complete
    });
    assert!(last_round > Some(1));
    assert_eq!(device.snapshot().tombs, informed.snapshot().tombs);
}
