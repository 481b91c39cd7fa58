//! The API: every command of the client, declared once.
//!
//! Each row of the table becomes a method on [`Session`] and on [`Connection`], and a command for the
//! window and for JSON-RPC (`docs/api.md`). `make bindings` writes its row of `docs/api/methods.md`
//! and, if the window may call it, its function in `ui/src/bindings/commands.ts`.
//!
//! [`Connection`]: crate::rpc::Connection

pub(crate) mod json;
pub(crate) mod session;

use futures_util::future::BoxFuture;
use serde::Serialize;
use serde::de::DeserializeOwned;
use serde_json::Value;

use self::json::{encode, read_parameters};
use self::session::Session;
use crate::codes::Which;
use crate::error::{Error, invalid};
use crate::view::*;

/// A call whose parameters were accepted. It has no effect until it is awaited.
pub(crate) type Call<'a> = BoxFuture<'a, Result<Value, Error>>;

/// Turns a command's parameters into a call on `T`.
pub(crate) type Command<T> = for<'a> fn(&'a T, Value) -> Result<Call<'a>, Error>;

/// Reads the parameters of `command`, and returns its call.
pub(crate) fn prepare<'a, A, R, F>(
    params: Value,
    command: impl FnOnce(A) -> F,
) -> Result<Call<'a>, Error>
where
    A: Serialize + DeserializeOwned,
    R: Serialize,
    F: Future<Output = Result<R, Error>> + Send + 'a,
{
    let call = command(read_parameters(params)?);
    Ok(Box::pin(async move { encode(call.await?) }))
}

/// Is shown each row of a table, with its types.
#[cfg(test)]
pub(crate) trait Visitor {
    fn visit<A: ts_rs::TS + 'static, R: ts_rs::TS + 'static>(
        &mut self,
        name: &'static str,
        doc: &str,
    );
}

/// The type of a row's parameters.
macro_rules! parameters {
    () => {
        $crate::api::json::NoParameters
    };
    ($args:ty) => {
        $args
    };
}
pub(crate) use parameters;

