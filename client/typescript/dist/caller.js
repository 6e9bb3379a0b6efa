"use strict";
// Names the job whose handler makes a request. The producer then knows the set of a new job, and which sets a join reads.
Object.defineProperty(exports, "__esModule", { value: true });
exports.noJob = void 0;
exports.workerEnvironment = workerEnvironment;
exports.submitter = submitter;
exports.reader = reader;
exports.workerJobHeader = workerJobHeader;
exports.noJob = "-";
/** Returns the variables of a handler's process, or undefined in a program that is no worker. */
function workerEnvironment() {
    try {
        return process.env?.WORKPULL_CONCURRENCY || process.env?.WORKPULL_JOB_ID ? process.env : undefined;
    }
    catch {
        return undefined; // the runtime has no environment, or forbids reading it
    }
}
/** The id is absent in a worker that cannot tell its job. This does not import run.ts, which only a worker needs. */
function running() {
    const run = globalThis[Symbol.for("workpull.runs")]?.storage?.getStore();
    if (run)
        return run.job ?? {};
    const env = workerEnvironment();
    return env && { id: env.WORKPULL_JOB_ID, tag: env.WORKPULL_JOB_TAG, after: env.WORKPULL_JOB_AFTER };
}
const escape = (id = "") => (id === exports.noJob ? "%2D" : encodeURIComponent(id));
/** Returns the header's value for a job with a tag. It is empty without a tag, and in a worker that cannot tell its job. */
function submitter(tag) {
    if (!tag)
        return "";
    const own = running();
    return own && (!own.id || own.tag === tag) ? escape(own.id) : exports.noJob;
}
/** Returns the header's value for the outcomes of a tag. */
function reader(tag, join) {
    const own = running();
    return escape(join ?? (own?.after === tag.trim() ? own.id : ""));
}
/** Returns the header of a request with these values. A job's name also suits the jobs of other tags. */
function workerJobHeader(values) {
    const value = values.find((each) => each && each !== exports.noJob) ?? values.find(Boolean);
    return value ? { "worker-job": value } : {};
}
