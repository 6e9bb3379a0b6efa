// Says what a job waits for. The words are those of the Go package internal/jobtext.

import type { JobInfo } from "./types";

/** The producer's answer about a job that has not ended. */
export type Pending = JobInfo & { warnings?: string[] };

const whyWaiting = new Map([
  ["groupFull", "because its group is at its limit"],
  ["rateLimited", "because of the rate limit"],
  ["otherPod", "on a pod that has not failed it"],
  ["runsAlone", "on a worker without other jobs, because it was in two crashes"],
  ["heldBack", "until the workers have reported to the restarted producer"],
  ["childrenFirst", "behind the jobs that handlers have submitted into the full backlog"],
  ["shortOfTime", "behind later jobs, because it would probably miss its deadline"],
  ["shortOfMemory", "because failed jobs have used up the producer's memory"],
  ["queueStalled", "because the queue is full or too slow to store outcomes"],
  ["noRoom", "because the results of its tag have no more room"],
  ["laneResting", "because the jobs of its lane keep crashing or pausing workers"],
  ["lanePaused", "because its lane is paused"],
  ["slotsKept", "because the free slots are kept for another lane"],
  ["laneFull", "because its lane is at its limit"],
  ["noPool", "because no pool serves its lane"],
  ["keyRunning", "after another job with its unique key"],
  ["awaitsTag", "after the unfinished jobs of the tag that it waits for"],
  ["circuitOpen", "because no job succeeds and the circuit breaker holds back its retry"],
]);

const withText = (start: string, text?: string): string => (text ? `${start}: ${text}` : start);

/** Describes a job in one line that is safe to print. `job` is the producer's last answer, if there is one. */
export function describe(id: string, job?: Pending): string {
  if (!job) return `the state of job ${JSON.stringify(id)} is unknown`;
  const parts = [`job ${JSON.stringify(id)} is ${job.state}${circumstances(job)}`, ...(job.warnings ?? [])];
  const failure = job.failures?.at(-1) ?? (job.reason ? { attempt: Math.max(1, (job.attempt ?? 1) - 1), reason: job.reason } : undefined);
  // The status 500 says only that the handler has failed.
  if (failure) parts.push(withText(`attempt ${failure.attempt} failed`, failure.reason?.replace(/^500: /, "")));
  return parts.join("; ").replace(/[\p{C}\p{Z}]+/gu, " ").trim();
}

function circumstances({ state, detail, progress, due }: Pending): string {
  if (progress) return withText(`, at ${Math.floor(progress.fraction * 100 + 1e-9)}%`, progress.text); // 0.29 * 100 is below 29
  const why = whyWaiting.get(detail ?? "");
  if (why) return state === "delayed" ? ` ${why}` : ` to run ${why}`;
  if (state === "waiting") return " for a worker";
  if (!due) return "";
  const time = due.replace(/\.\d+/, "");
  if (state === "scheduled") return ` for ${time}`;
  return ` until ${time}${detail === "snoozed" ? ", because its handler has snoozed it" : ""}`;
}

const mostExplained = 3; // calls in the message of one time-out
const explained = new WeakMap<object, number>();

/**
 * Adds a text to the message of a signal's time-out, and leaves other reasons as they are. The reason itself
 * changes, because programs compare a call's error with `signal.reason`. So it has the texts of the first calls that share it.
 */
export function explainTimeout(reason: unknown, text: () => string): void {
  if (Object.prototype.toString.call(reason) !== "[object DOMException]") return;
  const error = reason as Error;
  const calls = explained.get(error) ?? 0;
  if (error.name !== "TimeoutError" || calls > mostExplained) return;
  explained.set(error, calls + 1);
  const message = `${error.message}; ${calls < mostExplained ? text() : "further calls have timed out too"}`;
  const stack = error.stack?.replace(error.message, () => message);
  for (const [name, value] of Object.entries({ message, stack })) Reflect.defineProperty(error, name, { value, configurable: true, writable: true });
}
