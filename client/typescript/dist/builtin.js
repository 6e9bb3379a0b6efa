"use strict";
// Loads the modules of Node.js.
Object.defineProperty(exports, "__esModule", { value: true });
exports.builtin = builtin;
/** Returns a module of Node.js. Bundlers must not see its name. Jest lacks import, and Node before 20.16 getBuiltinModule. */
async function builtin(name) {
    return process.getBuiltinModule?.(name) ?? (await import(/* webpackIgnore: true */ name));
}
