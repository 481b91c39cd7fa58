//! The devices, the relay and the clock of one history, and the checks that follow every step.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Instant;

use rand_chacha::ChaCha8Rng;
use rand_core::{Rng as _, SeedableRng as _};
use sealpost_client::Mode;
use sealpost_client::view::{CreateGroup, SetDeviceName};
use sealpost_protocol::body::{Body, BodyKind};
use sealpost_protocol::conversation::FileNoticeKind;
use sealpost_protocol::envelope::{OpenedEnvelope, Received};
use sealpost_protocol::transfer::{FileOffer, TransferId};
use sealpost_protocol::wrapper::Wrapper;
use sealpost_testkit::TestClock;
use sealpost_testkit::wait::{TIMEOUT, until};

use crate::addressing::OlderMember;
use crate::device::Device;
use crate::fetching::SeenRequest;
use crate::keeping_once::OrdinaryFile;
use crate::model::{Marker, Model};
use crate::phone::Phone;
use crate::reading::marker_of;
use crate::relay::RecordingRelay;

pub(crate) struct World {
    pub(crate) devices: Vec<Device>,
    pub(crate) phones: Vec<Phone>,
    pub(crate) older: Option<OlderMember>,
    /// The name of the device that the next addressed message is for, instead of random ones.
    pub(crate) next_addressee: Option<String>,
    pub(crate) relay: RecordingRelay,
    pub(crate) clock: Arc<TestClock>,
    pub(crate) model: Model,
    /// The transfer of each message whose offer has reached the relay.
    transfers: BTreeMap<usize, TransferId>,
    /// The number of each offer, by the id in its body.
    offers: BTreeMap<[u8; 16], usize>,
    /// The same for each addressed message.
    addressed: BTreeMap<[u8; 16], usize>,
    pub(crate) requests: Vec<SeenRequest>,
    pub(crate) ordinary_files: Vec<OrdinaryFile>,
    sealed_markers: usize,
    rng: ChaCha8Rng,
}

impl World {
    /// A group with one member.
    pub(crate) async fn new(seed: u64) -> Self {
        let clock = TestClock::running();
        let relay = RecordingRelay::start(&clock).await;
        let mut founder = Device::new(&clock).await;
        let name = "Device 0".to_owned();
        let named = founder.api().set_device_name(SetDeviceName { name });
        named.await.unwrap();
        let created = founder.api().create_group(CreateGroup {
            name: "Home".to_owned(),
            address: relay.address(),
            access_token: None,
        });
        let group = created.await.unwrap().group;
        founder.enter(group).await;
        let mut model = Model::default();
        model.members.insert(0);
        Self {
            devices: vec![founder],
            phones: Vec::new(),
            older: None,
            next_addressee: None,
            relay,
            clock,
            model,
            transfers: BTreeMap::new(),
            offers: BTreeMap::new(),
            addressed: BTreeMap::new(),
            requests: Vec::new(),
            ordinary_files: Vec::new(),
            sealed_markers: 0,
            rng: ChaCha8Rng::seed_from_u64(seed),
        }
    }

    /// Reads every profile once more, also those of the removed devices.
    pub(crate) async fn close(mut self) {
        for device in 0..self.devices.len() {
            self.devices[device].start(Mode::Command).await;
            self.read_everything(device).await;
            self.devices[device].stop().await;
        }
        self.relay.set_up(false).await;
        self.check_sealed();
        self.check_phones().await;
        for phone in self.phones {
            phone.close().await;
        }
        assert!(self.sealed_markers > 0, "the relay has recorded no text");
    }

    pub(crate) fn pick<T>(&mut self, choices: impl IntoIterator<Item = T>) -> Option<T> {
        let mut choices: Vec<T> = choices.into_iter().collect();
        let index = (self.rng.next_u32() as usize).checked_rem(choices.len())?;
        Some(choices.swap_remove(index))
    }

    /// Lets the running members send and receive, and then ends the commands.
    pub(crate) async fn finish_step(&mut self) {
        for member in self.model.members.clone() {
            if self.devices[member].mode() == Some(Mode::Resident) {
                self.model.allow_timers(member, self.clock.now_ms());
            }
        }
        if self.relay.is_up() {
            // What one member sends in the first round, all others have after the second.
            for &member in self.model.members.iter().chain(&self.model.members) {
                self.exchange(member).await;
            }
        }
        for device in &mut self.devices {
            if device.mode() == Some(Mode::Command) {
                device.stop().await;
            }
        }
        self.check_sealed();
        self.check_ordinary_files();
        self.check_phones().await;
    }

    /// Starts the daemons of the members that are off, and returns those members.
    pub(crate) async fn start_all(&mut self) -> BTreeSet<usize> {
        let mut were_off = self.model.members.clone();
        were_off.retain(|&member| self.devices[member].mode().is_none());
        for &member in &were_off {
            self.devices[member].start(Mode::Resident).await;
        }
        were_off
    }

