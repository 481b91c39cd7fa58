//! Blobs of a newer End-to-End Version, left on the relay until this device is upgraded.
//!
//! Two things are tracked separately:
//!
//! - The blobs left unacknowledged in each Receive Session. [`HELD_BLOBS_MAX`] caps these,
//!   and identical blobs each count, because each takes a place in the inbox on the relay. A new
//!   session redelivers the whole inbox in arrival order, so the count starts again from zero
//!   and needs no storage.
//! - One stored row per envelope digest, so that neither a new blob id nor a restart records
//!   `heldForUpgrade` twice. Rows never decide what is acknowledged.
//!
//! The version isn't authenticated: anybody who knows a device's key can push such blobs and
//! evict real ones (`docs/threat-model.md`).

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use sealpost_protocol::limit::{HELD_BLOBS_MAX, RELAY_LIFE_MS_MAX};

use crate::core::group::inbox::{self, BlobRef};
use crate::core::group::issue::{DeliveryIssue, Unreadable};
use crate::core::group::step::{Change, Effect, HeldBlob, SessionId, Step};
use crate::core::timing;

#[derive(Default)]
pub(in crate::core) struct HeldBlobs {
    by_digest: BTreeMap<[u8; 32], HeldBlob>,
    /// The digests of all rows in `by_digest`, in the order in which they were first seen.
    by_order: BTreeMap<u64, [u8; 32]>,
    last_order: u64,
    /// The blobs held in each session with their digests, oldest first. An entry leaves
    /// only with its acknowledgement or with the session, never by age: the local clock can't
    /// tell whether the relay still has the blob.
    unacknowledged: BTreeMap<SessionId, VecDeque<(BlobRef, [u8; 32])>>,
    /// The blobs whose `HeldForUpgrade` issue has been raised or rate-limited since start-up.
    raised: BTreeSet<[u8; 32]>,
    /// When `HeldForUpgrade` was last raised for each protocol version.
    raised_at_ms: BTreeMap<u32, u64>,
}

impl HeldBlobs {
    pub(in crate::core) fn restore(rows: Vec<HeldBlob>) -> Self {
        let mut held = Self::default();
        for row in rows {
            held.insert(row);
        }
        held
    }

    /// Leaves a blob on the relay, and drops the oldest one if that exceeds the cap.
    pub(in crate::core) fn hold(
        &mut self,
        digest: [u8; 32],
        version: u32,
        at: BlobRef,
        now_ms: u64,
        step: &mut Step,
    ) {
        let held = self.unacknowledged.entry(at.session).or_default();
        // A relay that repeats a delivery still stores only one blob.
        if !held.contains(&(at, digest)) {
            held.push_back((at, digest));
        }
        if held.len() > HELD_BLOBS_MAX
            && let Some((oldest, digest)) = held.pop_front()
        {
            self.drop_blob(oldest, digest, now_ms, step);
        }
        let is_new = !self.by_digest.contains_key(&digest);
        if is_new {
            self.remove_expired(now_ms, step);
            let order = self.last_order.saturating_add(1);
            let row = HeldBlob {
                digest,
                version,
                order,
                first_seen_ms: now_ms,
            };
            self.insert(row);
            step.changes.push(Change::HeldBlobAdded(row));
            self.trim_rows(step);
        }
        self.raise(digest, version, is_new, now_ms, step);
    }

    /// Stops tracking a blob as waiting for an upgrade. Returns whether it was tracked.
    pub(in crate::core) fn release(&mut self, digest: &[u8; 32], step: &mut Step) -> bool {
        if self.remove(digest).is_none() {
            return false;
        }
        step.changes
            .push(Change::HeldBlobRemoved { digest: *digest });
        true
    }

    /// Removes the rows that are older than the longest TTL of a relay.
    pub(in crate::core) fn remove_expired(&mut self, now_ms: u64, step: &mut Step) {
        let gone: Vec<[u8; 32]> = self
            .by_digest
            .values()
            .filter(|row| row.first_seen_ms.saturating_add(RELAY_LIFE_MS_MAX) < now_ms)
            .map(|row| row.digest)
            .collect();
        for digest in gone {
            self.release(&digest, step);
        }
    }

    /// Forgets the blobs of ended sessions, because blob ids are only valid within their session.
    pub(in crate::core) fn retain_sessions(&mut self, is_up: impl Fn(SessionId) -> bool) {
        self.unacknowledged.retain(|session, _| is_up(*session));
    }

    pub(in crate::core) fn is_empty(&self) -> bool {
        self.by_digest.is_empty()
    }

    fn insert(&mut self, row: HeldBlob) {
        self.last_order = self.last_order.max(row.order);
        self.by_order.insert(row.order, row.digest);
        self.by_digest.insert(row.digest, row);
    }

    fn remove(&mut self, digest: &[u8; 32]) -> Option<HeldBlob> {
        let row = self.by_digest.remove(digest)?;
        self.by_order.remove(&row.order);
        self.raised.remove(digest);
        Some(row)
    }

    fn has_unacknowledged(&self, digest: &[u8; 32]) -> bool {
        self.unacknowledged
            .values()
            .flatten()
            .any(|(_, held)| held == digest)
    }

    /// Acknowledges a blob and reports it as dropped. Its row stays if a duplicate is held.
    fn drop_blob(&mut self, at: BlobRef, digest: [u8; 32], now_ms: u64, step: &mut Step) {
        if !self.has_unacknowledged(&digest) {
            self.release(&digest, step);
        }
        let issue = DeliveryIssue::Unreadable(Unreadable::DroppedWhileHeld);
        inbox::reject(at, issue, now_ms, step);
    }

    /// Bounds the table by removing the oldest rows from earlier sessions. That drops no blob:
    /// it is either gone from the relay, or is counted when a session delivers it.
    fn trim_rows(&mut self, step: &mut Step) {
        let excess = self.by_digest.len().saturating_sub(HELD_BLOBS_MAX);
        if excess == 0 {
            return;
        }
        let held = self.unacknowledged.values().flatten();
        let held: BTreeSet<&[u8; 32]> = held.map(|(_, digest)| digest).collect();
        let stale: Vec<[u8; 32]> = self
            .by_order
            .values()
            .filter(|digest| !held.contains(digest))
            .take(excess)
            .copied()
            .collect();
        for digest in stale {
            self.release(&digest, step);
        }
    }

    /// Raises `HeldForUpgrade`, at most once per blob since start-up and rate-limited per version.
    fn raise(
        &mut self,
        digest: [u8; 32],
        version: u32,
        is_new: bool,
        now_ms: u64,
        step: &mut Step,
    ) {
        if !self.by_digest.contains_key(&digest) || !self.raised.insert(digest) {
            return;
        }
        self.raised_at_ms.retain(|_, at| {
            now_ms.saturating_sub(*at) < timing::HELD_ISSUE_INTERVAL_MS && *at <= now_ms
        });
        if self.raised_at_ms.contains_key(&version)
            || self.raised_at_ms.len() >= timing::HELD_ISSUE_VERSIONS_MAX
        {
            return;
        }
        self.raised_at_ms.insert(version, now_ms);
        let issue = DeliveryIssue::HeldForUpgrade { version };
        if is_new {
            step.changes.push(Change::IssueAdded {
                at_ms: now_ms,
                issue: issue.clone(),
            });
        }
        step.effects.push(Effect::Raise(issue));
    }
}
