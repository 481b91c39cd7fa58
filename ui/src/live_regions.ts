// Reports what the page's live regions say. WebKitGTK doesn't pass their changes to the screen
// reader, so on Linux the app announces them itself.

/** These are announced when they appear. Other regions are hints, and only their changes are news. */
const NOTICE = '[role="status"], [role="alert"]';
const REGION = `${NOTICE}, [aria-live="polite"]`;

/** How long changes are collected. Orca drops an announcement that follows another within 100 ms. */
const COLLECT_MS = 300;

/** Calls `announce` with the texts of the notices that appear and of the regions that change. */
export function watchLiveRegions(announce: (text: string) => void): void {
  const changed = new Set<HTMLElement>();

  function flush(): void {
    const texts = new Set([...changed].filter(isExposed).map((region) => region.innerText.trim()));
    changed.clear();
    texts.delete("");
    // Orca would also read a window in the background, whatever notifications are set to reveal.
    if (texts.size > 0 && document.hasFocus()) announce([...texts].join("\n"));
  }

  const observer = new MutationObserver((changes) => {
    const regions = changes.flatMap(regionsOf);
    if (regions.length > 0 && changed.size === 0) setTimeout(flush, COLLECT_MS);
    for (const region of regions) changed.add(region);
  });
  observer.observe(document.body, { subtree: true, childList: true, characterData: true });
}

function regionsOf({ target, addedNodes }: MutationRecord): HTMLElement[] {
  const around = (target instanceof Element ? target : target.parentElement)?.closest<HTMLElement>(REGION);
  if (around != null) return [around];
  const added = [...addedNodes].filter((node) => node instanceof HTMLElement);
  return added.flatMap((node) => (node.matches(NOTICE) ? [node] : [...node.querySelectorAll<HTMLElement>(NOTICE)]));
}

/** Whether a screen reader could reach the region: it is drawn, and not behind a dialog. */
function isExposed(region: HTMLElement): boolean {
  const isBehindDialog = region.closest("dialog") === null && document.querySelector("dialog[open]") !== null;
  const isHidden = region.closest('[inert], [aria-hidden="true"]') !== null;
  return !isBehindDialog && !isHidden && region.getClientRects().length > 0;
}
