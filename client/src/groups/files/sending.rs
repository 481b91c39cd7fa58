//! Prepares files for sending, which includes making a thumbnail and removing location data.

use std::io;
use std::path::Path;

use sealpost_engine::transfer::{Item, Outgoing, SendOptions, SourceError, Spool};

use super::absolute;
use crate::error::{Error, ErrorCode, spool_lost, write_error};
use crate::groups::Groups;
use crate::groups::files::spools::Spools;
use crate::media::photo::{self, Locations};
use crate::runtime::blocking;
use crate::view::{FileSource, SendFiles, SentFiles, new_client_id, read_client_id};

impl Groups {
    /// Fails if the group's relay is known not to accept files.
    pub(crate) async fn check_files(&self, group: &str) -> Result<(), Error> {
        Ok(self.transfers(group)?.check_relay().await?)
    }

    /// Queues files for the other members. `spools` holds the data that the caller has uploaded.
    pub(crate) async fn send_files(
        &self,
        args: SendFiles,
        options: SendOptions,
        spools: Spools,
    ) -> Result<SentFiles, Error> {
        let id = read_client_id(&args.id.unwrap_or_else(new_client_id))?;
        let (sources, remove_location) = (args.items, args.remove_location);
        if remove_location {
            // Check the relay first, because searching for location data reads every photo.
            self.check_files(&args.group).await?;
        }
        let (items, thumbnail) = blocking(move || -> Result<_, Error> {
            let items = read_sources(sources, &spools, remove_location, options.skips_unreadable)?;
            let thumbnail = match items.as_deref() {
                Some([Item::Path { path, .. }]) => photo::thumbnail_of_file(path),
                _ => None,
            };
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
        match self.send_outgoing(&args.group, outgoing, options).await {
            Err(error) if is_spool_lost && error.code == ErrorCode::FileSourceUnusable => {
                Err(spool_lost())
            }
            sent => sent,
        }
    }

    /// Queues prepared files for sending. The request is durable when this returns.
    pub(crate) async fn send_outgoing(
        &self,
        group: &str,
        outgoing: Outgoing,
        options: SendOptions,
    ) -> Result<SentFiles, Error> {
        let transfers = self.transfers(group)?;
        let sent = transfers.send_with(outgoing, options).await?;
        Ok(SentFiles {
            id: sent.id.to_text(),
            position: sent.position,
            skipped: sent.skipped,
        })
    }

    /// Creates a spool (an encrypted temporary file) in the profile's directory. Blocks briefly.
    pub(crate) fn new_spool(&self) -> Result<Spool, Error> {
        let (profile, _) = self.context.opened()?;
        Spool::new(profile.directory()).map_err(write_error)
    }
}

/// Converts `sources` to transfer items. Returns `None` if a spool is missing. This blocks.
fn read_sources(
    sources: Vec<FileSource>,
    spools: &Spools,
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
        FileSource::Spooled { .. } if remove_location => {
            Err(Error::new(ErrorCode::InvalidRequest).with_reason("removeLocation"))
        }
        FileSource::Spooled { spool, name } => {
            let spool = spools.take(&spool)?;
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
