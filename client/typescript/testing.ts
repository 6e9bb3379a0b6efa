// Tests handlers, and code that submits jobs, without a producer. Bodies and results pass through the real encoder.

import { encode } from "./bytes";
import { Client } from "./client";
import type { Stored } from "./fakejobs";
import { FakeProducer } from "./fakeproducer";
import type { Ending, Handler, Hook } from "./handler";
import { fromJson } from "./json";
import { progressKey } from "./progress";
import { ReceivedJob } from "./received";
import { runner } from "./run";
import type { RunningJob } from "./running";
import type { Job, Result } from "./types";

/** How one attempt has ended. */
export interface Outcome {
  state: "confirmed" | "failed" | "dead" | "snoozed" | "unavailable" | "broken" | "canceled";
  /** As a client gets it. It is absent unless the job is confirmed and its result could be encoded. */
  result?: Result;
  /** Why the attempt has failed, or why the result could not be encoded. */
  reason?: string;
  /** What the handler or the hook has thrown. */
  error?: unknown;
  /** The time of a job that is snoozed or unavailable. */
  seconds?: number;
  /** Each report of the handler. It is absent if there is none. */
  progress?: { fraction: number; text?: string }[];
  /** What the job has last saved, if anything. */
  checkpoint?: unknown;
}

export interface RunOptions {
  around?: Hook;
  attempt?: number;
  lastAttempt?: boolean;
  /** What an earlier run has saved. */
  checkpoint?: unknown;
  /** Cancels the job. */
  signal?: AbortSignal;
}

const states: Record<number, Outcome["state"]> = { 200: "confirmed", 422: "dead", 429: "snoozed", 500: "failed", 503: "unavailable" };
const jobStates = { confirmed: "confirmed", failed: "dead", broken: "dead", dead: "dead", snoozed: "delayed", unavailable: "delayed", canceled: "dropped" } as const;

function received({ sent, options, submitted }: Stored, { attempt = 1, lastAttempt }: RunOptions = {}): ReceivedJob {
  const { traceparent, tracestate } = sent.headers;
  const fields = Object.entries({
    ...Object.fromEntries(Object.entries(sent.headers).map(([name, value]) => [`workpull-header-${name}`, value])),
    "workpull-id": sent.id, "workpull-tag": options.tag, "workpull-group": options.group, "workpull-after": options.after, "content-type": sent.contentType,
    "workpull-attempt": String(attempt), "workpull-last-attempt": String(lastAttempt), "workpull-submitted": submitted.toISOString(), traceparent, tracestate,
  });
  return new ReceivedJob(new Map(fields.filter((field): field is [string, string] => field[1] !== undefined)), sent.body);
}

/** Runs one attempt as serve does. */
export async function runJob(handler: Handler, job: Job, options: RunOptions = {}): Promise<Outcome> {
  const producer = new FakeProducer();
  const { id } = await new Client("http://fake", { fetch: producer.fetch }).submit(job);
  return attempt(handler, producer.jobs.byId.get(id) as Stored, { lastAttempt: job.maxAttempts === (options.attempt ?? 1), ...options });
}

async function attempt(handler: Handler, stored: Stored, options: RunOptions): Promise<Outcome> {
  const [job, { around, signal }] = [received(stored, options), options];
  job.checkpoint = options.checkpoint;
  const progress: NonNullable<Outcome["progress"]> = [];
  job[progressKey] = { put: (fraction, text) => void progress.push(text ? { fraction, text } : { fraction }) };
  const [run, abort] = [await runner(handler, around), () => job.cancel()];
  signal?.addEventListener("abort", abort);
  if (signal?.aborted) abort();
  const outcome = outcomeOf(await run(job));
  if (job.checkpoint !== undefined) outcome.checkpoint = job.checkpoint;
  signal?.removeEventListener("abort", abort);
  return progress.length > 0 ? { ...outcome, progress } : outcome;
}

function outcomeOf({ answer, error }: Ending): Outcome {
  if (!answer.uninterrupted) return { state: "canceled", error };
  const bytes = typeof answer.body === "string" ? encode(answer.body) : (answer.body ?? new Uint8Array());
  const text = () => new TextDecoder().decode(bytes);
  if (answer.status !== 200) return { state: answer.broken ? "broken" : states[answer.status], reason: text(), error, seconds: answer.retryAfter };
  if (answer.resultError) return { state: "confirmed", reason: answer.resultError };
  return { state: "confirmed", result: { body: bytes, contentType: (bytes.length > 0 && answer.contentType) || "", text, json: (): unknown => fromJson(text()) } };
}

/**
 * Takes the place of a Client, and keeps the jobs in memory. It follows a producer's rules for ids, unique keys, tags and joins.
 *
 * A job runs when its result is asked for, or in runAll. Both need the handler. It gets one attempt. A scheduled job runs when no
 * other can, without a wait. Priorities, groups, time-outs and deadlines have no effect. A periodic entry makes a run only in
 * runPeriodic. A job is in the lane that it names, and otherwise in the lane "default".
 */
export class FakeClient extends Client {
  readonly #producer: FakeProducer;
  readonly #run: (job: Stored) => Promise<Outcome>;

  constructor(handler?: Handler, options: Pick<RunOptions, "around"> = {}) {
    const run = async (job: Stored): Promise<Outcome> => {
      if (!handler) throw new TypeError("this FakeClient has no handler; wanted new FakeClient(handler)");
      [job.state, job.running] = ["running", new AbortController()];
      const outcome = await attempt(handler, job, { around: options.around, lastAttempt: true, signal: job.running.signal });
      [job.reason, job.result] = [outcome.reason, outcome.result];
      producer.jobs.move(job, jobStates[outcome.state]);
      return outcome;
    };
    const producer = new FakeProducer(handler && run);
    super("http://fake", { fetch: producer.fetch });
    this.#producer = producer;
    this.#run = run;
  }

  /** Each new job, as a handler gets it. */
  get jobs(): RunningJob[] {
    return [...this.#producer.jobs.byId.values()].map((job) => received(job));
  }

  /** The same jobs with their options, as they were sent. A body is bytes, and a Date is in RFC 3339. */
  get submitted(): Job[] {
    return [...this.#producer.jobs.byId.values()].map((job) => job.sent);
  }

  /** Runs the jobs that have not run, also those that they submit, and returns their outcomes. */
  async runAll(): Promise<Outcome[]> {
    const outcomes = [];
    for (let job; (job = this.#producer.next()); ) outcomes.push(await this.#run(job));
    return outcomes;
  }
}
