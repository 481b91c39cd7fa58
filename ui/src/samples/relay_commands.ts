// The sample app's commands for a group's relays, and for the removals that affect them.

import type {
  GroupRelaysView,
  GroupRelayView,
  RelayChangeKind,
  RelayChangeView,
  RemovalPreview,
  StandInOffer,
} from "../bindings";
import { hostOf } from "../reach";
import { checkAccess } from "./access_commands";
import type { Args, SampleState } from "./app";
import { sampleDiagnosis, sampleRelay } from "./relays";
import { relayOn } from "./view";

export function relayCommands(app: SampleState) {
  return {
    add_relay: ({ group, address, accessToken }: Args) => {
      checkAccess({ kind: "address", address, accessToken });
      const added = sampleRelay(hostOf(String(address)), "server", { addedBy: "Laptop" });
      setList(app, group, { relays: [...listOf(app, group).relays, added] });
      record(app, group, "added", added.name);
      prefer(app, { group, relay: added.key });
    },
    approve_relay: (args: Args) =>
      update(app, args, { needsApproval: false, connection: { state: "connected", reason: null } }),
    set_approval: (args: Args) => {
      setApproval(app, args);
    },
    diagnose_group: ({ group }: Args) => sampleDiagnosis(listOf(app, group).relays),
    prefer_relay: (args: Args) => {
      prefer(app, args);
    },
    retire_relay: (args: Args) => {
      record(app, args["group"], "retired", update(app, args, { state: "retired" }).name);
    },
    relay_history: ({ group }: Args): RelayChangeView[] => app.relayChanges.get(String(group)) ?? [],
    stand_in_offer: ({ text }: Args): StandInOffer | null =>
      String(text).includes("@192.168.") ? { host: "Desktop" } : null,
    set_stand_in: ({ group, on }: Args) => {
      setStandIn(app, group, on === true);
    },
    removal_preview: (args: Args) => previewRemoval(app, args),
    remove_member_with: (args: Args) => {
      remove(app, args);
    },
  };
}

function listOf(app: SampleState, group: unknown): GroupRelaysView {
  return app.group(group).relays ?? { relays: [], oldMembers: [], standIn: "off" };
}

function setList(app: SampleState, group: unknown, change: Partial<GroupRelaysView>): void {
  app.change(String(group), { relays: { ...listOf(app, group), ...change } });
}

function record(app: SampleState, group: unknown, kind: RelayChangeKind, server: string | null): void {
  const { id, me, historyRevision } = app.group(group);
  const change = { atMs: Date.now(), kind, by: me.name, byIsMe: true, server };
  app.relayChanges.set(id, [change, ...(app.relayChanges.get(id) ?? [])]);
  app.change(id, { historyRevision: historyRevision + 1 });
}

function update(app: SampleState, { group, relay }: Args, change: Partial<GroupRelayView>): GroupRelayView {
  const found = listOf(app, group).relays.find(({ key, address }) => key === relay || address === relay);
  if (found === undefined) throw new Error("the relay isn't listed");
  Object.assign(found, change);
  app.tell();
  return found;
}

function setApproval(app: SampleState, { group, addresses, approved }: Args): void {
  const isAnswered = (address: string): boolean => (addresses as string[]).includes(address);
  for (const relay of listOf(app, group).relays.filter(({ unapproved }) => unapproved?.every(isAnswered))) {
    relay.suggestsApproval = false;
    if (approved !== true) continue;
    delete relay.unapproved;
    Object.assign(relay, { needsApproval: false, connection: { state: "connected", reason: null } });
  }
  app.tell();
}

function prefer(app: SampleState, { group, relay }: Args): void {
  const others = listOf(app, group).relays.filter(({ key }) => key !== relay);
  for (const other of others) if (other.state === "preferred") other.state = "active";
  const preferred = update(app, { group, relay }, { state: "preferred" });
  setList(app, group, { relays: [preferred, ...others] });
  record(app, group, "preferred", preferred.name);
}

function setStandIn(app: SampleState, group: unknown, on: boolean): void {
  const relays = listOf(app, group).relays.filter(({ kind }) => kind !== "thisComputer");
  delete app.group(group).standInOffer;
  if (on) {
    relays.push(sampleRelay("Laptop", "thisComputer"));
    app.set({ relay: relayOn });
    record(app, group, "added", null);
  }
  setList(app, group, { relays, standIn: on ? "on" : "off" });
}

/** The relays that go with a member. */
function droppedBy(app: SampleState, { group, member, keepServers }: Args): GroupRelayView[] {
  const name = app.group(group).members.find(({ id }) => id === member)?.name;
  return listOf(app, group).relays.filter(
    (relay) => relay.name === name || (relay.addedBy === name && keepServers !== true),
  );
}

function previewRemoval(app: SampleState, args: Args): RemovalPreview {
  const { relays, oldMembers, standIn } = listOf(app, args["group"]);
  const [all, hosted] = [droppedBy(app, args), droppedBy(app, { ...args, keepServers: true })];
  const outcome = (dropped: GroupRelayView[]) => ({
    stranded: dropped.some(({ isHome }) => isHome) ? oldMembers : [],
    leavesNoRelay: dropped.length > 0 && dropped.length === relays.length,
  });
  return {
    hostsRelay: hosted.length > 0,
    servers: all.filter(({ kind }) => kind === "server").map(({ name }) => name),
    dropping: outcome(all),
    keeping: outcome(hosted),
    canStandIn: standIn === "off",
    filesNotHere: app
      .rows(args["group"])
      .filter((row) => row.kind === "files" && row.authorId === args["member"] && !row.transfer.isReadable).length,
  };
}

function remove(app: SampleState, args: Args): void {
  const { group, member, standIn } = args;
  if (standIn === true) setStandIn(app, group, true);
  for (const relay of droppedBy(app, args)) relay.state = "dropped";
  app.issues = app.issues.filter((one) => one.group !== group || one.args["member"] !== member);
  app.change(String(group), { members: app.group(group).members.filter(({ id }) => id !== member) });
}
