//! Moving the keys between keychain and passphrase, and locking.

use super::*;
use crate::view::{
    AutoLock, ChangePassphrase, MarkRead, Passphrase, RelayState, Screen, SetSettings, Showing,
};

fn change(current: &str, passphrase: &str) -> ChangePassphrase {
    ChangePassphrase {
        current: current.to_owned(),
        passphrase: passphrase.to_owned(),
    }
}

fn passphrase(text: &str) -> Passphrase {
    Passphrase {
        passphrase: text.to_owned(),
    }
}

fn code<T>(answer: Result<T, Error>) -> Option<ErrorCode> {
    answer.err().map(|error| error.code)
}

#[tokio::test(flavor = "multi_thread")]
async fn keys_move_to_a_passphrase_and_back_with_all_that_they_open() {
    let data = tempfile::tempdir().unwrap();
    let app = App::fresh(data.path(), "default").await;
    let group = app.start_group().await;
    let me = app.group(&group).await.me.id;
    assert_eq!(app.keychain.len(), 1, "the profile's secret");

    let short = app.controller.change_passphrase(change("", "short")).await;
    assert_eq!(code(short), Some(ErrorCode::PassphraseTooShort));
    app.controller
        .change_passphrase(change("", "the first one"))
        .await
        .unwrap();
    assert!(app.keychain.is_empty(), "nothing is left behind");
    assert_eq!(app.group(&group).await.me.id, me);

    let app = app.restart(data.path(), "default").await;
    assert_eq!(app.controller.view().await.screen, Screen::Passphrase);
    app.controller
        .unlock(passphrase("the first one"))
        .await
        .unwrap();
    assert_eq!(app.group(&group).await.me.id, me);
    let relay = app.controller.view().await.relay;
    assert_eq!(relay.state, RelayState::On, "the relay's key moved too");

    let wrong = change("not the one", "the second one");
    let wrong = app.controller.change_passphrase(wrong).await;
    assert_eq!(code(wrong), Some(ErrorCode::PassphraseWrong));
    assert_eq!(app.group(&group).await.me.id, me, "all is open as before");
    app.controller
        .change_passphrase(change("the first one", "the second one"))
        .await
        .unwrap();

    let app = app.restart(data.path(), "default").await;
    let old = app.controller.unlock(passphrase("the first one")).await;
    assert_eq!(code(old), Some(ErrorCode::PassphraseWrong));
    app.controller
        .unlock(passphrase("the second one"))
        .await
        .unwrap();
    app.controller
        .remove_passphrase(passphrase("the second one"))
        .await
        .unwrap();
    assert_eq!(app.keychain.len(), 1);
    let app = app.restart(data.path(), "default").await;
    assert_eq!(app.controller.view().await.screen, Screen::Ready);
    assert_eq!(app.group(&group).await.me.id, me);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_keychain_that_fails_on_the_way_back_leaves_the_passphrase_in_force() {
    let data = tempfile::tempdir().unwrap();
    let app = App::fresh(data.path(), "default").await;
    let group = app.start_group().await;
    app.controller
        .change_passphrase(change("", "the passphrase"))
        .await
        .unwrap();
    app.keychain.fail_with(Some(KeyStoreError::Locked));
    let failed = app
        .controller
        .remove_passphrase(passphrase("the passphrase"))
        .await;
    assert_eq!(code(failed), Some(ErrorCode::KeychainUnusable));
    app.group(&group).await;
    let app = app.restart(data.path(), "default").await;
    app.controller
        .unlock(passphrase("the passphrase"))
        .await
        .unwrap();
    app.group(&group).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_locked_app_shows_nothing_until_it_is_opened_and_its_relay_goes_on() {
    let data = tempfile::tempdir().unwrap();
    let app = App::fresh(data.path(), "default").await;
    let group = app.start_group().await;
    app.controller
        .change_passphrase(change("", "the passphrase"))
        .await
        .unwrap();
    app.controller.lock().await.unwrap();
    let view = app.controller.view().await;
    assert_eq!(view.screen, Screen::Passphrase);
    assert!(view.groups.is_empty());
    assert_eq!(view.relay.state, RelayState::On);
    let late = app.controller.lock().await;
    assert_eq!(code(late), Some(ErrorCode::Closed));
    app.controller
        .unlock(passphrase("the passphrase"))
        .await
        .unwrap();
    app.group(&group).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_locked_keychain_opens_the_app_again_when_it_is_tried() {
    let data = tempfile::tempdir().unwrap();
    let app = App::fresh(data.path(), "default").await;
    let group = app.start_group().await;
    app.controller.lock().await.unwrap();
    assert_eq!(app.controller.view().await.screen, Screen::Keychain);
    app.controller.try_keychain_again().await.unwrap();
    app.group(&group).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn nothing_looks_like_a_first_start_while_keys_move_or_the_app_locks() {
    let data = tempfile::tempdir().unwrap();
    let app = App::fresh(data.path(), "default").await;
    app.start_group().await;
    settle().await;
    assert_eq!(app.window.view().screen, Screen::Ready);
    app.window.screens.lock().unwrap().clear();
    let asking = app.controller.clone();
    // Whoever asks at any moment sees one of the screens that are meant.
    let asked = tokio::spawn(async move {
        let mut seen = Vec::new();
        loop {
            let view = asking.view().await;
            if view.screen == Screen::Ready && view.groups.is_empty() {
                seen.push(Screen::FirstStart);
            }
            seen.push(view.screen);
            if view.screen == Screen::Passphrase {
                return seen;
            }
            tokio::task::yield_now().await;
        }
    });
    app.controller
        .change_passphrase(change("", "the passphrase"))
        .await
        .unwrap();
    let wrong = change("not the one", "the second one");
    let wrong = app.controller.change_passphrase(wrong).await;
    assert_eq!(code(wrong), Some(ErrorCode::PassphraseWrong));
    app.controller.lock().await.unwrap();
    let mut asked = asked.await.unwrap();
    asked.dedup();
    assert_eq!(asked, [Screen::Ready, Screen::Passphrase]);
    settle().await;
    let told = app.window.screens.lock().unwrap().clone();
    let meant: &[&[Screen]] = &[&[Screen::Ready, Screen::Passphrase], &[Screen::Passphrase]];
    assert!(meant.contains(&told.as_slice()), "{told:?}");
}

#[tokio::test(flavor = "multi_thread")]
async fn messages_that_arrive_keep_no_app_open() {
    let pair = Pair::new().await;
    let phone = &pair.phone;
    let locking = SetSettings {
        auto_lock: Some(AutoLock::AfterMinutes),
        auto_lock_minutes: Some(10),
        ..SetSettings::default()
    };
    phone.controller.set_settings(locking).await.unwrap();
    phone.controller.used().await.unwrap();
    let mut messages = 0;
    let mut arrive = async |added_ms: u64| {
        phone.clock.advance(added_ms);
        messages += 1;
        pair.laptop.send(&pair.laptop_group, "one more").await;
        settle().await;
        let rows = phone.messages(&pair.phone_group).await;
        assert_eq!(rows.len(), messages);
        // What the window does by itself when a message arrives.
        for group in [None, Some(pair.phone_group.clone())] {
            let issues = false;
            phone
                .controller
                .showing(Showing { group, issues })
                .await
                .unwrap();
        }
        let read = MarkRead {
            group: pair.phone_group.clone(),
            position: rows.last().unwrap().position,
        };
        phone.controller.mark_read(read).await.unwrap();
        phone.controller.lock_if_unused().await;
    };
    let is_open = || phone.controller.context.opened().is_ok();
    arrive(500_000).await;
    assert!(is_open());
    phone.controller.used().await.unwrap();
    arrive(500_000).await;
    assert!(is_open(), "it was used since");
    phone.clock.advance(150_000);
    phone.controller.lock_if_unused().await;
    assert!(!is_open(), "nobody has used it for longer than was chosen");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_damaged_key_file_is_not_blamed_on_the_keychain() {
    const WORDS: &str = "correct horse battery";
    let data = tempfile::tempdir().unwrap();
    let app = App::fresh(data.path(), "default").await;
    app.start_group().await;
    let controller = &app.controller;
    controller
        .change_passphrase(change("", WORDS))
        .await
        .unwrap();
    let path = controller.context.opened().unwrap().0.key_file_path();
    let whole = std::fs::read(&path).unwrap();
    std::fs::write(&path, &whole[..whole.len() / 2]).unwrap();
    std::fs::remove_file(path.with_added_extension("copy")).unwrap();
    let unusable = Err(Error::new(ErrorCode::KeyFileUnusable).with_reason("damaged"));
    controller.lock().await.unwrap();
    assert_eq!(controller.unlock(passphrase(WORDS)).await, unusable);
    std::fs::write(&path, whole).unwrap();
    controller.unlock(passphrase(WORDS)).await.unwrap();
}
