//! Announcements, and pins against manifests that change a member's key or name.

use sealpost_protocol::control_message::{Capabilities, ControlMessage, MemberAnnouncement};
use sealpost_protocol::envelope::MessageTag;
use sealpost_protocol::key::NoisePublic;
use sealpost_protocol::manifest::Member;
use sealpost_protocol::name::DeviceName;

use super::manifests::{current, next, receive};
use crate::core::group::event::Event;
use crate::core::group::members::roster::MemberChangeKind::{
    self, KeyChanged, KeyIgnored, NameIgnored, Renamed,
};
use crate::core::group::relays::relay_list::AddedServers;
use crate::core::group::step::{Effect, PushId};
use crate::core::group::tests::rig::{
    Announces, Post, Rig, START_MS, acknowledged, issues, pushes, words,
};

/// A group in which only the `upgraded` devices have announced themselves.
fn group(count: usize, upgraded: &[usize]) -> Post {
    let mut post = Post::group_of(&vec![Announces::Nothing; count]);
    for index in upgraded {
        post.upgrade(*index);
    }
    post
}

fn name(text: &str) -> DeviceName {
    DeviceName::of_phone(text).unwrap()
}

/// Device 0 issues a manifest with a changed list, and the other devices receive it.
fn tamper(post: &mut Post, change: impl FnOnce(&mut Vec<Member>)) {
    let (issuer, last) = (post.rigs[0].store.secrets.clone(), current(&post.rigs[0]));
    let mut members = last.members().to_vec();
    members.sort_by_key(|member| member.name.as_str().to_owned());
    change(&mut members);
    let body = next(&last, last.group_id(), last.version() + 1, members, &issuer);
    for rig in &mut post.rigs[1..] {
        assert_eq!(receive(rig, &issuer, &body), []);
    }
}

fn swap_names(members: &mut [Member]) {
    (members[1].name, members[2].name) = (name("device 2"), name("device 1"));
}

fn seen_by(post: &Post, viewer: usize, member: usize) -> (NoisePublic, String) {
    let key = post.rigs[member].device.keys().signing;
    let found = post.rigs[viewer].device.cx.members.get(&key).unwrap();
    (found.keys.noise, found.name.as_str().to_owned())
}

fn history(post: &Post, viewer: usize, member: usize) -> Vec<MemberChangeKind> {
    let key = post.rigs[member].device.keys().signing;
    let changes = post.rigs[viewer].store.member_changes.iter();
    changes
        .filter(|change| change.member == key)
        .map(|change| change.kind.clone())
        .collect()
}

/// Delivers an announcement that `from` has signed.
fn announce(from: &Rig, to: &mut Rig, sequence: u64, stated: MemberAnnouncement) -> Vec<Effect> {
    let body = ControlMessage::Announcement(stated).encode(&mut to.rng);
    deliver_sync(from, to, sequence, &body)
}

pub(super) fn deliver_sync(from: &Rig, to: &mut Rig, sequence: u64, body: &[u8]) -> Vec<Effect> {
    let envelope = to.envelope_from(
        &from.store.secrets,
        MessageTag::Sync,
        sequence,
        to.now_ms,
        body,
    );
    to.receive(&envelope)
}

#[test]
fn members_learn_each_others_capabilities_whenever_they_upgrade() {
    let mut post = group(3, &[0]);
    assert!(post.rigs[0].device.capabilities().is_empty());
    post.upgrade(1);
    for (viewer, member) in [(0, 1), (1, 0)] {
        let expected = [(post.rigs[member].device.me().id, Capabilities::HERE)];
        assert_eq!(post.rigs[viewer].device.capabilities(), expected.into());
    }
    for rig in &mut post.rigs {
        assert!(rig.store.rows.is_empty() && rig.store.issues.is_empty());
        assert!(rig.store.member_changes.is_empty());
        assert!(
            pushes(&rig.restart_online())
                .iter()
                .all(|push| push.id == PushId::UNTRACKED),
            "nothing is announced twice"
        );
    }
}

