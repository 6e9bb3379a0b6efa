"use strict";
// Keeps a call from overtaking the earlier ones that it depends on: those with its unique key, and those with the tag that it
// waits for. They can share one slow request, and any request may have to be repeated.
Object.defineProperty(exports, "__esModule", { value: true });
exports.Turns = void 0;
const errors_1 = require("./errors");
const signals_1 = require("./signals");
class Turns {
    retryForMs;
    // The ends of all unfinished calls with each key and each tag.
    #keys = new Map();
    #tags = new Map();
    constructor(retryForMs) {
        this.retryForMs = retryForMs;
    }
    /**
     * Calls `submit` when the earlier calls have ended, or when the signal is aborted. If one of them gives up, so does a call
     * that has waited for retryForMs. Otherwise each would wait that long for each before it.
     */
    take(jobs, signal, known, submit) {
        if (!jobs.some((job) => job.uniqueKey || job.tag || job.after))
            return submit();
        const earlier = new Set(jobs.flatMap((job) => [this.#keys.get(job.uniqueKey) ?? [], this.#tags.get(job.after) ?? []].flat()));
        const began = performance.now();
        let inherited;
        const submitted = earlier.size === 0 ? submit() : wait(all(earlier), signal).then((outage) => {
            if (!outage || performance.now() - began < this.retryForMs)
                return submit();
            inherited = outage;
            throw new errors_1.UnavailableError(`the producer is unavailable for an earlier call that this one must follow; ${known()}`, { cause: outage });
        });
        const own = submitted.then(() => undefined, (error) => inherited ?? (error instanceof errors_1.UnavailableError ? error : undefined));
        // A call that is aborted ends before the earlier ones.
        const afterEarlier = earlier.size === 0 ? own : all(earlier).then(() => own);
        for (const key of new Set(jobs.map((job) => job.uniqueKey)))
            if (key)
                note(this.#keys, key, afterEarlier);
        for (const tag of new Set(jobs.map((job) => job.tag)))
            if (tag)
                note(this.#tags, tag, all([this.#tags.get(tag) ?? own, own]));
        return submitted;
    }
}
exports.Turns = Turns;
const all = (ends) => Promise.all(ends).then((outages) => outages.find(Boolean));
function note(ends, name, end) {
    ends.set(name, end);
    void end.then(() => ends.get(name) === end && ends.delete(name));
}
async function wait(end, signal) {
    const waker = {};
    void end.then(() => waker.wake?.());
    await (0, signals_1.sleep)(Infinity, signal, waker);
    return signal?.aborted ? undefined : end;
}
