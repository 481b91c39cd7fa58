//! The latest signed record of each member's name, and of each of its choices about a server.

use std::collections::BTreeMap;

use sealpost_protocol::key::{NoisePublic, SigningPublic, SigningSecret};
use sealpost_protocol::name::DeviceName;
use sealpost_protocol::relay_statement::{ServerChoice, ServerState};
use sealpost_protocol::repair::RepairFields;
use sealpost_protocol::signed_record::{Record, SignedRecord};

use crate::core::group::relays::relay_list::RELAYS_PER_MEMBER_MAX;

/// The records by author and server. A name has no server.
#[derive(Clone, Default, PartialEq, Eq)]
pub(in crate::core) struct Records(BTreeMap<(SigningPublic, Option<NoisePublic>), SignedRecord>);

impl Records {
    /// Stores a record, unless a greater one is known or its author has too many. Returns whether
    /// it did. The result doesn't depend on the order in which records arrive.
    pub(in crate::core) fn insert(&mut self, new: &SignedRecord) -> bool {
        let server = match new.record() {
            Record::Name { .. } => None,
            Record::Server(choice) => Some(*choice.address.public_key()),
        };
        let is_taken = match self.get(new.author(), server) {
            Some(known) => {
                (rank(new.record()), new.as_bytes()) > (rank(known.record()), known.as_bytes())
            }
            None => {
                let earlier = self.iter().filter(|known| known.author() == new.author());
                earlier.count() <= RELAYS_PER_MEMBER_MAX
            }
        };
        if is_taken {
            self.0.insert((*new.author(), server), new.clone());
        }
        is_taken
    }

    /// Signs this device's new name. The version follows the clock, so that the name also outranks
    /// one that a restore has made this device forget.
    pub(in crate::core) fn sign_name(
        &mut self,
        name: DeviceName,
        secret: &SigningSecret,
        now_ms: u64,
    ) {
        let last = self.get(&secret.public(), None);
        let (last, _) = last.map(|known| rank(known.record())).unwrap_or_default();
        let version = last.saturating_add(1).max(now_ms);
        self.insert(&SignedRecord::sign(Record::Name { version, name }, secret));
    }

    /// Signs a choice of this device, `me`, unless its record is up to date.
    pub(in crate::core) fn sign_choice(
        &mut self,
        me: &SigningPublic,
        choice: ServerChoice,
        secret: &SigningSecret,
    ) {
        let known = self.get(me, Some(*choice.address.public_key()));
        let record = Record::Server(choice);
        if known.is_none_or(|known| rank(known.record()) < rank(&record)) {
            self.insert(&SignedRecord::sign(record, secret));
        }
    }

    pub(in crate::core) fn remove_author(&mut self, author: &SigningPublic) {
        self.0.retain(|(of, _), _| of != author);
    }

    pub(in crate::core) fn get(
        &self,
        author: &SigningPublic,
        server: Option<NoisePublic>,
    ) -> Option<&SignedRecord> {
        self.0.get(&(*author, server))
    }

    /// Appends the records of this device, `me`, about `servers` to a message. `None` stands for
    /// its name.
    pub(in crate::core) fn add_own(
        &self,
        me: &SigningPublic,
        body: Vec<u8>,
        servers: impl IntoIterator<Item = Option<NoisePublic>>,
    ) -> Vec<u8> {
        let own = servers.into_iter().filter_map(|key| self.get(me, key));
        let fields = RepairFields {
            records: own.map(|record| record.as_bytes().to_vec()).collect(),
            ..RepairFields::default()
        };
        fields.add_to(body)
    }

    pub(in crate::core) fn name_of(&self, author: &SigningPublic) -> Option<&DeviceName> {
        match self.get(author, None)?.record() {
            Record::Name { name, .. } => Some(name),
            Record::Server(_) => None,
        }
    }

    /// Returns the records by author, each author's name first and then its servers by key.
    pub(in crate::core) fn iter(&self) -> impl Iterator<Item = &SignedRecord> {
        self.0.values()
    }
}

const fn rank(record: &Record) -> (u64, Option<(ServerState, bool)>) {
    match record {
        Record::Name { version, .. } => (*version, None),
        Record::Server(choice) => (choice.version, Some((choice.state, choice.is_adder))),
    }
}
