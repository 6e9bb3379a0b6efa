"use strict";
// Waits for the abort of a call's signal.
Object.defineProperty(exports, "__esModule", { value: true });
exports.maxTimerMs = void 0;
exports.onAbort = onAbort;
exports.sleep = sleep;
exports.maxTimerMs = 2 ** 31 - 1; // a longer timer fires at once
// All calls with one signal share a listener, because Node warns about more than ten.
const listeners = new WeakMap();
const notify = (event) => listeners.get(event.target)?.forEach((listener) => listener());
const nothing = () => { };
/** Adds a listener, and returns a function that removes it. */
function onAbort(signal, listener) {
    if (!signal)
        return nothing;
    const all = listeners.get(signal) ?? new Set();
    listeners.set(signal, all.add(listener));
    signal.addEventListener("abort", notify);
    return () => {
        all.delete(listener);
        if (all.size === 0)
            signal.removeEventListener("abort", notify);
    };
}
/** Waits for a time, until the signal is aborted, or until `waker.wake` is called. */
function sleep(ms, signal, waker = {}) {
    return new Promise((resolve) => {
        if (signal?.aborted)
            return resolve();
        const wake = (waker.wake = () => {
            waker.wake = undefined;
            clearTimeout(timer);
            forget();
            resolve();
        });
        const timer = ms === Infinity ? undefined : setTimeout(wake, Math.min(Math.max(ms, 0), exports.maxTimerMs));
        const forget = onAbort(signal, wake);
    });
}
