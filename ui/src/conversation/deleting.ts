// Deletes a message on this device.

import type { Commands, MessageIn } from "../bindings";
import { attempt } from "../state.svelte";

/** An unfinished upload fails it with `messages-unsent`, unless `dropUnsent` allows cancelling that. */
export async function deleteHere(api: Commands, message: MessageIn, dropUnsent: boolean): Promise<void> {
  if (dropUnsent && (await attempt(() => api.deleteMessage(message)))?.code === "messages-unsent")
    await api.cancelFile(message);
  await api.deleteMessage(message);
}
