"use strict";
// Makes requests with node:http, which takes a third of the processor time of fetch, and shows their sockets.
Object.defineProperty(exports, "__esModule", { value: true });
exports.directTo = directTo;
const builtin_1 = require("./builtin");
const errors_1 = require("./errors");
const sockets_1 = require("./sockets");
const idleMs = 4000; // many servers close a connection after 5 s, and would do so just as a request is sent
/** All clients share the idle connections, because some programs create a client for each call. */
const libraries = {};
async function load(protocol) {
    const library = (await (0, builtin_1.builtin)(`node:${protocol.slice(0, -1)}`));
    const agent = new library.Agent({ keepAlive: true, keepAliveMsecs: sockets_1.keepAliveIdleMs, timeout: idleMs, maxFreeSockets: 512 });
    const open = agent.createConnection.bind(agent);
    agent.createConnection = (options, done = () => { }) => {
        const { connecting } = options;
        connecting.giveUp = (0, sockets_1.connect)(() => open(options), (error, socket) => {
            connecting.giveUp = undefined;
            done(error, socket);
        });
    };
    return { library, agent };
}
/** Returns a function that makes requests below a URL. */
async function directTo(url) {
    const { protocol, hostname, port, pathname } = new URL(url);
    const [host, prefix] = [hostname.replace(/^\[|\]$/g, ""), pathname.replace(/\/$/, "")];
    const { library, agent } = await (libraries[protocol] ??= load(protocol));
    return ({ method, path, headers, body }, received) => {
        headers["user-agent"] ??= "node"; // some firewalls refuse a request without it
        headers["accept-encoding"] = "identity"; // node:http decompresses nothing, and without this header a gateway may compress
        const connecting = {};
        const request = library.request({ agent, host, port, method, path: prefix + path, headers, connecting });
        let abort;
        const answer = new Promise((resolve, reject) => {
            abort = (reason) => {
                unwatch();
                reject(reason);
                request.destroy();
                connecting.giveUp?.(reason);
            };
            const unwatch = (0, sockets_1.watch)(request, abort);
            request.on("error", abort).on("response", (response) => response.on("error", abort).on("data", received).on("end", () => {
                unwatch();
                if (!request.writableFinished)
                    request.destroy(); // the server has refused the rest of the body
                if (response.statusCode < 300 && !/^(identity)?$/i.test(response.headers["content-encoding"] ?? "")) {
                    return reject(new errors_1.WorkpullError("a gateway has compressed the answer; wanted one that follows Accept-Encoding: identity"));
                }
                const wrapper = request.getHeader("traceparent") === undefined ? "none" : "tracing";
                resolve({ status: response.statusCode, header: (name) => response.headers[name], wrapper });
            }));
        });
        request.end(typeof body === "string" ? Buffer.from(body) : body); // with a string, the headers would be written as UTF-8 too
        return { answer, abort };
    };
}
