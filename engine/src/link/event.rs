//! The events that links emit.

use crate::actor::listeners;
use crate::core::link::LinkName;

/// Something happened to a link.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum LinksEvent {
    /// A link is there, has gone, or stands otherwise: see [`super::Links::list`].
    Changed(LinkName),
    /// Something arrived: see [`super::Links::arrived`].
    Arrived(LinkName),
    /// Something that was sent got further, or failed: see [`super::Links::outbox`].
    Sent(LinkName),
    /// The other device has shown that this one was put back from an older copy.
    Restored(LinkName),
}

/// The events for one listener, from the call on that made this.
pub type LinksEvents = listeners::Events<LinksEvent>;
