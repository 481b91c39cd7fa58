//! Passes the reports of the relays' tasks to the state machine, also while the group closes.

use std::time::Instant;

use sealpost_protocol::key::NoisePublic;
use tokio::sync::oneshot;

use super::call::Input;
use super::{Actor, End};
use crate::core::group::step::PushOutcome;
use crate::core::status::{ConnectFailure, Connection};
use crate::net::session::Report;
use crate::net::vetting::VetError;
use crate::os::system_rng;

impl Actor {
    pub(super) fn feed_report(&mut self, relay: NoisePublic, report: Report, now_ms: u64) {
        let (device, mut tasks) = (&mut self.group.device, self.sessions.get(relay));
        if let (Some(tasks), Some(is_answer)) = (&mut tasks, is_push_answered(&report)) {
            tasks.handle_push_report(is_answer);
        }
        match report {
            // A receiver that is idle for no reason is new, retired or waiting for its address.
            Report::Connection(Connection::Disconnected(None)) => {}
            Report::Connection(connection) => device.handle_connection(relay, connection),
            Report::Started(session) => {
                let Some(tasks) = tasks else { return };
                device.handle_session_started(relay, session);
                // Detect copies of this device by sending a run marker to its own inbox. A program
                // that only sends skips this, because it would exit before the marker comes back.
                if !device.receives_for_sending() {
                    device.handle_look_for_copy_on(relay);
                }
                tasks.handle_started(session);
            }
            Report::Drained(session) => device.handle_inbox_drained(session),
            Report::Ended(session, connection) => device.handle_session_ended(session, connection),
            Report::Delivered {
                session,
                blob,
                envelope,
                outcome,
                place,
            } => {
                let Some(tasks) = tasks else { return };
                tasks.hold_permit(place);
                device.handle_decrypted(session, blob, envelope, outcome);
            }
            Report::BadFrame => device.handle_bad_frame(now_ms),
            Report::Pushed(push, outcome) => {
                device.handle_push_outcome(push, outcome, now_ms, &mut system_rng());
            }
            Report::Rejected(push, rejection) => {
                device.handle_push_rejection(push, rejection, now_ms, &mut system_rng());
            }
            Report::Skipped(push) => device.handle_push_skipped(push),
            Report::BatchSupport(has_batches) => device.handle_batch_support(relay, has_batches),
            Report::Registration(rejection) => device.handle_registration(relay, rejection),
            Report::TrueSealRelay(key) => {
                // This is only a cache. Without it, the next start probes both relay dialects.
                let _ = self.group.store.set_trueseal_relay(key);
            }
        }
    }

    /// Records the check of a received address. After a success, the next commit dials it.
    pub(super) fn feed_vetting(&mut self, relay: NoisePublic, outcome: Result<(), VetError>) {
        self.shared.tasks.note_step();
        let device = &mut self.group.device;
        device.handle_address_refused(relay, matches!(outcome, Err(VetError::NeedsApproval)));
        let connection = match outcome {
            Ok(()) => Connection::Connecting,
            Err(VetError::NeedsApproval) => Connection::Disconnected(Some(ConnectFailure::NoRelay)),
            Err(VetError::Unreachable(connection)) => connection,
        };
        device.handle_connection(relay, connection);
    }

    /// Spreads the unconfirmed copies over all relays and finishes registering, for up to
    /// `close_timeout`. Nothing more is received, and calls fail as if the group were closed.
    pub(super) fn close(&mut self, closed: oneshot::Sender<()>) -> End {
        let mut end = End {
            closed: vec![closed],
        };
        let deadline = Instant::now() + self.close_timeout;
        self.group.device.handle_closing(self.clock.now_ms());
        self.commit(Vec::new());
        while self.sessions.expects_answers(&self.group.device)
            && let Some(left) = deadline.checked_duration_since(Instant::now())
            && let Ok(first) = self.inputs.recv_timeout(left)
        {
            let inputs = std::iter::once(first).chain(self.inputs.try_iter());
            for input in Vec::from_iter(inputs) {
                match input {
                    Input::Abandon => return end,
                    Input::Close(closed) => end.closed.push(closed),
                    // A drained inbox must not count as read, as its blobs are ignored.
                    Input::Session {
                        report: Report::Started(_) | Report::Delivered { .. } | Report::Drained(_),
                        ..
                    } => {}
                    Input::Session { .. } => drop(self.feed(input)),
                    _ => {}
                }
            }
            self.commit(Vec::new());
        }
        self.sessions
            .finish_registering(deadline, &self.group.device);
        end
    }
}

/// For the report of a push, returns whether the relay answered it.
const fn is_push_answered(report: &Report) -> Option<bool> {
    match report {
        Report::Pushed(_, PushOutcome::Unanswered) | Report::Skipped(_) => Some(false),
        Report::Pushed(..) | Report::Rejected(..) => Some(true),
        _ => None,
    }
}
