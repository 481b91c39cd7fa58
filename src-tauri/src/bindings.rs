//! Keeps `ui/src/bindings` equal to what [`sealpost_client::view`] says.
//!
//! `SEALPOST_WRITE_BINDINGS=1` (`make bindings`) writes the files anew; otherwise the test
//! compares them with what would be written and names each file that differs.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::{Path, PathBuf};

use ts_rs::{Config, TS};

use sealpost_client::api::METHODS;
use sealpost_client::view;
use sealpost_client::window::{self, WINDOW_METHODS};

use crate::drag::DRAG_POSITION_EVENT;

/// The commands that the page may call.
fn allowed_commands() -> BTreeSet<&'static str> {
    let (_, listed) = include_str!("../permissions/window.toml")
        .split_once("commands.allow = [")
        .expect("a list of commands");
    listed.split('"').skip(1).step_by(2).collect()
}

fn config(directory: &Path) -> Config {
    Config::new()
        .with_large_int("number")
        .with_out_dir(directory)
}

macro_rules! export {
    ($config:ident; $($root:ty),* $(,)?) => {
        $(<$root>::export_all(&$config).expect("a type can be written");)*
    };
}

/// Writes the definition of each type that crosses the border, its parts included.
fn export_types(directory: &Path) {
    let config = config(directory);
    export!(config; view::LookForRelays, view::NetworkView, view::SetAccessToken, view::SetRelayPrivate);
    export!(config; view::NewAccessToken, view::RelayUserName, view::RelayUsers);
    export!(config; view::SetProxy, view::SetRelayInterface, view::SetRelayOutside);
    export!(config; view::GroupDiagnosis, view::OutsideInvitation, view::SetApproval, view::SetOutsideAddress);
    export!(config; view::Accepted, view::AcceptRequest, view::EditMessage, view::React);
    export!(config; view::MessageText, view::SendMessage, view::SentMessage);
    export!(config; view::Mute, view::MuteGroup, view::SetDeviceName, view::SetReceipts, view::SetTimer);
    export!(config;
        sealpost_client::Error,
        view::AppView,
        view::Arrived,
        view::BackedUp,
        view::BackupSummary,
        view::DataWorkBytes,
        view::ChangePassphrase,
        view::ChosenFile,
        view::CompareCode,
        view::CopyText,
        view::Exported,
        view::FileDrag,
        view::HistoryPage,
        view::InGroup,
        view::InvitationPreview,
        view::InvitationText,
        view::IssueIn,
        view::IssuePage,
        view::JoinGroup,
        view::JoinRequestIn,
        view::LeavingWarning,
        view::MarkRead,
        view::MemberIn,
        view::MessageIn,
        view::MessagePage,
        view::MessagesChanged,
        view::OpenedGroup,
        view::OpenLink,
        view::Passphrase,
        view::ReadHistory,
        view::ReadInvitation,
        view::ReadInvitationImage,
        view::ReadIssues,
        view::ReadMessages,
        view::RejoinGroup,
        view::RelayCode,
        view::RelayOf,
        view::RelayTestStarted,
        view::RelayTestView,
        view::RenameGroup,
        view::RestoredBackup,
        view::RetryMessage,
        view::SavedFile,
        view::SaveDraft,
        view::Search,
        view::SearchPage,
        view::SetGroupRelay,
        view::SetRelayPorts,
        view::SetRelayRunning,
        view::SetSettings,
        view::Showing,
        view::StartGroup,
        view::SupportBundle,
        view::TestRelay,
    );
}

/// The same for the codes that are read out and typed.
fn export_code_types(directory: &Path) {
    let config = config(directory);
    export!(config;
        view::CodeDetails,
        view::CodeLink,
        view::CodeReading,
        view::ReadCode,
        view::ReceivedByCode,
        view::SendText,
        view::StartCode,
        view::TakeCode,
        view::TakenInvitation,
        window::view::SendAttachmentsByCode,
    );
}

/// The same for phones.
fn export_phone_types(directory: &Path) {
    let config = config(directory);
    export!(config;
        view::NotePassedOver,
        view::OfPhone,
        view::PhoneSettingsView,
        view::RenamePhone,
        view::SetPhoneAddress,
        view::SetPhoneNtfy,
        view::SetPhoneSharing,
        view::SetPhonesOn,
        view::SetPushHosts,
        view::StartPhonePairing,
        view::ContinuePhone,
        view::PhonePage,
    );
}

