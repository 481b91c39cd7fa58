//! Codes and sentences of failures.

use std::collections::BTreeSet;
use std::path::Path;

use sealpost_client::view::RelayTestCause;
use sealpost_client::{Error, ErrorCode};
use sealpost_engine::OpenError;
use sealpost_engine::backup::BackupError;
use sealpost_engine::core::issue::DeliveryIssue;
use sealpost_engine::core::status::ConnectFailure;
use sealpost_engine::doctor::Cause;
use sealpost_engine::link::{LinkEnd, LinkFailure, LinkTrouble, LinksError, PairingFailure};
use sealpost_engine::transfer::by_code::FileFailure;
use sealpost_protocol::invitation::Invitation;
use sealpost_protocol::link::code::CodeError;

use crate::failure::{Exit, Failure};
use crate::texts::{self, issue_text};

fn of(error: impl Into<Error>) -> Failure {
    error.into().into()
}

/// The values of every argument that some sentence needs.
fn with_arguments(failure: Failure) -> Failure {
    let names = "cause count entry failed found known line listener max maxGib min mode name names near needed number of path place port position profile progress rejection server system unit variable";
    names
        .split(' ')
        .fold(failure, |failure, name| failure.with(name, 7))
}

#[track_caller]
fn assert_complete(failure: Failure) {
    for sentence in with_arguments(failure.clone()).sentences() {
        let is_formatted = !sentence.contains(['{', '\n']) && !sentence.contains("..");
        assert!(
            sentence.len() > 1 && is_formatted,
            "{}: {sentence}",
            failure.code
        );
    }
}

#[track_caller]
fn assert_distinct(mut items: Vec<String>) {
    items.sort();
    let twice: Vec<_> = items.windows(2).filter(|pair| pair[0] == pair[1]).collect();
    assert!(twice.is_empty(), "{twice:?}");
}

fn sources(folder: &Path) -> String {
    let read = |path: &Path| match path.is_dir() {
        true => sources(path),
        false => std::fs::read_to_string(path).unwrap(),
    };
    let paths = folder
        .read_dir()
        .unwrap()
        .map(|entry| entry.unwrap().path());
    paths
        .filter(|path| !path.ends_with("tests"))
        .map(|path| read(&path))
        .collect()
}

#[test]
fn the_catalogue_parses() {
    let parsed = fluent_bundle::FluentResource::try_new(texts::SOURCE.to_owned());
    assert_eq!(parsed.err().map(|(_, errors)| errors), None);
}

#[test]
fn every_error_of_the_client_has_three_sentences() {
    for &(code, _) in ErrorCode::ALL {
        let reasons = code.rows().iter().flat_map(|row| row.reasons);
        for reason in reasons.chain([&""]) {
            assert_complete(of(Error::new(code).with_reason(reason)));
        }
    }
}

#[test]
fn every_failure_of_a_command_has_three_sentences() {
    let source = sources(&Path::new(env!("CARGO_MANIFEST_DIR")).join("src"));
    let calls = source.split("Failure::new(").skip(1);
    let codes: BTreeSet<_> = calls
        .filter_map(|rest| rest.trim_start().strip_prefix('"')?.split('"').next())
        .collect();
    assert!(codes.len() > 40, "{codes:?}");
    let of_join = [
        "join-removed",
        "join-void",
        "join-group-full",
        "join-destroyed",
        "join-over",
    ];
    for code in codes.into_iter().chain(of_join) {
        assert_complete(Failure::new(code, Exit::Other));
    }
}

#[test]
fn a_reason_selects_the_shared_sentences_and_an_unknown_one_falls_back() {
    let error = || Error::new(ErrorCode::OutsideUnavailable);
    let by_reason = |reason| of(error().with_reason(reason)).sentences();
    let specific = of(error().with_word("kind", "doubleNat")).sentences();
    assert_ne!(specific, by_reason(""));
    assert_eq!(by_reason("doubleNat"), specific);
    assert_eq!(by_reason("ofALaterVersion"), by_reason(""));
}

#[test]
fn a_person_reads_three_parts_and_a_code() {
    assert_eq!(
        Failure::new("nobody-to-compare", Exit::Group).to_string(),
        "Error: There is nobody to compare with.\nWhy:   No other device is in the group.\n\
         To do: Invite one with `sealpost pair`.\n       (nobody-to-compare)"
    );
}

