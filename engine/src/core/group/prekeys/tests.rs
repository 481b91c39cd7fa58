use rand_chacha::ChaCha8Rng;
use rand_core::SeedableRng as _;

use super::*;

const NOW_MS: u64 = 10 * ROTATION_AGE_MS;

#[derive(Clone)]
struct Side {
    exchange: Exchange,
    activity: Activity,
    rng: ChaCha8Rng,
}

impl Side {
    fn new(seed: u64) -> Self {
        let mut rng = ChaCha8Rng::seed_from_u64(seed);
        Self {
            exchange: Exchange::new(NOW_MS, &mut rng),
            activity: Activity::default(),
            rng,
        }
    }

    fn hear(&mut self, from: &Self) -> Reaction {
        let (offer, status) = (from.exchange.offer(), from.exchange.status());
        self.exchange
            .handle_announcement(offer, status, &mut self.activity)
    }

    fn answer(&mut self, from: &Self, has_missing: bool) -> Reaction {
        self.exchange
            .handle_query(from.exchange.status(), has_missing, &mut self.activity)
    }

    fn rotate(&mut self, now_ms: u64) -> bool {
        self.exchange
            .rotate(&mut self.activity, now_ms, &mut self.rng)
    }
}

fn pair() -> (Side, Side) {
    let (mut reader, mut writer) = (Side::new(1), Side::new(2));
    assert_eq!(writer.hear(&reader), Reaction::Confirm);
    assert_eq!(reader.hear(&writer), Reaction::Confirm);
    assert_eq!(writer.exchange.protection(NOW_MS), Protection::Waiting);
    assert_eq!(writer.hear(&reader), Reaction::Nothing);
    (reader, writer)
}

#[test]
fn only_a_used_prekey_is_replaced_after_an_hour_or_when_the_clock_went_back() {
    let (mut reader, writer) = pair();
    assert_eq!(reader.answer(&writer, false), Reaction::Nothing);
    assert!(!reader.rotate(u64::MAX));
    reader.answer(&writer, true);
    assert!(!reader.rotate(NOW_MS + ROTATION_AGE_MS - 1));
    assert!(reader.clone().rotate(NOW_MS - 1));
    assert!(reader.rotate(NOW_MS + ROTATION_AGE_MS));
}

#[test]
fn secret_is_erased_by_an_announcement_and_not_by_a_query_or_the_clock() {
    let (mut reader, mut writer) = pair();
    reader.answer(&writer, true);
    reader.rotate(0);
    assert_eq!(writer.hear(&reader), Reaction::Rewrap);
    assert_eq!(reader.answer(&writer, true), Reaction::Repeat);
    assert!(!reader.rotate(u64::MAX) && reader.exchange.previous.is_some());
    let shown = |side: &Side| side.exchange.protection(UNCONFIRMED_SHOWN_AFTER_MS + 1);
    assert_eq!(shown(&reader), Protection::Unconfirmed { since_ms: 0 });
    assert_eq!(reader.hear(&writer), Reaction::Nothing);
    assert_eq!(
        (reader.exchange.secrets().count(), shown(&reader)),
        (1, Protection::Protected)
    );
}

#[test]
fn restored_prekey_is_refused_and_two_copies_recover_once_a_minute() {
    let (mut reader, mut writer) = pair();
    let mut copy = Side {
        rng: ChaCha8Rng::seed_from_u64(3),
        ..reader.clone()
    };
    reader.answer(&writer, true);
    reader.rotate(0);
    writer.hear(&reader);
    assert_eq!(writer.hear(&copy), Reaction::Repeat);
    for side in [&mut copy, &mut reader] {
        side.answer(&writer, true);
        assert!(side.rotate(NOW_MS));
        assert_eq!(writer.hear(side), Reaction::Rewrap);
    }
    for (after_ms, recovers) in [
        (RECOVERY_INTERVAL_MS - 1, false),
        (RECOVERY_INTERVAL_MS, true),
    ] {
        assert_eq!(copy.answer(&writer, true), Reaction::Nothing);
        assert_eq!(copy.rotate(NOW_MS + after_ms), recovers);
    }
}
