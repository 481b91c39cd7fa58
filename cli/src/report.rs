//! What commands print. The JSON's names are a promise to scripts.
//!
//! A report's text for people is `report-<type>` in `locales/cli/en.ftl`, made from the same
//! fields: its value goes to stdout and its `.status` to stderr.

mod devices;
mod diagnosis;
mod files;
mod group_diagnosis;
mod history;
mod member_issue;
mod messages;
mod phones;
mod protection;
mod relays;
mod storage;

use sealpost_client::ErrorArgument;
use sealpost_client::view::{
    AllowedGroup, CohesionView, ConnectReason, DroppedReason, FileCondition, FileItem, GroupStatus,
    IssueView, JUNK_CODE, KeptBackup, LinkArrived, LinkBody, LinkSent, LinkSummary, MessageView,
    OutsideState, OwnGroups, ReceiptChoice, RelayChangeView, RelayRejection, RelayTestState,
    RelayTestStepName, SpentCode, StatusReason, WaitingView, WormholeMessage, WormholeSummary,
};
use serde::Serialize;
use serde_json::{Value, json};

pub(crate) use self::devices::DeviceReport;
pub(crate) use self::diagnosis::DiagnosisReport;
pub(crate) use self::files::{
    TransferReport, awaited_member, progress_text, room_held_for, size_text, wait_cause,
};
pub(crate) use self::group_diagnosis::GroupDiagnosisReport;
use self::history::NoteReport;
use self::messages::MessageReport;
pub(crate) use self::messages::ReceiptReport;
pub(crate) use self::phones::{PhoneReport, SharingReport};
pub(crate) use self::protection::ProtectionReport;
pub(crate) use self::relays::{RelayList, endpoints};
pub(crate) use self::storage::{FreedReport, GroupStorageReport, StorageReport};
use crate::arguments::Lifetime;
use crate::output::to_json;
use crate::texts::{self, Fields, issue_text, junk_text};

/// One thing that a command prints. The variant's name is the JSON's `type`. `told` says whether
/// the relay has the news for the other members.
#[derive(Clone, PartialEq, Serialize)]
#[serde(tag = "type", rename_all = "snake_case")]
pub(crate) enum Report {
    Profile {
        profile: String,
        device_name: String,
        key_store: &'static str,
    },
    DaemonRunning {
        profile: String,
        socket: String,
    },
    DaemonStopped,

