// Fetches the app's events and passes them to their handlers; see `src-tauri/src/event_queue.rs`.

import type { Channel } from "./api";
import type { EventName } from "./bindings";

export interface Batch {
  /** Null if the app has dropped events that this page never got. */
  events: [EventName, unknown][] | null;
  next: number;
}

export interface FeedOptions {
  nextEvents(from: number | null): Promise<Batch>;
  /** Called once if the page has missed events; none follow. */
  onLost(): void;
  onError(error: unknown): void;
}

const RETRY_MS = 1000;

/** Each handler gets all events that happen once its `listen` has resolved. */
export function makeListen(options: FeedOptions): Channel["listen"] {
  const handlers: [EventName, (payload: unknown) => void][] = [];
  let subscribed: Promise<void> | undefined;

  async function batchFrom(from: number | null): Promise<Batch> {
    for (;;) {
      try {
        return await options.nextEvents(from);
      } catch (error) {
        options.onError(error);
        await new Promise((resolve) => setTimeout(resolve, RETRY_MS));
      }
    }
  }

  function dispatch([name, payload]: [EventName, unknown]): void {
    for (const [, handler] of handlers.filter(([wanted]) => wanted === name)) {
      try {
        handler(payload);
      } catch (error) {
        options.onError(error);
      }
    }
  }

  async function follow(first: Batch): Promise<void> {
    for (let batch = first; batch.events !== null; batch = await batchFrom(batch.next)) batch.events.forEach(dispatch);
    options.onLost();
  }

  return (name, handler) => {
    handlers.push([name, handler]);
    return (subscribed ??= batchFrom(null).then((first) => void follow(first)));
  };
}
