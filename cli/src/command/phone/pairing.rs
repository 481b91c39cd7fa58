//! `phone pair`: from a QR code to a paired phone.
//!
//! A profile has one pairing at a time, which the window or another command can replace. This
//! command starts a new one, and checks that it is still that one before it confirms or cancels.

use std::time::Duration;

use sealpost_client::view::{
    self, GroupView, PhonePairingClosed, PhonePairingStep, PhonePairingView, PhoneSharingView,
};
use serde_json::{Value, json};
use tokio::time::{Instant, sleep, timeout};

use super::Phones;
use crate::arguments::PhonePair;
use crate::countdown::{Countdown, seconds_until};
use crate::failure::{Exit, Failure};
use crate::interrupt::interrupted;
use crate::invocation::pause;
use crate::question::{Prompt, Question};
use crate::report::{PhoneReport, Report, SharingReport};

/// How long the reason for the end of a pairing may come after the end.
const OUTCOME_TIMEOUT: Duration = Duration::from_secs(10);

const CERTIFICATE_POLL_INTERVAL: Duration = Duration::from_millis(250);

const DIGITS: Question = Question {
    id: "phone-digits",
    ..Question::new("digits")
};

struct Pairing<'a> {
    phones: Phones<'a>,
    args: &'a PhonePair,
    /// The expiry of the code. It identifies the pairing, which has no id.
    expires_at_ms: u64,
}

pub(super) async fn run(phones: Phones<'_>, args: &PhonePair) -> Result<(), Failure> {
    let (api, end) = (phones.api, interrupted());
    let groups = phones.group_ids(&args.groups).await?;
    let earlier = phones.all().await?;
    let instead_of = match &args.again {
        Some(wanted) => Some(phones.find(wanted).await?.phone),
        None => None,
    };
    if instead_of.is_none() && !earlier.is_empty() {
        phones.output.note("phone-pair-again", &Value::Null);
    }
    let request = view::StartPhonePairing {
        instead_of,
        group: groups.first().cloned(),
        route: None,
    };
    start_or_restore(phones, args, request).await?;
    let state = api.state().await?.phones;
    let started = state.pairing.ok_or_else(|| failure(state.pairing_closed))?;
    let pairing = Pairing {
        phones,
        args,
        expires_at_ms: started.expires_at_ms,
    };
    let outcome = tokio::select! {
        biased;
        () = end => Err(Failure::new("phone-pairing-cancelled", Exit::Interrupted)),
        outcome = pairing.follow(groups) => outcome,
    };
    if outcome.is_err() {
        pairing.cancel().await;
    }
    let continued = outcome?;
    let is_it = |phone: &PhoneReport| {
        continued.as_ref() == Some(&phone.phone)
            || earlier.iter().all(|known| known.phone != phone.phone)
    };
    let paired = phones.all().await?.into_iter().rfind(is_it);
    phones.output.print_all(paired.map(Report::PhonePaired))
}

/// Starts the pairing. If that fails, it restores the address and the port, so that a typing
/// mistake doesn't cut off the phones that are paired already.
async fn start_or_restore(
    phones: Phones<'_>,
    args: &PhonePair,
    request: view::StartPhonePairing,
) -> Result<(), Failure> {
    let address = phones.api.phone_settings().await?.https_address;
    let port = phones.api.state().await?.phones.port;
    let started = start(phones, args, request).await;
    if started.is_err() {
        // The first error says more than a second one.
        let _ = phones.api.cancel_phone_pairing().await;
        if args.https.is_some() {
            let _ = phones.set_address(address).await;
        }
        if args.listen.port.is_some() && port != 0 {
            let _ = phones.set_port(port).await;
        }
    }
    started
}

async fn start(
    phones: Phones<'_>,
    args: &PhonePair,
    request: view::StartPhonePairing,
) -> Result<(), Failure> {
    // An earlier code would be kept otherwise, and some phone may have used it already.
    phones.api.cancel_phone_pairing().await?;
    if args.https.is_some() {
        phones.set_address(args.https.clone()).await?;
    }
    if let Some(port) = args.listen.port {
        phones.set_port(port).await?;
    }
    tokio::select! {
        started = phones.api.start_phone_pairing(request) => Ok(started?),
        failure = note_certificate_wait(phones) => Err(failure),
    }
}

/// Says why the start takes long, if it does. Returns only when the user interrupts that wait.
async fn note_certificate_wait(phones: Phones<'_>) -> Failure {
    let end = interrupted();
    let waits = |state: view::AppView| state.phones.waits_for_certificate;
    while !phones.api.state().await.is_ok_and(waits) {
        sleep(CERTIFICATE_POLL_INTERVAL).await;
    }
    phones.output.note("https-waiting", &Value::Null);
    end.await;
    Failure::new("phone-pairing-cancelled", Exit::Interrupted)
}

