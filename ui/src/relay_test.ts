// The steps of a relay's test in words.

import type { RelayTestCause } from "./bindings/RelayTestCause";
import type { RelayTestState } from "./bindings/RelayTestState";
import type { RelayTestStep } from "./bindings/RelayTestStep";
import type { RelayTestStepName } from "./bindings/RelayTestStepName";
import type { RelayTestView } from "./bindings/RelayTestView";
import { cleanName } from "./names";
import { rejectionAction, rejectionText } from "./rejections";
import { errorText, formatNumber, hasText, t } from "./text";

const stepKeys: Record<RelayTestStepName, string> = {
  clock: "test-step-clock",
  connect: "test-step-connect",
  key: "test-step-key",
  lookUp: "test-step-look-up",
  own: "test-step-own",
  protocol: "test-step-protocol",
  push: "test-step-push",
  pushPort: "test-step-push-port",
  receive: "test-step-receive",
  web: "test-step-web",
};

const stateKeys: Record<RelayTestState, string> = {
  failed: "test-failed",
  ok: "test-ok",
  running: "test-running",
  skipped: "test-skipped",
  waiting: "test-waiting",
};

export function stepName(step: RelayTestStep): string {
  return t(stepKeys[step.name]);
}

/** How a step ended, with its time. */
export function stepResult(step: RelayTestStep): string {
  const words = t(stateKeys[step.state]);
  return step.ms === null ? words : t("test-took", { result: words, ms: formatNumber(step.ms) });
}

/** The code of the engine as the catalogue writes it. */
const inWords = (code: string): string => code.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`);

const MINUTES_PER_HOUR = 60;
const MINUTES_PER_DAY = 1_440;

/** How far two clocks are apart, in the largest unit that fits. */
function span(minutes: number): string {
  const apart = Math.abs(minutes);
  if (apart >= MINUTES_PER_DAY) return t("clock-apart-days", { count: Math.floor(apart / MINUTES_PER_DAY) });
  if (apart >= MINUTES_PER_HOUR) return t("clock-apart-hours", { count: Math.floor(apart / MINUTES_PER_HOUR) });
  return t("clock-apart-minutes", { count: apart });
}

/** Causes that mean, for a relay in another member's app, that the app isn't running. */
const OWNER_ABSENT = ["relayOff", "noAnswer", "noAnswerNear"];
/** Causes whose commands manage a relay server, which an app's relay isn't. */
const OF_SERVER = ["relayOff", "relayFull", "relayFault"];

/** A cause in words, or null if it has none. `owner` is the member whose app runs the relay. */
export function causeTrouble(cause: RelayTestCause, owner: string | null): { why: string; action: string } | null {
  if (owner !== null && OWNER_ABSENT.includes(cause.code)) {
    const args = { relay: cleanName(owner) };
    return { why: t("connection-owner-absent", args), action: t("connection-owner-absent.action", args) };
  }
  const key = `cause-${inWords(cause.code)}`;
  if (!hasText(key)) return pathTrouble(cause.code);
  const minutes = cause.clockAheadMinutes ?? 0;
  const args = { door: cause.door ?? "", program: cause.program ?? "", of: cause.clockOf ?? "", span: span(minutes), side: minutes < 0 ? "behind" : "ahead" };
  return { why: t(key, args), action: t(`${key}.action`, args) };
}

/** Every other cause is a proxy's or a reverse proxy's, and has the words of that error. */
function pathTrouble(kind: string): { why: string; action: string } | null {
  if (kind !== "redirected" && !hasText(`error-path-blocked-${inWords(kind)}`)) return null;
  const { what, why, action } = errorText({ code: "path-blocked", args: { kind } });
  return { why: what, action: `${why ?? ""} ${action ?? ""}` };
}

/** The commands that go with a cause, each with the computer that it is for. */
export function causeCommands(cause: RelayTestCause | null, owner: string | null = null): { where: string; command: string }[] {
  if (owner !== null && OF_SERVER.includes(cause?.code ?? "")) return [];
  return (cause?.commands ?? []).map(({ system, command }) => ({ where: t(cause?.atRelay ? "cause-at-relay" : "cause-here", { system }), command }));
}

/** What is wrong with a step and what to do; null where nothing is. `owner` is the member whose app runs the relay. */
export function stepTrouble(step: RelayTestStep, owner: string | null = null): { why: string; action: string } | null {
  if (step.state !== "failed") return null;
  const likely = step.cause === null ? null : causeTrouble(step.cause, owner);
  if (likely !== null) return likely;
  const exact = `relay-test-${inWords(step.code ?? "")}`;
  const key = step.code !== null && hasText(exact) ? exact : "relay-test-failed";
  return { why: t(key), action: hasText(`${key}.action`) ? t(`${key}.action`) : t("relay-test-failed.action") };
}

/** The whole in one sentence, to be spoken. */
export function testSummary(test: RelayTestView): string {
  if (test.obstacle !== null) return `${rejectionText(test.obstacle.rejection, test.obstacle.name)}.`;
  const failed = test.steps.find((step) => step.state === "failed");
  if (failed !== undefined) return t("test-failed-at", { step: stepName(failed) });
  if (test.outsideFailure !== null) return `${errorText(test.outsideFailure).what}.`;
  return test.fullInboxes > 0 ? t("test-full-inboxes", { count: test.fullInboxes }) : t("test-all-well");
}

/** What to do about an obstacle, or why steps were skipped; null if there is nothing to add. */
export function testAdvice(test: RelayTestView): string | null {
  if (test.obstacle !== null) return rejectionAction(test.obstacle.rejection);
  if (test.outsideFailure !== null) {
    const { why, action } = errorText(test.outsideFailure);
    return `${why ?? ""} ${action ?? ""}`;
  }
  const notes = [test.isProxied && t("test-proxied"), test.usesWebsocket && t("test-websocket"), test.isPrivate && t("test-private")];
  return notes.filter(Boolean).join(" ") || null;
}
