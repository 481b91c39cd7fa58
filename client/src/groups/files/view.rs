//! Converts file offers and their transfer status to the API's view types.

use std::collections::BTreeMap;
use std::path::PathBuf;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use sealpost_engine::transfer::{Changes, State, Status, TransferError, Wait};
use sealpost_protocol::transfer::{FileOffer, Thumbnail};
use serde_json::json;

use super::Files;
use crate::error::{Error, ErrorCode};
use crate::media::photo;
use crate::runtime::blocking;
use crate::view::timeline::Content;
use crate::view::{
    DeliveryState, DeliveryView, FailureReason, FileChange, FileChanges, FileItem, FilesView,
    MessageView, ThumbnailView, TransferState, TransferView, TransferWait,
};

/// The end of the year 9999. Untrusted expiry times are capped here, for front ends' date types.
const DATE_MS_MAX: u64 = 253_402_300_799_000;

impl Files {
    /// Replaces the plain-text content of each file message in `views` with its file details.
    pub(in crate::groups) async fn add_to(&self, views: &mut [MessageView]) -> Result<(), Error> {
        let positions = views.iter().map(|view| view.position).collect();
        let mut found = self.views_at(positions).await?;
        for view in views {
            let Some((files, upload)) = found.remove(&view.position) else {
                continue;
            };
            view.content = Content::Files(files);
            if let Some((delivery, upload)) = view.delivery.as_mut().zip(upload) {
                cap_at_upload_state(delivery, upload);
            }
        }
        Ok(())
    }

    /// Returns the view and the [`upload_state`] of each file message among `positions`.
    pub(in crate::groups) async fn views_at(
        &self,
        positions: Vec<u64>,
    ) -> Result<BTreeMap<u64, (Box<FilesView>, Option<DeliveryState>)>, Error> {
        let mut found = Vec::new();
        if !positions.is_empty() {
            for (position, offer) in self.scope.engine.file_offers(positions).await? {
                match self.transfers.status(position).await {
                    Ok(status) => found.push((position, offer, status)),
                    // The message was deleted after its offer was read.
                    Err(TransferError::Unknown) => {}
                    Err(error) => return Err(error.into()),
                }
            }
        }
        if found.is_empty() {
            return Ok(BTreeMap::new());
        }
        // Use a blocking thread, because validating a thumbnail decodes the JPEG.
        blocking(move || {
            let views = found.into_iter().map(|(position, offer, status)| {
                let upload = upload_state(&status);
                (position, (files_view(offer, status).into(), upload))
            });
            views.collect()
        })
        .await
    }
}

fn files_view(offer: FileOffer, status: Status) -> FilesView {
    let text = offer.summary();
    let items = offer.items.into_iter().map(|item| FileItem {
        name: item.name,
        bytes: item.bytes,
        is_folder: item.is_folder,
    });
    FilesView {
        items: items.collect(),
        item_count: offer.item_count.into(),
        file_count: offer.file_count.into(),
        bytes: offer.access.content_bytes(),
        caption: offer.caption,
        text,
        thumbnail: offer.thumbnail.as_ref().and_then(thumbnail_view),
        expires_at_ms: offer.expires_at_ms.min(DATE_MS_MAX),
        transfer: transfer_view(status),
    }
}

/// Returns `None` unless the thumbnail is a valid, small JPEG with non-zero declared dimensions.
fn thumbnail_view(thumbnail: &Thumbnail) -> Option<ThumbnailView> {
    let Thumbnail {
        jpeg,
        width,
        height,
    } = thumbnail;
    (*width > 0 && *height > 0 && photo::is_valid_thumbnail(jpeg)).then(|| ThumbnailView {
        jpeg_base64: STANDARD.encode(jpeg),
        width: *width,
        height: *height,
    })
}

