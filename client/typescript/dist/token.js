"use strict";
// Reads bearer tokens.
Object.defineProperty(exports, "__esModule", { value: true });
exports.parseToken = parseToken;
exports.readToken = readToken;
const arguments_1 = require("./arguments");
const bytes_1 = require("./bytes");
const errors_1 = require("./errors");
const builtin_1 = require("./builtin");
const maxToken = 8 << 10;
const maxTokenFile = 64 << 10;
/** Returns the first line that is neither empty nor a comment. */
function parseToken(source, text) {
    const token = text.split("\n").map((line) => line.trim()).find((line) => line && !line.startsWith("#")); // trim also drops a BOM
    (0, arguments_1.need)(token !== undefined, `${source} is empty; wanted a ServiceAccount token or an API key`);
    (0, arguments_1.need)(token.length <= maxToken && !/[^!-~]/.test(token), `${source} is invalid; wanted at most 8 KiB of ASCII, without spaces or "Bearer", and not UTF-16`);
    return token;
}
async function readToken(path) {
    try {
        const files = (await (0, builtin_1.builtin)("node:fs/promises"));
        const info = await files.stat(path);
        (0, arguments_1.need)(info.isFile() && info.size <= maxTokenFile, "the token file is invalid; wanted a regular file of at most 64 KiB");
        return parseToken("the token file", (0, bytes_1.decode)(await files.readFile(path)));
    }
    catch (error) {
        const { code, message } = error; // Node's message has the path, which may be a token in the wrong option
        throw new errors_1.WorkpullError(code ? `the token file cannot be read: ${code}` : message);
    }
}
