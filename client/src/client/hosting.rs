//! Switching the embedded relay, with the phones, codes and groups that depend on it.

use sealpost_protocol::address::RelayAddress;

use super::Client;
use crate::context::Unlocked;
use crate::error::{Error, ErrorCode};
use crate::groups::read_address;
use crate::phones::PairingRequest;
use crate::qr_code;
use crate::settings::{GROUPS_ON_RELAY_HERE, RELAY, RelaySettings};
use crate::view::{PhoneRoute, RelayChoice, RelayCode, SetRelayPorts, StartPhonePairing};

impl Client {
    /// Switches the relay on or off; `None` switches it to what it isn't.
    pub(crate) async fn switch_relay(&self, on: Option<bool>) -> Result<(), Error> {
        let _lifecycle = self.context.lifecycle.lock().await;
        let switched = self
            .run_or_stop(on.unwrap_or_else(|| self.relay.public_key().is_none()))
            .await;
        // The tray's check mark has moved already, and goes back if this failed.
        self.context.changed();
        switched
    }

    /// Moves the relay to other ports. If it can't listen there, it goes on where it was.
    pub(crate) async fn set_relay_ports(&self, ports: SetRelayPorts) -> Result<(), Error> {
        let _lifecycle = self.context.lifecycle.lock().await;
        let SetRelayPorts {
            receive_port,
            push_port,
        } = ports;
        if receive_port == 0 || push_port == 0 || receive_port == push_port {
            return Err(ErrorCode::RelayPortsInvalid.into());
        }
        let unlocked = self.context.opened()?;
        let (profile, on) = (&unlocked.0, self.relay.public_key().is_some());
        let before = RELAY.get(profile);
        if before.is_none() {
            self.relay.prepare(&unlocked).await?;
        }
        if on {
            self.stop_relay().await;
        }
        RELAY.set(
            profile,
            &Some(RelaySettings {
                on,
                receive_port,
                push_port,
            }),
        )?;
        self.context.changed();
        if !on {
            return Ok(());
        }
        let moved = self.run_relay(&unlocked).await;
        if let (Err(_), Some(before)) = (&moved, before) {
            RELAY.set(profile, &Some(before))?;
            // The error about the new ports is the one to report.
            let _ = self.run_relay(&unlocked).await;
        }
        self.follow_address().await;
        moved
    }

    /// Chooses the interface whose address is given out, and moves the relay's groups to it.
    pub(crate) async fn set_relay_interface(&self, name: Option<String>) -> Result<(), Error> {
        let _lifecycle = self.context.lifecycle.lock().await;
        self.relay.set_interface(name).await?;
        self.move_groups(true).await;
        self.phones.end_pairing_at_other_address().await;
        self.context.changed();
        Ok(())
    }

    /// Shows a code to a phone. A code that is shown stays, unless another route is asked for: it
    /// may be on its way to a phone. For a route to this computer it starts the relay, unless
    /// something uses it and the user has switched it off.
    pub(crate) async fn start_phone_pairing(&self, args: StartPhonePairing) -> Result<(), Error> {
        let servers = self.phones.servers().await;
        let _lifecycle = self.context.lifecycle.lock().await;
        let shown = self.phones.shown_route();
        let default = || match &args.instead_of {
            Some(phone) => self.phones.route_again(phone, &servers),
            None => servers.default_route(args.group.as_deref()),
        };
        let route = args.route.or_else(|| shown.clone()).unwrap_or_else(default);
        if shown.as_ref() == Some(&route) {
            return Ok(());
        }
        let request = PairingRequest {
            route,
            servers,
            instead_of: args.instead_of,
        };
        if matches!(request.route, PhoneRoute::Server { .. }) {
            self.switch_off_unused(true).await?;
            return self.phones.start_pairing(request, false).await;
        }
        let is_off = self.relay.public_key().is_none();
        if is_off {
            self.context.opened()?;
            if self.phones.is_relay_used() {
                return Err(ErrorCode::PhonesNeedRelay.into());
            }
            self.run_or_stop(true).await?;
        }
        self.phones.start_pairing(request, is_off).await
    }

