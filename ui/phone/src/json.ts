// Reads single values of untrusted JSON. Pure.

export function isObject(value: unknown): value is Record<string, unknown> {
  return typeof value === "object" && value !== null;
}

export function isText(value: unknown): value is string {
  return typeof value === "string";
}

export function textOr<Other>(value: unknown, other: Other): string | Other {
  return isText(value) ? value : other;
}

/** A whole number that isn't negative. */
export function numberOrNull(value: unknown): number | null {
  return Number.isSafeInteger(value) && (value as number) >= 0 ? (value as number) : null;
}

/** The elements of an array, and none of any other value. */
export function elements(value: unknown): unknown[] {
  return Array.isArray(value) ? value : [];
}
