//! Tests of the app without a GUI. They use real engines, real relays on loopback ports, in-memory
//! keys, and a fake window that records its calls.

mod access;
mod api_reference;
mod attachments;
mod attention;
mod backup;
mod bindings;
mod bursts;
mod codes;
mod codes_given_up;
mod device_info;
mod disk;
mod expiry;
mod files;
mod keeping;
mod keychain;
mod lifecycle;
mod log;
mod membership;
mod network;
mod new_network;
mod paired;
mod pairing;
mod parameters;
mod passed_on;
mod passphrase;
mod phone_port;
mod phones;
mod protection;
mod relay;
mod relays;
mod rpc;
mod settings;
mod settling;
mod suspension;
mod trouble;
mod upgrade;

use std::net::TcpListener;
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::sync::{Arc, Mutex};
use std::time::Duration;

use sealpost_engine::discovery::Discovery;
use sealpost_engine::keys::{KeyItemName, KeyStore, KeyStoreError, MemoryStore};
use sealpost_testkit::TestClock;
use sealpost_testkit::settle::{self, pass, settle};
use sealpost_testkit::template::{Template, claim_relay_ports};
use sealpost_testkit::wait::{TIMEOUT, until, within};
use tokio::sync::watch;

use self::parameters::{add_if_known, only_known};
use crate::notification::Subject;
use crate::notification::words::Words;
use crate::profile::keys::Keychain;
use crate::profile::settings::{ENDED_GROUPS, PHONES};
use crate::texts::{CurrentCatalogue, Language};
use crate::view::*;
use crate::window::{Closing, FileProposal, LoginStart, Pick, TrayView, Window, WindowSession};
use crate::{Error, ErrorCode, Mode, Setup};

/// The longest backoff before a device reconnects to its relay, with its jitter.
const RECONNECT_MAX: Duration = Duration::from_secs(36);

/// For this long after a notification, further messages are collected.
const BURST: Duration = Duration::from_secs(3);

/// What the app has put on the clipboard.
#[derive(Clone, Debug, PartialEq, Eq)]
enum Copied {
    Text(String),
    /// Its width and height.
    Image(u32, u32),
    Files(Vec<PathBuf>),
}

/// A window that records what it was told.
struct RecordedWindow {
    view: watch::Sender<Option<AppView>>,
    /// All screens that were shown, in order, without repetitions.
    screens: Mutex<Vec<Screen>>,
    /// Until its sender is gone, the service that shows notifications doesn't answer.
    hung_notices: Mutex<Option<std::sync::mpsc::Receiver<()>>>,
    emit_count: AtomicUsize,
    rows: watch::Sender<Option<MessagesChanged>>,
    tray: Mutex<Option<TrayView>>,
    has_tray: AtomicBool,
    reopens_on_start: AtomicBool,
    is_kept_awake: AtomicBool,
    shown: AtomicUsize,
    hidden: AtomicUsize,
    reported_closed: Mutex<Vec<Closing>>,
    relay_test: watch::Sender<Option<RelayTestView>>,
    /// What was shown about a subject, or that it was withdrawn.
    notices: Mutex<Vec<(Subject, Option<Words>)>>,
    noticed: watch::Sender<usize>,
    /// The button of the latest notification.
    button: Mutex<Option<String>>,
    /// The notifications that lead nowhere.
    announced: Mutex<Vec<Words>>,
    theme: Mutex<Option<Theme>>,
    zoom_percent: Mutex<Option<u16>>,
    login: Mutex<Vec<LoginStart>>,
    login_fails: AtomicBool,
    /// Whether the person has switched the entry off outside of the app.
    login_is_off: AtomicBool,
    opened: Mutex<Vec<String>>,
    /// The file that the person chooses.
    file: Mutex<Option<PathBuf>>,
    /// The files that were copied in a file manager.
    copied_files: Mutex<Vec<PathBuf>>,
    copied_text: Mutex<Option<String>>,
    copied_image: Mutex<Option<image::RgbaImage>>,
    /// Everything that was put on the clipboard, in order.
    copies: Mutex<Vec<Copied>>,
    clipboard_fails: AtomicBool,
    shortcut: Mutex<Option<String>>,
    opened_files: Mutex<Vec<PathBuf>>,
    suspend_requests: AtomicUsize,
    dropped_pages: AtomicUsize,
    shown_in_folder: Mutex<Vec<PathBuf>>,
    proposed_name: Mutex<String>,
    transfer: watch::Sender<Option<TransferChanged>>,
    exited: watch::Sender<bool>,
}

