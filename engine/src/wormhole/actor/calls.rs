//! The actor's side of the handle's methods.

use sealpost_protocol::name;
use sealpost_protocol::wormhole::Application;

use super::entry::{Entry, Machine};
use super::{Actor, WORMHOLES_MAX};
use crate::core::discovery::relay_url::RelayUrl;
use crate::core::wormhole::{Start, Wormhole, WormholeEnd, timing};
use crate::os::system_rng;
use crate::wormhole::error::WormholesError;
use crate::wormhole::info::WormholeArrived;
use crate::wormhole::name::WormholeName;
use crate::wormhole::store::{Amount, Of};

type Result<T> = std::result::Result<T, WormholesError>;

/// Most that is read at once of what arrived.
const ARRIVED_AT_ONCE_MAX: usize = 256;

/// Behind so many bytes, nothing more is read at once.
const ARRIVED_BYTES_AT_ONCE_MAX: usize = 8 << 20;

impl Actor {
    /// Begins one, by a code that is made here or was made on the other side.
    pub(in crate::wormhole) fn begin(
        &mut self,
        relay: RelayUrl,
        start: Start,
        own_name: &str,
    ) -> Result<WormholeName> {
        let own_name = name::clean(own_name).ok_or(WormholesError::NameEmpty)?;
        if self.wormholes.len() >= WORMHOLES_MAX {
            return Err(WormholesError::TooMany { max: WORMHOLES_MAX });
        }
        let now_ms = self.now_ms();
        let deadline_ms = Some(now_ms.saturating_add(timing::CODE_LIFE_MS));
        let app = Application::Lasting;
        let wormhole = Wormhole::new(app, start, deadline_ms, now_ms, &mut system_rng());
        let name = WormholeName::generate(&mut system_rng());
        let entry = Entry {
            of: Of {
                position: None,
                name: name.clone(),
                relay: relay.to_text(),
                own_name,
                made_at_ms: now_ms,
            },
            url: relay,
            peer_name: String::new(),
            code: Some(Machine::new(wormhole, deadline_ms)),
            lasting: None,
            ended: None,
            untaken: 0,
            missed: 0,
            arrived: Amount::default(),
            is_fed: true,
            stale: None,
        };
        self.wormholes.insert(name.clone(), entry);
        self.commit_all();
        match self.wormholes.get(&name).map(|entry| entry.stale) {
            // The caller gets the error, so the failed wormhole needn't stay in the list.
            Some(Some(fault)) => {
                self.wormholes.remove(&name);
                self.show();
                Err(fault.into())
            }
            _ => Ok(name),
        }
    }

    /// Gives a machine something to send; what it is answered waits for the commit.
    pub(super) fn feed_send(&mut self, name: &WormholeName, body: &[u8]) -> Result<u64> {
        let entry = self.entry(name)?;
        let number = entry.working()?.send(body, &mut system_rng())?;
        entry.is_fed = true;
        Ok(number)
    }

    /// What arrived.
    pub(in crate::wormhole) fn arrived(
        &mut self,
        name: &WormholeName,
        after: Option<u64>,
        limit: usize,
    ) -> Result<Vec<WormholeArrived>> {
        let position = self.position(name)?;
        let limit = limit.min(ARRIVED_AT_ONCE_MAX);
        let bytes_max = ARRIVED_BYTES_AT_ONCE_MAX;
        Ok(self.store.arrived(position, after, limit, bytes_max)?)
    }

    /// What arrived was handled, up to a number.
    pub(in crate::wormhole) fn handled(&mut self, name: &WormholeName, through: u64) -> Result<()> {
        let position = self.position(name)?;
        let now_ms = self.now_ms();
        self.store.handled(position, through)?;
        let arrived = self.store.arrived_amount(position)?;
        let entry = self.entry(name)?;
        entry.arrived = arrived;
        entry.bound_arrived(now_ms);
        entry.is_fed = true;
        // One that was ended here goes with the last of it, before anybody is answered.
        self.commit_all();
        Ok(())
    }

    /// Records that the user has been notified of `count` lost messages.
    pub(in crate::wormhole) fn missed_told(
        &mut self,
        name: &WormholeName,
        count: u64,
    ) -> Result<()> {
        let position = self.position(name)?;
        let missed = self.entry(name)?.missed.saturating_sub(count);
        self.store.set_missed(position, missed)?;
        self.entry(name)?.missed = missed;
        self.commit_call(name)
    }

    /// Ends one on both sides.
    pub(in crate::wormhole) fn end(&mut self, name: &WormholeName) -> Result<()> {
        let now_ms = self.now_ms();
        let entry = self.entry(name)?;
        if entry.lasting.is_none() {
            return self.forget(name);
        }
        entry.working()?.say_goodbye(now_ms, &mut system_rng())?;
        self.commit_call(name)
    }

    /// Leaves one at once, without waiting until the other side knows.
    pub(in crate::wormhole) fn forget(&mut self, name: &WormholeName) -> Result<()> {
        let now_ms = self.now_ms();
        let entry = self.entry(name)?;
        for machine in entry.machines_mut() {
            machine
                .wormhole
                .close(WormholeEnd::Cancelled, now_ms, &mut system_rng());
        }
        if let Err(fault) = self.remove(name) {
            self.fall(name, fault);
            return Err(fault.into());
        }
        Ok(())
    }

    /// Takes one off the list that ended by itself, with what had arrived.
    pub(in crate::wormhole) fn dismiss(&mut self, name: &WormholeName) -> Result<()> {
        if self.entry(name)?.ended.is_none() {
            return Err(WormholesError::NotEnded);
        }
        Ok(self.remove(name)?)
    }

    /// Tries one again that has stopped.
    pub(in crate::wormhole) fn try_again(&mut self, name: &WormholeName) -> Result<()> {
        let now_ms = self.now_ms();
        let entry = self.entry(name)?;
        let machine = entry.lasting.as_mut().ok_or(WormholesError::NotMade)?;
        machine.wormhole.try_again(now_ms, &mut system_rng());
        self.commit_call(name)
    }

    /// The relay is reached under another address.
    pub(in crate::wormhole) fn move_to(
        &mut self,
        name: &WormholeName,
        relay: RelayUrl,
    ) -> Result<()> {
        let position = self.position(name)?;
        let now_ms = self.now_ms();
        self.store.move_to(position, &relay.to_text())?;
        let entry = self.entry(name)?;
        entry.of.relay = relay.to_text();
        entry.url = relay;
        for machine in entry.machines_mut() {
            machine
                .wormhole
                .handle_clock_jump(now_ms, &mut system_rng());
        }
        self.commit_call(name)
    }

    /// Commits what a call decided.
    fn commit_call(&mut self, name: &WormholeName) -> Result<()> {
        self.entry(name)?.is_fed = true;
        self.commit_all();
        match self.wormholes.get(name).and_then(|entry| entry.stale) {
            Some(fault) => Err(fault.into()),
            None => Ok(()),
        }
    }

    fn entry(&mut self, name: &WormholeName) -> Result<&mut Entry> {
        self.wormholes.get_mut(name).ok_or(WormholesError::Unknown)
    }

    fn position(&mut self, name: &WormholeName) -> Result<i64> {
        let position = self.entry(name)?.of.position;
        position.ok_or(WormholesError::Unknown)
    }
}