pub(super) fn transfer_view(status: Status) -> TransferView {
    let (mut wait, mut failure) = (None, None);
    let state = match status.state {
        State::Offered => TransferState::Offered,
        State::Uploading => TransferState::Uploading,
        State::Downloading => TransferState::Downloading,
        State::Saving => TransferState::Saving,
        State::Paused => TransferState::Paused,
        State::Done => TransferState::Done,
        State::Failed(cause) => {
            let fault = status.save_fault.clone();
            let mut error = fault.map_or_else(|| cause.into(), Error::from);
            if error.code == ErrorCode::FileSourceUnusable {
                error.path.clone_from(&status.failed_source);
            }
            failure = Some(error);
            TransferState::Failed
        }
        State::Waiting(cause) => {
            wait = Some(wait_view(cause));
            // `TransferWait` has no variant for these causes, so report them here.
            failure = match &status.awaited_member {
                Some(name) => Some(
                    ErrorCode::FileUnavailable
                        .of_kind("awaitedMember")
                        .with_word("name", name.as_str()),
                ),
                None if !status.room_held_for.is_empty() => {
                    let names = Vec::from_iter(status.room_held_for.iter().map(|it| it.as_str()));
                    let full = ErrorCode::FileRefused.of_kind("heldForOthers");
                    Some(full.with_word("names", names.join(", ")))
                }
                None => {
                    (cause == Wait::RelayStorage).then(|| ErrorCode::FileRefused.of_kind("storage"))
                }
            };
            TransferState::Waiting
        }
        _ => TransferState::Waiting,
    };
    let shown = |path: &PathBuf| path.display().to_string();
    TransferView {
        state,
        wait,
        failure,
        done_bytes: status.done_bytes,
        total_bytes: status.total_bytes,
        bytes_per_second: status.bytes_per_second,
        is_kept: status.is_kept,
        is_readable: status.is_readable,
        saved: status.saved.iter().map(shown).collect(),
        saving_to: status.saving_to.as_ref().map(shown),
    }
}

fn wait_view(wait: Wait) -> TransferWait {
    match wait {
        Wait::Sender => TransferWait::Sender,
        Wait::Phone => TransferWait::Phone,
        Wait::RelayFull => TransferWait::RelayFull,
        Wait::DiskFull => TransferWait::DiskFull,
        Wait::NotRegistered => TransferWait::NotRegistered,
        _ => TransferWait::Relay,
    }
}

impl From<Changes> for FileChanges {
    fn from(changes: Changes) -> Self {
        let named = changes.named.into_iter().map(|change| FileChange {
            kind: json!(change.kind).as_str().unwrap_or_default().to_owned(),
            path: change.path,
            new_name: change.new_name,
        });
        Self {
            named: named.collect(),
            more: changes.more,
            is_truncated: changes.is_truncated,
        }
    }
}

/// If this device sent the transfer and its upload is unfinished, returns the most advanced
/// delivery state that the message may show. Otherwise returns `None`.
pub(in crate::groups) fn upload_state(status: &Status) -> Option<DeliveryState> {
    (status.is_own && !status.is_uploaded).then_some(match status.state {
        State::Uploading => DeliveryState::Sending,
        State::Failed(_) => DeliveryState::Failed,
        _ => DeliveryState::Waiting,
    })
}

/// Caps a message's delivery state at the state of its upload. The offer is sent before the files,
/// so the message would otherwise appear to be on the relay too early.
fn cap_at_upload_state(delivery: &mut DeliveryView, upload: DeliveryState) {
    let limit = |state: &mut DeliveryState, reason: &mut Option<FailureReason>| match *state {
        DeliveryState::Kept | DeliveryState::Failed => {}
        _ if upload == DeliveryState::Failed => {
            (*state, *reason) = (upload, Some(FailureReason::Upload));
        }
        DeliveryState::Waiting => {}
        DeliveryState::Sending | DeliveryState::OnRelay => *state = upload,
    };
    limit(&mut delivery.state, &mut delivery.reason);
    for copy in &mut delivery.recipients {
        limit(&mut copy.state, &mut copy.reason);
    }
    (delivery.on_relay, delivery.kept_until_ms) = (0, None);
}

#[cfg(test)]
mod tests {
    use super::*;

    fn jpeg(width: u32, height: u32) -> Vec<u8> {
        let mut file = std::io::Cursor::new(Vec::new());
        let image = image::GrayImage::new(width, height);
        image.write_to(&mut file, image::ImageFormat::Jpeg).unwrap();
        file.into_inner()
    }

    #[test]
    fn only_a_small_jpeg_with_dimensions_is_shown_as_a_thumbnail() {
        let svg = br#"<svg xmlns="http://www.w3.org/2000/svg"/>"#.to_vec();
        for (case, jpeg, width, height, is_shown) in [
            ("small", jpeg(16, 16), 16, 16, true),
            ("no width", jpeg(16, 16), 0, 16, false),
            ("no height", jpeg(16, 16), 16, 0, false),
            ("too wide", jpeg(8_000, 8), 16, 16, false),
            ("SVG", svg, 16, 16, false),
        ] {
            let thumbnail = Thumbnail {
                jpeg,
                width,
                height,
            };
            assert_eq!(thumbnail_view(&thumbnail).is_some(), is_shown, "{case}");
        }
    }
}
