//! The one-way chain of keys for one direction of a link (`docs/wire/link-keys.md`).
//!
//! An envelope's epoch can't be authenticated before its key is derived. The chain has two levels,
//! so that even the furthest epoch that junk can name takes few steps.

use hkdf::Hkdf;
use sha2::Sha256;
use zeroize::Zeroizing;

use crate::field_reader::FieldReader;
use crate::label;
use crate::limit::{KEY_BYTES, LINK_EPOCH_BLOCK, LINK_EPOCH_JUMP_MAX};

pub(super) type Secret = Zeroizing<[u8; KEY_BYTES]>;

/// Yields the keys of one epoch and all later ones.
#[derive(Clone)]
pub(super) struct Chain {
    epoch: u32,
    secret: Secret,
    /// Yields the blocks of epochs after the current one.
    seed: Secret,
}

impl Chain {
    /// The length of the stored form.
    pub(super) const BYTES: usize = size_of::<u32>() + 2 * KEY_BYTES;

    pub(super) const fn new(secret: Secret, seed: Secret) -> Self {
        Self {
            epoch: 0,
            secret,
            seed,
        }
    }

    pub(super) const fn epoch(&self) -> u32 {
        self.epoch
    }

    pub(super) fn envelope_key(&self) -> Secret {
        match self.epoch {
            0 => self.secret.clone(),
            _ => derive(&self.secret, label::LINK_EPOCH_KEY),
        }
    }

    /// Moves to `epoch` if that is ahead and within reach, and returns whether it did.
    pub(super) fn advance(&mut self, epoch: u32) -> bool {
        let mut steps = epoch.saturating_sub(self.epoch);
        if steps == 0 || steps > LINK_EPOCH_JUMP_MAX {
            return false;
        }
        for _ in self.epoch.div_ceil(LINK_EPOCH_BLOCK)..epoch.div_ceil(LINK_EPOCH_BLOCK) {
            self.secret = derive(&self.seed, label::LINK_EPOCH_FIRST);
            self.seed = derive(&self.seed, label::LINK_EPOCH_SEED);
            steps = epoch.saturating_sub(1) % LINK_EPOCH_BLOCK;
        }
        for _ in 0..steps {
            self.secret = derive(&self.secret, label::LINK_EPOCH_NEXT);
        }
        self.epoch = epoch;
        true
    }

    pub(super) fn write(&self, bytes: &mut Vec<u8>) {
        bytes.extend_from_slice(&self.epoch.to_be_bytes());
        bytes.extend_from_slice(self.secret.as_slice());
        bytes.extend_from_slice(self.seed.as_slice());
    }

    pub(super) fn read(fields: &mut FieldReader<'_>) -> Option<Self> {
        Some(Self {
            epoch: fields.u32()?,
            secret: Zeroizing::new(fields.array()?),
            seed: Zeroizing::new(fields.array()?),
        })
    }
}

fn derive(key: &Secret, label: &[u8]) -> Secret {
    let mut derived = Secret::default();
    let is_derived = Hkdf::<Sha256>::from_prk(key.as_slice())
        .is_ok_and(|hkdf| hkdf.expand(label, derived.as_mut_slice()).is_ok());
    debug_assert!(is_derived, "both keys have the length of a hash");
    derived
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::link::key::{Direction, LinkKeys};
    use crate::link::vectors;

    #[test]
    fn the_vectors_are_met_by_one_move_and_by_several() {
        let a_to_b = [1, 2, 1_024, 1_025, 1 << 20].map(|epoch| (Direction::AToB, epoch));
        let mut walking = vectors::keys();
        for (direction, epoch) in a_to_b.into_iter().chain([(Direction::BToA, 1)]) {
            let expected = vectors::bytes(&format!("/epochs/key_{}_{epoch}", direction.as_str()));
            for keys in [&mut walking, &mut vectors::keys()] {
                assert!(keys.advance(direction, epoch));
                assert_eq!(keys.envelope_key(direction).as_slice(), expected);
            }
        }
    }

    #[test]
    fn a_chain_moves_neither_back_nor_too_far() {
        let mut keys = vectors::keys();
        keys.advance(Direction::AToB, 5);
        let before = keys.chains();
        for epoch in [0, 4, 5, LINK_EPOCH_JUMP_MAX + 6, u32::MAX] {
            assert!(!keys.advance(Direction::AToB, epoch));
            assert_eq!(*keys.chains(), *before);
        }
    }

    #[test]
    fn stored_chains_are_read_back_only_whole() {
        let mut keys = vectors::keys();
        keys.advance(Direction::BToA, 7);
        let restore = |bytes: &[u8]| LinkKeys::restore(keys.mailbox(), keys.token().clone(), bytes);
        let bytes = keys.chains();
        assert_eq!(*restore(&bytes).unwrap().chains(), *bytes);
        assert!(restore(&bytes[1..]).is_none());
        assert!(restore(&bytes.repeat(2)).is_none());
    }
}
