//! An in-memory snapshot of the access tables: the registered keys, their tokens and their quotas.

use std::collections::{BTreeMap, BTreeSet};

use sealpost_protocol::access::TokenHash;
use sealpost_protocol::extension::Rejection;
use sealpost_protocol::key::NoisePublic;

use crate::limits::{GUEST_BYTES_MAX, InboxUsage, KEEPING_UP_BYTES_MAX};
use crate::store::shares::Allowance;

/// A snapshot of the access tables. The default describes an open relay without registrations.
#[derive(Default)]
pub(crate) struct Registry {
    pub(crate) is_private: bool,
    pub(crate) generation: Option<i64>,
    /// The valid tokens, so that an unknown one is rejected without a trip to the store.
    pub(crate) access_tokens: BTreeSet<TokenHash>,
    pub(crate) member_tokens: BTreeSet<TokenHash>,
    /// The hash of each access token, by row id. Row ids may be reused after a token is revoked.
    pub(crate) token_hashes: BTreeMap<i64, TokenHash>,
    /// The row ids of the access tokens that each key counts against. A guest's list is empty.
    keys: BTreeMap<NoisePublic, Vec<i64>>,
    tokens: BTreeMap<i64, Token>,
}

struct Token {
    bytes_max: u64,
    keys: Vec<NoisePublic>,
}

impl Registry {
    pub(crate) fn new(is_private: bool, generation: i64) -> Self {
        Self {
            is_private,
            generation: Some(generation),
            ..Self::default()
        }
    }

    pub(crate) fn add_guest(&mut self, key: NoisePublic) {
        self.keys.entry(key).or_default();
    }

    pub(crate) fn add_member(&mut self, key: NoisePublic, token: i64, bytes_max: u64) {
        self.keys.entry(key).or_default().push(token);
        let keys = Vec::new();
        let token = self
            .tokens
            .entry(token)
            .or_insert(Token { bytes_max, keys });
        token.keys.push(key);
    }

    /// Returns whether `key` is denied an inbox, because it isn't registered on a private relay.
    pub(crate) fn excludes(&self, key: &NoisePublic) -> bool {
        self.is_private && !self.keys.contains_key(key)
    }

    fn has_members(&self) -> bool {
        !self.tokens.is_empty()
    }

    pub(crate) fn is_member(&self, key: &NoisePublic) -> bool {
        self.keys.get(key).is_some_and(|tokens| !tokens.is_empty())
    }

    /// Returns the access tokens under which `key` is registered as a member.
    pub(crate) fn tokens_of(&self, key: &NoisePublic) -> impl Iterator<Item = TokenHash> {
        let ids = self.keys.get(key).into_iter().flatten();
        ids.filter_map(|id| self.token_hashes.get(id).copied())
    }

    /// Returns whether `inbox` may reserve new shares, and the rejection to send if it gets none.
    pub(crate) fn share_allowance(
        &self,
        inbox: &NoisePublic,
    ) -> Result<(Allowance, Rejection), Rejection> {
        match (self.is_member(inbox), self.is_private) {
            _ if self.excludes(inbox) => Err(Rejection::NotRegistered),
            (false, true) => Ok((Allowance::Nothing, Rejection::NotRegistered)),
            (false, false) if self.has_members() => Ok((Allowance::Half, Rejection::RelayFull)),
            _ => Ok((Allowance::All, Rejection::RelayFull)),
        }
    }

    /// Returns the inboxes whose usage [`Self::check_quota`] may need for a push to `key`, so that
    /// the caller can load them first. `stored` is an upper bound on the bytes in the store.
    pub(crate) fn quota_keys(
        &self,
        key: &NoisePublic,
        stored: u64,
    ) -> impl Iterator<Item = &NoisePublic> {
        let ids = self.keys.get(key).filter(|_| self.is_private);
        let tokens = ids
            .into_iter()
            .flatten()
            .filter_map(|id| self.tokens.get(id));
        let near = tokens.filter(move |token| stored > token.bytes_max / 2);
        near.flat_map(|token| &token.keys)
    }

    /// Checks that one of the tokens of `key` has room for `charge` more bytes. An open relay
    /// applies no token's quota. `stored` returns the bytes of all inboxes.
    pub(crate) fn check_quota(
        &self,
        key: NoisePublic,
        charge: u64,
        stored: impl FnOnce() -> u64,
        usage: impl Fn(NoisePublic) -> InboxUsage,
    ) -> Result<(), Rejection> {
        let Some(tokens) = self.keys.get(&key).filter(|_| self.is_private) else {
            return Ok(());
        };
        let fits = |used: u64, max: u64| used.saturating_add(charge) <= max;
        if tokens.is_empty() {
            let has_room = fits(usage(key).bytes, GUEST_BYTES_MAX);
            return has_room.then_some(()).ok_or(Rejection::InboxFull);
        }
        let stored = stored();
        let has_room = |token: &Token| {
            let used = || token.keys.iter().map(|key| usage(*key).bytes).sum();
            // Skip summing the token's inboxes if even the whole store is far below its quota.
            fits(stored, token.bytes_max / 2) || fits(used(), token.bytes_max)
        };
        // Exempt a connected device with a short backlog, so that a flood of pushes to offline
        // devices under the same token can't block its messages.
        let keeps_up = || {
            let usage = usage(key);
            usage.is_watched && fits(usage.bytes, KEEPING_UP_BYTES_MAX)
        };
        let mut tokens = tokens.iter().filter_map(|id| self.tokens.get(id));
        (tokens.any(has_room) || keeps_up())
            .then_some(())
            .ok_or(Rejection::ByteQuota)
    }
}
