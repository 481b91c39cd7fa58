//! Prepares files for sending, which includes making a thumbnail and removing location data, and
//! passes the history on to a new device.

use std::io;
use std::path::Path;

use sealpost_engine::transfer::{Item, Outgoing, SendOptions, SourceError, Spool};
use sealpost_protocol::addressing::Addressing;
use sealpost_protocol::key::MemberId;
use sealpost_protocol::transfer::Thumbnail;

use super::spools::Spools;
use super::{Files, absolute, transfer_view};
use crate::error::{Error, ErrorCode, invalid, not_sent, spool_lost};
use crate::media::photo::{self, Locations};
use crate::runtime::blocking;
use crate::view::{
    Accepted, FileSource, HistoryChoice, HistoryTransfer, SendTransfer, SentFiles, new_client_id,
    read_client_id,
};

const MONTH_MS: u64 = 30 * 24 * 60 * 60 * 1_000;

impl Files {
    /// Queues files for the group, or for the devices in `to` if it names any. `spools` holds the
    /// data that the caller has uploaded.
    pub(crate) async fn send(
        &self,
        args: SendTransfer,
        spools: Spools,
        to: Addressing,
    ) -> Result<SentFiles, Error> {
        let options = SendOptions::new(args.reply_to).skipping_unreadable(args.skip_unreadable);
        let id = read_client_id(&args.id.unwrap_or_else(new_client_id))?;
        let (sources, remove_location) = (args.items, args.remove_location);
        if remove_location {
            // Check the relay first, because searching for location data reads every photo.
            self.transfers.check_relay().await?;
        }
        let (items, thumbnail) = blocking(move || -> Result<_, Error> {
            let (take, skips) = (|id: &str| spools.take(id), options.skips_unreadable);
            let items = read_sources(sources, take, remove_location, skips)?;
            let thumbnail = items.as_deref().and_then(thumbnail_of);
            Ok((items, thumbnail))
        })
        .await??;
        // If this call is a retry, the first attempt has consumed the spools. Send no items then:
        // the engine returns the earlier result if it knows the id, and fails otherwise.
        let is_spool_lost = items.is_none();
        let outgoing = Outgoing {
            id,
            items: items.unwrap_or_default(),
            caption: args.caption,
            thumbnail,
        };
        match self.send_outgoing(outgoing, options, to).await {
            Err(error) if is_spool_lost && error.code == ErrorCode::FileSourceUnusable => {
                Err(spool_lost())
            }
            sent => sent,
        }
    }

    /// Queues prepared files for sending. The request is durable when this returns.
    pub(crate) async fn send_outgoing(
        &self,
        outgoing: Outgoing,
        options: SendOptions,
        to: Addressing,
    ) -> Result<SentFiles, Error> {
        // The group may have been deleted or locked while the sources were read.
        self.scope.check_open()?;
        let sent = self.transfers.send_to(outgoing, options, to).await;
        let sent = sent.map_err(not_sent)?;
        Ok(SentFiles {
            id: sent.id.to_text(),
            position: sent.position,
            skipped: sent.skipped,
        })
    }

    /// Sends earlier messages to a device that this one has just admitted.
    pub(in crate::groups) async fn send_history(
        &self,
        to: MemberId,
        choice: HistoryChoice,
    ) -> Accepted {
        let since_ms = match choice {
            HistoryChoice::None => return Accepted::default(),
            HistoryChoice::Month => self.scope.context.now_ms().saturating_sub(MONTH_MS),
            HistoryChoice::All => 0,
        };
        let sent = self.transfers.send_history(to, since_ms).await;
        Accepted {
            history_messages: sent.as_ref().copied().unwrap_or(0),
            history_error: sent.err().map(Error::from),
        }
    }

    /// Returns the oldest unfinished transfer of chat history to or from this device.
    pub(in crate::groups) async fn history_transfer(&self) -> Option<HistoryTransfer> {
        let histories = self.transfers.histories().await.ok()?;
        histories.into_iter().next().map(|history| HistoryTransfer {
            own: history.transfer.is_own,
            name: history.name.as_str().to_owned(),
            messages: history.messages,
            transfer: transfer_view(history.transfer),
        })
    }
}

/// Makes a thumbnail if the only item is an image. This blocks.
pub(crate) fn thumbnail_of(items: &[Item]) -> Option<Thumbnail> {
    match items {
        [Item::Path { path, .. }] => photo::thumbnail_of_file(path),
        _ => None,
    }
}

/// Converts `sources` to transfer items. Returns `None` if a spool is missing. This blocks.
pub(crate) fn read_sources(
    sources: Vec<FileSource>,
    mut take_spool: impl FnMut(&str) -> Result<Option<Spool>, Error>,
    remove_location: bool,
    skips_unreadable: bool,
) -> Result<Option<Vec<Item>>, Error> {
    let items = sources.into_iter().map(|source| match source {
        FileSource::Path { path } => {
            let path = absolute(path)?;
            Ok(Some(match remove_location {
                true => without_location(&path, skips_unreadable)?,
                false => Item::unpatched(path),
            }))
        }
        // Location data can't be removed from a spool, so fail rather than silently leak it.
        FileSource::Spooled { .. } if remove_location => Err(invalid("removeLocation")),
        FileSource::Spooled { spool, name } => {
            let spool = take_spool(&spool)?;
            Ok(spool.map(|spool| Item::Spooled { name, spool }))
        }
    });
    items.collect()
}

/// Prepares `path` for sending without location data. A photo that is too large to scan is an
/// error, because there is no preview in which to warn the user.
fn without_location(path: &Path, skips_unreadable: bool) -> Result<Item, SourceError> {
    let found = match Locations::search(path, u64::MAX, skips_unreadable) {
        // The engine meets the same error, and then leaves the item out and names it.
        Err(
            SourceError::NameNotUnicode(_)
            | SourceError::Unreadable(_, io::ErrorKind::PermissionDenied),
        ) if skips_unreadable => return Ok(Item::unpatched(path.to_owned())),
        found => found?,
    };
    match found.too_large {
        Some(photo) => Err(SourceError::Unreadable(photo, io::ErrorKind::FileTooLarge)),
        None => Ok(found.into_item()),
    }
}
