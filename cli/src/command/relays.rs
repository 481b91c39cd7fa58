//! `relays`: which relays announce themselves on this network.

use std::time::Duration;

use sealpost_engine::discovery::{Discovery, FoundRelay};
use tokio::time::{Instant, sleep_until};

use crate::arguments::Relays;
use crate::failure::{Exit, Failure};
use crate::output::Output;
use crate::report::Report;

/// How long after the last relay that was found others may still follow.
const OTHERS_FOLLOW: Duration = Duration::from_secs(1);

/// How long it is looked at most, unless a person said more: longer than it takes to tell that
/// nothing announces itself.
const LOOK_MAX: Duration = Duration::from_secs(10);

/// Longer than anybody waits, and short enough for every clock.
const WAIT_MAX: Duration = Duration::from_secs(365 * 24 * 3_600);

pub(super) async fn run(relays: &Relays, output: Output) -> Result<(), Failure> {
    let wait = relays.wait.map(Duration::from_secs);
    let Looked { found, is_blocked } = look(wait, |one| one.relay.serves_groups()).await;
    if found.is_empty() {
        return Err(Failure::new("relays-none", Exit::TimedOut).with("blocked", is_blocked));
    }
    output.print_all(found.iter().map(report))
}

/// What was found.
pub(super) struct Looked {
    pub(super) found: Vec<FoundRelay>,
    is_blocked: bool,
}

/// Looks for the relays that `is_wanted` accepts, for as long as a person said, or as it takes.
pub(super) async fn look(wait: Option<Duration>, is_wanted: fn(&FoundRelay) -> bool) -> Looked {
    let wanted =
        |discovery: &Discovery| Vec::from_iter(discovery.found().into_iter().filter(is_wanted));
    let mut discovery = Discovery::begin();
    let mut deadline = Deadline::new(wait, Instant::now());
    while !deadline.is_over(discovery.is_quiet(), discovery.is_blocked()) {
        deadline.handle_found(wanted(&discovery).len(), Instant::now());
        tokio::select! {
            () = discovery.changed() => {}
            () = sleep_until(deadline.end) => break,
        }
    }
    Looked {
        found: wanted(&discovery),
        is_blocked: discovery.is_blocked(),
    }
}

/// How long it is looked. A list that only changes, as anybody on the network can have it do,
/// makes that no longer.
struct Deadline {
    end: Instant,
    end_max: Instant,
    /// A person said for how long.
    is_explicit: bool,
    found_most: usize,
}

impl Deadline {
    /// Begins now, for as long as a person said.
    fn new(wait: Option<Duration>, now: Instant) -> Self {
        let is_explicit = wait.is_some();
        let wait = wait.unwrap_or(LOOK_MAX).min(WAIT_MAX);
        Self {
            end: now + wait,
            end_max: now + wait.max(LOOK_MAX),
            is_explicit,
            found_most: 0,
        }
    }

    /// Whether nothing more is waited for: where nothing has announced itself in time, unless a
    /// person said to wait, and where nothing can be heard in any case.
    const fn is_over(&self, is_quiet: bool, is_blocked: bool) -> bool {
        is_quiet && (is_blocked || !self.is_explicit)
    }

    /// So many relays are listed now.
    fn handle_found(&mut self, count: usize, now: Instant) {
        if count > self.found_most {
            self.found_most = count;
            self.end = self.end_max.min(now + OTHERS_FOLLOW);
        }
    }
}

fn report(found: &FoundRelay) -> Report {
    Report::FoundRelay {
        name: found.name.clone(),
        address: found.relay.to_text(),
        web: found.web.as_ref().map(|web| web.to_text()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const MOMENT: Duration = Duration::from_millis(100);

    /// How long it is looked while the list is so long, a moment after another.
    fn looked(wait: Option<u64>, mut length: impl FnMut(u32) -> usize) -> Duration {
        let begun = Instant::now();
        let mut deadline = Deadline::new(wait.map(Duration::from_secs), begun);
        for moment in 0.. {
            let now = begun + MOMENT * moment;
            if now >= deadline.end {
                return now - begun;
            }
            deadline.handle_found(length(moment), now);
        }
        unreachable!("it ends");
    }

    #[test]
    fn a_list_that_goes_on_changing_is_not_waited_for() {
        for wait in [None, Some(1), Some(10), Some(30)] {
            // As long as it was, whatever is in it.
            assert_eq!(looked(wait, |_| 3), OTHERS_FOLLOW);
            assert_eq!(
                looked(wait, |moment| moment as usize % 2 * 3),
                OTHERS_FOLLOW + MOMENT
            );
            // Longer every time.
            let longest = Duration::from_secs(wait.unwrap_or_default()).max(LOOK_MAX);
            assert_eq!(looked(wait, |moment| moment as usize + 1), longest);
        }
    }

    #[test]
    fn a_quiet_network_is_waited_for_only_where_a_person_said_so() {
        for (wait, is_quiet, is_blocked, is_over) in [
            (None, false, false, false),
            (None, true, false, true),
            (None, true, true, true),
            (Some(30), false, false, false),
            (Some(30), true, false, false),
            (Some(30), true, true, true),
            // It may still come up.
            (Some(30), false, true, false),
        ] {
            let deadline = Deadline::new(wait.map(Duration::from_secs), Instant::now());
            let found = deadline.is_over(is_quiet, is_blocked);
            assert_eq!(found, is_over, "{wait:?} {is_quiet} {is_blocked}");
        }
    }

    #[test]
    fn nothing_is_waited_for_as_long_as_was_said_and_one_relay_for_a_second() {
        assert_eq!(looked(None, |_| 0), LOOK_MAX);
        assert_eq!(looked(Some(3), |_| 0), Duration::from_secs(3));
        assert_eq!(looked(Some(30), |_| 0), Duration::from_secs(30));
        let late = looked(Some(30), |moment| usize::from(moment >= 200));
        assert_eq!(late, Duration::from_secs(21));
        let two = looked(None, |moment| 1 + usize::from(moment >= 5));
        assert_eq!(two, OTHERS_FOLLOW + MOMENT * 5);
        assert_eq!(looked(Some(u64::MAX), |_| 1), OTHERS_FOLLOW);
    }
}