#[test]
fn a_newcomer_exchanges_announcements_with_every_member() {
    let post = Post::group(3);
    assert!(
        post.rigs
            .iter()
            .all(|rig| rig.device.capabilities().len() == 2)
    );
}

#[test]
fn a_manifest_that_swaps_names_changes_none_and_is_recorded_once() {
    // Device 2 announces nothing, so its name is the first one seen.
    let mut post = group(4, &[1, 3]);
    tamper(&mut post, |members| swap_names(members));
    post.restart(3);
    post.rigs[1]
        .device
        .handle_send(b"text".to_vec(), START_MS)
        .unwrap();
    post.run_until_idle(1);
    let row = post.rigs[3].store.rows.values().next().unwrap();
    assert_eq!(row.author_name, name("device 1"));
    assert_eq!(seen_by(&post, 3, 2).1, "device 2");
    assert_eq!(history(&post, 3, 1), [NameIgnored(name("device 2"))]);
    assert_eq!(history(&post, 3, 2), [NameIgnored(name("device 1"))]);
    assert_eq!(post.rigs[1].device.me().name, name("device 1"));
    let manifest = post.rigs[2].device.manifest();
    assert!(
        post.rigs[1..]
            .iter()
            .all(|rig| rig.device.manifest() == manifest)
    );
}

#[test]
fn a_manifest_that_replaces_a_key_diverts_neither_texts_nor_the_removal() {
    let mut post = group(4, &[1, 2]);
    let (real, other) = (post.rigs[2].noise(), Rig::new(90, "other").noise());
    tamper(&mut post, |members| members[2].keys.noise = other);
    let listed = current(&post.rigs[3]);
    assert!(listed.members().iter().any(|of| of.keys.noise == other));
    assert_eq!(
        [1, 2].map(|viewer| history(&post, viewer, 2)),
        [[KeyIgnored], [KeyIgnored]]
    );
    let victim = post.rigs[2].device.me().id;
    let rig = &mut post.rigs[1];
    rig.device
        .handle_send(b"text".to_vec(), rig.now_ms)
        .unwrap();
    post.run_until_idle(1);
    assert_eq!(post.rigs[2].bodies(), [b"text"]);
    let rig = &mut post.rigs[1];
    rig.device
        .handle_remove(&victim, AddedServers::Drop, rig.now_ms)
        .unwrap();
    assert!(
        pushes(&rig.drain())
            .iter()
            .any(|push| push.recipient == real)
    );
}

#[test]
fn announcements_undo_a_swap_that_was_seen_first() {
    let mut post = group(4, &[1, 2]);
    let keys = [1, 2].map(|index| post.rigs[index].noise());
    tamper(&mut post, |members| {
        swap_names(members);
        (members[1].keys.noise, members[2].keys.noise) = (keys[1], keys[0]);
    });
    post.rigs[3].upgrade();
    post.rigs[3].restart_online();
    assert_eq!(seen_by(&post, 3, 1), (keys[1], "device 2".to_owned()));
    post.rigs[3]
        .device
        .handle_send(b"queued".to_vec(), START_MS)
        .unwrap();
    let (others, viewer) = post.rigs.split_at_mut(3);
    for from in &others[1..] {
        let stated = MemberAnnouncement::new(from.noise(), from.device.me().name);
        announce(from, &mut viewer[0], 1, stated);
    }
    for to in post.rigs[3].store.entries.values() {
        assert!(
            post.rigs.iter().any(|rig| rig.device.keys() == *to),
            "copies follow the pins"
        );
    }
    assert_eq!(seen_by(&post, 3, 1), (keys[0], "device 1".to_owned()));
    assert_eq!(seen_by(&post, 3, 2), (keys[1], "device 2".to_owned()));
    assert_eq!(
        history(&post, 3, 2),
        [KeyChanged, Renamed(name("device 1"))]
    );
}