#[test]
fn a_script_reads_one_line_of_json() {
    assert_eq!(
        Failure::new("nobody-to-compare", Exit::Group).to_json(),
        r#"{"type":"error","code":"nobody-to-compare","what":"There is nobody to compare with.","why":"No other device is in the group.","action":"Invite one with `sealpost pair`."}"#
    );
}

#[test]
fn a_store_that_is_too_new_names_both_versions() {
    let (found, known) = (71, 42);
    let store = of(OpenError::StoreTooNew { found, known });
    assert_eq!(store.code, "store-too-new");
    for failure in [
        store,
        of(BackupError::TooNew {
            found: 71,
            known: 42,
        }),
    ] {
        assert!(
            failure.cause().contains("71") && failure.cause().contains("42"),
            "{failure}"
        );
    }
}

#[test]
fn what_is_wrong_with_a_file_has_a_code_of_its_own() {
    use BackupError::{Appended, Damaged, Full, NotABackup, Reordered, Truncated, WrongPassphrase};
    let errors = [
        NotABackup,
        WrongPassphrase,
        Damaged,
        Truncated,
        Reordered,
        Appended,
        Full,
    ];
    assert_distinct(errors.map(|error| of(error).code).into());
}

#[test]
fn each_failure_of_files_by_code_has_its_own_code_and_sentences() {
    let failures = Vec::from_iter(FileFailure::ALL.iter().copied().map(of));
    assert!(failures.iter().all(|failure| failure.exit != Exit::Other));
    assert_distinct(failures.iter().map(Failure::what).collect());
    assert_distinct(failures.into_iter().map(|failure| failure.code).collect());
}

fn cause(code: &str) -> RelayTestCause {
    let cause = serde_json::json!({
        "code": code, "atRelay": false, "commands": [], "allCommands": [], "clockOf": "here",
        "error": Error::new(ErrorCode::RelayTestFailed).with_reason(code),
    });
    serde_json::from_value(cause).unwrap()
}

#[test]
fn each_cause_has_a_code_and_sentences_of_its_own() {
    let failures = Cause::ALL.map(|one| Failure::from(&cause(one.code())));
    assert_distinct(failures.iter().flat_map(Failure::sentences).collect());
    assert_distinct(failures.map(|failure| failure.code).into());
}

#[test]
fn a_clock_is_told_in_the_largest_unit_that_fits() {
    for (minutes, span) in [
        (-365 * 1_440, "365 days behind"),
        (61, "1 hour ahead"),
        (2, "2 minutes ahead"),
    ] {
        let cause = RelayTestCause {
            clock_ahead_minutes: Some(minutes),
            ..cause("clockOff")
        };
        assert_eq!(
            Failure::from(&cause).what(),
            format!("This computer's clock is {span}.")
        );
    }
}

#[test]
fn every_issue_is_told_in_three_sentences_of_its_own() {
    let texts = DeliveryIssue::CODES.map(issue_text);
    for text in &texts {
        assert!(!text.contains('{') && !text.contains(".."), "{text}");
        assert!(text.matches(". ").count() >= 2, "{text}");
    }
    assert_distinct(texts.into());
}

#[test]
fn each_situation_has_a_code_and_sentences_of_its_own() {
    use CodeError as C;
    use LinkFailure as F;
    use LinkTrouble as T;
    use PairingFailure as P;
    let mut all = vec![
        of(LinksError::UnknownLink),
        of(LinkEnd::ClaimsClosed),
        of(LinkEnd::ByPeer),
    ];
    all.extend(
        ["lost", "unconfirmed", "unheard"]
            .map(|reason| of(Error::new(ErrorCode::LinkProblem).with_reason(reason))),
    );
    all.extend(
        [
            C::Empty,
            C::Address,
            C::Page,
            C::NoFragment,
            C::Version,
            C::Id,
            C::Key,
            C::Expiry,
            C::Repeated,
        ]
        .map(of),
    );
    all.extend(
        [
            P::Expired,
            P::Cancelled,
            P::PeerCancelled,
            P::TwoDevices,
            P::Mismatch,
            P::WrongToken,
        ]
        .map(LinkEnd::Pairing)
        .map(of),
    );
    all.extend(
        [
            F::NameNotFound,
            F::Refused,
            F::NoAnswer,
            F::Lost,
            F::Certificate,
            F::Busy,
            F::SomethingElse,
            F::RelayOff,
        ]
        .map(of),
    );
    all.extend(
        [
            T::Behind,
            T::Blocked,
            T::Misbehaves,
            T::Misconfigured,
            T::Refused,
            T::NewerPeer,
        ]
        .map(of),
    );
    assert_distinct(all.iter().map(Failure::cause).collect());
    assert_distinct(all.into_iter().map(|failure| failure.code).collect());
}

