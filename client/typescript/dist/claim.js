"use strict";
// Tells the agent that the program uses serve, so that no other server on PORT, such as one for health checks, gets its jobs.
//
// That cannot wait for the call of serve, because programs connect and load before it. An import of the package is not enough either,
// because a plain HTTP handler imports it for its Client. A module cannot see which of its names are imported, so the source decides.
Object.defineProperty(exports, "__esModule", { value: true });
exports.claim = claim;
exports.claimIfServeIsUsed = claimIfServeIsUsed;
const builtin_1 = require("./builtin");
const maxSourceLength = 64 << 20; // characters of all files together
const endings = ["", ".js", ".ts", ".mjs", ".cjs", "/index.js", "/index.ts"];
const running = () => (typeof process === "undefined" ? undefined : process); // a client also runs without Node.js
/** Creates the agent's file, and returns whether it exists. Without it, the agent posts jobs to PORT. */
async function claim() {
    const path = running()?.env?.WORKPULL_SERVE_FILE;
    if (!path)
        return false;
    const [files, paths] = await modules();
    try {
        if (files.existsSync(path))
            return true;
        files.mkdirSync(paths.dirname(path), { recursive: true, mode: 0o700 });
        files.appendFileSync(path, "");
        return true;
    }
    catch {
        return false; // Deno and Node.js can deny a program its files
    }
}
/** Reads the main module, and the files that it leads to by relative paths. It ends before the program answers another request. */
async function claimIfServeIsUsed() {
    const main = running()?.env?.WORKPULL_SERVE_FILE && running()?.argv?.[1];
    if (!main)
        return;
    const [files, paths] = await modules();
    const [wanted, read] = [new Set([main]), new Set()];
    let length = 0;
    for (const name of wanted) {
        const { path, source } = load(files, name) ?? {};
        if (path === undefined || source === undefined || read.has(path))
            continue;
        read.add(path);
        const code = source.replace(/^[ \t]*(\/\/.*|\/\*[^]*?\*\/)/gm, "");
        if (namesServe(code))
            return void (await claim());
        if ((length += source.length) > maxSourceLength)
            return;
        for (const [, relative] of code.matchAll(/\b(?:from|import|require)[\s(]*["'`](\.\.?(?:\/[^"'`\n]*)?)["'`]/g)) {
            wanted.add(paths.resolve(paths.dirname(path), relative));
        }
    }
}
const modules = async () => [(await (0, builtin_1.builtin)("node:fs")), (await (0, builtin_1.builtin)("node:path"))];
/** Returns the file that an import means. In TypeScript, it may name the compiled one. */
function load(files, name) {
    if (/\.(json|node|wasm)$/.test(name))
        return undefined;
    for (const path of [...endings.map((ending) => name + ending), name.replace(/\.([cm]?)js$/, ".$1ts")]) {
        try {
            if (files.existsSync(path))
                return { source: files.readFileSync(path, "utf8"), path: files.realpathSync(path) };
        }
        catch {
            // It is a folder.
        }
    }
    return undefined;
}
/** Whether a module takes the name serve from this package. Other packages have a serve too. */
function namesServe(code) {
    if (!code.includes("workpull"))
        return false;
    const loaded = String.raw `(?:from\s*|=\s*(?:await\s+|\w+\()?(?:require|import)\(\s*)["']workpull["']`;
    const aliases = [...code.matchAll(new RegExp(String.raw `\b(\w+)\s*${loaded}`, "g"))].map(([, alias]) => alias);
    return [
        String.raw `(?<!\btype\s?)\{[^{}]{0,999}?(?<!\btype\s)\bserve\b[^{}]{0,999}\}\s*${loaded}`,
        String.raw `\(\s*["']workpull["']\s*\)+\s*\.(?:serve\b|then\([^;]{0,200}?\bserve\b)`,
        // A bundler names the module's variable after the package.
        String.raw `\b(?:${[String.raw `\w*workpull\w*`, ...aliases].join("|")})\.serve\b`,
    ].some((pattern) => new RegExp(pattern).test(code));
}
