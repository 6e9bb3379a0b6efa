"use strict";
// Links the kinds that an application submits to their handlers, so that the compiler checks both.
Object.defineProperty(exports, "__esModule", { value: true });
exports.unchecked = void 0;
exports.defineKinds = defineKinds;
const arguments_1 = require("./arguments");
const handler_1 = require("./handler");
const json_1 = require("./json");
const outcomes_1 = require("./outcomes");
/** Returns a schema that only the compiler checks. */
const unchecked = () => ({ "~standard": { validate: (value) => ({ value: value }) } });
exports.unchecked = unchecked;
/** Defines the kinds of an application. Both its callers and its workers import the result. */
function defineKinds(kinds) {
    const defined = new Definitions(kinds);
    return {
        client: (client) => ({ submit: (kind, body, options) => defined.submit(client, kind, body, options) }),
        handler: (handlers) => defined.handler(handlers),
        job: (kind, body, options) => defined.job(kind, body, options),
        resultOf: (kind, result) => defined.resultOf(kind, result),
    };
}
const jobOptions = ["headers", ...arguments_1.optionNames];
/** What Kinds does, without its types. */
class Definitions {
    #kinds;
    constructor(kinds) {
        this.#kinds = new Map(Object.entries(kinds));
        for (const [name, kind] of this.#kinds) {
            (0, arguments_1.checkFields)(`the kind ${(0, handler_1.quote)(name)}`, kind, ["body", "result", ...jobOptions]);
            for (const part of ["body", "result"]) {
                (0, arguments_1.need)(!(part in kind) || kind[part]?.["~standard"] !== undefined, `the ${part} of the kind ${(0, handler_1.quote)(name)} is no schema; wanted a Standard Schema, or unchecked()`);
            }
        }
    }
    job(name, body, options) {
        const job = this.#job(name, body, options);
        if (job instanceof Promise)
            job.catch(() => { });
        (0, arguments_1.need)(!(job instanceof Promise), `the schema of the kind ${(0, handler_1.quote)(name)} is async; wanted submit in place of job`);
        return job;
    }
    async submit(client, name, body, options) {
        const job = this.#job(name, body, options);
        const receipt = await client.submit(job instanceof Promise ? await job : job); // without a pause, the calls keep their order
        const result = async (call) => this.resultOf(name, await client.result(receipt.id, call));
        return Object.assign(receipt, { result });
    }
    handler(handlers) {
        for (const [name, each] of Object.entries(handlers))
            if (typeof each === "function")
                this.#kind(name);
        return (0, handler_1.byKind)(Object.fromEntries([...this.#kinds].map(([name, kind]) => {
            (0, arguments_1.need)(typeof handlers[name] === "function", `the kind ${(0, handler_1.quote)(name)} has no handler; wanted a function for each kind`);
            return [name, async (job) => {
                    const body = kind.body && check(kind.body, job.body.length > 0 ? job.json() : undefined, (why) => new outcomes_1.Dead(`the body is invalid: ${why}`));
                    const value = await handlers[name](body instanceof Promise ? await body : body, job);
                    return kind.result ? exact(value) : value;
                }];
        })));
    }
    async resultOf(name, result) {
        const { result: schema } = this.#kind(name);
        if (result.state) {
            (0, arguments_1.need)(result.kind === name, `job ${(0, handler_1.quote)(result.id ?? "")} has the kind ${(0, handler_1.quote)(result.kind ?? "")}; wanted one of the kind ${(0, handler_1.quote)(name)}`);
            const why = result.resultError ?? result.reason;
            (0, arguments_1.need)(result.state === "confirmed" && !result.resultError, `job ${(0, handler_1.quote)(result.id ?? "")} is ${result.state}, and has no result${why ? `: ${why}` : ""}`);
        }
        return schema && await check(schema, valueIn(result), (why) => new TypeError(`the result does not fit the kind ${(0, handler_1.quote)(name)}: ${why}`));
    }
    #job(name, json, options = {}) {
        const { body: schema, ...usual } = this.#kind(name);
        delete usual.result;
        (0, arguments_1.checkFields)("a job's options", options, ["id", ...jobOptions]);
        (0, arguments_1.need)(schema !== undefined || json === undefined, `the kind ${(0, handler_1.quote)(name)} has no body; wanted undefined before the options`);
        const given = Object.fromEntries(Object.entries(options).filter(([, value]) => value !== undefined));
        const job = { ...usual, ...given, headers: { ...usual.headers, ...options.headers }, kind: name, ...(json === undefined ? { body: new Uint8Array() } : { json }) };
        const arrives = json === undefined ? undefined : (0, json_1.fromJson)((0, json_1.toJson)(json, "body"));
        const checked = schema && check(schema, arrives, (why) => new TypeError(`the body of the kind ${(0, handler_1.quote)(name)} is invalid as JSON: ${why}`));
        return checked instanceof Promise ? checked.then(() => job) : job;
    }
    #kind(name) {
        const kind = this.#kinds.get(name);
        if (!kind)
            throw new TypeError(`unknown kind ${(0, handler_1.quote)(name)}; wanted one of ${[...this.#kinds.keys()].sort().map(handler_1.quote).join(", ")}`);
        return kind;
    }
}
/** Returns a promise only if the schema does. */
function check(schema, value, failure) {
    const take = (checked) => {
        if (checked.issues)
            throw failure(checked.issues.slice(0, 5).map(describe).join("; "));
        return checked.value;
    };
    const checked = schema["~standard"].validate(value);
    return "then" in checked ? Promise.resolve(checked).then(take) : take(checked);
}
function describe({ message, path = [] }) {
    const place = [...path].map((each) => String(typeof each === "object" ? each.key : each)).join(".");
    return place ? `${place}: ${message}` : message;
}
/** Keeps what a result would otherwise lose: an empty string and null would be none, and NaN or an Invalid Date would be null. */
function exact(value) {
    if (value === "" || value === null)
        return { toJSON: () => value };
    try {
        if (["Object", "Array", "Number", "Date"].includes((0, json_1.typeOf)(value)))
            (0, json_1.toJson)(value, "body");
        return value;
    }
    catch (error) {
        return { toJSON: () => { throw error; } }; // the job is done, and this is why it has no result
    }
}
function valueIn(result) {
    if (result.contentType.startsWith("application/json"))
        return result.json();
    return result.contentType.startsWith("text/plain") ? result.text() : result.body.length > 0 ? result.body : undefined;
}
