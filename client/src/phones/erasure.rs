//! Erases messages from `links.db`, where they wait until a phone acknowledges them.
//!
//! It happens when a message is deleted or edited, and when the feed starts or stops, since a
//! command may delete messages in between. The phone is then sent a new tail.

use sealpost_engine::core::phone_feed::content_group;
use sealpost_engine::link::{LinkInfo, Links, LinksError};
use sealpost_protocol::link::feed::ERASED_BODY;

/// Erases what waits for `phones` of the groups that `is_meant` selects.
pub(super) async fn erase(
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
    // Also without a waiting row: the WAL still has those that were acknowledged.
    if !phones.is_empty() {
        links.vacuum().await?;
    }
    Ok(())
}
