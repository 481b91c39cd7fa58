//! The states that a feed offers, and when it waits for a group.

use super::super::super::tests::App;
use super::*;

#[test]
fn what_expired_is_read_and_offered_again_and_the_rest_is_left() {
    let groups = || ["a", "b"].map(str::to_owned);
    let mut feed = Feed {
        shared: BTreeSet::from(groups()),
        ..Feed::default()
    };
    for group in groups() {
        feed.offer(&group, &[], &[], &Annotations::default());
    }
    let mut handed = Vec::new();
    let id = PayloadId::from_bytes([1; 16]);
    while let Some(outgoing) = feed.states.next() {
        feed.states.handle_handed(&outgoing, id);
        handed.push(outgoing.key);
    }
    assert_eq!(handed, [tail_key("a"), tail_key("b")]);
    assert_eq!(feed.wanted().count(), 0);
    feed.handle_expired(id, &tail_key("a"));
    feed.states.handle_outbox(Vec::new());
    assert_eq!(feed.wanted().collect::<Vec<_>>(), ["a"]);
    for group in groups() {
        feed.offer(&group, &[], &[], &Annotations::default());
    }
    let again = feed.states.next().map(|outgoing| outgoing.key);
    assert_eq!(again, Some(tail_key("a")));
}

#[test]
fn revision_changes_only_when_a_tail_replaces_an_unsent_one() {
    let mut feed = Feed {
        shared: BTreeSet::from(["a".to_owned()]),
        ..Feed::default()
    };
    let mut annotations = Annotations::default();
    annotations.conversation = Some(Default::default());
    let offer = |feed: &mut Feed| {
        feed.offer("a", &[], &[], &annotations);
        feed.revisions["a"]
    };
    let (first, second) = (offer(&mut feed), offer(&mut feed));
    assert_ne!(first, second);
    let outgoing = feed.states.next().unwrap();
    feed.states
        .handle_handed(&outgoing, PayloadId::from_bytes([1; 16]));
    feed.states.handle_outbox(Vec::new());
    assert_eq!(offer(&mut feed), second);
}

/// Which groups there are is read once for all that has arrived. One that closes meanwhile
/// isn't gone, and nothing that was written to it is refused.
#[tokio::test(flavor = "multi_thread")]
async fn a_group_that_has_just_closed_is_waited_for_and_an_unknown_one_is_gone() {
    let data = tempfile::tempdir().unwrap();
    let app = App::fresh(data.path(), "default").await;
    let group = app.start_group().await;
    let known = app.controller.client.phones.known_groups().await.unwrap();
    let sharing = Sharing::new(true, &known, []);
    let standing = |group: &str| {
        app.controller
            .client
            .phones
            .standing(&known, &sharing, group)
    };
    assert_eq!(standing(&group), Standing::Shared);
    assert_eq!(standing("000009-nowhere"), Standing::Gone);
    let put_back = app.controller.client.groups.take_out();
    assert_eq!(standing(&group), Standing::Closed);
    put_back();
}
