// Passes several jobs to one call of a function. docs/reference/handlers.md has the rules, which all three languages share.

import { workerEnvironment } from "./caller";
import { Failure, type Handler, isError, messageOf } from "./handler";
import { meaningOf, Snooze } from "./outcomes";
import { outsideJob } from "./run";
import type { RunningJob } from "./running";

/** How the jobs of a batch are chosen, and what follows an exception. */
export interface BatchOptions {
  /** The most jobs in a batch, up to 1,000. */
  size: number;
  /** The seconds for which a batch's first job waits for the others. The default is 0.02. */
  wait?: number;
  /** Only jobs with the same key share a batch. Keys are compared like those of a Map. */
  key?: (job: RunningJob) => unknown;
  /** After an exception, the function is called again with each half, which repeats its side effects. false turns that off. */
  split?: boolean;
}

/** Returns a result or an Error for each job, in their order, or nothing if all are done. The signal is aborted when all jobs are. */
export type BatchFunction = (jobs: RunningJob[], signal: AbortSignal) => unknown;

const maxSize = 1000;
const overdueMs = 1000; // for which other jobs wait for a call that should stop
const splitPauseMs = 5000; // without splitting, after a search has found no job that succeeds

/** Returns a handler that passes jobs to a function in batches. One call runs at a time, while the next batch fills. */
export function batched(options: BatchOptions, call: BatchFunction): Handler {
  const { size, wait = 0.02, key, split = true } = options;
  if (typeof call !== "function") throw new TypeError("batched needs options and then a function");
  if (!Number.isInteger(size) || size < 1 || size > maxSize) throw new RangeError(`size is ${size}; wanted 1 to ${maxSize} jobs`);
  if (typeof wait !== "number" || !(wait >= 0 && wait <= 3600)) throw new RangeError(`wait is ${wait}; wanted 0 to 3600 seconds`);
  const slots = Number(workerEnvironment()?.WORKPULL_CONCURRENCY);
  if (size > slots) {
    throw new RangeError(`size is ${size}, but the worker runs only ${slots} jobs at once; wanted spec.worker.concurrency of ${2 * size}, so that a batch fills while one runs`);
  }
  const batcher = new Batcher(call, size, 1000 * wait, split);
  return (job) => batcher.run(job, key?.(job));
}

type Member = { job: RunningJob; since: number; done: boolean; resolve(value: unknown): void; reject(error: unknown): void };
/** A call under way, with the members whose jobs go on. */
type Call = { members: Set<Member>; stop: AbortController; last?: Member; overdue?: ReturnType<typeof setInterval> };
type Failed = { error: unknown };

function fail(members: Member[], error: unknown): void {
  for (const member of members) member.reject(error);
}

class Batcher {
  readonly #waiting = new Map<unknown, Set<Member>>();
  #working = false;
  #filled?: () => void;
  #batch: Member[] = []; // that is being run or split
  #running?: Call;
  #failedCalls = 0; // in a row, in one search
  #splitAgain = 0;

  constructor(readonly call: BatchFunction, readonly size: number, readonly waitMs: number, readonly split: boolean) {}

