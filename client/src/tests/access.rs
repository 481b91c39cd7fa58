//! Private relays, rejected copies and junk.

use sealpost_protocol::token::{PairingSecret, PairingToken};
use sealpost_testkit::TestRelay;

use super::*;
use crate::profile::settings::RELAY_PRIVATE;

async fn start_on(app: &App, address: &str, token: Option<&str>) -> Result<String, ErrorCode> {
    let relay = RelayChoice::Address {
        address: address.to_owned(),
        access_token: token.map(str::to_owned),
    };
    let device_name = "Laptop".to_owned();
    let started = app
        .controller
        .start_group(StartGroup { device_name, relay })
        .await;
    started
        .map(|opened| opened.group)
        .map_err(|error| error.code)
}

fn named(name: &str) -> RelayUserName {
    RelayUserName {
        name: name.to_owned(),
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn new_relay_is_private_and_serves_own_and_allowed_groups() {
    let pair = Pair::new().await;
    let host = &pair.laptop.controller;
    let users = host.relay_users().await.unwrap();
    assert!(users.is_private && users.allowed.is_empty() && users.own.groups.len() == 1);
    let refused = host.revoke_group(named("(own groups)")).await.unwrap_err();
    assert_eq!(refused.code, ErrorCode::TokenNameUnknown);

    let data = tempfile::tempdir().unwrap();
    let guest = App::fresh(data.path(), "guest").await;
    let address = host.view().await.relay.addresses.remove(0);
    let wrong = format!("spa1_{}", "A".repeat(43));
    for (token, code) in [
        (None, ErrorCode::AccessTokenNeeded),
        (Some("spa1_AAAA"), ErrorCode::AccessTokenInvalid),
        (Some(wrong.as_str()), ErrorCode::AccessTokenUnknown),
    ] {
        assert_eq!(start_on(&guest, &address, token).await, Err(code));
    }
    let token = host
        .allow_group(named("Guests"))
        .await
        .unwrap()
        .access_token;
    let group = start_on(&guest, &address, Some(&token)).await.unwrap();
    let guests = Pair::of(guest, group, data).await;
    let (guest, group) = (&guests.laptop.controller, &guests.laptop_group);
    let shown = serde_json::to_string(&guest.view().await).unwrap();
    assert!(!shown.contains("spa1_"));

    host.revoke_group(named("Guests")).await.unwrap();
    settle().await;
    let check = guest.check_relay(in_group(group)).await.unwrap();
    let rejection = check.obstacle.unwrap().rejection;
    assert_eq!(rejection, RelayRejection::TokenUnknown);
    guests.laptop.send(group, "later").await;
    let access_token = host
        .allow_group(named("Guests"))
        .await
        .unwrap()
        .access_token;
    let group = group.clone();
    guest
        .set_access_token(SetAccessToken {
            group,
            access_token,
        })
        .await
        .unwrap();
    settle().await;
    assert_eq!(guests.phone.messages(&guests.phone_group).await.len(), 1);
}

#[tokio::test(flavor = "multi_thread")]
async fn private_relay_stays_private_without_its_setting() {
    let data = tempfile::tempdir().unwrap();
    let host = host_without_setting(data.path(), true).await;
    assert!(host.controller.view().await.relay.is_private);
    assert!(host.controller.relay_users().await.unwrap().is_private);
}

/// An app whose relay has run, and whose profile doesn't say whether it is private.
async fn host_without_setting(data: &Path, is_private: bool) -> App {
    let host = App::fresh(data, "host").await;
    host.start_group().await;
    let mode = SetRelayPrivate {
        is_private,
        keep_devices: false,
    };
    host.controller.set_relay_private(mode).await.unwrap();
    let profile = host.controller.client.context.profile().unwrap();
    RELAY_PRIVATE.set(&profile, &None).unwrap();
    drop(profile);
    host.restart(data, "host").await
}

#[tokio::test(flavor = "multi_thread")]
async fn relay_from_before_stays_open_and_can_keep_its_devices() {
    let data = tempfile::tempdir().unwrap();
    let host = host_without_setting(data.path(), false).await;
    let mut relay = host.controller.view().await.relay;
    assert!(!relay.is_private);

    let guest = App::fresh(data.path(), "guest").await;
    let group = start_on(&guest, &relay.addresses.remove(0), None)
        .await
        .unwrap();
    let pair = Pair::of(guest, group, data).await;
    let users = async || host.controller.relay_users().await.unwrap();
    assert_eq!(users().await.unknown_devices, 2);
    let private = SetRelayPrivate {
        is_private: true,
        keep_devices: true,
    };
    host.controller.set_relay_private(private).await.unwrap();
    let users = users().await;
    assert!(users.is_private && users.unknown_devices == 0 && users.allowed[0].devices == 2);
    pair.laptop.send(&pair.laptop_group, "still here").await;
    settle().await;
    assert_eq!(pair.phone.messages(&pair.phone_group).await.len(), 1);
}

#[tokio::test(flavor = "multi_thread")]
async fn sender_sees_whose_inbox_is_full() {
    const BLOBS_MAX: u64 = 8;
    let relay = TestRelay::start_with(|config| config.store.inbox_blobs_max = BLOBS_MAX).await;
    let data = tempfile::tempdir().unwrap();
    let laptop = App::fresh(data.path(), "laptop").await;
    let group = start_on(&laptop, &relay.address().to_text(), None)
        .await
        .unwrap();
    let Pair {
        laptop,
        phone,
        _data,
        ..
    } = Pair::of(laptop, group.clone(), data).await;
    drop(phone);
    // The sender has a reserved share, which holds as many blobs again.
    for _ in 0..=2 * BLOBS_MAX {
        laptop.send(&group, "more").await;
    }
    settle().await;
    let full = Some(RelayRejection::InboxFull);
    let waiting = laptop.window.group(&group).waiting.remove(0);
    assert_eq!((waiting.name.as_str(), waiting.rejection), ("Phone", full));
    let last = laptop.messages(&group).await.pop().unwrap();
    assert_eq!(last.delivery.unwrap().recipients[0].rejection, full);
    let check = laptop
        .controller
        .check_relay(in_group(&group))
        .await
        .unwrap();
    assert_eq!(check.obstacle.unwrap().name.as_deref(), Some("Phone"));
}

#[tokio::test(flavor = "multi_thread")]
async fn junk_is_one_issue_with_a_count_and_no_notification() {
    let data = tempfile::tempdir().unwrap();
    let app = App::fresh(data.path(), "default").await;
    let group = app.start_group().await;
    let mut forged = crate::parse_invitation(&app.link(&group).await).unwrap();
    forged.token = PairingToken::new(forged.token.keys(), PairingSecret::from_bytes([7; 32]));
    let mut strangers = Vec::new();
    for name in ["one", "two", "three"] {
        let stranger = App::fresh(data.path(), name).await;
        stranger.join(&forged.to_link().unwrap()).await;
        strangers.push(stranger);
    }
    let list = async || {
        let args = ReadIssues {
            group: None,
            before: None,
            limit: 9,
        };
        app.controller.delivery_issues(args).await.unwrap().issues
    };
    settle().await;
    let issues = list().await;
    assert!(issues.len() == 1 && issues[0].code == JUNK_CODE);
    assert_eq!(issues[0].args["count"], crate::ErrorArgument::Number(3));
    assert_eq!(app.window.view().issue_count, 1);
    assert!(app.window.notices.lock().unwrap().is_empty());
    let dismissed = IssueIn {
        group,
        issue: issues[0].id,
    };
    assert_eq!(app.controller.dismiss_issue(dismissed).await, Ok(true));
    assert!(list().await.is_empty());
    assert_eq!(app.controller.view().await.issue_count, 0);
}
