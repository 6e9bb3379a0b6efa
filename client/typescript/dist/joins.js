"use strict";
// Keeps a join from overtaking the jobs that it waits for. Those can share one slow request, and the join would then run at once.
Object.defineProperty(exports, "__esModule", { value: true });
exports.Joins = void 0;
const signals_1 = require("./signals");
class Joins {
    #ends = new Map(); // of all unfinished submissions with each tag
    /** Calls `submit` when the earlier submissions with the tag that the job waits for have ended, or when the signal is aborted. */
    inTurn({ tag, after }, signal, submit) {
        const earlier = this.#ends.get(after);
        const submitted = earlier ? wait(earlier, signal).then(submit) : submit();
        if (!tag)
            return submitted;
        const end = Promise.allSettled([this.#ends.get(tag), submitted]).then(() => this.#ends.get(tag) === end && this.#ends.delete(tag));
        this.#ends.set(tag, end);
        return submitted;
    }
}
exports.Joins = Joins;
function wait(end, signal) {
    const waker = {};
    void end.then(() => waker.wake?.());
    return (0, signals_1.sleep)(Infinity, signal, waker);
}
