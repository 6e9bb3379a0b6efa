// Sends the concurrent submissions of a client as batches. Most of a small job's cost is its request.

import { type Answer, Temporary } from "./answer";
import { byteLength } from "./bytes";
import { noJob } from "./caller";
import { RefusedError } from "./errors";
import type { Places } from "./places";
import { refusal, type Reply } from "./reply";
import { onAbort } from "./signals";
import type { Submission } from "./submission";
import type { Retry, Transport } from "./transport";

const combineHeader = "workpull-combine";
const maxLines = 128; // this limit and the next are the producer's
const maxBytes = 64 << 10;
const maxLineBytes = 8 << 10; // a larger job gains little
const busyCalls = 8; // with fewer requests under way, a job that finds no company gets its own
const failurePauseMs = 60_000; // in which nothing is combined after a whole batch has failed, as at a gateway without its route

// A test's fake timer may never fire. So the timer is read before most tests install one, and is used only if it is Node's own.
const { setImmediate } = globalThis as unknown as { setImmediate: (callback: () => void) => void };
const hasRealTimer = /\bnew Immediate\b/.test(String(setImmediate));

type Entry = { job: Submission; line: string; hadNoRoom: boolean };
type Member = { entry: Entry; resolve(reply?: Reply): void; reject(reason: unknown): void };

/** The submissions that share a request. Further ones join until it is sent. */
class Batch {
  readonly members = new Set<Member>(); // whose callers still wait
  readonly abandoned = new AbortController();
  bytes = 0;
  open = true;
  #workerJob?: string; // all jobs with a tag have the same

  takes(bytes: number, job?: Submission): boolean {
    if (job?.tag && job.workerJob !== (this.#workerJob ?? job.workerJob)) return false;
    return this.open && this.members.size < maxLines && this.bytes + bytes <= maxBytes;
  }

  join(entry: Entry, bytes: number, signal?: AbortSignal): Promise<Reply | undefined> {
    this.bytes += bytes;
    if (entry.job.tag) this.#workerJob = entry.job.workerJob;
    let forget: (() => void) | undefined;
    const replied = new Promise<Reply | undefined>((resolve, reject) => {
      const member: Member = { entry, resolve, reject };
      this.members.add(member);
      forget = signal && onAbort(signal, () => this.#withdraw(member, signal.reason));
    });
    return forget ? replied.finally(forget) : replied;
  }

  #withdraw(member: Member, reason: unknown): void {
    this.members.delete(member);
    member.reject(reason);
    if (this.members.size > 0) return;
    this.open = false;
    this.abandoned.abort();
  }
}

/** Batches that take turns. A producer takes 32 at a time from all its clients. */
type Stream = { places: Places; last?: Batch; unfinished: number };

export class Combiner {
  readonly #transport: Transport;
  readonly #first: Stream;
  readonly #repeated: Stream; // the jobs of a full lane must not be ahead of new ones
  #offered: "none" | "traced" | "all" = "none"; // the jobs that may be combined
  #pausedUntil = 0;

  constructor(transport: Transport) {
    this.#transport = transport;
    this.#first = { places: transport.newPlaces(8), unfinished: 0 };
    this.#repeated = { places: transport.newPlaces(2), unfinished: 0 };
  }

  /**
   * Reads from a successful answer whether the producer takes combined batches. A batch's request can carry only one caller's
   * context. So if a tracer adds that to requests, a job needs a trace of its own, and with an unknown wrapper nothing is combined.
   */
  noteOffer({ head }: Answer): void {
    this.#offered = !head.header(combineHeader) || head.wrapper === "unknown" ? "none" : head.wrapper === "tracing" ? "traced" : "all";
  }

  takes(job: Submission): boolean {
    const allowed = this.#offered === "all" || (this.#offered === "traced" && Boolean(job.header.traceparent));
    const isNamed = job.workerJob !== "" && job.workerJob !== noJob; // the name would apply to the jobs of other callers
    return allowed && !isNamed && job.body.length < maxLineBytes && !this.#paused;
  }

  /**
   * Returns the reply to a job's line, or throws a Temporary. Unless a reply accepts the job, the caller sends it alone. Only a
   * request of its own gets the exact refusal, and has its id looked up in a full backlog.
   */
  send(job: Submission, retry: Retry, signal?: AbortSignal): Promise<Reply | undefined> | undefined {
    signal?.throwIfAborted();
    const line = job.line();
    const bytes = byteLength(line);
    if (bytes > maxLineBytes) return undefined;
    const stream = retry.last ? this.#repeated : this.#first;
    if (!stream.last?.takes(bytes, job)) void this.#run(stream, (stream.last = new Batch()));
    const hadNoRoom = retry.last?.status === 429 && retry.last.cause instanceof RefusedError; // so its id was not known
    return stream.last.join({ job, line, hadNoRoom }, bytes, signal);
  }

  get #paused(): boolean {
    return this.#pausedUntil > 0 && performance.now() < this.#pausedUntil;
  }

  async #run(stream: Stream, batch: Batch): Promise<void> {
    const busy = stream.unfinished++ + this.#transport.callsUnderWay > 0;
    await Promise.resolve(); // the callers that run together join
    if (busy && hasRealTimer && batch.takes(0)) await new Promise<void>((end) => setImmediate(end)); // and those of this turn of the loop
    try {
      if (batch.members.size === 1 && this.#transport.callsUnderWay < busyCalls) return;
      await stream.places.use(batch.abandoned.signal, () => this.#exchange(batch));
    } catch (failure) {
      if (batch.members.size === 0) return;
      const status = failure instanceof Temporary ? failure.status : 0;
      if (status !== 429) this.#pausedUntil = performance.now() + failurePauseMs;
      // A request without an answer would have failed alone too, so it counts as each job's attempt.
      if (status === undefined) for (const member of batch.members) member.reject(failure);
    } finally {
      batch.open = false;
      stream.unfinished--;
      for (const member of batch.members) member.resolve();
    }
  }

  async #exchange(batch: Batch): Promise<void> {
    batch.open = false;
    if (this.#paused) return;
    const members = [...batch.members];
    const [jobs, lines] = [members.map(({ entry }) => entry.job), members.map(({ entry }) => entry.line)];
    const began = performance.now();
    const { answer, replies } = await this.#transport.sendLines(jobs, lines, batch.abandoned.signal, { [combineHeader]: "true" });
    if (replies.length === 0) throw answer.failure();
    this.noteOffer(answer);
    for (const [i, reply] of replies.entries()) {
      if (reply.status === 429 && members[i].entry.hadNoRoom) members[i].reject(new Temporary(refusal(429, reply), answer, 429, began));
      else members[i].resolve(reply);
    }
    if (answer.status === 503) throw answer.failure(); // so that the waiting batches learn of a stalled queue
  }
}
