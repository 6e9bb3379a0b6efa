"use strict";
// Tells the agent that the program uses serve, so that no other server on PORT, such as one for health checks, gets its jobs.
//
// That cannot wait for the call of serve, because programs connect and load before it. So the import of the package claims the jobs,
// unless the program is evidently a plain HTTP handler. A wrong claim stops the jobs visibly, and a missing one loses them.
Object.defineProperty(exports, "__esModule", { value: true });
exports.claim = claim;
exports.claimUnlessPlain = claimUnlessPlain;
const builtin_1 = require("./builtin");
const source_1 = require("./source");
const agentsFile = () => (typeof process === "undefined" ? undefined : process.env?.WORKPULL_SERVE_FILE); // a client also runs without Node.js
/** Creates the agent's file, and returns whether it exists. An empty one counts only if the pool's path is /. */
async function claim(certain = true) {
    const path = agentsFile();
    if (!path)
        return false;
    const [files, paths] = [(await (0, builtin_1.builtin)("node:fs")), (await (0, builtin_1.builtin)("node:path"))];
    let exists = false;
    try {
        exists = files.existsSync(path);
        files.mkdirSync(paths.dirname(path), { recursive: true, mode: 0o700 });
        files.appendFileSync(path, "");
        exists = true;
        if (certain)
            files.writeFileSync(path, "serve", { flag: "r+" });
    }
    catch {
        // Deno and Node.js can deny a program its files.
    }
    return exists;
}
/** It ends before the program answers another request. */
async function claimUnlessPlain() {
    if (agentsFile() && !(await (0, source_1.isPlain)(process.argv[1]).catch(() => false)))
        await claim(false);
}