#[test]
fn a_member_can_rename_itself_but_not_take_another_members_name_or_key() {
    let mut post = Post::group(3);
    let [own, taken] = [0, 1].map(|index| post.rigs[index].noise());
    let [from, _, to] = post.rigs.as_mut_slice() else {
        panic!("three devices");
    };
    let effects = announce(
        from,
        to,
        START_MS + 105,
        MemberAnnouncement::new(own, name("Laptop")),
    );
    let is_change = |effect: &Effect| matches!(effect, Effect::Tell(Event::MembersChanged(_)));
    assert!(effects.iter().any(is_change));
    announce(
        from,
        to,
        START_MS + 104,
        MemberAnnouncement::new(own, name("replayed")),
    );
    announce(
        from,
        to,
        START_MS + 106,
        MemberAnnouncement::new(taken, name("Device 1")),
    );
    assert_eq!(seen_by(&post, 2, 0), (own, "Laptop".to_owned()));
    let expected = [
        Renamed(name("device 0")),
        NameIgnored(name("Device 1")),
        KeyIgnored,
    ];
    assert_eq!(history(&post, 2, 0), expected);
}

#[test]
fn a_new_member_cannot_share_a_pinned_key() {
    let mut post = Post::group(3);
    let (real, sybil) = (post.rigs[1].noise(), Rig::new(90, "sybil").device.me());
    tamper(&mut post, |members| {
        let mut keys = sybil.keys;
        std::mem::swap(&mut keys.noise, &mut members[1].keys.noise);
        members.push(Member {
            keys,
            name: sybil.name,
        });
    });
    let members = post.rigs[2].device.members();
    let holders = members.iter().filter(|member| member.keys.noise == real);
    let names: Vec<&str> = holders.map(|member| member.name.as_str()).collect();
    assert_eq!((members.len(), names), (3, vec!["device 1"]));
}

#[test]
fn a_strangers_announcement_is_acknowledged_and_ignored() {
    let mut post = Post::group(2);
    let (stranger, to) = (Rig::new(90, "stranger"), &mut post.rigs[1]);
    let pins = to.store.pins.clone();
    let stated = MemberAnnouncement::new(stranger.noise(), name("device 0"));
    let effects = announce(&stranger, to, 1, stated);
    assert_eq!(
        (acknowledged(&effects).len(), issues(&effects)),
        (1, vec![])
    );
    assert_eq!(to.store.pins, pins);
}

#[test]
fn texts_that_overtake_the_admission_wait_on_the_relay() {
    let mut post = Post::group(2);
    post.rigs.push(Rig::new(90, "newcomer"));
    post.effects.push(Vec::new());
    post.rigs[2].connect();
    let [admitter, member, joiner] = post.rigs.as_mut_slice() else {
        panic!("three devices");
    };
    let token = admitter
        .device
        .handle_start_pairing(START_MS, &mut admitter.rng)
        .unwrap();
    joiner.device.handle_join(&token, START_MS).unwrap();
    let stated = MemberAnnouncement::new(member.noise(), name("device 1"));
    let mut effects = announce(member, joiner, 1, stated);
    let request = pushes(&effects)[0].envelope.clone();
    effects.extend(deliver_sync(member, joiner, 2, b"early"));
    assert_eq!((acknowledged(&effects), issues(&effects)), (vec![], vec![]));

    for effect in admitter.deliver(&request) {
        if let Effect::ComputeWords(request) = effect {
            admitter.device.handle_words(request.target, words());
        }
    }
    let request = admitter.device.pairing().window.unwrap().requests[0].id;
    admitter
        .device
        .handle_accept(request, START_MS, &mut admitter.rng)
        .unwrap();
    let effects = joiner.deliver(&pushes(&admitter.drain())[0].envelope);
    assert!(
        effects
            .iter()
            .any(|effect| matches!(effect, Effect::RestartSession(_)))
    );
    joiner.connect();
    deliver_sync(member, joiner, 2, b"early");
    assert_eq!(joiner.bodies(), [b"early"]);
}
