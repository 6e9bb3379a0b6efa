// Bounds how many requests of a client are under way.

import { Temporary } from "./answer";
import { sleep } from "./signals";

/** A call's turn in the queue for a place. It is released once, whether it has got the place or not. */
export type Claim = { granted: boolean; dismissed?: Temporary; wake?(): void };

/** Grants a number of places, in the order of the claims. */
export class Places {
  readonly #queue = new Set<Claim>();
  // A new iterator would skip all deleted claims again. This one stays usable, because it is never asked beyond the last claim.
  #heads?: Iterator<Claim, never>;
  #taken = 0;
  #servedAt = -Infinity; // when a task last succeeded

  /** A failure after `slowMs` is slow. */
  constructor(readonly count: number, readonly slowMs = Infinity) {}

  get taken(): number {
    return this.#taken;
  }

  get waiting(): number {
    return this.#queue.size;
  }

  claim(): Claim {
    const claim = { granted: this.#taken < this.count };
    if (claim.granted) this.#taken++;
    else this.#queue.add(claim);
    return claim;
  }

  release(claim: Claim): void {
    if (!claim.granted) {
      this.#queue.delete(claim);
    } else if (this.#queue.size === 0) {
      this.#taken--;
    } else {
      const next = (this.#heads ??= this.#queue.values() as Iterator<Claim, never>).next().value;
      this.#queue.delete(next);
      next.granted = true;
      next.wake?.();
    }
    if (this.#queue.size === 0) this.#heads = undefined;
  }

  /**
   * Runs a task in a place. The wait has no limit while the producer serves the others. If it has left them all waiting, the
   * queue shares their failure, or each of its calls would wait for its own time-out, in turn.
   */
  async use<T>(signal: AbortSignal | undefined, task: () => Promise<T> | T): Promise<T> {
    const claim = this.claim();
    let began = Infinity;
    try {
      if (!claim.granted) await sleep(Infinity, signal, claim);
      signal?.throwIfAborted();
      if (claim.dismissed) throw claim.dismissed;
      began = performance.now();
      const value = await task();
      this.#servedAt = performance.now();
      return value;
    } catch (failure) {
      if (failure instanceof Temporary && began < Infinity) this.#noteFailure(failure, began);
      throw failure;
    } finally {
      this.release(claim);
    }
  }

  #noteFailure(failure: Temporary, began: number): void {
    failure.began = began;
    if (failure.status === 429 || performance.now() - began < this.slowMs || this.#servedAt >= began) return;
    for (const claim of this.#queue) {
      claim.dismissed = failure;
      claim.wake?.();
    }
    this.#queue.clear();
  }
}
