//! Lets a caller send and save files as if it held the profile itself.
//!
//! The holder may be a service with its own `/tmp`, umask or permissions. It still does the work
//! wherever it sees what the caller sees, because that is resumable and needs no further copy.
//! Otherwise the caller reads or writes the files, and their contents pass through the socket.
//!
//! Only the command line uses these methods, so they can change in any release.

pub(super) mod holder;
mod methods;

use std::path::PathBuf;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use sealpost_engine::transfer::{CallerSave, Destination, FinishedSave, Packed, Spool};
use serde::Serialize;
use serde::de::DeserializeOwned;

pub use self::methods::Access;
use self::methods::{
    DESCRIBE_FILES, INSPECT_PATHS, InspectPaths, PackedThumbnail, READ_SAVES, RECORD_SAVE,
    RecordSave, SAVE_WITH_UMASK, SEND_PACKED, SaveWithUmask, SendPacked, Sight,
};
use super::Connection;
use crate::api::json::{decode, encode};
use crate::error::{Error, ErrorCode, spool_lost};
use crate::groups::files::{read_sources, thumbnail_of};
use crate::runtime::blocking;
use crate::view::{
    MessageIn, PIECE_BYTES_MAX, ReadFile, SaveFile, SendTransfer, SentFiles, new_client_id,
};

/// The caller's side. A method that takes `stop` returns `None` if that completes first, and then
/// has sent or saved nothing.
#[derive(Clone, Copy)]
pub struct CallerFiles<'a>(pub &'a Connection);

/// The latest save to a destination.
pub struct EarlierSave {
    /// The paths of the top-level items.
    pub paths: Vec<String>,
    /// Whether the caller finds them as they were saved.
    pub is_unchanged: bool,
}

