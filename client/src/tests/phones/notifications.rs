//! Web Push and ntfy, from a phone's subscription to the request that a service receives.

mod backoff;
mod push_server;

use sealpost_protocol::link::feed::NOTIFICATIONS_KEY;
use sealpost_testkit::wait::until_async;
use serde_json::{Value, json};

use self::push_server::{PushServer, Request};
use super::conversation::{MARKER, Page, texts_in};
use super::*;

/// How long a message waits before it is notified.
const GRACE: Duration = Duration::from_secs(5);

/// A computer with a group, and a phone that has subscribed.
struct Subscribed {
    app: App,
    page: Page,
    server: PushServer,
    phone: String,
    data: tempfile::TempDir,
}

impl Subscribed {
    /// Returns `None` if the test has passed in a child process.
    async fn start() -> Option<Self> {
        let server = PushServer::start().await?;
        let (data, app, group) = alone().await;
        let page = Page::pair(&app, &group).await;
        let phone = app.phones().await.phones.remove(0).id;
        app.json("set_push_hosts", json!({ "hosts": [server.authority()] }))
            .await;
        let this = Self {
            app,
            page,
            server,
            phone,
            data,
        };
        this.subscribe("show", json!("names")).await;
        Some(this)
    }

    /// Repeats the subscription with one field changed, and settles.
    async fn subscribe(&self, field: &str, value: Value) {
        let mut subscription = self.server.subscription(MARKER);
        subscription[field] = value;
        self.page
            .ask(json!({ "type": "push", "subscription": subscription }))
            .await;
        settle().await;
    }

    /// Calls a method about the phone or its first group.
    async fn call(&self, method: &str, mut args: Value) -> Result<Value, Error> {
        add_if_known(method, &mut args, "phone", &self.phone);
        add_if_known(method, &mut args, "group", &self.page.group);
        self.app.controller.call(method, args).await
    }

    async fn send(&self, text: &str) -> u64 {
        self.app.send(&self.page.group, text).await;
        self.app
            .messages(&self.page.group)
            .await
            .pop()
            .unwrap()
            .position
    }

    async fn status(&self) -> (bool, Value) {
        let settings = self.app.json("phone_settings", json!({})).await;
        let status = &settings["notifications"][0];
        (status["push"] == true, status["trouble"].clone())
    }

    /// What the page was told about its notifications.
    async fn page_status(&self) -> Value {
        self.page.phone.latest(NOTIFICATIONS_KEY).await
    }

    async fn failed_test(&self) -> String {
        self.call("test_phone_notification", json!({}))
            .await
            .unwrap_err()
            .reason
    }

    async fn test_answered_with(&self, status: &str) -> String {
        self.server.answer_next(status, "");
        let reason = self.failed_test().await;
        self.server.take::<1>();
        reason
    }

    /// Holds notifications back for a minute, so that a slow test doesn't race the grace period.
    async fn pause(&self) {
        assert_eq!(self.test_answered_with("429 Busy").await, "pushRateLimited");
    }

    /// Lets the computer handle everything so far, and then what is due a minute later.
    async fn skip_minute(&self) {
        settle().await;
        self.app.clock.advance(60_000);
        settle().await;
    }

    /// Opens the page, as far as the computer can tell, without seeing any message.
    async fn look(&self) {
        self.page
            .ask(json!({ "type": "seen", "position": 0 }))
            .await;
    }

    /// Returns the body of the next minute's only notification, which must be about `group`. The
    /// phone then looks, so that the following one isn't held back.
    async fn notified_in(&self, group: &str) -> String {
        let body = self.ignored_in(group).await;
        self.look().await;
        body
    }

    /// As [`Self::notified_in`], but nobody picks up the phone.
    async fn ignored_in(&self, group: &str) -> String {
        self.skip_minute().await;
        let [request] = self.server.take();
        let notification = request.notification();
        assert_eq!(notification["tag"], group, "{notification}");
        visible(notification["body"].as_str().unwrap())
    }

    async fn notified(&self) -> String {
        self.notified_in(&self.page.group).await
    }

    async fn assert_silent(&self) {
        self.skip_minute().await;
        assert!(self.server.is_idle());
    }

