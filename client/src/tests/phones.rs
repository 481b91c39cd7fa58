//! Tests with simulated phones, which use a link over the web port as a browser would.

mod addressing;
mod conversation;
mod files;
mod front_end;
mod keys;
mod notifications;
mod records;
mod test_phone;

use sealpost_engine::keys::KeyItemName;
use sealpost_engine::link::{
    ACK_DELAY_MS, LinkContent, LinkEnd, LinkName, LinkState, Links, LinksOptions,
};
use sealpost_engine::profile::ProfileId;
use sealpost_protocol::limit::LINK_ENVELOPE_BYTES_MIN;
use sealpost_protocol::link::feed::{FromDesktop, FromPhone, Message, tail_key};
use sealpost_protocol::link::key::{Direction, LinkToken, MailboxId};
use sealpost_protocol::link::payload::PayloadId;
use sealpost_relay::mailbox::Refusal;
use sealpost_testkit::TestRelay;

pub(super) use self::test_phone::TestPhone;
use super::*;
use crate::view::{
    NotePassedOver, OfPhone, PhoneDoor, PhonePairingClosed, PhonePairingStep, PhonePairingView,
    PhoneSharingView, PhoneState, PhonesView, RenamePhone, SetPhoneSharing, SetPhonesOn,
    SetRelayRunning, StartPhonePairing,
};

/// How long a phone waits before it acknowledges what it has received.
pub(super) const ACK_DELAY: Duration = Duration::from_millis(ACK_DELAY_MS);

/// The interval between vacuums of `links.db`, and the longest sleep of the feed that runs them.
const ERASURE_DELAY: Duration = Duration::from_secs(10 + 10);

impl App {
    pub(super) async fn phones(&self) -> PhonesView {
        self.controller.view().await.phones
    }

    /// The pairing that the window shows.
    fn phone_pairing(&self) -> PhonePairingView {
        let pairing = self.window.view().phones.pairing;
        pairing.expect("a pairing is shown")
    }

    /// Why the window shows no pairing any more.
    fn phone_pairing_end(&self) -> PhonePairingClosed {
        let phones = self.window.view().phones;
        assert!(phones.pairing.is_none(), "the pairing goes on");
        phones.pairing_closed.expect("a pairing has ended")
    }

    /// Starts a pairing, and returns the code that the window shows.
    pub(super) async fn phone_code(&self) -> String {
        let args = StartPhonePairing::default();
        self.controller
            .start_phone_pairing(args)
            .await
            .expect("a code can be shown");
        settle().await;
        self.phone_pairing().link.expect("it is shown")
    }

    /// Pairs a phone as a person does.
    pub(super) async fn pair_phone(&self, name: &str) -> TestPhone {
        let phone = TestPhone::scan(&self.phone_code().await, name).await;
        let shown = self.compare(&phone).await;
        assert_eq!(shown.name.as_deref(), Some(name));
        phone
    }

    /// Says on both screens that the digits are the same. Returns the view with the digits.
    async fn compare(&self, phone: &TestPhone) -> PhonePairingView {
        settle().await;
        let shown = self.phone_pairing();
        assert_eq!(shown.step, PhonePairingStep::Compare);
        assert_eq!(shown.digits, Some(phone.digits()));
        assert!(
            shown.link.is_none() && shown.qr_svg.is_none(),
            "nobody else may use it"
        );
        phone.links.confirm_digits(&phone.link).await.unwrap();
        self.controller.confirm_phone().await.unwrap();
        settle().await;
        assert_eq!(phone.state(), LinkState::Active);
        assert_eq!(self.phone_pairing_end(), PhonePairingClosed::Paired);
        shown
    }
}

