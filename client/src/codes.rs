//! Short wormhole codes that a user dictates or types to transfer an invitation, a text or files.
//!
//! This module tracks the running exchanges and their relays, and the engine implements the
//! protocol ([`sealpost_engine::wormhole::hand_over`]). Codes are never stored. If the program exits
//! during an exchange, the next start reports that the code was lost.
//!
//! Invariants:
//! - An invitation's code is cancelled when the invitation closes, for any reason.
//! - A result that arrives after the user stopped waiting is discarded, and doesn't affect any
//!   exchange that was started since.
//! - Sending and receiving are independent of each other.
//! - A new exchange replaces a text in its direction, but never unfinished files.
//! - Accepted files need no key of the profile, so they outlast a lock. Nothing shows them meanwhile.

mod exchange;
mod files;
mod invitation;
mod link;
mod local_relay;
mod shared_address;
mod text;
mod view;

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, Weak};
use std::time::Duration;

pub use sealpost_engine::transfer::by_code::Server as CodeServer;
use sealpost_engine::transfer::by_code::{Exchange, FileStage, Server, Status};
pub use sealpost_engine::wormhole::CODE_LIFE_MS;
use sealpost_engine::wormhole::hand_over::{Parcel, Stage};
use tokio::sync::watch;
use tokio::time::{sleep, timeout};
use zeroize::Zeroizing;

pub use self::exchange::{CodeExchange, CodeProgress, CodeRequest};
pub use self::link::read_code_link;
pub use self::local_relay::LocalCodeRelay;
pub use self::shared_address::for_other_side;
use crate::context::{self, Context};
use crate::error::{Error, ErrorCode};
use crate::groups::Groups;
use crate::profile::settings::CODE_BEGUN;
use crate::relay::{EmbeddedRelay, web_url};
use crate::runtime::lock;
use crate::view::LostCode;

/// How long it is waited until the other side could be told.
const CONFIRM_TIMEOUT: Duration = Duration::from_secs(5);

/// How long locking or exiting waits for a cancelled transfer to remove its partial files.
const CLEANUP_TIMEOUT: Duration = Duration::from_secs(5);

pub(crate) struct Codes {
    context: Arc<Context>,
    groups: Arc<Groups>,
    relay: Arc<EmbeddedRelay>,
    this: Weak<Self>,
    state: Mutex<State>,
}

#[derive(Default)]
struct State {
    codes: BTreeMap<Which, HandedOver>,
    lost: Option<LostCode>,
}

/// Where a code is good.
struct Place {
    /// Where this device goes.
    server: Server,
    /// What the other device is told.
    told: Server,
    /// Whether it is the relay on this computer.
    is_here: bool,
}

impl Place {
    /// A relay that both devices reach at the same URL, unlike the embedded one.
    fn remote(server: impl Into<Server>) -> Self {
        let server = server.into();
        Self {
            told: server.clone(),
            server,
            is_here: false,
        }
    }
}

/// Something that is handed over. Gives it up when dropped.
struct HandedOver {
    window: Option<OfWindow>,
    exchange: Exchange,
    status: watch::Receiver<Status>,
    place: Place,
    expires_at_ms: u64,
    /// Why the app itself ended it.
    failure: Option<Error>,
    /// Whether [`Codes::take_outcome`] has returned its end.
    is_outcome_taken: bool,
    /// Whoever waits for it notices when it is dropped.
    hold: watch::Sender<()>,
}

/// The pairing window whose invitation a code stands for.
struct OfWindow {
    group: String,
    invitation: Zeroizing<String>,
}

/// Tells a hand-over from any that has come in its place.
#[derive(Clone)]
struct WaitedFor {
    status: watch::Receiver<Status>,
    held: watch::Receiver<()>,
}

impl WaitedFor {
    fn of(one: &HandedOver) -> Self {
        Self {
            status: one.status.clone(),
            held: one.hold.subscribe(),
        }
    }
}

impl HandedOver {
    /// Whether its end is still open.
    fn goes_on(&self) -> bool {
        self.failure.is_none() && self.status.borrow().standing.end().is_none()
    }

    fn has_files(&self) -> bool {
        self.status.borrow().files.is_some()
    }

    /// Whether its files were accepted and are unfinished. They no longer need the code's mailbox.
    fn is_transferring(&self) -> bool {
        self.has_files() && self.goes_on() && !is_offer_open(&self.status.borrow())
    }

    /// Whether it is this one that somebody waits for.
    fn is(&self, waited_for: &WaitedFor) -> bool {
        self.status.same_channel(&waited_for.status)
    }
}

/// The exchanges that can run at once. The first two carry an invitation, the others a text or files.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Which {
    Given,
    Taken,
    TextGiven,
    TextTaken,
}

