//! Runs a profile's backups, restores and exports. The engine defines the file formats.
//!
//! Each job holds the lifecycle lock, so that no group can close and be left out. A job is
//! registered as soon as it is requested, so that closing the profile can cancel it.

mod revival;
mod stream;

use std::path::PathBuf;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use sealpost_engine::backup::{
    self, BackupError, BackupWriter, Contents, Progress, Restored, SourceGroup, Written,
    portable_settings,
};
use sealpost_engine::core::namespace::Namespace;
use sealpost_engine::export::{Export, Scratch, write_text};
use sealpost_engine::group::{Engine, PAGE_ROWS_MAX};
use sealpost_engine::keys::KeyStore;
use sealpost_engine::profile::{KeyStoreKind, Profile, database_path};
use sealpost_engine::system_rng;
use tokio::runtime::Handle;
use tokio::time::timeout;
use zeroize::Zeroizing;

use self::revival::Revival;
pub(crate) use self::stream::BackupStreams;
use crate::context::Context;
use crate::error::{Error, ErrorCode};
use crate::groups::{Groups, count_file_messages};
use crate::phones::Phones;
use crate::profile::passphrase;
use crate::profile::settings::{DELETED_GROUPS, PREFERENCES};
use crate::profile::stores::{self, stored_groups};
use crate::relay::EmbeddedRelay;
use crate::runtime::{blocking, lock};
use crate::view::timeline::{
    addressee_names, mark_quotes, message_view, provenance, quoted_positions,
};
use crate::view::{
    BackedUp, BackupSummary, DataProgress, DataWork, DataWorkBytes, DataWorkView, ExportView,
    Exported, ExportedAddressees, KeptBackup, MessageView, MissingFiles, RestoredBackup,
};

/// How often subscribers see a job's progress.
const PROGRESS_INTERVAL: Duration = Duration::from_millis(250);

pub(crate) struct Backups {
    context: Arc<Context>,
    groups: Arc<Groups>,
    relay: Arc<EmbeddedRelay>,
    phones: Arc<Phones>,
    /// The jobs in the order in which they run.
    jobs: Mutex<Vec<Arc<(DataWork, Progress)>>>,
}

/// A job, listed until this is dropped.
struct Job<'a> {
    backups: &'a Backups,
    entry: Arc<(DataWork, Progress)>,
}

/// What an export reads.
#[derive(Clone)]
pub(crate) enum OpenedExport {
    /// An open group. Reading its file would release SQLite's locks, and could see half a checkpoint.
    Live(Arc<Groups>, String),
    /// A readable copy of a group's database, which is deleted when this is dropped.
    Copy(Arc<Mutex<(Export, Scratch)>>),
}

impl OpenedExport {
    pub(crate) async fn addressees(
        &self,
        mut positions: Vec<u64>,
    ) -> Result<Vec<ExportedAddressees>, Error> {
        positions.truncate(PAGE_ROWS_MAX);
        let found = match self {
            Self::Live(groups, group) => {
                let engine = groups.engine(group)?;
                engine.participants(positions).await?
            }
            Self::Copy(copy) => lock(copy).0.participants(positions)?,
        };
        let named = found.into_iter().map(|(position, message)| {
            let to = addressee_names(&message.addressing);
            ExportedAddressees { position, to }
        });
        Ok(named.collect())
    }

    pub(crate) async fn messages_after(
        &self,
        position: u64,
        now_ms: u64,
    ) -> Result<Vec<MessageView>, Error> {
        match self {
            Self::Live(groups, group) => {
                let engine = groups.engine(group)?;
                let rows = engine.messages_after(position, PAGE_ROWS_MAX).await?;
                groups.get(group)?.conversation.views(rows).await
            }
            Self::Copy(copy) => {
                let export = &mut lock(copy).0;
                export.set_time(now_ms);
                let rows = export.messages_after(position)?;
                let mut details = export.details(rows.iter().map(|row| row.position).collect())?;
                let mut views: Vec<_> = rows.into_iter().map(message_view).collect();
                for view in &mut views {
                    view.add_details(
                        details.remove(&view.position).unwrap_or_default(),
                        None,
                        |_| false,
                    );
                }
                let quoted = export.details(quoted_positions(&views))?.into_iter();
                mark_quotes(&mut views, &Vec::from_iter(quoted.map(provenance)));
                Ok(views)
            }
        }
    }
}

impl Backups {
    pub(crate) fn new(
        context: &Arc<Context>,
        groups: Arc<Groups>,
        relay: Arc<EmbeddedRelay>,
        phones: Arc<Phones>,
    ) -> Arc<Self> {
        Arc::new(Self {
            context: Arc::clone(context),
            groups,
            relay,
            phones,
            jobs: Mutex::default(),
        })
    }

