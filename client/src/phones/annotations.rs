//! Collects the quotes, reactions, receipts, timer and membership changes that a phone displays.
//! They are derived from the desktop's views, so that both devices show the same.

use std::collections::BTreeMap;

use sealpost_engine::group::{self, Engine, StoredMessage};
use sealpost_engine::link::phone_feed::{self, Current};
use sealpost_protocol::link::feed::{
    Annotations, Conversation, Details, Files, Line, Quote as FeedQuote, Reaction, Receipts,
};

use super::Phones;
use super::addressing::{Audiences, Viewer};
use crate::groups::Directory;
use crate::view::timeline::{addressee_names, own_offers, phone_names, quoted_positions};
use crate::view::{
    GroupView, HistoryEntry, HistoryKind, MessageView, Quote, ReactionView, ReadHistory,
};

/// These limits leave room in a body for the longest message.
const EMOJI_MAX: usize = 12;
const NAMES_OF_AN_EMOJI_MAX: usize = 3;
const LINES_MAX: usize = 12;
const ADDRESSEES_MAX: usize = 16;

/// How many messages a check reads at once.
const CHECK_PAGE: usize = 200;

/// The files and details of some messages, before they are filtered for a phone.
pub(super) struct Annotator {
    engine: Engine,
    files: Vec<Files>,
    details: BTreeMap<u64, Details>,
    /// Of the messages, and of those that they quote.
    audiences: Audiences,
}

impl Annotator {
    /// The files and details of `rows`, which `viewer` must be allowed to see.
    pub(super) fn annotate<'a>(
        &self,
        viewer: Viewer,
        rows: impl IntoIterator<Item = &'a StoredMessage>,
        directory: &Directory,
    ) -> Annotations {
        let (mut annotations, writer) = (Annotations::default(), viewer.endpoint(&self.engine));
        for row in rows {
            let Some(mut details) = self.details.get(&row.position).cloned() else {
                continue;
            };
            let quoted = details.quote.as_ref().and_then(|quote| quote.position);
            if quoted.is_some_and(|position| !viewer.sees(&self.audiences, position)) {
                details.quote = Some(FeedQuote::default());
            }
            if let Some(Some(message)) = self.audiences.get(&row.position) {
                details.to = Some(shortened(addressee_names(&message.addressing)));
                details.replies_go_to = shortened(directory.reply_names(message, writer));
                // A computer's receipt doesn't say that its phone has the message.
                if !phone_names(&message.addressing).is_empty() {
                    details.receipts = None;
                }
            }
            let files = self.files.iter().find(|of| of.position == row.position);
            // An edit may change only the part of a long text that the phone fetches separately.
            let mut whole = phone_feed::message(row);
            whole.text = row.content.text().map(str::to_owned);
            details.tag = phone_feed::tag(&whole, files, &details);
            annotations.files.extend(files.cloned());
            if details.tag != 0 {
                annotations.details.push(details);
            }
        }
        annotations
    }
}

impl Phones {
    /// The files and details of `rows` as `viewer` sees them; `None` if they can't be read now.
    pub(super) async fn annotate(
        &self,
        group: &str,
        viewer: Viewer,
        rows: &[StoredMessage],
    ) -> Option<Annotations> {
        let annotator = self.annotator(group, rows.to_vec()).await?;
        Some(annotator.annotate(viewer, rows, &self.directory(group).ok()?))
    }

