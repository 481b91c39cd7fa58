//! The progress of a group's upgrade, as the window and the command line get it.

use sealpost_engine::core::namespace::Namespace;
use sealpost_engine::keys::GroupKeys;
use sealpost_engine::profile::database_path;

use super::*;
use crate::rpc::Connection;

/// Creates a profile with a group whose pages count as unscrubbed, like those of release 0.3.
async fn profile_to_upgrade(data: &Path) -> Setup {
    let app = App::fresh(data, "default").await;
    let group = Namespace::parse(&app.start_group().await).unwrap();
    let context = &app.controller.context;
    let (setup, id) = (context.setup.clone(), context.profile().unwrap().id());
    let item = context
        .opened()
        .unwrap()
        .1
        .load(&KeyItemName::group(&id, &group));
    let keys = GroupKeys::decode(&item.unwrap().unwrap(), &id).unwrap();
    drop(app);
    let database = rusqlite::Connection::open(database_path(&setup.directory(), &group)).unwrap();
    let key = format!("x'{}'", hex::encode(keys.database_key()));
    database.pragma_update(None, "key", key).unwrap();
    database.pragma_update(None, "user_version", 0).unwrap();
    setup
}

#[tokio::test(flavor = "multi_thread")]
async fn a_command_and_a_daemon_are_told_the_progress_and_the_end() {
    for mode in [Mode::Command, Mode::Resident] {
        let data = tempfile::tempdir().unwrap();
        let (reporter, reports) = std::sync::mpsc::channel();
        let setup = Setup {
            mode,
            on_upgrade: Arc::new(move |percent| reporter.send(percent).unwrap()),
            ..profile_to_upgrade(data.path()).await
        };
        let api = Connection::open(setup, Box::new(|| None)).await.unwrap();
        assert_eq!(api.state().await.unwrap().groups.len(), 1);
        api.close().await;
        let reports = Vec::from_iter(reports.try_iter());
        let is_complete = matches!(reports[..], [Some(0), .., Some(1..), None]);
        assert!(is_complete, "{mode:?}: {reports:?}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn the_window_shows_the_progress_on_the_starting_screen_also_after_unlocking() {
    let data = tempfile::tempdir().unwrap();
    let app = App::fresh(data.path(), "default").await;
    app.start_group().await;
    app.controller.lock().await.unwrap();

    app.controller.context.report_upgrade(Some(40));
    settle().await;
    assert_eq!(app.window.view().screen, Screen::Starting);
    assert_eq!(app.window.view().upgrade_percent, Some(40));
    app.controller.context.report_upgrade(None);
    settle().await;
    assert_eq!(app.window.view().upgrade_percent, None);
}
