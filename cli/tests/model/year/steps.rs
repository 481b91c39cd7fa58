//! What users do in a year, and what befalls them. They act on what their device shows.

use std::iter::repeat_n;

use sealpost_client::Error;
use sealpost_client::view::{
    AcceptRequest, AddRelay, DropInGroup, GroupStatus, HistoryChoice, ReceiptChoice, RelayIn,
    RemoveMember, RenameGroup, SendMessage, SendMessageTo, SetDeviceName, SetReceipts, SetTimer,
};
use sealpost_testkit::wait::until_async;

use super::computer::{Computer, Fate, Memory};
use super::{DAY_MS, Year};
use crate::model::Marker;
use crate::steps::{ask_to_join, confirm_words};

const MEMBERS_MIN: usize = 2;
const MEMBERS_MAX: usize = 4;

/// They are long, so that most texts are still there to be judged.
const TIMERS_DAYS: [Option<u32>; 3] = [None, Some(200), Some(300)];

/// On both sides of the life of a copy and of the replay window.
const CLOCK_ERRORS_DAYS: [i64; 7] = [-365, -70, -40, 10, 40, 70, 365];

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Step {
    Text,
    TextToOne,
    Admit,
    Remove,
    Leave,
    RenameDevice,
    RenameGroup,
    SetTimer,
    SetReceipts,
    ChangeServer,
    CopyFolders,
    RestoreFolder,
    StayAway,
    FalsifyClock,
    LoseRelayStore,
    NeverReturn,
}

const WEIGHTS: [(Step, usize); 16] = [
    (Step::Text, 9),
    (Step::TextToOne, 4),
    (Step::Admit, 4),
    (Step::Remove, 3),
    (Step::Leave, 1),
    (Step::RenameDevice, 2),
    (Step::RenameGroup, 2),
    (Step::SetTimer, 2),
    (Step::SetReceipts, 2),
    (Step::ChangeServer, 3),
    (Step::CopyFolders, 2),
    (Step::RestoreFolder, 4),
    (Step::StayAway, 3),
    (Step::FalsifyClock, 3),
    (Step::LoseRelayStore, 2),
    (Step::NeverReturn, 2),
];

impl Year {
    pub(super) fn random_step(&mut self) -> Step {
        let members = self.those(Computer::is_in_use).len();
        let is_none_gone = self.those(|one| one.fate == Fate::Gone).is_empty();
        let steps = (WEIGHTS.into_iter()).flat_map(|(step, weight)| repeat_n(step, weight));
        let possible = steps.filter(|step| match step {
            Step::Admit => members < MEMBERS_MAX,
            Step::Remove | Step::Leave => members > MEMBERS_MIN,
            Step::NeverReturn => members > MEMBERS_MIN && is_none_gone,
            _ => true,
        });
        self.pick(possible).unwrap()
    }

    /// Has a random member that is at home take the step.
    pub(super) async fn take(&mut self, step: Step) {
        if let Some(actor) = self.pick(self.present()) {
            self.take_as(actor, step).await;
        }
    }

    fn present(&self) -> Vec<usize> {
        self.those(|one| one.is_in_use() && one.is_running())
    }

