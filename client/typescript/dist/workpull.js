"use strict";
// Submits jobs to a Workpull producer, and fetches their results. docs/reference/clients.md has the rules.
Object.defineProperty(exports, "__esModule", { value: true });
exports.Client = exports.BatchError = exports.UnavailableError = exports.IdTakenError = exports.RefusedError = exports.WorkpullError = exports.serve = exports.outsideJob = exports.currentJob = exports.setProgress = exports.Unavailable = exports.Snooze = exports.Dead = exports.withBody = exports.byKind = void 0;
const exchange_1 = require("./exchange");
const json_1 = require("./json");
const pending_1 = require("./pending");
const tracing_1 = require("./tracing");
var handler_1 = require("./handler");
Object.defineProperty(exports, "byKind", { enumerable: true, get: function () { return handler_1.byKind; } });
Object.defineProperty(exports, "withBody", { enumerable: true, get: function () { return handler_1.withBody; } });
var outcomes_1 = require("./outcomes");
Object.defineProperty(exports, "Dead", { enumerable: true, get: function () { return outcomes_1.Dead; } });
Object.defineProperty(exports, "Snooze", { enumerable: true, get: function () { return outcomes_1.Snooze; } });
Object.defineProperty(exports, "Unavailable", { enumerable: true, get: function () { return outcomes_1.Unavailable; } });
var progress_1 = require("./progress");
Object.defineProperty(exports, "setProgress", { enumerable: true, get: function () { return progress_1.setProgress; } });
var run_1 = require("./run");
Object.defineProperty(exports, "currentJob", { enumerable: true, get: function () { return run_1.currentJob; } });
Object.defineProperty(exports, "outsideJob", { enumerable: true, get: function () { return run_1.outsideJob; } });
var serve_1 = require("./serve");
Object.defineProperty(exports, "serve", { enumerable: true, get: function () { return serve_1.serve; } });
/** A failed call. */
class WorkpullError extends Error {
    name = "WorkpullError";
}
exports.WorkpullError = WorkpullError;
/** The producer would refuse the same request again. `job` is set if the job's state is the cause. */
class RefusedError extends WorkpullError {
    status;
    error;
    wanted;
    job;
    name = "RefusedError";
    constructor(status, error, wanted, job) {
        super(`${error}; wanted ${wanted}`);
        this.status = status;
        this.error = error;
        this.wanted = wanted;
        this.job = job;
    }
    /** It is "different" for an IdTakenError, and "same" for the submission of a dead or dropped job. */
    get comparison() {
        return this.status !== 409 ? undefined : !this.job ? "different" : "known" in this.job ? "same" : undefined;
    }
}
exports.RefusedError = RefusedError;
/** The id belongs to other work: a job with another body, kind or group. The submitted job does not run, so give it a new id. */
class IdTakenError extends RefusedError {
    name = "IdTakenError";
}
exports.IdTakenError = IdTakenError;
/** The retries are used up. A submitted job may be accepted, so submit it again with the same id. */
class UnavailableError extends WorkpullError {
    name = "UnavailableError";
}
exports.UnavailableError = UnavailableError;
/** Not every job has a receipt. `outcomes` has a receipt or an error for each job, in order and with its id. */
class BatchError extends WorkpullError {
    outcomes;
    name = "BatchError";
    constructor(message, outcomes, options) {
        super(message, options);
        this.outcomes = outcomes;
    }
}
exports.BatchError = BatchError;
const batchJobs = 1000;
const batchBytes = 512 << 10;
const maxHeaders = 64;
const maxAnswer = 64 << 20;
const maxToken = 8 << 10;
const maxTokenFile = 64 << 10;
const slowTransfer = 32 << 10; // bytes that add a second to a request's time
const resultWaitMs = 20_000;
const firstWaitMs = 250; // of a call with a signal
const firstTimeoutMs = 12_000; // a producer answers a small job within 10 s
const maxTimerMs = 2 ** 31 - 1; // a longer timer fires at once
const temporary = [429, 502, 503, 504];
const ndjson = "application/x-ndjson";
const optionNames = ["runAt", "deadline", "timeout", "maxAttempts", "priority", "group"];
/** Calls one producer. A call rejects with a TypeError before it sends anything, and with a WorkpullError afterwards. */
class Client {
    #url;
    #retryForMs;
    #requestTimeoutMs;
    #workerPod = workerPod();
    #headers;
    #token;
    #tokenFile;
    #secrets;
    #fetch;
    constructor(url, options = {}) {
        checkFields("the options", options, ["retryForMs", "requestTimeoutMs", "headers", "token", "tokenFile", "fetch"]);
        const { retryForMs = 120_000, requestTimeoutMs = 60_000, token, tokenFile } = options;
        need(/^https?:\/\/[^/?#@]+(\/[^?#]*)?$/i.test(String(url)) && URL.canParse(url), "the URL must have http:// or https:// and a host, and no user, query or fragment");
        need(typeof retryForMs === "number" && retryForMs >= 0, "retryForMs must be a number from 0");
        need(typeof requestTimeoutMs === "number" && requestTimeoutMs > 0, "requestTimeoutMs must be a number above 0");
        need(typeof (options.fetch ?? fetch) === "function", "fetch must be a function");
        this.#url = new URL(url).href.replace(/\/+$/, "");
        this.#retryForMs = retryForMs;
        this.#requestTimeoutMs = requestTimeoutMs;
        this.#headers = checkHeaders(options.headers);
        need([token, tokenFile].every((text) => text === undefined || typeof text === "string"), "token and tokenFile must be strings");
        need([token, tokenFile, this.#headers.authorization].filter((source) => source !== undefined).length <= 1, "token, tokenFile and an Authorization header exclude each other");
        this.#token = token === undefined ? undefined : parseToken("the token", token);
        this.#tokenFile = tokenFile;
        const words = [new URL(url).pathname, ...Object.values(this.#headers)].join(" ").match(/[\p{L}\w.~-]{4,}/gu) ?? [];
        this.#secrets = [...words].sort((a, b) => b.length - a.length);
        this.#fetch = options.fetch;
        for (const name of ["connection", "content-length", "content-type", "host", "transfer-encoding"]) {
            need(!(name in this.#headers), `the client itself sets the header ${name}`);
        }
    }
    /** Submits a job, and resolves when it is accepted. */
    async submit(job, options) {
        const signal = signalOf(options);
        const sent = new Submission(job);
        const known = () => `job ${JSON.stringify(sent.id)} may or may not be accepted`;
        try {
            return await this.#retry(signal, known, async ({ last }) => {
                sent.inDoubt ||= last !== undefined && last.status !== 429;
                // A frozen process, or a proxy before a lost pod, keeps its connection alive.
                const early = !sent.inDoubt && sent.body.length < slowTransfer && this.#retryForMs > firstTimeoutMs;
                const path = `/v1/jobs?id=${encodeURIComponent(sent.id)}`;
                const answer = await this.#send("POST", path, signal, sent.body, sent.headers(), early ? firstTimeoutMs : Infinity);
                const outcome = sent.outcomeOf(answer.job(sent.id));
                if (outcome instanceof RefusedError)
                    throw outcome;
                return outcome;
            });
        }
        catch (error) {
            if (error instanceof WorkpullError && error !== signal?.reason)
                error.id = sent.id;
            throw error;
        }
    }
    /** Submits jobs in order, and returns their receipts. It rejects with a BatchError unless all are accepted. */
    async submitMany(jobs, options) {
        const signal = signalOf(options);
        const all = [...jobs].map((job, index) => {
            try {
                return new Submission(job);
            }
            catch (cause) {
                throw new TypeError(`the job at index ${index}: ${cause.message}`, { cause });
            }
        });
        let ended;
        const known = () => "the jobs without a receipt may or may not be accepted";
        try {
            for (const lines of batches(all))
                await this.#retry(signal, known, (retry) => this.#sendBatch(lines, retry, signal));
        }
        catch (cause) {
            ended = { cause };
        }
        const outcomes = all.map((job) => job.outcome ?? errorFor(job.id, ended?.cause));
        const failed = outcomes.filter((outcome) => outcome instanceof WorkpullError);
        if (failed.length === 0)
            return outcomes;
        const first = `job ${JSON.stringify(failed[0].id)}: ${failed[0].message}`;
        throw new BatchError(`the submission of ${failed.length} of ${all.length} jobs failed; ${first}`, outcomes, ended);
    }
    /** Returns a job's fields. An unknown id is a RefusedError with the status 404. */
    async get(id, options) {
        const signal = signalOf(options);
        return this.#retry(signal, () => (0, pending_1.describe)(id), async () => (await this.#send("GET", pathOf(id), signal)).job(id));
    }
    /** Waits for a job's end, and returns its result. A dead or dropped job is a RefusedError with the status 410. */
    async result(id, options) {
        const signal = signalOf(options);
        const path = `${pathOf(id)}/result`;
        const began = performance.now();
        let pending;
        const known = () => (0, pending_1.describe)(id, pending);
        for (;;) {
            const asked = performance.now();
            // A signal does not tell when it times out. So the waits grow with the call's time, and the last answer is recent.
            const freshMs = signal ? Math.max(firstWaitMs, (asked - began) / 2) : Infinity;
            const waitMs = Math.floor(Math.min(resultWaitMs, this.#requestTimeoutMs / 2, freshMs));
            const result = await this.#retry(signal, known, async (retry) => {
                // A repeated request is not held, so all its time counts.
                let answer = retry.last ? undefined : await this.#send("GET", `${path}?wait=${waitMs / 1000}s`, signal).finally(() => {
                    retry.since = Math.min(performance.now(), asked + waitMs);
                });
                const tooManyWait = answer?.status === 429 && answer.error() instanceof RefusedError;
                if (!answer || tooManyWait)
                    answer = await this.#send("GET", path, signal);
                const { status, body, contentType } = answer;
                if (status === 200 || status === 204) {
                    return { body, contentType, text: () => decode(body), json: () => JSON.parse(decode(body)) };
                }
                pending = answer.job(id);
            });
            if (result)
                return result;
            await sleep(asked + Math.min(waitMs, 1000) - performance.now(), signal);
        }
    }
    /** Cancels a job. It returns the state: "dropped", or "running" until the handler stops. */
    async cancel(id, options) {
        const signal = signalOf(options);
        return this.#retry(signal, () => (0, pending_1.describe)(id), async () => (await this.#send("POST", `${pathOf(id)}/cancel`, signal)).job(id).state);
    }
    // Sends the undecided lines once, and notes their outcomes. It throws unless all are then decided.
    async #sendBatch(lines, retry, signal) {
        const open = lines.filter(({ job }) => !job.outcome);
        const jobs = open.map(({ job }) => job);
        const doubted = jobs.map((job) => job.inDoubt);
        for (const job of jobs)
            job.inDoubt = true; // until its line has a reply
        const answer = await this.#send("POST", "/v1/batch", signal, concat(open.map(({ bytes }) => bytes)), { "content-type": ndjson });
        if (answer.status === 413) {
            const error = answer.error();
            for (const job of jobs)
                job.outcome = errorFor(job.id, error);
            return;
        }
        if (!answer.contentType.startsWith(ndjson)) {
            if (answer.status === 429)
                jobs.forEach((job, i) => (job.inDoubt = doubted[i]));
            throw answer.failure();
        }
        const { replies, unread } = answer.lines(jobs);
        let cause = unread;
        for (const [i, reply] of replies.entries()) {
            const job = jobs[i];
            job.inDoubt = doubted[i] || reply.status >= 500;
            if (temporary.includes(reply.status)) {
                cause ??= refusal(reply.status, reply);
                continue;
            }
            job.outcome = reply.status < 300 ? job.outcomeOf(reply) : Object.assign(refusal(reply.status, reply), { id: job.id });
            retry.since = performance.now();
            retry.failures = 0;
        }
        if (cause)
            throw new Temporary(cause, answer);
    }
    // Repeats an attempt. `known` says for the error of a time-out what is known of the job.
    async #retry(signal, known, attempt) {
        for (const retry = { since: performance.now(), failures: 0 };; retry.failures++) {
            try {
                return await attempt(retry);
            }
            catch (failure) {
                if (signal?.aborted && failure === signal.reason) {
                    (0, pending_1.explainTimeout)(failure, () => (retry.last ? `the last request failed: ${retry.last.message}; ${known()}` : known()));
                }
                if (!(failure instanceof Temporary))
                    throw failure;
                if (performance.now() - retry.since >= this.#retryForMs || failure.retryAfterMs > this.#retryForMs) {
                    throw new UnavailableError(`the producer is unavailable: ${failure.message}; ${known()}`, { cause: failure.cause });
                }
                retry.last = failure;
                await sleep(Math.max(Math.min(100 * 1.2 ** retry.failures, 1000), failure.retryAfterMs) * (1 + Math.random() / 4), signal);
            }
        }
    }
    // Makes one request, and reads its whole answer.
    async #send(method, path, signal, body, own, timeoutMs = Infinity) {
        const token = this.#tokenFile === undefined ? this.#token : await readToken(this.#tokenFile);
        signal?.throwIfAborted();
        const headers = { ...this.#workerPod, ...this.#headers, ...own };
        if (token)
            headers.authorization = `Bearer ${token}`;
        for (const name of Object.keys(headers))
            headers[name] = latin1(encode(headers[name])); // fetch sends a byte for each character
        const request = new exchange_1.Exchange();
        const began = performance.now();
        let received = 0;
        let timer;
        const watch = () => {
            const limitMs = Math.min(this.#requestTimeoutMs, timeoutMs) + 1000 * Math.floor(((body?.length ?? 0) + received) / slowTransfer);
            const leftMs = began + limitMs - performance.now();
            if (leftMs > 0)
                timer = setTimeout(watch, Math.min(leftMs, maxTimerMs));
            else
                request.abort(new Error(`no answer within ${limitMs / 1000}s`));
        };
        watch();
        const forget = onAbort(signal, () => request.abort(new Error("aborted")));
        try {
            const response = await request.fetch(this.#url + path, { method, headers, body, redirect: "manual" }, this.#fetch);
            const chunks = [];
            for await (const chunk of response.body ?? []) {
                received += chunk.length;
                if (received > maxAnswer)
                    throw new WorkpullError(`the answer has more than ${maxAnswer} bytes, so it is not from a producer`);
                chunks.push(chunk);
            }
            return new Answer(response, concat(chunks), token ? [token, ...this.#secrets] : this.#secrets);
        }
        catch (error) {
            signal?.throwIfAborted();
            throw error instanceof WorkpullError ? error : networkFailure(request.reason ?? error);
        }
        finally {
            clearTimeout(timer);
            forget();
            request.end();
        }
    }
}
exports.Client = Client;
/** A checked and encoded job, and what a call has learned about it. */
class Submission {
    id;
    kind;
    body;
    contentType;
    header;
    options = {};
    inDoubt = false; // an earlier request may have created the job
    outcome;
    constructor(job) {
        checkFields("a job", job, ["json", "body", "id", "contentType", "headers", ...optionNames]);
        job = Object.fromEntries(Object.entries(job).filter(([name, value]) => value !== null || name === "json")); // null is absent
        need((job.json === undefined) !== (job.body === undefined), "a job needs exactly one of json and body");
        const body = job.body === undefined ? (0, json_1.toJson)(job.json, "body") : job.body;
        need(typeof body === "string" || is(body, "Uint8Array"), "body must be a string or a Uint8Array; use json for other values");
        this.id = job.id === undefined ? newId() : checkId(job.id);
        this.kind = job.body === undefined ? "json" : typeof body === "string" ? "text" : "base64";
        this.body = typeof body === "string" ? encode(body) : new Uint8Array(body);
        const usual = { json: "application/json", text: "text/plain; charset=utf-8", base64: "" }[this.kind];
        this.contentType = checkValue("contentType", job.contentType || usual);
        this.header = checkHeaders(job.headers);
        // As a header of the request, it would be doubled by the instrumentation of fetch, and a producer would ignore both.
        if (!this.header.traceparent && Object.keys(this.header).length <= maxHeaders - 2)
            Object.assign(this.header, (0, tracing_1.currentTrace)());
        for (const name of optionNames) {
            if (job[name] !== undefined)
                this.options[name] = checkOption(name, job[name]);
        }
    }
    headers() {
        const headers = this.contentType ? { "content-type": this.contentType } : {};
        for (const [name, value] of Object.entries(this.options))
            headers[`workpull-${name.replace(/[A-Z]/, "-$&").toLowerCase()}`] = String(value);
        for (const [name, value] of Object.entries(this.header))
            headers[`workpull-header-${name}`] = value;
        return headers;
    }
    line() {
        const body = this.kind === "base64" ? btoa(latin1(this.body)) : new TextDecoder("utf-8", { ignoreBOM: true }).decode(this.body);
        const fields = JSON.stringify({ id: this.id, contentType: this.contentType, header: this.header, ...this.options });
        return encode(`${fields.slice(0, -1)},"${this.kind}":${this.kind === "json" ? body : JSON.stringify(body)}}\n`);
    }
    /** Reads an answer that accepts the job. A producer also accepts other work under a known id, until it is upgraded. */
    outcomeOf({ state, known, sameBody, warnings }) {
        const { id } = this;
        if (known && !sameBody) {
            const error = `the id ${JSON.stringify(id)} belongs to a job that is not shown to be the same work`;
            return Object.assign(new IdTakenError(409, error, "a new id for new work"), { id });
        }
        const receipt = { id, state, known: known === true && !this.inDoubt, warnings: warnings ?? [] };
        // The property is not enumerable, because programs compare receipts with objects that they build.
        return receipt.known ? Object.defineProperty(receipt, "comparison", { value: "same" }) : receipt;
    }
}
function* batches(jobs) {
    let lines = [];
    let size = 0;
    for (const job of jobs) {
        const bytes = job.line();
        if (lines.length === batchJobs || (size > 0 && size + bytes.length > batchBytes)) {
            yield lines;
            [lines, size] = [[], 0];
        }
        lines.push({ job, bytes });
        size += bytes.length;
    }
    if (size > 0)
        yield lines;
}
class Answer {
    response;
    body;
    secrets;
    status;
    contentType;
    constructor(response, body, secrets) {
        this.response = response;
        this.body = body;
        this.secrets = secrets;
        this.status = response.status;
        this.contentType = response.headers.get("content-type") ?? "";
    }
    job(id) {
        const reply = parse(decode(this.body));
        if (this.status >= 300 || !reply || !names(reply, id))
            throw this.failure();
        return reply;
    }
    /** Returns the replies to the lines that the producer has read, and a cause unless those are all. */
    lines(jobs) {
        const replies = decode(this.body).trimEnd().split("\n").map(parse);
        const totals = replies.pop();
        if (!totals || totals.line || !replies.every((reply) => reply !== undefined)) {
            return { replies: [], unread: new WorkpullError("the answer is incomplete") };
        }
        const valid = (reply, i) => reply.line === i + 1 && (reply.status < 300 ? names(reply, jobs[i].id) : refuses(reply));
        const least = totals.unreadFrom ? 1 : jobs.length;
        if (replies.length < least || replies.length > jobs.length || !replies.every(valid))
            throw this.failure();
        // With unreadFrom, the last reply stands for the rest, as after a slow upload.
        return { replies, unread: totals.unreadFrom ? new WorkpullError(replies.pop()?.error) : undefined };
    }
    refusal() {
        const reply = this.status >= 400 && parse(decode(this.body));
        return reply && refuses(reply) ? refusal(this.status, reply) : undefined;
    }
    /** Tells an unknown path from an unknown job, which has the same status. */
    lacksRoute() {
        const refused = this.refusal();
        return refused?.status === 405 || (refused?.status === 404 && refused.error.startsWith("path "));
    }
    error() {
        if (this.lacksRoute())
            return new WorkpullError("the producer has no such route: check the URL's path, or upgrade the producer");
        if (this.status === 431)
            return new WorkpullError("the request's id, options and headers are too large (431); wanted at most 64 KiB in all");
        return this.refusal() ?? new WorkpullError(`a server that is no producer answered ${this.status}: ${this.excerpt()}`);
    }
    excerpt() {
        let text = this.response.headers.get("location")?.split("?")[0] || decode(this.body);
        for (const secret of this.secrets)
            text = text.replaceAll(secret, "***"); // an error page can repeat the request's path and headers
        return JSON.stringify(text.slice(0, 1000).replace(/\s+/g, " ").trim().slice(0, 100));
    }
    failure() {
        const noPod = this.status === 500 && !this.refusal(); // as some proxies say it
        return temporary.includes(this.status) || noPod ? new Temporary(this.error(), this) : this.error();
    }
}
function parse(text) {
    try {
        return JSON.parse(text) ?? undefined;
    }
    catch {
        return undefined;
    }
}
const names = (reply, id) => reply.id === id && typeof reply.state === "string";
const refuses = (reply) => [reply.error, reply.wanted].every((text) => typeof text === "string" && text !== "");
function refusal(status, { error, wanted, ...rest }) {
    const job = rest;
    delete job.line;
    delete job.status;
    if (job.state)
        return new RefusedError(status, error, wanted, job);
    return new (status === 409 ? IdTakenError : RefusedError)(status, error, wanted); // a taken id is the only conflict that shows no job
}
/** A failure after which the request is repeated. */
class Temporary extends Error {
    status;
    retryAfterMs;
    constructor(cause, answer) {
        super(cause instanceof RefusedError ? cause.error : cause.message || cause.code, { cause });
        this.status = answer?.status;
        this.retryAfterMs = 1000 * Number(answer?.response.headers.get("retry-after")?.match(/^\d+$/)?.[0] ?? 0);
    }
}
function networkFailure(error) {
    // The error of fetch itself says only "fetch failed".
    const cause = (error?.cause ?? error ?? {});
    if (/^ERR_SSL_(WRONG_VERSION_NUMBER|PACKET_LENGTH_TOO_LONG)$/.test(cause.code ?? "")) {
        return new WorkpullError("the server does not speak HTTPS; wanted a URL with http://", { cause });
    }
    if (!/CERT(?!IFICATE)|^UNABLE_TO_VERIFY|^INVALID_(CA|PURPOSE)$/.test(cause.code ?? ""))
        return new Temporary(cause);
    return new WorkpullError(`the server's certificate is not trusted: ${cause.message}; NODE_EXTRA_CA_CERTS can name its CA`, { cause });
}
/** Copies an error that several jobs share, so that it can have the id of one. */
function errorFor(id, error) {
    if (error instanceof RefusedError)
        return Object.assign(new RefusedError(error.status, error.error, error.wanted, error.job), { id });
    const { message, cause } = error instanceof WorkpullError ? error : { message: String(error), cause: error };
    return Object.assign(new (error instanceof UnavailableError ? UnavailableError : WorkpullError)(message, { cause }), { id });
}
function need(condition, message) {
    if (!condition)
        throw new TypeError(message);
}
/** Unlike instanceof, it also knows the values of another realm, such as Jest's. */
const is = (value, type) => Object.prototype.toString.call(value) === `[object ${type}]`;
function checkFields(what, value, known) {
    need(is(value, "Object"), `${what} must be a plain object`);
    const unknown = Object.keys(value).find((name) => !known.includes(name));
    if (unknown !== undefined)
        throw new TypeError(`unknown field "${unknown}" in ${what}; wanted only ${known.join(", ")}`);
}
function signalOf(options = {}) {
    checkFields("the call's options", options, ["signal"]);
    need(!options.signal || is(options.signal, "AbortSignal"), "signal must be an AbortSignal");
    return options.signal;
}
/** Returns a UUID of version 7. It begins with the time, which keeps the queue's index fast. */
function newId() {
    const now = Date.now().toString(16).padStart(12, "0");
    return `${now.slice(0, 8)}-${now.slice(8)}-7${crypto.randomUUID().slice(15)}`;
}
function checkId(id) {
    need(typeof id === "string", `an id must be a string, not ${typeof id}`);
    need(!/^$|(^|\/)\.\.?(\/|$)|\p{Surrogate}/u.test(id), `the id is ${JSON.stringify(id)}; wanted one that is not empty, and has no path segment "." or ".."`);
    return id;
}
const pathOf = (id) => `/v1/jobs/${encodeURIComponent(checkId(id))}`;
/** Checks a header's value. The errors do not quote it, because it may be a secret. */
function checkValue(name, value) {
    need(typeof value === "string", `${name} must be a string, not ${typeof value}`);
    need(!/[^\t -~\x80-\u{10ffff}]|\p{Surrogate}/u.test(value), `${name} has a control character or a lone surrogate; wanted one line of text`);
    return value;
}
function checkHeaders(headers = {}) {
    need(is(headers, "Object"), "headers must be a plain object");
    const checked = new Map();
    for (const [name, value] of Object.entries(headers)) {
        need(/^[\w!#$%&'*+.^`|~-]+$/.test(name) && !checked.has(name.toLowerCase()), "a header name is invalid or repeated; wanted ASCII letters, digits and hyphens");
        checked.set(name.toLowerCase(), checkValue(`the header ${name}`, value));
    }
    return Object.fromEntries(checked);
}
/** Returns the first line that is neither empty nor a comment. */
function parseToken(source, text) {
    const token = text.split("\n").map((line) => line.trim()).find((line) => line && !line.startsWith("#")); // trim also drops a BOM
    need(token !== undefined, `${source} is empty; wanted a ServiceAccount token or an API key`);
    need(token.length <= maxToken && !/[^!-~]/.test(token), `${source} is invalid; wanted at most 8 KiB of ASCII, without spaces or "Bearer", and not UTF-16`);
    return token;
}
// Returns the header by which a handler names its pod, so that its jobs have room in a full backlog.
function workerPod() {
    try {
        if (!process.env?.WORKPULL_CONCURRENCY && !process.env?.WORKPULL_JOB_ID)
            return {};
        return { "worker-pod": /^[\w.-]{1,253}$/.exec(process.env.HOSTNAME ?? "")?.[0] ?? "unknown" };
    }
    catch {
        return {}; // the runtime has no environment, or forbids reading it
    }
}
async function readToken(path) {
    try {
        const files = (await (0, exchange_1.builtin)("node:fs/promises"));
        const info = await files.stat(path);
        need(info.isFile() && info.size <= maxTokenFile, "the token file is invalid; wanted a regular file of at most 64 KiB");
        return parseToken("the token file", decode(await files.readFile(path)));
    }
    catch (error) {
        const { code, message } = error; // Node's message has the path, which may be a token in the wrong option
        throw new WorkpullError(code ? `the token file cannot be read: ${code}` : message);
    }
}
function checkOption(name, value) {
    if (name === "priority" || name === "group")
        return checkValue(name, value);
    if (name === "maxAttempts") {
        need(Number.isInteger(value), "maxAttempts must be an integer");
        return value;
    }
    if (name !== "timeout" && is(value, "Date")) {
        need(!Number.isNaN(Number(value)), `${name} is an Invalid Date`);
        return value.toISOString();
    }
    need(typeof value === "string" && /^-?(\d+(\.\d+)?([nuµm]?s|m|h))+$/.test(value), `${name} must be ${name === "timeout" ? "" : "a Date or "}a duration such as "90s" or "1h30m"`);
    return value;
}
// All calls with one signal share a listener, because Node warns about more than ten.
const listeners = new WeakMap();
const notify = (event) => listeners.get(event.target)?.forEach((listener) => listener());
/** Adds a listener, and returns a function that removes it. */
function onAbort(signal, listener) {
    if (!signal)
        return () => { };
    const all = listeners.get(signal) ?? new Set();
    listeners.set(signal, all.add(listener));
    signal.addEventListener("abort", notify);
    return () => {
        all.delete(listener);
        if (all.size === 0)
            signal.removeEventListener("abort", notify);
    };
}
/** Waits for a time, or until the signal is aborted. */
function sleep(ms, signal) {
    return new Promise((resolve) => {
        const wake = () => {
            clearTimeout(timer);
            forget();
            resolve();
        };
        const timer = setTimeout(wake, signal?.aborted ? 0 : Math.min(Math.max(ms, 0), maxTimerMs));
        const forget = onAbort(signal, wake);
    });
}
const encode = (text) => new TextEncoder().encode(text);
const decode = (bytes) => new TextDecoder().decode(bytes);
function latin1(bytes) {
    let text = "";
    for (let i = 0; i < bytes.length; i += 4096)
        text += String.fromCharCode(...bytes.subarray(i, i + 4096));
    return text;
}
function concat(chunks) {
    const all = new Uint8Array(chunks.reduce((size, chunk) => size + chunk.length, 0));
    let at = 0;
    for (const chunk of chunks) {
        all.set(chunk, at);
        at += chunk.length;
    }
    return all;
}
