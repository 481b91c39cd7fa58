//! The errors that prevent a relay from starting.

use std::{fmt, io};

use crate::config::ConfigError;
use crate::store::StoreOpenError;

/// See the module. Names ports and reasons, never a path or an address.
#[derive(Clone, Debug, Eq, PartialEq, thiserror::Error)]
pub enum StartError {
    /// A setting is out of its range.
    #[error("{0}")]
    Config(#[from] ConfigError),
    /// Another program has the port.
    #[error("the {port} port {number} is in use by another program")]
    PortInUse {
        /// Which of the relay's ports.
        port: Port,
        /// Its number.
        number: u16,
    },
    /// The port is reserved for others.
    #[error("this user has no permission to open the {port} port {number}")]
    PortForbidden {
        /// Which of the relay's ports.
        port: Port,
        /// Its number.
        number: u16,
    },
    /// The address to listen on isn't this machine's.
    #[error("the address of the {port} port doesn't belong to this machine")]
    AddressUnavailable {
        /// Which of the relay's ports.
        port: Port,
    },
    /// Anything else about a port.
    #[error("the {port} port can't be opened ({kind})")]
    Listen {
        /// Which of the relay's ports.
        port: Port,
        /// What the system says.
        kind: io::ErrorKind,
    },
    /// The certificate of the web port can't be used.
    #[error("{0}")]
    Certificate(#[from] CertificateError),
    /// The web port is open already.
    #[error("the web port is already open")]
    WebOpen,
    /// The store can't be opened.
    #[error("{0}")]
    Store(#[from] StoreOpenError),
}

/// One of the ports of a relay.
#[derive(Clone, Copy, Debug, Eq, Hash, Ord, PartialEq, PartialOrd)]
pub enum Port {
    /// Where Receive Sessions arrive.
    Receive,
    /// Where Push Sessions arrive.
    Push,
    /// Where the relay's health is asked for.
    Health,
    /// Where phones and browsers arrive.
    Web,
    /// Where Magic Wormhole clients exchange files.
    Transit,
}

impl fmt::Display for Port {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(match self {
            Self::Receive => "receive",
            Self::Push => "push",
            Self::Health => "health",
            Self::Web => "web",
            Self::Transit => "transit",
        })
    }
}

/// Why a certificate can't be used.
#[derive(Clone, Copy, Debug, Eq, PartialEq, thiserror::Error)]
pub enum CertificateError {
    /// The file of the chain can't be read.
    #[error("the file in web.tls_cert can't be read ({0})")]
    CertUnreadable(io::ErrorKind),
    /// It has no certificate.
    #[error("the file in web.tls_cert contains no PEM certificate")]
    NoCert,
    /// The file of the key can't be read.
    #[error("the file in web.tls_key can't be read ({0})")]
    KeyUnreadable(io::ErrorKind),
    /// It has no key.
    #[error("the file in web.tls_key contains no PEM private key")]
    NoKey,
    /// The two don't belong together, or are of a kind that isn't known.
    #[error("the key in web.tls_key doesn't match the certificate in web.tls_cert")]
    NoPair,
}
