"use strict";
// Runs a job in a context of its own, and ends its processes after a cancellation.
Object.defineProperty(exports, "__esModule", { value: true });
exports.outsideJob = exports.currentJob = void 0;
exports.runner = runner;
const awaits_1 = require("./awaits");
const exchange_1 = require("./exchange");
const handler_1 = require("./handler");
const processes_1 = require("./processes");
const ownCleanupMs = 1000; // in which a canceled function can end its processes
const ownStopMs = 10_000; // the same, for a function that has taken job.signal
const cleanupMs = 20_000; // after which even the processes that a function has started to clean up are ended
const lookAgainMs = 100;
const clockSlackMs = 100;
let storage;
let prepared;
/** Returns the job whose handler or hook has led to this call, or undefined. A logger can use it. */
const currentJob = () => storage?.getStore()?.job;
exports.currentJob = currentJob;
/** Calls a function whose processes stay when the current job is canceled, such as a browser that all jobs share. */
const outsideJob = (start) => (storage ? storage.run(undefined, start) : start());
exports.outsideJob = outsideJob;
/** Returns a function that runs one job, and resolves when its handler and its canceled processes have ended. That never rejects. */
async function runner(handler, around) {
    const { hooks, newAwaits } = await (prepared ??= prepare());
    return (job) => {
        if (job.timeoutAt === Infinity)
            return new Run(job).start(handler, around);
        const run = new Run(job, newAwaits());
        const watched = (same) => {
            run.scope = new hooks.AsyncResource("workpull"); // inside the hook
            return handler(same);
        };
        return run.start(watched, around);
    };
}
async function prepare() {
    const hooks = (await (0, exchange_1.builtin)("node:async_hooks"));
    const runs = (storage = new hooks.AsyncLocalStorage());
    (await (0, exchange_1.builtin)("node:diagnostics_channel")).subscribe("child_process", (message) => runs.getStore()?.adopt(message.process));
    return { hooks, newAwaits: await (0, awaits_1.followAwaits)(() => runs.getStore()?.awaits) };
}
const sleep = (ms) => new Promise((resolve) => setTimeout(resolve, ms));
/** One call of a handler. A connection that the job has opened keeps this object, so it lets go of the job at the end. */
class Run {
    job;
    awaits;
    scope;
    #work;
    #cleanup; // the processes that the function starts after it has learned of its cancellation
    #lostChildren = false;
    #returned = false;
    #stopping;
    constructor(job, awaits) {
        this.job = job;
        this.awaits = awaits;
    }
    adopt(child) {
        if (!this.job)
            return;
        (this.job.mayHaveStopped || this.#lostChildren ? (this.#cleanup ??= new processes_1.Family()) : (this.#work ??= new processes_1.Family())).add(child);
    }
    async start(handler, around) {
        const job = this.job;
        job.onCancel = () => {
            if (Date.now() >= job.timeoutAt - clockSlackMs)
                this.#logTimeout(job);
            this.#stopping = this.#endProcesses(job).catch((error) => console.error("the processes of job %s cannot be ended:", (0, handler_1.quote)(job.id), error));
        };
        const ending = await storage.run(this, () => (0, handler_1.call)(handler, job, around, () => this.#lostChildren));
        this.#returned = true;
        ending.answer.uninterrupted = !job.mayHaveStopped && !this.#lostChildren;
        if (this.#stopping)
            await this.#stopping;
        this.awaits?.close();
        this.job = this.awaits = this.scope = job.onCancel = undefined;
        return ending;
    }
    /** Logs where the handler waits. That happens in its context, because it may never stop. */
    #logTimeout(job) {
        const error = Object.assign(new Error("the job has timed out here"), { name: "TimeoutError" });
        const lines = this.awaits?.lines() ?? [];
        error.stack = [String(error), ...(lines.length > 0 ? lines : ["    (the place was not noted)"])].join("\n");
        try {
            this.scope?.runInAsyncScope(() => console.error("job %s timed out in attempt %d:", (0, handler_1.quote)(job.id), job.attempt, error));
        }
        catch {
            // The user's logging has failed.
        }
    }
    /** Ends the job's processes, first those that keep the function from stopping. */
    async #endProcesses(job) {
        const began = performance.now();
        await this.#work?.find(); // before the function ends a child, and so hides its descendants
        for (; !this.#returned; await sleep(lookAgainMs)) {
            const waited = performance.now() - began;
            if (waited < (job.mayHaveStopped ? ownStopMs : ownCleanupMs))
                continue;
            if (await this.#work?.end())
                this.#lostChildren = true;
            if (waited >= cleanupMs)
                await this.#cleanup?.end();
        }
        while ((await Promise.all([this.#work?.end(), this.#cleanup?.end()])).includes(true))
            await sleep(lookAgainMs);
    }
}
