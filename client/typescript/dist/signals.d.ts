export declare const maxTimerMs: number;
/** Adds a listener, and returns a function that removes it. */
export declare function onAbort(signal: AbortSignal | undefined, listener: () => void): () => void;
/** Waits for a time, or until the signal is aborted. */
export declare function sleep(ms: number, signal?: AbortSignal): Promise<void>;
