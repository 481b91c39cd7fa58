//! Sends group updates to the paired phones and handles their requests.
//!
//! One task runs while the links are open. It passes the groups' state to each phone's state
//! machine ([`sealpost_engine::link::phone_feed`]) and runs the resulting effects. A phone's
//! request is acknowledged only after its result is durable.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Weak};
use std::time::Duration;

use rand_core::Rng as _;
use sealpost_engine::group::{Engine, StoredMessage};
use sealpost_engine::link::phone_feed::{
    self, Action, FileAction, HISTORY_MESSAGES_MAX, PhoneFeed, Sharing, Standing,
    TAIL_MESSAGES_MAX, WaitingRow,
};
use sealpost_engine::link::{
    Arrived, LinkContent, LinkInfo, LinkName, LinkPlace, LinkProgress, LinkState, Links,
    LinksEvent, RowFailure,
};
use sealpost_engine::system_rng;
use sealpost_engine::tasks::{idle, pause, sleep};
use sealpost_protocol::link::feed::{
    ABILITIES, AddressedRequest, Annotated, Annotations, ConversationRequest, FromDesktop, Group,
    NotificationRequest, TextRequest, Trouble, tail_key,
};
use sealpost_protocol::link::payload::PayloadId;
use sha2::{Digest as _, Sha256};
use tokio::sync::Notify;

use super::addressing::{Audiences, Viewer};
use super::annotations::outdated;
use super::conversation::refusal;
use super::erasure::{Vacuum, erase_all, overwrite};
use super::pairing::is_phone;
use super::{Phones, Row};
use crate::context::Stage;
use crate::error::Error;
use crate::groups::Directory;
use crate::profile::settings::PhoneSettings;
use crate::profile::stores::stored_groups;
use crate::runtime::blocking;
use crate::view::{CohesionView, ConnectionState, GroupStatus, GroupView, MarkRead};

/// The shortest time between two looks: a burst of messages is told together.
pub(crate) const PACE: Duration = Duration::from_millis(50);

/// How often the feed runs without an event, because what had to wait may go by then.
const RETRY_INTERVAL: Duration = Duration::from_secs(10);

/// How many messages of a phone are taken at once.
const ARRIVED_AT_ONCE: usize = 50;

/// What is kept between two looks.
#[derive(Default)]
struct Feeds {
    phones: BTreeMap<LinkName, Feed>,
    /// The phones whose outbox has moved.
    moved: BTreeSet<LinkName>,
    /// By group, as of its last tail.
    summaries: BTreeMap<String, Summary>,
    vacuum: Vacuum,
}

/// What of a group, beside its messages, calls for a new tail.
#[derive(PartialEq)]
struct Summary {
    timer_seconds: Option<u32>,
    outdated: Vec<String>,
    history_revision: u32,
    cleared_at_ms: u64,
    directory: Directory,
}

impl Summary {
    fn new(group: &GroupView, directory: Directory) -> Self {
        Self {
            timer_seconds: group.timer_seconds,
            outdated: outdated(group),
            history_revision: group.history_revision,
            cleared_at_ms: group.cleared_at_ms,
            directory,
        }
    }
}

/// The feed of one phone.
#[derive(Default)]
struct Feed {
    states: PhoneFeed,
    /// The groups that the phone sees.
    shared: BTreeSet<String>,
    /// Those whose newest messages were offered since they are shared.
    offered: BTreeSet<String>,
    /// By group. A group without one gets a new one, so the phone checks what it has.
    revisions: BTreeMap<String, u32>,
}

/// Tells the phones until the links are closed.
pub(crate) async fn run(phones: Weak<Phones>, links: Links, due: Arc<Notify>) {
    let mut events = links.subscribe();
    let mut feeds = Feeds::default();
    if let Some(served) = phones.upgrade().map(|phones| phones.served(&links)) {
        // If it fails, the next deletion or the end of the feed does it.
        let _ = erase_all(&links, &served).await;
    }
    loop {
        let event = tokio::select! {
            event = idle(events.next()) => match event {
                Some(event) => Some(event),
                None => return,
            },
            () = idle(due.notified()) => None,
            () = sleep(RETRY_INTERVAL) => None,
        };
        let Some(phones) = phones.upgrade() else {
            return;
        };
        if let Some(LinksEvent::Sent(phone)) = event {
            feeds.moved.insert(phone);
        }
        phones.serve_phones(&links, &mut feeds).await;
        drop(phones);
        pause(PACE).await;
    }
}

