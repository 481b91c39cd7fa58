//! The group's [`Options`], of which the disappearing-message timer is shared with the members.

use sealpost_protocol::conversation::{Action, Attributes};
use sealpost_protocol::key::{DeviceKeys, SigningPublic};
use sealpost_protocol::limit::{LIFETIME_S_MAX, LIFETIME_S_MIN};
use sealpost_protocol::repair::Setting;

use super::{Options, Receipts};
use crate::core::group::context::Context;
use crate::core::group::event::Member;
use crate::core::group::members::roster::{MemberChange, MemberChangeKind};
use crate::core::group::repair::{Source, Verdict};
use crate::core::group::step::Change;
use crate::core::timing::GROUP_NAME_VERSION_MAX;

/// A version of the timer, and the lifetime in seconds.
type Timer = (u64, Option<u32>);

pub(in crate::core) struct GroupOptions {
    options: Options,
    timer_source: Source,
}

impl GroupOptions {
    pub(crate) const fn restore(options: Options, timer_source: Source) -> Self {
        Self {
            options,
            timer_source,
        }
    }

    pub(crate) const fn get(&self) -> Options {
        self.options
    }

    pub(crate) const fn timer_source(&self) -> Source {
        self.timer_source
    }

    pub(crate) const fn timer_source_mut(&mut self) -> &mut Source {
        &mut self.timer_source
    }

    pub(crate) fn set_receipts(&mut self, cx: &mut Context, receipts: Receipts) {
        self.change(cx, |options| options.receipts = receipts);
        cx.members.schedule_announcement();
    }

    /// Resets the timer on admission, so that one set earlier can't override the group's.
    pub(crate) fn enter_group(&mut self, cx: &mut Context, admitter: SigningPublic) {
        self.change(cx, |options| {
            (options.lifetime_s, options.timer_version) = (None, 0);
            options.history_from = Some(admitter);
        });
    }

    /// Resets the options when the group ends, keeping only the user's receipt setting.
    pub(crate) fn wipe(&mut self) {
        let receipts = self.options.receipts;
        *self = Self::restore(Options::default(), Source::default());
        self.options.receipts = receipts;
    }

    /// Returns whether a member may offer earlier messages. Only the admitter may, and only once.
    pub(crate) fn accept_history(&mut self, cx: &mut Context, from: SigningPublic) -> bool {
        let is_admitter = self.options.history_from == Some(from);
        if is_admitter {
            self.change(cx, |options| options.history_from = None);
        }
        is_admitter
    }

    /// Adopts a timer if it is newer than the current one.
    pub(crate) fn apply_timer(&mut self, cx: &mut Context, from: &Member, new: Timer, now_ms: u64) {
        if new > (self.options.timer_version, self.options.lifetime_s) {
            self.replace_timer(cx, from, new, now_ms);
        }
    }

    /// Describes the timer for a summary.
    pub(crate) fn describe_timer(&self) -> Setting {
        let lifetime_s = self.options.lifetime_s.map_or(0, u64::from);
        self.timer_source
            .describe(self.options.timer_version, lifetime_s)
    }

    /// Adopts the timer in a member's summary, if it wins.
    pub(crate) fn compare_timer(
        &mut self,
        cx: &mut Context,
        member: &Member,
        theirs: Setting,
        now_ms: u64,
    ) {
        let timer = match u32::try_from(theirs.value) {
            Ok(0) => (theirs.version, None),
            Ok(seconds @ LIFETIME_S_MIN..=LIFETIME_S_MAX) => (theirs.version, Some(seconds)),
            _ => return,
        };
        let (ours, from) = (self.describe_timer(), &member.keys);
        match self.timer_source.compare(ours, theirs, &from.signing) {
            Verdict::Same | Verdict::Keep => {}
            // A newcomer has no timer until it has read its first copies.
            Verdict::Yield if !cx.outbox.has_copies_for(&from.noise) => {
                self.replace_timer(cx, member, timer, now_ms);
            }
            Verdict::Yield | Verdict::ByVersion => self.apply_timer(cx, member, timer, now_ms),
        }
    }

    /// Sends the timer to a member whose message used a different lifetime.
    pub(crate) fn correct_timer(
        &self,
        cx: &mut Context,
        from: DeviceKeys,
        attributes: &Attributes,
        now_ms: u64,
    ) {
        let differs =
            attributes.serial.is_some() && attributes.lifetime_s != self.options.lifetime_s;
        if differs && !cx.outbox.has_waiting_for(&from.noise) {
            self.pass_on_timer(cx, from, now_ms);
        }
    }

    /// Sends the timer to a member that may lack it, unless it came only from a removed device. If
    /// that may yet turn out, a member that has announced itself takes it from a summary instead.
    pub(crate) fn pass_on_timer(&self, cx: &mut Context, to: DeviceKeys, now_ms: u64) {
        let is_withheld = match cx.members.has_announced(&to.signing) {
            true => self.timer_source.is_unconfirmed(&cx.own_key()),
            false => self.timer_source.is_orphaned(),
        };
        if !is_withheld {
            self.send_timer(cx, to, now_ms);
        }
    }

    /// Sends the timer to a member, unless it has never been set.
    pub(crate) fn send_timer(&self, cx: &mut Context, to: DeviceKeys, now_ms: u64) {
        let (version, lifetime_s) = (self.options.timer_version, self.options.lifetime_s);
        if let (1.., Ok(id)) = (version, cx.identity.next_body_id(now_ms)) {
            let mut attributes = Attributes::default();
            attributes.version = version;
            let body = attributes.add_to(&Action::SetTimer { lifetime_s }.to_body(id));
            cx.send(body, &[to], now_ms);
        }
    }

    /// Adopts a timer, even an older one. The version limit grows with the clock, so that no member
    /// can block changes by using the highest version.
    fn replace_timer(&mut self, cx: &mut Context, from: &Member, new: Timer, now_ms: u64) {
        let (known, (version, lifetime_s)) = (self.options, new);
        if version > GROUP_NAME_VERSION_MAX.saturating_add(now_ms) {
            return;
        }
        self.change(cx, |of| (of.timer_version, of.lifetime_s) = new);
        self.timer_source = Source::of(&from.keys.signing);
        if lifetime_s != known.lifetime_s {
            cx.log(MemberChange {
                seen_ms: now_ms,
                member: from.keys.signing,
                name: from.name.clone(),
                kind: MemberChangeKind::TimerSet(lifetime_s),
            });
        }
    }

    fn change(&mut self, cx: &mut Context, change: impl FnOnce(&mut Options)) {
        let mut options = self.options;
        change(&mut options);
        if options != self.options {
            self.options = options;
            cx.save(Change::ConversationSaved(options));
        }
    }
}
