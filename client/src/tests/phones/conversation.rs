//! Replies, reactions, edits and deletions from and to a phone, and what stays in `links.db`.

use std::collections::BTreeSet;

use rand_core::Rng as _;
use sealpost_engine::keys::KeyStore as _;
use sealpost_engine::system_rng;
use sealpost_protocol::label;
use sealpost_protocol::link::feed::GROUPS_KEY;
use sealpost_testkit::sqlcipher;
use serde_json::{Value, json};
use sha2::{Digest as _, Sha256};

use super::*;
use crate::phones::PairingRequest;

pub(super) const MARKER: &str = "hunter2-marker";

/// A paired phone that speaks JSON about one group.
pub(super) struct Page {
    pub(super) phone: TestPhone,
    pub(super) group: String,
    pub(super) mailbox: MailboxId,
}

impl Page {
    pub(super) async fn pair(app: &App, group: &str) -> Self {
        Self::new(app.pair_phone("Moto").await, group)
    }

    pub(super) fn new(phone: TestPhone, group: &str) -> Self {
        let mailbox = phone.links.mailbox(&phone.link);
        Self {
            phone,
            group: group.to_owned(),
            mailbox: mailbox.unwrap(),
        }
    }

    /// Sends a request under an id that is marked as the page does it.
    pub(super) async fn ask(&self, mut request: Value) -> PayloadId {
        let mut id = [0; 16];
        system_rng().fill_bytes(&mut id);
        let hash =
            Sha256::digest([label::PHONE_MESSAGE_ID, self.mailbox.as_bytes(), &id[..8]].concat());
        id[8..].copy_from_slice(&hash[..8]);
        request["group"] = json!(self.group);
        let (body, id) = (request.to_string().into_bytes(), PayloadId::from_bytes(id));
        let TestPhone { links, link, .. } = &self.phone;
        let sent = links.send(link, LinkContent::Message, body, Some(id));
        sent.await.unwrap()
    }

    /// Sends a request and settles. Returns the answer, which must be of `kind`.
    pub(super) async fn answer_to(&self, request: Value, kind: &str) -> Value {
        self.ask(request).await;
        settle().await;
        self.phone.take_answer(kind).await
    }

    /// The state with the newest messages.
    pub(super) async fn tail(&self) -> Value {
        self.phone.latest(&tail_key(&self.group)).await
    }

    /// The state with the list of groups.
    pub(super) async fn groups(&self) -> Value {
        self.phone.latest(GROUPS_KEY).await
    }

    /// Sends a text and settles. Returns its position in the tail.
    pub(super) async fn write(&self, text: &str) -> u64 {
        self.ask(json!({ "type": "text", "text": text })).await;
        settle().await;
        let tail = self.tail().await;
        assert_eq!(newest(&tail)["text"], text);
        newest(&tail)["position"].as_u64().unwrap()
    }

    /// Sends the requests and settles. Each must be declined, with the code that is returned.
    pub(super) async fn declined(&self, requests: &[Value]) -> Vec<Value> {
        for request in requests {
            self.ask(request.clone()).await;
        }
        settle().await;
        let answers = self.phone.take_answers().await;
        assert_eq!(answers.len(), requests.len(), "{answers:?}");
        for (answer, request) in answers.iter().zip(requests) {
            assert_eq!(answer["type"], "declined");
            assert_eq!(answer["request"], request["type"]);
        }
        answers.iter().map(|one| one["code"].clone()).collect()
    }

    async fn check(&self, revision: &Value, held: Value) -> (Value, Value) {
        let check = json!({ "type": "check", "revision": revision, "held": held });
        let checked = self.answer_to(check, "checked").await;
        assert_eq!(checked["revision"], *revision);
        (checked["differing"].clone(), checked["gaps"].clone())
    }
}

pub(super) fn texts_in(body: &Value) -> Vec<&str> {
    let messages = body["messages"].as_array().unwrap().iter();
    messages.map(|one| one["text"].as_str().unwrap()).collect()
}

fn newest(tail: &Value) -> &Value {
    tail["messages"]
        .as_array()
        .unwrap()
        .last()
        .unwrap_or(&Value::Null)
}

fn details(body: &Value, position: u64) -> &Value {
    let mut all = body["details"].as_array().into_iter().flatten();
    all.find(|one| one["position"] == position)
        .unwrap_or(&Value::Null)
}

