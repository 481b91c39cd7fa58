//! Things that are handed over by a code, at a real relay.

use sealpost_engine::link::LinkFailure;
use sealpost_engine::transfer::by_code::Exchange;
use sealpost_engine::wormhole::Standing;
use sealpost_engine::wormhole::hand_over::{Contents, HandOverEnd, Parcel, Stage};
use sealpost_testkit::TestClock;

use super::*;

/// How long the codes of this file are good.
const LIFE_MS: Option<u64> = Some(60_000);

const TOKEN: &str = "tsp1_e06Qm75__kTEZaIgA31gjuNYl9Me-XLwf3SJLLD3PxOgmqX0emdZgC_5VfjcLSoU\
                     pcmdI76X-GQSf_k4NFWk8Lu7u7u7u7u7u7u7u7u7u7u7u7u7u7u7u7u7u7u7u7u7Y2K1ZA";

fn invitation() -> Parcel {
    Parcel::Invitation(Zeroizing::new(TOKEN.to_owned()))
}

fn text(text: &str) -> Parcel {
    Parcel::Text(Zeroizing::new(text.to_owned()))
}

fn give(parcel: Parcel, url: &RelayUrl) -> Exchange {
    Exchange::give(parcel, url.clone(), LIFE_MS, Arc::new(SystemClock))
}

fn take(contents: Contents, code: WormholeCode, url: &RelayUrl) -> Exchange {
    let clock = Arc::new(SystemClock);
    Exchange::take(contents, code, url.clone(), LIFE_MS, clock)
}

async fn until_standing(exchange: &Exchange, is_so: impl Fn(&Standing) -> bool) -> Standing {
    let mut watch = exchange.watch();
    let seen = watch.wait_for(|status| is_so(&status.standing));
    within("the exchange's expected state", seen)
        .await
        .unwrap()
        .standing
        .clone()
}

async fn code(exchange: &Exchange) -> WormholeCode {
    let out = until_standing(exchange, |standing| standing.stage == Stage::Waiting).await;
    out.code.expect("a code that waits is known")
}

async fn end(exchange: &Exchange) -> HandOverEnd {
    let over = until_standing(exchange, |standing| standing.end().is_some()).await;
    over.end().unwrap()
}

#[tokio::test(flavor = "multi_thread")]
async fn invitations_and_texts_are_handed_over_once_they_are_kept() {
    let (_relay, url) = relay().await;
    for parcel in [invitation(), text("grüß dich")] {
        let gives = give(parcel.clone(), &url);
        let takes = take(parcel.contents(), code(&gives).await, &url);
        let here = until_standing(&takes, |standing| standing.stage == Stage::Arrived).await;
        assert_eq!(here.arrived, Some(parcel));
        // Nobody was told yet.
        assert_eq!(gives.status().standing.stage, Stage::Passing);
        takes.keep();
        assert_eq!(end(&gives).await, HandOverEnd::Done);
        assert_eq!(end(&takes).await, HandOverEnd::Done);
        // What is kept elsewhere is in memory there only.
        assert_eq!(takes.status().standing.arrived, None);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_wrong_code_is_said_on_both_sides_and_a_new_one_is_good() {
    let (_relay, url) = relay().await;
    let gives = give(invitation(), &url);
    let right = code(&gives).await;
    let wrong = WormholeCode::parse(&format!("{}-velvet", right.nameplate().as_str()));
    let takes = take(Contents::Invitation, wrong.unwrap(), &url);
    assert_eq!(end(&gives).await, HandOverEnd::WrongCode);
    assert_eq!(end(&takes).await, HandOverEnd::WrongCode);
    assert_eq!(takes.status().standing.arrived, None);
    // The spent one leads to nobody.
    let late = take(Contents::Invitation, right, &url);
    until_standing(&late, |standing| standing.stage == Stage::Waiting).await;
    let gives = give(invitation(), &url);
    let takes = take(Contents::Invitation, code(&gives).await, &url);
    until_standing(&takes, |standing| standing.stage == Stage::Arrived).await;
    late.close().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_code_for_one_use_opens_nothing_for_another() {
    let (_relay, url) = relay().await;
    let gives = give(invitation(), &url);
    let takes = take(Contents::Text, code(&gives).await, &url);
    until_standing(&takes, |standing| standing.stage == Stage::Waiting).await;
    assert_eq!(gives.status().standing.stage, Stage::Waiting);
    takes.cancel();
    assert_eq!(end(&takes).await, HandOverEnd::Cancelled);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_relay_that_is_not_reached_is_said_and_tried_again() {
    let (relay, url) = relay().await;
    relay.running().close_web().await;
    let gives = give(text("later"), &url);
    let out = until_standing(&gives, |standing| standing.trouble.is_some()).await;
    assert_eq!(out.trouble, Some(LinkFailure::Refused));
    assert_eq!((out.stage, out.code), (Stage::Reaching, None));
    let at = ([127, 0, 0, 1], url.port()).into();
    relay
        .running()
        .open_web(WebConfig::server(at), None)
        .unwrap();
    code(&gives).await;
    assert_eq!(gives.status().standing.trouble, None);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_side_that_falls_silent_is_told_from_one_that_never_came() {
    let (_relay, url) = relay().await;
    let life_ms = 1_500;
    // The codes expire only when the test says so, however long the exchange takes.
    let clock = TestClock::frozen_at(1_800_000_000_000);
    let offer =
        |parcel| Exchange::give(parcel, url.clone(), Some(life_ms), Arc::clone(&clock) as _);
    let (alone, gives) = (offer(text("nobody")), offer(text("somebody")));
    code(&alone).await;
    let takes = take(Contents::Text, code(&gives).await, &url);
    // What has arrived is never kept, as by a program that was closed.
    until_standing(&takes, |standing| standing.stage == Stage::Arrived).await;
    clock.advance(life_ms);
    assert_eq!(end(&gives).await, HandOverEnd::Silent);
    assert_eq!(end(&alone).await, HandOverEnd::TimedOut);
}

#[tokio::test(flavor = "multi_thread")]
async fn whoever_lets_go_gives_up() {
    let (_relay, url) = relay().await;
    let gives = give(text("gone"), &url);
    let out = code(&gives).await;
    let mut watch = gives.watch();
    drop(gives);
    let gone = watch.wait_for(|status| status.standing.end().is_some());
    let gone = within("the hand-over ends", gone)
        .await
        .unwrap()
        .standing
        .end();
    assert_eq!(gone, Some(HandOverEnd::Cancelled));
    let late = take(Contents::Text, out, &url);
    until_standing(&late, |standing| standing.stage == Stage::Waiting).await;
}

/// The relay closes the connection over a frame, however long that is.
#[tokio::test(flavor = "multi_thread")]
async fn a_text_that_is_longer_than_the_relay_takes_is_said_to_be() {
    for bytes in [20_000, 1_500_000] {
        let (_relay, url) = relay_with(|web| {
            web.wormhole.as_mut().unwrap().rules.limits.frame_bytes_max = 35_000;
        })
        .await;
        let gives = give(text(&"x".repeat(bytes)), &url);
        let takes = take(Contents::Text, code(&gives).await, &url);
        assert_eq!(end(&gives).await, HandOverEnd::TooLarge);
        assert_eq!(takes.status().standing.arrived, None);
    }
}
