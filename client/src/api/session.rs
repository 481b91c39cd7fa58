//! One subscriber of a client: a window, or a connection to the socket.
//!
//! A session owns the state that is private to its subscriber: the list of nearby relays, the
//! running relay test, the export being read, and the temporary files (spools) being uploaded.

use std::sync::atomic::{AtomicU32, Ordering};
use std::sync::{Arc, Mutex, Weak};

use sealpost_engine::profile::Profile;
use sealpost_protocol::limit;

use crate::backups::{BackupStreams, OpenedExport};
use crate::client::Client;
use crate::context::{Context, Stage};
use crate::error::{Error, ErrorCode};
use crate::groups::ListedPhone;
use crate::groups::files::spools::Spools;
use crate::network::doctor::RelayTest;
use crate::network::nearby::RelayList;
use crate::profile::keys::may_choose_passphrase;
use crate::profile::settings::{KEEP_ONCE, ZOOM_STEPS};
use crate::runtime::{blocking, lock};
use crate::view::event::{Event, Listener};
use crate::view::{
    AppView, CodeDetails, ExportView, GroupView, KeyStoreChoice, KeychainView, MessageView,
    RelayTestStarted, Screen, SettingsView, SpoolPiece, TestRelay, VersionsView,
};

/// A subscriber's handle of a client. Its methods are the API.
pub struct Session {
    pub(crate) client: Arc<Client>,
    listener: Weak<dyn Listener>,
    relay_list: Mutex<RelayList>,
    /// The number of the newest relay test; older ones report nothing more.
    relay_test: Arc<AtomicU32>,
    pub(crate) backup_streams: BackupStreams,
    export: Mutex<Option<OpenedExport>>,
    pub(crate) spools: Spools,
    /// Stands for this session in [`Client::readers`].
    token: Arc<()>,
}

impl Session {
    pub(crate) fn new(client: Arc<Client>, listener: Weak<dyn Listener>) -> Self {
        client.context.listen(listener.clone());
        Self {
            client,
            listener,
            relay_list: Mutex::default(),
            relay_test: Arc::default(),
            backup_streams: BackupStreams::default(),
            export: Mutex::default(),
            spools: Spools::default(),
            token: Arc::default(),
        }
    }

    /// Reads or changes the list of nearby relays.
    pub(crate) fn relay_list<T>(&self, access: impl FnOnce(&mut RelayList) -> T) -> T {
        let mut list = lock(&self.relay_list);
        let result = access(&mut list);
        list.update(&self.client.context);
        result
    }

    pub(crate) async fn start_relay_test(
        &self,
        args: TestRelay,
    ) -> Result<RelayTestStarted, Error> {
        let test = match args {
            TestRelay::Group { group, web } => {
                let Client {
                    context,
                    groups,
                    relay,
                    ..
                } = &*self.client;
                RelayTest::of_group(context, groups, relay, &group, web.as_deref()).await?
            }
            TestRelay::Address { address, web } => RelayTest::of_address(&address, web.as_deref())?,
        };
        let (newest, listener) = (Arc::clone(&self.relay_test), self.listener.clone());
        let run = newest.fetch_add(1, Ordering::Relaxed).wrapping_add(1);
        tokio::spawn(test.run(run, move |view| {
            if let Some(listener) = listener
                .upgrade()
                .filter(|_| newest.load(Ordering::Relaxed) == run)
            {
                listener.handle(&Event::RelayTest(view.clone()));
            }
        }));
        Ok(RelayTestStarted { run })
    }

