"use strict";
// Sends the requests of a Client, and repeats those that fail for a while.
Object.defineProperty(exports, "__esModule", { value: true });
exports.Transport = void 0;
const answer_1 = require("./answer");
const arguments_1 = require("./arguments");
const bytes_1 = require("./bytes");
const caller_1 = require("./caller");
const direct_1 = require("./direct");
const errors_1 = require("./errors");
const exchange_1 = require("./exchange");
const pending_1 = require("./pending");
const places_1 = require("./places");
const signals_1 = require("./signals");
const token_1 = require("./token");
const maxAnswer = 64 << 20;
const slowTransfer = 32 << 10; // bytes that add a second to a request's time
const firstTimeoutMs = 12_000; // a producer answers a small job within 10 s
const slowFailureMs = 1000;
const frozenMs = 1000; // an attempt that outlasts its time-out by so much shows that this process was frozen
const ndjson = "application/x-ndjson";
class Transport {
    #url;
    retryForMs;
    requestTimeoutMs;
    #workerPod = workerPod();
    #headers;
    #token;
    #tokenFile;
    #secrets;
    #fetch;
    #direct;
    #calls;
    repeats; // calls that keep failing must not be ahead of new ones
    constructor(url, options) {
        (0, arguments_1.checkFields)("the options", options, ["retryForMs", "requestTimeoutMs", "headers", "token", "tokenFile", "fetch"]);
        const { retryForMs = 120_000, requestTimeoutMs = 60_000, token, tokenFile } = options;
        (0, arguments_1.need)(/^https?:\/\/[^/?#@]+(\/[^?#]*)?$/i.test(String(url)) && URL.canParse(url), "the URL must have http:// or https:// and a host, and no user, query or fragment");
        (0, arguments_1.need)(typeof retryForMs === "number" && retryForMs >= 0, "retryForMs must be a number from 0");
        (0, arguments_1.need)(typeof requestTimeoutMs === "number" && requestTimeoutMs > 0, "requestTimeoutMs must be a number above 0");
        (0, arguments_1.need)(typeof (options.fetch ?? fetch) === "function", "fetch must be a function");
        this.#url = new URL(url).href.replace(/\/+$/, "");
        this.retryForMs = retryForMs;
        this.requestTimeoutMs = requestTimeoutMs;
        this.#headers = (0, arguments_1.checkHeaders)(options.headers);
        (0, arguments_1.need)([token, tokenFile].every((text) => text === undefined || typeof text === "string"), "token and tokenFile must be strings");
        (0, arguments_1.need)([token, tokenFile, this.#headers.authorization].filter((source) => source !== undefined).length <= 1, "token, tokenFile and an Authorization header exclude each other");
        this.#token = token === undefined ? undefined : (0, token_1.parseToken)("the token", token);
        this.#tokenFile = tokenFile;
        const words = [new URL(url).pathname, ...Object.values(this.#headers)].join(" ").match(/[\p{L}\w.~-]{4,}/gu) ?? [];
        this.#secrets = [...words].sort((a, b) => b.length - a.length);
        this.#fetch = options.fetch;
        this.#calls = this.newPlaces(64);
        this.repeats = this.newPlaces(16);
        for (const name of ["connection", "content-length", "content-type", "host", "transfer-encoding"]) {
            (0, arguments_1.need)(!(name in this.#headers), `the client itself sets the header ${name}`);
        }
    }
    get callsUnderWay() {
        return this.#calls.taken + this.repeats.taken;
    }
    newPlaces(count) {
        return new places_1.Places(count, Math.min(slowFailureMs, this.requestTimeoutMs));
    }
    placesFor(retry) {
        return retry.last ? this.repeats : this.#calls;
    }
    // Repeats an attempt, each time in a place.
    retry(signal, known, attempt) {
        return this.repeat(signal, known, (retry) => this.placesFor(retry).use(signal, () => attempt(retry)));
    }
    // Repeats an attempt that takes its own place. `known` says for the error of a time-out what is known of the job.
    async repeat(signal, known, attempt) {
        let spared = false;
        for (const retry = { since: performance.now(), failures: 0 };; retry.failures++) {
            const began = performance.now();
            try {
                return await attempt(retry);
            }
            catch (failure) {
                if (signal?.aborted && failure === signal.reason) {
                    (0, pending_1.explainTimeout)(failure, () => (retry.last ? `the last request failed: ${retry.last.message}; ${known()}` : known()));
                }
                if (!(failure instanceof answer_1.Temporary))
                    throw failure;
                if (!retry.last)
                    retry.since = Math.max(retry.since, failure.began);
                const late = performance.now() - retry.since >= this.retryForMs;
                const frozen = performance.now() - Math.max(began, failure.began) > this.requestTimeoutMs + frozenMs;
                if (late && frozen && !spared && this.retryForMs > 0)
                    spared = true; // that failure says nothing about the producer
                else if (late || failure.retryAfterMs > this.retryForMs) {
                    throw new errors_1.UnavailableError(`the producer is unavailable: ${failure.message}; ${known()}`, { cause: failure.cause });
                }
                retry.last = failure;
                await (0, signals_1.sleep)(Math.max(Math.min(100 * 1.2 ** retry.failures, 1000), failure.retryAfterMs) * (1 + Math.random() / 4), signal);
            }
        }
    }
    // Makes one request, and reads its whole answer. A small request that is `prompt` is given up early, if there is time to
    // repeat it, because a frozen process, or a proxy before a lost pod, keeps its connection alive.
    async send(method, path, signal, body, own, prompt = false) {
        const direct = this.#fetch || !(0, exchange_1.fetchIsPlain)() ? undefined : (this.#direct ??= await (0, direct_1.directTo)(this.#url));
        // The await also lets a long loop of calls end before the time of its first request begins.
        const token = await (this.#tokenFile === undefined ? this.#token : (0, token_1.readToken)(this.#tokenFile));
        signal?.throwIfAborted();
        const headers = { ...this.#workerPod, ...this.#headers, ...own };
        if (token)
            headers.authorization = `Bearer ${token}`;
        for (const name in headers)
            if (/[^\t -~]/.test(headers[name]))
                headers[name] = (0, bytes_1.latin1)((0, bytes_1.encode)(headers[name]));
        const request = { method, path, headers, body };
        const chunks = [];
        let received = 0;
        const receive = (chunk) => {
            if ((received += chunk.length) <= maxAnswer)
                chunks.push(chunk);
            else
                exchange.abort(new errors_1.WorkpullError(`the answer has more than ${maxAnswer} bytes, so it is not from a producer`));
        };
        const exchange = direct ? direct(request, receive) : (0, exchange_1.withFetch)(this.#fetch ?? fetch, this.#url, request, receive);
        const [began, sent] = [performance.now(), (0, bytes_1.byteLength)(body ?? "")];
        const timeoutMs = Math.min(this.requestTimeoutMs, prompt && this.retryForMs > firstTimeoutMs ? firstTimeoutMs : Infinity);
        let timer;
        const watch = () => {
            const limitMs = timeoutMs + 1000 * Math.floor((sent + received) / slowTransfer);
            const leftMs = Math.ceil(began + limitMs - performance.now());
            if (leftMs > 0)
                timer = setTimeout(watch, Math.min(leftMs, signals_1.maxTimerMs));
            else
                exchange.abort(new Error(`no answer within ${limitMs / 1000}s`));
        };
        watch();
        const forget = (0, signals_1.onAbort)(signal, () => exchange.abort(new Error("aborted")));
        if (signal?.aborted)
            exchange.abort(new Error("aborted")); // by the program's fetch
        try {
            return new answer_1.Answer(await exchange.answer, (0, bytes_1.concat)(chunks), token ? [token, ...this.#secrets] : this.#secrets);
        }
        catch (error) {
            signal?.throwIfAborted();
            if (error instanceof errors_1.WorkpullError || (0, exchange_1.endsPrerendering)(error))
                throw error;
            throw networkFailure((error ?? {}));
        }
        finally {
            clearTimeout(timer);
            forget();
        }
    }
    // Sends one job. It throws unless the answer shows the job.
    async sendJob(job, signal) {
        const prompt = !job.inDoubt && job.body.length < slowTransfer && (0, bytes_1.byteLength)(job.body) < slowTransfer;
        const answer = await this.send("POST", `/v1/jobs?id=${encodeURIComponent(job.id)}`, signal, job.body, job.headers(), prompt);
        return { answer, reply: answer.job(job.id) };
    }
    // Sends the lines of jobs as a batch, and notes which jobs are in doubt. `unread` says why some have no reply.
    async sendLines(jobs, lines, signal, combined) {
        const doubted = jobs.map((job) => job.inDoubt);
        for (const job of jobs)
            job.inDoubt = true; // until its line has a reply
        const prompt = combined !== undefined && !doubted.includes(true);
        const headers = { ...combined, ...(0, caller_1.workerJobHeader)(jobs.map((job) => job.workerJob)), "content-type": ndjson };
        const answer = await this.send("POST", "/v1/batch", signal, lines.join(""), headers, prompt);
        if (!answer.contentType.startsWith(ndjson)) {
            if (answer.status >= 300 && answer.status < 500)
                jobs.forEach((job, i) => (job.inDoubt = doubted[i]));
            if (answer.status === 413)
                return { answer, replies: [] };
            throw answer.failure();
        }
        const { replies, unread } = answer.lines(jobs);
        replies.forEach((reply, i) => (jobs[i].inDoubt = doubted[i] || reply.status >= 500));
        return { answer, replies, unread };
    }
}
exports.Transport = Transport;
function networkFailure(cause) {
    if (/wrong.version.number|packet.length.too.long/i.test(`${cause.code} ${cause.message}`)) {
        return new errors_1.WorkpullError("the server does not speak HTTPS; wanted a URL with http://", { cause });
    }
    if (!/CERT(?!IFICATE)|^UNABLE_TO_VERIFY|^INVALID_(CA|PURPOSE)$/.test(cause.code ?? ""))
        return new answer_1.Temporary(cause);
    return new errors_1.WorkpullError(`the server's certificate is not trusted: ${cause.message}; NODE_EXTRA_CA_CERTS can name its CA`, { cause });
}
// Returns the header by which a handler names its pod, so that its jobs have room in a full backlog.
function workerPod() {
    try {
        const env = (0, caller_1.workerEnvironment)();
        return env ? { "worker-pod": /^[\w.-]{1,253}$/.exec(env.HOSTNAME ?? "")?.[0] ?? "unknown" } : {};
    }
    catch {
        return {}; // Deno can forbid single variables
    }
}