    /// Runs all members until each lists what the model says, and stops those that were off.
    pub(crate) async fn converge(&mut self) {
        self.relay.set_up(true).await;
        let were_off = self.start_all().await;
        let deadline = Instant::now() + TIMEOUT;
        self.finish_step().await;
        for member in self.model.members.clone() {
            loop {
                let listed: Vec<_> = self.list(member).await.iter().map(marker_of).collect();
                let wrong = self.model.outstanding(member, &listed, self.clock.now_ms());
                if wrong.is_empty() {
                    break;
                }
                assert!(
                    Instant::now() < deadline,
                    "device {member} is behind with the messages {wrong:?}: it lists {listed:?}"
                );
                self.finish_step().await;
            }
        }
        self.model.converge();
        self.finish_step().await;
        self.check_uploads_on_request().await;
        for member in were_off {
            self.devices[member].stop().await;
        }
    }

    /// A command isn't told to fetch, because it has to do that by itself.
    ///
    /// This can't ask a member to settle, which would wait for a download whose sender is off.
    async fn exchange(&self, member: usize) {
        let device = &self.devices[member];
        match device.mode() {
            None => return,
            Some(Mode::Resident) => device.fetch().await,
            Some(_) => {}
        }
        device.flush().await;
        for message in self.model.deleted_by(member) {
            if let Some(id) = self.transfers.get(&message) {
                let what = format!("the file of the deleted message {message} leaves the relay");
                until(&what, || !self.relay.has_chunks_of(id)).await;
            }
        }
    }

    fn open_wrapper(&mut self, wrapper: &Wrapper<'_>) -> Vec<u8> {
        // A reload can miss pages that a checkpoint is moving, so it gets a second chance.
        let opened = [false, true, true].into_iter().find_map(|reloads| {
            let devices = self.devices.iter_mut();
            let devices =
                devices.filter_map(|one| Some((one.secrets().keys().noise, one.prekeys.as_mut()?)));
            let older = self
                .older
                .as_mut()
                .map(|one| (one.secrets.keys().noise, &mut one.prekeys));
            devices.chain(older).find_map(|(recipient, prekeys)| {
                if reloads {
                    prekeys.reload();
                }
                prekeys.open(wrapper, &recipient)
            })
        });
        opened.expect("every wrapper is for one of the devices")
    }

    /// Checks that a body for the device `to`, or else for the older member, neither holds nor names
    /// a message that is addressed to others.
    fn check_bystander(&self, to: Option<usize>, body: &[u8]) {
        let is_named = |id: &[u8; 16]| body.windows(id.len()).any(|part| part == id);
        let named = self.addressed.iter().filter(|(id, _)| is_named(id));
        let held = Marker::all_in(&String::from_utf8_lossy(body));
        let held = held.iter().map(|marker| &marker.message);
        for &message in named.map(|(_, message)| message).chain(held) {
            if let Some(participants) = self.model.participants(message) {
                assert!(
                    to.is_some_and(|to| participants.computers.contains(&to)),
                    "something about message {message} was sealed for the bystander {to:?}"
                );
            }
        }
    }

    /// Opens every new envelope with its recipient's key.
    pub(crate) fn check_sealed(&mut self) {
        for (_, blob) in self.relay.take_blobs() {
            let unwrapped = Wrapper::parse(&blob).map(|wrapper| self.open_wrapper(&wrapper));
            let Ok(Received::Current(envelope)) = Received::decode(&unwrapped.unwrap_or(blob))
            else {
                panic!("a client pushed something that is no envelope");
            };
            let older = self.older.as_ref();
            if let Some(opened) = older.and_then(|it| envelope.open(&it.secrets.noise).ok()) {
                self.check_bystander(None, &opened.body);
                continue;
            }
            let mut devices = self.devices.iter().enumerate();
            let opened = devices
                .find_map(|(to, device)| Some((to, envelope.open(&device.secrets().noise).ok()?)));
            let (to, OpenedEnvelope { author, body, .. }) =
                opened.expect("every envelope is for one of the devices");
            self.check_bystander(Some(to), &body);
            let decoded = Body::decode(&body);
            if let BodyKind::FileNotice(notice) = &decoded.kind
                && let FileNoticeKind::Request { secret, .. } = &notice.kind
                && let Some(&message) = self.offers.get(&notice.offer.id)
            {
                let is_author = |device: &Device| device.secrets().keys().signing == author;
                let (from, upload) = (
                    self.devices.iter().position(is_author).unwrap(),
                    secret.id(),
                );
                self.requests.push(SeenRequest {
                    from,
                    to,
                    message,
                    upload,
                });
            }
            let lifetime_s = decoded.attributes.lifetime_s;
            for marker in Marker::all_in(&String::from_utf8_lossy(&body)) {
                if let Some(fault) = self.model.fault_in_sealing(marker, to, lifetime_s) {
                    panic!("{marker} was sealed for device {to}, but {fault}");
                }
                if let Some(offer) = FileOffer::of_body(&body) {
                    self.transfers.insert(marker.message, *offer.access.id());
                    self.offers.insert(decoded.id.unwrap(), marker.message);
                }
                if decoded.kind.is_shown() && self.model.participants(marker.message).is_some() {
                    self.addressed.insert(decoded.id.unwrap(), marker.message);
                }
                self.sealed_markers += 1;
            }
        }
    }
}