impl RecordedWindow {
    fn new() -> Arc<Self> {
        Arc::new(Self {
            view: watch::Sender::new(None),
            screens: Mutex::default(),
            hung_notices: Mutex::default(),
            emit_count: AtomicUsize::new(0),
            rows: watch::Sender::new(None),
            tray: Mutex::new(None),
            has_tray: AtomicBool::new(true),
            reopens_on_start: AtomicBool::new(false),
            is_kept_awake: AtomicBool::new(false),
            shown: AtomicUsize::new(0),
            hidden: AtomicUsize::new(0),
            reported_closed: Mutex::default(),
            relay_test: watch::Sender::new(None),
            notices: Mutex::default(),
            noticed: watch::Sender::new(0),
            button: Mutex::default(),
            announced: Mutex::default(),
            theme: Mutex::default(),
            zoom_percent: Mutex::default(),
            login: Mutex::default(),
            login_fails: AtomicBool::new(false),
            login_is_off: AtomicBool::new(false),
            opened: Mutex::default(),
            file: Mutex::default(),
            copied_files: Mutex::default(),
            copied_text: Mutex::default(),
            copied_image: Mutex::default(),
            copies: Mutex::default(),
            clipboard_fails: AtomicBool::new(false),
            shortcut: Mutex::default(),
            opened_files: Mutex::default(),
            suspend_requests: AtomicUsize::new(0),
            dropped_pages: AtomicUsize::new(0),
            shown_in_folder: Mutex::default(),
            proposed_name: Mutex::default(),
            transfer: watch::Sender::new(None),
            exited: watch::Sender::new(false),
        })
    }

    /// The view that the window was sent last.
    fn view(&self) -> AppView {
        self.view.borrow().clone().expect("a view was sent")
    }

    /// A group in [`Self::view`].
    fn group(&self, group: &str) -> GroupView {
        find(&self.view(), group).clone()
    }

    /// The body of the latest notification, unless that was withdrawn.
    fn notified(&self) -> Option<String> {
        let notices = self.notices.lock().unwrap();
        Some(visible(&notices.last()?.1.as_ref()?.body))
    }

    /// The button of the latest notification.
    fn button(&self) -> Option<String> {
        self.button.lock().unwrap().clone()
    }

    /// The bodies of the notifications that lead nowhere.
    fn announced(&self) -> Vec<String> {
        let announced = self.announced.lock().unwrap();
        announced.iter().map(|words| visible(&words.body)).collect()
    }

    /// Waits for a view of what [`settle`] doesn't cover, such as a short code.
    async fn until(&self, what: &str, is_so: impl Fn(&AppView) -> bool) -> AppView {
        let mut views = self.view.subscribe();
        let seen = views.wait_for(|view| view.as_ref().is_some_and(&is_so));
        let view = within(what, seen).await.expect("the app runs");
        view.clone().expect("it was looked at")
    }

    fn record_notice(&self, subject: &Subject, words: &Words, button: Option<&str>) {
        let mut notices = self.notices.lock().unwrap();
        *self.button.lock().unwrap() = button.map(str::to_owned);
        notices.push((subject.clone(), Some(words.clone())));
        drop(notices);
        self.noticed.send_modify(|count| *count += 1);
    }

    fn record_copy(&self, copied: Copied) -> Result<(), Error> {
        if self.clipboard_fails.load(Ordering::SeqCst) {
            return Err(ErrorCode::ClipboardUnavailable.into());
        }
        self.copies.lock().unwrap().push(copied);
        Ok(())
    }

