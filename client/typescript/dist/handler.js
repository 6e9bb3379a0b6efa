"use strict";
// Calls a handler, and tells what its return value or exception means.
Object.defineProperty(exports, "__esModule", { value: true });
exports.quote = exports.messageOf = exports.isError = exports.textAnswer = exports.Failure = void 0;
exports.byKind = byKind;
exports.withBody = withBody;
exports.call = call;
const json_1 = require("./json");
const mask_1 = require("./mask");
const outcomes_1 = require("./outcomes");
const received_1 = require("./received");
const tracing_1 = require("./tracing");
/** Fails the attempt with exactly this message, and without a stack. */
class Failure extends Error {
}
exports.Failure = Failure;
/** Returns a handler that calls the one for the job's header "kind". Another kind fails the attempt. */
function byKind(handlers) {
    const known = new Map(Object.entries(handlers));
    if (known.size === 0 || [...known].some(([kind, handler]) => !kind || typeof handler !== "function")) {
        throw new TypeError("byKind needs at least one kind, and each needs a name and a function");
    }
    const wanted = `wanted one of ${[...known.keys()].sort().map(exports.quote).join(", ")}`;
    return (job) => {
        const { kind } = job.headers;
        if (!kind)
            throw new Failure(`the job has no header "kind"; ${wanted}`);
        const handler = known.get(kind);
        if (!handler)
            throw new Failure(`unknown kind ${(0, exports.quote)(kind)}; ${wanted}`);
        return handler(job);
    };
}
/** Returns a handler that also gets the JSON body, as a function or a schema such as Zod's returns it. If that throws, the job is dead. */
function withBody(schema, handler) {
    const parse = typeof schema !== "function" && typeof schema?.parse === "function" ? schema.parse.bind(schema) : schema;
    if (typeof parse !== "function" || typeof handler !== "function") {
        throw new TypeError("withBody needs a function or a schema with the method parse, and then a handler");
    }
    return async (job) => {
        const json = job.json();
        let body;
        try {
            const parsed = parse(json);
            body = typeof parsed?.then === "function" ? await parsed : parsed; // the handler starts at once if it can
        }
        catch (cause) {
            throw new outcomes_1.Dead(`the body is invalid: ${(0, exports.messageOf)(cause)}`, { cause });
        }
        return handler(job, body);
    };
}
const maxReason = 4000; // characters; the agent keeps 1 KiB
const maxCauses = 4;
const maxSnooze = 1e9; // seconds; the agent warns of more than a day
const resultErrorIntervalMs = 60_000; // between two messages, because every job can have the fault
const textAnswer = (status, body) => ({ status, body, contentType: "text/plain; charset=utf-8" });
exports.textAnswer = textAnswer;
/**
 * Calls a handler inside its hook, and resolves when both have ended. It never rejects. A hook can replace the outcome
 * with an exception. It cannot hide one, because that would confirm a job that has failed.
 */
