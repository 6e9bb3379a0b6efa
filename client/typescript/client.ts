// Submits jobs to a Workpull producer, and fetches their results. docs/reference/clients.md has the rules.

import { type Answer, Temporary, temporary } from "./answer";
import { checkFields, checkOption, checkValue, entryPath, is, lanePath, need, pathOf, queryOf, signalOf } from "./arguments";
import { type Bytes, decode, fromLatin1 } from "./bytes";
import { reader, workerJobHeader } from "./caller";
import { Combiner } from "./combiner";
import { BatchError, errorFor, IdTakenError, RefusedError, WorkpullError } from "./errors";
import { endsPrerendering } from "./exchange";
import { fromJson } from "./json";
import { describe, type Pending } from "./pending";
import { Places } from "./places";
import { refusal, type Reply } from "./reply";
import { sleep } from "./signals";
import { batches, entryOf, type Line, Submission } from "./submission";
import { type Retry, Transport } from "./transport";
import { Turns } from "./turns";
import type {
  CallOptions, ClientOptions, Counts, Erasure, Grouping, Job, JobInfo, JobOutcome, Log, OutcomesOptions, Periodic, PeriodicJob, Receipt, Result,
  Schedule, Search, Selection, State, Stats, Status, Timeline,
} from "./types";

const resultWaitMs = 20_000;
const firstWaitMs = 250; // of a call with a signal
const pollSpacingMs = 2; // between the polls of all calls of result that have no seat
const minPollMs = 100;
const pageJobs = 1000; // a producer allows no more

/** One of the answers to a selection. `next` continues it. */
type Part<T> = T & { next?: string };

/** Calls one producer. A call rejects with a TypeError before it sends anything, and with a WorkpullError afterwards. */
export class Client {
  readonly #transport: Transport;
  readonly #combiner: Combiner;
  readonly #turns: Turns;
  // The producer holds the requests of a call of result that has a seat. The other calls poll, so that a short job does not
  // wait behind long ones.
  readonly #seats = new Places(256);
  readonly #polls: Places;

  constructor(url: string | URL, options: ClientOptions = {}) {
    this.#transport = new Transport(url, options);
    this.#combiner = new Combiner(this.#transport);
    this.#turns = new Turns(this.#transport.retryForMs);
    this.#polls = this.#transport.newPlaces(8);
  }

  /** Submits a job, and resolves when it is accepted. Concurrent calls share requests, and those with one unique key keep their order. */
  async submit(job: Job, options?: CallOptions): Promise<Receipt> {
    const signal = signalOf(options);
    const sent = new Submission(job);
    const known = () => `job ${JSON.stringify(sent.id)} may or may not be accepted`;
    try {
      const submit = () => this.#transport.repeat(signal, known, (retry) => this.#submitOnce(sent, retry, signal));
      return await this.#turns.take([sent], signal, known, submit);
    } catch (error) {
      if (error instanceof WorkpullError && error !== signal?.reason) error.id = sent.id;
      throw error;
    }
  }

