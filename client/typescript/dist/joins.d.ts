import type { Submission } from "./submission";
export declare class Joins {
    #private;
    /** Calls `submit` when the earlier submissions with the tag that the job waits for have ended, or when the signal is aborted. */
    inTurn<T>({ tag, after }: Submission, signal: AbortSignal | undefined, submit: () => Promise<T>): Promise<T>;
}
