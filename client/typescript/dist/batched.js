"use strict";
// Passes several jobs to one call of a function. docs/reference/handlers.md has the rules, which all three languages share.
Object.defineProperty(exports, "__esModule", { value: true });
exports.batched = batched;
const caller_1 = require("./caller");
const handler_1 = require("./handler");
const outcomes_1 = require("./outcomes");
const run_1 = require("./run");
const maxSize = 1000;
const overdueMs = 1000; // for which other jobs wait for a call that should stop
const splitPauseMs = 5000; // without splitting, after a search has found no job that succeeds
/** Returns a handler that passes jobs to a function in batches. One call runs at a time, while the next batch fills. */
function batched(options, call) {
    const { size, wait = 0.02, key, split = true } = options;
    if (typeof call !== "function")
        throw new TypeError("batched needs options and then a function");
    if (!Number.isInteger(size) || size < 1 || size > maxSize)
        throw new RangeError(`size is ${size}; wanted 1 to ${maxSize} jobs`);
    if (typeof wait !== "number" || !(wait >= 0 && wait <= 3600))
        throw new RangeError(`wait is ${wait}; wanted 0 to 3600 seconds`);
    const slots = Number((0, caller_1.workerEnvironment)()?.WORKPULL_CONCURRENCY);
    if (size > slots) {
        throw new RangeError(`size is ${size}, but the worker runs only ${slots} jobs at once; wanted spec.worker.concurrency of ${2 * size}, so that a batch fills while one runs`);
    }
    const batcher = new Batcher(call, size, 1000 * wait, split);
    return (job) => batcher.run(job, key?.(job));
}
function fail(members, error) {
    for (const member of members)
        member.reject(error);
}
class Batcher {
    call;
    size;
    waitMs;
    split;
    #waiting = new Map();
    #working = false;
    #filled;
    #batch = []; // that is being run or split
    #running;
    #failedCalls = 0; // in a row, in one search
    #splitAgain = 0;
    constructor(call, size, waitMs, split) {
        this.call = call;
        this.size = size;
        this.waitMs = waitMs;
        this.split = split;
    }
    run(job, key) {
        job.signal.throwIfAborted();
        return new Promise((resolve, reject) => {
            const end = (settle) => (value) => ((member.done = true), settle(value));
            const member = { job, since: performance.now(), done: false, resolve: end(resolve), reject: end(reject) };
            const line = this.#waiting.get(key) ?? new Set();
            this.#waiting.set(key, line.add(member));
            job.signal.addEventListener("abort", () => this.#leave(member, key));
            if (!this.#working)
                void (0, run_1.outsideJob)(() => this.#work());
            else if (line.size >= this.size)
                this.#filled?.();
        });
    }
    /** The last member of a call keeps its slot until that has ended, so a function that hangs counts as a hung handler. */
    #leave(member, key) {
        const [line, running] = [this.#waiting.get(key), this.#running];
        if (line?.delete(member) && line.size === 0)
            this.#waiting.delete(key);
        if (running?.members.delete(member) && running.members.size === 0) {
            running.last = member;
            running.overdue = setInterval(() => this.#giveBack(member), overdueMs);
            running.stop.abort(member.job.signal.reason);
        }
        else {
            member.reject(member.job.signal.reason);
        }
    }
    /** Snoozes the jobs that wait for a call which does not stop. Otherwise they would keep the worker from its restart. */
    #giveBack(last) {
        fail([...this.#batch, ...[...this.#waiting.values()].flatMap((line) => [...line])].filter((member) => member !== last), new outcomes_1.Snooze(1));
        this.#waiting.clear();
    }
    async #work() {
        for (this.#working = true; this.#waiting.size > 0;) {
            const due = (line) => line.values().next().value.since + (line.size < this.size ? this.waitMs : 0);
            const [key, line] = [...this.#waiting].reduce((a, b) => (due(b[1]) < due(a[1]) ? b : a));
            if (due(line) > performance.now()) {
                await new Promise((wake) => {
                    const timer = setTimeout(wake, due(line) - performance.now());
                    this.#filled = () => (clearTimeout(timer), wake());
                });
                continue;
            }
            const batch = (this.#batch = [...line].slice(0, this.size));
            for (const member of batch)
                line.delete(member);
            if (line.size === 0)
                this.#waiting.delete(key);
            this.#failedCalls = 0;
            await this.#search([batch], 2 * Math.ceil(Math.log2(batch.length)) + 4);
        }
        [this.#working, this.#batch] = [false, []];
    }
    /** Calls the function with each part, and then splits those that have failed. Many failures in a row suggest an outage. */
    async #search(parts, patience) {
        const failed = [];
        for (const each of parts) {
            const part = each.filter(({ done }) => !done);
            const failure = part.length > 0 ? await this.#try(part) : undefined;
            if (failure)
                failed.push([part, failure]);
        }
        for (const [part, { error }] of failed) {
            if (part.length === 1 || !this.split) {
                fail(part, error);
                continue;
            }
            if (this.#failedCalls >= patience)
                this.#splitAgain = performance.now() + splitPauseMs;
            const paused = performance.now() < this.#splitAgain;
            // Even Dead only fails the attempt here, because it may be about another job.
            fail(part.filter(({ job }) => paused || (job.attempt === 1 && job.lastAttempt)), new handler_1.Failure(`its batch of ${part.length} jobs has failed: ${(0, handler_1.messageOf)(error)}`));
            const rest = part.filter(({ done }) => !done);
            const half = Math.ceil(rest.length / 2);
            await this.#search([rest.slice(0, half), rest.slice(half)], patience);
        }
    }
    /** Calls the function and answers the members. It returns an exception that one of them may have caused. */
    async #try(part) {
        const running = (this.#running = { members: new Set(part), stop: new AbortController() });
        try {
            answer(part, await this.call(part.map(({ job }) => job), running.stop.signal), running.last);
            this.#failedCalls = this.#splitAgain = 0;
        }
        catch (error) {
            if (running.last || ((0, outcomes_1.meaningOf)(error)?.status ?? 422) !== 422)
                return void fail(part, running.last ? running.stop.signal.reason : error);
            this.#failedCalls++;
            return { error };
        }
        finally {
            clearInterval(running.overdue);
            this.#running = undefined;
        }
        return undefined;
    }
}
function answer(part, value, stopped) {
    stopped?.reject(stopped.job.signal.reason);
    const outcomes = value ?? Array.from(part, () => undefined);
    const isList = Array.isArray(outcomes) || (ArrayBuffer.isView(outcomes) && "length" in outcomes);
    const list = outcomes;
    if (!isList || list.length !== part.length) {
        const got = isList ? `${list.length} results` : typeof outcomes;
        return fail(part, new handler_1.Failure(`the function has returned ${got} for a batch of ${part.length} jobs; wanted an array with an element for each`));
    }
    part.forEach((member, i) => ((0, handler_1.isError)(list[i]) ? member.reject(list[i]) : member.resolve(list[i])));
}
