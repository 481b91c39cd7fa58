// Addresses within a message that may be opened: http, https, and `www.` as short for https.
// Whatever else looks like an address stays text. Pure; nothing is ever opened from here.

export interface TextPiece {
  text: string;
  /** Where it leads, for a link; null for text. */
  url: string | null;
}

const CANDIDATE = /\b(?:https?:\/\/|www\.)[^\s<>"“”„«»\u2066-\u2069\u202a-\u202e]+/giu;
/** Signs that belong to the sentence when they end an address. */
const SENTENCE_END = new Set(".,;:!?'’…]}*_~，。；：！？、）」』");
const URL_SIGNS_MAX = 2048;

/** The line in pieces, in order and without a loss. */
export function linkPieces(line: string): TextPiece[] {
  const pieces: TextPiece[] = [];
  let done = 0;
  for (const { 0: found, index } of line.matchAll(CANDIDATE)) {
    const text = withoutSentenceEnd(found);
    const url = /^www/i.test(text) ? readWwwLink(text, line.charAt(index - 1)) : readLink(text);
    if (url === null) continue;
    if (index > done) pieces.push({ text: line.slice(done, index), url: null });
    pieces.push({ text, url });
    done = index + text.length;
  }
  if (done < line.length) pieces.push({ text: line.slice(done), url: null });
  return pieces;
}

/** The address in the form in which it is opened; null where it must not be. */
export function readLink(text: string): string | null {
  const url = text.length > URL_SIGNS_MAX ? null : parseUrl(text);
  if (url === null) return null;
  const { protocol, hostname, username, password, href } = url;
  if (protocol !== "http:" && protocol !== "https:") return null;
  // A name before an @ only serves to make another host look familiar.
  return hostname === "" || username !== "" || password !== "" ? null : href;
}

/** Not a link inside a longer name, such as `me@www.example.org` or `/var/www.old.d`. */
function readWwwLink(text: string, before: string): string | null {
  const hasDomain = /^www\.[^./?#:]+\.[^./?#:]/i.test(text);
  return hasDomain && !/[@./\\-]/.test(before) ? readLink(`https://${text}`) : null;
}

/** `URL.parse`, which the oldest browsers that this is built for don't have. */
export function parseUrl(text: string): URL | null {
  try {
    return new URL(text);
  } catch {
    return null;
  }
}

/**
 * Full stops and the like go back to the sentence; a closing bracket if none was opened.
 * In one pass: how many of them there are is the sender's choice.
 */
function withoutSentenceEnd(found: string): string {
  let unopened = count(found, ")") - count(found, "(");
  for (let end = found.length; ; end -= 1) {
    const last = found.charAt(end - 1);
    if (last === ")" && unopened > 0) unopened -= 1;
    else if (!SENTENCE_END.has(last)) return found.slice(0, end);
  }
}

function count(text: string, sign: string): number {
  return text.split(sign).length - 1;
}
