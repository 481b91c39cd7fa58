//! Subscriptions, ntfy topics and push hosts (`docs/wire/notifications.md`), and long texts.

use hyper::Uri;
use hyper::header::HeaderValue;
use rand_chacha::ChaCha20Rng;
use rand_core::SeedableRng as _;
use sealpost_protocol::link::feed::{NotificationRequest, PushSettings, TextPart, TextRequest};
use sealpost_protocol::web_push::{Notification, NtfyTopic, Post, PushHosts, Subscription};
use serde_json::Value;

const VECTORS: &str = include_str!("../../protocol/src/link/feed/notifications/vectors.json");
const HOST: &str = "push.example";

/// Whatever is accepted makes a valid request, and is read back as it is stored. A push has one
/// size, and another URL parser agrees that it goes to the allowed host.
pub(crate) fn run(bytes: &[u8]) {
    let text = String::from_utf8_lossy(bytes).into_owned();
    if let Some(NotificationRequest::Push { subscription }) = NotificationRequest::decode(bytes) {
        check_push(&subscription.unwrap_or_default(), &text);
    }
    if let Some(TextRequest::WholeText { offset, .. }) = TextRequest::decode(bytes) {
        let part = TextPart::new("g", 1, 0, offset, Some(&text));
        assert!(part.next.is_none_or(|next| next > offset));
        assert_eq!(TextPart::decode(&part.encode()), Some(part));
    }
    if let Ok(topic) = NtfyTopic::parse(&text) {
        check_request(&topic.post("New message", Some(&text)));
        assert!(!topic.to_shown().contains(['@', '?']));
        assert_eq!(NtfyTopic::parse(&topic.to_text()), Ok(topic));
    }
    if let Ok(hosts) = PushHosts::parse(&[text]) {
        assert_eq!(PushHosts::parse(&hosts.entries()), Ok(hosts));
    }
}

fn check_push(settings: &PushSettings, text: &str) {
    let hosts = PushHosts::parse(&[HOST.to_owned()]).expect("a host");
    let Ok(subscription) = Subscription::new(settings, &hosts) else {
        return;
    };
    let endpoint: Uri = settings.endpoint.parse().expect("a URL");
    let host = endpoint.host().unwrap_or_default().trim_end_matches('.');
    assert!(host.eq_ignore_ascii_case(HOST));
    let notification = Notification::new(text, text, Some("g"));
    let post = subscription.post(&notification, 0, &mut ChaCha20Rng::seed_from_u64(0));
    let post = post.expect("every text fits");
    assert_eq!(post.url.origin(), format!("https://{HOST}"));
    assert_eq!(post.body.len(), 2_151);
    check_request(&post);
}

fn check_request(post: &Post) {
    assert!(post.url.origin().parse::<Uri>().is_ok());
    assert!(post.url.target().parse::<Uri>().is_ok());
    for (_, value) in &post.headers {
        assert!(HeaderValue::from_str(value).is_ok());
    }
}

pub(crate) fn seeds() -> Vec<Vec<u8>> {
    let vectors: Value = serde_json::from_str(VECTORS).expect("JSON");
    let seeds = [
        vectors["requests"][0].to_string(),
        vectors["wholeText"].to_string(),
        "http://anna:p%2F@[::1]:8080/a/topic/?auth=x".to_owned(),
        "*.push.example:8443".to_owned(),
    ];
    seeds.map(String::into_bytes).into()
}
