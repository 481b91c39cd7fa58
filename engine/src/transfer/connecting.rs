//! Lists the relays that transfers may use, asks for their limits and opens sessions with them.

use std::sync::{Arc, Mutex};

use futures_util::StreamExt as _;
use futures_util::stream::FuturesUnordered;
use sealpost_protocol::extension::RelayInfo;
use sealpost_protocol::key::NoisePublic;
use tokio::time::{sleep, timeout};

use super::placing::Audience;
use super::{Group, relay};
use crate::core::transfer::{Failure, Fault, FileRelay};
use crate::group::actor::Routes;
use crate::net::dial::Dialler;
use crate::net::session::extension::ExtensionSession;
use crate::net::timing::{SPARE_SESSION_LIFE, Timing, probe_timeout, relay_stagger};
use crate::os::mutex::lock;

/// The session of the last probe, with its relay's key.
pub(super) type SpareSession = Arc<Mutex<Option<(ExtensionSession, NoisePublic)>>>;

impl Group {
    /// The relays that may hold transfers, in the group's order of preference.
    pub(super) fn relays(&self) -> Vec<FileRelay> {
        file_relays(&self.engine.actor().routes().borrow())
    }

    pub(super) fn relay(&self, key: NoisePublic) -> Option<FileRelay> {
        self.relays().into_iter().find(|relay| relay.key == key)
    }

    /// Waits for as long as `key` is the group's only relay, because a transfer then has no choice.
    /// Returns that relay's state, or `None` if it may no longer be used.
    pub(super) async fn until_choice(&self, key: NoisePublic) -> Option<FileRelay> {
        let mut routes = self.engine.actor().routes();
        let has_choice = routes.wait_for(|routes| {
            let is_only = matches!(&file_relays(routes)[..], [only] if only.key == key);
            !routes.relays.is_empty() && !is_only
        });
        drop(has_choice.await.ok()?);
        self.relay(key)
    }

    /// Requests the limits of the best relay that accepts files, in a new session. The upload that
    /// follows reuses it, which saves three round trips: connecting, the handshake and an `Info`.
    pub(super) async fn probe(&self) -> Result<RelayInfo, Fault> {
        let candidates = self.candidates(Audience::Several, None).await?;
        let ((session, info), key) = match first_of(&candidates.relays, ask_for_limits).await {
            Err(Fault::Failed(_)) if let Some(own) = candidates.last_resort => {
                (ask_for_limits(&own).await?, own.key)
            }
            best => best?,
        };
        *lock(&self.spare_session) = Some((session, key));
        let spare = Arc::downgrade(&self.spare_session);
        tokio::spawn(async move {
            sleep(SPARE_SESSION_LIFE).await;
            if let Some(spare) = spare.upgrade() {
                lock(&spare).take_if(|(session, _)| session.age() >= SPARE_SESSION_LIFE);
            }
        });
        Ok(info)
    }

    /// Returns the limits of a relay that takes a transfer of this size, after the best one doesn't.
    pub(super) async fn probe_for(&self, sealed_bytes: u64) -> Option<RelayInfo> {
        let ask = |relay| async move {
            let (_, info) = ask_for_limits(relay).await?;
            let fits = sealed_bytes <= info.transfer_bytes_max;
            fits.then_some(info).ok_or(Failure::TooLarge.into())
        };
        let relays = self.relays();
        let found = timeout(probe_timeout(), first_of(&relays, ask)).await;
        found.ok()?.ok().map(|(info, _)| info)
    }

    /// Like [`connect`], but takes the last probe's session if it is with the same relay.
    pub(super) async fn connect_or_reuse(
        &self,
        relay: &FileRelay,
    ) -> Result<ExtensionSession, Fault> {
        let spare = lock(&self.spare_session).take_if(|(_, key)| *key == relay.key);
        match spare {
            Some((session, _)) => Ok(session),
            None => connect(relay).await,
        }
    }
}

