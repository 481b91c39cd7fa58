//! A content key is in no page of the database or its WAL once its purpose has ended.

use sealpost_engine::group::Receipts;
use sealpost_engine::keys::{GroupKeys, KeyItemName};
use sealpost_protocol::conversation::Attributes;
use sealpost_testkit::devices::text_body;
use sealpost_testkit::{TestClock, sqlcipher};

use super::*;

impl Member {
    fn database_key(&self) -> [u8; 32] {
        let options = self.home.options(None);
        let name = KeyItemName::group(&options.profile_id, &options.namespace);
        let item = options.key_store.load(&name).unwrap().unwrap();
        let keys = GroupKeys::decode(&item, &options.profile_id).unwrap();
        *keys.database_key()
    }

    fn stores_key(&self, offer: &FileOffer) -> bool {
        let key = offer.access.key().as_bytes();
        sqlcipher::contains_bytes(&self.home.database(), &self.database_key(), key)
    }

    async fn until_key_is_erased(&self, offer: &FileOffer) {
        until("the key is erased", || !self.stores_key(offer)).await;
    }

    async fn stored_offer(&self, position: u64) -> FileOffer {
        let offers = self.device.engine.file_offers(vec![position]).await;
        let offer = offers.unwrap().remove(&position).unwrap();
        assert!(self.stores_key(&offer));
        offer
    }

    async fn switch_off(&self) {
        self.transfers.close().await;
        self.device.engine.close().await;
    }

    async fn switch_on(&mut self) {
        self.device = self.home.start(None).await;
        self.restart().await;
    }
}

/// Returns an admitter that has uploaded a history, its joiner, which is off, and the offer.
async fn uploaded_history(receipts: Receipts) -> (TestRelay, [Member; 2], FileOffer) {
    let (mut relay, [a, b]) = members().await;
    b.device.engine.set_receipts(receipts).await.unwrap();
    a.device.engine.send(text_body("hunter2")).await.unwrap();
    until_quiet(&[&a.device.engine, &b.device.engine]).await;
    b.switch_off().await;
    // The offer can be read only until its upload ends.
    relay.stop().await;
    a.offer_history(&b).await;
    let position = a.transfers.histories().await.unwrap()[0].position;
    let offer = a.stored_offer(position).await;
    relay.resume().await;
    a.device.engine.reconnect();
    a.until_histories(0).await;
    until_quiet(&[&a.device.engine]).await;
    assert!(a.stores_key(&offer), "the offer may have to be resent");
    (relay, [a, b], offer)
}

#[tokio::test(flavor = "multi_thread")]
async fn history_key_is_erased_on_both_devices_once_the_joiner_has_the_history() {
    for receipts in [Receipts::Delivery, Receipts::Off] {
        let (_relay, [a, mut b], offer) = uploaded_history(receipts).await;
        b.switch_on().await;
        until_async("the import", async || {
            b.transfers.refresh().await;
            let changes = b.device.engine.member_changes(9).await.unwrap();
            changes.iter().any(|of| of.kind.code() == "historyReceived")
        })
        .await;
        assert!(!b.stores_key(&offer));
        a.until_key_is_erased(&offer).await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn unconfirmed_history_key_is_erased_by_clearing() {
    let (_relay, [a, _b], offer) = uploaded_history(Receipts::Delivery).await;
    a.device.engine.clear_history().await.unwrap();
    assert!(!a.stores_key(&offer));
}

#[tokio::test(flavor = "multi_thread")]
async fn unconfirmed_history_key_is_erased_by_the_joiners_removal() {
    let (_relay, [a, b], offer) = uploaded_history(Receipts::Delivery).await;
    a.remove(&b).await;
    a.switch_off().await;
    assert!(!a.stores_key(&offer));
}

#[tokio::test(flavor = "multi_thread")]
async fn unconfirmed_history_key_is_erased_when_its_offer_expires() {
    let (_relay, [mut a, _b], offer) = uploaded_history(Receipts::Delivery).await;
    a.switch_off().await;
    for (left_ms, is_stored) in [(1, true), (0, false)] {
        a.home.clock = TestClock::frozen_at(offer.expires_at_ms - left_ms);
        a.switch_on().await;
        a.switch_off().await;
        assert_eq!(a.stores_key(&offer), is_stored);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn history_key_that_an_earlier_release_kept_is_erased_at_the_next_start() {
    let (_relay, [mut a, b]) = members().await;
    a.switch_off().await;
    let offer = b.stored_offer(b.upload(b"history").await).await;
    let mut attributes = Attributes::default();
    attributes.history_messages = Some(1);
    let body = attributes.add_to(&offer.to_hidden_body([1; 16]));
    let store = rusqlite::Connection::open(a.home.database()).unwrap();
    let key = format!("x'{}'", hex::encode(a.database_key()));
    store.pragma_update(None, "key", key).unwrap();
    let sql = "INSERT INTO counted (counter, checksum, body) VALUES (9, 0, ?1)";
    store.execute(sql, [body]).unwrap();
    drop(store);
    assert!(a.stores_key(&offer));
    // Without a handler, the device doesn't fetch the message that has the same key.
    a.device.engine = a.home.try_open(None).await.unwrap();
    a.device.engine.message_count().await.unwrap();
    assert!(!a.stores_key(&offer));
}

#[tokio::test(flavor = "multi_thread")]
async fn file_key_is_erased_with_its_message_although_a_member_is_off() {
    let (_relay, [a, b, c]) = members().await;
    c.switch_off().await;
    let (sender, recipient) = (&a.device.engine, &b.device.engine);
    for deletion in ["for everyone", "local", "clearing"] {
        let (sent, received) = (a.upload(b"hello").await, b.arrival(1).await);
        let offer = b.stored_offer(received).await;
        until_quiet(&[sender, recipient]).await;
        for (engine, position) in [(sender, sent), (recipient, received)] {
            match deletion {
                "local" => engine.delete_message(position).await.unwrap(),
                "clearing" => engine.clear_history().await.unwrap(),
                _ if engine.me() == sender.me() => sender.delete_for_everyone(sent).await.unwrap(),
                _ => b.until_key_is_erased(&offer).await,
            }
        }
        assert!(!a.stores_key(&offer) && !b.stores_key(&offer), "{deletion}");
    }
}
