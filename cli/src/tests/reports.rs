//! The JSON and the text of reports.

use std::collections::BTreeSet;

use sealpost_client::view::{
    CohesionView, DeviceProtection, DroppedReason, GroupRelaysView, GroupStatus, IssueView,
    MemberView, MessageView, RelayTestState, RelayTestStep, RelayTestStepName, SpentCode,
    StorageView,
};
use serde::de::DeserializeOwned;
use serde_json::{Value, json};

use crate::command::leave::destroy_limits;
use crate::output::to_json;
use crate::report::{
    DiagnosisReport, PhoneReport, ProtectionReport, Report, StatusReport, StorageReport,
};

const AT_MS: u64 = 1_790_812_800_000;

fn text(report: &Report) -> String {
    let (result, status) = report.to_text();
    let text = result.or(status).unwrap();
    assert!(!text.contains("{$"), "an argument is missing: {text}");
    text
}

/// A value of the API from its JSON, with some fields replaced.
fn view<T: DeserializeOwned>(mut base: Value, changed: &Value) -> T {
    base.as_object_mut()
        .unwrap()
        .extend(changed.as_object().unwrap().clone());
    serde_json::from_value(base).unwrap()
}

fn message(changed: &Value) -> Report {
    let base = json!({
        "position": 12, "id": "tsm1_x", "own": false, "authorId": "oJql", "authorName": "Amber\u{202e}Otter",
        "kind": "text", "text": "hello", "sentAtMs": AT_MS, "storedAtMs": AT_MS + 1,
        "edited": false, "reactions": [],
    });
    view::<MessageView>(base, changed).into()
}

#[test]
fn a_message_is_one_object_with_a_type() {
    assert_eq!(
        to_json(&message(&json!({ "text": "hello\nthere" }))),
        r#"{"type":"message","position":12,"message_id":"tsm1_x","own":false,"author":"oJql","author_name":"Amber\u202eOtter","text":"hello\nthere","sent_at_ms":1790812800000,"stored_at_ms":1790812800001}"#
    );
}

#[test]
fn json_holds_nothing_raw_that_a_terminal_acts_on() {
    let typed = "\u{1b}[2J \u{7f} \u{9b}2J \u{85} \u{202e} \u{2066} \u{2028} camelCase é 🔒";
    let line = to_json(&message(&json!({ "text": typed })));
    assert!(
        line.chars()
            .all(|c| (' '..='~').contains(&c) || "é🔒".contains(c)),
        "{line}"
    );
    assert_eq!(serde_json::from_str::<Value>(&line).unwrap()["text"], typed);
}

