import type { Submission } from "./submission";
export declare class Turns {
    #private;
    readonly retryForMs: number;
    constructor(retryForMs: number);
    /**
     * Calls `submit` when the earlier calls have ended, or when the signal is aborted. If one of them gives up, so does a call
     * that has waited for retryForMs. Otherwise each would wait that long for each before it.
     */
    take<T>(jobs: Submission[], signal: AbortSignal | undefined, known: () => string, submit: () => Promise<T>): Promise<T>;
}