impl Pairing<'_> {
    /// Follows the pairing until the phone is paired. Without `groups`, it sees the default ones.
    /// Returns the id of the known phone that was paired again, which the window can choose too.
    async fn follow(&self, groups: Vec<String>) -> Result<Option<String>, Failure> {
        let Phones { api, output } = self.phones;
        if !groups.is_empty() {
            let sharing = PhoneSharingView {
                groups,
                later: false,
            };
            api.set_phone_sharing(view::SetPhoneSharing {
                phone: None,
                sharing,
            })
            .await?;
        }
        let (mut countdown, mut prompt) = (Countdown::new(output), Prompt::new(DIGITS, output));
        let (mut lines, mut printed, mut continued) = (None, None, None);
        let (mut is_accepted, mut is_confirmed) = (self.args.yes, false);
        loop {
            let state = api.state().await?;
            let Some(pairing) = state.phones.pairing.filter(|one| self.is_own(one)) else {
                return self.outcome().await.map(|()| continued);
            };
            continued.clone_from(&pairing.instead_of);
            let (step, expires_at_ms) = (pairing.step, pairing.expires_at_ms);
            if printed.replace(step) != Some(step) {
                countdown.end();
                prompt.end_line();
                self.print(pairing, &state.groups)?;
            }
            let is_asking = step == PhonePairingStep::Compare && !is_accepted;
            match step {
                PhonePairingStep::Code => countdown.show(expires_at_ms),
                PhonePairingStep::Compare if is_asking => prompt.show()?,
                PhonePairingStep::Compare if !is_confirmed => {
                    api.confirm_phone().await?;
                    is_confirmed = true;
                }
                _ => {}
            }
            tokio::select! {
                _ = timeout(Duration::from_secs(1), api.next_event()) => {}
                answer = DIGITS.answer(&mut lines, output), if is_asking => {
                    is_accepted = answer?;
                    prompt.answered();
                    if !is_accepted {
                        return Err(failure(Some(PhonePairingClosed::Declined)));
                    }
                }
            }
        }
    }

    /// Waits for the reason why the pairing has ended.
    async fn outcome(&self) -> Result<(), Failure> {
        let api = self.phones.api;
        let deadline = Instant::now() + OUTCOME_TIMEOUT;
        loop {
            let phones = api.state().await?.phones;
            match phones.pairing_closed {
                Some(PhonePairingClosed::Paired) => return Ok(()),
                None if phones.pairing.is_some() => {
                    return Err(failure(Some(PhonePairingClosed::Cancelled)));
                }
                None if Instant::now() < deadline && !api.is_holder().await => pause(api).await,
                closed => return Err(failure(closed)),
            }
        }
    }

    fn print(&self, pairing: PhonePairingView, groups: &[GroupView]) -> Result<(), Failure> {
        let output = self.phones.output;
        match (pairing.step, pairing.link) {
            (PhonePairingStep::Code, Some(url)) => {
                if !self.args.no_qr {
                    output.draw(&url)?;
                }
                output.print(Report::PhoneCode {
                    https: url.starts_with("https:"),
                    url,
                    expires_at_ms: self.expires_at_ms,
                    seconds: seconds_until(self.expires_at_ms),
                })
            }
            (PhonePairingStep::Compare, _) => output.print(Report::PhoneDigits {
                name: pairing.name.unwrap_or_default(),
                digits: pairing.digits.unwrap_or_default(),
                sharing: SharingReport::new(&pairing.sharing, groups),
            }),
            (PhonePairingStep::Finishing, _) => output.print(Report::PhoneConfirmed),
            _ => Ok(()),
        }
    }

    /// Withdraws the code, and closes a port that was opened only for it. If that fails, the code
    /// expires by itself.
    async fn cancel(&self) {
        let api = self.phones.api;
        let Ok(state) = api.state().await else {
            return;
        };
        let is_due = match state.phones.pairing {
            Some(pairing) => self.is_own(&pairing),
            // After any other end, a phone has yet to learn of it, or a new pairing is starting.
            None => state.phones.pairing_closed == Some(PhonePairingClosed::Expired),
        };
        if is_due {
            let _ = api.cancel_phone_pairing().await;
        }
    }

    /// A later pairing expires later. This one's expiry moves only earlier, if the clock is set
    /// back, until the confirmation renews it.
    fn is_own(&self, pairing: &PhonePairingView) -> bool {
        pairing.expires_at_ms <= self.expires_at_ms || pairing.step == PhonePairingStep::Finishing
    }
}

/// Why no phone was paired. There is no reason if the app or the daemon has stopped.
fn failure(closed: Option<PhonePairingClosed>) -> Failure {
    match closed {
        None => Failure::new("phone-pairing-lost", Exit::Profile),
        Some(PhonePairingClosed::Expired) => Failure::new("phone-code-expired", Exit::TimedOut),
        Some(PhonePairingClosed::Declined) => Failure::new("phone-digits-differ", Exit::Refused),
        Some(reason) => {
            Failure::new("phone-not-paired", Exit::Refused).with("reason", json!(reason))
        }
    }
}
