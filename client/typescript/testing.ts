// Tests handlers, and code that submits jobs, without a producer. Bodies and results pass through the real encoder.

import { encode, fromLatin1, latin1 } from "./bytes";
import { Client } from "./client";
import type { Handler, Hook } from "./handler";
import { fromJson } from "./json";
import { ReceivedJob } from "./received";
import { runner } from "./run";
import { usualTypes } from "./submission";
import type { RunningJob } from "./running";
import type { Job, JobInfo, Periodic, Result, State } from "./types";

/** How one attempt has ended. */
export interface Outcome {
  state: "confirmed" | "failed" | "dead" | "snoozed" | "unavailable" | "canceled";
  /** As a client gets it. It is absent unless the job is confirmed and its result could be encoded. */
  result?: Result;
  /** Why the attempt has failed, or why the result could not be encoded. */
  reason?: string;
  /** What the handler or the hook has thrown. */
  error?: unknown;
  /** The time of a job that is snoozed or unavailable. */
  seconds?: number;
}

export interface RunOptions {
  around?: Hook;
  attempt?: number;
  lastAttempt?: boolean;
  /** Cancels the job. */
  signal?: AbortSignal;
}

type Entry = { fields: Map<string, string>; body: Uint8Array; running?: AbortController; outcome?: Outcome; replaced?: boolean };
type Line = Pick<Job, keyof typeof keptOptions> & Pick<Periodic, "cron" | "timeZone" | "every"> & {
  id: string; contentType?: string; header?: Record<string, string>; json?: unknown; text?: string; base64?: string;
};
type Reply = { status: number; [field: string]: unknown };

/** The options that a FakeClient keeps, and their headers. */
const keptOptions = { group: "workpull-group", lane: "workpull-lane", uniqueKey: "workpull-unique-key", tag: "workpull-tag", after: "workpull-after" };

const states: Record<number, Outcome["state"]> = { 200: "confirmed", 422: "dead", 429: "snoozed", 500: "failed", 503: "unavailable" };
const jobStates = { confirmed: "confirmed", failed: "dead", dead: "dead", snoozed: "delayed", unavailable: "delayed", canceled: "dropped" } as const;
const stateOf = ({ outcome, running }: Entry): State => (outcome ? jobStates[outcome.state] : running ? "running" : "waiting");

function infoOf(id: string, entry: Entry): JobInfo {
  const kept = Object.fromEntries(Object.entries(keptOptions).map(([name, header]) => [name, entry.fields.get(header)]));
  const [kind, detail] = [entry.fields.get("workpull-header-kind"), entry.replaced ? "replaced" : undefined];
  return { id, state: stateOf(entry), detail, reason: entry.outcome?.reason, kind, ...kept, lane: kept.lane === "default" ? undefined : kept.lane };
}

function outcomeOf(id: string, entry: Entry): object {
  const [{ state, detail, kind, reason }, result] = [infoOf(id, entry), entry.outcome?.result];
  const why = state === "confirmed" ? { resultError: reason } : { reason };
  return { id, state, detail, kind, ...why, base64: result && btoa(latin1(new Uint8Array(result.body))), contentType: result?.contentType };
}

function periodicOf(name: string, { cron, timeZone, every, header = {}, lane = "default" }: Line): Periodic {
  return { name, cron, timeZone, every, kind: header.kind, lane, skipped: 0 };
}

function cancel(entry: Entry): void {
  if (stateOf(entry) === "running") entry.running?.abort();
  else if (stateOf(entry) !== "confirmed") entry.outcome = { state: "canceled" };
}

/** Runs one attempt as serve does. */
export async function runJob(handler: Handler, job: Job, options: RunOptions = {}): Promise<Outcome> {
  const producer = new FakeProducer();
  const { id } = await new Client("http://fake", { fetch: producer.fetch }).submit(job);
  return attempt(handler, producer.entries.get(id) as Entry, { lastAttempt: job.maxAttempts === (options.attempt ?? 1), ...options });
}

