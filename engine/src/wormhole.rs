//! Magic Wormhole connections, which two devices open with a short code.
//!
//! This module connects the state machines of `core::wormhole` to a mailbox server.
//!
//! - A [`Meeting`] is an in-memory wormhole. Its caller stores or shows the data that it receives.
//! - [`Wormholes`] are a profile's lasting wormholes, which are stored and share one actor thread.
//! - `transit` is the connection that carries files, which a [`Server`] helps to set up.
//!
//! Codes, nameplates, side ids, addresses and texts are never logged.

mod actor;
pub(crate) mod course;
mod error;
mod event;
mod info;
pub(crate) mod lookup;
mod meeting;
mod name;
mod server;
mod socket;
mod store;
pub(crate) mod transit;
mod wormholes;

pub use course::Standing;
pub use error::WormholesError;
pub use event::{WormholesEvent, WormholesEvents};
pub use info::{WormholeArrived, WormholeInfo, WormholeState, WormholesTrouble};
pub(crate) use meeting::nap;
pub use meeting::{Meeting, MeetingEvent};
pub use name::WormholeName;
pub use server::Server;
pub use wormholes::{Wormholes, WormholesOptions};

pub use self::lookup::has_sender;
pub use crate::core::wormhole::machine::SendError;
pub use crate::core::wormhole::timing::CODE_LIFE_MS;
pub use crate::core::wormhole::{Start, WormholeEnd, WormholeEvent, WormholeTrouble, hand_over};
