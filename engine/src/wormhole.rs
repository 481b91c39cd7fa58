//! The shell of a wormhole: a connection to a mailbox server around [`crate::core::wormhole`].
//!
//! Owns the WebSocket and what feeds the machine. Holds no rule of its own.
//! Nothing of a [`Meeting`] outlives its process: what it hands over is stored, or shown, by
//! whoever began it. A [`Courier`] hands one thing over by a code, by the rules of
//! [`crate::core::hand_over`]. The [`Wormholes`] of a profile last: they are stored, and one
//! thread has all of them.
//!
//! Never logs a code, a nameplate, a side, an address or a text.

mod actor;
mod courier;
mod error;
mod event;
mod info;
mod meeting;
mod name;
mod socket;
mod store;
mod wormholes;

pub use courier::{Courier, Standing};
pub use error::{WormholesError, WormholesOpenError};
pub use event::{WormholesEvent, WormholesEvents};
pub use info::{WormholeArrived, WormholeInfo, WormholeState, WormholesTrouble};
pub use meeting::{Meeting, MeetingEvent};
pub use name::WormholeName;
pub use wormholes::{Wormholes, WormholesOptions};