const UNREACHABLE: [ConnectFailure; 7] = [
    ConnectFailure::NameNotFound,
    ConnectFailure::Refused,
    ConnectFailure::NoAnswer,
    ConnectFailure::SomethingElse,
    ConnectFailure::WrongKey,
    ConnectFailure::Unavailable,
    ConnectFailure::Lost,
];

#[test]
fn each_reason_that_no_relay_is_reached_has_texts_of_its_own() {
    let failures = UNREACHABLE.map(of);
    assert_distinct(failures.iter().flat_map(Failure::sentences).collect());
    assert_distinct(failures.map(|failure| failure.code).into());
}

#[test]
fn who_meets_no_relay_is_sent_to_the_doctor_and_the_doctor_sends_nobody_there() {
    let says_so = |failure: Failure| failure.sentences()[2].contains("`sealpost doctor`");
    assert!(UNREACHABLE.map(of).into_iter().all(says_so));
    assert!(
        !Cause::ALL
            .iter()
            .any(|one| says_so(Failure::from(&cause(one.code()))))
    );
    assert!(!says_so(of(ConnectFailure::NoRelay)));
}

const TOKEN: &str = "tsp1_e06Qm75__kTEZaIgA31gjuNYl9Me-XLwf3SJLLD3PxOgmqX0emdZgC_5VfjcLSoU\
                         pcmdI76X-GQSf_k4NFWk8Lu7u7u7u7u7u7u7u7u7u7u7u7u7u7u7u7u7u7u7u7u7Y2K1ZA";

fn refusal(text: &str) -> Failure {
    of(Invitation::parse(text).unwrap_err())
}

#[test]
fn each_mistake_in_an_invitation_has_a_text_of_its_own() {
    let key = "38ab664bd86f77d7e66bdd9ae0792913a94fd8b33a1260027e4b46c1f4884c67";
    let broken = [
        String::new(),
        "hello".to_owned(),
        "x".repeat(5000),
        TOKEN.replace("e06Qm75", "e06Qm76"),
        TOKEN.replace("e06Qm75", "e06 m75"),
        format!("{TOKEN}?fbid=1"),
        TOKEN.replace("e06Qm75", ""),
        format!("trueseal://{key}@relay.example"),
        format!("trueseal://{key}@relay.example#"),
        format!("trueseal://{key}@relay.example:0#{TOKEN}"),
        format!("trueseal://{key}@relay.example?push=x#{TOKEN}"),
        format!("trueseal://{key}@relay.example?fbid=1#{TOKEN}"),
        format!("trueseal://{key}@relay.example/a/b#{TOKEN}"),
        format!("trueseal://{key}@relay.example%3Fpush%3D7002#{TOKEN}"),
        format!("trueseal://0{key}@relay.example#{TOKEN}"),
        format!("trueseal://{}@relay.example#{TOKEN}", "0".repeat(64)),
        format!("trueseal://relay.example#{TOKEN}"),
        format!("trueseal://{key}@-relay#{TOKEN}"),
    ];
    let mut codes = BTreeSet::new();
    for text in &broken {
        let failure = refusal(text);
        assert_eq!(failure.exit, Exit::Input);
        assert!(
            failure.sentences()[2].contains("Nothing was changed"),
            "{failure}"
        );
        assert!(
            codes.insert(failure.code.clone()),
            "{} comes twice",
            failure.code
        );
    }
}

#[test]
fn a_refusal_never_repeats_what_was_typed() {
    for text in [
        TOKEN.replace('u', "v"),
        "trueseal://canaries@canaries#canaries".to_owned(),
    ] {
        let shown = refusal(&text).to_string();
        assert!(
            !shown.contains("canaries") && !shown.contains("7v7v7"),
            "{shown}"
        );
    }
}
