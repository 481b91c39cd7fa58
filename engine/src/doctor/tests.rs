use std::future::pending;
use std::sync::Arc;

use sealpost_protocol::frame::Refusal;
use sealpost_protocol::key::NoiseSecret;
use sealpost_testkit::TestRelay;
use sealpost_testkit::wait::until;
use tokio::io::AsyncReadExt as _;
use tokio::net::TcpListener;

use super::*;
use crate::net::session::tests::FakeRelay;

/// Runs the test. Returns its result and the final report of each step, in the order reported.
async fn tested(exam: &RelayExam) -> (Result<(), Diagnosis>, Vec<RelayStepReport>) {
    let mut reports: Vec<RelayStepReport> = Vec::new();
    let ended = test_relay(exam, |report| {
        match (report.state, reports.last()) {
            (RelayStepState::Running, last) => {
                assert!(last.is_none_or(|last| last.state != RelayStepState::Running));
            }
            // Of a step that had begun, or of one that never did.
            (RelayStepState::Skipped, _) => {
                reports.retain(|one| one.step != report.step);
            }
            // Nothing ends that hasn't begun.
            (_, last) => {
                assert_eq!(last.unwrap().step, report.step);
                assert_eq!(reports.pop().unwrap().state, RelayStepState::Running);
            }
        }
        reports.push(report);
    })
    .await;
    (ended, reports)
}

/// An exam without a known web port. Any program may be using the default port on this computer.
fn exam(address: &RelayAddress) -> RelayExam {
    RelayExam::of(address.clone())
}

/// The states of all steps, after the test of an exam failed first in `step` for `failure`.
async fn fails_with(
    exam: &RelayExam,
    step: RelayStep,
    failure: RelayStepFailure,
    cause: Cause,
) -> Vec<RelayStepReport> {
    let (ended, reports) = tested(exam).await;
    let expected = Diagnosis {
        step,
        failure,
        cause,
    };
    assert_eq!(ended, Err(expected));
    let steps: Vec<RelayStep> = reports.iter().map(|report| report.step).collect();
    assert_eq!(steps, RelayStep::ALL);
    for report in &reports {
        let needs_it = report.step.needs().iter().any(|need| {
            let state = reports.iter().find(|other| other.step == *need);
            !matches!(state.unwrap().state, RelayStepState::Passed { .. })
        });
        match report.state {
            RelayStepState::Running => panic!("{:?} never ended", report.step),
            RelayStepState::Skipped => {}
            _ => assert!(!needs_it, "{:?} makes no sense", report.step),
        }
    }
    reports
}

async fn fails(address: &RelayAddress, step: RelayStep, failure: RelayStepFailure, cause: Cause) {
    fails_with(&exam(address), step, failure, cause).await;
}

fn not_reached(failure: ConnectFailure) -> RelayStepFailure {
    RelayStepFailure::NotReached(failure)
}

/// An address where every caller is answered with these bytes once it has said something.
async fn answering(bytes: Vec<u8>) -> RelayAddress {
    let listener = TcpListener::bind(("127.0.0.1", 0)).await.unwrap();
    let port = listener.local_addr().unwrap().port();
    tokio::spawn(async move {
        while let Ok((mut stream, _)) = listener.accept().await {
            let bytes = bytes.clone();
            tokio::spawn(async move {
                // What isn't read would reset the connection instead of ending it.
                let read = stream.read(&mut [0; 256]).await;
                if read.is_ok_and(|read| read > 0) {
                    let _ = stream.write_all(&bytes).await;
                }
            });
        }
    });
    let key = NoiseSecret::from_bytes([7; 32]).public();
    RelayAddress::new(key, "127.0.0.1", port, port).unwrap()
}

/// Starts a relay with a web port, and returns it with an exam of it.
async fn start_relay() -> (TestRelay, RelayExam) {
    let relay = TestRelay::builder().web(|_| ()).start().await;
    let web = format!("http://127.0.0.1:{}", relay.ports().web.unwrap());
    let exam = RelayExam {
        web: Some(RelayUrl::parse(&web).unwrap()),
        ..RelayExam::of(relay.running().address("localhost").unwrap())
    };
    (relay, exam)
}

