//! Chooses who writes a save's files: the holder if it can reach the folder, or else this command.

use sealpost_client::rpc::{Access, CallerFiles};
use sealpost_client::view::TransferView;

use super::direct::Direct;
use super::save::Folder;
use super::target::{Earlier, Step, Target, is_saving};
use crate::failure::Failure;
use crate::open_group::OpenGroup;

/// One save. Its methods are those of [`Target`].
pub(super) enum Route<'a> {
    Holder(Target<'a>),
    Direct(Direct<'a>),
}

impl<'a> Route<'a> {
    pub(super) async fn choose(
        group: &'a OpenGroup<'a>,
        position: u64,
        folder: &Folder,
        name: Option<String>,
    ) -> Result<Self, Failure> {
        let (files, paths) = (CallerFiles(group.api), vec![folder.0.clone()]);
        Ok(match files.is_out_of_reach(paths, Access::Write).await? {
            true => Self::Direct(Direct::new(group, position, folder, name)),
            false => Self::Holder(Target::new(group, position, folder, name)),
        })
    }

    pub(super) async fn find_earlier(
        &mut self,
        transfer: &TransferView,
    ) -> Result<Earlier, Failure> {
        match self {
            Self::Holder(target) => target.find_earlier(transfer).await,
            Self::Direct(direct) => direct.find_earlier().await,
        }
    }

    pub(super) async fn start(&mut self, transfer: &TransferView) -> Result<(), Failure> {
        match self {
            Self::Holder(target) => target.start(transfer).await,
            Self::Direct(direct) => direct.start().await,
        }
    }

    /// Whether [`Self::advance`] has something to do, now that the status `last` has become `now`.
    pub(super) fn is_due(&self, last: &TransferView, now: &TransferView) -> bool {
        match self {
            Self::Holder(_) => !is_saving(now) || now.saved != last.saved,
            Self::Direct(_) => now.is_readable,
        }
    }

    pub(super) async fn advance(&mut self, transfer: &TransferView) -> Result<Step, Failure> {
        match self {
            Self::Holder(target) => target.advance(transfer).await,
            Self::Direct(direct) => direct.advance(transfer).await,
        }
    }

    pub(super) fn is_folder_of(&self, transfer: &TransferView) -> bool {
        matches!(self, Self::Holder(target) if target.is_folder_of(transfer))
    }
}
