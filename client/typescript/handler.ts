// Calls a handler, and tells what its return value or exception means.

import { toJson, typeOf } from "./json";
import { mask, withoutSecrets } from "./mask";
import { Dead, meaningOf, Snooze } from "./outcomes";
import { abortError, type ReceivedJob } from "./received";
import type { RunningJob } from "./running";
import { inSpan } from "./tracing";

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
export class Failure extends Error {}

/** Returns a handler that calls the one for the job's header "kind". Another kind fails the attempt. */
export function byKind(handlers: Record<string, Handler>): Handler {
  const known = new Map(Object.entries(handlers));
  if (known.size === 0 || [...known].some(([kind, handler]) => !kind || typeof handler !== "function")) {
    throw new TypeError("byKind needs at least one kind, and each needs a name and a function");
  }
  const wanted = `wanted one of ${[...known.keys()].sort().map(quote).join(", ")}`;
  return (job) => {
    const { kind } = job.headers;
    if (!kind) throw new Failure(`the job has no header "kind"; ${wanted}`);
    const handler = known.get(kind);
    if (!handler) throw new Failure(`unknown kind ${quote(kind)}; ${wanted}`);
    return handler(job);
  };
}

/** Returns a handler that also gets the JSON body, as a function or a schema such as Zod's returns it. If that throws, the job is dead. */
export function withBody<T>(
  schema: { parse(json: unknown): T | Promise<T> } | ((json: unknown) => T | Promise<T>),
  handler: (job: RunningJob, body: T) => unknown,
): Handler {
  const parse = typeof schema !== "function" && typeof schema?.parse === "function" ? schema.parse.bind(schema) : schema;
  if (typeof parse !== "function" || typeof handler !== "function") {
    throw new TypeError("withBody needs a function or a schema with the method parse, and then a handler");
  }
  return async (job) => {
    const json = job.json<unknown>();
    let body: T;
    try {
      const parsed = parse(json);
      body = typeof (parsed as Partial<Promise<T>> | undefined)?.then === "function" ? await parsed : (parsed as T); // the handler starts at once if it can
    } catch (cause) {
      throw new Dead(`the body is invalid: ${messageOf(cause)}`, { cause });
    }
    return handler(job, body);
  };
}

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

const maxReason = 4000; // characters; the agent keeps 1 KiB
const maxCauses = 4;
const maxSnooze = 1e9; // seconds; the agent warns of more than a day
const resultErrorIntervalMs = 60_000; // between two messages, because every job can have the fault

export const textAnswer = (status: number, body: string): Answer => ({ status, body, contentType: "text/plain; charset=utf-8" });

/** The end of a call: its answer, and the exception that has decided that. */
export type Ending = { answer: Answer; error?: unknown };

/**
 * Calls a handler inside its hook, and resolves when both have ended. It never rejects. A hook can replace the outcome
 * with an exception. It cannot hide one, because that would confirm a job that has failed.
 */
export async function call(handler: Handler, job: ReceivedJob, around: Hook | undefined): Promise<Ending> {
  let ending: Ending | undefined;
  let called: Promise<unknown> | undefined;
  const fail = (error: unknown): Ending => (ending = { answer: answerToError(job, error), error });
  const callHandler = async () => {
    try {
      let value = await handler(job);
      if (typeof value === "object" && typeOf(value).endsWith("Generator")) value = await itemsOf(value as AsyncIterable<unknown>);
      job.noteEnd();
      if (job.disturbed) throw abortError(); // the attempt does not count, so a hook must not commit it
      if (job.inDoubt) throw new Snooze(1);
      const answer = answerToResult(job, value);
      ending = { answer: answer instanceof Promise ? await answer : answer };
      return value;
    } catch (thrown) {
      job.noteEnd();
      const error = job.inDoubt && !job.disturbed ? new Snooze(1) : thrown;
      fail(error);
      throw error;
    }
  };
  const callHook = async (hook: Hook) => {
    await hook(job, () => {
      (called ??= callHandler()).catch(() => {}); // the hook may not await it
      return called;
    });
    await (called ?? Promise.reject(new Failure("the hook around has not called run; wanted (job, run) => run()")));
  };
  try {
    await inSpan(job, around ? () => callHook(around) : callHandler);
  } catch (error) {
    await called?.catch(() => {});
    if (!ending || !("error" in ending) || !Object.is(ending.error, error)) return fail(error);
  }
  return ending as Ending;
}

/** Does the work that a function has left in a generator. */
async function itemsOf(generator: AsyncIterable<unknown>): Promise<unknown[]> {
  const items = [];
  for await (const item of generator) items.push(item);
  return items;
}

const bytesAnswer = (body: Uint8Array, type = ""): Answer => ({ status: 200, body, contentType: type || "application/octet-stream" });