    async fn restart(mut self) -> Self {
        self.app = self.app.restart(self.data.path(), "default").await;
        self.page.phone.links.hurry();
        settle().await;
        self
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn burst_is_one_notification_that_shows_what_the_phone_chose() {
    let Some(rig) = Subscribed::start().await else {
        return;
    };
    rig.pause().await;
    for text in ["one", "two", "three"] {
        rig.send(text).await;
    }
    assert_eq!(rig.notified().await, "3 messages from Laptop");
    for (field, value, body) in [
        ("language", "de-AT", "Eine Nachricht von Laptop"),
        ("show", "nothing", "New activity in Sealpost"),
        ("show", "text", "Laptop: hello"),
    ] {
        rig.send("hello").await;
        rig.subscribe(field, json!(value)).await;
        assert_eq!(rig.notified().await, body);
    }
    rig.send("kept").await;
    rig.app
        .delete_at(&rig.page.group, rig.send("deleted").await)
        .await;
    assert_eq!(rig.notified().await, "Laptop: kept");
    rig.call("set_timer", json!({ "seconds": 3_600 }))
        .await
        .unwrap();
    rig.send("under a timer").await;
    assert_eq!(rig.notified().await, "A message from Laptop");
}

#[tokio::test(flavor = "multi_thread")]
async fn addressed_message_notifies_only_its_phone_even_if_the_window_shows_it() {
    let Some(rig) = Subscribed::start().await else {
        return;
    };
    let (app, group) = (&rig.app, &rig.page.group);
    let _pixel = Page::pair_as(app, group, "Pixel").await;
    rig.subscribe("show", json!("text")).await;
    app.send_to(group, &["Pixel"], json!({ "text": MARKER }))
        .await;
    rig.assert_silent().await;

    rig.pause().await;
    app.send_to(group, &["Moto"], json!({ "text": "a link" }))
        .await;
    let position = rig.send("for all").await;
    rig.call("mark_read", json!({ "position": position }))
        .await
        .unwrap();
    assert_eq!(rig.notified().await, "Laptop: a link");
}

#[tokio::test(flavor = "multi_thread")]
async fn message_that_is_seen_read_muted_or_unshared_while_it_waits_is_silent() {
    let Some(rig) = Subscribed::start().await else {
        return;
    };
    let other_group = rig.app.start_group().await;
    rig.subscribe("show", json!("text")).await;
    for case in [
        "seen",
        "read in the window",
        "muted",
        "muted on the phone",
        "unshared",
    ] {
        rig.pause().await;
        let position = rig.send(case).await;
        match case {
            "seen" => {
                _ = rig
                    .page
                    .ask(json!({ "type": case, "position": position }))
                    .await
            }
            "read in the window" => {
                _ = rig
                    .call("mark_read", json!({ "position": position }))
                    .await
                    .unwrap()
            }
            "muted" => _ = rig.call("mute_group", json!({ "on": true })).await.unwrap(),
            "muted on the phone" => {
                rig.call("mute_group", json!({ "on": false }))
                    .await
                    .unwrap();
                rig.subscribe("muted", json!([rig.page.group])).await;
            }
            _ => {
                rig.subscribe("muted", json!([])).await;
                rig.app.share_only(&[&other_group]).await;
            }
        }
        // Only the other group raises a notification.
        rig.app.send(&other_group, "later").await;
        rig.notified_in(&other_group).await;
    }
    rig.app
        .json(
            "mute",
            json!({ "untilMs": rig.app.clock.now_ms() + 3_600_000 }),
        )
        .await;
    rig.app.send(&other_group, "all muted").await;
    rig.assert_silent().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn message_that_arrives_during_a_mute_stays_silent_after_it() {
    let Some(rig) = Subscribed::start().await else {
        return;
    };
    rig.pause().await;
    rig.call("mute_group", json!({ "on": true })).await.unwrap();
    rig.send("muted").await;
    settle().await;
    rig.call("mute_group", json!({ "on": false }))
        .await
        .unwrap();
    rig.send("unmuted").await;
    assert_eq!(rig.notified().await, "A message from Laptop");
}

#[tokio::test(flavor = "multi_thread")]
async fn message_that_a_script_or_another_phone_has_read_still_notifies() {
    let Some(rig) = Subscribed::start().await else {
        return;
    };
    let other = Page::pair(&rig.app, &rig.page.group).await;
    rig.pause().await;
    let position = rig.send("hello").await;
    let read = json!({ "group": rig.page.group, "position": position });
    let api: &crate::api::session::Session = &rig.app.controller;
    api.call_caught_up("mark_read", read).await.unwrap();
    for kind in ["seen", "read"] {
        other
            .ask(json!({ "type": kind, "position": position }))
            .await;
    }
    assert_eq!(rig.notified().await, "A message from Laptop");
}

#[tokio::test(flavor = "multi_thread")]
async fn another_members_message_notifies_but_passed_on_history_does_not() {
    let Some(rig) = Subscribed::start().await else {
        return;
    };
    let member = App::fresh(rig.data.path(), "member").await;
    let there = member.start_group().await;
    member.send(&there, "old").await;
    rig.subscribe("show", json!("text")).await;
    let group = Pair::admit(&member, &there, &rig.app, HistoryChoice::All).await;
    assert_eq!(rig.app.messages(&group).await.len(), 1);
    rig.assert_silent().await;
    member.send(&there, "new").await;
    assert_eq!(rig.notified_in(&group).await, "Laptop: new");
}

#[tokio::test(flavor = "multi_thread")]
async fn locked_profile_posts_nothing_until_it_is_unlocked() {
    let Some(rig) = Subscribed::start().await else {
        return;
    };
    let passphrase = rig.app.set_passphrase().await;
    settle().await;
    rig.pause().await;
    rig.send("waiting").await;
    settle().await;
    rig.app.json("lock", json!({})).await;
    rig.app.clock.advance(60_000);
    let test = json!({ "phone": rig.phone });
    rig.app
        .controller
        .call("test_phone_notification", test)
        .await
        .unwrap_err();
    settle().await;
    assert!(rig.server.is_idle());

    rig.app.json("unlock", passphrase).await;
    settle().await;
    rig.send("unlocked").await;
    assert_eq!(rig.notified().await, "A message from Laptop");
}

#[tokio::test(flavor = "multi_thread")]
async fn push_and_ntfy_use_the_proxy() {
    let Some(rig) = Subscribed::start().await else {
        return;
    };
    // A loopback address would bypass the proxy, so this uses the name in the certificate.
    let (proxy, url) = (rig.server.authority(), "https://relay.test/topic");
    rig.subscribe("endpoint", json!(url)).await;
    for (method, args) in [
        ("set_proxy", json!({ "url": format!("http://{proxy}") })),
        ("set_push_hosts", json!({ "hosts": ["relay.test"] })),
        ("set_phone_ntfy", json!({ "url": url })),
    ] {
        rig.call(method, args).await.unwrap();
    }
    rig.call("test_phone_notification", json!({}))
        .await
        .unwrap();
    for Request { tunnel, .. } in rig.server.take::<2>() {
        assert!(tunnel.starts_with("connect relay.test:443 "), "{tunnel}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn phone_is_notified_of_a_namesakes_message_but_not_of_its_own_or_a_reaction() {
    let Some(rig) = Subscribed::start().await else {
        return;
    };
    let namesake = Page::pair(&rig.app, &rig.page.group).await;
    let position = rig.page.write("marked").await;
    rig.call("react", json!({ "position": position, "emoji": "👍" }))
        .await
        .unwrap();
    rig.assert_silent().await;
    namesake.write("from the other one").await;
    assert_eq!(rig.notified().await, "A message from Moto 2");
}

#[tokio::test(flavor = "multi_thread")]
async fn nothing_is_posted_to_an_unlisted_host_over_http_or_after_a_redirect() {
    let Some(rig) = Subscribed::start().await else {
        return;
    };
    let redirect = format!("307 Moved\r\nLocation: {}", rig.server.url("elsewhere"));
    assert_eq!(rig.test_answered_with(&redirect).await, "pushRefused");
    assert_eq!(rig.status().await, (true, json!("refused")));

    rig.subscribe(
        "endpoint",
        json!(format!("http://{}/plain", rig.server.authority())),
    )
    .await;
    assert_eq!(rig.failed_test().await, "pushInvalid");

    rig.subscribe("show", json!("names")).await;
    let malformed = rig
        .call("set_push_hosts", json!({ "hosts": ["two words"] }))
        .await;
    assert_eq!(malformed.unwrap_err().reason, "pushHost");
    rig.call("set_push_hosts", json!({ "hosts": null }))
        .await
        .unwrap();
    assert_eq!(rig.status().await, (true, json!("hostNotAllowed")));
    rig.send("hello").await;
    rig.skip_minute().await;
    let tested = rig
        .page
        .answer_to(json!({ "type": "testPush" }), "pushTested");
    assert_eq!(tested.await["outcome"], "hostNotAllowed");
    assert!(rig.server.is_idle());
}

#[tokio::test(flavor = "multi_thread")]
async fn hanging_service_delays_no_message_and_retry_after_is_obeyed() {
    let Some(rig) = Subscribed::start().await else {
        return;
    };
    let hanging = rig.server.hold_next();
    rig.send("first").await;
    // Nothing settles while the request hangs.
    let meanwhile = async {
        until("the request", || !rig.server.is_idle()).await;
        let text = json!({ "type": "text", "text": "from the phone" });
        rig.page.ask(text).await;
        rig.send("second").await;
        let has_all = async || texts_in(&rig.page.tail().await).len() == 3;
        until_async("both messages reach the phone", has_all).await;
        let busy = "429 Busy\r\nRetry-After: 120".to_owned();
        hanging.send((busy, "")).unwrap();
    };
    tokio::join!(pass(GRACE), meanwhile);
    rig.server.take::<1>();
    assert_eq!(rig.page_status().await["trouble"], "rateLimited");
    rig.skip_minute().await;
    assert_eq!(rig.failed_test().await, "pushRateLimited");
    assert!(rig.server.is_idle());
    let body = rig.ignored_in(&rig.page.group).await;
    assert_eq!(body, "2 messages from Laptop");
    assert_eq!(rig.page_status().await["trouble"], Value::Null);
}

#[tokio::test(flavor = "multi_thread")]
async fn refusals_reason_reaches_the_settings_and_the_page_but_not_the_error() {
    let Some(rig) = Subscribed::start().await else {
        return;
    };
    for (status, expected) in [
        ("403 No", json!("403 (BadJwtToken)")),
        ("201 Created", Value::Null),
    ] {
        rig.server
            .answer_next(status, r#"{"reason":"BadJwtToken"}"#);
        let result = rig.call("test_phone_notification", json!({})).await;
        assert_eq!(result.is_ok(), expected.is_null());
        assert!(!format!("{result:?}").contains("BadJwtToken"));
        let settings = rig.app.json("phone_settings", json!({})).await;
        assert_eq!(settings["notifications"][0]["pushAnswer"], expected);
        settle().await;
        assert_eq!(rig.page_status().await["pushAnswer"], expected);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn pushes_share_a_token_for_some_hours() {
    let Some(rig) = Subscribed::start().await else {
        return;
    };
    let token_after = async |hours: u64| {
        rig.app.clock.advance(hours * 3_600_000);
        rig.call("test_phone_notification", json!({}))
            .await
            .unwrap();
        let [request] = rig.server.take();
        request.header("authorization").unwrap().to_owned()
    };
    let first = token_after(0).await;
    assert_eq!(token_after(2).await, first);
    assert_ne!(token_after(2).await, first);
}

#[tokio::test(flavor = "multi_thread")]
async fn ended_subscription_stays_ended_until_the_page_makes_a_new_one() {
    let Some(rig) = Subscribed::start().await else {
        return;
    };
    assert_eq!(rig.test_answered_with("410 Gone").await, "pushGone");
    let rig = rig.restart().await;
    rig.subscribe("show", json!("names")).await;
    assert_eq!(rig.status().await, (false, json!("gone")));
    assert_eq!(rig.failed_test().await, "pushOff");
    rig.subscribe("endpoint", json!(rig.server.url("new")))
        .await;
    assert_eq!(rig.status().await, (true, Value::Null));
    assert_eq!(rig.test_answered_with("404 Not Found").await, "pushGone");
}

#[tokio::test(flavor = "multi_thread")]
async fn subscription_survives_a_restart_and_unpairing_erases_it() {
    let Some(rig) = Subscribed::start().await else {
        return;
    };
    rig.pause().await;
    rig.send("before the restart").await;
    let rig = rig.restart().await;
    rig.send("after the restart").await;
    assert_eq!(rig.notified().await, "A message from Laptop");

    let is_stored = rig.app.marker_in_links();
    assert!(is_stored());
    rig.send("waiting").await;
    settle().await;
    rig.call("unpair_phone", json!({})).await.unwrap();
    rig.skip_minute().await;
    assert!(!is_stored());
    assert!(rig.server.is_idle());
}

#[tokio::test(flavor = "multi_thread")]
async fn ntfy_gets_no_name_or_text_and_keeps_its_topic_after_a_404() {
    let Some(rig) = Subscribed::start().await else {
        return;
    };
    rig.page
        .ask(json!({ "type": "push", "subscription": null }))
        .await;
    settle().await;
    let no_topic = rig
        .call("set_phone_ntfy", json!({ "url": rig.server.url("") }))
        .await;
    assert_eq!(no_topic.unwrap_err().reason, "ntfyTopic");
    rig.call("set_phone_ntfy", json!({ "url": rig.server.url("topic") }))
        .await
        .unwrap();
    assert_eq!(rig.test_answered_with("404 Not Found").await, "ntfyRefused");
    rig.send("secret").await;
    rig.skip_minute().await;
    let [request] = rig.server.take();
    assert_eq!(request.body, b"New message");
    assert!(request.head.contains("\r\nclick: http://127.0.0.1:"));
    for personal in ["secret", "laptop", "moto", &rig.page.group] {
        assert!(!request.head.contains(personal), "{personal}");
    }
    rig.call("set_phone_ntfy", json!({ "url": null }))
        .await
        .unwrap();
    assert_eq!(rig.failed_test().await, "pushOff");
}
