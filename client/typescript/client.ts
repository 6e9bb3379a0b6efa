// Submits jobs to a Workpull producer, and fetches their results. docs/reference/clients.md has the rules.

import { Temporary, temporary } from "./answer";
import { pathOf, signalOf } from "./arguments";
import { concat, decode } from "./bytes";
import { BatchError, errorFor, RefusedError, WorkpullError } from "./errors";
import { describe, type Pending } from "./pending";
import { refusal } from "./reply";
import { sleep } from "./signals";
import { batches, type Line, Submission } from "./submission";
import { type Retry, slowTransfer, Transport } from "./transport";
import type { CallOptions, ClientOptions, Job, JobInfo, Receipt, Result, State } from "./types";

const resultWaitMs = 20_000;
const firstWaitMs = 250; // of a call with a signal
const firstTimeoutMs = 12_000; // a producer answers a small job within 10 s
const ndjson = "application/x-ndjson";

/** Calls one producer. A call rejects with a TypeError before it sends anything, and with a WorkpullError afterwards. */
export class Client {
  readonly #transport: Transport;

  constructor(url: string | URL, options: ClientOptions = {}) {
    this.#transport = new Transport(url, options);
  }

  /** Submits a job, and resolves when it is accepted. */
  async submit(job: Job, options?: CallOptions): Promise<Receipt> {
    const signal = signalOf(options);
    const sent = new Submission(job);
    const known = () => `job ${JSON.stringify(sent.id)} may or may not be accepted`;
    try {
      return await this.#transport.retry(signal, known, async ({ last }) => {
        sent.inDoubt ||= last !== undefined && last.status !== 429;
        // A frozen process, or a proxy before a lost pod, keeps its connection alive.
        const early = !sent.inDoubt && sent.body.length < slowTransfer && this.#transport.retryForMs > firstTimeoutMs;
        const path = `/v1/jobs?id=${encodeURIComponent(sent.id)}`;
        const answer = await this.#transport.send("POST", path, signal, sent.body, sent.headers(), early ? firstTimeoutMs : Infinity);
        const outcome = sent.outcomeOf(answer.job(sent.id));
        if (outcome instanceof RefusedError) throw outcome;
        return outcome;
      });
    } catch (error) {
      if (error instanceof WorkpullError && error !== signal?.reason) error.id = sent.id;
      throw error;
    }
  }

  /** Submits jobs in order, and returns their receipts. It rejects with a BatchError unless all are accepted. */
  async submitMany(jobs: Iterable<Job>, options?: CallOptions): Promise<Receipt[]> {
    const signal = signalOf(options);
    const all = [...jobs].map((job, index) => {
      try {
        return new Submission(job);
      } catch (cause) {
        throw new TypeError(`the job at index ${index}: ${(cause as Error).message}`, { cause });
      }
    });
    let ended: ErrorOptions | undefined;
    const known = () => "the jobs without a receipt may or may not be accepted";
    try {
      for (const lines of batches(all)) await this.#transport.retry(signal, known, (retry) => this.#sendBatch(lines, retry, signal));
    } catch (cause) {
      ended = { cause };
    }
    const outcomes = all.map((job) => job.outcome ?? errorFor(job.id, ended?.cause));
    const failed = outcomes.filter((outcome) => outcome instanceof WorkpullError);
    if (failed.length === 0) return outcomes as Receipt[];
    const first = `job ${JSON.stringify(failed[0].id)}: ${failed[0].message}`;
    throw new BatchError(`the submission of ${failed.length} of ${all.length} jobs failed; ${first}`, outcomes, ended);
  }

  /** Returns a job's fields. An unknown id is a RefusedError with the status 404. */
  async get(id: string, options?: CallOptions): Promise<JobInfo> {
    const signal = signalOf(options);
    return this.#transport.retry(signal, () => describe(id), async () => (await this.#transport.send("GET", pathOf(id), signal)).job(id));
  }

  /** Waits for a job's end, and returns its result. A dead or dropped job is a RefusedError with the status 410. */
  async result(id: string, options?: CallOptions): Promise<Result> {
    const signal = signalOf(options);
    const path = `${pathOf(id)}/result`;
    const began = performance.now();
    let pending: Pending | undefined;
    const known = () => describe(id, pending);
    for (;;) {
      const asked = performance.now();
      // A signal does not tell when it times out. So the waits grow with the call's time, and the last answer is recent.
      const freshMs = signal ? Math.max(firstWaitMs, (asked - began) / 2) : Infinity;
      const waitMs = Math.floor(Math.min(resultWaitMs, this.#transport.requestTimeoutMs / 2, freshMs));
      const result = await this.#transport.retry(signal, known, async (retry): Promise<Result | undefined> => {
        // A repeated request is not held, so all its time counts.
        let answer = retry.last ? undefined : await this.#transport.send("GET", `${path}?wait=${waitMs / 1000}s`, signal).finally(() => {
          retry.since = Math.min(performance.now(), asked + waitMs);
        });
        const tooManyWait = answer?.status === 429 && answer.error() instanceof RefusedError;
        if (!answer || tooManyWait) answer = await this.#transport.send("GET", path, signal);
        const { status, body, contentType } = answer;
        if (status === 200 || status === 204) {
          return { body, contentType, text: () => decode(body), json: (): unknown => JSON.parse(decode(body)) };
        }
        pending = answer.job(id);
      });
      if (result) return result;
      await sleep(asked + Math.min(waitMs, 1000) - performance.now(), signal);
    }
  }

  /** Cancels a job. It returns the state: "dropped", or "running" until the handler stops. */
  async cancel(id: string, options?: CallOptions): Promise<State> {
    const signal = signalOf(options);
    return this.#transport.retry(signal, () => describe(id), async () => (await this.#transport.send("POST", `${pathOf(id)}/cancel`, signal)).job(id).state);
  }

  // Sends the undecided lines once, and notes their outcomes. It throws unless all are then decided.
  async #sendBatch(lines: Line[], retry: Retry, signal?: AbortSignal): Promise<void> {
    const open = lines.filter(({ job }) => !job.outcome);
    const jobs = open.map(({ job }) => job);
    const doubted = jobs.map((job) => job.inDoubt);
    for (const job of jobs) job.inDoubt = true; // until its line has a reply
    const answer = await this.#transport.send("POST", "/v1/batch", signal, concat(open.map(({ bytes }) => bytes)), { "content-type": ndjson });
    if (answer.status === 413) {
      const error = answer.error();
      for (const job of jobs) job.outcome = errorFor(job.id, error);
      return;
    }
    if (!answer.contentType.startsWith(ndjson)) {
      if (answer.status === 429) jobs.forEach((job, i) => (job.inDoubt = doubted[i]));
      throw answer.failure();
    }
    const { replies, unread } = answer.lines(jobs);
    let cause = unread;
    for (const [i, reply] of replies.entries()) {
      const job = jobs[i];
      job.inDoubt = doubted[i] || reply.status >= 500;
      if (temporary.includes(reply.status)) {
        cause ??= refusal(reply.status, reply);
        continue;
      }
      job.outcome = reply.status < 300 ? job.outcomeOf(reply) : Object.assign(refusal(reply.status, reply), { id: job.id });
      retry.since = performance.now();
      retry.failures = 0;
    }
    if (cause) throw new Temporary(cause, answer);
  }
}
