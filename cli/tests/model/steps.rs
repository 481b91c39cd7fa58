//! What users do. Each step changes the real devices and the model alike.

use std::iter::repeat_n;

use sealpost_client::Mode;
use sealpost_client::timeline::Content;
use sealpost_client::view::{
    AcceptRequest, EditMessage, FileSource, GroupStatus, HistoryChoice, JoinGroup, MessageView,
    React, Receive, RemoveMember, SendMessage, SendMessageTo, SendTransfer, SendTransferTo,
    SetTimer, TransferState,
};
use sealpost_testkit::wait::{until_async, until_some};

use crate::device::Device;
use crate::keeping_once::OrdinaryFile;
use crate::model::{Addressees, Marker};
use crate::reading::marker_of;
use crate::world::World;

const MEMBERS_MIN: usize = 2;
const MEMBERS_MAX: usize = 4;
const PHONES_MAX: usize = 3;

/// No multiple of [`SLEEP_MS`] is near a timer, so the real time that passes decides nothing.
const TIMERS_S: [Option<u32>; 3] = [None, Some(30 * 60), Some(90 * 60)];
const SLEEP_MS: u64 = 60 * 60 * 1_000;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Step {
    Text,
    /// Sends a text to one or two computers or phones.
    TextToSome,
    Reply,
    React,
    File,
    FileToSome,
    PairPhone,
    Edit,
    DeleteText,
    DeleteFile,
    DeleteLocally,
    /// Asks for a file again, without waiting for it.
    AskAgain,
    /// Fetches a file again while all members run.
    FetchAgain,
    SaveFile {
        is_in_trash: bool,
    },
    /// Agrees to keep files once, and lets a month pass.
    DropCopies,
    /// Moves a saved or sent file away.
    MoveFile,
    SetTimer,
    Admit {
        has_history: bool,
    },
    /// A member edits offline, and another one passes the old text on. Chance seldom gets there.
    EditBeforeHistory,
    Remove,
    Read,
    Backup,
    /// Starts or stops the member's daemon. Without one, each of its steps is a single command.
    SwitchDaemon,
    SwitchRelay,
    Sleep,
    Converge,
}

/// How often each step is chosen while the relay is up, and while it is down.
const WEIGHTS: [(Step, usize, usize); 28] = [
    (Step::Text, 8, 5),
    (Step::TextToSome, 5, 2),
    (Step::Reply, 4, 1),
    (Step::React, 2, 1),
    (Step::File, 5, 1),
    (Step::FileToSome, 3, 1),
    (Step::PairPhone, 2, 0),
    (Step::Edit, 5, 4),
    (Step::DeleteText, 2, 2),
    (Step::DeleteFile, 1, 4),
    (Step::DeleteLocally, 1, 0),
    (Step::AskAgain, 4, 0),
    (Step::FetchAgain, 2, 0),
    (Step::SaveFile { is_in_trash: false }, 4, 1),
    (Step::SaveFile { is_in_trash: true }, 1, 0),
    (Step::DropCopies, 3, 0),
    (Step::MoveFile, 3, 1),
    (Step::SetTimer, 3, 0),
    (Step::Admit { has_history: false }, 3, 0),
    (Step::Admit { has_history: true }, 3, 0),
    (Step::EditBeforeHistory, 2, 0),
    (Step::Remove, 4, 0),
    (Step::Read, 7, 2),
    (Step::Backup, 1, 0),
    (Step::SwitchDaemon, 3, 1),
    (Step::SwitchRelay, 6, 6),
    (Step::Sleep, 4, 1),
    (Step::Converge, 2, 0),
];

impl World {
    pub(crate) fn random_step(&mut self) -> Step {
        let (is_up, members) = (self.relay.is_up(), self.model.members.len());
        let (weighted, phones) = (WEIGHTS.into_iter(), self.phones.len());
        let steps =
            weighted.flat_map(|(step, up, down)| repeat_n(step, if is_up { up } else { down }));
        let possible = steps.filter(|step| match step {
            Step::Admit { .. } | Step::EditBeforeHistory => members < MEMBERS_MAX,
            Step::Remove => members > MEMBERS_MIN,
            Step::PairPhone => phones < PHONES_MAX,
            _ => true,
        });
        self.pick(possible).unwrap()
    }

