//! Says who may hold, and who must hold, each text. It knows nothing of the implementation.
//!
//! Devices and messages are numbered in the order of their creation.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

/// The text of one version of a message, which can be found in any output.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Marker {
    pub(crate) message: usize,
    pub(crate) version: usize,
}

impl Marker {
    pub(crate) const PREFIX: &str = "marker~";

    pub(crate) fn all_in(text: &str) -> Vec<Self> {
        let parse = |rest: &str| {
            let mut numbers = rest.split('~').map(|number| number.parse().ok());
            let (message, version) = (numbers.next()??, numbers.next()??);
            Some(Self { message, version })
        };
        text.split(Self::PREFIX).skip(1).filter_map(parse).collect()
    }
}

impl fmt::Display for Marker {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(
            formatter,
            "{}{}~{}~",
            Self::PREFIX,
            self.message,
            self.version
        )
    }
}

#[derive(Default)]
pub(crate) struct Model {
    pub(crate) members: BTreeSet<usize>,
    pub(crate) timer_s: Option<u32>,
    /// The devices whose user has agreed that copies are dropped.
    pub(crate) keeping_once: BTreeSet<usize>,
    messages: Vec<Message>,
}

/// The devices that a message is addressed to.
#[derive(Clone, Debug, Default)]
pub(crate) struct Addressees {
    /// This includes the computers of `phones`.
    pub(crate) computers: BTreeSet<usize>,
    pub(crate) phones: BTreeSet<usize>,
}

struct Message {
    author: usize,
    /// The phones that may see it, if it isn't for the whole group.
    phones: Option<BTreeSet<usize>>,
    version: usize,
    lifetime_s: Option<u32>,
    timing: Timing,
    is_deleted: bool,
    /// Whether its last change is known to have reached all members.
    has_spread: bool,
    /// The devices that are meant to have it.
    copies: BTreeMap<usize, Held>,
}

/// When a message gets its timer.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Timing {
    AtOnce,
    /// Once its author has learned of the timer.
    Late,
    /// The timer has changed again before that, so the message may get any.
    Unknown,
}

/// What is known about one device's copy of a message.
#[derive(Clone, Copy, Default)]
struct Held {
    oldest_version: usize,
    is_deleted: bool,
    /// The copy exists at least until this time; `None` while its timer can't have started.
    kept_until_ms: Option<u64>,
    /// The copy is gone at this time; `None` while its timer needn't have started.
    gone_at_ms: Option<u64>,
}

impl Model {
    /// Adds a message for `audience`, which includes its author.
    pub(crate) fn write(
        &mut self,
        author: usize,
        audience: &BTreeSet<usize>,
        lifetime_s: Option<u32>,
        now_ms: u64,
    ) -> Marker {
        let mut message = Message {
            author,
            phones: None,
            version: 0,
            lifetime_s,
            timing: Timing::AtOnce,
            is_deleted: false,
            has_spread: false,
            copies: audience.iter().map(|&to| (to, Held::default())).collect(),
        };
        message.copy(author).kept_until_ms = message.expiry_ms(now_ms);
        self.messages.push(message);
        let message = self.messages.len() - 1;
        Marker {
            message,
            version: 0,
        }
    }

    /// The author of a new message hasn't heard of some members, or of the timer.
    pub(crate) fn note_unnoticed(
        &mut self,
        message: usize,
        members: &BTreeSet<usize>,
        is_timer_late: bool,
    ) {
        let message = &mut self.messages[message];
        if is_timer_late {
            message.timing = Timing::Late;
        }
        // It may disappear before its author hears of them.
        for &member in members.iter().filter(|_| message.lifetime_s.is_some()) {
            message.copies.get_mut(&member).unwrap().kept_until_ms = Some(0);
        }
    }

    pub(crate) fn set_timer(&mut self, timer_s: Option<u32>) {
        self.timer_s = timer_s;
        for message in self
            .messages
            .iter_mut()
            .filter(|it| it.timing == Timing::Late)
        {
            message.timing = Timing::Unknown;
            for copy in message.copies.values_mut() {
                (copy.kept_until_ms, copy.gone_at_ms) = (Some(0), None);
            }
        }
    }

    /// Limits a new message to its author and `to`.
    pub(crate) fn address(&mut self, message: usize, to: Addressees) {
        let message = &mut self.messages[message];
        let author = message.author;
        let is_meant = |device: &usize| *device == author || to.computers.contains(device);
        message.copies.retain(|device, _| is_meant(device));
        message.phones = Some(to.phones);
    }

    /// The devices that have a message, unless it is for the whole group.
    pub(crate) fn participants(&self, message: usize) -> Option<Addressees> {
        let message = &self.messages[message];
        Some(Addressees {
            computers: message.copies.keys().copied().collect(),
            phones: message.phones.clone()?,
        })
    }

    pub(crate) fn may_show_on_phone(&self, marker: Marker, computer: usize, phone: usize) -> bool {
        let message = &self.messages[marker.message];
        let is_meant = message.phones.as_ref().is_none_or(|to| to.contains(&phone));
        is_meant && message.copies.contains_key(&computer)
    }

