"use strict";
// The part of HTTP that the agent speaks. node:http closes a connection as soon as the agent cancels its job, which
// frees the job's slot while the handler still runs.
Object.defineProperty(exports, "__esModule", { value: true });
exports.Connection = void 0;
const handler_1 = require("./handler");
const log_1 = require("./log");
const progress_1 = require("./progress");
const received_1 = require("./received");
const maxHead = 1 << 20; // bytes; both are above what a producer accepts
const maxBody = 64 << 20;
const endOfHead = Uint8Array.of(13, 10, 13, 10);
const offer = "Keep-Alive: workpull\r\n"; // tells the agent that an idle connection stays open until the server ends, and that a close stops a job
const phrases = {
    200: "OK", 400: "Bad Request", 405: "Method Not Allowed", 422: "Unprocessable Content", 429: "Too Many Requests",
    500: "Internal Server Error", 503: "Service Unavailable",
};
/** Carries one job at a time. It stays open until the answer, because the agent keeps the job's slot that long. */
class Connection {
    #socket;
    #received;
    #chunks = [];
    #size = 0;
    #head; // of the request whose body is arriving
    #job; // until its answer
    #log; // of that job
    #last = false;
    #offered = false;
    constructor(socket, received, canceled) {
        this.#socket = socket;
        this.#received = received;
        const ended = () => {
            this.closeWhenIdle();
            if (!this.#job)
                return;
            this.#job.cancel();
            canceled();
        };
        socket.on("data", (chunk) => this.#read(chunk)).on("end", ended).on("error", ended);
    }
    answer({ status, body = "", contentType, retryAfter, resultError, uninterrupted, broken }) {
        const log = this.#log;
        this.#job = this.#log = undefined;
        if (!this.#socket.writable)
            return;
        log?.flush();
        let head = `HTTP/1.1 ${status} ${phrases[status]}\r\n${offer}Content-Length: ${Buffer.byteLength(body)}\r\n`;
        if (contentType)
            head += `Content-Type: ${contentType}\r\n`;
        if (retryAfter)
            head += `Retry-After: ${retryAfter}\r\n`;
        if (resultError)
            head += `Workpull-Result-Error: ${resultError}\r\n`;
        if (broken)
            head += "Workpull-Broken: true\r\n";
        if (uninterrupted)
            head += "Workpull-Uninterrupted: true\r\n";
        head += this.#last ? "Connection: close\r\n\r\n" : "\r\n";
        for (const part of typeof body === "string" ? [head + body] : [head, body])
            this.#socket.write(part);
        if (this.#last)
            this.#socket.destroySoon();
    }
    closeWhenIdle() {
        this.#last = true;
        if (!this.#job && this.#socket.writable)
            this.#socket.destroySoon();
    }
    #read(chunk) {
        if (this.#job || !this.#socket.writable)
            return this.closeWhenIdle(); // the agent sends nothing before the answer
        this.#chunks.push(chunk);
        this.#size += chunk.length;
        try {
            this.#head ??= this.#takeHead();
        }
        catch (error) {
            this.#last = true;
            return this.answer((0, handler_1.textAnswer)(400, error.message));
        }
        const head = this.#head;
        if (!head || this.#size < head.length)
            return;
        const body = this.#joined().subarray(0, head.length);
        this.#last ||= head.last || this.#size > head.length;
        [this.#head, this.#chunks, this.#size] = [undefined, [], 0];
        if (head.method === "POST")
            this.#begin(head.fields, body);
        else
            this.answer({ status: head.method === "GET" || head.method === "HEAD" ? 200 : 405 }); // a readyPath, or a probe
    }
    #begin(fields, body) {
        const job = (this.#job = new received_1.ReceivedJob(fields, body));
        if (!this.#offered)
            this.#socket.write(`HTTP/1.1 102 Processing\r\n${offer}\r\n`); // the agent may not know this server yet
        this.#offered = true;
        // An earlier agent, which lacks this header, would fail the job after 1 MiB of reports.
        if (fields.has("workpull-progress-url")) {
            job[progress_1.progressKey] = new progress_1.ProgressBuffer((report) => this.#sendProgress(job, report));
            job.onLog = (lines) => this.#keepLog(job, lines);
        }
        this.#received(job);
    }
    #keepLog(job, lines) {
        if (job !== this.#job || !this.#socket.writable)
            return;
        const send = (value) => this.#socket.write(`HTTP/1.1 102 Processing\r\nWorkpull-Log: ${value}\r\n\r\n`);
        (this.#log ??= new log_1.LogBuffer(() => this.#socket.writableLength === 0, send)).put(lines);
    }
    /** Sends a report unless its job has ended. It returns false while the agent does not read. */
    #sendProgress(job, report) {
        if (job !== this.#job || !this.#socket.writable)
            return true;
        if (this.#socket.writableLength > 0)
            return false;
        this.#socket.write(`HTTP/1.1 102 Processing\r\nWorkpull-Progress: ${report}\r\n\r\n`);
        return true;
    }
    #joined() {
        if (this.#chunks.length > 1)
            this.#chunks = [Buffer.concat(this.#chunks)];
        return this.#chunks[0];
    }
    #takeHead() {
        const bytes = this.#joined();
        const end = bytes.indexOf(endOfHead);
        if ((end < 0 ? bytes.length : end) >= maxHead)
            throw new Error("the headers are too large; wanted at most 1 MiB");
        if (end < 0)
            return undefined;
        this.#chunks = [bytes.subarray(end + 4)];
        this.#size -= end + 4;
        return parseHead(bytes.toString("utf8", 0, end + 2));
    }
}
exports.Connection = Connection;
/** Each line of the text ends with CRLF. Splitting it would take a twentieth of a short job's time. */
function parseHead(text) {
    let end = text.indexOf("\r\n");
    const first = text.slice(0, end);
    const fields = new Map();
    for (let start = end + 2; (end = text.indexOf("\r\n", start)) >= 0; start = end + 2) {
        const colon = text.indexOf(":", start);
        if (colon < 0 || colon > end)
            throw new Error("a header is invalid; wanted a name and a colon");
        fields.set(text.slice(start, colon).toLowerCase(), text.slice(colon + (text[colon + 1] === " " ? 2 : 1), end));
    }
    const length = Number(fields.get("content-length") ?? 0);
    if (fields.has("transfer-encoding") || !Number.isInteger(length) || length < 0 || length > maxBody) {
        throw new Error("the body's length is invalid; wanted a Content-Length of at most 64 MiB");
    }
    if (!/^\d+$/.test(fields.get("workpull-attempt") ?? "1"))
        throw new Error("Workpull-Attempt is invalid; wanted a number");
    const last = !first.endsWith(" HTTP/1.1") || fields.get("connection")?.toLowerCase() === "close";
    return { method: first.slice(0, first.indexOf(" ")), fields, length, last };
}
