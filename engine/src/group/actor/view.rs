//! A snapshot of a group's state that can be read without waiting for the actor.

use std::sync::Arc;

use sealpost_protocol::address::RelayAddress;
use sealpost_protocol::control_message::RefusalReason;
use sealpost_protocol::manifest::ManifestHash;

use crate::core::discovery::finding::RelayPlaces;
use crate::core::error::StorageFault;
use crate::core::group::conversation::Options;
use crate::core::group::device::Device;
use crate::core::group::event::{Member, PairingState};
use crate::core::group::history::{Delivery, StoredMessage};
use crate::core::group::message::DeliveryState;
use crate::core::group::prekeys::keyring::Keyring;
use crate::core::group::relays::relay_list::RelayRoute;
use crate::core::status::{ConnectFailure, Connection, Status};
use crate::group::store::Store;

/// The committed state of a group, as of the last step.
#[derive(Clone)]
pub(crate) struct View {
    pub(crate) status: Status,
    pub(crate) is_group_of_one: bool,
    pub(crate) me: Member,
    pub(crate) members: Vec<Member>,
    pub(crate) manifest: Option<(u64, ManifestHash)>,
    pub(crate) connection: Connection,
    pub(crate) catch_up_failure: Option<ConnectFailure>,
    pub(crate) pairing: PairingState,
    pub(crate) join_refusal: Option<RefusalReason>,
    pub(crate) group_name: Option<String>,
    pub(crate) relay: Option<RelayPlaces>,
    /// The connection to the configured relay alone, whereas `connection` covers all relays.
    pub(crate) home_connection: Connection,
    /// Every relay with its connection.
    pub(crate) relays: Vec<(RelayRoute, Connection)>,
    /// The relay for an invitation, unless that is the configured one.
    pub(crate) invitation_relay: Option<RelayAddress>,
    pub(crate) max_payload_bytes: usize,
    /// How many times the run marker that this device sends to its own inbox has come back.
    pub(crate) own_returns: u64,
    pub(crate) options: Options,
    pub(super) keyring: Option<Arc<Keyring>>,
}

impl View {
    pub(super) fn of(device: &Device, relay: Option<RelayPlaces>) -> Self {
        let with_connection =
            |route: &RelayRoute| (route.clone(), device.relay_connection(route.key));
        Self {
            status: device.status(),
            is_group_of_one: device.is_group_of_one(),
            me: device.me(),
            members: device.members(),
            manifest: device.manifest(),
            connection: device.connection(),
            catch_up_failure: device.catch_up_failure(),
            pairing: device.pairing(),
            join_refusal: device.join_refusal(),
            group_name: device.group_name().map(str::to_owned),
            relay,
            home_connection: device
                .home()
                .map_or(device.connection(), |home| device.relay_connection(home)),
            relays: device.relay_routes().iter().map(with_connection).collect(),
            invitation_relay: device.invitation_relay(),
            max_payload_bytes: device.max_payload_bytes(),
            own_returns: device.own_returns(),
            options: device.options(),
            keyring: device.keyring().cloned(),
        }
    }
}

/// Changes deliveries from `Waiting` to `Sending` if their push is in flight, which only the state
/// machine knows. A resent message has several ids, so all of them are checked.
pub(crate) fn with_sending<M>(
    mut found: M,
    store: &Store,
    device: &Device,
) -> Result<M, StorageFault>
where
    for<'a> &'a mut M: IntoIterator<Item = &'a mut StoredMessage>,
{
    for message in &mut found {
        let is_waiting = |delivery: &&mut Delivery| delivery.state == DeliveryState::Waiting;
        let mut waiting = message.deliveries.iter_mut().filter(is_waiting).peekable();
        if waiting.peek().is_none() {
            continue;
        }
        let mut ids = vec![message.id];
        ids.extend(store.resent_ids(message.position)?);
        for delivery in waiting {
            if ids.iter().any(|id| device.is_sending(id, &delivery.member)) {
                delivery.state = DeliveryState::Sending;
            }
        }
    }
    Ok(found)
}