    Group {
        number: u32,
        group: String,
        name: String,
        status: GroupStatus,
        /// Why this device is no longer a member.
        #[serde(skip_serializing_if = "Option::is_none")]
        reason: Option<StatusReason>,
        members: usize,
        unread: u64,
    },
    GroupStatus(StatusReport),
    GroupRelays {
        group: String,
        #[serde(flatten)]
        list: RelayList,
        #[serde(skip_serializing_if = "Option::is_none")]
        told: Option<bool>,
    },
    RelayChange(RelayChangeView),
    Renamed {
        group: String,
        name: String,
        told: bool,
    },
    /// A new name, whoever chose it.
    GroupRenamed {
        group: String,
        name: String,
    },
    /// What destroying a group does, and what it can't do.
    DestroyLimits {
        devices: usize,
        reaches_within_days: u64,
        cannot: [&'static str; 4],
    },
    Destroyed {
        group: String,
        told: bool,
    },
    Left {
        group: String,
        told: bool,
    },
    Removed {
        id: String,
        name: String,
        told: bool,
        #[serde(skip_serializing_if = "Vec::is_empty")]
        waiting: Vec<WaitingView>,
    },
    Forgotten {
        group: String,
    },
    Member {
        id: String,
        name: String,
        is_me: bool,
        relay_key: String,
        #[serde(skip_serializing_if = "std::ops::Not::not")]
        manifest_waiting: bool,
        #[serde(flatten)]
        protection: ProtectionReport,
        #[serde(skip)]
        shows_key: bool,
    },
    /// The member list as a whole. On devices that agree, all but `cohesion` is the same.
    Membership {
        version: u64,
        hash: String,
        members: Vec<String>,
        cohesion: CohesionView,
    },
    MembershipNote(NoteReport),
    /// A member's key or name changed, an attempt at that was ignored, a member set the timer, or a
    /// history was passed on.
    MemberChange {
        seen_at_ms: u64,
        what: String,
        member: String,
        name: String,
        is_me: bool,
        other_name: Option<String>,
        /// The seconds of a timer, or the messages of a history.
        #[serde(skip_serializing_if = "Option::is_none")]
        number: Option<u32>,
        warning: bool,
    },
    CompareCode {
        id: String,
        name: String,
        code: String,
    },

    Invitation {
        link: String,
        /// The same invitation for a device in another network.
        #[serde(skip_serializing_if = "Option::is_none")]
        outside_link: Option<String>,
        minutes: u64,
        seconds: u64,
    },
    InvitationCancelled,
    /// `looks_like` is the member that the name could be taken for.
    JoinRequest {
        name: String,
        words: Vec<String>,
        #[serde(skip_serializing_if = "Option::is_none")]
        looks_like: Option<String>,
    },
    StaleRequest {
        name: String,
        reason: SpentCode,
    },
    AdmissionDropped {
        name: String,
        reason: DroppedReason,
    },
    Accepted {
        name: String,
        delivered: bool,
    },
    Dismissed {
        name: String,
    },
    /// The relay that an invitation leads to.
    Relay {
        host: String,
        receive_port: u16,
        push_port: u16,
        fingerprint: String,
    },
    Words {
        words: Vec<String>,
    },
    Pending {
        group: String,
        on_relay: bool,
    },
    /// `reason` says why no relay is reached.
    JoinProgress {
        group: String,
        state: &'static str,
        #[serde(skip_serializing_if = "Option::is_none")]
        reason: Option<String>,
    },
    Joined {
        group: String,
        members: usize,
    },
    Cancelled {
        group: String,
    },

    Queued {
        message_id: String,
    },
    /// A text goes to nobody, because the group has no other device yet.
    KeptHere {
        message_id: String,
    },
    Delivery {
        message_id: String,
        on_relay: u32,
        failed: usize,
        of: u32,
        /// The recipients whose copies are on this computer's own relay only.
        #[serde(skip_serializing_if = "Vec::is_empty")]
        waits_here_for: Vec<String>,
    },
    Delivered(ReceiptReport),
    /// No recipient needs this computer to get the message.
    MessageLeft {
        message_id: String,
    },
    Message(MessageReport),
    MessageEdited(MessageReport),
    MessageReacted(MessageReport),
    MessageDeleted {
        position: u64,
        message_id: String,
    },
    Reacted {
        message_id: String,
        emoji: Option<String>,
        told: bool,
    },
    /// `kept_by` names the members whose version ignores the change.
    Edited {
        message_id: String,
        told: bool,
        kept_by: Vec<String>,
    },
    Deleted {
        message_id: String,
        local: bool,
        told: bool,
        kept_by: Vec<String>,
    },
    Timer {
        group: String,
        seconds: Option<u32>,
        told: bool,
        kept_by: Vec<String>,
    },
    Cleared {
        group: String,
    },
    Receipts {
        receipts: ReceiptChoice,
    },
    AutoSave {
        group: String,
        folder: Option<String>,
        waiting: u64,
    },
    DeviceRenamed {
        name: String,
        told: bool,
    },
    HistorySent {
        name: String,
        messages: u32,
        uploaded: bool,
        /// Whether their key is held back until the new member announces itself.
        #[serde(skip_serializing_if = "std::ops::Not::not")]
        pending: bool,
    },
    Transfer(Box<TransferReport>),
    /// A top-level file or folder; `already` if an earlier run saved it.
    Saved {
        position: u64,
        path: String,
        already: bool,
    },
    FilesFreed(FreedReport),
    GroupStorage(GroupStorageReport),
    Storage(StorageReport),
    /// A delivery issue as it is raised.
    Issue {
        issue: String,
        message_id: Option<String>,
        #[serde(skip_serializing_if = "std::ops::Not::not")]
        junk: bool,
    },
    /// A delivery issue that wasn't dismissed.
    DeliveryIssue(IssueReport),
    Status {
        status: GroupStatus,
        reason: Option<StatusReason>,
    },
    Connection {
        state: &'static str,
        reason: Option<ConnectReason>,
    },

    Backup {
        groups: u64,
        messages: u64,
    },
    /// The files in a backup. `messages` counts those whose files are included.
    BackupFiles {
        messages: u64,
        bytes: u64,
    },
    /// A message whose files a backup lacks.
    BackupMissing {
        group: String,
        group_name: String,
        position: u64,
        names: Vec<String>,
    },
    /// An earlier backup that was renamed, because the new one couldn't replace it.
    BackupKept(KeptBackup),
    Restored {
        groups: Vec<u32>,
        /// Those of `groups` that go on, because they had no other computer.
        continued: Vec<u32>,
        phones: Vec<String>,
        messages: u64,
        made_at_ms: u64,
    },
    CheckedFile {
        path: String,
        state: FileCondition,
        code: Option<String>,
        why: Option<String>,
    },
    /// No file of the profile is damaged, or none any more.
    Checked,
    Separated,
    /// A group whose messages follow; `complete` says whether all of them could be read.
    Export {
        number: u32,
        group: String,
        name: String,
        messages: u64,
        complete: bool,
    },

    RelayRunning {
        address: String,
        receive_port: u16,
        push_port: u16,
        health_port: Option<u16>,
        #[serde(skip_serializing_if = "Option::is_none")]
        web_port: Option<u16>,
        #[serde(skip_serializing_if = "Option::is_none")]
        web_url: Option<String>,
    },
    RelayStopped,
    RelayOutside {
        state: OutsideState,
        address: Option<String>,
        #[serde(skip_serializing_if = "Option::is_none")]
        chosen_address: Option<String>,
    },
    /// The source is `none`, `profile` or `environment`. An invalid proxy has no URL.
    Proxy {
        source: &'static str,
        url: Option<String>,
    },
    RelayUsers {
        private: bool,
        own: OwnGroups,
        allowed: Vec<AllowedGroup>,
        unknown_devices: usize,
    },
    AccessToken {
        name: String,
        access_token: String,
    },
    RelayKeyReplaced {
        address: String,
    },
    TokenRevoked {
        name: String,
    },
    TokenSaved {
        group: String,
    },
    FoundRelay {
        name: String,
        address: String,
        #[serde(skip_serializing_if = "Option::is_none")]
        web: Option<String>,
    },
    RelayStep {
        step: RelayTestStepName,
        state: RelayTestState,
        took_ms: Option<u32>,
        #[serde(skip_serializing_if = "Option::is_none")]
        failure: Option<String>,
        #[serde(skip_serializing_if = "Option::is_none")]
        cause: Option<String>,
    },
    GroupDiagnosis(GroupDiagnosisReport),
    Diagnosis(DiagnosisReport),

    Phone(PhoneReport),
    /// The URL holds a key: whoever has it can try to pair.
    PhoneCode {
        url: String,
        https: bool,
        expires_at_ms: u64,
        seconds: u64,
    },
    PhoneDigits {
        name: String,
        digits: String,
        #[serde(flatten)]
        sharing: SharingReport,
    },
    PhoneConfirmed,
    /// Where the phones with these names open their page.
    PhonePage {
        url: String,
        names: Vec<String>,
    },
    PhonePaired(PhoneReport),
    PhoneUnpaired {
        phone: String,
        name: String,
    },
    PhoneNotified {
        phone: String,
        name: String,
    },
    PhoneAddress {
        url: Option<String>,
        port: Option<u16>,
    },
    PushHosts {
        hosts: Vec<String>,
    },

    Link {
        #[serde(flatten)]
        summary: LinkSummary,
        #[serde(skip)]
        problem: Option<String>,
    },
    /// The URL holds a key: whoever has it can try to pair.
    LinkCode {
        link: String,
        url: String,
        expires_at_ms: u64,
        seconds: u64,
    },
    LinkRelay {
        relay: String,
        name: String,
    },
    LinkContact {
        link: String,
    },
    LinkDigits {
        link: String,
        name: String,
        digits: String,
    },
    LinkConfirmed {
        link: String,
    },
    LinkPaired {
        link: String,
        name: String,
    },
    LinkRenamed {
        link: String,
        name: String,
    },
    /// `erased` says whether the mailbox is gone at the relay.
    LinkUnpaired {
        link: String,
        name: String,
        erased: bool,
    },
    LinkEnded {
        link: String,
        name: String,
        reason: String,
    },
    LinkQueued {
        link: String,
        message_id: String,
    },
    LinkSent(LinkSent),
    LinkReceived {
        link: String,
        message_id: String,
        #[serde(flatten)]
        body: LinkBody,
    },
    LinkMessage(LinkArrived),

    WormholeCode {
        code: String,
        #[serde(skip_serializing_if = "Option::is_none")]
        relay: Option<String>,
    },
    CodeCorrected {
        code: String,
    },
    WormholeConfirmed,
    WormholeText {
        text: String,
    },
    WormholeOffer {
        #[serde(flatten)]
        item: FileItem,
        file_count: u64,
    },
    WormholeConnected {
        direct: bool,
    },
    WormholeSaved {
        path: String,
    },
    WormholeReceived,
    CodeUsed,
    /// The invitation behind a code that was used up by a join that failed.
    CodeInvitation {
        link: String,
    },

    KeptCode {
        wormhole: String,
        code: String,
    },
    KeptMade {
        wormhole: String,
        name: String,
    },
    KeptWormhole {
        #[serde(flatten)]
        summary: WormholeSummary,
        #[serde(skip)]
        problem: Option<String>,
    },
    KeptQueued {
        wormhole: String,
        number: u64,
    },
    KeptSent {
        wormhole: String,
        waiting: u64,
        on_relay: u64,
    },
    KeptMessage(WormholeMessage),
    KeptMissed {
        wormhole: String,
        count: u64,
    },
    KeptEnded {
        wormhole: String,
        told: bool,
    },
    KeptMoved {
        wormhole: String,
    },
}

#[derive(Clone, PartialEq, Serialize)]
pub(crate) struct StatusReport {
    pub(crate) number: u32,
    pub(crate) group: String,
    pub(crate) name: String,
    pub(crate) status: GroupStatus,
    /// Why this device is no longer a member.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) reason: Option<StatusReason>,
    pub(crate) members: usize,
    pub(crate) unread: u64,
    pub(crate) outbox_copies: u64,
    pub(crate) issues: u64,
    pub(crate) holds_texts: bool,
    pub(crate) relay_host: Option<String>,
    /// `answers`, `unreachable`, `relayVersionUnsupported` or `none`.
    pub(crate) relay: &'static str,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) relay_reason: Option<String>,
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub(crate) relay_private: bool,
    /// What the relay rejects of this device, or that it is full.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) rejection: Option<RelayRejection>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(crate) waiting: Vec<WaitingView>,
    /// How many messages haven't left this computer. Absent if that can't be read.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) waiting_here: Option<u64>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(crate) devices: Vec<DeviceReport>,
    /// Present if the group has several relays.
    #[serde(flatten)]
    pub(crate) list: Option<RelayList>,
}

#[derive(Clone, PartialEq, Serialize)]
pub(crate) struct IssueReport {
    id: u64,
    issue: String,
    at_ms: u64,
    message_id: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    position: Option<u64>,
    /// The version that a held blob names.
    #[serde(skip_serializing_if = "Option::is_none")]
    version: Option<u64>,
    /// The span from which messages may be missing.
    #[serde(skip_serializing_if = "Option::is_none")]
    missing_ms: Option<(u64, u64)>,
    /// Whether it stands for all junk; `issue` is then the code of the newest.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    junk: bool,
    /// How many blobs or expired messages it stands for.
    #[serde(skip_serializing_if = "Option::is_none")]
    count: Option<u64>,
    #[serde(flatten)]
    member: Option<member_issue::MemberIssueReport>,
}

impl Report {
    /// Whether the command can't succeed unless somebody reads this.
    pub(crate) const fn is_essential(&self) -> bool {
        matches!(
            self,
            Self::Invitation { .. }
                | Self::AccessToken { .. }
                | Self::PhoneCode { .. }
                | Self::LinkCode { .. }
                | Self::WormholeCode { .. }
                | Self::WormholeText { .. }
                | Self::KeptCode { .. }
        )
    }

