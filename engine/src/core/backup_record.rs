//! The records that hold a profile, its groups and their histories in a backup.
//!
//! Each is a protobuf message whose field numbers are never reused. A history that is passed on to
//! a new member uses [`MessagePart`] too. Values are validated when they are written to a store.

#[derive(Clone, PartialEq, prost::Message)]
#[prost(skip_debug)]
pub(crate) struct Record {
    #[prost(oneof = "Kind", tags = "1, 2, 3, 4, 5, 6, 7, 8")]
    pub(crate) kind: Option<Kind>,
}

#[derive(Clone, PartialEq, prost::Oneof)]
#[prost(skip_debug)]
pub(crate) enum Kind {
    #[prost(message, tag = "1")]
    Profile(ProfilePart),
    #[prost(message, tag = "2")]
    Group(GroupPart),
    #[prost(message, tag = "3")]
    Message(MessagePart),
    #[prost(message, tag = "4")]
    Issue(IssuePart),
    #[prost(message, tag = "5")]
    Note(NotePart),
    #[prost(message, tag = "6")]
    End(EndPart),
    #[prost(message, tag = "7")]
    Tombstone(TombstonePart),
    /// The next sealed chunk of the files that the preceding message offers.
    #[prost(bytes, tag = "8")]
    Chunk(Vec<u8>),
}

#[derive(Clone, PartialEq, prost::Message)]
#[prost(skip_debug)]
pub(crate) struct ProfilePart {
    #[prost(uint64, tag = "1")]
    pub(crate) made_at_ms: u64,
    #[prost(string, optional, tag = "2")]
    pub(crate) device_name: Option<String>,
    /// The front end's settings, as a JSON object.
    #[prost(string, tag = "3")]
    pub(crate) settings: String,
    /// The number of messages in the whole backup, for showing the progress of a restore.
    #[prost(uint64, tag = "4")]
    pub(crate) messages: u64,
    /// The expected size of all files in the backup, also for showing the progress.
    #[prost(uint64, tag = "5")]
    pub(crate) file_bytes: u64,
    #[prost(message, repeated, tag = "6")]
    pub(crate) phones: Vec<PhonePart>,
}

/// A paired phone in a backup. It has no keys, so the phone has to be paired again.
#[derive(Clone, PartialEq, Eq, prost::Message)]
#[prost(skip_debug)]
pub struct PhonePart {
    /// The id that it keeps however often it pairs.
    #[prost(string, tag = "1")]
    pub id: String,
    /// Its name.
    #[prost(string, tag = "2")]
    pub name: String,
    /// The ids of the backup's groups that it sees.
    #[prost(string, repeated, tag = "3")]
    pub groups: Vec<String>,
    /// Whether it also sees the groups that come later.
    #[prost(bool, tag = "4")]
    pub sees_later_groups: bool,
    /// The mailboxes with which its messages are marked, in hex, oldest first.
    #[prost(string, repeated, tag = "5")]
    pub mailboxes: Vec<String>,
}

/// The record that starts a group's section of the backup.
#[derive(Clone, PartialEq, prost::Message)]
#[prost(skip_debug)]
pub(crate) struct GroupPart {
    #[prost(string, optional, tag = "1")]
    pub(crate) name: Option<String>,
    #[prost(uint64, tag = "2")]
    pub(crate) read_position: u64,
    /// The group's id in its profile. Release 0.4 and earlier wrote neither this nor what follows.
    #[prost(string, tag = "3")]
    pub(crate) id: String,
    /// Whether the group was going on, with no other computer.
    #[prost(bool, optional, tag = "4")]
    pub(crate) is_alone: Option<bool>,
    /// The address of such a group's relay, unless that ran on the same computer.
    #[prost(string, optional, tag = "5")]
    pub(crate) server: Option<String>,
    /// The group's timer, in seconds.
    #[prost(uint32, optional, tag = "6")]
    pub(crate) lifetime_s: Option<u32>,
}

#[derive(Clone, PartialEq, prost::Message)]
#[prost(skip_debug)]
pub(crate) struct MessagePart {
    #[prost(uint64, tag = "1")]
    pub(crate) position: u64,
    #[prost(bytes = "vec", tag = "2")]
    pub(crate) id: Vec<u8>,
    #[prost(bool, tag = "3")]
    pub(crate) own: bool,
    #[prost(string, tag = "4")]
    pub(crate) author: String,
    #[prost(string, tag = "5")]
    pub(crate) author_name: String,
    #[prost(bytes = "vec", optional, tag = "6")]
    pub(crate) app_id: Option<Vec<u8>>,
    #[prost(bytes = "vec", tag = "7")]
    pub(crate) body: Vec<u8>,
    #[prost(uint64, tag = "8")]
    pub(crate) sent_at_ms: u64,
    #[prost(uint64, tag = "9")]
    pub(crate) stored_at_ms: u64,
    #[prost(message, repeated, tag = "10")]
    pub(crate) deliveries: Vec<DeliveryPart>,
    /// The ids under which the message was resent.
    #[prost(bytes = "vec", repeated, tag = "11")]
    pub(crate) resent: Vec<Vec<u8>>,
    #[prost(uint64, optional, tag = "12")]
    pub(crate) expires_at_ms: Option<u64>,
    #[prost(string, optional, tag = "13")]
    pub(crate) passed_on_by: Option<String>,
    #[prost(message, repeated, tag = "14")]
    pub(crate) reactions: Vec<ReactionPart>,
}