    fn take_copies(&self) -> Vec<Copied> {
        std::mem::take(&mut self.copies.lock().unwrap())
    }
}

impl Window for RecordedWindow {
    fn emit_view(&self, view: &AppView) {
        let mut screens = self.screens.lock().unwrap();
        if screens.last() != Some(&view.screen) {
            screens.push(view.screen);
        }
        drop(screens);
        self.view.send_replace(Some(view.clone()));
    }

    fn emit_messages(&self, change: &MessagesChanged) {
        self.rows.send_replace(Some(change.clone()));
    }

    fn emit_relay_test(&self, test: &RelayTestView) {
        self.relay_test.send_replace(Some(test.clone()));
    }

    fn emit_file_drag(&self, _drag: FileDrag) {}

    fn emit_transfer(&self, change: &TransferChanged) {
        self.transfer.send_replace(Some(change.clone()));
    }

    fn update_tray(&self, tray: TrayView) {
        self.emit_count.fetch_add(1, Ordering::SeqCst);
        *self.tray.lock().unwrap() = Some(tray);
    }

    fn show(&self) {
        self.shown.fetch_add(1, Ordering::SeqCst);
    }

    fn hide(&self) {
        self.hidden.fetch_add(1, Ordering::SeqCst);
    }

    fn report_closed(&self, what: Closing) {
        let hung = self.hung_notices.lock().unwrap().take();
        let _ = hung.map(|hung| hung.recv());
        self.reported_closed.lock().unwrap().push(what);
    }

    fn notify(&self, subject: &Subject, words: &Words) {
        self.record_notice(subject, words, None);
    }

    fn notify_with_action(&self, subject: &Subject, words: &Words, action: &str) {
        self.record_notice(subject, words, Some(action));
    }

    fn announce(&self, words: &Words) {
        self.announced.lock().unwrap().push(words.clone());
    }

    fn withdraw(&self, subject: &Subject) {
        self.notices.lock().unwrap().push((subject.clone(), None));
        self.noticed.send_modify(|count| *count += 1);
    }

    fn set_zoom(&self, percent: u16) {
        *self.zoom_percent.lock().unwrap() = Some(percent);
    }

    fn set_theme(&self, theme: Theme) {
        *self.theme.lock().unwrap() = Some(theme);
    }

    fn set_start_at_login(&self, start: LoginStart) -> Result<(), Error> {
        if self.login_fails.load(Ordering::SeqCst) {
            return Err(ErrorCode::StartAtLoginUnavailable.into());
        }
        self.login.lock().unwrap().push(start);
        Ok(())
    }

    fn repair_start_at_login(&self, start: LoginStart) -> Result<bool, Error> {
        self.login.lock().unwrap().push(start);
        Ok(!self.login_is_off.load(Ordering::SeqCst))
    }

    fn open_link(&self, url: &str) -> Result<(), Error> {
        self.opened.lock().unwrap().push(url.to_owned());
        Ok(())
    }

    fn choose_new_file(&self, _proposal: &FileProposal) -> Option<PathBuf> {
        self.file.lock().unwrap().clone()
    }

    fn choose_file(&self, _proposal: &FileProposal) -> Option<PathBuf> {
        self.file.lock().unwrap().clone()
    }

    fn pick(&self, _pick: Pick) -> Vec<PathBuf> {
        Vec::from_iter(self.file.lock().unwrap().clone())
    }

    fn choose_save_file(&self, name: &str) -> Option<PathBuf> {
        name.clone_into(&mut self.proposed_name.lock().unwrap());
        self.file.lock().unwrap().clone()
    }

    fn choose_save_folder(&self) -> Option<PathBuf> {
        self.file.lock().unwrap().clone()
    }

    fn downloads_folder(&self) -> Option<PathBuf> {
        self.file.lock().unwrap().clone()
    }

    fn show_in_folder(&self, path: &Path) -> Result<(), Error> {
        self.shown_in_folder.lock().unwrap().push(path.to_owned());
        Ok(())
    }

