//! Real programs whose clocks are wrong.

use std::time::Instant;

use sealpost_tests::fixtures::device_process::{Device, pair};
use sealpost_tests::fixtures::relay_process::RelayProcess;
use sealpost_tests::fixtures::settle::settle;
use sealpost_tests::fixtures::stepped_clock::DAY;

#[test]
fn sender_that_is_70_days_behind_is_told_and_loses_nothing() -> anyhow::Result<()> {
    let relay = RelayProcess::start()?;
    let (mut ash, birch) = (Device::new("a", "Ash")?, Device::new("b", "Birch")?);
    pair(&ash, &birch, "Trees", &relay.address()?)?;
    birch.run_well(&["receipts", "off"])?;
    birch.run_well(&["send", "hello", "--wait", "20"])?;
    ash.run_well(&["send", "on time", "--wait", "20"])?;
    birch.run_well(&["send", "hello again", "--wait", "20"])?;

    ash.step_clock(-70 * DAY)?;
    let started = Instant::now();
    let sent = ash.run(&["send", "from the past", "--wait", "5"])?;
    assert!(started.elapsed().as_secs() >= 5, "it may yet be confirmed");
    let error = sent.error.unwrap_or_default();
    assert_eq!(error["code"], "still-waiting");
    assert!(error["why"].to_string().contains("clock of Birch"));
    birch.run_well(&["send", "anything new?", "--wait", "20"])?;
    for device in [&ash, &birch] {
        let issues = serde_json::to_string(&device.run_well(&["issues"])?)?;
        assert!(issues.contains("memberClock"), "{issues}");
    }
    let _birch_daemon = birch.start_daemon()?;

    ash.step_clock(0)?;
    let _ash_daemon = ash.start_daemon()?;
    settle(&[&ash, &birch])?;
    assert!(birch.lists("from the past")?);
    Ok(())
}
