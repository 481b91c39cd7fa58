//! One member's offers don't hold up the transfers of others.

use sealpost_protocol::conversation::Attributes;
use sealpost_testkit::tier::by_tier;

use super::*;

impl Member {
    /// Offers a file and never uploads it.
    pub(super) async fn offer_only(&self) {
        let entry = Entry {
            parent: None,
            name: "never".into(),
            size: Some(1),
            modified_s: 0,
        };
        let listing = Listing::new(vec![entry]).unwrap();
        let seed = TransferSeed::generate(&mut system_rng());
        let sealer = ChunkSealer::new(&seed, listing.encode(), 1).unwrap();
        let offer = FileOffer::new(sealer.access().clone(), &listing, u64::MAX);
        let mut id = [0; 16];
        system_rng().fill_bytes(&mut id);
        let mut attributes = Attributes::default();
        attributes.lifetime_s = self.device.engine.options().lifetime_s;
        let body = attributes.add_to(&offer.to_body(id, None));
        self.device.engine.send(body).await.unwrap();
    }

    async fn until_messages(&self, count: u64) {
        let is_so = async || self.device.engine.message_count().await == Ok(count);
        until_async("the messages have arrived", is_so).await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn offers_that_are_never_uploaded_delay_nobody_else_and_end_with_their_author() {
    let (relay, [a, b]) = members().await;
    let offers = by_tier(120, 300);
    for _ in 0..offers {
        b.offer_only().await;
    }
    a.until_messages(offers).await;
    let c = third(&a, &b, &relay).await;
    c.upload(b"hello").await;
    a.until_messages(offers + 1).await;
    a.transfers.set_auto_fetch(100);
    a.transfers.refresh().await;

    a.upload(b"hello").await;
    a.until(offers + 1, State::Done).await;
    // Both transfers have overtaken this offer, which is still queued for its first attempt.
    let queued = a.transfers.status(offers - 20).await.unwrap();
    assert_eq!(queued.state, State::Downloading);

    a.remove(&b).await;
    for position in 1..=offers {
        a.until(position, State::Offered).await;
    }
}
