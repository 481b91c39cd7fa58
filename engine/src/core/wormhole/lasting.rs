//! How a lasting wormhole begins, backs off, stops and ends.
//!
//! After a refusal, the wormhole reports the problem and retries later. After a permanent error it
//! stops: it keeps its state and sends nothing until the user ends it or retries. To end, it sends
//! the peer a final message, and leaves the mailbox once the peer has acknowledged that.

use rand_core::CryptoRng;
use sealpost_protocol::wormhole::frame::{ClientFrame, Refusal};
use sealpost_protocol::wormhole::{Lasting, Phase};

use super::connection::ConnectionState;
use super::machine::Wormhole;
use super::step::{WormholeEffect, WormholeEnd};
use super::{SendError, timing};
use crate::core::timing::doubled_ms;

/// Why a lasting wormhole doesn't get on at its server, which is tried again.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum WormholeTrouble {
    /// The mailbox holds as much as it may: the peer has to fetch something.
    MailboxFull,
    /// The server says that it isn't to be used.
    Unwelcome,
    /// A message is longer than the server takes: another server may take it.
    TooLarge {
        /// Its place, from 0.
        number: u64,
    },
    /// The server refused.
    Refused,
}

impl WormholeTrouble {
    /// A stable name for each kind.
    #[must_use]
    pub const fn code(self) -> &'static str {
        match self {
            Self::MailboxFull => "mailboxFull",
            Self::Unwelcome => "unwelcome",
            Self::TooLarge { .. } => "tooLarge",
            Self::Refused => "refused",
        }
    }
}

impl Wormhole {
    /// What a refusal of what a lasting wormhole says means.
    pub(super) fn trouble_of(&self, refusal: Refusal) -> WormholeTrouble {
        match refusal {
            Refusal::MailboxFull => WormholeTrouble::MailboxFull,
            Refusal::MessageTooLong => self.too_large(),
            _ => WormholeTrouble::Refused,
        }
    }

    /// What is too long is the first that the server hasn't got: it took those before it.
    pub(super) fn too_large(&self) -> WormholeTrouble {
        match self.outbox.to_send(0).next().map(|message| &message.phase) {
            Some(Phase::Number(number)) => WormholeTrouble::TooLarge { number: *number },
            _ => WormholeTrouble::Refused,
        }
    }

    /// Says what this side is called, as the first message of a lasting wormhole.
    ///
    /// # Errors
    ///
    /// See [`SendError`].
    pub(crate) fn greet(&mut self, name: &str, rng: &mut impl CryptoRng) -> Result<(), SendError> {
        self.enqueue(&Lasting::hello(name), rng).map(drop)
    }

    /// Ends a lasting wormhole on both sides: the peer is told, and this side leaves once it
    /// knows. Nothing can be sent any more, and what still comes is passed over.
    ///
    /// # Errors
    ///
    /// See [`SendError`]; [`Wormhole::close`] leaves at once and tells nobody.
    pub(crate) fn say_goodbye(
        &mut self,
        now_ms: u64,
        rng: &mut impl CryptoRng,
    ) -> Result<(), SendError> {
        if self.row.ending_since_ms.is_some() {
            return Ok(());
        }
        self.enqueue_unbounded(&Lasting::end(), rng)?;
        self.row.ending_since_ms = Some(now_ms);
        self.is_row_changed = true;
        self.handle_online(now_ms, rng);
        Ok(())
    }

    /// The peer has ended it, and takes nothing that it hasn't taken.
    pub(super) fn ended_by_peer(&mut self) {
        self.drop_kept();
        self.end(WormholeEnd::ByPeer);
    }

    /// Leaves once the peer knows that this is the end, or has not been heard of for too long.
    pub(super) fn look_at_end(&mut self, now_ms: u64) {
        let Some(since_ms) = self.row.ending_since_ms else {
            return;
        };
        let is_late = since_ms.saturating_add(timing::ENDING_MAX_MS) <= now_ms;
        if self.outbox.is_empty() {
            self.end(WormholeEnd::Done);
        } else if is_late {
            self.drop_kept();
            self.end(WormholeEnd::Cancelled);
        }
    }

