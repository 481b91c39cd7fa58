//! Tests of short codes between two apps, using the first app's embedded relay.

use std::net::TcpStream;

use sealpost_testkit::wait::until;

use super::*;
use crate::error::ErrorArgument;
use crate::view::{
    CodeStep, CodeView, LostCode, ReadCode, SendText, SetPhonesOn, SetRelayRunning, StartCode,
    TakeCode,
};

/// Waits for a state of the given code, which [`settle`] doesn't cover.
async fn until_given(app: &App, what: &str, is_so: impl Fn(&CodeView) -> bool) -> CodeView {
    let is_so = |view: &AppView| view.codes.given.as_ref().is_some_and(&is_so);
    let view = app.window.until(what, is_so).await;
    view.codes.given.expect("it was looked at")
}

pub(super) async fn start_code(app: &App, group: &str) -> CodeView {
    let args = StartCode {
        group: group.to_owned(),
        relay: None,
    };
    app.controller.start_code(args).await.expect("a code");
    until_given(app, "a code", |code| {
        code.step == CodeStep::Waiting && code.code.is_some()
    })
    .await
}

pub(super) fn take(code: &str, relay: &str) -> TakeCode {
    TakeCode {
        code: code.to_owned(),
        relay: relay.to_owned(),
    }
}

pub(super) fn port_of(code: &CodeView) -> u16 {
    let (_, port) = code.relay.rsplit_once(':').expect("a port of its own");
    port.parse().expect("a number")
}

fn is_open(port: u16) -> bool {
    TcpStream::connect(("127.0.0.1", port)).is_ok()
}