impl Phones {
    async fn serve_phones(&self, links: &Links, feeds: &mut Feeds) {
        self.records.complete(self, links).await;
        let mut phones = self.served(links);
        phones.retain(|phone| !self.state().record(&phone.name).is_unnamed);
        feeds
            .phones
            .retain(|name, _| phones.iter().any(|phone| phone.name == *name));
        let (mut changes, mut revised) = {
            let state = &mut *self.state();
            (
                std::mem::take(&mut state.changes),
                std::mem::take(&mut state.revised),
            )
        };
        self.update_notifiers(links, &phones).await;
        let is_reported = |phone: &&LinkInfo| !matches!(phone.state, LinkState::Ended(_));
        let told: Vec<&LinkInfo> = phones.iter().filter(is_reported).collect();
        for phone in &told {
            self.read_outbox(links, &phone.name, feeds).await;
        }
        for phone in &phones {
            self.take_arrived(links, phone, feeds).await;
        }
        let view = match told.is_empty() {
            true => Vec::new(),
            false => self.groups.views().await,
        };
        let desktop = self.context.device_name();
        let language = self.context.setup.catalogue.language().tag();
        for phone in &told {
            let groups = self.groups_for(&phone.name, &view).await;
            let record = self.state().record(&phone.name);
            if let Some(feed) = feeds.phones.get_mut(&phone.name) {
                let names = (desktop.as_str(), phone.peer_name.as_str());
                revised.extend(feed.share(&record, groups, names, language));
                if let Some(state) = self.notifications_state(&phone.name) {
                    feed.states.offer_notifications(&state);
                }
            }
        }
        self.revise(links, &phones, &revised, feeds).await;
        for group in revised {
            changes.entry(group).or_default();
        }
        self.offer_messages(&view, changes, feeds).await;
        for phone in &told {
            if let Some(feed) = feeds.phones.get_mut(&phone.name) {
                hand_over(links, &phone.name, &mut feed.states).await;
            }
        }
    }

    /// Takes back the messages of `groups` that wait for the phones, and ends their revisions.
    async fn revise(
        &self,
        links: &Links,
        phones: &[LinkInfo],
        groups: &BTreeSet<String>,
        feeds: &mut Feeds,
    ) {
        for group in groups {
            let sharing = feeds.phones.values_mut();
            for feed in sharing.filter(|feed| feed.shared.contains(group)) {
                feed.revisions.remove(group);
                feed.states.forget_messages(group);
            }
        }
        let is_revised = |group: &str| groups.contains(group);
        if !groups.is_empty() && overwrite(links, phones, is_revised).await.is_err() {
            self.state().revised.extend(groups.iter().cloned());
        }
        feeds.vacuum.is_owed |= !groups.is_empty() && !phones.is_empty();
        feeds.vacuum.run_if_due(links, self.context.now_ms()).await;
    }

    pub(super) fn served(&self, links: &Links) -> Vec<LinkInfo> {
        let mut phones = links.list();
        phones.retain(|info| is_phone(info) && self.belongs_to_phone(info));
        phones
    }

    /// Whether a link belongs to a phone. What arrives over another one is left for its reader.
    pub(super) fn belongs_to_phone(&self, info: &LinkInfo) -> bool {
        let is_known = || {
            self.state()
                .settings
                .phones
                .contains_key(info.name.as_str())
        };
        info.place == LinkPlace::Here || is_known()
    }

    /// Offers the newest messages of each group that changed, or that a phone sees for the
    /// first time, and the older ones that moved on.
    async fn offer_messages(
        &self,
        view: &[GroupView],
        mut changes: BTreeMap<String, BTreeSet<Row>>,
        feeds: &mut Feeds,
    ) {
        for group in feeds.phones.values().flat_map(Feed::wanted) {
            changes.entry(group).or_default();
        }
        for group in view {
            let is_shared = |feed: &Feed| feed.shared.contains(&group.id);
            let directory = self.directory(&group.id).unwrap_or_default();
            let (summary, ids) = (Summary::new(group, directory), changes.remove(&group.id));
            let is_current = ids.is_none() && feeds.summaries.get(&group.id) == Some(&summary);
            if is_current || !feeds.phones.values().any(is_shared) {
                continue;
            }
            let ids = ids.unwrap_or_default();
            let sharing = feeds.phones.iter_mut().filter(|(_, feed)| is_shared(feed));
            let sharing = Vec::from_iter(sharing.map(|(phone, feed)| (self.viewer(phone), feed)));
            let offered = self.offer_to(sharing, group, &ids, &summary.directory);
            if offered.await.is_some() {
                feeds.summaries.insert(group.id.clone(), summary);
            } else {
                // It is read again at the next look, or the phone would lack it until more comes.
                let changes = &mut self.state().changes;
                changes.entry(group.id.clone()).or_default().extend(ids);
            }
        }
    }