async function call(handler, job, around) {
    let ending;
    let called;
    const fail = (error) => (ending = { answer: answerToError(job, error), error });
    const callHandler = async () => {
        try {
            let value = await handler(job);
            if (typeof value === "object" && (0, json_1.typeOf)(value).endsWith("Generator"))
                value = await itemsOf(value);
            job.noteEnd();
            if (job.disturbed)
                throw (0, received_1.abortError)(); // the attempt does not count, so a hook must not commit it
            if (job.inDoubt)
                throw new outcomes_1.Snooze(1);
            const answer = answerToResult(job, value);
            ending = { answer: answer instanceof Promise ? await answer : answer };
            return value;
        }
        catch (thrown) {
            job.noteEnd();
            const error = job.inDoubt && !job.disturbed ? new outcomes_1.Snooze(1) : thrown;
            fail(error);
            throw error;
        }
    };
    const callHook = async (hook) => {
        await hook(job, () => {
            (called ??= callHandler()).catch(() => { }); // the hook may not await it
            return called;
        });
        await (called ?? Promise.reject(new Failure("the hook around has not called run; wanted (job, run) => run()")));
    };
    try {
        await (0, tracing_1.inSpan)(job, around ? () => callHook(around) : callHandler);
    }
    catch (error) {
        await called?.catch(() => { });
        if (!ending || !("error" in ending) || !Object.is(ending.error, error))
            return fail(error);
    }
    return ending;
}
/** Does the work that a function has left in a generator. */
async function itemsOf(generator) {
    const items = [];
    for await (const item of generator)
        items.push(item);
    return items;
}
const bytesAnswer = (body, type = "") => ({ status: 200, body, contentType: type || "application/octet-stream" });
/** A value that cannot be encoded costs only the result. */
function answerToResult(job, value) {
    if (value === undefined || value === null)
        return { status: 200 };
    if (typeof value === "string")
        return (0, exports.textAnswer)(200, value);
    const type = (0, json_1.typeOf)(value);
    try {
        if (isResult(value))
            return bytesAnswer(value.body, value.contentType);
        if (type === "Uint8Array")
            return bytesAnswer(value);
        if (type === "ArrayBuffer")
            return bytesAnswer(new Uint8Array(value));
        if (type !== "Blob" && type !== "File")
            return { status: 200, body: (0, json_1.toJson)(value, "result"), contentType: "application/json" };
        return value.arrayBuffer().then((bytes) => bytesAnswer(new Uint8Array(bytes), value.type), (error) => withoutResult(job, error));
    }
    catch (error) {
        return withoutResult(job, error);
    }
}
let resultErrorLoggedAt = -Infinity;
function withoutResult(job, error) {
    let resultError = "its encoding threw a value that cannot be shown";
    try {
        resultError = (0, exports.messageOf)(error).replace(/[\p{Cc}\s]+/gu, " ").trim() || resultError;
        if (performance.now() - resultErrorLoggedAt >= resultErrorIntervalMs) {
            resultErrorLoggedAt = performance.now();
            console.error(`job ${(0, exports.quote)(job.id)} is done, but its result cannot be encoded: ${resultError}`);
        }
    }
    catch {
        // The job is done even if the user's logging fails.
    }
    return { status: 200, resultError };
}
/** Knows what Client.result returns, so that a job can pass on the result of another. */
function isResult(value) {
    return typeof value.json === "function" && typeof value.contentType === "string" && (0, json_1.typeOf)(value.body) === "Uint8Array";
}
/** Returns the answer for an exception, and logs a failure. After the job's processes were ended, an exception is no news. */
function answerToError(job, error) {
    try {
        const meant = (0, outcomes_1.meaningOf)(error);
        if (meant?.status === 422)
            return (0, exports.textAnswer)(422, shorten((0, mask_1.mask)(String(meant.error.message)), maxReason).trim() || "the handler declared the job dead");
        if (meant && meant.status !== 590) {
            const retryAfter = Math.ceil(Math.min(Math.max(meant.seconds, 1), maxSnooze));
            return meant.status === 503 ? { ...(0, exports.textAnswer)(503, describe(meant.error.cause ?? meant.error)), retryAfter } : { status: 429, retryAfter };
        }
        if (error instanceof Failure)
            return (0, exports.textAnswer)(500, (0, exports.messageOf)(error));
        const stopped = job.lost || (job.canceled && (0, exports.isError)(error) && error.name === "AbortError");
        if (!stopped) {
            console.error("job %s failed in attempt %d:", (0, exports.quote)(job.id), job.attempt, (0, mask_1.withoutSecrets)(error));
            job.keepLog(error);
        }
        return { ...(0, exports.textAnswer)(500, describe(meant?.error ?? error)), broken: meant !== undefined };
    }
    catch {
        return (0, exports.textAnswer)(500, "the handler threw a value that cannot be shown");
    }
}
const isError = (value) => value instanceof Error || (0, json_1.typeOf)(value) === "Error";
exports.isError = isError;
/** Names an exception, its line in the application, and its causes. */
function describe(error) {
    if (!(0, exports.isError)(error))
        return `the handler threw ${show(error)}`;
    const parts = [];
    for (let cause = error; cause !== undefined && parts.length < maxCauses;) {
        if (!(0, exports.isError)(cause))
            return [...parts, show(cause)].join("; caused by ");
        const line = lineOf(cause);
        parts.push([cause.name, (0, exports.messageOf)(cause)].filter(Boolean).join(": ") + (line ? ` (${line})` : ""));
        cause = cause.cause ?? cause.errors?.[0];
    }
    return parts.join("; caused by ");
}
/** Returns the innermost line outside of packages, as in "tasks.js:7". Without one, it returns the innermost outside of Node.js. */
function lineOf(error) {
    const frames = [...String(error.stack).slice(-maxReason).matchAll(/^ +at (?!.*node:).*?([^/\\ (]+:\d+):\d+\)?$/gm)];
    return (frames.find(([frame]) => !/[/\\](node_modules|(workpull|typescript)[/\\]dist)[/\\]/.test(frame)) ?? frames[0])?.[1];
}
const messageOf = (error) => ((0, exports.isError)(error) ? shorten((0, mask_1.mask)(String(error.message)), maxReason) : show(error));
exports.messageOf = messageOf;
const quote = (text) => shorten(JSON.stringify(text), 100);
exports.quote = quote;
function show(value) {
    if (typeof value === "number" || typeof value === "bigint")
        return String(value);
    return shorten((0, mask_1.mask)(JSON.stringify(value) ?? typeof value), maxReason);
}
function shorten(text, most) {
    return text.length <= most ? text : `${text.slice(0, most / 2)} … ${text.slice(-most / 2)}`;
}
