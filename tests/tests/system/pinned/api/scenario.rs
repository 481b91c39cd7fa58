//! Calls two daemons in plain JSON, and checks every result and event against the pinned API.

use std::collections::BTreeSet;
use std::io::{BufRead as _, BufReader, Read as _, Write as _};
use std::os::unix::net::UnixStream;

use sealpost_testkit::wait::TIMEOUT;
use sealpost_tests::fixtures::daemon::Daemon;
use sealpost_tests::fixtures::device_process::Device;
use sealpost_tests::fixtures::process::wait_until;
use sealpost_tests::fixtures::settle::{Holder as _, settle};
use serde_json::{Value, json};

use super::Api;
use super::shape::Shape;
use crate::pinned::{Relay, assert_no_breaks};

/// A subscribed connection to a new daemon.
struct Caller {
    daemon: Daemon,
    socket: BufReader<UnixStream>,
    api: Api,
    /// The id of its group, which is passed to every method that needs one.
    group: Value,
    /// The names of the events so far.
    events: BTreeSet<String>,
}

impl Caller {
    fn new(name: &str) -> Self {
        let daemon = Daemon::start(Device::new("pinned", name).unwrap(), &[]).unwrap();
        let path = daemon.profile_folder().join("api.sock").canonicalize();
        let socket = UnixStream::connect(path.unwrap()).unwrap();
        socket.set_read_timeout(Some(TIMEOUT)).unwrap();
        let mut caller = Self {
            daemon,
            socket: BufReader::new(socket),
            api: Api::pinned(),
            group: Value::Null,
            events: BTreeSet::new(),
        };
        caller.call("subscribe", json!({}));
        caller
    }

    /// Sends a request and `payload`, and returns the response.
    fn request(&mut self, method: &str, params: &Value, payload: &str) -> Value {
        let request = json!({ "jsonrpc": "2.0", "id": 1, "method": method, "params": params });
        write!(self.socket.get_ref(), "{request}\n{payload}").unwrap();
        loop {
            let mut line = String::new();
            self.socket.read_line(&mut line).unwrap();
            let message: Value = serde_json::from_str(&line).unwrap();
            let Some(event) = message["method"].as_str() else {
                return message;
            };
            if let Some(text) = self.api.events.get(event) {
                let (shape, none) = (Shape::parse(text, &self.api.types), json!({}));
                assert_no_breaks(&shape.mismatches(message.get("params").or(Some(&none)), event));
                self.events.insert(event.to_owned());
            }
        }
    }

    fn call(&mut self, method: &str, mut params: Value) -> Value {
        if self.api.methods[method][0].starts_with("{group: ") {
            params["group"] = self.group.clone();
        }
        let mut response = self.request(method, &params, "");
        assert!(response["error"].is_null(), "{method}: {response}");
        let shape = self.api.result(method);
        assert_no_breaks(&shape.mismatches(response.get("result"), method));
        response["result"].take()
    }

    fn call_each(&mut self, methods: &str, params: &Value) {
        for method in methods.split_whitespace() {
            self.call(method, params.clone());
        }
    }

    /// Repeats a call without parameters until its result has a value at `pointer`.
    fn wait_for(&mut self, method: &str, pointer: &str) -> Value {
        let found = wait_until(pointer, || {
            let found = self.call(method, json!({})).pointer(pointer).cloned();
            found.filter(|value| !value.is_null())
        });
        found.unwrap()
    }

    fn path(&self, name: &str) -> String {
        let path = self.daemon.device.folder().join(name);
        path.display().to_string()
    }
}

/// Covers the methods whose rows in the reference aren't generated, such as `release`.
#[test]
fn daemon_knows_every_pinned_method() {
    let mut caller = Caller::new("Anna");
    let mut is_unknown = |method: &str| {
        let response = caller.request(method, &json!({ "unknown": true }), "");
        response["error"]["code"] == -32601
    };
    assert!(is_unknown("no_such_method"));
    let mut unknown = Vec::from_iter(Api::pinned().methods.into_keys());
    unknown.retain(|method| is_unknown(method));
    assert_no_breaks(&unknown);
}