    pub(super) fn next_end(&self) -> Option<u64> {
        let since_ms = self.row.ending_since_ms.filter(|_| self.row.end.is_none());
        since_ms.map(|since_ms| since_ms.saturating_add(timing::ENDING_MAX_MS))
    }

    /// The server refused: it is tried again, each time later.
    pub(super) fn put_off(
        &mut self,
        trouble: WormholeTrouble,
        now_ms: u64,
        rng: &mut impl CryptoRng,
    ) {
        self.trouble = Some(trouble);
        self.delay_ms = doubled_ms(
            timing::RECONNECT_FIRST_MS,
            self.refusals,
            timing::RECONNECT_MAX_MS,
        );
        self.refusals = self.refusals.saturating_add(1);
        self.reconnect(now_ms, rng);
    }

    /// What keeps it from getting on at its server, if something does.
    #[must_use]
    pub(crate) const fn trouble(&self) -> Option<WormholeTrouble> {
        self.trouble
    }

    /// How many own messages the server isn't known to have, and how many it has that the peer
    /// isn't known to have.
    #[must_use]
    pub(crate) fn waiting(&self) -> (usize, usize) {
        let unstored = self.outbox.unstored();
        (unstored, self.outbox.len().saturating_sub(unstored))
    }

    /// Whether the mailbox is open and compared: what is sent goes at once.
    #[must_use]
    pub(crate) const fn is_open(&self) -> bool {
        matches!(&self.state, ConnectionState::Up(open) if open.has_opened)
    }

    /// What can't get better by itself: nothing is said any more.
    pub(super) fn stop(&mut self) {
        self.is_over = true;
        self.held.clear();
        self.step.effects.push(WormholeEffect::Disconnect);
        self.state = ConnectionState::Opening;
    }

    /// Tries a lasting wormhole again that has stopped.
    pub(crate) fn try_again(&mut self, now_ms: u64, rng: &mut impl CryptoRng) {
        if !self.row.end.is_some_and(WormholeEnd::is_stop) {
            return;
        }
        self.row.end = None;
        self.is_over = false;
        self.is_row_changed = true;
        self.state = ConnectionState::Down { at_ms: now_ms };
        self.handle_timer(now_ms, rng);
    }

    /// Whether messages of the peer are taken. The server keeps those that come while they
    /// aren't, and they are fetched again.
    pub(crate) fn set_taking(&mut self, is_taking: bool, now_ms: u64, rng: &mut impl CryptoRng) {
        self.is_taking = is_taking;
        if !is_taking && !self.held.is_empty() {
            // What comes before it isn't taken either, so that no gap in front of it is real.
            self.held.clear();
            self.has_passed_over = true;
        }
        if is_taking && std::mem::take(&mut self.has_passed_over) && !self.is_over {
            self.reconnect(now_ms, rng);
            self.handle_online(now_ms, rng);
        }
    }

    /// Whether messages of the peer are taken.
    #[cfg(test)]
    pub(crate) const fn is_taking(&self) -> bool {
        self.is_taking
    }

    /// The clock jumped, or the server is somewhere else: whatever was measured is worth
    /// nothing, and a connection is opened anew.
    pub(crate) fn handle_clock_jump(&mut self, now_ms: u64, rng: &mut impl CryptoRng) {
        if self.is_over {
            return;
        }
        self.reconnect(now_ms, rng);
        self.handle_online(now_ms, rng);
    }

    /// Says, before the mailbox is left, what is done with: the peer waits to know it. Whoever
    /// ends it here has read nothing since, and says nothing, unless the peer has ended it too
    /// and waits to hear that this is known.
    pub(super) fn acknowledge_all(&mut self) {
        let is_ending = self.row.ending_since_ms.is_some();
        if is_ending && self.row.end != Some(WormholeEnd::ByPeer) {
            return;
        }
        let (Some(side), Some(seqnum)) = (self.row.peer.clone(), self.row.done) else {
            return;
        };
        let welcome = self.connection().and_then(|open| open.welcome.as_ref());
        if !welcome.is_some_and(|welcome| welcome.numbers) {
            return;
        }
        self.owes_number = false;
        self.open_mailbox();
        self.send_frame(ClientFrame::Acknowledge { side, seqnum });
    }
}
