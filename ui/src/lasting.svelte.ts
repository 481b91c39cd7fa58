// A condition that counts only once it has lasted, so that a passing state doesn't flicker.

/** Call it while a component is being set up. `delayMs` is read when the condition becomes true. */
export function lasting(condition: () => boolean, delayMs: () => number): { readonly current: boolean } {
  const isTrue = $derived(condition());
  const delay = $derived(isTrue ? delayMs() : Infinity);
  let hasLasted = $state(false);
  $effect(() => {
    hasLasted = false;
    if (!isTrue || delay <= 0) return undefined;
    const timer = setTimeout(() => (hasLasted = true), delay);
    return () => clearTimeout(timer);
  });
  return {
    get current() {
      return isTrue && (hasLasted || delay <= 0);
    },
  };
}
