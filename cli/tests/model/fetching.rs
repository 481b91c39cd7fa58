//! Fetching a file again from other members, after the device has dropped its own copy.

use sealpost_client::timeline::Content;
use sealpost_client::view::{MessageView, TransferState};
use sealpost_protocol::transfer::TransferId;
use sealpost_testkit::wait::{until, until_some};

use crate::reading::marker_of;
use crate::world::World;

/// A request for a file, as it passed the relay.
pub(crate) struct SeenRequest {
    pub(crate) from: usize,
    pub(crate) to: usize,
    pub(crate) message: usize,
    pub(crate) upload: TransferId,
}

impl World {
    /// Drops the device's copy of a random file and asks for it. Later steps meet the open request.
    pub(crate) async fn ask_again(&mut self, actor: usize) -> Option<MessageView> {
        self.devices[actor].fetch().await;
        let mut files = self.list(actor).await;
        files.retain(|message| matches!(message.content, Content::Files(_)));
        files.sort_by_key(marker_of);
        let (target, device) = (self.pick(files)?, &self.devices[actor]);
        eprintln!("    message {}", marker_of(&target).message);
        let (api, at) = (device.api(), || device.at(target.position));
        if let Err(error) = api.remove_file_copy(at()).await {
            assert_eq!(error.reason, "copyNeeded");
        }
        // A transfer whose recipients were all removed has been withdrawn.
        api.fetch_file(at()).await.ok()?;
        until_some("the download waits or ends", async || {
            let state = api.file_status(at()).await.unwrap().state;
            (state != TransferState::Downloading).then_some(())
        })
        .await;
        Some(target)
    }

    /// With all members running, a file that another member has must arrive.
    pub(crate) async fn fetch_again(&mut self, actor: usize) {
        let were_off = self.start_all().await;
        self.converge().await;
        let mut held_by_others = Vec::new();
        for member in self
            .model
            .members
            .clone()
            .into_iter()
            .filter(|&one| one != actor)
        {
            let listed = self.list(member).await;
            held_by_others.extend(listed.iter().filter(|one| is_whole(one)).map(marker_of));
        }
        let target = self.ask_again(actor).await;
        if let Some(target) = target.filter(|one| held_by_others.contains(&marker_of(one))) {
            let device = &self.devices[actor];
            until_some("the file arrives again", async || {
                let status = device.api().file_status(device.at(target.position)).await;
                status.unwrap().is_readable.then_some(())
            })
            .await;
            self.read_everything(actor).await;
        }
        for member in were_off {
            self.devices[member].stop().await;
        }
    }

    /// Once all members have caught up, none has left an upload for a removed device on the relay,
    /// or one of a deleted message.
    pub(crate) async fn check_uploads_on_request(&self) {
        let members = &self.model.members;
        let deleted = Vec::from_iter(members.iter().flat_map(|&one| self.model.deleted_by(one)));
        for request in self.requests.iter().filter(|one| members.contains(&one.to)) {
            if !members.contains(&request.from) || deleted.contains(&request.message) {
                let what = format!("message {} is no longer served", request.message);
                until(&what, || !self.relay.has_chunks_of(&request.upload)).await;
            }
        }
    }
}

fn is_whole(message: &MessageView) -> bool {
    matches!(&message.content, Content::Files(files)
        if files.transfer.is_readable && files.transfer.state == TransferState::Done)
}
