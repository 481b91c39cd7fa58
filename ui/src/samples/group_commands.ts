// The sample app's commands of a group: its members, name, relay and end.

import type { GroupView } from "../bindings/GroupView";
import type { HistoryPage } from "../bindings/HistoryPage";
import type { LeavingWarning } from "../bindings/LeavingWarning";
import { checkAccess } from "./access_commands";
import { type Args, refusal, type SampleState } from "./app";
import { pageOf, sampleHistory } from "./lists";

const RECENT_MS = 10 * 60_000;

export function groupCommands(app: SampleState) {
  const end = (id: unknown, statusReason: GroupView["statusReason"]): void => app.change(String(id), { status: "notJoined", statusReason });
  const endIfSent = ({ group: id, dropUnsent }: Args, reason: GroupView["statusReason"]): void => {
    const count = app.rows(id).filter(({ delivery }) => delivery?.state === "waiting").length;
    if (count > 0 && dropUnsent !== true) throw refusal("messages-unsent", { count });
    end(id, reason);
  };
  return {
    compare_code: () => ({ code: "27841 03392 71950 46618 90233 15507" }),
    membership_history: ({ group: id, before, limit }: Args): HistoryPage => {
      const { items, next } = pageOf([...(app.events.get(String(id)) ?? []), ...sampleHistory(app.group(id), Date.now())], before, limit);
      return { entries: items, next };
    },
    leaving_warning: ({ group: id }: Args): LeavingWarning => ({ newcomer: newcomerOf(app.group(id)) }),
    leave_group: (args: Args) => endIfSent(args, "left"),
    destroy_group: (args: Args) => endIfSent(args, "destroyed"),
    forget_group: ({ group: id }: Args) => end(id, "left"),
    delete_group_history: ({ group: id }: Args) => app.remove(id),
    rename_group: ({ group: id, name }: Args) => app.change(String(id), { name: String(name) }),
    note_found_again: ({ group: id }: Args) => app.change(String(id), { foundAgain: null }),
    set_group_relay: ({ group: id, relay }: Args) => {
      checkAccess(relay);
      app.change(String(id), { relayHost: "relay.example.net", relayIsHere: false });
    },
  };
}

/** The member that came within the last minutes. */
function newcomerOf({ members }: GroupView): LeavingWarning["newcomer"] {
  const recent = members.find(({ addedAtMs }) => addedAtMs !== null && Date.now() - addedAtMs < RECENT_MS);
  return recent === undefined ? null : { name: recent.name, isMe: false, untilMs: (recent.addedAtMs ?? 0) + RECENT_MS };
}
