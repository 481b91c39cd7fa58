//! Phones that are paired at the HTTPS address.
//!
//! A test can't make its own process trust a certificate, so the working front end here speaks
//! plain HTTP. The system tests use Caddy.

use sealpost_relay::TlsFiles;
use sealpost_testkit::TestRelay;
use serde_json::Value;
use tokio::net::TcpStream;
use tokio_util::task::AbortOnDropHandle;

use super::*;

/// Stores a URL as the HTTPS address, whatever its scheme.
async fn store_address(app: &App, url: &str) {
    set_address(app, Some("localhost")).await;
    let (profile, _) = app.controller.client.context.opened().unwrap();
    let mut settings = PHONES.get(&profile);
    settings.https_address = Some(url.to_owned());
    PHONES.set(&profile, &settings).unwrap();
    for on in [false, true] {
        app.controller
            .set_phones_on(SetPhonesOn { on })
            .await
            .unwrap();
    }
}

async fn set_address(app: &App, url: Option<&str>) {
    let args = SetPhoneAddress {
        url: url.map(str::to_owned),
    };
    app.controller.set_phone_address(args).await.unwrap();
}

/// Puts a TCP forwarder in front of the app's port, and returns its URL.
async fn add_front_end(app: &App) -> (String, AbortOnDropHandle<()>) {
    let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
    let url = format!("http://{}", listener.local_addr().unwrap());
    store_address(app, &url).await;
    let port = app.phones().await.port;
    let task = tokio::spawn(async move {
        while let Ok((mut phone, _)) = listener.accept().await {
            tokio::spawn(async move {
                let mut relay = TcpStream::connect(("127.0.0.1", port)).await?;
                tokio::io::copy_bidirectional(&mut phone, &mut relay).await
            });
        }
    });
    (url, AbortOnDropHandle::new(task))
}

#[tokio::test(flavor = "multi_thread")]
async fn pairing_at_the_front_end_needs_no_address_on_the_network() {
    let data = tempfile::tempdir().unwrap();
    let network = Arc::new(Mutex::new(vec!["127.0.0.1".to_owned()]));
    let keychain = Arc::new(MemoryStore::new());
    let app = App::start_in_network(data.path(), "default", &keychain, &network).await;
    let group = app.start_group().await;
    let (url, _front_end) = add_front_end(&app).await;
    network.lock().unwrap().clear();
    app.controller.client.refresh_addresses().await;
    let code = app.phone_code().await;
    assert!(code.starts_with(&format!("{url}/p#")));

    network.lock().unwrap().push("127.0.0.2".to_owned());
    app.controller.client.refresh_addresses().await;
    let phone = TestPhone::scan(&code, "Moto").await;
    let shown = app.compare(&phone).await;
    assert!(shown.route == PhoneRoute::Server { url } && shown.routes[0] == shown.route);
    assert!(shown.sharing.later);
    assert_eq!(phone.groups().await, [group]);
    assert_eq!(app.phones().await.phones[0].address_gone, None);
}

#[tokio::test(flavor = "multi_thread")]
async fn changed_address_ends_its_code_and_marks_only_its_phones() {
    let (data, app, _) = alone().await;
    let _direct = app.pair_phone("Direct").await;
    let (url, _front_end) = add_front_end(&app).await;
    let _fronted = app.pair_phone("Fronted").await;
    let app = app.restart(data.path(), "default").await;
    assert_eq!(app.phones().await.door, PhoneDoor::Open);
    let again = StartPhonePairing {
        instead_of: Some(app.phones().await.phones[1].id.clone()),
        ..StartPhonePairing::default()
    };
    app.controller
        .start_phone_pairing(again.clone())
        .await
        .unwrap();
    assert!(app.phone_code().await.starts_with(&url));

    for address in [Some("home.example"), None] {
        set_address(&app, address).await;
        let shown = app.phones().await;
        assert!(shown.pairing.is_none());
        assert_eq!(
            shown.pairing_closed,
            Some(PhonePairingClosed::AddressChanged)
        );
        let gone = shown.phones.iter().map(|one| one.address_gone.as_ref());
        assert_eq!(Vec::from_iter(gone), [None, Some(&url)]);
    }
    app.controller.start_phone_pairing(again).await.unwrap();
    assert!(app.phones().await.pairing.unwrap().route == PhoneRoute::Address);
}

