//! The endpoints of a relay. Each speaks one protocol and shares the store with the others.

pub(crate) mod health;
pub(crate) mod link;
pub(crate) mod listener;
pub(crate) mod mailboxes;
pub(crate) mod native;
mod page;
pub(crate) mod transit;
pub(crate) mod web;
pub(crate) mod wormhole;
