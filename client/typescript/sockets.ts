// Makes a connection fail within seconds when its peer is lost.

import { builtin } from "./builtin";

export interface Socket {
  readonly localPort?: number;
  readonly remotePort?: number;
  on(event: "connect" | "error", listener: (error: Error) => void): Socket;
  setKeepAlive(on: boolean, idleMs: number): void;
  destroy(): void;
}

type Files = { readFile(path: string, encoding: "latin1"): Promise<string> };

const intervalMs = 1000; // between two attempts to connect, and between two looks at a connection
const maxAttempts = 10;
const openAttempts = 3;
const lostAfter = 4; // looks without progress, or unanswered probes
export const keepAliveIdleMs = 2000; // Node.js then sends a probe each second, and gives up after ten

/**
 * Begins an attempt each second until one has a connection. A Service chooses a pod for each attempt, so only a new one reaches
 * the successor of a lost pod. The first one goes on, because the network may just be slow. It returns a function that gives up.
 */
export function connect(open: () => Socket, done: (error: Error | null, socket?: Socket) => void): (reason: Error) => void {
  const attempts: Socket[] = [];
  let timer: ReturnType<typeof setTimeout>;
  function end(error: Error | null, chosen?: Socket): void {
    if (attempts.length === 0) return;
    clearTimeout(timer);
    for (const socket of attempts.splice(0)) if (socket !== chosen) socket.destroy();
    chosen?.setKeepAlive(true, keepAliveIdleMs);
    done(error, chosen);
  }
  function attempt(number: number): void {
    if (number > maxAttempts) return end(new Error(`no connection within ${(maxAttempts * intervalMs) / 1000}s`));
    if (attempts.length === openAttempts) attempts.splice(1, 1)[0].destroy();
    const socket = open();
    attempts.push(socket.on("connect", () => end(null, socket)).on("error", (error) => number === 1 && end(error)));
    timer = setTimeout(attempt, intervalMs, number + 1);
  }
  attempt(1);
  return end;
}

/** Calls `lost` when the peer of a request's socket no longer acknowledges. It returns a function that ends the watch. */
export function watch(request: { readonly socket: Socket | null }, lost: (reason: Error) => void): () => void {
  let [before, stuck, ended] = [0, 0, false];
  async function look(): Promise<void> {
    const { bytes = 0, unanswered = 0 } = (await connections()).get(`${request.socket?.localPort} ${request.socket?.remotePort}`) ?? {};
    if (ended) return;
    // A busy producer that leaves an upload unread still answers the kernel's probes.
    [before, stuck] = [bytes, bytes > 0 && unanswered > 0 ? (bytes === before ? stuck + 1 : 1) : 0];
    if (bytes > 0 ? stuck > lostAfter : unanswered >= lostAfter) lost(new Error("the connection has timed out"));
    else timer = later();
  }
  const later = () => setTimeout(() => void look(), intervalMs);
  let timer = later();
  return () => {
    ended = true;
    clearTimeout(timer);
  };
}

/** What the peer of each connection owes: bytes, and answers to retransmissions and probes. The key has both ports. */
type Connections = Map<string, { bytes: number; unanswered: number }>;

let lastRead: { at: number; table: Promise<Connections> } | undefined;

/** Returns the kernel's table, which all requests share for a while. It is empty except on Linux. */
function connections(): Promise<Connections> {
  if (!lastRead || performance.now() - lastRead.at > intervalMs / 2) lastRead = { at: performance.now(), table: readConnections() };
  return lastRead.table;
}

async function readConnections(): Promise<Connections> {
  const read = async (path: string) => ((await builtin("node:fs/promises")) as Files).readFile(path, "latin1");
  const texts = await Promise.all(["/proc/net/tcp", "/proc/net/tcp6"].map((path) => read(path).catch(() => "")));
  const established = /:(\w{4}) \w+:(\w{4}) 01 (\w{8}):\w{8} \w\w:\w+ (\w{8}) +\d+ +(\d+)/g;
  const table: Connections = new Map();
  for (const [, local, remote, bytes, retransmits, probes] of texts.join("").matchAll(established)) {
    table.set(`${parseInt(local, 16)} ${parseInt(remote, 16)}`, { bytes: parseInt(bytes, 16), unanswered: parseInt(retransmits, 16) + Number(probes) });
  }
  return table;
}
