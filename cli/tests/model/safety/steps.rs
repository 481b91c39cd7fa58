//! What users do, and what befalls them. `files.rs` has the steps that handle files.

use std::collections::BTreeSet;
use std::ffi::OsStr;
use std::iter::repeat_n;
use std::process::Output;
use std::time::Duration;

use sealpost_client::view::{
    AcceptRequest, GroupStatus, HistoryChoice, ReceiptChoice, SetReceipts,
};
use sealpost_testkit::template::copy_folder;
use sealpost_testkit::wait::until_async;

use super::computer::Computer;
use super::ledger::{STILL_WAITING, Sent, SentFile};
use super::{DAY_MS, Household, ROUND_MS};
use crate::steps::{ask_to_join, confirm_words};

/// A message for `sealpost send`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Send {
    /// The size of its file, if it has one.
    bytes: Option<u64>,
    /// Whether it is for one device, and the command waits for that to confirm it.
    is_confirmed: bool,
}

impl Send {
    pub(super) const TEXT: Self = Self::new(None, false);
    pub(super) const CONFIRMED_TEXT: Self = Self::new(None, true);
    pub(super) const PHOTO: Self = Self::new(Some(1 << 20), false);
    const CONFIRMED_PHOTO: Self = Self::new(Some(1 << 20), true);
    /// Too large to be copied before it is offered, or to be downloaded at once.
    pub(super) const VIDEO: Self = Self::new(Some(26 << 20), false);

