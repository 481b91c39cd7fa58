//! Moving the keys forward. Device B plays the page.

use sealpost_protocol::link::envelope;
use sealpost_protocol::link::key::{Direction, LinkKeys, Role};
use sealpost_protocol::link::payload::{Kind, Payload};

use super::super::{LinkSnapshot, WatchClose, timing};
use super::rig::{DAY_MS, HOUR_MS, MINUTE_MS, Rig};
use crate::core::group::prekeys::Protection;

const ROLES: [Role; 2] = [Role::A, Role::B];

/// A copy of a device's store.
type Saved = (LinkSnapshot, Option<LinkKeys>);

impl Rig {
    fn upgraded() -> Self {
        let mut rig = Self::new();
        rig.upgrade();
        rig
    }

    fn upgrade(&mut self) {
        self.tell(Role::B, |link, _, _| link.announce_epochs());
        self.advance(MINUTE_MS);
    }

    fn exchange(&mut self, role: Role, text: &str) {
        self.send(role, text);
        self.advance(MINUTE_MS);
    }

    fn set_visible(&mut self, role: Role, is_visible: bool) {
        self.tell(role, |link, now_ms, rng| {
            link.set_visible(is_visible, now_ms, rng)
        });
    }

    fn save(&mut self, role: Role) -> Saved {
        let device = self.device(role);
        (device.snapshot.clone(), device.keys.clone())
    }

    fn set_back(&mut self, role: Role, saved: Saved) {
        let device = self.device(role);
        device.crash();
        (device.snapshot, device.keys) = saved;
    }

    /// How many envelopes with a message, of all that were ever put, a device's stored keys open.
    fn exposed(&self, keys: Option<&LinkKeys>) -> usize {
        let keys = keys.cloned().unwrap_or_else(|| self.keys());
        let mut count = 0;
        for (direction, device) in [(Direction::AToB, &self.a), (Direction::BToA, &self.b)] {
            for (slot, bytes) in device.puts() {
                if let Ok(opened) = envelope::open_forward(&keys, direction, slot, None, &bytes) {
                    let payload = Payload::decode(&opened.payload).unwrap().0;
                    count += usize::from(payload.header.kind == Kind::Msg);
                }
            }
        }
        count
    }

    fn put_count(&self) -> usize {
        self.a.puts().len() + self.b.puts().len()
    }

    /// Nothing waits, was reported or can be opened, and the link stays silent.
    #[track_caller]
    fn assert_settled(&mut self) {
        for device in [&self.a, &self.b] {
            assert!(device.snapshot.outbox.is_empty());
            assert_eq!(device.snapshot.row.passed_over, 0);
            assert_eq!(self.exposed(device.keys.as_ref()), 0);
        }
        let before = self.put_count();
        self.advance(HOUR_MS);
        assert_eq!(self.put_count(), before);
    }
}

#[test]
fn a_link_keeps_its_key_and_format_until_one_side_announces() {
    let mut rig = Rig::new();
    for role in ROLES {
        rig.exchange(role, "before");
        let (slot, bytes) = rig.device(role).puts().pop().unwrap();
        let opened = envelope::open(&rig.keys(), role.writes(), slot, None, &bytes).unwrap();
        assert_eq!(Payload::decode(&opened.payload).unwrap().1, None);
        assert_eq!(rig.device(role).link().protection(), Protection::TooOld);
    }
    assert_eq!(rig.exposed(rig.a.keys.as_ref()), 2);
    rig.upgrade();
    rig.assert_settled();
    for role in ROLES {
        assert_eq!(rig.device(role).link().protection(), Protection::Protected);
    }
}

#[test]
fn a_message_takes_three_envelopes_and_its_key_goes_within_two_delays() {
    let mut rig = Rig::upgraded();
    for role in ROLES {
        let before = rig.put_count();
        rig.send(role, "secret");
        assert_eq!(rig.exposed(rig.a.keys.as_ref()), 1);
        rig.advance(2 * timing::ACK_DELAY_MS);
        rig.assert_settled();
        assert_eq!(rig.put_count(), before + 3);
    }
}

#[test]
fn an_outbox_that_never_empties_still_leaves_its_epoch() {
    let mut rig = Rig::upgraded();
    let before = rig.a.link().keys().epoch(Direction::AToB);
    let texts: Vec<_> = (0..=timing::EPOCH_ROWS_MAX)
        .map(|n| n.to_string())
        .collect();
    for text in &texts {
        assert_eq!(rig.b.link().read_epoch(), before);
        // The acknowledgement of each text is read only once the next one is queued.
        rig.set_visible(Role::A, false);
        rig.send(Role::B, "reply");
        rig.queue(Role::A, text);
        rig.set_visible(Role::A, true);
        rig.run();
    }
    assert!(rig.b.link().read_epoch() > before);
    assert_eq!(rig.b.texts(), texts);
}

