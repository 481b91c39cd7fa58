//! A phone, played by the engine's end of a link. Everything that it is sent is checked.

use std::sync::Arc;

use sealpost_client::Mode;
use sealpost_client::view::{PhonePairingStep, StartPhonePairing};
use sealpost_engine::keys::MemoryStore;
use sealpost_engine::link::{LinkContent, LinkName, LinkState, Links, LinksOptions};
use sealpost_engine::profile::ProfileId;
use sealpost_testkit::TestClock;
use sealpost_testkit::wait::{until, until_async, until_some};
use serde_json::json;
use tempfile::TempDir;

use crate::device::Device;
use crate::model::Marker;
use crate::world::World;

pub(crate) struct Phone {
    pub(crate) computer: usize,
    pub(crate) name: String,
    /// The markers in everything that it was sent.
    pub(crate) seen: Vec<Marker>,
    /// How many pages of older messages it was sent.
    pages: usize,
    links: Links,
    link: LinkName,
    _folder: TempDir,
}

impl Phone {
    /// Pairs a phone with `device`, which must run as a daemon.
    pub(crate) async fn pair(
        device: &Device,
        computer: usize,
        name: String,
        clock: Arc<TestClock>,
    ) -> Self {
        let (api, folder) = (device.api(), tempfile::tempdir().unwrap());
        let started = api.start_phone_pairing(StartPhonePairing::default());
        started.await.unwrap();
        let pairing = async || api.state().await.unwrap().phones.pairing;
        let code = until_some("a code for the phone", async || pairing().await?.link).await;
        let links = Links::open(LinksOptions {
            directory: folder.path().to_owned(),
            profile_id: ProfileId::parse(&"1".repeat(32)).unwrap(),
            key_store: Arc::new(MemoryStore::new()),
            clock,
        });
        let links = links.await.unwrap();
        let link = links.join(&code, &name).await.unwrap();
        let state = || links.info(&link).unwrap().state;
        until_async("both show the digits", async || {
            matches!(state(), LinkState::Pairing(info) if info.digits.is_some())
                && pairing().await.unwrap().step == PhonePairingStep::Compare
        })
        .await;
        links.confirm_digits(&link).await.unwrap();
        api.confirm_phone().await.unwrap();
        until("the phone is paired", || state() == LinkState::Active).await;
        until_async("the computer lists the phone", async || {
            let listed = api.addressees(device.args()).await.unwrap();
            listed.iter().any(|one| one.name == name)
        })
        .await;
        Self {
            computer,
            name,
            seen: Vec::new(),
            pages: 0,
            links,
            link,
            _folder: folder,
        }
    }

    /// Returns the markers in what has arrived since the last call.
    pub(crate) async fn collect(&mut self) -> Vec<Marker> {
        let mut found = Vec::new();
        for arrived in self.links.arrived(&self.link, 0, 1_000).await.unwrap() {
            let body = String::from_utf8(arrived.body).unwrap();
            self.pages += usize::from(body.contains(r#""type":"page""#));
            found.extend(Marker::all_in(&body));
            self.links.handled(&self.link, arrived.id).await.unwrap();
        }
        self.seen.extend(&found);
        found
    }

    pub(crate) async fn ask_for_history(&self, group: &str) {
        let request = json!({ "type": "history", "group": group, "before": 1_000_000 });
        let (content, body) = (LinkContent::Message, request.to_string().into_bytes());
        let sent = self.links.send(&self.link, content, body, None);
        sent.await.unwrap();
    }

    #[cfg(target_os = "linux")]
    pub(crate) fn describe(&self) -> String {
        format!(
            "{:?}, having seen {:?}",
            self.links.info(&self.link),
            self.seen
        )
    }

    pub(crate) async fn close(self) {
        self.links.close().await;
    }
}

impl World {
    /// Pairs a new phone with the actor, whose daemon then keeps running.
    pub(crate) async fn pair_phone(&mut self, actor: usize) {
        let device = &mut self.devices[actor];
        device.start(Mode::Resident).await;
        let (number, clock) = (self.phones.len(), Arc::clone(&self.clock));
        eprintln!("    phone {number}");
        let phone = Phone::pair(device, actor, format!("Phone {number}"), clock).await;
        self.phones.push(phone);
        self.read_on_phone(number).await;
    }

    /// Has a phone ask for the whole history. Its computer must have run since it was paired.
    pub(crate) async fn read_on_phone(&mut self, number: usize) {
        let phone = &self.phones[number];
        let (group, pages) = (&self.devices[phone.computer].group, phone.pages);
        phone.ask_for_history(group).await;
        until_async("a page arrives", async || {
            self.check_phones().await;
            self.phones[number].pages > pages
        })
        .await;
    }

    pub(crate) async fn check_phones(&mut self) {
        for (number, phone) in self.phones.iter_mut().enumerate() {
            for marker in phone.collect().await {
                assert!(
                    self.model.may_show_on_phone(marker, phone.computer, number),
                    "phone {number} was sent {marker}, which was never meant for it"
                );
            }
        }
    }
}
