import { Client } from "./client";
import type { Handler, Hook } from "./handler";
import type { RunningJob } from "./running";
import type { Job, Result } from "./types";
/** How one attempt has ended. */
export interface Outcome {
    state: "confirmed" | "failed" | "dead" | "snoozed" | "unavailable" | "broken" | "canceled";
    /** As a client gets it. It is absent unless the job is confirmed and its result could be encoded. */
    result?: Result;
    /** Why the attempt has failed, or why the result could not be encoded. */
    reason?: string;
    /** What the handler or the hook has thrown. */
    error?: unknown;
    /** The time of a job that is snoozed or unavailable. */
    seconds?: number;
    /** Each report of the handler. It is absent if there is none. */
    progress?: {
        fraction: number;
        text?: string;
    }[];
    /** What the job has last saved, if anything. */
    checkpoint?: unknown;
}
export interface RunOptions {
    around?: Hook;
    attempt?: number;
    lastAttempt?: boolean;
    /** What an earlier run has saved. */
    checkpoint?: unknown;
    /** Cancels the job. */
    signal?: AbortSignal;
}
/** Runs one attempt as serve does. */
export declare function runJob(handler: Handler, job: Job, options?: RunOptions): Promise<Outcome>;
/**
 * Takes the place of a Client, and keeps the jobs in memory. It follows a producer's rules for ids, unique keys, tags and joins.
 *
 * A job runs when its result is asked for, or in runAll. Both need the handler. It gets one attempt. A scheduled job runs when no
 * other can, without a wait. Priorities, groups, time-outs and deadlines have no effect. A periodic entry makes a run only in
 * runPeriodic. A job is in the lane that it names, and otherwise in the lane "default".
 */
export declare class FakeClient extends Client {
    #private;
    constructor(handler?: Handler, options?: Pick<RunOptions, "around">);
    /** Each new job, as a handler gets it. */
    get jobs(): RunningJob[];
    /** The same jobs with their options, as they were sent. A body is bytes, and a Date is in RFC 3339. */
    get submitted(): Job[];
    /** Runs the jobs that have not run, also those that they submit, and returns their outcomes. */
    runAll(): Promise<Outcome[]>;
}
