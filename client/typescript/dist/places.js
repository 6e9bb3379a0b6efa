"use strict";
// Bounds how many requests of a client are under way.
Object.defineProperty(exports, "__esModule", { value: true });
exports.Places = void 0;
const answer_1 = require("./answer");
const signals_1 = require("./signals");
/** Grants a number of places, in the order of the claims. */
class Places {
    count;
    slowMs;
    #queue = new Set();
    // A new iterator would skip all deleted claims again. This one stays usable, because it is never asked beyond the last claim.
    #heads;
    #taken = 0;
    #servedAt = -Infinity; // when a task last succeeded
    /** A failure after `slowMs` is slow. */
    constructor(count, slowMs = Infinity) {
        this.count = count;
        this.slowMs = slowMs;
    }
    get taken() {
        return this.#taken;
    }
    get waiting() {
        return this.#queue.size;
    }
    claim() {
        const claim = { granted: this.#taken < this.count };
        if (claim.granted)
            this.#taken++;
        else
            this.#queue.add(claim);
        return claim;
    }
    release(claim) {
        if (!claim.granted) {
            this.#queue.delete(claim);
        }
        else if (this.#queue.size === 0) {
            this.#taken--;
        }
        else {
            const next = (this.#heads ??= this.#queue.values()).next().value;
            this.#queue.delete(next);
            next.granted = true;
            next.wake?.();
        }
        if (this.#queue.size === 0)
            this.#heads = undefined;
    }
    /**
     * Runs a task in a place. The wait has no limit while the producer serves the others. If it has left them all waiting, the
     * queue shares their failure, or each of its calls would wait for its own time-out, in turn.
     */
    async use(signal, task) {
        const claim = this.claim();
        let began = Infinity;
        try {
            if (!claim.granted)
                await (0, signals_1.sleep)(Infinity, signal, claim);
            signal?.throwIfAborted();
            if (claim.dismissed)
                throw claim.dismissed;
            began = performance.now();
            const value = await task();
            this.#servedAt = performance.now();
            return value;
        }
        catch (failure) {
            if (failure instanceof answer_1.Temporary && began < Infinity)
                this.#noteFailure(failure, began);
            throw failure;
        }
        finally {
            this.release(claim);
        }
    }
    #noteFailure(failure, began) {
        failure.began = began;
        if (failure.status === 429 || performance.now() - began < this.slowMs || this.#servedAt >= began)
            return;
        for (const claim of this.#queue) {
            claim.dismissed = failure;
            claim.wake?.();
        }
        this.#queue.clear();
    }
}
exports.Places = Places;
