"use strict";
// Tells what an answer means, and whether it is from a producer.
Object.defineProperty(exports, "__esModule", { value: true });
exports.Temporary = exports.Answer = exports.temporary = void 0;
const bytes_1 = require("./bytes");
const errors_1 = require("./errors");
const reply_1 = require("./reply");
exports.temporary = [429, 502, 503, 504];
class Answer {
    head;
    body;
    secrets;
    status;
    contentType;
    constructor(head, body, secrets) {
        this.head = head;
        this.body = body;
        this.secrets = secrets;
        this.status = head.status;
        this.contentType = head.header("content-type") ?? "";
    }
    job(id) {
        const reply = (0, reply_1.parse)((0, bytes_1.decode)(this.body));
        if (this.status >= 300 || !reply || !(0, reply_1.names)(reply, id))
            throw this.failure();
        return reply;
    }
    /** Returns the body's JSON, whatever the status. It is empty if the body is no JSON. */
    fields() {
        return Object((0, reply_1.parse)((0, bytes_1.decode)(this.body)));
    }
    /** Returns an object that must have a field. Otherwise the JSON of another server would count as no jobs. */
    having(field) {
        const reply = this.fields();
        if (this.status === 503 && reply.accepting)
            throw new Temporary(new errors_1.WorkpullError(reply.accepting), this); // a status without counts
        if (this.status >= 300 || !(field in reply))
            throw this.failure();
        return reply;
    }
    /** Returns the replies to the lines that the producer has read, and a cause unless those are all. */
    lines(jobs) {
        const replies = (0, bytes_1.decode)(this.body).trimEnd().split("\n").map(reply_1.parse);
        const totals = replies.pop();
        if (!totals || totals.line || !replies.every((reply) => reply !== undefined)) {
            return { replies: [], unread: new errors_1.WorkpullError("the answer is incomplete") };
        }
        const valid = (reply, i) => reply.line === i + 1 && (reply.status < 300 ? (0, reply_1.names)(reply, jobs[i].id) : (0, reply_1.refuses)(reply));
        const least = totals.unreadFrom ? 1 : jobs.length;
        if (replies.length < least || replies.length > jobs.length || !replies.every(valid))
            throw this.failure();
        // With unreadFrom, the last reply stands for the rest, as after a slow upload.
        return { replies, unread: totals.unreadFrom ? new errors_1.WorkpullError(replies.pop()?.error) : undefined };
    }
    refusal() {
        const reply = this.status >= 400 && (0, reply_1.parse)((0, bytes_1.decode)(this.body));
        return reply && (0, reply_1.refuses)(reply) ? (0, reply_1.refusal)(this.status, reply) : undefined;
    }
    /** Tells an unknown path from an unknown job, which has the same status. */
    lacksRoute() {
        const refused = this.refusal();
        return refused?.status === 405 || (refused?.status === 404 && refused.error.startsWith("path "));
    }
    error() {
        if (this.lacksRoute())
            return new errors_1.WorkpullError("the producer has no such route: check the URL's path, or upgrade the producer");
        if (this.status === 431)
            return new errors_1.WorkpullError("the request's id, options and headers are too large (431); wanted at most 64 KiB in all");
        return this.refusal() ?? new errors_1.WorkpullError(`a server that is no producer answered ${this.status}: ${this.excerpt()}`);
    }
    excerpt() {
        let text = this.head.header("location")?.split("?")[0] || (0, bytes_1.decode)(this.body);
        for (const secret of this.secrets)
            text = text.replaceAll(secret, "***"); // an error page can repeat the request's path and headers
        return JSON.stringify(text.slice(0, 1000).replace(/\s+/g, " ").trim().slice(0, 100));
    }
    failure() {
        const noPod = this.status === 500 && !this.refusal(); // as some proxies say it
        return exports.temporary.includes(this.status) || noPod ? new Temporary(this.error(), this) : this.error();
    }
}
exports.Answer = Answer;
/** A failure after which the request is repeated. */
class Temporary extends Error {
    status;
    began;
    retryAfterMs;
    /** `began` is the time of the request, which leaves out its wait for a place. */
    constructor(cause, answer, status = answer?.status, began = 0) {
        super(cause instanceof errors_1.RefusedError ? cause.error : cause.message || cause.code, { cause });
        this.status = status;
        this.began = began;
        this.retryAfterMs = 1000 * Number(answer?.head.header("retry-after")?.match(/^\d+$/)?.[0] ?? 0);
    }
}
exports.Temporary = Temporary;
