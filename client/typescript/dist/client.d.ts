import type { CallOptions, ClientOptions, Counts, Job, JobInfo, Receipt, Result, Selection, State, Status } from "./types";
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
    /** Gives a scheduled job another time, and returns its fields. A job in another state is a RefusedError with the status 409. */
    reschedule(id: string, runAt: Date | string, options?: CallOptions): Promise<JobInfo>;
    /** Returns the producer's counts, its lanes with their kinds, and its workers. */
    status(options?: CallOptions): Promise<Status>;
    /** Returns the numbers of the selected jobs in each state. */
    count(selection?: Selection, options?: CallOptions): Promise<Counts>;
    /** Yields the selected jobs, and fetches them in pages as the loop goes on. It needs the role Operate. */
    list(selection?: Selection, options?: CallOptions): AsyncGenerator<JobInfo, void>;
    /** Cancels the selected jobs, and returns their number. It needs a selection that is not empty, and the role Operate. */
    cancelAll(selection: Selection, options?: CallOptions): Promise<number>;
}
