// Chromium as a phone that is paired with a daemon.

import type { Page } from "playwright-core";
import { onTestFinished } from "vitest";
import { PATIENCE_MS } from "../../../tests/browser";
import type { Daemon } from "../daemon";
import { launchWhole } from "../whole_browser";

/** Starts a browser that allows notifications and ends with the current test. */
export async function openChromium(): Promise<Page> {
  const context = await launchWhole();
  onTestFinished(() => context.close());
  await context.grantPermissions(["notifications"]);
  context.setDefaultTimeout(PATIENCE_MS);
  // With only a loopback interface, Chromium reports that it is offline.
  await context.addInitScript(() => Object.defineProperty(navigator, "onLine", { value: true }));
  return context.newPage();
}

/** Pairs the page and returns the phone's id. `origin` replaces the one in the code. */
export function pair(daemon: Daemon, page: Page, origin?: string): Promise<string> {
  return daemon.pair(async (link) => {
    await page.goto(origin === undefined ? link : link.replace(new URL(link).origin, origin));
    await page.getByTestId("same").click();
  });
}
