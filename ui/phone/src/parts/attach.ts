// Picking files, and the preview in which they get a caption before they are sent.

import { isAlbumName, isVideoName } from "../../../src/files/media";
import { formatBytes, t } from "../../../src/text";
import { bdi, button, type Child, h, iconButton, Part } from "../dom";
import { type Attachment, prepare } from "../files/attachment";
import { canReadClipboard, readClipboardImages } from "../files/clipboard";
import { FILES_MAX, TRANSFER_BYTES_MAX } from "../files/limit";
import { safeName } from "../files/name";
import { type Draft, type DraftProblem, draftProblem } from "../files/outgoing";
import { thumbnailUrl } from "../files/thumbnails";
import { toBase64url } from "../link/bytes";
import { type Addresser, Chooser } from "./chooser";
import { followWhileOpen, openDialog } from "./dialog";
import { type Sign, sign } from "./signs";

/** The group that gets the files. */
export interface Recipient {
  /** Which of its devices get them. */
  addresser: Addresser;
  keepsLocation(): Promise<boolean>;
  /** Called whenever the caption changes, so that it outlasts the preview and the page. */
  type(caption: string): void;
  /** Resolves to whether the draft is stored. */
  send(draft: Draft): Promise<boolean>;
}

const problemKeys: Record<DraftProblem, string> = {
  captionTooLong: "page-attach-caption-long",
  tooLarge: "page-attach-too-large",
  tooMany: "page-attach-too-many",
};

/** A button that opens the system's picker. Its input has the test id `TEST-input`. */
export function picker(
  label: Child,
  test: string,
  input: Record<string, unknown>,
  onpick: (files: File[]) => void,
): Child {
  const field = h("input", { type: "file", hidden: true, test: `${test}-input`, ...input });
  field.onchange = () => {
    const files = [...(field.files ?? [])];
    field.value = "";
    if (files.length > 0) onpick(files);
  };
  return [h("button", { type: "button", class: "button", test, onclick: () => field.click() }, label), field];
}

/** Offers camera, gallery, files and clipboard. `caption` is what the user has typed so far. */
export function openSources(caption: string, recipient: Recipient): void {
  const preview = (files: File[]): void => {
    dialog.close();
    openPreview(files, caption, recipient);
  };
  const source = (name: Sign, label: string, input: Record<string, unknown>): Child =>
    picker([sign(name), label], `attach-${name}`, input, preview);
  const dialog = openDialog(
    "sources",
    t("page-attach"),
    source("camera", t("page-attach-camera"), { accept: "image/*", capture: "environment" }),
    source("image", t("page-attach-gallery"), { accept: "image/*,video/*", multiple: true }),
    source("file", t("page-attach-files"), { multiple: true }),
    canReadClipboard() && pasteButton((files) => dialog.open && preview(files)),
  );
}

/** Many phone keyboards paste only text into a text field. */
function pasteButton(onpaste: (files: File[]) => void): Child {
  const note = h("p", { class: "notes bad", role: "status", test: "paste-note" });
  const paste = async (): Promise<void> => {
    const files = await readClipboardImages().catch(() => null);
    if (files !== null && files.length > 0) onpaste(files);
    else note.textContent = t(files === null ? "page-attach-paste.refused" : "page-attach-paste.empty");
  };
  const props = { type: "button", class: "button", test: "attach-paste", onclick: () => void paste() };
  return [h("button", props, sign("copy"), t("page-attach-paste")), note];
}

export function openPreview(files: readonly File[], caption: string, recipient: Recipient): void {
  void new Preview(caption, recipient).load(files);
}

class Preview {
  #attachments: Attachment[] = [];
  readonly #unreadable: string[] = [];
  #isBusy = true;
  #isTooMany = false;
  readonly #list = new Part(h("ul", { class: "entries" }));
  readonly #notes = new Part(h("div", { class: "notes", role: "status", test: "preview-notes" }));
  readonly #keep = h("input", { type: "checkbox", test: "keep-location", onchange: () => this.#update() });
  readonly #keepLabel = h("label", { class: "check" }, this.#keep, t("page-attach-keep-location"));
  readonly #caption = h("textarea", { class: "input", rows: 2, dir: "auto", test: "caption" });
  readonly #send = button("wide primary", t("send"), "preview-send", () => void this.#submit());
  readonly #chooser: Chooser;
  readonly #dialog: HTMLDialogElement;

