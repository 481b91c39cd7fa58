//! This device's keys and name, and the sequence numbers that it has used with those keys.

use rand_core::CryptoRng;
use sealpost_protocol::key::{DeviceKeys, DeviceSecrets};
use sealpost_protocol::message_id::MessageId;
use sealpost_protocol::name::DeviceName;

use super::message::AppMessageId;
use super::step::{Change, Effect, Step};
use crate::core::error::{EngineError, StorageFault};

pub(super) mod sequence;

pub(in crate::core) struct Identity {
    secrets: DeviceSecrets,
    keys: DeviceKeys,
    name: DeviceName,
    last_sequence: u64,
    /// The last number in the store when this machine was built, and the first one used since.
    skipped: (u64, Option<u64>),
}

impl Identity {
    pub(crate) fn restore(secrets: DeviceSecrets, name: DeviceName, last_sequence: u64) -> Self {
        Self {
            keys: secrets.keys(),
            secrets,
            name,
            last_sequence,
            skipped: (last_sequence, None),
        }
    }

    pub(crate) fn rename(&mut self, name: DeviceName) {
        self.name = name;
    }

    /// Generates new keys. If this happens twice in one step, only the last keys are saved.
    pub(crate) fn replace(&mut self, rng: &mut impl CryptoRng, step: &mut Step) {
        *self = Self::restore(DeviceSecrets::generate(rng), self.name.clone(), 0);
        let changes = &mut step.changes;
        changes.retain(|change| !matches!(change, Change::IdentityReplaced(_)));
        changes.push(Change::IdentityReplaced(self.secrets.clone()));
        step.effects.push(Effect::RestartIdentity);
    }

    /// Marks all numbers up to `sequence` as used.
    pub(crate) fn use_sequence(&mut self, sequence: u64, step: &mut Step) {
        debug_assert!(
            sequence > self.last_sequence,
            "a sequence number is used once"
        );
        self.last_sequence = sequence;
        self.skipped.1.get_or_insert(sequence);
        step.changes.push(Change::SequenceSaved(sequence));
    }

    /// The next sequence number: above the last one and not below the clock, so that a restored
    /// store doesn't reuse a number.
    pub(crate) fn next_sequence(&self, now_ms: u64) -> Result<u64, EngineError> {
        sequence::next(self.last_sequence, now_ms)
            .ok_or(EngineError::Storage(StorageFault::SequenceExhausted))
    }

    /// Returns a unique id for the body of the next message: the start of its Message ID.
    pub(crate) fn next_body_id(&self, now_ms: u64) -> Result<AppMessageId, EngineError> {
        let id = self.message_id(self.next_sequence(now_ms)?);
        let mut short = AppMessageId::default();
        for (to, from) in short.iter_mut().zip(id.as_bytes()) {
            *to = *from;
        }
        Ok(short)
    }

    /// Returns two numbers between which this store has used none. If a member has seen one in
    /// between, another copy of the store has.
    pub(crate) fn skipped(&self) -> (u64, u64) {
        (self.skipped.0, self.skipped.1.unwrap_or(u64::MAX))
    }

    pub(crate) fn message_id(&self, sequence: u64) -> MessageId {
        MessageId::derive(&self.keys.signing, sequence)
    }

    pub(crate) const fn secrets(&self) -> &DeviceSecrets {
        &self.secrets
    }

    pub(crate) const fn keys(&self) -> DeviceKeys {
        self.keys
    }

    pub(crate) const fn name(&self) -> &DeviceName {
        &self.name
    }

    pub(crate) const fn last_sequence(&self) -> u64 {
        self.last_sequence
    }
}
