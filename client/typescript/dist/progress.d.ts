import type { RunningJob } from "./running";
/** The key of a job's ProgressBuffer. A copy of the job, as in `{ ...job }`, has it too, and each copy of the package knows it. */
export declare const progressKey: unique symbol;
/**
 * Reports how far a job has come, as a fraction from 0 to 1 and a text of up to 1 KiB. Clients see the latest report while
 * the attempt runs. The call is cheap and never throws. A report with another fraction is ignored, and logged as a warning.
 */
export declare function setProgress(job: RunningJob, fraction: number, text?: string): void;
/**
 * Holds the latest report of one job, and sends at most one in each interval. A report that is due is sent within
 * the call, because no timer fires while a handler computes.
 */
export declare class ProgressBuffer {
    #private;
    /** send gets a report as the value of a header. It returns false if it must be called again later. */
    constructor(send: (report: string) => boolean);
    put(fraction: number, text: string): void;
}
