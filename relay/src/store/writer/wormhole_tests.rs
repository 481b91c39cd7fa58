//! Tests of wormhole commands while the store has no room for new data.

use tokio::sync::oneshot;

use super::tests::writer;
use super::*;
use crate::wormhole::{
    Answer, AppId, Body, Client, CommandId, MailboxName, Message, Outcome, Phase, Refusal, Request,
    Retire, Side,
};

type Answered = oneshot::Receiver<Result<Answer<Outcome>, StoreError>>;

const NOW_MS: u64 = 1_000;

/// Commits one command, and says what was answered.
fn ask(writer: &mut Writer, side: &str, request: Request) -> Result<Answer<Outcome>, StoreError> {
    let (answer, mut outcome): (_, Answered) = oneshot::channel();
    let command = WormholeCommand::Ask {
        who: (AppId::new("app"), Side::new(side)),
        request,
        seat: writer.shared_wormholes.subscriber().seat(),
        answer,
    };
    let rules = Rules {
        usage_blur_ms: Some(1),
        ..Rules::default()
    };
    let mut batch = Batch::default();
    batch.add(Write::Wormhole(Box::new((command, rules, NOW_MS))));
    assert!(writer.commit(batch).is_empty());
    outcome.try_recv().unwrap()
}

fn open(name: &str) -> Request {
    Request::Open(MailboxName::new(name))
}

fn opened(answer: Result<Answer<Outcome>, StoreError>) -> u64 {
    match answer {
        Ok(Ok(Outcome::Opened(opening))) => opening.number,
        other => panic!("it isn't opened: {other:?}"),
    }
}

fn message(phase: &str) -> Message {
    Message {
        side: Side::new("a"),
        phase: Phase::new(phase),
        body: Body::new("00"),
        id: CommandId::new("1"),
        received_ms: NOW_MS,
        seqnum: None,
    }
}

/// A disk that is full stays full if nobody gets to what lies there and says that it is done.
#[test]
fn while_nothing_may_be_added_a_mailbox_that_is_there_is_opened_and_emptied() {
    let folder = tempfile::tempdir().unwrap();
    let path = folder.path().join("inbox.db");
    let (mut writer, _commands) = writer(&path);
    let mailbox = opened(ask(&mut writer, "a", open("box")));
    let added = ask(&mut writer, "a", Request::Add(mailbox, message("0")));
    assert_eq!(added, Ok(Ok(Outcome::Done)));
    let claimed = ask(&mut writer, "a", Request::Allocate);
    let Ok(Ok(Outcome::Allocated(nameplate))) = claimed else {
        panic!("there is no nameplate: {claimed:?}");
    };

    writer.disk = DiskFloor::new(&path, 1 << 60);
    let bind = Request::Bind(Client {
        implementation: None,
        version: None,
    });
    assert_eq!(ask(&mut writer, "b", bind), Ok(Ok(Outcome::Done)));
    assert_eq!(opened(ask(&mut writer, "b", open("box"))), mailbox);
    let claimed = ask(&mut writer, "b", Request::Claim(nameplate));
    assert!(matches!(claimed, Ok(Ok(Outcome::Claimed(_)))));
    let full = Ok(Err(Refusal::RelayFull));
    assert_eq!(ask(&mut writer, "b", open("other")), full);
    assert_eq!(ask(&mut writer, "b", Request::Allocate), full);
    let added = ask(&mut writer, "b", Request::Add(mailbox, message("1")));
    assert_eq!(added, Err(StoreError::DiskFull));
    assert!(writer.is_failing, "an open is no sign that there is room");
    let retire = Retire::Phase(Side::new("a"), Phase::new("0"));
    let retired = ask(&mut writer, "b", Request::Retire(mailbox, retire));
    assert_eq!(retired, Ok(Ok(Outcome::Done)));
    assert_eq!(writer.wormhole.stats().messages, 0);

    writer.disk = DiskFloor::new(&path, 0);
    opened(ask(&mut writer, "b", open("other")));
    assert!(!writer.is_failing);
}
