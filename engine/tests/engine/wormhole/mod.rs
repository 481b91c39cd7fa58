//! Three sides on one code, each a meeting, at a real relay: refused on all.

mod files;
mod hand_over;

use std::sync::Arc;
use std::time::Duration;

use sealpost_engine::clock::SystemClock;
use sealpost_engine::link::RelayUrl;
use sealpost_engine::wormhole::{Meeting, MeetingEvent, Start, WormholeEnd, WormholeEvent};
use sealpost_protocol::wormhole::{Application, WormholeCode};
use sealpost_relay::{Rate, WebConfig};
use sealpost_testkit::TestRelay;
use sealpost_testkit::wait::{until, within};
use zeroize::Zeroizing;

/// In how many attempts a third side has to have been in time once.
const ATTEMPTS: usize = 20;

async fn relay() -> (TestRelay, RelayUrl) {
    relay_with(|_| {}).await
}

async fn relay_with(change: impl FnOnce(&mut WebConfig)) -> (TestRelay, RelayUrl) {
    let relay = TestRelay::builder().web(|web| {
        web.wormhole.as_mut().unwrap().rates.claims = Rate {
            count: 1_000,
            period: Duration::from_secs(1),
            burst: 1_000,
        };
        change(web);
    });
    let relay = relay.start().await;
    let url = relay.url();
    (relay, url)
}

fn begin(url: &RelayUrl, start: Start) -> Meeting {
    let clock = Arc::new(SystemClock);
    Meeting::begin(url.clone(), Application::Transfer, start, None, clock)
}

async fn next(meeting: &mut Meeting) -> Option<WormholeEvent> {
    loop {
        match within("the meeting's next event", meeting.next()).await? {
            MeetingEvent::Said(event) => return Some(event),
            MeetingEvent::Unreached(_) | MeetingEvent::Reached => {}
        }
    }
}

/// A side that has made a code.
async fn allocated(url: &RelayUrl) -> (Meeting, WormholeCode) {
    let mut meeting = begin(url, Start::Allocate);
    match next(&mut meeting).await {
        Some(WormholeEvent::Code(code)) => (meeting, code),
        other => panic!("{other:?}"),
    }
}

/// What a side has seen: whether it handed anything over, what came, and how it ended.
#[derive(Debug, Default)]
struct Seen {
    is_confirmed: bool,
    arrived: Vec<Vec<u8>>,
    end: Option<WormholeEnd>,
}

/// Hands a text over as soon as the other side has shown that it has the code, and goes on until
/// it is over or the text of the other side has come.
async fn meet(meeting: &mut Meeting, text: &'static str) -> Seen {
    let mut seen = Seen::default();
    while let Some(event) = next(meeting).await {
        match event {
            WormholeEvent::Confirmed => {
                seen.is_confirmed = true;
                let _ = meeting.send(Zeroizing::new(text.into())).await;
            }
            WormholeEvent::Arrived { plaintext, .. } => {
                seen.arrived.push(plaintext.to_vec());
                return seen;
            }
            WormholeEvent::Ended(end) => seen.end = Some(end),
            _ => {}
        }
    }
    seen
}

/// Two sides meet while a third has the same code. When the third comes in time, none of the
/// three gets anything; when it comes too late, it has met nobody.
#[tokio::test]
async fn a_third_side_is_refused_with_the_others_or_meets_nobody() {
    let (mut relay, url) = relay().await;
    let (mut crowds, mut late) = (0, 0);
    for _ in 0..ATTEMPTS {
        let (mut a, code) = allocated(&url).await;
        let others = ["from b", "from c"].map(|text| {
            let mut meeting = begin(&url, Start::Code(code.clone()));
            tokio::spawn(async move { meet(&mut meeting, text).await })
        });
        let a = meet(&mut a, "from a").await;
        if a.end.is_none() {
            assert!(a.is_confirmed && a.arrived.len() == 1, "{a:?}");
            // Whoever has come too late would wait for somebody for a long time.
            others.iter().for_each(tokio::task::JoinHandle::abort);
            late += 1;
            continue;
        }
        let [b, c] = others;
        let (b, c) = (b.await.unwrap(), c.await.unwrap());
        for side in [a, b, c] {
            assert_eq!(side.end, Some(WormholeEnd::Crowded), "{side:?}");
            assert!(!side.is_confirmed && side.arrived.is_empty(), "{side:?}");
        }
        crowds += 1;
        if crowds == 3 {
            break;
        }
    }
    assert!(crowds > 0, "{late} times the third was too late");
    relay.stop().await;
}

/// A code that two have met by is free again: a third finds a mailbox with nobody in it.
#[tokio::test]
async fn whoever_comes_when_two_have_met_meets_nobody() {
    let (mut relay, url) = relay().await;
    let (mut a, code) = allocated(&url).await;
    let mut b = begin(&url, Start::Code(code.clone()));
    let (from_b, from_a) = tokio::join!(meet(&mut a, "from a"), meet(&mut b, "from b"));
    assert_eq!(from_b.arrived, [b"from b".to_vec()]);
    assert_eq!(from_a.arrived, [b"from a".to_vec()]);
    let third = begin(&url, Start::Code(code));
    until("the third side has its own mailbox", || {
        let stats = relay.stats();
        stats.wormhole_mailboxes >= 2 && stats.wormhole_openings >= 3
    })
    .await;
    third.close(WormholeEnd::Cancelled).await;
    // The two go on as if nothing had been.
    b.send(Zeroizing::new(b"more".to_vec())).await.unwrap();
    loop {
        match next(&mut a).await {
            Some(WormholeEvent::Arrived { plaintext, .. }) => {
                assert_eq!(*plaintext, b"more");
                break;
            }
            Some(WormholeEvent::Stored { .. }) => {}
            other => panic!("{other:?}"),
        }
    }
    relay.stop().await;
}
