// The commands and the event of files. The page never holds a path that it could use: the app
// keeps what was attached and names it by number.

import type { Attached } from "../bindings/Attached";
import type { AttachmentPreview } from "../bindings/AttachmentPreview";
import type { ChooseAutoSave } from "../bindings/ChooseAutoSave";
import type { FileChanges } from "../bindings/FileChanges";
import type { FileSpace } from "../bindings/FileSpace";
import type { ImageView } from "../bindings/ImageView";
import type { IndexPage } from "../bindings/IndexPage";
import type { MessageIn } from "../bindings/MessageIn";
import type { MessageJson } from "../bindings/MessageJson";
import type { MessagePageJson } from "../bindings/MessagePageJson";
import type { CommandName, EventName } from "../bindings/names";
import type { OpenedFile } from "../bindings/OpenedFile";
import type { ReadMessages } from "../bindings/ReadMessages";
import type { SavedFile } from "../bindings/SavedFile";
import type { SendAttachments } from "../bindings/SendAttachments";
import type { SentAttachments } from "../bindings/SentAttachments";
import type { StorageView } from "../bindings/StorageView";
import type { TransferChanged } from "../bindings/TransferChanged";
import type { TransferView } from "../bindings/TransferView";

type Call = <Answer>(command: CommandName, args?: object) => Promise<Answer>;
type Listen = <Payload>(event: EventName, handler: (payload: Payload) => void) => Promise<void>;

export type FilesApi = ReturnType<typeof makeFilesApi>;

export function makeFilesApi(call: Call, listen: Listen) {
  return {
    onTransfer: (handler: (change: TransferChanged) => void) => listen("transfer", handler),
    attachFiles: (): Promise<Attached> => call("attach_files"),
    attachFolder: (): Promise<Attached> => call("attach_folder"),
    attachDropped: (): Promise<Attached> => call("attach_dropped"),
    attachClipboard: (): Promise<Attached> => call("attach_clipboard"),
    attachText: (text: string): Promise<Attached> => call("attach_text", { text }),
    preview: (id: number): Promise<AttachmentPreview> => call("preview_attachment", { id }),
    previewChanges: (id: number): Promise<FileChanges> => call("attachment_changes", { id }),
    skipUnreadable: (id: number): Promise<void> => call("skip_unreadable", { id }),
    changes: (at: MessageIn): Promise<FileChanges> => call("file_changes", at),
    detach: (ids: number[]): Promise<void> => call("remove_attachments", { ids }),
    checkRelay: (group: string): Promise<void> => call("check_files", { group }),
    send: (args: SendAttachments): Promise<SentAttachments> => call("send_attachments", args),
    reply: (args: SendAttachments, replyTo: number): Promise<SentAttachments> =>
      call("reply_with_attachments", { ...args, replyTo }),
    sendTo: (args: SendAttachments, to: string[], replyTo: number | null): Promise<SentAttachments> =>
      call("send_attachments_to", { ...args, to, ...(replyTo === null ? {} : { replyTo }) }),
    setKeepsLocation: (group: string, on: boolean): Promise<void> => call("set_keeps_location", { group, on }),
    list: (args: ReadMessages): Promise<MessagePageJson> => call("files", args),
    fileIndex: (args: ReadMessages): Promise<IndexPage> => call("file_index", args),
    urlIndex: (args: ReadMessages): Promise<IndexPage> => call("url_index", args),
    messagesAt: (group: string, positions: number[]): Promise<MessageJson[]> =>
      call("messages_at", { group, positions }),
    status: (at: MessageIn): Promise<TransferView> => call("file_status", at),
    image: (at: MessageIn): Promise<ImageView> => call("view_image", at),
    inlineImage: (at: MessageIn, side: number): Promise<ImageView> => call("inline_image", { ...at, side }),
    imagesFrom: (at: MessageIn): Promise<number[]> => call("image_positions", at),
    albumOf: (at: MessageIn): Promise<number[]> => call("album_positions", at),
    open: (at: MessageIn): Promise<OpenedFile> => call("open_file", at),
    copy: (at: MessageIn): Promise<boolean> => call("copy_file", at),
    saveMany: (group: string, positions: number[]): Promise<SavedFile> => call("save_many", { group, positions }),
    chooseAutoSave: (args: ChooseAutoSave): Promise<void> => call("choose_auto_save", args),
    stopAutoSave: (group: string): Promise<void> => call("stop_auto_save", { group }),
    fetch: (at: MessageIn): Promise<void> => call("fetch_file", at),
    saveToDownloads: (at: MessageIn): Promise<void> => call("save_to_downloads", at),
    saveAs: (at: MessageIn): Promise<SavedFile> => call("save_as", at),
    showInFolder: (at: MessageIn): Promise<void> => call("show_in_folder", at),
    pause: (at: MessageIn): Promise<void> => call("pause_file", at),
    resume: (at: MessageIn): Promise<void> => call("resume_file", at),
    cancelDownload: (at: MessageIn): Promise<void> => call("cancel_download", at),
    withdraw: (at: MessageIn): Promise<void> => call("cancel_file", at),
    removeCopy: (at: MessageIn): Promise<void> => call("remove_file_copy", at),
    storage: (): Promise<StorageView> => call("storage"),
    setKeepOnce: (on: boolean): Promise<void> => call("set_keep_once", { on }),
    dropDueCopies: (): Promise<number> => call("drop_due_copies"),
    freeSpace: (): Promise<FileSpace> => call("free_file_space"),
    setAutoFetch: (bytes: number): Promise<void> => call("set_auto_fetch", { bytes }),
    setFetchAll: (group: string, on: boolean): Promise<void> => call("set_fetch_all", { group, on }),
  };
}
