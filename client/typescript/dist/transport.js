"use strict";
// Sends the requests of a Client, and repeats those that fail for a while.
Object.defineProperty(exports, "__esModule", { value: true });
exports.Transport = exports.slowTransfer = void 0;
const answer_1 = require("./answer");
const arguments_1 = require("./arguments");
const bytes_1 = require("./bytes");
const errors_1 = require("./errors");
const exchange_1 = require("./exchange");
const pending_1 = require("./pending");
const signals_1 = require("./signals");
const token_1 = require("./token");
const maxAnswer = 64 << 20;
exports.slowTransfer = 32 << 10; // bytes that add a second to a request's time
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
        for (const name of ["connection", "content-length", "content-type", "host", "transfer-encoding"]) {
            (0, arguments_1.need)(!(name in this.#headers), `the client itself sets the header ${name}`);
        }
    }
    // Repeats an attempt. `known` says for the error of a time-out what is known of the job.
    async retry(signal, known, attempt) {
        for (const retry = { since: performance.now(), failures: 0 };; retry.failures++) {
            try {
                return await attempt(retry);
            }
            catch (failure) {
                if (signal?.aborted && failure === signal.reason) {
                    (0, pending_1.explainTimeout)(failure, () => (retry.last ? `the last request failed: ${retry.last.message}; ${known()}` : known()));
                }
                if (!(failure instanceof answer_1.Temporary))
                    throw failure;
                if (performance.now() - retry.since >= this.retryForMs || failure.retryAfterMs > this.retryForMs) {
                    throw new errors_1.UnavailableError(`the producer is unavailable: ${failure.message}; ${known()}`, { cause: failure.cause });
                }
                retry.last = failure;
                await (0, signals_1.sleep)(Math.max(Math.min(100 * 1.2 ** retry.failures, 1000), failure.retryAfterMs) * (1 + Math.random() / 4), signal);
            }
        }
    }
    // Makes one request, and reads its whole answer.
    async send(method, path, signal, body, own, timeoutMs = Infinity) {
        const token = this.#tokenFile === undefined ? this.#token : await (0, token_1.readToken)(this.#tokenFile);
        signal?.throwIfAborted();
        const headers = { ...this.#workerPod, ...this.#headers, ...own };
        if (token)
            headers.authorization = `Bearer ${token}`;
        for (const name of Object.keys(headers))
            headers[name] = (0, bytes_1.latin1)((0, bytes_1.encode)(headers[name])); // fetch sends a byte for each character
        const request = new exchange_1.Exchange();
        const began = performance.now();
        let received = 0;
        let timer;
        const watch = () => {
            const limitMs = Math.min(this.requestTimeoutMs, timeoutMs) + 1000 * Math.floor(((body?.length ?? 0) + received) / exports.slowTransfer);
            const leftMs = began + limitMs - performance.now();
            if (leftMs > 0)
                timer = setTimeout(watch, Math.min(leftMs, signals_1.maxTimerMs));
            else
                request.abort(new Error(`no answer within ${limitMs / 1000}s`));
        };
        watch();
        const forget = (0, signals_1.onAbort)(signal, () => request.abort(new Error("aborted")));
        try {
            const response = await request.fetch(this.#url + path, { method, headers, body, redirect: "manual" }, this.#fetch);
            const chunks = [];
            for await (const chunk of response.body ?? []) {
                received += chunk.length;
                if (received > maxAnswer)
                    throw new errors_1.WorkpullError(`the answer has more than ${maxAnswer} bytes, so it is not from a producer`);
                chunks.push(chunk);
            }
            return new answer_1.Answer(response, (0, bytes_1.concat)(chunks), token ? [token, ...this.#secrets] : this.#secrets);
        }
        catch (error) {
            signal?.throwIfAborted();
            throw error instanceof errors_1.WorkpullError ? error : networkFailure(request.reason ?? error);
        }
        finally {
            clearTimeout(timer);
            forget();
            request.end();
        }
    }
}
exports.Transport = Transport;
function networkFailure(error) {
    // The error of fetch itself says only "fetch failed".
    const cause = (error?.cause ?? error ?? {});
    if (/^ERR_SSL_(WRONG_VERSION_NUMBER|PACKET_LENGTH_TOO_LONG)$/.test(cause.code ?? "")) {
        return new errors_1.WorkpullError("the server does not speak HTTPS; wanted a URL with http://", { cause });
    }
    if (!/CERT(?!IFICATE)|^UNABLE_TO_VERIFY|^INVALID_(CA|PURPOSE)$/.test(cause.code ?? ""))
        return new answer_1.Temporary(cause);
    return new errors_1.WorkpullError(`the server's certificate is not trusted: ${cause.message}; NODE_EXTRA_CA_CERTS can name its CA`, { cause });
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
