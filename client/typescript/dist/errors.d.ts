import type { Comparison, JobInfo, Receipt } from "./types";
/** A failed call. */
export declare class WorkpullError extends Error {
    name: string;
    /** The job of a failed submission. */
    id?: string;
}
/** The producer would refuse the same request again. `job` is set if the job's state is the cause. */
export declare class RefusedError extends WorkpullError {
    readonly status: number;
    readonly error: string;
    readonly wanted: string;
    readonly job?: JobInfo | undefined;
    name: string;
    constructor(status: number, error: string, wanted: string, job?: JobInfo | undefined);
    /** It is "different" for an IdTakenError, and "same" for the submission of a dead or dropped job. */
    get comparison(): Comparison | undefined;
}
/**
 * The id belongs to other work: a job with another body, kind, group, uniqueKey, tag or after.
 * The submitted job does not run, so give it a new id.
 */
export declare class IdTakenError extends RefusedError {
    name: string;
}
/** The retries are used up. A submitted job may be accepted, so submit it again with the same id. */
export declare class UnavailableError extends WorkpullError {
    name: string;
}
/** Not every job has a receipt. `outcomes` has a receipt or an error for each job, in order and with its id. */
export declare class BatchError extends WorkpullError {
    readonly outcomes: (Receipt | WorkpullError)[];
    name: string;
    constructor(message: string, outcomes: (Receipt | WorkpullError)[], options?: {
        cause?: unknown;
    });
}
/** Copies an error that several jobs share, so that it can have the id of one. */
export declare function errorFor(id: string, error: unknown): WorkpullError;
