// The label, icon and command of each thing that can be done with a transfer.

import type { AppError } from "../bindings/AppError";
import type { MessageIn } from "../bindings/MessageIn";
import type { OpenedFile } from "../bindings/OpenedFile";
import type { Api } from "../api";
import type { Action } from "./status";

interface Control {
  /** The key of its label. */
  label: string;
  icon: "open" | "download" | "folder" | "pause" | "play" | "retry" | "close" | "saveAs";
  testid: string;
  run: (api: Api, at: MessageIn) => Promise<unknown>;
}

/** The actions that leave a copy outside of the app. */
export const SAVING_ACTIONS: readonly Action[] = ["open", "download", "save", "saveAs"];

export const controls: Record<Action, Control> = {
  open: {
    label: "transfer-open",
    icon: "open",
    testid: "file-launch",
    run: (api, at) => api.openFile(at).then(checkOpened),
  },
  fetch: { label: "transfer-download", icon: "download", testid: "file-download", run: (api, at) => api.fetchFile(at) },
  download: {
    label: "transfer-download",
    icon: "download",
    testid: "file-download",
    run: (api, at) => api.saveToDownloads(at),
  },
  save: { label: "transfer-save", icon: "download", testid: "file-save", run: (api, at) => api.saveToDownloads(at) },
  saveAs: { label: "transfer-save-as", icon: "saveAs", testid: "file-save-as", run: (api, at) => api.saveAs(at) },
  show: { label: "transfer-show", icon: "folder", testid: "file-show", run: (api, at) => api.showInFolder(at) },
  pause: { label: "transfer-pause", icon: "pause", testid: "file-pause", run: (api, at) => api.pauseFile(at) },
  resume: { label: "transfer-resume", icon: "play", testid: "file-resume", run: (api, at) => api.resumeFile(at) },
  retry: { label: "message-retry", icon: "retry", testid: "file-retry", run: (api, at) => api.resumeFile(at) },
  cancel: { label: "cancel", icon: "close", testid: "file-cancel", run: (api, at) => api.cancelDownload(at) },
};

/** Throws if the app refused to open a file because it could run code. */
export function checkOpened({ isRefused }: OpenedFile): void {
  const refusal: AppError = { code: "file-manager-unavailable", args: {}, reason: "notPassive" };
  if (isRefused) throw refusal;
}
