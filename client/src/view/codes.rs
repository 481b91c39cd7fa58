//! The API types for short codes, which users dictate or type.

use serde::{Deserialize, Serialize};
use ts_rs::TS;
use zeroize::{Zeroize, ZeroizeOnDrop};

use crate::error::Error;

/// The codes that are out, and where a code can be good.
#[derive(Clone, Default, PartialEq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub struct CodesView {
    /// The code that stands for a group's invitation, until its window closes or another one
    /// is begun.
    pub given: Option<CodeView>,
    /// The code of another device's group that was typed here, until it led to something.
    pub taken: Option<CodeView>,
    /// The text that is given, until the person puts away what is said of it.
    pub text_given: Option<CodeView>,
    /// The text that is taken, until the person puts it away.
    pub text_taken: Option<CodeView>,
    /// What an earlier run of the program, or the app before it was locked, had begun.
    pub lost: Option<LostCode>,
    /// The relays at which a code may be good, the likeliest first.
    pub relays: Vec<CodeRelayView>,
}

/// A code and how far it is.
#[derive(Clone, PartialEq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub struct CodeView {
    /// The group whose invitation it stands for.
    pub group: Option<String>,
    /// Whether this device made the code, or was told it.
    pub gives: bool,
    /// How far it is.
    pub step: CodeStep,
    /// The code, once it is known.
    pub code: Option<String>,
    /// What the other device is told of the relay, as short as it can be.
    pub relay: String,
    /// The same for another Magic Wormhole program.
    pub server: String,
    /// Since when it is that far.
    pub since_ms: u64,
    /// When the code ends.
    pub expires_at_ms: u64,
    /// In the step `over` how it ended; else why the relay isn't reached, which is tried again.
    pub failure: Option<Error>,
}

/// How far a code is.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub enum CodeStep {
    /// The relay is being reached.
    Reaching,
    /// The code is good, and nobody else has come with it yet.
    Waiting,
    /// Somebody has come; whether with the same code isn't known yet.
    Met,
    /// With the same code: what it stands for is on its way.
    Passing,
    /// What it stands for has arrived here.
    Arrived,
    /// It was handed over, and the other device has said so.
    Done,
    /// It is spent, and nothing was handed over.
    Over,
}

/// What a program that ended in the middle had begun.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub enum LostCode {
    /// A code that stood for an invitation was shown.
    Given,
    /// A code was typed.
    Taken,
    /// A text was to be handed over.
    Text,
}

/// A relay at which a code may be good.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub struct CodeRelayView {
    /// What is typed for it.
    pub relay: String,
    /// How this device knows it.
    pub kind: CodeRelayKind,
    /// The name that it announces, or that of its member or group.
    pub name: String,
}

/// How this device knows a relay.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub enum CodeRelayKind {
    /// It says itself in the network that it is there.
    Found,
    /// It runs in the app of a member of a group.
    Member,
    /// A group uses it.
    Group,
}

/// The arguments of `start_code`.
#[derive(Clone, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub struct StartCode {
    /// The group whose open window it is for.
    pub group: String,
    /// The web address of the group's relay, where it isn't the usual one.
    pub relay: Option<String>,
}

/// The arguments of `take_code` and `receive_text`.
#[derive(Clone, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub struct TakeCode {
    /// What the person typed.
    pub code: String,
    /// Name or address of the relay that the code is good at.
    pub relay: String,
}

/// The answer of `take_code`.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub struct TakenInvitation {
    /// The invitation.
    pub invitation: String,
    /// Whether it leads to the relay that the person named.
    pub is_same_relay: bool,
}

/// The arguments of `read_code`.
#[derive(Clone, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub struct ReadCode {
    /// What the person has typed so far.
    pub text: String,
    /// Whether a code of another program will do: one whose words aren't of the list.
    pub any: bool,
}

/// What was typed so far, read as a code.
#[derive(Clone, Default, PartialEq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub struct CodeReading {
    /// Whether it is meant as a code at all, and not as a link.
    pub is_code: bool,
    /// The code as it was understood, once it is complete.
    pub code: Option<String>,
    /// Whether something had to be put right for that.
    pub corrected: bool,
    /// What keeps it from being one.
    pub failure: Option<Error>,
    /// Which word could be put in the place of one, counted from 0.
    pub place: usize,
    /// The words that it may be meant to be, likeliest first.
    pub words: Vec<String>,
}

/// The arguments of `send_text`.
#[derive(Serialize, Deserialize, TS, Zeroize, ZeroizeOnDrop)]
#[serde(rename_all = "camelCase")]
pub struct SendText {
    /// The text.
    pub text: String,
    /// Name or address of the relay; null for the one on this computer.
    pub relay: Option<String>,
}

/// The answer of `receive_text`.
#[derive(Serialize, Deserialize, TS, Zeroize, ZeroizeOnDrop)]
#[serde(rename_all = "camelCase")]
pub struct ReceivedText {
    /// The text.
    pub text: String,
}
