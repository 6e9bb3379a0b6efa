// Keeps a call from overtaking the earlier ones that it depends on: those with its unique key, and those with the tag that it
// waits for. They can share one slow request, and any request may have to be repeated.

import { UnavailableError } from "./errors";
import { sleep } from "./signals";
import type { Submission } from "./submission";

/** Resolves when some calls have ended, with the error of one that has given up. */
type End = Promise<UnavailableError | undefined>;

export class Turns {
  // The ends of all unfinished calls with each key and each tag.
  readonly #keys = new Map<string, End>();
  readonly #tags = new Map<string, End>();

  constructor(readonly retryForMs: number) {}

  /**
   * Calls `submit` when the earlier calls have ended, or when the signal is aborted. If one of them gives up, so does a call
   * that has waited for retryForMs. Otherwise each would wait that long for each before it.
   */
  take<T>(jobs: Submission[], signal: AbortSignal | undefined, known: () => string, submit: () => Promise<T>): Promise<T> {
    if (!jobs.some((job) => job.uniqueKey || job.tag || job.after)) return submit();
    const earlier = new Set(jobs.flatMap((job) => [this.#keys.get(job.uniqueKey) ?? [], this.#tags.get(job.after) ?? []].flat()));
    const began = performance.now();
    let inherited: UnavailableError | undefined;
    const submitted = earlier.size === 0 ? submit() : wait(all(earlier), signal).then((outage) => {
      if (!outage || performance.now() - began < this.retryForMs) return submit();
      inherited = outage;
      throw new UnavailableError(`the producer is unavailable for an earlier call that this one must follow; ${known()}`, { cause: outage });
    });
    const own: End = submitted.then(() => undefined, (error) => inherited ?? (error instanceof UnavailableError ? error : undefined));
    // A call that is aborted ends before the earlier ones.
    const afterEarlier = earlier.size === 0 ? own : all(earlier).then(() => own);
    for (const key of new Set(jobs.map((job) => job.uniqueKey))) if (key) note(this.#keys, key, afterEarlier);
    for (const tag of new Set(jobs.map((job) => job.tag))) if (tag) note(this.#tags, tag, all([this.#tags.get(tag) ?? own, own]));
    return submitted;
  }
}

const all = (ends: Iterable<End>): End => Promise.all(ends).then((outages) => outages.find(Boolean));

function note(ends: Map<string, End>, name: string, end: End): void {
  ends.set(name, end);
  void end.then(() => ends.get(name) === end && ends.delete(name));
}

async function wait(end: End, signal?: AbortSignal): End {
  const waker: { wake?(): void } = {};
  void end.then(() => waker.wake?.());
  await sleep(Infinity, signal, waker);
  return signal?.aborted ? undefined : end;
}
