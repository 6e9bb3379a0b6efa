"use strict";
// What a handler gets, and what its return value or exception means.
Object.defineProperty(exports, "__esModule", { value: true });
exports.textAnswer = exports.Snooze = exports.Dead = void 0;
exports.byKind = byKind;
exports.withBody = withBody;
exports.run = run;
/** Throw it if the job can never succeed. The job is dead at once, with this message as its reason. */
class Dead extends Error {
    name = "Dead";
}
exports.Dead = Dead;
/** Throw it to run the job again after a time from 1 s to 24 h. That spends no attempt. */
class Snooze extends Error {
    seconds;
    name = "Snooze";
    constructor(seconds) {
        super(`snoozed for ${seconds} s`);
        this.seconds = seconds;
        if (typeof seconds !== "number" || Number.isNaN(seconds))
            throw new TypeError(`Snooze got ${show(seconds)}; wanted seconds`);
    }
}
exports.Snooze = Snooze;
/** Fails the attempt with exactly this message, and without a stack. */
class Failure extends Error {
}
/** Returns a handler that calls the one for the job's header "kind". Another kind fails the attempt. */
function byKind(handlers) {
    const known = new Map(Object.entries(handlers));
    if (known.size === 0 || [...known].some(([kind, handler]) => !kind || typeof handler !== "function")) {
        throw new TypeError("byKind needs at least one kind, and each needs a name and a function");
    }
    const wanted = `wanted one of ${[...known.keys()].sort().map(quote).join(", ")}`;
    return (job) => {
        const { kind } = job.headers;
        if (!kind)
            throw new Failure(`the job has no header "kind"; ${wanted}`);
        const handler = known.get(kind);
        if (!handler)
            throw new Failure(`unknown kind ${quote(kind)}; ${wanted}`);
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
            body = await parse(json);
        }
        catch (cause) {
            throw new Dead(`the body is invalid: ${messageOf(cause)}`, { cause });
        }
        return handler(job, body);
    };
}
const maxReason = 4000; // characters; the agent keeps 1 KiB
const maxCauses = 4;
const maxSnooze = 1e9; // seconds; the agent warns of more than a day
const textAnswer = (status, body) => ({ status, body, contentType: "text/plain; charset=utf-8" });
exports.textAnswer = textAnswer;
/** Resolves when the handler has stopped. It never rejects. */
async function run(handler, job) {
    try {
        return await answerToResult(await handler(job));
    }
    catch (error) {
        try {
            return answerToError(job, error);
        }
        catch {
            return (0, exports.textAnswer)(500, "the handler threw a value that cannot be shown");
        }
    }
}
/** Unlike instanceof, it also knows the values of another realm. */
const typeOf = (value) => Object.prototype.toString.call(value).slice(8, -1);
async function answerToResult(value) {
    if (value === undefined || value === null)
        return { status: 200 };
    if (typeof value === "string")
        return (0, exports.textAnswer)(200, value);
    const bytes = (body, type = "") => ({ status: 200, body, contentType: type || "application/octet-stream" });
    try {
        if (isResult(value))
            return bytes(value.body, value.contentType);
        switch (typeOf(value)) {
            case "Uint8Array":
                return bytes(value);
            case "ArrayBuffer":
                return bytes(new Uint8Array(value));
            case "Blob":
            case "File":
                return bytes(new Uint8Array(await value.arrayBuffer()), value.type);
            case "Function":
            case "AsyncFunction":
            case "Symbol":
                throw new TypeError(`JSON has no value of the type ${typeOf(value)}`);
        }
        return { status: 200, body: JSON.stringify(value, plain), contentType: "application/json" };
    }
    catch (error) {
        throw new Failure(`the handler's result cannot be sent: ${messageOf(error)}`);
    }
}
/** Knows what Client.result returns, so that a job can pass on the result of another. */
function isResult(value) {
    return typeof value.json === "function" && typeof value.contentType === "string" && typeOf(value.body) === "Uint8Array";
}
/** Converts or refuses the values that JSON.stringify would silently turn into null or {}. */
function plain(_, value) {
    if (typeof value === "number" && !Number.isFinite(value))
        throw new TypeError(`JSON has no number ${value}`);
    if (typeof value !== "object" || value === null || Array.isArray(value))
        return value;
    const type = typeOf(value);
    if (type === "Object")
        return value;
    if (type === "Map")
        return Object.fromEntries(value);
    if (type === "Set" || type.endsWith("Array"))
        return [...value];
    if (type === "Error" || type === "Promise" || Object.keys(value).length === 0)
        throw new TypeError(`JSON has no value of the type ${type}`);
    return value;
}
function answerToError(job, error) {
    if (error instanceof Snooze)
        return { status: 429, retryAfter: Math.ceil(Math.min(Math.max(error.seconds, 1), maxSnooze)) };
    if (error instanceof Dead)
        return (0, exports.textAnswer)(422, messageOf(error).trim() || "the handler declared the job dead");
    if (error instanceof Failure)
        return (0, exports.textAnswer)(500, messageOf(error));
    const stopped = job.signal.aborted && isError(error) && error.name === "AbortError";
    if (!stopped)
        console.error("job %s failed in attempt %d:", quote(job.id), job.attempt, error);
    return (0, exports.textAnswer)(500, describe(error));
}
const isError = (value) => value instanceof Error || typeOf(value) === "Error";
/** Names an exception, the line that threw it, and its causes. */
function describe(error) {
    if (!isError(error))
        return `the handler threw ${show(error)}`;
    const parts = [];
    for (let cause = error; cause !== undefined && parts.length < maxCauses;) {
        if (!isError(cause))
            return [...parts, show(cause)].join("; caused by ");
        const line = /^ +at (?!.*node:).*?([^/\\ (]+:\d+):\d+\)?$/m.exec(String(cause.stack).slice(-maxReason))?.[1];
        parts.push([cause.name, messageOf(cause)].filter(Boolean).join(": ") + (line ? ` (${line})` : ""));
        cause = cause.cause ?? cause.errors?.[0];
    }
    return parts.join("; caused by ");
}
const messageOf = (error) => (isError(error) ? shorten(String(error.message), maxReason) : show(error));
const quote = (text) => shorten(JSON.stringify(text), 100);
function show(value) {
    if (typeof value === "number" || typeof value === "bigint")
        return String(value);
    return shorten(JSON.stringify(value) ?? typeof value, maxReason);
}
function shorten(text, most) {
    return text.length <= most ? text : `${text.slice(0, most / 2)} … ${text.slice(-most / 2)}`;
}
