"use strict";
// Converts between text and bytes, and joins bytes.
Object.defineProperty(exports, "__esModule", { value: true });
exports.fromLatin1 = exports.decode = exports.encode = void 0;
exports.byteLength = byteLength;
exports.latin1 = latin1;
exports.concat = concat;
let decoder;
const encode = (text) => new TextEncoder().encode(text);
exports.encode = encode;
const decode = (bytes) => (decoder ??= new TextDecoder()).decode(bytes);
exports.decode = decode;
/** Returns the number of bytes, which for a text are those of UTF-8. */
function byteLength(body) {
    if (typeof body !== "string")
        return body.length;
    return typeof Buffer === "undefined" ? (0, exports.encode)(body).length : Buffer.byteLength(body);
}
function latin1(bytes) {
    let text = "";
    for (let i = 0; i < bytes.length; i += 4096)
        text += String.fromCharCode(...bytes.subarray(i, i + 4096));
    return text;
}
function concat(chunks) {
    const all = new Uint8Array(chunks.reduce((size, chunk) => size + chunk.length, 0));
    let at = 0;
    for (const chunk of chunks) {
        all.set(chunk, at);
        at += chunk.length;
    }
    return all;
}
/** Undoes latin1. */
const fromLatin1 = (text) => Uint8Array.from(text, (each) => each.charCodeAt(0));
exports.fromLatin1 = fromLatin1;
