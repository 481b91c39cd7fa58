// For the build of the page: ties its files to one version, and lists them for the service worker.
// It also derives the manifest that has the share target.

import { createHash } from "node:crypto";
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Plugin } from "vite";
import { KEPT_BYTES_MAX } from "./src/files/limit.ts";
import type { Build } from "./src/offline/worker";

const WORKER = "worker.js";
/** Begins the name of the cipher's worker, which is loaded on first use. Transfers need the network, so it isn't cached. */
export const CIPHER_PREFIX = "cipher-";
/** The files that have to match the page, and the file that refers to each. */
const REFERRERS: Record<string, string> = {
  "page.js": "index.html",
  "page.css": "index.html",
  "cross.svg": "page.css",
};
const SHARE_TARGET = {
  action: "share",
  method: "POST",
  enctype: "multipart/form-data",
  params: { title: "title", text: "text", url: "url", files: [{ name: "files", accept: ["*/*"] }] },
};
const README = `# Generated files

Don't edit this folder. \`npm run build:phone\` generates it from \`ui/phone\`, and a test checks that
the two match. The relay embeds and serves every file here except this one.
`;

/** Works on the written files, because those of `public/` aren't part of the bundle. */
export function offlinePage(): Plugin {
  return { name: "offline-page", writeBundle: ({ dir = "" }) => stamp(dir) };
}

function stamp(folder: string): void {
  const read = (name: string): Buffer => readFileSync(join(folder, name));
  const replace = (name: string, from: string, to: string): void => {
    const parts = read(name).toString().split(from);
    if (parts.length < 2) throw new Error(`${name} doesn't contain ${from}`);
    writeFileSync(join(folder, name), parts.join(to));
  };
  const integrity = (name: string): string => `sha256-${createHash("sha256").update(read(name)).digest("base64")}`;

  const manifest = JSON.parse(read("page.webmanifest").toString()) as object;
  writeFileSync(join(folder, "share.webmanifest"), JSON.stringify({ ...manifest, share_target: SHARE_TARGET }));

  const names = readdirSync(folder).sort();
  const version = createHash("sha256").update(names.map(integrity).join()).digest("hex").slice(0, 12);
  const url = (name: string): string =>
    name === "index.html" ? "../p" : name in REFERRERS ? `${name}?v=${version}` : name;
  for (const [name, referrer] of Object.entries(REFERRERS)) replace(referrer, `/${name}`, `/${url(name)}`);

  const files = names
    .filter((name) => name !== WORKER && !name.startsWith(CIPHER_PREFIX))
    .map((name) => [url(name), integrity(name)]);
  // A shared file can't be picked again after a reload, so its upload needs the stored copy.
  const build: Build = { version, files: Object.fromEntries(files), shareBytesMax: KEPT_BYTES_MAX };
  replace(WORKER, "__BUILD__", JSON.stringify(build));
  // Written last, because it belongs neither to the version nor to the cache.
  writeFileSync(join(folder, "README.md"), README);
}