impl CallerFiles<'_> {
    /// Whether the holder finds something else at one of these absolute paths than the caller does,
    /// or has other permissions there. A folder to write to must exist.
    ///
    /// # Errors
    ///
    /// The holder can't be reached.
    pub async fn is_out_of_reach(self, paths: Vec<PathBuf>, access: Access) -> Result<bool, Error> {
        if !cfg!(unix) || self.0.is_holder().await {
            return Ok(false);
        }
        let paths = paths.into_iter().map(Into::into).collect();
        let question = InspectPaths { paths, access };
        let theirs: Vec<Sight> = self.call(INSPECT_PATHS, &question).await?;
        let own = blocking(move || question.answer()).await?;
        // The holder would create a missing folder where it sees that path.
        Ok(own != theirs || (access == Access::Write && own.iter().any(Sight::is_missing)))
    }

    /// Like [`Connection::save_file`], but under this process's umask.
    ///
    /// # Errors
    ///
    /// As [`Connection::save_file`].
    pub async fn save_by_holder(self, save: SaveFile) -> Result<(), Error> {
        match own_umask() {
            Some(umask) => {
                self.call(SAVE_WITH_UMASK, &SaveWithUmask { save, umask })
                    .await
            }
            None => self.0.save_file(save).await,
        }
    }

    /// Returns the latest save with the destination of `save`.
    ///
    /// # Errors
    ///
    /// As [`Connection::file_saves`].
    pub async fn earlier_save(self, save: SaveFile) -> Result<Option<EarlierSave>, Error> {
        let (message, destination) = split(save);
        let saves: Vec<FinishedSave> = self.call(READ_SAVES, &message).await?;
        let Some(save) = saves.into_iter().find(|one| one.destination == destination) else {
            return Ok(None);
        };
        Ok(Some(EarlierSave {
            paths: paths_of(&save),
            is_unchanged: save.is_unchanged().await,
        }))
    }

    /// Writes the files of a readable transfer in this process, and returns their paths.
    ///
    /// # Errors
    ///
    /// As [`Connection::read_file`], or `file-not-saved` with the file and the cause.
    pub async fn save(
        self,
        save: SaveFile,
        mut stop: impl Future<Output = ()> + Unpin,
    ) -> Result<Option<Vec<String>>, Error> {
        let (message, destination) = split(save);
        let description: String = self.call(DESCRIBE_FILES, &message).await?;
        let description = (STANDARD.decode(description)).map_err(|_| ErrorCode::Internal)?;
        let mut files = blocking(move || CallerSave::start(destination, &description)).await??;
        let mut offset = 0;
        loop {
            let read = self.0.read_bytes(ReadFile {
                group: message.group.clone(),
                position: message.position,
                offset,
                length: PIECE_BYTES_MAX as u64,
            });
            let piece = tokio::select! {
                biased;
                () = &mut stop => return Ok(None),
                piece = read => piece?,
            };
            if piece.is_empty() {
                break;
            }
            offset += piece.len() as u64;
            files = blocking(move || files.write(&piece).map(|()| files)).await??;
        }
        let (save, changes) = blocking(move || files.finish()).await??;
        let paths = paths_of(&save);
        let record = RecordSave {
            message,
            save,
            changes,
        };
        match self.call(RECORD_SAVE, &record).await {
            // The files are saved, even if their message has disappeared meanwhile.
            Err(error) if error.code != ErrorCode::FileUnknown => Err(error),
            Ok(()) | Err(_) => Ok(Some(paths)),
        }
    }

    /// Like [`Connection::send_transfer`], but reads the files in this process. `input` has the
    /// contents of the one spooled item, if there is any. `to` is as for [`Connection::send_transfer_to`].
    ///
    /// # Errors
    ///
    /// As [`Connection::send_transfer`].
    pub async fn send(
        self,
        args: SendTransfer,
        to: Option<Vec<String>>,
        mut input: Option<Spool>,
        stop: impl Future<Output = ()> + Unpin,
    ) -> Result<Option<SentFiles>, Error> {
        let (sources, skips) = (args.items, args.skip_unreadable);
        let remove_location = args.remove_location;
        let (packed, thumbnail) = blocking(move || -> Result<_, Error> {
            let items = read_sources(sources, |_| Ok(input.take()), remove_location, skips)?;
            let items = items.ok_or_else(spool_lost)?;
            let thumbnail = thumbnail_of(&items).map(PackedThumbnail::from);
            Ok((Packed::scan(items, skips)?, thumbnail))
        })
        .await??;
        let Some(spool) = self.spool(packed, stop).await? else {
            return Ok(None);
        };
        let send = SendPacked {
            group: args.group,
            id: args.id.unwrap_or_else(new_client_id),
            spool,
            caption: args.caption,
            reply_to: args.reply_to,
            thumbnail,
            to,
        };
        self.call(SEND_PACKED, &send).await.map(Some)
    }

    /// Passes the files to a new spool, and returns its id.
    async fn spool(
        self,
        mut packed: Packed,
        mut stop: impl Future<Output = ()> + Unpin,
    ) -> Result<Option<String>, Error> {
        let (spool, mut offset) = (new_client_id(), 0);
        loop {
            let read = blocking(move || (packed.read(offset, PIECE_BYTES_MAX), packed));
            let piece;
            // Only the reading is raced, because passing a piece isn't cancel safe.
            (piece, packed) = tokio::select! {
                biased;
                () = &mut stop => return Ok(None),
                read = read => read?,
            };
            let piece = piece?;
            if piece.is_empty() {
                return Ok(Some(spool));
            }
            self.0.spool_bytes(&spool, offset, &piece).await?;
            offset += piece.len() as u64;
        }
    }

    async fn call<T: DeserializeOwned>(
        self,
        method: &str,
        params: &impl Serialize,
    ) -> Result<T, Error> {
        decode(self.0.call(method, &encode(params)?, true).await?)
    }
}

fn split(save: SaveFile) -> (MessageIn, Destination) {
    let (group, position) = (save.group, save.position);
    let destination = Destination {
        folder: save.folder.into(),
        name: save.name,
        replace: save.replace,
    };
    (MessageIn { group, position }, destination)
}

fn paths_of(save: &FinishedSave) -> Vec<String> {
    let paths = save.paths().map(|path| path.display().to_string());
    paths.collect()
}

/// The umask can only be read by setting it, so that is done once, and to the strictest usual one.
#[cfg(unix)]
fn own_umask() -> Option<u32> {
    use std::sync::LazyLock;

    use rustix::fs::Mode;
    use rustix::process::umask;

    static UMASK: LazyLock<Mode> = LazyLock::new(|| {
        let own = umask(Mode::RWXG | Mode::RWXO);
        umask(own);
        own
    });
    // The type of a mode differs between systems, but a umask has nine bits.
    u16::try_from(u64::from(UMASK.bits())).ok().map(u32::from)
}

#[cfg(not(unix))]
fn own_umask() -> Option<u32> {
    None
}
