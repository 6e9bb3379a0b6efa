// Tests handlers, and code that submits jobs, without a producer. Bodies and results pass through the real encoder.

import { encode } from "./bytes";
import { Client } from "./client";
import type { Handler, Hook } from "./handler";
import { ReceivedJob } from "./received";
import { runner } from "./run";
import type { RunningJob } from "./running";
import type { Job, JobInfo, Result, State } from "./types";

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

type Entry = { fields: Map<string, string>; body: Uint8Array; running?: AbortController; outcome?: Outcome };
type Line = { id: string; contentType: string; header: Record<string, string>; group?: string; lane?: string; json?: unknown; text?: string; base64?: string };

const states: Record<number, Outcome["state"]> = { 200: "confirmed", 422: "dead", 429: "snoozed", 500: "failed", 503: "unavailable" };
const jobStates = { confirmed: "confirmed", failed: "dead", dead: "dead", snoozed: "delayed", unavailable: "delayed", canceled: "dropped" } as const;
const stateOf = ({ outcome, running }: Entry): State => (outcome ? jobStates[outcome.state] : running ? "running" : "waiting");

function infoOf(id: string, entry: Entry): JobInfo {
  const [kind, group, lane] = ["header-kind", "group", "lane"].map((name) => entry.fields.get(`workpull-${name}`));
  return { id, state: stateOf(entry), reason: entry.outcome?.reason, kind, group, lane: lane === "default" ? undefined : lane };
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
  return { state: "confirmed", result: { body: bytes, contentType: (bytes.length > 0 && answer.contentType) || "", text, json: (): unknown => JSON.parse(text()) } };
}

/**
 * Takes the place of a Client, and keeps the jobs in memory. It runs a job once, and ignores times, priorities and groups.
 * A job runs when its result is asked for, or in runAll. Both need the handler.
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
    for (const entry of this.#producer.entries.values()) if (stateOf(entry) === "waiting") outcomes.push(await this.#producer.run(entry));
    return outcomes;
  }
}

/** Answers a Client's requests, so that its checks and errors are the real ones. */
class FakeProducer {
  readonly entries = new Map<string, Entry>();

  constructor(readonly handler?: Handler, readonly around?: Hook) {}

  async run(entry: Entry): Promise<Outcome> {
    if (!this.handler) throw new TypeError("this FakeClient has no handler; wanted new FakeClient(handler)");
    entry.running = new AbortController();
    return (entry.outcome = await attempt(this.handler, entry, { around: this.around, lastAttempt: true, signal: entry.running.signal }));
  }

  readonly fetch = async (url: string, init: RequestInit): Promise<Response> => {
    const { pathname, searchParams } = new URL(url);
    const [, , route, id, verb] = pathname.split("/").map(decodeURIComponent);
    const body = init.body as Uint8Array;
    if (route === "batch") return this.#addLines(new TextDecoder().decode(body).trimEnd().split("\n").map((line) => JSON.parse(line) as Line));
    if (id !== undefined) return this.#about(id, verb);
    if (route === "status") return Response.json({ error: "a FakeClient has no status", wanted: "count, or a mock of status" }, { status: 501 });
    if (route !== "jobs" || init.method === "GET") return this.#select(route, searchParams);
    const fromBytes = (text: string) => new TextDecoder().decode(Uint8Array.from(text, (each) => each.charCodeAt(0)));
    const fields = Object.entries(init.headers as Record<string, string>).map(([name, value]): [string, string] => [name, fromBytes(value)]);
    const reply = this.#add(searchParams.get("id") ?? "", fields, body);
    return Response.json(reply, { status: reply.status });
  };

  #addLines(lines: Line[]): Response {
    const replies = lines.map(({ id, contentType, header, group, lane, json, text, base64 }, i) => {
      const body = base64 === undefined ? encode(text ?? JSON.stringify(json)) : Uint8Array.from(atob(base64), (each) => each.charCodeAt(0));
      const fields = Object.entries(header).map(([name, value]): [string, string] => [`workpull-header-${name}`, value]);
      if (group !== undefined) fields.push(["workpull-group", group]);
      if (lane !== undefined) fields.push(["workpull-lane", lane]);
      return { line: i + 1, ...this.#add(id, [...fields, ["content-type", contentType]], body) };
    });
    return new Response([...replies, {}].map((reply) => JSON.stringify(reply)).join("\n"), { headers: { "content-type": "application/x-ndjson" } });
  }

  #add(id: string, headers: [string, string][], body: Uint8Array): { status: number; [field: string]: unknown } {
    const [first, fields] = [this.entries.get(id), new Map([...headers, ["workpull-id", id]])];
    if (!first) {
      for (const [name, value] of headers) if (/^workpull-header-trace(parent|state)$/.test(name)) fields.set(name.replace(/.*-/, ""), value);
      this.entries.set(id, { fields, body });
      return { status: 202, id, state: "waiting" };
    }
    if (String(first.body) !== String(body) || ["workpull-header-kind", "workpull-group"].some((name) => first.fields.get(name) !== fields.get(name))) {
      return { status: 409, error: `the id "${id}" belongs to a job with another body, kind or group`, wanted: "a new id for new work" };
    }
    const state = stateOf(first);
    const known = { id, state, known: true, sameBody: true };
    return state === "dead" || state === "dropped" ? { ...known, status: 409, error: `job "${id}" is ${state}`, wanted: "a new id" } : { ...known, status: 202 };
  }

  #select(route: string, query: URLSearchParams): Response {
    const selected = [...this.entries].filter(([id, entry]) => {
      const info = { ...infoOf(id, entry), lane: entry.fields.get("workpull-lane") ?? "default" };
      const matches = (["state", "group", "kind", "lane"] as const).every((name) => !query.has(name) || query.get(name) === info[name]);
      return matches && id.startsWith(query.get("prefix") ?? "") && (query.has("state") || !["confirmed", "dropped"].includes(info.state));
    });
    if (route === "jobs") return Response.json({ jobs: selected.map(([id, entry]) => infoOf(id, entry)) });
    if (route === "count") {
      const count = (state: string) => [state, selected.filter(([, entry]) => stateOf(entry) === state).length];
      return Response.json(Object.fromEntries(["scheduled", "waiting", "running", "delayed", "dead"].map(count)));
    }
    for (const [, entry] of selected) cancel(entry);
    return Response.json({ changed: selected.length });
  }

  async #about(id: string, verb?: string): Promise<Response> {
    const entry = this.entries.get(id);
    if (!entry) return Response.json({ error: `job "${id}" is unknown`, wanted: "the id of a submitted job" }, { status: 404 });
    if (verb === "result" && stateOf(entry) === "waiting" && this.handler) await this.run(entry);
    if (verb === "cancel") cancel(entry);
    const info = infoOf(id, entry);
    const refusal = (status: number, wanted: string) =>
      Response.json({ ...info, error: [`job "${id}" is ${info.state}`, info.reason].filter(Boolean).join(": "), wanted }, { status });
    if (verb === "cancel" && info.state === "confirmed") return refusal(409, "a job that has not ended");
    if (verb === "reschedule" && info.state !== "waiting") return refusal(409, "a scheduled job");
    if (verb !== "result" || info.state === "running") return Response.json(info, { status: verb === "result" ? 202 : 200 });
    const { result } = entry.outcome ?? {};
    if (!result) return refusal(410, this.handler ? "a job with a result" : "a FakeClient with a handler");
    return new Response(new Uint8Array(result.body), { headers: result.contentType ? { "content-type": result.contentType } : {} });
  }
}
