// The sample app's commands of messages, delivery issues and the search.

import type { GroupView } from "../bindings/GroupView";
import type { IssuePage } from "../bindings/IssuePage";
import type { MessageView } from "../bindings/MessageView";
import type { MessagePage } from "../bindings/MessagePage";
import type { SearchPage } from "../bindings/SearchPage";
import { addressOf } from "./addressing";
import { type Args, refusal, type SampleState } from "./app";
import { quoteOf } from "./conversation";
import { pageOf, sampleSearch } from "./lists";
import { keptHere, onRelay, pending } from "./messages";

const ON_RELAY_AFTER_MS = 400;

export function messageCommands(app: SampleState) {
  const endIssue = ({ group: id, issue }: Args): void => {
    app.issues = app.issues.filter((one) => one.group !== id || one.id !== issue);
    app.view.issueCount = app.issues.length;
    app.change(String(id), { issueCount: app.issues.length });
  };
  return {
    send_message: (args: Args) => send(app, args),
    send_message_to: (args: Args) => send(app, args),
    set_send_to: ({ group: id, to }: Args) => app.change(String(id), { sendTo: to as string[] }),
    messages: (args: Args) => page(app, args),
    mark_read: ({ group: id, position }: Args) => {
      const { unreadFromPhones = 0 }: GroupView = app.group(id);
      if (unreadFromPhones > 0 && position === app.rows(id).at(-1)?.position) app.change(String(id), { unreadFromPhones: 0 });
      const left = app.rows(id).filter((row) => row.position > Number(position) && !row.own).length;
      const unread = Math.min(app.group(id).unread, left);
      if (unread !== app.group(id).unread) app.change(String(id), { unread, readPosition: Number(position) });
    },
    retry_message: ({ group: id, id: message }: Args) => retry(app, String(id), message),
    delete_message: ({ group: id, position }: Args) => app.erase(String(id), Number(position)),
    save_draft: ({ group: id, text }: Args) => app.change(String(id), { draft: String(text) }),
    showing: ({ group: id, issues }: Args) => {
      app.shown.push(id === null ? null : String(id));
      app.showsIssues = issues === true;
    },
    used: () => undefined,
    copy_text: ({ text }: Args) => void app.copied.push(String(text)),
    open_link: ({ url }: Args) => void app.opened.push(String(url)),
    delivery_issues: ({ before, limit }: Args): IssuePage => {
      const { items, next } = pageOf(app.issues, before, limit);
      return { issues: items, next };
    },
    dismiss_issue: endIssue,
    retry_issue: endIssue,
    search: ({ text, before, limit }: Args): SearchPage => {
      const { items, next } = pageOf(sampleSearch(String(text), app.view.groups, app.messages), before, limit);
      return { hits: items, next };
    },
  };
}

function send(app: SampleState, args: Args): { id: string } {
  const [id, text, replyTo] = [String(args["group"]), String(args["text"]), args["replyTo"]];
  const rows = app.rows(id);
  const position = (rows.at(-1)?.position ?? 0) + 1;
  const sent: MessageView = { ...app.newRow(position, "me", app.view.deviceName, text), ...addressOf(app.group(id), rows, args) };
  const names = sent.addressed?.to ?? app.group(id).members.map(({ name }) => name);
  const recipients = names.map((name) => ({ name, state: "waiting" as const, ...pending }));
  sent.delivery = names.length === 0 ? keptHere : { ...onRelay(names, 0), state: "waiting", onRelay: 0, keptUntilMs: null, recipients };
  const quoted = rows.find((row) => row.position === replyTo);
  if (replyTo !== null) sent.replyTo = quoteOf(quoted);
  if (typeof quoted?.passedOnBy === "string") sent.quotePassedOnBy = quoted.passedOnBy;
  const { timerSeconds } = app.group(id);
  if (timerSeconds !== null) sent.disappearsAtMs = sent.storedAtMs + timerSeconds * 1000;
  app.setRows(id, [...rows, sent], position);
  if (names.length > 0) setTimeout(() => app.update(id, position, { delivery: onRelay(names, sent.sentAtMs) }), ON_RELAY_AFTER_MS);
  return { id: sent.id };
}

function retry(app: SampleState, id: string, message: unknown): void {
  const row = app.rows(id).find((one) => one.id === message);
  if (row?.delivery == null) throw refusal("message-unknown");
  const names = row.delivery.recipients.map(({ name }) => name);
  const recipients = names.map((name) => ({ name, state: "waiting" as const, ...pending }));
  app.update(id, row.position, { delivery: { ...row.delivery, state: "waiting", reason: null, recipients } });
  setTimeout(() => app.update(id, row.position, { delivery: onRelay(names, row.sentAtMs) }), ON_RELAY_AFTER_MS);
}

function page(app: SampleState, { group: id, before, limit }: Args): MessagePage {
  const end = typeof before === "number" ? before : Number.MAX_SAFE_INTEGER;
  const older = app.rows(id).filter((row) => row.position < end);
  return { messages: older.slice(-Number(limit)), more: older.length > Number(limit) };
}
