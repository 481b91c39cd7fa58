//! Keeps the relay up to date with the group's [`AccessPlan`], and repeats refused pushes with a
//! delivery token.
//!
//! One task does both, so that a new member's key is registered before the message that admits it
//! is pushed again. Every repeated push gets exactly one outcome.

use std::collections::VecDeque;
use std::time::Duration;

use sealpost_protocol::access::{DeliveryToken, InboxProof, MemberToken};
use sealpost_protocol::extension::{Rejection, Request};
use sealpost_protocol::frame::Refusal;
use tokio::sync::mpsc::UnboundedReceiver;
use tokio::time::{Instant, sleep_until};

use super::backoff::Failures;
use super::extension::ExtensionSession;
use super::{Report, Reporter, Route, SessionFault, batch};
use crate::core::group::relays::relay_access::AccessPlan;
use crate::core::group::step::{Push, PushOutcome};
use crate::core::status::ConnectFailure;
use crate::net::dial::Dialler;
use crate::net::timing::Timing;
use crate::os::system_rng;
use crate::os::tasks::idle;

/// How often a registration is renewed, so that it doesn't expire under a long Receive Session.
const RENEWAL_INTERVAL: Duration = Duration::from_hours(24);

/// The sender of a channel. Dropping it wakes the caller that is waiting for a registration.
pub(crate) type Waiter = Box<dyn Send + Sync>;

/// A command for the [`Registrar`].
pub(crate) enum Job {
    /// Sets the relay and the access plan that later jobs use.
    SetTarget(Box<(Route, AccessPlan)>),
    /// Sends the access plan to the relay. The waiter, if any, is dropped after the first attempt.
    Register(Option<Waiter>),
    /// Retries a push or the rest of a batch after a temporary refusal, with a delivery token.
    Repeat(Vec<Push>, Refusal),
}

/// The task that registers the group with its relay and retries refused pushes.
pub(crate) struct Registrar {
    report: Reporter,
    dialler: Dialler,
    timing: Timing,
    failures: Failures,
    target: Option<Box<(Route, AccessPlan)>>,
    session: Option<ExtensionSession>,
    /// Whether the relay turned out to have no extensions. Each [`Job::Register`] resets this.
    is_unsupported: bool,
    is_registered: bool,
    /// When the next registration is due.
    register_at: Option<Instant>,
    /// The member token that the relay accepted.
    member_token: Option<MemberToken>,
    repeats: VecDeque<(Vec<Push>, Refusal)>,
    waiters: Vec<Waiter>,
}

impl Registrar {
    pub(crate) fn new(report: Reporter, dialler: Dialler, timing: Timing) -> Self {
        Self {
            report,
            dialler,
            timing,
            failures: Failures::default(),
            target: None,
            session: None,
            is_unsupported: false,
            is_registered: false,
            register_at: None,
            member_token: None,
            repeats: VecDeque::new(),
            waiters: Vec::new(),
        }
    }

    /// Runs until all senders of `jobs` are dropped.
    pub(crate) async fn run(mut self, mut jobs: UnboundedReceiver<Job>) {
        loop {
            let linger = Instant::now() + self.timing.push_linger;
            let linger = self.session.as_ref().map(|_| linger);
            let wake_at = linger.into_iter().chain(self.register_at).min();
            tokio::select! {
                job = idle(jobs.recv()) => match job {
                    Some(job) => self.accept(job),
                    None => return,
                },
                () = sleep_until(wake_at.unwrap_or_else(Instant::now)), if wake_at.is_some() => {
                    self.session = None;
                }
            }
            while let Ok(job) = jobs.try_recv() {
                self.accept(job);
            }
            let is_due = self
                .register_at
                .take_if(|at| *at <= Instant::now())
                .is_some();
            self.is_registered &= !is_due;
            if is_due || !self.repeats.is_empty() {
                self.attempt().await;
            }
        }
    }

    fn accept(&mut self, job: Job) {
        match job {
            Job::SetTarget(target) => {
                let relay = &target.0.relay;
                if self
                    .target
                    .as_ref()
                    .is_none_or(|last| last.0.relay != *relay)
                {
                    (self.session, self.member_token) = (None, None);
                    self.is_unsupported = false;
                }
                self.target = Some(target);
                self.is_registered = false;
            }
            Job::Register(waiter) => {
                self.is_unsupported = false;
                self.register_at = Some(Instant::now());
                self.waiters.extend(waiter);
            }
            Job::Repeat(pushes, refusal) => self.repeats.push_back((pushes, refusal)),
        }
    }

    async fn attempt(&mut self) {
        if let Some(target) = self.target.take() {
            if let Err(fault) = self.run_session(&target.0, &target.1).await {
                tracing::debug!(?fault, "the extension session failed");
                self.retry_later();
            }
            self.target = Some(target);
        }
        self.waiters.clear();
        for (pushes, refusal) in self.repeats.drain(..) {
            let refused = |id| Report::Pushed(id, PushOutcome::Refused(refusal));
            batch::report_failed(&self.report, &pushes, refused);
        }
    }

    fn retry_later(&mut self) {
        self.is_registered = false;
        let delay = self.failures.delay(
            self.timing,
            ConnectFailure::SomethingElse.into(),
            &mut system_rng(),
        );
        self.register_at = Some(Instant::now() + delay);
    }

