use proptest::prelude::*;

use super::*;

const START_MS: u64 = 1_800_000_000_000;
const HOUR_MS: u64 = 3_600_000;
const LIFE_MS: u64 = 30 * DAY_MS;

#[derive(Clone)]
struct Machine {
    timeline: Timeline,
    true_ms: u64,
    error_days: i64,
    uptime: Uptime,
}

impl Machine {
    fn new() -> Self {
        let mut machine = Self {
            timeline: Timeline::starting_at(START_MS),
            true_ms: START_MS,
            error_days: 0,
            uptime: Uptime { origin: 0, ms: 0 },
        };
        machine.run(0);
        machine
    }

    fn run(&mut self, ms: u64) {
        (self.true_ms, self.uptime.ms) = (self.true_ms + ms, self.uptime.ms + ms);
        let error_ms = self.error_days * DAY_MS.cast_signed();
        let (wall_ms, uptime) = (self.true_ms.saturating_add_signed(error_ms), self.uptime);
        self.timeline.advance(Reading { wall_ms, uptime });
    }

    fn sleep(&mut self, ms: u64) {
        self.true_ms += ms;
        self.run(0);
    }

    fn reboot(&mut self, off_ms: u64, error_days: i64) {
        let origin = self.uptime.origin + 1;
        (self.uptime, self.error_days) = (Uptime { origin, ms: 0 }, error_days);
        self.sleep(off_ms);
    }

    fn has_expired(&self, stamp_ms: u64) -> bool {
        self.timeline.now_ms() + self.timeline.gaps_within(LIFE_MS) >= stamp_ms + LIFE_MS
    }
}

proptest! {
    /// Each round has an absence, a run with a wrong clock, and a run with the right one.
    #[test]
    fn nothing_expires_early_if_each_error_is_corrected_within_a_day(
        rounds in prop::collection::vec((0..400_u64, -500..500_i64, 0..24_u64, 24..200_u64), 1..20),
    ) {
        let (mut machine, mut stored) = (Machine::new(), Vec::new());
        for (off_hours, error_days, wrong_hours, right_hours) in rounds {
            machine.reboot(off_hours * HOUR_MS, 0);
            machine.run(DAY_MS);
            for (error_days, hours) in [(error_days, wrong_hours), (0, right_hours)] {
                machine.reboot(0, error_days);
                stored.push((machine.timeline.now_ms(), machine.true_ms));
                machine.run(hours * HOUR_MS);
                for (stamp_ms, true_ms) in &stored {
                    // An error of a day counts at once.
                    let is_young = machine.true_ms - true_ms < LIFE_MS - DAY_MS - HOUR_MS;
                    prop_assert!(!(is_young && machine.has_expired(*stamp_ms)));
                }
            }
        }
    }

    #[test]
    fn with_a_right_clock_nothing_expires_early_or_outlasts_a_day_of_uptime(
        rounds in prop::collection::vec((0..400_u64, any::<bool>(), 0..40_u64), 1..40),
    ) {
        let (mut machine, mut stored) = (Machine::new(), Vec::new());
        for (off_hours, is_asleep, on_hours) in rounds {
            match is_asleep {
                true => machine.sleep(off_hours * HOUR_MS),
                false => machine.reboot(off_hours * HOUR_MS, 0),
            }
            stored.push((machine.timeline.now_ms(), machine.true_ms));
            machine.run(on_hours * HOUR_MS);
            let mut later = machine.clone();
            later.run(DAY_MS);
            for (stamp_ms, true_ms) in stored.iter().copied() {
                let has_expired = |at: &Machine| at.true_ms - true_ms >= LIFE_MS;
                prop_assert!(!machine.has_expired(stamp_ms) || has_expired(&machine));
                prop_assert_eq!(later.has_expired(stamp_ms), has_expired(&later));
                let on_wall = machine.timeline.on_wall(stamp_ms + LIFE_MS, LIFE_MS);
                prop_assert_eq!(on_wall, true_ms + LIFE_MS);
            }
        }
    }
}

#[test]
fn jump_late_in_the_grace_of_another_has_its_own() {
    let mut machine = Machine::new();
    machine.sleep(3 * DAY_MS);
    machine.run(23 * HOUR_MS);
    machine.reboot(0, 40);
    machine.run(23 * HOUR_MS);
    assert!(!machine.has_expired(START_MS));
    machine.run(HOUR_MS);
    assert!(machine.has_expired(START_MS));
}

#[test]
fn time_off_counts_after_the_correction_of_a_clock_that_was_long_ahead() {
    let mut machine = Machine::new();
    machine.reboot(0, 400);
    machine.run(2 * DAY_MS);
    machine.reboot(0, 0);
    let stamp_ms = machine.timeline.now_ms();
    machine.reboot(LIFE_MS, 0);
    machine.run(DAY_MS);
    assert!(machine.has_expired(stamp_ms));
}

#[test]
fn gap_after_a_crash_ages_what_was_stored_since_the_last_save() {
    let mut machine = Machine::new();
    machine.timeline.is_running = true;
    machine.reboot(LIFE_MS, 0);
    let after_ms = machine.timeline.now_ms();
    machine.run(DAY_MS);
    assert!(machine.has_expired(START_MS + SAVE_INTERVAL_MS));
    assert!(!machine.has_expired(after_ms));
}

#[test]
fn gap_counts_in_a_cluster_only_if_the_other_relays_saw_it() {
    let running = Machine::new();
    let [mut first, mut second, mut wrong] = [(); 3].map(|()| running.clone());
    first.reboot(LIFE_MS, 0);
    second.reboot(LIFE_MS + 5, 0);
    second.timeline.merge(&first.timeline);
    second.run(DAY_MS);
    assert!(second.has_expired(START_MS));

    wrong.reboot(0, 40);
    let mut right = running.clone();
    right.timeline.merge(&wrong.timeline);
    wrong.timeline.merge(&running.timeline);
    for relay in [&mut right, &mut wrong] {
        relay.run(2 * DAY_MS);
        assert!(!relay.has_expired(START_MS));
    }
}

#[test]
fn clock_that_is_hours_ahead_in_a_cluster_adds_its_lead_only_once() {
    let mut right = Machine::new();
    for _ in 0..40 {
        let mut ahead = right.clone();
        ahead.reboot(23 * HOUR_MS, 0);
        right.run(SAVE_INTERVAL_MS);
        right.timeline.merge(&ahead.timeline);
    }
    let error_ms = right.timeline.now_ms() - right.true_ms;
    assert!(error_ms <= 23 * HOUR_MS, "{error_ms}");
}

#[test]
fn stored_form_is_stable() {
    let mut machine = Machine::new();
    machine.reboot(2 * DAY_MS, 0);
    let stored = r#"{"now_ms":1800000002000,"wall_ms":1800172800000,"uptime":[1,0],"behind_ms":0,
        "is_running":false,"gaps":[{"at_ms":1800000001999,"length_ms":172798000,"grace_ms":86400000}]}"#;
    assert_eq!(serde_json::from_str(stored).ok(), Some(machine.timeline));
}
