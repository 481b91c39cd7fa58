//! The port that phones connect to: the web port of the relay on this computer.
//!
//! At start-up, the links first claim their mailboxes, then mailboxes without a link are removed,
//! and only then does the port open. The port number is chosen on first use and then kept, because
//! a phone's browser treats another port as another origin, which has none of the stored keys.

use std::io::ErrorKind;
use std::net::TcpListener;
use std::sync::Arc;

use rand_core::Rng as _;
use sealpost_engine::link::{LinkTrouble, Links};
use sealpost_engine::system_rng;
use sealpost_relay::{Relay, StartError};

use super::Phones;
use super::files::ChunkRoutes;
use super::transport::InProcessTransport;
use crate::error::{Error, ErrorCode};
use crate::profile::settings::PHONES;
use crate::view::{PhoneDoor, PhonePairingClosed, SetPhonePort, SetPhonesOn};

/// The ports that one is drawn from: high, and below those that systems give to connections.
const PORTS: std::ops::Range<u16> = 20_000..32_000;

/// How many ports are tried.
const PORT_TRIES: usize = 32;

/// How far the port is.
#[derive(Default)]
pub(crate) enum Port {
    #[default]
    Closed,
    Opening,
    Open,
    Failed(Error),
}

impl Port {
    /// What the window shows of it, and why it can't be opened.
    pub(crate) fn view(&self, on: bool, relay_runs: bool) -> (PhoneDoor, Option<Error>) {
        match self {
            _ if !on => (PhoneDoor::Off, None),
            _ if !relay_runs => (PhoneDoor::RelayOff, None),
            Self::Failed(error) => (PhoneDoor::Failed, Some(error.clone())),
            Self::Closed | Self::Opening => (PhoneDoor::Opening, None),
            Self::Open => (PhoneDoor::Open, None),
        }
    }
}

impl Phones {
    /// Switches whether phones may connect while the relay runs.
    ///
    /// # Errors
    ///
    /// `phone-port-in-use`, what keeps the profile from being written.
    pub(crate) async fn set_phones_on(&self, args: SetPhonesOn) -> Result<(), Error> {
        let _lifecycle = self.context.lifecycle.lock().await;
        self.change_phones(|settings| settings.on = args.on)?;
        self.state().switched_on.port = false;
        if args.on {
            self.let_phones_in().await;
            return self.port_result();
        }
        self.end_local_pairing(PhonePairingClosed::DoorClosed).await;
        self.close_port().await;
        self.context.changed();
        Ok(())
    }

    /// Tries to open the port once more, where it couldn't be.
    ///
    /// # Errors
    ///
    /// `phone-port-in-use`, `closed`.
    pub(crate) async fn retry_phone_port(&self) -> Result<(), Error> {
        let _lifecycle = self.context.lifecycle.lock().await;
        let (profile, _) = self.context.opened()?;
        if self.state().failure.is_some() {
            self.make_links(&profile).await?;
        }
        self.let_phones_in().await;
        self.port_result()
    }

    /// Moves the port to another port, which no phone knows: all have to be paired again.
    ///
    /// # Errors
    ///
    /// `phone-port-in-use`, what keeps the profile from being written.
    pub(crate) async fn choose_phone_port(&self) -> Result<(), Error> {
        let _lifecycle = self.context.lifecycle.lock().await;
        self.context.opened()?;
        self.move_port(0).await
    }

    /// Moves the port to a given number. If that is taken, nothing changes.
    ///
    /// # Errors
    ///
    /// `phone-port-in-use`, what keeps the profile from being written.
    pub(crate) async fn set_phone_port(&self, args: SetPhonePort) -> Result<(), Error> {
        let _lifecycle = self.context.lifecycle.lock().await;
        let (profile, _) = self.context.opened()?;
        if args.port == 0 {
            return Err(port_in_use(0).with_reason("reserved"));
        }
        if args.port == PHONES.get(&profile).port {
            return Ok(());
        }
        self.check_port(args.port)?;
        self.move_port(args.port).await
    }

    /// Draws a port that is free, without opening it.
    pub(super) fn free_port(&self) -> Result<u16, Error> {
        let mut drawn = std::iter::repeat_with(draw_port).take(PORT_TRIES);
        let free = drawn.find(|port| self.check_port(*port).is_ok());
        free.ok_or_else(|| ErrorCode::Internal.into())
    }

    /// Fails if a port is taken or reserved. Other errors, such as a lack of IPv6, are left to the
    /// relay.
    fn check_port(&self, port: u16) -> Result<(), Error> {
        match TcpListener::bind(self.relay.listen_address(port)).map_err(|error| error.kind()) {
            Err(ErrorKind::AddrInUse) => Err(port_in_use(port)),
            Err(ErrorKind::PermissionDenied) => Err(port_in_use(port).with_reason("reserved")),
            _ => Ok(()),
        }
    }

