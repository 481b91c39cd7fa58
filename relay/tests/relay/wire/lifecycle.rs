//! Starting and stopping inside a process.

use std::sync::Arc;
use std::time::Duration;

use sealpost_protocol::limit::RELAY_LIFE_MS_MAX;
use sealpost_relay::{Port, StartError, StoreOpenError, WebConfig};
use sealpost_testkit::TestRelay;
use sealpost_testkit::wait::until;

use crate::peer::client::{Said, Session, device, envelope, number_of};
use crate::peer::raw_client::{connect, read_to_end};

#[tokio::test]
async fn an_address_names_the_ports_it_got() {
    let relay = TestRelay::start().await;
    let address = relay.running().address("relay.example").unwrap();
    assert_eq!(address.public_key(), relay.address().public_key());
    assert_eq!(address.receive_port(), relay.ports().receive);
    assert_eq!(address.push_port(), relay.ports().push);
}

#[tokio::test]
async fn a_port_in_use_is_named_for_each_port() {
    let relay = TestRelay::start().await;
    let ports = relay.ports();
    let address = |port: u16| format!("127.0.0.1:{port}").parse().unwrap();
    let web = relay
        .running()
        .open_web(WebConfig::server(address(0)), None)
        .unwrap();
    for port in [Port::Receive, Port::Push, Port::Health, Port::Web] {
        let folder = Arc::new(tempfile::tempdir().unwrap());
        let number = match port {
            Port::Receive => ports.receive,
            Port::Push => ports.push,
            Port::Health => ports.health.unwrap(),
            Port::Web => web,
            Port::Transit => unreachable!("it has a test in `transit`"),
        };
        let second = TestRelay::builder().directory(Arc::clone(&folder));
        let second = second.config(|config| match port {
            Port::Receive => config.listen_receive = address(number),
            Port::Push => config.listen_push = address(number),
            Port::Health => config.listen_health = Some(address(number)),
            Port::Web => config.web = Some(WebConfig::server(address(number))),
            Port::Transit => unreachable!(),
        });
        let error = second.try_start().await.err().unwrap();
        assert_eq!(error, StartError::PortInUse { port, number });
        let text = format!("the {port} port {number} is in use by another program");
        assert_eq!(error.to_string(), text);
        let files = std::fs::read_dir(folder.path()).unwrap().count();
        assert_eq!(
            files, 0,
            "a port that is in use is told before anything is made"
        );
    }
}

#[tokio::test]
async fn two_relays_do_not_share_a_store() {
    let relay = TestRelay::start().await;
    let second = TestRelay::builder().directory(relay.directory());
    let second = second.try_start().await;
    assert_eq!(
        second.err().unwrap(),
        StartError::Store(StoreOpenError::InUse)
    );
    let mut sender = Session::push(&relay).await;
    assert_eq!(
        sender.store(device(1).public(), b"undisturbed").await,
        Said::Ack
    );
}

#[tokio::test]
async fn unwritable_data_folder_fails_the_start() {
    let folder = tempfile::tempdir().unwrap();
    let file = folder.path().join("file");
    std::fs::write(&file, b"").unwrap();
    let relay = TestRelay::builder().config(|config| config.store_path = file.join("inbox.db"));
    let error = relay.try_start().await.err().unwrap();
    assert!(
        matches!(error, StartError::Store(StoreOpenError::NotWritable(_))),
        "{error}"
    );
}

#[tokio::test]
async fn a_configuration_above_the_ceiling_does_not_start() {
    let relay = TestRelay::builder().config(|config| config.sessions.body_bytes_max = 61_441);
    let started = relay.try_start();
    assert!(matches!(started.await.err(), Some(StartError::Config(_))));
}

#[tokio::test]
async fn the_same_ports_can_be_taken_again_after_a_stop() {
    let mut relay = TestRelay::start().await;
    let ports = relay.ports();
    let mut session = Session::receive(&relay, &device(1)).await;
    session.assert_nothing_waits().await;
    relay.stop().await;
    session.assert_closed().await;
    relay.resume().await;
    assert_eq!(relay.running().ports(), ports);
}

/// During shutdown, pushes that were already read are committed and answered.
#[tokio::test]
async fn shutdown_commits_and_answers_pushes_already_read() {
    let mut relay = TestRelay::start_with(|config| config.sessions.push_rate.burst = 10_000).await;
    let alice = device(1);
    let mut sender = Session::push(&relay).await;
    assert_eq!(
        sender.store(alice.public(), &envelope(0, 10)).await,
        Said::Ack
    );
    for number in 1..=300 {
        sender
            .say_push(alice.public(), &envelope(number, 1_000))
            .await
            .unwrap();
    }
    assert_eq!(sender.hear().await.unwrap(), Said::Ack);

    relay.stop().await;
    let mut acknowledged = 1;
    while let Ok(answer) = sender.hear().await {
        assert_eq!(answer, Said::Ack);
        acknowledged += 1;
    }
    relay.resume().await;
    let mut session = Session::receive(&relay, &alice).await;
    for number in 0..=acknowledged {
        assert_eq!(number_of(&session.hear_blob().await.1), number);
    }
}

#[tokio::test]
async fn a_stop_does_not_wait_for_idle_or_unfinished_connections() {
    let mut relay = TestRelay::start().await;
    let _idle_push = Session::push(&relay).await;
    let _idle_receive = Session::receive(&relay, &device(1)).await;
    let _silent = connect(relay.ports().push).await;
    let stopped = tokio::time::timeout(Duration::from_secs(5), relay.stop());
    stopped.await.expect("the stop is quick");
}

#[tokio::test]
async fn a_stopped_relay_refuses_connections() {
    let mut relay = TestRelay::start().await;
    let ports = relay.ports();
    relay.stop().await;
    for port in [ports.receive, ports.push, ports.health.unwrap()] {
        assert!(
            tokio::net::TcpStream::connect(("127.0.0.1", port))
                .await
                .is_err()
        );
    }
}

#[tokio::test]
async fn a_dropped_relay_ends_its_sessions() {
    let mut relay = TestRelay::start().await;
    let mut stream = connect(relay.ports().push).await;
    relay.abort();
    assert_eq!(read_to_end(&mut stream).await, b"");
}

#[tokio::test]
async fn stats_count_blobs_and_connections() {
    let mut relay = TestRelay::start().await;
    let (alice, bob) = (device(1), device(2));
    let before_ms = std::time::SystemTime::UNIX_EPOCH
        .elapsed()
        .unwrap()
        .as_millis() as u64;
    let mut sender = Session::push(&relay).await;
    sender.store(alice.public(), &[0; 100]).await;
    sender.store(alice.public(), &[0; 50]).await;
    sender.store(bob.public(), &[0; 7]).await;
    let mut session = Session::receive(&relay, &alice).await;
    session.hear_blob().await;
    let numbers = relay.stats();
    assert_eq!((numbers.blobs, numbers.bytes, numbers.inboxes), (3, 157, 2));
    assert_eq!((numbers.connections, numbers.receive_sessions), (2, 1));
    let expiry_ms = numbers.first_expiry_ms.unwrap();
    assert!(expiry_ms.abs_diff(before_ms + RELAY_LIFE_MS_MAX) < 60_000);

    drop((sender, session));
    until("all have left", || relay.stats().connections == 0).await;
    assert_eq!(relay.stats().receive_sessions, 0);
    relay.config_mut().life_ms = 60_000;
    relay.restart().await;
    let numbers = relay.stats();
    assert_eq!(
        numbers.first_expiry_ms,
        Some(expiry_ms),
        "another lifetime changes nothing of what waits"
    );
}
