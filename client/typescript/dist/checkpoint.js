"use strict";
// Sends a job's checkpoints to the agent. It waits for each answer, because that says whether the job must move.
Object.defineProperty(exports, "__esModule", { value: true });
exports.encodeCheckpoint = encodeCheckpoint;
exports.sendCheckpoint = sendCheckpoint;
const maxBytes = 4096;
/** Returns a checkpoint as JSON, or throws. */
function encodeCheckpoint(value) {
    const text = JSON.stringify(value, (_, part) => {
        if (part instanceof Map || part instanceof Set || (typeof part === "number" && !Number.isFinite(part))) {
            throw new TypeError("the checkpoint has a Map, a Set or a number that is not finite; wanted a value that JSON can hold");
        }
        return part;
    });
    if (text === undefined)
        throw new TypeError(`the checkpoint is of the type ${typeof value}; wanted a value that JSON can hold`);
    if (new TextEncoder().encode(text).length > maxBytes) {
        throw new RangeError(`the checkpoint has more than ${maxBytes} bytes; wanted a position, or the address of larger state`);
    }
    return text;
}
/** Resolves to whether the run may go on. */
async function sendCheckpoint(progressUrl, body) {
    const response = await fetch(`${progressUrl}/checkpoint`, { method: "POST", body });
    const text = await response.text();
    if (response.status !== 204 && response.status !== 410)
        throw new Error(`the agent has refused the checkpoint with ${response.status}: ${text.trim()}`);
    return response.status === 204;
}
