// What a share contains. Pure.

import { FILES_MAX } from "../files/limit";
import { isText } from "../json";

export interface Content {
  text: string;
  files: File[];
}

/** Reads the fields that the manifest's `share_target` names. */
export function readContent(form: FormData): Content | "empty" | "tooMany" {
  // A form without files has one that is nameless and empty.
  const files = form
    .getAll("files")
    .filter((file): file is File => !isText(file) && (file.name !== "" || file.size > 0));
  const fields = ["title", "text", "url"].map((name) => form.get(name)).filter(isText);
  const parts = [...new Set(fields.map((part) => part.replaceAll("\r\n", "\n").trim()))];
  // Apps often repeat the title or the link in the text.
  const text = parts.filter((part) => !parts.some((other) => other !== part && other.includes(part))).join("\n");
  if (files.length > FILES_MAX) return "tooMany";
  return text === "" && files.length === 0 ? "empty" : { text, files };
}
