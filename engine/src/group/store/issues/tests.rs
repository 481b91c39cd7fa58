use super::*;
use crate::core::group::issue::{SendFailure, Unreadable};
use crate::core::group::message::DeliveryState;
use crate::core::group::step::Change;
use crate::group::store::tests::{Home, member, message};

#[test]
fn issues_are_counted_and_dismissed_beyond_a_page() {
    let home = Home::new();
    let mut store = home.open();
    let issue = |at_ms| Change::IssueAdded {
        at_ms,
        issue: DeliveryIssue::Unauthorized,
    };
    let many = PAGE_ROWS_MAX + 5;
    let changes: Vec<Change> = (0..many as u64).map(issue).collect();
    store.apply(&changes, None).unwrap();
    assert_eq!(store.issue_count().unwrap(), many as u64);
    let page = store.issues(None, usize::MAX).unwrap();
    assert_eq!(page.len(), PAGE_ROWS_MAX);
    let rest = store.issues(page.last().map(|issue| issue.id), 9).unwrap();
    let ids: Vec<u64> = rest.iter().map(|issue| issue.id).collect();
    assert_eq!(ids, [5, 4, 3, 2, 1]);
    // The oldest issue isn't on the first page, but can still be dismissed.
    assert_eq!(store.remove_issue(1), Ok(true));
    assert_eq!(store.remove_issue(1), Ok(false));
    assert_eq!(store.issue_count().unwrap(), many as u64 - 1);
    store.remove_all_issues().unwrap();
    assert_eq!(store.issue_count().unwrap(), 0);
}

#[test]
fn migration_attributes_an_earlier_flood_to_the_member_that_missed_it() {
    let (home, failure) = (Home::new(), SendFailure::Expired);
    let mut store = home.open();
    for number in 0..30 {
        let row = message(number, true, &[2, 3]);
        let (message, member) = (row.id, member(if number < 28 { 2 } else { 3 }).id);
        let failed = Change::DeliveryChanged {
            message,
            member,
            state: DeliveryState::Failed(failure),
        };
        store
            .apply(&[Change::MessageStored(row), failed], None)
            .unwrap();
        add_all(&mut store, [DeliveryIssue::SendFailed { message, failure }]);
    }
    store
        .connection
        .execute_batch(include_str!("../schema_19.sql"))
        .unwrap();
    let summary = store.issue_summary(1).unwrap();
    assert_eq!(
        (summary.individual, summary.missed[&member(2).id].count),
        (30, 28)
    );
    assert_eq!(store.unattributed_issues(None, 99).unwrap().len(), 2);
}

fn add_all(store: &mut Store, issues: impl IntoIterator<Item = DeliveryIssue>) {
    let added = |issue| Change::IssueAdded { at_ms: 1, issue };
    let changes: Vec<Change> = issues.into_iter().map(added).collect();
    store.apply(&changes, None).unwrap();
}

fn counts(store: &Store, announced_version: u32) -> (u64, u64, u64) {
    let summary = store.issue_summary(announced_version).unwrap();
    let count = |repeated: Option<RepeatedIssue>| repeated.map_or(0, |issue| issue.count);
    (count(summary.junk), count(summary.held), summary.individual)
}

const fn held(version: u32) -> DeliveryIssue {
    DeliveryIssue::HeldForUpgrade { version }
}

#[test]
fn flood_keeps_its_count_and_pushes_no_other_issue_out() {
    let home = Home::new();
    let mut store = home.open();
    add_all(&mut store, [DeliveryIssue::DeviceCopied, held(2), held(2)]);
    let junk = |index: u32| match index % 3 {
        0 => DeliveryIssue::Unauthorized,
        1 => DeliveryIssue::Unreadable(Unreadable::Malformed),
        _ => held(index + 1),
    };
    add_all(&mut store, (0..15_000).map(junk));
    assert!(store.issue_count().unwrap() <= 10_000);
    assert_eq!(counts(&store, 2), (15_000, 2, 1));
    assert_eq!(counts(&store, 1), (15_002, 0, 1));
    let listed = store.unattributed_issues(None, 9).unwrap();
    let listed: Vec<_> = listed.into_iter().map(|stored| stored.issue).collect();
    assert_eq!(listed, [DeliveryIssue::DeviceCopied]);

    assert_eq!(store.remove_junk(2), Ok(true));
    assert_eq!(store.remove_junk(2), Ok(false));
    assert_eq!(counts(&store, 2), (0, 2, 1));
}

#[test]
fn full_list_drops_junk_first_and_then_its_oldest_issue() {
    let home = Home::new();
    let mut store = home.open();
    add_all(&mut store, [DeliveryIssue::DeviceCopied, held(9)]);
    add_all(&mut store, vec![DeliveryIssue::StoreRepaired; 9_999]);
    assert_eq!(counts(&store, 1), (0, 0, 10_000));
    assert_eq!(store.issues(Some(2), 1).unwrap().len(), 1);
    add_all(&mut store, [DeliveryIssue::StoreRepaired]);
    assert_eq!(counts(&store, 1), (0, 0, 10_000));
    assert_eq!(store.issues(Some(2), 1).unwrap().len(), 0);
}

#[test]
fn held_blobs_of_announced_versions_are_dismissed_together() {
    let home = Home::new();
    let mut store = home.open();
    let issues = [held(2), held(3), held(4), DeliveryIssue::DeviceCopied];
    add_all(&mut store, issues);
    assert_eq!(store.issue_summary(3).unwrap().held.unwrap().newest.id, 2);
    assert_eq!(store.remove_with_repeats(4, 3), Ok(true));
    assert_eq!(counts(&store, 3), (1, 2, 0));
    assert_eq!(store.remove_with_repeats(1, 3), Ok(true));
    assert_eq!(counts(&store, 3), (1, 0, 0));
    assert_eq!(store.remove_with_repeats(2, 3), Ok(false));
}

#[test]
fn issue_is_reported_once_even_if_its_neighbours_are_dismissed() {
    let home = Home::new();
    let mut store = home.open();
    add_all(&mut store, vec![DeliveryIssue::Unauthorized; 4]);
    store.mark_reported(2).unwrap();
    store.remove_issue(2).unwrap();
    let untold = store.unreported_issues().unwrap();
    assert_eq!(untold.iter().map(|one| one.id).collect::<Vec<_>>(), [3, 4]);
    store.mark_reported(4).unwrap();
    store.remove_unauthorized(1).unwrap();
    assert_eq!(store.unreported_issues().unwrap(), []);
    assert_eq!(store.issue_count(), Ok(2));
}

#[test]
fn issues_about_single_messages_do_not_displace_a_warning() {
    let (message, failure) = (MessageId::from_bytes([1; 32]), SendFailure::Expired);
    let failed = DeliveryIssue::SendFailed { message, failure };
    let reused = DeliveryIssue::IdReused { message };
    for (single, flood) in [(&reused, &failed), (&failed, &reused)] {
        let home = Home::new();
        let mut store = home.open();
        add_all(&mut store, [DeliveryIssue::DeviceCopied, single.clone()]);
        add_all(&mut store, vec![flood.clone(); 10_005]);
        assert_eq!(store.issue_count(), Ok(10_000));
        assert_eq!(store.issues(Some(3), 9).unwrap().len(), 2);
    }
}
