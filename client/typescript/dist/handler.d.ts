import { type ReceivedJob } from "./received";
import type { RunningJob } from "./running";
/**
 * Runs one job. The returned value is its result: a string is text, bytes and a Blob are kept, undefined and null are
 * no result, and the rest is JSON. An exception fails the attempt, except Snooze, Unavailable, Dead and Broken.
 */
export type Handler = (job: RunningJob) => unknown;
/**
 * Surrounds each job. It must call `run`, which runs the handler, encodes the result and logs an error.
 * `run` resolves to what the handler has returned, or rejects with what it has thrown.
 */
export type Hook = (job: RunningJob, run: () => Promise<unknown>) => unknown;
/** Fails the attempt with exactly this message, and without a stack. */
export declare class Failure extends Error {
}
/** Returns a handler that calls the one for the job's header "kind". Another kind fails the attempt. */
export declare function byKind(handlers: Record<string, Handler>): Handler;
/** Returns a handler that also gets the JSON body, as a function or a schema such as Zod's returns it. If that throws, the job is dead. */
export declare function withBody<T>(schema: {
    parse(json: unknown): T | Promise<T>;
} | ((json: unknown) => T | Promise<T>), handler: (job: RunningJob, body: T) => unknown): Handler;
/** An answer to the agent. */
export interface Answer {
    status: number;
    body?: string | Uint8Array;
    contentType?: string;
    /** In seconds. */
    retryAfter?: number;
    /** Why a job that is done has no result. */
    resultError?: string;
    /** No cancellation has affected the answer. */
    uninterrupted?: boolean;
    broken?: boolean;
}
export declare const textAnswer: (status: number, body: string) => Answer;
/** The end of a call: its answer, and the exception that has decided that. */
export type Ending = {
    answer: Answer;
    error?: unknown;
};
/**
 * Calls a handler inside its hook, and resolves when both have ended. It never rejects. A hook can replace the outcome
 * with an exception. It cannot hide one, because that would confirm a job that has failed.
 */
export declare function call(handler: Handler, job: ReceivedJob, around: Hook | undefined): Promise<Ending>;
export declare const isError: (value: unknown) => value is Error;
export declare const messageOf: (error: unknown) => string;
export declare const quote: (text: string) => string;
