//! Whatever tells another device where the embedded relay is names a network that is just coming up.

use sealpost_testkit::wait::until_some;
use serde_json::json;

use super::*;

const ADDRESS: &str = "127.0.0.2";

/// An app whose relay has started without a network.
struct Offline {
    app: App,
    /// How many more readings of the computer's addresses find none.
    empty_readings: Arc<AtomicUsize>,
    data: tempfile::TempDir,
}

impl Offline {
    async fn start() -> Self {
        let data = tempfile::tempdir().unwrap();
        let empty_readings = Arc::new(AtomicUsize::new(usize::MAX));
        let left = Arc::clone(&empty_readings);
        let read = move || {
            let count_down = |left: usize| left.checked_sub(1);
            match left.try_update(Ordering::SeqCst, Ordering::SeqCst, count_down) {
                Ok(_) => Vec::new(),
                Err(_) => own_addresses(&[ADDRESS.to_owned()]),
            }
        };
        let keychain = Arc::new(MemoryStore::new());
        let use_network = |setup: &mut Setup| setup.local_addresses = Arc::new(read);
        let app = App::start_with(data.path(), "offline", &keychain, use_network).await;
        app.json("set_relay_running", json!({ "on": true })).await;
        Self {
            app,
            empty_readings,
            data,
        }
    }

    /// Connects the computer. As on Linux, the next reading doesn't show that yet.
    fn connect(&self) -> &App {
        self.empty_readings.store(1, Ordering::SeqCst);
        &self.app
    }
}

#[track_caller]
fn assert_names_network(text: &str) {
    assert!(text.contains(ADDRESS), "{text}");
}

#[tokio::test(flavor = "multi_thread")]
async fn first_invitation_of_a_group_names_the_network() {
    let offline = Offline::start().await;
    let group = offline.connect().start_group().await;
    assert_names_network(&offline.app.link(&group).await);
}

#[tokio::test(flavor = "multi_thread")]
async fn invitation_of_a_group_that_was_created_offline_names_the_network() {
    let offline = Offline::start().await;
    let group = offline.app.start_group().await;
    assert!(offline.app.link(&group).await.contains("@127.0.0.1:"));
    let client = &offline.connect().controller.client;
    client.start_pairing(&group).await.unwrap();
    assert_names_network(&client.groups.invitation(&group).unwrap());
}

#[tokio::test(flavor = "multi_thread")]
async fn invitation_through_a_stand_in_names_the_network() {
    let offline = Offline::start().await;
    let founder = App::fresh(offline.data.path(), "founder").await;
    let founded = founder.start_group().await;
    let group = Pair::admit(&founder, &founded, &offline.app, HistoryChoice::None).await;
    drop(founder);
    let client = &offline.app.controller.client;
    settle().await;
    client.groups.start_pairing(&group).await.unwrap();
    settle().await;
    assert!(client.groups.invitation_relay(&group) == client.relay.address());

    offline.connect();
    client.start_pairing(&group).await.unwrap();
    assert_names_network(&client.groups.invitation(&group).unwrap());
}

#[tokio::test(flavor = "multi_thread")]
async fn relay_code_names_the_network() {
    let offline = Offline::start().await;
    let code = offline.connect().controller.client.relay_code(None).await;
    assert_names_network(&code.unwrap().address);
}

#[tokio::test(flavor = "multi_thread")]
async fn short_code_for_an_invitation_names_the_network() {
    let offline = Offline::start().await;
    let group = offline.app.start_group().await;
    let app = offline.connect();
    app.json("start_code", json!({ "group": group })).await;
    let shown = async || app.controller.view().await.codes.given;
    assert_names_network(&until_some("the code", shown).await.relay);
}

#[tokio::test(flavor = "multi_thread")]
async fn short_code_for_a_text_names_the_network() {
    let offline = Offline::start().await;
    let app = offline.connect();
    app.json("send_text", json!({ "text": "hello" })).await;
    let shown = async || app.controller.view().await.codes.text_given;
    assert_names_network(&until_some("the code", shown).await.relay);
}

#[tokio::test(flavor = "multi_thread")]
async fn phone_code_names_the_network() {
    let offline = Offline::start().await;
    offline.app.start_group().await;
    let app = offline.connect();
    app.json("start_phone_pairing", json!({})).await;
    assert_names_network(&app.controller.view().await.phones.host.unwrap());
}
