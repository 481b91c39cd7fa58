//! A member that is being removed floods one device, and strangers may fill the store.
//!
//! The flood wins every race: before a member's push is answered, it has taken all the room that
//! the relay has, both anonymously and with its own delivery token.

use std::collections::BTreeSet;

use sealpost_protocol::access::DeliveryToken;
use sealpost_protocol::envelope::{MessageTag, Sealing, seal};
use sealpost_protocol::key::{DeviceSecrets, MemberId, NoisePublic};
use sealpost_protocol::message_id::MessageId;

use super::blob::{set_version, tag_of};
use super::model::{Known, Sent};
use super::plan::Faults;
use super::scenario::{RELAY, World};
use crate::core::group::relays::relay_list::AddedServers;
use crate::tests::simulations::world::Verdict;
use crate::tests::simulations::world::disk::Disk;
use crate::tests::simulations::world::key_log::open;
use crate::tests::simulations::world::network::Reach;
use crate::tests::simulations::world::relay::RELAY_KEY;

const SENDER: usize = 0;
const VICTIM: usize = 1;

/// How long a text or a removal may take.
const DEADLINE_MS: u64 = 5_000;

/// How long the relay takes to answer a push, including its repetition.
const TICK_MS: u64 = 100;

/// The victim decides 500 blobs a second.
const BLOBS_PER_TICK: usize = 50;

/// One in so many blobs is a valid envelope of a stranger. The others can't be decoded.
const SEALED_EVERY: u64 = 100;

/// The member that floods. It runs no machine.
pub(super) struct Flooder {
    secrets: DeviceSecrets,
    pushes: u64,
}

impl Flooder {
    pub(super) fn new(disk: &Disk) -> Self {
        Self {
            secrets: disk.secrets.clone(),
            pushes: 0,
        }
    }
}

/// What a flood is like.
#[derive(Clone, Copy, Debug)]
pub(super) struct JunkFlood {
    /// Whether the victim is connected.
    pub(super) is_connected: bool,
    /// Whether strangers keep the whole store full.
    pub(super) fills_store: bool,
    pub(super) junk_bytes: usize,
}

impl World {
    pub(super) fn draw_flood(&mut self) -> JunkFlood {
        JunkFlood {
            is_connected: self.hits_per_mille(500),
            fills_store: self.hits_per_mille(400),
            junk_bytes: [100, 2_000, 8_000][self.below(3)],
        }
    }

    /// A text, the flooder's removal and another text must each pass the flood in time.
    pub(super) fn flood_with_junk(&mut self, flood: JunkFlood) -> Verdict {
        let faults = std::mem::replace(&mut self.faults, Faults::NONE);
        self.model.flooded = Some(VICTIM);
        // Either may have crashed while it first connected.
        for index in [SENDER, VICTIM] {
            if !self.nodes[index].is_up() {
                self.connect(index)?;
            }
        }
        if !flood.is_connected {
            self.go_offline(VICTIM)?;
        }
        self.tick(Some(flood))?;
        self.pass_text(flood)?;
        self.pass_removal(flood)?;
        self.pass_text(flood)?;
        if !flood.is_connected {
            self.set_reach(VICTIM, Reach::Up);
            self.connect(VICTIM)?;
        }
        self.drain_flood()?;
        self.judge_revoked(flood)?;
        self.drain_flood()?;
        self.faults = faults;
        Ok(())
    }

    /// The flood goes on in bursts, among the other events of the history.
    pub(super) fn push_some_junk(&mut self) -> Verdict {
        let token = self.flooder_token();
        for _ in 0..self.below(30) {
            self.push_junk(100, token.as_ref());
        }
        Ok(())
    }

    fn pass_text(&mut self, flood: JunkFlood) -> Verdict {
        let id = self.send_plain_text()?;
        self.pass_in_time("a text", flood, |world| {
            let fate = world.model.fates.get(&(id, VICTIM));
            fate.is_some_and(|fate| fate.is_shown || (!flood.is_connected && fate.alive > 0))
        })
    }

    fn pass_removal(&mut self, flood: JunkFlood) -> Verdict {
        let (flooder, clock_ms) = (self.flooder_id(), self.clock_ms(SENDER));
        let removed =
            self.nodes[SENDER]
                .device
                .handle_remove(&flooder, AddedServers::Drop, clock_ms);
        removed.map_err(|error| format!("remove fails: {error}"))?;
        self.step(SENDER)?;
        self.pass_in_time("a removal", flood, |world| {
            let victim = &world.nodes[VICTIM].device;
            if flood.is_connected {
                victim.members().iter().all(|member| member.id != flooder)
            } else {
                world.has_manifest_in_inbox(VICTIM)
            }
        })
    }

    fn has_manifest_in_inbox(&self, index: usize) -> bool {
        let node = &self.nodes[index];
        let inbox = self.inbox(index);
        let mut opened = inbox
            .values()
            .filter_map(|blob| open(&node.disk.secrets.noise, blob));
        opened.any(|envelope| envelope.tag == MessageTag::GroupManifest)
    }

    fn pass_in_time(
        &mut self,
        what: &str,
        flood: JunkFlood,
        has_passed: impl Fn(&Self) -> bool,
    ) -> Verdict {
        for _ in 0..DEADLINE_MS / TICK_MS {
            self.tick(Some(flood))?;
            if has_passed(self) {
                return Ok(());
            }
        }
        Err(format!(
            "under a flood, {what} takes longer than {DEADLINE_MS} ms"
        ))
    }

