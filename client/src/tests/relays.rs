//! Groups with several relays: standing in, changing the list, and removing a host.
//!
//! There is no mDNS here and every address is private, so a member approves each relay that it
//! uses.

use sealpost_protocol::key::NoiseSecret;
use sealpost_testkit::TestRelay;
use sealpost_testkit::wait::until_some;

use super::*;

/// How long a copy may go without a confirmation before it is pushed to every relay.
const SPREAD_AFTER: Duration = Duration::from_secs(5);

impl App {
    async fn relays(&self, group: &str) -> GroupRelaysView {
        self.controller.group_relays(in_group(group)).await.unwrap()
    }

    /// The group's only server.
    async fn server(&self, group: &str) -> GroupRelayView {
        let mut relays = self.relays(group).await.relays.into_iter();
        relays
            .find(|relay| relay.kind == GroupRelayKind::Server)
            .expect("a server is listed")
    }

    async fn stand_in(&self, group: &str, on: bool) -> Result<(), Error> {
        self.controller
            .set_stand_in(SetStandIn {
                group: Some(group.to_owned()),
                on,
            })
            .await
    }

    async fn add_server(
        &self,
        group: &str,
        server: &TestRelay,
        token: Option<String>,
    ) -> Result<GroupRelayView, Error> {
        let args = AddRelay {
            group: group.to_owned(),
            address: server.address().to_text(),
            access_token: token,
            prefer: true,
        };
        self.controller.add_relay(args).await
    }

    async fn approve(&self, group: &str, address: &str) {
        let approved = self.controller.approve_relay(relay_in(group, address));
        approved.await.expect("the relay is listed");
    }

    async fn switch_relay_off(&self) {
        self.controller
            .set_relay_running(SetRelayRunning { on: false })
            .await
            .unwrap();
    }
}

