//! The four rules that make a message safe once it is sent.
//!
//! 1. While its message exists, the last copy of a file stays, unless its user was told.
//! 2. A file takes any route that works.
//! 3. Exit codes and marks say what happened.
//! 4. No gap is silent.
//!
//! The steps check what they can. The rest is checked once the faults have stopped.

use std::collections::BTreeMap;

use sealpost_client::timeline::Content;
use sealpost_client::view::{DeliveryState, MessageView, TransferState, TransferView};
use serde_json::json;

use super::ledger::Ledger;
use super::steps::{Send, Step};
use super::{DAY_MS, HOUR_MS, Household};
use crate::reading::contents_of;

type Verdict = Result<(), String>;

/// The issues that tell a user that messages for this computer may be missing.
const GAP_ISSUES: [&str; 2] = ["storeRestored", "awayTooLong"];

pub(super) fn transfer_of(message: &MessageView) -> Option<&TransferView> {
    match &message.content {
        Content::Files(files) => Some(&files.transfer),
        Content::Text { .. } | Content::Unknown => None,
    }
}

impl Household {
    pub(super) async fn judge(&mut self) {
        eprintln!("the faults stop");
        self.correct_clocks().await;
        for relay in [0, 1] {
            self.set_relay_full(relay, false).await;
            self.set_relay_up(relay, true).await;
        }
        for member in self.members() {
            self.computers[member].set_low_on_space(false);
            self.computers[member].start().await;
        }
        // A gap shows when its two ends next talk.
        for member in self.members() {
            self.take(member, Step::Send(Send::TEXT)).await;
        }
        self.pass(2 * HOUR_MS).await;
        self.pass(8 * DAY_MS).await;
        self.insist(Self::check_custody).await;
        self.check_copies().await;
        self.insist(async |this| {
            this.find_gap(0).await?;
            this.check_marks().await
        })
        .await;
        self.check_refusals().await;
        self.check_phones().await;
        self.check_survival().await;
    }

    /// Rule 1: a copy that a profile has had is still there. Notes the new ones.
    pub(super) async fn check_copies(&mut self) {
        for member in self.running() {
            let listed = self.computers[member].messages().await;
            for number in Vec::from_iter(self.ledger.files().map(|(number, _)| number)) {
                let (file, transfer) = (self.ledger.file(number), listed.get(&number));
                if transfer.and_then(transfer_of).is_some_and(|it| it.is_kept) {
                    file.keepers.insert(member);
                    file.downloaded.insert(member);
                } else {
                    let has_lost = file.keepers.contains(&member);
                    assert!(
                        !has_lost,
                        "device {member} has lost its copy of message {number}"
                    );
                }
            }
        }
    }

    /// Rule 1: once `send` has succeeded, the original may go, unless an issue says otherwise.
    pub(super) async fn check_sent_file(&mut self, number: usize) {
        let author = self.ledger.sent[number].author;
        self.insist(async |this| {
            let computer = &this.computers[author];
            let message = computer.messages().await.remove(&number).unwrap();
            let is_told = computer.device.issues().await.into_iter().any(|issue| {
                issue.code == "noRoomForFiles.sent" && issue.position == Some(message.position)
            });
            let is_safe = transfer_of(&message).unwrap().is_kept;
            let verdict = is_safe || (is_told && computer.is_low_on_space);
            verdict
                .then_some(())
                .ok_or(format!("only its original has message {number}"))
        })
        .await;
    }

    /// Rule 2: an upload doesn't wait while any relay has room.
    pub(super) async fn check_upload(&mut self, number: usize) {
        if !self.has_relay_with_room() {
            return;
        }
        let author = self.ledger.sent[number].author;
        self.insist(async |this| {
            let message = this.computers[author].messages().await.remove(&number);
            let transfer = transfer_of(message.as_ref().unwrap()).unwrap();
            (transfer.state == TransferState::Done)
                .then_some(())
                .ok_or(format!("{number} isn't uploaded: {}", json!(transfer)))
        })
        .await;
    }

    /// Rule 1: after a week, no file depends on another computer that could be removed.
    async fn check_custody(&self) -> Verdict {
        for member in self.members() {
            for (number, message) in self.computers[member].messages().await {
                if let Some(file) = &self.ledger.sent[number].file
                    && file.holders().next().is_some()
                    && !file.downloaded.contains(&member)
                    && let transfer = transfer_of(&message).unwrap()
                    && !transfer.is_kept
                {
                    let state = json!(transfer);
                    return Err(format!("device {member} has no copy of {number}: {state}"));
                }
            }
        }
        Ok(())
    }

    /// Rules 1 and 2: when the relays and the ordinary files have gone, everybody gets every file.
    async fn check_survival(&mut self) {
        eprintln!("the users delete their files, and the uploads expire");
        for member in self.members() {
            while (self.ledger.files()).any(|(_, file)| file.ordinary.contains_key(&member)) {
                self.delete_original(member);
            }
        }
        self.advance(32 * DAY_MS);
        self.exchange().await;
        self.check_copies().await;
        for member in self.members() {
            for (number, message) in self.computers[member].messages().await {
                let file = self.ledger.sent[number].file.as_ref();
                if file.is_some_and(|file| !file.keepers.is_empty()) {
                    self.fetch(member, number, message.position).await;
                }
            }
        }
    }

    pub(super) async fn check_readable(&self, member: usize, number: usize) -> Verdict {
        let computer = &self.computers[member];
        let message = computer.messages().await.remove(&number).unwrap();
        let transfer = transfer_of(&message).unwrap();
        let contents = contents_of(&computer.device, &message).await;
        let Some(contents) = contents.filter(|_| transfer.is_readable) else {
            return Err(format!(
                "device {member} can't get {number}: {}",
                json!(transfer)
            ));
        };
        assert_eq!(
            contents.trim_end_matches('\0'),
            Ledger::marker(number).to_string()
        );
        Ok(())
    }

