// Links the kinds that an application submits to their handlers, so that the compiler checks both.

import { checkFields, need, optionNames } from "./arguments";
import type { Client } from "./client";
import { byKind, type Handler, quote } from "./handler";
import { fromJson, toJson, typeOf } from "./json";
import { Dead } from "./outcomes";
import type { RunningJob } from "./running";
import type { CallOptions, Job, JobOutcome, PeriodicJob, Receipt, Result } from "./types";

type Issue = { readonly message: string; readonly path?: readonly (PropertyKey | { readonly key: PropertyKey })[] | undefined };
type Checked<T> = { readonly value: T; readonly issues?: undefined } | { readonly issues: readonly Issue[] };

/** A Standard Schema, such as those of Zod, Valibot and ArkType. */
export interface Schema<Input = unknown, Output = Input> {
  readonly "~standard": {
    readonly validate: (value: unknown) => Checked<Output> | Promise<Checked<Output>>;
    readonly types?: { readonly input: Input; readonly output: Output } | undefined;
  };
}

/** Returns a schema that only the compiler checks. */
export const unchecked = <T>(): Schema<T> => ({ "~standard": { validate: (value) => ({ value: value as T }) } });

/** The options of a job, without its body and its kind. */
export type JobOptions = Omit<Job, "json" | "body" | "contentType" | "kind">;

/** The schemas of a kind's body and result, and the options of each of its jobs. Without a schema, there is no such value. */
export interface Kind extends Omit<JobOptions, "id"> {
  body?: Schema;
  result?: Schema;
}

type Value<K, Part extends string, Side extends "input" | "output"> =
  K extends Record<Part, Schema> ? NonNullable<K[Part]["~standard"]["types"]>[Side] : void;
type Call<K> = K extends { body: Schema } ? [body: Value<K, "body", "input">, options?: JobOptions] : [body?: undefined, options?: JobOptions];
type Returned<K> = Value<K, "result", "input">;

/** A function for each kind. It gets the body as its schema returns that. */
export type Handlers<K> = { [N in keyof K]: (body: Value<K[N], "body", "output">, job: RunningJob) => Returned<K[N]> | Promise<Returned<K[N]>> };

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

type OnlyKnownFields<K> = { [N in keyof K]: Record<Exclude<keyof K[N], keyof Kind>, never> };

/** Defines the kinds of an application. Both its callers and its workers import the result. */
export function defineKinds<K extends Record<string, Kind>>(kinds: K & OnlyKnownFields<K>): Kinds<K> {
  const defined = new Definitions(kinds);
  return {
    client: (client: Client) => ({ submit: (kind: string, body?: unknown, options?: JobOptions) => defined.submit(client, kind, body, options) }),
    handler: (handlers: Record<string, KindFunction>) => defined.handler(handlers),
    job: (kind: string, body?: unknown, options?: JobOptions) => defined.job(kind, body, options),
    resultOf: (kind: string, result: Result) => defined.resultOf(kind, result),
  } as Kinds<K>;
}

type KindFunction = (body: unknown, job: RunningJob) => unknown;

const jobOptions = ["headers", ...optionNames];

/** What Kinds does, without its types. */
class Definitions {
  readonly #kinds: Map<string, Kind>;

  constructor(kinds: Record<string, Kind>) {
    this.#kinds = new Map(Object.entries(kinds));
    for (const [name, kind] of this.#kinds) {
      checkFields(`the kind ${quote(name)}`, kind, ["body", "result", ...jobOptions]);
      for (const part of ["body", "result"] as const) {
        need(!(part in kind) || kind[part]?.["~standard"] !== undefined, `the ${part} of the kind ${quote(name)} is no schema; wanted a Standard Schema, or unchecked()`);
      }
    }
  }

  job(name: string, body: unknown, options?: JobOptions): Job {
    const job = this.#job(name, body, options);
    if (job instanceof Promise) job.catch(() => {});
    need(!(job instanceof Promise), `the schema of the kind ${quote(name)} is async; wanted submit in place of job`);
    return job;
  }

