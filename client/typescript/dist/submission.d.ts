import { type Bytes } from "./bytes";
import { WorkpullError } from "./errors";
import type { Reply } from "./reply";
import type { Job, PeriodicJob, Receipt, Schedule } from "./types";
/** A line without a content type has that of its kind. */
export declare const usualTypes: {
    json: string;
    text: string;
    base64: string;
};
export type Line = {
    job: Submission;
    text: string;
    bytes: number;
};
/** A checked and encoded job, and what a call has learned about it. */
export declare class Submission {
    readonly id: string;
    readonly kind: "json" | "text" | "base64";
    readonly body: string | Bytes;
    readonly contentType: string;
    readonly header: Readonly<Record<string, string>>;
    readonly options: Record<string, string | number>;
    readonly uniqueKey: string;
    readonly tag: string;
    readonly after: string;
    readonly workerJob: string;
    inDoubt: boolean;
    outcome?: Receipt | WorkpullError;
    constructor(job: Job, { traced }?: {
        traced?: boolean | undefined;
    });
    /** Whether the job is refused. A refusal that shows the job does not count, because that job exists and has ended. */
    get missing(): boolean;
    headers(): Record<string, string>;
    line(): string;
    /** Returns one line of JSON: some fields that are encoded already, and the job's options, headers and body. */
    encoded(fields: string): string;
    /** Reads an answer that accepts the job. */
    receipt({ state, known, warnings, replaced, kept }: Reply): Receipt;
}
/**
 * Divides jobs into batches. The caller decides all jobs of a batch before it takes the next.
 * A job shares no batch with an earlier one that has its unique key or the tag that it waits for, because that one may have to be
 * sent again. A job that waits for the tag of a refused one is refused here.
 */
export declare function batches(jobs: Submission[]): Generator<Line[]>;
/** Returns the body of the request that stores a periodic entry. */
export declare function entryOf(job: PeriodicJob, schedule: Schedule): string;
