//! A disappearing offer's timer starts only when its files have arrived, or can no longer arrive.

use super::*;

impl Member {
    /// Returns the time from when the message was stored until it expires.
    async fn lifetime_ms(&self, position: u64) -> u64 {
        let engine = &self.device.engine;
        let details = engine.details(vec![position]).await.unwrap();
        let message = &engine.messages_after(position - 1, 1).await.unwrap()[0];
        details[&position].expires_at_ms.unwrap() - message.stored_at_ms
    }

    async fn until_timer_runs(&self, position: u64) {
        let runs = async || self.lifetime_ms(position).await < 2 * HOUR_MS;
        until_async("the timer runs", runs).await;
    }
}

const HOUR_MS: u64 = 3_600_000;
const WEEK_MS: u64 = 7 * 24 * HOUR_MS;

#[tokio::test(flavor = "multi_thread")]
async fn a_timer_waits_a_week_at_most_and_starts_when_the_files_can_no_longer_come() {
    let (relay, [a, b]) = members().await;
    a.device.engine.set_timer(Some(3_600)).await.unwrap();
    a.offer_only().await;
    let endless = b.arrival(1).await;
    assert_eq!(b.lifetime_ms(endless).await, WEEK_MS + HOUR_MS);
    assert_eq!(a.lifetime_ms(1).await, WEEK_MS + HOUR_MS);

    let sent = a.upload(b"hello").await;
    a.transfers.cancel(sent).await.unwrap();
    until_relay_holds(&relay, 0).await;
    let cancelled = b.arrival(2).await;
    b.transfers.fetch(cancelled).await.unwrap();
    b.until_timer_runs(cancelled).await;

    b.remove(&a).await;
    b.transfers.fetch(endless).await.unwrap();
    b.until_timer_runs(endless).await;
}
