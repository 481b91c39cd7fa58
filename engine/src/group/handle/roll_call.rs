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

/// A test of the ways between a group's members.
pub trait RollCallExt {
    /// Sends every member a query through every connected relay, and returns the members that have
    /// answered on each. Takes a few seconds unless all do. Releases 0.1 and 0.2 never answer.
    ///
    /// # Errors
    ///
    /// [`EngineError::Storage`] or [`EngineError::Closed`].
    fn roll_call(
        &self,
    ) -> impl Future<Output = Result<BTreeMap<NoisePublic, Vec<MemberId>>, EngineError>> + Send;
}

impl RollCallExt for Engine {
    async fn roll_call(&self) -> Result<BTreeMap<NoisePublic, Vec<MemberId>>, EngineError> {
        let deadline = Instant::now() + with_allowance(Duration::from_millis(ROLL_CALL_MS));
        let asked = self
            .actor
            .call(|device, now_ms, rng| Ok((now_ms, device.handle_roll_call(now_ms, rng))));
        let (since_ms, queries) = asked.await?;
        loop {
            let answers = self
                .actor
                .query(move |_, device| Ok(device.heard_since(since_ms)));
            let answers = answers.await?;
            if answers.values().map(Vec::len).sum::<usize>() >= queries
                || Instant::now() >= deadline
            {
                return Ok(answers);
            }
            sleep(POLL_INTERVAL).await;
        }
    }
}
