// Waits for the abort of a call's signal.

export const maxTimerMs = 2 ** 31 - 1; // a longer timer fires at once

// All calls with one signal share a listener, because Node warns about more than ten.
const listeners = new WeakMap<AbortSignal, Set<() => void>>();
const notify = (event: Event) => listeners.get(event.target as AbortSignal)?.forEach((listener) => listener());

/** Adds a listener, and returns a function that removes it. */
export function onAbort(signal: AbortSignal | undefined, listener: () => void): () => void {
  if (!signal) return () => {};
  const all = listeners.get(signal) ?? new Set();
  listeners.set(signal, all.add(listener));
  signal.addEventListener("abort", notify);
  return () => {
    all.delete(listener);
    if (all.size === 0) signal.removeEventListener("abort", notify);
  };
}

/** Waits for a time, or until the signal is aborted. */
export function sleep(ms: number, signal?: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    const wake = () => {
      clearTimeout(timer);
      forget();
      resolve();
    };
    const timer = setTimeout(wake, signal?.aborted ? 0 : Math.min(Math.max(ms, 0), maxTimerMs));
    const forget = onAbort(signal, wake);
  });
}
