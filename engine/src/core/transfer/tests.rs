use sealpost_protocol::extension::Rejection;

use super::*;

const fn held(is_own: bool, kept: u32) -> Holdings {
    Holdings {
        is_own,
        chunks: 40,
        listing_chunks: 2,
        kept,
    }
}

#[test]
fn an_upload_stays_within_its_window_and_rejects_impossible_counts() {
    let mut upload = Upload::new(40, 3).unwrap();
    let sent: Vec<u32> = std::iter::from_fn(|| upload.next_chunk()).collect();
    assert_eq!(sent, (3..15).collect::<Vec<_>>());
    assert_eq!(upload.handle_stored(16), Err(Fault::Connection));
    assert_eq!(upload.handle_stored(2), Err(Fault::Connection));
    upload.handle_stored(4).unwrap();
    assert_eq!([upload.next_chunk(), upload.next_chunk()], [Some(15), None]);
    assert!(Upload::new(40, 41).is_err());
}

#[test]
fn a_sync_covers_only_what_was_written_before_it_began() {
    let mut download = Download::new(5..7);
    while download.next_request().is_some() {}
    assert_eq!((download.expected(), download.next_sync()), (Some(5), None));
    download.handle_written();
    assert_eq!(download.next_sync(), Some(6));
    download.handle_written();
    assert_eq!((download.expected(), download.next_sync()), (None, None));
    download.handle_synced();
    assert_eq!((download.is_done(), download.next_sync()), (false, Some(7)));
    download.handle_synced();
    assert!(download.is_done());
}

#[test]
fn a_save_fetches_the_listing_first_and_releases_last() {
    let mut plan = Plan {
        wants_save: true,
        ..Plan::default()
    };
    assert_eq!(plan.next_task(held(false, 0)), Some(Task::Fetch(2)));
    assert_eq!(plan.next_task(held(false, 2)), Some(Task::Save));
    plan.handle_done(Task::Save);
    assert_eq!(plan.next_task(held(false, 0)), Some(Task::Release));
    assert_eq!(
        plan.state(held(false, 0), Some(Wait::Relay), true),
        State::Done
    );
    plan.handle_done(Task::Release);
    assert_eq!(plan.next_task(held(false, 0)), None);
}

#[test]
fn a_changed_source_is_withdrawn_and_a_missing_one_can_be_retried() {
    let pending = Plan {
        upload: UploadState::Pending,
        has_source: true,
        ..Plan::default()
    };
    let (mut changed, mut missing, own) = (pending, pending, held(true, 0));
    changed.handle_failure(Failure::SourceChanged);
    assert_eq!(changed.next_task(own), Some(Task::Withdraw));
    assert_eq!(changed.handle_resume(own), Err(Failure::SourceChanged));
    missing.handle_failure(Failure::SourceMissing);
    assert_eq!(missing.next_task(own), None);
    missing.handle_resume(own).unwrap();
    assert_eq!(missing, pending);
}

#[test]
fn cancelling_a_save_of_an_own_transfer_does_not_withdraw_it() {
    let mut plan = Plan {
        wants_save: true,
        ..Plan::default()
    };
    plan.handle_cancel(held(true, 40));
    assert_eq!(plan, Plan::default());
    plan.handle_cancel_download(held(true, 40));
    assert_eq!(plan, Plan::default());
    plan.handle_cancel(held(true, 40));
    assert_eq!(plan.next_task(held(true, 40)), Some(Task::Withdraw));
}

#[test]
fn an_unknown_transfer_is_awaited_until_it_expires() {
    let (unknown, mut retries) = (
        Fault::Rejected(Rejection::TransferUnknown),
        Retries::default(),
    );
    let delays = [(); 8].map(|()| match retries.after(Task::Save, unknown, false, 0) {
        Next::Retry(Wait::Sender, delay_ms) => delay_ms,
        other => panic!("{other:?}"),
    });
    assert_eq!(delays, [200, 400, 800, 1_600, 3_200, 6_400, 8_000, 8_000]);
    assert_eq!(
        retries.after(Task::Save, unknown, true, 0),
        Next::Fail(Failure::Expired)
    );
    assert_eq!(retries.after(Task::Release, unknown, false, 0), Next::Done);
}

#[test]
fn tasks_are_retried_while_the_relays_storage_is_unavailable() {
    let fault = Fault::Rejected(Rejection::Unavailable);
    for task in [Task::Upload, Task::Save, Task::Release, Task::Withdraw] {
        let next = Retries::default().after(task, fault, false, 0);
        assert_eq!(next, Next::Retry(Wait::RelayStorage, 200));
    }
}

#[test]
fn a_released_transfer_completes_an_upload_and_fails_a_download() {
    let after = |task| {
        Retries::default().after(task, Fault::Rejected(Rejection::TransferReleased), false, 0)
    };
    assert_eq!(after(Task::Upload), Next::Done);
    assert_eq!(after(Task::Fetch(1)), Next::Fail(Failure::Released));
}

#[test]
fn speed_is_averaged_over_recent_progress_only() {
    let mut speed = Speed::default();
    assert!(speed.handle_progress(0, 0) && !speed.handle_progress(100, 9));
    assert_eq!(speed.bytes_per_second(), None);
    for second in 1..=20 {
        speed.handle_progress(second * 1_000, 1_000_000 + second * 500);
    }
    assert_eq!(speed.bytes_per_second(), Some(500));
}
