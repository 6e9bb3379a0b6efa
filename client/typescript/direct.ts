// Makes requests with node:http, which takes a third of the processor time of fetch, and shows their sockets.

import { builtin } from "./builtin";
import { WorkpullError } from "./errors";
import type { Exchange, Head, Request } from "./exchange";
import { connect, keepAliveIdleMs, type Socket, watch } from "./sockets";

interface Incoming {
  readonly statusCode: number;
  readonly headers: Record<string, string | undefined>;
  on(event: "data", listener: (chunk: Uint8Array) => void): Incoming;
  on(event: "end" | "error", listener: (error: Error) => void): Incoming;
}

interface Outgoing {
  readonly socket: Socket | null;
  readonly writableFinished: boolean;
  on(event: "response", listener: (answer: Incoming) => void): Outgoing;
  on(event: "error", listener: (error: Error) => void): Outgoing;
  getHeader(name: string): unknown;
  end(body?: Uint8Array): void;
  destroy(): void;
}

/** An agent passes a request's options on to createConnection, which puts the way to give up into `connecting`. */
type Options = { connecting: { giveUp?(reason: Error): void } };
type Agent = { createConnection(options: Options, done?: (error: Error | null, socket?: Socket) => void): Socket | void };
type Library = { Agent: new (options: object) => Agent; request(options: object): Outgoing };

declare const Buffer: { from(text: string): Uint8Array };

const idleMs = 4000; // many servers close a connection after 5 s, and would do so just as a request is sent

/** All clients share the idle connections, because some programs create a client for each call. */
const libraries: Record<string, Promise<{ library: Library; agent: Agent }>> = {};

async function load(protocol: string): Promise<{ library: Library; agent: Agent }> {
  const library = (await builtin(`node:${protocol.slice(0, -1)}`)) as Library;
  const agent = new library.Agent({ keepAlive: true, keepAliveMsecs: keepAliveIdleMs, timeout: idleMs, maxFreeSockets: 512 });
  const open = agent.createConnection.bind(agent);
  agent.createConnection = (options, done = () => {}) => {
    const { connecting } = options;
    connecting.giveUp = connect(() => open(options) as Socket, (error, socket) => {
      connecting.giveUp = undefined;
      done(error, socket);
    });
  };
  return { library, agent };
}

export type Direct = (request: Request, received: (chunk: Uint8Array) => void) => Exchange;

/** Returns a function that makes requests below a URL. */
export async function directTo(url: string): Promise<Direct> {
  const { protocol, hostname, port, pathname } = new URL(url);
  const [host, prefix] = [hostname.replace(/^\[|\]$/g, ""), pathname.replace(/\/$/, "")];
  const { library, agent } = await (libraries[protocol] ??= load(protocol));
  return ({ method, path, headers, body }, received) => {
    headers["user-agent"] ??= "node"; // some firewalls refuse a request without it
    headers["accept-encoding"] = "identity"; // node:http decompresses nothing, and without this header a gateway may compress
    const connecting: Options["connecting"] = {};
    const request = library.request({ agent, host, port, method, path: prefix + path, headers, connecting });
    let abort!: Exchange["abort"];
    const answer = new Promise<Head>((resolve, reject) => {
      abort = (reason) => {
        unwatch();
        reject(reason);
        request.destroy();
        connecting.giveUp?.(reason);
      };
      const unwatch = watch(request, abort);
      request.on("error", abort).on("response", (response) => response.on("error", abort).on("data", received).on("end", () => {
        unwatch();
        if (!request.writableFinished) request.destroy(); // the server has refused the rest of the body
        if (response.statusCode < 300 && !/^(identity)?$/i.test(response.headers["content-encoding"] ?? "")) {
          return reject(new WorkpullError("a gateway has compressed the answer; wanted one that follows Accept-Encoding: identity"));
        }
        const wrapper = request.getHeader("traceparent") === undefined ? "none" : "tracing";
        resolve({ status: response.statusCode, header: (name) => response.headers[name], wrapper });
      }));
    });
    request.end(typeof body === "string" ? Buffer.from(body) : body); // with a string, the headers would be written as UTF-8 too
    return { answer, abort };
  };
}
