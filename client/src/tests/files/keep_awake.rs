//! Which transfers keep the computer awake.

use super::*;

impl App {
    /// Lets time pass, and returns whether the computer is kept awake.
    pub(in crate::tests) fn is_kept_awake_after(&self, step_ms: u64) -> bool {
        self.controller.keep_awake_if_needed();
        self.clock.advance(step_ms);
        self.controller.keep_awake_if_needed();
        self.window.is_kept_awake.load(Ordering::SeqCst)
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn file_keeps_both_computers_awake_for_a_while_and_a_text_does_not() {
    let scene = Scene::new().await;
    let apps = [&scene.sender.app, &scene.recipient.app];
    scene.say("hello").await;
    assert!(!apps.iter().any(|app| app.is_kept_awake_after(0)));
    scene.offer_bytes("note", b"a").await;
    for app in apps {
        assert!(app.is_kept_awake_after(0));
        assert!(!app.is_kept_awake_after(60_000));
    }
}
