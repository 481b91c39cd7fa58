//! Checks that relay announcement and discovery follow the user's settings. These tests receive no
//! mDNS traffic. Real discovery is tested separately, on an isolated network.

use super::*;
use crate::view::{LookForRelays, NetworkState, SetSettings};

#[tokio::test(flavor = "multi_thread")]
async fn relays_are_looked_for_while_the_list_is_shown_and_the_person_wants_it() {
    let data = tempfile::tempdir().unwrap();
    let app = App::fresh(data.path(), "default").await;
    let state = async || app.controller.view().await.network.state;
    assert_eq!(state().await, NetworkState::Idle);
    let look = async |on| app.controller.look_for_relays(LookForRelays { on }).await;
    look(true).await.unwrap();
    assert_eq!(
        state().await,
        NetworkState::Blocked,
        "nothing is heard here"
    );
    look(false).await.unwrap();
    assert_eq!(state().await, NetworkState::Idle);
    let never = SetSettings {
        find_relays: Some(false),
        ..SetSettings::default()
    };
    app.controller.set_settings(never).await.unwrap();
    look(true).await.unwrap();
    assert_eq!(state().await, NetworkState::Blocked);
    let is_idle = || app.controller.relay_list(|list| list.is_idle());
    assert!(is_idle());
    let again = SetSettings {
        find_relays: Some(true),
        ..SetSettings::default()
    };
    app.controller.set_settings(again).await.unwrap();
    assert!(!is_idle(), "the list is still shown");
    look(false).await.unwrap();
    assert!(is_idle());
}

#[tokio::test(flavor = "multi_thread")]
async fn nobody_is_asked_for_a_list_in_a_hidden_window() {
    let data = tempfile::tempdir().unwrap();
    let app = App::fresh(data.path(), "default").await;
    let is_idle = || app.controller.relay_list(|list| list.is_idle());
    let look = async |on| app.controller.look_for_relays(LookForRelays { on }).await;
    look(true).await.unwrap();
    assert!(!is_idle());
    app.controller.handle_window_closed().await;
    assert_eq!(app.window.hidden.load(Ordering::SeqCst), 1);
    assert!(is_idle());
    // Its page may still change what it shows, and the person what they want.
    look(false).await.unwrap();
    look(true).await.unwrap();
    app.controller
        .set_settings(SetSettings::default())
        .await
        .unwrap();
    assert!(is_idle());
    app.controller.show();
    assert!(!is_idle());
    app.controller.handle_window_closed().await;
    look(false).await.unwrap();
    app.controller.show();
    assert!(is_idle(), "there is no list any more");
}

#[tokio::test(flavor = "multi_thread")]
async fn every_group_is_watched_over_unless_the_person_does_not_want_it() {
    let data = tempfile::tempdir().unwrap();
    let app = App::fresh(data.path(), "default").await;
    let group = app.start_group().await;
    let is_watched = |app: &App| app.controller.client.groups.browses(&group);
    assert!(is_watched(&app));
    let choose = |find, announce| SetSettings {
        find_relays: Some(find),
        announce_relay: Some(announce),
        ..SetSettings::default()
    };
    app.controller
        .set_settings(choose(false, false))
        .await
        .unwrap();
    assert!(!is_watched(&app));
    let app = app.restart(data.path(), "default").await;
    let settings = app.controller.view().await.settings;
    assert!(
        !settings.find_relays && !settings.announce_relay,
        "it is kept"
    );
    assert!(!is_watched(&app));
    app.controller
        .set_settings(choose(true, true))
        .await
        .unwrap();
    assert!(is_watched(&app));
    // Where nothing may be announced nothing is, whatever the person chose.
    assert!(!app.controller.view().await.relay.is_announced);
}