/// The same for a group's relays.
fn export_relay_types(directory: &Path) {
    let config = config(directory);
    export!(config;
        view::AddRelay,
        view::GroupRelaysView,
        view::RelayChangeView,
        view::RelayIn,
        view::RemovalPreview,
        view::RemoveMember,
        view::SetStandIn,
        view::StandInOffer,
    );
}

/// The same for files.
fn export_file_types(directory: &Path) {
    let config = config(directory);
    export!(config;
        view::EntryPage,
        view::FileChanges,
        view::FileSpace,
        view::FilesView,
        view::IndexPage,
        view::ReadEntries,
        view::SetAutoFetch,
        view::SetFetchAll,
        view::SetKeepOnce,
        view::StorageView,
        view::TransferChanged,
        window::view::AttachText,
        window::view::Attached,
        window::view::AttachmentId,
        window::view::AttachmentIds,
        window::view::AttachmentPreview,
        window::view::ChooseAutoSave,
        window::view::ClipboardSettings,
        window::view::ForwardMessages,
        window::view::ImageView,
        window::view::InlineImage,
        view::MessagesIn,
        window::view::OpenedFile,
        window::view::PageState,
        window::view::SetClipboardSender,
        window::view::SetKeepsLocation,
        window::view::SendAttachments,
        view::SendMessageTo,
        view::DevicesIn,
        window::view::SentAttachments,
    );
}

/// Writes the names of the commands and events, which ts-rs knows nothing of.
fn export_names(directory: &Path) {
    let sorted: BTreeSet<&str> = allowed_commands();
    let commands: Vec<String> = sorted.iter().map(|name| format!("\"{name}\"")).collect();
    let text = format!(
        "// This file was generated by `make bindings`. Do not edit this file manually.\n\n\
         /**\n * The commands of the app.\n */\n\
         export type CommandName = {};\n\n\
         /**\n * The events of the app.\n */\n\
         export type EventName = \"{}\" | \"{}\" | \"{}\" | \"{}\" | \"{}\" | \"{}\" | \"{}\";\n",
        commands.join(" | "),
        view::VIEW_EVENT,
        view::MESSAGES_EVENT,
        view::RELAY_TEST_EVENT,
        view::FILE_DRAG_EVENT,
        DRAG_POSITION_EVENT,
        view::TRANSFER_EVENT,
        view::SUSPEND_EVENT,
    );
    fs::write(directory.join("names.ts"), text).expect("a file can be written");
}

/// Writes one file that exports all others.
fn export_index(directory: &Path) {
    let mut text = String::from(
        "// This file was generated by `make bindings`. Do not edit this file manually.\n",
    );
    for name in read_all(directory).keys() {
        let module = name.trim_end_matches(".ts");
        text.push_str(&format!("export type * from \"./{module}\";\n"));
    }
    fs::write(directory.join("index.ts"), text).expect("a file can be written");
}

fn read_all(directory: &Path) -> BTreeMap<String, String> {
    fs::read_dir(directory)
        .expect("the directory can be read")
        .map(|entry| entry.expect("an entry can be read").path())
        .filter(|path| path.extension().is_some_and(|extension| extension == "ts"))
        .map(|path| {
            let name = path
                .file_name()
                .expect("it has a name")
                .to_string_lossy()
                .into_owned();
            (
                name,
                fs::read_to_string(&path).expect("the file can be read"),
            )
        })
        .collect()
}

fn committed_directory() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("ui/src/bindings")
}

#[test]
fn bindings_are_those_of_the_view() {
    let fresh = tempfile::tempdir().expect("a temporary directory");
    export_types(fresh.path());
    export_code_types(fresh.path());
    export_phone_types(fresh.path());
    export_relay_types(fresh.path());
    export_file_types(fresh.path());
    export_names(fresh.path());
    export_index(fresh.path());
    let fresh = read_all(fresh.path());
    let committed_directory = committed_directory();
    if std::env::var_os("SEALPOST_WRITE_BINDINGS").is_some() {
        let _ = fs::remove_dir_all(&committed_directory);
        fs::create_dir_all(&committed_directory).expect("the directory can be made");
        for (name, text) in &fresh {
            fs::write(committed_directory.join(name), text).expect("a file can be written");
        }
    }
    let committed = read_all(&committed_directory);
    let names = |files: &BTreeMap<String, String>| files.keys().cloned().collect::<Vec<_>>();
    assert_eq!(names(&committed), names(&fresh), "run `make bindings`");
    for (name, text) in &fresh {
        assert_eq!(&committed[name], text, "{name} is old: run `make bindings`");
    }
}

