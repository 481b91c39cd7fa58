//! The registration requests that a device sends to its relay, and the reasons why sending stalls.
//!
//! The requests are described in `docs/wire/extensions.md`.

use sealpost_protocol::access::{AccessToken, DeliveryToken, MemberToken, TokenHash};
use sealpost_protocol::extension::{Rejection, Request};
use sealpost_protocol::key::{MemberId, NoisePublic, NoiseSecret};
use sealpost_protocol::limit::EXTENSION_KEYS_MAX;
use sealpost_protocol::name::DeviceName;

use crate::core::group::sessions::catch_up::InboxState;

/// The keys and tokens that a group registers with one relay. It is resent whenever it changes.
#[derive(Clone, PartialEq, Eq)]
pub(crate) struct AccessPlan {
    pub(in crate::core) relay: NoisePublic,
    pub(in crate::core) me: NoisePublic,
    /// The other members or, during a join, the admitter.
    pub(in crate::core) peers: Vec<NoisePublic>,
    /// The other keys to register.
    pub(in crate::core) members: Vec<NoisePublic>,
    /// This device's access token for the relay, and the member token derived from it.
    pub(in crate::core) own: Option<(AccessToken, MemberToken)>,
    /// The member tokens that other members announced for the relay.
    pub(in crate::core) announced: Vec<MemberToken>,
    pub(in crate::core) is_joining: bool,
}

redacted_debug!(AccessPlan(..));

impl AccessPlan {
    /// Whether there is nothing to register, because the device has no access token and no peers.
    #[must_use]
    pub(crate) const fn is_empty(&self) -> bool {
        self.peers.is_empty() && self.own.is_none()
    }

    /// Whether the device waits for its admitter, who will register its key.
    #[must_use]
    pub(crate) const fn is_joining(&self) -> bool {
        self.is_joining
    }

    /// The requests that would register the group, each with the member token that is valid once
    /// it succeeds. They are tried in order until one does.
    pub(crate) fn registrations(&self) -> impl Iterator<Item = (Request, &MemberToken)> {
        let peers = self.members.iter().copied().take(EXTENSION_KEYS_MAX - 1);
        let own = self.own.as_ref().map(|(token, member_token)| {
            let request = Request::SetGroup {
                token: token.clone(),
                holder: self.me,
                member_token: member_token.hash(),
                keys: peers.clone().collect(),
            };
            (request, member_token)
        });
        let announced = self.announced.iter().map(move |token| {
            let request = Request::AddKeys {
                token: token.clone(),
                keys: std::iter::once(self.me).chain(peers.clone()).collect(),
            };
            (request, token)
        });
        own.into_iter().chain(announced)
    }

    /// The hashes of the tokens for which the relay is to reserve space in this device's inbox.
    #[must_use]
    pub(crate) fn delivery_tokens(&self, device: &NoiseSecret) -> Vec<TokenHash> {
        let peers = self.peers.iter().take(EXTENSION_KEYS_MAX);
        let tokens = peers.filter_map(|peer| DeliveryToken::from_sender(device, peer, &self.relay));
        tokens.map(|token| token.hash()).collect()
    }
}

/// The obstacles to sending through the relay, other than the connection itself.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct RelayState {
    /// Why a private relay hasn't registered this device or its group:
    /// [`Rejection::NotRegistered`], [`Rejection::TokenUnknown`] or [`Rejection::DeviceQuota`].
    pub rejection: Option<Rejection>,
    /// The recipients with a waiting manifest or a rejected copy.
    pub waiting: Vec<WaitingCopies>,
    /// The progress of reading the inbox. Outgoing messages wait until it has been read.
    pub inbox: InboxState,
}

/// Describes one recipient's queued copies that the relay hasn't accepted yet.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct WaitingCopies {
    /// The recipient, which may have been removed or be the admitter of a pending join.
    pub member: MemberId,
    /// The recipient's name, if it is or was a member.
    pub name: Option<DeviceName>,
    /// Whether one of the copies is a manifest, such as a removal.
    pub has_manifest: bool,
    /// Why the relay rejected the last push. It is retried with a backoff.
    pub rejection: Option<Rejection>,
}
