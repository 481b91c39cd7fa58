//! Sending to some devices, and the history in which every other kind of device stands by.

use std::collections::BTreeSet;
use std::sync::Arc;

use sealpost_client::Mode;
use sealpost_client::view::{
    AcceptRequest, AddresseeView, DevicesIn, HistoryChoice, ReadIssues, Receive, SendMessage,
    SendMessageTo,
};
use sealpost_engine::core::status::Status;
use sealpost_engine::keys::{GroupKeys, KeyItemName, KeyStore as _};
use sealpost_engine::{Engine, Protection};
use sealpost_protocol::address::RelayAddress;
use sealpost_protocol::control_message::Capabilities;
use sealpost_protocol::invitation::Invitation;
use sealpost_protocol::key::DeviceSecrets;
use sealpost_testkit::devices::{self, Home};
use sealpost_testkit::wait::{until, until_async, until_some};

use crate::model::{Addressees, Marker};
use crate::prekeys::RecordedPrekeys;
use crate::reading::marker_of;
use crate::steps::Step;
use crate::world::World;

/// A member that has announced that it lacks addressing. It is off until its update.
pub(crate) struct OlderMember {
    pub(crate) secrets: DeviceSecrets,
    pub(crate) prekeys: RecordedPrekeys,
    home: Home,
}

impl World {
    /// Picks up to two of the devices that the actor can address, and returns them with their ids.
    /// Online, the actor first learns who is a member.
    pub(crate) async fn pick_addressees(
        &mut self,
        actor: usize,
    ) -> Option<(Addressees, Vec<String>)> {
        self.catch_up(actor).await;
        let device = &self.devices[actor];
        let mut listed = device.api().addressees(device.args()).await.unwrap();
        listed.retain(|one| !one.is_outdated);
        if let Some(wanted) = self.next_addressee.take() {
            listed.retain(|one| one.name == wanted);
            assert_eq!(listed.len(), 1, "{wanted} can't be addressed");
        }
        listed.sort_by(|one, other| one.name.cmp(&other.name));
        let (mut addressees, mut ids) = (Addressees::default(), Vec::new());
        for _ in 0..2 {
            let AddresseeView {
                id, name, member, ..
            } = self.pick(listed.clone())?;
            let mut computers = self.devices.iter();
            let computer = computers.position(|one| one.member_id() == member);
            addressees.computers.insert(computer.unwrap());
            let phone = self.phones.iter().position(|phone| phone.name == name);
            addressees.phones.extend(phone);
            ids.push(id);
        }
        Some((addressees, ids))
    }

    async fn admit_older_member(&mut self, actor: usize) {
        let mut home = Home::new("Older");
        home.clock = Arc::clone(&self.clock) as _;
        let relay = RelayAddress::parse(&self.relay.address()).unwrap();
        let options = || home.options(Some(relay.clone()));
        let (id, item) = (options().profile_id, options().namespace);
        Engine::open(options()).await.unwrap().close().await;
        let item = home.keys.load(&KeyItemName::group(&id, &item));
        let keys = GroupKeys::decode(&item.unwrap().unwrap(), &id).unwrap();
        let prekeys = RecordedPrekeys::start(home.database(), *keys.database_key());
        let engine = Engine::open(options()).await.unwrap();
        let _device = devices::Device::new(engine.clone());

        let admitter = &self.devices[actor];
        let api = admitter.api();
        api.receive(Receive { group: None }).await.unwrap();
        api.start_pairing(admitter.args()).await.unwrap();
        let link = admitter.view().await.pairing.unwrap().link;
        let invitation = Invitation::parse(&link).unwrap();
        engine.join(invitation.token).await.unwrap();
        let request = until_some("the request arrives", async || {
            Some(admitter.view().await.pairing?.requests.pop()?.id)
        });
        let accepted = api.accept_request(AcceptRequest {
            group: admitter.group.clone(),
            request: request.await,
            history: HistoryChoice::None,
        });
        accepted.await.unwrap();
        until("it has joined", || engine.status() == Status::Member).await;
        let words = || engine.pairing().join?.words;
        until("it shows the words", || words().is_some()).await;
        engine.confirm_words().await.unwrap();
        until_async("it has exchanged prekeys", async || {
            let members = engine.protection().await.unwrap();
            members
                .values()
                .all(|state| *state == Protection::Protected)
        })
        .await;
        sealpost_testkit::settle::settle().await;
        engine.close().await;
        home.announce_without(relay, Capabilities::ADDRESSING).await;
        self.older = Some(OlderMember {
            secrets: keys.identities()[0].secrets.clone(),
            prekeys,
            home,
        });
    }