impl App {
    /// Chooses the groups of the first phone.
    pub(super) async fn share_only(&self, groups: &[&str]) {
        let phone = self.phones().await.phones.remove(0).id;
        let args = json!({ "phone": phone, "sharing": { "groups": groups, "later": false } });
        self.json("set_phone_sharing", args).await;
    }

    pub(super) async fn delete_at(&self, group: &str, position: u64) {
        let group = group.to_owned();
        self.controller
            .delete_message(MessageIn { group, position })
            .await
            .unwrap();
    }

    /// Returns a test for whether the decrypted `links.db` or its WAL contains the marker.
    pub(super) fn marker_in_links(&self) -> impl Fn() -> bool + use<> {
        self.text_in_links(MARKER.to_owned())
    }

    /// Like [`Self::marker_in_links`], for any text.
    pub(super) fn text_in_links(&self, text: String) -> impl Fn() -> bool + use<> {
        let (profile, keys) = self.controller.client.context.opened().unwrap();
        let item = keys.load(&KeyItemName::links(&profile.id()));
        let key = item.unwrap().unwrap().links_key(&profile.id()).unwrap();
        let path = profile.directory().join("links.db");
        move || sqlcipher::contains(&path, &key, &text)
    }

    /// Whether a body in the first phone's outbox has the marker.
    async fn is_marker_queued(&self) -> bool {
        let links = self.controller.client.links.open().await.unwrap();
        let rows = links.outbox(&links.list()[0].name).await.unwrap();
        let mut bodies = rows.iter().map(|row| String::from_utf8_lossy(&row.body));
        bodies.any(|body| body.contains(MARKER))
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn phone_is_shown_no_receipt_for_a_message_to_another_phone() {
    let pair = Pair::new().await;
    let page = Page::pair(&pair.laptop, &pair.laptop_group).await;
    let _pixel = Page::pair_as(&pair.phone, &pair.phone_group, "Pixel").await;
    pass(ACK_DELAY).await;
    let text = json!({ "text": "code" });
    let to = ["Moto", "Pixel"];
    let position = pair.laptop.send_to(&pair.laptop_group, &to, text).await;
    pass(ACK_DELAY).await;
    let message = pair.laptop.messages(&pair.laptop_group).await.remove(0);
    assert_eq!(message.delivery.unwrap().delivered, 1);
    assert!(message.addressed.unwrap().is_for_phone);
    let tail = page.tail().await;
    assert_eq!(details(&tail, position)["to"], json!(to));
    assert_eq!(details(&tail, position)["receipts"], Value::Null);
}

#[tokio::test(flavor = "multi_thread")]
async fn phone_replies_reacts_edits_and_deletes_for_everyone() {
    let pair = Pair::new().await;
    let page = Page::pair(&pair.laptop, &pair.laptop_group).await;
    let (other, there) = (&pair.phone, &pair.phone_group);
    other.send(there, "question").await;
    pass(ACK_DELAY).await;
    let tail = page.tail().await;
    assert_eq!(texts_in(&tail), ["question"]);
    let question = newest(&tail)["position"].as_u64().unwrap();

    page.ask(json!({ "type": "reply", "position": question, "text": "anser" }))
        .await;
    settle().await;
    let tail = page.tail().await;
    assert_eq!(details(&tail, question + 1)["receipts"]["delivered"], 1);
    assert_eq!(newest(&tail)["via"], "Moto");
    assert_eq!(details(&tail, question + 1)["quote"]["text"], "question");
    assert_eq!(tail["conversation"]["outdated"], json!([]));
    assert_eq!(tail["conversation"]["lines"][0]["kind"], "added");

    page.ask(json!({ "type": "react", "position": question, "emoji": "👍" }))
        .await;
    page.ask(json!({ "type": "edit", "position": question + 1, "text": "answer" }))
        .await;
    pass(ACK_DELAY).await;
    let tail = page.tail().await;
    assert_eq!(texts_in(&tail), ["question", "answer"]);
    assert_eq!(details(&tail, question + 1)["edited"], true);
    let reaction = json!([{ "emoji": "👍", "count": 1, "names": ["Laptop"], "own": true }]);
    assert_eq!(details(&tail, question)["reactions"], reaction);
    let rows = other.messages(there).await;
    assert!(rows[0].reactions.len() == 1 && rows[1].reply_to.is_some() && rows[1].edited);

    // The second finds the message gone, as after a crash, and is not declined.
    for _ in 0..2 {
        page.ask(json!({ "type": "deleteForEveryone", "position": question + 1 }))
            .await;
    }
    settle().await;
    assert_eq!(other.messages(there).await.len(), 1);
    let late = json!({ "type": "react", "position": question + 1, "emoji": "👍" });
    assert_eq!(page.declined(&[late]).await, ["messageGone"]);
    page.ask(json!({ "type": "delete", "position": question }))
        .await;
    settle().await;
    assert!(texts_in(&page.tail().await).is_empty());
    assert_eq!(other.messages(there).await.len(), 1);
}

#[tokio::test(flavor = "multi_thread")]
async fn phone_paired_through_a_server_edits_its_own_message() {
    let server = phone_server().await;
    let data = tempfile::tempdir().unwrap();
    let app = App::fresh(data.path(), "default").await;
    let (url, group) = (server.url(), app.start_group().await);
    // The app offers only public HTTPS servers by itself.
    let request = PairingRequest {
        route: PhoneRoute::Server { url: url.to_text() },
        servers: std::iter::once((url, BTreeSet::from([group.clone()]))).collect(),
        instead_of: None,
    };
    let phones = &app.controller.client.phones;
    phones.start_pairing(request).await.unwrap();
    let page = Page::pair(&app, &group).await;
    assert!(app.phones().await.phones[0].server.is_some());

    let position = page.write("anser").await;
    page.ask(json!({ "type": "edit", "position": position, "text": "answer" }))
        .await;
    settle().await;
    assert_eq!(texts_in(&page.tail().await), ["answer"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn phone_changes_only_its_own_messages_in_shared_groups() {
    let (_data, app, group) = alone().await;
    app.send(&group, "from the desk").await;
    let page = Page::pair(&app, &group).await;
    let namesake = Page::pair(&app, &group).await;
    let (theirs, own) = (namesake.write("theirs").await, page.write("own").await);
    let of_others = [1, theirs].map(|position| {
        let edit = json!({ "type": "edit", "position": position, "text": "changed" });
        [
            edit,
            json!({ "type": "deleteForEveryone", "position": position }),
        ]
    });
    assert_eq!(page.declined(of_others.as_flattened()).await, ["notOwn"; 4]);
    let react = json!({ "type": "react", "position": own, "emoji": "yes" });
    let far = json!({ "type": "react", "position": u64::MAX, "emoji": "👍" });
    assert_eq!(
        page.declined(&[react, far]).await,
        ["notEmoji", "messageGone"]
    );
    page.ask(json!({ "type": "delete", "position": u64::MAX }))
        .await;
    let id = page
        .ask(json!({ "type": "reply", "position": 99, "text": "to what?" }))
        .await;
    settle().await;
    assert_eq!(page.phone.take_refusal(id).await, "messageGone");

    app.share_only(&[]).await;
    let delete = json!({ "type": "delete", "position": own });
    assert_eq!(page.declined(&[delete]).await, ["notShared"]);
    let rows = app.messages(&group).await;
    let texts: Vec<_> = rows
        .iter()
        .filter_map(|row| row.content.plain_text())
        .collect();
    assert_eq!(texts, ["from the desk", "theirs", "own"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn check_finds_changes_that_the_feed_never_heard_of() {
    let (data, app, group) = alone().await;
    for number in 1..=230 {
        app.send(&group, &number.to_string()).await;
    }
    let page = Page::pair(&app, &group).await;
    assert_eq!(newest(&page.tail().await)["text"], "230");
    let current = async || page.tail().await["conversation"]["revision"].take();
    let before = current().await;
    let all = json!(vec![[1, 0]; 210]);
    assert_eq!(
        page.check(&before, all.clone()).await,
        (json!([]), json!([]))
    );

    app.controller.client.phones.detach().await;
    app.delete_at(&group, 2).await;
    let (position, text) = (100, "edited".to_owned());
    let edit = EditMessage {
        group: group.clone(),
        position,
        text,
    };
    app.controller.edit_message(edit).await.unwrap();
    let _app = app.restart(data.path(), "default").await;
    page.phone.links.hurry();
    settle().await;
    let revision = &current().await;
    assert_ne!(*revision, before);
    let (differing, gaps) = page.check(revision, all).await;
    let tag = &differing[1][1];
    assert!(tag.as_u64().is_some_and(|tag| tag > 0));
    assert_eq!(
        (&differing, gaps),
        (&json!([[2, null], [98, tag]]), json!([]))
    );
    let sparse = json!([[1, 0], [2, 0], [97, tag], [1, 0]]);
    assert_eq!(
        page.check(revision, sparse).await,
        (json!([]), json!([100]))
    );

    page.ask(json!({ "type": "check", "revision": null, "held": [] }))
        .await;
    settle().await;
    assert_ne!(current().await, *revision);
}

#[tokio::test(flavor = "multi_thread")]
async fn deleted_or_edited_text_is_nowhere_in_links_db() {
    let (_data, app, group) = alone().await;
    let page = Page::pair(&app, &group).await;
    let has_marker = app.marker_in_links();

    // A text from the phone passes through both directions of the link.
    let position = page.write(MARKER).await;
    page.ask(json!({ "type": "reply", "position": position, "text": "quoting" }))
        .await;
    settle().await;
    assert_eq!(texts_in(&page.tail().await), [MARKER, "quoting"]);
    assert!(has_marker());
    page.ask(json!({ "type": "edit", "position": position, "text": "harmless" }))
        .await;
    pass(ERASURE_DELAY).await;
    let tail = page.tail().await;
    assert_eq!(texts_in(&tail), ["harmless", "quoting"]);
    assert!(!tail.to_string().contains(MARKER));
    assert!(!has_marker());

    // A phone that is away acknowledges nothing, so the rows stay in the outbox.
    page.phone.links.close().await;
    app.send(&group, &format!("{MARKER} {}", "padding ".repeat(1_000)))
        .await;
    settle().await;
    assert!(app.is_marker_queued().await);
    assert!(has_marker());
    app.delete_at(&group, position + 2).await;
    pass(ERASURE_DELAY).await;
    assert!(!app.is_marker_queued().await);
    assert!(!has_marker());
}

#[tokio::test(flavor = "multi_thread")]
async fn closed_links_db_has_no_text_that_a_command_could_delete() {
    let (_data, app, group) = alone().await;
    let page = Page::pair(&app, &group).await;
    page.phone.links.close().await;
    app.send(&group, MARKER).await;
    settle().await;
    assert!(app.is_marker_queued().await);
    let has_marker = app.marker_in_links();
    assert!(has_marker());
    drop(app);
    assert!(!has_marker());
}

#[tokio::test(flavor = "multi_thread")]
async fn feed_queues_nothing_between_the_last_erasure_and_closing() {
    let (_data, app, group) = alone().await;
    let page = Page::pair(&app, &group).await;
    app.send(&group, MARKER).await;
    settle().await;
    assert_eq!(texts_in(&page.tail().await), [MARKER]);
    let has_marker = app.marker_in_links();
    let client = &app.controller.client;
    client.phones.detach().await;

    // A running feed would send the newest messages again, with the new timer.
    let timer = json!({ "group": group, "seconds": 3_600 });
    app.controller.call("set_timer", timer).await.unwrap();
    client.phones.wake_feed();
    settle().await;
    client.links.close().await;
    assert!(!has_marker());
}

#[tokio::test(flavor = "multi_thread")]
async fn long_text_is_fetched_in_parts_until_it_is_unshared_or_deleted() {
    let (_data, app, group) = alone().await;
    let text = "東\"\"\"".repeat(8_000);
    app.send(&group, &text).await;
    let position = app.messages(&group).await[0].position;
    let page = Page::pair(&app, &group).await;
    let groups = page.groups().await;
    assert_eq!(groups["abilities"], json!(["push", "wholeText"]));
    let part = async |offset: u64| {
        let request = json!({ "type": "wholeText", "position": position, "offset": offset });
        page.answer_to(request, "textPart").await
    };
    let (mut whole, mut next) = (String::new(), Some(0));
    while let Some(offset) = next {
        let part = part(offset).await;
        whole.push_str(part["text"].as_str().unwrap());
        next = part["next"].as_u64();
    }
    assert!(whole == text);

    let mut tags = Vec::new();
    for end in ["one", "two"] {
        let edit = json!({ "group": group, "position": position, "text": format!("{text}{end}") });
        app.json("edit_message", edit).await;
        // An answer that is queued while the feed handles a change is erased with the old text.
        settle().await;
        tags.push(part(0).await["tag"].take());
    }
    assert_ne!(tags[0], tags[1], "the tag covers the end of the text");

    app.share_only(&[]).await;
    settle().await;
    assert!(part(0).await["text"].is_null());
    app.share_only(&[&group]).await;
    assert!(part(0).await["text"].is_string());
    app.delete_at(&group, position).await;
    settle().await;
    assert!(part(0).await["text"].is_null());
}
