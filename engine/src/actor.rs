//! What the actors of groups, links and wormholes share.
//!
//! An actor is a thread that owns a store and its state machines, and takes calls from a channel.

pub(crate) mod channel;
pub(crate) mod handle;
pub(crate) mod listeners;
pub(crate) mod subscription;
mod thread;

pub(crate) use self::handle::{ActorRef, Control, timeout_until};

/// A future that a handler returns.
pub type BoxFuture<T> = std::pin::Pin<Box<dyn Future<Output = T> + Send>>;
