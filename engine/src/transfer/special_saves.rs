//! The kinds of save that only Sealpost's own client requests.

use super::saving::SaveKind;
use super::{Destination, TransferError, Transfers};
use crate::os::drive::MountPoint;

/// Further ways to save a transfer. Each fails as [`Transfers::save`] does.
pub trait SpecialSavesExt {
    /// Like [`Transfers::save_automatically`], but creates nothing and fails with `NotFound` unless
    /// a drive is mounted at `drive`.
    fn save_automatically_on(
        &self,
        position: u64,
        destination: Destination,
        drive: MountPoint,
    ) -> impl Future<Output = Result<(), TransferError>> + Send;

    /// Like [`Transfers::save`], for files that are only handed to another program. They never
    /// replace the profile's copy.
    fn save_for_opening(
        &self,
        position: u64,
        destination: Destination,
    ) -> impl Future<Output = Result<(), TransferError>> + Send;
}

impl SpecialSavesExt for Transfers {
    fn save_automatically_on(
        &self,
        position: u64,
        destination: Destination,
        drive: MountPoint,
    ) -> impl Future<Output = Result<(), TransferError>> + Send {
        self.start_save(position, destination, SaveKind::Automatic(drive))
    }

    fn save_for_opening(
        &self,
        position: u64,
        destination: Destination,
    ) -> impl Future<Output = Result<(), TransferError>> + Send {
        self.start_save(position, destination, SaveKind::ForOpening)
    }
}
