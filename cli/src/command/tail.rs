//! `tail`: prints what is stored after a position, and then what arrives.
//!
//! Invariant: each message is printed once and in order, because it is read by the position of the
//! last one printed, whatever the events say. That also holds across a change of the holder.
//! Changes to messages are printed as their events arrive. After events were lost, the stored
//! messages are compared with what was printed.

mod group_changes;
mod printed;

use std::collections::BTreeSet;
use std::future::ready;
use std::time::{Duration, SystemTime};

use sealpost_client::event::Event;
use sealpost_client::profile::APP_PROFILE;
use sealpost_client::timeline::Content;
use sealpost_client::view::{self, ConnectionState, ConnectionView, GroupView};
use sealpost_client::{Error, ErrorCode};
use serde_json::{Value, json};
use tokio::time::{Instant, sleep, sleep_until};

use self::group_changes::GroupChanges;
use self::printed::{Part, Printed};
use super::files::save_all::Saver;
use super::members::membership;
use super::messages::{PAGE_ROWS, at_most_after, at_most_before};
use super::pair::admission_report;
use super::send::queue_all;
use crate::arguments::Tail;
use crate::failure::Failure;
use crate::input::{Lines, next_texts};
use crate::interrupt::end_of_following;
use crate::invocation::{Invocation, POLL_INTERVAL};
use crate::open_group::{OpenGroup, check_not_ended, end_reason};
use crate::report::Report;

const EXPIRY_NOTE_INTERVAL: Duration = Duration::from_secs(24 * 3_600);

pub(super) async fn run(cli: &Invocation, args: &Tail) -> Result<(), Failure> {
    let started = SystemTime::now();
    let group = cli.group(args.group.group.as_ref()).await?;
    let output = cli.output;
    let saver = args.save_to.as_ref().map(|path| Saver::new(&group, path));
    let mut follower = Follower {
        group: &group,
        args,
        printed: args.after,
        messages: Printed::default(),
        confirmed: BTreeSet::new(),
        changes: GroupChanges::new(&group, started).await?,
        check_at: None,
        marks_read: cli.profile != APP_PROFILE,
        members: None,
        connection: None,
        expired_at: None,
        remaining: args.count,
        saver: saver.transpose()?,
    };
    let mut lines = args.stdin.then(Lines::of_input);
    let mut is_hold_noted = false;
    let mut end = end_of_following();
    follower.handle(Event::Resync).await?;
    while !follower.is_finished() {
        tokio::select! {
            // Input comes last. Each line causes several events, and if those overflowed, the whole
            // history would be read again.
            biased;
            // No event reports that the same members are in another list.
            () = sleep(POLL_INTERVAL), if args.members => follower.print_members().await?,
            () = sleep_until(follower.check_at.unwrap_or_else(Instant::now)), if follower.check_at.is_some() => {
                follower.check_group().await?;
            }
            outcome = &mut end => {
                outcome?;
                // Without `--count`, a signal is the normal end.
                let saver = follower.saver.as_ref().filter(|_| args.count.is_some());
                return saver.map_or(Ok(()), Saver::outcome_when_interrupted);
            }
            event = group.next_event() => follower.handle(event).await?,
            () = ready(()), if !follower.confirmed.is_empty() => follower.print_receipts().await?,
            texts = next_texts(&mut lines, output) => {
                if queue_all(&group, texts).await? && !std::mem::replace(&mut is_hold_noted, true) {
                    output.note_as("words-open", "held", &Value::Null);
                }
            }
        }
    }
    follower.check_group().await?;
    follower.saver.as_ref().map_or(Ok(()), Saver::outcome)
}

/// What has been printed.
struct Follower<'a> {
    group: &'a OpenGroup<'a>,
    args: &'a Tail,
    printed: u64,
    messages: Printed,
    /// The printed messages with a new receipt. One receipt covers many, which are read together.
    confirmed: BTreeSet<u64>,
    changes: GroupChanges<'a>,
    /// When to look for changes to the group. A burst of events shares one look.
    check_at: Option<Instant>,
    /// Not in the app's profile, whose unread counts are the window's.
    marks_read: bool,
    members: Option<Report>,
    connection: Option<ConnectionView>,
    /// When an expired message was last reported as text.
    expired_at: Option<Instant>,
    /// How many more messages from other devices `--count` allows.
    remaining: Option<u64>,
    saver: Option<Saver<'a>>,
}

