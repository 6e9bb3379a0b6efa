import { type Bytes } from "./bytes";
import { type RefusedError, type WorkpullError } from "./errors";
import type { Reply } from "./reply";
import type { Job, Receipt } from "./types";
export type Line = {
    job: Submission;
    bytes: Bytes;
};
/** A checked and encoded job, and what a call has learned about it. */
export declare class Submission {
    readonly id: string;
    readonly kind: "json" | "text" | "base64";
    readonly body: Bytes;
    readonly contentType: string;
    readonly header: Record<string, string>;
    readonly options: Record<string, string | number>;
    inDoubt: boolean;
    outcome?: Receipt | WorkpullError;
    constructor(job: Job);
    headers(): Record<string, string>;
    line(): Bytes;
    /** Reads an answer that accepts the job. A producer also accepts other work under a known id, until it is upgraded. */
    outcomeOf({ state, known, sameBody, warnings }: Reply): Receipt | RefusedError;
}
export declare function batches(jobs: Submission[]): Generator<Line[]>;