impl State {
    /// The hand-over that somebody waits for, unless it was given up or replaced.
    fn held(&self, which: Which, waited_for: &WaitedFor) -> Option<&HandedOver> {
        self.codes.get(&which).filter(|one| one.is(waited_for))
    }

    fn visible(&self, which: Which, is_locked: bool) -> Option<&HandedOver> {
        let one = self.codes.get(&which);
        one.filter(|one| !(is_locked && one.has_files()))
    }

    fn begun(&self) -> Option<LostCode> {
        let (which, _) = self.codes.iter().find(|(_, one)| one.goes_on())?;
        Some(match which {
            Which::Given => LostCode::Given,
            Which::Taken => LostCode::Taken,
            Which::TextGiven | Which::TextTaken => LostCode::Text,
        })
    }
}

impl Codes {
    pub(crate) fn new(
        context: Arc<Context>,
        groups: Arc<Groups>,
        relay: Arc<EmbeddedRelay>,
    ) -> Arc<Self> {
        Arc::new_cyclic(|this| Self {
            context,
            groups,
            relay,
            this: this.clone(),
            state: Mutex::default(),
        })
    }

    /// Where a code is valid on the embedded relay. The caller holds the lifecycle lock.
    fn code_place_here(&self) -> Result<Place, Error> {
        let relay = self.relay.running().ok_or(ErrorCode::CodeDoorClosed)?;
        let port = self.relay.open_code_port(&relay)?;
        let own = self.relay.loopback();
        let address = self.relay.address().ok_or(ErrorCode::RelayAddressInvalid)?;
        Ok(Place {
            server: web_url(&own.to_string(), port)?.into(),
            told: web_url(address.host(), port)?.into(),
            is_here: true,
        })
    }

