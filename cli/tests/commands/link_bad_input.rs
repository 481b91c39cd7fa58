//! What comes over a link and isn't what it should be, and relays that refuse, as a script sees
//! them: a state and a text each, and nothing lost.

#![expect(
    clippy::unwrap_used,
    clippy::expect_used,
    reason = "a test that can't go on has failed"
)]

use std::io::{Read as _, Write as _};
use std::net::{Shutdown, TcpListener, TcpStream};
use std::path::Path;
use std::sync::{Arc, Mutex};
use std::thread;

use sealpost_testkit::wait::blocking_until;

use crate::link::{answer, init, pair, relay, row};
use crate::program::{Ended, Running, settle};

/// Somebody on the way to a relay, who reads which mailbox is asked for and with what token.
struct Ear {
    url: String,
    relay_port: u16,
    heard: Arc<Mutex<Vec<u8>>>,
    answers: Arc<Mutex<Vec<u8>>>,
}

impl Ear {
    fn before(relay_url: &str) -> Self {
        let relay_port: u16 = relay_url.rsplit(':').next().unwrap().parse().unwrap();
        let listener = TcpListener::bind("127.0.0.1:0").unwrap();
        let url = format!("http://{}", listener.local_addr().unwrap());
        let heard = Arc::<Mutex<Vec<u8>>>::default();
        let answers = Arc::<Mutex<Vec<u8>>>::default();
        let ears = (heard.clone(), answers.clone());
        thread::spawn(move || {
            for client in listener.incoming() {
                let (client, (heard, answers)) = (client.unwrap(), ears.clone());
                let Ok(server) = TcpStream::connect(("127.0.0.1", relay_port)) else {
                    continue;
                };
                let back = (server.try_clone().unwrap(), client.try_clone().unwrap());
                thread::spawn(move || pass(back.0, back.1, &answers));
                thread::spawn(move || pass(client, server, &heard));
            }
        });
        Self {
            url,
            relay_port,
            heard,
            answers,
        }
    }

    /// The mailbox that was asked for last, and its token.
    fn mailbox(&self) -> (String, String) {
        let heard = self.heard.lock().unwrap();
        let text = String::from_utf8_lossy(&heard);
        let after = |mark: &str| {
            let (_, rest) = text.rsplit_once(mark).expect("something was asked");
            let is_of_it = |sign: &char| sign.is_ascii_alphanumeric() || "-_".contains(*sign);
            rest.chars().take_while(is_of_it).collect()
        };
        (after("/v1/mailboxes/"), after("Bearer "))
    }

    /// Asks the relay itself; the whole answer.
    fn ask(&self, line: &str, token: &str, body: &[u8]) -> String {
        let mut stream = TcpStream::connect(("127.0.0.1", self.relay_port)).unwrap();
        let head = format!(
            "{line} HTTP/1.1\r\nHost: relay\r\nConnection: close\r\n\
             Authorization: Bearer {token}\r\nContent-Length: {}\r\n\r\n",
            body.len()
        );
        stream.write_all(&[head.as_bytes(), body].concat()).unwrap();
        let mut answer = String::new();
        stream.read_to_string(&mut answer).unwrap();
        answer
    }
}

fn pass(mut from: TcpStream, mut to: TcpStream, heard: &Mutex<Vec<u8>>) {
    let mut bytes = [0; 16_384];
    while let Ok(count @ 1..) = from.read(&mut bytes) {
        let Some(read) = bytes.get(..count) else {
            return;
        };
        heard.lock().unwrap().extend_from_slice(read);
        if to.write_all(read).is_err() {
            break;
        }
    }
    let _ = to.shutdown(Shutdown::Both);
}

/// Two clients that are paired through an ear at a relay.
fn paired(folder: &Path) -> (Running, Ear) {
    init(folder, "desk", "Desk");
    init(folder, "phone", "Phone");
    let (running, url) = relay(folder, "0");
    let ear = Ear::before(&url);
    pair(folder, &ear.url);
    (running, ear)
}

fn texts(ended: &Ended) -> Vec<&str> {
    let texts = ended.said.iter().filter_map(|said| said["text"].as_str());
    texts.collect()
}