    /// Reads what any phone may be told about `rows`; `None` if that can't be read now.
    pub(super) async fn annotator(
        &self,
        group: &str,
        rows: Vec<StoredMessage>,
    ) -> Option<Annotator> {
        let (open, engine) = (
            self.groups.get(group).ok()?,
            self.groups.engine(group).ok()?,
        );
        let positions = Vec::from_iter(rows.iter().map(|row| row.position));
        let views = open.conversation.views(rows).await.ok()?;
        let quoted = quoted_positions(&views);
        let audiences = engine.audiences([&positions[..], &quoted].concat());
        let audiences = audiences.await.ok()?;
        let quoted = engine.details(quoted).await.ok()?;
        let offers = own_offers(&views);
        let downloads = open.files.downloads(offers).await.ok()?;
        let files = self.files_of(group, positions).await?;
        let details = views.into_iter().map(|view| {
            let (position, mut details) = (view.position, details(view, &quoted));
            if files.iter().any(|of| of.position == position) {
                let count = downloads
                    .iter()
                    .filter(|of| of.position == position)
                    .count();
                details.receipts = download_receipts(details.receipts, count as u32);
            }
            (position, details)
        });
        Some(Annotator {
            details: details.collect(),
            engine,
            files,
            audiences,
        })
    }

    /// The state of a group as a whole, without a revision; `None` if it can't be read now.
    pub(super) async fn conversation(&self, group: &GroupView) -> Option<Conversation> {
        let history = self.groups.membership_history(ReadHistory {
            group: group.id.clone(),
            before: None,
            limit: u32::try_from(LINES_MAX).ok()?,
        });
        let mut entries = history.await.ok()?.entries;
        entries.retain(|entry| entry.at_ms > group.cleared_at_ms);
        let mut conversation = Conversation::default();
        conversation.timer = group.timer_seconds;
        conversation.outdated = outdated(group);
        conversation.lines = lines(entries);
        Some(conversation)
    }

    /// Those of the `held` messages that exist for `viewer`; `None` if they can't be read now.
    pub(super) async fn current(
        &self,
        group: &str,
        viewer: Viewer,
        held: &BTreeMap<u64, u32>,
    ) -> Option<BTreeMap<u64, Current>> {
        let engine = self.groups.engine(group).ok()?;
        let mut current = BTreeMap::new();
        let mut through = u64::MAX;
        while let Some((newest, _)) = held.range(..=through).next_back() {
            let rows = viewer.messages_before(&engine, Some(newest + 1), CHECK_PAGE + 1);
            let mut rows = rows.await.ok()?;
            // The extra row is only a predecessor here, and the next page ends with it.
            let extra = (rows.len() > CHECK_PAGE).then(|| rows.remove(0).position);
            let mut previous = extra;
            rows.retain(|row| {
                let previous = previous.replace(row.position);
                let is_held = held.contains_key(&row.position);
                current.extend(is_held.then_some((row.position, Current::new(0, previous))));
                is_held
            });
            for details in self.annotate(group, viewer, &rows).await?.details {
                current.get_mut(&details.position)?.tag = details.tag;
            }
            let Some(extra) = extra else { break };
            through = extra;
        }
        Some(current)
    }
}

/// The names of the members that keep a message whatever happens to it.
pub(super) fn outdated(group: &GroupView) -> Vec<String> {
    let members = group.members.iter().filter(|one| !one.applies_changes);
    members.map(|member| member.name.clone()).collect()
}

/// Replaces the names that don't fit with an ellipsis.
fn shortened(mut names: Vec<String>) -> Vec<String> {
    if names.len() > ADDRESSEES_MAX {
        names.truncate(ADDRESSEES_MAX - 1);
        names.push("…".to_owned());
    }
    names
}

/// Without the tag. `originals` has the details of quoted messages, by position.
fn details(view: MessageView, originals: &BTreeMap<u64, group::Details>) -> Details {
    let mut details = Details::default();
    details.position = view.position;
    details.quote = view.reply_to.map(|quoted| quote(quoted, originals));
    details.edited = view.edited;
    let reactions = view.reactions.into_iter().take(EMOJI_MAX);
    details.reactions = reactions.map(reaction).collect();
    details.expires_at = view.disappears_at_ms;
    details.passed_on_by = view.passed_on_by;
    let delivery = view.delivery.filter(|delivery| delivery.delivered > 0);
    details.receipts = delivery.map(|delivery| {
        let mut receipts = Receipts::default();
        receipts.delivered = delivery.delivered;
        receipts.read = delivery.read;
        receipts
    });
    details
}

