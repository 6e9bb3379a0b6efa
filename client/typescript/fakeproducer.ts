// Answers the requests of a FakeClient, so that its checks and errors are the real ones.

import { optionNames } from "./arguments";
import { encode, fromLatin1, latin1 } from "./bytes";
import { RefusedError } from "./errors";
import { checkedOptions, checkSchedule, demand, expiry, isAhead, type Options, timeOf } from "./fakechecks";
import { FakeJobs, type Sent, type Stored } from "./fakejobs";
import { currentJob } from "./run";
import { usualTypes } from "./submission";
import type { JobInfo, Periodic } from "./types";

type Line = Options & Pick<Periodic, "cron" | "timeZone" | "every"> & {
  id: string; contentType?: string; header?: Record<string, string>; json?: unknown; text?: string; base64?: string;
};
type Reply = { status: number; [field: string]: unknown };

const text = (bytes: Uint8Array) => new TextDecoder().decode(bytes);
const isFinished = ({ state }: Stored) => state === "confirmed" || state === "dropped";
const optionsIn = (fields: object) => Object.fromEntries(Object.entries(fields).filter(([name]) => optionNames.some((each) => each === name))) as Options;

function infoOf({ sent, options, state, reason, replacedBy }: Stored): JobInfo {
  const detail = state !== "dropped" ? undefined : replacedBy ? "replaced" : "canceled";
  const [why, lane] = [state === "confirmed" ? { resultError: reason } : { reason }, options.lane === "default" ? undefined : options.lane];
  return { id: sent.id, state, detail, replacedBy, ...why, kind: sent.headers.kind, ...options, lane };
}

function outcomeOf(job: Stored): object {
  const [{ id, state, detail, kind, reason, resultError, replacedBy }, { result }] = [infoOf(job), job];
  return { id, state, detail, kind, reason, resultError, replacedBy, base64: result && btoa(latin1(new Uint8Array(result.body))), contentType: result?.contentType };
}

function periodicOf(name: string, { cron, timeZone, every, header = {}, lane = "default" }: Line): Periodic {
  return { name, cron, timeZone, every, kind: header.kind, lane, skipped: 0 };
}

function sentInLine(line: Line): Sent {
  const { id, header = {}, json, text, base64 } = line;
  const contentType = line.contentType ?? usualTypes[base64 !== undefined ? "base64" : text !== undefined ? "text" : "json"];
  return { id, body: base64 === undefined ? encode(text ?? JSON.stringify(json)) : fromLatin1(atob(base64)), contentType, headers: header, ...optionsIn(line) };
}

function sentAlone(id: string, body: Uint8Array, fields: Record<string, string>): Sent {
  const named = (prefix: string) => Object.entries(fields).filter(([name]) => name.startsWith(prefix))
    .map(([name, value]) => [name.slice(prefix.length), text(fromLatin1(value))] as const);
  const options = optionsIn(Object.fromEntries(named("workpull-").map(([name, value]) => [name.replace(/-(.)/, (_, c: string) => c.toUpperCase()), value])));
  if (options.maxAttempts !== undefined) options.maxAttempts = Number(options.maxAttempts);
  return { id, body, contentType: text(fromLatin1(fields["content-type"] ?? "")), headers: Object.fromEntries(named("workpull-header-")), ...options };
}

function replyTo(refusal: unknown): Reply {
  if (!(refusal instanceof RefusedError)) throw refusal;
  return { ...refusal.job, status: refusal.status, error: refusal.error, wanted: refusal.wanted };
}

export class FakeProducer {
  readonly jobs = new FakeJobs();
  readonly #periodic = new Map<string, Line>();

  /** `run` makes an attempt. It is absent without a handler. */
  constructor(readonly run?: (job: Stored) => Promise<unknown>) {}

  /** Returns a job that can run. If there is none, time passes until the next scheduled one. */
  next(): Stored | undefined {
    const due = (job: Stored) => Date.parse(job.options.runAt ?? "");
    for (const all = [...this.jobs.byId.values()]; ; ) {
      const ready = all.find((job) => this.jobs.isReady(job));
      const scheduled = ready ? undefined : all.filter((job) => job.state === "scheduled").sort((a, b) => due(a) - due(b)).shift();
      if (!scheduled) return ready;
      this.jobs.move(scheduled, "waiting");
    }
  }

