//! What ends the pause after unopened notifications, and what doesn't.

use super::*;

impl Subscribed {
    /// Asserts that the next minute brings one request on each channel.
    async fn accept_both(&self) {
        self.skip_minute().await;
        let requests = self.server.take::<2>();
        let are_ntfy = requests.map(|request| request.head.starts_with("post /topic "));
        assert_ne!(are_ntfy[0], are_ntfy[1]);
    }

    /// Turns ntfy on beside Web Push, and ignores four notifications. The pause is then 8 minutes.
    async fn ignore_both_channels(&self) {
        let topic = json!({ "url": self.server.url("topic") });
        self.call("set_phone_ntfy", topic).await.unwrap();
        for _ in 0..4 {
            self.app.clock.advance(10 * 60_000);
            self.send("ignored").await;
            self.accept_both().await;
        }
    }

    async fn assert_held_back(&self) {
        self.send("held back").await;
        self.assert_silent().await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn only_the_phones_own_seen_ends_the_backoff_of_both_channels() {
    let Some(rig) = Subscribed::start().await else {
        return;
    };
    let other = Page::pair(&rig.app, &rig.page.group).await;
    rig.ignore_both_channels().await;
    let position = rig.send("read elsewhere").await;
    let read = json!({ "position": position });
    rig.call("mark_read", read).await.unwrap();
    other
        .ask(json!({ "type": "seen", "position": position }))
        .await;
    settle().await;
    for on in [true, false] {
        rig.call("mute_group", json!({ "on": on })).await.unwrap();
    }
    rig.subscribe("muted", json!(["another group"])).await;
    let deleted = rig.send("deleted").await;
    rig.app.delete_at(&rig.page.group, deleted).await;
    rig.assert_held_back().await;

    let position = rig.send("seen").await;
    rig.page
        .ask(json!({ "type": "seen", "position": position }))
        .await;
    rig.send("after the look").await;
    rig.accept_both().await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn backoff_and_its_end_both_survive_a_restart() {
    let Some(rig) = Subscribed::start().await else {
        return;
    };
    rig.ignore_both_channels().await;
    let rig = rig.restart().await;
    rig.send("first after the restart").await;
    rig.accept_both().await;
    rig.assert_held_back().await;

    rig.look().await;
    rig.accept_both().await;
    let rig = rig.restart().await;
    for _ in 0..2 {
        rig.send("prompt again").await;
        rig.accept_both().await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn held_notification_leaves_out_what_was_deleted_or_muted_meanwhile() {
    let Some(rig) = Subscribed::start().await else {
        return;
    };
    let other_group = rig.app.start_group().await;
    rig.subscribe("show", json!("text")).await;
    for group in [&other_group, &rig.page.group] {
        rig.pause().await;
        rig.app.send(group, "ignored").await;
        rig.ignored_in(group).await;
    }
    rig.app.send(&other_group, "muted").await;
    rig.send("kept").await;
    let deleted = rig.send("deleted").await;
    rig.assert_silent().await;
    rig.app.delete_at(&rig.page.group, deleted).await;
    let muted = json!({ "group": other_group, "on": true });
    rig.app.json("mute_group", muted).await;
    assert_eq!(rig.notified().await, "Laptop: kept");
}
