//! Erases messages from `links.db`, where they wait until a phone acknowledges them.
//!
//! This runs when a message is deleted or edited, and when the feed starts or stops, because a
//! command may delete messages in between. The phone is then sent the newest messages again.

use sealpost_engine::link::phone_feed::content_group;
use sealpost_engine::link::{LinkInfo, Links, LinksError};
use sealpost_protocol::link::feed::ERASED_BODY;

/// The shortest time between two vacuums while the feed runs. Messages can expire every second.
const VACUUM_INTERVAL_MS: u64 = 10_000;

/// Whether the file needs a vacuum, which also removes the acknowledged bodies from its WAL.
#[derive(Default)]
pub(super) struct Vacuum {
    pub(super) is_owed: bool,
    last_ms: Option<u64>,
}

impl Vacuum {
    /// One that fails is tried again.
    pub(super) async fn run_if_due(&mut self, links: &Links, now_ms: u64) {
        // A clock that is set back must not postpone an erasure.
        let is_due = |last_ms| now_ms.abs_diff(last_ms) >= VACUUM_INTERVAL_MS;
        if self.is_owed && self.last_ms.is_none_or(is_due) {
            self.last_ms = Some(now_ms);
            self.is_owed = links.vacuum().await.is_err();
        }
    }
}

/// Erases all that waits for `phones`, when the feed starts or stops.
pub(super) async fn erase_all(links: &Links, phones: &[LinkInfo]) -> Result<(), LinksError> {
    overwrite(links, phones, |_| true).await?;
    match phones.is_empty() {
        true => Ok(()),
        false => links.vacuum().await,
    }
}

/// Overwrites what waits for `phones` of the groups that `is_meant` selects.
pub(super) async fn overwrite(
    links: &Links,
    phones: &[LinkInfo],
    is_meant: impl Fn(&str) -> bool,
) -> Result<(), LinksError> {
    for phone in phones {
        let rows = match links.outbox(&phone.name).await {
            Err(LinksError::StillPairing | LinksError::UnknownLink) => continue,
            rows => rows?.into_iter(),
        };
        let rows = rows.filter(|row| content_group(&row.body).is_some_and(|id| is_meant(&id)));
        let ids: Vec<_> = rows.map(|row| row.id).collect();
        if !ids.is_empty() {
            links.overwrite(&phone.name, ids, ERASED_BODY).await?;
        }
    }
    Ok(())
}
