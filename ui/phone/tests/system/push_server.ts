// A push service for one browser. Senders use RFC 8030 and RFC 8292, and Firefox uses the WebSocket
// protocol of https://github.com/mozilla-services/autopush-rs.

import { createPublicKey, randomUUID, verify } from "node:crypto";
import { createServer, type IncomingMessage } from "node:http";
import { buffer } from "node:stream/consumers";
import { type WebSocket, WebSocketServer } from "ws";
import { listen, startFrontEnd } from "./servers";

const TOKEN_SECONDS_MAX = 24 * 60 * 60;
const BODY_BYTES_MAX = 4096;

export class PushServer {
  /** The body of each request, and the status of its response. */
  readonly pushes: { body: Buffer; status: number }[] = [];
  /** Where senders post. */
  origin = "";
  /** Where Firefox connects. */
  socketUrl = "";
  #firefox: WebSocket | undefined;
  /** The VAPID key of each subscription, by its id. */
  readonly #keys = new Map<string, Buffer>();

  static async start(): Promise<PushServer> {
    const push = new PushServer();
    const server = createServer((request, response) => {
      void buffer(request).then((body) => {
        const status = push.#deliver(request, body);
        push.pushes.push({ body, status });
        response.writeHead(status).end();
      });
    });
    new WebSocketServer({ server }).on("connection", (socket) => {
      socket.on("message", (data: Buffer) => push.#answer(socket, data.toString()));
      socket.on("error", () => socket.terminate());
    });
    const port = await listen(server);
    push.socketUrl = `ws://127.0.0.1:${port}/`;
    push.origin = (await startFrontEnd(port)).url;
    return push;
  }

  /** Until this is true, subscribing hangs in Firefox. */
  get hasFirefox(): boolean {
    return this.#firefox !== undefined;
  }

  /** Creates a subscription that only the owner of `vapidKey` may use, and returns its endpoint. */
  subscribe(vapidKey: Buffer, id: string = randomUUID()): string {
    this.#keys.set(id, vapidKey);
    return `${this.origin}/${id}`;
  }

  #answer(socket: WebSocket, json: string): void {
    const { messageType, channelID, key = "" } = JSON.parse(json) as Record<string, string>;
    const reply = (fields: object): void => socket.send(JSON.stringify({ messageType, status: 200, ...fields }));
    if (messageType === "hello") {
      this.#firefox = socket;
      reply({ uaid: "firefox", use_webpush: true });
    } else if (messageType === "register") {
      reply({ channelID, pushEndpoint: this.subscribe(Buffer.from(key, "base64url"), channelID) });
    }
  }

  #deliver({ url = "", method, headers }: IncomingMessage, body: Buffer): number {
    const channelID = url.slice(1);
    const key = this.#keys.get(channelID);
    if (key === undefined) return 404;
    if (!isAuthorized(headers.authorization ?? "", key, this.origin)) return 403;
    const encoding = headers["content-encoding"];
    if (method !== "POST" || headers["ttl"] === undefined || encoding !== "aes128gcm") return 400;
    if (body.length > BODY_BYTES_MAX) return 413;
    const message = { channelID, version: randomUUID(), headers: { encoding }, data: body.toString("base64url") };
    this.#firefox?.send(JSON.stringify({ messageType: "notification", ...message }));
    return 201;
  }
}

function isAuthorized(authorization: string, point: Buffer, origin: string): boolean {
  const [, header, claims = "", signature = "", k] = /^vapid t=(.+)\.(.+)\.(.+), ?k=(.+)$/.exec(authorization) ?? [];
  if (k !== point.toString("base64url")) return false;
  const [x, y] = [point.toString("base64url", 1, 33), point.toString("base64url", 33)];
  const key = createPublicKey({ format: "jwk", key: { kty: "EC", crv: "P-256", x, y } });
  const { aud, exp } = JSON.parse(Buffer.from(claims, "base64url").toString()) as { aud: string; exp: number };
  const secondsLeft = exp - Date.now() / 1000;
  const signed = Buffer.from(`${header}.${claims}`);
  const isSigned = verify("sha256", signed, { key, dsaEncoding: "ieee-p1363" }, Buffer.from(signature, "base64url"));
  return isSigned && aud === origin && secondsLeft > 0 && secondsLeft <= TOKEN_SECONDS_MAX;
}
