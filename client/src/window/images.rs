//! Invitations in images that are opened, dropped on the window or pasted.
//!
//! Web views give the page neither dropped files nor, on Linux, pasted images, so both are read
//! here. The page never names a path: it can only ask for what the person has just dropped.

use std::path::PathBuf;

use super::session::WindowSession;
use crate::error::{Error, ErrorCode};
use crate::media::qr_code;
use crate::runtime::blocking;
use crate::view::{FileDrag, InvitationText};

/// How many of the dropped files are searched for a QR code.
const DROPPED_FILES_MAX: usize = 8;

impl WindowSession {
    /// Tells the window that files are being dragged over it, or no longer.
    pub fn handle_drag(&self, is_over: bool) {
        let drag = if is_over {
            FileDrag::Entered
        } else {
            FileDrag::Left
        };
        self.window.emit_file_drag(drag);
    }

    /// Keeps dropped files for the window to ask for.
    pub fn handle_drop(&self, paths: Vec<PathBuf>) {
        let mut state = self.state();
        (state.dropped, state.dropped_text) = (paths, None);
        drop(state);
        self.window.emit_file_drag(FileDrag::Dropped);
    }

    /// Keeps dropped links for the window to ask for.
    pub fn handle_dropped_text(&self, text: String) {
        self.state().dropped_text = Some(text);
        self.window.emit_file_drag(FileDrag::Dropped);
    }

    /// Reads the first QR code in the files that were dropped last, or returns a dropped link.
    ///
    /// # Errors
    ///
    /// For the last file that was tried: `file-unreadable`, `image-unreadable`,
    /// `image-holds-no-code`.
    pub(super) async fn read_dropped(&self) -> Result<InvitationText, Error> {
        if let Some(text) = self.state().dropped_text.take() {
            return Ok(InvitationText { text });
        }
        let paths = std::mem::take(&mut self.state().dropped);
        let read = blocking(move || {
            let mut found = Err(ErrorCode::FileUnreadable.into());
            for path in paths.iter().take(DROPPED_FILES_MAX) {
                found = found.or_else(|_| qr_code::read_file(path));
            }
            found
        });
        Ok(InvitationText { text: read.await?? })
    }

    /// Reads the QR code in the clipboard's image.
    ///
    /// # Errors
    ///
    /// `clipboard-empty`, `image-unreadable`, `image-holds-no-code`.
    pub(super) async fn read_pasted(&self) -> Result<InvitationText, Error> {
        let read = self.on_desktop(|window| {
            let image = window.clipboard_image().ok_or(ErrorCode::ClipboardEmpty)?;
            qr_code::read_image(&image.into())
        });
        Ok(InvitationText { text: read.await?? })
    }
}
