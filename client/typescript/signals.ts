// Waits for the abort of a call's signal.

export const maxTimerMs = 2 ** 31 - 1; // a longer timer fires at once

// All calls with one signal share a listener, because Node warns about more than ten.
const listeners = new WeakMap<AbortSignal, Set<() => void>>();
const notify = (event: Event) => listeners.get(event.target as AbortSignal)?.forEach((listener) => listener());
const nothing = () => {};

/** Adds a listener, and returns a function that removes it. */
export function onAbort(signal: AbortSignal | undefined, listener: () => void): () => void {
  if (!signal) return nothing;
  const all = listeners.get(signal) ?? new Set();
  listeners.set(signal, all.add(listener));
  signal.addEventListener("abort", notify);
  return () => {
    all.delete(listener);
    if (all.size === 0) signal.removeEventListener("abort", notify);
  };
}

/** Waits for a time, until the signal is aborted, or until `waker.wake` is called. */
export function sleep(ms: number, signal?: AbortSignal, waker: { wake?(): void } = {}): Promise<void> {
  return new Promise((resolve) => {
    if (signal?.aborted) return resolve();
    const wake = (waker.wake = () => {
      waker.wake = undefined;
      clearTimeout(timer);
      forget();
      resolve();
    });
    const timer = ms === Infinity ? undefined : setTimeout(wake, Math.min(Math.max(ms, 0), maxTimerMs));
    const forget = onAbort(signal, wake);
  });
}
