"use strict";
// Tests handlers, and code that submits jobs, without a producer. Bodies and results pass through the real encoder.
Object.defineProperty(exports, "__esModule", { value: true });
exports.FakeClient = void 0;
exports.runJob = runJob;
const bytes_1 = require("./bytes");
const client_1 = require("./client");
const fakeproducer_1 = require("./fakeproducer");
const json_1 = require("./json");
const progress_1 = require("./progress");
const received_1 = require("./received");
const run_1 = require("./run");
const states = { 200: "confirmed", 422: "dead", 429: "snoozed", 500: "failed", 503: "unavailable" };
const jobStates = { confirmed: "confirmed", failed: "dead", broken: "dead", dead: "dead", snoozed: "delayed", unavailable: "delayed", canceled: "dropped" };
function received({ sent, options, submitted }, { attempt = 1, lastAttempt } = {}) {
    const { traceparent, tracestate } = sent.headers;
    const fields = Object.entries({
        ...Object.fromEntries(Object.entries(sent.headers).map(([name, value]) => [`workpull-header-${name}`, value])),
        "workpull-id": sent.id, "workpull-tag": options.tag, "workpull-group": options.group, "workpull-after": options.after, "content-type": sent.contentType,
        "workpull-attempt": String(attempt), "workpull-last-attempt": String(lastAttempt), "workpull-submitted": submitted.toISOString(), traceparent, tracestate,
    });
    return new received_1.ReceivedJob(new Map(fields.filter((field) => field[1] !== undefined)), sent.body);
}
/** Runs one attempt as serve does. */
async function runJob(handler, job, options = {}) {
    const producer = new fakeproducer_1.FakeProducer();
    const { id } = await new client_1.Client("http://fake", { fetch: producer.fetch }).submit(job);
    return attempt(handler, producer.jobs.byId.get(id), { lastAttempt: job.maxAttempts === (options.attempt ?? 1), ...options });
}
async function attempt(handler, stored, options) {
    const [job, { around, signal }] = [received(stored, options), options];
    job.checkpoint = options.checkpoint;
    const progress = [];
    job[progress_1.progressKey] = { put: (fraction, text) => void progress.push(text ? { fraction, text } : { fraction }) };
    const [run, abort] = [await (0, run_1.runner)(handler, around), () => job.cancel()];
    signal?.addEventListener("abort", abort);
    if (signal?.aborted)
        abort();
    const outcome = outcomeOf(await run(job));
    if (job.checkpoint !== undefined)
        outcome.checkpoint = job.checkpoint;
    signal?.removeEventListener("abort", abort);
    return progress.length > 0 ? { ...outcome, progress } : outcome;
}
function outcomeOf({ answer, error }) {
    if (!answer.uninterrupted)
        return { state: "canceled", error };
    const bytes = typeof answer.body === "string" ? (0, bytes_1.encode)(answer.body) : (answer.body ?? new Uint8Array());
    const text = () => new TextDecoder().decode(bytes);
    if (answer.status !== 200)
        return { state: answer.broken ? "broken" : states[answer.status], reason: text(), error, seconds: answer.retryAfter };
    if (answer.resultError)
        return { state: "confirmed", reason: answer.resultError };
    return { state: "confirmed", result: { body: bytes, contentType: (bytes.length > 0 && answer.contentType) || "", text, json: () => (0, json_1.fromJson)(text()) } };
}
/**
 * Takes the place of a Client, and keeps the jobs in memory. It follows a producer's rules for ids, unique keys, tags and joins.
 *
 * A job runs when its result is asked for, or in runAll. Both need the handler. It gets one attempt. A scheduled job runs when no
 * other can, without a wait. Priorities, groups, time-outs and deadlines have no effect. A periodic entry makes a run only in
 * runPeriodic. A job is in the lane that it names, and otherwise in the lane "default".
 */
class FakeClient extends client_1.Client {
    #producer;
    #run;
    constructor(handler, options = {}) {
        const run = async (job) => {
            if (!handler)
                throw new TypeError("this FakeClient has no handler; wanted new FakeClient(handler)");
            [job.state, job.running] = ["running", new AbortController()];
            const outcome = await attempt(handler, job, { around: options.around, lastAttempt: true, signal: job.running.signal });
            [job.reason, job.result] = [outcome.reason, outcome.result];
            producer.jobs.move(job, jobStates[outcome.state]);
            return outcome;
        };
        const producer = new fakeproducer_1.FakeProducer(handler && run);
        super("http://fake", { fetch: producer.fetch });
        this.#producer = producer;
        this.#run = run;
    }
    /** Each new job, as a handler gets it. */
    get jobs() {
        return [...this.#producer.jobs.byId.values()].map((job) => received(job));
    }
    /** The same jobs with their options, as they were sent. A body is bytes, and a Date is in RFC 3339. */
    get submitted() {
        return [...this.#producer.jobs.byId.values()].map((job) => job.sent);
    }
    /** Runs the jobs that have not run, also those that they submit, and returns their outcomes. */
    async runAll() {
        const outcomes = [];
        for (let job; (job = this.#producer.next());)
            outcomes.push(await this.#run(job));
        return outcomes;
    }
}
exports.FakeClient = FakeClient;
