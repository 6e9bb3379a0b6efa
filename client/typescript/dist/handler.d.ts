/** One run of a job. */
export interface RunningJob {
    /** The same in every run. */
    readonly id: string;
    readonly attempt: number;
    /** A later run has the greater token. */
    readonly token: string;
    readonly contentType: string;
    /** The headers as they were submitted, with names in lower case. */
    readonly headers: Record<string, string | undefined>;
    /** The trace context, if the client sent one. */
    readonly trace: {
        traceparent?: string;
        tracestate?: string;
    };
    readonly body: Uint8Array;
    /** Aborted when the job is canceled or has timed out. */
    readonly signal: AbortSignal;
    /** Decodes the body as UTF-8. For another body it throws Dead. */
    text(): string;
    /** Parses the body as JSON, and does not check the type. For another body it throws Dead. */
    json<T = any>(): T;
}
/**
 * Runs one job. The returned value is its result: a string is text, bytes and a Blob are kept, undefined and null are
 * no result, and the rest is JSON. An exception fails the attempt, except Snooze and Dead.
 */
export type Handler = (job: RunningJob) => unknown;
/** Throw it if the job can never succeed. The job is dead at once, with this message as its reason. */
export declare class Dead extends Error {
    name: string;
}
/** Throw it to run the job again after a time from 1 s to 24 h. That spends no attempt. */
export declare class Snooze extends Error {
    readonly seconds: number;
    name: string;
    constructor(seconds: number);
}
/** Returns a handler that calls the one for the job's header "kind". Another kind fails the attempt. */
export declare function byKind(handlers: Record<string, Handler>): Handler;
/** Returns a handler that also gets the JSON body, as a function or a schema such as Zod's returns it. If that throws, the job is dead. */
export declare function withBody<T>(schema: {
    parse(json: unknown): T | Promise<T>;
} | ((json: unknown) => T | Promise<T>), handler: (job: RunningJob, body: T) => unknown): Handler;
/** An answer to the agent. retryAfter is in seconds. */
export type Answer = {
    status: number;
    body?: string | Uint8Array;
    contentType?: string;
    retryAfter?: number;
};
export declare const textAnswer: (status: number, body: string) => Answer;
/** Resolves when the handler has stopped. It never rejects. */
export declare function run(handler: Handler, job: RunningJob): Promise<Answer>;
