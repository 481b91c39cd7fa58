//! Messages to and from one phone, and what the other phones are told.

use sealpost_protocol::internal::addressing::ADDRESSEES_MAX;
use sealpost_protocol::name::DeviceName;
use sealpost_testkit::wait::until_async;
use serde_json::{Value, json};

use super::conversation::{MARKER, Page};
use super::*;
use crate::view::SendMessage;

impl App {
    /// Sends a text to the devices with these names, once they are known. Returns its position.
    pub(super) async fn send_to(&self, group: &str, to: &[&str], mut args: Value) -> u64 {
        (args["group"], args["to"]) = (json!(group), json!(to));
        let are_known = async || {
            let checked = self.controller.call("check_addressees", args.clone());
            checked.await.is_ok()
        };
        until_async("the addressees are known", are_known).await;
        self.json("send_message_to", args).await;
        self.messages(group).await.pop().unwrap().position
    }
}

impl Page {
    pub(super) async fn pair_as(app: &App, group: &str, name: &str) -> Self {
        Self::new(app.pair_phone(name).await, group)
    }

    /// The id under which this phone's tail lists the device with this name.
    pub(super) async fn device(&self, name: &str) -> Value {
        let find = |tail: &Value| {
            let mut devices = tail["conversation"]["devices"].as_array()?.iter();
            let found = devices.find(|one| one["name"] == name && one["isOutdated"] != true);
            found.map(|one| one["id"].clone())
        };
        find(&self.hear("tail", |tail| find(tail).is_some()).await).unwrap()
    }

    async fn write_to(&self, device: &Value, text: &str) {
        let request = json!({ "type": "text", "group": self.group, "text": text });
        self.ask(json!({ "type": "addressed", "to": [device], "request": request }))
            .await;
    }

    /// Everything that the computer has of the group for this phone.
    async fn history(&self) -> Value {
        self.ask(json!({ "type": "history", "before": 1_000 }))
            .await;
        self.hear("page", |_| true).await
    }
}

fn texts_in(body: &Value) -> Vec<&str> {
    let messages = body["messages"].as_array().unwrap().iter();
    messages.map(|one| one["text"].as_str().unwrap()).collect()
}

#[tokio::test(flavor = "multi_thread")]
async fn other_phone_gets_nothing_of_a_message_whatever_it_asks() {
    let data = tempfile::tempdir().unwrap();
    let app = App::fresh(data.path(), "default").await;
    let group = app.start_group().await;
    let moto = Page::pair_as(&app, &group, "Moto").await;
    let pixel = Page::pair_as(&app, &group, "Pixel").await;
    let position = app
        .send_to(&group, &["pixel"], json!({ "text": MARKER }))
        .await;
    let tail = pixel.tail_ending(MARKER).await;
    assert_eq!(tail["details"][0]["to"], json!(["Pixel"]));
    assert_eq!(tail["details"][0]["repliesGoTo"], json!(["Laptop"]));

    let quoting = json!({ "text": "see above", "replyTo": position });
    app.send_to(&group, &["Moto"], quoting).await;
    let tail = moto.tail_ending("see above").await;
    assert_eq!(tail["details"][0]["quote"]["position"], Value::Null);
    for body in [tail, moto.history().await] {
        assert_eq!(texts_in(&body), ["see above"]);
        assert!(!body.to_string().contains(MARKER), "{body}");
    }
    moto.ask(json!({ "type": "wholeText", "position": position, "offset": 0 }))
        .await;
    assert_eq!(moto.hear("textPart", |_| true).await["text"], Value::Null);
    moto.ask(json!({ "type": "check", "revision": 1, "held": [[position, 0]] }))
        .await;
    let checked = moto.hear("checked", |_| true).await;
    assert_eq!(checked["differing"], json!([[position, null]]));
    moto.ask(json!({ "type": "delete", "position": position }))
        .await;
    let reaction = json!({ "type": "react", "position": position, "emoji": "👍" });
    assert_eq!(moto.declined(reaction).await, "messageGone");
    moto.ask(json!({ "type": "reply", "position": position, "text": "me too" }))
        .await;
    assert_eq!(moto.hear("refused", |_| true).await["code"], "messageGone");
    assert_eq!(texts_in(&pixel.history().await), [MARKER]);
}

#[tokio::test(flavor = "multi_thread")]
async fn phone_talks_to_another_computer_without_disturbing_its_own() {
    let pair = Pair::new().await;
    let (app, group) = (&pair.laptop, &pair.laptop_group);
    let (desk, desk_group) = (&pair.phone, &pair.phone_group);
    let moto = Page::pair_as(app, group, "Moto").await;
    let pixel = Page::pair_as(app, group, "Pixel").await;
    moto.write_to(&moto.device("Phone").await, MARKER).await;
    let has_one = |rows: &[MessageView]| rows.len() == 1;
    let position = desk.until_messages(desk_group, "it", has_one).await[0].position;
    let args = json!({ "group": desk_group, "id": position.to_string() });
    let expected = json!({
        "position": position, "to": ["Phone"], "repliesGoTo": ["Moto"], "isForThisComputer": true,
    });
    assert_eq!(desk.json("find_message", args).await["addressed"], expected);

    let reply = json!({ "group": desk_group, "text": "answer", "replyTo": position });
    desk.json("send_message", reply).await;
    let tail = moto.tail_ending("answer").await;
    assert_eq!(texts_in(&tail), [MARKER, "answer"]);

    desk.send(desk_group, "for all").await;
    assert_eq!(texts_in(&pixel.tail_ending("for all").await), ["for all"]);
    app.window.until_notified("A message from Phone").await;
    assert_eq!(app.group_json(group).await["unreadFromPhones"], Value::Null);
}