    /// Writes a backup of all groups that can be opened.
    pub(crate) async fn write(
        &self,
        path: PathBuf,
        passphrase: &str,
        with_files: bool,
    ) -> Result<BackupSummary, Error> {
        let (file, forms) = (path.display().to_string(), passphrase::forms(passphrase));
        let passphrase = passphrase::prepare(passphrase)?;
        let written = self.run_backup(file, with_files, move |writer, _| {
            let others = Vec::from_iter(forms.iter().skip(1).map(|form| form.as_str()));
            writer.write_file(&path, &passphrase, &others, &mut system_rng())
        });
        written.await
    }

    /// Runs a backup job, in which `write` blocks. `file` names its destination in the result.
    async fn run_backup<F>(
        &self,
        file: String,
        with_files: bool,
        write: F,
    ) -> Result<BackupSummary, Error>
    where
        F: FnOnce(BackupWriter<'_>, &Progress) -> Result<Written, BackupError> + Send + 'static,
    {
        let job = self.begin(DataWork::Backup);
        let _lifecycle = self.context.lifecycle.lock().await;
        let (profile, _) = self.context.opened()?;
        self.groups.load_all().await?;
        let groups = self.groups.engines();
        let left_out = stored_groups(&profile)?.len().saturating_sub(groups.len());
        let hosted = self.relay.users(&self.groups);
        let source = |(id, engine): &(String, Engine)| SourceGroup {
            id: id.clone(),
            engine: engine.clone(),
            is_hosted_here: hosted.contains(id),
        };
        let contents = Contents {
            groups: groups.iter().map(source).collect(),
            deleted_groups: DELETED_GROUPS.get(&profile),
            // Damaged links must not keep the messages from being backed up.
            phones: self.phones.for_backup().await.ok(),
            device_name: profile.device_name(),
            settings: portable_settings(&profile),
            now_ms: self.context.now_ms(),
        };
        let (mut transfers, mut without_files) = (Vec::new(), 0);
        if with_files {
            for (group, _) in &groups {
                transfers.push(self.groups.transfers(group)?);
            }
        } else {
            without_files = count_file_messages(&self.open_engines()).await;
        }
        let runtime = Handle::current();
        let written = job.run(move |progress| {
            let writer = BackupWriter::new(&contents, &transfers, progress, &runtime);
            write(writer, progress)
        });
        let Some(written) = written.await? else {
            return Ok(BackupSummary::default());
        };
        let mut summary = summary(written, &groups);
        summary.backup.file = Some(file);
        summary.backup.left_out = left_out as u64;
        summary.backup.file_messages = without_files + summary.missing.len() as u64;
        Ok(summary)
    }

    /// Restores a backup beside the groups that are there.
    pub(crate) async fn restore(
        &self,
        path: PathBuf,
        passphrase: &str,
    ) -> Result<RestoredBackup, Error> {
        let passphrase = Zeroizing::new(passphrase.to_owned());
        let restored = self.run_restore(move |profile, keys, progress| {
            let restore = |form: &str| {
                backup::restore(profile, keys, &path, form, progress, &mut system_rng())
            };
            passphrase::try_forms(&passphrase, BackupError::WrongPassphrase, restore)
        });
        restored.await
    }

    /// Runs a restore job, in which `restore` blocks, and opens the restored groups.
    async fn run_restore<F>(&self, restore: F) -> Result<RestoredBackup, Error>
    where
        F: FnOnce(&Profile, &dyn KeyStore, &Progress) -> Result<Restored, BackupError>
            + Send
            + 'static,
    {
        let job = self.begin(DataWork::Restore);
        let _lifecycle = self.context.lifecycle.lock().await;
        let unlocked = self.context.opened()?;
        let (profile, keys) = unlocked.clone();
        if profile.key_store().is_none() {
            profile.set_key_store(KeyStoreKind::Keychain)?;
        }
        let restored = job.run(move |progress| restore(&profile, &*keys, progress));
        let Some(restored) = restored.await? else {
            return Ok(RestoredBackup::default());
        };
        self.context.apply_preferences(PREFERENCES.get(&unlocked.0));
        stores::note_all(&unlocked.0);
        let revival = Revival {
            unlocked: &unlocked,
            groups: &self.groups,
            relay: &self.relay,
            phones: &self.phones,
            is_resident: self.context.is_resident(),
        };
        let (continued, phones) = Box::pin(revival.run(&restored)).await;
        Ok(RestoredBackup {
            ids: restored
                .groups
                .iter()
                .map(|id| id.as_str().to_owned())
                .collect(),
            made_at_ms: restored.made_at_ms,
            is_done: true,
            groups: restored.counts.groups,
            messages: restored.counts.messages,
            continued,
            phones,
        })
    }

    /// Writes what can be read of all groups as text, also of those that don't open.
    pub(crate) async fn export_text(&self, path: PathBuf) -> Result<Exported, Error> {
        let job = self.begin(DataWork::Export);
        let _lifecycle = self.context.lifecycle.lock().await;
        let (profile, keys) = self.context.opened()?;
        let (groups, now_ms) = (stored_groups(&profile)?, self.context.now_ms());
        let file_messages = count_file_messages(&self.open_engines()).await;
        let file = path.display().to_string();
        let written =
            job.run(move |progress| write_text(&profile, &*keys, &groups, &path, progress, now_ms));
        Ok(written
            .await?
            .map_or_else(Exported::default, |read| Exported {
                file: Some(file),
                groups: read.groups,
                messages: read.messages,
                damaged: read.damaged,
                file_messages,
            }))
    }

    /// Opens what can be read of one group, without changing its database.
    pub(crate) async fn open_export(
        &self,
        group: &str,
    ) -> Result<(ExportView, OpenedExport), Error> {
        let _lifecycle = self.context.lifecycle.lock().await;
        if let Ok(engine) = self.groups.engine(group) {
            let view = ExportView {
                name: engine.group_name(),
                messages: engine.message_count().await?,
                complete: true,
                file_messages: count_file_messages(&[engine]).await,
            };
            let live = OpenedExport::Live(Arc::clone(&self.groups), group.to_owned());
            return Ok((view, live));
        }
        let (profile, keys) = self.context.opened()?;
        let namespace = Namespace::parse(group).map_err(|_| ErrorCode::GroupUnknown)?;
        let now_ms = self.context.now_ms();
        blocking(move || {
            let scratch = Scratch::make(&mut system_rng()).map_err(|error| {
                Error::new(ErrorCode::FileUnwritable)
                    .with_word("system", error.kind())
                    .with_reason("scratch")
            })?;
            let export = Export::read(&profile, &*keys, &namespace, scratch.path(), now_ms);
            let path = database_path(profile.directory(), &namespace);
            let export = export.map_err(|error| Error::from(error).in_file(&path))?;
            let view = ExportView {
                name: export.name.clone(),
                messages: export.messages,
                complete: !export.is_damaged,
                file_messages: export.file_messages()?,
            };
            Ok((
                view,
                OpenedExport::Copy(Arc::new(Mutex::new((export, scratch)))),
            ))
        })
        .await?
    }

    /// Cancels every job; nothing of them stays.
    pub(crate) fn cancel(&self) {
        lock(&self.jobs).iter().for_each(|job| job.1.cancel());
    }

    pub(crate) fn progress(&self) -> Option<DataProgress> {
        let job = Arc::clone(lock(&self.jobs).first()?);
        let (kind, (done, total)) = (job.0, job.1.so_far());
        let file_bytes = job.1.file_bytes();
        Some(DataProgress {
            work: DataWorkView { kind, done, total },
            file_bytes: file_bytes.map(|(done, total)| DataWorkBytes { done, total }),
        })
    }

    fn open_engines(&self) -> Vec<Engine> {
        let engines = self.groups.engines().into_iter();
        engines.map(|(_, engine)| engine).collect()
    }

    fn begin(&self, kind: DataWork) -> Job<'_> {
        let entry = Arc::new((kind, Progress::default()));
        lock(&self.jobs).push(Arc::clone(&entry));
        self.context.changed();
        Job {
            backups: self,
            entry,
        }
    }
}

