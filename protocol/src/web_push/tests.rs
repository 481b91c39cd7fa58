//! Tests of the requests, from a phone's subscription or a typed topic to the bytes.

use aws_lc_rs::signature::{ECDSA_P256_SHA256_FIXED, UnparsedPublicKey};
use base64::Engine as _;
use base64::engine::general_purpose::{STANDARD, URL_SAFE_NO_PAD};
use rand_chacha::ChaCha20Rng;
use rand_core::SeedableRng as _;
use serde_json::{Value, json};

use super::*;
use crate::base64url;
use crate::link::feed::{PushOutcome, PushSettings};

const VECTORS: &str = include_str!("../link/feed/notifications/vectors.json");
const NOW_MS: u64 = 1_795_000_000_000;

fn vectors() -> Value {
    serde_json::from_str(VECTORS).unwrap()
}

fn settings(changes: &[(&str, &str)]) -> PushSettings {
    let mut settings = vectors()["requests"][0]["subscription"].take();
    for (field, value) in changes {
        settings[*field] = json!(value);
    }
    serde_json::from_value(settings).unwrap()
}

fn hosts(entries: &str) -> Result<PushHosts, InvalidPushHost> {
    PushHosts::parse(&entries.split(',').map(str::to_owned).collect::<Vec<_>>())
}

fn subscription(changes: &[(&str, &str)]) -> Result<Subscription, PushOutcome> {
    Subscription::new(&settings(changes), &hosts("push.example").unwrap())
}

fn post(changes: &[(&str, &str)], notification: &Notification) -> Post {
    let mut rng = ChaCha20Rng::seed_from_u64(1);
    let subscription = subscription(changes).unwrap();
    subscription.post(notification, NOW_MS, &mut rng).unwrap()
}

fn example() -> Notification {
    Notification::new("Home", "New message from Anna", Some("home"))
}

fn payload(post: &Post) -> Value {
    let secret = base64url::decode(vectors()["browserSecret"].as_str().unwrap()).unwrap();
    let auth = base64url::decode(&settings(&[]).keys.auth).unwrap();
    serde_json::from_slice(&decrypt(&post.body, &secret, &auth).unwrap()).unwrap()
}

fn header<'a>(post: &'a Post, name: &str) -> Option<&'a str> {
    let found = post.headers.iter().find(|header| header.0 == name);
    found.map(|header| header.1.as_str())
}

fn refusal(hosts: &PushHosts, authority: &str) -> Option<PushOutcome> {
    let endpoint = format!("https://{authority}/x");
    Subscription::new(&settings(&[("endpoint", endpoint.as_str())]), hosts).err()
}

#[test]
fn a_push_has_the_declarative_payload_and_goes_to_the_unchanged_endpoint() {
    let push = post(&[], &example());
    assert_eq!(payload(&push), vectors()["payload"]);
    assert_eq!(push.url.origin(), "https://push.example");
    assert_eq!(push.url.target(), "/send/a:b?token=c%2B");
    let headers = ["content-encoding", "ttl", "urgency"].map(|name| header(&push, name).unwrap());
    assert_eq!(headers, ["aes128gcm", "86400", "high"]);
}

#[test]
fn a_tap_opens_the_escaped_group_or_else_the_page() {
    let shown =
        |group| payload(&post(&[], &Notification::new("a", "b", group)))["notification"].take();
    assert_eq!(
        shown(Some("a&ü"))["navigate"],
        "https://home.example/p#group=a%26%C3%BC"
    );
    assert_eq!(shown(None)["navigate"], "https://home.example/p");
    assert_eq!(shown(None).get("tag"), None);
}

#[test]
fn the_token_is_signed_for_the_origin_and_lasts_half_a_day() {
    let push = post(&[("endpoint", "HTTPS://Push.Example:443/x")], &example());
    let value = header(&push, "authorization").unwrap();
    let (token, key) = value
        .strip_prefix("vapid t=")
        .unwrap()
        .split_once(", k=")
        .unwrap();
    assert_eq!(key, settings(&[]).keys.vapid_public);
    let bytes = |text: &str| URL_SAFE_NO_PAD.decode(text).unwrap();
    let (signed, signature) = token.rsplit_once('.').unwrap();
    let key = UnparsedPublicKey::new(&ECDSA_P256_SHA256_FIXED, bytes(key));
    key.verify(signed.as_bytes(), &bytes(signature)).unwrap();
    let parse = |part: &str| serde_json::from_slice::<Value>(&bytes(part)).unwrap();
    let expected = json!([
        { "typ": "JWT", "alg": "ES256" },
        {
            "aud": "https://push.example",
            "exp": 1_795_043_200,
            "sub": "https://www.rfc-editor.org/rfc/rfc8292",
        },
    ]);
    assert_eq!(signed.split('.').map(parse).collect::<Value>(), expected);
}

