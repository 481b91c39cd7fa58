// Finds the target of the drop overlay that dragged files are over.

/** Fractions of the page's width and height; see `src-tauri/src/drag.rs`. */
export type DragPosition = [x: number, y: number];

/** Stands for the whole group in a target's `data-drop-to`, which otherwise holds a device's id. */
export const EVERYONE = "everyone";

/** The addressees of the target at a position, or null if none can be seen there. */
export function dropTargetAt([x, y]: DragPosition): string[] | null {
  const element = document.elementFromPoint(x * innerWidth, y * innerHeight);
  const id = element?.closest<HTMLElement>("[data-drop-to]")?.dataset["dropTo"];
  return id === undefined ? null : id === EVERYONE ? [] : [id];
}
