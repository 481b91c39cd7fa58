use sealpost_engine::StorageFault;
use sealpost_engine::group::OpenError;
use sealpost_protocol::address::RelayAddress;

use super::*;
use crate::error::ErrorArgument;
use crate::view::{ConnectionState, DeliveryState, RelayState, SetRelayPorts, SetRelayRunning};

/// The time between two checks of the computer's addresses.
#[cfg(not(target_os = "macos"))]
const ADDRESS_CHECK: Duration = Duration::from_secs(5);

#[tokio::test(flavor = "multi_thread")]
async fn messages_wait_while_the_relay_is_off() {
    let pair = Pair::new().await;
    let app = &pair.laptop;
    let ports = |view: &AppView| (view.relay.receive_port, view.relay.push_port);
    let before = ports(&app.controller.view().await);
    app.controller
        .set_relay_running(SetRelayRunning { on: false })
        .await
        .unwrap();
    settle().await;
    assert_eq!(app.window.view().relay.state, RelayState::Off);
    let group = app.window.group(&pair.laptop_group);
    assert_eq!(group.connection.state, ConnectionState::Disconnected);
    // The window offers to start it.
    assert!(group.relay_is_here);
    app.send(&pair.laptop_group, "later").await;
    pass(RECONNECT_MAX).await;
    let waiting = app.messages(&pair.laptop_group).await;
    let delivery = waiting[0].delivery.as_ref().unwrap();
    assert_ne!(delivery.state, DeliveryState::OnRelay);
    assert_eq!((delivery.on_relay, delivery.total), (0, 1));

    app.controller
        .set_relay_running(SetRelayRunning { on: true })
        .await
        .unwrap();
    settle().await;
    let sent = app.messages(&pair.laptop_group).await.remove(0);
    assert_eq!(
        sent.delivery.unwrap().on_relay,
        1,
        "the host has no backoff"
    );
    pass(RECONNECT_MAX).await;
    let view = app.window.view();
    assert_eq!(view.relay.state, RelayState::On);
    assert_eq!(ports(&view), before, "the ports stay");
    assert_eq!(pair.phone.messages(&pair.phone_group).await.len(), 1);
    let sent = app.messages(&pair.laptop_group).await.remove(0);
    assert_eq!(sent.delivery.unwrap().delivered, 1);
}

#[tokio::test(flavor = "multi_thread")]
async fn the_switch_is_kept_over_a_restart() {
    let data = tempfile::tempdir().unwrap();
    let app = App::fresh(data.path(), "default").await;
    app.controller
        .set_relay_running(SetRelayRunning { on: true })
        .await
        .unwrap();
    let app = app.restart(data.path(), "default").await;
    assert_eq!(app.controller.view().await.relay.state, RelayState::On);
    app.controller
        .set_relay_running(SetRelayRunning { on: false })
        .await
        .unwrap();
    let app = app.restart(data.path(), "default").await;
    let view = app.controller.view().await;
    assert_eq!(view.relay.state, RelayState::Off);
    assert_ne!(view.relay.receive_port, 0, "the port is still known");
}