#[test]
fn a_message_names_the_phone_that_it_was_written_on() {
    let report = message(&json!({ "via": "Mo\u{202e}to" }));
    assert!(to_json(&report).contains(r#""author_name":"Amber\u202eOtter","via":"Mo\u202eto","#));
    assert_eq!(
        text(&report),
        "12  2026-10-01 00:00:00Z  Amber\\u{202e}Otter · from Mo\\u{202e}to: hello"
    );
}

#[test]
fn a_message_on_a_terminal_is_safe_and_indented() {
    assert_eq!(
        text(&message(&json!({ "text": "hel\tlo\n\u{1b}[2J" }))),
        "12  2026-10-01 00:00:00Z  Amber\\u{202e}Otter: hel\tlo\n    \\u{1b}[2J"
    );
    assert!(
        text(&message(&json!({ "kind": "unknown" })))
            .ends_with("(a message that this version can't show)")
    );
}

#[test]
fn every_state_has_the_name_that_is_documented() {
    let copy = |state, reason: Option<&str>| json!({ "member": "id", "name": "Phone", "state": state, "reason": reason, "isAwaited": false });
    let recipients = [
        copy("waiting", None),
        copy("sending", None),
        copy("onRelay", None),
        copy("failed", Some("expired")),
    ];
    let report = message(&json!({
        "own": true,
        "delivery": {
            "state": "failed", "onRelay": 1, "total": 4, "recipients": recipients,
            "delivered": 0, "read": 0, "awaited": 0,
        },
        "withdrawn": [{ "member": "id", "name": "Old" }],
    }));
    let object: Value = serde_json::from_str(&to_json(&report)).unwrap();
    let states: Vec<_> = object["deliveries"]
        .as_array()
        .unwrap()
        .iter()
        .map(|copy| &copy["state"])
        .collect();
    assert_eq!(
        states,
        ["waiting", "sending", "on_relay", "failed", "withdrawn"]
    );
    assert!(text(&report).contains("you: hello\n    -> Phone: waiting\n"));
    assert!(
        text(&report).contains("\n    -> Phone: on the relay\n    -> Phone: failed, expired\n")
    );
}

#[test]
fn what_the_relay_lacks_is_told_with_the_command_that_goes_on() {
    let (group, name) = (String::new, || "B".to_owned());
    assert!(
        text(&Report::Pending {
            group: group(),
            on_relay: true
        })
        .contains("on the relay")
    );
    for report in [
        Report::Pending {
            group: group(),
            on_relay: false,
        },
        Report::Left {
            group: group(),
            told: false,
        },
        Report::Accepted {
            name: name(),
            delivered: false,
        },
        Report::Removed {
            id: group(),
            name: name(),
            told: false,
            waiting: Vec::new(),
        },
    ] {
        let text = text(&report);
        assert!(
            text.contains("the relay doesn't have") && text.contains("`sealpost "),
            "{text}"
        );
    }
}

#[test]
fn names_in_json_are_snake_case() {
    assert_eq!(
        to_json(&Report::RelayStopped),
        r#"{"type":"relay_stopped"}"#
    );
    let report = Report::JoinRequest {
        name: "B".to_owned(),
        words: vec![String::new(); 4],
        looks_like: None,
    };
    assert_eq!(
        to_json(&report),
        r#"{"type":"join_request","name":"B","words":["","","",""]}"#
    );
}

#[test]
fn numbers_have_their_words() {
    assert!(
        text(&Report::Backup {
            groups: 1,
            messages: 2
        })
        .contains("1 group, 2 messages.")
    );
    for (seconds, words) in [
        (1, "1 second"),
        (59, "59 seconds"),
        (60, "1 minute"),
        (90, "90 seconds"),
        (600, "10 minutes"),
    ] {
        let report = Report::Invitation {
            link: "L".to_owned(),
            outside_link: None,
            minutes: u64::div_ceil(seconds, 60),
            seconds,
        };
        assert_eq!(
            text(&report),
            format!("Invitation, valid for {words}:\n\nL\n")
        );
    }
}

#[test]
fn what_arrives_can_only_show_itself() {
    let base = json!({ "link": "abc", "position": 7, "messageId": "id", "sealedAtMs": AT_MS });
    let arrived = |body| Report::LinkMessage(view(base.clone(), &body));
    assert_eq!(
        text(&arrived(
            json!({ "key": "k\u{1b}", "text": "a\u{1b}[2J\nb" })
        )),
        "7  2026-10-01 00:00:00Z  [k\\u{1b}] a\\u{1b}[2J\n    b"
    );
    let binary = arrived(json!({ "bytes": "ff00" }));
    assert!(to_json(&binary).contains(r#""message_id":"id","bytes":"ff00","sealed_at_ms""#));
    assert!(text(&binary).contains("binary data"));
}

#[test]
fn each_end_of_a_row_has_its_own_words() {
    let ends = [
        ("waiting", None),
        ("on_relay", None),
        ("collected", None),
        ("failed", Some("tooLarge")),
        ("failed", Some("expired")),
        ("failed", Some("malformed")),
    ];
    let base = json!({ "link": "", "messageId": "", "text": "", "queuedAtMs": 0 });
    let texts = ends.map(|(state, reason)| {
        text(&Report::LinkSent(view(
            base.clone(),
            &json!({ "state": state, "reason": reason }),
        )))
    });
    assert_eq!(BTreeSet::from(texts).len(), ends.len());
}

#[test]
fn what_can_not_be_repaired_is_told_with_what_to_do() {
    let list = |cohesion| {
        text(&Report::Membership {
            version: 7,
            hash: "ab".repeat(32),
            members: Vec::new(),
            cohesion,
        })
    };
    assert_eq!(
        list(CohesionView::Whole),
        "List 7, abababababababab: the same on devices that agree."
    );
    assert!(list(CohesionView::Unlisted).contains('\n'));
    for cohesion in [CohesionView::AdmissionVoid, CohesionView::CutOff] {
        assert!(list(cohesion).contains("join again"));
    }
}

#[test]
fn the_end_of_a_group_is_announced_with_its_limits() {
    let limits = text(&destroy_limits(3));
    for part in [
        "stolen",
        "30 days",
        "relay can't be reached",
        "former",
        "new keys",
    ] {
        assert!(limits.contains(part), "{part}");
    }
    assert!(
        text(&Report::Destroyed {
            group: String::new(),
            told: false
        })
        .contains("`sealpost forget`")
    );
}

#[test]
fn every_state_of_a_join_has_a_text_of_its_own_without_its_code() {
    let progress = |state, reason| {
        text(&Report::JoinProgress {
            group: String::new(),
            state,
            reason,
        })
    };
    let texts = BTreeSet::from(
        ["queued", "sending", "on_relay", "admitted", "refused"].map(|state| progress(state, None)),
    );
    assert!(
        texts.len() == 5 && texts.iter().all(|text| !text.contains('_')),
        "{texts:?}"
    );
    assert!(progress("queued", Some("refused".to_owned())).ends_with("relay, refused"));
    let unresolved = progress("queued", Some("nameNotFound".to_owned()));
    assert!(
        unresolved.ends_with("relay, name not found"),
        "{unresolved}"
    );
}

#[test]
fn names_from_outside_are_safe_in_every_text_that_has_one() {
    let name = || "Am\u{202e}ber\u{1b}[2J".to_owned();
    let request = |looks_like| Report::JoinRequest {
        name: name(),
        words: ["a", "b", "c", "d"].map(str::to_owned).into(),
        looks_like,
    };
    for report in [
        request(Some(name())),
        Report::StaleRequest {
            name: name(),
            reason: SpentCode::Accepted,
        },
        Report::AdmissionDropped {
            name: name(),
            reason: DroppedReason::GroupFull,
        },
        Report::Accepted {
            name: name(),
            delivered: true,
        },
    ] {
        let text = text(&report);
        assert!(
            !text.contains(['\u{202e}', '\u{1b}']) && text.contains("Am"),
            "{text}"
        );
    }
    assert!(text(&request(None)).ends_with("a b c d"));
    assert!(text(&request(Some("C".to_owned()))).contains("looks like that of C"));
}

#[test]
fn a_step_that_ended_is_a_line_and_an_object() {
    let report = Report::RelayStep {
        step: RelayTestStepName::Receive,
        state: RelayTestState::Failed,
        took_ms: Some(12),
        failure: Some("notDelivered".to_owned()),
        cause: Some("relayFault".to_owned()),
    };
    assert_eq!(
        text(&report),
        "Receive the test message        failed  12 ms"
    );
    assert_eq!(
        to_json(&report),
        r#"{"type":"relay_step","step":"receive","state":"failed","took_ms":12,"failure":"notDelivered","cause":"relayFault"}"#
    );
}

#[test]
fn a_diagnosis_names_the_cause_the_door_and_the_commands_of_every_system() {
    let commands = ["linux", "windows"]
        .map(|system| json!({ "system": system, "command": format!("open on {system}") }));
    let cause = json!({ "code": "firewall", "door": "push", "atRelay": true, "commands": [], "allCommands": commands });
    let step: RelayTestStep = view(
        json!({ "name": "pushPort", "state": "failed" }),
        &json!({ "cause": cause }),
    );
    let report = Report::Diagnosis(DiagnosisReport::new(Some(&step)));
    let object = json!(report);
    for (key, value) in [
        ("step", "pushPort"),
        ("cause", "firewall"),
        ("door", "push"),
        ("mended_at", "relay"),
    ] {
        assert_eq!(object[key], value);
    }
    assert_eq!(
        text(&report),
        "\nOn the relay's computer:\n    (linux) open on linux\n    (windows) open on windows"
    );
    assert_eq!(
        to_json(&Report::Diagnosis(DiagnosisReport::new(None))),
        r#"{"type":"diagnosis","ok":true,"step":null,"failure":null,"cause":null,"commands":[]}"#
    );
}

#[test]
fn an_issue_has_its_number_its_code_and_its_three_sentences() {
    let issue = json!({ "group": "", "groupName": "", "id": 7, "code": "heldForUpgrade", "atMs": AT_MS, "action": "update" });
    let report = view::<IssueView>(issue, &json!({ "args": { "version": 2 } })).into();
    assert_eq!(
        to_json(&report),
        r#"{"type":"delivery_issue","id":7,"issue":"heldForUpgrade","at_ms":1790812800000,"message_id":null,"version":2}"#
    );
    let text = text(&report);
    assert!(
        text.starts_with("7  2026-10-01 00:00:00Z  Delivery issue: ")
            && text.matches(". ").count() >= 2,
        "{text}"
    );
}

#[test]
fn every_status_is_said_in_words_and_keeps_its_code_for_programs() {
    for (status, code, members, words) in [
        (
            GroupStatus::NotJoined,
            "notJoined",
            1,
            "this device alone; ",
        ),
        (
            GroupStatus::PendingJoin,
            "pendingJoin",
            1,
            "waits to be let in\n",
        ),
        (GroupStatus::Member, "member", 3, "member, 3 devices\n"),
        (GroupStatus::Leaving, "leaving", 1, "leaving, 1 device\n"),
        (
            GroupStatus::Destroying,
            "destroying",
            2,
            "being destroyed, 2 devices\n",
        ),
    ] {
        let report = Report::GroupStatus(StatusReport {
            number: 1,
            group: "000001".to_owned(),
            name: "Home".to_owned(),
            status,
            reason: None,
            members,
            unread: 0,
            outbox_copies: 0,
            issues: 0,
            holds_texts: false,
            relay_host: Some("relay.example".to_owned()),
            relay: "answers",
            relay_reason: None,
            relay_private: false,
            rejection: None,
            waiting: Vec::new(),
            waiting_here: None,
            devices: Vec::new(),
            list: None,
        });
        assert!(
            text(&report).starts_with(&format!("1  Home  {words}")),
            "{}",
            text(&report)
        );
        assert!(text(&report).contains("\n    Relay: relay.example (answers)\n    0 unread"));
        assert_eq!(json!(report)["status"], code);

        let listed = text(&Report::Group {
            number: 1,
            group: "000001".to_owned(),
            name: "Home".to_owned(),
            status,
            reason: None,
            members,
            unread: 0,
        });
        assert!(listed.contains(words.trim_end()), "{listed}");
        let reason = None;
        let changed = text(&Report::Status { status, reason });
        assert_eq!(changed.rfind(char::is_uppercase), Some(0), "{changed}");
    }
}

#[test]
fn ignored_change_by_a_member_is_a_warning() {
    let base = json!({
        "atMs": AT_MS, "who": "Desktop", "whoIsMe": false, "by": "", "byIsMe": false,
        "otherName": "Laptop", "position": 0, "member": "id",
    });
    for (kind, is_warning, words) in [
        ("renamed", false, "Laptop is now called Desktop"),
        (
            "keyChanged",
            false,
            "Desktop announced a new encryption key",
        ),
        ("nameIgnored", true, "rename Desktop to Laptop was ignored"),
        ("keyIgnored", true, "key of Desktop was ignored"),
    ] {
        let changed = json!({ "kind": kind, "event": kind, "isWarning": is_warning });
        let report = view::<sealpost_client::view::HistoryEntry>(base.clone(), &changed).into();
        assert!(text(&report).contains(words), "{}", text(&report));
        assert_eq!(text(&report).contains("Warning: "), is_warning);
        assert_eq!(json!(report)["type"], "member_change");
    }
}

#[test]
fn junk_has_a_count_and_asks_for_no_update() {
    let issue = json!({ "group": "", "groupName": "", "id": 0, "code": "junk", "atMs": AT_MS, "action": "dismiss" });
    let args = json!({ "args": { "count": 6325, "newest": "heldForUpgrade" } });
    let report = view::<IssueView>(issue, &args).into();
    assert!(to_json(&report).ends_with(r#""junk":true,"count":6325}"#));
    let text = text(&report).to_lowercase();
    assert!(text.contains("325 unreadable messages") && !text.contains("update"));
}

#[test]
fn junk_that_was_too_old_points_to_the_clocks() {
    let issue = json!({ "group": "", "groupName": "", "id": 0, "code": "junk", "atMs": AT_MS, "action": "dismiss" });
    let args = json!({ "args": { "count": 2, "newest": "unreadable.expired" } });
    let text = text(&view::<IssueView>(issue, &args).into());
    assert!(text.contains("a clock may be wrong") && !text.contains("nothing needs"));
}

#[test]
fn auto_save_names_its_folder_safely_or_says_that_it_is_off() {
    let report = |folder: Option<&str>| Report::AutoSave {
        group: "000001".to_owned(),
        folder: folder.map(str::to_owned),
        waiting: 2,
    };
    assert_eq!(
        to_json(&report(Some("/photos"))),
        r#"{"type":"auto_save","group":"000001","folder":"/photos","waiting":2}"#
    );
    assert!(text(&report(Some("/a\u{1b}[2J"))).ends_with("are saved in /a\\u{1b}[2J"));
    assert_eq!(text(&report(None)), "Files aren't saved automatically");
}

#[test]
fn storage_adds_up_the_groups_and_names_only_space_that_could_be_freed() {
    let group = |freeable_bytes: u64| {
        json!({
            "group": "1", "name": "Home", "messageBytes": 1_024, "fileBytes": 4_096,
            "freeableBytes": freeable_bytes,
        })
    };
    let all: StorageView = view(json!({ "groups": [group(0), group(2_048)] }), &json!({}));
    let total = Report::Storage(StorageReport::new(&all, 0));
    assert_eq!(
        to_json(&total),
        r#"{"type":"storage","keep_once":false,"message_bytes":2048,"file_bytes":8192,"freeable_bytes":2048,"freed_bytes":0}"#
    );
    assert!(text(&total).ends_with("could be freed)"));
    assert!(total.to_text().1.unwrap().contains("--keep-once on"));
    let first = text(&Report::GroupStorage(all.groups[0].clone().into()));
    assert!(first.starts_with("Home: messages 1") && first.ends_with("KiB"));
}

#[test]
fn relay_list_has_safe_names_and_says_who_needs_an_update() {
    let relay = json!({
        "key": "ab", "name": "Lap\u{202e}top", "kind": "member", "state": "active", "isHome": true,
        "needsApproval": false, "connection": { "state": "connected" },
    });
    let list = json!({ "relays": [relay], "oldMembers": ["Attic", "Shed"], "standIn": "off" });
    let report = Report::GroupRelays {
        group: "000001".to_owned(),
        list: view::<GroupRelaysView>(list, &json!({})).into(),
        told: None,
    };
    assert_eq!(
        text(&report),
        "Relays of the group:\n    Lap\\u{202e}top  (a member's computer, active, answers)\n    \
         In need of an update: Attic, Shed"
    );
}

#[test]
fn phone_has_a_safe_name_and_says_what_is_wrong() {
    let settings = json!({ "pushHosts": [], "notifications": [
        { "phone": "p1", "push": true, "ntfy": "https://ntfy.test/secret", "trouble": "unreachable",
          "pushAnswer": "503", "ntfyAnswer": "403 (forbidden)" },
    ] });
    let phone = json!({
        "id": "p1", "name": "Pi\u{1b}[2J\nxel", "state": "linked", "trouble": "newer", "waiting": 0,
        "passedOver": 0, "lastContactMs": AT_MS, "sharing": { "groups": [], "later": true },
    });
    let phone = PhoneReport::new(view(phone, &json!({})), &[], &view(settings, &json!({})));
    let report = Report::Phone(phone);
    assert_eq!(
        Vec::from_iter(text(&report).lines()),
        [
            "p1  Pi\\u{1b}[2J\\u{a}xel  last seen 2026-10-01 00:00:00Z",
            "  Status:        paired, but its page is newer than this program",
            "  Groups:        none (new groups are added)",
            "  Notifications: Web Push and ntfy; the last one failed, because the service couldn't be reached",
            "  Push service:  503",
            "  ntfy server:   403 (forbidden)",
        ]
    );
    assert!(!to_json(&report).contains("secret"));
}

/// The report of the member `id`, which has the phone "Pixel".
fn member(is_me: bool, protection: impl Fn(&MemberView) -> ProtectionReport) -> Report {
    let base = json!({
        "id": "id", "name": "Anna", "fingerprint": "", "relayKey": "key", "phones": ["Pixel"],
        "receivesFiles": true, "appliesChanges": true,
    });
    let member: MemberView = view(base, &json!({ "isMe": is_me }));
    Report::Member {
        protection: protection(&member),
        id: member.id,
        name: member.name,
        is_me,
        relay_key: member.relay_key,
        manifest_waiting: false,
        shows_key: false,
    }
}

/// The same report, if the API gives `state` for that member and for an own phone "Pixel".
fn member_in_state(is_me: bool, state: &str) -> Report {
    let state = json!({ "state": state, "sinceMs": (state == "unconfirmed").then_some(AT_MS) });
    let devices: [DeviceProtection; 2] =
        [json!({ "member": "id" }), json!({ "phone": "Pixel" })].map(|base| view(base, &state));
    member(is_me, |member| ProtectionReport::new(member, &devices))
}

#[test]
fn each_state_of_protection_has_its_own_text_for_members_and_phones() {
    let states = ["protected", "waiting", "tooOld", "unconfirmed", "unknown"];
    for is_me in [false, true] {
        let texts = states.map(|state| text(&member_in_state(is_me, state)));
        assert!(texts[3].contains("since 2026-10-01"), "{texts:?}");
        assert_eq!(BTreeSet::from(texts).len(), states.len());
    }
    assert_eq!(
        text(&member_in_state(true, "protected")),
        "Anna  id  (this device)\n    phone Pixel: encrypted, with forward secrecy"
    );
}

#[test]
fn protection_of_another_members_phone_is_unknown() {
    assert_eq!(
        to_json(&member_in_state(false, "unconfirmed")),
        r#"{"type":"member","id":"id","name":"Anna","is_me":false,"relay_key":"key","protection":"unconfirmed","unconfirmed_at_ms":1790812800000,"phones":[{"name":"Pixel","protection":"unknown"}]}"#
    );
}

#[test]
fn unreadable_protection_is_unknown_for_members_and_phones() {
    let [me, other] = [true, false].map(|is_me| json!(member(is_me, ProtectionReport::unknown)));
    assert_eq!(me["protection"], Value::Null);
    assert_eq!(me["phones"][0]["protection"], "unknown");
    assert_eq!(other["protection"], "unknown");
    assert_eq!(other["phones"][0]["protection"], "unknown");
}

#[test]
fn offer_shows_its_size_before_a_name_that_stays_text() {
    for (is_folder, start) in [
        (false, "File (2.0 KiB)"),
        (true, "Folder (2.0 KiB, 3 files)"),
    ] {
        let item = sealpost_client::view::FileItem {
            name: "a\u{1b}[2J\n\u{202e}b".to_owned(),
            bytes: 2_048,
            is_folder,
        };
        let offer = Report::WormholeOffer {
            item,
            file_count: 3,
        };
        let expected = start.to_owned() + r": a\u{1b}[2J\u{a}\u{202e}b";
        assert_eq!(offer.to_text(), (None, Some(expected)));
    }
}
