//! The encryption key, name and capabilities of each member, pinned against manifests.
//!
//! Any member can issue a manifest that gives another member a new key or name. So the first entry
//! seen for a member is pinned, and only that member's own announcement changes it. Pins decide
//! sealing and display, never whether a manifest is valid, so devices with different pins agree
//! on who is a member. The rules are in `docs/wire/extensions.md`.

use std::collections::BTreeMap;

use sealpost_protocol::address::RelayAddress;
use sealpost_protocol::control_message::MemberAnnouncement;
use sealpost_protocol::key::{DeviceKeys, NoisePublic, SigningPublic};
use sealpost_protocol::manifest::Member;
use sealpost_protocol::name::DeviceName;
use sha2::{Digest as _, Sha256};

use crate::core::group::step::{Change, Step};

/// Above this many pins, those of former members are deleted.
const PINS_MAX: usize = 256;

/// The members according to the manifests.
pub(in crate::core) type Listed = BTreeMap<SigningPublic, Member>;

/// The key and name that this device trusts for a member, even if a later manifest differs.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Pin {
    /// The key and name in use.
    pub member: Member,
    /// The last entry seen in the manifests, so that each conflict is recorded once.
    pub listed: Member,
    /// The member's latest announcement, with its sequence number.
    pub announcement: Option<(u64, MemberAnnouncement)>,
    /// SHA-256 of the last announcement that was queued for the member, without its prekey fields.
    pub sent: Option<[u8; 32]>,
}

impl Pin {
    const fn new(member: Member, listed: Member) -> Self {
        Self {
            member,
            listed,
            announcement: None,
            sent: None,
        }
    }

    fn wanted_noise(&self) -> NoisePublic {
        let announced = self.announcement.as_ref();
        announced.map_or(self.member.keys.noise, |(_, stated)| stated.noise)
    }

    fn wanted_name(&self) -> &DeviceName {
        let announced = self.announcement.as_ref();
        announced.map_or(&self.member.name, |(_, stated)| &stated.name)
    }
}

/// A log entry for the user: a member's key or name changed, somebody tried to change it, or a
/// member set the disappearing-message timer, passed on earlier messages or changed the relays.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct MemberChange {
    /// When this device saw it, in Unix ms.
    pub seen_ms: u64,
    /// The member, which may be this device.
    pub member: SigningPublic,
    /// The member's name afterwards.
    pub name: DeviceName,
    /// What happened.
    pub kind: MemberChangeKind,
}

/// The kind of event that a [`MemberChange`] records.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum MemberChangeKind {
    /// The member announced a new name. The value is its previous name.
    Renamed(DeviceName),
    /// The member announced a key other than the one in use. Earlier messages may not have
    /// reached it.
    KeyChanged,
    /// This new name was ignored, because it came from a manifest or looks like another member's.
    NameIgnored(DeviceName),
    /// A new key was ignored, for example because it came from a manifest or is another member's.
    KeyIgnored,
    /// The member set the lifetime of messages in seconds, or switched it off with `None`.
    TimerSet(Option<u32>),
    /// This device passed the given number of earlier messages on to the member.
    HistorySent(u32),
    /// The member passed the given number of earlier messages on to this device.
    HistoryReceived(u32),
    /// The history from or for the member couldn't be transferred.
    HistoryFailed,
    /// The member added this server to the group's relays.
    ServerAdded(RelayAddress),
    /// The member made this server the preferred one.
    ServerPreferred(RelayAddress),
    /// The member retired this server.
    ServerRetired(RelayAddress),
    /// The member offered its own relay to the group.
    StandInStarted,
    /// The member withdrew its own relay.
    StandInStopped,
}

