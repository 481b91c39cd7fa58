//! Holds the files that the user has dropped, picked or pasted until they are sent.
//!
//! The web view never supplies a path. It can only attach a file that the user has just chosen
//! through the operating system, and from then on refers to it by an id.

mod held;
mod preview;
mod sending;

use std::collections::BTreeMap;
use std::path::PathBuf;
use std::sync::Arc;

use sealpost_protocol::transfer::safe_name;

use self::held::{COPIED_BYTES_MAX, Held};
use super::session::WindowSession;
use super::view::{Attached, Attachment};
use super::{Pick, Window};
use crate::error::{Error, ErrorCode};
use crate::media::photo;
use crate::runtime::blocking;
use crate::texts::Catalogue;
use crate::view::{AppView, Place, Screen};

pub(super) use self::preview::PreviewQueue;

/// How many attachments are held at once. More files can be sent as a folder.
const ATTACHMENTS_MAX: usize = 1_000;

/// The photos in a larger folder keep their location: removing it means reading them all for the
/// preview, and again before sending.
const SEARCHED_FOLDER_BYTES_MAX: u64 = 2 << 30;

/// A longer text on the clipboard is attached as a file, because it would slow the page down.
const CLIPBOARD_TEXT_BYTES_MAX: usize = 256 * 1024;

/// Where an attachment's bytes are.
#[derive(Clone)]
enum Source {
    Path(PathBuf),
    /// A pasted image, a long text or a vanished file. It never touches the disk unencrypted.
    Memory {
        name: String,
        bytes: Arc<[u8]>,
    },
}

impl Source {
    fn text(text: String, catalogue: &Catalogue) -> Self {
        Self::Memory {
            name: catalogue.text("file-name-text"),
            bytes: text.into_bytes().into(),
        }
    }

    /// Its name and whether it is a folder. Blocks.
    fn describe(&self) -> (String, bool) {
        match self {
            Self::Path(path) => {
                let name = path.file_name().unwrap_or(path.as_os_str());
                (safe_name(&name.to_string_lossy()), path.is_dir())
            }
            Self::Memory { name, .. } => (name.clone(), false),
        }
    }
}

/// The attachments by id. An id is never used twice.
#[derive(Default)]
pub(super) struct Attachments {
    held: BTreeMap<u32, Held>,
    last_id: u32,
}

impl Attachments {
    pub(super) fn remove(&mut self, ids: &[u32]) {
        for id in ids {
            self.held.remove(id);
        }
    }

    pub(super) fn skip_unreadable(&mut self, id: u32) -> Result<(), Error> {
        let held = self.held.get_mut(&id).ok_or(ErrorCode::AttachmentUnknown)?;
        held.skips_unreadable = true;
        Ok(())
    }

    pub(super) fn clear(&mut self) {
        self.held.clear();
    }

    fn add(&mut self, held: Held) -> u32 {
        self.last_id = self.last_id.wrapping_add(1);
        self.held.insert(self.last_id, held);
        self.last_id
    }

    fn get(&self, id: u32) -> Result<Held, Error> {
        let held = self.held.get(&id).cloned();
        held.ok_or_else(|| ErrorCode::AttachmentUnknown.into())
    }

    fn room_for_copies(&self) -> u64 {
        COPIED_BYTES_MAX.saturating_sub(self.held.values().map(Held::copied_bytes).sum())
    }
}

impl Attached {
    const fn of_text(text: String) -> Self {
        Self {
            attachments: Vec::new(),
            text: Some(text),
        }
    }
}

enum Clipboard {
    Attachable(Vec<Source>),
    Text(String),
}

impl WindowSession {
    /// Shows the window at [`Place::SendClipboard`] or [`Place::SendFile`], with the group that was
    /// open last. While locked or without a group to write to, it only shows the window.
    pub async fn lead_to_sending(&self, place: Place) {
        match self.suggested_group(&self.view().await) {
            Some(group) => self.lead_to(place, Some(group)),
            None => self.show(),
        }
    }

    /// Shows the preview of files that another program handed over, once the app is unlocked.
    pub fn send_paths(&self, paths: Vec<PathBuf>) {
        let mut state = self.state();
        state.handed.extend(paths);
        state.has_new_handed = true;
        drop(state);
        self.context.changed();
        self.show();
    }

