"use strict";
// Follows promises. JavaScript has no stack for a function that waits, and no way to ask whether any code still waits.
Object.defineProperty(exports, "__esModule", { value: true });
exports.newCleanup = exports.Cleanup = exports.Awaits = void 0;
exports.followAwaits = followAwaits;
const exchange_1 = require("./exchange");
const errors = Error;
const placesPerMs = 1; // noting one takes some microseconds, so this bounds the cost to about 1%
const maxPlaces = 2000; // at once, and of one job
const maxLines = 30;
/** The places at which one job waits. */
class Awaits {
    places = new Map();
    /** Returns them as the lines of a stack, the innermost first, without those of Node.js and of this package. */
    lines() {
        const places = [...this.places.values()].sort((a, b) => b.depth - a.depth);
        const lines = places.map((place) => /^ +at (?!.*(node:|<anonymous>\)$)).*$/m.exec(String(place.stack))?.[0] ?? "");
        return [...new Set(lines)].filter((line) => line && !/(workpull|typescript)[/\\]dist[/\\]/.test(line)).slice(0, maxLines);
    }
}
exports.Awaits = Awaits;
/** Returns a function that begins to note each await in the Awaits that `current` returns. Until its first call, nothing is slower. */
async function followAwaits(current) {
    const { promiseHooks } = (await (0, exchange_1.builtin)("node:v8"));
    const owners = new WeakMap();
    const numbers = new WeakMap();
    let [credit, creditedAt, count, following] = [maxPlaces, 0, 0, false];
    function init(promise, parent) {
        const awaits = current();
        if (!awaits || awaits.places.size >= maxPlaces)
            return;
        const now = performance.now();
        [credit, creditedAt] = [Math.min(maxPlaces, credit + (now - creditedAt) * placesPerMs), now];
        if (credit < 1)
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
        if (!following)
            promiseHooks?.createHook({ init, settled: (promise) => owners.get(promise)?.places.delete(promise) });
        following = true;
    };
}
/** The work that a program begins when it shuts down, such as a flush. A connection that is merely open does not count. */
class Cleanup {
    v8;
    #pending = new Set();
    #turns = 0;
    #inside = false;
    #following = false;
    constructor(v8) {
        this.v8 = v8;
    }
    /** Counts what is awaited in this turn of the event loop, and whatever that leads to. */
    followThisTurn() {
        this.#turns++;
        setImmediate(() => this.#turns--);
        if (this.#following)
            return;
        this.#following = true;
        this.v8.promiseHooks?.createHook({
            init: (promise, parent) => parent && (this.#turns > 0 || this.#inside) && this.#pending.add(promise),
            before: (promise) => (this.#inside = this.#pending.delete(promise)),
            after: () => (this.#inside = false),
            settled: (promise) => this.#pending.delete(promise),
        });
    }
    get waits() {
        return this.#pending.size > 0;
    }
}
exports.Cleanup = Cleanup;
const newCleanup = async () => new Cleanup((await (0, exchange_1.builtin)("node:v8")));
exports.newCleanup = newCleanup;
