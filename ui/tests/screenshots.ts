// Leaves a picture of every screen in both themes, as it is and at 200 %, in a window of 360
// and in forced colours, in the folder that SCREENSHOTS names, and those of each screen side by
// side in its `sheets`. Run by `make screenshots`. ONLY is a regular expression for the names of scenes.

import { execFile } from "node:child_process";
import { mkdirSync } from "node:fs";
import { promisify } from "node:util";
import { it } from "vitest";
import type { Look } from "./browser";
import { settled, useWindows } from "./fixture";
import type { Scene } from "./scene";
import { allScenes } from "./scenes";

const folder = process.env["SCREENSHOTS"] ?? "target/screenshots";
const only = new RegExp(process.env["ONLY"] ?? "");
const SIZE = { width: 1180, height: 760 };

const LIGHT = { colorScheme: "light", forcedColors: "none" } as const;
const DARK = { ...LIGHT, colorScheme: "dark" } as const;

/** The pictures of one window, by their names. */
type Colours = Record<string, Pick<Look, "colorScheme" | "forcedColors">>;

const open = useWindows();

async function take(name: string, scene: Scene, look: Look, colours: Colours): Promise<string[]> {
  const page = await open(scene.address, scene.tall === undefined ? look : { ...look, height: scene.tall * (look.zoom ?? 1) });
  await settled(page);
  await scene.go?.(page);
  await scene.reopen?.(page);
  await settled(page);
  const paths = [];
  for (const [colour, media] of Object.entries(colours)) {
    await page.emulateMedia(media);
    await settled(page);
    const path = `${folder}/${name}-${colour}.png`;
    await page.screenshot({ path });
    paths.push(path);
  }
  await page.close();
  return paths;
}

mkdirSync(`${folder}/sheets`, { recursive: true });
it.for(Object.entries(allScenes).filter(([name]) => only.test(name)))("%s", async ([name, scene]) => {
  // What differs from another scene in its words only is taken in the two themes alone.
  const paths = await Promise.all([
    take(name, scene, SIZE, { light: LIGHT, dark: DARK, ...(scene.isVariant ? {} : { forced: { ...LIGHT, forcedColors: "active" } }) }),
    scene.isVariant ? [] : take(name, scene, { width: 360, height: 720 }, { narrow: LIGHT }),
    take(name, scene, { ...SIZE, zoom: 2 }, { "light-200": LIGHT, "dark-200": DARK }),
  ]);
  const layout = ["-tile", scene.tall === undefined ? "2x" : "4x", "-geometry", "+6+6", "-gravity", "north", "-background", "gray"];
  await promisify(execFile)("montage", [...paths.flat(), ...layout, `${folder}/sheets/${name}.jpg`]);
});