#[test]
fn a_restored_device_catches_up_and_sends_again_in_order() {
    for (is_upgraded, has_relay) in [(false, false), (false, true), (true, false), (true, true)] {
        for rounds in 1..4 {
            let mut rig = Rig::new();
            if is_upgraded {
                rig.upgrade();
            }
            let (saved, relay) = (rig.save(Role::A), rig.relay.clone());
            rig.upgrade();
            for _ in 0..rounds {
                rig.exchange(Role::A, "earlier");
                rig.exchange(Role::B, "earlier");
            }
            rig.set_back(Role::A, saved);
            if has_relay {
                rig.relay = relay;
            }
            rig.start(Role::A);
            rig.send(Role::A, "one");
            rig.exchange(Role::A, "two");
            assert_eq!(rig.b.texts()[rounds..], ["one", "two"]);
            rig.assert_settled();
        }
    }
}

#[test]
fn two_devices_that_have_erased_each_others_write_keys_recover() {
    let mut rig = Rig::upgraded();
    for (role, epoch) in [(Role::A, 7), (Role::B, 9)] {
        let keys = rig.device(role).keys.as_mut().unwrap();
        keys.advance(role.reads(), epoch);
        rig.restart(role);
    }
    rig.send(Role::A, "from a");
    rig.exchange(Role::B, "from b");
    assert_eq!(rig.b.texts(), ["from a"]);
    assert_eq!(rig.a.texts(), ["from b"]);
    rig.assert_settled();
}

#[test]
fn a_restored_reader_erases_its_old_key_without_a_message() {
    let mut rig = Rig::upgraded();
    let saved = rig.save(Role::B);
    rig.exchange(Role::A, "secret");
    rig.set_back(Role::B, saved);
    rig.start(Role::B);
    rig.advance(MINUTE_MS);
    rig.assert_settled();
}

#[test]
fn a_crash_at_any_point_of_the_upgrade_loses_nothing_and_keeps_no_key() {
    for role in ROLES {
        for point in 1.. {
            let mut rig = Rig::new();
            rig.tell(Role::B, |link, _, _| link.announce_epochs());
            rig.queue(Role::A, "from a");
            rig.queue(Role::B, "from b");
            let device = rig.device(role);
            device.crash_at = Some(device.points + point);
            rig.advance(MINUTE_MS);
            if rig.device(role).link.is_some() {
                break;
            }
            rig.start(role);
            rig.upgrade();
            assert_eq!(rig.b.texts(), ["from a"]);
            assert_eq!(rig.a.texts(), ["from b"]);
            rig.assert_settled();
        }
    }
}

#[test]
fn stale_copies_and_a_long_absence_are_not_reported() {
    let mut rig = Rig::upgraded();
    rig.b.crash();
    rig.send(Role::A, "one");
    let stale = rig.relay.clone();
    rig.start(Role::B);
    rig.advance(MINUTE_MS);
    rig.relay = stale;
    rig.close_watches(WatchClose::GoingAway);
    rig.restart(Role::B);
    rig.advance(MINUTE_MS);
    rig.assert_settled();
    rig.b.crash();
    rig.now_ms += 60 * DAY_MS;
    rig.exchange(Role::A, "two");
    rig.start(Role::B);
    rig.advance(MINUTE_MS);
    assert_eq!(rig.b.texts(), ["one", "two"]);
    rig.assert_settled();
}

#[test]
fn the_envelope_that_ends_an_epoch_is_repeated_if_the_relay_loses_it() {
    let mut rig = Rig::upgraded();
    rig.send(Role::A, "secret");
    rig.advance(timing::ACK_DELAY_MS);
    let relay = rig.relay.clone();
    rig.set_visible(Role::B, false);
    rig.advance(MINUTE_MS);
    assert_eq!(rig.exposed(rig.b.keys.as_ref()), 1);
    rig.relay = relay;
    rig.close_watches(WatchClose::GoingAway);
    rig.set_visible(Role::B, true);
    rig.advance(MINUTE_MS);
    rig.assert_settled();
}

#[test]
fn junk_moves_no_read_key_and_gets_one_answer() {
    let mut rig = Rig::upgraded();
    rig.exchange(Role::A, "one");
    let (last, mut junk) = rig.a.puts().pop().unwrap();
    let (epoch, before) = (rig.b.link().read_epoch(), rig.put_count());
    for (slot, named) in (last + 1..).zip([1, 1, 1, epoch + 1, 1 << 20, u32::MAX]) {
        junk[2..10].copy_from_slice(&slot.to_be_bytes());
        junk[10..14].copy_from_slice(&named.to_be_bytes());
        rig.plant(Direction::AToB, slot, junk.clone());
    }
    rig.advance(HOUR_MS);
    assert_eq!(rig.b.link().read_epoch(), epoch);
    assert_eq!(rig.put_count(), before + 1);
    assert_eq!(rig.b.snapshot.row.passed_over, 3);
    rig.send(Role::A, "two");
    assert_eq!(rig.b.texts(), ["one", "two"]);
}
