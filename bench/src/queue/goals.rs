//! The relay's speed goals and their measured values.
//!
//! Ratios are taken within each round, where both sides ran under the same conditions, and the
//! median over the rounds counts. Against a peer, the worse of the ratios with and without a
//! consumer counts.

use super::cell::Cell;
use super::load::{Load, SIZES, size_name};
use super::run::{GOAL_BYTES, GOAL_DEPTH, Results};
use super::system::System;
use super::table::{grid, number};
use crate::figures::median;

/// One goal and what came out.
struct Goal {
    text: String,
    floor: Option<f64>,
    aim: Option<f64>,
    is_upper: bool,
    measured: f64,
}

impl Goal {
    /// Something that should be at least this much.
    fn at_least(text: String, floor: f64, aim: f64, measured: f64) -> Self {
        Self {
            text,
            floor: Some(floor),
            aim: Some(aim),
            is_upper: false,
            measured,
        }
    }

    /// Something that should be at most this much.
    fn at_most(text: &str, floor: f64, aim: f64, measured: f64) -> Self {
        Self {
            is_upper: true,
            ..Self::at_least(text.to_owned(), floor, aim, measured)
        }
    }

    fn verdict(&self) -> &'static str {
        let reaches = |bound: f64| {
            if self.is_upper {
                self.measured <= bound
            } else {
                self.measured >= bound
            }
        };
        if self.measured.is_nan() {
            "not measured"
        } else if self.aim.is_some_and(reaches) {
            "aim"
        } else if self.floor.is_some_and(reaches) {
            "ok"
        } else if self.floor.is_none() {
            // Without a floor there is nothing to miss.
            "below aim"
        } else {
            "MISSED"
        }
    }

    fn row(&self) -> Vec<String> {
        let bound =
            |bound: Option<f64>| bound.map_or_else(|| "–".to_owned(), |one| one.to_string());
        vec![
            self.text.clone(),
            bound(self.floor),
            bound(self.aim),
            number(self.measured),
            self.verdict().to_owned(),
        ]
    }
}

/// All goals, as a table.
pub(super) fn render(results: &Results) -> String {
    let mut goals = store_goals(results);
    goals.extend(release_goals(results));
    goals.extend(peer_goals(results));
    goals.extend(size_goals(results));
    goals.extend(cost_goals(results));
    goals.extend(sync_goals(results));
    goals.extend(latency_goals(results));
    let rows: Vec<Vec<String>> = goals.iter().map(Goal::row).collect();
    let head = ["goal", "floor", "aim", "measured", ""];
    format!("\n### Goals\n\n{}", grid(&head, &rows))
}

fn at(bytes: usize, in_flight: usize, is_online: bool) -> Load {
    Load {
        bytes,
        in_flight,
        is_online,
    }
}

/// The median over the rounds of the ratio of two rates.
fn ratio(results: &Results, ours: (System, Load), theirs: (System, Load)) -> f64 {
    median(&ratios(results, ours, theirs))
}

/// The ratio of two rates in each round.
fn ratios(results: &Results, ours: (System, Load), theirs: (System, Load)) -> Vec<f64> {
    let cells = |key| results.cells.get(&key).into_iter().flatten();
    cells(ours)
        .zip(cells(theirs))
        .filter_map(|(ours, theirs)| Some(ours.as_ref()?.per_second / theirs.as_ref()?.per_second))
        .collect()
}

/// The relay may be 5 % slower than the baseline. One load varies by more than that, so each goal
/// is the median over all rounds and depths of one size.
fn release_goals(results: &Results) -> Vec<Goal> {
    let rows = [
        (System::Relay, System::OldRelay, "reused sessions"),
        (
            System::RelayFresh,
            System::OldRelayFresh,
            "connection per push",
        ),
    ];
    let mut goals = Vec::new();
    for (ours, theirs, name) in rows {
        for bytes in SIZES {
            let keys = results.cells.keys();
            let ratios: Vec<f64> = keys
                .filter(|(system, load)| *system == ours && load.bytes == bytes)
                .flat_map(|(_, load)| ratios(results, (ours, *load), (theirs, *load)))
                .collect();
            let text = format!("relay / baseline, {name}, {}", size_name(bytes));
            goals.push(Goal::at_least(text, 0.95, 1.0, median(&ratios)));
        }
    }
    goals
}

