//! Permanently deletes a group's data from this computer.
//!
//! The data is deleted before its key. A crash in between therefore leaves an unused key, rather
//! than a database that can't be decrypted.

use std::sync::Arc;
use std::{fs, io};

use sealpost_engine::core::namespace::Namespace;
use sealpost_engine::core::status::Status;
use sealpost_engine::keys::{KeyItemName, KeyStore as _};
use sealpost_engine::profile::{NameIndex, database_name, database_path};

use super::Groups;
use super::files::files_folder;
use crate::error::{Error, ErrorCode};
use crate::profile::settings::{DELETED_GROUPS, ENDED_GROUPS, GROUPS_ON_RELAY_HERE};
use crate::profile::stores;
use crate::runtime::blocking;
use crate::view::event::Event;
use crate::view::{DropInGroup, InGroup};

/// The suffixes of the auxiliary files that SQLite creates next to a database.
const SQLITE_SUFFIXES: [&str; 3] = ["-wal", "-shm", "-journal"];

impl Groups {
    /// Deletes a group's messages, files, keys and settings from this computer. Fails with
    /// `group-not-over` while this device is still in the group, `group-unknown` or `storage`.
    pub(crate) async fn delete_group_history(&self, args: InGroup) -> Result<(), Error> {
        let _lifecycle = self.context.lifecycle.lock().await;
        self.delete_ended_group(args.group).await
    }

    /// Like [`Self::delete_group_history`], for a caller that already holds the lifecycle lock.
    pub(crate) async fn delete_ended_group(&self, group: String) -> Result<(), Error> {
        let (profile, keys) = self.context.opened()?;
        let engine = self.engine(&group)?;
        if engine.status() != Status::NotJoined {
            return Err(
                Error::new(ErrorCode::GroupNotOver).with_word("status", engine.status().code())
            );
        }
        let namespace = Namespace::parse(&group).map_err(|_| ErrorCode::GroupUnknown)?;
        let files = Arc::clone(&self.get(&group)?.files);
        files.discard_saves().await;
        files.transfers().close().await;
        engine.close().await;
        drop((files, self.remove(&group)));
        self.state().unsaved_ends.remove(&group);
        self.context.publish(&Event::GroupDeleted {
            group: group.clone(),
        });
        blocking(move || -> Result<(), Error> {
            DELETED_GROUPS.update(&profile, |all| all.insert(group.clone()))?;
            stores::forget(&profile, &database_name(&namespace))?;
            // The index holds a digest of the group's name. It is rebuilt without that entry.
            removed_or_absent(NameIndex::remove(&profile))?;
            removed_or_absent(fs::remove_dir_all(files_folder(&profile, &group)))?;
            let database = database_path(profile.directory(), &namespace);
            for end in SQLITE_SUFFIXES {
                let mut path = database.clone().into_os_string();
                path.push(end);
                removed_or_absent(fs::remove_file(path))?;
            }
            removed_or_absent(fs::remove_file(&database))?;
            keys.remove(&KeyItemName::group(&profile.id(), &namespace))?;
            ENDED_GROUPS.update(&profile, |ends| ends.remove(&group))?;
            GROUPS_ON_RELAY_HERE.update(&profile, |all| all.remove(&group))?;
            super::preferences::forget(&profile, &group)?;
            Ok(())
        })
        .await??;
        self.context.changed();
        Ok(())
    }

    /// Deletes all messages on this device. Fails with `messages-unsent` if that would end an upload.
    pub(crate) async fn clear_history(&self, args: DropInGroup) -> Result<(), Error> {
        let group = self.get(&args.group)?;
        group.conversation.drop_uploads(args.drop_unsent).await?;
        group.scope.engine.clear_history().await?;
        group.files.transfers().clean_up().await;
        group.copies.forget_count().await;
        group.state().members_are_current = false;
        group.conversation.invalidate_summary();
        Ok(())
    }
}

fn removed_or_absent(outcome: io::Result<()>) -> Result<(), Error> {
    match outcome {
        Err(error) if error.kind() != io::ErrorKind::NotFound => {
            Err(Error::new(ErrorCode::Storage).with_word("kind", "unavailable"))
        }
        _ => Ok(()),
    }
}
