import { describe, expect, it, vi } from "vitest";
import { makeApi } from "./api";
import type { GroupView } from "./bindings/GroupView";
import { groupMenu } from "./menus";
import { group, joiningGroup } from "./samples/view";
import { Desk } from "./state.svelte";

function openMenu(change: Partial<GroupView>) {
  const call = vi.fn(() => Promise.resolve());
  const desk = new Desk(makeApi({ call, listen: () => Promise.resolve() }), () => true);
  const items = groupMenu(desk, { ...group("a", "A", []), ...change });
  const choose = (id: string): void => items.find((item) => item.id === id)?.run();
  return { call, desk, items, choose };
}

describe("a group's menu", () => {
  it.each<[string, Partial<GroupView>, string[]]>([
    [
      "has unread messages",
      { unread: 2 },
      ["mark-read", "mute", "add-device", "members", "rename", "timer", "clear", "end"],
    ],
    ["is new", { status: "new" }, ["mute", "add-device", "members", "rename", "timer", "clear", "end"]],
    ["removed this device", { status: "notJoined", statusReason: "removed" }, ["rejoin", "members", "end"]],
    ["was destroyed", { status: "notJoined", statusReason: "destroyed" }, ["members", "end"]],
    ["is being left", { status: "leaving" }, ["members"]],
    ["is being joined", joiningGroup(true), ["cancel-join"]],
  ])("fits a group that %s", (_, change, ids) => {
    expect(openMenu(change).items.map(({ id }) => id)).toEqual(ids);
  });

  it("offers a member to leave, and others to delete", () => {
    expect(openMenu({}).items.at(-1)?.label).toBe("Leave…");
    expect(openMenu({ status: "new" }).items.at(-1)?.label).toBe("Delete…");
  });

  it("hands leaving to the members panel, which asks first", () => {
    const { call, desk, choose } = openMenu({});
    choose("end");
    expect([desk.place, desk.panel, desk.groupAction]).toEqual([{ at: "group", group: "a" }, "members", "end"]);
    expect(call).not.toHaveBeenCalled();
  });

  it.each([false, true])("toggles muted from %s", (muted) => {
    const { call, choose } = openMenu({ muted });
    choose("mute");
    expect(call).toHaveBeenCalledWith("mute_group", { group: "a", on: !muted });
  });

  it("marks all messages as read, and shows a refusal", async () => {
    const { call, desk, choose } = openMenu({ unread: 2, lastPosition: 7 });
    call.mockRejectedValue({ code: "storage", args: { kind: "full" } });
    choose("mark-read");
    expect(call).toHaveBeenCalledWith("mark_read", { group: "a", position: 7 });
    await expect.poll(() => desk.trouble?.code).toBe("storage");
  });
});