    /// Registers if necessary and retries the pushes in `repeats`. Unanswered ones stay there.
    async fn run_session(&mut self, route: &Route, plan: &AccessPlan) -> Result<(), SessionFault> {
        if self.is_unsupported || (plan.is_empty() && self.repeats.is_empty()) {
            return Ok(());
        }
        let young = self
            .session
            .take()
            .filter(|open| open.age() < self.timing.push_start);
        let session = match young {
            Some(session) => Some(session),
            None => ExtensionSession::open(&self.dialler, &self.timing, &route.relay).await?,
        };
        let Some(mut session) = session else {
            self.is_unsupported = true;
            (self.report)(Report::Registration(None));
            return Ok(());
        };
        // Only `Unavailable` can be caused by an unregistered key. If no push was refused for that
        // reason, retry the pushes first, so that they don't wait for the registration.
        let is_unavailable = |(_, refusal): &(Vec<Push>, Refusal)| *refusal == Refusal::Unavailable;
        if !self.repeats.iter().any(is_unavailable) {
            self.repeat(&mut session, route).await?;
        }
        if !self.is_registered {
            self.register(&mut session, route, plan).await?;
        }
        self.repeat(&mut session, route).await?;
        self.session = Some(session);
        Ok(())
    }

    async fn repeat(
        &mut self,
        session: &mut ExtensionSession,
        route: &Route,
    ) -> Result<(), SessionFault> {
        while let Some((pushes, _)) = self.repeats.front_mut()
            && let Some(request) = with_tokens(pushes, route, self.member_token.clone())
        {
            let response = session.request(&request).await?;
            let rejection = batch::report_stored(&self.report, pushes, response)?;
            if let Some(rejection) = rejection {
                batch::report_failed(&self.report, pushes, |id| Report::Rejected(id, rejection));
            }
            // The token may have been revoked since the relay accepted it.
            if matches!(
                rejection,
                Some(Rejection::TokenUnknown | Rejection::NotRegistered)
            ) {
                self.is_registered = false;
            }
            self.repeats.pop_front();
        }
        Ok(())
    }

    async fn register(
        &mut self,
        session: &mut ExtensionSession,
        route: &Route,
        plan: &AccessPlan,
    ) -> Result<(), SessionFault> {
        let group = self.register_group(session, plan).await?;
        let (device, relay) = (&route.device, route.relay.public_key());
        let proof = InboxProof::new(device, relay, session.handshake_hash());
        let request = Request::SetDeliveryTokens {
            inbox: device.public(),
            proof: proof.ok_or(ConnectFailure::WrongKey)?,
            tokens: plan.delivery_tokens(device),
        };
        let inbox = session.command(&request).await?;
        let rejection = match (group, inbox) {
            (Some(Rejection::DeviceQuota), _)
            | (Some(Rejection::TokenUnknown), Some(Rejection::NotRegistered)) => group,
            (_, Some(Rejection::NotRegistered)) if !plan.is_joining() => inbox,
            // An unknown member token is harmless while this device's key is registered. It is
            // expected, because the token changes whenever a member is removed.
            _ => None,
        };
        (self.report)(Report::Registration(rejection));
        // A joining device needs no retry: its admission changes the plan, which is then sent
        // again.
        let is_inbox_rejected = inbox.is_some() && !plan.is_joining();
        if rejection.is_some() || is_inbox_rejected || group == Some(Rejection::Unavailable) {
            self.retry_later();
        } else {
            self.is_registered = true;
            self.failures.reset();
            self.register_at = Some(Instant::now() + RENEWAL_INTERVAL);
        }
        Ok(())
    }

    /// Tries the plan's tokens until one registers the group. If none does, returns the first
    /// rejection other than `TokenUnknown`, or else `TokenUnknown`.
    async fn register_group(
        &mut self,
        session: &mut ExtensionSession,
        plan: &AccessPlan,
    ) -> Result<Option<Rejection>, SessionFault> {
        let mut outcome = None;
        self.member_token = None;
        for (request, member_token) in plan.registrations() {
            let rejection = session.command(&request).await?;
            if rejection.is_none() || self.member_token.is_none() {
                let is_known = rejection != Some(Rejection::TokenUnknown);
                self.member_token = is_known.then(|| member_token.clone());
                outcome = rejection;
            }
            if rejection.is_none() {
                break;
            }
        }
        Ok(outcome)
    }
}

/// Returns the request that repeats `pushes`, if there are any. A single push doesn't become a
/// batch, which the relay may not take.
fn with_tokens(
    pushes: &[Push],
    route: &Route,
    member_token: Option<MemberToken>,
) -> Option<Request> {
    let (recipient, relay) = (pushes.first()?.recipient, route.relay.public_key());
    let delivery_token = DeliveryToken::to_recipient(&route.device, &recipient, relay);
    if let [push] = pushes {
        return Some(Request::Push {
            recipient,
            envelope: push.envelope.clone(),
            delivery_token,
            member_token,
        });
    }
    let mut batch = batch::of(pushes)?;
    (batch.delivery_token, batch.member_token) = (delivery_token, member_token);
    Some(Request::PushBatch(batch))
}
