//! Tests with simulated phones, which use a link over the web port as a browser would.

mod addressing;
mod conversation;
mod files;
mod front_end;
mod keys;
mod notifications;
mod records;
mod test_phone;

use std::collections::BTreeMap;

use sealpost_engine::keys::KeyItemName;
use sealpost_engine::link::{
    LinkContent, LinkEnd, LinkName, LinkState, LinkTrouble, Links, LinksOptions,
};
use sealpost_engine::profile::ProfileId;
use sealpost_protocol::limit::LINK_ENVELOPE_BYTES_MIN;
use sealpost_protocol::link::feed::{FromDesktop, FromPhone, Message};
use sealpost_protocol::link::key::{Direction, LinkToken, MailboxId};
use sealpost_protocol::link::payload::PayloadId;
use sealpost_relay::mailbox::Refusal;

pub(super) use self::test_phone::TestPhone;
use super::*;
use crate::view::{
    NotePassedOver, OfPhone, PhoneDoor, PhonePairingClosed, PhonePairingStep, PhonePairingView,
    PhoneSharingView, PhoneState, PhonesView, RenamePhone, SetPhoneSharing, SetPhonesOn,
    SetRelayRunning, StartPhonePairing,
};

impl App {
    pub(super) async fn phones(&self) -> PhonesView {
        self.controller.view().await.phones
    }

    pub(super) async fn until_phones(
        &self,
        what: &str,
        is_so: impl Fn(&PhonesView) -> bool,
    ) -> PhonesView {
        self.window
            .until(what, |view| is_so(&view.phones))
            .await
            .phones
    }

    /// Shows a code and says what it says.
    pub(super) async fn phone_code(&self) -> String {
        let args = StartPhonePairing::default();
        self.controller
            .start_phone_pairing(args)
            .await
            .expect("a code can be shown");
        let has_code = |phones: &PhonesView| {
            phones
                .pairing
                .as_ref()
                .is_some_and(|one| one.link.is_some())
        };
        let shown = self.until_phones("a code", has_code).await;
        shown.pairing.and_then(|one| one.link).expect("it is shown")
    }

    /// Pairs a phone as a person does.
    pub(super) async fn pair_phone(&self, name: &str) -> TestPhone {
        let phone = TestPhone::scan(&self.phone_code().await, name).await;
        let shown = self.compare(&phone).await;
        assert_eq!(shown.name.as_deref(), Some(name));
        let is_over = closed_as(PhonePairingClosed::Paired);
        self.until_phones("it is paired", is_over).await;
        phone
    }

    /// Says on both screens that the digits are the same.
    async fn compare(&self, phone: &TestPhone) -> PhonePairingView {
        let compares = |phones: &PhonesView| step(phones) == Some(PhonePairingStep::Compare);
        let shown = self
            .until_phones("the digits", compares)
            .await
            .pairing
            .unwrap();
        assert_eq!(shown.digits, Some(phone.digits().await));
        assert!(
            shown.link.is_none() && shown.qr_svg.is_none(),
            "nobody else may use it"
        );
        phone.links.confirm_digits(&phone.link).await.unwrap();
        self.controller.confirm_phone().await.unwrap();
        phone
            .until("it is paired", |state| *state == LinkState::Active)
            .await;
        shown
    }
}

fn step(phones: &PhonesView) -> Option<PhonePairingStep> {
    phones.pairing.as_ref().map(|pairing| pairing.step)
}

fn closed_as(end: PhonePairingClosed) -> impl Fn(&PhonesView) -> bool {
    move |phones| phones.pairing.is_none() && phones.pairing_closed == Some(end)
}

fn texts(messages: &[Message]) -> Vec<&str> {
    messages
        .iter()
        .filter_map(|one| one.text.as_deref())
        .collect()
}

async fn relay_is(app: &App, on: bool) {
    app.controller
        .set_relay_running(SetRelayRunning { on })
        .await
        .unwrap();
}