fn relay_in(group: &str, relay: &str) -> RelayIn {
    RelayIn {
        group: group.to_owned(),
        relay: relay.to_owned(),
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn joining_opens_no_port_and_the_profile_is_asked_once() {
    let Pair {
        laptop,
        phone,
        laptop_group,
        phone_group: group,
        _data: data,
    } = Pair::new().await;
    assert_eq!(phone.relays(&group).await.relays[0].name, "Laptop");
    assert_eq!(
        phone.group_json(&group).await["standInOffer"]["host"],
        "Laptop"
    );
    assert!(laptop.group_json(&laptop_group).await["standInOffer"].is_null());

    phone.stand_in(&group, false).await.unwrap();
    let phone = phone.restart(data.path(), "phone").await;
    assert!(phone.group_json(&group).await["standInOffer"].is_null());
    let relay = phone.controller.view().await.relay;
    assert_eq!((relay.state, relay.receive_port), (RelayState::Off, 0));
}

#[tokio::test(flavor = "multi_thread")]
async fn stand_in_carries_messages_while_the_founders_relay_is_off() {
    let pair = Pair::new().await;
    pair.phone.stand_in(&pair.phone_group, true).await.unwrap();
    settle().await;
    let address = pair.phone.controller.view().await.relay.addresses.remove(0);
    pair.laptop.approve(&pair.laptop_group, &address).await;
    pair.laptop.switch_relay_off().await;
    pair.laptop.send(&pair.laptop_group, "still here").await;
    pass(SPREAD_AFTER).await;
    assert_eq!(pair.phone.messages(&pair.phone_group).await.len(), 1);
    let group = pair.laptop.group(&pair.laptop_group).await;
    assert_eq!(
        (group.connection.state, group.issue_count),
        (ConnectionState::Connected, 0)
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn device_joins_by_short_code_while_the_founder_is_off_and_later_meets_it() {
    let Pair {
        laptop,
        phone,
        phone_group: group,
        _data: data,
        ..
    } = Pair::new().await;
    phone.stand_in(&group, true).await.unwrap();
    let keychain = Arc::clone(&laptop.keychain);
    let founders_relay = laptop.controller.view().await.relay.addresses.remove(0);
    drop(laptop);
    settle().await;
    phone
        .controller
        .start_pairing(in_group(&group))
        .await
        .unwrap();
    settle().await;
    let address = phone.controller.view().await.relay.addresses.remove(0);
    assert!(phone.link(&group).await.starts_with(&address));
    phone
        .json("start_code", serde_json::json!({ "group": group }))
        .await;
    let code = until_some("the code", async || {
        let given = phone.controller.view().await.codes.given?;
        Some(serde_json::json!({ "code": given.code?, "relay": given.relay }))
    })
    .await;

    let tablet = App::fresh(data.path(), "tablet").await;
    let invitation = tablet.json("take_code", code).await["invitation"].take();
    let join = serde_json::json!({ "deviceName": "Tablet", "invitation": invitation });
    tablet.json("join_group", join).await;
    settle().await;
    let request = phone
        .window
        .group(&group)
        .pairing
        .unwrap()
        .requests
        .remove(0);
    let accepted = AcceptRequest {
        history: HistoryChoice::None,
        group,
        request: request.id,
    };
    phone.controller.accept_request(accepted).await.unwrap();
    settle().await;
    let members = |app: &App| app.window.view().groups[0].members.len();
    assert_eq!(members(&tablet), 2);

    let group = tablet.controller.view().await.groups.remove(0).id;
    tablet.approve(&group, &founders_relay).await;
    drop(phone);
    let laptop = App::start(data.path(), "laptop", &keychain).await;
    pass(RECONNECT_MAX).await;
    assert_eq!(members(&laptop), 2);
}

#[tokio::test(flavor = "multi_thread")]
async fn stand_in_avoids_busy_ports_and_needs_a_private_relay() {
    let data = tempfile::tempdir().unwrap();
    let host = App::fresh(data.path(), "host").await;
    let text = host.link(&host.start_group().await).await;
    let busy = host.controller.view().await.relay;
    let same_ports = |setup: &mut Setup| setup.usual_ports = (busy.receive_port, busy.push_port);
    let app = App::start_with(
        data.path(),
        "guest",
        &Arc::new(MemoryStore::new()),
        same_ports,
    )
    .await;
    let is_offered = async |text: &str| {
        let args = ReadInvitation {
            text: text.to_owned(),
        };
        app.controller.stand_in_offer(args).await.unwrap().is_some()
    };
    assert!(is_offered(&text).await);
    assert!(!is_offered(&text.replace("127.0.0.1", "relay.example")).await);

    let group = app.join(&text).await;
    app.stand_in(&group, true).await.unwrap();
    assert_eq!(app.controller.view().await.relay.state, RelayState::On);
    assert_eq!(app.relays(&group).await.stand_in, StandInState::On);

    let open = SetRelayPrivate {
        is_private: false,
        keep_devices: false,
    };
    app.controller.set_relay_private(open).await.unwrap();
    assert_eq!(app.relays(&group).await.stand_in, StandInState::NotPrivate);
    assert_eq!(
        app.stand_in(&group, true).await.unwrap_err().reason,
        "standInOpen"
    );
    assert!(!is_offered(&text).await);
}

#[tokio::test(flavor = "multi_thread")]
async fn adding_the_home_relay_at_a_new_address_moves_the_group_there() {
    let data = tempfile::tempdir().unwrap();
    let app = App::fresh(data.path(), "default").await;
    let start = || {
        TestRelay::builder()
            .key(NoiseSecret::from_bytes([7; 32]))
            .start()
    };
    let (old, new) = (start().await, start().await);
    let args = StartGroup {
        device_name: "Laptop".to_owned(),
        relay: RelayChoice::Address {
            address: old.address().to_text(),
            access_token: None,
        },
    };
    let group = app.controller.start_group(args).await.unwrap().group;
    let added = app.add_server(&group, &new, None).await.unwrap();
    assert_eq!(added.address, Some(new.address().to_text()));
}

#[tokio::test(flavor = "multi_thread")]
async fn embedded_relay_adopts_the_key_of_the_command() {
    let data = tempfile::tempdir().unwrap();
    let path = data.path().join("default/relay/keypair.hex");
    let key = sealpost_relay::key_file::load_or_create(&path).unwrap();
    let app = App::fresh(data.path(), "default").await;
    app.start_group().await;
    let address = app.controller.view().await.relay.addresses.remove(0);
    assert_eq!(
        *crate::read_address(&address).unwrap().public_key(),
        key.public()
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn damaged_key_of_the_command_is_reported_and_adopted_once_restored() {
    let data = tempfile::tempdir().unwrap();
    let path = data.path().join("default/relay/keypair.hex");
    let key = sealpost_relay::key_file::load_or_create(&path).unwrap();
    let whole = std::fs::read(&path).unwrap();
    std::fs::write(&path, &whole[..20]).unwrap();
    let app = App::fresh(data.path(), "default").await;
    let args = StartGroup {
        device_name: "Laptop".to_owned(),
        relay: RelayChoice::ThisComputer,
    };
    let error = app.controller.start_group(args).await.err().unwrap();
    assert_eq!(error.code, ErrorCode::RelayStoreUnusable);
    assert_eq!(error.reason, "key");

    std::fs::write(&path, whole).unwrap();
    app.start_group().await;
    let address = app.controller.view().await.relay.addresses.remove(0);
    assert_eq!(
        *crate::read_address(&address).unwrap().public_key(),
        key.public()
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn server_is_tested_before_it_is_added() {
    let data = tempfile::tempdir().unwrap();
    let app = App::fresh(data.path(), "default").await;
    let group = app.start_group().await;
    let mut server = TestRelay::start().await;
    let token = server.make_private("Home").to_text();
    let refusal = async |server: &TestRelay, token| {
        app.add_server(&group, server, token)
            .await
            .err()
            .unwrap()
            .code
    };
    assert_eq!(refusal(&server, None).await, ErrorCode::AccessTokenNeeded);
    let wrong = format!("spa1_{}", "A".repeat(43));
    assert_eq!(
        refusal(&server, Some(wrong)).await,
        ErrorCode::AccessTokenUnknown
    );
    server.stop().await;
    assert_eq!(
        refusal(&server, Some(token)).await,
        ErrorCode::RelayUnreachable
    );
    assert_eq!(app.relays(&group).await.relays.len(), 1);
}

#[tokio::test(flavor = "multi_thread")]
async fn group_moves_to_a_private_server_and_the_history_shows_who_did_it() {
    let (pair, server) = (Pair::new().await, TestRelay::start().await);
    let (phone, group) = (&pair.phone, &pair.phone_group);
    let token = server.make_private("Home").to_text();
    let added = pair
        .laptop
        .add_server(&pair.laptop_group, &server, Some(token))
        .await;
    assert_eq!(added.unwrap().state, GroupRelayState::Preferred);
    pass(SPREAD_AFTER).await;
    let listed = phone.server(group).await;
    assert!(listed.needs_approval);
    assert_eq!(listed.added_by.as_deref(), Some("Laptop"));
    phone.approve(group, listed.key.get(..8).unwrap()).await;
    pair.laptop.switch_relay_off().await;
    pair.laptop.send(&pair.laptop_group, "moved").await;
    pass(SPREAD_AFTER).await;
    assert_eq!(phone.messages(group).await.len(), 1);

    let changes = phone
        .controller
        .relay_history(in_group(group))
        .await
        .unwrap();
    let newest = (
        changes[0].kind,
        changes[0].by.as_str(),
        changes[0].server.as_deref(),
    );
    assert_eq!(
        newest,
        (RelayChangeKind::Preferred, "Laptop", Some("127.0.0.1"))
    );
    let args = ReadHistory {
        group: group.clone(),
        before: None,
        limit: 50,
    };
    let released = phone.controller.membership_history(args).await.unwrap();
    assert!(
        released
            .entries
            .iter()
            .all(|entry| !entry.details.event.starts_with("server"))
    );
    let export = pair._data.path().join("export.txt");
    phone
        .controller
        .client
        .backups
        .export_text(export.clone())
        .await
        .unwrap();
    assert!(
        std::fs::read_to_string(export)
            .unwrap()
            .contains("Laptop preferred 127.0.0.1")
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn only_its_host_retires_a_relay_and_never_the_last_one() {
    let pair = Pair::new().await;
    let (laptop, phone) = (
        (&pair.laptop, &pair.laptop_group),
        (&pair.phone, &pair.phone_group),
    );
    for ((app, group), relay, reason) in [
        (laptop, "laptop", "last"),
        (phone, "Laptop", "relayHosted"),
        (phone, "", "notListed"),
    ] {
        let refused = app.controller.retire_relay(relay_in(group, relay)).await;
        assert_eq!(refused.err().unwrap().reason, reason);
    }
    let (app, group) = phone;
    app.stand_in(group, true).await.unwrap();
    let retired = app
        .controller
        .retire_relay(relay_in(group, "Phone"))
        .await
        .unwrap();
    assert_eq!(retired.state, GroupRelayState::Retired);
    assert_eq!(app.relays(group).await.stand_in, StandInState::Off);
}

#[tokio::test(flavor = "multi_thread")]
async fn removal_drops_the_hosts_relay_and_keeps_its_server_only_on_request() {
    for keep_servers in [false, true] {
        let (pair, server) = (Pair::new().await, TestRelay::start().await);
        let (app, group) = (&pair.phone, &pair.phone_group);
        pair.laptop
            .add_server(&pair.laptop_group, &server, None)
            .await
            .unwrap();
        pass(SPREAD_AFTER).await;
        app.approve(group, &server.address().to_text()).await;
        settle().await;
        assert_eq!(
            app.server(group).await.connection.state,
            ConnectionState::Connected
        );
        let member = app.group(group).await.members.remove(0).id;
        let mut removal = RemoveMember {
            group: group.clone(),
            member: member.clone(),
            keep_servers: false,
            stand_in: false,
        };
        let args = MemberIn {
            group: group.clone(),
            member,
        };
        let preview = app.controller.removal_preview(args).await.unwrap();
        assert!(preview.hosts_relay && preview.can_stand_in);
        assert_eq!(preview.servers, ["127.0.0.1"]);
        assert!(preview.dropping.leaves_no_relay && !preview.keeping.leaves_no_relay);

        (removal.keep_servers, removal.stand_in) = (keep_servers, !keep_servers);
        app.controller.remove_member_with(removal).await.unwrap();
        let mut left = app.relays(group).await.relays;
        left.retain(|relay| relay.state != GroupRelayState::Dropped);
        let expected = if keep_servers { "127.0.0.1" } else { "Phone" };
        assert_eq!(
            Vec::from_iter(left.into_iter().map(|relay| relay.name)),
            [expected]
        );
        settle().await;
        let removed = pair.laptop.window.group(&pair.laptop_group);
        assert_eq!(removed.status_reason, Some(StatusReason::Removed));
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn relay_that_runs_only_for_a_phones_code_stands_in_only_on_request() {
    let pair = Pair::new().await;
    let (app, group) = (&pair.phone, &pair.phone_group);
    app.phone_code().await;
    settle().await;
    assert_eq!(app.relays(group).await.relays.len(), 1);

    app.stand_in(group, true).await.unwrap();
    app.controller.client.cancel_phone_pairing().await.unwrap();
    assert_eq!(app.relays(group).await.stand_in, StandInState::On);
}

#[tokio::test(flavor = "multi_thread")]
async fn removed_founders_relay_gets_no_token_and_is_not_shared() {
    let pair = Pair::new().await;
    let (app, group) = (&pair.phone, &pair.phone_group);
    let member = app.group(group).await.members.remove(0).id;
    let mut removal = RemoveMember {
        group: group.clone(),
        member,
        keep_servers: false,
        stand_in: false,
    };
    removal.stand_in = true;
    app.controller.remove_member_with(removal).await.unwrap();

    let refused = app.controller.set_access_token(SetAccessToken {
        group: group.clone(),
        access_token: format!("spa1_{}", "A".repeat(43)),
    });
    assert_eq!(refused.await.unwrap_err().reason, "dropped");
    let shared = async |group| {
        app.controller
            .client
            .relay_code(group)
            .await
            .unwrap()
            .address
    };
    assert_eq!(shared(Some(group.as_str())).await, shared(None).await);
}
