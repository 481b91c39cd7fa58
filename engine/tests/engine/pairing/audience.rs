//! Edits and resent messages reach only the members that were meant to see the original.

use sealpost_engine::clock::{Clock as _, SystemClock};
use sealpost_engine::group::Receipts;
use sealpost_engine::keys::{GroupKeys, KeyItemName, KeyStore as _};
use sealpost_engine::transfer::Transfers;
use sealpost_protocol::control_message::Capabilities;
use sealpost_protocol::conversation::{Receipt, ReceiptMessage, ReceiptRequest};
use sealpost_testkit::wait::{until, until_async};
use sealpost_testkit::{TestRelay, sqlcipher};

use super::devices::{Device, Home, pair, until_quiet};

const SECRET: &str = "hunter2-marker";

struct Member {
    device: Device,
    home: Home,
}

impl Member {
    async fn start(name: &str, relay: &TestRelay) -> Self {
        let home = Home::new(name);
        let device = home.start(Some(relay.address())).await;
        Self { device, home }
    }

    async fn admit(&self, name: &str, relay: &TestRelay) -> Self {
        let joiner = Self::start(name, relay).await;
        pair(&self.device, &joiner.device).await;
        joiner
    }

    /// Passes the messages since `since_ms` on, and waits until `to` has them.
    async fn pass_history(&self, to: &Self, since_ms: u64) {
        let [sender, recipient] = [self, to].map(|member| {
            let folder = member.home.database().with_file_name("files");
            Transfers::new(member.device.engine.clone(), folder, |_| {})
        });
        let sent = sender.send_history(to.device.engine.me().id, since_ms);
        let count = u64::from(sent.await.unwrap());
        until_async("the history", async || {
            recipient.refresh().await;
            to.device.engine.message_count().await == Ok(count)
        })
        .await;
        sender.close().await;
        recipient.close().await;
    }

    /// Returns the position of the new message.
    async fn write(&self, text: &str) -> u64 {
        let engine = &self.device.engine;
        let id = engine.write_text(text).await.unwrap();
        engine.message(id).await.unwrap().unwrap().position
    }

    async fn edit(&self, position: u64, text: &str) {
        let edited = self.device.engine.edit(position, text.to_owned());
        edited.await.unwrap();
    }

    /// Waits until `to` has handled everything that this device has queued for it.
    async fn flush(&self, to: &Self) {
        let engine = &self.device.engine;
        until_quiet(&[engine, &to.device.engine]).await;
        let id = engine.write_text("flush").await.unwrap();
        until_async("the flush", async || {
            to.device.engine.message(id).await.unwrap().is_some()
                && engine.outbox_copies().await == Ok(0)
        })
        .await;
    }

    /// Sends `author` a receipt that claims nothing has arrived, and waits for any resends.
    async fn ask_for_everything(&self, author: &Self) {
        author.flush(self).await;
        let request = Some(ReceiptRequest {
            counter: u64::MAX,
            sequence: u64::MAX,
        });
        let receipt = Receipt {
            request,
            ..Receipt::default()
        };
        let body = ReceiptMessage::Receipt(receipt).to_body([1; 16]);
        self.device.engine.send(body).await.unwrap();
        self.flush(author).await;
        author.flush(self).await;
    }

    async fn texts(&self) -> Vec<String> {
        let mut texts = self.device.history().await.0;
        texts.retain(|text| text != "flush");
        texts
    }

    fn keys(&self) -> GroupKeys {
        let options = self.home.options(None);
        let name = KeyItemName::group(&options.profile_id, &options.namespace);
        let item = self.home.keys.load(&name).unwrap().unwrap();
        GroupKeys::decode(&item, &options.profile_id).unwrap()
    }

    /// Restarts the device, and returns how many copies its store held, including the kept ones.
    async fn count_stored_copies(&mut self) -> i64 {
        self.device.engine.close().await;
        let store = rusqlite::Connection::open(self.home.database()).unwrap();
        let key = format!("x'{}'", hex::encode(self.keys().database_key()));
        store.pragma_update(None, "key", key).unwrap();
        let count = store.query_row("SELECT count(*) FROM outbox_entry", [], |row| row.get(0));
        drop(store);
        self.device = self.home.start(None).await;
        count.unwrap()
    }