#[tokio::test(flavor = "multi_thread")]
async fn message_for_the_computer_is_neither_counted_nor_read_by_its_phone() {
    let pair = Pair::new().await;
    let (app, group) = (&pair.laptop, &pair.laptop_group);
    let moto = Page::pair_as(app, group, "Moto").await;
    let (desk, desk_group) = (&pair.phone, &pair.phone_group);
    for text in ["first", "second"] {
        desk.send_to(desk_group, &["Laptop"], json!({ "text": MARKER }))
            .await;
        desk.send(desk_group, text).await;
    }
    let has_all = |rows: &[MessageView]| rows.len() == 4;
    let position = app.until_messages(group, "all", has_all).await[3].position;
    let counts_two =
        |body: &Value| body["groups"][0]["last"] == position && body["groups"][0]["unread"] == 2;
    moto.hear("groups", counts_two).await;
    moto.ask(json!({ "type": "read", "position": position }))
        .await;
    until_async("only the computer's messages are unread", async || {
        let json = app.group_json(group).await;
        json["unread"] == 0 && json["unreadFromPhones"] == 2
    })
    .await;
}

#[tokio::test(flavor = "multi_thread")]
async fn phones_text_for_an_unpaired_phone_is_refused() {
    let data = tempfile::tempdir().unwrap();
    let app = App::fresh(data.path(), "default").await;
    let group = app.start_group().await;
    let moto = Page::pair_as(&app, &group, "Moto").await;
    let _pixel = Page::pair_as(&app, &group, "Pixel").await;
    let device = moto.device("Pixel").await;
    let mut phones = app.phones().await.phones.into_iter();
    let phone = phones.find(|one| one.name == "Pixel").unwrap().id;
    app.controller
        .unpair_phone(OfPhone { phone })
        .await
        .unwrap();
    moto.write_to(&device, MARKER).await;
    assert_eq!(moto.hear("refused", |_| true).await["code"], "deviceGone");
    assert!(app.messages(&group).await.is_empty());
}

#[tokio::test(flavor = "multi_thread")]
async fn own_phone_can_be_addressed_before_the_feed_has_the_links() {
    let data = tempfile::tempdir().unwrap();
    let app = App::fresh(data.path(), "default").await;
    let group = app.start_group().await;
    let _moto = Page::pair_as(&app, &group, "Moto").await;
    app.send_to(&group, &["Moto"], json!({ "text": "one" }))
        .await;
    // As during a start, when calls are served as soon as the groups are open.
    app.controller.client.phones.detach().await;
    let args = json!({ "group": group, "text": "two", "to": ["Moto"] });
    app.json("send_message_to", args).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn message_with_very_many_addressees_still_fits_a_tail() {
    let data = tempfile::tempdir().unwrap();
    let app = App::fresh(data.path(), "default").await;
    let (group, client) = (app.start_group().await, &app.controller.client);
    let moto = Page::pair_as(&app, &group, "Moto").await;
    app.send_to(&group, &["Moto"], json!({ "text": "one" }))
        .await;
    let names = ["Moto".to_owned()];
    let mut addressing = client.address(&group, Some(&names), None).await.unwrap();
    let mut other = addressing.to[0].clone();
    other.name = DeviceName::clean(&"\"".repeat(64), &other.endpoint.member);
    addressing.to.resize(ADDRESSEES_MAX, other);
    let text = "x".repeat(16_000);
    let (open, message) = (
        client.groups.get(&group),
        SendMessage::plain(&group, text.clone()),
    );
    let open = open.unwrap();
    open.conversation.send(message, addressing).await.unwrap();
    let tail = moto.tail_ending(&text).await;
    assert_eq!(texts_in(&tail), ["one", &text]);
    assert_eq!(tail["details"][1]["to"][15], "…");
}

#[tokio::test(flavor = "multi_thread")]
async fn phones_that_are_served_together_get_their_own_quotes_and_devices() {
    let data = tempfile::tempdir().unwrap();
    let app = App::fresh(data.path(), "default").await;
    let group = app.start_group().await;
    let moto = Page::pair_as(&app, &group, "Moto").await;
    let pixel = Page::pair_as(&app, &group, "Pixel").await;
    let secret = json!({ "text": MARKER });
    let position = app.send_to(&group, &["Pixel"], secret).await;
    let quoting = json!({ "text": "see above", "replyTo": position });
    app.send_to(&group, &["Moto", "Pixel"], quoting).await;
    for (page, quote, other) in [(moto, None, "Pixel"), (pixel, Some(MARKER), "Moto")] {
        let tail = page.tail_ending("see above").await;
        let details = tail["details"].as_array().unwrap().last().unwrap();
        assert_eq!(details["quote"]["text"].as_str(), quote);
        assert_eq!(details["repliesGoTo"], json!(["Laptop", other]));
        assert_eq!(tail["conversation"]["devices"][1]["name"], other);
        assert_eq!(tail.to_string().contains(MARKER), quote.is_some());
    }
}
