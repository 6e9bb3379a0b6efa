export declare const maxTimerMs: number;
/** Adds a listener, and returns a function that removes it. */
export declare function onAbort(signal: AbortSignal | undefined, listener: () => void): () => void;
/** Waits for a time, until the signal is aborted, or until `waker.wake` is called. */
export declare function sleep(ms: number, signal?: AbortSignal, waker?: {
    wake?(): void;
}): Promise<void>;