async function attempt(handler: Handler, { fields, body }: Entry, { around, attempt = 1, lastAttempt, signal }: RunOptions): Promise<Outcome> {
  const job = new ReceivedJob(new Map([...fields, ["workpull-attempt", String(attempt)], ["workpull-last-attempt", String(lastAttempt)]]), body);
  const [run, abort] = [await runner(handler, around), () => job.cancel()];
  signal?.addEventListener("abort", abort);
  if (signal?.aborted) abort();
  const { answer, error } = await run(job);
  signal?.removeEventListener("abort", abort);
  if (!answer.uninterrupted) return { state: "canceled", error };
  const bytes = typeof answer.body === "string" ? encode(answer.body) : (answer.body ?? new Uint8Array());
  const text = () => new TextDecoder().decode(bytes);
  if (answer.status !== 200) return { state: states[answer.status], reason: text(), error, seconds: answer.retryAfter };
  if (answer.resultError) return { state: "confirmed", reason: answer.resultError };
  return { state: "confirmed", result: { body: bytes, contentType: (bytes.length > 0 && answer.contentType) || "", text, json: (): unknown => fromJson(text()) } };
}

/**
 * Takes the place of a Client, and keeps the jobs in memory. It runs a job once, and ignores times, priorities and groups.
 * A job runs when its result is asked for, or in runAll. Both need the handler. A job with `after` lets the other jobs run
 * until its tag has ended. A periodic entry makes a run only in runPeriodic.
 * A job is in the lane that it names, and otherwise in the lane "default".
 */
export class FakeClient extends Client {
  readonly #producer: FakeProducer;

  constructor(handler?: Handler, options: Pick<RunOptions, "around"> = {}) {
    const producer = new FakeProducer(handler, options.around);
    super("http://fake", { fetch: producer.fetch });
    this.#producer = producer;
  }

