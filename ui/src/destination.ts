// Where the window goes for a notification, the tray, a link or files from another program.

import type { DestinationView } from "./bindings";
import type { Desk } from "./state.svelte";

/** Goes to a destination, once. */
export function arrive(desk: Desk, { id, place, group, invitation }: DestinationView): void {
  if (desk.arrivedAt === id) return;
  desk.arrivedAt = id;
  desk.isSheetShown = false;
  // A file manager may hand its files over one by one, so they join a preview that came from outside too.
  const { outgoing } = desk.files;
  const joins = place === "sendFile" && (outgoing === null || (outgoing.hasChoice && !outgoing.isSending));
  if (!joins) desk.files.close();
  if (place === "group" && group !== null) {
    desk.landings += 1;
    desk.suspension.forgetReadingPlace();
    desk.openGroup(group);
  } else if (place === "issues") desk.go({ at: "issues" });
  else if (place === "pair" && group === null) desk.go({ at: "phones", showsPage: true });
  else if (place === "pair") desk.addDevice(group);
  else if (place === "join") enterInvitation(desk, invitation ?? "");
  else if (place === "relay") desk.showRelay();
  else if (place === "sendClipboard" || place === "sendFile") return void openPreview(desk, id, place, group);
  void desk.api.arrived({ id }).catch(() => undefined);
}

/** Opens nothing unless the app has said who it is for, so that it never goes to everyone by mistake. */
async function openPreview(
  desk: Desk,
  id: number,
  source: "sendClipboard" | "sendFile",
  group: string | null,
): Promise<void> {
  const addressee = await desk.api.destinationAddressee({ id }).catch(() => false as const);
  if (addressee !== false) void desk.files.handleTray(source, group, addressee);
  await desk.api.arrived({ id }).catch(() => undefined);
}

/** Opens the join form, and stays with the group that is being joined again. */
function enterInvitation(desk: Desk, invitation: string): void {
  desk.go({ at: "join", group: desk.place.at === "join" ? desk.place.group : null, invitation });
}
