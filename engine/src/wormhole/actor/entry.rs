//! The actor's state for one lasting wormhole: its machines, connections and public view.

use super::connection::Connection;
use super::{ARRIVED_BYTES_MAX, ARRIVED_ROWS_MAX};
use crate::core::discovery::relay_url::RelayUrl;
use crate::core::error::StorageFault;
use crate::core::wormhole::{Wormhole, WormholeEnd};
use crate::net::LinkFailure;
use crate::os::system_rng;
use crate::wormhole::error::WormholesError;
use crate::wormhole::info::{WormholeInfo, WormholeState, WormholesTrouble};
use crate::wormhole::store::{Amount, Of};

/// A machine and its connection.
pub(super) struct Machine {
    pub(super) wormhole: Wormhole,
    /// When a code is given up.
    pub(super) deadline_ms: Option<u64>,
    /// Of the connection: what an earlier one reports is dropped.
    pub(super) run: u64,
    pub(super) connection: Option<Connection>,
    /// Why the relay wasn't reached last.
    pub(super) failure: Option<LinkFailure>,
}

/// A wormhole on the thread.
pub(super) struct Entry {
    pub(super) of: Of,
    pub(super) url: RelayUrl,
    pub(super) peer_name: String,
    /// Of the code that it is made with, until that mailbox is left.
    pub(super) code: Option<Machine>,
    /// Of the wormhole itself, once both sides have its seed.
    pub(super) lasting: Option<Machine>,
    /// How it ended, once it did.
    pub(super) ended: Option<WormholeEnd>,
    /// How many own messages were dropped at the end.
    pub(super) untaken: u64,
    /// How many of the peer's messages were lost without the user having been notified yet.
    pub(super) missed: u64,
    /// How much arrived and wasn't handled.
    pub(super) arrived: Amount,
    /// Something was given to a machine since the last commit.
    pub(super) is_fed: bool,
    /// What was decided couldn't be written; the machines are built anew from the store.
    pub(super) stale: Option<StorageFault>,
}

impl Machine {
    pub(super) const fn new(wormhole: Wormhole, deadline_ms: Option<u64>) -> Self {
        Self {
            wormhole,
            deadline_ms,
            run: 0,
            connection: None,
            failure: None,
        }
    }
}

impl Entry {
    /// The machine that a connection belongs to.
    pub(super) fn machine_of(&mut self, run: u64) -> Option<&mut Machine> {
        let mut machines = self.machines_mut();
        machines.find(|machine| machine.connection.is_some() && machine.run == run)
    }

    pub(super) fn machines_mut(&mut self) -> impl Iterator<Item = &mut Machine> {
        self.code.iter_mut().chain(self.lasting.iter_mut())
    }

    /// When the earliest timer of the state machines is due.
    pub(super) fn next_timer(&self) -> Option<u64> {
        let machines = self.code.iter().chain(&self.lasting);
        machines
            .filter_map(|machine| machine.wormhole.next_timer())
            .min()
    }

    /// Whether there are unhandled messages, or losses that the user hasn't been notified of.
    pub(super) const fn has_unhandled(&self) -> bool {
        self.arrived.rows > 0 || self.missed > 0
    }

    /// Whether it was ended here, and a person has had everything that had come before.
    pub(super) const fn is_done_with(&self) -> bool {
        let is_ended_here = match self.ended {
            Some(WormholeEnd::Done) => true,
            Some(WormholeEnd::Cancelled) => self.untaken == 0,
            _ => false,
        };
        is_ended_here && !self.has_unhandled() && self.code.is_none() && self.lasting.is_none()
    }

    /// The machine of a wormhole that works, for a call.
    pub(super) fn working(&mut self) -> Result<&mut Wormhole, WormholesError> {
        if let Some(fault) = self.stale {
            return Err(fault.into());
        }
        if self.ended.is_some() {
            return Err(WormholesError::Ended);
        }
        let machine = self.lasting.as_mut().ok_or(WormholesError::NotMade)?;
        match machine.wormhole.row().end {
            Some(end) if end.is_stop() => Err(WormholesError::Stopped),
            Some(_) => Err(WormholesError::Ended),
            None => Ok(&mut machine.wormhole),
        }
    }

    /// Applies backpressure: stops receiving when too many messages are unhandled, so that the
    /// relay keeps further ones, and resumes once half of them have been handled.
    pub(super) fn bound_arrived(&mut self, now_ms: u64) {
        let Amount { rows, bytes } = self.arrived;
        let Some(machine) = &mut self.lasting else {
            return;
        };
        if rows >= ARRIVED_ROWS_MAX || bytes >= ARRIVED_BYTES_MAX {
            machine
                .wormhole
                .set_taking(false, now_ms, &mut system_rng());
        } else if rows <= ARRIVED_ROWS_MAX / 2 && bytes <= ARRIVED_BYTES_MAX / 2 {
            machine.wormhole.set_taking(true, now_ms, &mut system_rng());
        }
    }

    /// How it shows.
    pub(super) fn info(&self) -> WormholeInfo {
        let lasting = self.lasting.as_ref();
        let row = lasting.map(|machine| machine.wormhole.row());
        let (waiting, on_relay) = lasting.map_or((0, 0), |machine| machine.wormhole.waiting());
        WormholeInfo {
            name: self.of.name.clone(),
            peer_name: self.peer_name.clone(),
            relay: self.url.clone(),
            state: self.state(),
            made_at_ms: self.of.made_at_ms,
            heard_ms: row.and_then(|row| row.heard_ms),
            waiting: u64::try_from(waiting).unwrap_or(u64::MAX),
            on_relay: u64::try_from(on_relay).unwrap_or(u64::MAX),
            untaken: self.untaken,
            missed: self.missed,
            arrived: self.arrived.rows,
            is_open: lasting.is_some_and(|machine| machine.wormhole.is_open()),
            trouble: self.trouble(),
        }
    }

    fn state(&self) -> WormholeState {
        if let Some(end) = self.ended {
            return WormholeState::Ended(end);
        }
        let Some(machine) = &self.lasting else {
            let code = self.code.as_ref();
            let code = code.and_then(|machine| machine.wormhole.row().code.clone());
            return WormholeState::ByCode(code);
        };
        let row = machine.wormhole.row();
        match (row.end, row.ending_since_ms, row.heard_ms) {
            (Some(end), _, _) if end.is_stop() => WormholeState::Stopped(end),
            (Some(_), _, _) | (_, Some(_), _) => WormholeState::Ending,
            (None, None, None) => WormholeState::Unheard,
            (None, None, Some(_)) => WormholeState::Active,
        }
    }

    fn trouble(&self) -> Option<WormholesTrouble> {
        if let Some(fault) = self.stale {
            return Some(WormholesTrouble::Storage(fault));
        }
        let machine = self.lasting.as_ref().or(self.code.as_ref())?;
        let of_relay = machine.wormhole.trouble().map(WormholesTrouble::Relay);
        let failure = machine.failure.map(WormholesTrouble::NotReached);
        failure.or(of_relay)
    }
}
