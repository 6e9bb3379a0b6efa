"use strict";
// Reads the source of the program that is importing the package, and runs none of it.
Object.defineProperty(exports, "__esModule", { value: true });
exports.isPlain = isPlain;
const builtin_1 = require("./builtin");
const maxFiles = 2000;
const maxBytes = 4 << 20;
const raw = String.raw;
// Comments, and imports that a compiler removes.
const inert = /^[ \t]*(?:\/\/.*|\/\*[^]*?\*\/)|[ \t]\/\/[^"'`\n]*$|\b(?:import|export) type\s[\w$\s*]*(?:\{[^{}]*\}\s*)?from\s*["'][^"'\n]*["']/gm;
const imports = /(?:\b(?:import|export)\b[\w$\s,*]*(?:\{[^{}]*\}\s*)?from|\bimport|(?:\bimport|require)\s*\()\s*["'`]([^"'`\s]+)["'`]/g;
const computedImport = /(?:(?<![\w$.])import|require)\((?!\s*["'`][^"'`$\s]+["'`]\s*[,)])|(?<!require = (?:\w+\.)?)createRequire\(/;
// The ways to take single names from the package, and to give it a name.
const loaded = raw `(?:await\s+)?(?:require|import)\(\s*["']workpull["']\s*\)`;
const source = raw `\s*(?:from\s*["']workpull["']|=\s*${loaded}(?!\s*\.))`;
const otherName = raw `(?!(?:serve|default|then)\b)\w+`;
const otherNames = new RegExp(raw `\{(?<!,\s*\{)(?:[\s,:]|\b${otherName}\b)*\}${source}|${loaded}\)?\.${otherName}`, "g");
const aliases = new RegExp(raw `(?<!export\s)\b(?:import\s*\*\s*as|import|const|let|var)\s+(\w+)(?:${source}|\s*=\s*\w+\(${loaded})`, "g");
/**
 * Whether all of the program's own source is readable, and takes only other names than serve from the package.
 * It rejects if a file is not found.
 */
async function isPlain(main) {
    const finder = new Finder((await (0, builtin_1.builtin)("node:fs")), (await (0, builtin_1.builtin)("node:path")), (await (0, builtin_1.builtin)("node:module")));
    const own = new Set(finder.ownFiles(main, main));
    let [bytes, importsPackage] = [0, false];
    for (const path of own) {
        if ((bytes += finder.files.statSync(path).size) > maxBytes || own.size > maxFiles)
            return false;
        const code = finder.files.readFileSync(path, "utf8").replace(inert, "");
        if (code.includes("WORKPULL_SERVE_FILE") || computedImport.test(code))
            return false; // a bundle with the package has that name
        const rest = withoutPlainUses(code);
        importsPackage ||= rest !== code;
        for (const [, name] of rest.matchAll(imports)) {
            if (name === "workpull")
                return false;
            for (const file of finder.ownFiles(name, path))
                own.add(file);
        }
    }
    return importsPackage; // or else code that was not read has imported it
}
/** Removes the imports of the package that cannot lead to serve. */
function withoutPlainUses(code) {
    return code.replace(otherNames, "").replace(aliases, (statement, alias) => {
        const passedOnOrServes = new RegExp(raw `(?<![\w$/-]|[^.]\.)${alias}\s*(?:[,;)[\]}]|$|as\b|\??\.(?!${otherName}))`, "m");
        return passedOnOrServes.test(code) ? statement : "";
    });
}
class Finder {
    files;
    paths;
    modules;
    constructor(files, paths, modules) {
        this.files = files;
        this.paths = paths;
        this.modules = modules;
    }
    /** Returns the code that an import loads, unless that is built in or installed. It throws if there is none. */
    ownFiles(name, from) {
        if (this.modules.isBuiltin(name) || name === "workpull/testing" || /\.(json|node|wasm)$/.test(name))
            return [];
        const { resolve } = this.modules.createRequire(from);
        if (name === from || /^[./]/.test(name)) {
            const path = this.paths.resolve(from, "..", name);
            const typed = [path, path.replace(/\.([cm]?)js$/, ".$1ts"), `${path}.ts`, `${path}.tsx`, `${path}/index.ts`];
            return [this.files.realpathSync(typed.find((each) => this.files.existsSync(each) && this.files.statSync(each).isFile()) ?? resolve(path))];
        }
        const packageName = name.split("/", name.startsWith("@") ? 2 : 1).join("/");
        const manifest = resolve.paths(name)?.map((folder) => `${folder}/${packageName}/package.json`).find((each) => this.files.existsSync(each));
        // A package of the same workspace is the program's own, and so is one that depends on this one.
        const installed = manifest && this.files.realpathSync(manifest).includes("node_modules") &&
            !this.files.readFileSync(manifest, "utf8").includes('"workpull"');
        return installed ? [] : [resolve(name)];
    }
}
