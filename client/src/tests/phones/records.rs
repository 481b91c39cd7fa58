//! A phone stays one record with a name of its own, however often it pairs.

use std::collections::BTreeSet;

use sealpost_testkit::TestRelay;
use serde_json::{Value, json};
use sha2::{Digest as _, Sha256};

use super::conversation::Page;
use super::*;
use crate::phones::PairingRequest;
use crate::profile::settings::CLIPBOARD_SENDERS;
use crate::view::{PhoneRoute, PhoneView};

const TOPIC: &str = "http://127.0.0.1:9/topic";

impl App {
    async fn phone_names(&self) -> Vec<String> {
        let phones = self.phones().await.phones;
        phones.into_iter().map(|phone| phone.name).collect()
    }

    async fn phone_named(&self, name: &str) -> PhoneView {
        let mut phones = self.phones().await.phones.into_iter();
        phones.find(|phone| phone.name == name).unwrap()
    }

    async fn rename(&self, name: &str, to: &str) -> Result<(), Error> {
        let (phone, name) = (self.phone_named(name).await.id, to.to_owned());
        self.controller
            .rename_phone(RenamePhone { phone, name })
            .await
    }

    /// Scans a code for a new phone, and says at the digits that it is the known one.
    async fn pair_again(&self, known: &str) -> TestPhone {
        let id = self.phone_named(known).await.id;
        let phone = TestPhone::scan(&self.phone_code().await, "Android phone").await;
        settle().await;
        self.json("continue_phone", json!({ "phone": id })).await;
        assert_eq!(self.compare(&phone).await.instead_of, Some(id));
        phone
    }

    /// Turns the clipboard on for a phone of the group's only other member, or else an own one.
    async fn copy_from(&self, group: &str, phone: &str) {
        let view = self.group(group).await;
        let member = &view.members.first().unwrap_or(&view.me).id;
        let sender = json!({ "member": member, "phone": phone });
        let args = json!({ "group": group, "sender": sender, "on": true });
        self.json("set_clipboard_sender", args).await;
    }

    async fn copied_phones(&self, group: &str) -> Vec<Value> {
        let state = self.json("state", json!({})).await;
        assert_eq!(state["groups"][0]["id"], group);
        let senders = state["groups"][0]["clipboardSenders"].as_array();
        let senders = senders.into_iter().flatten();
        senders.map(|sender| sender["phone"].clone()).collect()
    }