async fn ask_for_limits(relay: &FileRelay) -> Result<(ExtensionSession, RelayInfo), Fault> {
    let mut session = connect(relay).await?;
    match relay::info(&mut session).await? {
        info if info.features & RelayInfo::FILES != 0 => Ok((session, info)),
        // A relay that reports a transfer lifetime supports files, but has them disabled.
        info if info.transfer_lifetime_s > 0 => Err(Failure::FilesDisabled.into()),
        _ => Err(Failure::RelayTooOld.into()),
    }
}

fn file_relays(routes: &Routes) -> Vec<FileRelay> {
    match &routes.places {
        Some(home) if routes.relays.is_empty() => {
            vec![FileRelay::home(home.current().clone(), routes.connection)]
        }
        _ => routes
            .relays
            .iter()
            .filter_map(|(route, connection)| FileRelay::listed(route, *connection))
            .collect(),
    }
}

/// Opens a session. Its handshake proves the relay's key, and doesn't identify this device.
pub(super) async fn connect(relay: &FileRelay) -> Result<ExtensionSession, Fault> {
    let address = relay.address.as_ref().ok_or(Fault::Connection)?;
    let session = ExtensionSession::open(&Dialler::Network, &Timing::default(), address).await?;
    Ok(session.ok_or(Failure::RelayTooOld)?)
}

/// Returns the first result of `attempt` that succeeds, with its relay. The next relay is tried
/// when one fails or is slow, so a silent relay costs only [`relay_stagger`].
pub(super) async fn first_of<'a, T, F>(
    relays: &'a [FileRelay],
    attempt: impl Fn(&'a FileRelay) -> F,
) -> Result<(T, NoisePublic), Fault>
where
    F: Future<Output = Result<T, Fault>>,
{
    let (mut waiting, mut running, mut faults) =
        (relays.iter(), FuturesUnordered::new(), Vec::new());
    loop {
        if let Some(relay) = waiting.next() {
            let (attempt, key) = (attempt(relay), relay.key);
            running.push(async move { Ok((attempt.await?, key)) });
        }
        tokio::select! {
            ended = running.next() => match ended {
                Some(Ok(won)) => return Ok(won),
                Some(Err(fault)) => faults.push(fault),
                None => return Err(Fault::most_hopeful(faults)),
            },
            () = sleep(relay_stagger()), if !waiting.as_slice().is_empty() => {}
        }
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use sealpost_protocol::address::RelayAddress;
    use tokio::time::Instant;

    use super::*;
    use crate::core::status::Connection;

    #[tokio::test(start_paused = true)]
    async fn first_relay_has_a_head_start_and_a_failure_costs_no_time() {
        let keys = [7, 8].map(|byte| NoisePublic::from_bytes([byte; 32]));
        let relays = keys.map(|key| {
            let address = RelayAddress::new(key, "relay.example", 1, 2).unwrap();
            FileRelay::home(address, Connection::Connected)
        });
        let (at_once, stagger) = (Duration::ZERO, relay_stagger());
        let (works, silent) = ((at_once, Ok(())), (5 * stagger, Err(Fault::Connection)));
        let refuses = (at_once, Err(Failure::FilesDisabled.into()));
        for (first, second, expected, took) in [
            ((stagger / 2, Ok(())), works, Ok(keys[0]), stagger / 2),
            (silent, works, Ok(keys[1]), stagger),
            (refuses, works, Ok(keys[1]), at_once),
            ((2 * stagger, Ok(())), refuses, Ok(keys[0]), 2 * stagger),
            (refuses, silent, Err(Fault::Connection), 5 * stagger),
        ] {
            let started = Instant::now();
            let won = first_of(&relays, |relay| async move {
                let (delay, result) = if relay.key == keys[0] { first } else { second };
                sleep(delay).await;
                result
            });
            assert_eq!(won.await.map(|((), key)| key), expected);
            assert_eq!(started.elapsed().as_secs(), took.as_secs());
        }
    }
}
