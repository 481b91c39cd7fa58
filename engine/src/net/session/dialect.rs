//! Finds out which transport dialect a relay speaks, and remembers it.
//!
//! Both dialects have the same handshakes, so being tricked into the other one weakens nothing.

use std::sync::{Arc, Mutex};

use sealpost_protocol::key::NoisePublic;
use sealpost_protocol::limit::TRANSPORT_VERSION;
use sealpost_protocol::version::Dialect;

use super::handshake::{HandshakeFault, Peer};
use super::{Report, Reporter, SessionFault};
use crate::core::status::ConnectFailure;
use crate::os::mutex::lock;

/// The key of the relay that last answered in TrueSeal's dialect. Clones share it.
#[derive(Clone, Default)]
pub(crate) struct DialectMemory(Arc<Mutex<Option<NoisePublic>>>);

impl DialectMemory {
    pub(crate) fn set(&self, trueseal_relay: Option<NoisePublic>) {
        *lock(&self.0) = trueseal_relay;
    }

    /// Like [`in_either_dialect`], but starts with the remembered dialect. If the other dialect
    /// succeeds, remembers that one and reports it to the actor.
    pub(crate) async fn open<T, F: Future<Output = Result<T, HandshakeFault>>>(
        &self,
        relay: NoisePublic,
        report: &Reporter,
        open: impl Fn(Peer) -> F,
    ) -> Result<T, HandshakeFault> {
        let first = match *lock(&self.0) == Some(relay) {
            true => Dialect::TrueSeal,
            false => Dialect::Sealpost,
        };
        let (opened, dialect) = in_either_dialect(relay, first, open).await?;
        if dialect != first {
            let trueseal_relay = (dialect == Dialect::TrueSeal).then_some(relay);
            self.set(trueseal_relay);
            report(Report::TrueSealRelay(trueseal_relay));
        }
        Ok(opened)
    }
}

/// Calls `open` for the `first` dialect, then for the other if the relay refused the prefix.
pub(crate) async fn in_either_dialect<T, F: Future<Output = Result<T, HandshakeFault>>>(
    relay: NoisePublic,
    first: Dialect,
    mut open: impl FnMut(Peer) -> F,
) -> Result<(T, Dialect), HandshakeFault> {
    let fault = match open(Peer::new(relay, first)).await {
        Ok(opened) => return Ok((opened, first)),
        Err(fault) if may_be_other_dialect(fault) => fault,
        Err(fault) => return Err(fault),
    };
    match open(Peer::new(relay, first.other())).await {
        Ok(opened) => Ok((opened, first.other())),
        Err(second) if second == ConnectFailure::WrongKey.into() => Err(second),
        Err(_) if fault == HandshakeFault::Silent => Err(fault),
        Err(second) => Err(second),
    }
}

/// Whether `fault` suggests the other dialect: the relay refused a version that it claims to
/// support. A close without a reply counts too, because a refusing relay leaves the handshake
/// unread, and on some systems the resulting TCP reset discards its reply.
fn may_be_other_dialect(fault: HandshakeFault) -> bool {
    match fault {
        HandshakeFault::Known(SessionFault::Unsupported { min, max }) => {
            (min..=max).contains(&TRANSPORT_VERSION)
        }
        HandshakeFault::Known(SessionFault::Failed(_)) => false,
        HandshakeFault::Silent => true,
    }
}