    /// Offers each phone what it may see of a group; `None` if that can't be read now.
    async fn offer_to(
        &self,
        phones: Vec<(Viewer, &mut Feed)>,
        group: &GroupView,
        changed: &BTreeSet<Row>,
        directory: &Directory,
    ) -> Option<()> {
        let engine = self.groups.engine(&group.id).ok()?;
        let (changed, audiences) = changed_messages(&engine, changed).await.ok()?;
        let (mut tails, mut all) = (Vec::new(), BTreeMap::new());
        for (viewer, feed) in phones {
            let newest = viewer.messages_before(&engine, None, TAIL_MESSAGES_MAX + 1);
            let (newest, mut older) = (newest.await.ok()?, changed.clone());
            older.retain(|row| {
                viewer.sees(&audiences, row.position) && newest.iter().all(|new| new.id != row.id)
            });
            for row in newest.iter().chain(&older) {
                all.entry(row.position).or_insert_with(|| row.clone());
            }
            tails.push((viewer, feed, newest, older));
        }
        let rows = all.into_values().collect();
        let annotator = self.annotator(&group.id, rows).await?;
        let mut conversation = self.conversation(group).await?;
        for (viewer, feed, newest, older) in tails {
            let rows = newest.iter().chain(&older);
            let mut annotations = annotator.annotate(viewer, rows, directory);
            conversation.devices = viewer.devices(&engine, directory);
            annotations.conversation = Some(conversation.clone());
            feed.offer(&group.id, &newest, &older, &annotations);
        }
        Some(())
    }

    /// The groups that a phone sees. Their counts leave out the messages that it may not see.
    async fn groups_for(&self, phone: &LinkName, view: &[GroupView]) -> Vec<Group> {
        let sharing = self.state().sharing(phone);
        let viewer = self.viewer(phone);
        let mut groups = Vec::new();
        for group in view
            .iter()
            .filter(|of| is_shown(of) && sharing.shows(&of.id))
        {
            let mut listed = group_for_phone(group);
            if let Ok(engine) = self.groups.engine(&group.id)
                && let Ok(difference) = engine.unread_difference(viewer.0).await
                && let Ok(mut last) = viewer.messages_before(&engine, None, 1).await
            {
                listed.unread = group.unread.saturating_add_signed(difference);
                listed.last = last.pop().map(|row| row.position);
            }
            groups.push(listed);
        }
        groups
    }

    /// Reads what waits for a phone, where that has moved.
    async fn read_outbox(&self, links: &Links, phone: &LinkName, feeds: &mut Feeds) {
        let is_new = !feeds.phones.contains_key(phone);
        if !feeds.moved.remove(phone) && !is_new {
            return;
        }
        let Ok(sent) = links.outbox(phone).await else {
            return;
        };
        let feed = feeds.phones.entry(phone.clone()).or_default();
        let mut rows = Vec::new();
        for row in sent {
            let key = match row.content {
                LinkContent::State { key } => Some(key),
                LinkContent::Message => None,
            };
            if let LinkProgress::Failed(reason) = row.progress {
                // What the relay refused it would refuse again, at once and for ever.
                if let (RowFailure::Expired, Some(key)) = (reason, &key) {
                    feed.handle_expired(row.id, key);
                }
                let _ = links.dismiss_failed(phone, row.id).await;
                continue;
            }
            rows.push(WaitingRow {
                id: row.id,
                is_here: row.progress == LinkProgress::Waiting,
                key,
            });
        }
        feed.states.handle_outbox(rows);
    }

    /// Passes on what has arrived over a link that is about to be revoked. Returns `false` if that
    /// has to wait for the groups to open.
    pub(super) async fn drain(&self, links: &Links, phone: &LinkInfo) -> bool {
        let are_open = matches!(self.context.stage(), Stage::Open);
        self.take_arrived(links, phone, &mut Feeds::default()).await;
        are_open || phone.arrived == 0
    }

