// The jobs of a FakeClient, with a producer's rules for keys and sets. client/fake_cases_test.go compares the two.

import { RefusedError } from "./errors";
import { expiry, type Options } from "./fakechecks";
import type { Job, Result, State } from "./types";

/** A job as it was sent. */
export type Sent = Job & Options & { id: string; body: Uint8Array; contentType: string; headers: Record<string, string> };

export interface Stored {
  sent: Sent;
  options: Options;
  state: State;
  submitted: Date;
  reason?: string;
  result?: Result;
  replacedBy?: string;
  running?: AbortController;
  set?: number; // of its tag
  reads?: number; // the set of a join, once that is decided
  released?: boolean;
}

const isUnstarted = ({ state }: Stored) => ["scheduled", "waiting", "delayed"].includes(state);
const isUnfinished = (job: Stored) => isUnstarted(job) || job.state === "running";
const isRun = ({ options }: Stored) => Boolean(options.uniqueKey?.startsWith("periodic:"));
const isDue = (job: Stored) => job.state === "running" || (job.state === "waiting" && (job.released === true || !job.options.after));
const sameWork = (a: Stored, b: Stored) => isRun(a) || (a.sent.headers.kind === b.sent.headers.kind && a.options.group === b.options.group);
const replace = (old: Stored, by: Stored) => Object.assign(old, { state: "dropped", replacedBy: by.sent.id });

/** Whether a job does the work of an earlier one with its key. */
function covers(job: Stored, old: Stored): boolean {
  const [a, b] = [job.options, old.options];
  return isRun(job) || (sameWork(job, old) && a.tag === b.tag && job.set === old.set && a.after === b.after && expiry(b) <= expiry(a));
}

export class FakeJobs {
  readonly byId = new Map<string, Stored>();
  readonly #byKey = new Map<string | undefined, Stored[]>();
  readonly #byTag = new Map<string | undefined, Stored[]>();
  readonly #joins: Stored[] = [];
  readonly #latest = new Map<string | undefined, number>(); // each tag's last set
  readonly #open = new Set<string | undefined>(); // the tags whose last set is open

  /** Returns the ids of a job that the new one replaces, and of one with its key that stays. */
  add(job: Stored, submitter: string): { replaced?: string; kept?: string } {
    const [{ uniqueKey, tag, after, runAt }, parent] = [job.options, this.byId.get(submitter)];
    if (tag && parent?.options.tag === tag && isUnfinished(parent)) job.set = parent.set;
    else if (tag) {
      this.#latest.set(tag, (job.set = this.#lastSet(tag) + Number(!this.#open.has(tag))));
      this.#open.add(tag);
    }
    if (this.#open.has(after) || !(uniqueKey ?? runAt)) job.reads = this.#lastSet(after);
    this.byId.set(job.sent.id, job);
    for (const [index, name] of [[this.#byKey, uniqueKey], [this.#byTag, tag]] as const) {
      if (name && !index.get(name)?.push(job)) index.set(name, [job]);
    }
    if (after) this.#joins.push(job);
    this.move(job, job.state);
    const earlier = this.#earlier(job).reverse();
    return { replaced: earlier.find((old) => old.replacedBy === job.sent.id)?.sent.id, kept: earlier.find(isUnfinished)?.sent.id };
  }

  /** Changes a job's state, with the effects on other jobs. */
  move(job: Stored, state: State): void {
    job.state = state;
    for (const old of state === "confirmed" ? this.#earlier(job) : []) {
      if (sameWork(job, old) && (isUnstarted(old) || (old.state === "dead" && !isRun(old)))) replace(old, job);
    }
    this.#replaceAround(job);
    for (const join of this.#joins) this.#release(join);
  }

  close(tag: string | undefined): void {
    this.#open.delete(tag);
  }

  members(tag: string | undefined, set = this.#lastSet(tag)): Stored[] {
    return this.#byTag.get(tag)?.filter((each) => each.set === set) ?? [];
  }

  /** Returns the set of a named join, or else those of the running joins. */
  setsRead(tag: string, reader: string): (number | undefined)[] {
    const all = this.#joins.filter((each) => each.options.after === tag);
    const named = all.filter((each) => each.sent.id === reader);
    const joins = named.length > 0 ? named : all.filter((each) => each.state === "running");
    if (joins.some((each) => isRun(each) || (each.options.uniqueKey && this.#lastSet(tag) > 1))) {
      const what = "which sets a periodic run reads, or a join with a unique key whose tag has had several";
      throw new RefusedError(501, `a FakeClient does not model ${what}`, "a test in local mode");
    }
    return [...new Set(joins.map((each) => each.reads))];
  }

  isReady(job: Stored): boolean {
    return job.state === "waiting" && isDue(job) && this.#hasKey(job);
  }

  #lastSet(tag: string | undefined): number {
    return this.#latest.get(tag) ?? 0;
  }

  #ofKey(job: Stored): Stored[] {
    return this.#byKey.get(job.options.uniqueKey) ?? [];
  }

  #earlier(job: Stored): Stored[] {
    return this.#ofKey(job).slice(0, this.#ofKey(job).indexOf(job));
  }

  #hasKey(job: Stored): boolean {
    return !this.#ofKey(job).some((each) => each.state === "running") && !this.#earlier(job).some((old) => isDue(old) && !covers(job, old));
  }

  /** A job that is due is replaced only by one that is due. */
  #replaceAround(job: Stored): void {
    const line = this.#ofKey(job).filter(isUnfinished);
    for (const [at, old] of line.entries()) {
      const later = line.slice(at + 1).reverse().find((each) => covers(each, old) && (isDue(each) || !isDue(old)));
      if (!later || old.state === "running") continue;
      if (old.state === "delayed" && later.state === "waiting") later.state = "delayed"; // only a snooze delays a job here
      replace(old, later);
    }
  }

  #release(join: Stored): void {
    const { after } = join.options;
    if (join.state !== "waiting" || join.released || !this.#hasKey(join) || this.members(after, join.reads).some(isUnfinished)) return;
    join.released = true;
    if ((join.reads ??= this.#lastSet(after)) === this.#lastSet(after)) this.close(after);
    this.#replaceAround(join);
  }
}
