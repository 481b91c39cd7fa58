//! Which devices are reachable, and which messages and files haven't left this computer.

use super::*;

impl Device {
    /// Waits until the subscribers see the first other device like this, and returns it.
    async fn until_other(&self, reach: Reach, waiting: u64, here: u64) -> DeviceState {
        let what = format!("{reach:?} with {waiting} waiting and {here} here");
        until_some(&what, async || {
            let json = self.app.group_json(&self.group).await["deviceStates"].take();
            let states: DeviceStates = serde_json::from_value(json).ok()?;
            let first = states.devices.into_iter().next();
            first.filter(|of| (of.reach, of.waiting, of.waiting_here) == (reach, waiting, here))
        })
        .await
    }

    async fn states(&self) -> DeviceStates {
        let states = self.api().device_states(in_group(&self.group)).await;
        states.unwrap()
    }

    /// Writes a text, waits until its copies have `state`, and returns its position.
    async fn write_until(&self, state: DeliveryState) -> u64 {
        let sent = self.json("send_message", json!({ "text": "Milk" })).await;
        let position = self.arrival(sent["id"].as_str().unwrap()).await;
        let is_so = async || self.delivery(position).await.state == state;
        until_async("the copy's state", is_so).await;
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

#[tokio::test(flavor = "multi_thread")]
async fn computer_that_is_off_looks_the_same_from_the_host_and_from_its_guest() {
    for is_host_on in [true, false] {
        let (host, guest, _data) = Device::both(Pair::new().await);
        let (mut on, mut off, name, state) = match is_host_on {
            true => (host, guest, "Phone", DeliveryState::OnRelay),
            false => (guest, host, "Laptop", DeliveryState::Waiting),
        };
        on.until_other(Reach::Reachable, 0, 0).await;
        off.quit().await;
        on.until_other(Reach::Unreachable, 0, 0).await;
        let position = on.write_until(state).await;
        assert_eq!(on.needed_by(position).await, 1);
        on.until_other(Reach::Unreachable, 1, 1).await;
        let line = format!("{name}: Not reachable, last heard just now · 1 message waits for it");
        let expected = ["1 message waits on this computer", &line];
        until_async("the tray", async || on.tray().await == expected).await;

        on.quit().await;
        on.start().await;
        let after_restart = on.until_other(Reach::Unreachable, 1, 1).await;
        assert!(after_restart.last_heard_ms.is_some());

        off.start().await;
        on.until_other(Reach::Reachable, 0, 0).await;
        assert_eq!(on.needed_by(position).await, 0);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn message_leaves_the_host_without_a_receipt_and_its_row_is_refreshed() {
    let (host, mut guest, _data) = Device::both(Pair::new().await);
    guest
        .json("set_receipts", json!({ "receipts": "off" }))
        .await;
    guest.quit().await;
    let position = host.write_until(DeliveryState::OnRelay).await;
    host.until_other(Reach::Unreachable, 1, 1).await;
    tokio::time::sleep(Duration::from_millis(300)).await;
    host.app.window.rows.send_replace(None);

    guest.start().await;
    host.until_other(Reach::Reachable, 0, 0).await;
    assert_eq!(host.delivery(position).await.delivered, 0);
    let rows = &host.app.window.rows;
    let is_refreshed = || rows.borrow().as_ref().is_some_and(|of| of.from <= position);
    until("the row's refresh", is_refreshed).await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn connected_member_that_confirms_nothing_stops_being_reachable() {
    let (host, guest, _data) = Device::both(Pair::new().await);
    // The host's relay keeps running, so the guest stays connected.
    let engine = host.api().client.groups.engine(&host.group).unwrap();
    engine.close().await;
    guest.write_until(DeliveryState::OnRelay).await;
    guest.until_other(Reach::Reachable, 1, 0).await;
    guest.until_other(Reach::Unreachable, 1, 0).await;
    let connection = guest.app.group(&guest.group).await.connection;
    assert_eq!(connection.state, ConnectionState::Connected);
}

#[tokio::test(flavor = "multi_thread")]
async fn server_hides_who_is_reachable_and_takes_messages_off_this_computer() {
    let mut scene = Scene::new().await;
    scene.recipient.quit().await;
    let sender = &scene.sender;
    let position = sender.write_until(DeliveryState::OnRelay).await;
    assert_eq!(sender.needed_by(position).await, 0);
    let other = sender.until_other(Reach::Unknown, 1, 0).await;
    assert!(other.last_heard_ms.is_some());
    let files = sender.send(&scene.file("a.bin", 100).0).await;
    sender
        .until_state(files.position, TransferState::Done)
        .await;
    sender.until_other(Reach::Unknown, 2, 0).await;

    scene.relay.stop().await;
    sender.write_until(DeliveryState::Waiting).await;
    sender.until_other(Reach::Unreachable, 3, 1).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn message_on_the_hosts_relay_leaves_through_a_server_that_is_added() {
    let (host, guest, _data) = Device::both(Pair::new().await);
    guest.quit().await;
    host.write_until(DeliveryState::OnRelay).await;
    host.until_other(Reach::Unreachable, 1, 1).await;
    let server = TestRelay::start().await;
    let args = AddRelay::new(host.group.clone(), server.address().to_text(), None, false);
    host.api().add_relay(args).await.unwrap();
    host.until_other(Reach::Unknown, 1, 0).await;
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
    let expired = host.write_until(DeliveryState::Waiting).await;
    host.app.clock.advance(ABSENCE_MS);
    host.write_until(DeliveryState::Waiting).await;
    let has_failed = async || host.delivery(expired).await.state == DeliveryState::Failed;
    until_async("the copy's expiry", has_failed).await;

    host.api().switch_relay().await.unwrap();
    guest.start().await;
    guest.app.clock.advance(ABSENCE_MS);
    let collected = host.write_until(DeliveryState::OnRelay).await;
    let has_left = async || host.needed_by(collected).await == 0;
    until_async("the confirmation", has_left).await;
    guest.quit().await;
    let newer = host.write_until(DeliveryState::OnRelay).await;
    let id = host.message(expired).await.id;
    host.json("retry_message", json!({ "id": id })).await;
    let is_on_relay = async || host.delivery(expired).await.state == DeliveryState::OnRelay;
    until_async("the new copy", is_on_relay).await;
    host.until_other(Reach::Unreachable, 2, 2).await;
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
    let position = guest.arrival(&kept.id).await;
    for sent in [&kept, &cancelled] {
        host.until_state(sent.position, TransferState::Done).await;
    }
    let engines = [&host, &guest].map(|of| of.api().client.groups.engine(&of.group).unwrap());
    until_quiet(&engines.each_ref()).await;
    assert_eq!(host.states().await.waiting_here, 2);

    let cancel = host.api().cancel_file(host.at(cancelled.position));
    cancel.await.unwrap();
    host.until_other(Reach::Reachable, 1, 1).await;
    assert_eq!(host.needed_by(kept.position).await, 1);
    guest.api().fetch_file(guest.at(position)).await.unwrap();
    host.until_other(Reach::Reachable, 0, 0).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn absent_member_has_yet_to_confirm_a_removal_but_an_admission_is_none() {
    let (host, mut guest, data) = Device::both(Pair::new().await);
    guest.quit().await;
    host.write_until(DeliveryState::OnRelay).await;
    host.json("start_pairing", json!({})).await;
    let tablet = App::fresh(data.path(), "tablet").await;
    let link = host.app.link(&host.group).await;
    let join = json!({ "deviceName": "Tablet", "invitation": link });
    tablet.json("join_group", join).await;
    let request = async || host.app.group(&host.group).await.pairing?.requests.pop();
    let request = until_some("the request", request).await.id;
    host.json("accept_request", json!({ "request": request }))
        .await;
    let named = async |name: &str| {
        let mut devices = host.states().await.devices.into_iter();
        devices.find(|device| device.name == name).unwrap()
    };
    let is_reachable = async || named("Tablet").await.reach == Reach::Reachable;
    until_async("the newcomer", is_reachable).await;
    let newcomer = named("Tablet").await;
    assert_eq!(newcomer.waiting, 0);
    assert!(named("Phone").await.unconfirmed_removals.is_empty());

    host.json("remove_member", json!({ "member": newcomer.member }))
        .await;
    assert_eq!(named("Phone").await.unconfirmed_removals, ["Tablet"]);
    guest.start().await;
    let has_learnt = async || named("Phone").await.unconfirmed_removals.is_empty();
    until_async("the confirmation", has_learnt).await;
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