  /** Each new job, as a handler gets it. */
  get jobs(): RunningJob[] {
    return [...this.#producer.entries.values()].map(({ fields, body }) => new ReceivedJob(fields, body));
  }

  /** Runs the jobs that have not run, also those that they submit, and returns their outcomes. */
  async runAll(): Promise<Outcome[]> {
    const outcomes = [];
    for (const entry of this.#producer.ready()) outcomes.push(await this.#producer.run(entry));
    return outcomes;
  }
}

/** Answers a Client's requests, so that its checks and errors are the real ones. */
class FakeProducer {
  readonly entries = new Map<string, Entry>();
  readonly #latest = new Map<string | undefined, string>(); // the id of the last job with each unique key
  readonly #periodic = new Map<string, Line>();

  constructor(readonly handler?: Handler, readonly around?: Hook) {}

  async run(entry: Entry): Promise<Outcome> {
    if (!this.handler) throw new TypeError("this FakeClient has no handler; wanted new FakeClient(handler)");
    entry.running = new AbortController();
    return (entry.outcome = await attempt(this.handler, entry, { around: this.around, lastAttempt: true, signal: entry.running.signal }));
  }

  /** Yields each job when it can run. The caller runs it before it takes the next. */
  *ready(): Generator<Entry> {
    while ([...this.entries.values()].some((entry) => this.#isReady(entry))) {
      for (const entry of this.entries.values()) if (this.#isReady(entry)) yield entry;
    }
  }

  readonly fetch = async (url: string, init: RequestInit): Promise<Response> => {
    const { pathname, searchParams } = new URL(url);
    const [, , route, id, verb] = pathname.split("/").map(decodeURIComponent);
    const body = init.body as Uint8Array;
    if (route === "batch") return this.#addLines(new TextDecoder().decode(body).trimEnd().split("\n").map((line) => JSON.parse(line) as Line));
    if (route === "periodic" && id === undefined) return this.#listPeriodic(searchParams.get("prefix") ?? "");
    if (route === "periodic") return this.#aboutPeriodic(init.method, id, body);
    if (id !== undefined) return this.#about(id, verb, searchParams.has("wait"));
    if (route === "status") return Response.json({ error: "a FakeClient has no status", wanted: "count, or a mock of status" }, { status: 501 });
    if (route !== "jobs" || init.method === "GET") return this.#select(route, searchParams);
    const fromBytes = (text: string) => new TextDecoder().decode(fromLatin1(text));
    const fields = Object.entries(init.headers as Record<string, string>).map(([name, value]): [string, string] => [name, fromBytes(value)]);
    const reply = this.#add(searchParams.get("id") ?? "", fields, body);
    return Response.json(reply, { status: reply.status });
  };

  #isReady(entry: Entry): boolean {
    const after = entry.fields.get(keptOptions.after);
    const holdsBack = (other: Entry) => other.fields.get(keptOptions.tag) === after && ["waiting", "running", "delayed"].includes(stateOf(other));
    return stateOf(entry) === "waiting" && !(after && [...this.entries.values()].some(holdsBack));
  }

  #addLines(lines: Line[]): Response {
    const replies = lines.map((line, i) => ({ line: i + 1, ...this.#addLine(line) }));
    return new Response([...replies, {}].map((reply) => JSON.stringify(reply)).join("\n"), { headers: { "content-type": "application/x-ndjson" } });
  }

  #addLine(line: Line): Reply {
    const { id, header = {}, json, text, base64 } = line;
    const contentType = line.contentType ?? usualTypes[base64 !== undefined ? "base64" : text !== undefined ? "text" : "json"];
    const fields = Object.entries(header).map(([name, value]): [string, string] => [`workpull-header-${name}`, value]);
    for (const [name, optionHeader] of Object.entries(keptOptions)) {
      const value = line[name as keyof typeof keptOptions];
      if (value !== undefined) fields.push([optionHeader, value]);
    }
    return this.#add(id, [...fields, ["content-type", contentType]], base64 === undefined ? encode(text ?? JSON.stringify(json)) : fromLatin1(atob(base64)));
  }

  #add(id: string, headers: [string, string][], body: Uint8Array): Reply {
    const [first, fields] = [this.entries.get(id), new Map([...headers, ["workpull-id", id]])];
    const [key, tag, after] = [keptOptions.uniqueKey, keptOptions.tag, keptOptions.after].map((name) => fields.get(name));
    if (after && after === tag) return { status: 400, error: `the job has the tag "${tag}" that it waits for, so it would never run`, wanted: "another tag" };
    if (!first) {
      for (const [name, value] of headers) if (/^workpull-header-trace(parent|state)$/.test(name)) fields.set(name.replace(/.*-/, ""), value);
      const replaced = this.#dropWaiting(key, { replaced: true });
      this.entries.set(id, { fields, body });
      if (key) this.#latest.set(key, id);
      return { status: 202, id, state: "waiting", replaced };
    }
    const compared = ["workpull-header-kind", ...Object.values(keptOptions).filter((name) => name !== keptOptions.lane)];
    if (String(first.body) !== String(body) || compared.some((name) => first.fields.get(name) !== fields.get(name))) {
      return { status: 409, error: `the id "${id}" belongs to a job with another body, kind, group, key or tag`, wanted: "a new id for new work" };
    }
    const state = stateOf(first);
    const known = { id, state, known: true };
    const ended = state === "dead" || (state === "dropped" && !first.replaced);
    return ended ? { ...known, status: 409, error: `job "${id}" is ${state}`, wanted: "a new id" } : { ...known, status: 202 };
  }

  /** Drops the waiting job with a unique key, if there is one, and returns its id. */
  #dropWaiting(key: string | undefined, { replaced = false } = {}): string | undefined {
    const id = this.#latest.get(key);
    const entry = this.entries.get(id ?? "");
    if (!entry || !["waiting", "delayed"].includes(stateOf(entry))) return undefined;
    cancel(Object.assign(entry, { replaced }));
    return id;
  }

  #select(route: string, query: URLSearchParams): Response {
    if (route === "redrive" && !query.has("state")) query.set("state", "dead");
    const withEnded = query.has("state") || route === "count" || route === "outcomes";
    const selected = [...this.entries].filter(([id, entry]) => {
      const info = { ...infoOf(id, entry), lane: entry.fields.get(keptOptions.lane) ?? "default" };
      const matches = (["state", "group", "kind", "lane", "tag"] as const).every((name) => !query.has(name) || query.get(name) === info[name]);
      return matches && id.startsWith(query.get("prefix") ?? "") && (withEnded || !["confirmed", "dropped"].includes(info.state));
    });
    if (route === "jobs") return Response.json({ jobs: selected.map(([id, entry]) => infoOf(id, entry)) });
    if (route === "outcomes") return Response.json({ outcomes: selected.map(([id, entry]) => outcomeOf(id, entry)) });
    if (route === "count") {
      const count = (state: string) => [state, selected.filter(([, entry]) => stateOf(entry) === state).length];
      return Response.json(Object.fromEntries(["scheduled", "waiting", "running", "delayed", "dead", "confirmed", "dropped"].map(count)));
    }
    for (const [, entry] of selected) {
      if (route === "cancel") cancel(entry);
      else entry.outcome = entry.running = undefined;
    }
    return Response.json({ changed: selected.length });
  }

  #listPeriodic(prefix: string): Response {
    const selected = [...this.#periodic].filter(([name]) => name.startsWith(prefix)).sort(([a], [b]) => (a < b ? -1 : 1));
    return Response.json({ entries: selected.map(([name, line]) => periodicOf(name, line)) });
  }

  #aboutPeriodic(method: string | undefined, name: string, body: Uint8Array): Response {
    const uniqueKey = `periodic:${name}`;
    if (method === "DELETE") {
      this.#periodic.delete(name);
      this.#dropWaiting(uniqueKey);
      return Response.json({ name });
    }
    if (method === "PUT") this.#periodic.set(name, JSON.parse(new TextDecoder().decode(body)) as Line);
    const line = this.#periodic.get(name);
    if (!line) return Response.json({ error: `the periodic entry "${name}" is unknown`, wanted: "the name of an entry" }, { status: 404 });
    if (method !== "POST") return Response.json(periodicOf(name, line));
    for (let due = Date.now(); ; due++) {
      const id = `${name}@${new Date(due).toISOString()}`;
      if (!this.entries.has(id)) return Response.json(this.#addLine({ ...line, id, uniqueKey }));
    }
  }

  /** Runs a job, and before it the others that it waits for. */
  async #runThrough(entry: Entry): Promise<void> {
    for (const others = this.ready(); stateOf(entry) === "waiting"; ) {
      const next = this.#isReady(entry) ? entry : (others.next().value as Entry | undefined);
      if (!next) break;
      await this.run(next);
    }
  }