  run(job: RunningJob, key: unknown): Promise<unknown> {
    job.signal.throwIfAborted();
    return new Promise((resolve, reject) => {
      const end = (settle: (value: unknown) => void) => (value: unknown) => ((member.done = true), settle(value));
      const member: Member = { job, since: performance.now(), done: false, resolve: end(resolve), reject: end(reject) };
      const line = this.#waiting.get(key) ?? new Set();
      this.#waiting.set(key, line.add(member));
      job.signal.addEventListener("abort", () => this.#leave(member, key));
      if (!this.#working) void outsideJob(() => this.#work());
      else if (line.size >= this.size) this.#filled?.();
    });
  }

  /** The last member of a call keeps its slot until that has ended, so a function that hangs counts as a hung handler. */
  #leave(member: Member, key: unknown): void {
    const [line, running] = [this.#waiting.get(key), this.#running];
    if (line?.delete(member) && line.size === 0) this.#waiting.delete(key);
    if (running?.members.delete(member) && running.members.size === 0) {
      running.last = member;
      running.overdue = setInterval(() => this.#giveBack(member), overdueMs);
      running.stop.abort(member.job.signal.reason);
    } else {
      member.reject(member.job.signal.reason);
    }
  }

  /** Snoozes the jobs that wait for a call which does not stop. Otherwise they would keep the worker from its restart. */
  #giveBack(last: Member): void {
    fail([...this.#batch, ...[...this.#waiting.values()].flatMap((line) => [...line])].filter((member) => member !== last), new Snooze(1));
    this.#waiting.clear();
  }

  async #work(): Promise<void> {
    for (this.#working = true; this.#waiting.size > 0; ) {
      const due = (line: Set<Member>) => (line.values().next().value as Member).since + (line.size < this.size ? this.waitMs : 0);
      const [key, line] = [...this.#waiting].reduce((a, b) => (due(b[1]) < due(a[1]) ? b : a));
      if (due(line) > performance.now()) {
        await new Promise<void>((wake) => {
          const timer = setTimeout(wake, due(line) - performance.now());
          this.#filled = () => (clearTimeout(timer), wake());
        });
        continue;
      }
      const batch = (this.#batch = [...line].slice(0, this.size));
      for (const member of batch) line.delete(member);
      if (line.size === 0) this.#waiting.delete(key);
      this.#failedCalls = 0;
      await this.#search([batch], 2 * Math.ceil(Math.log2(batch.length)) + 4);
    }
    [this.#working, this.#batch] = [false, []];
  }

  /** Calls the function with each part, and then splits those that have failed. Many failures in a row suggest an outage. */
  async #search(parts: Member[][], patience: number): Promise<void> {
    const failed: [Member[], Failed][] = [];
    for (const each of parts) {
      const part = each.filter(({ done }) => !done);
      const failure = part.length > 0 ? await this.#try(part) : undefined;
      if (failure) failed.push([part, failure]);
    }
    for (const [part, { error }] of failed) {
      if (part.length === 1 || !this.split) {
        fail(part, error);
        continue;
      }
      if (this.#failedCalls >= patience) this.#splitAgain = performance.now() + splitPauseMs;
      const paused = performance.now() < this.#splitAgain;
      // Even Dead only fails the attempt here, because it may be about another job.
      fail(part.filter(({ job }) => paused || (job.attempt === 1 && job.lastAttempt)), new Failure(`its batch of ${part.length} jobs has failed: ${messageOf(error)}`));
      const rest = part.filter(({ done }) => !done);
      const half = Math.ceil(rest.length / 2);
      await this.#search([rest.slice(0, half), rest.slice(half)], patience);
    }
  }

  /** Calls the function and answers the members. It returns an exception that one of them may have caused. */
  async #try(part: Member[]): Promise<Failed | undefined> {
    const running: Call = (this.#running = { members: new Set(part), stop: new AbortController() });
    try {
      answer(part, await this.call(part.map(({ job }) => job), running.stop.signal), running.last);
      this.#failedCalls = this.#splitAgain = 0;
    } catch (error) {
      if (running.last || (meaningOf(error)?.status ?? 422) !== 422) return void fail(part, running.last ? running.stop.signal.reason : error);
      this.#failedCalls++;
      return { error };
    } finally {
      clearInterval(running.overdue);
      this.#running = undefined;
    }
    return undefined;
  }
}

function answer(part: Member[], value: unknown, stopped?: Member): void {
  stopped?.reject(stopped.job.signal.reason);
  const outcomes = value ?? Array.from(part, () => undefined);
  const isList = Array.isArray(outcomes) || (ArrayBuffer.isView(outcomes) && "length" in outcomes);
  const list = outcomes as ArrayLike<unknown>;
  if (!isList || list.length !== part.length) {
    const got = isList ? `${list.length} results` : typeof outcomes;
    return fail(part, new Failure(`the function has returned ${got} for a batch of ${part.length} jobs; wanted an array with an element for each`));
  }
  part.forEach((member, i) => (isError(list[i]) ? member.reject(list[i]) : member.resolve(list[i])));
}
