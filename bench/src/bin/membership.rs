//! Counts the manifests and envelope bytes that one admission to an idle group sends, with the
//! engine's rule and with the one that `TrueSeal` published. The result is deterministic.

use sealpost_tests::fixtures::terminal::say;
use sealpost_tests::simulations::membership::{Admission, Rule, Traffic};

fn main() {
    let admissions = [
        ("into 3", Admission::New(3)),
        ("into 9", Admission::New(9)),
        ("into 17", Admission::New(17)),
        ("into 32", Admission::New(32)),
        ("into 32, after 16 removals", Admission::Old),
    ];
    say("one admission               published          engine             factor");
    for (title, admission) in admissions {
        let published = Traffic::of(admission, Rule::Published);
        let engine = Traffic::of(admission, Rule::Product);
        say(&format!(
            "{title:<27} {:>3} blobs {:>5.1} kB  {:>3} blobs {:>5.1} kB  {:.2}x, bytes {:.2}x",
            published.blobs,
            kilobytes(published),
            engine.blobs,
            kilobytes(engine),
            engine.blobs as f64 / published.blobs as f64,
            engine.bytes as f64 / published.bytes as f64,
        ));
    }
}

fn kilobytes(traffic: Traffic) -> f64 {
    traffic.bytes as f64 / 1_000.0
}
