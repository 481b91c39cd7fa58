//! What the window does with the files of a message: view, save, open, copy, and show in the file
//! manager.
//!
//! Invariant: another program gets a received file only from [`WindowSession::open_if_passive`], and
//! only if [`passive_file`] accepts what is on the disk at that moment.

use std::path::{Path, PathBuf};

use sealpost_engine::transfer::{Destination, State, Status};
use sealpost_protocol::transfer::{FileOffer, OfferItem, safe_item_name};

use super::session::WindowSession;
use super::view::{ChooseAutoSave, ImageView, OpenedFile};
use crate::error::{Error, ErrorCode, destination_not_unicode};
use crate::groups::into_folder;
use crate::media::{album_file, passive_file, photo};
use crate::runtime::blocking;
use crate::view::{MessageIn, MessagesIn, SavedFile};

impl WindowSession {
    /// An image for the viewer or, at most `side` pixels long, for the list of messages.
    ///
    /// # Errors
    ///
    /// `image-not-viewable`, `file-unknown`, `file-unavailable`.
    pub(super) async fn render_image(
        &self,
        args: &MessageIn,
        side: Option<u32>,
    ) -> Result<ImageView, Error> {
        let file = self.read_image(args).await?;
        let view = blocking(move || {
            let image = match side {
                Some(side) => photo::render_inline(&file, side),
                None => photo::render(&file),
            };
            image.map(|image| ImageView {
                src: photo::data_url(&image.bytes),
                width: image.width,
                height: image.height,
            })
        });
        view.await?
            .ok_or_else(|| ErrorCode::ImageNotViewable.into())
    }

    /// The bytes of a message's only file, unless it is too large for an image.
    pub(super) async fn read_image(&self, args: &MessageIn) -> Result<Vec<u8>, Error> {
        let bytes = image_bytes(&self.offer(args).await?)?;
        let transfers = self.client.groups.transfers(&args.group)?;
        Ok(transfers.read(args.position, 0..bytes).await?)
    }

    /// Saves a message's file and opens it.
    ///
    /// # Errors
    ///
    /// Those of saving, and `file-manager-unavailable`.
    pub(super) async fn open_saved(&self, args: &MessageIn) -> Result<OpenedFile, Error> {
        let key = (args.group.clone(), args.position);
        // The second click of a double click opens nothing more.
        if !self.state().opening.insert(key.clone()) {
            return Ok(OpenedFile::default());
        }
        let saved = self.ensure_saved(args).await;
        self.state().opening.remove(&key);
        self.open_if_passive(saved?).await
    }

    /// Opens one passive file. Anything else is shown in its folder.
    pub(super) async fn open_if_passive(&self, saved: Vec<PathBuf>) -> Result<OpenedFile, Error> {
        self.on_desktop(move |window| match saved.as_slice() {
            [] => Ok(OpenedFile::default()),
            [only] if passive_file::is_passive(only) => {
                window.open_file(only).map(|()| OpenedFile::default())
            }
            [first, ..] => window
                .show_in_folder(first)
                .map(|()| OpenedFile { is_refused: true }),
        })
        .await?
    }

    /// The paths of a message's saved items. If they aren't there, they are saved in the downloads
    /// folder first, however long that takes. Empty if the user pauses or cancels that.
    pub(super) async fn ensure_saved(&self, args: &MessageIn) -> Result<Vec<PathBuf>, Error> {
        let transfers = self.client.groups.transfers(&args.group)?;
        let status = transfers.status(args.position).await?;
        let are_there = async |saved: Vec<PathBuf>| {
            blocking(move || saved.iter().all(|path| path.exists()).then_some(saved)).await
        };
        if let Some(saved) = are_there(status.saved)
            .await?
            .filter(|saved| !saved.is_empty())
        {
            return Ok(saved);
        }
        if status.saving_to.is_none() || matches!(status.state, State::Failed(_) | State::Paused) {
            let folder = self.downloads_folder().await?;
            let group = self.client.groups.get(&args.group)?;
            group.files.save_for_opening(args.position, folder).await?;
        }
        let ended = self
            .until_transfer(args, |status| status.saving_to.is_none())
            .await?;
        let saved = ended.map(|status| status.saved).unwrap_or_default();
        Ok(are_there(saved).await?.unwrap_or_default())
    }

    /// Waits until a transfer's status is as wanted. `None` if the user pauses or cancels it.
    ///
    /// # Errors
    ///
    /// Why the transfer failed, or that its message or group is gone.
    pub(super) async fn until_transfer(
        &self,
        args: &MessageIn,
        is_wanted: impl Fn(&Status) -> bool,
    ) -> Result<Option<Status>, Error> {
        let has_stopped = |state: &State| {
            matches!(
                state,
                State::Failed(_) | State::Paused | State::Offered | State::Done
            )
        };
        let transfers = self.client.groups.transfers(&args.group)?;
        let status = transfers
            .wait_for(args.position, |status| {
                is_wanted(status) || has_stopped(&status.state)
            })
            .await?;
        match status.state {
            // A failed upload doesn't keep this computer from saving what it has.
            State::Failed(failure) if !status.is_readable || !is_wanted(&status) => {
                Err(failure.into())
            }
            _ => Ok(Some(status).filter(is_wanted)),
        }
    }