impl MemberChangeKind {
    /// The stable name of the kind, for the store, JSON and the message catalogue.
    #[must_use]
    pub const fn code(&self) -> &'static str {
        match self {
            Self::Renamed(_) => "renamed",
            Self::KeyChanged => "keyChanged",
            Self::NameIgnored(_) => "nameIgnored",
            Self::KeyIgnored => "keyIgnored",
            Self::TimerSet(_) => "timerSet",
            Self::HistorySent(_) => "historySent",
            Self::HistoryReceived(_) => "historyReceived",
            Self::HistoryFailed => "historyFailed",
            Self::ServerAdded(_) => "serverAdded",
            Self::ServerPreferred(_) => "serverPreferred",
            Self::ServerRetired(_) => "serverRetired",
            Self::StandInStarted => "standInStarted",
            Self::StandInStopped => "standInStopped",
        }
    }

    /// The earlier or ignored name.
    #[must_use]
    pub const fn other_name(&self) -> Option<&DeviceName> {
        match self {
            Self::Renamed(name) | Self::NameIgnored(name) => Some(name),
            _ => None,
        }
    }

    /// The lifetime in seconds for a timer change, or the message count for a passed-on history.
    #[must_use]
    pub const fn number(&self) -> Option<u32> {
        match self {
            Self::TimerSet(seconds) => *seconds,
            Self::HistorySent(count) | Self::HistoryReceived(count) => Some(*count),
            _ => None,
        }
    }

    /// The server that was added, preferred or retired.
    #[must_use]
    pub const fn server(&self) -> Option<&RelayAddress> {
        match self {
            Self::ServerAdded(at) | Self::ServerPreferred(at) | Self::ServerRetired(at) => Some(at),
            _ => None,
        }
    }

    pub(crate) fn from_columns(
        code: &str,
        other_name: Option<DeviceName>,
        number: Option<u32>,
        server: Option<RelayAddress>,
    ) -> Option<Self> {
        match code {
            "timerSet" => Some(Self::TimerSet(number)),
            "historySent" => number.map(Self::HistorySent),
            "historyReceived" => number.map(Self::HistoryReceived),
            "historyFailed" => Some(Self::HistoryFailed),
            "serverAdded" => server.map(Self::ServerAdded),
            "serverPreferred" => server.map(Self::ServerPreferred),
            "serverRetired" => server.map(Self::ServerRetired),
            "standInStarted" => Some(Self::StandInStarted),
            "standInStopped" => Some(Self::StandInStopped),
            "renamed" => other_name.map(Self::Renamed),
            "keyChanged" => Some(Self::KeyChanged),
            "nameIgnored" => other_name.map(Self::NameIgnored),
            "keyIgnored" => Some(Self::KeyIgnored),
            _ => None,
        }
    }
}

/// A batch of changes to the pins, which [`Update::finish`] turns into writes.
pub(in crate::core) struct Update<'a> {
    pins: &'a mut BTreeMap<SigningPublic, Pin>,
    listed: &'a Listed,
    before: BTreeMap<SigningPublic, Pin>,
    noted: Vec<(SigningPublic, MemberChangeKind)>,
}

impl<'a> Update<'a> {
    pub(in crate::core) fn new(
        pins: &'a mut BTreeMap<SigningPublic, Pin>,
        listed: &'a Listed,
    ) -> Self {
        Self {
            before: pins.clone(),
            pins,
            listed,
            noted: Vec::new(),
        }
    }

    /// Pins this device to the name under which it asked to join, whatever its admitter wrote.
    pub(in crate::core) fn pin_joiner(&mut self, me: Member) {
        let pin = Pin::new(me.clone(), me);
        self.pins.insert(pin.member.keys.signing, pin);
    }

    /// Changes a pinned name without any check, and logs the rename.
    pub(in crate::core) fn rename(&mut self, member: SigningPublic, name: DeviceName) {
        let pin = self.pins.get_mut(&member);
        if let Some(pin) = pin.filter(|pin| pin.member.name != name) {
            let earlier = std::mem::replace(&mut pin.member.name, name);
            self.noted
                .push((member, MemberChangeKind::Renamed(earlier)));
        }
    }

    /// Applies the name in another member's signed record, unless it looks like a third member's.
    pub(in crate::core) fn adopt_name(&mut self, member: SigningPublic, name: DeviceName) {
        let is_taken = self.is_name_taken(&member, &name);
        let pin = self.pins.get_mut(&member);
        match pin.and_then(|pin| pin.announcement.as_mut()) {
            Some((_, stated)) if stated.name != name => {
                stated.name = name.clone();
                self.apply_announcements();
                if is_taken {
                    self.noted
                        .push((member, MemberChangeKind::NameIgnored(name)));
                }
            }
            None if !is_taken => self.rename(member, name),
            _ => {}
        }
    }

    /// Pins new members, and logs each changed manifest entry that contradicts an existing pin.
    pub(in crate::core) fn follow_manifests(&mut self, me: DeviceKeys) {
        let listed = self.listed;
        // This device comes first, so that no other member is pinned to its key.
        for entry in listed.get(&me.signing).into_iter().chain(listed.values()) {
            let key = entry.keys.signing;
            let Some(pin) = self.pins.get_mut(&key) else {
                self.pin_first_seen(entry, me);
                continue;
            };
            let last = std::mem::replace(&mut pin.listed, entry.clone());
            if entry.name != last.name && entry.name != pin.member.name {
                let kind = MemberChangeKind::NameIgnored(entry.name.clone());
                self.noted.push((key, kind));
            }
            if entry.keys != last.keys && entry.keys != pin.member.keys {
                self.noted.push((key, MemberChangeKind::KeyIgnored));
            }
        }
        if self.pins.len() > PINS_MAX {
            self.pins.retain(|key, _| listed.contains_key(key));
        }
        self.apply_announcements();
    }

