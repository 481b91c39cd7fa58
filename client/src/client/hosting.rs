//! Starts, stops and configures the embedded relay, and updates the components that depend on it.

use std::time::Duration;

use sealpost_protocol::address::RelayAddress;
use tokio::time::{Instant, sleep};

use super::Client;
use crate::context::Unlocked;
use crate::error::{Error, ErrorCode};
use crate::groups::read_address;
use crate::groups::relays::is_home_dropped;
use crate::media::qr_code;
use crate::phones::{PairingRequest, Servers};
use crate::profile::host_name;
use crate::profile::settings::{GROUPS_ON_RELAY_HERE, RELAY, RelaySettings};
use crate::relay::{IfBusy, replace_key};
use crate::view::{RelayChoice, RelayCode, SetRelayPorts, StartPhonePairing};

/// As long as Tailscale allows itself for a certificate.
const CERTIFICATE_TIMEOUT: Duration = Duration::from_secs(60);

const CERTIFICATE_RETRY_DELAY: Duration = Duration::from_secs(2);

impl Client {
    /// Starts or stops the embedded relay. `None` toggles it.
    pub(crate) async fn switch_relay(&self, on: Option<bool>) -> Result<(), Error> {
        let _lifecycle = self.context.lifecycle.lock().await;
        let switched = self
            .run_or_stop(on.unwrap_or_else(|| self.relay.public_key().is_none()))
            .await;
        self.phones.set_relay_provisional(false);
        // Refresh even after a failure, to reset the tray's check mark, which has already toggled.
        self.context.changed();
        switched
    }