    /// Does what a phone asked for, in its order. What can't be done now waits, and what
    /// comes behind it for the same group too.
    async fn take_arrived(&self, links: &Links, phone: &LinkInfo, feeds: &mut Feeds) {
        let mut known = None;
        let mut waiting = BTreeSet::new();
        let mut position = 0;
        loop {
            let arrived = links.arrived(&phone.name, position, ARRIVED_AT_ONCE).await;
            let Some(arrived) = arrived.ok().filter(|arrived| !arrived.is_empty()) else {
                return;
            };
            if known.is_none() {
                known = self.known_groups().await;
            }
            // What became of a group that isn't known can't be told: it all waits.
            let Some(known) = &known else { return };
            for mut message in arrived {
                position = message.position;
                let addressed = AddressedRequest::decode(&message.body);
                let to = addressed
                    .map(AddressedRequest::into_parts)
                    .map(|(to, body)| {
                        message.body = body;
                        to
                    });
                let states = feeds.phones.get(&phone.name).map(|feed| &feed.states);
                let has_room = states.is_some_and(PhoneFeed::has_room_for_answer);
                let asked = Asked {
                    links,
                    phone,
                    viewer: self.viewer(&phone.name),
                    to: to.as_deref(),
                    known,
                    has_room,
                };
                if self
                    .do_asked(&asked, &message, &mut waiting)
                    .await
                    .is_some()
                {
                    // Not said, it is done once more, which does no harm.
                    let _ = links.handled(&phone.name, message.id).await;
                    feeds.moved.insert(phone.name.clone());
                }
            }
        }
    }

    /// Does one thing; nothing as long as it has to wait, as it does for the groups in `waiting`.
    async fn do_asked(
        &self,
        asked: &Asked<'_>,
        message: &Arrived,
        waiting: &mut BTreeSet<String>,
    ) -> Option<()> {
        if let Some(request) = NotificationRequest::decode(&message.body) {
            return self.act_on_notifications(asked, request).await;
        }
        self.groups
            .note_written_on_phone(*message.id.as_bytes(), message.sealed_at_ms);
        let sharing = self.state().sharing(&asked.phone.name);
        let standing = |group: &str| match waiting.contains(group) {
            true => Standing::Closed,
            false => self.standing(asked.known, &sharing, group),
        };
        if let Some(TextRequest::WholeText {
            group,
            position,
            offset,
        }) = TextRequest::decode(&message.body)
        {
            let part = self.text_part(&group, asked.viewer, standing(&group), position, offset);
            return asked.answer(message.id, part.await?.encode()).await;
        }
        if let Some(request) = ConversationRequest::decode(&message.body) {
            let verdict = phone_feed::judge(&request, standing);
            let done = self
                .act_on_conversation(asked, message.id, &request, verdict)
                .await;
            waiting.extend(done.is_none().then_some(request.group));
            return done;
        }
        let (group, done) = match phone_feed::read_files(&message.body, standing) {
            Ok((group, action)) => {
                let done = self.act_on_files(asked, message.id, &group, action).await;
                (Some(group), done)
            }
            Err(action) => {
                let group = action.group().map(str::to_owned);
                (group, self.act(asked, message.id, action).await)
            }
        };
        if let (None, Some(group)) = (done, group) {
            waiting.insert(group);
        }
        done
    }

    async fn act(&self, asked: &Asked<'_>, id: PayloadId, action: Action) -> Option<()> {
        match action {
            Action::Nothing => Some(()),
            Action::Wait => None,
            Action::Refuse(refusal) => asked.refuse(id, refusal.code()).await,
            Action::Send { group, text } => match self.write(asked, id, &group, text, None).await {
                Ok(()) => Some(()),
                Err(error) => asked.refuse(id, refusal(&error)?).await,
            },
            Action::Read { group, position } => {
                let read = MarkRead { group, position };
                let marked = self.groups.mark_read_on_phone(asked.viewer.0, read);
                marked.await.ok()
            }
            Action::Page { group, before } => {
                let engine = self.groups.engine(&group).ok()?;
                let viewer = asked.viewer;
                let rows = viewer.messages_before(&engine, Some(before), HISTORY_MESSAGES_MAX + 1);
                let rows = rows.await.ok()?;
                let all = self.annotate(&group, viewer, &rows).await?;
                let page = phone_feed::annotated_history(&group, &id.to_text(), &rows, &all);
                asked.answer(id, page.encode()).await
            }
        }
    }

