// Moves the keyboard focus between the drawn messages.

const MESSAGE = "[data-message-id]";

/**
 * Focuses the message above or below `row`; below the newest one comes the composer. Messages that
 * were scrolled past are skipped, because the list must never move against the key's direction.
 */
export function focusNeighbour(row: HTMLElement, step: 1 | -1): void {
  const list = row.closest<HTMLElement>(".scroller");
  if (list === null) return;
  const view = list.getBoundingClientRect();
  const rows = [...list.querySelectorAll<HTMLElement>(MESSAGE)];
  if (step === -1) rows.reverse();
  const next = rows.slice(rows.indexOf(row) + 1).find((one) => {
    const { top, bottom } = one.getBoundingClientRect();
    return step === 1 ? bottom > view.top : top < view.bottom;
  });
  if (next === undefined) {
    if (step === 1) document.getElementById("composer")?.focus();
    return;
  }
  const before = list.scrollTop;
  focusRow(next);
  if ((list.scrollTop - before) * step < 0) list.scrollTop = before;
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