fn word<'a>(error: &'a Error, name: &str) -> Option<&'a str> {
    match error.args.get(name) {
        Some(ErrorArgument::Word(word)) => Some(word),
        _ => None,
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_typed_code_leads_to_the_invitation() {
    let data = tempfile::tempdir().unwrap();
    let laptop = App::fresh(data.path(), "laptop").await;
    let group = laptop.start_group().await;
    let phone = App::fresh(data.path(), "tablet").await;
    let code = start_code(&laptop, &group).await;
    assert_eq!((code.group.as_ref(), code.gives), (Some(&group), true));
    let window = laptop.group(&group).await.pairing.expect("a window");
    assert!(code.expires_at_ms <= window.expires_at_ms);
    let port = port_of(&code);
    assert!(is_open(port));

    let typed = code.code.clone().unwrap().replace('-', " ").to_uppercase();
    let taken = phone.controller.take_code(take(&typed, &code.relay)).await;
    let taken = taken.expect("the invitation");
    assert_eq!(taken.invitation, laptop.link(&group).await);
    assert!(taken.is_same_relay);
    let used = until_given(&laptop, "that it was used", |code| {
        code.step == CodeStep::Done
    })
    .await;
    assert_eq!((used.code, used.failure), (None, None));
    assert!(phone.controller.view().await.codes.taken.is_none());

    // The request with its words follows as ever, and takes the code off the screen.
    let pair = Pair::of(laptop, group, data).await;
    let codes = pair.laptop.controller.view().await.codes;
    assert!(codes.given.is_none() && codes.lost.is_none());
}

/// Types a code wrong, and sees both sides say so.
async fn guess_wrong(laptop: &App, phone: &App, code: &CodeView) {
    let text = code.code.clone().unwrap();
    let number = text.split('-').next().unwrap();
    let wrong = format!("{number}-velvet-cottage-abbey");
    let wrong = if wrong == text {
        format!("{number}-velvet-cottage-abacus")
    } else {
        wrong
    };
    let taken = phone.controller.take_code(take(&wrong, &code.relay)).await;
    assert_eq!(taken.map(drop).unwrap_err().code, ErrorCode::CodeWrong);
    let over = until_given(laptop, "that it is spent", |code| {
        code.step == CodeStep::Over
    })
    .await;
    assert_eq!(over.failure, Some(ErrorCode::CodeWrong.into()));
    assert_eq!(over.code, None, "a spent code is of no use");
}

/// Either side may find out first.
#[tokio::test(flavor = "multi_thread")]
async fn a_wrong_code_is_reported_on_both_sides_every_time() {
    let data = tempfile::tempdir().unwrap();
    let laptop = App::fresh(data.path(), "laptop").await;
    let group = laptop.start_group().await;
    let phone = App::fresh(data.path(), "phone").await;
    for _ in 0..8 {
        let code = start_code(&laptop, &group).await;
        guess_wrong(&laptop, &phone, &code).await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn one_wrong_guess_spends_a_code_and_both_sides_say_so() {
    let data = tempfile::tempdir().unwrap();
    let laptop = App::fresh(data.path(), "laptop").await;
    let group = laptop.start_group().await;
    let phone = App::fresh(data.path(), "phone").await;
    let code = start_code(&laptop, &group).await;
    guess_wrong(&laptop, &phone, &code).await;
    // A new one is another one, and good.
    let next = start_code(&laptop, &group).await;
    assert_ne!(next.code, code.code);
    let taken = take(next.code.as_deref().unwrap(), &next.relay);
    assert!(phone.controller.take_code(taken).await.is_ok());
}

#[tokio::test(flavor = "multi_thread")]
async fn a_code_goes_with_its_window_and_a_typed_one_can_be_given_up() {
    let data = tempfile::tempdir().unwrap();
    let laptop = App::fresh(data.path(), "laptop").await;
    let group = laptop.start_group().await;
    let code = start_code(&laptop, &group).await;
    let closing = laptop.controller.cancel_pairing(in_group(&group)).await;
    closing.expect("the window closes");
    settle().await;
    assert!(laptop.window.view().codes.given.is_none());
    let again = StartCode {
        group: group.clone(),
        relay: None,
    };
    let refused = laptop.controller.start_code(again).await;
    assert_eq!(refused.unwrap_err().code, ErrorCode::PairingClosed);

    // Nothing listens there: that is said while it is tried again, until the person stops.
    let off = SetRelayRunning { on: false };
    laptop.controller.set_relay_running(off).await.unwrap();
    until("the port is closed", || !is_open(port_of(&code))).await;
    let phone = App::fresh(data.path(), "phone").await;
    let controller = phone.controller.clone();
    let typed = take(code.code.as_deref().unwrap(), &code.relay);
    let taking = tokio::spawn(async move { controller.take_code(typed).await });
    let unreached = |view: &AppView| {
        let taken = view.codes.taken.as_ref();
        let failure = taken.and_then(|taken| taken.failure.as_ref());
        failure.is_some_and(|failure| {
            failure.code == ErrorCode::CodeRelayUnreached
                && word(failure, "kind") == Some("refused")
        })
    };
    phone.window.until("why it isn't reached", unreached).await;
    phone.controller.cancel_taking().await.unwrap();
    let given_up = taking.await.unwrap().map(drop).unwrap_err();
    assert_eq!(given_up.code, ErrorCode::CodeCancelled);
}

#[tokio::test(flavor = "multi_thread")]
async fn what_was_begun_is_said_to_be_gone_at_the_next_start_and_only_once() {
    let data = tempfile::tempdir().unwrap();
    let laptop = App::fresh(data.path(), "laptop").await;
    let group = laptop.start_group().await;
    start_code(&laptop, &group).await;
    let laptop = laptop.restart(data.path(), "laptop").await;
    let view = laptop.controller.view().await;
    assert_eq!(view.codes.lost, Some(LostCode::Given));
    assert!(view.codes.given.is_none());
    laptop.controller.dismiss_lost_code().await.unwrap();
    assert_eq!(laptop.controller.view().await.codes.lost, None);
    let laptop = laptop.restart(data.path(), "laptop").await;
    assert_eq!(laptop.controller.view().await.codes.lost, None);
    // A new code says enough, too, and one that was taken back leaves nothing to say.
    laptop
        .controller
        .start_pairing(in_group(&group))
        .await
        .unwrap();
    start_code(&laptop, &group).await;
    laptop
        .controller
        .cancel_pairing(in_group(&group))
        .await
        .unwrap();
    let laptop = laptop.restart(data.path(), "laptop").await;
    assert_eq!(laptop.controller.view().await.codes.lost, None);
}

#[tokio::test(flavor = "multi_thread")]
async fn the_code_port_is_independent_of_phones_and_closes_with_the_relay() {
    let data = tempfile::tempdir().unwrap();
    let laptop = App::fresh(data.path(), "laptop").await;
    let group = laptop.start_group().await;
    let tablet = App::fresh(data.path(), "tablet").await;
    let code = start_code(&laptop, &group).await;
    let on = SetPhonesOn { on: true };
    laptop.controller.set_phones_on(on).await.unwrap();
    let typed = take(code.code.as_ref().unwrap(), &code.relay);
    assert!(tablet.controller.take_code(typed).await.is_ok());
    let port = port_of(&start_code(&laptop, &group).await);
    assert_eq!(port, port_of(&code));

    let off = SetRelayRunning { on: false };
    laptop.controller.set_relay_running(off).await.unwrap();
    let is_over = |code: &CodeView| code.failure == Some(ErrorCode::CodeDoorClosed.into());
    until_given(&laptop, "that it is spent", is_over).await;
    until("the port is closed", || !is_open(port)).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_text_is_handed_over_once_it_is_shown() {
    let data = tempfile::tempdir().unwrap();
    let laptop = App::fresh(data.path(), "laptop").await;
    laptop.start_group().await;
    let phone = App::fresh(data.path(), "phone").await;
    let text = "grüß \"dich\"\n<b>zwei</b>";
    let args = SendText {
        text: text.to_owned(),
        relay: None,
    };
    laptop.controller.send_text(args).await.expect("a code");
    let is_out = |view: &AppView| {
        let text = view.codes.text_given.as_ref();
        text.is_some_and(|text| text.code.is_some())
    };
    let view = laptop.window.until("a code", is_out).await;
    let code = view.codes.text_given.unwrap();
    let typed = take(code.code.as_deref().unwrap(), &code.relay);
    let received = phone.controller.receive_text(typed).await;
    assert_eq!(received.expect("the text").text, text);
    let step = |view: &AppView| view.codes.text_given.as_ref().map(|text| text.step);
    assert_eq!(
        step(&laptop.controller.view().await),
        Some(CodeStep::Passing)
    );
    phone.controller.text_shown().await.unwrap();
    let is_done = |view: &AppView| step(view) == Some(CodeStep::Done);
    laptop.window.until("that it is there", is_done).await;

    let nothing = SendText {
        text: String::new(),
        relay: None,
    };
    let refused = laptop.controller.send_text(nothing).await.unwrap_err();
    assert_eq!(refused.code, ErrorCode::MessageEmpty);
}

#[tokio::test(flavor = "multi_thread")]
async fn what_is_typed_is_told_apart_and_completed_as_it_comes() {
    let data = tempfile::tempdir().unwrap();
    let app = App::fresh(data.path(), "any").await;
    let read = async |text: &str, any: bool| {
        let text = text.to_owned();
        app.controller
            .read_code(ReadCode { text, any })
            .await
            .unwrap()
    };
    for link in ["", "trueseal://k@host#t", "tsp1_abc"] {
        assert!(!read(link, false).await.is_code, "{link}");
    }
    let begun = read("7 velv", false).await;
    assert_eq!((begun.place, begun.words), (0, vec!["velvet".to_owned()]));
    assert_eq!(begun.code, None);
    let second = read("7-velvet cott", false).await;
    assert_eq!(
        (second.place, second.words),
        (1, vec!["cottage".to_owned()])
    );
    // Behind a word that is complete nothing is offered.
    assert!(read("7 velvet ", false).await.words.is_empty());
    let slip = read("7 velvett cotage abbey", false).await;
    assert_eq!(slip.code.as_deref(), Some("7-velvet-cottage-abbey"));
    assert!(slip.corrected);
    let exact = read("7-velvet-cottage-abbey", false).await;
    assert!(exact.code.is_some() && !exact.corrected && exact.words.is_empty());
    let wrong = read("7 qqqqqq cottage abbey", false).await;
    let failure = wrong.failure.unwrap();
    assert_eq!(word(&failure, "part"), Some("word"));
    assert_eq!(word(&failure, "near"), Some("none"));
    // Another program's code has words of its own.
    let other = "12-purple-sausages";
    assert_eq!(read(other, true).await.code.as_deref(), Some(other));
    assert_eq!(read(other, false).await.code, None);

    for (code, relay, expected) in [
        ("7 velvet", "127.0.0.1", ErrorCode::CodeInvalid),
        (
            "7 velvet cottage abbey",
            "my relay",
            ErrorCode::CodeRelayInvalid,
        ),
    ] {
        let refused = app.controller.take_code(take(code, relay)).await;
        assert_eq!(refused.map(drop).unwrap_err().code, expected);
    }
}
