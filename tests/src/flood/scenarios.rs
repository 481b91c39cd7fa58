//! Real engines under load. Each scenario fails if a message is lost, repeated or out of order,
//! and returns its times without judging them.

use std::time::{Duration, Instant};

use anyhow::ensure;
use rand_core::OsRng;
use sealpost_engine::clock::{Clock as _, SystemClock};
use sealpost_protocol::envelope::{MessageTag, Sealing, seal};
use sealpost_protocol::key::{DeviceSecrets, NoisePublic};
use sealpost_testkit::{TestRelay, wait};

use super::{Flood, idle_sessions};
use crate::engine_device::EngineDevice;

/// The pause between two texts of members who talk.
const TALK_INTERVAL: Duration = Duration::from_millis(20);

/// Sends `count` short texts between two connected devices. Returns the time from the first
/// `send` until the last text is received.
///
/// # Errors
///
/// When the texts don't all arrive once and in order.
pub async fn burst_of_texts(relay: &TestRelay, count: usize) -> anyhow::Result<Duration> {
    let alice = EngineDevice::start("Alice", relay.address()).await?;
    let bob = EngineDevice::start("Bob", relay.address()).await?;
    alice.admit(&bob).await?;
    let texts: Vec<_> = (1..=count).map(|number| format!("text {number}")).collect();
    let start = Instant::now();
    for text in &texts {
        alice.engine.send_text(text).await?;
    }
    bob.until_received(&format!("text {count}")).await;
    let took = start.elapsed();
    ensure!(bob.received() == texts, "texts are lost or out of order");
    Ok(took)
}

/// Makes the relay private. Two members take turns to write while strangers hold `sessions` idle
/// sessions on each port and push `pushes` times to made-up keys. Returns each text's latency.
///
/// # Errors
///
/// When anything of the strangers' is stored, or a text doesn't arrive once and in order.
pub async fn talk_among_strangers(
    relay: &TestRelay,
    pushes: u64,
    sessions: usize,
) -> anyhow::Result<Vec<Duration>> {
    let token = relay.make_private("Family");
    let alice = EngineDevice::start("Alice", relay.address()).await?;
    let mut bob = EngineDevice::start("Bob", relay.address()).await?;
    let relay_key = *relay.address().public_key();
    alice.engine.set_access_token(relay_key, token).await?;
    alice.admit(&bob).await?;
    // Bob has to find a place among the idle sessions.
    bob.engine.close().await;
    let _idle = idle_sessions(relay, sessions).await?;
    let flood = Flood::of_made_up_keys(relay)?;
    bob.reopen().await?;

    let (mut latencies, mut texts, mut answered) = (Vec::new(), Vec::new(), 0);
    while answered < pushes {
        let text = format!("text {}", texts.len());
        for (from, to) in [(&alice, &bob), (&bob, &alice)] {
            let start = Instant::now();
            from.engine.send_text(&text).await?;
            to.until_received(&text).await;
            latencies.push(start.elapsed());
            tokio::time::sleep(TALK_INTERVAL).await;
        }
        texts.push(text);
        let now_answered = || flood.stored() + flood.refused();
        wait::until("the flood goes on", || now_answered() > answered).await;
        answered = now_answered();
    }
    ensure!(flood.stored() == 0, "a stranger's push was acknowledged");
    ensure!([alice.received(), bob.received()] == [texts.clone(), texts]);
    drop(flood);
    wait::until("the relay holds no blob", || relay.stats().blobs == 0).await;
    let operator = relay.operator();
    let mut registered = operator.tokens()?.remove(0).keys;
    registered.retain(|key| ![alice.inbox(), bob.inbox()].contains(key));
    ensure!(registered.is_empty(), "a stranger's key is registered");
    let seen = operator.unregistered_keys(SystemClock.now_ms())?;
    ensure!(seen.is_empty(), "a stranger's key is recorded");
    Ok(latencies)
}

/// How long each step of [`remove_flooding_member`] took.
#[derive(Clone, Copy, Debug)]
pub struct RemovalTimes {
    /// The slower of two texts, one sent before the removal and one after it.
    pub text: Duration,
    /// The removal.
    pub removal: Duration,
}

/// Mallory floods Bob with envelopes that have a body of `junk_bytes`. Meanwhile Alice writes,
/// removes Mallory and writes again. Each step is timed until Bob has it or, if he is offline,
/// until the relay has.
///
/// # Errors
///
/// When Bob doesn't get all of it in order.
pub async fn remove_flooding_member(
    relay: &TestRelay,
    is_connected: bool,
    junk_bytes: usize,
) -> anyhow::Result<RemovalTimes> {
    let alice = EngineDevice::start("Alice", relay.address()).await?;
    let mut bob = EngineDevice::start("Bob", relay.address()).await?;
    let mallory = EngineDevice::start("Mallory", relay.address()).await?;
    alice.admit(&bob).await?;
    alice.admit(&mallory).await?;
    EngineDevice::until_acquainted(&[&alice, &bob, &mallory]).await;
    let (mallory_id, secrets) = (mallory.engine.me().id, mallory.secrets()?);
    mallory.engine.close().await;
    if !is_connected {
        bob.engine.close().await;
    }
    let junk = junk_envelope(&bob.inbox(), junk_bytes)?;
    let flood = Flood::of_inbox(relay, &secrets.noise, bob.inbox(), &junk)?;
    wait::until("the flood reaches a limit", || {
        flood.stored() > 0 && flood.refused() > 100
    })
    .await;

    let timed_text = async |text| {
        let start = Instant::now();
        alice.engine.send_text(text).await?;
        match is_connected {
            true => bob.until_received(text).await,
            false => alice.until_sent().await,
        }
        anyhow::Ok(start.elapsed())
    };
    let before = timed_text("before").await?;
    let start = Instant::now();
    alice.engine.remove(mallory_id).await?;
    match is_connected {
        true => wait::until("Bob removes Mallory", || bob.engine.members().len() == 1).await,
        false => alice.until_sent().await,
    }
    let removal = start.elapsed();
    let text = before.max(timed_text("after").await?);

    if !is_connected {
        bob.reopen().await?;
        bob.until_received("after").await;
        wait::until("Bob removes Mallory", || bob.engine.members().len() == 1).await;
    }
    ensure!(
        bob.received() == ["before", "after"],
        "{:?}",
        bob.received()
    );
    Ok(RemovalTimes { text, removal })
}

/// The most expensive junk: its recipient has to decrypt and verify it to see that its author
/// isn't a member.
fn junk_envelope(recipient: &NoisePublic, body_bytes: usize) -> anyhow::Result<Vec<u8>> {
    let sealing = Sealing {
        author: &DeviceSecrets::generate(&mut OsRng).signing,
        recipient,
        sequence: 1,
        timestamp_ms: SystemClock.now_ms(),
        tag: MessageTag::Sync,
        body: &vec![0; body_bytes],
    };
    Ok(seal(&sealing, &mut OsRng)?)
}
