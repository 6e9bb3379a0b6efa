import { type Handler } from "./handler";
import type { RunningJob } from "./running";
/** How the jobs of a batch are chosen, and what follows an exception. */
export interface BatchOptions {
    /** The most jobs in a batch, up to 1,000. */
    size: number;
    /** The seconds for which a batch's first job waits for the others. The default is 0.02. */
    wait?: number;
    /** Only jobs with the same key share a batch. Keys are compared like those of a Map. */
    key?: (job: RunningJob) => unknown;
    /** After an exception, the function is called again with each half, which repeats its side effects. false turns that off. */
    split?: boolean;
}
/** Returns a result or an Error for each job, in their order, or nothing if all are done. The signal is aborted when all jobs are. */
export type BatchFunction = (jobs: RunningJob[], signal: AbortSignal) => unknown;
/** Returns a handler that passes jobs to a function in batches. One call runs at a time, while the next batch fills. */
export declare function batched(options: BatchOptions, call: BatchFunction): Handler;