    /// Stores the phones as release 0.3 did, under `names`, with a clipboard permission for each name.
    async fn store_as_released(&self, group: &str, names: &[&str]) {
        let links = self.controller.client.links.open().await.unwrap();
        for (link, name) in links.list().iter().zip(names) {
            links.rename(&link.name, name).await.unwrap();
        }
        let me = self.group(group).await.me.id;
        let digest = |name| hex::encode(Sha256::digest(format!("{me}\n{name}")));
        let chosen = [(group.to_owned(), names.iter().map(digest).collect())].into();
        let profile = self.controller.context.profile().unwrap();
        CLIPBOARD_SENDERS.set(&profile, &chosen).unwrap();
        let mut stored = profile.setting("phones").unwrap();
        for record in stored["phones"].as_object_mut().unwrap().values_mut() {
            let released = ["sharing", "address", "httpsAddress", "isRemote"];
            let fields = record.as_object_mut().unwrap();
            fields.retain(|key, _| released.contains(&key.as_str()));
        }
        profile.set_setting("phones", Some(stored)).unwrap();
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn two_phones_never_share_a_name() {
    let (_data, app, group) = alone().await;
    let _first = app.pair_phone("iPhone").await;
    let second = app.pair_phone("iPhone").await;
    second.write(&group, "at once").await;
    settle().await;
    let rows = app.messages(&group).await;
    assert_eq!(rows[0].via.as_deref(), Some("iPhone 2"));
    for taken in ["iPhone", " IPHONE\u{200b}"] {
        let refused = app.rename("iPhone 2", taken).await.unwrap_err();
        assert_eq!(refused.reason, "phoneNameTaken");
    }
    app.rename("iPhone", "IPHONE").await.unwrap();
    assert_eq!(app.phone_names().await, ["IPHONE", "iPhone 2"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn phone_that_pairs_again_keeps_its_record_and_its_messages() {
    let (data, app, group) = alone().await;
    let old = Page::pair(&app, &group).await;
    let other = Page::pair(&app, &group).await;
    let (own, theirs) = (old.write("anser").await, other.write("theirs").await);
    app.share_only(&[&group]).await;
    app.copy_from(&group, "Moto").await;
    let before = app.phone_named("Moto").await;
    let topic = json!({ "phone": before.id, "url": TOPIC });
    app.json("set_phone_ntfy", topic).await;

    let between = app.pair_again("Moto").await;
    assert_eq!(old.phone.state(), LinkState::Ended(LinkEnd::ByPeer));
    let app = app.restart(data.path(), "default").await;
    let new = Page::new(app.pair_again("Moto").await, &group);
    between.links.hurry();
    settle().await;
    // Only an open watch tells why a mailbox has gone, and the restart has closed this phone's.
    assert!(matches!(
        between.state(),
        LinkState::Ended(LinkEnd::ByPeer) | LinkState::Lost
    ));
    assert_eq!(app.phone_names().await, ["Moto 2", "Moto"]);
    let after = app.phone_named("Moto").await;
    assert_eq!((&after.id, after.sharing), (&before.id, before.sharing));
    assert_eq!(app.copied_phones(&group).await, ["Moto"]);
    let notified = app.json("phone_settings", json!({})).await["notifications"].take();
    assert_eq!(notified[0]["phone"], before.id);
    assert_eq!(notified[0]["ntfy"], TOPIC);

    let groups = new.groups().await;
    assert_eq!(groups["earlierMailboxes"][0], old.mailbox.to_hex());
    let edit = |position| json!({ "type": "edit", "position": position, "text": "answer" });
    new.ask(edit(own)).await;
    assert_eq!(new.declined(&[edit(theirs)]).await, ["notOwn"]);
    let rows = app.messages(&group).await;
    assert_eq!(rows[0].content.plain_text(), Some("answer"));
    app.json("unpair_phone", json!({ "phone": before.id }))
        .await;
    assert_eq!(app.phone_names().await, ["Moto 2"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn pairing_again_that_fails_leaves_the_record_with_its_link() {
    let (_data, app, group) = alone().await;
    let old = Page::pair(&app, &group).await;
    let id = app.phone_named("Moto").await.id;
    let again = json!({ "insteadOf": id });
    app.json("start_phone_pairing", again).await;
    let new = TestPhone::scan(&app.phone_code().await, "Moto").await;
    settle().await;
    assert_eq!(app.phone_pairing().step, PhonePairingStep::Compare);
    app.controller.confirm_phone().await.unwrap();
    let late = app.controller.call("continue_phone", json!({})).await;
    assert_eq!(late.unwrap_err().code, ErrorCode::PhonePairingOver);
    new.links.cancel_pairing(&new.link).await.unwrap();
    settle().await;
    assert_eq!(app.phone_pairing_end(), PhonePairingClosed::PhoneGaveUp);
    old.write("still here").await;
    assert_eq!(app.phones().await.phones.len(), 1);
    assert_eq!(app.phone_named("Moto").await.id, id);
}

#[tokio::test(flavor = "multi_thread")]
async fn unpairing_also_ends_the_link_that_is_about_to_take_over() {
    let (_data, app, _) = alone().await;
    let _old = app.pair_phone("Moto").await;
    let id = app.phone_named("Moto").await.id;
    let new = TestPhone::scan(&app.phone_code().await, "Moto").await;
    settle().await;
    assert_eq!(app.phone_pairing().step, PhonePairingStep::Compare);
    app.json("start_phone_pairing", json!({ "insteadOf": id }))
        .await;
    app.controller.confirm_phone().await.unwrap();
    app.json("unpair_phone", json!({ "phone": id })).await;
    settle().await;
    assert!(matches!(new.state(), LinkState::Ended(_)));
    let shown = app.window.view().phones;
    assert!(shown.pairing.is_none() && shown.phones.is_empty());
}

#[tokio::test(flavor = "multi_thread")]
async fn phone_keeps_its_groups_through_the_same_server_but_not_through_another() {
    let (_data, app, group) = alone().await;
    let mut servers = Vec::new();
    for _ in 0..2 {
        servers.push(phone_server().await);
    }
    let start = async |server: &TestRelay, instead_of| {
        let url = server.url();
        let request = PairingRequest {
            route: PhoneRoute::Server { url: url.to_text() },
            servers: std::iter::once((url, BTreeSet::new())).collect(),
            instead_of,
        };
        let phones = &app.controller.client.phones;
        phones.start_pairing(request).await.unwrap();
        app.phones().await.pairing.unwrap().sharing.groups
    };
    assert_eq!(start(&servers[0], None).await, [""; 0]);
    let _phone = app.pair_phone("Moto").await;
    app.share_only(&[&group]).await;
    let id = Some(app.phone_named("Moto").await.id);
    assert_eq!(start(&servers[0], id.clone()).await, [group]);
    assert_eq!(start(&servers[1], id).await, [""; 0]);
}

#[tokio::test(flavor = "multi_thread")]
async fn permission_by_name_does_not_pass_to_another_members_new_phone() {
    let pair = Pair::new().await;
    let (owner, other, group) = (&pair.laptop, &pair.phone, &pair.phone_group);
    // No phone has this name, so it is stored as release 0.3 left it after a removal.
    other.copy_from(group, "iPhone").await;
    let _guest = owner.pair_phone("iPhone").await;
    let asks = async || other.group_json(group).await["clipboardAsksAgain"] == true;
    assert!(asks().await);
    assert_eq!(other.copied_phones(group).await, [""; 0]);
    other
        .json("dismiss_clipboard_question", json!({ "group": group }))
        .await;
    assert!(!asks().await);
}

#[tokio::test(flavor = "multi_thread")]
async fn clipboard_permission_follows_another_members_phone_and_not_its_name() {
    let pair = Pair::new().await;
    let (owner, other, group) = (&pair.laptop, &pair.phone, &pair.phone_group);
    let _chosen = owner.pair_phone("iPhone").await;
    let listed = || other.window.group(group).members.remove(0).phones;
    assert_eq!(listed(), ["iPhone"]);
    other.copy_from(group, "iPhone").await;
    owner.rename("iPhone", "Anna").await.unwrap();
    let _guest = owner.pair_phone("iPhone").await;
    let _again = owner.pair_again("Anna").await;
    assert_eq!(listed(), ["iPhone", "Anna"]);
    assert_eq!(other.copied_phones(group).await, ["Anna"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn released_phones_with_one_name_go_on_and_their_clipboard_is_asked_again() {
    let (data, app, group) = alone().await;
    let mut pages = Vec::new();
    for _ in 0..3 {
        pages.push(Page::pair(&app, &group).await);
    }
    app.store_as_released(&group, &["iPhone", "Pixel", "iPhone"])
        .await;
    let app = app.restart(data.path(), "default").await;
    assert_eq!(app.phone_names().await, ["iPhone", "Pixel", "iPhone 2"]);
    assert_eq!(app.copied_phones(&group).await, ["Pixel"]);
    assert_eq!(app.group_json(&group).await["clipboardAsksAgain"], true);
    let named = pages.iter().zip(["iPhone", "Pixel", "iPhone 2"]);
    for (page, name) in named.clone() {
        page.phone.links.hurry();
        page.ask(json!({ "type": "text", "text": name })).await;
    }
    pass(ACK_DELAY).await;
    for (page, name) in named {
        let groups = page.groups().await;
        assert_eq!(groups["groups"][0]["last"], 3);
        assert_eq!(groups["phone"], name);
        assert_eq!(groups["namedUntil"].is_u64(), name == "Pixel");
    }
    let rows = app.messages(&group).await;
    assert_eq!(rows.len(), 3);
    for row in rows {
        assert_eq!(row.via.as_deref(), row.content.plain_text());
    }
    app.copy_from(&group, "iPhone 2").await;
    assert!(app.group_json(&group).await["clipboardAsksAgain"].is_null());
    assert_eq!(app.copied_phones(&group).await, ["Pixel", "iPhone 2"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn page_is_offered_only_at_an_address_that_this_computer_has() {
    let data = tempfile::tempdir().unwrap();
    let network = Arc::new(Mutex::new(vec!["127.0.0.1".to_owned()]));
    let keychain = Arc::new(MemoryStore::new());
    let app = App::start_in_network(data.path(), "default", &keychain, &network).await;
    app.start_group().await;
    let _phone = app.pair_phone("Moto").await;
    let shown = app.phones().await;
    let urls = async || {
        let pages = app.controller.phone_pages().await.unwrap().into_iter();
        Vec::from_iter(pages.map(|page| (page.url, page.phones)))
    };
    let at = |host| {
        let url = format!("http://{host}:{}/p", shown.port);
        [(url, vec![shown.phones[0].id.clone()])]
    };
    assert_eq!(urls().await, at("127.0.0.1"));
    network.lock().unwrap()[0] = "127.0.0.2".to_owned();
    app.controller.client.refresh_addresses().await;
    assert_eq!(urls().await, []);
    let _again = app.pair_again("Moto").await;
    assert_eq!(urls().await, at("127.0.0.2"));
}