    pub(crate) async fn cancel_phone_pairing(&self) -> Result<(), Error> {
        let _lifecycle = self.context.lifecycle.lock().await;
        self.switch_off_unused(true).await
    }

    /// The address of a group's relay or of the embedded one, as text and as a QR code.
    pub(crate) fn relay_code(&self, group: Option<&str>) -> Result<RelayCode, Error> {
        let relay = match group {
            Some(group) => self.groups.engine(group)?.relay(),
            None => self.relay.address(),
        };
        let address = relay.ok_or(ErrorCode::RelayNeeded)?.to_text();
        let qr_svg = qr_code::draw(&address).ok_or(ErrorCode::Internal)?;
        Ok(RelayCode { address, qr_svg })
    }

    /// The address that a choice stands for. Starts the embedded relay if that was chosen.
    pub(super) async fn chosen_relay(&self, choice: &RelayChoice) -> Result<RelayAddress, Error> {
        match choice {
            RelayChoice::Address { address, .. } => read_address(address),
            RelayChoice::ThisComputer => {
                self.run_relay(&self.context.opened()?).await?;
                self.relay
                    .address()
                    .ok_or_else(|| ErrorCode::RelayAddressInvalid.into())
            }
        }
    }

    pub(super) async fn switch_off_unused(&self, cancel_pairing: bool) -> Result<(), Error> {
        match self.phones.switch_off_unused(cancel_pairing).await? {
            true => self.run_or_stop(false).await,
            false => Ok(()),
        }
    }

    /// Starts the relay if it was on in the last run. The relay's view shows a failure.
    pub(super) async fn resume_relay(&self, unlocked: &Unlocked) {
        let profile = &unlocked.0;
        if self.context.preferences().start_relay_with_app
            && RELAY.get(profile).is_some_and(|settings| settings.on)
        {
            let _ = self.run_relay(unlocked).await;
        }
    }

    pub(super) async fn stop_relay(&self) {
        self.codes.end_codes_here();
        self.phones.part_phones_from_relay().await;
        self.relay.stop().await;
    }

    /// Follows a change of this computer's addresses while the relay runs.
    pub(crate) async fn refresh_addresses(&self) {
        if self.relay.public_key().is_none() {
            return;
        }
        let has_changed = self.relay.refresh_addresses().await;
        // Also without a change: a group may not have been writable, or open, the last time.
        self.follow_address().await;
        if has_changed {
            self.phones.end_pairing_at_other_address().await;
            self.context.changed();
        }
    }

    /// Moves the groups that were started on the relay to its present address. Other devices find
    /// it there, because it announces itself.
    pub(super) async fn follow_address(&self) {
        self.move_groups(false).await;
    }

    async fn move_groups(&self, is_new_choice: bool) {
        let Ok((profile, _)) = self.context.opened() else {
            return;
        };
        for (group, engine) in self.groups.engines() {
            if let Some(address) = engine
                .relay()
                .and_then(|known| self.relay.moved_address(&known, is_new_choice))
                && GROUPS_ON_RELAY_HERE.get(&profile).contains(&group)
            {
                // The next round tries again.
                let _ = engine.set_relay(address).await;
            }
        }
    }

    async fn run_or_stop(&self, on: bool) -> Result<(), Error> {
        let unlocked = self.context.opened()?;
        if on {
            return self.run_relay(&unlocked).await;
        }
        self.stop_relay().await;
        let profile = unlocked.0;
        if let Some(mut settings) = RELAY.get(&profile) {
            settings.on = false;
            RELAY.set(&profile, &Some(settings))?;
        }
        Ok(())
    }

    pub(super) async fn run_relay(&self, unlocked: &Unlocked) -> Result<(), Error> {
        if self.relay.start(unlocked).await? {
            self.phones.let_phones_in(&unlocked.0).await;
        }
        Ok(())
    }
}
