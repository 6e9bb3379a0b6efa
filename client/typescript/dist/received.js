"use strict";
// A job that the agent has sent, and what is known of its cancellation.
Object.defineProperty(exports, "__esModule", { value: true });
exports.ReceivedJob = exports.abortError = void 0;
const checkpoint_1 = require("./checkpoint");
const json_1 = require("./json");
const log_1 = require("./log");
const outcomes_1 = require("./outcomes");
const progress_1 = require("./progress");
const prefix = "workpull-header-";
const abortError = () => new DOMException("the job is canceled or has timed out", "AbortError");
exports.abortError = abortError;
let utf8; // some runtimes that only submit jobs lack the class
class ReceivedJob {
    body;
    id;
    kind;
    attempt;
    lastAttempt;
    after;
    tag;
    group;
    submitted;
    token;
    contentType;
    headers = Object.create(null); // a header can have the name "constructor"
    trace = {};
    [progress_1.progressKey];
    checkpoint;
    #progressUrl;
    #saved = Promise.resolve(); // keeps the saves in order
    #keepLog;
    #timeoutAt;
    #lost = false;
    #inDoubt = false;
    #disturbedAtEnd; // once the function has ended
    #cancellation; // once the handler has taken the signal
    #canceled = false;
    #onCancel;
    constructor(fields, body) {
        this.body = body;
        this.id = fields.get("workpull-id") ?? "";
        this.attempt = Number(fields.get("workpull-attempt") ?? 1);
        this.lastAttempt = fields.get("workpull-last-attempt") === "true";
        this.#timeoutAt = Number(fields.get("workpull-timeout-at")) || Infinity;
        this.after = fields.get("workpull-after");
        this.tag = fields.get("workpull-tag");
        this.group = fields.get("workpull-group");
        const submitted = fields.get("workpull-submitted");
        this.submitted = submitted === undefined ? undefined : new Date(submitted);
        const checkpoint = fields.get("workpull-checkpoint");
        if (checkpoint !== undefined)
            this.checkpoint = JSON.parse(checkpoint);
        this.#progressUrl = fields.get("workpull-progress-url");
        this.token = fields.get("workpull-token") ?? "";
        this.contentType = fields.get("content-type") ?? "";
        for (const [name, value] of fields) {
            if (name.startsWith(prefix))
                this.headers[name.slice(prefix.length)] = value;
            else if (name === "traceparent" || name === "tracestate")
                this.trace[name] = value;
        }
        this.kind = this.headers.kind;
    }
    /** It is read from an id such as digest@2027-03-01T01:00:00Z. */
    get due() {
        const time = Date.parse(/^[\w.:-]+@(\d{4}-\d\d-\d\dT[\d:.]+Z)$/.exec(this.id)?.[1] ?? "");
        return Number.isNaN(time) ? undefined : new Date(time);
    }
    get signal() {
        this.#cancellation ??= new AbortController();
        if (this.#canceled)
            this.#abort();
        return this.#cancellation.signal;
    }
    /** In milliseconds since 1970, or Infinity. */
    get timeoutAt() {
        return this.#timeoutAt;
    }
    get canceled() {
        return this.#canceled;
    }
    /** Whether the function may have stopped early. Nothing shows what it has done with the signal, so having taken it is enough. */
    get disturbed() {
        return this.#disturbedAtEnd ?? (this.#lost || (this.#canceled && this.#cancellation !== undefined));
    }
    get endedUndisturbed() {
        return this.#disturbedAtEnd === false;
    }
    /** Whether one of the function's processes was ended while it ran, or the job moves. */
    get lost() {
        return this.#lost;
    }
    noteLoss() {
        this.#lost ||= this.#disturbedAtEnd === undefined;
    }
    /** Whether the end of another job has ended a process that may have worked for this one. */
    get inDoubt() {
        return this.#inDoubt;
    }
    /** Returns whether the doubt is new. A function that has ended is not affected. */
    noteDoubt() {
        return !this.#inDoubt && (this.#inDoubt = this.#disturbedAtEnd === undefined);
    }
    /** Notes that the function has ended. A cancellation while its hook runs does not change the outcome. */
    noteEnd() {
        this.#disturbedAtEnd = this.disturbed;
    }
    /** Sets the function that is called just before the signal is aborted. */
    set onCancel(listener) {
        this.#onCancel = listener;
    }
    /** Sets the function that gets the job's output while the attempt runs. */
    set onLog(listener) {
        this.#keepLog = listener;
    }
    /** Keeps values in the job's log, which are printed elsewhere. */
    keepLog(...values) {
        this.#keepLog?.((0, log_1.linesOf)(values));
    }
    // These are properties, so that a handler can destructure its job.
    save = (value) => {
        const text = (0, checkpoint_1.encodeCheckpoint)(value);
        this.checkpoint = JSON.parse(text);
        const saved = this.#saved.then(async () => {
            if (!this.#progressUrl || (await (0, checkpoint_1.sendCheckpoint)(this.#progressUrl, text)))
                return;
            this.noteLoss();
            throw new DOMException("the job moves to another worker", "AbortError");
        });
        this.#saved = saved.catch(() => { }); // a save without an await must not end the process
        return saved;
    };
    log = (...values) => {
        const lines = (0, log_1.linesOf)(values);
        this.#keepLog?.(lines);
        console.error("%s", (0, log_1.withJob)(lines, this));
    };
    text = () => {
        try {
            return (utf8 ??= new TextDecoder("utf-8", { fatal: true })).decode(this.body);
        }
        catch (cause) {
            throw new outcomes_1.Dead(`the body is not UTF-8: ${cause.message}`, { cause });
        }
    };
    json = () => {
        const text = this.text();
        try {
            return (0, json_1.fromJson)(text);
        }
        catch (cause) {
            throw new outcomes_1.Dead(`the body ${cause instanceof RangeError ? "cannot be read" : "is not JSON"}: ${cause.message}`, { cause });
        }
    };
    cancel() {
        if (this.#canceled)
            return;
        this.#canceled = true;
        this.#onCancel?.();
        this.#abort();
    }
    #abort() {
        if (this.#cancellation?.signal.aborted === false)
            this.#cancellation.abort((0, exports.abortError)());
    }
}
exports.ReceivedJob = ReceivedJob;