/** A value that cannot be encoded costs only the result. */
function answerToResult(job: RunningJob, value: unknown): Answer | Promise<Answer> {
  if (value === undefined || value === null) return { status: 200 };
  if (typeof value === "string") return textAnswer(200, value);
  const type = typeOf(value);
  try {
    if (isResult(value)) return bytesAnswer(value.body, value.contentType);
    if (type === "Uint8Array") return bytesAnswer(value as Uint8Array);
    if (type === "ArrayBuffer") return bytesAnswer(new Uint8Array(value as ArrayBuffer));
    if (type !== "Blob" && type !== "File") return { status: 200, body: toJson(value, "result"), contentType: "application/json" };
    return (value as Blob).arrayBuffer().then((bytes) => bytesAnswer(new Uint8Array(bytes), (value as Blob).type), (error) => withoutResult(job, error));
  } catch (error) {
    return withoutResult(job, error);
  }
}

let resultErrorLoggedAt = -Infinity;

function withoutResult(job: RunningJob, error: unknown): Answer {
  let resultError = "its encoding threw a value that cannot be shown";
  try {
    resultError = messageOf(error).replace(/[\p{Cc}\s]+/gu, " ").trim() || resultError;
    if (performance.now() - resultErrorLoggedAt >= resultErrorIntervalMs) {
      resultErrorLoggedAt = performance.now();
      console.error(`job ${quote(job.id)} is done, but its result cannot be encoded: ${resultError}`);
    }
  } catch {
    // The job is done even if the user's logging fails.
  }
  return { status: 200, resultError };
}

/** Knows what Client.result returns, so that a job can pass on the result of another. */
function isResult(value: Partial<RunningJob>): value is RunningJob {
  return typeof value.json === "function" && typeof value.contentType === "string" && typeOf(value.body) === "Uint8Array";
}

/** Returns the answer for an exception, and logs a failure. After the job's processes were ended, an exception is no news. */
function answerToError(job: ReceivedJob, error: unknown): Answer {
  try {
    const meant = meaningOf(error);
    if (meant?.status === 422) return textAnswer(422, shorten(mask(String(meant.error.message)), maxReason).trim() || "the handler declared the job dead");
    if (meant && meant.status !== 590) {
      const retryAfter = Math.ceil(Math.min(Math.max(meant.seconds, 1), maxSnooze));
      return meant.status === 503 ? { ...textAnswer(503, describe(meant.error.cause ?? meant.error)), retryAfter } : { status: 429, retryAfter };
    }
    if (error instanceof Failure) return textAnswer(500, messageOf(error));
    const stopped = job.lost || (job.canceled && isError(error) && error.name === "AbortError");
    if (!stopped) {
      console.error("job %s failed in attempt %d:", quote(job.id), job.attempt, withoutSecrets(error));
      job.keepLog(error);
    }
    return { ...textAnswer(500, describe(meant?.error ?? error)), broken: meant !== undefined };
  } catch {
    return textAnswer(500, "the handler threw a value that cannot be shown");
  }
}

export const isError = (value: unknown): value is Error => value instanceof Error || typeOf(value) === "Error";

/** Names an exception, its line in the application, and its causes. */
function describe(error: unknown): string {
  if (!isError(error)) return `the handler threw ${show(error)}`;
  const parts: string[] = [];
  for (let cause: unknown = error; cause !== undefined && parts.length < maxCauses; ) {
    if (!isError(cause)) return [...parts, show(cause)].join("; caused by ");
    const line = lineOf(cause);
    parts.push([cause.name, messageOf(cause)].filter(Boolean).join(": ") + (line ? ` (${line})` : ""));
    cause = cause.cause ?? (cause as Partial<AggregateError>).errors?.[0];
  }
  return parts.join("; caused by ");
}

/** Returns the innermost line outside of packages, as in "tasks.js:7". Without one, it returns the innermost outside of Node.js. */
function lineOf(error: Error): string | undefined {
  const frames = [...String(error.stack).slice(-maxReason).matchAll(/^ +at (?!.*node:).*?([^/\\ (]+:\d+):\d+\)?$/gm)];
  return (frames.find(([frame]) => !/[/\\](node_modules|(workpull|typescript)[/\\]dist)[/\\]/.test(frame)) ?? frames[0])?.[1];
}

export const messageOf = (error: unknown) => (isError(error) ? shorten(mask(String(error.message)), maxReason) : show(error));

export const quote = (text: string) => shorten(JSON.stringify(text), 100);

function show(value: unknown): string {
  if (typeof value === "number" || typeof value === "bigint") return String(value);
  return shorten(mask(JSON.stringify(value) ?? typeof value), maxReason);
}

function shorten(text: string, most: number): string {
  return text.length <= most ? text : `${text.slice(0, most / 2)} … ${text.slice(-most / 2)}`;
}
