//! The API types for files that travel by a short code.
//!
//! Their codes are `text_given` and `text_taken` in [`super::CodesView`], as for a text.

use serde::{Deserialize, Serialize};
use ts_rs::TS;
use zeroize::{Zeroize, ZeroizeOnDrop};

use super::{FileChanges, FileItem, FilePath, TransferView};

/// The link and the files that belong to the current codes.
#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub struct CodeDetails {
    /// The `wormhole-transfer:` link to what this device offers, until somebody uses its code.
    pub link: Option<String>,
    /// That link as a QR code: a complete SVG document.
    pub qr_svg: Option<String>,
    /// The files that this device offers.
    pub given: Option<CodeFiles>,
    /// The files that this device was offered.
    pub taken: Option<CodeFiles>,
}

/// A file or folder that travels by a code.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub struct CodeFiles {
    /// Its name and size.
    pub item: FileItem,
    /// How many files it has, according to the sender.
    pub file_count: u64,
    /// Its progress. The state is `offered` until the recipient accepts, and `failed` is final.
    pub transfer: TransferView,
    /// Whether the two sides are connected without a relay; null until they are connected.
    pub is_direct: Option<bool>,
    /// Whether its name is that of a type of file that the window opens.
    pub is_openable: bool,
    /// What this device left out or renamed.
    pub changes: FileChanges,
}

/// The contents of a `wormhole-transfer:` link.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub struct CodeLink {
    /// The code.
    pub code: String,
    /// Its server, as `receive_by_code` takes it.
    pub relay: String,
    /// Whether that is Magic Wormhole's public one. Ask the user before connecting to it.
    pub is_public: bool,
}

/// The arguments of `send_by_code`.
#[derive(Serialize, Deserialize, TS)]
pub struct SendByCode {
    /// The absolute paths of files and folders. Several arrive as one folder.
    pub paths: Vec<FilePath>,
    /// The name or address of a relay, `public`, or null for the relay on this computer.
    pub relay: Option<String>,
}

/// The answer of `receive_by_code`.
#[derive(Serialize, Deserialize, TS, Zeroize, ZeroizeOnDrop)]
pub struct ReceivedByCode {
    /// The text; null for an offer of files, which is then in [`CodeDetails::taken`].
    pub text: Option<String>,
}

/// The arguments of `accept_by_code`.
#[derive(Serialize, Deserialize, TS)]
pub struct AcceptByCode {
    /// The absolute path of the folder to save in. A name that is taken there gets a number.
    pub folder: FilePath,
}
