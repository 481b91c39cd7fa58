//! Simulated days of chat, and the pauses after unopened and refused notifications.

use rand_chacha::ChaCha8Rng;
use rand_core::SeedableRng as _;

use super::*;

const MINUTE_MS: u64 = 60_000;
const HOUR_MS: u64 = 60 * MINUTE_MS;
const DAY_MS: u64 = 24 * HOUR_MS;

/// Drives a schedule as a notifier does.
struct Chat {
    schedule: Schedule,
    rng: ChaCha8Rng,
    now_ms: u64,
    /// The newest position, which all groups share.
    position: u64,
    outcome: PushOutcome,
    /// The time and the group of each request.
    posts: Vec<(u64, String)>,
}

impl Chat {
    fn new(seed: u64, outcome: PushOutcome) -> Self {
        Self {
            schedule: Schedule::default(),
            rng: ChaCha8Rng::seed_from_u64(seed),
            now_ms: 0,
            position: 0,
            outcome,
            posts: Vec::new(),
        }
    }

    fn write(&mut self, group: &str) {
        self.position += 1;
        let positions = self.position..=self.position;
        self.schedule.handle_stored(group, positions, self.now_ms);
    }

    fn wait(&mut self, duration_ms: u64) {
        let end_ms = self.now_ms + duration_ms;
        while let Some(wait_ms) = self.schedule.timeout_ms(self.now_ms)
            && self.now_ms + wait_ms <= end_ms
        {
            self.now_ms += wait_ms;
            let due = self.schedule.poll(self.now_ms).unwrap();
            if due.group == "muted" {
                self.schedule.handle_skipped(&due);
            } else {
                post(&mut self.schedule, self.outcome, self.now_ms);
                self.posts.push((self.now_ms, due.group));
            }
        }
        self.now_ms = end_ms;
    }

    /// Writes about two messages a minute, among events that aren't a look at the phone.
    fn run(&mut self, groups: u64, duration_ms: u64) {
        let end_ms = self.now_ms + duration_ms;
        while self.now_ms < end_ms {
            let group = (self.rng.next_u64() % groups).to_string();
            match self.rng.next_u64() % 50 {
                0 => self.schedule.handle_seen(&group, self.position),
                1 => self.schedule.handle_deleted(&group),
                2 => self.write("muted"),
                _ => self.write(&group),
            }
            let gap_ms = self.rng.next_u64() % MINUTE_MS;
            self.wait(gap_ms.min(end_ms - self.now_ms));
        }
    }

    fn look(&mut self, groups: u64) {
        for group in 0..groups {
            self.schedule.handle_seen(&group.to_string(), self.position);
            self.schedule.handle_looked(self.now_ms);
            self.wait(50);
        }
    }

    /// The pauses between the requests about one group that gets a message every ten seconds.
    fn pauses_in_minutes(&mut self, count: usize) -> Vec<u64> {
        while self.posts.len() <= count {
            self.write("a");
            self.wait(10_000);
        }
        let pairs = self.posts.windows(2);
        pairs
            .map(|pair| (pair[1].0 - pair[0].0) / MINUTE_MS)
            .collect()
    }
}

#[test]
fn ignored_phone_gets_at_most_50_a_day_and_is_notified_promptly_after_a_look() {
    for seed in 0..8 {
        for groups in [1, 5, 60] {
            for restarts in [0, 11] {
                let case = format!("seed {seed}, {groups} groups, {restarts} restarts");
                let mut chat = Chat::new(seed, Accepted);
                for _ in 0..=restarts {
                    chat.schedule = Schedule::with_unopened(chat.schedule.unopened());
                    chat.run(groups, DAY_MS / (restarts + 1));
                }
                let count = chat.posts.len();
                println!("{case}: {count}");
                assert!((24..=50).contains(&count), "{case}: {count}");

                // A group's own interval applies after a look too.
                while chat.now_ms < chat.posts.last().unwrap().0 + INTERVAL_MS {
                    chat.wait(INTERVAL_MS);
                }
                let count = chat.posts.len();
                chat.look(groups);
                chat.write("0");
                chat.wait(GRACE_MS);
                assert_eq!(chat.posts[count..], [(chat.now_ms, "0".into())], "{case}");
            }
        }
    }
}

#[test]
fn refusing_service_gets_at_most_30_requests_a_day_even_if_the_phone_looks() {
    for outcome in [Refused, RateLimited] {
        let mut chat = Chat::new(1, outcome);
        for _ in 0..24 {
            chat.look(5);
            chat.run(5, HOUR_MS);
        }
        let count = chat.posts.len();
        assert!((24..=30).contains(&count), "{outcome:?}: {count}");
    }
}

#[test]
fn pause_doubles_up_to_an_hour() {
    for outcome in [Accepted, Refused] {
        let pauses = Chat::new(0, outcome).pauses_in_minutes(8);
        assert_eq!(pauses, [1, 2, 4, 8, 16, 32, 60, 60], "{outcome:?}");
    }
}

#[test]
fn accepted_test_ends_the_pause_after_refusals_but_is_no_look() {
    for (outcome, is_due) in [(Refused, true), (Accepted, false)] {
        let mut chat = Chat::new(0, outcome);
        chat.pauses_in_minutes(4);
        chat.write("a");
        chat.wait(INTERVAL_MS);
        let (schedule, now_ms) = (&mut chat.schedule, chat.now_ms);
        assert!(!schedule.is_paused(now_ms), "a test may be posted");
        assert_eq!(schedule.poll(now_ms), None);
        schedule.handle_posted(None, Posted::new(Accepted, None), now_ms);
        assert_eq!(schedule.poll(now_ms).is_some(), is_due, "{outcome:?}");
    }
}

#[test]
fn quiet_group_is_notified_at_once_or_else_before_the_busy_one() {
    for (pauses, wait_ms) in [(10, GRACE_MS), (11, HOUR_MS)] {
        let mut chat = Chat::new(0, Accepted);
        chat.pauses_in_minutes(pauses);
        chat.posts.clear();
        chat.write("a");
        chat.wait(INTERVAL_MS);
        chat.write("quiet");
        chat.wait(wait_ms);
        assert_eq!(chat.posts[0].1, "quiet");
        assert_eq!(chat.posts.len(), 1);
    }
}