    /// Once the victim knows of the removal, the flooder's token gains it nothing.
    fn judge_revoked(&mut self, flood: JunkFlood) -> Verdict {
        while self.push_junk(flood.junk_bytes, None) {}
        let token = self.flooder_token();
        if self.push_junk(flood.junk_bytes, token.as_ref()) {
            return Err("a removed member still has a share of an inbox".to_owned());
        }
        Ok(())
    }

    /// The strangers give up their inboxes, and the victim reads all of its own.
    fn drain_flood(&mut self) -> Verdict {
        let inboxes = self.relays[RELAY].arrivals.iter().map(|(inbox, _)| *inbox);
        for inbox in inboxes.collect::<BTreeSet<_>>() {
            if self.device_at(inbox) == usize::MAX {
                for blob in self.relays[RELAY].waiting(inbox, self.now_ms).into_keys() {
                    self.relays[RELAY].delete(inbox, blob);
                }
            }
        }
        for _ in 0..1_000 {
            let node = &self.nodes[VICTIM];
            let is_read = self.next_blob(self.home(VICTIM)).is_none();
            if is_read && node.device.inbox_waiting() == 0 && node.runs.is_empty() {
                return Ok(());
            }
            self.tick(None)?;
        }
        Err("a flooded inbox is never read to its end".to_owned())
    }

    fn tick(&mut self, flood: Option<JunkFlood>) -> Verdict {
        if let Some(flood) = flood {
            self.take_all_room(flood);
        }
        for index in 0..self.nodes.len() {
            for _ in 0..self.nodes[index].in_flight.len() {
                self.answer(index)?;
            }
        }
        for index in 0..self.nodes.len() {
            let room = BLOBS_PER_TICK.saturating_sub(self.nodes[index].device.inbox_waiting());
            for _ in 0..room {
                if !self.deliver_one(index)? {
                    break;
                }
            }
            self.report_if_drained(index);
            self.step(index)?;
            self.finish_handler(index)?;
        }
        self.wait(TICK_MS)
    }

    fn take_all_room(&mut self, flood: JunkFlood) {
        // With a token, a push goes into the share, and into the common room once that is full.
        let token = self.flooder_token();
        while self.push_junk(flood.junk_bytes, token.as_ref()) {}
        if flood.fills_store {
            for bytes in [8_000, 1] {
                while self.push_to_made_up_key(bytes) {}
            }
        }
    }

    fn push_to_made_up_key(&mut self, bytes: usize) -> bool {
        let mut key = [0x5a; 32];
        key[..8].copy_from_slice(&(self.relays[RELAY].arrivals.len() as u64).to_be_bytes());
        let key = NoisePublic::from_bytes(key);
        self.relays[RELAY]
            .push(key, &vec![0; bytes], self.now_ms)
            .is_ok()
    }

    /// Pushes a blob that differs from all others to the victim. Returns whether it was stored.
    fn push_junk(&mut self, bytes: usize, token: Option<&DeliveryToken>) -> bool {
        let (recipient, timestamp_ms) = (self.nodes[VICTIM].keys.noise, self.clock_ms(VICTIM));
        let flooder = self.flooder.as_mut().expect("the history has a flooder");
        flooder.pushes += 1;
        let sequence = flooder.pushes;
        let mut junk = vec![0xff; bytes];
        junk[bytes - 8..].copy_from_slice(&sequence.to_be_bytes());
        // The byte in the place of an envelope's version.
        set_version(&mut junk, 1);
        if sequence.is_multiple_of(SEALED_EVERY) {
            let sealing = Sealing {
                author: &DeviceSecrets::generate(&mut self.rng).signing,
                recipient: &recipient,
                sequence,
                timestamp_ms,
                tag: MessageTag::Sync,
                body: &junk,
            };
            junk = seal(&sealing, &mut self.rng).expect("junk fits an envelope");
        }
        let known = Known {
            id: None,
            recipient: VICTIM,
            timestamp_ms,
            version: 1,
            is_marker: false,
            prekey: None,
        };
        self.known.insert(tag_of(&junk).to_vec(), known);
        let pushed = self.relays[RELAY].push_with(recipient, &junk, token, self.now_ms);
        pushed.is_ok()
    }

    /// Lets device 0 send a text that neither the relay nor a handler refuses.
    pub(super) fn send_plain_text(&mut self) -> Verdict<MessageId> {
        let is_plain =
            |sent: &Sent| !sent.is_large && sent.malformed_at.is_empty() && sent.poison.is_empty();
        let sent = std::iter::repeat_with(|| self.compose(SENDER)).find(is_plain);
        self.send_composed(SENDER, sent.expect("the search ends only with a text"))
    }

    fn flooder_id(&self) -> MemberId {
        let flooder = self.flooder.as_ref().expect("the history has a flooder");
        flooder.secrets.keys().signing.member_id()
    }

    fn flooder_token(&self) -> Option<DeliveryToken> {
        let sender = &self.flooder.as_ref()?.secrets.noise;
        DeliveryToken::to_recipient(sender, &self.nodes[VICTIM].keys.noise, &RELAY_KEY)
    }
}
