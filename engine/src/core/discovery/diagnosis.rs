//! Derives the likely cause of a failed relay test from the facts that the test gathered.
//!
//! Defines the test's steps and their failures. The caller resolves names and opens sockets. A
//! diagnosis never contains an address, a key or a host name.
//!
//! A cause claims no more than the facts support. If several explanations are equally likely, the
//! result is a cause whose message mentions them all (`noAnswer`, `noAnswerNear`,
//! `clientIsolation`, `behindVpn`).

mod cause;
mod clock;
mod network;
mod port;
pub(crate) mod remedy;
mod witnesses;

use sealpost_protocol::frame::Refusal;

use self::cause::of_port;
pub use self::cause::{Cause, ClockOf, Door, MendedAt, Program};
pub(crate) use self::clock::{CLOCK_OFF_MS, ClockFacts};
pub use self::network::System;
pub(crate) use self::network::{InterfaceLook, Neighbour, NetworkFacts, Place};
pub(crate) use self::port::{PortFact, most_telling};
pub use self::remedy::Mend;
pub(crate) use self::remedy::mends;
pub use self::witnesses::ClockWitnesses;
use crate::core::status::ConnectFailure;

/// One step of the test.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum RelayStep {
    /// Compare this computer's clock.
    Clock,
    /// Look the host's name up.
    LookUp,
    /// Connect to the receive port.
    Connect,
    /// See that what answers is a relay of this Transport Version.
    Protocol,
    /// See that it holds the key in the address.
    Key,
    /// Connect to the push port: only where a relay is does it say anything.
    PushPort,
    /// Push a blob through the push port.
    Push,
    /// Get that blob, and have the relay delete it.
    Receive,
    /// The same over the device's own sessions, to its own inbox.
    Own,
    /// Send a request to the web port.
    Web,
}

impl RelayStep {
    /// All steps, in their order.
    pub const ALL: [Self; 10] = [
        Self::Clock,
        Self::LookUp,
        Self::Connect,
        Self::Protocol,
        Self::Key,
        Self::PushPort,
        Self::Push,
        Self::Receive,
        Self::Own,
        Self::Web,
    ];

    /// The stable name of the step.
    #[must_use]
    pub const fn code(self) -> &'static str {
        match self {
            Self::Clock => "clock",
            Self::LookUp => "lookUp",
            Self::Connect => "connect",
            Self::Protocol => "protocol",
            Self::Key => "key",
            Self::PushPort => "pushPort",
            Self::Push => "push",
            Self::Receive => "receive",
            Self::Own => "own",
            Self::Web => "web",
        }
    }

    /// The steps without which this one makes no sense: it is skipped unless they went well.
    #[must_use]
    pub const fn needs(self) -> &'static [Self] {
        match self {
            Self::Clock | Self::LookUp => &[],
            Self::Connect | Self::Web => &[Self::LookUp],
            Self::Protocol => &[Self::Connect],
            Self::Key => &[Self::Protocol],
            Self::PushPort => &[Self::Key],
            Self::Push => &[Self::PushPort],
            Self::Receive => &[Self::Push],
            Self::Own => &[Self::Receive],
        }
    }
}

/// Why a step failed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RelayStepFailure {
    /// The relay wasn't reached, or isn't the one meant, or the connection broke off.
    NotReached(ConnectFailure),
    /// The relay speaks only other Transport Versions.
    VersionUnsupported {
        /// Lowest version that it speaks.
        min: u16,
        /// Highest version that it speaks.
        max: u16,
    },
    /// The relay didn't take the blob.
    Refused(Refusal),
    /// The relay took the blob and didn't deliver it in time.
    NotDelivered,
    /// The clocks differ.
    ClockOff {
        /// By how much this computer's is ahead; negative where it is behind.
        ahead_ms: i64,
        /// Whose is off.
        of: ClockOf,
    },
    /// This computer doesn't trust the web port's TLS certificate.
    Certificate,
}

