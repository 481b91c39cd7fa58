//! Messages to and from one phone, and what the other phones are told.

use sealpost_protocol::addressing::ADDRESSEES_MAX;
use sealpost_protocol::name::DeviceName;
use serde_json::{Value, json};

use super::conversation::{MARKER, Page, texts_in};
use super::*;
use crate::view::SendMessage;

impl App {
    /// Sends a text to the devices with these names. Returns its position.
    pub(super) async fn send_to(&self, group: &str, to: &[&str], mut args: Value) -> u64 {
        (args["group"], args["to"]) = (json!(group), json!(to));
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
        let tail = self.tail().await;
        let mut devices = tail["conversation"]["devices"].as_array().unwrap().iter();
        let found = devices.find(|one| one["name"] == name && one["isOutdated"] != true);
        found.expect("the device is listed")["id"].clone()
    }

    async fn write_to(&self, device: &Value, text: &str) -> PayloadId {
        let request = json!({ "type": "text", "group": self.group, "text": text });
        self.ask(json!({ "type": "addressed", "to": [device], "request": request }))
            .await
    }

    /// Everything that the computer has of the group for this phone.
    async fn history(&self) -> Value {
        self.answer_to(json!({ "type": "history", "before": 1_000 }), "page")
            .await
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn other_phone_gets_nothing_of_a_message_whatever_it_asks() {
    let (_data, app, group) = alone().await;
    let moto = Page::pair_as(&app, &group, "Moto").await;
    let pixel = Page::pair_as(&app, &group, "Pixel").await;
    let position = app
        .send_to(&group, &["pixel"], json!({ "text": MARKER }))
        .await;
    let quoting = json!({ "text": "see above", "replyTo": position });
    app.send_to(&group, &["Moto"], quoting).await;
    pass(ACK_DELAY).await;
    let tail = pixel.tail().await;
    assert_eq!(texts_in(&tail), [MARKER]);
    assert_eq!(tail["details"][0]["to"], json!(["Pixel"]));
    assert_eq!(tail["details"][0]["repliesGoTo"], json!(["Laptop"]));

    let tail = moto.tail().await;
    assert_eq!(tail["details"][0]["quote"]["position"], Value::Null);
    for body in [tail, moto.history().await] {
        assert_eq!(texts_in(&body), ["see above"]);
        assert!(!body.to_string().contains(MARKER), "{body}");
    }
    let part = json!({ "type": "wholeText", "position": position, "offset": 0 });
    assert_eq!(moto.answer_to(part, "textPart").await["text"], Value::Null);
    let check = json!({ "type": "check", "revision": 1, "held": [[position, 0]] });
    let checked = moto.answer_to(check, "checked").await;
    assert_eq!(checked["differing"], json!([[position, null]]));
    moto.ask(json!({ "type": "delete", "position": position }))
        .await;
    let reaction = json!({ "type": "react", "position": position, "emoji": "👍" });
    assert_eq!(moto.declined(&[reaction]).await, ["messageGone"]);
    let reply = json!({ "type": "reply", "position": position, "text": "me too" });
    assert_eq!(
        moto.answer_to(reply, "refused").await["code"],
        "messageGone"
    );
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
    settle().await;
    let rows = desk.messages(desk_group).await;
    assert_eq!(rows.len(), 1);
    let position = rows[0].position;
    let args = json!({ "group": desk_group, "id": position.to_string() });
    let expected = json!({
        "position": position, "to": ["Phone"], "repliesGoTo": ["Moto"], "isForThisComputer": true,
    });
    assert_eq!(desk.json("find_message", args).await["addressed"], expected);

    let reply = json!({ "group": desk_group, "text": "answer", "replyTo": position });
    desk.json("send_message", reply).await;
    pass(ACK_DELAY).await;
    assert_eq!(texts_in(&moto.tail().await), [MARKER, "answer"]);

    desk.send(desk_group, "for all").await;
    settle().await;
    assert_eq!(texts_in(&pixel.tail().await), ["for all"]);
    assert_eq!(app.window.notified().unwrap(), "A message from Phone");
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
    pass(ACK_DELAY).await;
    let position = app.messages(group).await[3].position;
    let listed = &moto.groups().await["groups"][0];
    assert_eq!([&listed["last"], &listed["unread"]], [position, 2]);
    moto.ask(json!({ "type": "read", "position": position }))
        .await;
    settle().await;
    let json = app.group_json(group).await;
    assert_eq!([&json["unread"], &json["unreadFromPhones"]], [0, 2]);
}

#[tokio::test(flavor = "multi_thread")]
async fn phones_text_for_an_unpaired_phone_is_refused() {
    let (_data, app, group) = alone().await;
    let moto = Page::pair_as(&app, &group, "Moto").await;
    let _pixel = Page::pair_as(&app, &group, "Pixel").await;
    let device = moto.device("Pixel").await;
    let mut phones = app.phones().await.phones.into_iter();
    let phone = phones.find(|one| one.name == "Pixel").unwrap().id;
    app.controller
        .unpair_phone(OfPhone { phone })
        .await
        .unwrap();
    let id = moto.write_to(&device, MARKER).await;
    settle().await;
    assert_eq!(moto.phone.take_refusal(id).await, "deviceGone");
    assert!(app.messages(&group).await.is_empty());
}

#[tokio::test(flavor = "multi_thread")]
async fn own_phone_can_be_addressed_before_the_feed_has_the_links() {
    let (_data, app, group) = alone().await;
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
    let (_data, app, group) = alone().await;
    let client = &app.controller.client;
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
    pass(ACK_DELAY).await;
    let tail = moto.tail().await;
    assert_eq!(texts_in(&tail), ["one", &text]);
    assert_eq!(tail["details"][1]["to"][15], "…");
}

#[tokio::test(flavor = "multi_thread")]
async fn phones_that_are_served_together_get_their_own_quotes_and_devices() {
    let (_data, app, group) = alone().await;
    let moto = Page::pair_as(&app, &group, "Moto").await;
    let pixel = Page::pair_as(&app, &group, "Pixel").await;
    let secret = json!({ "text": MARKER });
    let position = app.send_to(&group, &["Pixel"], secret).await;
    let quoting = json!({ "text": "see above", "replyTo": position });
    app.send_to(&group, &["Moto", "Pixel"], quoting).await;
    pass(ACK_DELAY).await;
    for (page, quote, other) in [(moto, None, "Pixel"), (pixel, Some(MARKER), "Moto")] {
        let tail = page.tail().await;
        assert_eq!(texts_in(&tail).last(), Some(&"see above"));
        let details = tail["details"].as_array().unwrap().last().unwrap();
        assert_eq!(details["quote"]["text"].as_str(), quote);
        assert_eq!(details["repliesGoTo"], json!(["Laptop", other]));
        assert_eq!(tail["conversation"]["devices"][1]["name"], other);
        assert_eq!(tail.to_string().contains(MARKER), quote.is_some());
    }
}