/// Describes a backup of `groups`, apart from its name and what was left out.
fn summary(written: Written, groups: &[(String, Engine)]) -> BackupSummary {
    let missing = written.missing.into_iter().map(|transfer| {
        let (group, engine) = &groups[transfer.group];
        MissingFiles {
            group: group.clone(),
            group_name: engine.group_name().unwrap_or_default(),
            position: transfer.position,
            names: transfer.names,
        }
    });
    BackupSummary {
        backup: BackedUp {
            groups: written.counts.groups,
            messages: written.counts.messages,
            ..BackedUp::default()
        },
        transfers: written.transfers,
        file_bytes: written.file_bytes,
        missing: missing.collect(),
        kept: written.kept.map(|kept| KeptBackup {
            file: kept.path.display().to_string(),
            reason: kept.reason.code().to_owned(),
        }),
    }
}

impl Job<'_> {
    /// Runs the work on a blocking thread. `None` if it was cancelled.
    async fn run<T: Send + 'static>(
        &self,
        work: impl FnOnce(&Progress) -> Result<T, BackupError> + Send + 'static,
    ) -> Result<Option<T>, Error> {
        let progress = self.entry.1.clone();
        // A job that was cancelled while it waited doesn't even derive the key.
        let mut work = std::pin::pin!(blocking(move || progress
            .check()
            .and_then(|()| work(&progress))));
        loop {
            match timeout(PROGRESS_INTERVAL, &mut work).await {
                Err(_) => self.backups.context.changed(),
                Ok(Ok(Err(BackupError::Cancelled))) => return Ok(None),
                Ok(outcome) => return Ok(Some(outcome??)),
            }
        }
    }
}

impl Drop for Job<'_> {
    fn drop(&mut self) {
        lock(&self.backups.jobs).retain(|job| !Arc::ptr_eq(job, &self.entry));
        self.backups.context.changed();
    }
}
