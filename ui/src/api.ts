// The border to the app: one typed function for each command and each event.
// Owns no rule; what the app answers is passed on as it is.

import type { Accepted, AcceptRequest, RemovalPreview, RemoveMember } from "./bindings";
import type { AppError } from "./bindings/AppError";
import type { AppView } from "./bindings/AppView";
import type { BackedUp } from "./bindings/BackedUp";
import type { BackupSummary } from "./bindings/BackupSummary";
import type { ChangePassphrase } from "./bindings/ChangePassphrase";
import type { ChosenFile } from "./bindings/ChosenFile";
import type { CompareCode } from "./bindings/CompareCode";
import type { FileDrag } from "./bindings/FileDrag";
import type { HistoryPage } from "./bindings/HistoryPage";
import type { InvitationPreview } from "./bindings/InvitationPreview";
import type { InvitationText } from "./bindings/InvitationText";
import type { IssuePage } from "./bindings/IssuePage";
import type { JoinGroup } from "./bindings/JoinGroup";
import type { LeavingWarning } from "./bindings/LeavingWarning";
import type { MessagePageJson } from "./bindings/MessagePageJson";
import type { MessagesChanged } from "./bindings/MessagesChanged";
import type { MessageText } from "./bindings/MessageText";
import type { NewAccessToken } from "./bindings/NewAccessToken";
import type { OpenedGroup } from "./bindings/OpenedGroup";
import type { ReadHistory } from "./bindings/ReadHistory";
import type { ReadIssues } from "./bindings/ReadIssues";
import type { ReadMessages } from "./bindings/ReadMessages";
import type { PhoneSharingView } from "./bindings/PhoneSharingView";
import type { RejoinGroup } from "./bindings/RejoinGroup";
import type { DataWorkBytes } from "./bindings/DataWorkBytes";
import type { Exported } from "./bindings/Exported";
import type { RestoredBackup } from "./bindings/RestoredBackup";
import type { SavedFile } from "./bindings/SavedFile";
import type { Search } from "./bindings/Search";
import type { SearchPageJson } from "./bindings/SearchPageJson";
import type { CommandName, EventName } from "./bindings/names";
import type { SentMessage } from "./bindings/SentMessage";
import type { SetSettings } from "./bindings/SetSettings";
import type { StartGroup } from "./bindings/StartGroup";
import type { SupportBundle } from "./bindings/SupportBundle";
import type { TestRelay } from "./bindings/TestRelay";
import type {
  PageState,
  PhonePage,
  RelayChoice,
  RelayCode,
  RelayTestStarted,
  RelayTestView,
  RelayUsers,
  SetRelayPorts,
  SetRelayPrivate,
  StartPhonePairing,
} from "./bindings";
import type { DragPosition } from "./addressing/drop_targets";
import { type ReachApi, makeReachApi } from "./reach";
import { type ClipboardApi, makeClipboardApi } from "./clipboard";
import { type CodesApi, makeCodesApi } from "./codes_api";
import { type ConversationApi, makeConversationApi } from "./conversation/api";
import { makeListen } from "./event_feed";
import { type FilesApi, makeFilesApi } from "./files/api";
import { makeRelaysApi, type RelaysApi } from "./relays/api";
import { watchLiveRegions } from "./live_regions";

/** Carries commands to the app and events back: Tauri, or sample data. */
export interface Channel {
  call(command: CommandName, args: object): Promise<unknown>;
  listen(event: EventName, handler: (payload: unknown) => void): Promise<void>;
}

