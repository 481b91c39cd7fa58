//! Invitations in images that are opened, dropped on the window or pasted.
//!
//! Web views give the page neither dropped files nor, on Linux, pasted images, so both are read
//! here. The page never names a path: it can only ask for what the person has just dropped.

use std::path::PathBuf;
use std::sync::Arc;

use super::{Controller, blocking};
use crate::app_error::{AppError, AppErrorCode};
use crate::qr_code;
use crate::view::{FileDrag, InvitationText, ReadInvitationImage};

/// How many of the dropped files are searched for a QR code.
const DROPPED_FILES_MAX: usize = 8;

impl Controller {
    /// Tells the window that files are being dragged over it, or no longer.
    pub fn handle_drag(&self, is_over: bool) {
        let drag = if is_over {
            FileDrag::Entered
        } else {
            FileDrag::Left
        };
        self.window().emit_file_drag(drag);
    }

    /// Keeps dropped files for the window to ask for.
    pub fn handle_drop(&self, paths: Vec<PathBuf>) {
        self.state().dropped = paths;
        self.window().emit_file_drag(FileDrag::Dropped);
    }

    /// Reads the QR code in an image that the person opened.
    ///
    /// # Errors
    ///
    /// `image-unreadable`, `image-holds-no-code`.
    pub async fn read_invitation_image(
        &self,
        args: ReadInvitationImage,
    ) -> Result<InvitationText, AppError> {
        let text = blocking(move || qr_code::read_base64(&args.bytes_base64)).await??;
        Ok(InvitationText { text })
    }

    /// Reads the first QR code in the files that were dropped last.
    ///
    /// # Errors
    ///
    /// For the last file that was tried: `file-unreadable`, `image-unreadable`,
    /// `image-holds-no-code`.
    pub async fn read_dropped_invitation(&self) -> Result<InvitationText, AppError> {
        let paths = std::mem::take(&mut self.state().dropped);
        let read = blocking(move || {
            let mut found = Err(AppErrorCode::FileUnreadable.into());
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
    pub async fn read_pasted_invitation(&self) -> Result<InvitationText, AppError> {
        let window = Arc::clone(&self.shared.setup.window);
        let read = blocking(move || {
            let image = window
                .clipboard_image()
                .ok_or(AppErrorCode::ClipboardEmpty)?;
            qr_code::read_image(&image.into())
        });
        Ok(InvitationText { text: read.await?? })
    }
}
