"use strict";
// The errors with which a handler chooses its job's outcome. They keep their meaning in another copy of the package, and in another thread.
Object.defineProperty(exports, "__esModule", { value: true });
exports.Unavailable = exports.Snooze = exports.Broken = exports.Dead = void 0;
exports.meaningOf = meaningOf;
const statuses = { dead: 422, snooze: 429, unavailable: 503, broken: 590 };
const markPattern = /^workpull\((dead|snooze|unavailable|broken) ([^)]+)\)/;
/** An error that is posted from a thread loses its class and its properties. It keeps its stack, which a subclass may replace. So both get the mark. */
function mark(error, outcome, seconds) {
    const workpullOutcome = `workpull(${outcome} ${seconds})`;
    Object.assign(error, { workpullOutcome, stack: `${workpullOutcome} ${String(error.stack).replace(markPattern, "").trimStart()}` });
}
/** Throw it if the job can never succeed. The job is dead at once, with this message as its reason. */
class Dead extends Error {
    name = "Dead";
    constructor(message, options) {
        super(message, options);
        mark(this, "dead", 0);
    }
}
exports.Dead = Dead;
/** Throw it if this process can run no further job. The worker restarts once its other jobs have ended, and the job is retried. */
class Broken extends Error {
    name = "Broken";
    constructor(message, options) {
        super(message, options);
        mark(this, "broken", 0);
    }
}
exports.Broken = Broken;
/** Throw it to run the job again after a time from 1 s to 24 h. That spends no attempt. */
class Snooze extends Error {
    seconds;
    name = "Snooze";
    constructor(seconds) {
        super(`snoozed for ${seconds} s`);
        this.seconds = seconds;
        if (typeof seconds !== "number" || Number.isNaN(seconds)) {
            throw new TypeError(`Snooze got ${typeof seconds === "string" ? JSON.stringify(seconds) : seconds}; wanted seconds`);
        }
        mark(this, "snooze", seconds);
    }
}
exports.Snooze = Snooze;
/** Like Snooze, for a cause that affects all jobs, such as a database that is down. The worker also takes no jobs for that time. */
class Unavailable extends Snooze {
    name = "Unavailable";
    constructor(seconds = 5, options) {
        super(seconds);
        this.message = `unavailable for ${seconds} s`;
        if (options?.cause !== undefined)
            this.cause = options.cause;
        mark(this, "unavailable", seconds);
    }
}
exports.Unavailable = Unavailable;
/** Returns what an error asks for, or undefined for a failure. An AggregateError asks for something if each of its members does, or one is Broken. */
function meaningOf(thrown) {
    const error = (thrown ?? {});
    const [, outcome, seconds] = markPattern.exec(String(error.workpullOutcome ?? error.stack)) ?? [];
    if (outcome)
        return { status: statuses[outcome], seconds: Number(seconds), error };
    const members = error.name === "AggregateError" && Array.isArray(error.errors) ? error.errors.map(meaningOf) : [];
    return members.every((each) => each !== undefined) ? members.sort((a, b) => b.status - a.status || b.seconds - a.seconds)[0] : members.find((each) => each?.status === 590);
}
