"use strict";
// Runs a job in a context of its own, and ends its processes after a cancellation.
Object.defineProperty(exports, "__esModule", { value: true });
exports.outsideJob = exports.currentJob = void 0;
exports.runner = runner;
const awaits_1 = require("./awaits");
const builtin_1 = require("./builtin");
const handler_1 = require("./handler");
const mask_1 = require("./mask");
const processes_1 = require("./processes");
const ownCleanupMs = 1000; // in which a canceled function can end its processes
const ownStopMs = 10_000; // the same, for a function that has taken job.signal
const cleanupMs = 20_000; // after which even the processes that a function has started to clean up are ended
const lookAgainMs = 100;
const clockSlackMs = 100;
const maxListed = 20; // processes in a line of the log
/** All copies of the package in a process share this, so that a library with its own copy knows the current job. */
const shared = (globalThis[Symbol.for("workpull.runs")] ??= {});
const running = new Set();
let count = 0; // of the runs that have begun
/** Returns the job whose handler or hook has led to this call, or undefined. A logger can use it. */
const currentJob = () => shared.storage?.getStore()?.job;
exports.currentJob = currentJob;
/** Calls a function whose processes stay when the current job is canceled, such as a browser that all jobs share. */
const outsideJob = (start) => (shared.storage ? shared.storage.run(undefined, start) : start());
exports.outsideJob = outsideJob;
/** Returns a function that runs one job, and resolves when its handler and its canceled processes have ended. That never rejects. */
async function runner(handler, around) {
    const { hooks, newAwaits } = await (shared.prepared ??= prepare());
    const start = (job) => {
        if (job.timeoutAt === Infinity)
            return new Run(job).start(handler, around);
        const run = new Run(job, newAwaits());
        const watched = (same) => {
            run.scope = new hooks.AsyncResource("workpull"); // inside the hook
            return handler(same);
        };
        return run.start(watched, around);
    };
    // Before Node.js 24, what a job sets with enterWith stays on the current resource. That would be the connection of later jobs.
    return (job) => new hooks.AsyncResource("workpull").runInAsyncScope(() => start(job));
}
async function prepare() {
    await (0, mask_1.loadInspect)();
    const hooks = (await (0, builtin_1.builtin)("node:async_hooks"));
    const runs = (shared.storage = new hooks.AsyncLocalStorage());
    (await (0, builtin_1.builtin)("node:diagnostics_channel")).subscribe("child_process", (message) => runs.getStore()?.adopt(message.process));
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
    #number = ++count;
    #doubtful; // the running processes that may work for others, with the last run that had begun at their start
    #toldOfProcesses = false;
    #ending;
    #stopping;
    constructor(job, awaits) {
        this.job = job;
        this.awaits = awaits;
    }
    adopt(child) {
        if (!this.job)
            return;
        if (running.has(this)) {
            (this.#doubtful ??= new Map()).set(child, count);
            child.once("exit", () => this.#doubtful?.delete(child));
        }
        (this.job.disturbed ? (this.#cleanup ??= new processes_1.Family()) : (this.#work ??= new processes_1.Family())).add(child);
    }
    async start(handler, around) {
        const job = this.job;
        job.onCancel = () => {
            if (Date.now() >= job.timeoutAt - clockSlackMs)
                this.#logTimeout(job);
            this.#stopping = this.#endProcesses(job).catch((error) => console.error("the processes of job %s cannot be ended:", (0, handler_1.quote)(job.id), error));
        };
        const called = shared.storage.run(this, () => (0, handler_1.call)(handler, job, around));
        running.add(this); // a process that has started by now is certainly the job's own
        const ending = (this.#ending = await called);
        running.delete(this);
        ending.answer.uninterrupted = !job.disturbed;
        if (this.#stopping)
            await this.#stopping;
        this.awaits?.close();
        this.job = this.awaits = this.scope = this.#ending = job.onCancel = undefined;
        return ending;
    }
    /** Logs where the handler waits. That happens in its context, because it may never stop. */
    #logTimeout(job) {
        const error = Object.assign(new Error("the job has timed out here"), { name: "TimeoutError" });
        const lines = this.awaits?.lines() ?? [];
        error.stack = [String(error), ...(lines.length > 0 ? lines : ["    (the place was not noted)"])].join("\n");
        job.keepLog(error.stack);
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
        for (; !this.#ending; await sleep(lookAgainMs)) {
            const waited = performance.now() - began;
            const graceMs = job.endedUndisturbed ? cleanupMs : job.disturbed && !job.lost ? ownStopMs : ownCleanupMs; // a hook may finish an attempt that counts
            if (waited >= graceMs && (await this.#end(job, this.#work)))
                job.noteLoss();
            if (waited >= cleanupMs)
                await this.#end(job, this.#cleanup);
        }
        if (this.#ending.answer.status === 200 && !job.disturbed)
            return; // its processes stay, as after any success
        while ((await Promise.all([this.#end(job, this.#work), this.#end(job, this.#cleanup)])).includes(true))
            await sleep(lookAgainMs);
    }
    /** A queue of callbacks can run one job's work in another job's context, and nothing shows that. So the jobs that may be affected run again. */
    #doubtOthers(canceled) {
        const message = "job %s will run again, because a process that may work for it is ended with job %s; pass job.signal to a job's own processes";
        const last = Math.max(0, ...[...(this.#doubtful ?? [])].map(([child, number]) => (child.killed ? 0 : number))); // its signal shows its owner
        const doubted = [...running].filter((run) => run !== this && run.#number <= last && run.job?.noteDoubt());
        try {
            for (const { job } of doubted)
                console.warn(message, (0, handler_1.quote)(job?.id ?? ""), (0, handler_1.quote)(canceled.id));
        }
        catch {
            // The user's logging has failed.
        }
    }
    /** Signals the processes of a family, and returns whether one was still running. */
    async #end(job, family) {
        const found = (await family?.end(() => this.#doubtOthers(job))) ?? [];
        if (found.length > 0 && !this.#toldOfProcesses) {
            this.#toldOfProcesses = true;
            const message = "job %s is canceled or has timed out, so its processes are ended: %s; start a process that other jobs need with outsideJob";
            try {
                console.warn(message, (0, handler_1.quote)(job.id), found.slice(0, maxListed).join(", "));
            }
            catch {
                // The user's logging has failed.
            }
        }
        return found.length > 0;
    }
}