    const fn new(bytes: Option<u64>, is_confirmed: bool) -> Self {
        Self {
            bytes,
            is_confirmed,
        }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Step {
    Send(Send),
    SendOnFullDisk,
    /// Another member is off while the actor admits a newcomer, and then writes offline.
    WriteBehindNewcomer,
    ClearWhileQueued,
    DeleteOriginal,
    Fetch,
    Save(&'static str),
    Free,
    Admit,
    Remove,
    /// The actor gets or writes a text, and then its profile is put back to before that.
    Restore,
    SwitchReceipts,
    /// Switches another member on or off.
    SwitchPower,
    SwitchRelay,
    /// Fills a relay or a disk, or makes room on it.
    FillRelay(usize),
    FillDisk,
    FalsifyClock,
    RebootRelayWithWrongClock,
    Days(u64),
}

const WEIGHTS: [(Step, usize); 27] = [
    (Step::Send(Send::TEXT), 2),
    (Step::Send(Send::CONFIRMED_TEXT), 4),
    (Step::Send(Send::PHOTO), 4),
    (Step::Send(Send::CONFIRMED_PHOTO), 2),
    (Step::Send(Send::VIDEO), 5),
    (Step::SendOnFullDisk, 2),
    (Step::WriteBehindNewcomer, 3),
    (Step::ClearWhileQueued, 1),
    (Step::DeleteOriginal, 6),
    (Step::Fetch, 3),
    (Step::Save("Downloads"), 2),
    (Step::Save("Videos"), 2),
    (Step::Free, 4),
    (Step::Admit, 9),
    (Step::Remove, 3),
    (Step::Restore, 1),
    (Step::SwitchReceipts, 1),
    (Step::SwitchPower, 4),
    (Step::SwitchRelay, 2),
    (Step::FillRelay(0), 3),
    (Step::FillRelay(1), 1),
    (Step::FillDisk, 2),
    (Step::FalsifyClock, 2),
    (Step::RebootRelayWithWrongClock, 2),
    (Step::Days(1), 1),
    (Step::Days(8), 1),
    (Step::Days(32), 1),
];

impl Household {
    pub(super) fn random_step(&mut self) -> Step {
        let (members, running) = (self.members().len(), self.running().len());
        let is_alone = self.computers.len() == 1;
        let is_online = self.relays.iter().all(|relay| relay.is_up);
        let has_true_time = self.computers.iter().all(|one| !one.has_wrong_clock);
        let may_admit = members < self.computers_max && is_online && has_true_time;
        let steps = (WEIGHTS.into_iter()).flat_map(|(step, weight)| repeat_n(step, weight));
        let possible = steps.filter(|step| match step {
            Step::Admit => may_admit,
            Step::WriteBehindNewcomer => may_admit && members > 1,
            Step::Remove => members > 1 && is_online,
            Step::SwitchPower => members > 1,
            Step::Restore => (running > 1 || is_alone) && is_online,
            _ => true,
        });
        self.pick(possible).unwrap()
    }

    /// Has a running member take the step, and checks the outcome.
    pub(super) async fn take(&mut self, actor: usize, step: Step) {
        eprintln!("device {actor}: {step:?}");
        match step {
            Step::Send(what) => self.send(actor, what).await,
            Step::SendOnFullDisk => self.send_on_full_disk(actor),
            Step::WriteBehindNewcomer => self.write_behind_newcomer(actor).await,
            Step::ClearWhileQueued => self.clear_while_queued(actor).await,
            Step::DeleteOriginal => self.delete_original(actor),
            Step::Fetch => self.fetch_any(actor).await,
            Step::Save(folder) => self.save_any(actor, folder).await,
            Step::Free => self.free(actor).await,
            Step::Admit => self.admit(actor).await,
            Step::Remove => {
                let target = self.other(actor, self.members());
                self.remove(actor, target).await;
            }
            Step::Restore => self.restore(actor).await,
            Step::SwitchReceipts => self.switch_receipts(actor).await,
            Step::SwitchPower => match self.other(actor, self.members()) {
                other if self.computers[other].is_running() => {
                    self.computers[other].device.stop().await;
                }
                other => self.computers[other].start().await,
            },
            Step::SwitchRelay => {
                let relay = self.pick([0, 1]).unwrap();
                self.set_relay_up(relay, !self.relays[relay].is_up).await;
            }
            Step::FillRelay(relay) => {
                self.set_relay_full(relay, !self.relays[relay].is_full)
                    .await;
            }
            Step::FillDisk => {
                let computer = &mut self.computers[actor];
                computer.set_low_on_space(!computer.is_low_on_space);
            }
            Step::FalsifyClock => self.falsify_clock(actor).await,
            Step::RebootRelayWithWrongClock => self.reboot_relays().await,
            Step::Days(days) => self.pass(days * DAY_MS).await,
        }
        self.exchange().await;
        self.check_copies().await;
    }

    fn other(&mut self, than: usize, among: Vec<usize>) -> usize {
        let other = self.pick(among.into_iter().filter(|one| *one != than));
        eprintln!("    device {other:?}");
        other.unwrap()
    }

    /// Runs the command line on a computer, while the devices go on working.
    pub(super) async fn run_command(&mut self, actor: usize, args: &[impl AsRef<OsStr>]) -> Output {
        let mut command = self.computers[actor].command();
        command.args(args);
        let running = tokio::task::spawn_blocking(move || command.output().unwrap());
        loop {
            tokio::time::sleep(Duration::from_millis(100)).await;
            if running.is_finished() {
                break;
            }
            self.round(ROUND_MS).await;
        }
        let output = running.await.unwrap();
        let said = String::from_utf8_lossy(&output.stderr);
        eprintln!("    {}: {:.300}", output.status, said.trim_end());
        output
    }

    async fn send(&mut self, author: usize, what: Send) {
        let (marker, mut file) = (self.ledger.next_marker(), None);
        let mut audience = BTreeSet::from_iter(self.members());
        audience.remove(&author);
        let mut args = ["send", "--wait", "2"].map(str::to_owned).to_vec();
        if let Some(bytes) = what.bytes {
            let path = self.write_original(author, marker, bytes);
            args.extend(["--file".to_owned(), path.display().to_string()]);
            let ordinary = [(author, path)].into();
            file = Some(SentFile {
                ordinary,
                ..SentFile::default()
            });
        } else {
            args.push(marker.to_string());
        }
        let mut phone = None;
        if what.is_confirmed {
            let to = self
                .pick(audience)
                .map(|to| self.computers[to].device.member_id());
            let is_addressee = |one: &usize| Some(self.computers[*one].device.member_id()) == to;
            audience = self.members().into_iter().filter(is_addressee).collect();
            phone = (to.is_none() && author == 0).then_some(0);
            let to = to.or(phone.map(|phone| self.phones[phone].name.clone()));
            args.extend(to.into_iter().flat_map(|to| ["--to".to_owned(), to]));
            args.push("--delivered".to_owned());
        }
        eprintln!("    {marker} for {audience:?}");
        let (sent_at_ms, output) = (self.clock.now_ms(), self.run_command(author, &args).await);
        let exit_code = output.status.code().unwrap();
        self.ledger.sent.push(Sent {
            author,
            audience,
            exit_code,
            is_refused: ![0, STILL_WAITING].contains(&exit_code) && !is_unconfirmed(&output),
            sent_at_ms,
            file,
        });
        if what.is_confirmed && exit_code == 0 {
            self.check_confirmed(marker.message, phone).await;
        }
        if what.bytes.is_some() && exit_code == 0 {
            self.check_sent_file(marker.message).await;
        }
        if what.bytes.is_some() && !self.ledger.sent[marker.message].is_refused {
            self.check_upload(marker.message).await;
        }
    }

    fn send_on_full_disk(&mut self, actor: usize) {
        let kib = self.pick([0, 8, 16, 24, 32, 64]).unwrap();
        self.computers[actor].disk.leave(kib << 10);
        let marker = self.ledger.next_marker();
        let mut command = self.computers[actor].command();
        let output = command
            .args(["send", &marker.to_string()])
            .output()
            .unwrap();
        eprintln!("    {marker} with {kib} KiB: {}", output.status);
        let computer = &mut self.computers[actor];
        computer.set_low_on_space(computer.is_low_on_space);
        let (exit_code, mut audience) = (output.status.code().unwrap(), self.members());
        audience.retain(|one| *one != actor);
        self.ledger.sent.push(Sent {
            author: actor,
            audience: audience.into_iter().collect(),
            exit_code,
            is_refused: ![0, STILL_WAITING].contains(&exit_code),
            sent_at_ms: self.clock.now_ms(),
            file: None,
        });
    }

    /// Sends a text while no relay can be reached, and runs `then` before they are back.
    async fn send_offline(&mut self, author: usize, then: &[&str]) {
        let were_up = [0, 1].map(|relay| self.relays[relay].is_up);
        for relay in [0, 1] {
            self.set_relay_up(relay, false).await;
        }
        self.computers[author].start().await;
        self.send(author, Send::TEXT).await;
        if !then.is_empty() {
            assert!(self.run_command(author, then).await.status.success());
        }
        for (relay, was_up) in were_up.into_iter().enumerate() {
            self.set_relay_up(relay, was_up).await;
        }
    }

    async fn write_behind_newcomer(&mut self, actor: usize) {
        let writer = self.other(actor, self.members());
        self.computers[writer].device.stop().await;
        self.admit(actor).await;
        self.pass(DAY_MS).await;
        self.send_offline(writer, &[]).await;
        if self.running() == self.members() {
            let written = self.ledger.sent.len() - 1;
            self.insist(async |this| this.find_gap(written).await).await;
        }
    }

    /// Clearing deletes the marks and the means to resend, so the earlier messages are excused.
    async fn clear_while_queued(&mut self, actor: usize) {
        let is_everybody_on = self.running() == self.members();
        let is_online = self.relays.iter().any(|relay| relay.is_up);
        if is_everybody_on && is_online && self.computers.iter().all(|it| !it.has_wrong_clock) {
            self.ledger.forget(actor);
            self.ledger.excuse(actor);
            self.send_offline(actor, &["group", "clear", "--yes"]).await;
            let queued = self.ledger.sent.len() - 1;
            self.insist(async |this| this.find_gap(queued).await).await;
        }
    }

    async fn admit(&mut self, actor: usize) {
        let (admitter, number) = (&self.computers[actor].device, self.computers.len());
        eprintln!("    device {number}");
        let mut joiner = Computer::new(self.clock.now_ms(), &self.disks).await;
        let accepted = admitter.api().accept_request(AcceptRequest {
            group: admitter.group.clone(),
            request: ask_to_join(admitter, &mut joiner.device, number).await,
            history: HistoryChoice::All,
        });
        accepted.await.unwrap();
        confirm_words(&joiner.device).await;
        until_async("the device has joined", async || {
            joiner.device.view().await.status == GroupStatus::Member
        })
        .await;
        joiner.start().await;
        self.computers.push(joiner);
        self.exchange().await;
    }

    async fn restore(&mut self, actor: usize) {
        let (is_alone, copy) = (self.computers.len() == 1, tempfile::tempdir());
        let writer = match is_alone {
            true => actor,
            false => self.other(actor, self.running()),
        };
        let profile = self.computers[actor].device.path("device");
        self.computers[actor].device.stop().await;
        copy_folder(&profile, copy.as_ref().unwrap().path()).unwrap();
        self.computers[actor].start().await;
        self.send(writer, Send::TEXT).await;
        self.exchange().await;
        self.computers[actor].device.stop().await;
        std::fs::remove_dir_all(&profile).unwrap();
        copy_folder(copy.unwrap().path(), &profile).unwrap();
        self.computers[actor].start().await;
        if is_alone {
            self.insist(async |this| this.check_told_of_restore(actor).await)
                .await;
        }
    }

    async fn switch_receipts(&mut self, actor: usize) {
        let computer = &mut self.computers[actor];
        computer.has_receipts_off = !computer.has_receipts_off;
        let receipts = match computer.has_receipts_off {
            true => ReceiptChoice::Off,
            false => ReceiptChoice::Delivery,
        };
        let set = computer.device.api().set_receipts(SetReceipts { receipts });
        set.await.unwrap();
    }

    pub(super) async fn set_relay_up(&mut self, relay: usize, is_up: bool) {
        let relay = &mut self.relays[relay];
        match (std::mem::replace(&mut relay.is_up, is_up), is_up) {
            (false, true) => relay.server.resume().await,
            (true, false) => relay.server.stop().await,
            _ => {}
        }
    }

    /// A full relay still takes texts.
    pub(super) async fn set_relay_full(&mut self, number: usize, is_full: bool) {
        let relay = &mut self.relays[number];
        relay.server.files_mut().disk_free_bytes_min = if is_full { 1 << 60 } else { 0 };
        if std::mem::replace(&mut relay.is_full, is_full) != is_full && relay.is_up {
            eprintln!("    relay {number} is full: {is_full}");
            relay.server.stop().await;
            relay.server.resume().await;
        }
        for file in self.ledger.files_mut() {
            file.may_have_given_way |= self.relays.iter().all(|it| it.is_full || !it.is_up);
        }
    }

    /// Corrects the clock that is wrong, or else makes the actor's wrong.
    async fn falsify_clock(&mut self, actor: usize) {
        if !self.correct_clocks().await {
            let days: i64 = self.pick([-40, -8, 8, 40]).unwrap();
            eprintln!("    by {days} days");
            let wrong_ms = (self.clock.now_ms()).strict_add_signed(days * DAY_MS.cast_signed());
            self.computers[actor].has_wrong_clock = true;
            self.computers[actor].set_clock(wrong_ms).await;
        }
    }

    /// Returns whether any was wrong.
    pub(super) async fn correct_clocks(&mut self) -> bool {
        let wrong = self.computers.iter_mut().find(|one| one.has_wrong_clock);
        let Some(computer) = wrong else {
            return false;
        };
        computer.has_wrong_clock = false;
        computer.set_clock(self.clock.now_ms()).await;
        true
    }

    async fn reboot_relays(&mut self) {
        let error_ms = self.pick([40, 400, -40]).unwrap() * DAY_MS.cast_signed();
        for error_ms in [error_ms, 0] {
            for relay in self.relays.iter_mut().filter(|relay| relay.is_up) {
                relay.server.reboot_with_clock_error(error_ms).await;
            }
            self.exchange().await;
        }
    }
}

/// Whether a command has failed only because its addressee has gone.
fn is_unconfirmed(output: &Output) -> bool {
    String::from_utf8_lossy(&output.stderr).contains("recipient-gone")
}