#[tokio::test(flavor = "multi_thread")]
async fn a_phone_is_paired_by_its_code_and_talks_in_its_group() {
    let pair = Pair::new().await;
    let (app, group) = (&pair.laptop, &pair.laptop_group);
    assert_eq!(
        app.phones().await.door,
        PhoneDoor::Off,
        "off until it is wanted"
    );
    let phone = app.pair_phone("Moto").await;
    let shown = app.phones().await;
    assert_eq!((shown.door, shown.phones.len()), (PhoneDoor::Open, 1));
    assert_eq!(shown.phones[0].state, PhoneState::Linked);
    assert_eq!(shown.phones[0].sharing.groups, std::slice::from_ref(group));
    phone
        .until_groups("its group", |groups| groups == [group.clone()])
        .await;

    // From the phone to everybody, named after the phone.
    let id = phone.write(group, "from the sofa").await;
    let rows = pair
        .phone
        .until_messages(&pair.phone_group, "it", |rows| rows.len() == 1)
        .await;
    assert_eq!(
        (rows[0].content.plain_text(), rows[0].via.as_deref()),
        (Some("from the sofa"), Some("Moto"))
    );
    let on_relay = |messages: &[Message]| {
        messages.iter().any(|one| {
            one.own
                && one
                    .delivery
                    .as_ref()
                    .is_some_and(|delivery| delivery.on_relay == 1)
        })
    };
    let tail = phone
        .until_tail(group, "that it is on the relay", on_relay)
        .await;
    assert_eq!(tail[0].id, id.to_text(), "the phone knows it again");

    // From somebody else to the phone; reading it there is reading it here.
    pair.phone.send(&pair.phone_group, "hello Moto").await;
    let tail = phone
        .until_tail(group, "the answer", |messages| messages.len() == 2)
        .await;
    assert_eq!(texts(&tail), ["from the sofa", "hello Moto"]);
    app.window
        .until("it is new here", |view| {
            group_is(view, group, |one| one.unread == 1)
        })
        .await;
    let (read, position) = (group.clone(), tail[1].position);
    phone
        .say(&FromPhone::Read {
            group: read,
            position,
        })
        .await;
    app.window
        .until("it was read there", |view| {
            group_is(view, group, |one| one.unread == 0)
        })
        .await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_phone_gets_the_newest_and_asks_for_what_is_older() {
    let pair = Pair::new().await;
    let (app, group) = (&pair.laptop, &pair.laptop_group);
    app.send(group, "from the desk").await;
    let phone = app.pair_phone("Moto").await;
    for number in 0..25 {
        app.send(group, &format!("number {number}")).await;
    }
    let tail = phone
        .until_tail(group, "the newest", |messages| {
            texts(messages).last() == Some(&"number 24")
        })
        .await;
    assert!(tail.len() <= 20);
    let before = tail[0].position;
    let asked = phone
        .say(&FromPhone::History {
            group: group.clone(),
            before,
        })
        .await;
    let page = phone.until_told("a page", |told| match told.get("answer") {
        Some(FromDesktop::Page {
            request,
            messages,
            more,
            ..
        }) if *request == asked.to_text() => Some((messages.clone(), *more)),
        _ => None,
    });
    let (page, more) = page.await;
    assert_eq!((texts(&page)[0], more), ("from the desk", false));
    assert_eq!(page.len() + tail.len(), 26, "no gap and nothing twice");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_support_bundle_counts_the_phones_and_names_none() {
    let data = tempfile::tempdir().unwrap();
    let app = App::fresh(data.path(), "default").await;
    let group = app.start_group().await;
    let _phone = app.pair_phone("Moto").await;
    let shown = app.phones().await;
    let bundle = app.controller.support_bundle().await.unwrap().text;
    assert!(bundle.contains("phone 1: Linked, "), "{bundle}");
    for personal in ["Moto", &shown.phones[0].id, "127.0.0.1", &group] {
        assert!(!bundle.contains(personal), "{personal} is in the bundle");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_phone_sees_what_is_chosen_and_no_more() {
    let pair = Pair::new().await;
    let (app, group) = (&pair.laptop, &pair.laptop_group);
    app.send(group, "not for the phone").await;
    let code = app.phone_code().await;
    let nothing = PhoneSharingView {
        groups: Vec::new(),
        later: false,
    };
    let choose = |phone: Option<String>, sharing: &PhoneSharingView| {
        let sharing = sharing.clone();
        app.controller
            .set_phone_sharing(SetPhoneSharing { phone, sharing })
    };
    choose(None, &nothing).await.unwrap();
    let phone = TestPhone::scan(&code, "Moto").await;
    app.compare(&phone).await;
    phone
        .until_groups("an empty list", |groups| groups.is_empty())
        .await;
    let refused = |id: PayloadId| {
        let phone = &phone;
        async move {
            phone
                .until_told("a refusal", |told| match told.get("answer") {
                    Some(FromDesktop::Refused { message, code }) if *message == id.to_text() => {
                        Some(code.clone())
                    }
                    _ => None,
                })
                .await
        }
    };
    let id = phone.write(group, "let me in").await;
    assert_eq!(refused(id).await, "notShared");
    let id = phone.write("000009-nowhere", "anybody?").await;
    assert_eq!(refused(id).await, "groupGone");
    assert_eq!(app.messages(group).await.len(), 1);
    assert!(
        !phone
            .told
            .lock()
            .unwrap()
            .contains_key(&format!("tail:{group}"))
    );

    let shown = app.phones().await.phones[0].id.clone();
    let all = PhoneSharingView {
        groups: vec![group.clone()],
        later: false,
    };
    choose(Some(shown.clone()), &all).await.unwrap();
    phone
        .until_tail(group, "the group", |messages| {
            texts(messages) == ["not for the phone"]
        })
        .await;
    let id = phone.write(group, " ").await;
    assert_eq!(refused(id).await, "empty");
    choose(Some(shown), &nothing).await.unwrap();
    phone
        .until_tail(group, "that it is gone", |messages| messages.is_empty())
        .await;
    phone
        .until_groups("an empty list", |groups| groups.is_empty())
        .await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_phone_is_renamed_unpaired_here_and_unpaired_there() {
    let pair = Pair::new().await;
    let (app, group) = (&pair.laptop, &pair.laptop_group);
    let phone = app.pair_phone("Moto").await;
    let id = app.phones().await.phones[0].id.clone();
    let args = RenamePhone {
        phone: id.clone(),
        name: "Red phone".to_owned(),
    };
    app.controller.rename_phone(args).await.unwrap();
    phone.write(group, "hello").await;
    let rows = app
        .until_messages(group, "it", |rows| rows.len() == 1)
        .await;
    assert_eq!(rows[0].via.as_deref(), Some("Red phone"));
    app.controller
        .unpair_phone(OfPhone { phone: id.clone() })
        .await
        .unwrap();
    phone
        .until("that it is unpaired", |state| {
            *state == LinkState::Ended(LinkEnd::ByPeer)
        })
        .await;
    assert!(app.phones().await.phones.is_empty());
    let again = app.controller.unpair_phone(OfPhone { phone: id }).await;
    assert_eq!(again.unwrap_err().code, ErrorCode::PhoneUnknown);
    assert_eq!(app.messages(group).await.len(), 1, "what it wrote stays");

    let phone = app.pair_phone("Nokia").await;
    phone.links.unpair(&phone.link).await.unwrap();
    let is_gone = |phones: &PhonesView| {
        phones
            .phones
            .iter()
            .any(|one| one.state == PhoneState::UnpairedThere)
    };
    let shown = app.until_phones("it was unpaired there", is_gone).await;
    let args = OfPhone {
        phone: shown.phones[0].id.clone(),
    };
    app.controller.unpair_phone(args).await.unwrap();
    assert!(app.phones().await.phones.is_empty());
}

#[tokio::test(flavor = "multi_thread")]
async fn whose_digits_differ_is_turned_away() {
    let pair = Pair::new().await;
    let app = &pair.laptop;
    let on = SetPhonesOn { on: true };
    app.controller.set_phones_on(on).await.unwrap();
    let too_early = app.controller.confirm_phone().await;
    assert_eq!(too_early, Err(ErrorCode::PhonePairingOver.into()));
    let phone = TestPhone::scan(&app.phone_code().await, "Moto").await;
    app.until_phones("the digits", |phones| {
        step(phones) == Some(PhonePairingStep::Compare)
    })
    .await;
    app.controller.decline_phone().await.unwrap();
    app.until_phones("turned away", closed_as(PhonePairingClosed::Declined))
        .await;
    phone
        .until("turned away", |state| matches!(state, LinkState::Ended(_)))
        .await;
    assert!(app.phones().await.phones.is_empty());
    // A code that is taken back is of no use to anybody.
    let code = app.phone_code().await;
    app.controller.cancel_phone_pairing().await.unwrap();
    app.until_phones("closed", closed_as(PhonePairingClosed::Cancelled))
        .await;
    let late = TestPhone::scan(&code, "Late").await;
    late.until("too late", |state| matches!(state, LinkState::Ended(_)))
        .await;
}

#[tokio::test(flavor = "multi_thread")]
async fn what_can_not_be_read_of_a_phone_is_told_until_it_was_seen() {
    let pair = Pair::new().await;
    let (app, group) = (&pair.laptop, &pair.laptop_group);
    let phone = app.pair_phone("Moto").await;
    let id = app.phones().await.phones[0].id.clone();
    let links = app.controller.client.links.open().await.unwrap();
    let address = links.known_mailboxes().remove(0);
    let (mailbox, token) = (&address.mailbox, &address.token);
    let relay = app.controller.client.relay.running().unwrap();
    let mailboxes = relay.mailboxes();
    let head = mailboxes.head(mailbox, token, Direction::BToA).unwrap();
    // Far enough above for what the phone may be writing just now.
    let first = head.last.unwrap_or(0) + 100;
    for slot in first..first + 16 {
        let damaged = vec![7; LINK_ENVELOPE_BYTES_MIN];
        let put = mailboxes.put(mailbox, token, Direction::BToA, slot, damaged.into());
        put.await.unwrap();
    }
    let passed_over =
        |count| move |phones: &PhonesView| phones.phones.iter().any(|one| one.passed_over == count);
    let seen = app.until_phones("what was passed over", passed_over(16));
    assert!(seen.await.phones[0].passed_over_at_ms.is_some());
    phone.write(group, "all the same").await;
    app.until_messages(group, "it", |rows| rows.len() == 1)
        .await;
    let note = |phone, count| {
        app.controller
            .note_passed_over(NotePassedOver { phone, count })
    };
    note(id.clone(), 16).await.unwrap();
    // No caller of the API can take what the phone writes.
    let inbox = app.controller.link_inbox(OnLink { link: id.clone() }).await;
    assert_eq!(inbox.err().unwrap().reason, "phone");
    app.until_phones("that it was seen", passed_over(0)).await;
    let nobody = note("nobody".to_owned(), 1).await;
    assert_eq!(nobody.unwrap_err().code, ErrorCode::PhoneUnknown);
}

#[tokio::test(flavor = "multi_thread")]
async fn without_the_relay_no_phone_comes_in_and_afterwards_all_goes_on() {
    let pair = Pair::new().await;
    let (app, group) = (&pair.laptop, &pair.laptop_group);
    let phone = app.pair_phone("Moto").await;
    let port = app.phones().await.port;
    app.phone_code().await;
    relay_is(app, false).await;
    app.until_phones(
        "the code is gone",
        closed_as(PhonePairingClosed::DoorClosed),
    )
    .await;
    assert_eq!(app.phones().await.door, PhoneDoor::RelayOff);
    let args = StartPhonePairing::default();
    let refused = app.controller.start_phone_pairing(args).await;
    assert_eq!(refused, Err(ErrorCode::PhonesNeedRelay.into()));
    phone.write(group, "while you were away").await;
    relay_is(app, true).await;
    let shown = app
        .until_phones("the door", |phones| phones.door == PhoneDoor::Open)
        .await;
    assert_eq!(shown.port, port, "the port stays");
    phone.links.hurry();
    app.until_messages(group, "it", |rows| rows.len() == 1)
        .await;
    // Off is off: nothing listens there.
    app.controller
        .set_phones_on(SetPhonesOn { on: false })
        .await
        .unwrap();
    assert!(
        tokio::net::TcpStream::connect(("127.0.0.1", port))
            .await
            .is_err()
    );
    app.controller
        .set_phones_on(SetPhonesOn { on: true })
        .await
        .unwrap();
    assert!(
        tokio::net::TcpStream::connect(("127.0.0.1", port))
            .await
            .is_ok()
    );
}

/// A relay whose files come from an older copy has mailboxes of phones that were unpaired since.
/// They go before a phone can come in; those of the links stay with what is in them.
#[tokio::test(flavor = "multi_thread")]
async fn a_mailbox_that_no_link_has_is_gone_when_the_door_opens() {
    let pair = Pair::new().await;
    let (app, group) = (&pair.laptop, &pair.laptop_group);
    let phone = app.pair_phone("Moto").await;
    let relay = || app.controller.client.relay.running().unwrap();
    let unpaired = MailboxId::from_bytes([7; 16]);
    let token = LinkToken::parse(&"A".repeat(43)).unwrap();
    let made = relay().mailboxes().claim(&unpaired, &token).await.unwrap();
    assert!(made.is_new);
    relay_is(app, false).await;
    relay_is(app, true).await;
    let is_open = |phones: &PhonesView| phones.door == PhoneDoor::Open;
    app.until_phones("the door is open", is_open).await;
    let mailboxes = relay().mailboxes();
    let head = mailboxes.head(&unpaired, &token, Direction::BToA);
    assert_eq!(head, Err(Refusal::NoMailbox));
    phone.write(group, "still here").await;
    pair.phone
        .until_messages(&pair.phone_group, "it", |rows| rows.len() == 1)
        .await;
}

#[tokio::test(flavor = "multi_thread")]
async fn phones_are_known_after_a_restart_and_after_the_keys_have_moved() {
    let data = tempfile::tempdir().unwrap();
    let app = App::fresh(data.path(), "default").await;
    let group = app.start_group().await;
    let phone = app.pair_phone("Moto").await;
    let app = app.restart(data.path(), "default").await;
    let shown = app
        .until_phones("the door", |phones| phones.door == PhoneDoor::Open)
        .await;
    assert_eq!(shown.phones[0].name, "Moto");
    assert_eq!(shown.phones[0].sharing.groups, std::slice::from_ref(&group));
    let change = ChangePassphrase {
        current: String::new(),
        passphrase: "correct horse battery".to_owned(),
    };
    app.controller.change_passphrase(change).await.unwrap();
    assert_eq!(app.phones().await.phones.len(), 1, "its key has moved too");
    phone.write(&group, "still there?").await;
    app.until_messages(&group, "it", |rows| rows.len() == 1)
        .await;
    // What the phone may no longer do it is told in an answer.
    let deleted = app.controller.delete_group_history(in_group(&group)).await;
    deleted.unwrap();
    let id = phone.write(&group, "and now?").await;
    let answer = phone.until_told("a refusal", |told| match told.get("answer") {
        Some(FromDesktop::Refused { message, code }) if *message == id.to_text() => {
            Some(code.clone())
        }
        _ => None,
    });
    assert_eq!(answer.await, "groupGone");
}

#[tokio::test(flavor = "multi_thread")]
async fn phones_whose_data_is_lost_can_be_paired_again_and_data_that_came_back_is_kept() {
    for is_key_lost in [true, false] {
        let data = tempfile::tempdir().unwrap();
        let mut app = App::fresh(data.path(), "default").await;
        let group = app.start_group().await;
        let old = app.pair_phone("Moto").await;
        let (profile, keychain) = app.controller.context.opened().unwrap();
        let name = KeyItemName::links(&profile.id());
        let file = profile.directory().join("links.db");
        drop(profile);
        let key = keychain.load(&name).unwrap().unwrap();
        for comes_back in [true, false] {
            app.controller.quit().await;
            let whole = std::fs::read(&file).unwrap();
            if is_key_lost {
                keychain.remove(&name).unwrap();
            } else {
                std::fs::write(&file, vec![7; whole.len()]).unwrap();
            }
            app = app.restart(data.path(), "default").await;
            let failure = app.phones().await.failure.unwrap();
            assert_eq!(failure.code, ErrorCode::PhonesLost);
            if comes_back {
                keychain.save(&name, &key).unwrap();
                std::fs::write(&file, whole).unwrap();
            }
            let before = std::fs::read(&file).unwrap();
            app.controller.start_phones_anew().await.unwrap();
            let shown = app.phones().await;
            assert_eq!((shown.failure, shown.door), (None, PhoneDoor::Open));
            assert_eq!(shown.phones.len(), usize::from(comes_back));
            let kept = std::fs::read(file.with_extension("db.damaged-1")).ok();
            assert!(kept == (!comes_back).then_some(before));
        }
        let is_lost = |state: &LinkState| *state == LinkState::Lost;
        old.until("that its mailbox is gone", is_lost).await;
        let new = app.pair_phone("Moto").await;
        new.write(&group, "again").await;
        app.until_messages(&group, "it", |rows| rows.len() == 1)
            .await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn what_was_to_be_shown_to_a_phone_that_never_came_is_forgotten_at_a_start() {
    let data = tempfile::tempdir().unwrap();
    let app = App::fresh(data.path(), "default").await;
    app.start_group().await;
    let phone = app.pair_phone("Moto").await;
    let paired = app.phones().await.phones[0].id.clone();
    let profile = app.controller.context.profile().unwrap();
    let mut settings = PHONES.get(&profile);
    settings
        .phones
        .insert("never".to_owned(), settings.phones[&paired].clone());
    PHONES.set(&profile, &settings).unwrap();
    drop(profile);
    let app = app.restart(data.path(), "default").await;
    app.until_phones("the phone", |phones| phones.phones.len() == 1)
        .await;
    let profile = app.controller.context.profile().unwrap();
    let known: Vec<String> = PHONES.get(&profile).phones.into_keys().collect();
    assert_eq!(known, [paired]);
    drop(phone);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_port_that_is_taken_and_an_address_that_is_gone_have_a_way_out() {
    let data = tempfile::tempdir().unwrap();
    let network = Arc::new(Mutex::new(vec!["127.0.0.1".to_owned()]));
    let keychain = Arc::new(MemoryStore::new());
    let app = App::start_in_network(data.path(), "default", &keychain, &network).await;
    app.start_group().await;
    let _phone = app.pair_phone("Moto").await;
    let port = app.phones().await.port;
    relay_is(&app, false).await;
    let taken = TcpListener::bind(("0.0.0.0", port)).unwrap();
    relay_is(&app, true).await;
    let shown = app
        .until_phones("a failure", |phones| phones.door == PhoneDoor::Failed)
        .await;
    assert_eq!(
        shown.failure.map(|error| error.code),
        Some(ErrorCode::PhonePortInUse)
    );
    let again = app.controller.retry_phone_port().await;
    assert_eq!(
        again.map_err(|error| error.code),
        Err(ErrorCode::PhonePortInUse)
    );
    app.controller.choose_phone_port().await.unwrap();
    let shown = app.phones().await;
    assert_eq!(shown.door, PhoneDoor::Open);
    assert_ne!(shown.port, port);
    assert_eq!(
        shown.phones[0].address_gone,
        Some(format!("127.0.0.1:{port}"))
    );
    drop(taken);

    // Another address: the code that is shown leads nowhere, and the next one names it.
    let code = app.phone_code().await;
    assert!(code.starts_with(&format!("http://127.0.0.1:{}/p#", shown.port)));
    network.lock().unwrap()[0] = "127.0.0.2".to_owned();
    app.controller.client.refresh_addresses().await;
    app.until_phones("the address", closed_as(PhonePairingClosed::AddressChanged))
        .await;
    let code = app.phone_code().await;
    assert!(code.starts_with(&format!("http://127.0.0.2:{}/p#", shown.port)));
    app.controller.cancel_phone_pairing().await.unwrap();
    // Without a network there is no code.
    network.lock().unwrap().clear();
    let args = StartPhonePairing::default();
    let refused = app.controller.start_phone_pairing(args).await;
    assert_eq!(refused, Err(ErrorCode::PhonesNeedNetwork.into()));
}
