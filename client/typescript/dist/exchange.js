"use strict";
// What a request is, whichever library makes it, and when that library must be fetch.
Object.defineProperty(exports, "__esModule", { value: true });
exports.endsPrerendering = void 0;
exports.withFetch = withFetch;
exports.fetchIsPlain = fetchIsPlain;
const bytes_1 = require("./bytes");
function withFetch(call, url, request, received) {
    const { method, path, headers, body } = request;
    const stop = new AbortController();
    async function exchange() {
        const response = await call(url + path, {
            method, headers, body: typeof body === "string" ? (0, bytes_1.encode)(body) : body, redirect: "manual", signal: stop.signal,
            cache: "no-store", // the fetch of Next.js would repeat its first answer
        });
        for await (const chunk of response.body ?? []) {
            received(chunk);
            stop.signal.throwIfAborted();
        }
        return { status: response.status, header: (name) => response.headers.get(name) ?? undefined, wrapper: "unknown" };
    }
    const answer = exchange().catch((error) => {
        stop.signal.throwIfAborted();
        throw (error?.cause ?? error); // the error of fetch itself says only "fetch failed"
    });
    return { answer, abort: (reason) => stop.abort(reason) };
}
/** Whether fetch has thrown to tell Next.js or React that a page cannot be rendered at build time. That must reach them as it is. */
const endsPrerendering = (thrown) => typeof thrown === "object" && thrown !== null && ("digest" in thrown || "$$typeof" in thrown);
exports.endsPrerendering = endsPrerendering;
const dispatcherKeys = [1, 2, 3].map((version) => Symbol.for(`undici.globalDispatcher.${version}`));
const verdicts = new WeakMap();
/**
 * Whether the global fetch would just connect to the URL, so that node:http can take its place. That is not so if the program
 * has a proxy, certificates, a mock or a wrapper for fetch, or if the runtime is not Node.js. Whatever is unknown counts as such.
 */
function fetchIsPlain() {
    const dispatchers = dispatcherKeys.map((key) => globalThis[key]);
    // undici puts a wrapper of its dispatcher under the key of its earlier versions.
    const wrapsNext = (each, i) => dispatchers[i + 1] !== undefined && /^Dispatcher\dWrapper$/.test(each.constructor?.name);
    return once(fetch, isFromNode) && dispatchers.every((each, i) => !each || wrapsNext(each, i) || once(each, isDefaultAgent));
}
function once(value, test) {
    if (!verdicts.has(value))
        verdicts.set(value, test(value));
    return verdicts.get(value) === true;
}
// A sandbox such as Jest's gets the fetch of another realm, and cannot see that realm's dispatcher.
const isFromNode = (call) => call instanceof Function && /internal\/deps\/undici|lazyUndici\(\)/.test(String(call));
function isDefaultAgent(agent) {
    const field = (name) => Object.getOwnPropertySymbols(agent).filter((key) => key.description === name).map((key) => agent[key])[0];
    const [options, factory] = [field("options"), field("factory")];
    const intercepted = agent.dispatch !== Object.getPrototypeOf(agent)?.dispatch;
    return agent.constructor?.name === "Agent" && !intercepted && factory?.name === "defaultFactory" &&
        options instanceof Object && Object.values(options).every((value) => value === undefined || value === Infinity);
}
