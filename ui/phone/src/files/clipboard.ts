// Takes images and other files from the clipboard.

/**
 * The files of a paste; none if its text is what the user copied. A spreadsheet adds a picture to its
 * text, while a browser adds a URL to an image, and a file manager the names to its files.
 */
export function pastedFiles(files: readonly File[], text: string): readonly File[] {
  const isLabel = (line: string): boolean =>
    /^((https?|blob|data|file):\S+)?$/.test(line) || files.some(({ name }) => line.endsWith(name));
  return text.split(/\r?\n/).every(isLabel) ? files : [];
}

/** Only a page with HTTPS may ask. */
export function canReadClipboard(): boolean {
  return "clipboard" in navigator && "read" in navigator.clipboard;
}

/** Rejects if the user or the browser refuses. Browsers offer every image as a PNG. */
export async function readClipboardImages(): Promise<File[]> {
  const type = "image/png";
  const items = (await navigator.clipboard.read()).filter(({ types }) => types.includes(type));
  return Promise.all(items.map(async (item) => new File([await item.getType(type)], "image.png", { type })));
}
