//! What a wrong clock does to everything that expires (`docs/relay/clock.md`).
//!
//! Most tests store two things at different times. The deletion of the older one shows that the
//! relay has looked at the younger one too.

#![expect(clippy::unwrap_used, reason = "a test that can't continue has failed")]

#[path = "../relay/link/client.rs"]
#[expect(dead_code, reason = "the link tests use the rest")]
mod link_client;
#[path = "../peer/mod.rs"]
#[expect(dead_code, reason = "the other suites use the rest")]
mod peer;
#[path = "../relay/wormhole/person.rs"]
#[expect(dead_code, reason = "the wormhole tests use the rest")]
mod person;
mod scene;

use std::path::Path;
use std::sync::Arc;

use sealpost_protocol::access::MemberToken;
use sealpost_protocol::extension::Response;
use sealpost_testkit::TestRelay;
use sealpost_testkit::wait::until;

use self::peer::client::{Said, Session, device};
use self::peer::extension::Extension;
use self::scene::{DAY_MS, HOUR_MS, NOW_MS, Scene};

const fn days(count: i64) -> i64 {
    count * DAY_MS.cast_signed()
}

/// Number 1 expires in 12 hours, and number 2 in 30 days.
async fn old_and_new() -> Scene {
    let scene = Scene::start().await;
    scene.store(1).await;
    scene.clock.advance(30 * DAY_MS - 12 * HOUR_MS);
    scene.store(2).await;
    scene
}

#[tokio::test]
async fn start_with_a_clock_ahead_costs_nothing_its_time() {
    for error in [days(2), days(40), days(100 * 365)] {
        let mut scene = old_and_new().await;
        scene.relay.reboot_with_clock_error(error).await;
        scene.expect_only(&[1, 2]).await;
        scene.clock.advance(23 * HOUR_MS);
        scene.expect_only(&[2]).await;
        scene.store(3).await;
        scene.relay.reboot_with_clock_error(0).await;
        scene.clock.advance(29 * DAY_MS);
        scene.expect_only(&[2, 3]).await;
        scene.clock.advance(2 * HOUR_MS);
        scene.expect_only(&[3]).await;
    }
}

#[tokio::test]
async fn jump_ahead_in_a_running_relay_costs_nothing_its_time() {
    let scene = old_and_new().await;
    scene.relay.set_clock_error(days(40));
    scene.expect_only(&[1, 2]).await;
    scene.clock.advance(23 * HOUR_MS);
    scene.expect_only(&[2]).await;
    scene.relay.set_clock_error(0);
    scene.store(3).await;
    scene.clock.advance(29 * DAY_MS);
    scene.expect_only(&[2, 3]).await;
    scene.clock.advance(2 * HOUR_MS);
    scene.expect_only(&[3]).await;
}

#[tokio::test]
async fn short_starts_with_a_wrong_clock_delete_nothing() {
    let mut scene = Scene::start().await;
    scene.store(1).await;
    for error in [40, 40, 40, 40, 0, 40, 400, -400, 40, 0] {
        scene.relay.reboot_with_clock_error(days(error)).await;
        scene.clock.advance(HOUR_MS);
        scene.expect_only(&[1]).await;
        scene.relay.stop().await;
        scene.clock.advance(12 * HOUR_MS);
    }
}

#[tokio::test]
async fn what_is_stored_under_a_clock_behind_gets_its_30_days() {
    let mut scene = Scene::start().await;
    scene.store(1).await;
    scene.relay.reboot_with_clock_error(days(-400)).await;
    scene.clock.advance(3 * DAY_MS);
    scene.store(2).await;
    scene.relay.reboot_with_clock_error(0).await;
    scene.clock.advance(27 * DAY_MS - HOUR_MS);
    scene.expect_only(&[1, 2]).await;
    scene.clock.advance(3 * DAY_MS);
    scene.expect_only(&[2]).await;
    scene.clock.advance(2 * HOUR_MS);
    scene.expect_only(&[]).await;
}

#[tokio::test]
async fn mailbox_that_is_used_under_a_clock_behind_ends_when_it_would_have() {
    for back_ms in [HOUR_MS.cast_signed(), days(31), days(365)] {
        let scene = Scene::start().await;
        scene.store(1).await;
        scene.relay.set_clock_error(-back_ms);
        assert_eq!(scene.link("PUT", 1, "", &[]).await.status, 204);
        scene.store(2).await;
        scene.relay.set_clock_error(0);
        scene.clock.advance(30 * DAY_MS - 1);
        scene.expect_only(&[1, 2]).await;
        scene.clock.advance(1);
        assert_eq!(scene.link("GET", 1, "/a2b", &[]).await.status, 404);
    }
}

#[tokio::test]
async fn correction_of_a_clock_that_was_always_behind_deletes_nothing_for_a_day() {
    let scene = Scene::start_with(TestRelay::builder(), NOW_MS - 400 * DAY_MS).await;
    scene.store(1).await;
    scene.relay.set_clock_error(days(400));
    scene.expect_only(&[1]).await;
    scene.clock.advance(23 * HOUR_MS);
    scene.expect_only(&[1]).await;
}

#[tokio::test]
async fn what_is_stored_under_a_clock_ahead_goes_after_30_days() {
    for wrong_ms in [HOUR_MS, 5 * DAY_MS] {
        let mut scene = Scene::start().await;
        scene.relay.reboot_with_clock_error(days(400)).await;
        scene.store(1).await;
        scene.clock.advance(wrong_ms);
        scene.store(2).await;
        scene.relay.reboot_with_clock_error(0).await;
        scene.clock.advance(30 * DAY_MS - wrong_ms + HOUR_MS / 2);
        scene.expect_only(&[2]).await;
    }
}