/// Declares commands: their methods on a type, and `command`, which finds one by its name.
macro_rules! methods {
    ($target:ty as $this:ident;
     $($(#[doc = $doc:literal])* $name:ident($($arg:ident: $args:ty)?) -> $result:ty = $body:expr;)*) => {
        #[expect(clippy::allow_attributes, reason = "only some rows need it")]
        #[allow(clippy::unused_async, clippy::unit_arg, reason = "all commands have one signature")]
        impl $target {
            $($(#[doc = $doc])* pub(crate) async fn $name(&self $(, $arg: $args)?) -> Result<$result, Error> {
                #[allow(unused_variables, reason = "some commands need no state")]
                let $this = self;
                $body
            })*

            fn command(method: &str) -> Option<$crate::api::Command<Self>> {
                match method {
                    $(stringify!($name) => Some(|this, params| {
                        $crate::api::prepare(params, |given: $crate::api::parameters!($($args)?)| {
                            let ($($arg,)? ..) = (given,);
                            this.$name($($arg)?)
                        })
                    }),)*
                    _ => None,
                }
            }

            #[cfg(test)]
            pub(crate) fn visit_commands(visitor: &mut impl $crate::api::Visitor) {
                $(visitor.visit::<$crate::api::parameters!($($args)?), $result>(stringify!($name), concat!($($doc),*));)*
            }
        }
    };
}
pub(crate) use methods;

/// Declares the API. A `repeatable` command can safely be sent again if its answer was lost.
///
/// `[wait_for_inbox]` marks a command whose recipients or content depend on what waits in the group's
/// inbox. Destroying doesn't wait, because the inbox may hold this device's removal by a thief.
macro_rules! api {
    ($this:ident; $($repeatable:literal => {
        $($(#[doc = $doc:literal])* $([$wait:ident])? $name:ident($($arg:ident: $args:ty)?) -> $result:ty = $body:expr;)*
    })*) => {
        methods! {
            Session as $this;
            $($($(#[doc = $doc])* $name($($arg: $args)?) -> $result = $body;)*)*
        }

        impl Session {
            /// Runs a command by its name. One that writes first waits for the group's inbox. The
            /// window doesn't wait: it queues at once, and the engine holds the copies.
            pub(crate) async fn call_caught_up(&self, method: &str, params: Value) -> Result<Value, Error> {
                let group = params["group"].as_str().map(str::to_owned);
                let call = self.prepare_call(method, params)?;
                match (method, &group) {
                    $($($((stringify!($name), Some(group)) => self.client.groups.$wait(group).await?,)?)*)*
                    _ => {}
                }
                call.await
            }
        }

        /// Reads a command's parameters and encodes them again. For fuzzing.
        pub(crate) fn echo_params(method: &str, params: Value) -> Result<Value, Error> {
            match method {
                $($(stringify!($name) => encode(read_parameters::<parameters!($($args)?)>(params)?),)*)*
                _ => Err(invalid("method")),
            }
        }

        /// Gives a type one method for each command, which passes it to the type's own `call`.
        macro_rules! forward_commands {
            ($caller:ty) => {
                impl $caller {
                    $($($(#[doc = $doc])* pub async fn $name(&self $(, $arg: $args)?) -> Result<$result, Error> {
                        let params = [$(encode($arg)?,)? Value::Null];
                        decode(self.call(stringify!($name), &params[0], $repeatable).await?)
                    })*)*
                }
            };
        }
        pub(crate) use forward_commands;
    };
}

impl Session {
    /// Finds a command and reads its parameters. The call first opens the group that they name.
    pub(crate) fn prepare_call(&self, method: &str, params: Value) -> Result<Call<'_>, Error> {
        let group = params["group"].as_str().map(str::to_owned);
        let command = Self::command(method).ok_or_else(|| invalid("method"))?;
        let call = command(self, params)?;
        Ok(Box::pin(async move {
            if let Some(group) = group {
                self.client.groups.ensure_open(&group).await?;
            }
            call.await
        }))
    }
}

api! {
    this;
    true => {
        /// Returns the profile's whole state, except for messages.
        state() -> AppView = { this.client.groups.ensure_all_open().await?; Ok(this.snapshot().await) };
        /// Returns this device's name and the kind of its key store.
        profile() -> ProfileView = {
            let profile = this.client.context.opened()?.0;
            Ok(ProfileView { device_name: profile.device_name(), key_store: KeyStoreChoice::of(Some(&profile)) })
        };
        /// Renames this device in all its groups, and for future ones.
        rename_device(args: SetDeviceName) -> () = this.client.rename_device(&args.name).await;
        /// Sets the name with which this device starts or joins groups.
        set_device_name(args: SetDeviceName) -> () = this.client.set_device_name(&args.name).await;

        /// Returns the ids of all groups, oldest first.
        list_groups() -> Vec<String> = this.client.groups.list();
        /// Returns the id of the group whose name, number or id is `name`, or of the only group if `name` is absent.
        find_group(args: FindGroup) -> String = this.client.groups.find(args.name.as_deref()).await;
        /// Returns one group's state.
        group(args: InGroup) -> GroupView = this.client.group_view(&args.group).await;
        /// Starts fetching messages and resumes transfers, in one group or in all. The app and the daemon always do this.
        receive(args: Receive) -> () = this.client.groups.receive(args.group.as_deref()).await;
        /// Does the same as `receive`, then waits up to 5 s for the inbox to be empty. Returns whether it is.
        catch_up(args: InGroup) -> bool = this.client.groups.catch_up(&args.group).await;
        /// Fetches the messages that wait on the relay, for up to 30 s, without starting downloads or timers.
        prepare_to_write(args: InGroup) -> Freshness = this.client.groups.prepare_to_write(&args.group).await;
        /// Renames a group for every member.
        [wait_for_inbox] rename_group(args: RenameGroup) -> () = this.client.groups.rename_group(args).await;
        /// Changes the relay that this device uses for a group.
        set_group_relay(args: SetGroupRelay) -> () = this.client.set_group_relay(args).await;
        /// Checks and stores an access token for a group's private relay.
        set_access_token(args: SetAccessToken) -> () = this.client.groups.set_access_token(&args).await;
        /// Asks a group's relay whether it is private or full, and what it rejects.
        check_relay(args: InGroup) -> RelayCheck = this.client.groups.check_relay(&args.group).await;
        /// Returns whether a group's only relay is the embedded one, and is off because neither the app nor the daemon runs.
        needs_daemon(args: InGroup) -> bool = this.client.needs_daemon(&args.group).await;
        /// Dismisses the notice that a group's relay was found at a new address.
        note_found_again(args: InGroup) -> () = this.client.groups.note_found_again(&args.group);

        /// Lists a group's relays, and the members that are too old to use more than one.
        group_relays(args: InGroup) -> GroupRelaysView = this.client.group_relays(&args.group);
        /// Does the same as `group_relays`, but first probes the relays that aren't connected.
        check_relays(args: InGroup) -> GroupRelaysView = this.client.check_relays(&args.group).await;
        /// Tests a server and its access token, then adds it for every member.
        [wait_for_inbox] add_relay(args: AddRelay) -> GroupRelayView = this.client.groups.add_relay(&args).await;
        /// Makes every member try a server first. `relay` is its name, address or key.
        [wait_for_inbox] prefer_relay(args: RelayIn) -> GroupRelayView = this.client.groups.prefer_relay(&args).await;
        /// Retires a server, or the embedded relay, for every member.
        [wait_for_inbox] retire_relay(args: RelayIn) -> GroupRelayView = this.client.retire_relay(args).await;
        /// Lets this device connect to a listed relay whose address it can't check, or at the address in `relay`.
        approve_relay(args: RelayIn) -> GroupRelayView = this.client.groups.approve_relay(&args).await;
        /// Returns the listed relay that a name, key or address means.
        find_relay(args: RelayIn) -> GroupRelayView = this.client.groups.find_relay(&args).map(|(_, relay)| crate::groups::relays::relay_view(&relay));
        /// Lets this device try exactly these addresses of members' relays, or declines them.
        set_approval(args: SetApproval) -> () = this.client.groups.set_approval(&args).await;
        /// Tests every relay of a group and asks the members which ones they read. It can take 15 s.
        diagnose_group(args: InGroup) -> GroupDiagnosis = this.client.diagnose_group(&args.group).await;
        /// Returns [which devices are reachable](../devices.md), and what waits for them.
        device_states(args: InGroup) -> DeviceStates = this.client.device_states(&args.group).await;
        /// Returns the latest changes to a group's relays, newest first.
        relay_history(args: InGroup) -> Vec<RelayChangeView> = this.client.groups.relay_history(&args.group).await;
        /// Returns whether to suggest `set_stand_in` for an invitation's group, without connecting.
        stand_in_offer(args: ReadInvitation) -> Option<StandInOffer> = this.client.stand_in_offer(&args.text).await;
        /// Starts the embedded relay, which then serves all groups. With `on` false, it excludes `group` and stops nothing.
        set_stand_in(args: SetStandIn) -> () = this.client.set_stand_in(args).await;

        /// Queues a text, and returns once it is on disk. `replyTo` is a position; a reply to an addressed message goes only to its other devices. Only a call with an `id` is safe to repeat.
        [wait_for_inbox] send_message(args: SendMessage) -> SentMessage = this.client.send_message(args, None).await;
        /// Does the same as `send_message`, for the devices in `to` only. It fails if one of them can't get the text.
        [wait_for_inbox] send_message_to(args: SendMessageTo) -> SentMessage = this.client.send_message(args.message, Some(&args.to)).await;
        /// Lists the computers and phones that a message can be addressed to.
        addressees(args: InGroup) -> Vec<AddresseeView> = this.client.addressees(&args.group).await;
        /// Fails as `send_message_to` would for the devices in `to`, without sending anything.
        [wait_for_inbox] check_addressees(args: DevicesIn) -> () = this.client.address(&args.group, Some(&args.to), None).await.map(drop);
        /// Returns who would get a new message.
        [wait_for_inbox] recipients(args: ReadRecipients) -> Recipients = this.client.recipients(args).await;
        /// Describes the messages that aren't for the whole group, among up to 1,000 positions.
        addressed_messages(args: MessagesIn) -> Vec<AddressedMessage> = this.client.addressed_messages(&args.group, args.positions).await;
        /// Queues up to 256 texts with one commit, and returns their Message IDs. It stops before a text that is too large, and fails if that is the first.
        [wait_for_inbox] queue_messages(args: QueueMessages) -> Vec<String> = this.client.groups.get(&args.group)?.conversation.queue(args.messages).await;
        /// Returns the latest messages, or those before a position, oldest first.
        messages(args: ReadMessages) -> MessagePage = this.client.messages(args).await;
        /// Returns the messages after a position, oldest first. Pass 0 to start at the beginning.
        messages_after(args: MessagesAfter) -> Vec<MessageView> = this.client.messages_after(args).await;
        /// Returns the full text of a message.
        message_text(args: MessageIn) -> MessageText = this.client.groups.get(&args.group)?.conversation.text(args.position).await;
        /// Counts the copies that wait for the relay, and returns the delivery state of the Message ID in `message`.
        outbox(args: ReadOutbox) -> OutboxView = this.client.groups.get(&args.group)?.conversation.outbox(args).await;
        /// Returns the recipients that can get the message `id` only while this computer is on.
        waits_here(args: FindMessage) -> Vec<RecipientView> = this.client.waits_here(args).await;
        /// Returns who has confirmed the message with the Message ID `id`. Once a message is deleted, that says nothing about its files or phones.
        confirmation(args: FindMessage) -> Confirmation = this.client.groups.get(&args.group)?.conversation.confirmation(&args.id).await;
        /// Deletes a message on this device. A queued text is still sent, and an unfinished upload fails it with `messages-unsent`.
        delete_message(args: MessageIn) -> () = this.client.groups.get(&args.group)?.conversation.delete(args.position).await;
        /// Returns the message whose Message ID or position is `id`.
        find_message(args: FindMessage) -> MessageView = this.client.find_message(args).await;
        /// Returns which device passed each message on as history, for up to 1,000 positions. Unknown ones are left out.
        provenance(args: MessagesIn) -> Vec<Provenance> = this.client.groups.get(&args.group)?.conversation.provenance(args.positions).await;
        /// Sets this device's reaction to a message, or removes it if `emoji` is absent.
        [wait_for_inbox] react(args: React) -> () = this.client.groups.get(&args.group)?.conversation.react(args).await;
        /// Replaces the text of a message that this device wrote, for all members.
        [wait_for_inbox] edit_message(args: EditMessage) -> () = this.client.groups.get(&args.group)?.conversation.edit(args).await;
        /// Sets how long every member keeps a group's future messages. Without `seconds`, they don't expire.
        [wait_for_inbox] set_timer(args: SetTimer) -> () = Ok(this.client.groups.engine(&args.group)?.set_timer(args.seconds).await?);
        /// Sets which receipts this device sends.
        set_receipts(args: SetReceipts) -> () = this.client.groups.set_receipts(args.receipts).await;
        /// Marks all messages up to a position as read.
        mark_read(args: MarkRead) -> () = this.client.groups.mark_read(args).await;
        /// Stores a group's unsent text.
        save_draft(args: SaveDraft) -> () = this.client.groups.get(&args.group)?.conversation.save_draft(args.text).await;
        /// Searches the messages of all groups.
        search(args: Search) -> SearchPage = this.client.groups.search(args).await;
        /// Counts the waiting copies for devices that have a full inbox and don't answer.
        stalled_copies(args: InGroup) -> u64 = this.client.groups.get(&args.group)?.conversation.stalled_copies().await;
        /// Returns the delivery issues of one group or of all, newest first.
        delivery_issues(args: ReadIssues) -> IssuePage = this.client.groups.delivery_issues(args).await;
        /// Dismisses all delivery issues of a group.
        dismiss_all_issues(args: InGroup) -> () = this.client.groups.dismiss_issues(&args.group, None).await.map(drop);

        /// Fails if a group's relay is known not to accept files.
        check_files(args: InGroup) -> () = Ok(this.client.groups.transfers(&args.group)?.check_relay().await?);
        /// Fails if a group's relay is known to be unable to carry earlier messages to a new device.
        check_history(args: InGroup) -> () = Ok(this.client.groups.transfers(&args.group)?.check_history().await?);
        /// Appends up to 4 MiB to a temporary file that this session can pass to `send_transfer`. Choose 32 hex digits as `spool`.
        spool(args: SpoolPiece) -> () = this.append_to_spool(args).await;
        /// Queues files and folders, and returns before they are uploaded. `replyTo` is a position. `skipUnreadable` leaves out what can't be read or has no Unicode name. Only a call with an `id` is safe to repeat.
        [wait_for_inbox] send_transfer(args: SendTransfer) -> SentFiles = this.client.send_transfer(args, None, this.spools.clone()).await;
        /// Does the same as `send_transfer`, for the devices in `to` only. It fails if one of them can't get the files.
        [wait_for_inbox] send_transfer_to(args: SendTransferTo) -> SentFiles = this.client.send_transfer(args.transfer, Some(&args.to), this.spools.clone()).await;
        /// Names what a transfer's sender left out, and what its last save changed.
        file_changes(args: MessageIn) -> FileChanges = Ok(this.client.groups.transfers(&args.group)?.changes(args.position).await?.into());
        /// Returns the latest messages with files, or those before a position, newest first.
        files(args: ReadMessages) -> MessagePage = this.client.file_messages(args).await;
        /// Returns the state and progress of a message's transfer.
        file_status(args: MessageIn) -> TransferView = this.client.groups.get(&args.group)?.files.status(args.position).await;
        /// Returns which recipients have downloaded this device's files.
        file_downloads(args: MessagesIn) -> Vec<FileDownload> = this.client.groups.get(&args.group)?.files.downloads(args.positions).await;
        /// Lists the files and folders of a transfer whose contents are on this device.
        file_entries(args: ReadEntries) -> EntryPage = this.client.groups.get(&args.group)?.files.entries(args).await;
        /// Returns up to 4 MiB of a transfer whose contents are on this device. `file_entries` has each file's offset.
        read_file(args: ReadFile) -> FilePiece = this.client.groups.get(&args.group)?.files.read(args).await;
        /// Starts downloading a transfer into the profile, where it stays encrypted.
        fetch_file(args: MessageIn) -> () = this.client.groups.get(&args.group)?.files.fetch(args.position).await;
        /// Starts saving a transfer in a folder, and downloads it if necessary. `name` and `replace` apply to a single item.
        save_file(args: SaveFile) -> () = this.client.groups.get(&args.group)?.files.save(args).await;
        /// Returns the latest completed save to each of a transfer's last 16 destinations, newest first.
        file_saves(args: MessageIn) -> Vec<FileSave> = this.client.groups.get(&args.group)?.files.saves(args.position).await;
        /// Returns whether the files of a save in `file_saves` are still there and unchanged, judging by their metadata.
        check_save(args: CheckSave) -> bool = this.client.groups.get(&args.group)?.files.check_save(args).await;
        /// Pauses a transfer until `resume_file`.
        pause_file(args: MessageIn) -> () = Ok(this.client.groups.transfers(&args.group)?.pause(args.position).await?);
        /// Continues a paused transfer, or retries a failed one.
        [wait_for_inbox] resume_file(args: MessageIn) -> () = Ok(this.client.groups.transfers(&args.group)?.resume(args.position).await?);
        /// Cancels a download or a save. If this device sent the transfer, it is deleted on the relay.
        cancel_file(args: MessageIn) -> () = Ok(this.client.groups.transfers(&args.group)?.cancel(args.position).await?);
        /// Cancels a download or a save, but never deletes the transfer on the relay.
        cancel_download(args: MessageIn) -> () = Ok(this.client.groups.transfers(&args.group)?.cancel_download(args.position).await?);
        /// Removes a transfer's copy from the profile, even the last one. Fails while an upload or a save needs it.
        remove_file_copy(args: MessageIn) -> () = Ok(this.client.groups.transfers(&args.group)?.remove_copy(args.position).await?);
        /// Returns the disk space that transfers use in the profile.
        file_space() -> FileSpace = this.client.groups.file_space(false).await;
        /// Removes the copies whose saved files or originals are [in a safe place](../storage.md#free-up-space), and names the others.
        free_file_space() -> FileSpace = this.client.groups.file_space(true).await;
        /// Returns the space that each group takes, and how much `set_keep_once` could free.
        storage() -> StorageView = this.client.groups.storage().await;
        /// Sets whether to [keep files once](../storage.md). Warn first that a saved file becomes the only copy.
        set_keep_once(args: SetKeepOnce) -> () = this.client.groups.set_keep_once(args.on).await;
        /// If that is on, drops the copies that are due, and returns the bytes freed.
        drop_due_copies() -> u64 = this.client.groups.drop_due_copies().await;
        /// Sets the size up to which files are fetched automatically.
        set_auto_fetch(args: SetAutoFetch) -> () = this.client.groups.set_auto_fetch(args.bytes).await;
        /// Sets whether a group's files are fetched whatever their size.
        set_fetch_all(args: SetFetchAll) -> () = this.client.groups.set_fetch_all(args).await;
        /// Returns the folder in which a group's files are saved automatically, or null if that is off.
        auto_save(args: InGroup) -> Option<AutoSaveView> = Ok(this.client.groups.get(&args.group)?.auto_save.view());
        /// Sets an existing folder in which the app and the daemon save a group's new files. Omit `folder` to stop that.
        set_auto_save(args: SetAutoSave) -> () = this.client.groups.get(&args.group)?.auto_save.set(args.folder.map(Into::into), None).await;

        /// Returns a group's membership changes, newest first.
        membership_history(args: ReadHistory) -> HistoryPage = this.client.groups.membership_history(args).await;
        /// Returns the verification code that this device and a member should both show.
        compare_code(args: MemberIn) -> CompareCode = this.client.groups.compare_code(&args);
        /// Returns whether each other member, and each own phone that sees the group, has forward secrecy with this computer.
        protection(args: InGroup) -> Vec<DeviceProtection> = this.client.protection(&args.group).await;
        /// Reports which relays a member's removal would drop, and whom that would cut off.
        [wait_for_inbox] removal_preview(args: MemberIn) -> RemovalPreview = this.client.removal_preview(&args).await;
        /// Reports a recent admission that could be lost if this device left the group now.
        leaving_warning(args: InGroup) -> LeavingWarning = this.client.groups.leaving_warning(args).await;
        /// Opens an invitation, unless one is open. The group's state then has it, and the requests to join.
        start_pairing(args: InGroup) -> () = this.client.start_pairing(&args.group).await;
        /// Returns the open invitation for a device in another network, if a relay has an outside address.
        outside_invitation(args: InGroup) -> Option<OutsideInvitation> = this.client.groups.outside_invitation(&args.group, this.client.relay.working_outside_address()).await;
        /// Closes the open invitation.
        cancel_pairing(args: InGroup) -> () = this.client.groups.get(&args.group)?.invitations.cancel().await;
        /// Parses an invitation and returns its relay, without connecting.
        read_invitation(args: ReadInvitation) -> InvitationPreview = this.client.groups.read_invitation(&args.text);
        /// Fails if `join_group` would refuse an invitation.
        check_invitation(args: JoinGroup) -> () = this.client.check_invitation(args).await;
        /// Confirms, on the joining device, that both devices show the same four words.
        words_same(args: InGroup) -> () = this.client.groups.words_same(args).await;
        /// Checks a partly typed short code and suggests words. With `any`, codes of other programs are accepted too.
        read_code(args: ReadCode) -> CodeReading = Ok(this.client.codes.read_code(&args.text, args.any));
        /// Reads a `wormhole-transfer:` link, without connecting.
        read_code_link(args: ReadInvitation) -> Option<CodeLink> = crate::codes::read_code_link(&args.text);
        /// Returns the offers and the progress of [files by code](../api.md#files-by-code).
        code_details() -> CodeDetails = Ok(this.client.codes.details());

        /// Returns the address and QR code of a group's relay, or of the embedded relay if `group` is absent.
        relay_code(args: RelayOf) -> RelayCode = this.client.relay_code(args.group.as_deref()).await;
        /// Starts or stops the embedded relay.
        set_relay_running(args: SetRelayRunning) -> () = this.client.switch_relay(Some(args.on)).await;
        /// Moves the embedded relay to other ports.
        set_relay_ports(args: SetRelayPorts) -> () = this.client.set_relay_ports(args).await;
        /// Selects the network interface whose address goes into invitations and phone codes.
        set_relay_interface(args: SetRelayInterface) -> () = this.client.set_relay_interface(args.interface).await;
        /// Sets whether the router forwards the ports of the embedded relay, which must be private.
        set_relay_outside(args: SetRelayOutside) -> () = this.client.relay.set_outside(args.on).await;
        /// Returns the name or address that members are told for reaching the embedded relay from outside.
        outside_address() -> Option<String> = this.client.relay.outside_address();
        /// Sets or removes that address, and returns it as it is stored. The relay must be private.
        set_outside_address(args: SetOutsideAddress) -> Option<String> = this.client.relay.set_outside_address(args.address.as_deref()).await;
        /// Returns the proxy that outgoing connections use, if there is one.
        proxy() -> Option<ProxyView> = this.client.context.opened().map(|_| crate::network::proxy::view());
        /// Sets the profile's proxy, or removes it if `url` is absent, and reconnects.
        set_proxy(args: SetProxy) -> () = crate::network::proxy::set(&this.client.context, &this.client.groups, args.url.as_deref());
        /// Returns the groups and access tokens that use the embedded relay.
        relay_users() -> RelayUsers = this.client.relay.usage(&this.client.groups).await;
        /// Makes the embedded relay private or open. `keepDevices` first registers the unknown devices that used it recently.
        set_relay_private(args: SetRelayPrivate) -> () = this.client.relay.set_private(args).await;
        /// Starts or stops listing the local network's relays in this session's `state`.
        look_for_relays(args: LookForRelays) -> () = Ok(this.relay_list(|list| list.is_listed = args.on));
        /// Starts a connection test, which reports its progress in `relay_test` events.
        test_relay(args: TestRelay) -> RelayTestStarted = this.start_relay_test(args).await;

        /// Returns the progress of the running backup, restore or export, and of its files if it has any.
        data_progress() -> Option<DataProgress> = Ok(this.client.backups.progress());
        /// Cancels the running backup, restore or export.
        cancel_data_work() -> () = Ok(this.client.backups.cancel());
        /// Opens the group `id` for `read_export`, even if its database is damaged.
        open_export(args: OpenExport) -> ExportView = this.start_export(&args.id).await;

        /// Lists the links to other devices.
        links() -> LinksView = this.client.links.list().await;
        /// Queues a text on a link, replacing an unsent one with the same `key`. Only a call with an `id` is safe to repeat.
        send_link(args: SendLink) -> SentMessage = this.client.links.send(args).await;
        /// Lists a link's messages that have failed or that the other device hasn't confirmed.
        link_outbox(args: OnLink) -> Vec<LinkSent> = this.client.links.outbox(&args.link).await;
        /// Removes failed messages from a link's outbox.
        dismiss_link_messages(args: LinkMessageIds) -> () = this.client.links.dismiss(args).await;
        /// Returns a link's oldest unacknowledged messages. Only one caller can read a link at a time, and none a phone's.
        link_inbox(args: OnLink) -> Vec<LinkArrived> = this.client.links.inbox(this.claim_inbox(&args.link)?).await;
        /// Removes handled messages from a link's inbox.
        acknowledge_link(args: LinkMessageIds) -> () = this.client.links.acknowledge(args).await;
        /// Renames a phone, or the other device of any link. Two phones can't have the same name.
        rename_phone(args: RenamePhone) -> () = this.client.phones.rename_phone(args).await;
        /// Returns the addresses at which the paired phones open their page, each with a QR code. They hold no secret.
        phone_pages() -> Vec<PhonePage> = this.client.phones.pages();
        /// Returns the HTTPS address for phones, and how they are notified. `state` has the same as `phoneSettings`.
        phone_settings() -> PhoneSettingsView = this.client.phones.settings_view();
        /// Sets or removes the HTTPS address of a front end for phones. Pairing checks it, and uses it by default.
        set_phone_address(args: SetPhoneAddress) -> () = this.client.phones.set_phone_address(args).await;
        /// Sets the port for phones. Those that use it without a front end have to be paired again.
        set_phone_port(args: SetPhonePort) -> () = this.client.phones.set_phone_port(args).await;
        /// Sets the allowed push services, as `host`, `*.suffix` or `host:port`. Without `hosts`, the default list applies.
        set_push_hosts(args: SetPushHosts) -> () = this.client.phones.set_push_hosts(args).await;
        /// Sets or removes the URL of the ntfy topic that notifies a phone.
        set_phone_ntfy(args: SetPhoneNtfy) -> () = this.client.phones.set_phone_ntfy(args).await;

        /// Lists the lasting wormholes.
        wormholes() -> Vec<WormholeView> = this.client.wormholes.list().await;
        /// Returns a wormhole's oldest unacknowledged messages. Only one caller can read a wormhole at a time.
        wormhole_inbox(args: OnWormhole) -> Vec<WormholeMessage> = this.client.wormholes.inbox(this.claim_inbox(&args.wormhole)?).await;
        /// Resumes a wormhole that has stopped.
        retry_wormhole(args: OnWormhole) -> () = this.client.wormholes.retry(&args.wormhole).await;
        /// Changes the URL of a wormhole's relay to `text`.
        move_wormhole(args: WormholeText) -> () = this.client.wormholes.move_to(args).await;
    }
    false => {
        /// Creates a named group on the relay at `address`.
        create_group(args: CreateGroup) -> OpenedGroup = this.client.create_group(args).await;
        /// Creates a named group on the embedded relay, which runs in the app or the daemon.
        host_group(args: HostGroup) -> OpenedGroup = this.client.host_group(args).await;
        /// Creates a group with a default name, and opens an invitation.
        start_group(args: StartGroup) -> OpenedGroup = this.client.start_group(args).await;
        /// Asks to join a group. `relayAddress` is needed only if the invitation is a bare pairing token.
        join_group(args: JoinGroup) -> OpenedGroup = this.client.join_group(args).await;
        /// Asks to join a group again, and continues the history of `group`.
        rejoin_group(args: RejoinGroup) -> OpenedGroup = this.client.groups.rejoin_group(args).await;
        /// Cancels this device's request to join.
        cancel_join(args: InGroup) -> () = this.client.groups.cancel_join(args).await;
        /// Reports that the four words differ. This cancels the join, or leaves the group if the device was admitted.
        words_different(args: InGroup) -> () = this.client.groups.words_different(args).await;
        /// Removes a group from the list if this device isn't a member and the group has no messages.
        discard_group(args: InGroup) -> () = this.client.groups.discard(&args.group).await;
        /// Deletes a message that this device wrote, for all members.
        [wait_for_inbox] delete_for_everyone(args: MessageIn) -> () = this.client.groups.get(&args.group)?.conversation.delete_for_everyone(args.position).await;
        /// Deletes all messages of a group on this device. Queued texts are still sent, and an unfinished upload fails it with `messages-unsent`.
        clear_history(args: DropInGroup) -> () = this.client.groups.clear_history(args).await;
        /// Admits a device that asked to join, and passes on the earlier messages that `history` selects.
        [wait_for_inbox] accept_request(args: AcceptRequest) -> Accepted = this.client.groups.get(&args.group)?.invitations.accept(args).await;
        /// Declines a request to join.
        dismiss_request(args: JoinRequestIn) -> () = this.client.groups.get(&args.group)?.invitations.dismiss(&args.request).await;
        /// Removes a member, and drops its relay and the servers that it added. It can keep those servers, or start the embedded relay first.
        [wait_for_inbox] remove_member_with(args: RemoveMember) -> () = this.client.remove_member(args).await;
        /// Sends what is queued, then leaves a group. Fails with `messages-unsent` if something [can't be sent](../devices.md#messages-that-havent-been-sent).
        [wait_for_inbox] leave_group(args: DropInGroup) -> () = this.client.groups.leave_group(args).await;
        /// Ends a group for all its members. Fails with `messages-unsent` if something is queued.
        destroy_group(args: DropInGroup) -> () = this.client.groups.destroy_group(args).await;
        /// Finishes leaving or destroying a group without waiting for the relay, so the others may not be notified.
        forget_group(args: InGroup) -> () = this.client.groups.forget_group(args).await;
        /// Deletes this device's data of a group that has ended.
        delete_group_history(args: InGroup) -> () = this.client.groups.delete_group_history(args).await;
        /// Opens or verifies every part of the profile, and lists the damaged files. With `setAside`, renames them and continues without them.
        check_profile(args: CheckProfile) -> Vec<CheckedFile> = this.client.check_profile(args.set_aside).await;
        /// Makes this copy of a copied profile a separate device: erases the keys that both have, its phones' links and its relay's data, and sends nothing.
        separate_device() -> () = this.client.separate().await;
        /// Sets the databases of damaged groups aside, and continues without them.
        retire_damaged_groups() -> () = this.client.groups.retire_damaged().await;
        /// Resends the message with the Message ID `id` to the recipients for whom it failed.
        [wait_for_inbox] retry_message(args: RetryMessage) -> () = this.client.groups.get(&args.group)?.conversation.retry(args).await;
        /// Sends a member the messages that its issue is about. Returns `false` for any other issue.
        [wait_for_inbox] retry_issue(args: IssueIn) -> bool = this.client.groups.retry_issue(&args.group, args.issue).await;
        /// Dismisses a delivery issue, and returns whether it existed.
        dismiss_issue(args: IssueIn) -> bool = this.client.groups.dismiss_issues(&args.group, Some(args.issue)).await;

        /// Creates an access token for the embedded relay. Only this call returns it.
        allow_group(args: RelayUserName) -> NewAccessToken = this.client.relay.allow(args.name).await;
        /// Revokes an access token of the embedded relay, and unregisters its devices.
        revoke_group(args: RelayUserName) -> () = this.client.relay.revoke(args.name).await;
        /// Gives the embedded relay a new key, and returns the address that all other devices then need.
        replace_relay_key() -> String = this.client.replace_relay_key().await;

        /// Requests a short code for a group's open invitation. The code appears under `codes` in `state`.
        start_code(args: StartCode) -> () = this.client.start_code(args).await;
        /// Exchanges a short code for its invitation.
        take_code(args: TakeCode) -> TakenInvitation = this.client.codes.take_code(args).await;
        /// Cancels `take_code`.
        cancel_taking() -> () = Ok(this.client.codes.drop_code(Which::Taken));
        /// Offers a one-time text under a short code. The code appears under `codes` in `state`.
        send_text(args: SendText) -> () = this.client.codes.send_text(args).await;
        /// Does the same as `send_text`, for files and folders.
        send_by_code(args: SendByCode) -> () = this.client.codes.send_paths(args).await;
        /// Cancels `send_text` or `send_by_code`.
        cancel_text() -> () = Ok(this.client.codes.drop_code(Which::TextGiven));
        /// Exchanges a short code for its text.
        receive_text(args: TakeCode) -> ReceivedText = this.client.codes.receive_text(args).await;
        /// Exchanges a short code for its text, or for an offer of files.
        receive_by_code(args: TakeCode) -> ReceivedByCode = this.client.codes.receive_any(args).await;
        /// Accepts that offer, and starts to save it.
        accept_by_code(args: AcceptByCode) -> () = this.client.codes.accept(args.folder.into());
        /// Confirms to the sender that the received text has arrived.
        text_shown() -> () = this.client.codes.text_shown().await;
        /// Stops receiving, declines an offer, or discards a received text.
        cancel_receiving() -> () = Ok(this.client.codes.drop_code(Which::TextTaken));
        /// Dismisses the notice that a code was lost when the program last stopped.
        dismiss_lost_code() -> () = this.client.codes.dismiss_lost_code();

        /// Creates a pairing code for a phone, which appears under `phones` in `state`. `insteadOf` is a phone to pair again. It waits up to a minute for a front end that is fetching its certificate.
        start_phone_pairing(args: StartPhonePairing) -> () = this.client.start_phone_pairing(args).await;
        /// Cancels the pairing of a phone.
        cancel_phone_pairing() -> () = this.client.cancel_phone_pairing().await;
        /// Chooses which known phone the one that is being paired is, in place of `insteadOf`. It keeps that phone's id, name and settings.
        continue_phone(args: ContinuePhone) -> () = this.client.phones.continue_phone(args).await;
        /// Confirms that the six digits match, and admits the phone.
        confirm_phone() -> () = this.client.phones.confirm_phone().await;
        /// Declines the phone that is being paired.
        decline_phone() -> () = this.client.phones.decline_phone().await;
        /// Sets which groups a phone sees. Without `phone`, it applies to the one that is being paired.
        set_phone_sharing(args: SetPhoneSharing) -> () = this.client.phones.set_phone_sharing(args).await;
        /// Ends the link to a phone, or any other link.
        unpair_phone(args: OfPhone) -> () = this.client.phones.unpair_phone(args).await;
        /// Dismisses `count` of the unreadable envelopes that were counted on a link.
        note_passed_over(args: NotePassedOver) -> () = this.client.links.note_passed_over(args).await;
        /// Sends a phone a test notification, and fails unless the service accepts it.
        test_phone_notification(args: OfPhone) -> () = this.client.phones.test_phone_notification(args).await;
        /// Sets whether phones may connect.
        set_phones_on(args: SetPhonesOn) -> () = this.client.phones.set_phones_on(args).await;
        /// Tries again to open the port for phones.
        retry_phone_port() -> () = this.client.phones.retry_phone_port().await;
        /// Picks another port for phones, which then have to be paired again.
        choose_phone_port() -> () = this.client.phones.choose_phone_port().await;
        /// Starts again without any phones, after their stored data has become unusable.
        start_phones_anew() -> () = this.client.phones.start_phones_anew().await;

        /// Writes a backup to a file. `withFiles` includes the contents of the files that this device has.
        create_backup(args: CreateBackup) -> BackupSummary = this.client.backups.write(args.file.path.into(), &args.file.passphrase.passphrase, args.with_files).await;
        /// Starts a backup for `read_backup_stream`. It ends with this connection.
        start_backup_stream(args: StartBackup) -> () = this.backup_streams.start_backup(&this.client.backups, args).await;
        /// Restores a backup from a file.
        read_backup(args: BackupFile) -> RestoredBackup = this.client.backups.restore(args.path.into(), &args.passphrase.passphrase).await;
        /// Starts a restore for `write_restore_stream`. It ends with this connection.
        start_restore_stream(args: Passphrase) -> () = this.backup_streams.start_restore(&this.client.backups, args).await;
        /// Returns the messages after a position in the group that `open_export` opened.
        read_export(args: ReadExport) -> Vec<MessageView> = this.export_page(args.after).await;
        /// Names the addressees of that group's messages that aren't for everyone, among up to 1,000 positions.
        export_addressees(args: InExport) -> Vec<ExportedAddressees> = this.opened_export()?.addressees(args.positions).await;

        /// Starts pairing a link through the web port at `url`. `links` then returns its code.
        start_link(args: LinkUrl) -> OnLink = this.client.links.start(&args.url).await;
        /// Joins the pairing of a link. `url` is the code that the other device shows.
        join_link(args: LinkUrl) -> OnLink = this.client.links.join(&args.url).await;
        /// Confirms that both devices show the same digits.
        confirm_link(args: OnLink) -> () = this.client.links.end_pairing(&args.link, true).await;
        /// Cancels a link's pairing.
        cancel_link(args: OnLink) -> () = this.client.links.end_pairing(&args.link, false).await;

        /// Opens a lasting wormhole, with a new code or with the other side's.
        open_wormhole(args: OpenWormhole) -> OnWormhole = this.client.wormholes.open(args).await;
        /// Queues a text in a wormhole, and returns its message number.
        send_wormhole(args: WormholeText) -> u64 = this.client.wormholes.send(args).await;
        /// Removes handled messages up to the number `through`, and dismisses `missed` lost ones.
        acknowledge_wormhole(args: AcknowledgeWormhole) -> () = this.client.wormholes.acknowledge(args).await;
        /// Ends a wormhole, or removes one that has ended. With `forget`, the other side isn't notified.
        end_wormhole(args: EndWormhole) -> () = this.client.wormholes.end(args).await;
    }
}
