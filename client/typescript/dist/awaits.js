"use strict";
// Follows promises. JavaScript has no stack for a function that waits, and no way to ask whether any code still waits.
Object.defineProperty(exports, "__esModule", { value: true });
exports.newCleanup = exports.Cleanup = exports.Awaits = void 0;
exports.followAwaits = followAwaits;
const builtin_1 = require("./builtin");
const errors = Error;
const placesPerMs = 0.5; // noting one takes about 20 µs, so this bounds the cost to 1%
const maxCredit = 10_000; // places at once
const maxPlaces = 2000; // of one job
const maxStallMs = 30_000; // after which a clean-up is taken to wait for a promise that never settles
const maxLines = 30;
/** Returns the function that removes the hooks, or nothing in a runtime without them. Bun has the function, and throws. */
function createHook(v8, hooks) {
    try {
        return v8.promiseHooks?.createHook(hooks);
    }
    catch {
        return undefined;
    }
}
/** The places at which one job waits. */
class Awaits {
    close;
    places = new Map();
    /** The job must call `close` once, at its end. */
    constructor(close) {
        this.close = close;
    }
    /** Returns them as the lines of a stack, the innermost first, without those of Node.js and of this package. */
    lines() {
        const places = [...this.places.values()].sort((a, b) => b.depth - a.depth);
        const lines = places.map((place) => /^ +at (?!.*(node:|<anonymous>\)$)).*$/m.exec(String(place.stack))?.[0] ?? "");
        return [...new Set(lines)].filter((line) => line && !/(workpull|typescript)[/\\]dist[/\\]/.test(line)).slice(0, maxLines);
    }
}
exports.Awaits = Awaits;
/**
 * Returns a function that makes the Awaits of a new job, unless there is no credit. Each await is noted in the Awaits
 * that `current` returns. While no job has any, promises are not followed, and cost nothing more.
 */
async function followAwaits(current) {
    const v8 = (await (0, builtin_1.builtin)("node:v8"));
    const owners = new WeakMap();
    const numbers = new WeakMap();
    let [credit, creditedAt, count, followed] = [maxCredit, 0, 0, 0];
    let stop;
    function hasCredit(least) {
        const now = performance.now();
        credit = Math.min(maxCredit, credit + (now - creditedAt) * placesPerMs);
        creditedAt = now;
        return credit >= least;
    }
    function init(promise, parent) {
        const awaits = current();
        if (!awaits || awaits.places.size >= maxPlaces || !hasCredit(1))
            return;
        numbers.set(promise, ++count);
        if (!parent)
            return;
        credit--;
        const [place, limit] = [{ depth: numbers.get(parent) ?? count }, errors.stackTraceLimit];
        Reflect.set(errors, "stackTraceLimit", 3);
        errors.captureStackTrace(place, init);
        Reflect.set(errors, "stackTraceLimit", limit);
        awaits.places.set(promise, place);
        owners.set(promise, awaits);
    }
    return () => {
        if (!hasCredit(maxCredit - maxPlaces))
            return undefined; // the rest is for the jobs that have begun
        if (followed++ === 0)
            stop = createHook(v8, { init, settled: (promise) => owners.get(promise)?.places.delete(promise) });
        return new Awaits(() => --followed === 0 && stop?.());
    };
}
/** The work that a program begins when it shuts down, such as a flush. A connection that is merely open does not count. */
class Cleanup {
    v8;
    #pending = new Set();
    #turns = 0;
    #inside = false;
    #following = false;
    #movedAt = 0;
    constructor(v8) {
        this.v8 = v8;
    }
    /** Counts what is awaited in this turn of the event loop, and whatever that leads to. */
    followThisTurn() {
        this.#turns++;
        this.#movedAt = performance.now();
        setImmediate(() => this.#turns--);
        if (this.#following)
            return;
        this.#following = true;
        createHook(this.v8, {
            init: (promise, parent) => parent && (this.#turns > 0 || this.#inside) && this.#pending.add(promise),
            before: (promise) => {
                this.#inside = this.#pending.delete(promise);
                if (this.#inside)
                    this.#movedAt = performance.now();
            },
            after: () => (this.#inside = false),
            settled: (promise) => this.#pending.delete(promise),
        });
    }
    get waits() {
        return this.#pending.size > 0;
    }
    get stalled() {
        return performance.now() - this.#movedAt >= maxStallMs;
    }
}
exports.Cleanup = Cleanup;
const newCleanup = async () => new Cleanup((await (0, builtin_1.builtin)("node:v8")));
exports.newCleanup = newCleanup;
