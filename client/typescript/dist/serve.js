"use strict";
// Serves a function as the HTTP handler of a pool. docs/guides/typescript.md has the rules.
Object.defineProperty(exports, "__esModule", { value: true });
exports.serve = serve;
const awaits_1 = require("./awaits");
const connection_1 = require("./connection");
const builtin_1 = require("./builtin");
const claim_1 = require("./claim");
const handler_1 = require("./handler");
const run_1 = require("./run");
const exitGraceMs = 3000; // for canceled handlers and the program's own end, after SIGTERM
const lookAgainMs = 250;
const backlog = 4096; // connections that arrive together
/**
 * Calls a function with each job. Jobs arrive only from this call on. It resolves after SIGTERM and the last job.
 * It then ends the process after 3 s, or later if the program still awaits something that it has begun since SIGTERM.
 */
async function serve(handler, options = {}) {
    if (typeof handler !== "function")
        throw new TypeError(`the handler cannot be called with a job; wanted a function, not ${typeof handler}`);
    const { around } = options;
    if (typeof options === "function" || (around !== undefined && typeof around !== "function")) {
        throw new TypeError("the hook is invalid; wanted serve(handler, { around: (job, run) => run() })");
    }
    const ownPort = await (0, claim_1.claim)();
    const variable = ownPort ? "WORKPULL_SERVE_PORT" : "PORT";
    const { [variable]: port = "", WORKPULL_CONCURRENCY } = process.env;
    if (!/^\d+$/.test(port) || Number(port) < 1 || Number(port) > 65535) {
        throw new Error(`the variable ${variable} is "${port}"; wanted a port, which a pool with \`worker: {handler: {http: {}}}\` sets. ` +
            "On your machine, start this program with `kubectl workpull dev -- node worker.js`");
    }
    const server = new Server(await (0, run_1.runner)(handler, around), Number(WORKPULL_CONCURRENCY) || Infinity);
    const cleanup = await (0, awaits_1.newCleanup)();
    const listener = (await (0, builtin_1.builtin)("node:net")).createServer({ allowHalfOpen: true, noDelay: true }, (socket) => server.accept(socket));
    await new Promise((resolve, reject) => {
        const wanted = ownPort ? "that port left to serve" : "no other server on PORT, such as one for health checks";
        listener.on("error", (cause) => reject(new Error(`cannot listen on port ${port}: ${cause.message}; wanted ${wanted}`)));
        listener.listen({ port: Number(port), host: "127.0.0.1", backlog }, resolve);
    });
    process.prependListener("exit", () => server.reportExit());
    await new Promise((resolve) => process.prependListener("SIGTERM", () => {
        cleanup.followThisTurn(); // that of the program's own listeners
        resolve();
    }));
    listener.close();
    await server.drain();
    cleanup.followThisTurn();
    setTimeout(() => exitAfter(cleanup), exitGraceMs).unref();
}
/** Ends the process, which an open database connection would keep. */
function exitAfter(cleanup) {
    if (!cleanup.waits)
        process.exit();
    console.error("serve has ended, and waits for what the program has begun since SIGTERM; process.exit() ends it at once");
    const look = () => {
        if (cleanup.waits && cleanup.stalled)
            console.error("exiting, because none of that has made progress for 30 s");
        if (!cleanup.waits || cleanup.stalled)
            process.exit();
    };
    setInterval(look, lookAgainMs).unref();
}
/** Admits jobs, and waits for them at the end. */
class Server {
    run;
    concurrency;
    #connections = new Set();
    #jobs = new Set();
    #ids = new Set();
    #changed = () => { };
    constructor(run, concurrency) {
        this.run = run;
        this.concurrency = concurrency;
    }
    accept(socket) {
        const connection = new connection_1.Connection(socket, (job) => void this.#received(connection, job), () => this.#changed());
        this.#connections.add(connection);
        socket.on("close", () => {
            this.#connections.delete(connection);
            this.#changed();
        });
    }
    async #received(connection, job) {
        const later = (status, reason) => connection.answer({ ...(0, handler_1.textAnswer)(status, reason), retryAfter: 1 });
        const { id } = job;
        // An agent that has restarted does not know the handlers that still run.
        if (this.#jobs.size >= this.concurrency)
            return later(503, "the handlers of earlier jobs have not stopped");
        if (id && this.#ids.has(id))
            return later(429, "an earlier run of the job has not stopped");
        this.#jobs.add(job);
        this.#ids.add(id);
        const { answer } = await this.run(job);
        this.#jobs.delete(job);
        this.#ids.delete(id);
        connection.answer(answer);
        this.#changed();
    }
    /** Waits for the jobs. In a pod they are already canceled, because the agent exits before the SIGTERM. */
    async drain() {
        for (const connection of this.#connections)
            connection.closeWhenIdle();
        const ended = () => this.#jobs.size + this.#connections.size === 0;
        await this.#until(() => ended() || (this.#jobs.size > 0 && [...this.#jobs].every((job) => job.canceled)));
        const limit = setTimeout(() => (this.#jobs.size > 0 ? process.exit(1) : process.exit()), exitGraceMs); // the jobs now run elsewhere
        await this.#until(ended);
        clearTimeout(limit);
    }
    async #until(reached) {
        while (!reached())
            await new Promise((resolve) => (this.#changed = resolve));
    }
    reportExit() {
        if (this.#jobs.size > 0)
            console.error("exiting, although the handlers of these jobs have not stopped: %j", [...this.#ids]);
    }
}
