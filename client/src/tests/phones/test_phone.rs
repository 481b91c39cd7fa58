//! The phone's end of a link, played by the engine.

use super::*;

/// A phone that has used a code.
pub(in crate::tests) struct TestPhone {
    pub(super) links: Links,
    pub(super) link: LinkName,
    /// What it was told last under each key, and the answers.
    pub(super) told: Mutex<BTreeMap<String, FromDesktop>>,
    _home: tempfile::TempDir,
}

impl TestPhone {
    pub(super) async fn scan(code: &str, name: &str) -> Self {
        let home = tempfile::tempdir().unwrap();
        let links = Links::open(LinksOptions {
            directory: home.path().to_owned(),
            profile_id: ProfileId::parse(&"1".repeat(32)).unwrap(),
            key_store: Arc::new(MemoryStore::new()),
            clock: Arc::new(SystemClock),
        });
        let links = links.await.expect("the links open");
        let link = links.join(code, name).await.expect("the code is good");
        Self {
            links,
            link,
            told: Mutex::default(),
            _home: home,
        }
    }

    pub(super) fn state(&self) -> Option<LinkState> {
        self.links.info(&self.link).map(|info| info.state)
    }

    /// How it stands and what keeps it from working, for a test that fails.
    pub(super) fn info(&self) -> Option<(LinkState, Option<LinkTrouble>)> {
        let info = self.links.info(&self.link)?;
        Some((info.state, info.trouble))
    }

    /// Waits until the link stands so.
    pub(super) async fn until(&self, what: &str, is_so: impl Fn(&LinkState) -> bool) -> LinkState {
        let seen = tokio::time::timeout(TIMEOUT, async {
            let mut events = self.links.subscribe();
            loop {
                if let Some(state) = self.state().filter(&is_so) {
                    return state;
                }
                events.next().await.expect("the links are open");
            }
        });
        seen.await
            .unwrap_or_else(|_| panic!("the phone never saw: {what}; {:?}", self.info()))
    }

    pub(super) async fn digits(&self) -> String {
        let compares =
            |state: &LinkState| matches!(state, LinkState::Pairing(info) if info.digits.is_some());
        match self.until("the digits", compares).await {
            LinkState::Pairing(info) => info.digits.expect("they are there"),
            _ => unreachable!("it is being paired"),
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

    /// Waits until it was told something.
    pub(super) async fn until_told<T>(
        &self,
        what: &str,
        find: impl Fn(&BTreeMap<String, FromDesktop>) -> Option<T>,
    ) -> T {
        let mut events = self.links.subscribe();
        let seen = within(what, async {
            loop {
                self.collect().await;
                if let Some(found) = find(&self.told.lock().unwrap()) {
                    return found;
                }
                events.next().await.expect("the links are open");
            }
        });
        seen.await
    }

    pub(super) async fn collect(&self) {
        for arrived in self.links.arrived(&self.link, 0, 100).await.unwrap() {
            let body = FromDesktop::decode(&arrived.body).expect("a body that it knows");
            let key = match &arrived.content {
                LinkContent::State { key } => key.clone(),
                LinkContent::Message => "answer".to_owned(),
            };
            self.told.lock().unwrap().insert(key, body);
            self.links.handled(&self.link, arrived.id).await.unwrap();
        }
    }

    pub(in crate::tests) async fn until_tail(
        &self,
        group: &str,
        what: &str,
        is_so: impl Fn(&[Message]) -> bool,
    ) -> Vec<Message> {
        let key = format!("tail:{group}");
        self.until_told(what, |told| match told.get(&key) {
            Some(FromDesktop::Tail { messages, .. }) if is_so(messages) => Some(messages.clone()),
            _ => None,
        })
        .await
    }

    pub(in crate::tests) async fn until_groups(
        &self,
        what: &str,
        is_so: impl Fn(&[String]) -> bool,
    ) {
        self.until_told(what, |told| match told.get("groups") {
            Some(FromDesktop::Groups { groups, .. }) => {
                let ids: Vec<String> = groups.iter().map(|group| group.id.clone()).collect();
                is_so(&ids).then_some(())
            }
            _ => None,
        })
        .await;
    }
}

impl Drop for TestPhone {
    fn drop(&mut self) {
        let runtime = tokio::runtime::Handle::current();
        tokio::task::block_in_place(|| runtime.block_on(self.links.close()));
    }
}
