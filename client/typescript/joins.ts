// Keeps a join from overtaking the jobs that it waits for. Those can share one slow request, and the join would then run at once.

import { sleep } from "./signals";
import type { Submission } from "./submission";

export class Joins {
  readonly #ends = new Map<string, Promise<unknown>>(); // of all unfinished submissions with each tag

  /** Calls `submit` when the earlier submissions with the tag that the job waits for have ended, or when the signal is aborted. */
  inTurn<T>({ tag, after }: Submission, signal: AbortSignal | undefined, submit: () => Promise<T>): Promise<T> {
    const earlier = this.#ends.get(after);
    const submitted = earlier ? wait(earlier, signal).then(submit) : submit();
    if (!tag) return submitted;
    const end: Promise<unknown> = Promise.allSettled([this.#ends.get(tag), submitted]).then(() => this.#ends.get(tag) === end && this.#ends.delete(tag));
    this.#ends.set(tag, end);
    return submitted;
  }
}

function wait(end: Promise<unknown>, signal?: AbortSignal): Promise<void> {
  const waker: { wake?(): void } = {};
  void end.then(() => waker.wake?.());
  return sleep(Infinity, signal, waker);
}