#[tokio::test]
async fn a_clock_that_is_a_year_off_is_named_and_keeps_from_nothing_else() {
    const YEAR_MS: u64 = 365 * 86_400_000;
    let (mut relay, exam) = start_relay().await;
    let now_ms = SystemClock.now_ms();
    for here_ms in [now_ms - YEAR_MS, now_ms + YEAR_MS] {
        let clock = crate::os::clock::SteppedClock::new(here_ms);
        let exam = RelayExam {
            clock: Arc::new(clock),
            ..exam.clone()
        };
        let (ended, reports) = tested(&exam).await;
        let found = ended.unwrap_err();
        let Cause::ClockOff { ahead_ms, of } = found.cause else {
            panic!("{found:?}");
        };
        assert_eq!((found.step, of), (RelayStep::Clock, ClockOf::Either));
        let year = i64::try_from(YEAR_MS).unwrap();
        let expected = if here_ms < now_ms { -year } else { year };
        assert!(ahead_ms.abs_diff(expected) < 60_000, "{ahead_ms}");
        let failed = reports
            .iter()
            .filter(|one| matches!(one.state, RelayStepState::Failed { .. }));
        assert_eq!(failed.count(), 1);
    }
    relay.stop().await;
}

#[tokio::test]
async fn closed_known_web_port_is_diagnosed_and_the_other_steps_still_run() {
    let (mut relay, exam) = start_relay().await;
    let shut = TcpListener::bind(("127.0.0.1", 0)).await.unwrap();
    let url = format!("http://127.0.0.1:{}", shut.local_addr().unwrap().port());
    drop(shut);
    let exam = RelayExam {
        web: Some(RelayUrl::parse(&url).unwrap()),
        ..exam
    };
    let refused = not_reached(ConnectFailure::Refused);
    let reports = fails_with(&exam, RelayStep::Web, refused, Cause::WebDoorOff).await;
    assert!(
        reports.iter().any(|one| one.step == RelayStep::Receive
            && matches!(one.state, RelayStepState::Passed { .. }))
    );
    relay.stop().await;
}

#[tokio::test]
async fn a_relay_that_works_passes_every_step_and_keeps_nothing() {
    let (mut relay, exam) = start_relay().await;
    let (ended, reports) = tested(&exam).await;
    assert_eq!(ended, Ok(()));
    let steps: Vec<RelayStep> = reports.iter().map(|report| report.step).collect();
    assert_eq!(steps, RelayStep::ALL);
    for report in reports {
        match report.state {
            RelayStepState::Passed { .. } => {}
            // There is no group here.
            RelayStepState::Skipped => assert_eq!(report.step, RelayStep::Own),
            state => panic!("{:?}: {state:?}", report.step),
        }
    }
    // The relay has read the acknowledgement; it commits what it read by itself.
    until("the blob is deleted", || relay.stats().blobs == 0).await;
    relay.stop().await;
}

#[tokio::test]
async fn a_name_that_nobody_has_fails_in_the_first_step() {
    let key = NoiseSecret::from_bytes([7; 32]).public();
    let address = RelayAddress::new(key, "sealpost-test.invalid", 7700, 7701).unwrap();
    let failure = not_reached(ConnectFailure::NameNotFound);
    fails(&address, RelayStep::LookUp, failure, Cause::NameUnknown).await;
}

/// A port of this computer where nothing listens.
async fn shut_port() -> u16 {
    let listener = TcpListener::bind(("127.0.0.1", 0)).await.unwrap();
    listener.local_addr().unwrap().port()
}

/// The same relay at other ports.
fn at_ports(address: &RelayAddress, receive: u16, push: u16) -> RelayAddress {
    RelayAddress::new(*address.public_key(), "127.0.0.1", receive, push).unwrap()
}

