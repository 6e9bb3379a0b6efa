export interface Socket {
    readonly localPort?: number;
    readonly remotePort?: number;
    on(event: "connect" | "error", listener: (error: Error) => void): Socket;
    setKeepAlive(on: boolean, idleMs: number): void;
    destroy(): void;
}
export declare const keepAliveIdleMs = 2000;
/**
 * Begins an attempt each second until one has a connection. A Service chooses a pod for each attempt, so only a new one reaches
 * the successor of a lost pod. The first one goes on, because the network may just be slow. It returns a function that gives up.
 */
export declare function connect(open: () => Socket, done: (error: Error | null, socket?: Socket) => void): (reason: Error) => void;
/** Calls `lost` when the peer of a request's socket no longer acknowledges. It returns a function that ends the watch. */
export declare function watch(request: {
    readonly socket: Socket | null;
}, lost: (reason: Error) => void): () => void;
