// What the context menus of messages, groups and plain text offer.

import type { GroupView } from "./bindings/GroupView";
import type { MessageView } from "./bindings/MessageView";
import { copiedText } from "./content";
import type { MenuItem } from "./context_menu.svelte";
import { controls } from "./files/actions";
import { type FileMessage, isFileMessage } from "./files/offer";
import { actionsOf, isObtainable } from "./files/status";
import { canPair, canRejoin, canWrite, unreadCount } from "./groups";
import { isJoining } from "./joining";
import { attempt, type Desk } from "./state.svelte";
import { t } from "./text";

/** Offers to copy a read-only field or the selection, if `target` is part of either. */
export function textMenu(desk: Desk, target: EventTarget | null): MenuItem[] {
  const text = copyableText(target);
  return text === "" ? [] : [copyItem(desk, "copy", t("copy"), text)];
}

/** What a message's menu offers for its text, links and files. */
export function contentMenu(desk: Desk, group: string, message: MessageView, target: EventTarget | null): MenuItem[] {
  const selected = copyableText(target);
  const text = selected || copiedText(message);
  const isCaption = selected === "" && isFileMessage(message);
  const link = target instanceof Element ? target.closest("a")?.getAttribute("href") : null;
  return [
    isCaption && isObtainable(desk.files.statuses.of(group, message))
      ? { id: "copy", label: t("copy"), run: command(desk, () => desk.files.saving.copy(group, message)) }
      : null,
    text
      ? copyItem(desk, isCaption ? "copy-caption" : "copy", t(isCaption ? "menu-copy-caption" : "copy"), text)
      : null,
    link ? copyItem(desk, "copy-link", t("code-copy"), link) : null,
    ...(isFileMessage(message) ? fileItems(desk, group, message) : []),
  ].filter((item) => item !== null);
}

export function groupMenu(desk: Desk, group: GroupView): MenuItem[] {
  const { id, status } = group;
  if (isJoining(group))
    return [
      { id: "cancel-join", label: t("join-cancel"), run: command(desk, () => desk.api.wordsDifferent({ group: id })) },
    ];
  const inGroup = (action: Desk["groupAction"]) => (): void => {
    desk.openGroup(id);
    desk.groupAction = action;
  };
  const inPanel = (action: Desk["groupAction"]) => (): void => {
    inGroup(action)();
    desk.panel = "members";
  };
  const markRead = command(desk, () => desk.api.markRead({ group: id, position: group.lastPosition }));
  const isEnding = status === "leaving" || status === "destroying";
  return [
    unreadCount(group) > 0 && { id: "mark-read", label: t("menu-mark-read"), run: markRead },
    canWrite(group) && muteItem(desk, group),
    canPair(group) && {
      id: "add-device",
      label: t("pair-device"),
      run: () => {
        desk.addDevice(id);
      },
    },
    canRejoin(group) && {
      id: "rejoin",
      label: t("join-again"),
      run: () => {
        desk.go({ at: "join", group: id });
      },
    },
    { id: "members", label: t("menu-members"), run: inPanel(null) },
    canPair(group) && { id: "rename", label: t("menu-rename"), run: inPanel("rename") },
    canWrite(group) && { id: "timer", label: t("menu-timer"), run: inGroup("timer") },
    canWrite(group) && { id: "clear", label: t("menu-clear"), isDangerous: true, run: inGroup("clear") },
    !isEnding && {
      id: "end",
      label: status === "member" ? t("menu-leave") : t("menu-delete"),
      isDangerous: true,
      run: inPanel("end"),
    },
  ].filter((item) => item !== false);
}

/** What the attach button offers. */
export function attachMenu({ api, files }: Desk): MenuItem[] {
  return [
    { id: "attach-files", label: t("attach-files"), run: () => void files.attach(api.attachFiles) },
    { id: "attach-folder", label: t("attach-folder"), run: () => void files.attach(api.attachFolder) },
  ];
}

/** The actions of the message's card, except Cancel, which may have to ask first. */
function fileItems(desk: Desk, group: string, message: FileMessage): MenuItem[] {
  const actions = actionsOf(message, desk.files.statuses.of(group, message), true).filter(
    (action) => action !== "cancel",
  );
  return actions.map((action) => {
    const { testid, label } = controls[action];
    return { id: testid, label: t(label), run: command(desk, () => desk.files.saving.run(action, group, message)) };
  });
}

function muteItem(desk: Desk, { id, muted }: GroupView): MenuItem {
  const run = command(desk, () => desk.api.muteGroup({ group: id, on: !muted }));
  return { id: "mute", label: t(muted ? "menu-unmute" : "menu-mute"), run };
}

function copyableText(target: EventTarget | null): string {
  if (target instanceof HTMLTextAreaElement || (target instanceof HTMLInputElement && target.type === "text"))
    return target.value;
  const selection = getSelection();
  return target instanceof Node && selection?.containsNode(target, true) ? selection.toString() : "";
}

function copyItem(desk: Desk, id: string, label: string, text: string): MenuItem {
  const copy = async (): Promise<void> => {
    await desk.api.copyText({ text });
    desk.say(t("copied"));
  };
  return { id, label, run: command(desk, copy) };
}

function command(desk: Desk, work: () => Promise<unknown>): () => void {
  return () => void attempt(work).then((failure) => (desk.trouble = failure));
}