#[tokio::test(flavor = "multi_thread")]
async fn failed_check_names_its_cause_and_shows_no_code() {
    let (data, app, _) = alone().await;
    let other = App::fresh(data.path(), "other").await;
    other.start_group().await;
    let (of_other, _front_end) = add_front_end(&other).await;
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("../relay/tests/certificate");
    let (cert, key) = (folder.join("cert.pem"), folder.join("key.pem"));
    let untrusted = TestRelay::builder().web(|web| web.tls = Some(TlsFiles { cert, key }));
    let untrusted = untrusted.start().await;
    let plain = TestRelay::builder().web(|_| ()).start().await;
    let mut stopped = TestRelay::builder().web(|_| ()).start().await;
    stopped.stop().await;
    let https = |relay: &TestRelay| format!("https://127.0.0.1:{}", relay.ports().web.unwrap());
    for (url, reason) in [
        (https(&stopped), "httpsConnection"),
        (https(&untrusted), "httpsCertificate"),
        (https(&plain), "httpsHandshake"),
        (plain.url().to_text(), "httpsOtherRelay"),
        (of_other, "httpsOtherRelay"),
    ] {
        store_address(&app, &url).await;
        let started = app
            .controller
            .start_phone_pairing(StartPhonePairing::default());
        assert_eq!(started.await.unwrap_err().reason, reason);
        assert!(app.phones().await.pairing.is_none());
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn address_and_port_can_be_set_before_the_first_pairing() {
    let (_data, app, _) = alone().await;
    set_address(&app, Some("Home.Example/p")).await;
    let state = app.json("state", Value::Null).await;
    assert_eq!(
        state["phoneSettings"]["httpsAddress"],
        "https://home.example"
    );
    let drawn = app.phones().await.port;
    assert_ne!(drawn, 0);

    let set_port = |port| app.controller.set_phone_port(SetPhonePort { port });
    // On Windows, a port is taken only for the same address.
    let taken = TcpListener::bind(app.controller.client.relay.listen_address(0)).unwrap();
    let port = taken.local_addr().unwrap().port();
    for refused in [0, port] {
        let error = set_port(refused).await.unwrap_err();
        assert_eq!(error.code, ErrorCode::PhonePortInUse);
        assert_eq!(app.phones().await.port, drawn);
    }
    drop(taken);
    set_port(port).await.unwrap();
    set_address(&app, None).await;
    assert!(app.phone_code().await.contains(&format!(":{port}/p#")));
    set_port(port).await.unwrap();
    assert!(
        app.phones().await.pairing.is_some(),
        "the same port changes nothing"
    );
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn front_end_without_a_certificate_is_tried_again_until_the_pairing_is_cancelled() {
    let (_data, app, _) = alone().await;
    let silent = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
    store_address(&app, &format!("https://{}", silent.local_addr().unwrap())).await;
    let started = app
        .controller
        .start_phone_pairing(StartPhonePairing::default());
    let cancel = async {
        let mut connections = Vec::new();
        while !app.phones().await.waits_for_certificate {
            let accepted = tokio::time::timeout(Duration::from_millis(100), silent.accept());
            connections.extend(accepted.await);
        }
        connections.push(silent.accept().await);
        app.controller.cancel_phone_pairing().await.unwrap();
        assert!(!app.phones().await.waits_for_certificate);
        connections
    };
    let (started, _connections) = within("the end of the wait", async {
        tokio::join!(started, cancel)
    })
    .await;
    assert_eq!(started.unwrap_err().reason, "httpsSlow");
    assert!(app.phones().await.pairing.is_none());
}
