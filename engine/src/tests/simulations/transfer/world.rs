//! The schedule of one history, its faults and its verdict.

use rand_chacha::ChaCha8Rng;
use rand_core::{Rng as _, SeedableRng as _};
use sealpost_protocol::extension::Rejection;

use super::device::Device;
use super::relay::{Relay, Response};
use super::{History, Violation, require};
use crate::core::transfer::{Failure, Holdings, Plan, State, UploadState};

const SENDER: usize = 0;

/// Steps without faults, after which nobody may have work left.
const QUIET_STEPS_MAX: u32 = 100_000;

pub(super) struct World {
    rng: ChaCha8Rng,
    relay: Relay,
    /// The sender, then the recipients.
    devices: Vec<Device>,
    is_expired: bool,
    /// A sync goes on in one of so many of its turns, so that slow disks fill the windows.
    relay_sync_odds: u32,
    is_logged: bool,
    history: History,
}

impl World {
    pub(super) fn new(seed: u64, is_logged: bool) -> Self {
        let mut rng = ChaCha8Rng::seed_from_u64(seed);
        let mut below = |bound: u32| rng.next_u32() % bound;
        let chunks = 1 + [below(3), below(80), below(80)][below(3) as usize];
        let listing_chunks = chunks.min(1 + below(3));
        let holdings = |is_own| Holdings {
            is_own,
            chunks,
            listing_chunks,
            kept: 0,
        };
        let mut plan = Plan::default();
        plan.upload = UploadState::Pending;
        plan.has_source = below(2) == 0;
        plan.is_from_phone = !plan.has_source && below(2) == 0;
        let mut devices = vec![Device::new(plan, holdings(true))];
        for _ in 0..=below(3) {
            let mut plan = Plan::default();
            (plan.wants_copy, plan.wants_save) = (below(2) == 0, below(2) == 0);
            devices.push(Device::new(plan, holdings(false)));
        }
        Self {
            relay: Relay::new(chunks, devices.len() - 1),
            relay_sync_odds: 1 << below(5),
            rng,
            devices,
            is_expired: false,
            is_logged,
            history: History::default(),
        }
    }

    pub(super) fn run(mut self) -> History {
        self.history.violation = self.simulate().err();
        for device in &self.devices {
            self.history.repeated_chunks += device.repeated_chunks;
            self.history.arrivals += u64::from(device.has_saved && !device.held().is_own);
        }
        self.history
    }

    fn simulate(&mut self) -> Result<(), Violation> {
        let sender = &mut self.devices[SENDER];
        while !sender.plan.is_from_phone && !sender.plan.is_readable(sender.held()) {
            sender.keep_own_chunk()?;
        }
        let fault_odds = 8 << self.below(6);
        for _ in 0..self.below(6_000) {
            if self.below(fault_odds) == 0 {
                self.disturb();
            }
            self.step()?;
        }
        self.heal();
        self.run_until_idle()?;
        self.judge()?;
        self.expire();
        self.run_until_idle()?;
        let is_idle = self.devices.iter().all(Device::is_idle);
        require(
            is_idle,
            "a device still waits after the transfer has expired",
        )
    }

    fn below(&mut self, bound: u32) -> u32 {
        self.rng.next_u32() % bound
    }

    fn any_device(&mut self) -> usize {
        self.below(self.devices.len() as u32) as usize
    }

    fn log(&mut self, line: impl FnOnce() -> String) {
        if self.is_logged {
            let steps = self.history.steps;
            self.history.log.push(format!("{steps:6} {}", line()));
        }
    }

    fn step(&mut self) -> Result<(), Violation> {
        self.history.steps += 1;
        let (number, random) = (self.any_device(), self.rng.next_u64());
        let (choice, is_sync_due) = (self.below(8), self.below(self.relay_sync_odds) == 0);
        let device = &mut self.devices[number];
        let before = device.state(self.is_expired);
        match choice {
            0 | 1 => self.relay.serve(number, &mut device.connection),
            2 if is_sync_due => self.relay.sync(&mut self.devices[SENDER].connection)?,
            3 if device.plan.awaits_phone(device.held()) => device.keep_own_chunk()?,
            _ => device.step(self.is_expired, random)?,
        }
        let device = &self.devices[number];
        let (state, held) = (device.state(self.is_expired), device.held());
        let is_backed = if held.is_own {
            let claims_all = state == State::Done || device.acknowledged() == held.chunks;
            !claims_all || self.relay.is_uploaded() || self.is_expired
        } else {
            state != State::Done || device.has_contents()
        };
        if state != before {
            self.log(|| format!("device {number} is {state:?}"));
        }
        require(is_backed, "a transfer is done before it is durable")
    }

    fn disturb(&mut self) {
        let (number, choice, random) = (self.any_device(), self.below(200), self.rng.next_u32());
        let event = match choice {
            0..100 => self.strike(number, choice, random),
            _ => self.act(number, choice - 100),
        };
        self.log(|| format!("device {number}: {event}"));
    }

