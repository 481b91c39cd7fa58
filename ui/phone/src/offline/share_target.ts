// The worker's part of a share: it stores the request's body for the page. That body isn't sealed,
// so nothing here may pass it to the network.

export type ShareOutcome = "stored" | "tooLarge" | "queueFull" | "noRoom" | "failed";

/** The cache of waiting shares, named after the page's URL. Its keys are `PAGE?at=UNIX_MS&id=RANDOM`. */
export type ShareCache = `shares ${string}`;

/** Any site can post a share, so their number is bounded. */
const WAITING_MAX = 5;

/** Redirects to the page with the outcome. Never rejects. */
export async function receiveShare(request: Request, page: string, bytesMax: number): Promise<Response> {
  const outcome = await store(request, page, bytesMax).catch((error: unknown): ShareOutcome =>
    error instanceof DOMException && error.name === "QuotaExceededError" ? "noRoom" : "failed",
  );
  return Response.redirect(`${page}#share=${outcome}`, 303);
}

async function store(request: Request, page: string, bytesMax: number): Promise<ShareOutcome> {
  const cache = await caches.open(`shares ${page}` satisfies ShareCache);
  if ((await cache.keys()).length >= WAITING_MAX) return "queueFull";
  const body = await request.blob();
  if (body.size > bytesMax) return "tooLarge";
  const headers = { "content-type": request.headers.get("content-type") ?? "" };
  // The worker would serve a key under `PAGE/` as one of the page's files.
  await cache.put(`${page}?at=${Date.now()}&id=${crypto.randomUUID()}`, new Response(body, { headers }));
  return "stored";
}
