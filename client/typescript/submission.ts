// Encodes jobs, alone and as the lines of batches.

import { checkFields, checkHeaders, checkNewId, checkOption, checkValue, is, need, optionNames } from "./arguments";
import { byteLength, type Bytes, latin1 } from "./bytes";
import { submitter, workerJobHeader } from "./caller";
import { RefusedError, WorkpullError } from "./errors";
import { toJson } from "./json";
import type { Reply } from "./reply";
import { currentTrace } from "./tracing";
import type { Job, PeriodicJob, Receipt, Schedule } from "./types";

const batchJobs = 1000;
const batchBytes = 512 << 10;
const maxHeaders = 64;
const jobFields = ["json", "body", "kind", "id", "contentType", "headers", ...optionNames];
/** A line without a content type has that of its kind. */
export const usualTypes = { json: "application/json", text: "text/plain; charset=utf-8", base64: "" };
const noHeaders = {};
const finished = "the id belongs to a job that has finished, so nothing runs; wanted a new id for each run, or a unique key in its place";
const notInEntry = {
  id: "each run gets its own", runAt: "cron or every gives the times", uniqueKey: "its runs have one already",
};

export type Line = { job: Submission; text: string; bytes: number };

/** A checked and encoded job, and what a call has learned about it. */
export class Submission {
  readonly id: string;
  readonly kind: "json" | "text" | "base64";
  readonly body: string | Bytes; // a string needs no copy, and is encoded when it is sent
  readonly contentType: string;
  readonly header: Readonly<Record<string, string>>;
  readonly options: Record<string, string | number> = {};
  // These three options are as the producer reads them, or empty.
  readonly uniqueKey: string;
  readonly tag: string;
  readonly after: string;
  readonly workerJob: string; // it is read at the call, because a queue of requests can lose the caller's context
  inDoubt = false; // an earlier request may have created the job
  outcome?: Receipt | WorkpullError;

  constructor(job: Job, { traced = true } = {}) {
    checkFields("a job", job, jobFields);
    job = { ...job };
    for (const name in job) if (job[name as keyof Job] === null && name !== "json") delete job[name as keyof Job]; // null is absent
    need((job.json === undefined) !== (job.body === undefined), "a job needs exactly one of json and body");
    const body = job.body === undefined ? toJson(job.json, "body") : job.body;
    need(typeof body === "string" || is(body, "Uint8Array"), "body must be a string or a Uint8Array; use json for other values");
    this.id = job.id === undefined ? newId() : checkNewId(job.id);
    this.kind = job.body === undefined ? "json" : typeof body === "string" ? "text" : "base64";
    this.body = typeof body === "string" ? body : new Uint8Array(body);
    this.contentType = job.contentType ? checkValue("contentType", job.contentType) : usualTypes[this.kind];
    this.header = job.headers === undefined ? noHeaders : checkHeaders(job.headers);
    if (job.kind !== undefined) {
      const kind = checkValue("kind", job.kind).trim();
      this.header = { kind, ...this.header };
      need(kind !== "" && this.header.kind === kind, "the kind is empty, or the headers have another; wanted one kind");
    }
    // As a header of the request, it would be doubled by the instrumentation of HTTP, and a producer would ignore both.
    const trace = traced && !this.header.traceparent ? currentTrace() : undefined;
    if (trace && Object.keys(this.header).length <= maxHeaders - 2) this.header = { ...this.header, ...trace };
    for (const name of optionNames) {
      if (job[name] !== undefined) this.options[name] = checkOption(name, job[name]);
    }
    this.uniqueKey = job.uniqueKey?.trim() ?? "";
    this.tag = job.tag?.trim() ?? "";
    this.after = job.after?.trim() ?? "";
    this.workerJob = submitter(this.tag);
  }

  /** Whether the job is refused. A refusal that shows the job does not count, because that job exists and has ended. */
  get missing(): boolean {
    return this.outcome instanceof WorkpullError && !(this.outcome instanceof RefusedError && this.outcome.job);
  }

  headers(): Record<string, string> {
    const headers: Record<string, string> = this.contentType ? { "content-type": this.contentType } : {};
    for (const [name, value] of Object.entries(this.options)) headers[`workpull-${name.replace(/[A-Z]/, "-$&").toLowerCase()}`] = String(value);
    for (const [name, value] of Object.entries(this.header)) headers[`workpull-header-${name}`] = value;
    return this.workerJob ? { ...headers, ...workerJobHeader([this.workerJob]) } : headers;
  }

  line(): string {
    return this.encoded(`"id":${JSON.stringify(this.id)}`);
  }

