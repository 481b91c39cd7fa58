//! One of the group's relays, around the inboxes of the delivery simulation's relay.

use rand_chacha::ChaCha8Rng;
use rand_core::RngCore as _;
use sealpost_engine::core::relay_list::Hosting;
use sealpost_engine::core::step::Push;
use sealpost_protocol::address::RelayAddress;
use sealpost_protocol::extension::Rejection;
use sealpost_protocol::key::{NoisePublic, NoiseSecret};
use sealpost_protocol::limit::{BODY_BYTES_LIMIT_MIN, BODY_BYTES_MAX};

use crate::simulations::world::relay::{Relay as Inboxes, RelayPlan};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Quirk {
    /// Refuses pushes temporarily once a few dozen blobs wait.
    SmallInboxes,
    /// Has the lowest limit on bodies, and refuses longer texts permanently.
    SmallBodies,
    /// Acknowledges every push and stores none.
    Discards,
}

pub(super) struct Relay {
    pub(super) address: RelayAddress,
    /// The device that runs it, or `None` for a server.
    pub(super) host: Option<usize>,
    pub(super) quirk: Option<Quirk>,
    pub(super) has_batches: bool,
    /// How many of the pushes it refuses temporarily at the moment.
    pub(super) refusal_percent: usize,
    pub(super) inboxes: Inboxes,
    plan: RelayPlan,
    secret: NoiseSecret,
}

impl Relay {
    pub(super) fn new(
        number: usize,
        host: Option<usize>,
        quirk: Option<Quirk>,
        rng: &mut ChaCha8Rng,
    ) -> Self {
        let secret = NoiseSecret::generate(rng);
        let name = match host {
            Some(_) => format!("192.168.1.{}", number + 1),
            None => format!("relay{number}.example.org"),
        };
        let mut plan = RelayPlan {
            body_bytes_max: BODY_BYTES_MAX,
            ..RelayPlan::default()
        };
        match quirk {
            Some(Quirk::SmallInboxes) => plan.inbox_blobs_max = 40,
            Some(Quirk::SmallBodies) => plan.body_bytes_max = BODY_BYTES_LIMIT_MIN,
            Some(Quirk::Discards) | None => {}
        }
        Self {
            address: RelayAddress::new(secret.public(), &name, 7700, 7701).expect("it is valid"),
            host,
            quirk,
            has_batches: !rng.next_u32().is_multiple_of(3),
            refusal_percent: 0,
            inboxes: Inboxes::new(plan),
            plan,
            secret,
        }
    }

    pub(super) fn key(&self) -> NoisePublic {
        *self.address.public_key()
    }

    /// Whether it eventually delivers any message to a device that listens.
    pub(super) const fn is_reliable(&self) -> bool {
        matches!(self.quirk, None | Some(Quirk::SmallInboxes))
    }

    pub(super) fn hosting(&self) -> Hosting {
        Hosting::new(self.secret.clone(), self.address.clone(), None)
    }

    pub(super) fn lose_store(&mut self) {
        self.inboxes = Inboxes::new(self.plan);
    }

    pub(super) fn store(&mut self, push: &Push, now_ms: u64) -> Result<(), Rejection> {
        if self.quirk == Some(Quirk::Discards) {
            return Ok(());
        }
        self.inboxes.expire(now_ms);
        self.inboxes.push(push.recipient, &push.envelope, now_ms)
    }
}
