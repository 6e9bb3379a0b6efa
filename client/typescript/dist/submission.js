"use strict";
// Encodes jobs, alone and as the lines of batches.
Object.defineProperty(exports, "__esModule", { value: true });
exports.Submission = void 0;
exports.batches = batches;
const arguments_1 = require("./arguments");
const bytes_1 = require("./bytes");
const errors_1 = require("./errors");
const json_1 = require("./json");
const tracing_1 = require("./tracing");
const batchJobs = 1000;
const batchBytes = 512 << 10;
const maxHeaders = 64;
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
        (0, arguments_1.checkFields)("a job", job, ["json", "body", "id", "contentType", "headers", ...arguments_1.optionNames]);
        job = Object.fromEntries(Object.entries(job).filter(([name, value]) => value !== null || name === "json")); // null is absent
        (0, arguments_1.need)((job.json === undefined) !== (job.body === undefined), "a job needs exactly one of json and body");
        const body = job.body === undefined ? (0, json_1.toJson)(job.json, "body") : job.body;
        (0, arguments_1.need)(typeof body === "string" || (0, arguments_1.is)(body, "Uint8Array"), "body must be a string or a Uint8Array; use json for other values");
        this.id = job.id === undefined ? newId() : (0, arguments_1.checkId)(job.id);
        this.kind = job.body === undefined ? "json" : typeof body === "string" ? "text" : "base64";
        this.body = typeof body === "string" ? (0, bytes_1.encode)(body) : new Uint8Array(body);
        const usual = { json: "application/json", text: "text/plain; charset=utf-8", base64: "" }[this.kind];
        this.contentType = (0, arguments_1.checkValue)("contentType", job.contentType || usual);
        this.header = (0, arguments_1.checkHeaders)(job.headers);
        // As a header of the request, it would be doubled by the instrumentation of fetch, and a producer would ignore both.
        if (!this.header.traceparent && Object.keys(this.header).length <= maxHeaders - 2)
            Object.assign(this.header, (0, tracing_1.currentTrace)());
        for (const name of arguments_1.optionNames) {
            if (job[name] !== undefined)
                this.options[name] = (0, arguments_1.checkOption)(name, job[name]);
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
        const body = this.kind === "base64" ? btoa((0, bytes_1.latin1)(this.body)) : new TextDecoder("utf-8", { ignoreBOM: true }).decode(this.body);
        const fields = JSON.stringify({ id: this.id, contentType: this.contentType, header: this.header, ...this.options });
        return (0, bytes_1.encode)(`${fields.slice(0, -1)},"${this.kind}":${this.kind === "json" ? body : JSON.stringify(body)}}\n`);
    }
    /** Reads an answer that accepts the job. A producer also accepts other work under a known id, until it is upgraded. */
    outcomeOf({ state, known, sameBody, warnings }) {
        const { id } = this;
        if (known && !sameBody) {
            const error = `the id ${JSON.stringify(id)} belongs to a job that is not shown to be the same work`;
            return Object.assign(new errors_1.IdTakenError(409, error, "a new id for new work"), { id });
        }
        const receipt = { id, state, known: known === true && !this.inDoubt, warnings: warnings ?? [] };
        // The property is not enumerable, because programs compare receipts with objects that they build.
        return receipt.known ? Object.defineProperty(receipt, "comparison", { value: "same" }) : receipt;
    }
}
exports.Submission = Submission;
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
/** Returns a UUID of version 7. It begins with the time, which keeps the queue's index fast. */
function newId() {
    const now = Date.now().toString(16).padStart(12, "0");
    return `${now.slice(0, 8)}-${now.slice(8)}-7${crypto.randomUUID().slice(15)}`;
}