impl Follower<'_> {
    fn is_finished(&self) -> bool {
        self.remaining == Some(0) && self.saver.as_ref().is_none_or(Saver::is_idle)
    }

    /// Thousands of messages can expire for one member, so a person gets one line for them.
    fn note_expiry(&mut self) {
        if self
            .expired_at
            .is_none_or(|at| at.elapsed() >= EXPIRY_NOTE_INTERVAL)
        {
            self.expired_at = Some(Instant::now());
            self.group.output.note("messages-expired", &json!({}));
        }
    }

    async fn handle(&mut self, event: Event) -> Result<(), Failure> {
        let output = self.group.output;
        self.check_at
            .get_or_insert_with(|| Instant::now() + POLL_INTERVAL);
        match event {
            Event::Resync => self.resync().await,
            Event::Changed => self.print_members().await,
            Event::Message { position, .. } if position > self.printed => {
                self.print_messages().await
            }
            Event::HistoryAdded { from, .. } => self.print_differences(from).await,
            Event::MessageEdited { position, .. } => {
                self.print_change(position, Part::Content).await
            }
            Event::MessageReacted { position, .. } => {
                self.print_change(position, Part::Reactions).await
            }
            Event::MessageConfirmed { position, .. } if output.json && position <= self.printed => {
                self.handle_receipt(position).await
            }
            Event::MessageDeleted { position, id, .. } => {
                let deleted = self.messages.delete(position, id);
                output.print_all(deleted.filter(|_| position <= self.printed))?;
                self.update_saver(position).await
            }
            Event::Transfer(view::TransferChanged { position, .. }) => {
                self.update_saver(position).await
            }
            Event::Connection {
                connection, error, ..
            } => self.print_connection(connection, error),
            Event::Issue { code, .. } if code == "sendFailed.expired" && !output.json => {
                self.note_expiry();
                Ok(())
            }
            Event::Issue {
                code,
                message_id,
                is_junk,
                ..
            } => output.print(Report::Issue {
                issue: code,
                message_id,
                junk: is_junk,
            }),
            Event::RelayState { .. } => self.print_rejections().await,
            Event::Status { status, reason, .. } => self.changes.print_status(status, reason),
            Event::GroupDeleted { .. } => Err(Error::new(ErrorCode::GroupUnknown).into()),
            Event::RelayFound { host, .. } => {
                output.note("relay-found", &json!({ "host": host }));
                Ok(())
            }
            event => output.print_all(admission_report(event)),
        }
    }

    /// Prints changes to the group. Fails if it has ended while `--count` waits for messages.
    async fn check_group(&mut self) -> Result<(), Failure> {
        self.check_at = None;
        // An endless series of events would otherwise hold them back.
        self.print_receipts().await?;
        let view = self.group.view().await?;
        if end_reason(&view).is_some() {
            self.print_messages().await?;
        }
        self.changes.print(&view).await?;
        match self.remaining {
            Some(1..) if self.saver.as_ref().is_none_or(Saver::is_idle) => check_not_ended(&view),
            _ => Ok(()),
        }
    }

    async fn resync(&mut self) -> Result<(), Failure> {
        self.group.receive().await?;
        self.print_members().await?;
        self.print_receipts().await?;
        self.print_differences(0).await?;
        if let Some(saver) = &mut self.saver {
            saver.update_all().await?;
        }
        // A holder that was connected before reports no change.
        let GroupView {
            connection,
            connection_error,
            ..
        } = self.group.view().await?;
        match connection.state == ConnectionState::Connected || connection_error.is_some() {
            true => self.print_connection(connection, connection_error),
            false => Ok(()),
        }
    }

    async fn update_saver(&mut self, position: u64) -> Result<(), Failure> {
        match &mut self.saver {
            Some(saver) => saver.update(position).await,
            None => Ok(()),
        }
    }

    /// Prints a change to a message, unless that is gone or has yet to be printed.
    async fn print_change(&mut self, position: u64, part: Part) -> Result<(), Failure> {
        if position > self.printed {
            return Ok(());
        }
        match self.group.message(&position.to_string()).await {
            Ok(message) => self.group.output.print(self.messages.change(message, part)),
            Err(error) if error.code == ErrorCode::MessageUnknown => Ok(()),
            Err(error) => Err(error.into()),
        }
    }

    async fn handle_receipt(&mut self, position: u64) -> Result<(), Failure> {
        if self.args.after > 0 {
            // A page could reach the messages that `--after` skipped, and start their timers.
            return self.print_change(position, Part::Receipts).await;
        }
        self.confirmed.insert(position);
        Ok(())
    }

    /// Prints the new receipts. Consecutive messages are read as one page.
    ///
    /// Reading a message can start its timer, and other messages fill the places of deleted ones.
    /// The page is therefore read backwards, where all messages have been printed.
    async fn print_receipts(&mut self) -> Result<(), Failure> {
        while let Some(&first) = self.confirmed.first() {
            let positions = first..first + u64::from(PAGE_ROWS);
            let consecutive = positions.take_while(|position| self.confirmed.contains(position));
            let count = consecutive.count() as u64;
            let end = first + count;
            let mut page = at_most_before(self.group, end, count).await?;
            page.retain(|message| message.position >= first);
            self.confirmed = self.confirmed.split_off(&end);
            let changes = page.into_iter();
            let reports = changes.map(|message| self.messages.change(message, Part::Receipts));
            self.group.output.print_all(reports)?;
        }
        Ok(())
    }

    /// Prints how the messages from a position on differ from what was printed, then the new ones.
    async fn print_differences(&mut self, from: u64) -> Result<(), Failure> {
        let output = self.group.output;
        let mut after = self.args.after.max(from.saturating_sub(1));
        while after < self.printed {
            let mut page = at_most_after(self.group, after, self.printed - after).await?;
            page.retain(|message| message.position <= self.printed);
            let last = page.last().map_or(self.printed, |last| last.position);
            // An author's copy may have replaced a passed-on offer, which wasn't saved.
            let mut to_save = incoming_files(&page);
            to_save.retain(|position| !self.messages.has_authors_copy(*position));
            let mut reports = self.messages.compare(after + 1..=last, page);
            reports.retain(|report| output.json || !matches!(report, Report::Delivered(_)));
            output.print_all(reports)?;
            self.save(to_save).await?;
            after = last;
        }
        self.print_messages().await
    }

    async fn print_messages(&mut self) -> Result<(), Failure> {
        let before = self.printed;
        while self.print_page().await? {}
        let position = self.printed;
        // Nobody has read what `--after` skipped.
        if before < position && self.marks_read {
            self.group
                .api
                .mark_read(view::MarkRead {
                    group: self.group.id.clone(),
                    position,
                })
                .await?;
        }
        Ok(())
    }

    /// Prints the next messages and begins to save their files. Returns whether there were any.
    async fn print_page(&mut self) -> Result<bool, Failure> {
        // Reading a message can start its timer, so no more are read than will be printed.
        let page =
            at_most_after(self.group, self.printed, self.remaining.unwrap_or(u64::MAX)).await?;
        if let Some(remaining) = &mut self.remaining {
            *remaining -= incoming(&page).count() as u64;
        }
        let Some(last) = page.last() else {
            return Ok(false);
        };
        self.printed = last.position;
        let to_save = incoming_files(&page);
        let reports = page.into_iter().map(|message| self.messages.add(message));
        self.group.output.print_all(reports)?;
        self.save(to_save).await?;
        Ok(true)
    }

    async fn save(&mut self, positions: Vec<u64>) -> Result<(), Failure> {
        if let Some(saver) = &mut self.saver {
            for position in positions {
                saver.add(position).await?;
            }
        }
        Ok(())
    }

    async fn print_members(&mut self) -> Result<(), Failure> {
        if self.args.members {
            let members = membership(&self.group.view().await?);
            if std::mem::replace(&mut self.members, members.clone()) != members {
                self.group.output.print_all(members)?;
            }
        }
        Ok(())
    }

    async fn print_rejections(&self) -> Result<(), Failure> {
        let view = self.group.view().await?;
        let own = view.rejection.map(|rejection| (rejection, None));
        let others = view.waiting.into_iter();
        let others = others.filter_map(|to| Some((to.rejection?, Some(to.name))));
        for (rejection, name) in own.into_iter().chain(others) {
            // A rate limit comes and goes with every burst.
            if rejection != view::RelayRejection::RateLimited {
                let failure = view::Obstacle { rejection, name }.into();
                self.group.output.warn(&failure, "rejected");
            }
        }
        Ok(())
    }

    /// A script gets every change, and a person only what needs attention.
    fn print_connection(
        &mut self,
        connection: ConnectionView,
        error: Option<Error>,
    ) -> Result<(), Failure> {
        let output = self.group.output;
        if self.connection.replace(connection) == Some(connection) {
            return Ok(());
        }
        if let Some(error) = error.filter(|_| !output.json) {
            output.warn(&error.into(), "plain");
        }
        let state = match connection.state {
            ConnectionState::Connecting => "connecting",
            ConnectionState::Connected => "connected",
            ConnectionState::Disconnected => "disconnected",
            ConnectionState::Unsupported => "relayVersionUnsupported",
        };
        output.print_all(output.json.then_some(Report::Connection {
            state,
            reason: connection.reason,
        }))
    }
}

/// The messages from other devices, except those that this computer only holds for a phone.
fn incoming(page: &[view::MessageView]) -> impl Iterator<Item = &view::MessageView> {
    page.iter().filter(|message| {
        let addressed = message.addressed.as_ref();
        message.is_incoming() && addressed.is_none_or(|one| one.is_for_this_computer)
    })
}

/// The positions of those of them that have files.
fn incoming_files(page: &[view::MessageView]) -> Vec<u64> {
    incoming(page)
        .filter(|message| matches!(message.content, Content::Files(_)))
        .map(|message| message.position)
        .collect()
}
