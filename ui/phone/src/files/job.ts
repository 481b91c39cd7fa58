// What uploads and downloads share: their visible state, and waiting between attempts.

import type { Random } from "../link/key";
import { RETRY_MS, RETRY_MS_MAX } from "./limit";
import type { ChunkRoutes, Obstacle } from "./routes";
import type { FileStore, RecordKey } from "./store";
import type { Turns } from "./turns";

export interface JobContext {
  store: FileStore;
  routes: ChunkRoutes;
  random: Random;
  onchange: () => void;
  uploadTurns: Turns;
  /** For storing copies, which reads each file into memory. */
  copyTurns: Turns;
}

/**
 * `needsFile` and `wrongFile`: the user has to pick the file again. `noRoom`: the browser's storage
 * is full. `notStored`: it failed for another reason. Any obstacle but a final one is waited out by
 * an upload.
 */
export type JobState = "running" | "done" | "checking" | "needsFile" | "wrongFile" | "noRoom" | "notStored" | Obstacle;

export abstract class Job {
  state: JobState = "running";
  doneBytes = 0;
  protected isStopped = false;
  #pauseMs = RETRY_MS;
  #wake: () => void = () => {};

  constructor(
    readonly key: RecordKey,
    protected readonly context: JobContext,
  ) {}

  /** Ends a pause early. */
  wake(): void {
    this.#pauseMs = RETRY_MS;
    this.#wake();
  }

  /** Ends the job and leaves what it stored. */
  stop(): void {
    this.isStopped = true;
    this.#wake();
  }

  protected show(state: JobState): void {
    this.state = state;
    this.context.onchange();
  }

  protected advance(doneBytes: number): void {
    this.#pauseMs = RETRY_MS;
    this.doneBytes = doneBytes;
    this.show("running");
  }

  protected async pause(): Promise<void> {
    const ms = this.#pauseMs;
    this.#pauseMs = Math.min(2 * ms, RETRY_MS_MAX);
    await new Promise<void>((resolve) => {
      this.#wake = resolve;
      setTimeout(resolve, ms);
    });
  }
}
