import type { JobInfo } from "./types";
/** The producer's answer about a job that has not ended. */
export type Pending = JobInfo & {
    warnings?: string[];
};
/** Describes a job in one line that is safe to print. `job` is the producer's last answer, if there is one. */
export declare function describe(id: string, job?: Pending): string;
/**
 * Adds a text to the message of a signal's time-out, and leaves other reasons as they are. The reason itself
 * changes, because programs compare a call's error with `signal.reason`. So it has the texts of the first calls that share it.
 */
export declare function explainTimeout(reason: unknown, text: () => string): void;