    /// A fault. `choice` is below 100.
    fn strike(&mut self, number: usize, choice: u32, random: u32) -> &'static str {
        let device = &mut self.devices[number];
        let is_rare = random.is_multiple_of(4);
        match choice {
            0..20 => {
                self.history.crashes += 1;
                device.crash();
                "crashes"
            }
            20..35 => {
                device.connection.is_cut = true;
                device.connection.responses.truncate(random as usize % 4);
                "connection is cut"
            }
            35..42 => {
                self.history.crashes += 1;
                self.relay.crash();
                for device in &mut self.devices {
                    device.connection.is_cut = true;
                }
                "relay crashes"
            }
            42..70 => {
                (self.relay.is_down, self.relay.is_full) = (false, is_rare);
                if is_rare {
                    "relay is full"
                } else {
                    "relay is well"
                }
            }
            70..85 => {
                device.is_disk_full = is_rare;
                if is_rare {
                    "disk is full"
                } else {
                    "disk has room"
                }
            }
            85..96 => {
                match device.connection.responses.back_mut() {
                    Some(Response::Chunk(chunk)) => *chunk = is_rare.then_some(random % 80),
                    Some(Response::Stored(stored)) => *stored = random | 1 << 31,
                    _ => {}
                }
                "response is damaged"
            }
            96 if device.source_failure != Some(Failure::SourceChanged) => {
                let failures = [Failure::SourceMissing, Failure::SourceChanged];
                device.source_failure = Some(failures[usize::from(is_rare)]);
                "source is missing or changed"
            }
            97 if self.relay.absence().is_none() && !self.relay.is_uploaded() => {
                self.drop_transfer();
                "relay drops the incomplete upload"
            }
            98 if is_rare => {
                self.expire();
                "transfer expires"
            }
            _ => "nothing",
        }
    }

    /// What a user does. `choice` is below 100.
    fn act(&mut self, number: usize, choice: u32) -> &'static str {
        let device = &mut self.devices[number];
        let is_own = number == SENDER;
        match choice {
            0..10 => {
                device.change(Plan::handle_pause);
                "pauses"
            }
            10..70 if device.plan.is_paused || device.plan.failure.is_some() => {
                device.change(|plan, held| _ = plan.handle_resume(held));
                "resumes"
            }
            70..80 if !is_own || choice == 70 => {
                device.change(save);
                "saves"
            }
            80..85 if !is_own => {
                device.change(|plan, held| plan.wants_copy |= plan.handle_resume(held).is_ok());
                "fetches"
            }
            85..90 if !is_own || choice == 85 => {
                device.change(Plan::handle_cancel);
                "cancels"
            }
            90..100 if is_own || device.has_saved => {
                device.remove_copy();
                "frees space"
            }
            _ => "nothing",
        }
    }

    fn drop_transfer(&mut self) {
        self.relay.remove(Rejection::TransferUnknown);
        let sender = &mut self.devices[SENDER];
        sender.forget_upload();
        sender.change(|_, _| {});
    }

    fn expire(&mut self) {
        self.is_expired = true;
        self.drop_transfer();
    }

    /// The faults end, the sender tries again and every recipient asks for the files.
    fn heal(&mut self) {
        self.log(|| "the faults end".to_owned());
        (self.relay.is_down, self.relay.is_full) = (false, false);
        for device in &mut self.devices {
            device.is_disk_full = false;
            device.source_failure.take_if(|failure| !failure.is_final());
            if device.held().is_own || device.has_saved {
                device.change(|plan, held| _ = plan.handle_resume(held));
            } else {
                device.change(save);
            }
        }
    }

    fn run_until_idle(&mut self) -> Result<(), Violation> {
        let is_busy =
            |device: &Device| !device.is_idle() || device.plan.awaits_phone(device.held());
        for _ in 0..QUIET_STEPS_MAX {
            if !self.devices.iter().any(is_busy) {
                break;
            }
            self.step()?;
        }
        Ok(())
    }

    fn judge(&self) -> Result<(), Violation> {
        let (sender, recipients) = (&self.devices[SENDER], &self.devices[SENDER + 1..]);
        require(sender.is_idle(), "the sender never finishes")?;
        if self.is_expired {
            return Ok(());
        }
        let absence = self.relay.absence();
        if sender.plan.upload == UploadState::Withdrawn {
            require(absence.is_some(), "a withdrawn transfer stays on the relay")?;
            let is_over = |device: &Device| {
                device.has_saved || device.state(false) == State::Failed(Failure::Cancelled)
            };
            // A relay that was too full for the tombstone leaves them waiting until the expiry.
            let is_unknown = absence == Some(Rejection::TransferUnknown);
            let all_know = is_unknown || recipients.iter().all(is_over);
            return require(all_know, "a recipient doesn't learn of the withdrawal");
        }
        let all_have = recipients.iter().all(|device| device.has_saved);
        require(all_have, "the files never arrive")?;
        let is_freed = absence == Some(Rejection::TransferReleased);
        require(is_freed, "the relay never frees the transfer")
    }
}

fn save(plan: &mut Plan, held: Holdings) {
    // A refusal leaves the plan as it is.
    let _ = plan.handle_save(held, false);
}
