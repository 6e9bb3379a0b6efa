import { type Options } from "./fakechecks";
import type { Job, Result, State } from "./types";
/** A job as it was sent. */
export type Sent = Job & Options & {
    id: string;
    body: Uint8Array;
    contentType: string;
    headers: Record<string, string>;
};
export interface Stored {
    sent: Sent;
    options: Options;
    state: State;
    submitted: Date;
    reason?: string;
    result?: Result;
    replacedBy?: string;
    running?: AbortController;
    set?: number;
    reads?: number;
    released?: boolean;
}
export declare class FakeJobs {
    #private;
    readonly byId: Map<string, Stored>;
    /** Returns the ids of a job that the new one replaces, and of one with its key that stays. */
    add(job: Stored, submitter: string): {
        replaced?: string;
        kept?: string;
    };
    /** Changes a job's state, with the effects on other jobs. */
    move(job: Stored, state: State): void;
    close(tag: string | undefined): void;
    members(tag: string | undefined, set?: number): Stored[];
    /** Returns the set of a named join, or else those of the running joins. */
    setsRead(tag: string, reader: string): (number | undefined)[];
    isReady(job: Stored): boolean;
}