    pub(super) async fn take_as(&mut self, actor: usize, step: Step) {
        eprintln!("day {}, device {actor}: {step:?}", self.elapsed_ms / DAY_MS);
        match step {
            Step::Text => self.write(actor).await,
            Step::TextToOne => {
                let others = (0..self.computers.len()).filter(|other| *other != actor);
                let to = self.pick(others).unwrap();
                self.write_to(actor, to).await;
            }
            Step::Admit => self.admit(actor).await,
            Step::Remove => {
                let others = self.those(|one| one.fate != Fate::Dismissed).into_iter();
                let target = self.pick(others.filter(|other| *other != actor)).unwrap();
                self.dismiss(actor, target).await;
            }
            Step::Leave => self.dismiss(actor, actor).await,
            Step::ChangeServer => self.change_server(actor).await,
            Step::CopyFolders => {
                for one in self.present() {
                    self.computers[one].copy_folder().await;
                }
            }
            Step::RestoreFolder => {
                if self.stays_connected(actor, Some(self.computers[actor].memory_in_backup())) {
                    self.computers[actor].restore_folder().await;
                }
            }
            Step::StayAway => {
                self.computers[actor].return_ms = Some(self.in_days([31, 35, 65]));
                self.computers[actor].shut_down().await;
            }
            Step::FalsifyClock => self.falsify_clock(actor).await,
            Step::LoseRelayStore => {
                let relay = self.pick([0, 0, 1]).unwrap();
                self.relays[relay].lose_store().await;
            }
            Step::NeverReturn => {
                if self.stays_connected(actor, None) {
                    self.computers[actor].fate = Fate::Gone;
                    self.computers[actor].shut_down().await;
                }
            }
            setting => self.change_setting(actor, setting).await.unwrap(),
        }
        self.exchange().await;
    }

    /// Whether the devices in use would stay connected if `changed` had `memory`, or were gone.
    /// Two parts of a group of which neither lists a device of the other can't exchange anything.
    fn stays_connected(&self, changed: usize, memory: Option<&Memory>) -> bool {
        let in_use = self.those(Computer::is_in_use).into_iter();
        let mut apart = Vec::from_iter(in_use.filter_map(|one| {
            let computer = &self.computers[one];
            let memory = if one == changed {
                memory?
            } else {
                &computer.memory
            };
            Some((computer.device.member_id(), &memory.present))
        }));
        let mut reached = Vec::from_iter(apart.pop());
        while let Some((id, listed)) = reached.pop() {
            reached.extend(apart.extract_if(.., |(other, theirs)| {
                listed.contains(other) || theirs.contains(&id)
            }));
        }
        if !apart.is_empty() {
            eprintln!("    skipped, because it would split the group");
        }
        apart.is_empty()
    }

    fn in_days(&mut self, choices: [u64; 3]) -> u64 {
        self.elapsed_ms + self.pick(choices).unwrap() * DAY_MS
    }

    pub(super) async fn write(&mut self, actor: usize) {
        self.last_number += 1;
        let (message, version) = (self.last_number, 0);
        let (marker, device) = (Marker { message, version }, &self.computers[actor].device);
        eprintln!("    device {actor} writes {marker}");
        let sent = device.api().send_message(SendMessage {
            group: device.group.clone(),
            text: marker.to_string(),
            id: None,
            reply_to: None,
        });
        sent.await.unwrap();
    }

    /// Writes to one device, which is refused if the actor doesn't list that as a current member.
    pub(super) async fn write_to(&mut self, actor: usize, to: usize) {
        self.last_number += 1;
        let (message, version) = (self.last_number, 0);
        let (marker, device) = (Marker { message, version }, &self.computers[actor].device);
        eprintln!("    device {actor} writes {marker} to device {to}");
        let text = SendMessage {
            group: device.group.clone(),
            text: marker.to_string(),
            id: None,
            reply_to: None,
        };
        let args = SendMessageTo {
            message: text,
            to: vec![self.computers[to].device.member_id()],
        };
        match device.api().send_message_to(args).await {
            Ok(_) => drop(self.addressed.insert(message, [actor, to])),
            Err(error) => assert!(
                ["toGone", "toOutdated"].contains(&&*error.reason),
                "{error:?}"
            ),
        }
    }

    async fn falsify_clock(&mut self, actor: usize) {
        let days = self.pick(CLOCK_ERRORS_DAYS).unwrap();
        eprintln!("    by {days} days");
        let wrong_ms = (self.clock.now_ms()).strict_add_signed(days * DAY_MS.cast_signed());
        self.computers[actor].correction_ms = Some(self.in_days([0, 5, 40]));
        self.computers[actor].set_clock(wrong_ms).await;
        self.write(actor).await;
    }