impl MessagePart {
    /// Clears the fields that are local to this device, before passing the message to a new member.
    pub(crate) fn for_new_device(self) -> Self {
        Self {
            author: self.author,
            author_name: self.author_name,
            body: self.body,
            sent_at_ms: self.sent_at_ms,
            stored_at_ms: self.stored_at_ms,
            expires_at_ms: self.expires_at_ms,
            reactions: self.reactions,
            ..Self::default()
        }
    }
}

#[derive(Clone, PartialEq, prost::Message)]
#[prost(skip_debug)]
pub(crate) struct ReactionPart {
    #[prost(string, tag = "1")]
    pub(crate) member: String,
    #[prost(string, tag = "2")]
    pub(crate) name: String,
    #[prost(string, tag = "3")]
    pub(crate) emoji: String,
}

/// The delivery state of an outgoing message for one recipient.
#[derive(Clone, PartialEq, prost::Message)]
#[prost(skip_debug)]
pub(crate) struct DeliveryPart {
    #[prost(string, tag = "1")]
    pub(crate) member: String,
    #[prost(string, tag = "2")]
    pub(crate) name: String,
    /// The stable name of the state.
    #[prost(string, tag = "3")]
    pub(crate) state: String,
    #[prost(string, optional, tag = "4")]
    pub(crate) failure: Option<String>,
    #[prost(uint64, optional, tag = "5")]
    pub(crate) at_ms: Option<u64>,
    #[prost(uint64, optional, tag = "6")]
    pub(crate) delivered_at_ms: Option<u64>,
    #[prost(uint64, optional, tag = "7")]
    pub(crate) read_at_ms: Option<u64>,
}

/// A delivery issue.
#[derive(Clone, PartialEq, prost::Message)]
#[prost(skip_debug)]
pub(crate) struct IssuePart {
    #[prost(uint64, tag = "1")]
    pub(crate) at_ms: u64,
    #[prost(string, tag = "2")]
    pub(crate) code: String,
    #[prost(bytes = "vec", optional, tag = "3")]
    pub(crate) message: Option<Vec<u8>>,
    #[prost(uint32, optional, tag = "4")]
    pub(crate) version: Option<u32>,
    #[prost(string, optional, tag = "5")]
    pub(crate) detail: Option<String>,
}

/// An entry of the membership history.
#[derive(Clone, PartialEq, prost::Message)]
#[prost(skip_debug)]
pub(crate) struct NotePart {
    #[prost(uint64, tag = "1")]
    pub(crate) seen_ms: u64,
    #[prost(bool, tag = "2")]
    pub(crate) is_added: bool,
    #[prost(bytes = "vec", tag = "3")]
    pub(crate) member: Vec<u8>,
    #[prost(bytes = "vec", tag = "4")]
    pub(crate) noise: Vec<u8>,
    #[prost(string, tag = "5")]
    pub(crate) name: String,
    #[prost(bytes = "vec", optional, tag = "6")]
    pub(crate) issuer: Option<Vec<u8>>,
    #[prost(string, optional, tag = "7")]
    pub(crate) issuer_name: Option<String>,
    #[prost(uint64, optional, tag = "8")]
    pub(crate) version: Option<u64>,
    #[prost(bool, tag = "9")]
    pub(crate) is_me: bool,
    #[prost(bool, tag = "10")]
    pub(crate) by_me: bool,
}

/// A message that was deleted or has expired, and that no copy may revive.
#[derive(Clone, PartialEq, prost::Message)]
#[prost(skip_debug)]
pub(crate) struct TombstonePart {
    #[prost(string, tag = "1")]
    pub(crate) author: String,
    #[prost(bytes = "vec", tag = "2")]
    pub(crate) app_id: Vec<u8>,
}

/// The end of a backup.
#[derive(Clone, Copy, PartialEq, prost::Message)]
#[prost(skip_debug)]
pub(crate) struct EndPart {
    #[prost(uint64, tag = "1")]
    pub(crate) groups: u64,
}

redacted_debug!(Record(..));
redacted_debug!(Kind(..));
redacted_debug!(ProfilePart(..));
redacted_debug!(GroupPart(..));
redacted_debug!(MessagePart(..));
redacted_debug!(DeliveryPart(..));
redacted_debug!(ReactionPart(..));
redacted_debug!(IssuePart(..));
redacted_debug!(NotePart(..));
redacted_debug!(TombstonePart(..));
redacted_debug!(EndPart(..));
