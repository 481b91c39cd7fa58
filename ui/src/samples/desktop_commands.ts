// The sample app's commands about the clipboard and the life of the page.

import type { ClipboardSender, ClipboardSettings, GroupView } from "../bindings";
import type { Args, SampleState } from "./app";

/** Stands in for the app's memory, which outlives the page. */
const PAGE_STATE = "sample-page-state";

export function desktopCommands(app: SampleState, attached: Map<number, string>) {
  let settings: ClipboardSettings = { group: null, shortcut: null, to: [] };
  return {
    clipboard_settings: () => settings,
    set_clipboard_settings: (args: Args) => void (settings = args as ClipboardSettings),
    dismiss_clipboard_question: ({ group }: Args) => app.change(String(group), { clipboardAsksAgain: false }),
    set_clipboard_sender: ({ group, sender, on }: Args) => {
      const { clipboardSenders = [] }: GroupView = app.group(group);
      const others = clipboardSenders.filter((one) => JSON.stringify(one) !== JSON.stringify(sender));
      app.change(String(group), { clipboardSenders: on === true ? [...others, sender as ClipboardSender] : others });
    },
    suspend: ({ json }: Args) => sessionStorage.setItem(PAGE_STATE, JSON.stringify([json, [...attached]])),
    resume: () => {
      const left = sessionStorage.getItem(PAGE_STATE);
      sessionStorage.removeItem(PAGE_STATE);
      if (left === null) return null;
      const [json, attachments] = JSON.parse(left) as [string, [number, string][]];
      for (const [id, name] of attachments) attached.set(id, name);
      return { json };
    },
  };
}
