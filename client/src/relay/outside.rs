//! Keeps the embedded relay reachable from outside the home network, if the user wants that.
//!
//! Invariants:
//! - only the receive and push ports are mapped, and only while the relay runs and is private;
//! - the mappings are removed before the relay stops or becomes open.

use std::net::Ipv4Addr;
use std::sync::{Arc, Weak};
use std::time::Duration;

use sealpost_engine::profile::Profile;
use sealpost_protocol::address::RelayAddress;
use sealpost_protocol::key::NoisePublic;
use sha2::{Digest as _, Sha256};
use tokio::sync::Notify;
use tokio::task::JoinHandle;
use tokio::time::timeout;
use tokio_util::sync::CancellationToken;

use super::router::{Lan, MapError, Router};
use super::{EmbeddedRelay, access};
use crate::error::{Error, ErrorCode};
use crate::profile::settings::{OutsideSettings, PublicAddress, RELAY_OUTSIDE};
use crate::runtime::blocking;
use crate::view::{OutsideState, OutsideView};

/// How often the router is asked. A restart or a new public address is noticed within this time.
const RENEW_INTERVAL: Duration = Duration::from_secs(60);

/// The least time between two requests, whatever lifetime a router grants.
const RENEW_INTERVAL_MIN: Duration = Duration::from_secs(5);

/// How long stopping waits for the router to remove the mappings.
const UNMAP_TIMEOUT: Duration = Duration::from_secs(2);

/// The task that keeps the mappings.
pub(super) struct Mapping {
    task: JoinHandle<()>,
    stop: CancellationToken,
    network_changed: Arc<Notify>,
    /// `None` until the router has been asked once.
    result: Option<Result<RelayAddress, MapError>>,
}

impl Mapping {
    pub(super) fn handle_network_change(&self) {
        self.network_changed.notify_one();
    }

    pub(super) fn view(mapping: Option<&Self>, is_on: bool) -> OutsideView {
        let (state, address, failure) = match mapping.map(|mapping| &mapping.result) {
            _ if !is_on => (OutsideState::Off, None, None),
            None => (OutsideState::RelayOff, None, None),
            Some(None) => (OutsideState::Asking, None, None),
            Some(Some(Ok(address))) => (OutsideState::On, Some(address.to_text()), None),
            Some(Some(Err(error))) => (OutsideState::Failed, None, Some((*error).into())),
        };
        OutsideView {
            state,
            address,
            failure,
        }
    }
}

impl EmbeddedRelay {
    /// Switches the port mapping. Switching it on again asks the router again.
    ///
    /// # Errors
    ///
    /// `outside-needs-private`, or the profile can't be written.
    pub(crate) async fn set_outside(&self, on: bool) -> Result<(), Error> {
        let _lifecycle = self.context.lifecycle.lock().await;
        let (profile, _) = self.context.opened()?;
        if on && !access::is_private(&profile) {
            return Err(ErrorCode::OutsideNeedsPrivate.into());
        }
        RELAY_OUTSIDE.update(&profile, |settings| settings.on = on)?;
        match on {
            true => self.start_mapping(&profile),
            false => self.stop_mapping().await,
        }
        self.context.changed();
        Ok(())
    }

    /// The address that members are told. It stays while the relay or the router restarts.
    pub(crate) fn public_address(&self, key: NoisePublic) -> Option<RelayAddress> {
        let OutsideSettings { on, last } = self.context.setting(RELAY_OUTSIDE);
        last.filter(|_| on)?.of_relay(key)
    }

    /// Starts the task if the relay runs and the user wants it, or wakes the one that runs.
    pub(super) fn start_mapping(&self, profile: &Profile) {
        let relay = self.with_running(|relay| (relay.public_key(), relay.ports()));
        let is_wanted = RELAY_OUTSIDE.get(profile).on && access::is_private(profile);
        let Some((key, ports)) = relay.filter(|_| is_wanted) else {
            return;
        };
        let mut state = self.state();
        if let Some(mapping) = &mut state.mapping {
            mapping.result = None;
            return mapping.handle_network_change();
        }
        let (stop, network_changed) = (CancellationToken::new(), Arc::<Notify>::default());
        let keeper = Keeper {
            relay: self.this.clone(),
            key,
            ports: [ports.receive, ports.push],
            nonce: nonce(profile),
            router: None,
        };
        state.mapping = Some(Mapping {
            task: tokio::spawn(keeper.run(stop.clone(), Arc::clone(&network_changed))),
            stop,
            network_changed,
            result: None,
        });
    }

