// The sample app's commands of files. A transfer moves only when a test or the console moves it.

import type { Attached } from "../bindings/Attached";
import type { AttachmentPreview } from "../bindings/AttachmentPreview";
import type { FileChanges } from "../bindings/FileChanges";
import type { FileSpace } from "../bindings/FileSpace";
import type { GroupView } from "../bindings/GroupView";
import type { MessagePage } from "../bindings/MessagePage";
import type { SentAttachments } from "../bindings/SentAttachments";
import type { StorageView } from "../bindings/StorageView";
import type { TransferView } from "../bindings/TransferView";
import { type FileMessage, isFileMessage } from "../files/offer";
import { isUnfinished } from "../files/status";
import { addressOf } from "./addressing";
import { type Args, refusal, type SampleState } from "./app";
import { drawImage, fileMessage, item, kept } from "./files";
import { indexCommands } from "./library";

const DOWNLOADS = "/home/anna/Downloads";
const IMAGE = /\.(jpg|png)$/;
const IMAGE_SIZE: [number, number] = [4000, 3000];
const FILE_BYTES = 2_400_000;
const DATABASE_BYTES = 1_300_000;
const FOLDER_CHANGES: FileChanges = {
  named: [
    { path: "Holiday photos/Last year", kind: "linkOutside", newName: null },
    { path: "Holiday photos/Originals", kind: "linkOutside", newName: null },
  ],
  more: 0,
  isTruncated: false,
};

export class SampleFiles {
  /** What the file dialog or a drop gives. "Missing" can't be read, and a JPEG has a location. */
  chosen = ["IMG_2050.jpg", "Tickets.pdf"];
  /** A link that a drop gives instead. */
  droppedLink: string | null = null;
  /** A text, the names of copied files, or nothing. */
  clipboard: string | string[] | null = ["Screenshot.png"];
  /** What every transfer has changed or left out. */
  changes: FileChanges = { named: [], more: 0, isTruncated: false };
  /** How many attachments go out before sending fails. */
  sendsMax = Infinity;
  /** The names of the attachments that the app holds. */
  readonly attached = new Map<number, string>();
  readonly attachedTexts: string[] = [];
  readonly sends: Args[] = [];
  /** The positions that were shown in their folder. */
  readonly shown: unknown[] = [];
  /** The commands that reach outside of the app, with their arguments. */
  readonly calls: [string, Args][] = [];

  readonly #app: SampleState;
  #lastId = 0;

  constructor(app: SampleState) {
    this.#app = app;
  }