    /// Reopens the port under another number, which is drawn if `port` is zero.
    async fn move_port(&self, port: u16) -> Result<(), Error> {
        self.end_local_pairing(PhonePairingClosed::AddressChanged)
            .await;
        self.close_port().await;
        self.change_phones(|settings| settings.port = port)?;
        self.let_phones_in().await;
        self.context.changed();
        self.port_result()
    }

    /// Lets the phones in, if they may come: the links first, then the port. While the links
    /// aren't open yet it waits for them.
    pub(crate) async fn let_phones_in(&self) {
        let (relay, links, is_on) = {
            let mut state = self.state();
            let Some(relay) = self.relay.running() else {
                return;
            };
            if state.transport.is_none() {
                let transport = Arc::new(InProcessTransport::new(relay.mailboxes()));
                state.transport = Some(Arc::clone(&transport));
                if let Some(links) = &state.links {
                    links.set_here(Some(transport));
                }
            }
            (relay, state.links.clone(), state.settings.on)
        };
        let waits_for_links = links.is_none() && self.store.exists();
        if is_on && !waits_for_links {
            self.open_port(&relay, links).await;
        }
        self.context.changed();
    }

    /// The relay is about to stop: no phone comes in any more, and no link is served.
    pub(crate) async fn part_phones_from_relay(&self) {
        self.end_local_pairing(PhonePairingClosed::DoorClosed).await;
        let mut state = self.state();
        state.port = Port::Closed;
        state.transport = None;
        if let Some(links) = &state.links {
            links.set_here(None);
        }
    }

    async fn open_port(&self, relay: &Relay, links: Option<Links>) {
        let transport = {
            let mut state = self.state();
            if matches!(state.port, Port::Open) {
                return;
            }
            state.port = Port::Opening;
            state.transport.clone()
        };
        self.context.changed();
        if let (Some(links), Some(transport)) = (links, transport) {
            transport.until_claimed(&links.known_mailboxes()).await;
            end_unknown_mailboxes(relay, &links).await;
        }
        let port = match self.open_a_port(relay).await {
            Ok(()) => Port::Open,
            Err(error) => Port::Failed(error),
        };
        self.state().port = port;
        self.context.changed();
    }

    /// Opens the port that phones know, or draws one for them to know.
    async fn open_a_port(&self, relay: &Relay) -> Result<(), Error> {
        let known = self.state().settings.port;
        let open = |port| {
            let files = Arc::new(ChunkRoutes(self.this.clone()));
            let opened = relay.open_web(self.relay.web_config(port), Some(files));
            opened.inspect(|_| self.admit_front_end())
        };
        if known != 0 {
            return open(known).map(drop).map_err(port_error);
        }
        for _ in 0..PORT_TRIES {
            match open(draw_port()) {
                Ok(port) => {
                    let kept = self.change_phones(|settings| settings.port = port);
                    if kept.is_err() {
                        relay.close_web().await;
                    }
                    return kept;
                }
                Err(StartError::PortInUse { .. } | StartError::PortForbidden { .. }) => {}
                Err(error) => return Err(port_error(error)),
            }
        }
        Err(ErrorCode::Internal.into())
    }

    pub(crate) async fn close_port(&self) {
        self.state().port = Port::Closed;
        if let Some(relay) = self.relay.running() {
            relay.close_web().await;
        }
    }

    /// Whether the port could be opened.
    pub(crate) fn port_result(&self) -> Result<(), Error> {
        match &self.state().port {
            Port::Failed(error) => Err(error.clone()),
            Port::Closed | Port::Opening | Port::Open => Ok(()),
        }
    }
}

/// Removes the mailboxes that no link has. A relay whose files were restored from an older copy
/// has those again of phones that were unpaired since, and they would believe that they are not.
/// Nothing is removed while a link can't be read: its mailbox is not known then.
async fn end_unknown_mailboxes(relay: &Relay, links: &Links) {
    let mut all = links.list().into_iter();
    if all.any(|link| matches!(link.trouble, Some(LinkTrouble::Storage(_)))) {
        return;
    }
    let known = links.known_mailboxes();
    let known: Vec<_> = known.iter().map(|address| address.mailbox).collect();
    // What can't be removed now is removed when the port opens the next time.
    let _ = relay.mailboxes().retain(&known).await;
}

fn draw_port() -> u16 {
    let width = u32::from(PORTS.end - PORTS.start);
    let offset = u16::try_from(system_rng().next_u32() % width).unwrap_or_default();
    PORTS.start.saturating_add(offset)
}

fn port_in_use(port: u16) -> Error {
    Error::new(ErrorCode::PhonePortInUse).with_number("port", port)
}

/// The port of the phones is told apart from those of the relay: what to do is another thing.
fn port_error(error: StartError) -> Error {
    match error {
        StartError::PortInUse { number, .. } | StartError::PortForbidden { number, .. } => {
            port_in_use(number)
        }
        other => other.into(),
    }
}