#[test]
fn sixteen_damaged_envelopes_are_told_until_they_were_seen_and_cost_nothing() {
    let folder = tempfile::tempdir().unwrap();
    let folder = folder.path();
    let (_relay, ear) = paired(folder);
    let sent = Ended::run(folder, "desk", &["link", "send", "before"]);
    assert_eq!(sent.exit, 0, "{sent:?}");
    let (mailbox, token) = ear.mailbox();
    // `messages` looks at the relay itself: nothing else of this side has run since.
    let got = Ended::run(folder, "phone", &["link", "messages"]);
    assert_eq!((texts(&got), got.errors.len()), (vec!["before"], 0));

    let head = ear.ask(&format!("HEAD /v1/mailboxes/{mailbox}/a2b"), &token, &[]);
    let last = head
        .lines()
        .find_map(|line| line.strip_prefix("x-relay-last: "));
    let last: u64 = last.unwrap_or("0").parse().unwrap();
    for slot in last + 1..=last + 16 {
        let put = format!("PUT /v1/mailboxes/{mailbox}/a2b/{slot}");
        let answer = ear.ask(&put, &token, &[7; 306]);
        assert!(answer.starts_with("HTTP/1.1 201"), "{answer}");
    }
    let sent = Ended::run(folder, "desk", &["link", "send", "after"]);
    assert_eq!(sent.exit, 0, "{sent:?}");
    let got = Ended::run(folder, "phone", &["link", "messages"]);
    assert_eq!(texts(&got), ["after"], "{sent:?} {got:?}");

    let told = |arguments: &[&str]| {
        let list = Ended::run(folder, "phone", arguments);
        let notes: Vec<_> = list
            .errors
            .iter()
            .map(|note| note["code"].clone())
            .collect();
        (list.said[0]["passed_over"].clone(), notes)
    };
    let passed_over = (16.into(), vec!["link-passed-over".into()]);
    assert_eq!(told(&["link", "list"]), passed_over);
    assert_eq!(told(&["link", "list", "--seen"]), passed_over);
    assert_eq!(told(&["link", "list"]), (0.into(), vec![]));
}

#[test]
fn a_mailbox_of_somebody_else_is_listed_with_what_why_and_what_now() {
    let folder = tempfile::tempdir().unwrap();
    let folder = folder.path();
    let (relay, ear) = paired(folder);
    let sent = Ended::run(folder, "desk", &["link", "send", "kept"]);
    assert_eq!(sent.exit, 0, "{sent:?}");
    let (mailbox, token) = ear.mailbox();
    let mailbox = format!("/v1/mailboxes/{mailbox}");
    ear.ask(&format!("DELETE {mailbox}"), &token, &[]);
    let claimed = ear.ask(&format!("PUT {mailbox}"), &"A".repeat(43), &[]);
    assert!(claimed.starts_with("HTTP/1.1 201"), "{claimed}");
    let list = Ended::run(folder, "desk", &["link", "list"]);
    assert_eq!(list.said[0]["trouble"], "wrongToken", "{list:?}");
    assert_eq!(list.only_code(), "link-wrong-token");
    let sentences = list.errors[0]["text"].as_str().unwrap();
    assert!(sentences.matches(". ").count() >= 2, "{sentences}");
    let waits = Ended::run(folder, "desk", &["link", "send", "kept, too"]);
    assert_eq!((waits.exit, waits.only_code()), (0, "link-wrong-token"));
    assert_eq!(row(folder, "desk")["waiting"], 2);

    // A relay that is away is another thing, and what had arrived is all there is.
    relay.kill();
    let messages = Ended::run(folder, "phone", &["link", "messages"]);
    assert_eq!(
        (messages.exit, messages.only_code()),
        (0, "relay-not-asked")
    );
}

/// What one run of `link messages` prints.
fn messages(folder: &Path) -> Vec<String> {
    let got = Ended::run(folder, "phone", &["link", "messages"]);
    assert_eq!((got.exit, got.errors.len()), (0, 0), "{got:?}");
    texts(&got).into_iter().map(str::to_owned).collect()
}