  readonly fetch = (url: string, init: RequestInit): Promise<Response> =>
    this.#route(new URL(url), init.method, init.headers as Record<string, string>, init.body as Uint8Array).catch((refusal) => {
      const { status, ...reply } = replyTo(refusal);
      return Response.json(reply, { status });
    });

  async #route({ pathname, searchParams: query }: URL, method: string | undefined, fields: Record<string, string>, body: Uint8Array): Promise<Response> {
    const [, , route, id, verb] = pathname.split("/").map(decodeURIComponent);
    const caller = decodeURIComponent(fields["worker-job"] ?? "");
    if (route === "batch") return this.#addLines(text(body).trimEnd().split("\n").map((line) => JSON.parse(line) as Line), caller);
    if (route === "periodic" && id === undefined) return this.#listPeriodic(query.get("prefix") ?? "");
    if (route === "periodic") return this.#aboutPeriodic(method, id, body);
    const missing = [route, verb].find((name) => ["timeline", "logs", "copy", "erase", "lanes"].includes(name));
    if (missing) throw new RefusedError(501, `a FakeClient has no ${missing}`, "a mock of that call");
    if (id !== undefined) return this.#about(id, verb, query.has("wait"), fields["workpull-run-at"]);
    if (route === "status") throw new RefusedError(501, "a FakeClient has no status", "count, or a mock of status");
    if (route === "stats" || query.has("from") || query.has("to")) throw new RefusedError(501, "a FakeClient keeps no times", "a selection without them, or a mock");
    if (route === "outcomes") return this.#outcomes(query.get("tag")?.trim() ?? "", caller);
    if (route !== "jobs" || method === "GET") return this.#select(route, query);
    return Response.json(this.#add(sentAlone(query.get("id") ?? "", body, fields), caller), { status: 202 });
  }

  #addLines(lines: Line[], submitter: string): Response {
    const replies = lines.map((line, i) => {
      try {
        return { line: i + 1, status: 202, ...this.#add(sentInLine(line), submitter) };
      } catch (refusal) {
        return { line: i + 1, ...replyTo(refusal) };
      }
    });
    return new Response([...replies, {}].map((reply) => JSON.stringify(reply)).join("\n"), { headers: { "content-type": "application/x-ndjson" } });
  }

  #add(sent: Sent, submitter: string, options = checkedOptions(optionsIn(sent))): object {
    const [{ id }, first] = [sent, this.jobs.byId.get(sent.id)];
    if (!first) {
      demand(!id.startsWith("workpull:"), "the id", id, 'one that does not begin with "workpull:"');
      demand(isAhead(expiry(options)), "the job's last time to start", expiry(options), "a time in the future");
      const job: Stored = { sent, options, submitted: new Date(), state: isAhead(options.runAt) ? "scheduled" : "waiting" };
      const lonely = options.after && this.jobs.members(options.after).length === 0;
      const warnings = lonely ? [`no job has the tag "${options.after}", so this job waits for nothing`] : [];
      return { id, state: job.state, warnings, ...this.jobs.add(job, submitter) };
    }
    const times = [first.options.runAt, options.runAt].filter(Boolean);
    const differs = (["group", "uniqueKey", "tag", "after"] as const).some((name) => first.options[name] !== options[name]);
    if (differs || (times.length === 1 && isAhead(times[0])) || String(first.sent.body) !== String(sent.body) || first.sent.headers.kind !== sent.headers.kind) {
      throw new RefusedError(409, `the id "${id}" belongs to a job with another body, kind, group, key, tag or time`, "a new id");
    }
    const known = { id, state: first.state, known: true };
    const ofFanOut = currentJob() && (options.tag ?? options.after);
    if (["dead", "dropped"].includes(first.state) && !first.replacedBy && !ofFanOut) throw new RefusedError(409, `job "${id}" is ${first.state}`, "a new id", known);
    return known;
  }

  #cancel(job: Stored): void {
    if (job.state === "running") job.running?.abort();
    else if (!isFinished(job)) this.jobs.move(job, "dropped");
  }

  #outcomes(tag: string, reader: string): Response {
    if (reader && !this.jobs.byId.has(reader) && reader !== currentJob()?.id) throw new RefusedError(409, `job "${reader}" is unknown`, "the id of a running join");
    const sets = this.jobs.setsRead(tag, reader);
    if (sets.length > 1) throw new RefusedError(409, `joins of several sets of the tag "${tag}" are running`, "the id of the join that reads");
    return Response.json({ outcomes: this.jobs.members(tag, sets[0]).map(outcomeOf) });
  }

  #select(route: string, query: URLSearchParams): Response {
    if (route === "redrive" && !query.has("state")) query.set("state", "dead");
    const bySet = route === "count" && query.get("state") !== "all" && query.has("tag") && !["prefix", "group", "kind", "lane"].some((name) => query.has(name));
    const counted = new Set(bySet ? this.jobs.members(query.get("tag") ?? "") : []);
    const history = !bySet && query.has("state") && (route === "jobs" || route === "count");
    if (query.get("state") === "all") query.delete("state");
    const selected = [...this.jobs.byId.values()].filter((job) => {
      const info = { ...infoOf(job), lane: job.options.lane ?? "default" };
      const matches = (["state", "group", "kind", "lane", "tag"] as const).every((name) => !query.has(name) || query.get(name) === info[name]);
      return matches && info.id.startsWith(query.get("prefix") ?? "") && (!isFinished(job) || counted.has(job) || history);
    });
    if (route === "jobs") return Response.json({ jobs: selected.map(infoOf) });
    if (route === "count") {
      const count = (state: string) => [state, selected.filter((job) => job.state === state).length];
      return Response.json(Object.fromEntries(["scheduled", "waiting", "running", "delayed", "dead", "confirmed", "dropped"].map(count)));
    }
    const changed = selected.filter(({ state }) => route === "cancel" || ["dead", "delayed", "scheduled"].includes(state));
    for (const job of changed) {
      if (route === "cancel") this.#cancel(job);
      else this.jobs.move(Object.assign(job, { reason: undefined }), "waiting");
    }
    if (route === "cancel" && /^tag=[^&]*$/.test(String(query))) this.jobs.close(query.get("tag") ?? "");
    return Response.json({ changed: changed.length });
  }

  #listPeriodic(prefix: string): Response {
    const selected = [...this.#periodic].filter(([name]) => name.startsWith(prefix)).sort(([a], [b]) => (a < b ? -1 : 1));
    return Response.json({ entries: selected.map(([name, line]) => periodicOf(name, line)) });
  }

  #aboutPeriodic(method: string | undefined, name: string, body: Uint8Array): Response {
    const uniqueKey = `periodic:${name}`;
    if (method === "DELETE") {
      this.#periodic.delete(name);
      for (const job of this.jobs.byId.values()) if (job.options.uniqueKey === uniqueKey && ["waiting", "delayed"].includes(job.state)) this.#cancel(job);
      return Response.json({ name });
    }
    const line = method === "PUT" ? (JSON.parse(text(body)) as Line) : this.#periodic.get(name);
    if (!line) throw new RefusedError(404, `the periodic entry "${name}" is unknown`, "the name of an entry");
    checkSchedule(line);
    const options = { ...checkedOptions(optionsIn(line)), uniqueKey };
    this.#periodic.set(name, line);
    if (method !== "POST") return Response.json(periodicOf(name, line));
    for (let due = Date.now(); ; due++) {
      const id = `${name}@${new Date(due).toISOString()}`;
      if (!this.jobs.byId.has(id)) return Response.json(this.#add(sentInLine({ ...line, id }), "", options));
    }
  }

  /** Runs a job, and before it the others that it waits for. */
  async #runThrough(job: Stored): Promise<void> {
    if (job.state === "scheduled") this.jobs.move(job, "waiting");
    while (job.state === "waiting") {
      const next = this.jobs.isReady(job) ? job : this.next();
      if (!next) break;
      await this.run?.(next);
    }
  }

  async #about(id: string, verb: string | undefined, held: boolean, runAt: string): Promise<Response> {
    const job = this.jobs.byId.get(id);
    if (!job) throw new RefusedError(404, `job "${id}" is unknown`, "the id of a submitted job");
    const refusal = (status: number, wanted: string) => {
      const what = job.replacedBy ? `was replaced by the job "${job.replacedBy}"` : `is ${job.state}`;
      return new RefusedError(status, [`job "${id}" ${what}`, job.reason].filter(Boolean).join(": "), wanted, infoOf(job));
    };
    if (verb === "result" && ["scheduled", "waiting"].includes(job.state) && this.run) {
      const ran = this.#runThrough(job);
      if (!held) return Response.json(infoOf(job), { status: 202 }); // the handler may need this poll's place for its own calls
      await ran;
    }
    if (verb === "cancel" && job.state === "confirmed") throw refusal(409, "a job that has not ended");
    if (verb === "cancel") this.#cancel(job);
    if (verb === "reschedule") {
      if (job.state !== "scheduled") throw refusal(409, "a scheduled job");
      this.jobs.move(job, isAhead((job.options.runAt = timeOf("runAt", runAt))) ? "scheduled" : "waiting");
    }
    if (verb !== "result" || job.state === "running") return Response.json(infoOf(job), { status: verb === "result" ? 202 : 200 });
    if (!job.result) throw refusal(410, this.run ? "a job with a result" : "a FakeClient with a handler");
    return new Response(new Uint8Array(job.result.body), { headers: job.result.contentType ? { "content-type": job.result.contentType } : {} });
  }
}
