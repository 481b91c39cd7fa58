// Checks a screen in every look. With SCREENSHOTS=folder, each is drawn as well.

import { mkdirSync } from "node:fs";
import { join } from "node:path";
import type { Page } from "playwright-core";
import { expect } from "vitest";
import { axeFaults, type AxeScope, bringAxe } from "../../tests/axe";
import { isFullTier } from "../../tests/tier";

interface Look {
  name: string;
  axe: AxeScope | null;
  width: number;
  height: number;
  colorScheme: "light" | "dark";
  forcedColors: "active" | "none";
}

const LOOKS: Look[] = [
  { name: "light", axe: "all", width: 390, height: 780, colorScheme: "light", forcedColors: "none" },
  { name: "dark", axe: "colours", width: 390, height: 780, colorScheme: "dark", forcedColors: "none" },
  { name: "forced", axe: "colours", width: 390, height: 780, colorScheme: "dark", forcedColors: "active" },
  { name: "small", axe: "structure", width: 320, height: 568, colorScheme: "light", forcedColors: "none" },
  { name: "zoom-200", axe: null, width: 195, height: 390, colorScheme: "light", forcedColors: "none" },
  { name: "wide", axe: null, width: 1024, height: 700, colorScheme: "dark", forcedColors: "none" },
];

const TOUCH_PX = 44;
const shots = process.env["SCREENSHOTS"];

/** What a look breaks, in words. */
function faults(page: Page): Promise<string[]> {
  return page.evaluate((touch) => {
    const found: string[] = [];
    if (document.documentElement.scrollWidth > innerWidth)
      found.push(`the page sticks out by ${document.documentElement.scrollWidth - innerWidth}px`);
    for (const control of document.querySelectorAll<HTMLElement>("button, textarea, select, summary")) {
      if (!control.checkVisibility()) continue;
      const { width, height, left, right } = control.getBoundingClientRect();
      const what = control.dataset["testid"] ?? control.outerHTML.slice(0, 60);
      if (width < touch - 0.5 || height < touch - 0.5)
        found.push(`${what} is ${Math.round(width)} × ${Math.round(height)}`);
      if (left < -1 || right > innerWidth + 1) found.push(`${what} sticks out`);
    }
    for (const part of document.querySelectorAll<HTMLElement>("h1, h2, p, dd, dt, .card, .slip, .told")) {
      const { left, right } = part.getBoundingClientRect();
      if (
        part.checkVisibility() &&
        !part.matches(".visually-hidden, .visually-hidden *") &&
        (left < -1 || right > innerWidth + 1)
      )
        found.push(`${part.className} ${part.innerText.slice(0, 30)} sticks out`);
    }
    return found;
  }, TOUCH_PX);
}

export async function holds(page: Page, name: string, isWords = false): Promise<void> {
  await bringAxe(page);
  const found: string[] = [];
  for (const look of LOOKS) {
    // The gate checks the conversation in every look, and the other screens in the light one.
    if (!isFullTier && shots === undefined && name !== "conversation" && look.name !== "light") continue;
    if (isWords && look.name !== "light" && look.name !== "small") continue;
    await page.emulateMedia({ colorScheme: look.colorScheme, forcedColors: look.forcedColors });
    await page.setViewportSize({ width: look.width, height: look.height });
    await page.evaluate(() => new Promise((resolve) => requestAnimationFrame(() => requestAnimationFrame(resolve))));
    if (shots !== undefined) {
      mkdirSync(shots, { recursive: true });
      await page.screenshot({ path: join(shots, `${name}-${look.name}.png`) });
    }
    const byAxe = look.axe === null ? [] : await axeFaults(page, look.axe);
    found.push(...[...byAxe, ...(await faults(page))].map((fault) => `${name} ${look.name}: ${fault}`));
  }
  await page.emulateMedia({ colorScheme: "light", forcedColors: "none" });
  await page.setViewportSize({ width: 390, height: 780 });
  expect(found).toEqual([]);
}