    /// Makes this session the only reader of a link's or a wormhole's inbox, for as long as it lives.
    pub(crate) fn claim_inbox<'a>(&self, id: &'a str) -> Result<&'a str, Error> {
        let (mut readers, own) = (lock(&self.client.readers), Arc::downgrade(&self.token));
        readers.retain(|_, reader| reader.strong_count() > 0);
        match readers
            .entry(id.to_owned())
            .or_insert_with(|| own.clone())
            .ptr_eq(&own)
        {
            true => Ok(id),
            false => Err(Error::new(ErrorCode::ApiUnavailable).with_reason("reader")),
        }
    }

    pub(crate) async fn start_export(&self, group: &str) -> Result<ExportView, Error> {
        self.close_export();
        let (view, opened) = self.client.backups.open_export(group).await?;
        *lock(&self.export) = Some(opened);
        Ok(view)
    }

    pub(crate) fn opened_export(&self) -> Result<OpenedExport, Error> {
        Ok(lock(&self.export).clone().ok_or(ErrorCode::GroupUnknown)?)
    }

    pub(crate) async fn export_page(&self, after: u64) -> Result<Vec<MessageView>, Error> {
        let opened = self.opened_export()?;
        opened
            .messages_after(after, self.client.context.now_ms())
            .await
    }

    pub(crate) async fn append_to_spool(&self, piece: SpoolPiece) -> Result<(), Error> {
        let (spools, context) = (self.spools.clone(), Arc::clone(&self.client.context));
        blocking(move || spools.append(&piece, &context)).await?
    }

    /// Deletes the copy that an export reads.
    pub(crate) fn close_export(&self) {
        *lock(&self.export) = None;
    }

    /// The whole state but for the messages. A window adds its own fields.
    pub(crate) async fn snapshot(&self) -> AppView {
        let Client {
            context, groups, ..
        } = &*self.client;
        // Groups that were listed before they were open would look like a first start.
        let (mut views, stage, profile) = loop {
            let stage_changes = context.access().stage_changes;
            let views = groups.views().await;
            let access = context.access();
            if let Some(view) = &access.frozen_view {
                return view.clone();
            }
            if access.stage_changes == stage_changes {
                break (views, access.stage.clone(), access.profile.clone());
            }
        };
        // A group that is still being closed is out of sight already.
        if matches!(
            stage,
            Stage::Keychain(_) | Stage::Passphrase | Stage::Closed
        ) {
            views.clear();
        }
        self.app_view(views, stage, profile.as_deref())
    }

    fn app_view(
        &self,
        mut views: Vec<GroupView>,
        stage: Stage,
        profile: Option<&Profile>,
    ) -> AppView {
        let Client {
            context,
            groups,
            relay,
            phones,
            codes,
            backups,
            ..
        } = &*self.client;
        let hosted = relay.users(groups);
        for view in &mut views {
            view.relay_is_here = hosted.contains(&view.id);
            view.me.phones = ListedPhone::names(phones.listed_in(&view.id).unwrap_or_default());
            self.client.complete_group(view);
        }
        let upgrade_percent = context.access().upgrade_percent;
        let (network, found) =
            self.relay_list(|list| (list.view(context, relay.public_key()), list.found(context)));
        let failure = groups.failure();
        AppView {
            screen: screen(&stage, views.is_empty(), failure.is_some()),
            keychain: keychain_view(&stage, profile),
            failure: match stage {
                Stage::Failed(error) => Some(error),
                _ => failure,
            },
            device_name: profile.and_then(Profile::device_name).unwrap_or_default(),
            suggested_device_name: context.setup.suggested_device_name.clone(),
            issue_count: views.iter().map(|group| group.issue_count).sum(),
            groups: views,
            relay: relay.view(),
            network,
            phones: phones.view(),
            codes: codes.view(&found),
            versions: VersionsView {
                app: env!("CARGO_PKG_VERSION").to_owned(),
                transport: limit::TRANSPORT_VERSION,
                end_to_end: limit::END_TO_END_VERSION,
            },
            language: context.setup.catalogue.language().tag().to_owned(),
            has_tray: false,
            settings: settings_view(context),
            destination: None,
            data_work: backups.progress().map(|progress| progress.work),
            is_data_open: context.opened().is_ok(),
            phone_settings: phones.settings_view().ok(),
            code_details: Some(codes.details()).filter(|all| *all != CodeDetails::default()),
            keep_once: context.setting(KEEP_ONCE),
            keep_once_offer: groups.keep_once_offer(),
            upgrade_percent,
        }
    }
}

fn screen(stage: &Stage, without_groups: bool, has_failure: bool) -> Screen {
    match stage {
        Stage::Starting | Stage::Closed => Screen::Starting,
        Stage::Keychain(_) => Screen::Keychain,
        Stage::Passphrase => Screen::Passphrase,
        Stage::Open if without_groups && has_failure => Screen::Failed,
        Stage::Open if without_groups => Screen::FirstStart,
        Stage::Open => Screen::Ready,
        Stage::Failed(_) => Screen::Failed,
    }
}

fn keychain_view(stage: &Stage, profile: Option<&Profile>) -> Option<KeychainView> {
    match stage {
        Stage::Keychain(kind) => Some(KeychainView {
            kind: *kind,
            may_choose_passphrase: profile.is_some_and(may_choose_passphrase),
        }),
        _ => None,
    }
}

/// The settings as the window shows them; the usual ones while no profile is open.
fn settings_view(context: &Context) -> SettingsView {
    let profile = context.profile();
    let chosen = context.preferences();
    let now_ms = context.now_ms();
    SettingsView {
        notifications: chosen.notifications,
        muted_until_ms: chosen.muted_until_ms.filter(|until| *until > now_ms),
        start_at_login: chosen.start_at_login,
        start_hidden: chosen.start_hidden,
        theme: chosen.theme,
        zoom_percent: chosen.zoom_step(),
        zoom_steps: ZOOM_STEPS.to_vec(),
        language: chosen.language,
        start_relay_with_app: chosen.start_relay_with_app,
        announce_relay: chosen.announce_relay,
        find_relays: chosen.find_relays,
        auto_lock: chosen.auto_lock,
        auto_lock_minutes: chosen.auto_lock_minutes,
        auto_fetch_bytes: chosen.auto_fetch_bytes,
        receipts: chosen.receipts,
        tells_screen_lock: cfg!(target_os = "linux"),
        key_store: KeyStoreChoice::of(profile.as_deref()),
        data_directory: profile
            .map(|profile| profile.directory().display().to_string())
            .unwrap_or_default(),
        profile: context.setup.profile.clone(),
        tray_present: false,
        proxy: crate::network::proxy::view(),
    }
}