fn store_goals(results: &Results) -> Vec<Goal> {
    let mut goals = Vec::new();
    let bounds = [(12.0, 20.0), (5.0, 8.0), (1.4, 2.5)];
    for (bytes, (floor, aim)) in SIZES.into_iter().zip(bounds) {
        let load = at(bytes, GOAL_DEPTH, false);
        let measured = ratio(results, (System::Store, load), (System::OneByOne, load));
        let text = format!("store, put / transaction per push, {}", size_name(bytes));
        goals.push(Goal::at_least(text, floor, aim, measured));
    }
    let bounds = [(0.45, 0.65), (0.4, 0.55), (0.35, 0.5)];
    for (bytes, (floor, aim)) in SIZES.into_iter().zip(bounds) {
        let ours = (System::Store, at(bytes, GOAL_DEPTH, true));
        let log = (System::Log, at(bytes, GOAL_DEPTH, false));
        let text = format!("store, online path / bare log, {}", size_name(bytes));
        goals.push(Goal::at_least(text, floor, aim, ratio(results, ours, log)));
    }
    goals
}

/// The worse of the ratios with and without consumers.
fn worse(results: &Results, ours: System, theirs: System, bytes: usize) -> f64 {
    let of = |is_online| {
        let load = at(bytes, GOAL_DEPTH, is_online);
        ratio(results, (ours, load), (theirs, load))
    };
    // `min` would hide a NaN.
    let (online, offline): (f64, f64) = (of(true), of(false));
    if offline < online || offline.is_nan() {
        offline
    } else {
        online
    }
}

/// Against the peers without TLS.
fn peer_goals(results: &Results) -> Vec<Goal> {
    let goals = [
        (System::Relay, System::Nats, 3.0, 4.0),
        (System::Relay, System::NatsShared, 3.0, 4.0),
        (System::Relay, System::Postgres, 1.5, 2.0),
        (System::Relay, System::RabbitMq, 1.0, 1.5),
        (System::Relay, System::Redis, 0.4, 1.0),
        (System::RelayOnPostgres, System::Postgres, 1.5, 2.0),
        (System::TwoRelays, System::Postgres, 1.5, 2.0),
    ];
    Vec::from(goals.map(|(ours, theirs, floor, aim)| {
        let text = format!("{} / {}", ours.name(), theirs.name());
        Goal::at_least(text, floor, aim, worse(results, ours, theirs, GOAL_BYTES))
    }))
}

/// Against every peer over TLS, and against the disk, at each size.
fn size_goals(results: &Results) -> Vec<Goal> {
    let mut goals = Vec::new();
    for bytes in SIZES {
        for theirs in System::ALL.into_iter().filter(|one| one.is_secured()) {
            let text = format!("relay / {}, {}", theirs.name(), size_name(bytes));
            goals.push(Goal::at_least(
                text,
                1.0,
                1.5,
                worse(results, System::Relay, theirs, bytes),
            ));
        }
        for (is_online, who) in [(true, "with"), (false, "without")] {
            let ours = (System::Relay, at(bytes, GOAL_DEPTH, is_online));
            let measured = ratio(results, ours, (System::Log, at(bytes, GOAL_DEPTH, false)));
            let text = format!("relay {who} receivers / bare log, {}", size_name(bytes));
            goals.push(Goal {
                floor: None,
                ..Goal::at_least(text, 0.6, 0.6, measured)
            });
        }
    }
    goals
}

