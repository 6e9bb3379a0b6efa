import type { CallOptions, ClientOptions, Counts, Erasure, Grouping, Job, JobInfo, JobOutcome, Log, OutcomesOptions, Periodic, PeriodicJob, Receipt, Result, Schedule, Search, Selection, State, Stats, Status, Timeline } from "./types";
/** Calls one producer. A call rejects with a TypeError before it sends anything, and with a WorkpullError afterwards. */
export declare class Client {
    #private;
    constructor(url: string | URL, options?: ClientOptions);
    /** Submits a job, and resolves when it is accepted. Concurrent calls share requests, and those with one unique key keep their order. */
    submit(job: Job, options?: CallOptions): Promise<Receipt>;
    /**
     * Submits jobs in order, and returns their receipts. It rejects with a BatchError unless all are accepted.
     * Of several jobs with one unique key, the last wins. A job with `after` is sent when the earlier jobs with that tag are
     * accepted, and is refused if one of them is.
     */
    submitMany(jobs: Iterable<Job>, options?: CallOptions): Promise<Receipt[]>;
    /** Returns a job's fields. An unknown id is a RefusedError with the status 404. */
    get(id: string, options?: CallOptions): Promise<JobInfo>;
    /** Waits for a job's end, and returns its result. A dead, dropped or replaced job is a RefusedError with the status 410. */
    result(id: string, options?: CallOptions): Promise<Result>;
    /** Cancels a job. It returns the state: "dropped", or "running" until the handler stops. */
    cancel(id: string, options?: CallOptions): Promise<State>;
    /** Gives a scheduled job another time, and returns its fields. A job in another state is a RefusedError with the status 409. */
    reschedule(id: string, runAt: Date | string, options?: CallOptions): Promise<JobInfo>;
    /** Returns the producer's counts, its lanes with their kinds, and its workers. */
    status(options?: CallOptions): Promise<Status>;
    /** Returns the numbers of the selected jobs in each state. */
    count(selection?: Search, options?: CallOptions): Promise<Counts>;
    /** Sums up the selected finished jobs: their numbers, their failed attempts and their times. It needs the role of list. */
    stats(selection?: Search & Grouping, options?: CallOptions): Promise<Stats>;
    /** Yields the selected jobs, and fetches them in pages as the loop goes on. Without a tag, it needs the role Operate. */
    list(selection?: Search, options?: CallOptions): AsyncGenerator<JobInfo, void>;
    /**
     * Yields each job of a tag with its state and result, in the order of their acceptance. It does not wait for unfinished jobs.
     * A running join gets the jobs that it has waited for. A handler that does not use serve passes its job's id as `join`.
     */
    outcomes(tag: string, options?: OutcomesOptions): AsyncGenerator<JobOutcome, void>;
    /** Cancels the selected jobs, and returns their number. The selection must not be empty. Without a tag, it needs the role Operate. */
    cancelAll(selection: Selection, options?: CallOptions): Promise<number>;
    /** Like cancelAll, but runs the selected dead jobs again. With the state "delayed" or "scheduled", it runs those jobs now. */
    redriveAll(selection: Selection, options?: CallOptions): Promise<number>;
    /** Returns the waits, runs and pauses of a job, with each failure and the cause of its end. */
    timeline(id: string, options?: CallOptions): Promise<Timeline>;
    /** Returns the end of the output of each failed attempt, the oldest first. It needs the role Operate. */
    logs(id: string, options?: CallOptions): Promise<Log[]>;
    /**
     * Returns a job with the body, headers and options of an earlier one, but without its id, times and tag.
     * A body that is no longer kept is a RefusedError with the status 410. It needs the role Operate.
     */
    like(id: string, options?: CallOptions): Promise<Job & {
        body: Uint8Array;
    }>;
    /** Cancels a job if it is unfinished, and removes its body, result, logs and summary. It needs the role Operate. */
    erase(id: string, options?: CallOptions): Promise<void>;
    /** Erases the selected jobs, in all states by default. With a group, it also removes that group's periodic entries. */
    eraseAll(selection: Search, options?: CallOptions): Promise<Erasure>;
    /** Lets no further job of a lane start until resumeLane, also after a restart of the producer. It needs the role Operate. */
    pauseLane(lane: string, options?: CallOptions): Promise<void>;
    /** Ends the pause of pauseLane. A lane in the Producer's spec.pausedLanes is a RefusedError with the status 409. */
    resumeLane(lane: string, options?: CallOptions): Promise<void>;
    /**
     * Creates or replaces the periodic entry with a name, and returns it. An entry keeps its next time while its schedule stays, so a
     * program can call this at each start. An entry of the Producer's manifest is a RefusedError with the status 409.
     */
    schedule(name: string, job: PeriodicJob, schedule: Schedule, options?: CallOptions): Promise<Periodic>;
    /** Removes a periodic entry and its waiting run. It also succeeds if there is no such entry. */
    unschedule(name: string, options?: CallOptions): Promise<void>;
    /** Returns a periodic entry. An unknown name is a RefusedError with the status 404. */
    periodic(name: string, options?: CallOptions): Promise<Periodic>;
    /** Yields the periodic entries whose names begin with a prefix. */
    listPeriodic(prefix?: string, options?: CallOptions): AsyncGenerator<Periodic, void>;
    /** Makes a run of a periodic entry now, and returns the id of that job. The entry's next time stays. */
    runPeriodic(name: string, options?: CallOptions): Promise<string>;
}
