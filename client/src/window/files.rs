//! The commands that ask the user for a file.

use std::fs;
use std::path::PathBuf;

use super::FileProposal;
use super::session::WindowSession;
use crate::error::{Error, ErrorCode};
use crate::media::qr_code;
use crate::profile::passphrase;
use crate::runtime::blocking;
use crate::view::{BackupSummary, ChosenFile, Exported, RestoredBackup, SavedFile};

impl WindowSession {
    pub(super) async fn save_backup(
        &self,
        passphrase: &str,
        with_files: bool,
    ) -> Result<BackupSummary, Error> {
        passphrase::prepare(passphrase)?;
        match self.choose_new_file(self.backup_proposal()).await? {
            Some(path) => {
                self.client
                    .backups
                    .write(path, passphrase, with_files)
                    .await
            }
            None => Ok(BackupSummary::default()),
        }
    }

    pub(super) async fn pick_backup(&self) -> Result<ChosenFile, Error> {
        let proposal = self.backup_proposal();
        let Some(path) = self
            .on_desktop(move |window| window.choose_file(&proposal))
            .await?
        else {
            return Ok(ChosenFile { name: None });
        };
        let name = path
            .file_name()
            .map(|name| name.to_string_lossy().into_owned());
        self.state().chosen_backup = Some(path);
        Ok(ChosenFile { name })
    }

    pub(super) async fn restore_picked(&self, passphrase: &str) -> Result<RestoredBackup, Error> {
        self.context.opened()?;
        let path = self
            .state()
            .chosen_backup
            .clone()
            .ok_or(ErrorCode::FileUnreadable)?;
        let restored = self.client.backups.restore(path, passphrase).await?;
        self.state().chosen_backup.take_if(|_| restored.is_done);
        Ok(restored)
    }

    pub(super) async fn save_export(&self) -> Result<Exported, Error> {
        match self
            .choose_new_file(self.proposal("sealpost-messages.txt", "file-text", "txt"))
            .await?
        {
            Some(path) => self.client.backups.export_text(path).await,
            None => Ok(Exported::default()),
        }
    }

    pub(super) async fn save_invitation(&self, group: &str) -> Result<SavedFile, Error> {
        let link = self.client.groups.invitation(group)?;
        let png = blocking(move || qr_code::png(&link))
            .await?
            .ok_or(ErrorCode::Internal)?;
        let name = self.context.catalogue().text("file-code");
        self.save_file(self.proposal(&name, "file-picture", "png"), png)
            .await
    }

    pub(super) async fn save_bundle(&self) -> Result<SavedFile, Error> {
        let text = self.support_bundle().await?.text;
        self.save_file(
            self.proposal("sealpost-support.txt", "file-text", "txt"),
            text.into_bytes(),
        )
        .await
    }

    async fn save_file(
        &self,
        proposal: FileProposal,
        content: Vec<u8>,
    ) -> Result<SavedFile, Error> {
        let Some(path) = self.choose_new_file(proposal).await? else {
            return Ok(SavedFile { saved: false });
        };
        blocking(move || fs::write(path, content))
            .await?
            .map_err(|_| ErrorCode::FileUnwritable)?;
        Ok(SavedFile { saved: true })
    }

    async fn choose_new_file(&self, proposal: FileProposal) -> Result<Option<PathBuf>, Error> {
        self.on_desktop(move |window| window.choose_new_file(&proposal))
            .await
    }

    fn backup_proposal(&self) -> FileProposal {
        self.proposal("sealpost.sealpost-backup", "file-backup", "sealpost-backup")
    }

    fn proposal(&self, name: &str, kind: &'static str, extension: &'static str) -> FileProposal {
        FileProposal {
            name: name.to_owned(),
            kind: self.context.catalogue().text(kind),
            extension,
        }
    }
}