    async fn act_on_files(
        &self,
        asked: &Asked<'_>,
        id: PayloadId,
        group: &str,
        action: FileAction,
    ) -> Option<()> {
        match action {
            FileAction::Offer(seed, offer) => {
                let offered = self.offer_files(group, asked, *id.as_bytes(), seed, *offer);
                match offered.await? {
                    Ok(()) => Some(()),
                    Err(code) => asked.refuse(id, code).await,
                }
            }
            FileAction::RefuseMalformed => asked.refuse(id, "malformed").await,
            FileAction::Cancel(transfer) => self.cancel_files(group, asked.viewer, &transfer).await,
            FileAction::Thumbnail(position) => {
                match self.thumbnail(group, asked.viewer, position).await? {
                    Some(answer) => asked.answer(id, answer.encode()).await,
                    None => Some(()),
                }
            }
        }
    }

    /// The groups of this profile, whether they are open or not; nothing while that can't be told.
    async fn known_groups(&self) -> Option<BTreeSet<String>> {
        let profile = self.context.profile()?;
        let listed = blocking(move || stored_groups(&profile).ok());
        let listed = listed.await.ok()??;
        let names = listed.iter().map(|namespace| namespace.as_str().to_owned());
        Some(names.collect())
    }

    /// How a group stands towards a phone now. While the app opens or closes its groups, none is
    /// there and all are.
    fn standing(&self, known: &BTreeSet<String>, sharing: &Sharing, group: &str) -> Standing {
        let is_open = self.groups.engine(group).is_ok();
        let is_settled = matches!(self.context.stage(), Stage::Open);
        match () {
            () if known.contains(group) && !(is_open && is_settled) => Standing::Closed,
            () if !is_open => Standing::Gone,
            () if sharing.shows(group) => Standing::Shared,
            () => Standing::NotShared,
        }
    }
}

/// What a phone asked for has to do with.
pub(super) struct Asked<'a> {
    pub(super) links: &'a Links,
    pub(super) phone: &'a LinkInfo,
    pub(super) viewer: Viewer,
    /// The ids of the devices that it has addressed the request to, if any.
    pub(super) to: Option<&'a [String]>,
    /// The groups of this profile.
    pub(super) known: &'a BTreeSet<String>,
    /// Whether the phone collects what it is answered.
    pub(super) has_room: bool,
}

impl Asked<'_> {
    pub(super) async fn refuse(&self, id: PayloadId, code: &str) -> Option<()> {
        let refused = FromDesktop::Refused {
            message: id.to_text(),
            code: code.to_owned(),
        };
        self.answer(id, refused.encode()).await
    }

    /// Answers a phone that is still linked; under an id that follows from the question, so
    /// that an answer is given once.
    pub(super) async fn answer(&self, id: PayloadId, body: Vec<u8>) -> Option<()> {
        if matches!(self.phone.state, LinkState::Ended(_)) {
            return Some(());
        }
        if !self.has_room {
            return None;
        }
        let phone = &self.phone.name;
        let sent = self
            .links
            .send(phone, LinkContent::Message, body, Some(answer_id(id)));
        sent.await.ok().map(drop)
    }
}

fn answer_id(question: PayloadId) -> PayloadId {
    const LABEL: &[u8] = b"answer";
    let hash = Sha256::new()
        .chain_update(LABEL)
        .chain_update(question.as_bytes())
        .finalize();
    PayloadId::from_bytes(std::array::from_fn(|at| hash[at]))
}

/// The messages that `ids` name, and who may see them.
async fn changed_messages(
    engine: &Engine,
    ids: &BTreeSet<Row>,
) -> Result<(Vec<StoredMessage>, Audiences), Error> {
    let mut rows = Vec::new();
    for id in ids {
        rows.extend(match *id {
            Row::Id(id) => engine.message(id).await?,
            Row::Position(at) => engine.messages_before(Some(at + 1), 1).await?.pop(),
        });
    }
    let positions = rows.iter().map(|row| row.position).collect();
    Ok((rows, engine.audiences(positions).await?))
}