    fn copy_text(&self, text: &str) -> Result<(), Error> {
        self.record_copy(Copied::Text(text.to_owned()))
    }

    fn copy_image(&self, image: image::RgbaImage) -> Result<(), Error> {
        self.record_copy(Copied::Image(image.width(), image.height()))
    }

    fn copy_files(&self, paths: &[PathBuf]) -> Result<(), Error> {
        self.record_copy(Copied::Files(paths.to_vec()))
    }

    fn open_file(&self, path: &Path) -> Result<(), Error> {
        self.opened_files.lock().unwrap().push(path.to_owned());
        Ok(())
    }

    fn set_clipboard_shortcut(&self, shortcut: Option<&str>) -> Result<(), Error> {
        if self.clipboard_fails.load(Ordering::SeqCst) {
            return Err(Error::new(ErrorCode::ClipboardUnavailable).with_reason("shortcutTaken"));
        }
        *self.shortcut.lock().unwrap() = shortcut.map(str::to_owned);
        Ok(())
    }

    fn emit_suspend(&self) {
        self.suspend_requests.fetch_add(1, Ordering::SeqCst);
    }

    fn drop_page(&self) {
        self.dropped_pages.fetch_add(1, Ordering::SeqCst);
    }

    fn clipboard_image(&self) -> Option<image::RgbaImage> {
        self.copied_image.lock().unwrap().clone()
    }

    fn clipboard_text(&self) -> Option<String> {
        self.copied_text.lock().unwrap().clone()
    }

    fn clipboard_files(&self) -> Vec<PathBuf> {
        self.copied_files.lock().unwrap().clone()
    }

    fn has_tray(&self) -> bool {
        self.has_tray.load(Ordering::SeqCst)
    }

    fn reopens_on_start(&self) -> bool {
        self.reopens_on_start.load(Ordering::SeqCst)
    }

    fn keep_awake(&self, is_needed: bool) {
        self.is_kept_awake.store(is_needed, Ordering::SeqCst);
    }

    fn exit(&self) {
        self.exited.send_replace(true);
    }
}

impl Keychain for MemoryStore {
    fn check(&self) -> Result<(), KeyStoreError> {
        self.probe()
    }
}

/// One app with a profile of its own.
pub(super) struct App {
    pub(super) controller: Arc<WindowSession>,
    window: Arc<RecordedWindow>,
    keychain: Arc<MemoryStore>,
    clock: Arc<TestClock>,
}

/// SQLCipher takes itself down when the process of the tests ends, under whatever thread still
/// uses a store: so none is left behind.
impl Drop for App {
    fn drop(&mut self) {
        let runtime = tokio::runtime::Handle::current();
        tokio::task::block_in_place(|| runtime.block_on(self.controller.close()));
    }
}

impl App {
    /// Starts the app on a profile.
    async fn start(data_dir: &Path, profile: &str, keychain: &Arc<MemoryStore>) -> Self {
        Self::start_with(data_dir, profile, keychain, |_| {}).await
    }

    /// Starts the app on a computer with some addresses.
    async fn start_in_network(
        data_dir: &Path,
        profile: &str,
        keychain: &Arc<MemoryStore>,
        network: &Arc<Mutex<Vec<String>>>,
    ) -> Self {
        let network = Arc::clone(network);
        Self::start_with(data_dir, profile, keychain, |setup| {
            setup.local_addresses = Arc::new(move || own_addresses(&network.lock().unwrap()));
        })
        .await
    }

    /// Starts the app with something set up in another way.
    async fn start_with(
        data_dir: &Path,
        profile: &str,
        keychain: &Arc<MemoryStore>,
        change: impl FnOnce(&mut Setup),
    ) -> Self {
        Self::launch(data_dir, profile, keychain, change, TIMEOUT).await
    }

