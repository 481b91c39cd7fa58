// The relay that is being chosen for a group, and its access token.

import { tick } from "svelte";
import type { AppError } from "./bindings/AppError";
import type { RelayChoice } from "./bindings/RelayChoice";
import { attempt } from "./state.svelte";

export class RelayForm {
  /** Null while the field is hidden. */
  token = $state<string | null>(null);
  /** Whether the relay has refused to work without a token. */
  isTokenNeeded = $state(false);
  tokenField: HTMLInputElement | undefined = $state();

  #address = $state<string | null>(null);
  #relayKey: string | undefined;

  constructor(address: string | null) {
    this.#address = address;
  }

  /** The typed address; null while this computer is chosen. */
  get address(): string | null {
    return this.#address;
  }

  /** A token is a secret, so it is dropped rather than shown to a relay with another key. */
  set address(address: string | null) {
    this.#address = address;
    const key = /\/\/([^@]+)@/.exec(address ?? "")?.[1];
    if (key === undefined) return;
    if (this.#relayKey !== undefined && key !== this.#relayKey) {
      this.token = null;
      this.isTokenNeeded = false;
    }
    this.#relayKey = key;
  }

  get isComplete(): boolean {
    return this.address?.trim() !== "";
  }

  async askForToken(): Promise<void> {
    this.token ??= "";
    await tick();
    this.tokenField?.focus();
  }

  /** Runs a command with the choice. The first demand for a token shows its field, not an error. */
  async submit(run: (relay: RelayChoice) => Promise<unknown>): Promise<AppError | null> {
    const failure = await attempt(() => run(this.#choice()));
    if (failure?.code !== "access-token-needed" || this.isTokenNeeded) return failure;
    this.isTokenNeeded = true;
    await this.askForToken();
    return null;
  }

  #choice(): RelayChoice {
    if (this.address === null) return { kind: "thisComputer" };
    const accessToken = this.token?.trim();
    return { kind: "address", address: this.address.trim(), ...(accessToken ? { accessToken } : {}) };
  }
}
