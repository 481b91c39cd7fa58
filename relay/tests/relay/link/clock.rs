//! A relay whose clock is wrong for a while: nothing that was answered with 201 is lost by it.

use super::client::Request;
use super::web_relay::{NOW_MS, OTHER_MAILBOX, TOKEN, WebRelay, at};

const DAY_MS: u64 = 24 * 3_600_000;
const YEAR_MS: u64 = 365 * DAY_MS;

fn sequences(page: &serde_json::Value) -> Vec<u64> {
    let envelopes = page["envelopes"].as_array().unwrap().iter();
    envelopes.map(|one| one["seq"].as_u64().unwrap()).collect()
}

/// Devices claim, store and read as ever while the clock is a year back, or an hour. When it is
/// right again everything is there, from before and from then, and ends when it would have.
#[tokio::test]
async fn what_was_stored_outlives_a_clock_that_was_set_back() {
    for back_ms in [3_600_000, 31 * DAY_MS, YEAR_MS] {
        let server = WebRelay::claimed().await;
        let expires = server.store("a2b", 1).await.number("x-relay-expires");
        server.clock.set(NOW_MS - back_ms);
        let claimed = server.claim().await;
        assert_eq!(
            (claimed.status, claimed.number("x-relay-expires")),
            (204, expires)
        );
        let stored = server.store("a2b", 2).await;
        assert_eq!(
            (stored.status, stored.number("x-relay-expires")),
            (201, expires)
        );
        let page = at(&["a2b"]).get().send(server.port).await;
        assert_eq!(sequences(&page.json()), [1, 2]);
        // It says itself when nothing more than that counts.
        server.clock.set(NOW_MS + 30 * DAY_MS - 1);
        let page = at(&["a2b"]).get().send(server.port).await;
        assert_eq!(page.status, 200, "set back by {back_ms} ms");
        assert_eq!(sequences(&page.json()), [1, 2]);
        server.clock.advance(1);
        assert_eq!(server.head("a2b").await.status, 404);
    }
}

/// The same with a restart in between: what is written says the same as what was answered.
#[tokio::test]
async fn a_restart_in_the_wrong_time_changes_nothing() {
    let mut server = WebRelay::claimed().await;
    server.store("a2b", 1).await;
    server.clock.set(NOW_MS - YEAR_MS);
    let expires = server.claim().await.number("x-relay-expires");
    server.store("b2a", 1).await;
    server.relay.stop().await;
    let server = WebRelay::open_in(server.relay.directory(), |_| ()).await;
    for direction in ["a2b", "b2a"] {
        let head = server.head(direction).await;
        assert_eq!((head.status, head.number("x-relay-count")), (200, Some(1)));
        assert_eq!(head.number("x-relay-expires"), expires, "{direction}");
    }
}

/// A mailbox that is made while the clock is a year back ends as soon as it is right, with what
/// is in it: its devices find that it is gone, and claim it again.
#[tokio::test]
async fn a_mailbox_made_in_the_wrong_time_is_made_again() {
    let server = WebRelay::open().await;
    server.clock.set(NOW_MS - YEAR_MS);
    let made = server.claim().await;
    assert_eq!(
        (made.status, made.number("x-relay-created")),
        (201, Some(NOW_MS - YEAR_MS))
    );
    server.store("a2b", 1).await;
    server.clock.set(NOW_MS);
    assert_eq!(server.head("a2b").await.said().0, 404);
    let again = server.claim().await;
    assert_eq!(
        (again.status, again.number("x-relay-created")),
        (201, Some(NOW_MS))
    );
    assert_eq!(server.store("a2b", 1).await.status, 201);
}

/// A clock that leaps a year ahead ends what nobody claims meanwhile; one that isn't touched
/// then is as it was once the clock is right.
#[tokio::test]
async fn a_clock_ahead_ends_only_what_is_looked_at() {
    let server = WebRelay::claimed().await;
    server.store("a2b", 1).await;
    let other = Request::new("PUT", &format!("/v1/mailboxes/{OTHER_MAILBOX}")).bearer(TOKEN);
    assert_eq!(other.send(server.port).await.status, 201);
    server.clock.set(NOW_MS + YEAR_MS);
    let again = other.send(server.port).await;
    assert_eq!(again.number("x-relay-created"), Some(NOW_MS + YEAR_MS));
    server.clock.set(NOW_MS);
    assert_eq!(server.head("a2b").await.number("x-relay-count"), Some(1));
    assert_eq!(other.send(server.port).await.status, 204);
}