  commands() {
    const app = this.#app;
    const change = (to: Partial<TransferView>) => (args: Args) =>
      this.move(String(args["group"]), Number(args["position"]), to);
    return {
      attach_files: () => this.#attach(this.chosen),
      attach_dropped: (): Attached =>
        this.droppedLink === null ? this.#attach(this.chosen) : { attachments: [], text: this.droppedLink },
      attach_folder: () => this.#attach(["Holiday photos/"]),
      attach_clipboard: () => this.#attachClipboard(),
      attach_text: ({ text }: Args) => {
        this.attachedTexts.push(String(text));
        return this.#attach(["Text.txt"]);
      },
      preview_attachment: ({ id }: Args) => preview(this.attached.get(Number(id)) ?? "Missing"),
      attachment_changes: () => FOLDER_CHANGES,
      skip_unreadable: ({ id }: Args) => void this.attached.set(Number(id), "Readable/"),
      file_changes: () => this.changes,
      remove_attachments: ({ ids }: Args) => (ids as number[]).forEach((id) => this.attached.delete(id)),
      check_files: () => undefined,
      send_attachments: (args: Args) => this.#send(args),
      files: (args: Args) => this.#page(args),
      ...indexCommands(app),
      file_status: (args: Args) => this.#message(args).transfer,
      view_image: (args: Args) => {
        const { width = 1, height = 1 } = this.#message(args).thumbnail ?? {};
        return { src: drawImage(width, height, 4096), width, height };
      },
      ...this.#outsideCommands(),
      set_keeps_location: ({ group, on }: Args) => app.change(String(group), { keepsLocation: on === true }),
      inline_image: (args: Args) => {
        const { width = 1, height = 1 } = this.#message(args).thumbnail ?? {};
        return { src: drawImage(width, height, Number(args["side"])), width, height };
      },
      image_positions: ({ group, position }: Args) =>
        this.#rows(group).flatMap((row) =>
          row.thumbnail !== null && row.position >= Number(position) ? [row.position] : [],
        ),
      album_positions: (args: Args) => this.#album(args),
      fetch_file: change({ state: "downloading", doneBytes: 0 }),
      save_to_downloads: (args: Args) => this.#save(args, DOWNLOADS),
      save_as: (args: Args) => this.#save(args, "/home/anna/Documents"),
      show_in_folder: ({ position }: Args) => void this.shown.push(position),
      pause_file: change({ state: "paused" }),
      resume_file: change({ state: "downloading", failure: null }),
      cancel_download: (args: Args) =>
        change({ state: this.#message(args).own ? "done" : "offered", savingTo: null })(args),
      cancel_file: (args: Args) => {
        const failure = refusal("file-unavailable", { kind: "cancelled" });
        change(this.#message(args).own ? { state: "failed", failure } : { state: "offered", savingTo: null })(args);
      },
      remove_file_copy: (args: Args) => {
        const { transfer } = this.#message(args);
        if (isUnfinished(transfer)) throw refusal("file-unavailable", { kind: "copyNeeded" });
        change({ isKept: false, isReadable: false })(args);
      },
      ...this.#storageCommands(),
      set_auto_fetch: ({ bytes }: Args) =>
        app.set({ settings: { ...app.view.settings, autoFetchBytes: Number(bytes) } }),
      set_fetch_all: ({ group, on }: Args) => app.change(String(group), { fetchesAllFiles: on === true }),
    };
  }

  /** Here a copy is due as soon as its files are saved outside of Downloads. */
  #storageCommands() {
    const app = this.#app;
    const keptIn = (group: string) => this.#rows(group).filter(({ transfer }) => transfer.isKept);
    const dueIn = (group: string) =>
      keptIn(group).filter(({ transfer }) => transfer.saved.some((path) => !path.startsWith(DOWNLOADS)));
    const size = (rows: FileMessage[]) => rows.reduce((sum, { bytes }) => sum + bytes, 0);
    const dropDue = (): number => {
      const before = this.#keptBytes();
      for (const { id } of app.view.groups)
        for (const { position } of dueIn(id)) this.move(id, position, { isKept: false });
      return before - this.#keptBytes();
    };
    return {
      storage: (): StorageView => ({
        keepOnce: app.view.keepOnce ?? null,
        groups: app.view.groups.map(({ id, name }) => ({
          group: id,
          name,
          messageBytes: DATABASE_BYTES,
          fileBytes: size(keptIn(id)),
          freeableBytes: size(dueIn(id)),
        })),
      }),
      set_keep_once: ({ on }: Args) => {
        delete app.view.keepOnceOffer;
        app.set({ keepOnce: on === true });
      },
      drop_due_copies: () => (app.view.keepOnce === true ? dropDue() : 0),
      free_file_space: (): FileSpace => {
        const freedBytes = dropDue();
        const remaining = app.view.groups.flatMap(({ id: group, name: groupName }) =>
          keptIn(group).map(({ position, items, itemCount, bytes }) => {
            return { group, groupName, position, name: items[0]?.name ?? "", itemCount, bytes };
          }),
        );
        remaining.sort((one, other) => other.bytes - one.bytes);
        return { usedBytes: this.#keptBytes(), freedBytes, remaining, remainingCount: remaining.length };
      },
    };
  }

  #outsideCommands() {
    const app = this.#app;
    const recorded =
      <Answer>(name: string, run: (args: Args) => Answer) =>
      (args: Args) => {
        this.calls.push([name, args]);
        return run(args);
      };
    return {
      open_file: recorded("open", (args) => ({ isRefused: this.#message(args).text.startsWith("Script") })),
      copy_file: recorded("copy", () => true),
      forward_messages: recorded("forward", () => undefined),
      save_many: recorded("save", ({ group, positions }) => {
        for (const position of positions as number[]) this.#save({ group, position }, "/home/anna/Pictures");
        return { saved: true };
      }),
      choose_auto_save: recorded("autoSave", ({ group }) => {
        app.change(String(group), { autoSave: { folder: "/home/anna/Pictures", waiting: 0, trouble: null } });
      }),
      stop_auto_save: ({ group }: Args) => {
        const changed: GroupView = app.group(group);
        delete changed.autoSave;
        app.change(String(group), { autoSaveDeclined: true });
      },
    };
  }

  #album({ group, position }: Args): number[] {
    const rows = this.#rows(group);
    const first = rows.findLastIndex((row) => row.position <= Number(position) && row.continuesAlbum !== true);
    const end = rows.findIndex((row, index) => index > first && row.continuesAlbum !== true);
    return rows.slice(first, end < 0 ? undefined : end).map((row) => row.position);
  }

  /** Changes a transfer's status and reports it. */
  move(group: string, position: number, change: Partial<TransferView>): void {
    const message = this.#message({ group, position });
    message.transfer = { ...message.transfer, ...change };
    this.#app.emit("transfer", { group, position, transfer: message.transfer });
  }

  #rows(group: unknown): FileMessage[] {
    return this.#app.rows(group).filter(isFileMessage);
  }

  #message({ group, position }: Args): FileMessage {
    const found = this.#rows(group).find((row) => row.position === position);
    if (found === undefined) throw refusal("file-unknown");
    return found;
  }

  #page({ group, before, limit }: Args): MessagePage {
    const older = this.#rows(group).filter(({ position }) => typeof before !== "number" || position < before);
    return { messages: older.reverse().slice(0, Number(limit)), more: older.length > Number(limit) };
  }

