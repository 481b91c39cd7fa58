// The sample app's commands that change messages, timers, receipts and this device's name.

import type { HistoryEntry, ReceiptChoice } from "../bindings";
import { type Args, refusal, type SampleState } from "./app";
import { historyEntry } from "./lists";

export function conversationCommands(app: SampleState) {
  return {
    react: (args: Args) => react(app, args),
    edit_message: ({ group, position, text }: Args) =>
      app.update(String(group), Number(position), { text: String(text), edited: true }),
    delete_for_everyone: ({ group, position }: Args) => app.erase(String(group), Number(position)),
    clear_history: ({ group }: Args) => {
      app.setRows(String(group), [], 0);
      app.change(String(group), { clearedAtMs: Date.now(), unread: 0 });
    },
    set_timer: ({ group, seconds }: Args) => {
      const number = seconds === null ? null : Number(seconds);
      app.change(String(group), { timerSeconds: number });
      note(app, String(group), { ...historyEntry("timerSet", "me", "", Date.now()), number });
    },
    set_receipts: ({ receipts }: Args) =>
      app.set({ settings: { ...app.view.settings, receipts: receipts as ReceiptChoice } }),
    rename_device: ({ name }: Args) => rename(app, String(name)),
  };
}

function react(app: SampleState, { group, position, emoji }: Args): void {
  const row = app.rows(group).find((one) => one.position === position);
  if (row === undefined) throw refusal("message-unknown");
  const me = app.view.deviceName;
  const reactions = row.reactions.map((one) => ({
    ...one,
    names: one.names.filter((name) => name !== me),
    own: false,
  }));
  if (typeof emoji === "string") {
    const same = reactions.find((one) => one.emoji === emoji);
    if (same === undefined) reactions.push({ emoji, names: [me], own: true });
    else Object.assign(same, { names: [...same.names, me], own: true });
  }
  app.update(String(group), row.position, { reactions: reactions.filter(({ names }) => names.length > 0) });
}

function rename(app: SampleState, name: string): void {
  const { groups, deviceName: otherName } = app.view;
  if (groups.some(({ members }) => members.some((member) => member.name === name))) throw refusal("name-taken");
  app.set({ deviceName: name, groups: groups.map((group) => ({ ...group, me: { ...group.me, name } })) });
  for (const { id } of groups)
    note(app, id, { ...historyEntry("renamed", name, "", Date.now()), whoIsMe: true, otherName });
}

function note(app: SampleState, id: string, entry: HistoryEntry): void {
  app.events.set(id, [entry, ...(app.events.get(id) ?? [])]);
  app.change(id, { historyRevision: app.group(id).historyRevision + 1 });
}
