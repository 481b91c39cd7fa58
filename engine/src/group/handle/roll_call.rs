//! Finds out which members read which of the group's relays at this moment.

use std::collections::BTreeMap;
use std::time::Duration;

use sealpost_protocol::key::{MemberId, NoisePublic};
use tokio::time::{Instant, sleep};

use super::Engine;
use crate::core::error::EngineError;
use crate::core::timing::ROLL_CALL_MS;
use crate::net::with_allowance;

const POLL_INTERVAL: Duration = Duration::from_millis(50);

type Answers = BTreeMap<NoisePublic, Vec<MemberId>>;

impl Engine {
    /// Sends every member a query through every connected relay, and returns the members that have
    /// answered on each. Takes a few seconds unless all do.
    ///
    /// It first connects to the `working` relays, which may still be in their backoff.
    ///
    /// # Errors
    ///
    /// [`EngineError::Storage`] or [`EngineError::Closed`].
    pub async fn roll_call(&self, working: &[NoisePublic]) -> Result<Answers, EngineError> {
        working
            .iter()
            .for_each(|relay| self.actor.hurry_relay(*relay));
        let read = || self.actor.query(|_, device| Ok(device.relays_being_read()));
        let has_all = |relays: &Vec<_>| working.iter().all(|relay| relays.contains(relay));
        let relays = poll(read, has_all).await?;
        let queried = relays.clone();
        let asked = self.actor.call(move |device, now_ms, rng| {
            Ok((now_ms, device.handle_roll_call(now_ms, &queried, rng)))
        });
        let (since_ms, queries) = asked.await?;
        let read = || {
            let relays = relays.clone().into_iter();
            self.actor.query(move |_, device| {
                Ok(relays
                    .map(|relay| (relay, device.heard_since(relay, since_ms)))
                    .collect())
            })
        };
        poll(read, |answers: &Answers| {
            answers.values().map(Vec::len).sum::<usize>() >= queries
        })
        .await
    }
}

/// Reads a value until it is complete or the time is over, and returns the last one.
async fn poll<T, F>(
    read: impl Fn() -> F,
    is_complete: impl Fn(&T) -> bool,
) -> Result<T, EngineError>
where
    F: Future<Output = Result<T, EngineError>>,
{
    let deadline = Instant::now() + with_allowance(Duration::from_millis(ROLL_CALL_MS));
    loop {
        let value = read().await?;
        if is_complete(&value) || Instant::now() >= deadline {
            return Ok(value);
        }
        sleep(POLL_INTERVAL).await;
    }
}