    /// What goes to a file or pipe in place of the text for people: the data as it was sent.
    pub(crate) fn data(&self) -> Option<String> {
        match self {
            Self::WormholeText { text } => Some(text.clone()),
            Self::KeptMessage(message) => Some(format!("{}\n", message.text)),
            _ => None,
        }
    }

    /// The text for stdout and the one for stderr.
    pub(crate) fn to_text(&self) -> (Option<String>, Option<String>) {
        let mut fields: Fields = serde_json::from_str(&to_json(self)).unwrap_or_default();
        if let Value::Object(more) = self.text_fields() {
            fields.extend(more);
        }
        let id = format!(
            "report-{}",
            fields
                .get("type")
                .and_then(Value::as_str)
                .unwrap_or_default()
                .replace('_', "-")
        );
        [None, Some("status")]
            .map(|part| texts::find(&id, part, &fields))
            .into()
    }

    /// What the text needs beside the fields of the JSON.
    fn text_fields(&self) -> Value {
        match self {
            Self::BackupFiles { bytes, .. } => json!({ "size": size_text(*bytes) }),
            Self::WormholeOffer { item, .. } => json!({ "size": size_text(item.bytes) }),
            Self::BackupMissing { names, .. } => json!({ "names": names.join(", ") }),
            Self::Restored {
                groups,
                continued,
                phones,
                ..
            } => {
                json!({ "ended": groups.len() - continued.len(), "phone_names": names(phones) })
            }
            Self::Phone(phone) | Self::PhonePaired(phone) => phone.sharing.text_fields(),
            Self::PhoneDigits { sharing, .. } => sharing.text_fields(),
            Self::PhonePage { names: all, .. } => json!({ "phone_names": names(all) }),
            Self::Link { problem, .. } => json!({ "problem": problem }),
            Self::KeptWormhole { summary, problem } => {
                json!({ "problem": problem, "pending": summary.waiting + summary.on_relay })
            }
            Self::GroupRelays { list, .. }
            | Self::GroupStatus(StatusReport {
                list: Some(list), ..
            }) => list.text_fields(),
            Self::GroupDiagnosis(report) => report.text_fields(),
            Self::Transfer(report) => report.text_fields(),
            Self::Delivery { waits_here_for, .. } => json!({ "here": names(waits_here_for) }),
            Self::Delivered(report) => json!({ "silent": names(&report.no_receipts) }),
            Self::Edited { kept_by, .. } | Self::Deleted { kept_by, .. } => {
                json!({ "keepers": names(kept_by) })
            }
            Self::Timer {
                seconds, kept_by, ..
            } => json!({ "lifetime": seconds.map(lifetime_text), "keepers": names(kept_by) }),
            Self::MemberChange { number, .. } => json!({ "lifetime": number.map(lifetime_text) }),
            Self::FilesFreed(report) => report.text_fields(),
            Self::GroupStorage(report) => report.text_fields(),
            Self::Storage(report) => report.text_fields(),
            Self::Membership { hash, .. } => json!({ "hash": hash.get(..16) }),
            Self::Invitation { seconds, .. } => json!({ "in_minutes": seconds.is_multiple_of(60) }),
            Self::Member { shows_key, .. } => json!({ "shows_key": shows_key }),
            Self::Issue {
                junk: true, issue, ..
            } => {
                json!({ "explained": junk_text(issue, None) })
            }
            Self::DeliveryIssue(IssueReport {
                junk: true,
                issue,
                count,
                ..
            }) => json!({ "explained": junk_text(issue, *count) }),
            Self::Issue { issue, .. } => json!({ "explained": issue_text(issue) }),
            Self::DeliveryIssue(report) => {
                let (from, until) = report.missing_ms.unzip();
                json!({ "explained": issue_text(&report.issue), "from_at_ms": from, "until_at_ms": until })
            }
            Self::RelayStep { step, .. } => {
                json!({ "label": format!("{:<32}", texts::text("relay-step", &json!({ "step": step }))) })
            }
            _ => Value::Null,
        }
    }
}

impl From<MessageView> for Report {
    fn from(message: MessageView) -> Self {
        Self::Message(message.into())
    }
}

impl From<IssueView> for Report {
    fn from(issue: IssueView) -> Self {
        let number = |name| match issue.args.get(name)? {
            ErrorArgument::Number(number) => Some(*number),
            ErrorArgument::Word(_) => None,
        };
        Self::DeliveryIssue(IssueReport {
            id: issue.id,
            version: number("version"),
            missing_ms: number("missingFrom").zip(number("missingUntil")),
            junk: issue.code == JUNK_CODE,
            count: number("count"),
            member: None,
            issue: match issue.args.get("newest") {
                Some(ErrorArgument::Word(newest)) => newest.clone(),
                _ => issue.code,
            },
            at_ms: issue.at_ms,
            message_id: issue.message_id,
            position: issue.position,
        })
    }
}

/// Scripts don't tell a new group from one that this device is no longer in.
pub(crate) const fn script_status(status: GroupStatus) -> GroupStatus {
    match status {
        GroupStatus::New => GroupStatus::NotJoined,
        other => other,
    }
}

fn names(all: &[String]) -> Option<String> {
    (!all.is_empty()).then(|| all.join(", "))
}

fn lifetime_text(seconds: u32) -> String {
    let (count, unit) = Lifetime::in_units(seconds);
    texts::text(&format!("lifetime-{unit}"), &json!({ "count": count }))
}
