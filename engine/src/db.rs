//! What the SQLCipher databases of groups, links and wormholes share.

pub(crate) mod encrypted;
mod fault;
pub(crate) mod file;
mod page;
mod query;
mod scrubbed;
mod wal;

pub(crate) use self::encrypted::{integer, number};
pub use self::fault::OpenError;
pub(crate) use self::fault::{OpenFault, fault, io_fault};
pub(crate) use self::query::{Queries, begin};
pub(crate) use self::scrubbed::ScrubbedConnection;
