//! Lists and checks the completed saves of a transfer.

use super::Files;
use crate::error::Error;
use crate::view::{CheckSave, FileSave};

impl Files {
    pub(crate) async fn saves(&self, position: u64) -> Result<Vec<FileSave>, Error> {
        let saves = self.transfers.finished_saves(position).await?;
        let views = saves.iter().map(|save| FileSave {
            id: save.id.clone(),
            folder: save.destination.folder.display().to_string(),
            name: save.destination.name.clone(),
            paths: save
                .paths()
                .map(|path| path.display().to_string())
                .collect(),
        });
        Ok(views.collect())
    }

    pub(crate) async fn check_save(&self, args: CheckSave) -> Result<bool, Error> {
        let saves = self.transfers.finished_saves(args.position).await?;
        let Some(save) = saves.into_iter().find(|save| save.id == args.id) else {
            return Ok(false);
        };
        Ok(save.is_unchanged().await)
    }
}
