//! Buffers the data that an API caller uploads in pieces, so that it can be sent as a file.
//!
//! A spool is an unnamed, encrypted temporary file, which disappears with its session or process.

use std::collections::BTreeMap;
use std::collections::btree_map::Entry;
use std::sync::{Arc, Mutex};

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use sealpost_engine::transfer::{SourceError, Spool};
use sealpost_protocol::limit::TRANSFER_BYTES_MAX;
use zeroize::Zeroizing;

use crate::context::Context;
use crate::error::{Error, invalid, spool_lost, write_error};
use crate::runtime::lock;
use crate::view::{PIECE_BYTES_MAX, SpoolPiece, read_client_id};

/// How many spools a session may have. Each holds a file descriptor.
pub(crate) const SPOOLS_MAX: usize = 64;

/// The spools of one session, by the ids that it chose. Every method blocks.
#[derive(Clone, Default)]
pub(crate) struct Spools(Arc<Mutex<BTreeMap<[u8; 16], Filling>>>);

struct Filling {
    spool: Spool,
    bytes: u64,
}

impl Spools {
    /// Appends a piece, unless the spool has it already. A spool that can't take it is dropped.
    pub(crate) fn append(&self, piece: &SpoolPiece, context: &Context) -> Result<(), Error> {
        let bytes = STANDARD.decode(&piece.bytes_base64);
        let bytes = Zeroizing::new(bytes.map_err(|_| invalid("base64"))?);
        self.append_bytes(&piece.spool, piece.offset, &bytes, context)
    }

    /// Like [`Self::append`], for a piece that isn't encoded.
    pub(crate) fn append_bytes(
        &self,
        spool: &str,
        offset: u64,
        bytes: &[u8],
        context: &Context,
    ) -> Result<(), Error> {
        let id = read_client_id(spool)?;
        if bytes.len() > PIECE_BYTES_MAX {
            return Err(invalid("size").with_number("max", PIECE_BYTES_MAX));
        }
        let mut spools = lock(&self.0);
        let is_full = spools.len() >= SPOOLS_MAX;
        let filling = match spools.entry(id) {
            Entry::Occupied(known) => known.into_mut(),
            Entry::Vacant(_) if offset > 0 => return Err(spool_lost()),
            Entry::Vacant(_) if is_full => {
                return Err(invalid("spools").with_number("max", SPOOLS_MAX));
            }
            Entry::Vacant(new) => new.insert(Filling {
                spool: context.new_spool()?,
                bytes: 0,
            }),
        };
        let appended = filling.append(offset, bytes);
        appended.inspect_err(|_| drop(spools.remove(&id)))
    }

    /// Takes a spool out to send it.
    pub(crate) fn take(&self, id: &str) -> Result<Option<Spool>, Error> {
        let filling = lock(&self.0).remove(&read_client_id(id)?);
        Ok(filling.map(|filling| filling.spool))
    }
}

impl Filling {
    fn append(&mut self, offset: u64, piece: &[u8]) -> Result<(), Error> {
        let end = offset.saturating_add(piece.len() as u64);
        if end <= self.bytes {
            return Ok(());
        }
        if offset != self.bytes {
            return Err(spool_lost());
        }
        if end > TRANSFER_BYTES_MAX {
            return Err(SourceError::TooLarge.into());
        }
        self.spool.append(piece).map_err(write_error)?;
        self.bytes = end;
        Ok(())
    }
}