    /// Rule 3: `--delivered` has succeeded, so the addressee has the message and its file now.
    pub(super) async fn check_confirmed(&mut self, number: usize, phone: Option<usize>) {
        let audience = self.ledger.sent[number].audience.clone();
        assert!(
            phone.is_some() || !audience.is_empty(),
            "{number} was delivered to nobody"
        );
        for to in audience {
            let computer = &self.computers[to];
            assert!(
                computer.is_running(),
                "{number} was delivered to a device that is off"
            );
            let message = computer.messages().await.remove(&number);
            let has_all = message.is_some_and(|it| transfer_of(&it).is_none_or(|it| it.is_kept));
            assert!(
                has_all,
                "device {to} lacks {number}, which was reported as delivered"
            );
        }
        if let Some(phone) = phone {
            self.phones[phone].collect().await;
            assert!(self.phones[phone].seen.contains(&Ledger::marker(number)));
        }
    }

    /// Rule 3: what a command has refused reaches nobody, so that a retry shows nothing twice.
    async fn check_refusals(&self) {
        for member in self.members() {
            for number in self.computers[member].messages().await.into_keys() {
                let sent = &self.ledger.sent[number];
                assert!(
                    !sent.is_refused || sent.author == member,
                    "device {member} shows {number}, whose command exited with {}",
                    sent.exit_code
                );
            }
        }
    }

    /// Rule 3: a mark for a delivery or a download is true.
    async fn check_marks(&self) -> Verdict {
        let lists = self.lists().await;
        for (author, number, message) in flatten(&lists).filter(|(.., message)| message.own) {
            let sent = &self.ledger.sent[number];
            for &to in &sent.audience {
                let id = self.computers[to].device.member_id();
                let mut copies = message.delivery.iter().flat_map(|all| &all.recipients);
                let is_delivered = copies.any(|it| it.member == id && it.delivered_at_ms.is_some());
                let is_downloaded = message.downloads.iter().any(|it| it.member == id);
                let has_bytes = sent
                    .file
                    .as_ref()
                    .is_some_and(|it| it.downloaded.contains(&to));
                if (is_delivered && !lists[&to].contains_key(&number))
                    || (is_downloaded && !has_bytes)
                {
                    return Err(format!(
                        "device {author} shows that device {to} has {number}"
                    ));
                }
            }
        }
        Ok(())
    }

    /// Rule 4: a member that lacks a message is told, or its author is. The messages before `from`
    /// aren't looked at.
    pub(super) async fn find_gap(&self, from: usize) -> Verdict {
        let (lists, all) = (self.lists().await, self.ledger.sent.iter().enumerate());
        for (number, sent) in all.skip(from).filter(|(_, sent)| !sent.is_refused) {
            for &to in sent
                .audience
                .iter()
                .filter(|to| !lists[to].contains_key(&number))
            {
                let id = self.computers[to].device.member_id();
                let delivery = lists[&sent.author]
                    .get(&number)
                    .and_then(|it| it.delivery.as_ref());
                let mut copies = delivery.iter().flat_map(|all| &all.recipients);
                let is_marked =
                    copies.any(|it| it.member == id && it.state == DeliveryState::Failed);
                let is_asked = self.computers[sent.author].device.is_asked_about(&id).await;
                let issues = self.computers[to].device.issues().await;
                let is_told = issues
                    .iter()
                    .any(|issue| GAP_ISSUES.contains(&&*issue.code));
                if !(is_marked || is_asked || is_told) {
                    let (author, shown) = (sent.author, json!(delivery));
                    return Err(format!(
                        "device {to} lacks {number}; {author} shows {shown}"
                    ));
                }
            }
        }
        Ok(())
    }

    /// Rule 4: without another computer, only its phones can show that a profile was put back.
    pub(super) async fn check_told_of_restore(&self, member: usize) -> Verdict {
        let issues = self.computers[member].device.issues().await;
        let is_told = issues.iter().any(|issue| issue.code == "storeRestored");
        is_told
            .then_some(())
            .ok_or(format!("device {member} lacks a text, and doesn't know"))
    }

    /// Rule 4: a phone gets all that its computer has for the whole group.
    async fn check_phones(&mut self) {
        if self.computers[0].is_removed {
            return;
        }
        let mut listed = self.computers[0].messages().await;
        listed.retain(|_, message| json!(message)["addressed"].is_null());
        for phone in &self.phones {
            phone.ask_for_history(&self.computers[0].device.group).await;
        }
        self.insist(async |this| {
            for (phone, number) in this
                .phones
                .iter()
                .flat_map(|it| listed.keys().map(move |key| (it, key)))
            {
                if !phone.seen.contains(&Ledger::marker(*number)) {
                    let state = this.computers[0].device.api().state().await.unwrap();
                    let (name, here, there) = (&phone.name, phone.describe(), json!(state.phones));
                    return Err(format!("{name} lacks message {number}: {here}; {there}"));
                }
            }
            Ok(())
        })
        .await;
    }

    async fn lists(&self) -> Lists {
        let mut lists = Lists::new();
        for member in self.running() {
            lists.insert(member, self.computers[member].messages().await);
        }
        lists
    }
}

/// Each running member's messages, by their numbers.
type Lists = BTreeMap<usize, BTreeMap<usize, MessageView>>;

fn flatten(lists: &Lists) -> impl Iterator<Item = (usize, usize, &MessageView)> {
    lists.iter().flat_map(|(member, list)| {
        let messages = list.iter();
        messages.map(|(number, message)| (*member, *number, message))
    })
}
