// Names the job whose handler makes a request. The producer then knows the set of a new job, and which sets a join reads.

import type { RunningJob } from "./running";

declare const process: { env?: Record<string, string | undefined> };

type Caller = Partial<Pick<RunningJob, "id" | "tag" | "after">>;
type Runs = { storage?: { getStore(): { job?: Caller } | undefined } };

export const noJob = "-";

/** Returns the variables of a handler's process, or undefined in a program that is no worker. */
export function workerEnvironment(): Record<string, string | undefined> | undefined {
  try {
    return process.env?.WORKPULL_CONCURRENCY || process.env?.WORKPULL_JOB_ID ? process.env : undefined;
  } catch {
    return undefined; // the runtime has no environment, or forbids reading it
  }
}

/** The id is absent in a worker that cannot tell its job. This does not import run.ts, which only a worker needs. */
function running(): Caller | undefined {
  const run = (globalThis as { [key: symbol]: Runs | undefined })[Symbol.for("workpull.runs")]?.storage?.getStore();
  if (run) return run.job ?? {};
  const env = workerEnvironment();
  return env && { id: env.WORKPULL_JOB_ID, tag: env.WORKPULL_JOB_TAG, after: env.WORKPULL_JOB_AFTER };
}

const escape = (id = "") => (id === noJob ? "%2D" : encodeURIComponent(id));

/** Returns the header's value for a job with a tag. It is empty without a tag, and in a worker that cannot tell its job. */
export function submitter(tag: string): string {
  if (!tag) return "";
  const own = running();
  return own && (!own.id || own.tag === tag) ? escape(own.id) : noJob;
}

/** Returns the header's value for the outcomes of a tag. */
export function reader(tag: string, join?: string): string {
  const own = running();
  return escape(join ?? (own?.after === tag.trim() ? own.id : ""));
}

/** Returns the header of a request with these values. A job's name also suits the jobs of other tags. */
export function workerJobHeader(values: string[]): Record<string, string> {
  const value = values.find((each) => each && each !== noJob) ?? values.find(Boolean);
  return value ? { "worker-job": value } : {};
}
