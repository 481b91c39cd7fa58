//! The optional fields that accompany desktop-to-phone messages.

use serde::{Deserialize, Serialize};

use super::{Conversation, Details, Files, FromDesktop};

/// The [`Annotations::abilities`] of this build. The page of 0.4 needs them, and a server may still
/// deliver that.
pub const ABILITIES: [&str; 2] = ["push", "wholeText"];

/// A body from the desktop with its annotations, as one JSON object.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Annotated {
    /// The body.
    #[serde(flatten)]
    pub body: FromDesktop,
    /// What is known beside it.
    #[serde(flatten)]
    pub annotations: Annotations,
}

impl Annotated {
    /// Adds `annotations` to `body`.
    #[must_use]
    pub const fn new(body: FromDesktop, annotations: Annotations) -> Self {
        Self { body, annotations }
    }
}

/// What is known beside the messages of a body.
#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, rename_all = "camelCase")]
#[non_exhaustive]
pub struct Annotations {
    /// One entry for each message that offers files.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub files: Vec<Files>,
    /// One entry for each message whose tag isn't 0.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub details: Vec<Details>,
    /// The state of the group; only in a tail.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub conversation: Option<Conversation>,
    /// The optional features that the desktop has; only beside the groups.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub abilities: Vec<String>,
    /// The mailboxes of this phone's earlier pairings, in hex, whose
    /// [marks](super::is_written_on) are its own too; only beside the groups.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub earlier_mailboxes: Vec<String>,
    /// Messages that were stored before this time, in Unix ms, are this phone's own if they have
    /// its name; only beside the groups.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub named_until: Option<u64>,
}

body!(Annotated);
redacted_debug!(Annotations);