    /// Has a random member take the step, and checks the outcome.
    pub(crate) async fn take(&mut self, step: Step) {
        let actor = self.pick(self.model.members.clone()).unwrap();
        if step != Step::EditBeforeHistory {
            return self.take_as(actor, step).await;
        }
        if self.devices[actor].mode().is_some() {
            self.take_as(actor, Step::SwitchDaemon).await;
        }
        for step in [Step::Text, Step::SwitchRelay, Step::Edit, Step::SwitchRelay] {
            self.take_as(actor, step).await;
        }
        let admitter = self.other_member(actor);
        self.take_as(admitter, Step::Admit { has_history: true })
            .await;
    }

    fn other_member(&mut self, than: usize) -> usize {
        let members = self.model.members.clone().into_iter();
        self.pick(members.filter(|&member| member != than)).unwrap()
    }

    pub(crate) async fn take_as(&mut self, actor: usize, step: Step) {
        let (device, is_up) = (&mut self.devices[actor], self.relay.is_up());
        let has_daemon = device.mode().is_some();
        eprintln!("device {actor}: {step:?} (daemon: {has_daemon}, relay: {is_up})");
        match step {
            Step::SwitchDaemon if has_daemon => device.stop().await,
            Step::SwitchDaemon => device.start(Mode::Resident).await,
            Step::SwitchRelay => self.relay.set_up(!is_up).await,
            Step::Sleep => self.clock.advance(SLEEP_MS),
            Step::Converge => self.converge().await,
            Step::FetchAgain => self.fetch_again(actor).await,
            Step::DropCopies => self.drop_copies(actor).await,
            Step::PairPhone => self.pair_phone(actor).await,
            command => {
                device.start(Mode::Command).await;
                self.run_command(actor, command).await;
            }
        }
        self.finish_step().await;
    }

    async fn run_command(&mut self, actor: usize, step: Step) {
        match step {
            Step::Text => self.send_text(actor, None).await,
            Step::File => self.send_file(actor, None).await,
            Step::TextToSome | Step::FileToSome => match self.pick_addressees(actor).await {
                None => eprintln!("    no device can be addressed yet"),
                to if step == Step::TextToSome => self.send_text(actor, to).await,
                to => self.send_file(actor, to).await,
            },
            Step::AskAgain => drop(self.ask_again(actor).await),
            Step::SaveFile { is_in_trash } => self.save_file(actor, is_in_trash).await,
            Step::MoveFile => self.move_file(actor).await,
            Step::SetTimer => self.set_timer(actor).await,
            Step::Admit { has_history } => self.admit(actor, has_history).await,
            Step::Remove => self.remove(actor).await,
            Step::Read => self.read_everything(actor).await,
            Step::Backup => self.read_backup(actor).await,
            _ => self.act_on_message(actor, step).await,
        }
    }

    /// A message is for the true members under the true timer, also if its author is offline and
    /// knows neither. A shorter timer that the author knows stays.
    async fn new_marker(&mut self, author: usize, to: Option<Addressees>) -> Marker {
        let (audience, mut timer_s) = (self.model.members.clone(), self.model.timer_s);
        let (mut unknown, mut is_timer_late) = (audience.clone(), false);
        unknown.retain(|to| *to != author && !self.relay.is_up());
        if !self.relay.is_up() {
            let view = self.devices[author].view().await;
            let knows = |id: String| view.members.iter().any(|member| member.id == id);
            unknown.retain(|&to| !knows(self.devices[to].member_id()));
            timer_s = timer_s.into_iter().chain(view.timer_seconds).min();
            is_timer_late = timer_s != view.timer_seconds;
        }
        let marker = self
            .model
            .write(author, &audience, timer_s, self.clock.now_ms());
        self.model
            .note_unnoticed(marker.message, &unknown, is_timer_late);
        eprintln!("    {marker} for {audience:?} with the timer {timer_s:?}");
        if let Some(to) = to {
            eprintln!("    but only for {to:?}");
            self.model.address(marker.message, to);
        }
        marker
    }