    /// Has the actor send to the device with this name, once it knows that device.
    async fn take_for(&mut self, actor: usize, step: Step, name: &str) {
        let device = &self.devices[actor];
        until_async("the addressee is known", async || {
            let args = DevicesIn {
                group: device.group.clone(),
                to: vec![name.to_owned()],
            };
            device.api().check_addressees(args).await.is_ok()
        })
        .await;
        self.next_addressee = Some(name.to_owned());
        self.take_as(actor, step).await;
    }

    async fn messages_listed_on(&mut self, device: usize) -> Vec<usize> {
        let listed = self.list(device).await;
        let numbers = listed.iter().map(|message| marker_of(message).message);
        Vec::from_iter(numbers.collect::<BTreeSet<_>>())
    }

    fn messages_seen_on_phone(&self, phone: usize) -> Vec<usize> {
        let seen = self.phones[phone].seen.iter().map(|marker| marker.message);
        Vec::from_iter(seen.collect::<BTreeSet<_>>())
    }
}

/// Device 0 writes to device 1 and to a phone. Device 2, the other phones, an older member and a
/// newcomer with the history stand by. The checks after each step find what leaks on the way.
pub(crate) async fn run_scripted() {
    let mut world = World::new(1).await;
    for _ in 0..2 {
        world.take_as(0, Step::Admit { has_history: false }).await;
    }
    world.start_all().await;
    for computer in [1, 1, 0] {
        world.take_as(computer, Step::PairPhone).await;
    }
    world.take_for(0, Step::FileToSome, "Device 1").await;
    world.take_for(0, Step::TextToSome, "Phone 1").await;
    for (actor, step) in [
        (1, Step::FetchAgain),
        (1, Step::Reply),
        (1, Step::React),
        (0, Step::Edit),
        (0, Step::Text),
        (1, Step::Backup),
        (2, Step::Backup),
        (1, Step::Admit { has_history: true }),
        (0, Step::Converge),
    ] {
        world.take_as(actor, step).await;
    }
    world.start_all().await;
    for (device, messages) in [(1, &[0, 1, 2, 3][..]), (2, &[3]), (3, &[3])] {
        assert_eq!(world.messages_listed_on(device).await, messages);
    }
    for phone in 0..3 {
        world.read_on_phone(phone).await;
    }
    assert!(world.messages_seen_on_phone(1).contains(&1));
    for phone in [0, 2] {
        assert_eq!(world.messages_seen_on_phone(phone), [3]);
    }
    stand_by_as_older_member(&mut world).await;
    world.close().await;
}

async fn stand_by_as_older_member(world: &mut World) {
    world.admit_older_member(0).await;
    let sender = &world.devices[0];
    assert_eq!(sender.mode(), Some(Mode::Resident));
    until_async("it is shown as needing an update", async || {
        let (group, before, limit) = (None, None, 9);
        let page = sender.api().delivery_issues(ReadIssues {
            group,
            before,
            limit,
        });
        let issues = page.await.unwrap().issues;
        issues.iter().any(|issue| issue.code == "memberOutdated")
    })
    .await;
    let message = SendMessage {
        group: sender.group.clone(),
        text: "refused".to_owned(),
        id: None,
        reply_to: None,
    };
    let to = vec!["Device 1".to_owned(), "Older".to_owned()];
    let refused = sender.api().send_message_to(SendMessageTo { message, to });
    assert_eq!(refused.await.map(drop).unwrap_err().reason, "toOutdated");

    world.take_for(0, Step::TextToSome, "Device 1").await;
    world.take_as(0, Step::DeleteFile).await;
    world.take_as(0, Step::Text).await;
    let relay = RelayAddress::parse(&world.relay.address()).unwrap();
    let home = &world.older.as_ref().unwrap().home;
    home.announce_without(relay.clone(), 0).await;
    let older = home.start(Some(relay)).await;
    older.until_received(1).await;
    let (message, version) = (5, 0);
    let for_everyone = Marker { message, version };
    assert_eq!(older.history().await.0, [for_everyone.to_string()]);
    older.engine.close().await;
}
