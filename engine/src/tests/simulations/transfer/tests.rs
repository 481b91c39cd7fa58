//! File transfers under simulated faults. `make sim` runs further seeds.

use sealpost_testkit::tier::by_tier;

use crate::tests::simulations::transfer::{run, run_logged};

#[test]
fn files_arrive_intact_and_no_fault_costs_more_than_16_mib() {
    let histories = by_tier(100, 10_000);
    let (mut crashes, mut repeated_chunks, mut arrivals) = (0, 0, 0);
    for seed in 0..histories {
        let history = run(seed);
        assert_eq!(
            history.violation, None,
            "make sim ONLY=transfers SEED={seed}"
        );
        crashes += history.crashes;
        repeated_chunks += history.repeated_chunks;
        arrivals += history.arrivals;
    }
    assert!(crashes > 5 * histories, "{crashes} crashes");
    assert!(
        repeated_chunks > 20 * histories,
        "{repeated_chunks} repeated chunks"
    );
    assert!(arrivals > histories, "{arrivals} arrivals");
}

#[test]
fn the_same_seed_gives_the_same_history() {
    assert_eq!(run_logged(7), run_logged(7));
}
