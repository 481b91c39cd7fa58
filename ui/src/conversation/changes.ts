// Which messages this device may change for everyone, and who would ignore it. Pure.

import type { GroupView, MessageView } from "../bindings";
import { canWrite } from "../groups";
import { keepersText } from "./keepers";

/** Whether this device, or a phone through it, wrote the message in its present membership. */
export function isAuthor(group: GroupView, message: MessageView): boolean {
  return canWrite(group) && message.own && message.authorId === group.me.id;
}

export function canEdit(group: GroupView, message: MessageView): boolean {
  return isAuthor(group, message) && message.kind === "text";
}

const keeperKeys = { edit: "keepers-edit", delete: "keepers-delete", timer: "keepers-timer" };

/** A sentence that names the members that would ignore a change; null if all apply it. */
export function keepersWarning(group: GroupView, change: keyof typeof keeperKeys): string | null {
  const names = group.members.filter((member) => !member.appliesChanges).map(({ name }) => name);
  return keepersText(keeperKeys[change], names);
}