/// Files count as delivered only once they have been downloaded.
fn download_receipts(for_offer: Option<Receipts>, downloads: u32) -> Option<Receipts> {
    let mut receipts = for_offer.unwrap_or_default();
    (receipts.delivered, receipts.read) = (downloads, receipts.read.min(downloads));
    (downloads > 0).then_some(receipts)
}

fn quote(quoted: Quote, originals: &BTreeMap<u64, group::Details>) -> FeedQuote {
    let mut quote = FeedQuote::default();
    if let Quote::Message {
        position,
        author_name,
        excerpt,
        ..
    } = quoted
    {
        quote.position = Some(position);
        quote.author = author_name;
        quote.text = excerpt;
        if let Some(original) = originals.get(&position) {
            quote.expires_at = original.expires_at_ms;
            quote.passed_on_by.clone_from(&original.passed_on_by);
        }
    }
    quote
}

fn reaction(mut view: ReactionView) -> Reaction {
    let mut reaction = Reaction::default();
    reaction.count = u32::try_from(view.names.len()).unwrap_or(u32::MAX);
    view.names.truncate(NAMES_OF_AN_EMOJI_MAX);
    (reaction.emoji, reaction.names, reaction.own) = (view.emoji, view.names, view.own);
    reaction
}

/// Converts a page of the membership history into the conversation's lines, oldest first.
fn lines(mut newest_first: Vec<HistoryEntry>) -> Vec<Line> {
    // The members that this device finds when it joins are listed as added at that moment.
    let joins = newest_first
        .iter()
        .filter(|entry| entry.kind == HistoryKind::Joined);
    let joined_ms: Vec<u64> = joins.map(|entry| entry.at_ms).collect();
    newest_first
        .retain(|entry| entry.kind != HistoryKind::Added || !joined_ms.contains(&entry.at_ms));
    let mut lines = Vec::from_iter(newest_first.into_iter().filter_map(line).take(LINES_MAX));
    lines.reverse();
    lines
}

fn line(entry: HistoryEntry) -> Option<Line> {
    let kind = match entry.kind {
        HistoryKind::Added | HistoryKind::Joined => "added",
        HistoryKind::Removed => "removed",
        HistoryKind::Left => "left",
        HistoryKind::Renamed => "renamed",
        HistoryKind::TimerSet => "timerSet",
        _ => return None,
    };
    let mut line = Line::default();
    (line.at, line.kind, line.who) = (entry.at_ms, kind.to_owned(), entry.who);
    line.other = entry.other_name.unwrap_or(entry.by);
    line.seconds = entry.number;
    Some(line)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn members_that_were_there_before_are_not_shown_as_joining() {
        let entry = |at_ms, kind, who: &str| HistoryEntry {
            at_ms,
            version: None,
            kind,
            who: who.to_owned(),
            who_is_me: kind == HistoryKind::Joined,
            by: String::new(),
            by_is_me: false,
            other_name: None,
            number: None,
            is_warning: false,
            details: crate::view::HistoryDetails {
                position: at_ms,
                event: String::new(),
                member: String::new(),
                by_member: None,
            },
        };
        let shown = lines(vec![
            entry(9, HistoryKind::Added, "Newcomer"),
            entry(5, HistoryKind::Added, "Founder"),
            entry(5, HistoryKind::Joined, "Desk"),
        ]);
        let names = Vec::from_iter(shown.iter().map(|line| line.who.as_str()));
        assert_eq!(names, ["Desk", "Newcomer"]);
    }

    #[test]
    fn a_quote_names_who_passed_its_message_on() {
        let mut original = group::Details::default();
        original.passed_on_by = Some("Anna".to_owned());
        let quoted = Quote::Message {
            position: 3,
            id: String::new(),
            own: false,
            author_name: "Ben".to_owned(),
            excerpt: None,
        };
        let sent = serde_json::json!(quote(quoted, &[(3, original)].into()));
        assert_eq!(sent["passedOnBy"], "Anna");
    }
}
