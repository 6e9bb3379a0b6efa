// What a handler gets, and what its return value or exception means.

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
  readonly trace: { traceparent?: string; tracestate?: string };
  readonly body: Uint8Array;
  /** Aborted when the job is canceled or has timed out. */
  readonly signal: AbortSignal;
  /** Decodes the body as UTF-8. For another body it throws Dead. */
  text(): string;
  /** Parses the body as JSON, and does not check the type. For another body it throws Dead. */
  // eslint-disable-next-line @typescript-eslint/no-explicit-any -- as with JSON.parse, a short handler needs no cast
  json<T = any>(): T;
}

/**
 * Runs one job. The returned value is its result: a string is text, bytes and a Blob are kept, undefined and null are
 * no result, and the rest is JSON. An exception fails the attempt, except Snooze and Dead.
 */
export type Handler = (job: RunningJob) => unknown;

/** Throw it if the job can never succeed. The job is dead at once, with this message as its reason. */
export class Dead extends Error {
  override name = "Dead";
}

/** Throw it to run the job again after a time from 1 s to 24 h. That spends no attempt. */
export class Snooze extends Error {
  override name = "Snooze";
  constructor(readonly seconds: number) {
    super(`snoozed for ${seconds} s`);
    if (typeof seconds !== "number" || Number.isNaN(seconds)) throw new TypeError(`Snooze got ${show(seconds)}; wanted seconds`);
  }
}

/** Fails the attempt with exactly this message, and without a stack. */
class Failure extends Error {}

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
      body = await parse(json);
    } catch (cause) {
      throw new Dead(`the body is invalid: ${messageOf(cause)}`, { cause });
    }
    return handler(job, body);
  };
}

/** An answer to the agent. retryAfter is in seconds. */
export type Answer = { status: number; body?: string | Uint8Array; contentType?: string; retryAfter?: number };

const maxReason = 4000; // characters; the agent keeps 1 KiB
const maxCauses = 4;
const maxSnooze = 1e9; // seconds; the agent warns of more than a day

export const textAnswer = (status: number, body: string): Answer => ({ status, body, contentType: "text/plain; charset=utf-8" });

/** Resolves when the handler has stopped. It never rejects. */
export async function run(handler: Handler, job: RunningJob): Promise<Answer> {
  try {
    return await answerToResult(await handler(job));
  } catch (error) {
    try {
      return answerToError(job, error);
    } catch {
      return textAnswer(500, "the handler threw a value that cannot be shown");
    }
  }
}

/** Unlike instanceof, it also knows the values of another realm. */
const typeOf = (value: unknown) => Object.prototype.toString.call(value).slice(8, -1);

async function answerToResult(value: unknown): Promise<Answer> {
  if (value === undefined || value === null) return { status: 200 };
  if (typeof value === "string") return textAnswer(200, value);
  const bytes = (body: Uint8Array, type = "") => ({ status: 200, body, contentType: type || "application/octet-stream" });
  try {
    if (isResult(value)) return bytes(value.body, value.contentType);
    switch (typeOf(value)) {
      case "Uint8Array":
        return bytes(value as Uint8Array);
      case "ArrayBuffer":
        return bytes(new Uint8Array(value as ArrayBuffer));
      case "Blob":
      case "File":
        return bytes(new Uint8Array(await (value as Blob).arrayBuffer()), (value as Blob).type);
      case "Function":
      case "AsyncFunction":
      case "Symbol":
        throw new TypeError(`JSON has no value of the type ${typeOf(value)}`);
    }
    return { status: 200, body: JSON.stringify(value, plain), contentType: "application/json" };
  } catch (error) {
    throw new Failure(`the handler's result cannot be sent: ${messageOf(error)}`);
  }
}

/** Knows what Client.result returns, so that a job can pass on the result of another. */
function isResult(value: Partial<RunningJob>): value is RunningJob {
  return typeof value.json === "function" && typeof value.contentType === "string" && typeOf(value.body) === "Uint8Array";
}

/** Converts or refuses the values that JSON.stringify would silently turn into null or {}. */
function plain(_: string, value: unknown): unknown {
  if (typeof value === "number" && !Number.isFinite(value)) throw new TypeError(`JSON has no number ${value}`);
  if (typeof value !== "object" || value === null || Array.isArray(value)) return value;
  const type = typeOf(value);
  if (type === "Object") return value;
  if (type === "Map") return Object.fromEntries(value as Map<string, unknown>);
  if (type === "Set" || type.endsWith("Array")) return [...(value as Iterable<unknown>)];
  if (type === "Error" || type === "Promise" || Object.keys(value).length === 0) throw new TypeError(`JSON has no value of the type ${type}`);
  return value;
}

function answerToError(job: RunningJob, error: unknown): Answer {
  if (error instanceof Snooze) return { status: 429, retryAfter: Math.ceil(Math.min(Math.max(error.seconds, 1), maxSnooze)) };
  if (error instanceof Dead) return textAnswer(422, messageOf(error).trim() || "the handler declared the job dead");
  if (error instanceof Failure) return textAnswer(500, messageOf(error));
  const stopped = job.signal.aborted && isError(error) && error.name === "AbortError";
  if (!stopped) console.error("job %s failed in attempt %d:", quote(job.id), job.attempt, error);
  return textAnswer(500, describe(error));
}

const isError = (value: unknown): value is Error => value instanceof Error || typeOf(value) === "Error";

/** Names an exception, the line that threw it, and its causes. */
function describe(error: unknown): string {
  if (!isError(error)) return `the handler threw ${show(error)}`;
  const parts: string[] = [];
  for (let cause: unknown = error; cause !== undefined && parts.length < maxCauses; ) {
    if (!isError(cause)) return [...parts, show(cause)].join("; caused by ");
    const line = /^ +at (?!.*node:).*?([^/\\ (]+:\d+):\d+\)?$/m.exec(String(cause.stack).slice(-maxReason))?.[1];
    parts.push([cause.name, messageOf(cause)].filter(Boolean).join(": ") + (line ? ` (${line})` : ""));
    cause = cause.cause ?? (cause as Partial<AggregateError>).errors?.[0];
  }
  return parts.join("; caused by ");
}

const messageOf = (error: unknown) => (isError(error) ? shorten(String(error.message), maxReason) : show(error));

const quote = (text: string) => shorten(JSON.stringify(text), 100);

function show(value: unknown): string {
  if (typeof value === "number" || typeof value === "bigint") return String(value);
  return shorten(JSON.stringify(value) ?? typeof value, maxReason);
}

function shorten(text: string, most: number): string {
  return text.length <= most ? text : `${text.slice(0, most / 2)} … ${text.slice(-most / 2)}`;
}