    async fn change_setting(&mut self, actor: usize, step: Step) -> Result<(), Error> {
        self.last_number += 1;
        let name = format!("Name {}", self.last_number);
        let seconds = self.pick(TIMERS_DAYS).unwrap().map(|days| days * 86_400);
        let receipts = self.pick([ReceiptChoice::Off, ReceiptChoice::Delivery]);
        let (device, receipts) = (&self.computers[actor].device, receipts.unwrap());
        let (api, group) = (device.api(), device.group.clone());
        match step {
            Step::RenameDevice => api.rename_device(SetDeviceName { name }).await,
            Step::RenameGroup => api.rename_group(RenameGroup { group, name }).await,
            Step::SetTimer => api.set_timer(SetTimer { group, seconds }).await,
            _ => api.set_receipts(SetReceipts { receipts }).await,
        }
    }

    /// Adds, prefers or retires the second relay. A device that doesn't list it can't retire it.
    async fn change_server(&mut self, actor: usize) {
        let action = self.pick(["add", "prefer", "retire"]).unwrap();
        let (device, address) = (&self.computers[actor].device, self.relays[1].address());
        let (api, group) = (device.api(), device.group.clone());
        let result = if action == "retire" {
            api.retire_relay(RelayIn {
                group,
                relay: address,
            })
            .await
        } else {
            let relay = AddRelay {
                group,
                address,
                access_token: None,
                prefer: action == "prefer",
            };
            api.add_relay(relay).await
        };
        eprintln!("    {action}: {:?}", result.map(drop));
    }

    /// Removes `target`, or leaves if that is the actor. The actor must know the devices that the
    /// target has admitted, because their admissions would otherwise become void.
    pub(super) async fn dismiss(&mut self, actor: usize, target: usize) {
        self.computers[actor].fetch().await;
        self.computers[actor].observe().await;
        let Computer { device, memory, .. } = &self.computers[actor];
        let id_of = |one: usize| self.computers[one].device.member_id();
        let is_listed = |one: usize| one == actor || memory.present.contains(&id_of(one));
        let is_known = |one: usize| is_listed(one) || memory.former.contains(&id_of(one));
        let guests = self.those(|one| one.admitter == Some(target));
        let knows_guests = guests.into_iter().all(is_known);
        if !is_listed(target) || !knows_guests || !self.stays_connected(target, None) {
            return;
        }
        let mut removal = RemoveMember {
            group: device.group.clone(),
            member: id_of(target),
            keep_servers: false,
            stand_in: false,
        };
        removal.keep_servers = true;
        let leaving = DropInGroup {
            group: device.group.clone(),
            drop_unsent: true,
        };
        let result = match target == actor {
            true => device.api().leave_group(leaving).await,
            false => device.api().remove_member_with(removal).await,
        };
        eprintln!("    device {target}: {result:?}");
        self.computers[target].fate = Fate::Dismissed;
    }

    /// Does nothing while the admitter's clock is wrong, because pairing may then be refused.
    async fn admit(&mut self, actor: usize) {
        if self.computers[actor].correction_ms.is_some() {
            return;
        }
        let (admitter, number) = (&self.computers[actor].device, self.computers.len());
        eprintln!("    device {number}");
        self.computers[actor].fetch().await;
        let mut joiner = Computer::new(self.clock.now_ms(), Some(actor)).await;
        let accepted = admitter.api().accept_request(AcceptRequest {
            group: admitter.group.clone(),
            request: ask_to_join(admitter, &mut joiner.device, number).await,
            history: HistoryChoice::None,
        });
        accepted.await.unwrap();
        confirm_words(&joiner.device).await;
        until_async("the device has joined", async || {
            joiner.device.view().await.status == GroupStatus::Member
        })
        .await;
        self.computers.push(joiner);
        self.exchange().await;
        // An admitter that forgets its guest may never accept it again. The simulation covers that.
        for one in [actor, number] {
            self.computers[one].copy_folder().await;
        }
    }
}
