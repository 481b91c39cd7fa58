//! Opens wrappers with a copy of a device's secrets, so that sessions can do it on their own threads.

use std::sync::Arc;

use sealpost_protocol::envelope::MessageTag;
use sealpost_protocol::key::{NoisePublic, NoiseSecret};
use sealpost_protocol::wrapper::Wrapper;

use super::Prekeys;
use crate::core::group::identity::Identity;
use crate::core::group::inbox::{self, ReadOutcome};
use crate::core::group::issue::Unreadable;

/// The secrets of one moment. They may be outdated, so only the device gives up on a wrapper.
pub(crate) struct Keyring {
    secret: NoiseSecret,
    public: NoisePublic,
    prekeys: Prekeys,
}

impl Keyring {
    /// Copies the secrets, unless there is no prekey.
    pub(in crate::core) fn new(identity: &Identity, prekeys: &Prekeys) -> Option<Arc<Self>> {
        (!prekeys.is_empty()).then(|| {
            Arc::new(Self {
                secret: identity.secrets().noise.clone(),
                public: identity.keys().noise,
                prekeys: prekeys.clone(),
            })
        })
    }

    /// Returns what a blob contains, if it is a wrapper that one of the prekeys opens.
    pub(crate) fn open(&self, blob: &[u8]) -> Option<ReadOutcome> {
        let wrapper = Wrapper::parse(blob)?;
        self.prekeys.iter().find_map(|(member, exchange)| {
            let mut kept = exchange.encapsulations.iter();
            let joined = kept.find_map(|(_, first_part)| wrapper.joined(first_part));
            let wrapper = joined
                .as_ref()
                .filter(|_| wrapper.is_split())
                .unwrap_or(&wrapper);
            let mut secrets = exchange.secrets();
            let secret = secrets.find(|secret| wrapper.is_for(&secret.public().id()))?;
            let envelope = wrapper.open(secret, &self.public, member).ok()?;
            Some(match inbox::read(&envelope, &self.secret) {
                ReadOutcome::Opened(opened, _)
                    if opened.author == *member && opened.tag == MessageTag::Sync =>
                {
                    ReadOutcome::Opened(opened, Some(secret.public().id()))
                }
                _ => ReadOutcome::Unusable(Unreadable::Malformed),
            })
        })
    }
}
