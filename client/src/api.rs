//! The API: every command of the client, declared once.
//!
//! One table gives a command its method on [`Session`], its name for the window and for JSON-RPC,
//! and its typed method on [`Connection`]. `docs/api.md` describes the protocol.

use serde::Serialize;
use serde::de::DeserializeOwned;
use serde_json::{Value, json};

use crate::codes::Which;
use crate::error::{Error, ErrorCode};
use crate::rpc::Connection;
use crate::session::Session;
use crate::view::*;

/// Declares commands: their methods on a type, the list of their names, and `dispatch`. A function
/// after `=>` adds fields to the JSON of the result; see `json.rs`.
macro_rules! methods {
    ($(#[$list_doc:meta])* $list:ident of $target:ty as $this:ident;
     $($(#[$doc:meta])* $name:ident($($arg:ident: $args:ty)?) -> $result:ty = $body:expr $(=> $json:path)?;)*) => {
        $(#[$list_doc])*
        pub const $list: &[&str] = &[$(stringify!($name)),*];

        #[expect(clippy::allow_attributes, reason = "only some rows need it")]
        #[allow(clippy::unused_async, clippy::unit_arg, reason = "all commands have one signature")]
        impl $target {
            $($(#[$doc])* pub async fn $name(&self $(, $arg: $args)?) -> Result<$result, Error> {
                let $this = self;
                $body
            })*

            async fn dispatch(&self, method: &str, params: Value) -> Result<Value, Error> {
                #[allow(unused_variables, reason = "only rows with `=>` use it")]
                let source = $crate::json::Source::new(self, &params);
                match method {
                    $(stringify!($name) => {
                        let result = Box::pin(self.$name($($crate::api::decode::<$args>(params)?)?)).await?;
                        $(let result = Box::pin($json(&source, result)).await?;)?
                        $crate::api::encode(result)
                    })*
                    _ => Err(Error::new($crate::ErrorCode::InvalidRequest).with_reason("method")),
                }
            }
        }
    };
}
pub(crate) use methods;

/// Declares the API. A `repeatable` command can safely be sent again if its answer was lost.
macro_rules! api {
    ($this:ident; $($repeatable:literal => {
        $($(#[$doc:meta])* $name:ident($($arg:ident: $args:ty)?) -> $result:ty = $body:expr $(=> $json:path)?;)*
    })*) => {
        methods! {
            /// The names of all commands of the API.
            METHODS of Session as $this;
            $($($(#[$doc])* $name($($arg: $args)?) -> $result = $body $(=> $json)?;)*)*
        }

        /// Decodes a command's parameters and encodes them again. For fuzzing.
        pub(crate) fn echo_params(method: &str, params: Value) -> Result<Value, Error> {
            match method {
                $($(stringify!($name) => {
                    let [echo, ..] = [$(encode(decode::<$args>(params)?)?,)? Value::Null];
                    Ok(echo)
                })*)*
                _ => Err(Error::new(ErrorCode::InvalidRequest).with_reason("method")),
            }
        }

        impl Connection {
            $($($(#[$doc])* pub async fn $name(&self $(, $arg: $args)?) -> Result<$result, Error> {
                let params = [$(encode($arg)?,)? Value::Null];
                decode(self.call(stringify!($name), &params[0], $repeatable).await?)
            })*)*
        }
    };
}

/// The commands whose recipients or content depend on what waits in the group's inbox. Destroying
/// isn't among them, because the inbox may hold this device's removal by a thief.
const WRITING_METHODS: &[&str] = &[
    "send_message",
    "send_files",
    "reply_with_files",
    "resume_file",
    "retry_message",
    "react",
    "edit_message",
    "delete_for_everyone",
    "set_timer",
    "rename_group",
    "accept_request",
    "remove_member",
    "leave_group",
];

impl Session {
    /// Like [`Self::call`], but a command that writes first waits for the group's inbox. The window
    /// doesn't wait: it queues at once, and the engine holds the copies.
    pub(crate) async fn call_caught_up(&self, method: &str, params: Value) -> Result<Value, Error> {
        if WRITING_METHODS.contains(&method)
            && let Some(group) = params.get("group").and_then(Value::as_str)
        {
            self.client.groups.wait_for_inbox(group).await?;
        }
        self.call(method, params).await
    }

    /// Runs a command by its name. Opens the group that `params.group` names first.
    ///
    /// # Errors
    ///
    /// The command's own, or `invalid-request`.
    pub async fn call(&self, method: &str, params: Value) -> Result<Value, Error> {
        if let Some(group) = params.get("group").and_then(Value::as_str) {
            self.client.groups.ensure_open(group).await?;
        }
        self.dispatch(method, params).await
    }
}

pub(crate) fn encode(value: impl Serialize) -> Result<Value, Error> {
    serde_json::to_value(value).map_err(|_| ErrorCode::Internal.into())
}

/// Absent parameters are an empty object.
pub(crate) fn decode<T: DeserializeOwned>(value: Value) -> Result<T, Error> {
    let decoded = match value {
        Value::Null => T::deserialize(value).or_else(|_| T::deserialize(json!({}))),
        value => T::deserialize(value),
    };
    decoded.map_err(|error| {
        Error::new(ErrorCode::InvalidRequest)
            .with_word("system", error)
            .with_reason("params")
    })
}

api! {
    this;
    true => {
        /// The whole state but for the messages.
        state() -> AppView = { this.client.groups.ensure_all_open().await?; Ok(this.snapshot().await) } => crate::json::state;
        /// The device's name and where its keys are.
        profile() -> ProfileView = {
            let profile = this.client.context.opened_data()?.0;
            Ok(ProfileView { device_name: profile.device_name(), key_store: KeyStoreChoice::of(Some(&profile)) })
        };
        /// Renames this device in all its groups, and for future ones.
        rename_device(args: SetDeviceName) -> () = this.client.rename_device(&args.name).await;
        /// Sets the name with which this device starts or joins groups.
        set_device_name(args: SetDeviceName) -> () = this.client.set_device_name(&args.name).await;

        /// The ids of the groups, in the order of their creation.
        list_groups() -> Vec<String> = this.client.groups.list();
        /// The id of a group by its id, number or name, or of the only one.
        find_group(args: FindGroup) -> String = this.client.groups.find(args.name.as_deref()).await;
        /// One group's state.
        group(args: InGroup) -> GroupView = this.client.groups.view(&args.group).await => crate::json::group;
        /// Fetches messages from the relay. The app and the daemon always do.
        receive(args: Receive) -> () = this.client.groups.receive(args.group.as_deref()).await;
        /// As `receive`, and waits a few seconds at most until the relay has nothing more. Returns whether it hasn't.
        catch_up(args: InGroup) -> bool = this.client.groups.catch_up(&args.group).await;
        /// Fetches what waits on the relay, and starts neither downloads nor timers. A connection gets 30 s for that.
        prepare_to_write(args: InGroup) -> Freshness = this.client.groups.prepare_to_write(&args.group).await;
        /// Renames a group for every member.
        rename_group(args: RenameGroup) -> () = this.client.groups.rename_group(args).await;
        /// Takes this device's part of a group to another relay.
        set_group_relay(args: SetGroupRelay) -> () = this.client.set_group_relay(args).await;
        /// Checks and stores an access token for a group's private relay.
        set_access_token(args: SetAccessToken) -> () = this.client.groups.set_access_token(&args).await;
        /// Asks a group's relay whether it is private or full, and what it rejects.
        check_relay(args: InGroup) -> RelayCheck = this.client.groups.check_relay(&args.group).await;
        /// Hides the notice that a group's relay was found again.
        note_found_again(args: InGroup) -> () = this.client.groups.note_found_again(&args.group);

        /// Queues a text for the other members. It is on disk on return. Repeatable with an `id`.
        send_message(args: SendMessage) -> SentMessage = this.client.groups.send_message(args).await;
        /// The messages before a position, oldest first.
        messages(args: ReadMessages) -> MessagePage = this.client.groups.messages(args).await => crate::json::conversation_page;
        /// The messages after a position, oldest first.
        messages_after(args: MessagesAfter) -> Vec<MessageView> = this.client.groups.messages_after(args).await => crate::json::messages;
        /// The whole text of a message.
        message_text(args: MessageIn) -> MessageText = this.client.groups.message_text(args).await;
        /// What waits for the relay, and how far one message is.
        outbox(args: ReadOutbox) -> OutboxView = this.client.groups.outbox(args).await;
        /// Deletes a message on this device.
        delete_message(args: MessageIn) -> () = this.client.groups.delete_message(args).await;
        /// A message by its Message ID or its position.
        find_message(args: FindMessage) -> MessageView = this.client.groups.find_message(args).await => crate::json::message;
        /// Who passed messages on, such as search hits or quoted ones. Unknown positions are left out.
        provenance(args: ReadProvenance) -> Vec<Provenance> = this.client.groups.provenance(args).await;
        /// Sets or takes back this device's reaction to a message.
        react(args: React) -> () = this.client.groups.react(args).await;
        /// Replaces the text of an own message, for everyone.
        edit_message(args: EditMessage) -> () = this.client.groups.edit_message(args).await;
        /// Sets how long every member keeps a group's future messages.
        set_timer(args: SetTimer) -> () = this.client.groups.set_timer(args).await;
        /// Sets which receipts this device sends.
        set_receipts(args: SetReceipts) -> () = this.client.groups.set_receipts(args.receipts).await;
        /// Marks everything up to a position as read.
        mark_read(args: MarkRead) -> () = this.client.groups.mark_read(args).await;
        /// Stores what was typed and not sent.
        save_draft(args: SaveDraft) -> () = this.client.groups.save_draft(args).await;
        /// Searches the messages of all groups.
        search(args: Search) -> SearchPage = this.client.groups.search(args).await => crate::json::search_page;
        /// The delivery issues, newest first.
        delivery_issues(args: ReadIssues) -> IssuePage = this.client.groups.delivery_issues(args).await;
        /// Dismisses all delivery issues of a group.
        dismiss_all_issues(args: InGroup) -> () = this.client.groups.dismiss_issues(&args.group, None).await.map(drop);

        /// Fails if a group's relay is known to take no files.
        check_files(args: InGroup) -> () = this.client.groups.check_files(&args.group).await;
        /// Fails if a group's relay is known not to carry a history to a new device.
        check_history(args: InGroup) -> () = this.client.groups.check_history(&args.group).await;
        /// Appends bytes to a spool of this session, for `send_files`.
        spool(args: SpoolPiece) -> () = this.append_to_spool(args).await;
        /// Queues files and folders for the other members. Repeatable with an `id`.
        send_files(args: SendFiles) -> SentFiles = this.client.groups.send_files(args, None, this.spools.clone()).await;
        /// Like `send_files`, for an answer to a message.
        reply_with_files(args: ReplyWithFiles) -> SentFiles = this.client.groups.send_files(args.files, Some(args.reply_to), this.spools.clone()).await;
        /// The file messages before a position, newest first.
        files(args: ReadMessages) -> MessagePage = this.client.groups.files(args).await => crate::json::message_page;
        /// How far a message's transfer is.
        file_status(args: MessageIn) -> TransferView = this.client.groups.file_status(args).await;
        /// The files and folders of a readable transfer.
        file_entries(args: ReadEntries) -> EntryPage = this.client.groups.file_entries(args).await;
        /// A piece of a readable transfer's contents.
        read_file(args: ReadFile) -> FilePiece = this.client.groups.read_file(args).await;
        /// Starts downloading a transfer into the profile, where it stays encrypted.
        fetch_file(args: MessageIn) -> () = this.client.groups.fetch_file(args).await;
        /// Starts writing a transfer to a folder, from the kept copy or from the relay.
        save_file(args: SaveFile) -> () = this.client.groups.save_file(args).await;
        /// Pauses a transfer until `resume_file`.
        pause_file(args: MessageIn) -> () = Ok(this.client.groups.transfers(&args.group)?.pause(args.position).await?);
        /// Continues a paused transfer, or retries a failed one.
        resume_file(args: MessageIn) -> () = Ok(this.client.groups.transfers(&args.group)?.resume(args.position).await?);
        /// Gives up a download or a save. An own transfer is deleted on the relay.
        cancel_file(args: MessageIn) -> () = Ok(this.client.groups.transfers(&args.group)?.cancel(args.position).await?);
        /// Gives up a download or a save, and never deletes a transfer on the relay.
        cancel_download(args: MessageIn) -> () = Ok(this.client.groups.transfers(&args.group)?.cancel_download(args.position).await?);
        /// Removes a transfer's copy from the profile. The message stays.
        remove_file_copy(args: MessageIn) -> () = Ok(this.client.groups.transfers(&args.group)?.remove_copy(args.position).await?);
        /// The space that files take in the profile.
        file_space() -> FileSpace = this.client.groups.file_space(false).await;
        /// Removes all complete copies that no upload or save needs.
        free_file_space() -> FileSpace = this.client.groups.file_space(true).await;
        /// Sets the size up to which files are fetched automatically.
        set_auto_fetch(args: SetAutoFetch) -> () = this.client.groups.set_auto_fetch(args.bytes).await;
        /// Sets whether a group's files are fetched whatever their size.
        set_fetch_all(args: SetFetchAll) -> () = this.client.groups.set_fetch_all(args).await;
        /// Where a group's files are saved automatically, if they are.
        auto_save(args: InGroup) -> Option<AutoSaveView> = this.client.groups.engine(&args.group).map(|_| this.client.groups.auto_save(&args.group));
        /// Sets the folder in which the app and the daemon save a group's new files.
        set_auto_save(args: SetAutoSave) -> () = this.client.groups.set_auto_save(&args.group, args.folder.map(Into::into), None).await;

        /// Who came and went, newest first.
        membership_history(args: ReadHistory) -> HistoryPage = this.client.groups.membership_history(args).await;
        /// The code that this device and a member both show for each other.
        compare_code(args: MemberIn) -> CompareCode = this.client.groups.compare_code(&args);
        /// What speaks against leaving a group now.
        leaving_warning(args: InGroup) -> LeavingWarning = this.client.groups.leaving_warning(args).await;
        /// Opens a pairing window, unless one is open.
        start_pairing(args: InGroup) -> () = this.client.groups.start_pairing(&args.group).await;
        /// Closes the pairing window.
        cancel_pairing(args: InGroup) -> () = this.client.groups.cancel_pairing(args).await;
        /// What an invitation names.
        read_invitation(args: ReadInvitation) -> InvitationPreview = this.client.groups.read_invitation(&args.text);
        /// Fails if `join_group` would refuse an invitation.
        check_invitation(args: JoinGroup) -> () = this.client.check_invitation(args).await;
        /// Confirms that both devices show the same words.
        words_same(args: InGroup) -> () = this.client.groups.words_same(args).await;
        /// Reads what was typed so far as a short code.
        read_code(args: ReadCode) -> CodeReading = Ok(this.client.codes.read_code(&args.text, args.any));

        /// The address of a group's relay, or of the embedded one.
        relay_code(args: RelayOf) -> RelayCode = this.client.relay_code(args.group.as_deref());
        /// Switches the embedded relay.
        set_relay_running(args: SetRelayRunning) -> () = this.client.switch_relay(Some(args.on)).await;
        /// Moves the embedded relay to other ports.
        set_relay_ports(args: SetRelayPorts) -> () = this.client.set_relay_ports(args).await;
        /// Chooses the interface whose address invitations and phone codes name.
        set_relay_interface(args: SetRelayInterface) -> () = this.client.set_relay_interface(args.interface).await;
        /// Switches whether the router forwards the ports of the embedded relay, which must be private.
        set_relay_outside(args: SetRelayOutside) -> () = this.client.relay.set_outside(args.on).await;
        /// The proxy that connections go through.
        proxy() -> Option<ProxyView> = this.client.context.opened().map(|_| crate::proxy::view());
        /// Sets or removes the profile's proxy, and connects again.
        set_proxy(args: SetProxy) -> () = crate::proxy::set(&this.client.context, args.url.as_deref());
        /// Who uses the embedded relay.
        relay_users() -> RelayUsers = this.client.relay.usage(&this.client.groups).await;
        /// Makes the embedded relay private or open.
        set_relay_private(args: SetRelayPrivate) -> () = this.client.relay.set_private(args).await;
        /// Lists the relays on the local network in this subscriber's state, or stops that.
        look_for_relays(args: LookForRelays) -> () = Ok(this.relay_list(|list| list.is_listed = args.on));
        /// Starts a relay test, whose steps come as `relay_test` events.
        test_relay(args: TestRelay) -> RelayTestStarted = this.start_relay_test(args).await;

        /// How far the running backup, restore or export is.
        data_work() -> Option<DataWorkView> = Ok(this.client.backups.view());
        /// Cancels it.
        cancel_data_work() -> () = Ok(this.client.backups.cancel());
        /// Opens what can be read of a group, also of a damaged one, for `read_export`.
        open_export(args: OpenExport) -> ExportView = this.start_export(&args.id).await;

        /// The links to other devices.
        links() -> LinksView = this.client.links.list().await;
        /// Queues a text on a link. Repeatable with an `id`.
        send_link(args: SendLink) -> SentMessage = this.client.links.send(args).await;
        /// What the other device hasn't confirmed, and what failed.
        link_outbox(args: OnLink) -> Vec<LinkSent> = this.client.links.outbox(&args.link).await;
        /// Takes failed messages off a link's outbox.
        dismiss_link_messages(args: LinkMessageIds) -> () = this.client.links.dismiss(args).await;
        /// The oldest messages that arrived and weren't acknowledged. For one caller at a time.
        link_inbox(args: OnLink) -> Vec<LinkArrived> = this.client.links.inbox(this.claim_inbox(&args.link)?).await;
        /// Forgets messages that arrived.
        acknowledge_link(args: LinkMessageIds) -> () = this.client.links.acknowledge(args).await;
        /// Renames a phone, or the other device of any link.
        rename_phone(args: RenamePhone) -> () = this.client.links.rename(args).await;

        /// The lasting wormholes.
        wormholes() -> Vec<WormholeView> = this.client.wormholes.list().await;
        /// The oldest messages that arrived and weren't acknowledged. For one caller at a time.
        wormhole_inbox(args: OnWormhole) -> Vec<WormholeMessage> = this.client.wormholes.inbox(this.claim_inbox(&args.wormhole)?).await;
        /// Tries a wormhole that has stopped again.
        retry_wormhole(args: OnWormhole) -> () = this.client.wormholes.retry(&args.wormhole).await;
        /// Looks for a wormhole's relay at another URL.
        move_wormhole(args: WormholeText) -> () = this.client.wormholes.move_to(args).await;
    }
    false => {
        /// Creates a group with a name.
        create_group(args: CreateGroup) -> OpenedGroup = this.client.create_group(args).await;
        /// Creates a group with a default name and opens its pairing window.
        start_group(args: StartGroup) -> OpenedGroup = this.client.start_group(args).await;
        /// Asks to join a group.
        join_group(args: JoinGroup) -> OpenedGroup = this.client.join_group(args).await;
        /// Asks to join again, keeping a group's history.
        rejoin_group(args: RejoinGroup) -> OpenedGroup = this.client.groups.rejoin_group(args).await;
        /// Takes a request to join back.
        cancel_join(args: InGroup) -> () = this.client.groups.cancel_join(args).await;
        /// Takes the request back, or leaves the group, because the words differ.
        words_different(args: InGroup) -> () = this.client.groups.words_different(args).await;
        /// Takes a group off the list if this device isn't in it and it has no message.
        discard_group(args: InGroup) -> () = this.client.groups.discard(&args.group).await;
        /// Deletes an own message on all devices.
        delete_for_everyone(args: MessageIn) -> () = this.client.groups.delete_for_everyone(args).await;
        /// Deletes all messages of a group on this device.
        clear_history(args: InGroup) -> () = this.client.groups.clear_history(&args.group).await;
        /// Admits the device that made a request, and passes earlier messages on to it.
        accept_request(args: AcceptRequest) -> Accepted = this.client.groups.accept_request(args).await;
        /// Declines a request.
        dismiss_request(args: JoinRequestIn) -> () = this.client.groups.dismiss_request(args).await;
        /// Removes a member.
        remove_member(args: MemberIn) -> () = this.client.groups.remove_member(args).await;
        /// Leaves a group.
        leave_group(args: InGroup) -> () = this.client.groups.leave_group(args).await;
        /// Ends a group for all its members.
        destroy_group(args: InGroup) -> () = this.client.groups.destroy_group(args).await;
        /// Ends leaving or destroying without waiting for the relay.
        forget_group(args: InGroup) -> () = this.client.groups.forget_group(args).await;
        /// Deletes all that this device has of a group that has ended.
        delete_group_history(args: InGroup) -> () = this.client.groups.delete_group_history(args).await;
        /// Goes on without the groups that are damaged.
        retire_damaged_groups() -> () = this.client.groups.retire_damaged().await;
        /// Sends a message again to those at whom it failed.
        retry_message(args: RetryMessage) -> () = this.client.groups.retry_message(args).await;
        /// Dismisses a delivery issue, and returns whether it was there.
        dismiss_issue(args: IssueIn) -> bool = this.client.groups.dismiss_issues(&args.group, Some(args.issue)).await;

        /// Creates an access token for the embedded relay. Only this call returns it.
        allow_group(args: RelayUserName) -> NewAccessToken = this.client.relay.allow(args.name).await;
        /// Revokes an access token of the embedded relay, and unregisters its devices.
        revoke_group(args: RelayUserName) -> () = this.client.relay.revoke(args.name).await;
        /// Gives the embedded relay a new key, and returns the address that all other devices then need.
        replace_relay_key() -> String = this.client.replace_relay_key().await;

        /// Gets a short code for a group's open invitation.
        start_code(args: StartCode) -> () = this.client.codes.start_code(args).await;
        /// Exchanges a short code for its invitation.
        take_code(args: TakeCode) -> TakenInvitation = this.client.codes.take_code(args).await;
        /// Cancels `take_code`.
        cancel_taking() -> () = Ok(this.client.codes.drop_code(Which::Taken));
        /// Gets a short code for a text.
        send_text(args: SendText) -> () = this.client.codes.send_text(args).await;
        /// Cancels `send_text`.
        cancel_text() -> () = Ok(this.client.codes.drop_code(Which::TextGiven));
        /// Exchanges a short code for its text.
        receive_text(args: TakeCode) -> ReceivedText = this.client.codes.receive_text(args).await;
        /// Tells the other side that the text has arrived.
        text_shown() -> () = this.client.codes.text_shown().await;
        /// Cancels `receive_text`, or forgets its text.
        cancel_receiving() -> () = Ok(this.client.codes.drop_code(Which::TextTaken));
        /// Hides the notice of a code that an earlier run left unfinished.
        dismiss_lost_code() -> () = this.client.codes.dismiss_lost_code();

        /// Shows a code to a phone.
        start_phone_pairing(args: StartPhonePairing) -> () = this.client.start_phone_pairing(args).await;
        /// Takes that code back.
        cancel_phone_pairing() -> () = this.client.cancel_phone_pairing().await;
        /// Admits the phone whose digits match.
        confirm_phone() -> () = this.client.phones.confirm_phone().await;
        /// Declines it.
        decline_phone() -> () = this.client.phones.decline_phone().await;
        /// Chooses which groups a phone sees.
        set_phone_sharing(args: SetPhoneSharing) -> () = this.client.phones.set_phone_sharing(args).await;
        /// Ends the link to a phone, or any other link.
        unpair_phone(args: OfPhone) -> () = this.client.phones.unpair_phone(args).await;
        /// Resets a link's count of unreadable envelopes.
        note_passed_over(args: NotePassedOver) -> () = this.client.links.note_passed_over(args).await;
        /// Switches whether phones may connect.
        set_phones_on(args: SetPhonesOn) -> () = this.client.phones.set_phones_on(args).await;
        /// Tries again to open the port for phones.
        retry_phone_port() -> () = this.client.phones.retry_phone_port().await;
        /// Moves phones to another port; all have to be paired again.
        choose_phone_port() -> () = this.client.phones.choose_phone_port().await;
        /// Gives up all phones when their data is lost.
        start_phones_anew() -> () = this.client.phones.start_phones_anew().await;

        /// Writes a backup to a file.
        write_backup(args: BackupFile) -> BackedUp = this.client.backups.write(args.path.into(), &args.passphrase.passphrase).await;
        /// Restores a backup from a file.
        read_backup(args: BackupFile) -> RestoredBackup = this.client.backups.restore(args.path.into(), &args.passphrase.passphrase).await;
        /// The messages after a position in what `open_export` opened.
        read_export(args: ReadExport) -> Vec<MessageView> = this.export_page(args.after).await => crate::json::exported_messages;

        /// Starts a link's pairing on a relay; `links` then has its code.
        start_link(args: LinkUrl) -> OnLink = this.client.links.start(&args.url).await;
        /// Joins a pairing with another device's code.
        join_link(args: LinkUrl) -> OnLink = this.client.links.join(&args.url).await;
        /// Confirms that both devices show the same digits.
        confirm_link(args: OnLink) -> () = this.client.links.end_pairing(&args.link, true).await;
        /// Cancels a link's pairing.
        cancel_link(args: OnLink) -> () = this.client.links.end_pairing(&args.link, false).await;

        /// Opens a lasting wormhole, with a new code or with the other side's.
        open_wormhole(args: OpenWormhole) -> OnWormhole = this.client.wormholes.open(args).await;
        /// Queues a text, and returns its number.
        send_wormhole(args: WormholeText) -> u64 = this.client.wormholes.send(args).await;
        /// Forgets messages that arrived or were lost.
        acknowledge_wormhole(args: AcknowledgeWormhole) -> () = this.client.wormholes.acknowledge(args).await;
        /// Ends a wormhole, or takes one that has ended off the list.
        end_wormhole(args: EndWormhole) -> () = this.client.wormholes.end(args).await;
    }
}