    /// Asks for a folder, and saves the files of several messages in it.
    ///
    /// # Errors
    ///
    /// That of the first message that can't be saved. The others are saved all the same.
    pub(super) async fn save_all(&self, args: MessagesIn) -> Result<SavedFile, Error> {
        let Some(folder) = self.choose_save_folder().await? else {
            return Ok(SavedFile { saved: false });
        };
        let mut outcome = Ok(());
        let group = self.client.groups.get(&args.group)?;
        for position in args.positions {
            let destination = into_folder(folder.clone());
            outcome = outcome.and(group.files.save_to(position, destination).await);
        }
        outcome.map(|()| SavedFile { saved: true })
    }

    /// Asks for the folder in which a group's files are saved automatically.
    pub(super) async fn choose_auto_save_folder(&self, args: ChooseAutoSave) -> Result<(), Error> {
        let Some(folder) = self.choose_save_folder().await? else {
            return Ok(());
        };
        let group = self.client.groups.get(&args.group)?;
        group.auto_save.set(Some(folder), args.from).await
    }

    /// Asks for a file name if the message has one file, and for a folder otherwise.
    ///
    /// # Errors
    ///
    /// `file-unknown`, `file-not-saved`, `file-unavailable`.
    pub(super) async fn save_where_chosen(&self, args: &MessageIn) -> Result<SavedFile, Error> {
        let offer = self.offer(args).await?;
        let name = single_file(&offer).map(|file| safe_item_name(&file.name));
        let chosen = self.on_desktop(move |window| match name {
            Some(name) => window.choose_save_file(&name).map(|path| as_file(&path)),
            None => window.choose_save_folder().map(into_folder).map(Some),
        });
        let Some(destination) = chosen.await? else {
            return Ok(SavedFile { saved: false });
        };
        let destination = destination.ok_or_else(destination_not_unicode)?;
        self.save_to(args, destination).await?;
        Ok(SavedFile { saved: true })
    }

    /// # Errors
    ///
    /// As [`Self::save_where_chosen`].
    pub(super) async fn save_in_downloads(&self, args: &MessageIn) -> Result<(), Error> {
        let folder = self.downloads_folder().await?;
        self.save_to(args, into_folder(folder)).await
    }

    async fn downloads_folder(&self) -> Result<PathBuf, Error> {
        let folder = self.on_desktop(|window| window.downloads_folder()).await?;
        folder.ok_or_else(|| ErrorCode::FileNotSaved.into())
    }

    /// Shows the first of the saved items that is still there.
    ///
    /// # Errors
    ///
    /// `saved-file-missing`, `file-manager-unavailable`, `file-unknown`.
    pub(super) async fn show_saved(&self, args: &MessageIn) -> Result<(), Error> {
        let transfers = self.client.groups.transfers(&args.group)?;
        let saved = transfers.status(args.position).await?.saved;
        self.on_desktop(move |window| {
            let path = saved.iter().find(|path| path.exists());
            window.show_in_folder(path.ok_or(ErrorCode::SavedFileMissing)?)
        })
        .await?
    }

    /// Asks the user for a folder to save files in. Returns `None` if the dialog is closed.
    pub(super) async fn choose_save_folder(&self) -> Result<Option<PathBuf>, Error> {
        self.on_desktop(|window| window.choose_save_folder()).await
    }

    async fn save_to(&self, args: &MessageIn, destination: Destination) -> Result<(), Error> {
        let group = self.client.groups.get(&args.group)?;
        group.files.save_to(args.position, destination).await
    }

    pub(super) async fn offer(&self, args: &MessageIn) -> Result<FileOffer, Error> {
        let engine = self.client.groups.engine(&args.group)?;
        let mut offers = engine.file_offers(vec![args.position]).await?;
        let offer = offers.remove(&args.position);
        offer.ok_or_else(|| ErrorCode::FileUnknown.into())
    }
}

pub(super) fn single_file(offer: &FileOffer) -> Option<&OfferItem> {
    let first = offer.items.first();
    first.filter(|item| offer.item_count == 1 && !item.is_folder)
}

/// The size of an offer's only file, unless it is a video or too large for an image.
pub(super) fn image_bytes(offer: &FileOffer) -> Result<u64, ErrorCode> {
    let file = single_file(offer).filter(|_| !album_file::is_video(offer));
    let bytes = file.map(|_| offer.access.content_bytes());
    let bytes = bytes.filter(|bytes| *bytes <= photo::IMAGE_BYTES_MAX);
    bytes.ok_or(ErrorCode::ImageNotViewable)
}

/// The dialog has already asked whether to replace a file. `None` for a name that isn't Unicode.
fn as_file(path: &Path) -> Option<Destination> {
    Some(Destination {
        folder: path.parent()?.to_owned(),
        name: Some(path.file_name()?.to_str()?.to_owned()),
        replace: true,
    })
}
