import type { Client } from "./client";
import { type Handler } from "./handler";
import type { RunningJob } from "./running";
import type { CallOptions, Job, PeriodicJob, Receipt, Result } from "./types";
type Issue = {
    readonly message: string;
    readonly path?: readonly (PropertyKey | {
        readonly key: PropertyKey;
    })[] | undefined;
};
type Checked<T> = {
    readonly value: T;
    readonly issues?: undefined;
} | {
    readonly issues: readonly Issue[];
};
/** A Standard Schema, such as those of Zod, Valibot and ArkType. */
export interface Schema<Input = unknown, Output = Input> {
    readonly "~standard": {
        readonly validate: (value: unknown) => Checked<Output> | Promise<Checked<Output>>;
        readonly types?: {
            readonly input: Input;
            readonly output: Output;
        } | undefined;
    };
}
/** Returns a schema that only the compiler checks. */
export declare const unchecked: <T>() => Schema<T>;
/** The options of a job, without its body and its kind. */
export type JobOptions = Omit<Job, "json" | "body" | "contentType" | "kind">;
/** The schemas of a kind's body and result, and the options of each of its jobs. Without a schema, there is no such value. */
export interface Kind extends Omit<JobOptions, "id"> {
    body?: Schema;
    result?: Schema;
}
type Value<K, Part extends string, Side extends "input" | "output"> = K extends Record<Part, Schema> ? NonNullable<K[Part]["~standard"]["types"]>[Side] : void;
type Call<K> = K extends {
    body: Schema;
} ? [body: Value<K, "body", "input">, options?: JobOptions] : [body?: undefined, options?: JobOptions];
type Returned<K> = Value<K, "result", "input">;
/** A function for each kind. It gets the body as its schema returns that. */
export type Handlers<K> = {
    [N in keyof K]: (body: Value<K[N], "body", "output">, job: RunningJob) => Returned<K[N]> | Promise<Returned<K[N]>>;
};
/** An accepted job. */
export interface Submitted<T> extends Receipt {
    /** Waits for the job's end, and returns what its function has returned. The errors are those of Client.result. */
    result(options?: CallOptions): Promise<T>;
}
/** Submits the kinds through a client. */
export interface KindsClient<K> {
    /** Submits a job. A body that does not fit its schema after the way through JSON is a TypeError. */
    submit<N extends keyof K & string>(kind: N, ...call: Call<K[N]>): Promise<Submitted<Value<K[N], "result", "output">>>;
}
/** The kinds of one Producer. */
export interface Kinds<K> {
    client(client: Client): KindsClient<K>;
    /** Returns the handler for serve. A body that does not fit its schema makes the job dead. */
    handler(handlers: Handlers<K>): Handler;
    /** Returns a checked job, for a client's submitMany or schedule. */
    job<N extends keyof K & string>(kind: N, ...call: Call<K[N]>): Job & PeriodicJob;
    /** Returns what a function has returned, given a client's result or a join's outcome. */
    resultOf<N extends keyof K & string>(kind: N, result: Result): Promise<Value<K[N], "result", "output">>;
}
type OnlyKnownFields<K> = {
    [N in keyof K]: Record<Exclude<keyof K[N], keyof Kind>, never>;
};
/** Defines the kinds of an application. Both its callers and its workers import the result. */
export declare function defineKinds<K extends Record<string, Kind>>(kinds: K & OnlyKnownFields<K>): Kinds<K>;
export {};
