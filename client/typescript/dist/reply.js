"use strict";
// Reads what a producer says about one job.
Object.defineProperty(exports, "__esModule", { value: true });
exports.refuses = exports.names = void 0;
exports.parse = parse;
exports.refusal = refusal;
const errors_1 = require("./errors");
function parse(text) {
    try {
        return JSON.parse(text) ?? undefined;
    }
    catch {
        return undefined;
    }
}
const names = (reply, id) => reply.id === id && typeof reply.state === "string";
exports.names = names;
const refuses = (reply) => [reply.error, reply.wanted].every((text) => typeof text === "string" && text !== "");
exports.refuses = refuses;
function refusal(status, { error, wanted, ...rest }) {
    const job = rest;
    delete job.line;
    delete job.status;
    if (job.state)
        return new errors_1.RefusedError(status, error, wanted, job);
    return new (status === 409 ? errors_1.IdTakenError : errors_1.RefusedError)(status, error, wanted); // a taken id is the only conflict that shows no job
}