    /// `to` has the addressees, and their ids.
    async fn send_text(&mut self, actor: usize, to: Option<(Addressees, Vec<String>)>) {
        let (to, ids) = to.unzip();
        let (marker, device) = (self.new_marker(actor, to).await, &self.devices[actor]);
        let message = text_message(device, marker, None);
        let sent = match ids {
            Some(ids) => {
                let addressed = SendMessageTo { message, to: ids };
                device.api().send_message_to(addressed).await
            }
            None => device.api().send_message(message).await,
        };
        sent.unwrap();
        self.model
            .require_timer(actor, marker.message, self.clock.now_ms());
    }

    /// A reply to an addressed message is for the devices that have it, and fails if they are gone.
    async fn reply(&mut self, actor: usize, original: usize, position: u64) {
        let participants = self.model.participants(original);
        let is_gone = |one: &usize| *one == actor || !self.model.members.contains(one);
        // The actor may not have heard from a newcomer, or of another computer's new phone.
        let may_fail = participants.as_ref().is_some_and(|of| {
            of.computers.iter().all(is_gone) || of.computers.len() > 2 || !of.phones.is_empty()
        });
        let marker = self.new_marker(actor, participants).await;
        let device = &self.devices[actor];
        let message = text_message(device, marker, Some(position));
        match device.api().send_message(message).await {
            Ok(_) => (self.model).require_timer(actor, marker.message, self.clock.now_ms()),
            Err(error) if may_fail && ["toGone", "toOutdated"].contains(&&*error.reason) => {
                self.model.delete(actor, marker.message);
            }
            Err(error) => panic!("the reply failed: {error:?}"),
        }
    }

    async fn send_file(&mut self, actor: usize, to: Option<(Addressees, Vec<String>)>) {
        let (to, ids) = to.unzip();
        let (marker, device) = (self.new_marker(actor, to).await, &self.devices[actor]);
        let path = device.path(&format!("{marker}.txt"));
        std::fs::write(&path, marker.to_string()).unwrap();
        let source = OrdinaryFile::new(actor, marker, path.clone());
        self.ordinary_files.push(source);
        let files = SendTransfer {
            group: device.group.clone(),
            items: vec![FileSource::Path { path: path.into() }],
            ..SendTransfer::default()
        };
        let sent = match ids {
            Some(ids) => {
                let addressed = SendTransferTo {
                    transfer: files,
                    to: ids,
                };
                device.api().send_transfer_to(addressed).await
            }
            None => device.api().send_transfer(files).await,
        };
        let position = sent.unwrap().position;
        until_async("the file is uploaded", async || {
            let status = device.api().file_status(device.at(position)).await.unwrap();
            !self.relay.is_up() || status.state == TransferState::Done
        })
        .await;
    }

    /// Does nothing if the device has no message that suits the step.
    async fn act_on_message(&mut self, actor: usize, step: Step) {
        self.catch_up(actor).await;
        let suits = |message: &MessageView| match step {
            Step::Reply | Step::React => true,
            Step::DeleteLocally => !message.own,
            Step::DeleteFile => message.own && matches!(message.content, Content::Files(_)),
            _ => message.own && matches!(message.content, Content::Text { .. }),
        };
        let mut messages = self.list(actor).await;
        messages.sort_by_key(marker_of);
        let Some(target) = self.pick(messages.into_iter().filter(suits)) else {
            return;
        };
        let (device, position) = (&self.devices[actor], target.position);
        let number = marker_of(&target).message;
        eprintln!("    message {number}");
        match step {
            Step::Reply => self.reply(actor, number, position).await,
            Step::React => {
                let reacted = device.api().react(React {
                    group: device.group.clone(),
                    position,
                    emoji: Some("👍".to_owned()),
                });
                reacted.await.unwrap();
            }
            Step::Edit => {
                let (group, text) = (device.group.clone(), self.model.edit(number).to_string());
                let edited = device.api().edit_message(EditMessage {
                    group,
                    position,
                    text,
                });
                edited.await.unwrap();
            }
            _ => {
                let deleted = match target.own {
                    true => device.api().delete_for_everyone(device.at(position)).await,
                    false => device.api().delete_message(device.at(position)).await,
                };
                deleted.unwrap();
                self.model.delete(actor, number);
            }
        }
    }