fn cost_goals(results: &Results) -> Vec<Goal> {
    let cells = |system, is_online| results.cells(system, at(GOAL_BYTES, GOAL_DEPTH, is_online));
    let pairs = cells(System::RelayFresh, false)
        .into_iter()
        .zip(cells(System::RelayHandshake, false));
    let fresh = Vec::from_iter(pairs.map(|(push, handshake)| push.cpu / handshake.cpu));
    let across = cells(System::TwoRelays, true).into_iter();
    let across_ms = Vec::from_iter(across.map(|cell| cell.deliver.p50 * 1_000.0));
    let mut goals = vec![
        Goal::at_most(
            "relay, CPU of a connection with / without a push",
            1.5,
            1.25,
            median(&fresh),
        ),
        Goal::at_most(
            "two relays, push → deliver p50, 64 in flight, ms",
            25.0,
            10.0,
            median(&across_ms),
        ),
    ];
    for system in [System::Relay, System::RelayOnPostgres] {
        let rounds = results.scale.get(&system).into_iter().flatten();
        let growth = Vec::from_iter(rounds.map(|[few, many]| many.cpu / few.cpu));
        let text = format!("{}, CPU per push with ten times the inboxes", system.name());
        goals.push(Goal::at_most(&text, 1.3, 1.1, median(&growth)));
    }
    goals
}

fn sync_goals(results: &Results) -> Vec<Goal> {
    let bounds = [(1, 1.05, 1.0), (16, 0.2, 0.1), (GOAL_DEPTH, 0.08, 0.03)];
    let goals = bounds.into_iter().map(|(in_flight, floor, aim)| {
        let load = at(GOAL_BYTES, in_flight, true);
        let measured = results.syncs.get(&(System::Relay, load));
        let text = format!("relay, syncs per push with its delete, {in_flight} in flight");
        Goal::at_most(&text, floor, aim, measured.copied().unwrap_or(f64::NAN))
    });
    goals.collect()
}

fn latency_goals(results: &Results) -> Vec<Goal> {
    let in_f = |in_flight, of: fn(&Cell) -> f64| {
        let load = at(GOAL_BYTES, in_flight, true);
        let cells = results.cells.get(&(System::Relay, load));
        let cells = cells.into_iter().flatten().zip(&results.appends);
        let times: Vec<f64> = cells
            .filter_map(|(cell, append)| Some(of(cell.as_ref()?) / append))
            .collect();
        median(&times)
    };
    let p99: fn(&Cell) -> f64 = |cell| cell.deliver.p99;
    // Checkpoints come every few megabytes, so each of these loads sees some.
    let worst = SIZES
        .into_iter()
        .flat_map(|bytes| results.cells(System::Relay, at(bytes, GOAL_DEPTH, true)))
        .map(|cell| cell.confirm.worst / results.append())
        .fold(f64::NAN, f64::max);
    vec![
        Goal::at_most(
            "relay, push → deliver p50, 1 in flight, F",
            10.0,
            5.0,
            in_f(1, |cell| cell.deliver.p50),
        ),
        Goal::at_most(
            "relay, push → deliver p99, 1 in flight, F",
            40.0,
            20.0,
            in_f(1, p99),
        ),
        Goal::at_most(
            "relay, push → deliver p99, 64 in flight, F",
            100.0,
            50.0,
            in_f(GOAL_DEPTH, p99),
        ),
        Goal {
            aim: None,
            ..Goal::at_most(
                "relay, worst acknowledgement of all, 64 in flight, F",
                300.0,
                300.0,
                worst,
            )
        },
    ]
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_goal_is_missed_on_the_wrong_side_of_its_floor_only() {
        let verdict = |measured| Goal::at_least(String::new(), 3.0, 4.0, measured).verdict();
        assert_eq!(verdict(2.9), "MISSED");
        assert_eq!(verdict(3.0), "ok");
        assert_eq!(verdict(4.0), "aim");
        assert_eq!(verdict(f64::NAN), "not measured");
        let verdict = |measured| Goal::at_most("", 1.05, 1.0, measured).verdict();
        assert_eq!(verdict(1.1), "MISSED");
        assert_eq!(verdict(1.0), "aim");
    }
}