/// Starts an app with a group that has no other member.
async fn alone() -> (tempfile::TempDir, App, String) {
    let data = tempfile::tempdir().unwrap();
    let app = App::fresh(data.path(), "default").await;
    let group = app.start_group().await;
    (data, app, group)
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

async fn phone_server() -> TestRelay {
    let server = TestRelay::builder();
    let server = server.web(|web| web.limits = sealpost_testkit::without_rates(web.limits));
    server.start().await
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
    assert_eq!(phone.groups().await, [group.as_str()]);

    // From the phone to everybody, named after the phone.
    let id = phone.write(group, "from the sofa").await;
    pass(ACK_DELAY).await;
    let rows = pair.phone.messages(&pair.phone_group).await;
    assert_eq!(rows.len(), 1);
    assert_eq!(
        (rows[0].content.plain_text(), rows[0].via.as_deref()),
        (Some("from the sofa"), Some("Moto"))
    );
    let own = phone.tail(group).await.remove(0);
    assert_eq!(own.id, id.to_text(), "the phone knows it again");
    assert_eq!((own.own, own.delivery.unwrap().on_relay), (true, 1));

    // From somebody else to the phone; reading it there is reading it here.
    pair.phone.send(&pair.phone_group, "hello Moto").await;
    settle().await;
    let tail = phone.tail(group).await;
    assert_eq!(texts(&tail), ["from the sofa", "hello Moto"]);
    assert_eq!(app.window.group(group).unread, 1);
    let read = FromPhone::Read {
        group: group.clone(),
        position: tail[1].position,
    };
    phone.say(&read).await;
    settle().await;
    assert_eq!(app.window.group(group).unread, 0);
}

#[tokio::test(flavor = "multi_thread")]
async fn phones_stay_switched_on_if_the_pairing_is_closed_just_as_it_succeeds() {
    let (_data, app, _) = alone().await;
    let phone = TestPhone::scan(&app.phone_code().await, "Moto").await;
    settle().await;
    phone.links.confirm_digits(&phone.link).await.unwrap();
    app.controller.confirm_phone().await.unwrap();
    let is_paired = async || app.phones().await.pairing.is_none();
    sealpost_testkit::wait::until_async("the phone is paired", is_paired).await;
    app.controller.cancel_phone_pairing().await.unwrap();
    let shown = app.phones().await;
    assert_eq!((shown.door, shown.phones.len()), (PhoneDoor::Open, 1));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_phone_gets_the_newest_and_asks_for_what_is_older() {
    let (_data, app, group) = alone().await;
    app.send(&group, "from the desk").await;
    let phone = app.pair_phone("Moto").await;
    for number in 0..25 {
        app.send(&group, &format!("number {number}")).await;
    }
    pass(ACK_DELAY).await;
    let tail = phone.tail(&group).await;
    assert_eq!(texts(&tail).last(), Some(&"number 24"));
    assert!(tail.len() <= 20);
    let before = tail[0].position;
    let asked = phone.say(&FromPhone::History { group, before }).await;
    settle().await;
    let Ok(FromDesktop::Page {
        request,
        messages: page,
        more,
        ..
    }) = serde_json::from_value(phone.take_answer("page").await)
    else {
        panic!("the page is malformed");
    };
    assert_eq!(request, asked.to_text());
    assert_eq!((texts(&page)[0], more), ("from the desk", false));
    assert_eq!(page.len() + tail.len(), 26, "no gap and nothing twice");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_support_bundle_counts_the_phones_and_names_none() {
    let (_data, app, group) = alone().await;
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
    let (_data, app, group) = alone().await;
    app.send(&group, "not for the phone").await;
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
    assert!(phone.groups().await.is_empty());
    let refusal = async |group: &str, text: &str| {
        let id = phone.write(group, text).await;
        settle().await;
        phone.take_refusal(id).await
    };
    assert_eq!(refusal(&group, "let me in").await, "notShared");
    assert_eq!(refusal("000009-nowhere", "anybody?").await, "groupGone");
    assert_eq!(app.messages(&group).await.len(), 1);
    assert!(phone.latest(&tail_key(&group)).await.is_null());

    let shown = app.phones().await.phones[0].id.clone();
    let all = PhoneSharingView {
        groups: vec![group.clone()],
        later: false,
    };
    choose(Some(shown.clone()), &all).await.unwrap();
    assert_eq!(refusal(&group, " ").await, "empty");
    assert_eq!(texts(&phone.tail(&group).await), ["not for the phone"]);
    choose(Some(shown), &nothing).await.unwrap();
    settle().await;
    assert!(phone.tail(&group).await.is_empty());
    assert!(phone.groups().await.is_empty());
}

#[tokio::test(flavor = "multi_thread")]
async fn a_phone_is_renamed_unpaired_here_and_unpaired_there() {
    let (_data, app, group) = alone().await;
    let phone = app.pair_phone("Moto").await;
    let id = app.phones().await.phones[0].id.clone();
    let args = RenamePhone {
        phone: id.clone(),
        name: "Red phone".to_owned(),
    };
    app.controller.rename_phone(args).await.unwrap();
    phone.write(&group, "hello").await;
    settle().await;
    let rows = app.messages(&group).await;
    assert_eq!(rows[0].via.as_deref(), Some("Red phone"));
    app.controller
        .unpair_phone(OfPhone { phone: id.clone() })
        .await
        .unwrap();
    settle().await;
    assert_eq!(phone.state(), LinkState::Ended(LinkEnd::ByPeer));
    assert!(app.phones().await.phones.is_empty());
    let again = app.controller.unpair_phone(OfPhone { phone: id }).await;
    assert_eq!(again.unwrap_err().code, ErrorCode::PhoneUnknown);
    assert_eq!(app.messages(&group).await.len(), 1, "what it wrote stays");

    let phone = app.pair_phone("Nokia").await;
    phone.links.unpair(&phone.link).await.unwrap();
    settle().await;
    let shown = app.window.view().phones;
    assert_eq!(shown.phones[0].state, PhoneState::UnpairedThere);
    let args = OfPhone {
        phone: shown.phones[0].id.clone(),
    };
    app.controller.unpair_phone(args).await.unwrap();
    assert!(app.phones().await.phones.is_empty());
}

#[tokio::test(flavor = "multi_thread")]
async fn whose_digits_differ_is_turned_away() {
    let (_data, app, _) = alone().await;
    let on = SetPhonesOn { on: true };
    app.controller.set_phones_on(on).await.unwrap();
    let too_early = app.controller.confirm_phone().await;
    assert_eq!(too_early, Err(ErrorCode::PhonePairingOver.into()));
    let phone = TestPhone::scan(&app.phone_code().await, "Moto").await;
    settle().await;
    assert_eq!(app.phone_pairing().step, PhonePairingStep::Compare);
    app.controller.decline_phone().await.unwrap();
    settle().await;
    assert_eq!(app.phone_pairing_end(), PhonePairingClosed::Declined);
    assert!(matches!(phone.state(), LinkState::Ended(_)));
    assert!(app.phones().await.phones.is_empty());
    // A code that is taken back is of no use to anybody.
    let code = app.phone_code().await;
    app.controller.cancel_phone_pairing().await.unwrap();
    settle().await;
    assert_eq!(app.phone_pairing_end(), PhonePairingClosed::Cancelled);
    let late = TestPhone::scan(&code, "Late").await;
    settle().await;
    assert!(matches!(late.state(), LinkState::Ended(_)));
}

#[tokio::test(flavor = "multi_thread")]
async fn what_can_not_be_read_of_a_phone_is_told_until_it_was_seen() {
    let (_data, app, group) = alone().await;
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
    settle().await;
    let shown = app.window.view().phones.phones.remove(0);
    assert_eq!(shown.passed_over, 16);
    assert!(shown.passed_over_at_ms.is_some());
    phone.write(&group, "all the same").await;
    settle().await;
    assert_eq!(app.messages(&group).await.len(), 1);
    let note = |phone, count| {
        app.controller
            .note_passed_over(NotePassedOver { phone, count })
    };
    note(id.clone(), 16).await.unwrap();
    // No caller of the API can take what the phone writes.
    let inbox = app.controller.link_inbox(OnLink { link: id.clone() }).await;
    assert_eq!(inbox.err().unwrap().reason, "phone");
    settle().await;
    assert_eq!(app.window.view().phones.phones[0].passed_over, 0);
    let nobody = note("nobody".to_owned(), 1).await;
    assert_eq!(nobody.unwrap_err().code, ErrorCode::PhoneUnknown);
}

#[tokio::test(flavor = "multi_thread")]
async fn without_the_relay_no_phone_comes_in_and_afterwards_all_goes_on() {
    let (_data, app, group) = alone().await;
    let phone = app.pair_phone("Moto").await;
    let port = app.phones().await.port;
    app.phone_code().await;
    relay_is(&app, false).await;
    settle().await;
    assert_eq!(app.phone_pairing_end(), PhonePairingClosed::DoorClosed);
    assert_eq!(app.phones().await.door, PhoneDoor::RelayOff);
    let args = StartPhonePairing::default();
    let refused = app.controller.start_phone_pairing(args).await;
    assert_eq!(refused, Err(ErrorCode::PhonesNeedRelay.into()));
    phone.write(&group, "while you were away").await;
    relay_is(&app, true).await;
    phone.links.hurry();
    settle().await;
    let shown = app.window.view().phones;
    assert_eq!(shown.door, PhoneDoor::Open);
    assert_eq!(shown.port, port, "the port stays");
    assert_eq!(app.messages(&group).await.len(), 1);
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
    let (_data, app, group) = alone().await;
    let phone = app.pair_phone("Moto").await;
    let relay = || app.controller.client.relay.running().unwrap();
    let unpaired = MailboxId::from_bytes([7; 16]);
    let token = LinkToken::parse(&"A".repeat(43)).unwrap();
    let made = relay().mailboxes().claim(&unpaired, &token).await.unwrap();
    assert!(made.is_new);
    relay_is(&app, false).await;
    relay_is(&app, true).await;
    assert_eq!(app.phones().await.door, PhoneDoor::Open);
    let mailboxes = relay().mailboxes();
    let head = mailboxes.head(&unpaired, &token, Direction::BToA);
    assert_eq!(head, Err(Refusal::NoMailbox));
    phone.links.hurry();
    phone.write(&group, "still here").await;
    settle().await;
    assert_eq!(app.messages(&group).await.len(), 1);
}

#[tokio::test(flavor = "multi_thread")]
async fn phones_are_known_after_a_restart_and_after_the_keys_have_moved() {
    let (data, app, group) = alone().await;
    let phone = app.pair_phone("Moto").await;
    let app = app.restart(data.path(), "default").await;
    let shown = app.phones().await;
    assert_eq!(shown.door, PhoneDoor::Open);
    assert_eq!(shown.phones[0].name, "Moto");
    assert_eq!(shown.phones[0].sharing.groups, std::slice::from_ref(&group));
    let change = ChangePassphrase {
        current: String::new(),
        passphrase: "correct horse battery".to_owned(),
    };
    app.controller.change_passphrase(change).await.unwrap();
    assert_eq!(app.phones().await.phones.len(), 1, "its key has moved too");
    phone.links.hurry();
    phone.write(&group, "still there?").await;
    settle().await;
    assert_eq!(app.messages(&group).await.len(), 1);
    // What the phone may no longer do it is told in an answer.
    let deleted = app.controller.delete_group_history(in_group(&group)).await;
    deleted.unwrap();
    let id = phone.write(&group, "and now?").await;
    phone.links.hurry();
    settle().await;
    assert_eq!(phone.take_refusal(id).await, "groupGone");
}

#[tokio::test(flavor = "multi_thread")]
async fn phones_whose_key_is_lost_can_be_paired_again_and_a_key_that_came_back_is_kept() {
    lose_the_phones_data(true).await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn phones_whose_file_is_damaged_can_be_paired_again_and_a_file_that_came_back_is_kept() {
    lose_the_phones_data(false).await;
}

async fn lose_the_phones_data(is_key_lost: bool) {
    let (data, mut app, group) = alone().await;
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
    old.links.hurry();
    let new = app.pair_phone("Moto").await;
    new.write(&group, "again").await;
    settle().await;
    assert_eq!(old.state(), LinkState::Lost);
    assert_eq!(app.messages(&group).await.len(), 1);
}

#[tokio::test(flavor = "multi_thread")]
async fn what_was_to_be_shown_to_a_phone_that_never_came_is_forgotten_at_a_start() {
    let (data, app, _) = alone().await;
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
    settle().await;
    assert_eq!(app.window.view().phones.phones.len(), 1);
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
    // A phone that stayed would wait for an answer from whatever takes the port.
    drop(app.pair_phone("Moto").await);
    let port = app.phones().await.port;
    relay_is(&app, false).await;
    let taken = TcpListener::bind(("0.0.0.0", port)).unwrap();
    relay_is(&app, true).await;
    settle().await;
    let shown = app.window.view().phones;
    assert_eq!(shown.door, PhoneDoor::Failed);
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
    settle().await;
    assert_eq!(app.phone_pairing_end(), PhonePairingClosed::AddressChanged);
    let code = app.phone_code().await;
    assert!(code.starts_with(&format!("http://127.0.0.2:{}/p#", shown.port)));
    app.controller.cancel_phone_pairing().await.unwrap();
    // Without a network there is no code.
    network.lock().unwrap().clear();
    let args = StartPhonePairing::default();
    let refused = app.controller.start_phone_pairing(args).await;
    assert_eq!(refused, Err(ErrorCode::PhonesNeedNetwork.into()));
}
