//! What the window does with files that travel by a short code: accept, open, and announce the end.

use std::path::PathBuf;
use std::sync::Arc;

use sealpost_engine::transfer::remove_abandoned_saves;

use super::session::WindowSession;
use super::view::OpenedFile;
use crate::codes::Which;
use crate::error::{Error, ErrorCode};
use crate::runtime::blocking;
use crate::view::{AppView, LostCode, SavedFile};

impl WindowSession {
    pub(super) async fn accept_in_downloads(&self) -> Result<(), Error> {
        let folder = self.on_desktop(|window| window.downloads_folder()).await?;
        let folder = folder.ok_or(ErrorCode::FileNotSaved)?;
        self.client.codes.accept(folder)
    }

    /// The offer stays open if the user closes the dialog.
    pub(super) async fn accept_where_chosen(&self) -> Result<SavedFile, Error> {
        let Some(folder) = self.choose_save_folder().await? else {
            return Ok(SavedFile { saved: false });
        };
        self.client.codes.accept(folder)?;
        Ok(SavedFile { saved: true })
    }

    pub(super) async fn open_accepted_file(&self) -> Result<OpenedFile, Error> {
        let path = self.accepted_path().await?;
        self.open_if_passive(vec![path]).await
    }

    pub(super) async fn show_accepted_file(&self) -> Result<(), Error> {
        let path = self.accepted_path().await?;
        self.on_desktop(move |window| window.show_in_folder(&path))
            .await?
    }

    /// Announces the transfers that ended while the user was elsewhere. It names no file.
    pub(super) fn announce_code_outcomes(&self, view: &AppView) {
        let is_wanted = !self.state().is_focused && view.settings.muted_until_ms.is_none();
        let catalogue = self.context.catalogue();
        for (which, success) in [
            (Which::TextGiven, "notification-code-delivered"),
            (Which::TextTaken, "notification-code-saved"),
        ] {
            match self.client.codes.take_outcome(which).filter(|_| is_wanted) {
                Some(Ok(())) => self.announce(None, catalogue.text(success)),
                Some(Err(error)) => self.announce_error(None, &error),
                None => {}
            }
        }
    }

    /// Removes the partial files that a crash left in the downloads folder. It looks there only
    /// after a code was lost, because macOS asks the user before it lets an app read that folder.
    pub(super) fn clean_up_lost_code(&self, view: &AppView) {
        if view.codes.lost == Some(LostCode::Text)
            && !std::mem::replace(&mut self.state().has_cleaned_downloads, true)
        {
            let window = Arc::clone(&self.window);
            self.context.tasks.spawn_blocking(move || {
                if let Some(folder) = window.downloads_folder() {
                    remove_abandoned_saves(&folder);
                }
            });
        }
    }

    async fn accepted_path(&self) -> Result<PathBuf, Error> {
        let saved = self.client.codes.saved();
        let found = blocking(move || saved.filter(|path| path.exists())).await?;
        found.ok_or_else(|| ErrorCode::SavedFileMissing.into())
    }
}