    async fn launch(
        data_dir: &Path,
        profile: &str,
        keychain: &Arc<MemoryStore>,
        change: impl FnOnce(&mut Setup),
        notice_timeout: Duration,
    ) -> Self {
        let (window, clock) = (RecordedWindow::new(), settle::clock());
        let mut setup = Setup {
            data_dir: data_dir.to_owned(),
            profile: profile.to_owned(),
            mode: Mode::Resident,
            relay_host: None,
            local_addresses: Arc::new(|| own_addresses(&["127.0.0.1".to_owned()])),
            discovery: Discovery::off(),
            announces: false,
            usual_ports: (0, 0),
            usual_web_port: 0,
            suggested_device_name: "Computer".to_owned(),
            keychain: Arc::<MemoryStore>::clone(keychain),
            clock: Arc::<TestClock>::clone(&clock),
            catalogue: Arc::new(CurrentCatalogue::new(Language::English)),
            on_upgrade: Arc::new(drop),
            on_keychain_wait: Arc::new(drop),
        };
        change(&mut setup);
        let controller =
            WindowSession::new(setup, Arc::<RecordedWindow>::clone(&window), notice_timeout);
        settle::join(&controller, async |app| app.client.settle().await);
        controller.ask_for_tray().await;
        controller.start().await;
        Self {
            controller,
            window,
            keychain: Arc::clone(keychain),
            clock,
        }
    }

    /// Starts the app on a fresh profile with a keychain of its own.
    pub(super) async fn fresh(data_dir: &Path, profile: &str) -> Self {
        Self::start(data_dir, profile, &Arc::new(MemoryStore::new())).await
    }

    /// Quits and starts again with the same keychain.
    async fn restart(self, data_dir: &Path, profile: &str) -> Self {
        let keychain = Arc::clone(&self.keychain);
        drop(self);
        Self::start(data_dir, profile, &keychain).await
    }

    pub(super) async fn start_group(&self) -> String {
        let args = StartGroup {
            device_name: "Laptop".to_owned(),
            relay: RelayChoice::ThisComputer,
        };
        self.controller
            .start_group(args)
            .await
            .expect("the group starts")
            .group
    }

    async fn group(&self, group: &str) -> GroupView {
        let view = self.controller.view().await;
        view.groups
            .into_iter()
            .find(|one| one.id == group)
            .expect("the group is there")
    }

    /// A group as the window gets it, with the fields that [`GroupView`] lacks.
    async fn group_json(&self, group: &str) -> serde_json::Value {
        self.json("group", serde_json::json!({ "group": group }))
            .await
    }

    /// Protects the keys with a passphrase, and returns the arguments of `unlock`.
    async fn set_passphrase(&self) -> serde_json::Value {
        let passphrase = "a long enough passphrase";
        let args = serde_json::json!({ "current": "", "passphrase": passphrase });
        self.json("change_passphrase", args).await;
        serde_json::json!({ "passphrase": passphrase })
    }

    async fn link(&self, group: &str) -> String {
        self.group(group)
            .await
            .pairing
            .expect("a window is open")
            .link
    }

    async fn join(&self, link: &str) -> String {
        let args = JoinGroup {
            device_name: "Phone".to_owned(),
            invitation: link.to_owned(),
            relay_address: None,
        };
        self.controller
            .join_group(args)
            .await
            .expect("the invitation is good")
            .group
    }

    async fn send(&self, group: &str, text: &str) {
        let args = SendMessage {
            reply_to: None,
            id: None,
            group: group.to_owned(),
            text: text.to_owned(),
        };
        self.controller
            .send_message(args)
            .await
            .expect("the message is queued");
    }

    async fn messages(&self, group: &str) -> Vec<MessageView> {
        let args = ReadMessages {
            group: group.to_owned(),
            before: None,
            limit: 100,
        };
        self.controller
            .messages(args)
            .await
            .expect("the messages can be read")
            .messages
    }
}

/// A text without the marks that isolate the direction of a name in it.
fn visible(text: &str) -> String {
    text.replace(['\u{2068}', '\u{2069}'], "")
}

fn in_group(group: &str) -> InGroup {
    InGroup {
        group: group.to_owned(),
    }
}

