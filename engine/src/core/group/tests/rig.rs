//! Test fixtures for the core: an in-memory [`Store`], a device with a minimal shell ([`Rig`]), and
//! a lossless network of such devices ([`Post`]). They drive the real state machines.

mod announcing;
mod context;
mod post;
mod sealing;
mod shell;
mod store;

pub(crate) use announcing::Announces;
pub(in crate::core) use context::{context, take_writes};
pub(crate) use post::Post;
pub(crate) use shell::{HOME, Rig, SECOND_MS, START_MS, acknowledged, issues, pushes, words};
pub(crate) use store::Store;