#[test]
fn more_than_the_mailbox_holds_waits_with_a_text_and_arrives_in_order() {
    let folder = tempfile::tempdir().unwrap();
    let folder = folder.path();
    init(folder, "desk", "Desk");
    init(folder, "phone", "Phone");
    let (_relay, url) = relay(folder, "0");
    pair(folder, &url);
    let mut desk = Running::start(folder, "desk", &["link", "tail", "--stdin"]);
    let expected: Vec<_> = (0..70).map(|number| format!("text {number}")).collect();
    for text in &expected {
        answer(&mut desk, &format!("{text}\n"));
    }
    // Tells its state as it changes.
    let (mut queued, mut is_blocked) = (0, false);
    desk.wait_for(|object| {
        queued += usize::from(object["type"] == "link_queued");
        is_blocked |= object["trouble"] == "blocked";
        is_blocked && queued == expected.len()
    });
    desk.kill();
    let list = Ended::run(folder, "desk", &["link", "list"]);
    assert_eq!(list.said[0]["waiting"], 70, "{list:?}");
    assert_eq!(
        (&list.said[0]["trouble"], list.only_code()),
        (&"blocked".into(), "link-blocked")
    );
    let mut desk = Running::start(folder, "desk", &["link", "tail", "--stdin"]);
    desk.wait_for(|_| true);
    let first = messages(folder);
    settle(folder, &["desk"]);
    assert_eq!([first, messages(folder)].concat(), expected);
    answer(&mut desk, "and on\n");
    desk.wait_for_type("link_queued");
    settle(folder, &["desk"]);
    assert_eq!(messages(folder), ["and on"]);
}

#[test]
fn a_text_that_goes_with_its_link_is_not_called_received() {
    let folder = tempfile::tempdir().unwrap();
    let folder = folder.path();
    let (_relay, ear) = paired(folder);
    let send = ["link", "send", "never read", "--wait", "120"];
    ear.answers.lock().unwrap().clear();
    let mut sending = Running::start(folder, "desk", &send);
    sending.wait_for_type("link_queued");
    // Only an open watch hears of an erase.
    blocking_until("the watch is open", || {
        String::from_utf8_lossy(&ear.answers.lock().unwrap()).contains(r#""type":"state""#)
    });
    let (mailbox, token) = ear.mailbox();
    ear.ask(&format!("DELETE /v1/mailboxes/{mailbox}"), &token, b"");
    assert_eq!(sending.child.wait().unwrap().code(), Some(9));
    assert!(sending.kill().is_empty(), "nothing more is said of it");
}

#[test]
fn a_relay_that_was_put_back_to_yesterday_loses_and_repeats_nothing() {
    let folder = tempfile::tempdir().unwrap();
    let folder = folder.path();
    init(folder, "desk", "Desk");
    init(folder, "phone", "Phone");
    let (running, url) = relay(folder, "0");
    let port = url.rsplit(':').next().unwrap().to_owned();
    pair(folder, &url);
    let send = |text: &str| {
        let sent = Ended::run(folder, "desk", &["link", "send", text]);
        assert_eq!(sent.exit, 0, "{sent:?}");
    };
    send("before");
    assert_eq!(messages(folder), ["before"]);
    running.kill();
    let (store, copy) = (folder.join("relay/relay"), folder.join("yesterday"));
    copy_files(&store, &copy);
    let (running, _) = relay(folder, &port);
    send("since");
    assert_eq!(messages(folder), ["since"]);
    send("on the relay that goes back");
    running.kill();
    std::fs::remove_dir_all(&store).unwrap();
    copy_files(&copy, &store);
    let (_running, again) = relay(folder, &port);
    assert_eq!(again, url);
    send("after");
    let arrived = messages(folder);
    assert_eq!(arrived, ["on the relay that goes back", "after"]);
    assert_eq!(row(folder, "desk")["state"], "active");
}

fn copy_files(from: &Path, to: &Path) {
    std::fs::create_dir_all(to).unwrap();
    for file in std::fs::read_dir(from).unwrap() {
        let file = file.unwrap();
        std::fs::copy(file.path(), to.join(file.file_name())).unwrap();
    }
}