impl RelayStepFailure {
    /// The stable name of the failure.
    #[must_use]
    pub const fn code(self) -> &'static str {
        match self {
            Self::NotReached(failure) => failure.code(),
            Self::VersionUnsupported { .. } => "relayVersionUnsupported",
            Self::Refused(Refusal::TooLarge) => "refusedTooLarge",
            Self::Refused(Refusal::Malformed) => "refusedMalformed",
            Self::Refused(Refusal::InboxFull) => "refusedInboxFull",
            Self::Refused(Refusal::RateLimited) => "refusedRateLimited",
            Self::Refused(Refusal::Unavailable) => "refusedUnavailable",
            Self::Refused(Refusal::InternalError) => "refusedInternalError",
            Self::NotDelivered => "notDelivered",
            Self::ClockOff { .. } => "clockOff",
            Self::Certificate => "certificate",
        }
    }
}

impl From<ConnectFailure> for RelayStepFailure {
    fn from(failure: ConnectFailure) -> Self {
        Self::NotReached(failure)
    }
}

/// What the test found, as far as it got.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Facts {
    /// The receive port.
    pub receive: PortFact,
    /// The push port.
    pub push: PortFact,
    /// The result of connecting to the web port.
    pub web: PortFact,
    /// Whether the relay has shown its key, at whichever of its ports.
    pub relay_shown: bool,
    /// What answered where a relay was expected and isn't one.
    pub program: Option<Program>,
    /// The network around this computer.
    pub network: NetworkFacts,
}

impl Facts {
    const fn port(&self, port: Door) -> PortFact {
        match port {
            Door::Receive => self.receive,
            Door::Push => self.push,
            Door::Web => self.web,
        }
    }
}

/// The likely cause of a step that failed.
#[must_use]
pub(crate) fn diagnose(step: RelayStep, failure: RelayStepFailure, facts: &Facts) -> Cause {
    use RelayStepFailure as Failed;
    match failure {
        Failed::ClockOff { ahead_ms, of } => Cause::ClockOff { ahead_ms, of },
        Failed::VersionUnsupported { min, max } => Cause::Version { min, max },
        Failed::Certificate => Cause::Certificate,
        Failed::Refused(Refusal::InboxFull | Refusal::Unavailable) => Cause::RelayFull,
        Failed::Refused(Refusal::RateLimited) => Cause::RelayBusy,
        Failed::Refused(_) | Failed::NotDelivered => Cause::RelayFault,
        Failed::NotReached(failure) => of_connection(step, failure, facts),
    }
}

fn of_connection(step: RelayStep, failure: ConnectFailure, facts: &Facts) -> Cause {
    let port = match step {
        RelayStep::PushPort | RelayStep::Push => Door::Push,
        RelayStep::Web => Door::Web,
        _ => Door::Receive,
    };
    match failure {
        // The relay has answered since, so the fault is in this session's connection.
        ConnectFailure::NoAnswer | ConnectFailure::Refused | ConnectFailure::SomethingElse
            if step == RelayStep::Own && facts.relay_shown =>
        {
            Cause::CutOff
        }
        ConnectFailure::NameNotFound if !facts.network.has_network => Cause::NoNetwork,
        ConnectFailure::NameNotFound => Cause::NameUnknown,
        ConnectFailure::WrongKey => Cause::KeyChanged,
        // A firewall wouldn't have accepted the connection, so another program is listening.
        ConnectFailure::NoAnswer if facts.port(port) == PortFact::Open => {
            of_program(port, facts.program.unwrap_or(Program::Silent))
        }
        // It was open a moment ago.
        ConnectFailure::Refused if facts.port(port) == PortFact::Open => Cause::RelayOff,
        ConnectFailure::Refused | ConnectFailure::NoAnswer => of_port(port, facts),
        ConnectFailure::SomethingElse => of_program(port, facts.program.unwrap_or(Program::Other)),
        ConnectFailure::Unavailable => Cause::RelayBusy,
        ConnectFailure::Lost | ConnectFailure::NoRelay | ConnectFailure::NoHandler => Cause::CutOff,
    }
}

const fn of_program(port: Door, program: Program) -> Cause {
    match program {
        Program::OtherDoor => Cause::WrongPort(port),
        Program::OtherRelay => Cause::KeyChanged,
        program => Cause::OtherProgram {
            door: port,
            program,
        },
    }
}

#[cfg(test)]
mod tests;
