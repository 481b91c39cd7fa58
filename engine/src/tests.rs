//! The tests that span several of the core's state machines.

mod simulations;