  constructor(
    caption: string,
    private readonly recipient: Recipient,
  ) {
    const label = t("page-attach-caption");
    Object.assign(this.#caption, { value: caption, placeholder: label });
    this.#caption.oninput = () => {
      recipient.type(this.#caption.value);
      this.#update();
    };
    this.#caption.setAttribute("aria-label", label);
    this.#chooser = new Chooser(recipient.addresser);
    const parts = [this.#list.element, this.#notes.element, this.#keepLabel, this.#chooser.element];
    this.#dialog = openDialog("preview", t("page-attach-title"), parts, this.#caption, this.#send);
    followWhileOpen(this.#dialog, recipient.addresser.listeners, () => this.#update());
  }

  /** Prepares one file after the other, so that one photo at most is in memory. */
  async load(files: readonly File[]): Promise<void> {
    this.#isTooMany = files.length > FILES_MAX;
    this.#update();
    this.#keep.checked = await this.recipient.keepsLocation();
    for (const file of this.#isTooMany ? [] : files) {
      if (!this.#dialog.open) return;
      this.#update();
      await prepare(file).then(
        (attachment) => this.#attachments.push(attachment),
        () => this.#unreadable.push(safeName(file.name)),
      );
    }
    this.#isBusy = false;
    this.#update();
  }

  get #draft(): Draft {
    return { attachments: this.#attachments, caption: this.#caption.value.trim(), keepsLocation: this.#keep.checked };
  }

  #update(): void {
    const attachments = this.#attachments;
    const problem = this.#isTooMany ? "tooMany" : draftProblem(this.#draft);
    const has = (location: Attachment["location"]): boolean => attachments.some((one) => one.location === location);
    const limits = { count: FILES_MAX, size: formatBytes(TRANSFER_BYTES_MAX) };
    const notes: [string, string | false][] = [
      ["hint", this.#isBusy && t("page-attach-preparing")],
      ["hint", has("removed") && !this.#keep.checked && t("page-attach-location-removed")],
      ["caution", has("unknown") && t("page-attach-location-unknown")],
      ...this.#unreadable.map((name): [string, string] => ["bad", t("page-attach-unreadable", { name })]),
      ["bad", problem !== null && t(problemKeys[problem], limits)],
    ];
    this.#notes.show(notes, () => notes.map(([tone, text]) => text !== false && h("p", { class: tone }, text)));
    this.#list.show(attachments.length, () => attachments.map((one) => this.#row(one)));
    this.#keepLabel.hidden = !has("removed");
    this.#chooser.update();
    const isBlocked = problem !== null || this.recipient.addresser.audience().problem !== null;
    this.#send.disabled = this.#isBusy || attachments.length === 0 || isBlocked;
  }

  #row(attachment: Attachment): HTMLElement {
    const { original, thumbnail, location } = attachment;
    const name = safeName(original.name);
    const src = thumbnail && thumbnailUrl(toBase64url(thumbnail.jpeg));
    const remove = (): void => {
      this.#attachments = this.#attachments.filter((one) => one !== attachment);
      if (this.#attachments.length === 0 && !this.#isBusy) this.#dialog.close();
      this.#update();
    };
    const about = [formatBytes(original.size), ...(location === "unknown" ? [t("page-attach-may-have-location")] : [])];
    return h(
      "li",
      { test: "preview-item" },
      src === null
        ? sign(isVideoName(name) ? "play" : isAlbumName(name) ? "image" : "file")
        : h("img", { src, alt: "" }),
      h("span", { class: "named" }, bdi(name), h("span", { class: "hint" }, about.join(" · "))),
      iconButton(sign("close"), t("page-attach-remove", { name }), "preview-remove", remove),
    );
  }

  async #submit(): Promise<void> {
    this.#isBusy = true;
    this.#send.disabled = true;
    if (await this.recipient.send(this.#draft)) this.#dialog.close();
    this.#isBusy = false;
    this.#update();
  }
}