#[tokio::test(flavor = "multi_thread")]
async fn ports_chosen_before_the_first_start_give_a_working_private_relay() {
    let data = tempfile::tempdir().unwrap();
    let app = App::fresh(data.path(), "default").await;
    let listeners = [(); 2].map(|()| TcpListener::bind("127.0.0.1:0").unwrap());
    let [receive_port, push_port] = listeners.map(|free| free.local_addr().unwrap().port());
    let ports = SetRelayPorts {
        receive_port,
        push_port,
    };
    app.controller.set_relay_ports(ports).await.unwrap();
    let relay = app.controller.view().await.relay;
    assert_eq!((relay.state, relay.is_private), (RelayState::Off, true));

    let on = SetRelayRunning { on: true };
    app.controller.set_relay_running(on).await.unwrap();
    let relay = app.controller.view().await.relay;
    assert_eq!(
        (relay.receive_port, relay.push_port),
        (receive_port, push_port)
    );
    assert!(app.controller.relay_users().await.unwrap().is_private);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_port_that_another_program_took_is_named() {
    let data = tempfile::tempdir().unwrap();
    let app = App::fresh(data.path(), "default").await;
    let group = app.start_group().await;
    app.controller
        .set_relay_running(SetRelayRunning { on: false })
        .await
        .unwrap();
    let port = app.controller.view().await.relay.receive_port;
    let other = TcpListener::bind(("127.0.0.1", port)).unwrap();
    let refused = app
        .controller
        .set_relay_running(SetRelayRunning { on: true })
        .await;
    let error = refused.expect_err("the port is taken");
    assert_eq!(error.code, ErrorCode::RelayPortInUse);
    assert_eq!(error.args["port"], ErrorArgument::Number(port.into()));
    let view = app.controller.view().await;
    assert_eq!(view.relay.state, RelayState::Failed);
    assert_eq!(view.relay.failure, Some(error));
    assert_eq!(find(&view, &group).id, group, "the rest of the app works");
    drop(other);
    app.controller
        .set_relay_running(SetRelayRunning { on: true })
        .await
        .unwrap();
}

#[tokio::test(flavor = "multi_thread")]
async fn choosing_the_ports_of_another_users_relay_fails_and_keeps_the_old_ones() {
    let data = tempfile::tempdir().unwrap();
    let other = App::fresh(data.path(), "other").await;
    other.start_group().await;
    let busy = other.controller.view().await.relay;
    let (receive_port, push_port) = (busy.receive_port, busy.push_port);
    let keychain = Arc::new(MemoryStore::new());
    let same_ports = |setup: &mut Setup| setup.usual_ports = (receive_port, push_port);
    let app = App::start_with(data.path(), "default", &keychain, same_ports).await;
    app.start_group().await;
    let before = app.controller.view().await.relay.receive_port;
    let refused = app
        .controller
        .set_relay_ports(SetRelayPorts {
            receive_port,
            push_port,
        })
        .await;
    assert_eq!(refused.unwrap_err().code, ErrorCode::RelayPortInUse);
    let relay = app.controller.view().await.relay;
    assert_eq!((relay.state, relay.receive_port), (RelayState::On, before));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_relay_whose_key_is_gone_is_not_given_another_one() {
    let data = tempfile::tempdir().unwrap();
    let app = App::fresh(data.path(), "default").await;
    app.controller
        .set_relay_running(SetRelayRunning { on: true })
        .await
        .unwrap();
    app.controller.quit().await;
    let files =
        ["relay.keys", "relay.keys.copy"].map(|name| data.path().join("default").join(name));
    files
        .iter()
        .for_each(|file| std::fs::remove_file(file).unwrap());
    let app = App::start(data.path(), "default", &app.keychain).await;
    let view = app.controller.view().await;
    assert_eq!(view.relay.state, RelayState::Failed);
    let failure = view.relay.failure.expect("it says why");
    assert_eq!(failure.code, ErrorCode::KeychainUnusable);
    assert!(!files[0].exists(), "nothing was written");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_group_can_use_the_relay_of_somebody_else() {
    let data = tempfile::tempdir().unwrap();
    let host = App::fresh(data.path(), "host").await;
    let group = host.start_group().await;
    let link = host.link(&group).await;
    let (address, _) = link.split_once('#').unwrap();
    let name = "Guests".to_owned();
    let allowed = host.controller.allow_group(RelayUserName { name }).await;
    let token = allowed.unwrap().access_token;
    let guest = App::fresh(data.path(), "guest").await;
    let start = |address: &str| StartGroup {
        device_name: "Tablet".to_owned(),
        relay: RelayChoice::Address {
            address: address.to_owned(),
            access_token: Some(token.clone()),
        },
    };
    let refused = guest
        .controller
        .start_group(start("trueseal://x@y"))
        .await
        .err();
    let expected = Error::new(ErrorCode::RelayAddressInvalid)
        .with_word("part", "key")
        .with_reason("key");
    assert_eq!(refused, Some(expected));
    assert_eq!(
        guest.controller.view().await.device_name,
        "",
        "nothing was kept"
    );
    let group = guest
        .controller
        .start_group(start(address))
        .await
        .unwrap()
        .group;
    settle().await;
    let view = guest.window.view();
    assert_eq!(
        find(&view, &group).connection.state,
        ConnectionState::Connected
    );
    assert_eq!(view.relay.state, RelayState::Off);
    assert!(!find(&view, &group).relay_is_here);
}

#[tokio::test(flavor = "multi_thread")]
#[cfg(not(target_os = "macos"))] // Its loopback has only 127.0.0.1.
async fn a_group_follows_the_address_of_its_computer() {
    let data = tempfile::tempdir().unwrap();
    let keychain = Arc::new(MemoryStore::new());
    let network = Arc::new(Mutex::new(vec!["127.0.0.1".to_owned()]));
    let app = App::start_in_network(data.path(), "default", &keychain, &network).await;
    let group = app.start_group().await;
    let connected_host = |app: &App| {
        let group = app.window.group(&group);
        assert_eq!(group.connection.state, ConnectionState::Connected);
        group.relay_host
    };
    settle().await;
    assert_eq!(connected_host(&app), "127.0.0.1");
    *network.lock().unwrap() = vec!["127.0.0.2".to_owned(), "127.0.0.3".to_owned()];
    pass(ADDRESS_CHECK).await;
    assert_eq!(connected_host(&app), "127.0.0.2");
    let view = app.window.view();
    let pasted = |text: &String| RelayAddress::parse(text).unwrap().host().to_owned();
    let hosts: Vec<_> = view.relay.addresses.iter().map(pasted).collect();
    assert_eq!(hosts, ["127.0.0.2", "127.0.0.3"]);
    assert!(app.link(&group).await.contains("@127.0.0.2:"));

    app.controller.quit().await;
    *network.lock().unwrap() = vec!["127.0.0.4".to_owned()];
    let app = App::start_in_network(data.path(), "default", &keychain, &network).await;
    settle().await;
    assert_eq!(connected_host(&app), "127.0.0.4");

    // Without any network it stays: there is nothing better.
    network.lock().unwrap().clear();
    pass(ADDRESS_CHECK).await;
    assert_eq!(app.window.view().relay.addresses, [""; 0]);
    assert_eq!(app.group(&group).await.relay_host, "127.0.0.4");
}

/// The computer has another address, which the app has taken note of; but no group has followed.
fn move_without_following(app: &App, network: &Mutex<Vec<String>>, to: &str) {
    // Nobody looks at the addresses meanwhile.
    let mut network = network.lock().unwrap();
    *network = vec![to.to_owned()];
    app.controller
        .client
        .relay
        .set_addresses(own_addresses(&network));
}

#[tokio::test(flavor = "multi_thread")]
async fn invitation_names_an_address_that_has_just_appeared() {
    let data = tempfile::tempdir().unwrap();
    let network = Arc::new(Mutex::new(vec!["127.0.0.1".to_owned()]));
    let keychain = Arc::new(MemoryStore::new());
    let app = App::start_in_network(data.path(), "default", &keychain, &network).await;
    let group = app.start_group().await;
    network.lock().unwrap()[0] = "127.0.0.2".to_owned();
    app.controller.client.start_pairing(&group).await.unwrap();
    let relay = app.controller.client.groups.invitation_relay(&group);
    assert_eq!(relay.unwrap().host(), "127.0.0.2");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_group_that_could_not_follow_at_once_does_so_in_the_next_round() {
    let data = tempfile::tempdir().unwrap();
    let network = Arc::new(Mutex::new(vec!["127.0.0.1".to_owned()]));
    let keychain = Arc::new(MemoryStore::new());
    let app = App::start_in_network(data.path(), "default", &keychain, &network).await;
    let group = app.start_group().await;
    // Its store took no write when the address changed.
    move_without_following(&app, &network, "127.0.0.2");
    app.controller.client.refresh_addresses().await;
    assert_eq!(app.group(&group).await.relay_host, "127.0.0.2");
    // Found at an address that means something on this computer only, it follows as well.
    let engine = app.controller.client.groups.engine(&group).unwrap();
    let known = engine.relay().unwrap();
    let (receive, push) = (known.receive_port(), known.push_port());
    let linked = RelayAddress::new(*known.public_key(), "fe80::1%lo", receive, push);
    engine.set_relay(linked.unwrap()).await.unwrap();
    app.controller.client.refresh_addresses().await;
    assert_eq!(app.group(&group).await.relay_host, "127.0.0.2");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_group_that_was_held_while_the_relay_moved_follows_when_it_opens() {
    let data = tempfile::tempdir().unwrap();
    let network = Arc::new(Mutex::new(vec!["127.0.0.1".to_owned()]));
    let keychain = Arc::new(MemoryStore::new());
    let app = App::start_in_network(data.path(), "default", &keychain, &network).await;
    let group = app.start_group().await;
    let held = OpenError::Storage(StorageFault::InUse);
    app.controller
        .client
        .groups
        .fail_to_open(&group, held)
        .await;
    move_without_following(&app, &network, "127.0.0.2");
    app.controller.client.reopen_groups().await;
    assert_eq!(app.group(&group).await.relay_host, "127.0.0.2");
}
