// File names from other devices, made safe to show and to save by the rule of
// protocol::transfer::safe_name. Pure.

import { utf8 } from "../link/bytes";
import { FILE_NAME_BYTES_MAX } from "./limit";

const EXTENSION_BYTES_MAX = 32;
const JOINER = /\u200c|\u200d|\ufe0f/;
const INVISIBLE = /\p{Cc}|\p{Cf}|\p{Cs}|\p{DI}|\u{16fe4}/u;
const BLANK = /[\u115f\u1160\u2800\u3164\uffa0\ufffc\u{13441}\u{13442}\u{1d159}]/u;
const SPACE = /\p{White_Space}/u;
const DEVICE = /^(con|prn|aux|nul|conin\$|conout\$|(com|lpt)[\d¹²³])\s*(\.|$)/i;

export function safeName(raw: string): string {
  const name = fitted(visible(raw));
  return name === "" || DEVICE.test(name) ? fitted(`_${name}`) : name;
}

function visible(raw: string): string {
  const kept: string[] = [];
  for (const character of raw.normalize()) {
    const next = keptCharacter(character, kept.at(-1) ?? " ");
    // A long run of spaces could push the extension out of view.
    const isThirdSpace = [next, kept.at(-1), kept.at(-2)].every((one) => SPACE.test(one ?? ""));
    if (next !== "" && !isThirdSpace) kept.push(next);
  }
  return kept.join("").normalize();
}

function keptCharacter(character: string, previous: string): string {
  // Persian and emoji need joiners. Between Latin letters they would only hide a difference.
  if (JOINER.test(character))
    return previous !== character && previous > "\x7f" && !SPACE.test(previous) ? character : "";
  if (/[/\\<>:"|?*]/.test(character)) return "_";
  if (SPACE.test(character)) return /\p{Zs}/u.test(character) ? character : " ";
  return INVISIBLE.test(character) || BLANK.test(character) ? "" : character;
}

/** Shortens a name in front of its extension, and removes what Windows drops from its end. */
function fitted(raw: string): string {
  const trimEnd = (text: string): string => text.replace(/[.\s]+$/, "");
  const name = trimEnd(raw.trimStart());
  const ending = /\.[^.]*$/.exec(name)?.[0] ?? "";
  const extension = utf8(ending).length <= EXTENSION_BYTES_MAX ? ending : "";
  const stem = name.slice(0, name.length - extension.length);
  const room = new Uint8Array(FILE_NAME_BYTES_MAX - utf8(extension).length);
  return trimEnd(stem.slice(0, new TextEncoder().encodeInto(stem, room).read) + extension);
}