    /// Searches the database for [`SECRET`]. Even an edit of an unknown message is stored there.
    fn was_sent_secret(&self) -> bool {
        sqlcipher::contains(&self.home.database(), self.keys().database_key(), SECRET)
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn an_edit_is_not_sent_to_a_member_admitted_without_history() {
    let relay = TestRelay::start().await;
    let anna = Member::start("Anna", &relay).await;
    let alone = anna.write("written alone").await;
    let ben = anna.admit("Ben", &relay).await;
    anna.edit(alone, SECRET).await;
    ben.ask_for_everything(&anna).await;
    assert!(!ben.was_sent_secret());

    let old = anna.write("old").await;
    let cleo = ben.admit("Cleo", &relay).await;
    anna.flush(&cleo).await;
    anna.edit(old, SECRET).await;
    cleo.ask_for_everything(&anna).await;
    assert!(!cleo.was_sent_secret());
    anna.flush(&ben).await;
    assert_eq!(ben.texts().await, [SECRET]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_member_admitted_with_history_gets_the_changes_made_offline_meanwhile() {
    let relay = TestRelay::start().await;
    let anna = Member::start("Anna", &relay).await;
    let mut ben = anna.admit("Ben", &relay).await;
    let (edited, deleted) = (ben.write("old").await, ben.write("deleted").await);
    ben.flush(&anna).await;
    ben.device.engine.close().await;
    let cleo = anna.admit("Cleo", &relay).await;
    // Turn receipts off, to show that the edit and the deletion arrive without them.
    let engine = &cleo.device.engine;
    engine.set_receipts(Receipts::Off).await.unwrap();
    anna.pass_history(&cleo, 0).await;

    // Without a message handler, Ben doesn't read his inbox and so doesn't learn of Cleo.
    let unaware = ben.home.try_open(None).await.unwrap();
    unaware.edit(edited, "new".to_owned()).await.unwrap();
    unaware.delete_for_everyone(deleted).await.unwrap();
    unaware.close().await;
    ben.device = ben.home.start(None).await;
    anna.flush(&ben).await;
    ben.flush(&cleo).await;
    assert_eq!(cleo.texts().await, ["new"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn edits_follow_a_partial_history_through_two_admitters() {
    let relay = TestRelay::start().await;
    let anna = Member::start("Anna", &relay).await;
    let withheld = anna.write("withheld").await;
    let since_ms = SystemClock.now_ms() + 1;
    until("a later time", || SystemClock.now_ms() >= since_ms).await;
    let passed = anna.write("passed").await;
    let ben = anna.admit("Ben", &relay).await;
    anna.pass_history(&ben, since_ms).await;
    let cleo = ben.admit("Cleo", &relay).await;
    ben.pass_history(&cleo, 0).await;
    ben.flush(&anna).await;

    anna.edit(withheld, SECRET).await;
    anna.edit(passed, "edited").await;
    for member in [&ben, &cleo] {
        member.ask_for_everything(&anna).await;
        assert_eq!(member.texts().await, ["edited"]);
        assert!(!member.was_sent_secret());
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_message_sent_while_receipts_were_off_is_never_resent() {
    let relay = TestRelay::start().await;
    let mut anna = Member::start("Anna", &relay).await;
    let mut ben = anna.admit("Ben", &relay).await;
    ben.device.engine.set_receipts(Receipts::Off).await.unwrap();
    until_async("the announcement", async || {
        let all = anna.device.engine.capabilities().await.unwrap();
        all.values()
            .any(|one| one.features & Capabilities::RECEIPTS == 0)
    })
    .await;
    ben.device.engine.close().await;
    // This copy of Ben's profile has his keys, but none of the messages that follow.
    let home = ben.home.copy(true);
    ben.device = ben.home.start(None).await;
    anna.write(SECRET).await;
    anna.flush(&ben).await;
    // An unconfirmed copy would be pushed again, with or without receipts.
    until_async("Ben has confirmed Anna's copies", async || {
        until("empty inboxes", || relay.stats().blobs == 0).await;
        anna.count_stored_copies().await == 0
    })
    .await;
    ben.device.engine.close().await;

    let device = home.start(None).await;
    let copy = Member { device, home };
    let engine = &copy.device.engine;
    engine.set_receipts(Receipts::Delivery).await.unwrap();
    copy.ask_for_everything(&anna).await;
    assert!(!copy.was_sent_secret());
}
