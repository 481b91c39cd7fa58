//! Tests of short codes that are cancelled midway, or whose invitation has closed.

use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::{TcpListener, TcpStream};
use tokio::task::JoinHandle;

use super::codes::{port_of, start_code, take};
use super::*;
use crate::view::{CodeStep, SendText, TakeCode, TakenInvitation};

/// What a relay passes on holds this once the giving side has handed over.
const HANDED_OVER: &[u8] = br#""phase":"0""#;

/// A way to a relay that nothing goes on any more in one direction, from the moment on in which
/// the other side has handed over: whoever takes can't say so.
struct SlowWay {
    port: u16,
    accepting: JoinHandle<()>,
}

impl Drop for SlowWay {
    fn drop(&mut self) {
        self.accepting.abort();
    }
}

impl SlowWay {
    async fn to(relay: u16) -> Self {
        let listener = TcpListener::bind(("127.0.0.1", 0)).await.unwrap();
        let port = listener.local_addr().unwrap().port();
        let accepting = tokio::spawn(async move {
            while let Ok((here, _)) = listener.accept().await {
                if let Ok(there) = TcpStream::connect(("127.0.0.1", relay)).await {
                    tokio::spawn(slow_way(here, there));
                }
            }
        });
        Self { port, accepting }
    }

    fn relay(&self) -> String {
        format!("127.0.0.1:{}", self.port)
    }
}

async fn slow_way(here: TcpStream, there: TcpStream) {
    let (mut from_here, mut to_here) = here.into_split();
    let (mut from_there, mut to_there) = there.into_split();
    let stopped = Arc::new(AtomicBool::new(false));
    let stops = Arc::clone(&stopped);
    let down = async move {
        let (mut seen, mut bytes) = (Vec::new(), [0; 4_096]);
        while let Ok(count @ 1..) = from_there.read(&mut bytes).await {
            seen.extend_from_slice(&bytes[..count]);
            let is_there = seen
                .windows(HANDED_OVER.len())
                .any(|part| part == HANDED_OVER);
            stops.fetch_or(is_there, Ordering::SeqCst);
            if to_here.write_all(&bytes[..count]).await.is_err() {
                return;
            }
        }
    };
    let up = async move {
        let mut bytes = [0; 4_096];
        while let Ok(count @ 1..) = from_here.read(&mut bytes).await {
            if !stopped.load(Ordering::SeqCst) && to_there.write_all(&bytes[..count]).await.is_err()
            {
                return;
            }
        }
    };
    tokio::join!(down, up);
}

/// What is typed at a place where nobody listens, so that it waits.
fn nowhere() -> TakeCode {
    let free = std::net::TcpListener::bind(("127.0.0.1", 0)).unwrap();
    let port = free.local_addr().unwrap().port();
    take("7-velvet-cottage-abbey", &format!("127.0.0.1:{port}"))
}

fn taking(app: &App, args: TakeCode) -> JoinHandle<Result<TakenInvitation, Error>> {
    let controller = app.controller.clone();
    tokio::spawn(async move { controller.take_code(args).await })
}

async fn until_taken_at(app: &App, relay: &str) {
    let is_there = |view: &AppView| {
        view.codes
            .taken
            .as_ref()
            .is_some_and(|it| it.relay == relay)
    };
    app.window.until("the code that was typed", is_there).await;
}

async fn ends_as_given_up(taking: JoinHandle<Result<TakenInvitation, Error>>) {
    let given_up = within("the code entry is cancelled", taking).await;
    let given_up = given_up.unwrap().map(drop).unwrap_err();
    assert_eq!(given_up.code, ErrorCode::CodeCancelled);
}

/// The person stops, or types another code, or both, while the other side is being told.
#[tokio::test(flavor = "multi_thread")]
async fn an_invitation_that_comes_behind_a_persons_back_leads_nowhere_and_ends_nothing_else() {
    let data = tempfile::tempdir().unwrap();
    let laptop = App::fresh(data.path(), "laptop").await;
    let group = laptop.start_group().await;
    let phone = App::fresh(data.path(), "phone").await;
    for (stops, types) in [(true, false), (true, true), (false, true)] {
        let pairing = laptop.controller.start_pairing(in_group(&group));
        pairing.await.unwrap();
        let code = start_code(&laptop, &group).await;
        let slow = SlowWay::to(port_of(&code)).await;
        let first = taking(&phone, take(code.code.as_deref().unwrap(), &slow.relay()));
        let is_here = |view: &AppView| {
            let taken = view.codes.taken.as_ref();
            taken.is_some_and(|taken| matches!(taken.step, CodeStep::Arrived | CodeStep::Done))
        };
        phone.window.until("the invitation", is_here).await;
        if stops {
            phone.controller.cancel_taking().await.unwrap();
        }
        let other = nowhere();
        let second = types.then(|| taking(&phone, other.clone()));
        if types {
            until_taken_at(&phone, &other.relay).await;
        }
        ends_as_given_up(first).await;
        let taken = phone.controller.view().await.codes.taken;
        assert_eq!(taken.is_some(), types, "stops: {stops}");
        if let Some(second) = second {
            until_taken_at(&phone, &other.relay).await;
            phone.controller.cancel_taking().await.unwrap();
            ends_as_given_up(second).await;
        }
        let is_over = |view: &AppView| view.codes.taken.is_none();
        let view = phone.window.until("that it is over", is_over).await;
        assert!(view.groups.is_empty());
        laptop
            .controller
            .cancel_pairing(in_group(&group))
            .await
            .unwrap();
        settle().await;
        assert!(laptop.window.view().codes.given.is_none());
    }
}