#[tokio::test]
async fn ports_where_nothing_listens_are_told_apart() {
    let (mut relay, exam) = start_relay().await;
    let (address, shut) = (&exam.relay, shut_port().await);
    let (receive, push) = (address.receive_port(), address.push_port());
    let foreign = answering(b"220 ready\r\n".to_vec()).await.receive_port();
    let refused = not_reached(ConnectFailure::Refused);
    for (address, step, cause) in [
        // The relay shows its key at its other port, or nothing does.
        (
            at_ports(address, receive, shut),
            RelayStep::PushPort,
            Cause::WrongPort(Door::Push),
        ),
        (
            at_ports(address, shut, push),
            RelayStep::Connect,
            Cause::WrongPort(Door::Receive),
        ),
        (
            at_ports(address, shut, foreign),
            RelayStep::Connect,
            Cause::RelayOff,
        ),
        (
            at_ports(address, shut, shut),
            RelayStep::Connect,
            Cause::RelayOff,
        ),
    ] {
        fails(&address, step, refused, cause).await;
    }
    relay.stop().await;
}

#[tokio::test]
async fn another_program_at_the_receive_port_leads_whatever_the_push_port_does() {
    let address = answering(b"220 ready\r\n".to_vec()).await;
    let shut = at_ports(&address, address.receive_port(), shut_port().await);
    let failure = not_reached(ConnectFailure::SomethingElse);
    let cause = Cause::OtherProgram {
        door: Door::Receive,
        program: Program::Other,
    };
    for address in [address, shut] {
        let reports = fails_with(&exam(&address), RelayStep::Protocol, failure, cause).await;
        let push_port = reports.iter().find(|one| one.step == RelayStep::PushPort);
        assert_eq!(push_port.unwrap().state, RelayStepState::Skipped);
    }
}

#[tokio::test]
async fn what_has_the_push_port_of_a_relay_that_was_proven_is_named() {
    let (mut relay, exam) = start_relay().await;
    let (mut other_relay, other) = start_relay().await;
    let receive = exam.relay.receive_port();
    let web = exam.web.as_ref().unwrap().authority();
    let web = web.rsplit_once(':').unwrap().1.parse().unwrap();
    let closes = answering(Vec::new()).await.receive_port();
    let foreign = answering(b"220 ready\r\n".to_vec()).await.receive_port();
    let (something, wrong_key) = (ConnectFailure::SomethingElse, ConnectFailure::WrongKey);
    let program = |program| Cause::OtherProgram {
        door: Door::Push,
        program,
    };
    for (push, failure, cause) in [
        // The relay's own receive port.
        (receive, something, Cause::WrongPort(Door::Push)),
        // Another relay, at either of its ports.
        (other.relay.push_port(), wrong_key, Cause::KeyChanged),
        (other.relay.receive_port(), wrong_key, Cause::KeyChanged),
        (web, something, program(Program::Http)),
        (closes, something, program(Program::Closes)),
        (foreign, something, program(Program::Other)),
    ] {
        let address = at_ports(&exam.relay, receive, push);
        fails(&address, RelayStep::Push, not_reached(failure), cause).await;
    }
    // The push port of another relay where this one was to receive.
    let address = at_ports(&exam.relay, other.relay.push_port(), exam.relay.push_port());
    let failure = not_reached(wrong_key);
    fails(&address, RelayStep::Protocol, failure, Cause::KeyChanged).await;
    other_relay.stop().await;
    relay.stop().await;
}

#[tokio::test]
async fn only_a_frame_says_that_a_relay_is_busy() {
    let relay = FakeRelay::new().await;
    let address = relay.address();
    let serve = async {
        let _receive = relay.accept_receive().await;
        let mut push = relay.accept_push().await;
        push.read().await.unwrap();
        push.send(&Frame::Error(Refusal::RateLimited)).await;
        let _ = push.read().await;
    };
    let refused = RelayStepFailure::Refused(Refusal::RateLimited);
    tokio::join!(
        fails(&address, RelayStep::Push, refused, Cause::RelayBusy),
        serve
    );
}

