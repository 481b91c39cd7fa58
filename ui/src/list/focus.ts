// Moves the keyboard focus between the drawn messages.

const MESSAGE = "[data-message-id]";

/** Focuses the message above or below `row`; below the newest one comes the composer. */
export function focusNeighbour(row: HTMLElement, step: 1 | -1): void {
  const rows = [...(row.parentElement?.querySelectorAll<HTMLElement>(MESSAGE) ?? [])];
  const next = rows[rows.indexOf(row) + step];
  if (next !== undefined) focusRow(next);
  else if (step === 1) document.getElementById("composer")?.focus();
}

/** Focuses the lowest message that is in sight. */
export function focusLowest(list: HTMLElement): void {
  const edge = list.getBoundingClientRect().bottom;
  const row = [...list.querySelectorAll<HTMLElement>(MESSAGE)].findLast(
    (one) => one.getBoundingClientRect().top < edge,
  );
  if (row !== undefined) focusRow(row);
}

function focusRow(row: HTMLElement): void {
  row.focus({ preventScroll: true });
  row.scrollIntoView({ block: "nearest" });
}