#[test]
fn results_and_events_have_their_pinned_shapes() {
    let relay = Relay::start();
    let (mut anna, mut ben) = (Caller::new("Anna"), Caller::new("Ben"));
    join(&mut anna, &mut ben, &relay);
    converse(&mut anna, &mut ben);
    send_files(&mut anna, &mut ben);
    use_codes(&mut anna, &mut ben, &relay);
    read_state(&mut anna, &relay);
    back_up(&mut anna, &mut ben);

    relay.operate(&["make-private", "--drop-devices"]);
    anna.call("send_message", json!({ "text": "refused" }));
    anna.wait_for("group", "/rejection");
    settle(&[&anna.daemon, &ben.daemon]).unwrap();
    let mut unseen = Vec::from_iter(anna.api.events.keys().cloned());
    // That one needs a caller that is 1,024 events behind.
    unseen.retain(|event| event != "resync");
    for mut caller in [anna, ben] {
        caller.call("state", json!({}));
        unseen.retain(|event| !caller.events.contains(event));
    }
    assert_no_breaks(&unseen);
}

fn join(anna: &mut Caller, ben: &mut Caller, relay: &Relay) {
    let home = json!({ "name": "Home", "address": relay.address });
    anna.group = anna.call("create_group", home)["group"].take();
    anna.call("send_message", json!({ "text": "earlier" }));

    // A request for a cancelled invitation raises an issue.
    anna.call("start_pairing", json!({}));
    let link = anna.wait_for("group", "/pairing/link");
    anna.call("cancel_pairing", json!({}));
    let request = |link| json!({ "deviceName": "Ben", "invitation": link });
    ben.group = ben.call("join_group", request(link))["group"].take();
    ben.wait_for("group", "/join/refusal");
    ben.call("cancel_join", json!({}));

    anna.call("start_pairing", json!({}));
    let link = anna.wait_for("group", "/pairing/link");
    anna.call("outside_invitation", json!({}));
    ben.call_each("read_invitation stand_in_offer", &json!({ "text": link }));
    ben.group = ben.call("join_group", request(link))["group"].take();
    ben.wait_for("group", "/join/words/0");
    ben.call("words_same", json!({}));
    let request = anna.wait_for("group", "/pairing/requests/0/id");
    let accept = json!({ "request": request, "history": "all" });
    anna.call("accept_request", accept);
    ben.wait_for("group", "/lastPassedOnBy");
}

fn converse(anna: &mut Caller, ben: &mut Caller) {
    let member = ben.call("group", json!({}))["me"]["id"].take();
    anna.call_each("compare_code removal_preview", &json!({ "member": member }));
    let to = json!([anna.call("addressees", json!({}))[0]["id"]]);
    let sent = anna.call("send_message_to", json!({ "text": "for Ben", "to": to }));
    let position = anna.call("find_message", sent.clone())["position"].take();
    anna.call("waits_here", sent.clone());
    anna.call("outbox", json!({ "message": sent["id"] }));
    anna.call("edit_message", json!({ "position": position, "text": "a" }));
    anna.call("react", json!({ "position": position, "emoji": "👍" }));
    anna.call("send_message", json!({ "text": "b", "replyTo": position }));
    let batch = json!([{ "text": "c", "id": "c".repeat(32) }]);
    anna.call("queue_messages", json!({ "messages": batch }));
    settle(&[&anna.daemon, &ben.daemon]).unwrap();

    let last = ben.call("group", json!({}))["lastPosition"].take();
    for caller in [&mut *anna, &mut *ben] {
        let page = caller.call("messages", json!({ "limit": 99 }));
        assert_eq!(page["messages"].as_array().unwrap().len(), 4);
        let all = caller.call("messages_after", json!({ "after": 0, "limit": 99 }));
        let positions = Vec::from_iter(all.as_array().unwrap().iter().map(|one| &one["position"]));
        let positions = json!({ "positions": positions });
        caller.call_each("addressed_messages provenance", &positions);
        caller.call("search", json!({ "text": "earlier", "limit": 9 }));
    }
    let last = json!({ "position": last });
    ben.call_each("message_text mark_read delete_message", &last);
}

