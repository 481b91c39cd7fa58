//! The steps that handle files, each with what it must leave intact.

use std::fs;
use std::path::PathBuf;

use sealpost_client::view::{MemberIn, RemoveMember, SaveFile, TransferState};

use super::judge::transfer_of;
use super::ledger::Ledger;
use super::{DAY_MS, Household};
use crate::model::Marker;

impl Household {
    /// Writes a file that begins with its marker.
    pub(super) fn write_original(&self, author: usize, marker: Marker, bytes: u64) -> PathBuf {
        let folder = self.computers[author].device.path("Videos");
        let path = folder.join(marker.to_string());
        fs::create_dir_all(folder).unwrap();
        fs::write(&path, marker.to_string()).unwrap();
        let file = fs::File::options().write(true).open(&path).unwrap();
        file.set_len(bytes).unwrap();
        path
    }

    /// Deletes the oldest of the files that the actor has sent or saved.
    pub(super) fn delete_original(&mut self, actor: usize) {
        let mut files = self.ledger.files_mut();
        if let Some(file) = files.find(|file| file.ordinary.contains_key(&actor)) {
            let path = file.ordinary.remove(&actor).unwrap();
            eprintln!("    {}", path.file_name().unwrap().display());
            fs::remove_file(path).unwrap();
            file.reliant.remove(&actor);
        }
    }

    /// Whether the actor can get a file now: a computer that has it runs, and a relay has room.
    fn has_route(&self, actor: usize, number: usize) -> bool {
        let file = self.ledger.sent[number].file.as_ref().unwrap();
        let is_supplier = |one: usize| one != actor && self.computers[one].is_running();
        file.holders().any(is_supplier) && self.has_relay_with_room()
    }

    /// Picks a file that the actor lacks, and to which it has a route. Returns its position too.
    async fn pick_obtainable(&mut self, actor: usize) -> Option<(usize, u64)> {
        let listed = self.computers[actor].messages().await.into_iter();
        let lacking = listed.filter(|(number, message)| {
            transfer_of(message).is_some_and(|it| !it.is_readable && it.saving_to.is_none())
                && self.has_route(actor, *number)
        });
        let choices = Vec::from_iter(lacking.map(|(number, one)| (number, one.position)));
        self.pick(choices)
    }

    pub(super) async fn fetch_any(&mut self, actor: usize) {
        if let Some((number, position)) = self.pick_obtainable(actor).await {
            self.fetch(actor, number, position).await;
        }
    }

    pub(super) async fn fetch(&mut self, actor: usize, number: usize, position: u64) {
        eprintln!("    device {actor} fetches message {number}");
        let device = &self.computers[actor].device;
        device.api().fetch_file(device.at(position)).await.unwrap();
        self.insist(async |this| this.check_readable(actor, number).await)
            .await;
    }

    pub(super) async fn save_any(&mut self, actor: usize, folder: &str) {
        let Some((number, position)) = self.pick_obtainable(actor).await else {
            return;
        };
        eprintln!("    message {number}");
        let device = &self.computers[actor].device;
        let folder = device.path(folder);
        let saving = device.api().save_file(SaveFile {
            group: device.group.clone(),
            position,
            folder: folder.clone().into(),
            name: None,
            replace: false,
        });
        saving.await.unwrap();
        self.insist(async |this| this.check_readable(actor, number).await)
            .await;
        let path = folder.join(Ledger::marker(number).to_string());
        let is_saved = async |_: &Self| path.exists().then_some(()).ok_or("not saved".to_owned());
        self.insist(is_saved).await;
        let file = self.ledger.file(number);
        file.downloaded.insert(actor);
        file.ordinary.insert(actor, path);
    }

    /// A copy may go only if its computer has the same file outside the downloads folder.
    pub(super) async fn free(&mut self, actor: usize) {
        let freed = self.run_command(actor, &["files", "free"]).await;
        assert!(freed.status.success());
        for (number, message) in self.computers[actor].messages().await {
            if transfer_of(&message).is_some_and(|transfer| !transfer.is_kept)
                && let file = self.ledger.file(number)
                && file.keepers.remove(&actor)
            {
                let folder = file.ordinary.get(&actor).and_then(|path| path.parent());
                assert!(
                    folder.is_some_and(|folder| folder.ends_with("Videos")),
                    "device {actor} has freed its only copy of message {number}"
                );
                file.reliant.insert(actor);
            }
        }
    }

    /// The removed computer is never seen again. What it has uploaded must stay within reach, and
    /// the user must have been told about anything else that is only there.
    pub(super) async fn remove(&mut self, actor: usize, target: usize) {
        self.computers[target].device.stop().await;
        self.exchange().await;
        let (device, member) = (
            &self.computers[actor].device,
            &self.computers[target].device,
        );
        let (group, member) = (device.group.clone(), member.member_id());
        let mut lacking = self.computers[actor].messages().await;
        lacking.retain(|number, message| {
            let is_offered =
                transfer_of(message).is_some_and(|it| it.state == TransferState::Offered);
            is_offered && self.ledger.sent[*number].author == target
        });
        let preview = device.api().removal_preview(MemberIn {
            group: group.clone(),
            member: member.clone(),
        });
        assert!(preview.await.unwrap().files_not_here >= lacking.len() as u64);
        let removal = device.api().remove_member_with(RemoveMember {
            group,
            member,
            keep_servers: true,
            stand_in: false,
        });
        removal.await.unwrap();
        self.computers[target].is_removed = true;
        self.exchange().await;
        for (number, message) in lacking {
            let sent = &self.ledger.sent[number];
            let is_on_relay = sent.exit_code == 0
                && sent.audience.contains(&actor)
                && !sent.file.as_ref().unwrap().may_have_given_way
                && self.clock.now_ms() - sent.sent_at_ms < 29 * DAY_MS;
            if is_on_relay {
                self.fetch(actor, number, message.position).await;
            }
        }
        self.ledger.forget(target);
        self.ledger.excuse(target);
    }
}
