use sealpost_engine::keys::{KeyItem, KeyItemName, KeyStore};

use super::*;
use crate::view::{KeychainTrouble, Passphrase, Screen};

fn passphrase(text: &str) -> Passphrase {
    Passphrase {
        passphrase: text.to_owned(),
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_missing_keychain_is_said_and_tried_again() {
    let data = tempfile::tempdir().unwrap();
    let keychain = Arc::new(MemoryStore::new());
    let troubles = [
        (KeyStoreError::Missing, KeychainTrouble::Missing),
        (KeyStoreError::Locked, KeychainTrouble::Locked),
        (KeyStoreError::Dismissed, KeychainTrouble::Dismissed),
        (KeyStoreError::Failed, KeychainTrouble::Missing),
    ];
    for (failure, kind) in troubles {
        keychain.fail_with(Some(failure));
        let app = App::start(data.path(), "default", &keychain).await;
        let view = app.controller.view().await;
        assert_eq!(view.screen, Screen::Keychain);
        assert!(app.controller.needs_attention().await);
        let shown = view.keychain.expect("it says what is wrong");
        assert_eq!((shown.kind, shown.may_choose_passphrase), (kind, true));
        let args = StartGroup {
            device_name: "Laptop".to_owned(),
            relay: RelayChoice::ThisComputer,
        };
        let refused = app.controller.start_group(args).await.err();
        assert_eq!(refused.map(|error| error.code), Some(ErrorCode::Closed));
        app.controller.try_keychain_again().await.unwrap();
        assert_eq!(app.controller.view().await.screen, Screen::Keychain);
        keychain.fail_with(None);
        app.controller.try_keychain_again().await.unwrap();
        assert_eq!(app.controller.view().await.screen, Screen::FirstStart);
        app.controller.quit().await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_passphrase_file_is_chosen_and_asked_for_at_the_next_start() {
    let data = tempfile::tempdir().unwrap();
    let keychain = Arc::new(MemoryStore::new());
    keychain.fail_with(Some(KeyStoreError::Missing));
    let app = App::start(data.path(), "default", &keychain).await;
    let short = app
        .controller
        .choose_passphrase(passphrase("short"))
        .await
        .err();
    let expected = Error::new(ErrorCode::PassphraseTooShort).with_number("min", 8);
    assert_eq!(short, Some(expected));
    app.controller
        .choose_passphrase(passphrase("correct horse"))
        .await
        .unwrap();
    assert_eq!(app.controller.view().await.screen, Screen::FirstStart);
    let group = app.start_group().await;

    let app = app.restart(data.path(), "default").await;
    assert_eq!(app.controller.view().await.screen, Screen::Passphrase);
    let wrong = app.controller.unlock(passphrase("wrong horse")).await.err();
    assert_eq!(wrong, Some(ErrorCode::PassphraseWrong.into()));
    assert_eq!(app.controller.view().await.screen, Screen::Passphrase);
    app.controller
        .unlock(passphrase("correct horse"))
        .await
        .unwrap();
    let view = app.controller.view().await;
    assert_eq!(
        (view.screen, view.groups[0].id.as_str()),
        (Screen::Ready, group.as_str())
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn keys_that_are_gone_never_lead_to_a_fresh_identity() {
    let data = tempfile::tempdir().unwrap();
    let app = App::fresh(data.path(), "default").await;
    let group = app.start_group().await;
    let me = app.group(&group).await.me.id;
    let full = Arc::clone(&app.keychain);
    app.controller.quit().await;
    drop(app);

    let emptied = Arc::new(MemoryStore::new());
    let app = App::start(data.path(), "default", &emptied).await;
    let view = app.controller.view().await;
    let shown = view.keychain.expect("it says what is wrong");
    assert_eq!(shown.kind, KeychainTrouble::Damaged);
    assert!(!shown.may_choose_passphrase, "there are keys somewhere");
    assert!(view.groups.is_empty() && emptied.is_empty());
    let refused = app
        .controller
        .choose_passphrase(passphrase("correct horse"))
        .await
        .err();
    assert_eq!(refused.map(|error| error.code), Some(ErrorCode::Closed));
    app.controller.quit().await;

    let app = App::start(data.path(), "default", &full).await;
    assert_eq!(app.group(&group).await.me.id, me);
}

#[tokio::test(flavor = "multi_thread")]
async fn who_renames_the_directory_of_lost_keys_can_begin_anew() {
    let data = tempfile::tempdir().unwrap();
    let app = App::fresh(data.path(), "default").await;
    app.start_group().await;
    app.controller.quit().await;

    let emptied = Arc::new(MemoryStore::new());
    let app = App::start(data.path(), "default", &emptied).await;
    let view = app.controller.view().await;
    assert_eq!(view.screen, Screen::Keychain);
    app.controller.quit().await;
    let shown = view.settings.data_directory;
    std::fs::rename(&shown, format!("{shown}-old")).unwrap();

    let app = App::start(data.path(), "default", &emptied).await;
    assert_eq!(app.controller.view().await.screen, Screen::FirstStart);
    app.start_group().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn keys_of_a_newer_version_are_not_called_damaged_and_both_formats_are_named() {
    /// Answers, and holds only what this version can't read.
    struct Newer;
    impl KeyStore for Newer {
        fn load(&self, _: &KeyItemName) -> Result<Option<KeyItem>, KeyStoreError> {
            Err(KeyStoreError::TooNew { found: 9, known: 2 })
        }
        fn save(&self, _: &KeyItemName, _: &KeyItem) -> Result<(), KeyStoreError> {
            panic!("keys were written over")
        }
        fn remove(&self, _: &KeyItemName) -> Result<(), KeyStoreError> {
            panic!("keys were removed")
        }
    }
    let data = tempfile::tempdir().unwrap();
    let app = App::fresh(data.path(), "default").await;
    app.start_group().await;
    let (profile, _) = app.controller.context.opened().unwrap();
    app.controller.client.groups.close().await;
    app.controller.client.open((profile, Arc::new(Newer))).await;
    let view = app.controller.view().await;
    let named = Error::new(ErrorCode::KeysTooNew)
        .with_number("found", 9)
        .with_number("known", 2);
    assert_eq!((view.screen, view.failure), (Screen::Failed, Some(named)));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_keychain_that_fails_in_the_middle_is_no_dead_end() {
    let data = tempfile::tempdir().unwrap();
    let app = App::fresh(data.path(), "default").await;
    app.keychain.fail_with(Some(KeyStoreError::Locked));
    let args = StartGroup {
        device_name: "Laptop".to_owned(),
        relay: RelayChoice::ThisComputer,
    };
    let refused = app.controller.start_group(args).await.err();
    let expected = Error::new(ErrorCode::KeychainUnusable)
        .with_word("kind", "locked")
        .with_reason("locked");
    assert_eq!(refused, Some(expected));
    let view = app.controller.view().await;
    assert_eq!(view.screen, Screen::Keychain);
    let shown = view.keychain.expect("it says what is wrong");
    assert!(shown.may_choose_passphrase, "there are no keys yet");
    app.keychain.fail_with(None);
    app.controller.try_keychain_again().await.unwrap();
    app.start_group().await;
}
