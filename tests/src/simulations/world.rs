//! The parts that the delivery, receipt and relays simulations share.

pub(super) mod disk;
pub(super) mod key_log;
pub(super) mod relay;