#[tokio::test]
async fn time_off_counts_after_a_day_and_only_for_what_was_stored_before() {
    let mut scene = Scene::start().await;
    scene.store(1).await;
    scene.clock.advance(15 * DAY_MS);
    scene.store(2).await;
    scene.relay.stop().await;
    scene.clock.advance(20 * DAY_MS);
    scene.relay.reboot_with_clock_error(0).await;
    scene.store(3).await;
    scene.clock.advance(DAY_MS - 1);
    scene.expect_only(&[1, 2, 3]).await;
    scene.clock.advance(1);
    scene.expect_only(&[2, 3]).await;
    scene.clock.advance(9 * DAY_MS + HOUR_MS);
    scene.expect_only(&[3]).await;
    scene.clock.advance(20 * DAY_MS - 2 * HOUR_MS);
    scene.expect_only(&[3]).await;
}

#[tokio::test]
async fn relay_that_runs_eight_hours_a_week_still_expires_things() {
    let mut scene = Scene::start().await;
    scene.store(1).await;
    for _ in 0..7 {
        scene.relay.stop().await;
        scene.clock.advance(7 * DAY_MS - 8 * HOUR_MS);
        scene.relay.reboot_with_clock_error(0).await;
        scene.clock.advance(8 * HOUR_MS);
    }
    scene.expect_only(&[]).await;
}

#[tokio::test]
async fn expiry_times_are_reported_by_the_wall_clock_after_time_off() {
    let mut scene = Scene::start().await;
    scene.store(1).await;
    scene.relay.stop().await;
    scene.clock.advance(20 * DAY_MS);
    scene.relay.reboot_with_clock_error(0).await;
    scene.store(2).await;
    for (number, day) in [(1, 30), (2, 50)] {
        let head = scene.link("GET", number, "/a2b", &[]).await;
        let expected_s = (NOW_MS + day * DAY_MS) / 1_000;
        assert_eq!(head.number("x-relay-expires"), Some(expected_s));
    }
    let first_expiry_ms = scene.relay.stats().first_expiry_ms;
    assert_eq!(first_expiry_ms, Some(NOW_MS + 30 * DAY_MS));
}

#[tokio::test]
async fn registrations_and_recent_devices_outlast_a_clock_ahead() {
    let mut scene = Scene::start().await;
    let [member, stranger] = [7, 8].map(|number| device(number).public());
    let mut session = Session::receive(&scene.relay, &device(8)).await;
    session.assert_nothing_waits().await;
    scene.relay.reboot_with_clock_error(0).await;
    let token = scene.relay.make_private("home");
    let mut session = Extension::open(&scene.relay).await;
    let member_token = MemberToken::from_bytes([1; 32]);
    let registered = session.set_group(&token, &member_token, &[member]).await;
    assert_eq!(registered, Response::Done);
    scene.relay.config_mut().life_ms = HOUR_MS;
    scene.relay.reboot_with_clock_error(days(400)).await;
    // Each deletion takes another pass, and registrations come last in a pass.
    for _ in 0..3 {
        let mut session = Session::push(&scene.relay).await;
        assert_eq!(session.store(member, b"text").await, Said::Ack);
        scene.clock.advance(2 * HOUR_MS);
        until("it is deleted", || scene.relay.stats().blobs == 0).await;
    }
    let wrong_ms = scene.clock.now_ms() + 400 * DAY_MS;
    let recent = scene.relay.operator().unregistered_keys(wrong_ms);
    assert_eq!(recent, Ok(vec![stranger]));
}

/// That release didn't record when it last ran.
#[tokio::test]
async fn first_start_on_a_store_of_0_4_keeps_its_blobs_for_a_day_whatever_the_date() {
    let directory = Arc::new(tempfile::tempdir().unwrap());
    let path = directory.path().join("inbox.db");
    let kept = Path::new(env!("CARGO_MANIFEST_DIR")).join("../tests/kept_data/0.4.0/relay");
    std::fs::copy(kept.join("inbox.db"), &path).unwrap();
    let store = rusqlite::Connection::open(&path).unwrap();
    let query = "SELECT count(*), max(expires_at) FROM blobs";
    let (blobs, expiry_s): (u64, u64) = store.query_row(query, [], |row| row.try_into()).unwrap();
    drop(store);

    let builder = TestRelay::builder().directory(directory);
    let mut scene = Scene::start_with(builder, expiry_s * 1_000 + 10 * DAY_MS).await;
    scene.relay.operator().set_private(false).unwrap();
    scene.relay.config_mut().life_ms = HOUR_MS;
    scene.relay.restart().await;
    let mut session = Session::push(&scene.relay).await;
    assert_eq!(session.store(device(1).public(), b"text").await, Said::Ack);
    scene.clock.advance(23 * HOUR_MS);
    let is_reaped = || scene.relay.stats().blobs <= blobs;
    until("the new one is deleted", is_reaped).await;
    assert_eq!(scene.relay.stats().blobs, blobs);
    scene.clock.advance(HOUR_MS);
    scene.relay.config_mut().life_ms = 30 * DAY_MS;
    scene.relay.restart().await;
    until("they are deleted", || scene.relay.stats().blobs == 0).await;
}
