// The border to the app: the generated function for each command, and one for each event.
// Owns no rule; what the app answers is passed on as it is.

import type { DragPosition } from "./addressing/drop_targets";
import type { AppError, AppView, CommandName, EventName, FileDrag, MessagesChanged, RelayTestView, TransferChanged } from "./bindings";
import { makeCommands } from "./bindings/commands";
import { makeListen } from "./event_feed";
import { watchLiveRegions } from "./live_regions";

/** Carries commands to the app and events back: Tauri, or sample data. */
export interface Channel {
  call(command: CommandName, args: object): Promise<unknown>;
  listen(event: EventName, handler: (payload: unknown) => void): Promise<void>;
}

export type Api = ReturnType<typeof makeApi>;

export function makeApi(channel: Channel) {
  // The generated types describe what the Rust side serialises, so this one cast holds.
  const call = async <Answer>(command: CommandName, args: object): Promise<Answer> => {
    try {
      return (await channel.call(command, args)) as Answer;
    } catch (thrown) {
      throw asAppError(thrown);
    }
  };
  const listen = <Payload>(event: EventName, handler: (payload: Payload) => void): Promise<void> =>
    channel.listen(event, (payload) => handler(payload as Payload));
  return {
    ...makeCommands(call),
    onView: (handler: (view: AppView) => void) => listen("view", handler),
    onMessages: (handler: (change: MessagesChanged) => void) => listen("messages", handler),
    onTransfer: (handler: (change: TransferChanged) => void) => listen("transfer", handler),
    onRelayTest: (handler: (test: RelayTestView) => void) => listen("relay-test", handler),
    onFileDrag: (handler: (drag: FileDrag) => void) => listen("file-drag", handler),
    onDragPosition: (handler: (position: DragPosition) => void) => listen("drag-position", handler),
    onSuspend: (handler: () => void) => listen("suspend", handler),
  };
}

/** Whatever a command was refused with, as an error that has words. */
export function asAppError(thrown: unknown): AppError {
  if (typeof thrown === "object" && thrown !== null && "code" in thrown) {
    const { code } = thrown;
    const args = "args" in thrown && typeof thrown.args === "object" ? thrown.args : {};
    const reason = "reason" in thrown && typeof thrown.reason === "string" ? { reason: thrown.reason } : {};
    if (typeof code === "string") return { code, args: { ...args }, ...reason } as AppError;
  }
  return { code: "internal", args: {} };
}

/** The channel to the app behind this window. */
export async function tauriChannel(): Promise<Channel> {
  const { invoke } = await import("@tauri-apps/api/core");
  if (navigator.userAgent.includes("Linux")) watchLiveRegions((text) => void invoke("announce", { args: { text } }));
  return {
    call: (command, args) => invoke(command, { args }),
    listen: makeListen({
      nextEvents: (from) => invoke("next_events", { args: { from } }),
      onLost: () => location.reload(),
      onError: (error) => console.error(error),
    }),
  };
}