    pub(super) fn lead_to_handed(&self, view: &AppView) {
        let is_open = matches!(view.screen, Screen::Ready | Screen::FirstStart);
        if !is_open || !std::mem::take(&mut self.state().has_new_handed) {
            return;
        }
        match self.suggested_group(view) {
            Some(group) => self.lead_to(Place::SendFile, Some(group)),
            None => {
                self.state().handed.clear();
                let text = self.context.catalogue().text("notification-no-group");
                self.announce(None, text);
            }
        }
    }

    /// The group that was open last, or else the first that can be written to.
    fn suggested_group(&self, view: &AppView) -> Option<String> {
        let last = self.state().last_group.clone();
        let groups = view.groups.iter().filter(|group| group.admits());
        let found = groups.min_by_key(|group| Some(&group.id) != last.as_ref());
        found.map(|group| group.id.clone())
    }

    pub(super) async fn take_dropped(&self) -> Result<Attached, Error> {
        if let Some(text) = self.state().dropped_text.take() {
            return Ok(Attached::of_text(text));
        }
        let paths = std::mem::take(&mut self.state().dropped);
        self.attach(paths.into_iter().map(Source::Path).collect())
            .await
    }

    /// Files that another program handed over count as picked.
    pub(super) async fn take_picked(&self, pick: Pick) -> Result<Attached, Error> {
        self.context.opened()?;
        let mut paths = std::mem::take(&mut self.state().handed);
        if paths.is_empty() {
            paths = self.on_desktop(move |window| window.pick(pick)).await?;
        }
        self.attach(paths.into_iter().map(Source::Path).collect())
            .await
    }

    /// # Errors
    ///
    /// `clipboard-empty`, or as [`Self::attach`].
    pub(super) async fn take_clipboard(&self) -> Result<Attached, Error> {
        self.context.opened()?;
        let catalogue = self.context.catalogue();
        let content = self.on_desktop(|window| read_clipboard(window, catalogue));
        match content.await?.ok_or(ErrorCode::ClipboardEmpty)? {
            Clipboard::Attachable(sources) => self.attach(sources).await,
            Clipboard::Text(text) => Ok(Attached::of_text(text)),
        }
    }

    pub(super) async fn take_text(&self, text: String) -> Result<Attached, Error> {
        let source = Source::text(text, self.context.catalogue());
        self.attach(vec![source]).await
    }

    /// Attaches all of `sources` or none.
    ///
    /// # Errors
    ///
    /// `attachments-too-many`; `closed` while the app is locked.
    async fn attach(&self, sources: Vec<Source>) -> Result<Attached, Error> {
        if self.state().attachments.held.len() + sources.len() > ATTACHMENTS_MAX {
            let error = Error::new(ErrorCode::AttachmentsTooMany);
            return Err(error.with_number("max", ATTACHMENTS_MAX));
        }
        let mut room = self.state().attachments.room_for_copies();
        let temp_dir = std::env::temp_dir();
        let describe =
            move |source: Source| (source.describe(), Held::new(source, &temp_dir, &mut room));
        let described = blocking(move || Vec::from_iter(sources.into_iter().map(describe))).await?;
        let mut state = self.state();
        // Checked under the lock, so that nothing is added after locking has cleared the list.
        self.context.opened()?;
        let attachments = described
            .into_iter()
            .map(|((name, is_folder), held)| Attachment {
                id: state.attachments.add(held),
                name,
                is_folder,
            });
        Ok(Attached {
            attachments: attachments.collect(),
            text: None,
        })
    }
}

/// File managers also offer copied files as text, and office programs copied text as an image, so
/// the order matters.
fn read_clipboard(window: &dyn Window, catalogue: &Catalogue) -> Option<Clipboard> {
    let files = window.clipboard_files();
    if !files.is_empty() {
        let sources = files.into_iter().map(Source::Path);
        return Some(Clipboard::Attachable(sources.collect()));
    }
    let source = match window.clipboard_text().filter(|text| !text.is_empty()) {
        Some(text) if text.len() <= CLIPBOARD_TEXT_BYTES_MAX => return Some(Clipboard::Text(text)),
        Some(text) => Source::text(text, catalogue),
        None => Source::Memory {
            name: catalogue.text("file-name-image"),
            bytes: photo::encode_png(&window.clipboard_image()?.into())?.into(),
        },
    };
    Some(Clipboard::Attachable(vec![source]))
}
