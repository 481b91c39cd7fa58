//! What the window does with the files of a message: view, save, and show in the file manager.
//!
//! Nothing here opens a received file with another program.

use std::path::{Path, PathBuf};

use sealpost_engine::transfer::Destination;
use sealpost_protocol::transfer::{FileOffer, OfferItem, safe_item_name};

use super::session::WindowSession;
use super::view::ImageView;
use crate::context::blocking;
use crate::error::{Error, ErrorCode, destination_not_unicode};
use crate::photo;
use crate::view::{MessageIn, SavedFile};

impl WindowSession {
    /// # Errors
    ///
    /// `image-not-viewable`, `file-unknown`, `file-unavailable`.
    pub(super) async fn render_image(&self, args: &MessageIn) -> Result<ImageView, Error> {
        let offer = self.offer(args).await?;
        let bytes = offer.access.content_bytes();
        if single_file(&offer).is_none() || bytes > photo::IMAGE_BYTES_MAX {
            return Err(ErrorCode::ImageNotViewable.into());
        }
        let transfers = self.client.groups.transfers(&args.group)?;
        let file = transfers.read(args.position, 0..bytes).await?;
        let view = blocking(move || {
            photo::render(&file).map(|image| ImageView {
                src: photo::data_url(&image.bytes),
                width: image.width,
                height: image.height,
            })
        });
        view.await?
            .ok_or_else(|| ErrorCode::ImageNotViewable.into())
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
        let folder = self.on_desktop(|window| window.downloads_folder()).await?;
        let folder = folder.ok_or(ErrorCode::FileNotSaved)?;
        self.save_to(args, into_folder(folder)).await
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

    async fn save_to(&self, args: &MessageIn, destination: Destination) -> Result<(), Error> {
        let groups = &self.client.groups;
        groups
            .save_to(&args.group, args.position, destination)
            .await
    }

    async fn offer(&self, args: &MessageIn) -> Result<FileOffer, Error> {
        let engine = self.client.groups.engine(&args.group)?;
        let mut offers = engine.file_offers(vec![args.position]).await?;
        let offer = offers.remove(&args.position);
        offer.ok_or_else(|| ErrorCode::FileUnknown.into())
    }
}

fn single_file(offer: &FileOffer) -> Option<&OfferItem> {
    let first = offer.items.first();
    first.filter(|item| offer.item_count == 1 && !item.is_folder)
}

fn into_folder(folder: PathBuf) -> Destination {
    Destination {
        folder,
        name: None,
        replace: false,
    }
}

/// The dialog has already asked whether to replace a file. `None` for a name that isn't Unicode.
fn as_file(path: &Path) -> Option<Destination> {
    Some(Destination {
        folder: path.parent()?.to_owned(),
        name: Some(path.file_name()?.to_str()?.to_owned()),
        replace: true,
    })
}