#[test]
fn a_token_is_reused_for_three_hours_unless_the_origin_key_or_clock_changes() {
    const HOUR_MS: u64 = 3_600_000;
    let with_token = |endpoint: &str, key: &str, token: &str| Post {
        url: PostUrl::parse(endpoint).unwrap(),
        headers: vec![("authorization", format!("vapid t={token}, k={key}"))],
        body: Vec::new(),
    };
    for (endpoint, key, now_ms, expected) in [
        ("https://a/2", "k", NOW_MS + 3 * HOUR_MS - 1, "old"),
        ("https://a/1", "k", NOW_MS + 3 * HOUR_MS, "new"),
        ("https://a/1", "k", NOW_MS - 1, "new"),
        ("https://b/1", "k", NOW_MS, "new"),
        ("https://a/1", "other", NOW_MS, "new"),
    ] {
        let mut cache = TokenCache::default();
        cache.reuse(&mut with_token("https://a/1", "k", "old"), NOW_MS);
        for token in ["new", "newer"] {
            let mut push = with_token(endpoint, key, token);
            cache.reuse(&mut push, now_ms);
            assert_eq!(push.headers, with_token(endpoint, key, expected).headers);
        }
    }
}

#[test]
fn the_topic_header_is_base64url_and_differs_by_group_and_subscription() {
    let topic = |changes: &[(&str, &str)], group| {
        let push = post(changes, &Notification::new("a", "b", group));
        header(&push, "topic").map(str::to_owned)
    };
    let home = topic(&[], Some("home")).unwrap();
    assert_eq!(home, "86bc222bbb43e1e4");
    URL_SAFE_NO_PAD.decode(&home).unwrap();
    assert_ne!(topic(&[], Some("work")).unwrap(), home);
    let other_auth = base64url::encode(&[1; 16]);
    assert_ne!(topic(&[("auth", &other_auth)], Some("home")).unwrap(), home);
    assert_eq!(topic(&[], None), None);
}

#[test]
fn every_push_has_one_size_and_long_texts_are_cut() {
    assert_eq!(post(&[], &example()).body.len(), 2_151);
    let page = format!("{:p<600}", "https://home.example/");
    let (language, group) = ("l".repeat(35), "&".repeat(128));
    let longest = [("page", page.as_str()), ("language", language.as_str())];
    for unit in ["a", "\"", "\u{1}", "🦭"] {
        let text = unit.repeat(5_000);
        let push = post(&longest, &Notification::new(&text, &text, Some(&group)));
        assert_eq!(push.body.len(), 2_151);
        let payload = payload(&push);
        for field in ["title", "body"] {
            let shown = payload["notification"][field].as_str().unwrap();
            assert!(shown.starts_with(&unit.repeat(40)) && shown.ends_with('…'));
        }
    }
}

#[test]
fn every_push_has_a_new_salt_and_key() {
    let (subscription, mut rng) = (subscription(&[]).unwrap(), ChaCha20Rng::seed_from_u64(1));
    let [one, other] = [(); 2].map(|()| subscription.post(&example(), NOW_MS, &mut rng).unwrap());
    assert_ne!(one.body[..16], other.body[..16]);
    assert_ne!(one.body[21..86], other.body[21..86]);
}

#[test]
fn a_malformed_subscription_is_invalid() {
    let long = format!("https://push.example/{}", "x".repeat(2_049));
    let off_curve = base64url::encode(&[4; 65]);
    let other_secret = base64url::encode(&[1; 32]);
    for change in [
        ("endpoint", ""),
        ("endpoint", long.as_str()),
        ("endpoint", "http://push.example/x"),
        ("endpoint", "https://push.example@other.example/x"),
        ("endpoint", "https://other.example@push.example/x"),
        ("endpoint", "https://other.example\\.push.example/x"),
        ("endpoint", "https://other.example#.push.example/x"),
        ("endpoint", "https://other.example?.push.example/x"),
        ("endpoint", "https://push%2eexample/x"),
        ("endpoint", "https://push.example:0/x"),
        ("endpoint", "https://push.example/x\r\nHost:other"),
        ("p256dh", off_curve.as_str()),
        ("auth", "AAAA"),
        ("vapidSecret", other_secret.as_str()),
        ("vapidPublic", ""),
        ("page", "javascript://home.example/p"),
        ("page", "https://home.example/p#k=1"),
        ("language", "e n"),
    ] {
        let error = subscription(&[change]).err();
        assert_eq!(error, Some(PushOutcome::Invalid), "{change:?}");
    }
}

