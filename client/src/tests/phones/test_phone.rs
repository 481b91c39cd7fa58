//! The phone's end of a link, played by the engine.
//!
//! Nothing here waits for the computer. A phone that only listens gets a few versions of each state,
//! and the next after it has acknowledged them. So pass [`ACK_DELAY`] after a series of changes.

use sealpost_engine::link::Arrived;
use sealpost_protocol::link::feed::{ERASED_BODY, GROUPS_KEY};
use serde_json::Value;

use super::*;

/// A phone that has used a code.
pub(in crate::tests) struct TestPhone {
    pub(super) links: Arc<Links>,
    pub(super) link: LinkName,
    _home: tempfile::TempDir,
}

impl TestPhone {
    pub(super) async fn scan(code: &str, name: &str) -> Self {
        let home = tempfile::tempdir().unwrap();
        let links = Links::open(LinksOptions {
            directory: home.path().to_owned(),
            profile_id: ProfileId::parse(&"1".repeat(32)).unwrap(),
            key_store: Arc::new(MemoryStore::new()),
            clock: settle::clock(),
        });
        let links = Arc::new(links.await.expect("the links open"));
        settle::join(&links, async |links| links.finish_work().await);
        let link = links.join(code, name).await.expect("the code is good");
        Self {
            links,
            link,
            _home: home,
        }
    }

    pub(super) fn state(&self) -> LinkState {
        self.links.info(&self.link).expect("it has a link").state
    }

    pub(super) fn digits(&self) -> String {
        match self.state() {
            LinkState::Pairing(info) => info.digits.expect("it shows digits"),
            state => panic!("it isn't being paired: {state:?}"),
        }
    }

    pub(super) async fn say(&self, said: &FromPhone) -> PayloadId {
        let content = match said {
            FromPhone::Read { group, .. } => LinkContent::State {
                key: format!("read:{group}"),
            },
            _ => LinkContent::Message,
        };
        let sent = self.links.send(&self.link, content, said.encode(), None);
        sent.await.expect("it is queued")
    }

    pub(in crate::tests) async fn write(&self, group: &str, text: &str) -> PayloadId {
        let (group, text) = (group.to_owned(), text.to_owned());
        self.say(&FromPhone::Text { group, text }).await
    }

    /// The newest messages of a group.
    pub(in crate::tests) async fn tail(&self, group: &str) -> Vec<Message> {
        match serde_json::from_value(self.latest(&tail_key(group)).await) {
            Ok(FromDesktop::Tail { messages, .. }) => messages,
            _ => panic!("the phone has no tail of {group}"),
        }
    }

    /// The ids of the groups that it sees.
    pub(in crate::tests) async fn groups(&self) -> Vec<String> {
        match serde_json::from_value(self.latest(GROUPS_KEY).await) {
            Ok(FromDesktop::Groups { groups, .. }) => {
                groups.into_iter().map(|group| group.id).collect()
            }
            _ => panic!("the phone has no list of groups"),
        }
    }

    /// The state that arrived last under `key`, or null.
    pub(super) async fn latest(&self, key: &str) -> Value {
        let key = key.to_owned();
        let found = self.arrived(LinkContent::State { key }).await.pop();
        found.map_or(Value::Null, |(_, body)| body)
    }

    /// Returns the answers that have arrived since the last call, oldest first.
    pub(super) async fn take_answers(&self) -> Vec<Value> {
        let mut answers = Vec::new();
        for (id, body) in self.arrived(LinkContent::Message).await {
            self.links.handled(&self.link, id).await.unwrap();
            answers.push(body);
        }
        answers
    }

    /// Takes the only new answer, which must be of `kind`.
    pub(super) async fn take_answer(&self, kind: &str) -> Value {
        let [answer] = self.take_answers().await.try_into().expect("one answer");
        assert_eq!(answer["type"], kind, "{answer}");
        answer
    }

    /// Takes the only new answer, which must be the refusal of `id`, and returns its code.
    pub(super) async fn take_refusal(&self, id: PayloadId) -> Value {
        let mut refused = self.take_answer("refused").await;
        assert_eq!(refused["message"], id.to_text());
        refused["code"].take()
    }

    /// States are never marked as handled, so the link keeps the latest of each.
    async fn arrived(&self, content: LinkContent) -> Vec<(PayloadId, Value)> {
        let mut all = self.links.arrived(&self.link, 0, 100).await.unwrap();
        all.retain(|one| one.content == content && one.body != ERASED_BODY);
        let parse = |one: Arrived| (one.id, serde_json::from_slice(&one.body).unwrap());
        all.into_iter().map(parse).collect()
    }
}

impl Drop for TestPhone {
    fn drop(&mut self) {
        let runtime = tokio::runtime::Handle::current();
        tokio::task::block_in_place(|| runtime.block_on(self.links.close()));
    }
}
