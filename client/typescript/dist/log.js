"use strict";
// Prints a job's own output, and sends it to the agent, which keeps its end if the attempt fails.
Object.defineProperty(exports, "__esModule", { value: true });
exports.LogBuffer = exports.linesOf = void 0;
exports.withJob = withJob;
const mask_1 = require("./mask");
const sentChars = 4 << 10;
/** Returns values as console.log shows them, with secrets masked. */
const linesOf = (values) => (0, mask_1.mask)(values.map((value) => (typeof value === "string" ? value : (0, mask_1.inspected)(value))).join(" "));
exports.linesOf = linesOf;
/** Names a job at the end of the first line, or inside a JSON object. */
function withJob(text, { id, attempt }) {
    if (text.startsWith('{"') && text.endsWith("}"))
        return `{"job":${JSON.stringify(id)},"attempt":${attempt},${text.slice(1)}`;
    const name = /^[^\s="\\]+$/.test(id) ? id : JSON.stringify(id);
    return text.replace(/\n|$/, (end) => ` job=${name} attempt=${attempt}${end}`);
}
/** Holds the end of one job's output while the agent does not read. Otherwise each line is sent at once, so that a crash loses none. */
class LogBuffer {
    isReady;
    send;
    #text = "";
    /** send gets the text as the value of a header. */
    constructor(isReady, send) {
        this.isReady = isReady;
        this.send = send;
    }
    put(lines) {
        this.#text = `${this.#text}${lines}\n`.slice(-sentChars);
        if (this.isReady())
            this.flush();
    }
    flush() {
        if (this.#text)
            this.send(encodeURIComponent(this.#text.replace(/\p{Surrogate}/gu, "\ufffd")));
        this.#text = "";
    }
}
exports.LogBuffer = LogBuffer;
