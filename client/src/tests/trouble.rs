//! Tests how membership problems and groups that fail to open are reported.

use sealpost_engine::StorageFault;
use sealpost_engine::group::{Cohesion, OpenError};
use sealpost_protocol::key::SigningSecret;

use super::*;
use crate::groups::tests::cohesion_view;
use crate::view::{CohesionView, Screen};

#[tokio::test(flavor = "multi_thread")]
async fn a_group_that_another_program_held_opens_once_it_lets_go() {
    let data = tempfile::tempdir().unwrap();
    let app = App::fresh(data.path(), "default").await;
    let group = app.start_group().await;
    app.controller
        .client
        .groups
        .fail_to_open(&group, OpenError::Storage(StorageFault::InUse))
        .await;
    let view = app.controller.view().await;
    let held = Error::new(ErrorCode::Storage)
        .with_word("kind", "inUse")
        .with_reason("inUse");
    assert_eq!(view.screen, Screen::Failed);
    assert_eq!(view.failure, Some(held));
    app.controller.client.reopen_groups().await;
    let view = app.controller.view().await;
    assert_eq!((view.screen, &view.failure), (Screen::Ready, &None));
    assert_eq!(find(&view, &group).id, group);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_group_that_is_damaged_is_not_tried_again_and_another_failure_stays() {
    let data = tempfile::tempdir().unwrap();
    let app = App::fresh(data.path(), "default").await;
    let group = app.start_group().await;
    app.controller
        .client
        .groups
        .fail_to_open(&group, OpenError::Storage(StorageFault::Damaged))
        .await;
    app.controller.client.reopen_groups().await;
    let view = app.controller.view().await;
    assert_eq!(view.screen, Screen::Failed);
    // One that can be opened again doesn't hide what is wrong with the other.
    let [this, other] = [group.as_str(), "other"];
    let fault = OpenError::Storage;
    app.controller
        .client
        .groups
        .note_unopened(other, fault(StorageFault::Damaged));
    app.controller
        .client
        .groups
        .note_unopened(this, fault(StorageFault::InUse));
    app.controller.client.reopen_groups().await;
    let view = app.controller.view().await;
    let damaged = Error::new(ErrorCode::Storage)
        .with_word("kind", "damaged")
        .with_reason("damaged")
        .in_file(&data.path().join("default").join("trueseal_other.db"));
    assert_eq!((view.screen, view.failure), (Screen::Ready, Some(damaged)));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_failure_that_is_over_is_not_shown_after_a_lock() {
    let data = tempfile::tempdir().unwrap();
    let app = App::fresh(data.path(), "default").await;
    let group = app.start_group().await;
    app.controller
        .client
        .groups
        .note_unopened(&group, OpenError::Storage(StorageFault::Unavailable));
    assert!(app.controller.view().await.failure.is_some());
    app.controller.lock().await.unwrap();
    app.controller.try_keychain_again().await.unwrap();
    let view = app.controller.view().await;
    assert_eq!((view.screen, view.failure), (Screen::Ready, None));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_clock_that_was_set_is_blamed_no_more() {
    const YEAR_MS: u64 = 365 * 86_400_000;
    let data = tempfile::tempdir().unwrap();
    let app = App::fresh(data.path(), "default").await;
    let group = app.start_group().await;
    let now_ms = app.controller.context.now_ms();
    for seed in [1, 2] {
        let author = SigningSecret::from_bytes([seed; 32]).public().member_id();
        let groups = &app.controller.client.groups;
        groups.with_clock(&group, |clock| {
            clock.handle(&author, now_ms + YEAR_MS, now_ms);
        });
    }
    app.controller.context.changed();
    settle().await;
    assert!(app.window.group(&group).clock_off_ms.is_some());
    // Nothing arrives: only the clock is set.
    app.clock.advance(YEAR_MS);
    settle().await;
    assert_eq!(app.window.group(&group).clock_off_ms, None);
}

#[test]
fn whatever_tears_a_group_shows() {
    assert_eq!(cohesion_view(None), CohesionView::Whole);
    for (cohesion, view) in [
        (Cohesion::Whole, CohesionView::Whole),
        (Cohesion::Unlisted, CohesionView::Unlisted),
        (Cohesion::AdmissionVoid, CohesionView::AdmissionVoid),
        (Cohesion::CutOff, CohesionView::CutOff),
    ] {
        assert_eq!(cohesion_view(Some(cohesion)), view);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_device_whose_admitter_left_sees_that_it_heard_of_nobody_else() {
    let pair = Pair::new().await;
    let (laptop, group) = (&pair.laptop, &pair.laptop_group);
    assert_eq!(laptop.group(group).await.cohesion, CohesionView::Whole);
    pair.phone.controller.quit().await;
    let data = tempfile::tempdir().unwrap();
    let tablet = App::fresh(data.path(), "tablet").await;
    let code = laptop.controller.start_pairing(in_group(group)).await;
    code.expect("a window opens");
    let joined = tablet.join(&laptop.link(group).await).await;
    settle().await;
    let pairing = laptop.window.group(group).pairing.unwrap();
    let request = AcceptRequest {
        history: HistoryChoice::None,
        group: group.clone(),
        request: pairing.requests[0].id.clone(),
    };
    laptop.controller.accept_request(request).await.unwrap();
    settle().await;
    assert_eq!(tablet.window.group(&joined).members.len(), 2);
    laptop
        .controller
        .leave_group(in_group(group).into())
        .await
        .unwrap();
    settle().await;
    assert_eq!(tablet.window.group(&joined).cohesion, CohesionView::CutOff);
}