    /// Changes the relay's ports. If it can't listen on the new ones, it restarts on the old ones.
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
        let profile = &unlocked.0;
        let on = self.relay.public_key().is_some() || self.relay.waits_for_ports();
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
        let moved = self.run_relay_with(&unlocked, IfBusy::Fail).await;
        if let (Err(_), Some(before)) = (&moved, before) {
            RELAY.set(profile, &Some(before))?;
            // The error about the new ports is the one to report.
            let _ = self.run_relay(&unlocked).await;
        }
        self.follow_address().await;
        moved
    }

    /// Selects the network interface that the relay advertises, and updates its groups' address.
    pub(crate) async fn set_relay_interface(&self, name: Option<String>) -> Result<(), Error> {
        let _lifecycle = self.context.lifecycle.lock().await;
        self.relay.set_interface(name).await?;
        self.move_groups(true).await;
        self.phones.end_pairing_at_other_address().await;
        self.context.changed();
        Ok(())
    }

    /// Gives the relay a new key, updates this device's groups, and returns the new address. After
    /// an interruption, call it again: it generates another key and finishes the update. See
    /// `docs/relay/backup-and-upgrade.md`.
    pub(crate) async fn replace_relay_key(&self) -> Result<String, Error> {
        let _lifecycle = self.context.lifecycle.lock().await;
        self.renew_relay_key().await
    }

    /// [`Self::replace_relay_key`] for a caller that holds the lifecycle lock.
    pub(super) async fn renew_relay_key(&self) -> Result<String, Error> {
        let unlocked = self.context.opened()?;
        let never_ran = || Error::new(ErrorCode::RelayNeeded).with_reason("neverRan");
        let ports = RELAY.get(&unlocked.0).ok_or_else(never_ran)?;
        self.groups.load_all().await?;
        // Record the relay's groups first, because they can't be matched once the old key is gone.
        let users = self.relay.users(&self.groups);
        GROUPS_ON_RELAY_HERE.update(&unlocked.0, |groups| groups.extend(users.clone()))?;
        replace_key(&unlocked).await?;
        self.groups.access.forget_owner_grant();
        let was_running = self.relay.public_key().is_some();
        self.stop_relay().await;
        // This also revokes the owner's token, which is derived from the old key.
        let key = self.relay.prepare(&unlocked).await?.public();
        if was_running {
            self.run_relay(&unlocked).await?;
        }
        self.relay.refresh_addresses().await;
        let host = self.relay.host().unwrap_or_else(host_name);
        let address = RelayAddress::new(key, &host, ports.receive_port, ports.push_port)?;
        for group in &users {
            self.groups.set_relay(group, address.clone(), true).await?;
        }
        Ok(address.to_text())
    }

    /// Starts pairing a phone, and tries again while a front end may be fetching its certificate.
    /// Cancelling the pairing or starting another ends that with the last error.
    pub(crate) async fn start_phone_pairing(&self, args: StartPhonePairing) -> Result<(), Error> {
        let (turn, deadline) = (
            self.phones.next_turn(),
            Instant::now() + CERTIFICATE_TIMEOUT,
        );
        let mut slow = None;
        loop {
            self.refresh_addresses().await;
            let servers = self.phones.servers().await;
            let lifecycle = self.context.lifecycle.lock().await;
            if let Some(error) = slow.filter(|_| !self.phones.has_turn(turn)) {
                return Err(error);
            }
            let outcome = self.show_phone_code(args.clone(), servers).await;
            slow = outcome
                .clone()
                .err()
                .filter(|error| error.reason == "httpsSlow" && Instant::now() < deadline);
            self.phones.set_waits_for_certificate(turn, slow.is_some());
            if slow.is_none() {
                return outcome;
            }
            // The user can lock, quit or cancel between two attempts.
            drop(lifecycle);
            sleep(CERTIFICATE_RETRY_DELAY).await;
        }
    }

    /// Keeps an existing code unless another route is requested, because a phone may be about to use
    /// it. A local route starts the embedded relay if needed, but fails if the relay has users and
    /// was switched off deliberately. The caller holds the lifecycle lock.
    async fn show_phone_code(
        &self,
        args: StartPhonePairing,
        servers: Servers,
    ) -> Result<(), Error> {
        self.phones.forget_finished_pairing().await;
        let shown = self.phones.shown_route();
        let default = self.phones.default_route(&args, &servers);
        let route = args.route.or_else(|| shown.clone()).unwrap_or(default);
        if shown.as_ref() == Some(&route) {
            return match args.instead_of {
                Some(phone) => self.phones.choose_known(Some(phone)).await,
                None => Ok(()),
            };
        }
        let request = PairingRequest {
            route,
            servers,
            instead_of: args.instead_of,
        };
        if self.phones.is_remote(&request.route) {
            self.switch_off_unused(true).await?;
            return self.phones.start_pairing(request).await;
        }
        if self.relay.public_key().is_none() {
            self.context.opened()?;
            if self.phones.is_relay_used() {
                return Err(ErrorCode::PhonesNeedRelay.into());
            }
            // No refresh may list the relay in the groups before it is marked.
            let _refreshing = self.refreshing.lock().await;
            self.run_or_stop(true).await?;
            self.phones.set_relay_provisional(true);
        }
        self.phones.start_pairing(request).await
    }

    pub(crate) async fn cancel_phone_pairing(&self) -> Result<(), Error> {
        self.phones.next_turn();
        let _lifecycle = self.context.lifecycle.lock().await;
        self.switch_off_unused(true).await
    }

    /// The address of a group's relay or of the embedded one, as text and as a QR code.
    pub(crate) async fn relay_code(&self, group: Option<&str>) -> Result<RelayCode, Error> {
        let relay = match group {
            Some(group) => {
                self.refresh_shared_address(group).await;
                match self.groups.engine(group)? {
                    engine if is_home_dropped(&engine) => self.groups.invitation_relay(group),
                    engine => engine.relay(),
                }
            }
            None => {
                self.relay.wait_for_address().await;
                self.relay.address()
            }
        };
        let address = relay.ok_or(ErrorCode::RelayNeeded)?.to_text();
        let qr_svg = qr_code::draw(&address).ok_or(ErrorCode::Internal)?;
        Ok(RelayCode { address, qr_svg })
    }

    /// Resolves the user's choice of relay to an address, starting the embedded relay if chosen.
    pub(super) async fn chosen_relay(&self, choice: &RelayChoice) -> Result<RelayAddress, Error> {
        match choice {
            RelayChoice::Address { address, .. } => read_address(address),
            RelayChoice::ThisComputer => {
                self.run_relay(&self.context.opened()?).await?;
                self.relay.wait_for_address().await;
                self.relay
                    .address()
                    .ok_or_else(|| ErrorCode::RelayAddressInvalid.into())
            }
        }
    }

    pub(super) async fn switch_off_unused(&self, cancel_pairing: bool) -> Result<(), Error> {
        // No refresh may list the relay in the groups between losing its mark and stopping.
        let _refreshing = match self.phones.is_relay_provisional() {
            true => Some(self.refreshing.lock().await),
            false => None,
        };
        match self.phones.switch_off_unused(cancel_pairing).await? {
            true => self.run_or_stop(false).await,
            false => Ok(()),
        }
    }

    /// Restarts the relay if it was on in the last run. A failure appears in the relay's status.
    pub(super) async fn resume_relay(&self, unlocked: &Unlocked) {
        let profile = &unlocked.0;
        if self.context.preferences().start_relay_with_app
            && RELAY.get(profile).is_some_and(|settings| settings.on)
        {
            let _ = self.run_relay(unlocked).await;
        }
    }

    /// Starts a relay that has been waiting for its ports, if they are free now or it can move.
    pub(super) async fn retry_relay(&self) {
        let Ok(_lifecycle) = self.context.lifecycle.try_lock() else {
            return;
        };
        if self.context.is_resident()
            && self.relay.can_start_again().await
            && let Ok(unlocked) = self.context.opened()
        {
            // A failure appears in the relay's status.
            let _ = self.run_relay(&unlocked).await;
        }
    }

    pub(super) async fn stop_relay(&self) {
        self.codes.end_codes_here();
        self.phones.part_phones_from_relay().await;
        self.relay.stop().await;
    }

    /// Rereads this computer's IP addresses and applies any change, if the relay is running.
    pub(crate) async fn refresh_addresses(&self) {
        if self.relay.public_key().is_none() {
            return;
        }
        self.relay.refresh_addresses().await;
        // Do this even without a change, because an earlier one may not have been applied.
        self.follow_address().await;
        self.phones.end_pairing_at_other_address().await;
        self.phones.report_cut_off();
    }

    /// Brings the address at which `group` names the embedded relay up to date, before another
    /// device is told. The network may have come up since the last periodic check.
    pub(super) async fn refresh_shared_address(&self, group: &str) {
        self.relay.wait_for_address().await;
        self.follow_address().await;
        if self.context.is_resident() {
            let _refreshing = self.refreshing.lock().await;
            // After a failure, the next refresh tries again.
            let _ = self.update_hosting(group).await;
        }
    }

    /// Points the groups that were created on the embedded relay to its current address. Other
    /// devices discover the new address through mDNS.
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
                // After a failure, the next periodic address check tries again.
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
        self.run_relay_with(unlocked, IfBusy::MayMove).await
    }

    async fn run_relay_with(&self, unlocked: &Unlocked, if_busy: IfBusy) -> Result<(), Error> {
        if self.relay.start(unlocked, if_busy).await? {
            // Their backoffs have grown while the relay was off.
            for (_, engine) in self.groups.engines() {
                engine.reconnect();
            }
            self.phones.let_phones_in().await;
        }
        Ok(())
    }
}
