// The drawn signs, the seal and the avatars, as in the window. Always beside words or in a
// named button, so hidden from screen readers.

import { avatarLetter, avatarTint } from "../../../src/avatar";
import { drawing } from "../dom";

const shapes = {
  addressed: "M10 7a3 3 0 1 0 0 6a3 3 0 0 0 0-6Zm3 0v4a2.2 2.2 0 0 0 4.4 0v-1a7.4 7.4 0 1 0-3 6",
  attach: "M15 6v7a5 5 0 0 1-10 0V5.5a3.25 3.25 0 0 1 6.5 0V13a1.5 1.5 0 0 1-3 0V6",
  back: "M12 4.5 6.5 10l5.5 5.5",
  camera: "M3 6.5h3L7.5 4h5L14 6.5h3V16H3Zm7 2a2.5 2.5 0 1 0 0 5a2.5 2.5 0 0 0 0-5Z",
  check: "m4.5 10.5 3.5 3.5 7.5-8",
  close: "m5 5 10 10M15 5 5 15",
  copy: "M7 7V4.5h8.5V13H13M4.5 7H13v8.5H4.5Z",
  delete: "M4 6h12M8 6V4h4v2M5.5 6l.7 10h7.6l.7-10",
  delivered: "m1.5 10.5 3.5 3.5 7.5-8M10.2 13.2l.8.8 7.5-8",
  down: "M10 4v12m-5-5 5 5 5-5",
  edit: "m4 16 .7-3.5L13.2 4l2.8 2.8-8.5 8.5Z",
  everyone: "M7.5 4a2.5 2.5 0 1 0 0 5a2.5 2.5 0 0 0 0-5ZM2.5 16c0-6 10-6 10 0M13 4.2a2.5 2.5 0 0 1 0 4.6m1.5 3c1.8.5 3 1.9 3 4.2",
  expand: "m5.5 8 4.5 4.5L14.5 8",
  failed: "M10 3a7 7 0 1 0 0 14a7 7 0 0 0 0-14Zm0 3.5v4m0 2.6v.4",
  file: "M5 3h6l4 4v10H5Zm6 0v4h4",
  folder: "M3 5h5l1.5 2H17v9H3Z",
  image: "M3 4h14v12H3Zm0 9.5 4-4 4 4 2-2 4 3.5M13 7.5h.01",
  info: "M10 3a7 7 0 1 0 0 14a7 7 0 0 0 0-14Zm0 6v4.5m0-7.4v.4",
  kept: "M4.5 5h11v8h-11ZM2.5 15.5h15",
  leave: "M8 4H4.5v12H8m4-9 3 3-3 3m3-3H8",
  lock: "M5.5 9h9v7h-9Zm2 0V6.5a2.5 2.5 0 0 1 5 0V9M10 12v1.5",
  more: "M4.5 9.5a.5.5 0 1 0 .01 0M10 9.5a.5.5 0 1 0 .01 0M15.5 9.5a.5.5 0 1 0 .01 0",
  next: "m8 4.5 5.5 5.5L8 15.5",
  onRelay: "M4 8.5h12v7H4Zm2-4h8m-8 4v-4m8 4v-4M7 12h2.5m3.5 0h.01",
  pair: "M3.5 3.5h5v5h-5Zm8 0h5v5h-5Zm-8 8h5v5h-5ZM12 14.3h5m-2.5-2.5v5",
  phone: "M6 2.5h8v15H6Zm3.5 12.5h1",
  play: "M7 4.5v11l9-5.5Z",
  read: "M2 10c2-3.5 4.7-5.2 8-5.2s6 1.7 8 5.2c-2 3.5-4.7 5.2-8 5.2S4 13.5 2 10Zm8-2a2 2 0 1 0 0 4a2 2 0 0 0 0-4Z",
  reply: "M8 5 3.5 9.5 8 14M3.5 9.5H12a4.5 4.5 0 0 1 4.5 4.5v1",
  save: "M10 3.5v9M6.5 9l3.5 3.5L13.5 9M4 13.5v3h12v-3",
  send: "M10 16V4.5M5 9.5l5-5 5 5",
  sending: "M3.5 10h12m-4.5-4.5 4.5 4.5-4.5 4.5",
  settings: "M4 6h7m4 0h1M4 14h1m4 0h7M13 6a2 2 0 1 1-4 0a2 2 0 0 1 4 0ZM9 14a2 2 0 1 1-4 0a2 2 0 0 1 4 0Z",
  share: "M10 12V2.5m-3 3 3-3 3 3M7 8.5H4.5V17h11V8.5H13",
  timer: "M10 5a6 6 0 1 0 0 12a6 6 0 0 0 0-12Zm0 6V8M8 2.5h4m2.5 4 1-1",
  waiting: "M10 3a7 7 0 1 0 0 14a7 7 0 0 0 0-14Zm0 3.5V10l2.5 1.5",
} as const;

export type Sign = keyof typeof shapes;

export function sign(name: Sign, size: "small" | "normal" = "normal"): SVGSVGElement {
  return drawing(20, `sign ${size}`, [["path", { d: shapes[name] }]]);
}

const SCALLOP = "M24 3.5A8.6 8.6 0 0 1 37.18 8.3A8.6 8.6 0 0 1 44.19 20.44A8.6 8.6 0 0 1 41.75 34.25A8.6 8.6 0 0 1 31.01 43.26A8.6 8.6 0 0 1 16.99 43.26A8.6 8.6 0 0 1 6.25 34.25A8.6 8.6 0 0 1 3.81 20.44A8.6 8.6 0 0 1 10.82 8.3A8.6 8.6 0 0 1 24 3.5Z";
const KEYHOLE = "M24 17.2a4 4 0 0 0-2.3 7.3L20.2 31h7.6l-1.5-6.5a4 4 0 0 0-2.3-7.3Z";

/** The mark of Sealpost: a wax seal with a keyhole. */
export function seal(): SVGSVGElement {
  return drawing(48, "seal", [["path", { class: "wax", d: SCALLOP }], ["path", { class: "hole", d: KEYHOLE }]]);
}

/** A group's first letter on a coloured seal. `key` chooses the colour. */
export function avatar(key: string, name: string): SVGSVGElement {
  const letter = { x: "24", y: "24", dy: "0.35em", "text-anchor": "middle", text: avatarLetter(name) };
  return drawing(48, `avatar tint-${avatarTint(key)}`, [["path", { d: SCALLOP }], ["text", letter]]);
}