    async fn set_timer(&mut self, actor: usize) {
        let (seconds, device) = (self.pick(TIMERS_S).unwrap(), &self.devices[actor]);
        let group = device.group.clone();
        device
            .api()
            .set_timer(SetTimer { group, seconds })
            .await
            .unwrap();
        self.model.set_timer(seconds);
    }

    async fn remove(&mut self, actor: usize) {
        self.catch_up(actor).await;
        let removed = self.other_member(actor);
        eprintln!("    device {removed}");
        let (device, member) = (&self.devices[actor], self.devices[removed].member_id());
        let group = device.group.clone();
        device
            .api()
            .remove_member_with(RemoveMember {
                group,
                member,
                keep_servers: false,
                stand_in: false,
            })
            .await
            .unwrap();
        self.model.members.remove(&removed);
    }

    async fn admit(&mut self, actor: usize, has_history: bool) {
        let (mut joiner, number) = (Device::new(&self.clock).await, self.devices.len());
        eprintln!("    device {number}");
        let request = ask_to_join(&self.devices[actor], &mut joiner, number).await;
        let mut passed_on: Vec<_> = self.list(actor).await.iter().map(marker_of).collect();
        passed_on.retain(|one| has_history && self.model.participants(one.message).is_none());
        let admitter = &self.devices[actor];
        let accepted = admitter.api().accept_request(AcceptRequest {
            group: admitter.group.clone(),
            request,
            history: if has_history {
                HistoryChoice::All
            } else {
                HistoryChoice::None
            },
        });
        assert_eq!(
            accepted.await.unwrap().history_messages as usize,
            passed_on.len()
        );
        admitter.flush().await;
        joiner.fetch().await;
        confirm_words(&joiner).await;
        // The offer follows the joiner's announcement, so at first no transfer is pending either.
        until_async("the device has joined with its history", async || {
            joiner.view().await.status == GroupStatus::Member
                && (passed_on.is_empty() || joiner.has_received_history().await)
        })
        .await;
        self.devices.push(joiner);
        self.model.members.insert(number);
        for marker in passed_on {
            self.model.pass_on(marker.message, actor, number);
        }
    }

    /// Exchanges what waits, so that it is judged by the model as it is before the step.
    pub(crate) async fn catch_up(&mut self, actor: usize) {
        if self.relay.is_up() {
            self.devices[actor].fetch().await;
            self.devices[actor].flush().await;
            self.check_sealed();
        }
    }
}

fn text_message(device: &Device, marker: Marker, reply_to: Option<u64>) -> SendMessage {
    SendMessage {
        group: device.group.clone(),
        text: marker.to_string(),
        id: None,
        reply_to,
    }
}

/// Returns the id of the request, once the admitter shows it.
pub(crate) async fn ask_to_join(admitter: &Device, joiner: &mut Device, number: usize) -> String {
    admitter
        .api()
        .receive(Receive { group: None })
        .await
        .unwrap();
    admitter.api().start_pairing(admitter.args()).await.unwrap();
    let asked = joiner.api().join_group(JoinGroup {
        device_name: format!("Device {number}"),
        invitation: admitter.view().await.pairing.unwrap().link,
        relay_address: None,
    });
    let group = asked.await.unwrap().group;
    joiner.enter(group).await;
    joiner.start(Mode::Command).await;
    joiner.api().receive(Receive { group: None }).await.unwrap();
    until_some("the request arrives", async || {
        Some(admitter.view().await.pairing?.requests.pop()?.id)
    })
    .await
}

pub(crate) async fn confirm_words(joiner: &Device) {
    until_async("the joiner shows its words", async || {
        let join = joiner.view().await.join;
        join.is_some_and(|join| !join.words.is_empty())
    })
    .await;
    joiner.api().words_same(joiner.args()).await.unwrap();
}
