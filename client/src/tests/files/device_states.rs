//! Which devices are reachable, and which messages and files haven't left this computer.

use super::*;

/// How long a connected member may leave a message unconfirmed and still count as reachable.
const UNANSWERED: Duration = Duration::from_secs(10);

impl Device {
    /// The first other device, as the subscribers see it.
    async fn other(&self) -> DeviceState {
        let json = self.app.group_json(&self.group).await["deviceStates"].take();
        let mut states: DeviceStates = serde_json::from_value(json).unwrap();
        states.devices.remove(0)
    }

    /// Its reach, how many messages wait for it, and how many of those are on this computer.
    async fn backlog(&self) -> (Reach, u64, u64) {
        let other = self.other().await;
        (other.reach, other.waiting, other.waiting_here)
    }

    async fn states(&self) -> DeviceStates {
        let states = self.api().device_states(in_group(&self.group)).await;
        states.unwrap()
    }

    /// Writes a text, settles, and asserts that its copies have `state`. Returns its position.
    async fn write_expecting(&self, state: DeliveryState) -> u64 {
        let position = self.position(&self.write("Milk").await).await;
        settle().await;
        assert_eq!(self.delivery(position).await.state, state);
        position
    }

    /// How many recipients the window's row of a message names as needing this computer.
    async fn needed_by(&self, position: u64) -> usize {
        let id = json!({ "id": position.to_string() });
        let row = self.json("find_message", id).await;
        row["waitsHereFor"].as_array().map_or(0, Vec::len)
    }

    async fn tray(&self) -> Vec<String> {
        let tray = self.api().tray_devices(&self.api().view().await);
        let lines = tray.headline.into_iter().chain(tray.lines);
        lines.map(|line| visible(&line)).collect()
    }
}

/// Checks what `on` shows while `off`, which is called `name`, is off and after it has returned.
async fn check_absence(mut on: Device, mut off: Device, name: &str, state: DeliveryState) {
    assert_eq!(on.backlog().await, (Reach::Reachable, 0, 0));
    off.quit().await;
    settle().await;
    assert_eq!(on.backlog().await, (Reach::Unreachable, 0, 0));
    let position = on.write_expecting(state).await;
    assert_eq!(on.needed_by(position).await, 1);
    assert_eq!(on.backlog().await, (Reach::Unreachable, 1, 1));
    let line = format!("{name}: Not reachable, last heard just now · 1 message waits for it");
    let expected = ["1 message waits on this computer", &line];
    assert_eq!(on.tray().await, expected);

    on.quit().await;
    on.start().await;
    settle().await;
    assert_eq!(on.backlog().await, (Reach::Unreachable, 1, 1));
    assert!(on.other().await.last_heard_ms.is_some());

    off.start().await;
    pass(RECONNECT_MAX).await;
    assert_eq!(on.backlog().await, (Reach::Reachable, 0, 0));
    assert_eq!(on.needed_by(position).await, 0);
}

