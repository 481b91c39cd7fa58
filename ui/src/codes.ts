// A code that is read out and typed, in words: how far it is, and how it is shown and spoken.

import type { AppError } from "./bindings/AppError";
import type { CodeStep } from "./bindings/CodeStep";
import type { CodeView } from "./bindings/CodeView";
import type { LostCode } from "./bindings/LostCode";
import { hostOf } from "./reach";
import { t } from "./text";

/** A relay that can be chosen for a code. */
export interface RelayOption {
  relay: string;
  title: string;
  hint: string;
  testid: string;
}

/** After how long without news it is said what may be wrong. */
const PATIENCE_MS = 15_000;

const givenKeys: Partial<Record<CodeStep, string>> = { reaching: "spoken-reaching", met: "spoken-met", passing: "spoken-passing", done: "spoken-done" };
const takenKeys: Partial<Record<CodeStep, string>> = { reaching: "enter-reaching", waiting: "enter-waiting", met: "enter-met", passing: "enter-passing", arrived: "enter-arrived", done: "enter-arrived" };
const textKeys: Partial<Record<CodeStep, string>> = { passing: "by-code-passing", done: "by-code-done" };
const lostKeys: Record<LostCode, string> = { given: "lost-given", taken: "lost-taken", text: "lost-text" };

/** What is going on, in one sentence; nothing where the code itself says it. */
export function stepSentence({ gives, step, group }: CodeView): string | null {
  const keys = gives ? { ...givenKeys, ...(group === null ? textKeys : {}) } : takenKeys;
  const key = keys[step];
  return key === undefined ? null : t(key);
}

/** The same for a text or an offer of files that is received. */
export function receivingSentence(code: CodeView): string | null {
  return ["passing", "arrived"].includes(code.step) ? t("by-code-receiving") : stepSentence(code);
}

/** What may be wrong, once nothing has happened for a while. */
export function patienceSentence({ gives, step, sinceMs, failure }: CodeView, nowMs: number): string | null {
  if (failure !== null || nowMs - sinceMs < PATIENCE_MS) return null;
  if (step === "waiting") return gives ? null : t("enter-waiting-long");
  if (step === "met" || step === "passing") return t(gives ? "spoken-silent" : "enter-silent");
  return null;
}

/** What was lost with an earlier run of the program. */
export function lostSentence(lost: LostCode): { what: string; about: string } {
  return { what: t(lostKeys[lost]), about: t(`${lostKeys[lost]}.about`) };
}

/** The parts of a code, as they are said one after the other. */
export function codeParts(code: string): string[] {
  return code.split("-");
}

/** A text in which the word at `place` (from 0, behind the number) is another one. */
export function withWord(text: string, place: number, word: string): string {
  const parts = text.trim().split(/[\s\-_‐-―−,.;/]+/u);
  parts[place + 1] = word;
  const isLast = place + 2 >= parts.length;
  return parts.join(" ") + (isLast && place < 2 ? " " : "");
}

/** Whoever stops waiting for a code needs no error about that. */
export function unlessCancelled(failure: AppError | null): AppError | null {
  return failure?.code === "code-cancelled" ? null : failure;
}

/** Whether a code is served by the relay with one of these `trueseal://` addresses. */
export function isServedAt(code: CodeView, addresses: string[]): boolean {
  return addresses.some((address) => code.server.includes(`//${hostOf(address)}:`));
}