    fn state(&self) -> MutexGuard<'_, State> {
        lock(&self.state)
    }

    fn is_locked(&self) -> bool {
        self.context.opened().is_err()
    }

    /// Begins to hand something over in the stead of what was before, and looks after it.
    fn hand_over(
        &self,
        which: Which,
        place: Place,
        window: Option<OfWindow>,
        until_ms: u64,
        request: CodeRequest,
    ) -> WaitedFor {
        let life_ms = until_ms.saturating_sub(self.context.now_ms());
        let clock = Arc::clone(&self.context.setup.clock);
        let exchange = request.begin(place.server.clone(), life_ms, clock);
        let status = exchange.watch();
        let hold = watch::Sender::new(());
        let one = HandedOver {
            window,
            exchange,
            status,
            place,
            expires_at_ms: until_ms,
            failure: None,
            is_outcome_taken: false,
            hold,
        };
        let waited_for = WaitedFor::of(&one);
        let mut state = self.state();
        state.lost = None;
        state.codes.insert(which, one);
        drop(state);
        self.note_begun();
        tokio::spawn(follow(self.this.clone(), waited_for.status.clone()));
        self.context.changed();
        waited_for
    }

    /// When a code that is made or typed now expires.
    fn expiry_ms(&self) -> u64 {
        self.context.now_ms().saturating_add(CODE_LIFE_MS)
    }

    /// Waits for what the other side gives. Returns `None` for an offer of files.
    async fn arrival(&self, which: Which, waited_for: &WaitedFor) -> Result<Option<Parcel>, Error> {
        let is_settled = |status: &Status| {
            status.files.is_some()
                || matches!(status.standing.stage, Stage::Arrived | Stage::Over(_))
        };
        let seen = match waited_for.status.clone().wait_for(is_settled).await {
            Ok(seen) => seen.clone(),
            // The exchange's task has ended, because the app is closing.
            Err(_) => return Err(ErrorCode::CodeCancelled.into()),
        };
        match Error::of_exchange(&seen) {
            Some(error) if error.code == ErrorCode::CodeExpired => {
                Err(error.with_word("kind", "typed"))
            }
            Some(error) => Err(error),
            // It may have been given up in the same moment.
            None if seen.standing.end().is_some()
                || self.state().held(which, waited_for).is_none() =>
            {
                Err(ErrorCode::CodeCancelled.into())
            }
            None => Ok(seen.standing.arrived),
        }
    }

    /// Tells the other side that what it gave is here, and waits until it could be told.
    ///
    /// # Errors
    ///
    /// `code-cancelled` if it was given up meanwhile, or before.
    async fn confirm_taken(&self, which: Which, waited_for: &WaitedFor) -> Result<(), Error> {
        match self.state().held(which, waited_for) {
            Some(one) => one.exchange.keep(),
            None => return Err(ErrorCode::CodeCancelled.into()),
        }
        let WaitedFor { status, held } = &mut waited_for.clone();
        let told = async { while status.changed().await.is_ok() {} };
        let given_up = async { while held.changed().await.is_ok() {} };
        tokio::select! {
            () = told => {}
            () = given_up => {}
            () = sleep(CONFIRM_TIMEOUT) => {}
        }
        let held = self.state().held(which, waited_for).map(drop);
        held.ok_or_else(|| ErrorCode::CodeCancelled.into())
    }

    /// Takes one of them off the screen; what goes on is given up.
    pub(crate) fn drop_code(&self, which: Which) {
        self.drop_code_if(which, |_| true);
    }

    /// The same, if it is the one that is meant. Returns whether it was.
    fn drop_code_if(&self, which: Which, is_meant: impl FnOnce(&HandedOver) -> bool) -> bool {
        let mut state = self.state();
        if !state.codes.get(&which).is_some_and(is_meant) {
            return false;
        }
        let dropped = state.codes.remove(&which);
        drop(state);
        drop(dropped);
        self.note_begun();
        self.context.changed();
        true
    }

    /// The relay on this computer stops: codes that are valid there are spent.
    pub(crate) fn end_codes_here(&self) {
        let mut is_news = false;
        for one in self.state().codes.values_mut() {
            if one.place.is_here && one.goes_on() && !one.is_transferring() {
                one.failure = Some(ErrorCode::CodeDoorClosed.into());
                one.exchange.cancel();
                is_news = true;
            }
        }
        if is_news {
            self.note_begun();
            self.context.changed();
        }
    }

    /// Cancels the exchanges, to be reported as lost. Only an exit also cancels accepted files.
    pub(crate) async fn lose_codes(&self) {
        let is_exiting = matches!(self.context.stage(), context::Stage::Closed);
        let mut codes = {
            let mut state = self.state();
            let (kept, lost) = std::mem::take(&mut state.codes)
                .into_iter()
                .partition(|(_, one)| one.is_transferring() && !is_exiting);
            state.codes = lost;
            state.lost = state.begun();
            std::mem::replace(&mut state.codes, kept)
        };
        codes.values().for_each(|one| one.exchange.cancel());
        codes.retain(|_, one| one.has_files());
        for one in codes.into_values() {
            // The cleanup continues in the background for as long as the process runs.
            let _ = timeout(CLEANUP_TIMEOUT, one.exchange.close()).await;
        }
    }

    /// What an earlier run had begun is said, once.
    pub(crate) fn find_lost_code(&self) {
        let Some(profile) = self.context.profile() else {
            return;
        };
        // Files that have outlasted a lock are noted as begun, but aren't lost.
        let has_files = self.state().codes.values().any(HandedOver::has_files);
        if !has_files && let Some(lost) = CODE_BEGUN.get(&profile) {
            let _ = CODE_BEGUN.set(&profile, &None);
            self.state().lost = Some(lost);
        }
    }

    /// Puts away what was said of a code that is gone.
    pub(crate) fn dismiss_lost_code(&self) -> Result<(), Error> {
        self.state().lost = None;
        self.note_begun();
        self.context.changed();
        Ok(())
    }

    fn still_has(&self, status: &watch::Receiver<Status>) -> bool {
        let state = self.state();
        let mut all = state.codes.values();
        all.any(|one| one.status.same_channel(status))
    }

    /// Keeps whether something is going on, for a program that is ended in the middle.
    fn note_begun(&self) {
        let begun = self.state().begun();
        let Some(profile) = self.context.profile() else {
            return;
        };
        // What can't be kept is only not said later.
        let _ = CODE_BEGUN.update(&profile, |kept| *kept = begun);
    }
}

/// Tells the window whenever a hand-over moves.
async fn follow(codes: Weak<Codes>, mut status: watch::Receiver<Status>) {
    let mut done_bytes = 0;
    loop {
        let changed = status.changed().await;
        let Some(codes) = codes.upgrade() else { return };
        codes.context.changed();
        let now_done = (status.borrow().files.as_ref()).map_or(0, |files| files.done_bytes);
        if now_done > std::mem::replace(&mut done_bytes, now_done) {
            codes.context.note_progress();
        }
        let is_over = changed.is_err() || status.borrow_and_update().standing.end().is_some();
        if is_over {
            // What was lost with everything else stays noted.
            if codes.still_has(&status) {
                codes.note_begun();
            }
            return;
        }
    }
}

/// Whether files were offered, and the recipient can still accept them.
fn is_offer_open(status: &Status) -> bool {
    let files = status.files.as_ref();
    files.is_some_and(|files| files.stage == FileStage::Offered)
}

/// Reads name or address of a relay.
fn read_place(typed: &str) -> Result<Place, Error> {
    Ok(Place::remote(Server::read_typed(typed)?))
}