    pub(crate) fn edit(&mut self, message: usize) -> Marker {
        let edited = &mut self.messages[message];
        let version = edited.version + 1;
        (edited.version, edited.has_spread) = (version, false);
        edited.copy(edited.author).oldest_version = version;
        Marker { message, version }
    }

    /// An author deletes for everyone, and any other device for itself.
    pub(crate) fn delete(&mut self, device: usize, message: usize) {
        let deleted = &mut self.messages[message];
        deleted.copy(device).is_deleted = true;
        if device == deleted.author {
            (deleted.is_deleted, deleted.has_spread) = (true, false);
        }
    }

    /// A passed-on copy expires with the admitter's.
    pub(crate) fn pass_on(&mut self, message: usize, admitter: usize, joiner: usize) {
        let copies = &mut self.messages[message].copies;
        copies.insert(joiner, copies[&admitter]);
    }

    /// The device runs or lists its messages, so any of its timers may start.
    pub(crate) fn allow_timers(&mut self, device: usize, now_ms: u64) {
        for message in &mut self.messages {
            let expiry_ms = message.expiry_ms(now_ms);
            if let Some(copy) = message.copies.get_mut(&device) {
                copy.kept_until_ms = copy.kept_until_ms.or(expiry_ms);
            }
        }
    }

    /// The device has shown the whole message, so its timer must be running.
    pub(crate) fn require_timer(&mut self, device: usize, message: usize, now_ms: u64) {
        let message = &mut self.messages[message];
        let is_running = match message.timing {
            Timing::AtOnce => true,
            Timing::Late => device != message.author,
            Timing::Unknown => false,
        };
        let expiry_ms = message.expiry_ms(now_ms).filter(|_| is_running);
        let copy = message.copy(device);
        copy.gone_at_ms = copy.gone_at_ms.or(expiry_ms);
    }

    /// Every member has every change of the other members.
    pub(crate) fn converge(&mut self) {
        let messages = self.messages.iter_mut();
        for message in messages.filter(|message| self.members.contains(&message.author)) {
            message.has_spread = true;
            if message.timing == Timing::Late {
                message.timing = Timing::AtOnce;
            }
            for (device, copy) in &mut message.copies {
                if self.members.contains(device) {
                    copy.oldest_version = message.version;
                    copy.is_deleted |= message.is_deleted;
                }
            }
        }
    }

    /// The messages that `author` has deleted for everyone.
    pub(crate) fn deleted_by(&self, author: usize) -> Vec<usize> {
        let messages = self.messages.iter().enumerate();
        let deleted = messages.filter(|(_, one)| one.author == author && one.is_deleted);
        deleted.map(|(number, _)| number).collect()
    }

    /// What is wrong with sealing `marker` for a device now, if anything is.
    pub(crate) fn fault_in_sealing(
        &self,
        marker: Marker,
        to: usize,
        lifetime_s: Option<u32>,
    ) -> Option<&'static str> {
        let message = &self.messages[marker.message];
        if !self.members.contains(&to) {
            Some("the device was removed")
        } else if !message.copies.contains_key(&to) {
            Some("the message was never meant for it")
        } else if message.is_deleted {
            Some("the message was deleted")
        } else {
            let is_known = message.timing != Timing::Unknown;
            (is_known && lifetime_s != message.lifetime_s).then_some("it has the wrong timer")
        }
    }

    /// What is wrong with a device showing `marker` now, if anything is.
    pub(crate) fn fault_in_showing(
        &self,
        marker: Marker,
        device: usize,
        now_ms: u64,
    ) -> Option<&'static str> {
        let Some(copy) = self.messages[marker.message].copies.get(&device) else {
            return Some("the message was never meant for it");
        };
        if copy.is_deleted {
            Some("the message was deleted")
        } else if copy.gone_at_ms.is_some_and(|at_ms| at_ms <= now_ms) {
            Some("the message has expired")
        } else {
            (marker.version < copy.oldest_version).then_some("the text was replaced")
        }
    }

    /// The messages in which a member's list differs from what it must become once all are online.
    pub(crate) fn outstanding(&self, device: usize, listed: &[Marker], now_ms: u64) -> Vec<usize> {
        let differs = |&number: &usize| {
            let message = &self.messages[number];
            // A removal ends what its device had yet to send.
            let is_owed = message.has_spread || self.members.contains(&message.author);
            let Some(copy) = message.copies.get(&device).filter(|_| is_owed) else {
                return false;
            };
            let is_deleted = message.is_deleted || copy.is_deleted;
            match listed.iter().find(|marker| marker.message == number) {
                Some(marker) => is_deleted || marker.version != message.version,
                None => !is_deleted && copy.kept_until_ms.is_none_or(|until| now_ms < until),
            }
        };
        (0..self.messages.len()).filter(differs).collect()
    }
}

impl Message {
    fn copy(&mut self, device: usize) -> &mut Held {
        self.copies.get_mut(&device).unwrap()
    }

    fn expiry_ms(&self, start_ms: u64) -> Option<u64> {
        Some(start_ms + 1_000 * u64::from(self.lifetime_s?))
    }
}