/// The first text in quotes after each place where something is called.
fn quoted_after<'a>(text: &'a str, opening: &str) -> BTreeSet<&'a str> {
    let calls = text.split(opening).skip(1);
    calls.filter_map(|rest| rest.split('"').next()).collect()
}

/// The text of the window's TypeScript files below `folder`, without their tests.
fn scripts_in(folder: &Path) -> String {
    let entries = fs::read_dir(folder).expect("the folder can be read");
    let texts = entries.map(|entry| {
        let path = entry.expect("the entry can be read").path();
        let name = path.to_string_lossy();
        if path.is_dir() {
            scripts_in(&path)
        } else if name.ends_with(".ts") && !name.ends_with(".test.ts") {
            fs::read_to_string(&path).expect("the file can be read")
        } else {
            String::new()
        }
    });
    texts.collect()
}

#[test]
fn the_window_calls_every_command_and_no_other() {
    let api = scripts_in(&Path::new(env!("CARGO_MANIFEST_DIR")).join("ui/src"));
    assert_eq!(quoted_after(&api, "call(\""), allowed_commands());
    let events = BTreeSet::from([
        DRAG_POSITION_EVENT,
        view::FILE_DRAG_EVENT,
        view::MESSAGES_EVENT,
        view::RELAY_TEST_EVENT,
        view::SUSPEND_EVENT,
        view::TRANSFER_EVENT,
        view::VIEW_EVENT,
    ]);
    assert_eq!(quoted_after(&api, "listen(\""), events);
}

#[test]
fn the_window_is_allowed_every_command_and_no_other() {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("src-tauri");
    let read = |path: &str| fs::read_to_string(folder.join(path)).expect("the file can be read");
    let all = [METHODS, WINDOW_METHODS, &["quit", "view"]].concat();
    let known: BTreeSet<&str> = all.iter().copied().collect();
    assert_eq!(known.len(), all.len(), "a command is declared twice");
    assert_eq!(allowed_commands().difference(&known).next(), None);
    let capability: serde_json::Value =
        serde_json::from_str(&read("capabilities/main-window.json")).expect("it is JSON");
    assert_eq!(capability["windows"], serde_json::json!(["main"]));
    let may = serde_json::json!(["window-commands", "window-events"]);
    assert_eq!(capability["permissions"], may, "nothing else is needed");
}

#[test]
fn the_window_may_not_name_a_path() {
    for command in [
        "accept_by_code",
        "create_backup",
        "read_backup",
        "save_file",
        "send_by_code",
        "send_transfer",
        "send_transfer_to",
        "set_auto_save",
    ] {
        assert!(METHODS.contains(&command), "{command} was renamed");
        assert!(!allowed_commands().contains(command), "{command}");
    }
}

/// Every code and every word that the sentences of an error are chosen by.
#[test]
fn every_error_has_its_three_sentences_in_each_language() {
    let codes = fs::read_to_string(committed_directory().join("AppErrorCode.ts"));
    let codes = codes.expect("the file can be read");
    let (_, codes) = codes
        .split_once("AppErrorCode = ")
        .expect("a union of texts");
    let codes: Vec<&str> = codes
        .split('"')
        .filter(|part| part.contains(char::is_alphabetic))
        .collect();
    assert!(codes.len() > 20, "{codes:?}");
    for language in ["en", "de"] {
        let path = format!("locales/{language}.ftl");
        let path = Path::new(env!("CARGO_MANIFEST_DIR")).join(path);
        let words = fs::read_to_string(path).expect("the file can be read");
        for code in &codes {
            let entry = words.split_once(&format!("\nerror-{code} = "));
            let (_, entry) = entry.unwrap_or_else(|| panic!("{language}: error-{code}"));
            let entry = entry.split("\nerror-").next().unwrap_or_default();
            assert!(
                entry.contains(".why = ") && entry.contains(".action = "),
                "{language}: {code}"
            );
        }
    }
}
