// The devices of a household, and choosing among them.

import type { Page } from "playwright-core";
import type { Device } from "../src/addressing/feed";

export const STUDY: Device = { id: "00000000000000a1", name: "Study" };
export const PIXEL: Device = { id: "00000000000000a2", name: "Pixel", computer: "Study" };
export const DESK: Device = { id: "00000000000000b1", name: "Desk" };
export const ATTIC: Device = { id: "00000000000000c1", name: "Attic", isOutdated: true };
export const DEVICES = [STUDY, PIXEL, DESK, ATTIC];

/** Taps the options with these names in the open sheet. */
export async function tick(page: Page, ...names: string[]): Promise<void> {
  for (const name of names) await page.getByTestId("option").getByText(name, { exact: true }).tap();
}

/** Opens the topmost chooser, taps the options with these names, and closes it. */
export async function choose(page: Page, ...names: string[]): Promise<void> {
  await page.getByTestId("to").filter({ visible: true }).last().tap();
  await tick(page, ...names);
  await page.getByTestId("devices-done").tap();
}