async fn text_out(app: &App, text: &str, relay: Option<String>) -> CodeView {
    let text = text.to_owned();
    let args = SendText { text, relay };
    app.controller.send_text(args).await.expect("a code");
    let is_out = |view: &AppView| {
        let given = view.codes.text_given.as_ref();
        given.is_some_and(|given| given.step == CodeStep::Waiting && given.code.is_some())
    };
    let view = app.window.until("a code for a text", is_out).await;
    view.codes.text_given.unwrap()
}

async fn until_text_given(app: &App, step: CodeStep) {
    let is_so = |view: &AppView| {
        view.codes
            .text_given
            .as_ref()
            .is_some_and(|it| it.step == step)
    };
    app.window.until("how the text stands", is_so).await;
}

/// A text that is taken, one that is given, and the ends of both.
#[tokio::test(flavor = "multi_thread")]
async fn a_text_that_is_read_out_and_one_that_is_received_leave_each_other_alone() {
    let data = tempfile::tempdir().unwrap();
    let laptop = App::fresh(data.path(), "laptop").await;
    laptop.start_group().await;
    let phone = App::fresh(data.path(), "phone").await;
    let out = text_out(&laptop, "from the laptop", None).await;
    let code = out.code.clone().unwrap();
    // In the other direction at the same relay: one is given up, one is received and put away.
    for is_received in [false, true] {
        let back = text_out(&phone, "from the phone", Some(out.relay.clone())).await;
        let typed = take(back.code.as_deref().unwrap(), &out.relay);
        let received = laptop.controller.receive_text(typed).await;
        assert_eq!(received.expect("the text").text, "from the phone");
        if is_received {
            laptop.controller.text_shown().await.unwrap();
            until_text_given(&phone, CodeStep::Done).await;
        }
        laptop.controller.cancel_receiving().await.unwrap();
        // What was given up before it was shown was never acknowledged, and isn't later.
        laptop.controller.text_shown().await.unwrap();
        let codes = laptop.controller.view().await.codes;
        assert!(codes.text_taken.is_none());
        let given = codes.text_given.expect("it is still read out");
        assert_eq!((given.step, &given.code), (CodeStep::Waiting, &out.code));
        if !is_received {
            until_text_given(&phone, CodeStep::Passing).await;
        }
        phone.controller.cancel_text().await.unwrap();
    }
    let received = phone.controller.receive_text(take(&code, &out.relay)).await;
    assert_eq!(received.expect("the text").text, "from the laptop");
    phone.controller.text_shown().await.unwrap();
    until_text_given(&laptop, CodeStep::Done).await;
}

/// How a window comes to its end by something else than its own screen.
#[derive(Clone, Copy, Debug)]
enum WindowEnd {
    Removed,
    Left,
    Destroyed,
    ClosedBehindTheScreen,
    Replaced,
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn a_code_ends_with_its_window_whatever_closes_it() {
    for end in [
        WindowEnd::Removed,
        WindowEnd::Left,
        WindowEnd::Destroyed,
        WindowEnd::ClosedBehindTheScreen,
        WindowEnd::Replaced,
    ] {
        let pair = Pair::new().await;
        let (laptop, phone) = (&pair.laptop.controller, &pair.phone.controller);
        let (here, there) = (in_group(&pair.laptop_group), in_group(&pair.phone_group));
        laptop.start_pairing(here.clone()).await.unwrap();
        start_code(&pair.laptop, &pair.laptop_group).await;
        let engine = laptop.client.groups.engine(&pair.laptop_group).unwrap();
        match end {
            WindowEnd::Removed => {
                let member = pair.phone.group(&pair.phone_group).await.members[0]
                    .id
                    .clone();
                let group = pair.phone_group.clone();
                phone
                    .remove_member_with(RemoveMember {
                        group,
                        member,
                        keep_servers: false,
                        stand_in: false,
                    })
                    .await
                    .unwrap();
            }
            WindowEnd::Left => laptop.leave_group(here.into()).await.unwrap(),
            WindowEnd::Destroyed => phone.destroy_group(there.into()).await.unwrap(),
            WindowEnd::ClosedBehindTheScreen => engine.cancel_pairing().await.unwrap(),
            WindowEnd::Replaced => drop(engine.start_pairing().await.unwrap()),
        }
        settle().await;
        assert!(pair.laptop.window.view().codes.given.is_none(), "{end:?}");
    }
}

/// Much happens to a window that doesn't close it.
#[tokio::test(flavor = "multi_thread")]
async fn a_code_outlives_a_request_that_came_another_way() {
    let data = tempfile::tempdir().unwrap();
    let laptop = App::fresh(data.path(), "laptop").await;
    let group = laptop.start_group().await;
    let code = start_code(&laptop, &group).await;
    let phone = App::fresh(data.path(), "phone").await;
    phone.join(&laptop.link(&group).await).await;
    settle().await;
    assert_eq!(
        laptop.window.group(&group).pairing.unwrap().requests.len(),
        1
    );
    let view = laptop.window.view();
    let given = view.codes.given.expect("the code is still out");
    assert_eq!((given.step, given.code), (CodeStep::Waiting, code.code));
}