#[tokio::test(flavor = "multi_thread")]
async fn guest_that_is_off_is_unreachable_and_its_messages_wait_on_the_host() {
    let (host, guest, _data) = Device::both(Pair::new().await);
    check_absence(host, guest, "Phone", DeliveryState::OnRelay).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn host_that_is_off_is_unreachable_and_its_messages_wait_on_the_guest() {
    let (host, guest, _data) = Device::both(Pair::new().await);
    check_absence(guest, host, "Laptop", DeliveryState::Waiting).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn message_leaves_the_host_without_a_receipt_and_its_row_is_refreshed() {
    let (host, mut guest, _data) = Device::both(Pair::new().await);
    guest
        .json("set_receipts", json!({ "receipts": "off" }))
        .await;
    guest.quit().await;
    let position = host.write_expecting(DeliveryState::OnRelay).await;
    assert_eq!(host.backlog().await, (Reach::Unreachable, 1, 1));
    host.app.window.rows.send_replace(None);

    guest.start().await;
    // Settling refreshes the states too. They must be refreshed without that, and without an event.
    let has_left = async || host.backlog().await == (Reach::Reachable, 0, 0);
    until_async("the next refresh", has_left).await;
    settle().await;
    assert_eq!(host.delivery(position).await.delivered, 0);
    let refresh = host.app.window.rows.borrow().clone();
    assert!(refresh.is_some_and(|rows| rows.from <= position));
}

#[tokio::test(flavor = "multi_thread")]
async fn connected_member_that_confirms_nothing_stops_being_reachable() {
    let (host, guest, _data) = Device::both(Pair::new().await);
    // The host's relay keeps running, so the guest stays connected.
    let engine = host.api().client.groups.engine(&host.group).unwrap();
    engine.close().await;
    guest.app.send(&guest.group, "Milk").await;
    // This state is not final, so the test can't settle first.
    let is_awaited = async || guest.backlog().await == (Reach::Reachable, 1, 0);
    until_async("the copy on the relay", is_awaited).await;
    pass(UNANSWERED).await;
    assert_eq!(guest.backlog().await, (Reach::Unreachable, 1, 0));
    let connection = guest.app.group(&guest.group).await.connection;
    assert_eq!(connection.state, ConnectionState::Connected);
}

#[tokio::test(flavor = "multi_thread")]
async fn server_hides_who_is_reachable_and_takes_messages_off_this_computer() {
    let mut scene = Scene::new().await;
    scene.recipient.quit().await;
    let sender = &scene.sender;
    let position = sender.write_expecting(DeliveryState::OnRelay).await;
    assert_eq!(sender.needed_by(position).await, 0);
    assert_eq!(sender.backlog().await, (Reach::Unknown, 1, 0));
    assert!(sender.other().await.last_heard_ms.is_some());
    let files = sender.send(&scene.file("a.bin", 100).0).await;
    settle().await;
    assert_eq!(sender.state(files.position).await, TransferState::Done);
    assert_eq!(sender.backlog().await, (Reach::Unknown, 2, 0));

    scene.relay.stop().await;
    sender.write_expecting(DeliveryState::Waiting).await;
    assert_eq!(sender.backlog().await, (Reach::Unreachable, 3, 1));
}

#[tokio::test(flavor = "multi_thread")]
async fn message_on_the_hosts_relay_leaves_through_a_server_that_is_added() {
    let (host, guest, _data) = Device::both(Pair::new().await);
    guest.quit().await;
    host.write_expecting(DeliveryState::OnRelay).await;
    assert_eq!(host.backlog().await, (Reach::Unreachable, 1, 1));
    let server = TestRelay::start().await;
    let args = AddRelay {
        group: host.group.clone(),
        address: server.address().to_text(),
        access_token: None,
        prefer: false,
    };
    host.api().add_relay(args).await.unwrap();
    settle().await;
    assert_eq!(host.backlog().await, (Reach::Unknown, 1, 0));
}

#[tokio::test(flavor = "multi_thread")]
async fn retried_message_waits_on_the_host_but_those_collected_since_do_not() {
    const ABSENCE_MS: u64 = 31 * 24 * 3_600_000;
    let (host, mut guest, _data) = Device::both(Pair::new().await);
    guest
        .json("set_receipts", json!({ "receipts": "off" }))
        .await;
    guest.quit().await;
    host.api().switch_relay().await.unwrap();
    let expired = host.write_expecting(DeliveryState::Waiting).await;
    host.app.clock.advance(ABSENCE_MS);
    host.write_expecting(DeliveryState::Waiting).await;
    assert_eq!(host.delivery(expired).await.state, DeliveryState::Failed);

    host.api().switch_relay().await.unwrap();
    guest.start().await;
    guest.app.clock.advance(ABSENCE_MS);
    pass(RECONNECT_MAX).await;
    let collected = host.write_expecting(DeliveryState::OnRelay).await;
    assert_eq!(host.needed_by(collected).await, 0);
    guest.quit().await;
    let newer = host.write_expecting(DeliveryState::OnRelay).await;
    let id = host.message(expired).await.id;
    host.json("retry_message", json!({ "id": id })).await;
    settle().await;
    assert_eq!(host.delivery(expired).await.state, DeliveryState::OnRelay);
    assert_eq!(host.backlog().await, (Reach::Unreachable, 2, 2));
    for (position, recipients) in [(expired, 1), (collected, 0), (newer, 1)] {
        assert_eq!(host.needed_by(position).await, recipients);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn files_stay_on_the_host_until_they_are_downloaded_even_without_receipts() {
    let (host, guest, data) = Device::both(Pair::new().await);
    guest.set_auto_fetch(0).await;
    guest
        .json("set_receipts", json!({ "receipts": "off" }))
        .await;
    let path = data.path().join("video.bin");
    fs::write(&path, [7; 4_096]).unwrap();
    let (kept, cancelled) = (host.send(&path).await, host.send(&path).await);
    settle().await;
    for sent in [&kept, &cancelled] {
        assert_eq!(host.state(sent.position).await, TransferState::Done);
    }
    assert_eq!(host.states().await.waiting_here, 2);

    let cancel = host.api().cancel_file(host.at(cancelled.position));
    cancel.await.unwrap();
    settle().await;
    assert_eq!(host.backlog().await, (Reach::Reachable, 1, 1));
    assert_eq!(host.needed_by(kept.position).await, 1);
    guest.fetch(guest.position(&kept.id).await).await;
    settle().await;
    assert_eq!(host.backlog().await, (Reach::Reachable, 0, 0));
}

#[tokio::test(flavor = "multi_thread")]
async fn absent_member_has_yet_to_confirm_a_removal_but_an_admission_is_none() {
    let (host, mut guest, data) = Device::both(Pair::new().await);
    guest.quit().await;
    host.write_expecting(DeliveryState::OnRelay).await;
    host.json("start_pairing", json!({})).await;
    let tablet = App::fresh(data.path(), "tablet").await;
    let link = host.app.link(&host.group).await;
    let join = json!({ "deviceName": "Tablet", "invitation": link });
    tablet.json("join_group", join).await;
    settle().await;
    let pairing = host.app.group(&host.group).await.pairing;
    let request = pairing.unwrap().requests.remove(0).id;
    host.json("accept_request", json!({ "request": request }))
        .await;
    let named = async |name: &str| {
        let mut devices = host.states().await.devices.into_iter();
        devices.find(|device| device.name == name).unwrap()
    };
    settle().await;
    let newcomer = named("Tablet").await;
    assert_eq!((newcomer.reach, newcomer.waiting), (Reach::Reachable, 0));
    assert!(named("Phone").await.unconfirmed_removals.is_empty());

    host.json("remove_member_with", json!({ "member": newcomer.member }))
        .await;
    assert_eq!(named("Phone").await.unconfirmed_removals, ["Tablet"]);
    guest.start().await;
    settle().await;
    assert!(named("Phone").await.unconfirmed_removals.is_empty());
}

#[tokio::test(flavor = "multi_thread")]
async fn phone_has_a_last_contact_and_is_never_called_reachable() {
    let data = tempfile::tempdir().unwrap();
    let app = App::fresh(data.path(), "laptop").await;
    let group = app.start_group().await;
    let _phone = app.pair_phone("Pixel").await;
    let states = app.controller.device_states(in_group(&group)).await;
    let phone = states.unwrap().devices.remove(0);
    assert_eq!(
        (phone.name.as_str(), phone.member, phone.reach),
        ("Pixel", None, Reach::Unknown)
    );
    assert!(phone.last_heard_ms.is_some());
}
