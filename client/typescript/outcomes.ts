// The errors with which a handler chooses its job's outcome. They keep their meaning in another copy of the package, and in another thread.

/** What an error asks for. seconds is 0 for a dead job and for 590, which stands for a broken process. */
export type Meaning = { status: 422 | 429 | 503 | 590; seconds: number; error: Error };

const statuses = { dead: 422, snooze: 429, unavailable: 503, broken: 590 } as const;
const markPattern = /^workpull\((dead|snooze|unavailable|broken) ([^)]+)\)/;

/** An error that is posted from a thread loses its class and its properties. It keeps its stack, which a subclass may replace. So both get the mark. */
function mark(error: Error, outcome: keyof typeof statuses, seconds: number): void {
  const workpullOutcome = `workpull(${outcome} ${seconds})`;
  Object.assign(error, { workpullOutcome, stack: `${workpullOutcome} ${String(error.stack).replace(markPattern, "").trimStart()}` });
}

/** Throw it if the job can never succeed. The job is dead at once, with this message as its reason. */
export class Dead extends Error {
  override name = "Dead";
  constructor(message?: string, options?: { cause?: unknown }) {
    super(message, options);
    mark(this, "dead", 0);
  }
}

/** Throw it if this process can run no further job. The worker restarts once its other jobs have ended, and the job is retried. */
export class Broken extends Error {
  override name = "Broken";
  constructor(message?: string, options?: { cause?: unknown }) {
    super(message, options);
    mark(this, "broken", 0);
  }
}

/** Throw it to run the job again after a time from 1 s to 24 h. That spends no attempt. */
export class Snooze extends Error {
  override name = "Snooze";
  constructor(readonly seconds: number) {
    super(`snoozed for ${seconds} s`);
    if (typeof seconds !== "number" || Number.isNaN(seconds)) {
      throw new TypeError(`Snooze got ${typeof seconds === "string" ? JSON.stringify(seconds) : seconds}; wanted seconds`);
    }
    mark(this, "snooze", seconds);
  }
}

/** Like Snooze, for a cause that affects all jobs, such as a database that is down. The worker also takes no jobs for that time. */
export class Unavailable extends Snooze {
  override name = "Unavailable";
  constructor(seconds = 5, options?: { cause?: unknown }) {
    super(seconds);
    this.message = `unavailable for ${seconds} s`;
    if (options?.cause !== undefined) this.cause = options.cause;
    mark(this, "unavailable", seconds);
  }
}

/** Returns what an error asks for, or undefined for a failure. An AggregateError asks for something if each of its members does, or one is Broken. */
export function meaningOf(thrown: unknown): Meaning | undefined {
  const error = (thrown ?? {}) as AggregateError & { workpullOutcome?: string };
  const [, outcome, seconds] = markPattern.exec(String(error.workpullOutcome ?? error.stack)) ?? [];
  if (outcome) return { status: statuses[outcome as keyof typeof statuses], seconds: Number(seconds), error };
  const members = error.name === "AggregateError" && Array.isArray(error.errors) ? error.errors.map(meaningOf) : [];
  return members.every((each) => each !== undefined) ? members.sort((a, b) => b.status - a.status || b.seconds - a.seconds)[0] : members.find((each) => each?.status === 590);
}