  async submit(client: Client, name: string, body: unknown, options?: JobOptions): Promise<Submitted<unknown>> {
    const job = this.#job(name, body, options);
    const receipt = await client.submit(job instanceof Promise ? await job : job); // without a pause, the calls keep their order
    const result = async (call?: CallOptions) => this.resultOf(name, await client.result(receipt.id, call));
    return Object.assign(receipt, { result });
  }

  handler(handlers: Record<string, KindFunction>): Handler {
    for (const [name, each] of Object.entries(handlers)) if (typeof each === "function") this.#kind(name);
    return byKind(Object.fromEntries([...this.#kinds].map(([name, kind]) => {
      need(typeof handlers[name] === "function", `the kind ${quote(name)} has no handler; wanted a function for each kind`);
      return [name, async (job: RunningJob) => {
        const body = kind.body && check(kind.body, job.body.length > 0 ? job.json() : undefined, (why) => new Dead(`the body is invalid: ${why}`));
        const value = await handlers[name](body instanceof Promise ? await body : body, job);
        return kind.result ? exact(value) : value;
      }];
    })));
  }

  async resultOf(name: string, result: Result & Partial<JobOutcome>): Promise<unknown> {
    const { result: schema } = this.#kind(name);
    if (result.state) {
      need(result.kind === name, `job ${quote(result.id ?? "")} has the kind ${quote(result.kind ?? "")}; wanted one of the kind ${quote(name)}`);
      const why = result.resultError ?? result.reason;
      need(result.state === "confirmed" && !result.resultError, `job ${quote(result.id ?? "")} is ${result.state}, and has no result${why ? `: ${why}` : ""}`);
    }
    return schema && await check(schema, valueIn(result), (why) => new TypeError(`the result does not fit the kind ${quote(name)}: ${why}`));
  }

  #job(name: string, json: unknown, options: JobOptions = {}): Job | Promise<Job> {
    const { body: schema, ...usual } = this.#kind(name);
    delete usual.result;
    checkFields("a job's options", options, ["id", ...jobOptions]);
    need(schema !== undefined || json === undefined, `the kind ${quote(name)} has no body; wanted undefined before the options`);
    const given = Object.fromEntries(Object.entries(options).filter(([, value]) => value !== undefined));
    const job: Job = { ...usual, ...given, headers: { ...usual.headers, ...options.headers }, kind: name, ...(json === undefined ? { body: new Uint8Array() } : { json }) };
    const arrives = json === undefined ? undefined : fromJson(toJson(json, "body"));
    const checked = schema && check(schema, arrives, (why) => new TypeError(`the body of the kind ${quote(name)} is invalid as JSON: ${why}`));
    return checked instanceof Promise ? checked.then(() => job) : job;
  }

  #kind(name: string): Kind {
    const kind = this.#kinds.get(name);
    if (!kind) throw new TypeError(`unknown kind ${quote(name)}; wanted one of ${[...this.#kinds.keys()].sort().map(quote).join(", ")}`);
    return kind;
  }
}

/** Returns a promise only if the schema does. */
function check(schema: Schema, value: unknown, failure: (why: string) => Error): unknown {
  const take = (checked: Checked<unknown>) => {
    if (checked.issues) throw failure(checked.issues.slice(0, 5).map(describe).join("; "));
    return checked.value;
  };
  const checked = schema["~standard"].validate(value);
  return "then" in checked ? Promise.resolve(checked).then(take) : take(checked);
}

function describe({ message, path = [] }: Issue): string {
  const place = [...path].map((each) => String(typeof each === "object" ? each.key : each)).join(".");
  return place ? `${place}: ${message}` : message;
}

/** Keeps what a result would otherwise lose: an empty string and null would be none, and NaN or an Invalid Date would be null. */
function exact(value: unknown): unknown {
  if (value === "" || value === null) return { toJSON: () => value };
  try {
    if (["Object", "Array", "Number", "Date"].includes(typeOf(value))) toJson(value, "body");
    return value;
  } catch (error) {
    return { toJSON: () => { throw error; } }; // the job is done, and this is why it has no result
  }
}

function valueIn(result: Result): unknown {
  if (result.contentType.startsWith("application/json")) return result.json();
  return result.contentType.startsWith("text/plain") ? result.text() : result.body.length > 0 ? result.body : undefined;
}