  /** Returns one line of JSON: some fields that are encoded already, and the job's options, headers and body. */
  encoded(fields: string): string {
    const { body, kind } = this;
    // UTF-8 has no lone surrogates, so the body of a request has the same replacement for them.
    const value = typeof body !== "string" ? `"${btoa(latin1(body))}"` : kind === "json" ? body : JSON.stringify(body.replace(/\p{Surrogate}/gu, "\ufffd"));
    if (this.contentType !== usualTypes[kind]) fields += `,"contentType":${JSON.stringify(this.contentType)}`;
    for (const name in this.options) fields += `,"${name}":${JSON.stringify(this.options[name])}`;
    if (this.header !== noHeaders) fields += `,"header":${JSON.stringify(this.header)}`;
    return `{${fields},"${kind}":${value}}\n`;
  }

  /** Reads an answer that accepts the job. */
  receipt({ state, known, warnings, replaced, kept }: Reply): Receipt {
    const { id } = this;
    const receipt: Receipt = { id, state, known: known === true && !this.inDoubt, warnings: warnings ?? [] };
    if (receipt.known && ["confirmed", "dropped", "dead"].includes(state)) receipt.warnings.push(finished);
    if (replaced) receipt.replaced = replaced;
    if (kept) receipt.kept = kept;
    // The property is not enumerable, because programs compare receipts with objects that they build.
    return receipt.known ? Object.defineProperty(receipt, "comparison", { value: "same" }) : receipt;
  }
}

/**
 * Divides jobs into batches. The caller decides all jobs of a batch before it takes the next.
 * A job shares no batch with an earlier one that has its unique key or the tag that it waits for, because that one may have to be
 * sent again. A job that waits for the tag of a refused one is refused here.
 */
export function* batches(jobs: Submission[]): Generator<Line[]> {
  const refusedTags = new Set<string>();
  let batch = new Batch();
  for (const job of jobs) {
    const text = job.line();
    const line = { job, text, bytes: byteLength(text) };
    if (!batch.takes(line)) {
      yield batch.lines;
      for (const { job: sent } of batch.lines) if (sent.missing && sent.tag) refusedTags.add(sent.tag);
      batch = new Batch();
    }
    if (!refusedTags.has(job.after)) {
      batch.add(line);
      continue;
    }
    const error = `the job waits for the tag ${JSON.stringify(job.after)}, and an earlier job with that tag was refused`;
    job.outcome = Object.assign(new RefusedError(400, error, "this job again, after all jobs with that tag are accepted"), { id: job.id });
    if (job.tag) refusedTags.add(job.tag);
  }
  if (batch.lines.length > 0) yield batch.lines;
}

class Batch {
  readonly lines: Line[] = [];
  readonly #keys = new Set<string>();
  readonly #tags = new Set<string>();
  #size = 0;

  takes({ job, bytes }: Line): boolean {
    const depends = this.#keys.has(job.uniqueKey) || this.#tags.has(job.after);
    return this.lines.length === 0 || (!depends && this.lines.length < batchJobs && this.#size + bytes <= batchBytes);
  }

  add(line: Line): void {
    this.lines.push(line);
    this.#size += line.bytes;
    if (line.job.uniqueKey) this.#keys.add(line.job.uniqueKey);
    if (line.job.tag) this.#tags.add(line.job.tag);
  }
}

/** Returns the body of the request that stores a periodic entry. */
export function entryOf(job: PeriodicJob, schedule: Schedule): string {
  checkFields("a job", job, jobFields);
  checkFields("a schedule", schedule, ["cron", "timeZone", "every"]);
  const { cron, timeZone, every } = schedule;
  need((cron === undefined) !== (every === undefined), "a periodic entry needs exactly one of cron and every");
  for (const [name, why] of Object.entries(notInEntry)) {
    need((job as Record<string, unknown>)[name] == null, `the job of a periodic entry has the option ${name}; wanted none, because ${why}`);
  }
  for (const name of ["startBy", "deadline"] as const) {
    need(!is(job[name], "Date"), `the ${name} of a periodic entry is a Date; wanted a duration from each due time, such as "30m"`);
  }
  const withBody = job.json === undefined ? { ...job, body: job.body ?? new Uint8Array() } : job;
  const submission = new Submission(withBody as Job, { traced: false });
  const times = { cron: cron && checkValue("cron", cron), timeZone: timeZone && checkValue("timeZone", timeZone), every: every && checkOption("every", every) };
  return submission.encoded(JSON.stringify(times).slice(1, -1));
}

let lastTime = { ms: NaN, digits: "" };

/** Returns a UUID of version 7. It begins with the time, which keeps the queue's index fast. */
function newId(): string {
  const ms = Date.now();
  if (ms !== lastTime.ms) lastTime = { ms, digits: ms.toString(16).padStart(12, "0").replace(/^.{8}/, "$&-") };
  return `${lastTime.digits}-7${crypto.randomUUID().slice(15)}`;
}