    /// Applies a member's announcement, unless a later one has already arrived.
    pub(in crate::core) fn receive(
        &mut self,
        from: SigningPublic,
        sequence: u64,
        mut stated: MemberAnnouncement,
    ) {
        let is_newer = |pin: &&mut Pin| {
            let last = pin.announcement.as_ref();
            last.is_none_or(|(last, _)| *last < sequence)
        };
        let Some(pin) = self.pins.get_mut(&from).filter(is_newer) else {
            return;
        };
        let name = Some(stated.name.clone()).filter(|name| name != pin.wanted_name());
        let noise = Some(stated.noise).filter(|noise| *noise != pin.wanted_noise());
        match &pin.announcement {
            // Keep the first key: honest devices never change it, and each new one uses relay
            // quota.
            Some((_, first)) => stated.noise = first.noise,
            // Announce again: the member may have just upgraded from a release that ignored ours.
            None => pin.sent = None,
        }
        pin.announcement = Some((sequence, stated));
        self.apply_announcements();
        let Some(Pin { member, .. }) = self.pins.get(&from) else {
            return;
        };
        if let Some(name) = name.filter(|name| *name != member.name) {
            self.noted.push((from, MemberChangeKind::NameIgnored(name)));
        }
        if noise.is_some_and(|noise| noise != member.keys.noise) {
            self.noted.push((from, MemberChangeKind::KeyIgnored));
        }
    }

    /// Adds the writes to `step`, and returns whether a member change was logged.
    pub(in crate::core) fn finish(self, now_ms: u64, step: &mut Step) -> bool {
        let (before, pins) = (&self.before, &*self.pins);
        let removed = before.keys().filter(|key| !pins.contains_key(key));
        step.changes
            .extend(removed.copied().map(Change::PinRemoved));
        for (key, pin) in pins {
            if before.get(key) != Some(pin) {
                step.changes.push(Change::PinSaved(Box::new(pin.clone())));
            }
        }
        let has_noted = !self.noted.is_empty();
        for (member, kind) in self.noted {
            step.changes.extend(pins.get(&member).map(|pin| {
                Change::MemberChangeNoted(MemberChange {
                    seen_ms: now_ms,
                    member,
                    name: pin.member.name.clone(),
                    kind,
                })
            }));
        }
        has_noted
    }

    fn pin_first_seen(&mut self, entry: &Member, me: DeviceKeys) {
        let (key, mut member) = (entry.keys.signing, entry.clone());
        let is_taken = |other: &Pin| other.member.keys.noise == entry.keys.noise;
        if key == me.signing {
            member.keys = me;
        } else if self.others(&key).any(is_taken) {
            // The outbox has one queue per key, so with a shared key, removing one member would
            // withdraw the other's copies. Use a placeholder key whose secret nobody knows.
            member.keys.noise = NoisePublic::from_bytes(Sha256::digest(key.as_bytes()).into());
        }
        if member != *entry {
            self.noted.push((key, MemberChangeKind::KeyIgnored));
        }
        self.pins.insert(key, Pin::new(member, entry.clone()));
    }

    /// Updates each pin to the announced key and name, unless another member claims the same.
    /// Claims are compared instead of pins, so that two members can undo a manifest that swapped
    /// theirs.
    fn apply_announcements(&mut self) {
        for key in self.listed.keys() {
            let Some(pin) = self.pins.get(key) else {
                continue;
            };
            let (noise, name) = (pin.wanted_noise(), pin.wanted_name().clone());
            let takes_noise = noise != pin.member.keys.noise
                && self.others(key).all(|other| other.wanted_noise() != noise);
            let takes_name = name != pin.member.name && !self.is_name_taken(key, &name);
            let Some(pin) = self.pins.get_mut(key) else {
                continue;
            };
            if takes_noise {
                pin.member.keys.noise = noise;
                pin.sent = None;
                self.noted.push((*key, MemberChangeKind::KeyChanged));
            }
            if takes_name {
                let earlier = std::mem::replace(&mut pin.member.name, name);
                self.noted.push((*key, MemberChangeKind::Renamed(earlier)));
            }
        }
    }

    fn is_name_taken(&self, member: &SigningPublic, name: &DeviceName) -> bool {
        self.others(member)
            .any(|other| other.wanted_name().looks_like(name))
    }

    fn others(&self, member: &SigningPublic) -> impl Iterator<Item = &Pin> {
        let others = self.listed.keys().filter(move |key| *key != member);
        others.filter_map(|key| self.pins.get(key))
    }
}
