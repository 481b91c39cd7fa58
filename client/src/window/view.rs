//! The arguments and results of the window's own commands. None of them holds a path.

use serde::{Deserialize, Serialize};
use ts_rs::TS;

use crate::error::Error;
use crate::view::{ClipboardSender, MessageIn, MessagesIn};

/// A file or folder that waits in the window to be sent.
#[derive(Clone, Serialize, TS)]
#[serde(rename_all = "camelCase")]
pub(crate) struct Attachment {
    /// Names it in other commands.
    pub(crate) id: u32,
    /// Its name, safe to display.
    pub(crate) name: String,
    /// Whether it is a folder.
    pub(crate) is_folder: bool,
}

/// The answer of the commands that attach something.
#[derive(Clone, Default, Serialize, TS)]
pub(crate) struct Attached {
    /// Empty if the user chose nothing, or the clipboard holds a text.
    pub(crate) attachments: Vec<Attachment>,
    /// The clipboard's text, unless it is so long that it was attached as a file.
    pub(crate) text: Option<String>,
}

/// What sending an attachment would send.
#[derive(Clone, Serialize, TS)]
#[serde(rename_all = "camelCase")]
pub(crate) struct AttachmentPreview {
    /// Its size; for a folder, that of its contents.
    pub(crate) bytes: u64,
    /// How many files it has.
    pub(crate) files: u64,
    /// How many links and files inside a folder are left out.
    pub(crate) skipped: u64,
    /// The `data:` URL of a small JPEG, for an image.
    pub(crate) thumbnail: Option<String>,
    /// How many of its photos have a location that is removed, unless the user keeps it.
    pub(crate) located_photos: u64,
    /// Whether a location may stay: in a video, some raw formats, or what is too large to search.
    pub(crate) may_keep_location: bool,
}

/// The arguments of `preview_attachment`.
#[derive(Clone, Copy, Serialize, Deserialize, TS)]
pub(crate) struct AttachmentId {
    /// The attachment.
    pub(crate) id: u32,
}

/// The arguments of `remove_attachments`.
#[derive(Clone, Serialize, Deserialize, TS)]
pub(crate) struct AttachmentIds {
    /// The attachments.
    pub(crate) ids: Vec<u32>,
}

/// The arguments of `attach_text`.
#[derive(Clone, Serialize, Deserialize, TS)]
pub(crate) struct AttachText {
    /// The contents of the file.
    pub(crate) text: String,
}

/// The arguments of `send_attachments`.
#[derive(Clone, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub(crate) struct SendAttachments {
    /// The group.
    pub(crate) group: String,
    /// The attachments, in order.
    pub(crate) ids: Vec<u32>,
    /// A text for the first message; may be empty.
    pub(crate) caption: String,
    /// Whether photos are sent with their location data.
    pub(crate) keep_location: bool,
    /// The position of the message that the first one answers, if any.
    pub(crate) reply_to: Option<u64>,
    /// The ids of the addressees; null for the whole group, or for the devices that `reply_to` went to.
    pub(crate) to: Option<Vec<String>>,
}

/// The answer of `send_attachments`, which may take several messages and stop between two.
#[derive(Clone, Default, Serialize, TS)]
pub(crate) struct SentAttachments {
    /// The attachments that were sent, and are forgotten. If there are any, so was the caption.
    pub(crate) sent: Vec<u32>,
    /// Why the others weren't. They stay attached.
    pub(crate) error: Option<Error>,
}

/// The answer of `view_image`.
#[derive(Clone, Serialize, TS)]
pub(crate) struct ImageView {
    /// The `data:` URL of an upright PNG or JPEG that was encoded on this device.
    pub(crate) src: String,
    /// Its width in pixels.
    pub(crate) width: u32,
    /// Its height in pixels.
    pub(crate) height: u32,
}

/// The arguments of `inline_image`.
#[derive(Clone, Serialize, Deserialize, TS)]
pub(crate) struct InlineImage {
    /// The message.
    #[serde(flatten)]
    pub(crate) message: MessageIn,
    /// The longest side that is shown, in the screen's pixels.
    pub(crate) side: u32,
}

/// The answer of `open_file`.
#[derive(Clone, Copy, Default, Serialize, TS)]
#[serde(rename_all = "camelCase")]
pub(crate) struct OpenedFile {
    /// Whether the file was only shown in its folder, because it isn't known to be passive.
    pub(crate) is_refused: bool,
}

/// The arguments of `forward_messages`.
#[derive(Clone, Serialize, Deserialize, TS)]
pub(crate) struct ForwardMessages {
    /// What to forward.
    #[serde(flatten)]
    pub(crate) messages: MessagesIn,
    /// The group that gets them.
    pub(crate) to: String,
}

/// The arguments of `choose_auto_save`.
#[derive(Clone, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub(crate) struct ChooseAutoSave {
    /// The group.
    pub(crate) group: String,
    /// The position of the first message to save; null for the next that arrives.
    pub(crate) from: Option<u64>,
}

/// The arguments of `set_keeps_location`.
#[derive(Clone, Serialize, Deserialize, TS)]
pub(crate) struct SetKeepsLocation {
    /// The group.
    pub(crate) group: String,
    /// Whether its photos are sent with their location.
    pub(crate) on: bool,
}

/// The arguments of `set_clipboard_sender`.
#[derive(Clone, Serialize, Deserialize, TS)]
pub(crate) struct SetClipboardSender {
    /// The group.
    pub(crate) group: String,
    /// A device in it.
    pub(crate) sender: ClipboardSender,
    /// Whether its new texts and images land on the clipboard.
    pub(crate) on: bool,
}

/// How the clipboard is sent without the window.
#[derive(Clone, Default, Serialize, Deserialize, TS)]
pub(crate) struct ClipboardSettings {
    /// The group that gets it; null for the only one, or for a question if there are several.
    pub(crate) group: Option<String>,
    /// The global shortcut, such as `Control+Alt+KeyC`; null for none.
    pub(crate) shortcut: Option<String>,
    /// The ids of the devices in `group` that get it; none for all.
    #[serde(default)]
    pub(crate) to: Vec<String>,
}

/// What a page that is freed leaves for the next one.
#[derive(Clone, Serialize, Deserialize, TS)]
pub(crate) struct PageState {
    /// Only the page knows its form.
    pub(crate) json: String,
}

/// The arguments of `send_attachments_by_code`.
#[derive(Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub(crate) struct SendAttachmentsByCode {
    /// The attachments. Several arrive as one folder.
    pub(crate) ids: Vec<u32>,
    /// Whether photos keep their location data.
    pub(crate) keep_location: bool,
    /// The name or address of a relay, `public`, or null for the relay on this computer.
    pub(crate) relay: Option<String>,
}
