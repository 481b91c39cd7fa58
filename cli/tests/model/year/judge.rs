//! What must hold for the members in use, once the faults have stopped and they have written.
//!
//! - They agree on the members and their names, the group's name, the timer and the relays.
//! - A device that one of them saw go is no member, and nothing but manifests is sealed for it.
//! - Each text that one still has was shown by the others, or its author shows it as failed, or asks
//!   whether to send it to a newcomer.
//! - No device has shown a text that was addressed to another.
//! - Once they are idle, they stop pushing for each other.

use std::collections::BTreeMap;

use sealpost_client::view::{DeliveryState, GroupRelayState};
use sealpost_protocol::envelope::MessageTag;
use serde_json::{Value, json};

use super::computer::Computer;
use super::{DAY_MS, HOUR_MS, Year};
use crate::reading::marker_of;

/// On how many days the members write at most. A loaded machine gets less done on each.
const RECOVERY_DAYS_MAX: usize = 10;

/// Whatever is repeated with a backoff is repeated within this time.
const BACKOFF_MS_MAX: u64 = DAY_MS + 6 * HOUR_MS;

/// How many such periods in a row must be silent, and how many may pass until then.
const SILENT_PERIODS: usize = 3;
const IDLE_PERIODS_MAX: usize = 30;

type Verdict = Result<(), String>;

impl Year {
    pub(super) async fn judge(&mut self) {
        let members = self.those(Computer::is_in_use);
        self.recover(&members).await;
        // From here on, every blob is from one of the members.
        for other in self.those(|one| !one.is_in_use() && one.is_running()) {
            self.computers[other].shut_down().await;
        }
        self.pass(HOUR_MS).await;
        self.pushed.clear();
        self.recover(&members).await;
        self.await_silence(&members).await;
        self.check_sealing(&members);
        self.check_bystanders();
    }

    fn check_bystanders(&self) {
        for (number, computer) in self.computers.iter().enumerate() {
            for marker in &computer.shown {
                let participants = self.addressed.get(&marker.message);
                assert!(
                    participants.is_none_or(|both| both.contains(&number)),
                    "device {number} has shown {marker}, which was addressed to another"
                );
            }
        }
    }

    async fn recover(&mut self, members: &[usize]) {
        for day in 1.. {
            for &member in members {
                self.write(member).await;
            }
            self.exchange().await;
            self.pass(HOUR_MS).await;
            self.pass(BACKOFF_MS_MAX).await;
            let agreement = self.check_agreement(members).await;
            match agreement.and(self.check_texts(members).await) {
                Ok(()) => return,
                Err(violation) => assert!(day < RECOVERY_DAYS_MAX, "{violation}"),
            }
        }
    }

    async fn check_agreement(&self, members: &[usize]) -> Verdict {
        let first = members[0];
        let expected = shared_state(&self.computers[first]).await;
        for &member in members {
            let computer = &self.computers[member];
            let state = shared_state(computer).await;
            if state != expected {
                return Err(format!(
                    "the devices {first} and {member} disagree:\n{expected}\n{state}"
                ));
            }
            if !computer.memory.present.is_disjoint(&computer.memory.former) {
                return Err(format!("device {member} lists a removed device again"));
            }
        }
        Ok(())
    }

    async fn check_texts(&self, members: &[usize]) -> Verdict {
        for &from in members {
            let author = &self.computers[from].device;
            for message in author.messages().await {
                let marker = marker_of(&message);
                for copy in message.delivery.iter().flat_map(|all| &all.recipients) {
                    let to = self.those(|one| one.device.member_id() == copy.member)[0];
                    let is_told = match copy.state {
                        DeliveryState::Failed => true,
                        DeliveryState::Waiting => author.is_asked_about(&copy.member).await,
                        _ => false,
                    };
                    let is_owed =
                        copy.delivered_at_ms.is_some() || (members.contains(&to) && !is_told);
                    if is_owed && !self.computers[to].shown.contains(&marker) {
                        return Err(format!(
                            "device {to} lacks {marker}, but device {from} shows {}",
                            json!(copy)
                        ));
                    }
                }
            }
        }
        Ok(())
    }

    async fn await_silence(&mut self, members: &[usize]) {
        let mut silent = 0;
        for _ in 0..IDLE_PERIODS_MAX {
            let before = self.pushed.len();
            self.pass(BACKOFF_MS_MAX).await;
            let is_for_member = |(to, _): &(_, _)| members.contains(to);
            match self.pushed[before..].iter().any(is_for_member) {
                true => silent = 0,
                false => silent += 1,
            }
            if silent == SILENT_PERIODS {
                return;
            }
        }
        panic!("the idle group never falls silent");
    }

    fn check_sealing(&self, members: &[usize]) {
        let listed = &self.computers[members[0]].memory.present;
        let is_out = |one: &Computer| !one.is_in_use() && !listed.contains(&one.device.member_id());
        for removed in self.those(is_out) {
            assert!(
                !self.pushed.contains(&(removed, MessageTag::Sync)),
                "a message was sealed for the removed device {removed}"
            );
        }
    }
}

async fn shared_state(computer: &Computer) -> Value {
    let view = computer.device.view().await;
    let members = view.members.into_iter().chain([view.me]);
    let names: BTreeMap<_, _> = members.map(|member| (member.id, member.name)).collect();
    let has_ended = |state| matches!(state, GroupRelayState::Retired | GroupRelayState::Dropped);
    let relays: BTreeMap<_, _> = (computer.device.relays().await.into_iter())
        .filter(|relay| !has_ended(relay.state))
        .map(|relay| (relay.key, relay.state))
        .collect();
    json!({ "members": names, "name": view.name, "timer": view.timer_seconds, "relays": relays })
}