impl Feed {
    /// Takes over which groups the phone sees, and offers their list. Returns those that it sees
    /// no longer.
    fn share(
        &mut self,
        record: &PhoneSettings,
        shared: Vec<Group>,
        (desktop, phone): (&str, &str),
        language: &str,
    ) -> Vec<String> {
        let is_shared = |group: &str| shared.iter().any(|one| one.id == group);
        let gone: Vec<String> = self
            .states
            .told()
            .filter(|group| !is_shared(group))
            .map(str::to_owned)
            .collect();
        for group in &gone {
            self.states.withdraw(group);
        }
        self.offered.retain(|group| is_shared(group));
        self.revisions.retain(|group, _| is_shared(group));
        self.shared = shared.iter().map(|group| group.id.clone()).collect();
        let groups = FromDesktop::Groups {
            desktop: desktop.to_owned(),
            phone: phone.to_owned(),
            language: language.to_owned(),
            groups: shared,
        };
        let mut annotations = Annotations::default();
        annotations.abilities = ABILITIES.map(str::to_owned).into();
        annotations.earlier_mailboxes = record.earlier_mailboxes.clone();
        annotations.named_until = record.named_until_ms;
        self.states
            .offer_groups(&Annotated::new(groups, annotations));
        gone
    }

    /// A state wasn't collected in its 30 days: what the phone is to have now goes anew.
    fn handle_expired(&mut self, id: PayloadId, key: &str) {
        self.states.handle_expired(id, key);
        self.revisions.retain(|group, _| tail_key(group) != key);
        self.offered.retain(|group| tail_key(group) != key);
    }

    /// The groups that the phone sees and has got nothing of.
    fn wanted(&self) -> impl Iterator<Item = String> {
        self.shared.difference(&self.offered).cloned()
    }

    fn offer(
        &mut self,
        group: &str,
        newest: &[StoredMessage],
        older: &[StoredMessage],
        annotations: &Annotations,
    ) {
        if !self.shared.contains(group) {
            return;
        }
        self.offered.insert(group.to_owned());
        // The phone never sees the tail that this one replaces, and so may miss a change in it.
        if self.states.has_unsent_tail(group) {
            self.revisions.remove(group);
        }
        let revision = self.revisions.entry(group.to_owned());
        let mut tail = phone_feed::annotated_tail(group, newest, annotations);
        if let Some(conversation) = &mut tail.annotations.conversation {
            conversation.revision = *revision.or_insert_with(|| system_rng().next_u32());
        }
        self.states.offer_tail(group, &tail);
        for message in older.iter().map(phone_feed::message) {
            self.states.note_changed(group, message, annotations);
        }
    }
}

/// Hands everything to the link that may go now.
async fn hand_over(links: &Links, phone: &LinkName, states: &mut PhoneFeed) {
    while let Some(outgoing) = states.next() {
        let key = outgoing.key.clone();
        let content = LinkContent::State { key };
        let sent = links
            .send(phone, content, outgoing.body.clone(), None)
            .await;
        let Ok(id) = sent else { return };
        states.handle_handed(&outgoing, id);
    }
}

/// Whether there is anything of a group to see or to write: not while this device only waits to
/// be let in, and not where it was and nothing is left.
fn is_shown(group: &GroupView) -> bool {
    let is_in = matches!(
        group.status,
        GroupStatus::New | GroupStatus::Member | GroupStatus::Leaving | GroupStatus::Destroying
    );
    is_in || group.last_position > 0
}

fn group_for_phone(group: &GroupView) -> Group {
    let members = group.members.len().saturating_add(1);
    Group {
        id: group.id.clone(),
        name: group.name.clone(),
        members: u32::try_from(members).unwrap_or(u32::MAX),
        unread: group.unread,
        last: Some(group.last_position).filter(|position| *position > 0),
        trouble: trouble(group),
    }
}

fn trouble(group: &GroupView) -> Option<Trouble> {
    match group.status {
        GroupStatus::NotJoined | GroupStatus::Leaving | GroupStatus::Destroying => {
            return Some(Trouble::Ended);
        }
        GroupStatus::PendingJoin => return Some(Trouble::NeedsYou),
        // What is written there needs no relay.
        GroupStatus::New => return None,
        GroupStatus::Member => {}
    }
    if group.cohesion != CohesionView::Whole {
        return Some(Trouble::NeedsYou);
    }
    match group.connection.state {
        ConnectionState::Disconnected | ConnectionState::Unsupported => Some(Trouble::NotConnected),
        ConnectionState::Connecting | ConnectionState::Connected => None,
    }
}

#[cfg(test)]
mod tests;