fn send_files(anna: &mut Caller, ben: &mut Caller) {
    let spool = "5".repeat(32);
    let bytes = json!({ "spool": spool, "offset": 0, "payloadBytes": 5 });
    let response = anna.request("spool_bytes", &bytes, "hello");
    assert_eq!(response.get("result"), Some(&Value::Null), "{response}");
    let items = json!([{ "spool": spool, "name": "note.txt" }]);
    let own = anna.call("send_transfer", json!({ "items": items }))["position"].take();
    settle(&[&anna.daemon, &ben.daemon]).unwrap();

    let position = ben.call("files", json!({ "limit": 9 }))["messages"][0]["position"].take();
    let folder = ben.path("");
    ben.call("set_auto_save", json!({ "folder": folder }));
    let save = json!({ "position": position, "folder": folder });
    ben.call("save_file", save);
    settle(&[&anna.daemon, &ben.daemon]).unwrap();
    let file = json!({ "position": position });
    ben.call_each("file_status file_changes file_saves", &file);
    ben.call("file_entries", json!({ "position": position, "limit": 9 }));
    ben.call_each("auto_save file_space storage drop_due_copies", &json!({}));
    anna.call("file_downloads", json!({ "positions": [own] }));

    let range = json!({ "group": ben.group, "position": position, "offset": 0, "length": 5 });
    assert_eq!(
        ben.call("read_file", range.clone())["bytesBase64"],
        "aGVsbG8="
    );
    assert_eq!(ben.call("read_bytes", range)["payloadBytes"], 5);
    let mut payload = [0; 5];
    ben.socket.read_exact(&mut payload).unwrap();
    assert_eq!(&payload, b"hello");
}

fn use_codes(anna: &mut Caller, ben: &mut Caller, relay: &Relay) {
    let url = &relay.web_url;
    anna.call("send_text", json!({ "text": "4711", "relay": url }));
    let code = anna.wait_for("state", "/codes/textGiven/code");
    ben.call("read_code", json!({ "text": code, "any": true }));
    let received = ben.call("receive_by_code", json!({ "code": code, "relay": url }));
    assert_eq!(received["text"], "4711");
    anna.call("code_details", json!({}));

    anna.call("start_link", json!({ "url": url }));
    anna.wait_for("links", "/links/0/pairing/url");
    anna.call("open_wormhole", json!({ "relay": url }));
    anna.wait_for("wormholes", "/0/code");
}

fn read_state(anna: &mut Caller, relay: &Relay) {
    anna.call_each(
        "state profile release list_groups find_group catch_up prepare_to_write check_relay
         needs_daemon stalled_copies protection leaving_warning device_states group_relays
         check_relays diagnose_group relay_history proxy outside_address relay_users
         phone_settings phone_pages data_progress",
        &json!({}),
    );
    anna.call_each("membership_history delivery_issues", &json!({ "limit": 9 }));
    anna.call("relay_code", json!({ "group": anna.group }));
    anna.call("find_relay", json!({ "relay": relay.address }));
    anna.call("allow_group", json!({ "name": "Friends" }));
    anna.call("relay_users", json!({}));

    let response = anna.request("group", &json!({ "group": "none" }), "");
    let (error, shape) = (&response["error"], Shape::parse("Error", &anna.api.types));
    assert_no_breaks(&shape.mismatches(error.get("data"), "error.data"));
    assert_eq!(error["code"], 1);
}

fn back_up(anna: &mut Caller, ben: &mut Caller) {
    let mut backup =
        json!({ "path": anna.path("backup"), "passphrase": "it guards nothing at all" });
    anna.call("open_export", json!({ "id": anna.group }));
    anna.call("read_export", json!({ "after": 0 }));
    anna.call("export_addressees", json!({ "positions": [2] }));
    let restore = backup.clone();
    backup["withFiles"] = true.into();
    anna.call("create_backup", backup);
    ben.call("read_backup", restore);
}