  async #about(id: string, verb: string | undefined, held: boolean): Promise<Response> {
    const entry = this.entries.get(id);
    if (!entry) return Response.json({ error: `job "${id}" is unknown`, wanted: "the id of a submitted job" }, { status: 404 });
    if (verb === "result" && stateOf(entry) === "waiting" && this.handler) {
      const ran = this.#runThrough(entry);
      if (!held) return Response.json(infoOf(id, entry), { status: 202 }); // the handler may need this poll's place for its own calls
      await ran;
    }
    if (verb === "cancel") cancel(entry);
    const info = infoOf(id, entry);
    const refusal = (status: number, wanted: string) =>
      Response.json({ ...info, error: [`job "${id}" ${entry.replaced ? "was replaced by a later job" : `is ${info.state}`}`, info.reason].filter(Boolean).join(": "), wanted }, { status });
    if (verb === "cancel" && info.state === "confirmed") return refusal(409, "a job that has not ended");
    if (verb === "reschedule" && info.state !== "waiting") return refusal(409, "a scheduled job");
    if (verb !== "result" || info.state === "running") return Response.json(info, { status: verb === "result" ? 202 : 200 });
    const { result } = entry.outcome ?? {};
    if (!result) return refusal(410, this.handler ? "a job with a result" : "a FakeClient with a handler");
    return new Response(new Uint8Array(result.body), { headers: result.contentType ? { "content-type": result.contentType } : {} });
  }
}
