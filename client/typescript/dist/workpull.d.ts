export { byKind, type Handler, type Hook, type RunningJob, withBody } from "./handler";
export { Dead, Snooze, Unavailable } from "./outcomes";
export { setProgress } from "./progress";
export { currentJob, outsideJob } from "./run";
export { serve, type ServeOptions } from "./serve";
/** A job to submit, with either `json` or `body`. */
export type Job = ({
    json: unknown;
    body?: undefined;
} | {
    body: string | Uint8Array;
    json?: undefined;
}) & {
    /** The default is a generated id. */
    id?: string;
    contentType?: string;
    /** Headers for the job's handler. */
    headers?: Record<string, string>;
    /** A time, or a duration from the job's arrival, such as "1h30m". */
    runAt?: Date | string;
    /** A time, or a duration from the job's arrival. */
    deadline?: Date | string;
    /** A duration for each attempt, such as "30s". */
    timeout?: string;
    maxAttempts?: number;
    priority?: "high" | "normal" | "low";
    group?: string;
};
export type State = "scheduled" | "waiting" | "running" | "delayed" | "dead" | "confirmed" | "dropped";
/** How a submission compares with the job that had its id already. */
export type Comparison = "same" | "different" | "notCompared";
/** An accepted job. */
export interface Receipt {
    id: string;
    state: State;
    /** The id had the same job before the call. */
    known: boolean;
    warnings: string[];
    /** It is "same" if the id was known. It is not enumerable. */
    readonly comparison?: Comparison;
}
/** A job's fields, as the producer sends them. Times are in RFC 3339. */
export interface JobInfo extends Pick<Job, "timeout" | "maxAttempts" | "priority" | "group"> {
    id: string;
    state: State;
    detail?: string;
    canceling?: boolean;
    attempt?: number;
    /** The latest report of a running job's handler. The fraction is from 0 to 1. */
    progress?: {
        fraction: number;
        text?: string;
    };
    interruptions?: number;
    reason?: string;
    failures?: {
        attempt: number;
        time: string;
        worker?: string;
        pod?: string;
        reason?: string;
    }[];
    runAt?: string;
    deadline?: string;
    worker?: string;
    pod?: string;
    result?: string;
    received?: string;
    accepted?: string;
    started?: string;
    due?: string;
    confirmed?: string;
}
/** What a handler returned. Both fields are empty if it returned nothing. */
export interface Result {
    body: Uint8Array;
    contentType: string;
    /** Decodes the body as UTF-8. */
    text(): string;
    json(): unknown;
}
export interface ClientOptions {
    /** How long a failing request is repeated. The default is 2 minutes. */
    retryForMs?: number;
    /** How long one request may wait for its answer. The default is 1 minute. */
    requestTimeoutMs?: number;
    /** Headers for every request. */
    headers?: Record<string, string>;
    /** An API key or a ServiceAccount token. */
    token?: string;
    /** The path of a file with the token. It is read for each request, so the token can be rotated. */
    tokenFile?: string;
    /** Replaces the global fetch. The client cannot watch its connections, so only time-outs find a lost producer. */
    fetch?: (url: string, init: RequestInit) => Promise<Response>;
}
export interface CallOptions {
    /** Ends the call with the signal's reason, or submitMany with a BatchError. No job is canceled. The message of a time-out names the job. */
    signal?: AbortSignal;
}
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
/** The id belongs to other work: a job with another body, kind or group. The submitted job does not run, so give it a new id. */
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
/** Calls one producer. A call rejects with a TypeError before it sends anything, and with a WorkpullError afterwards. */
export declare class Client {
    #private;
    constructor(url: string | URL, options?: ClientOptions);
    /** Submits a job, and resolves when it is accepted. */
    submit(job: Job, options?: CallOptions): Promise<Receipt>;
    /** Submits jobs in order, and returns their receipts. It rejects with a BatchError unless all are accepted. */
    submitMany(jobs: Iterable<Job>, options?: CallOptions): Promise<Receipt[]>;
    /** Returns a job's fields. An unknown id is a RefusedError with the status 404. */
    get(id: string, options?: CallOptions): Promise<JobInfo>;
    /** Waits for a job's end, and returns its result. A dead or dropped job is a RefusedError with the status 410. */
    result(id: string, options?: CallOptions): Promise<Result>;
    /** Cancels a job. It returns the state: "dropped", or "running" until the handler stops. */
    cancel(id: string, options?: CallOptions): Promise<State>;
}
