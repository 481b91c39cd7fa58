//! What the SQLCipher databases of groups, links and wormholes share.

pub(crate) mod encrypted;
mod fault;
pub(crate) mod file;
mod query;

pub(crate) use self::encrypted::{integer, number};
pub(crate) use self::fault::{OpenFault, fault, io_fault};
pub(crate) use self::query::{Queries, begin};
