//! Receipts on a relay that loses blobs. `make sim` runs further seeds.

use sealpost_testkit::tier::by_tier;
use sealpost_tests::simulations::receipt::{burst, run};

#[test]
fn every_message_arrives_once_and_none_counts_as_delivered_too_early() {
    let histories = by_tier(8, 100);
    let (mut lost, mut resent) = (0, 0);
    for seed in 0..histories {
        let history = run(seed);
        assert_eq!(
            history.violation, None,
            "make sim ONLY=receipts SEED={seed}"
        );
        lost += history.lost;
        resent += history.resent;
    }
    assert!(lost > 10 * histories, "{lost} lost blobs");
    assert!(resent > 5 * histories, "{resent} resent copies");
}

#[test]
fn receipts_add_at_most_a_fifth_to_a_burst_in_a_group_of_32() {
    for &interval_ms in by_tier(&[100][..], &[0, 100, 250]) {
        let (copies, others) = burst(32, 100, interval_ms).unwrap();
        println!("{interval_ms} ms apart: {copies} copies, {others} other pushes");
        assert!(others * 5 <= copies, "{others} beside {copies}");
    }
}

#[test]
fn the_same_seed_gives_the_same_history() {
    assert_eq!(run(4), run(4));
}