  #keptBytes(): number {
    const rows = this.#app.view.groups.flatMap(({ id }) => this.#rows(id));
    return rows.reduce((sum, { bytes, transfer }) => sum + (transfer.isKept ? bytes : 0), 0);
  }

  #attach(names: string[]): Attached {
    const attachments = names.map((name) => {
      this.attached.set((this.#lastId += 1), name);
      const { name: shown, isFolder } = item(name, 0);
      return { id: this.#lastId, name: shown, isFolder };
    });
    return { attachments, text: null };
  }

  #attachClipboard(): Attached {
    const { clipboard } = this;
    if (clipboard === null) throw refusal("clipboard-empty");
    return typeof clipboard === "string" ? { attachments: [], text: clipboard } : this.#attach(clipboard);
  }

  #send(args: Args): SentAttachments {
    const group = this.#app.group(args["group"]);
    const ids = args["ids"] as number[];
    const sent = ids.slice(0, this.sendsMax);
    const address = addressOf(group, this.#app.rows(group.id), args);
    this.sends.push(args);
    for (const id of sent) {
      const name = this.attached.get(id) ?? "";
      const rows = this.#app.rows(group.id);
      const position = (rows.at(-1)?.position ?? 0) + 1;
      const message = fileMessage(group, position, Date.now(), {
        items: [item(name, FILE_BYTES)],
        own: true,
        caption: id === sent[0] ? String(args["caption"]) : "",
        transfer: kept,
        ...(IMAGE.test(name) ? { image: IMAGE_SIZE } : {}),
      });
      this.attached.delete(id);
      this.#app.messages.set(group.id, [...rows, { ...message, ...address }]);
      this.#app.emit("messages", { group: group.id, from: position });
    }
    return { sent, error: sent.length < ids.length ? refusal("storage", { kind: "full" }) : null };
  }

  #save(args: Args, folder: string): { saved: true } {
    const { position, transfer, items } = this.#message(args);
    const change: Partial<TransferView> = transfer.isReadable
      ? { state: "done", saved: items.map(({ name }) => `${folder}/${name}`) }
      : { state: "downloading", failure: null, doneBytes: 0, savingTo: folder };
    this.move(String(args["group"]), position, change);
    return { saved: true };
  }
}

function preview(name: string): AttachmentPreview {
  if (name.startsWith("Missing")) throw refusal("file-source-unusable", { kind: "missing" });
  if (name.startsWith("Locked")) throw refusal("file-source-unusable", { kind: "unreadable" });
  const plain = { bytes: FILE_BYTES, files: 1, skipped: 0, thumbnail: null, locatedPhotos: 0, mayKeepLocation: false };
  if (name.endsWith("/")) return { ...plain, bytes: 880_000_000, files: 214, skipped: 2, mayKeepLocation: true };
  const thumbnail = IMAGE.test(name) ? drawImage(...IMAGE_SIZE, 320) : null;
  return { ...plain, thumbnail, locatedPhotos: Number(name.endsWith(".jpg")) };
}