    pub(super) async fn stop_mapping(&self) {
        let mapping = self.state().mapping.take();
        if let Some(Mapping { task, stop, .. }) = mapping {
            stop.cancel();
            let _ = task.await;
        }
    }

    /// This computer's IPv4 addresses at which the relay listens, best first.
    fn mappable_addresses(&self) -> Vec<Ipv4Addr> {
        let addresses = self.addresses().into_iter();
        let is_listening = !self.listen_address(0).ip().is_loopback();
        let listening = addresses.filter(|_| is_listening);
        listening.filter_map(|host| host.parse().ok()).collect()
    }
}

struct Keeper {
    relay: Weak<EmbeddedRelay>,
    key: NoisePublic,
    ports: [u16; 2],
    nonce: [u32; 3],
    router: Option<Router>,
}

impl Keeper {
    async fn run(mut self, stop: CancellationToken, network_changed: Arc<Notify>) {
        let keeping = async {
            while let Some(relay) = self.relay.upgrade() {
                self.renew(&relay).await;
                drop(relay);
                let lifetime = self.router.as_ref().map_or(Duration::MAX, Router::lifetime);
                let pause = (lifetime / 2).clamp(RENEW_INTERVAL_MIN, RENEW_INTERVAL);
                if timeout(pause, network_changed.notified()).await.is_ok()
                    && let Some(router) = &mut self.router
                {
                    router.end_backoff();
                }
            }
        };
        stop.run_until_cancelled(keeping).await;
        if let Some(router) = &mut self.router {
            let _ = timeout(UNMAP_TIMEOUT, router.unmap()).await;
        }
    }

    async fn renew(&mut self, relay: &EmbeddedRelay) {
        let Some(profile) = relay.context.profile() else {
            return;
        };
        // Members who are away know the last ports.
        let last = RELAY_OUTSIDE.get(&profile).last;
        let wanted = last.map_or(self.ports, |last| [last.receive_port, last.push_port]);
        let mapped = self.map(relay.mappable_addresses(), wanted).await;
        if let Ok(address) = mapped {
            // If it can't be written, the next round tries again.
            let _ = RELAY_OUTSIDE.update(&profile, |settings| settings.last = Some(address));
        }
        let result = mapped.and_then(|at| at.of_relay(self.key).ok_or(MapError::Refused));
        let is_changed = relay.state().mapping.as_mut().is_some_and(|mapping| {
            mapping.result.replace(result.clone()).as_ref() != Some(&result)
        });
        if is_changed {
            tracing::debug!(error = ?result.err(), "the router was asked for port mappings");
            relay.context.changed();
        }
    }

    async fn map(
        &mut self,
        own: Vec<Ipv4Addr>,
        wanted: [u16; 2],
    ) -> Result<PublicAddress, MapError> {
        let lan = blocking(move || Lan::find(&own)).await.ok().flatten();
        let lan = lan.ok_or(MapError::NoRouter)?;
        if let Some(mut previous) = self.router.take_if(|router| router.lan != lan) {
            let _ = timeout(UNMAP_TIMEOUT, previous.unmap()).await;
        }
        let new = || Router::new(lan, self.ports, self.nonce);
        self.router.get_or_insert_with(new).map(wanted).await
    }
}

/// The same for every run of a profile, and unknown to other devices.
fn nonce(profile: &Profile) -> [u32; 3] {
    let digest = Sha256::digest(format!("pcp nonce {}", profile.id().to_text()));
    let (words, _) = digest.as_chunks::<4>();
    [0, 1, 2].map(|index| u32::from_be_bytes(words[index]))
}
