// The real way to the app, through Tauri.

import type { Channel } from "./api";
import { makeListen } from "./event_feed";

/** The channel to the app behind this window. */
export async function tauriChannel(): Promise<Channel> {
  const { invoke } = await import("@tauri-apps/api/core");
  return {
    call: (command, args) => invoke(command, { args }),
    listen: makeListen({
      nextEvents: (from) => invoke("next_events", { args: { from } }),
      onLost: () => location.reload(),
      onError: (error) => console.error(error),
    }),
  };
}
