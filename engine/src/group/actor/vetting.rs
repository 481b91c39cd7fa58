//! Checks an address that came from another member before this device identifies itself there.

use std::sync::{Arc, OnceLock};

use sealpost_protocol::address::RelayAddress;
use tokio::sync::Notify;
use tokio_util::task::AbortOnDropHandle;

use super::call::Input;
use super::relay_tasks::Spawner;
use crate::core::status::{ConnectFailure, Connection};
use crate::net::session::backoff::Failures;
use crate::net::timing::Timing;
use crate::net::vetting::{VetError, vet};
use crate::os::system_rng;
use crate::os::tasks::timeout;

/// The check of one address, which is repeated until it succeeds or this handle is dropped. Each
/// result reaches the actor as [`Input::Vetted`].
pub(super) struct Vetting {
    received: RelayAddress,
    vetted: Arc<OnceLock<RelayAddress>>,
    hurry: Arc<Notify>,
    _task: AbortOnDropHandle<()>,
}

impl Vetting {
    pub(super) fn start(spawner: &Spawner, received: &RelayAddress, timing: Timing) -> Self {
        let (vetted, hurry) = (Arc::default(), Arc::default());
        let task = run(
            spawner.clone(),
            received.clone(),
            timing,
            Arc::clone(&vetted),
            Arc::clone(&hurry),
        );
        Self {
            received: received.clone(),
            vetted,
            hurry,
            _task: AbortOnDropHandle::new(spawner.spawn(task)),
        }
    }

    pub(super) const fn received(&self) -> &RelayAddress {
        &self.received
    }

    /// Returns the address to dial, once the check has succeeded.
    pub(super) fn vetted(&self) -> Option<&RelayAddress> {
        self.vetted.get()
    }

    /// Repeats a failed check now, skipping the backoff.
    pub(super) fn hurry(&self) {
        self.hurry.notify_one();
    }
}

async fn run(
    spawner: Spawner,
    received: RelayAddress,
    timing: Timing,
    vetted: Arc<OnceLock<RelayAddress>>,
    hurry: Arc<Notify>,
) {
    let (generation, relay) = (spawner.generation, *received.public_key());
    let failures = Failures::default();
    loop {
        let outcome = vet(&received)
            .await
            .map(|address| drop(vetted.set(address)));
        spawner.shared.input(Input::Vetted {
            generation,
            relay,
            outcome,
        });
        let failure = match outcome {
            Ok(()) => return,
            Err(VetError::Unreachable(Connection::Disconnected(Some(failure)))) => failure,
            // A retry is unlikely to help, so this selects the longest backoff.
            Err(_) => ConnectFailure::SomethingElse,
        };
        timeout(
            failures.delay(timing, failure.into(), &mut system_rng()),
            hurry.notified(),
        )
        .await;
    }
}
