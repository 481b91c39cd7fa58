// Leaves a picture of every screen in both themes, as it is and at 200 %, in a window of 360
// and in forced colours, in the folder that SCREENSHOTS names. Run by `make screenshots`. ONLY is a
// regular expression for the names of scenes.

import { mkdirSync } from "node:fs";
import type { Page } from "playwright-core";
import { describe, it } from "vitest";
import type { Look } from "./browser";
import { settled, useWindows } from "./fixture";
import type { Scene } from "./scene";
import { allScenes } from "./scenes";

const folder = process.env["SCREENSHOTS"] ?? "target/screenshots";
const only = new RegExp(process.env["ONLY"] ?? "");
const VARIANT_LOOKS = 4;
const SIZE = { width: 1180, height: 760 };

/** What differs in its words only is taken in the first VARIANT_LOOKS. */
const looks: [string, Look][] = [
  ["light", SIZE],
  ["dark", { ...SIZE, colorScheme: "dark" }],
  ["light-200", { ...SIZE, zoom: 2 }],
  ["dark-200", { ...SIZE, zoom: 2, colorScheme: "dark" }],
  ["narrow", { width: 360, height: 720 }],
  ["forced", { ...SIZE, forcedColors: "active" }],
];

const open = useWindows();

async function take(scene: Scene, look: Look, path: string): Promise<void> {
  const page: Page = await open(scene.address, scene.tall === undefined ? look : { ...look, height: scene.tall * (look.zoom ?? 1) });
  await settled(page);
  await scene.go?.(page);
  await settled(page);
  await settled(page);
  await page.screenshot({ path });
  await page.close();
}

mkdirSync(folder, { recursive: true });
describe.each(Object.entries(allScenes).filter(([name]) => only.test(name)))("%s", (name, scene) => {
  it.each(scene.isVariant ? looks.slice(0, VARIANT_LOOKS) : looks)("%s", (look, size) => take(scene, size, `${folder}/${name}-${look}.png`));
});