export interface Api extends CodesApi {
  clipboard: ClipboardApi;
  conversation: ConversationApi;
  reach: ReachApi;
  relays: RelaysApi;
  files: FilesApi;
  view(): Promise<AppView>;
  onView(handler: (view: AppView) => void): Promise<void>;
  onMessages(handler: (change: MessagesChanged) => void): Promise<void>;
  onRelayTest(handler: (test: RelayTestView) => void): Promise<void>;
  onFileDrag(handler: (drag: FileDrag) => void): Promise<void>;
  onDragPosition(handler: (position: DragPosition) => void): Promise<void>;
  onSuspend(handler: () => void): Promise<void>;
  suspend(state: PageState): Promise<void>;
  resume(): Promise<PageState | null>;
  startGroup(args: StartGroup): Promise<OpenedGroup>;
  readInvitation(text: string): Promise<InvitationPreview>;
  readInvitationImage(bytesBase64: string): Promise<InvitationText>;
  readDroppedInvitation(): Promise<InvitationText>;
  readPastedInvitation(): Promise<InvitationText>;
  joinGroup(args: JoinGroup): Promise<OpenedGroup>;
  rejoinGroup(args: RejoinGroup): Promise<OpenedGroup>;
  wordsSame(group: string): Promise<void>;
  wordsDifferent(group: string): Promise<void>;
  cancelJoin(group: string): Promise<void>;
  startPairing(group: string): Promise<void>;
  cancelPairing(group: string): Promise<void>;
  acceptRequest(args: AcceptRequest): Promise<Accepted>;
  dismissRequest(group: string, request: string): Promise<void>;
  /** `to`: the ids of the addressees. Without any, it goes to everyone, or where `replyTo` went. */
  sendMessage(group: string, text: string, replyTo?: number, to?: string[]): Promise<SentMessage>;
  setSendTo(group: string, to: string[]): Promise<void>;
  messages(args: ReadMessages): Promise<MessagePageJson>;
  markRead(group: string, position: number): Promise<void>;
  setRelayRunning(on: boolean): Promise<void>;
  tryKeychainAgain(): Promise<void>;
  choosePassphrase(passphrase: string): Promise<void>;
  unlock(passphrase: string): Promise<void>;
  copyText(text: string): Promise<void>;
  ready(): Promise<void>;
  retireDamagedGroups(): Promise<void>;
  arrived(id: number): Promise<void>;
  /** The id of the device that the tray has chosen for a destination, if any. */
  destinationAddressee(id: number): Promise<string | null>;
  showing(group: string | null, issues: boolean): Promise<void>;
  used(): Promise<void>;
  removalPreview(group: string, member: string): Promise<RemovalPreview>;
  removeMember(args: RemoveMember): Promise<void>;
  compareCode(group: string, member: string): Promise<CompareCode>;
  membershipHistory(args: ReadHistory): Promise<HistoryPage>;
  leavingWarning(group: string): Promise<LeavingWarning>;
  leaveGroup(group: string): Promise<void>;
  destroyGroup(group: string): Promise<void>;
  forgetGroup(group: string): Promise<void>;
  deleteGroupHistory(group: string): Promise<void>;
  renameDevice(name: string): Promise<void>;
  renameGroup(group: string, name: string): Promise<void>;
  setGroupRelay(group: string, relay: RelayChoice): Promise<void>;
  setAccessToken(group: string, accessToken: string): Promise<void>;
  relayUsers(): Promise<RelayUsers>;
  setRelayPrivate(args: SetRelayPrivate): Promise<void>;
  allowGroup(name: string): Promise<NewAccessToken>;
  revokeGroup(name: string): Promise<void>;
  lookForRelays(on: boolean): Promise<void>;
  noteFoundAgain(group: string): Promise<void>;
  retryMessage(group: string, id: string): Promise<void>;
  deleteMessage(group: string, position: number): Promise<void>;
  messageText(group: string, position: number): Promise<MessageText>;
  saveDraft(group: string, text: string): Promise<void>;
  deliveryIssues(args: ReadIssues): Promise<IssuePage>;
  dismissIssue(group: string, issue: number): Promise<void>;
  search(args: Search): Promise<SearchPageJson>;
  openLink(url: string): Promise<void>;
  saveQrImage(group: string): Promise<SavedFile>;
  testRelay(args: TestRelay): Promise<RelayTestStarted>;
  startPhonePairing(args: StartPhonePairing): Promise<void>;
  cancelPhonePairing(): Promise<void>;
  continuePhone(phone: string | null): Promise<void>;
  confirmPhone(): Promise<void>;
  phonePages(): Promise<PhonePage[]>;
  declinePhone(): Promise<void>;
  renamePhone(phone: string, name: string): Promise<void>;
  notePassedOver(phone: string, count: number): Promise<void>;
  unpairPhone(phone: string): Promise<void>;
  setPhoneSharing(phone: string | null, sharing: PhoneSharingView): Promise<void>;
  setPhonesOn(on: boolean): Promise<void>;
  retryPhonePort(): Promise<void>;
  choosePhonePort(): Promise<void>;
  startPhonesAnew(): Promise<void>;
  setPhoneAddress(url: string | null): Promise<void>;
  setPushHosts(hosts: string[] | null): Promise<void>;
  setPhoneNtfy(phone: string, url: string | null): Promise<void>;
  testPhoneNotification(phone: string): Promise<void>;
  relayCode(group: string | null): Promise<RelayCode>;
  setRelayPorts(args: SetRelayPorts): Promise<void>;
  setSettings(args: SetSettings): Promise<void>;
  changePassphrase(args: ChangePassphrase): Promise<void>;
  removePassphrase(passphrase: string): Promise<void>;
  lock(): Promise<void>;
  mute(untilMs: number | null): Promise<void>;
  muteGroup(group: string, on: boolean): Promise<void>;
  supportBundle(): Promise<SupportBundle>;
  saveSupportBundle(): Promise<SavedFile>;
  backUp(passphrase: string): Promise<BackedUp>;
  backUpWithFiles(passphrase: string): Promise<BackupSummary>;
  chooseBackup(): Promise<ChosenFile>;
  restoreBackup(passphrase: string): Promise<RestoredBackup>;
  exportMessages(): Promise<Exported>;
  dataWorkBytes(): Promise<DataWorkBytes | null>;
  cancelDataWork(): Promise<void>;
  quit(): Promise<void>;
}