  /**
   * Submits jobs in order, and returns their receipts. It rejects with a BatchError unless all are accepted.
   * Of several jobs with one unique key, the last wins. A job with `after` is sent when the earlier jobs with that tag are
   * accepted, and is refused if one of them is.
   */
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
      await this.#turns.take(all, signal, known, async () => {
        for (const lines of batches(all)) await this.#transport.retry(signal, known, (retry) => this.#sendBatch(lines, retry, signal));
      });
    } catch (cause) {
      if (endsPrerendering(cause)) throw cause;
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

  /** Waits for a job's end, and returns its result. A dead, dropped or replaced job is a RefusedError with the status 410. */
  async result(id: string, options?: CallOptions): Promise<Result> {
    const signal = signalOf(options);
    const path = `${pathOf(id)}/result`;
    const began = performance.now();
    let pending: Pending | undefined;
    const known = () => describe(id, pending);
    const read = (answer: Answer): Result | undefined => {
      if (answer.status === 200 || answer.status === 204) return resultOf(answer.body, answer.contentType);
      pending = answer.job(id);
    };
    const poll = async () => read(await this.#transport.send("GET", path, signal));
    const seat = this.#seats.claim();
    try {
      for (;;) {
        const asked = performance.now();
        // A signal does not tell when it times out. So the waits grow with the call's time, and the last answer is recent.
        const freshMs = signal ? Math.max(firstWaitMs, (asked - began) / 2) : Infinity;
        const waitMs = Math.floor(Math.min(resultWaitMs, this.#transport.requestTimeoutMs / 2, freshMs));
        const seated = seat.granted;
        const result = await this.#transport.repeat(signal, known, async (retry) => {
          if (!seated) return this.#polls.use(signal, poll);
          if (retry.last) return poll(); // a repeated request is not held, so all its time counts
          const answer = await this.#transport.send("GET", `${path}?wait=${waitMs / 1000}s`, signal).finally(() => {
            retry.since = Math.min(performance.now(), asked + waitMs);
          });
          const tooManyWait = answer.status === 429 && answer.error() instanceof RefusedError;
          return tooManyWait ? poll() : read(answer);
        });
        if (result) return result;
        if (seated) await sleep(asked + Math.min(waitMs, 1000) - performance.now(), signal);
        else if (!seat.granted) await sleep(Math.max(minPollMs, this.#seats.waiting * pollSpacingMs), signal, seat);
      }
    } finally {
      this.#seats.release(seat);
    }
  }

  /** Cancels a job. It returns the state: "dropped", or "running" until the handler stops. */
  async cancel(id: string, options?: CallOptions): Promise<State> {
    const signal = signalOf(options);
    return this.#transport.retry(signal, () => describe(id), async () => (await this.#transport.send("POST", `${pathOf(id)}/cancel`, signal)).job(id).state);
  }

  /** Gives a scheduled job another time, and returns its fields. A job in another state is a RefusedError with the status 409. */
  async reschedule(id: string, runAt: Date | string, options?: CallOptions): Promise<JobInfo> {
    const signal = signalOf(options);
    const [path, headers] = [`${pathOf(id)}/reschedule`, { "workpull-run-at": String(checkOption("runAt", runAt)) }];
    return this.#transport.retry(signal, () => describe(id), async () => (await this.#transport.send("POST", path, signal, undefined, headers)).job(id));
  }

  /** Returns the producer's counts, its lanes with their kinds, and its workers. */
  async status(options?: CallOptions): Promise<Status> {
    return this.#read<Status>("/v1/status", "accepting", "the status is unknown", signalOf(options));
  }

  /** Returns the numbers of the selected jobs in each state. */
  async count(selection: Search = {}, options?: CallOptions): Promise<Counts> {
    const signal = signalOf(options);
    const query = queryOf(selection);
    const byTagAlone = Object.keys(selection).filter((name) => name !== "state").join() === "tag";
    const finished = byTagAlone || ["confirmed", "dropped", "all"].includes(selection.state ?? (selection.from || selection.to ? "all" : ""));
    const counts = { scheduled: 0, waiting: 0, running: 0, delayed: 0, dead: 0, ...(finished && { confirmed: 0, dropped: 0 }) };
    const read = (query: string) => this.#read<Part<Counts>>(`/v1/count?${query}`, "waiting", "the jobs are not counted", signal);
    let since;
    for await (const part of parts(query, read)) {
      for (const state of Object.keys(counts) as State[]) counts[state] = (counts[state] ?? 0) + (part[state] ?? 0);
      since = part.since;
    }
    return { ...counts, ...(since && { since }) };
  }

  /** Sums up the selected finished jobs: their numbers, their failed attempts and their times. It needs the role of list. */
  async stats(selection: Search & Grouping = {}, options?: CallOptions): Promise<Stats> {
    need(is(selection, "Object"), "a selection must be a plain object");
    const { by = [], step, ...search } = selection;
    const query = queryOf(search);
    if (by.length > 0) query.set("by", String(by));
    if (step !== undefined) query.set("step", checkValue("step", step));
    return this.#read<Stats>(`/v1/stats?${query.toString()}`, "rows", "the jobs are not summed up", signalOf(options));
  }

  /** Yields the selected jobs, and fetches them in pages as the loop goes on. Without a tag, it needs the role Operate. */
  async *list(selection: Search = {}, options?: CallOptions): AsyncGenerator<JobInfo, void> {
    yield* this.#items<JobInfo>("/v1/jobs", "jobs", queryOf(selection), options);
  }

  /**
   * Yields each job of a tag with its state and result, in the order of their acceptance. It does not wait for unfinished jobs.
   * A running join gets the jobs that it has waited for. A handler that does not use serve passes its job's id as `join`.
   */
  async *outcomes(tag: string, options: OutcomesOptions = {}): AsyncGenerator<JobOutcome, void> {
    type Sent = Omit<JobOutcome, keyof Result> & { base64?: string; contentType?: string };
    checkFields("the call's options", options, ["signal", "join"]);
    const { join, ...call } = options;
    const [query, headers] = [queryOf({ tag }), workerJobHeader([reader(tag, join === undefined ? join : checkValue("join", join))])];
    for await (const { base64, contentType, ...job } of this.#items<Sent>("/v1/outcomes", "outcomes", query, call, headers)) {
      const noResult = (): never => {
        throw new SyntaxError([`job ${JSON.stringify(job.id)} is ${job.state}, and has no result`, job.resultError ?? job.reason].filter(Boolean).join(": "));
      };
      yield { ...job, ...resultOf(fromLatin1(atob(base64 ?? "")), contentType ?? ""), ...(base64 ? {} : { json: noResult }) };
    }
  }

  /** Cancels the selected jobs, and returns their number. The selection must not be empty. Without a tag, it needs the role Operate. */
  async cancelAll(selection: Selection, options?: CallOptions): Promise<number> {
    return this.#changeAll("cancel", "canceled", selection, options);
  }

  /** Like cancelAll, but runs the selected dead jobs again. With the state "delayed" or "scheduled", it runs those jobs now. */
  async redriveAll(selection: Selection, options?: CallOptions): Promise<number> {
    return this.#changeAll("redrive", "redriven", selection, options);
  }

  /** Returns the waits, runs and pauses of a job, with each failure and the cause of its end. */
  async timeline(id: string, options?: CallOptions): Promise<Timeline> {
    return this.#read<Timeline>(`${pathOf(id)}/timeline`, "steps", describe(id), signalOf(options));
  }

  /** Returns the end of the output of each failed attempt, the oldest first. It needs the role Operate. */
  async logs(id: string, options?: CallOptions): Promise<Log[]> {
    return (await this.#read<{ logs: Log[] }>(`${pathOf(id)}/logs`, "logs", describe(id), signalOf(options))).logs;
  }

  /**
   * Returns a job with the body, headers and options of an earlier one, but without its id, times and tag.
   * A body that is no longer kept is a RefusedError with the status 410. It needs the role Operate.
   */
  async like(id: string, options?: CallOptions): Promise<Job & { body: Uint8Array }> {
    type Copy = Omit<Job, "json" | "body" | "headers"> & { base64: string; header?: Record<string, string> };
    const { base64, header, ...job } = await this.#read<Copy>(`${pathOf(id)}/copy`, "base64", describe(id), signalOf(options));
    const { kind, ...headers } = header ?? {};
    return { ...job, ...(kind ? { kind } : {}), headers, body: fromLatin1(atob(base64)) };
  }

  /** Cancels a job if it is unfinished, and removes its body, result, logs and summary. It needs the role Operate. */
  async erase(id: string, options?: CallOptions): Promise<void> {
    await this.#post<JobInfo>(`${pathOf(id)}/erase`, "state", describe(id), signalOf(options));
  }

  /** Erases the selected jobs, in all states by default. With a group, it also removes that group's periodic entries. */
  async eraseAll(selection: Search, options?: CallOptions): Promise<Erasure> {
    const [query, signal] = [queryOf(selection), signalOf(options)];
    need(query.toString() !== "", "the selection is empty; wanted at least one of group, tag, prefix, kind, lane, from, to and state");
    const erased: Erasure = { changed: 0, entries: 0, keptEntries: [] };
    const erase = (query: string) => this.#post<Part<Partial<Erasure>>>(`/v1/erase?${query}`, "changed", "some jobs may not be erased", signal);
    for await (const part of parts(query, erase)) {
      erased.changed += part.changed ?? 0;
      erased.entries += part.entries ?? 0;
      erased.keptEntries.push(...(part.keptEntries ?? []));
      if (part.resultsUntil) erased.resultsUntil = part.resultsUntil;
    }
    return erased;
  }

  /** Lets no further job of a lane start until resumeLane, also after a restart of the producer. It needs the role Operate. */
  async pauseLane(lane: string, options?: CallOptions): Promise<void> {
    await this.#post<{ paused: boolean }>(`${lanePath(lane)}/pause`, "paused", "the lane may not be paused", signalOf(options));
  }

  /** Ends the pause of pauseLane. A lane in the Producer's spec.pausedLanes is a RefusedError with the status 409. */
  async resumeLane(lane: string, options?: CallOptions): Promise<void> {
    await this.#post<{ paused: boolean }>(`${lanePath(lane)}/resume`, "paused", "the lane may still be paused", signalOf(options));
  }

  /**
   * Creates or replaces the periodic entry with a name, and returns it. An entry keeps its next time while its schedule stays, so a
   * program can call this at each start. An entry of the Producer's manifest is a RefusedError with the status 409.
   */
  async schedule(name: string, job: PeriodicJob, schedule: Schedule, options?: CallOptions): Promise<Periodic> {
    return this.#aboutEntry<Periodic>("PUT", entryPath(name), "name", options, entryOf(job, schedule));
  }

  /** Removes a periodic entry and its waiting run. It also succeeds if there is no such entry. */
  async unschedule(name: string, options?: CallOptions): Promise<void> {
    await this.#aboutEntry<Periodic>("DELETE", entryPath(name), "name", options);
  }

  /** Returns a periodic entry. An unknown name is a RefusedError with the status 404. */
  async periodic(name: string, options?: CallOptions): Promise<Periodic> {
    return this.#aboutEntry<Periodic>("GET", entryPath(name), "name", options);
  }

  /** Yields the periodic entries whose names begin with a prefix. */
  async *listPeriodic(prefix = "", options?: CallOptions): AsyncGenerator<Periodic, void> {
    yield* this.#items<Periodic>("/v1/periodic", "entries", queryOf(prefix === "" ? {} : { prefix }), options);
  }

  /** Makes a run of a periodic entry now, and returns the id of that job. The entry's next time stays. */
  async runPeriodic(name: string, options?: CallOptions): Promise<string> {
    return (await this.#aboutEntry<JobInfo>("POST", `${entryPath(name)}/run`, "id", options)).id;
  }

  // `known` ends the message of a call that gives up.
  #read<T>(path: string, field: keyof T, known: string, signal?: AbortSignal, headers?: Record<string, string>): Promise<T> {
    return this.#transport.retry(signal, () => known, async () => (await this.#transport.send("GET", path, signal, undefined, headers)).having<T>(field));
  }

  #post<T>(path: string, field: keyof T, known: string, signal?: AbortSignal): Promise<T> {
    return this.#transport.retry(signal, () => known, async () => (await this.#transport.send("POST", path, signal)).having<T>(field)).catch(aboutNoId);
  }

  async *#items<T>(
    path: string, field: "jobs" | "outcomes" | "entries", query: URLSearchParams, options?: CallOptions, headers?: Record<string, string>,
  ): AsyncGenerator<T, void> {
    const signal = signalOf(options);
    const read = (query: string) => this.#read<Part<Record<typeof field, T[]>>>(`${path}?${query}`, field, "the list is incomplete", signal, headers)
      .catch(aboutNoId);
    query.set("limit", String(pageJobs));
    for await (const part of parts(query, read)) yield* part[field];
  }

  async #changeAll(route: string, done: string, selection: Selection, options?: CallOptions): Promise<number> {
    type Changes = Part<{ changed: number }>;
    const signal = signalOf(options);
    let certain = 0;
    const change = (query: string) => this.#transport.retry(signal, () => `at least ${certain} jobs are ${done}`, async () => {
      const answer = await this.#transport.send("POST", `/v1/${route}?${query}`, signal);
      if (answer.status >= 300) certain += answer.fields<Changes>().changed ?? 0; // a 503 counts the changes that are certain
      return answer.having<Changes>("changed");
    });
    for await (const { changed } of parts(queryOf(selection, { changes: true }), change)) certain += changed;
    return certain;
  }

  async #aboutEntry<T>(method: string, path: string, field: keyof T, options?: CallOptions, body?: string): Promise<T> {
    const signal = signalOf(options);
    const send = () => this.#transport.send(method, path, signal, body, body ? { "content-type": "application/json" } : {});
    try {
      return await this.#transport.retry(signal, () => "the state of the periodic entry is unknown", async () => (await send()).having<T>(field));
    } catch (error) {
      return aboutNoId(error);
    }
  }

  async #submitOnce(job: Submission, retry: Retry, signal?: AbortSignal): Promise<Receipt> {
    job.inDoubt ||= retry.last !== undefined && retry.last.status !== 429;
    const [combiner, places] = [this.#combiner, this.#transport.placesFor(retry)];
    // While the calls of a new client wait for their places, it learns whether it may combine them.
    let reply = combiner.takes(job) ? undefined : await places.use(signal, () => (combiner.takes(job) ? undefined : this.#sendAlone(job, signal)));
    reply ??= await combiner.send(job, retry, signal);
    if (!reply || reply.status >= 300) reply = await (reply ? this.#transport.repeats : places).use(signal, () => this.#sendAlone(job, signal));
    return job.receipt(reply);
  }

  async #sendAlone(job: Submission, signal?: AbortSignal): Promise<Reply> {
    const { answer, reply } = await this.#transport.sendJob(job, signal);
    this.#combiner.noteOffer(answer);
    return reply;
  }

  // Sends the undecided lines once, and notes their outcomes. It throws unless all are then decided.
  async #sendBatch(lines: Line[], retry: Retry, signal?: AbortSignal): Promise<void> {
    const open = lines.filter(({ job }) => !job.outcome);
    const jobs = open.map(({ job }) => job);
    const { answer, replies, unread } = await this.#transport.sendLines(jobs, open.map(({ text }) => text), signal);
    if (answer.status === 413) {
      const error = answer.error();
      for (const job of jobs) job.outcome = errorFor(job.id, error);
      return;
    }
    let cause = unread;
    for (const [i, reply] of replies.entries()) {
      const job = jobs[i];
      if (temporary.includes(reply.status)) {
        cause ??= refusal(reply.status, reply);
        continue;
      }
      job.outcome = reply.status < 300 ? job.receipt(reply) : Object.assign(refusal(reply.status, reply), { id: job.id });
      retry.since = performance.now();
      retry.failures = 0;
    }
    if (cause) throw new Temporary(cause, answer);
  }
}

function resultOf(body: Bytes, contentType: string): Result {
  return { body, contentType, text: () => decode(body), json: (): unknown => fromJson(decode(body)) };
}

/** Yields the answers to a selection, until one has no `next`. */
async function* parts<T extends Part<object>>(query: URLSearchParams, ask: (query: string) => Promise<T>): AsyncGenerator<T, void> {
  for (;;) {
    const part = await ask(query.toString());
    yield part;
    if (!part.next) return;
    query.set("after", part.next);
  }
}

/** Keeps a conflict from looking like one of an id. */
function aboutNoId(error: unknown): never {
  throw error instanceof IdTakenError ? new RefusedError(error.status, error.error, error.wanted) : error;
}
