//! The arguments and results of the window's own commands. None of them holds a path.

use serde::{Deserialize, Serialize};
use ts_rs::TS;

use crate::error::Error;
use crate::view::{ClipboardSender, MessageIn, MessagesIn};

/// A file or folder that waits in the window to be sent.
#[derive(Clone, Serialize, TS)]
#[serde(rename_all = "camelCase")]
pub struct Attachment {
    /// Names it in other commands.
    pub id: u32,
    /// Its name, safe to display.
    pub name: String,
    /// Whether it is a folder.
    pub is_folder: bool,
}

/// The answer of the commands that attach something.
#[derive(Clone, Default, Serialize, TS)]
pub struct Attached {
    /// Empty if the user chose nothing, or the clipboard holds a text.
    pub attachments: Vec<Attachment>,
    /// The clipboard's text, unless it is so long that it was attached as a file.
    pub text: Option<String>,
}

/// What sending an attachment would send.
#[derive(Clone, Serialize, TS)]
#[serde(rename_all = "camelCase")]
pub struct AttachmentPreview {
    /// Its size; for a folder, that of its contents.
    pub bytes: u64,
    /// How many files it has.
    pub files: u64,
    /// How many links and files inside a folder are left out.
    pub skipped: u64,
    /// The `data:` URL of a small JPEG, for an image.
    pub thumbnail: Option<String>,
    /// How many of its photos have a location that is removed, unless the user keeps it.
    pub located_photos: u64,
    /// Whether a location may stay: in a video, some raw formats, or what is too large to search.
    pub may_keep_location: bool,
}

/// The arguments of `preview_attachment`.
#[derive(Clone, Copy, Deserialize, TS)]
pub struct AttachmentId {
    /// The attachment.
    pub id: u32,
}

/// The arguments of `remove_attachments`.
#[derive(Clone, Deserialize, TS)]
pub struct AttachmentIds {
    /// The attachments.
    pub ids: Vec<u32>,
}

/// The arguments of `attach_text`.
#[derive(Clone, Deserialize, TS)]
pub struct AttachText {
    /// The contents of the file.
    pub text: String,
}

/// The arguments of `send_attachments`.
#[derive(Clone, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub struct SendAttachments {
    /// The group.
    pub group: String,
    /// The attachments, in order.
    pub ids: Vec<u32>,
    /// A text for the first message; may be empty.
    pub caption: String,
    /// Whether photos are sent with their location data.
    pub keep_location: bool,
    /// The position of the message that the first one answers, if any.
    pub reply_to: Option<u64>,
    /// The ids of the addressees; null for the whole group, or for the devices that `reply_to` went to.
    pub to: Option<Vec<String>>,
}

/// The answer of `send_attachments`, which may take several messages and stop between two.
#[derive(Clone, Default, Serialize, TS)]
pub struct SentAttachments {
    /// The attachments that were sent, and are forgotten. If there are any, so was the caption.
    pub sent: Vec<u32>,
    /// Why the others weren't. They stay attached.
    pub error: Option<Error>,
}

/// The answer of `view_image`.
#[derive(Clone, Serialize, TS)]
pub struct ImageView {
    /// The `data:` URL of an upright PNG or JPEG that was encoded on this device.
    pub src: String,
    /// Its width in pixels.
    pub width: u32,
    /// Its height in pixels.
    pub height: u32,
}

/// The arguments of `inline_image`.
#[derive(Clone, Deserialize, TS)]
pub struct InlineImage {
    /// The message.
    #[serde(flatten)]
    pub message: MessageIn,
    /// The longest side that is shown, in the screen's pixels.
    pub side: u32,
}

/// The answer of `open_file`.
#[derive(Clone, Copy, Default, Serialize, TS)]
#[serde(rename_all = "camelCase")]
pub struct OpenedFile {
    /// Whether the file was only shown in its folder, because it isn't known to be passive.
    pub is_refused: bool,
}

/// The arguments of `forward_messages`.
#[derive(Clone, Deserialize, TS)]
pub struct ForwardMessages {
    /// What to forward.
    #[serde(flatten)]
    pub messages: MessagesIn,
    /// The group that gets them.
    pub to: String,
}

/// The arguments of `choose_auto_save`.
#[derive(Clone, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub struct ChooseAutoSave {
    /// The group.
    pub group: String,
    /// The position of the first message to save; null for the next that arrives.
    pub from: Option<u64>,
    /// The choice for `set_keep_once`, which counts only if a folder is chosen.
    #[ts(optional)]
    pub keep_once: Option<bool>,
}

/// The arguments of `set_keeps_location`.
#[derive(Clone, Deserialize, TS)]
pub struct SetKeepsLocation {
    /// The group.
    pub group: String,
    /// Whether its photos are sent with their location.
    pub on: bool,
}

/// The arguments of `set_clipboard_sender`.
#[derive(Clone, Deserialize, TS)]
pub struct SetClipboardSender {
    /// The group.
    pub group: String,
    /// A device in it.
    pub sender: ClipboardSender,
    /// Whether its new texts and images land on the clipboard.
    pub on: bool,
}

/// How the clipboard is sent without the window.
#[derive(Clone, Default, Serialize, Deserialize, TS)]
pub struct ClipboardSettings {
    /// The group that gets it; null for the only one, or for a question if there are several.
    pub group: Option<String>,
    /// The global shortcut, such as `Control+Alt+KeyC`; null for none.
    pub shortcut: Option<String>,
    /// The ids of the devices in `group` that get it; none for all.
    #[serde(default)]
    pub to: Vec<String>,
}

/// What a page that is freed leaves for the next one.
#[derive(Clone, Serialize, Deserialize, TS)]
pub struct PageState {
    /// Only the page knows its form.
    pub json: String,
}

/// The arguments of `send_attachments_by_code`.
#[derive(Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub struct SendAttachmentsByCode {
    /// The attachments. Several arrive as one folder.
    pub ids: Vec<u32>,
    /// Whether photos keep their location data.
    pub keep_location: bool,
    /// The name or address of a relay, `public`, or null for the relay on this computer.
    pub relay: Option<String>,
}
