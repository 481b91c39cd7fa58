//! Completes the views of groups and messages with what the client's other parts know.

use super::Client;
use crate::error::Error;
use crate::view::timeline::{Content, own_offers};
use crate::view::{FindMessage, GroupView, MessagePage, MessageView, MessagesAfter, ReadMessages};

impl Client {
    pub(crate) async fn group_view(&self, group: &str) -> Result<GroupView, Error> {
        let mut view = self.groups.view(group).await?;
        self.complete_group(&mut view);
        Ok(view)
    }

    /// Adds the group's relays, devices and preferences, from what is loaded already.
    pub(crate) fn complete_group(&self, view: &mut GroupView) {
        let Ok(group) = self.groups.get(&view.id) else {
            return;
        };
        view.clipboard_senders = self.clipboard_senders(view);
        view.clipboard_asks_again = group.clipboard.is_asking();
        view.auto_save = group.auto_save.view();
        view.auto_save_declined = group.auto_save.is_declined();
        view.keeps_location = group.preferences.keeps_location();
        view.send_to = group.preferences.send_to();
        view.addressees = self.known_addressees(&view.id);
        view.inbox_overdue = self.groups.is_inbox_overdue(&view.id);
        view.relays = self.group_relays(&view.id).ok();
        view.stand_in_offer = self.group_stand_in_offer(&view.id);
        view.protection = group.devices.protection();
        view.protection.extend(self.phones.protection(&view.id));
        let states = self.last_device_states(&view.id);
        view.device_states = Some(states).filter(|all| !all.devices.is_empty());
    }

    /// Returns the latest messages, or those before a position, oldest first.
    pub(crate) async fn messages(&self, args: ReadMessages) -> Result<MessagePage, Error> {
        let id = args.group.clone();
        let mut page = self.groups.get(&id)?.conversation.page(args).await?;
        let views = &mut page.messages;
        self.complete_messages(&id, views).await?;
        let has_files = |view: &MessageView| matches!(view.content, Content::Files(_));
        if let Some(last) = views.iter().rposition(has_files) {
            let (groups, position) = (&self.groups, views[last].position);
            let continuing = groups.album_continuations(&id, position, last + 1).await?;
            for view in views {
                view.continues_album = continuing.contains(&view.position);
            }
        }
        Ok(page)
    }

    pub(crate) async fn file_messages(&self, args: ReadMessages) -> Result<MessagePage, Error> {
        let (group, id) = (self.groups.get(&args.group)?, args.group.clone());
        let mut page = group.conversation.file_messages(args).await?;
        self.complete_messages(&id, &mut page.messages).await?;
        Ok(page)
    }

    pub(crate) async fn messages_after(
        &self,
        args: MessagesAfter,
    ) -> Result<Vec<MessageView>, Error> {
        let id = args.group.clone();
        let mut views = self.groups.get(&id)?.conversation.after(args).await?;
        self.complete_messages(&id, &mut views).await?;
        Ok(views)
    }

    pub(crate) async fn messages_at(
        &self,
        id: &str,
        positions: Vec<u64>,
    ) -> Result<Vec<MessageView>, Error> {
        let mut views = self.groups.get(id)?.conversation.at(positions).await?;
        self.complete_messages(id, &mut views).await?;
        Ok(views)
    }

    pub(crate) async fn find_message(&self, args: FindMessage) -> Result<MessageView, Error> {
        let id = args.group.clone();
        let mut view = self.groups.get(&id)?.conversation.find(args).await?;
        self.complete_messages(&id, std::slice::from_mut(&mut view))
            .await?;
        Ok(view)
    }

    /// Adds each message's addressees and downloads, and the recipients for whom it waits here.
    async fn complete_messages(&self, id: &str, views: &mut [MessageView]) -> Result<(), Error> {
        let mut waiting = self.waiting_here(id, views).await?;
        let positions = views.iter().map(|view| view.position).collect();
        let mut addressed = self.addressed_messages(id, positions).await?;
        let mut downloads = self
            .groups
            .get(id)?
            .files
            .downloads(own_offers(views))
            .await?;
        for view in views {
            let position = view.position;
            view.addressed = addressed
                .extract_if(.., |of| of.position == position)
                .next();
            view.downloads = downloads
                .extract_if(.., |of| of.position == position)
                .collect();
            let recipients = waiting.remove(&position).into_iter().flatten();
            view.waits_here_for = recipients.map(|to| to.member).collect();
        }
        Ok(())
    }
}
