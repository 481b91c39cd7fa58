//! Reads who the messages of an export were addressed to.

use std::collections::BTreeMap;

use super::Export;
use crate::core::group::conversation::addressed::Addressed;
use crate::group::OpenError;

/// The method with which the client labels the messages of an export.
pub trait AddressedExportExt {
    /// Returns the participants of those messages at `positions` that are addressed.
    ///
    /// # Errors
    ///
    /// [`OpenError::Storage`].
    fn participants(&self, positions: Vec<u64>) -> Result<BTreeMap<u64, Addressed>, OpenError>;
}

impl AddressedExportExt for Export {
    fn participants(&self, positions: Vec<u64>) -> Result<BTreeMap<u64, Addressed>, OpenError> {
        Ok(self.store.addressed_among(positions)?)
    }
}
