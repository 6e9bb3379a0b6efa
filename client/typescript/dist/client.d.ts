import type { CallOptions, ClientOptions, Job, JobInfo, Receipt, Result, State } from "./types";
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
