use sealpost_protocol::access::AccessToken;
use sealpost_protocol::control_message::MemberAnnouncement;

use super::*;
use crate::core::group::step::Change;
use crate::group::store::tests::{Home, keys};

fn name(text: &str) -> DeviceName {
    DeviceName::of_phone(text).unwrap()
}

#[test]
fn a_wipe_deletes_the_pins_and_keeps_their_history_and_the_access_token() {
    let (home, relay, token) = (Home::new(), keys(1).noise, AccessToken::from_bytes([2; 32]));
    let member = Member {
        keys: keys(3),
        name: name("Desktop"),
    };
    let mut stated = MemberAnnouncement::new(keys(4).noise, name("Laptop"));
    stated.member_token = Some((relay, token.member_token(&relay, [])));
    let pin = Pin {
        listed: Member {
            keys: DeviceKeys {
                noise: keys(5).noise,
                ..member.keys
            },
            name: name("Listed"),
        },
        member,
        announcement: Some((7, stated)),
        sent: Some([8; 32]),
    };
    let server = RelayAddress::new(relay, "relay.example", 1, 2).unwrap();
    let kinds = [
        MemberChangeKind::ServerAdded(server.clone()),
        MemberChangeKind::ServerPreferred(server.clone()),
        MemberChangeKind::ServerRetired(server),
        MemberChangeKind::StandInStarted,
        MemberChangeKind::StandInStopped,
        MemberChangeKind::Renamed(name("Old")),
        MemberChangeKind::KeyChanged,
        MemberChangeKind::NameIgnored(name("Other")),
        MemberChangeKind::KeyIgnored,
    ];
    let lines = kinds.map(|kind| MemberChange {
        seen_ms: 9,
        member: keys(3).signing,
        name: name("Desktop"),
        kind,
    });
    let mut changes: Vec<_> = lines
        .iter()
        .rev()
        .cloned()
        .map(Change::MemberChangeNoted)
        .collect();
    changes.push(Change::PinSaved(Box::new(pin.clone())));
    changes.push(Change::AccessTokenSaved((relay, token.clone())));
    home.open().apply(&changes, None).unwrap();

    let mut store = home.open();
    assert_eq!(
        crate::group::store::tests::snapshot(&store).pins,
        [(keys(3).signing, pin)].into()
    );
    store.apply(&[Change::GroupWiped], None).unwrap();
    let roster = crate::group::store::tests::snapshot(&store);
    assert_eq!(
        (roster.pins.len(), roster.access),
        (0, Some((relay, token)))
    );
    assert_eq!(store.member_changes(10).unwrap(), lines);
}

#[test]
fn one_members_changes_do_not_push_out_anothers() {
    let line = |seed| MemberChange {
        seen_ms: 9,
        member: keys(seed).signing,
        name: name("Desktop"),
        kind: MemberChangeKind::KeyIgnored,
    };
    let lines = std::iter::once(line(1)).chain(std::iter::repeat_n(line(2), 150));
    let changes: Vec<_> = lines.map(Change::MemberChangeNoted).collect();
    let home = Home::new();
    let mut store = home.open();
    store.apply(&changes, None).unwrap();
    let kept = store.member_changes(1_000).unwrap();
    assert_eq!((kept.len(), kept.last()), (101, Some(&line(1))));
}

fn line(member: u16, kind: MemberChangeKind) -> MemberChange {
    let mut key = [0; 32];
    key[..2].copy_from_slice(&member.to_be_bytes());
    MemberChange {
        seen_ms: 9,
        member: SigningPublic::from_bytes(key),
        name: name("Desktop"),
        kind,
    }
}

/// Checks that a warning about member 0 is still listed after `flood`, and so is the next line.
fn assert_warning_survives(flood: impl Iterator<Item = MemberChange>) {
    let warning = MemberChange {
        seen_ms: 1,
        ..line(0, MemberChangeKind::KeyIgnored)
    };
    let next = line(1, MemberChangeKind::HistorySent(1));
    let lines = [warning.clone()]
        .into_iter()
        .chain(flood)
        .chain([next.clone()]);
    let home = Home::new();
    let mut store = home.open();
    let sql = "INSERT INTO pin (member, noise, name, listed_noise, listed_name)
               VALUES (?1, ?1, 'A', ?1, 'A')";
    store
        .connection
        .write(sql, [warning.member.as_bytes()])
        .unwrap();
    store
        .apply(&Vec::from_iter(lines.map(Change::MemberChangeNoted)), None)
        .unwrap();
    assert_eq!(
        store.member_changes(PAGE_ROWS_MAX).unwrap().last(),
        Some(&warning)
    );
    assert_eq!(store.member_changes(1).unwrap(), [next]);
    let rows: i64 = store
        .connection
        .value("SELECT count(*) FROM member_change", [])
        .unwrap();
    assert!(rows <= 1_100, "{rows}");
}

#[test]
fn timer_changes_do_not_displace_a_warning() {
    assert_warning_survives((0..10_200).map(|_| line(1, MemberChangeKind::TimerSet(None))));
}

#[test]
fn later_lines_about_the_same_member_do_not_displace_a_warning() {
    for kind in [
        MemberChangeKind::TimerSet(None),
        MemberChangeKind::NameIgnored(name("Other")),
        MemberChangeKind::KeyIgnored,
    ] {
        assert_warning_survives(std::iter::repeat_n(line(0, kind), 150));
    }
}

#[test]
fn lines_about_many_devices_do_not_displace_a_warning() {
    for kind in [
        MemberChangeKind::TimerSet(None),
        MemberChangeKind::KeyIgnored,
    ] {
        assert_warning_survives((1..1_250).map(|member| line(member, kind.clone())));
    }
}
