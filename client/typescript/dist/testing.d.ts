import { Client } from "./client";
import type { Handler, Hook } from "./handler";
import type { RunningJob } from "./running";
import type { Job, Result } from "./types";
/** How one attempt has ended. */
export interface Outcome {
    state: "confirmed" | "failed" | "dead" | "snoozed" | "unavailable" | "canceled";
    /** As a client gets it. It is absent unless the job is confirmed and its result could be encoded. */
    result?: Result;
    /** Why the attempt has failed, or why the result could not be encoded. */
    reason?: string;
    /** What the handler or the hook has thrown. */
    error?: unknown;
    /** The time of a job that is snoozed or unavailable. */
    seconds?: number;
}
export interface RunOptions {
    around?: Hook;
    attempt?: number;
    lastAttempt?: boolean;
    /** Cancels the job. */
    signal?: AbortSignal;
}
/** Runs one attempt as serve does. */
export declare function runJob(handler: Handler, job: Job, options?: RunOptions): Promise<Outcome>;
/**
 * Takes the place of a Client, and keeps the jobs in memory. It runs a job once, and ignores times, priorities and groups.
 * A job runs when its result is asked for, or in runAll. Both need the handler. A job with `after` lets the other jobs run
 * until its tag has ended. A periodic entry makes a run only in runPeriodic.
 * A job is in the lane that it names, and otherwise in the lane "default".
 */
export declare class FakeClient extends Client {
    #private;
    constructor(handler?: Handler, options?: Pick<RunOptions, "around">);
    /** Each new job, as a handler gets it. */
    get jobs(): RunningJob[];
    /** Runs the jobs that have not run, also those that they submit, and returns their outcomes. */
    runAll(): Promise<Outcome[]>;
}