export function makeApi(channel: Channel): Api {
  // The generated types describe what the Rust side serialises, so this one cast holds.
  const call = async <Answer>(command: CommandName, args: object = {}): Promise<Answer> => {
    try {
      return (await channel.call(command, args)) as Answer;
    } catch (thrown) {
      throw asAppError(thrown);
    }
  };
  const listen = <Payload>(event: EventName, handler: (payload: Payload) => void): Promise<void> =>
    channel.listen(event, (payload) => handler(payload as Payload));
  return {
    clipboard: makeClipboardApi(call),
    conversation: makeConversationApi(call),
    reach: makeReachApi(call),
    relays: makeRelaysApi(call),
    files: makeFilesApi(call, listen),
    view: () => call("view"),
    onView: (handler) => listen("view", handler),
    onMessages: (handler) => listen("messages", handler),
    onRelayTest: (handler) => listen("relay-test", handler),
    onFileDrag: (handler) => listen("file-drag", handler),
    onDragPosition: (handler) => listen("drag-position", handler),
    onSuspend: (handler) => listen("suspend", handler),
    suspend: (state) => call("suspend", state),
    resume: () => call("resume"),
    startGroup: (args) => call("start_group", args),
    readInvitation: (text) => call("read_invitation", { text }),
    readInvitationImage: (bytesBase64) => call("read_invitation_image", { bytesBase64 }),
    readDroppedInvitation: () => call("read_dropped_invitation"),
    readPastedInvitation: () => call("read_pasted_invitation"),
    joinGroup: (args) => call("join_group", args),
    rejoinGroup: (args) => call("rejoin_group", args),
    wordsSame: (group) => call("words_same", { group }),
    wordsDifferent: (group) => call("words_different", { group }),
    cancelJoin: (group) => call("cancel_join", { group }),
    startPairing: (group) => call("start_pairing", { group }),
    cancelPairing: (group) => call("cancel_pairing", { group }),
    ...makeCodesApi(call),
    acceptRequest: (args) => call("accept_request", args),
    dismissRequest: (group, request) => call("dismiss_request", { group, request }),
    sendMessage: (group, text, replyTo, to = []) =>
      to.length === 0
        ? call("send_message", { group, text, replyTo })
        : call("send_message_to", { group, text, replyTo, to }),
    setSendTo: (group, to) => call("set_send_to", { group, to }),
    messages: (args) => call("messages", args),
    markRead: (group, position) => call("mark_read", { group, position }),
    setRelayRunning: (on) => call("set_relay_running", { on }),
    tryKeychainAgain: () => call("try_keychain_again"),
    choosePassphrase: (passphrase) => call("choose_passphrase", { passphrase }),
    unlock: (passphrase) => call("unlock", { passphrase }),
    copyText: (text) => call("copy_text", { text }),
    ready: () => call("ready"),
    retireDamagedGroups: () => call("retire_damaged_groups"),
    arrived: (id) => call("arrived", { id }),
    destinationAddressee: (id) => call("destination_addressee", { id }),
    showing: (group, issues) => call("showing", { group, issues }),
    used: () => call("used"),
    removalPreview: (group, member) => call("removal_preview", { group, member }),
    removeMember: (args) => call("remove_member_with", args),
    compareCode: (group, member) => call("compare_code", { group, member }),
    membershipHistory: (args) => call("membership_history", args),
    leavingWarning: (group) => call("leaving_warning", { group }),
    leaveGroup: (group) => call("leave_group", { group }),
    destroyGroup: (group) => call("destroy_group", { group }),
    forgetGroup: (group) => call("forget_group", { group }),
    deleteGroupHistory: (group) => call("delete_group_history", { group }),
    renameDevice: (name) => call("rename_device", { name }),
    renameGroup: (group, name) => call("rename_group", { group, name }),
    setGroupRelay: (group, relay) => call("set_group_relay", { group, relay }),
    setAccessToken: (group, accessToken) => call("set_access_token", { group, accessToken }),
    relayUsers: () => call("relay_users"),
    setRelayPrivate: (args) => call("set_relay_private", args),
    allowGroup: (name) => call("allow_group", { name }),
    revokeGroup: (name) => call("revoke_group", { name }),
    lookForRelays: (on) => call("look_for_relays", { on }),
    noteFoundAgain: (group) => call("note_found_again", { group }),
    retryMessage: (group, id) => call("retry_message", { group, id }),
    deleteMessage: (group, position) => call("delete_message", { group, position }),
    messageText: (group, position) => call("message_text", { group, position }),
    saveDraft: (group, text) => call("save_draft", { group, text }),
    deliveryIssues: (args) => call("delivery_issues", args),
    dismissIssue: (group, issue) => call("dismiss_issue", { group, issue }),
    search: (args) => call("search", args),
    openLink: (url) => call("open_link", { url }),
    saveQrImage: (group) => call("save_qr_image", { group }),
    testRelay: (args) => call("test_relay", args),
    startPhonePairing: (args) => call("start_phone_pairing", args),
    cancelPhonePairing: () => call("cancel_phone_pairing"),
    continuePhone: (phone) => call("continue_phone", { phone }),
    confirmPhone: () => call("confirm_phone"),
    phonePages: () => call("phone_pages"),
    declinePhone: () => call("decline_phone"),
    renamePhone: (phone, name) => call("rename_phone", { phone, name }),
    notePassedOver: (phone, count) => call("note_passed_over", { phone, count }),
    unpairPhone: (phone) => call("unpair_phone", { phone }),
    setPhoneSharing: (phone, sharing) => call("set_phone_sharing", { phone, sharing }),
    setPhonesOn: (on) => call("set_phones_on", { on }),
    retryPhonePort: () => call("retry_phone_port"),
    choosePhonePort: () => call("choose_phone_port"),
    startPhonesAnew: () => call("start_phones_anew"),
    setPhoneAddress: (url) => call("set_phone_address", { url }),
    setPushHosts: (hosts) => call("set_push_hosts", { hosts }),
    setPhoneNtfy: (phone, url) => call("set_phone_ntfy", { phone, url }),
    testPhoneNotification: (phone) => call("test_phone_notification", { phone }),
    relayCode: (group) => call("relay_code", { group }),
    setRelayPorts: (args) => call("set_relay_ports", args),
    setSettings: (args) => call("set_settings", args),
    changePassphrase: (args) => call("change_passphrase", args),
    removePassphrase: (passphrase) => call("remove_passphrase", { passphrase }),
    lock: () => call("lock"),
    mute: (untilMs) => call("mute", { untilMs }),
    muteGroup: (group, on) => call("mute_group", { group, on }),
    supportBundle: () => call("support_bundle"),
    saveSupportBundle: () => call("save_support_bundle"),
    backUp: (passphrase) => call("back_up", { passphrase }),
    backUpWithFiles: (passphrase) => call("back_up_with_files", { passphrase }),
    chooseBackup: () => call("choose_backup"),
    exportMessages: () => call("export_messages"),
    restoreBackup: (passphrase) => call("restore_backup", { passphrase }),
    dataWorkBytes: () => call("data_work_bytes"),
    cancelDataWork: () => call("cancel_data_work"),
    quit: () => call("quit"),
  };
}

/** Whatever a command was refused with, as an error that has words. */
export function asAppError(thrown: unknown): AppError {
  if (typeof thrown === "object" && thrown !== null && "code" in thrown) {
    const { code } = thrown;
    const args = "args" in thrown && typeof thrown.args === "object" ? thrown.args : {};
    const reason = "reason" in thrown && typeof thrown.reason === "string" ? { reason: thrown.reason } : {};
    if (typeof code === "string") return { code, args: { ...args }, ...reason } as AppError;
  }
  return { code: "internal", args: {} };
}

/** The channel to the app behind this window. */
export async function tauriChannel(): Promise<Channel> {
  const { invoke } = await import("@tauri-apps/api/core");
  if (navigator.userAgent.includes("Linux")) watchLiveRegions((text) => void invoke("announce", { args: { text } }));
  return {
    call: (command, args) => invoke(command, { args }),
    listen: makeListen({
      nextEvents: (from) => invoke("next_events", { args: { from } }),
      onLost: () => location.reload(),
      onError: (error) => console.error(error),
    }),
  };
}