/// Whether something is so of a group that is there already.
fn group_is(view: &AppView, group: &str, is_so: impl Fn(&GroupView) -> bool) -> bool {
    view.groups.iter().any(|one| one.id == group && is_so(one))
}

fn find<'a>(view: &'a AppView, group: &str) -> &'a GroupView {
    view.groups
        .iter()
        .find(|one| one.id == group)
        .expect("the group is there")
}

/// Two apps whose devices are in one group, on the relay of the first.
struct Pair {
    laptop: App,
    phone: App,
    laptop_group: String,
    phone_group: String,
    _data: tempfile::TempDir,
}

impl Pair {
    /// Starts two apps that are already paired, from a template where possible.
    async fn new() -> Self {
        let Some(ports) = claim_relay_ports() else {
            return Self::by_pairing().await;
        };
        let template = Template::lock("apps");
        let mut data = tempfile::tempdir().unwrap();
        if !template.copy_to(data.path()) {
            data = paired::close(Self::on_ports(ports).await).await;
            template.store(data.path());
        }
        drop(template);
        paired::open(data).await
    }

    /// Pairs the two as people do, and compares what their screens show on the way.
    async fn by_pairing() -> Self {
        Self::on_ports([0, 0]).await
    }

    async fn on_ports(ports: [u16; 2]) -> Self {
        let (data, keychain) = (tempfile::tempdir().unwrap(), Arc::default());
        let use_ports = |setup: &mut Setup| setup.usual_ports = ports.into();
        let laptop = App::start_with(data.path(), "laptop", &keychain, use_ports).await;
        let laptop_group = laptop.start_group().await;
        Self::of(laptop, laptop_group, data).await
    }

    /// Lets a second app into a group that was started.
    async fn of(laptop: App, laptop_group: String, data: tempfile::TempDir) -> Self {
        Self::with_history(laptop, laptop_group, data, HistoryChoice::None).await
    }

    async fn with_history(
        laptop: App,
        laptop_group: String,
        data: tempfile::TempDir,
        history: HistoryChoice,
    ) -> Self {
        let phone = App::fresh(data.path(), "phone").await;
        let phone_group = Self::admit(&laptop, &laptop_group, &phone, history).await;
        Self {
            laptop,
            phone,
            laptop_group,
            phone_group,
            _data: data,
        }
    }

    /// Lets `phone` into a group of `laptop`, and returns its id of that group.
    async fn admit(
        laptop: &App,
        laptop_group: &str,
        phone: &App,
        history: HistoryChoice,
    ) -> String {
        let phone_group = phone.join(&laptop.link(laptop_group).await).await;
        settle().await;
        let pairing = laptop.window.group(laptop_group).pairing;
        let request = pairing.unwrap().requests.remove(0);
        let join = phone.window.group(&phone_group).join.unwrap();
        assert_eq!(join.words.len(), 4);
        assert_eq!(
            (request.name.as_str(), &request.words),
            ("Phone", &join.words)
        );
        let accepted = AcceptRequest {
            history,
            group: laptop_group.to_owned(),
            request: request.id,
        };
        laptop
            .controller
            .accept_request(accepted)
            .await
            .expect("the device is admitted");
        phone
            .controller
            .words_same(in_group(&phone_group))
            .await
            .expect("the words are kept");
        Self::settle_as_members([(laptop, laptop_group), (phone, &phone_group)]).await;
        phone_group
    }

    /// Settles, after which each window must show the other member.
    async fn settle_as_members(members: [(&App, &str); 2]) {
        settle().await;
        for (app, group) in members {
            assert_eq!(app.window.group(group).members.len(), 1);
        }
    }
}

/// Each address on an interface of its own, which is named after it.
fn own_addresses(addresses: &[String]) -> Vec<sealpost_relay::OwnAddress> {
    let own = |text: &String| sealpost_relay::OwnAddress::new(text, text.parse().unwrap(), false);
    addresses.iter().map(own).collect()
}