#[tokio::test]
async fn what_is_no_relay_of_this_version_fails_as_protocol() {
    let foreign = not_reached(ConnectFailure::SomethingElse);
    let program = |program| Cause::OtherProgram {
        door: Door::Receive,
        program,
    };
    for (says, cause) in [
        (
            &b"HTTP/1.1 400 Bad Request\r\n\r\n"[..],
            program(Program::Http),
        ),
        (&[0x15, 3, 3, 0, 2, 2, 40], program(Program::Tls)),
        (b"SSH-2.0-OpenSSH_9.2\r\n", program(Program::Ssh)),
        (b"220 ready\r\n", program(Program::Other)),
        (b"", program(Program::Closes)),
    ] {
        let address = answering(says.to_vec()).await;
        fails(&address, RelayStep::Protocol, foreign, cause).await;
    }
    let newer = answering(b"unsupported 2..3\n".to_vec()).await;
    let unsupported = RelayStepFailure::VersionUnsupported { min: 2, max: 3 };
    let version = Cause::Version { min: 2, max: 3 };
    fails(&newer, RelayStep::Protocol, unsupported, version).await;
}

#[tokio::test]
async fn another_key_fails_as_key_and_is_shown_none() {
    let relay = FakeRelay::new().await;
    let address = relay.address_with_another_key();
    let wrong = not_reached(ConnectFailure::WrongKey);
    tokio::join!(
        fails(&address, RelayStep::Key, wrong, Cause::KeyChanged),
        relay.accept_and_see_no_key()
    );
}

#[tokio::test]
async fn a_refused_blob_fails_as_push_with_the_refusal() {
    let relay = FakeRelay::new().await;
    let address = relay.address();
    let serve = async {
        let _receive = relay.accept_receive().await;
        let mut push = relay.accept_push().await;
        push.read().await.unwrap();
        push.send(&Frame::Error(Refusal::Unavailable)).await;
        let _ = push.read().await;
    };
    let refused = RelayStepFailure::Refused(Refusal::Unavailable);
    let full = Cause::RelayFull;
    tokio::join!(fails(&address, RelayStep::Push, refused, full), serve);
}

#[tokio::test]
async fn a_blob_that_comes_back_changed_fails_as_receive() {
    let relay = FakeRelay::new().await;
    let address = relay.address();
    let serve = async {
        let mut receive = relay.accept_receive().await;
        let mut push = relay.accept_push().await;
        push.read().await.unwrap();
        push.send(&Frame::Ack).await;
        let changed = Frame::Deliver {
            blob_id: 1,
            envelope: b"changed",
        };
        receive.send(&changed).await;
        let _ = receive.read().await;
    };
    let changed = not_reached(ConnectFailure::SomethingElse);
    let other = Cause::OtherProgram {
        door: Door::Receive,
        program: Program::Other,
    };
    tokio::join!(fails(&address, RelayStep::Receive, changed, other), serve);
}

#[tokio::test(start_paused = true)]
async fn no_step_takes_longer_than_its_time() {
    let key = NoiseSecret::from_bytes([7; 32]).public();
    let address = RelayAddress::new(key, "localhost", 7700, 7701).unwrap();
    let (exam, most) = (exam(&address), Duration::from_millis(RELAY_TEST_STEP_MS));
    for step in RelayStep::ALL {
        let mut ended = None;
        let mut test = RelayTest::new(&exam, most, |report| {
            if let RelayStepState::Failed { took, failure, .. } = report.state {
                ended = Some((took, failure));
            }
        });
        assert!(test.step::<()>(step, pending()).await.is_none());
        drop(test);
        let expected = match step {
            RelayStep::Push | RelayStep::Receive | RelayStep::Own => RelayStepFailure::NotDelivered,
            _ => not_reached(ConnectFailure::NoAnswer),
        };
        assert_eq!(ended, Some((most, expected)));
    }
}

#[test]
fn every_failure_has_a_code_of_its_own() {
    let refusals = [
        Refusal::TooLarge,
        Refusal::Malformed,
        Refusal::InboxFull,
        Refusal::RateLimited,
        Refusal::Unavailable,
        Refusal::InternalError,
    ];
    let mut codes: Vec<&str> = refusals
        .map(|refusal| RelayStepFailure::Refused(refusal).code())
        .to_vec();
    codes.push(RelayStepFailure::VersionUnsupported { min: 2, max: 2 }.code());
    codes.push(RelayStepFailure::NotDelivered.code());
    codes.push(not_reached(ConnectFailure::Unavailable).code());
    codes.sort_unstable();
    let count = codes.len();
    codes.dedup();
    assert_eq!(codes.len(), count);
}
