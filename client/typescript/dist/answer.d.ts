import { type Bytes } from "./bytes";
import { RefusedError, WorkpullError } from "./errors";
import type { Head } from "./exchange";
import { type Reply } from "./reply";
import type { Submission } from "./submission";
export declare const temporary: number[];
export declare class Answer {
    readonly head: Head;
    readonly body: Bytes;
    readonly secrets: string[];
    readonly status: number;
    readonly contentType: string;
    constructor(head: Head, body: Bytes, secrets: string[]);
    job(id: string): Reply;
    /** Returns the body's JSON, whatever the status. It is empty if the body is no JSON. */
    fields<T>(): Partial<T>;
    /** Returns an object that must have a field. Otherwise the JSON of another server would count as no jobs. */
    having<T>(field: keyof T): T;
    /** Returns the replies to the lines that the producer has read, and a cause unless those are all. */
    lines(jobs: Submission[]): {
        replies: Reply[];
        unread?: Error;
    };
    refusal(): RefusedError | undefined;
    /** Tells an unknown path from an unknown job, which has the same status. */
    lacksRoute(): boolean;
    error(): WorkpullError;
    excerpt(): string;
    failure(): Error;
}
/** A failure after which the request is repeated. */
export declare class Temporary extends Error {
    readonly status: number | undefined;
    began: number;
    readonly retryAfterMs: number;
    /** `began` is the time of the request, which leaves out its wait for a place. */
    constructor(cause: Error & {
        code?: string;
    }, answer?: Answer, status?: number | undefined, began?: number);
}
