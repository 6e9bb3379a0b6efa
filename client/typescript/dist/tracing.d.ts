import type { RunningJob } from "./running";
/** Returns traceparent and tracestate of the active span, or nothing. */
export declare function currentTrace(): Record<string, string> | undefined;
/** Runs a job in a span of its own. */
export declare function inSpan(job: RunningJob, run: () => Promise<unknown>): Promise<unknown>;
