//! Changes to the group itself: its name, members, relays and timer, and this device's status.
//!
//! Most of them have no event of their own, so they are found by comparing states.

use std::collections::BTreeSet;
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use sealpost_client::view::{
    self, GroupStatus, GroupView, HistoryEntry, RelayChangeView, StatusReason,
};

use crate::failure::Failure;
use crate::open_group::{OpenGroup, end_reason};
use crate::report::Report;

/// How many entries of the membership history are compared.
const HISTORY_ROWS: u32 = 500;

/// Identifies a history entry. Only admissions and departures have a position.
type EntryKey = (u64, u64, String, String, Option<u32>, Option<String>);

pub(super) struct GroupChanges<'a> {
    group: &'a OpenGroup<'a>,
    name: String,
    entries: BTreeSet<EntryKey>,
    relay_changes: Vec<RelayChangeView>,
    status: Option<Report>,
}

impl<'a> GroupChanges<'a> {
    /// Starts from the group's state at `started`. Opening the profile may already have brought
    /// changes, which are then printed like later ones.
    pub(super) async fn new(
        group: &'a OpenGroup<'a>,
        started: SystemTime,
    ) -> Result<Self, Failure> {
        let mut known = history(group).await?;
        let mut relay_changes = relay_history(group).await?;
        let since_start = started..=SystemTime::now();
        let is_earlier =
            |at_ms| !since_start.contains(&(UNIX_EPOCH + Duration::from_millis(at_ms)));
        known.retain(|entry| is_earlier(entry.at_ms));
        relay_changes.retain(|change| is_earlier(change.at_ms));
        Ok(Self {
            group,
            name: group.view().await?.name,
            entries: known.iter().map(key).collect(),
            relay_changes,
            status: None,
        })
    }

    /// Prints what has changed since the last call.
    pub(super) async fn print(&mut self, view: &GroupView) -> Result<(), Failure> {
        let output = self.group.output;
        for entry in history(self.group).await?.into_iter().rev() {
            if self.entries.insert(key(&entry)) {
                output.print_aside(entry.into())?;
            }
        }
        let known = std::mem::replace(&mut self.relay_changes, relay_history(self.group).await?);
        for change in self.relay_changes.iter().rev() {
            if !known.contains(change) {
                output.print_aside(Report::RelayChange(change.clone()))?;
            }
        }
        if std::mem::replace(&mut self.name, view.name.clone()) != view.name {
            output.print(Report::GroupRenamed {
                group: view.id.clone(),
                name: view.name.clone(),
            })?;
        }
        // The group may have ended before this command started.
        match end_reason(view) {
            Some(reason) => self.print_status(view.status, Some(reason)),
            None => Ok(()),
        }
    }

    /// Prints a status, unless it is the one that was printed last.
    pub(super) fn print_status(
        &mut self,
        status: GroupStatus,
        reason: Option<StatusReason>,
    ) -> Result<(), Failure> {
        let report = Report::Status { status, reason };
        let is_new = self.status.replace(report.clone()).as_ref() != Some(&report);
        self.group.output.print_all(is_new.then_some(report))
    }
}

async fn history(group: &OpenGroup<'_>) -> Result<Vec<HistoryEntry>, Failure> {
    let page = group.api.membership_history(view::ReadHistory {
        group: group.id.clone(),
        before: None,
        limit: HISTORY_ROWS,
    });
    Ok(page.await?.entries)
}

async fn relay_history(group: &OpenGroup<'_>) -> Result<Vec<RelayChangeView>, Failure> {
    Ok(group.api.relay_history(group.args()).await?)
}

fn key(entry: &HistoryEntry) -> EntryKey {
    let details = entry.details.clone();
    (
        details.position,
        entry.at_ms,
        details.event,
        details.member,
        entry.number,
        entry.other_name.clone(),
    )
}