#[test]
fn the_default_list_has_the_services_of_the_browsers_and_nothing_like_them() {
    let hosts = PushHosts::default();
    for host in [
        "web.push.apple.com",
        "fcm.googleapis.com",
        "jmt17.google.com",
        "updates.push.services.mozilla.com",
        "wns2-par02p.notify.windows.com",
    ] {
        assert_eq!(refusal(&hosts, host), None, "{host}");
    }
    for host in [
        "push.apple.com",
        "webpush.apple.com",
        "web.push.apple.com.example",
        "web.push.apple.com:8443",
        "a.fcm.googleapis.com",
        "localhost",
        "[::1]",
    ] {
        assert_eq!(
            refusal(&hosts, host),
            Some(PushOutcome::HostNotAllowed),
            "{host}"
        );
    }
}

#[test]
fn a_configured_list_is_normalised_and_replaces_the_default() {
    let list = hosts(" Push.Example:443,*.b.example:8443,[0::1]:1").unwrap();
    assert_eq!(
        list.entries(),
        ["push.example", "*.b.example:8443", "[::1]:1"]
    );
    assert_eq!(refusal(&list, "a.b.example:8443"), None);
    for host in ["a.b.example", "fcm.googleapis.com"] {
        assert_eq!(refusal(&list, host), Some(PushOutcome::HostNotAllowed));
    }
    for wrong in [
        "",
        "*",
        "*.",
        "a.*.b",
        "*.0.1",
        "*.[::1]",
        "https://a",
        "a/b",
        "a:",
    ] {
        let parsed = hosts(&format!("a,{wrong}"));
        assert_eq!(parsed, Err(InvalidPushHost { index: 1 }), "{wrong}");
    }
}

#[test]
fn a_topic_is_read_as_people_type_it_and_shown_without_credentials() {
    for (typed, shown, credentials) in [
        (" Box/My_topic-1/\n", "https://box/My_topic-1", None),
        ("http://[::1]:8080/a/t", "http://[::1]:8080/a/t", None),
        ("box/t?auth=QmFz", "https://box/t", None),
        (
            "https://anna:p@ß%2F@box/t",
            "https://box/t",
            Some("anna:p@ß/"),
        ),
        (":tk_1@box/t", "https://box/t", Some(":tk_1")),
        ("tk_1@box/t", "https://box/t", Some(":tk_1")),
    ] {
        let topic = NtfyTopic::parse(typed).unwrap();
        assert_eq!(topic.to_shown(), shown);
        let basic = credentials.map(|pair| format!("Basic {}", STANDARD.encode(pair)));
        assert_eq!(
            header(&topic.post("a", None), "authorization"),
            basic.as_deref()
        );
        assert_eq!(NtfyTopic::parse(&topic.to_text()), Ok(topic));
    }
}

#[test]
fn a_wrong_topic_is_refused_with_its_part_named() {
    for wrong in [
        "",
        "ftp://box/t",
        "box:x/t",
        "box/my topic",
        "anna:12/34@box/t",
    ] {
        assert_eq!(NtfyTopic::parse(wrong), Err(NtfyError::Address), "{wrong}");
    }
    let long = format!("box/{}", "t".repeat(65));
    for wrong in ["topic", "https://box/", "box/a.b", long.as_str()] {
        assert_eq!(NtfyTopic::parse(wrong), Err(NtfyError::Topic), "{wrong}");
    }
}

#[test]
fn ntfy_gets_the_text_and_the_page_but_never_a_fragment() {
    let topic = NtfyTopic::parse("box/t").unwrap();
    let plain = topic.post("New message", Some("http://desk:1/p"));
    assert_eq!(plain.body, b"New message");
    assert_eq!(header(&plain, "click"), Some("http://desk:1/p"));
    let with_group = topic.post("New message", Some("http://desk:1/p#group=home"));
    assert_eq!(header(&with_group, "click"), None);
}

#[test]
fn debug_output_has_only_type_names() {
    let (push, topic) = (post(&[], &example()), NtfyTopic::parse("box/t"));
    let all = (
        settings(&[]),
        subscription(&[]),
        example(),
        topic,
        &push,
        &push.url,
    );
    assert_eq!(
        format!("{all:?}"),
        "(PushSettings, Ok(Subscription), Notification, Ok(NtfyTopic), Post, PostUrl)"
    );
}
