// Encodes jobs, alone and as the lines of batches.

import { checkFields, checkHeaders, checkId, checkOption, checkValue, is, need, optionNames } from "./arguments";
import { type Bytes, encode, latin1 } from "./bytes";
import { IdTakenError, type RefusedError, type WorkpullError } from "./errors";
import { toJson } from "./json";
import type { Reply } from "./reply";
import { currentTrace } from "./tracing";
import type { Job, Receipt } from "./types";

const batchJobs = 1000;
const batchBytes = 512 << 10;
const maxHeaders = 64;

export type Line = { job: Submission; bytes: Bytes };

/** A checked and encoded job, and what a call has learned about it. */
export class Submission {
  readonly id: string;
  readonly kind: "json" | "text" | "base64";
  readonly body: Bytes;
  readonly contentType: string;
  readonly header: Record<string, string>;
  readonly options: Record<string, string | number> = {};
  inDoubt = false; // an earlier request may have created the job
  outcome?: Receipt | WorkpullError;

  constructor(job: Job) {
    checkFields("a job", job, ["json", "body", "id", "contentType", "headers", ...optionNames]);
    job = Object.fromEntries(Object.entries(job).filter(([name, value]) => value !== null || name === "json")) as Job; // null is absent
    need((job.json === undefined) !== (job.body === undefined), "a job needs exactly one of json and body");
    const body = job.body === undefined ? toJson(job.json, "body") : job.body;
    need(typeof body === "string" || is(body, "Uint8Array"), "body must be a string or a Uint8Array; use json for other values");
    this.id = job.id === undefined ? newId() : checkId(job.id);
    this.kind = job.body === undefined ? "json" : typeof body === "string" ? "text" : "base64";
    this.body = typeof body === "string" ? encode(body) : new Uint8Array(body);
    const usual = { json: "application/json", text: "text/plain; charset=utf-8", base64: "" }[this.kind];
    this.contentType = checkValue("contentType", job.contentType || usual);
    this.header = checkHeaders(job.headers);
    // As a header of the request, it would be doubled by the instrumentation of fetch, and a producer would ignore both.
    if (!this.header.traceparent && Object.keys(this.header).length <= maxHeaders - 2) Object.assign(this.header, currentTrace());
    for (const name of optionNames) {
      if (job[name] !== undefined) this.options[name] = checkOption(name, job[name]);
    }
  }

  headers(): Record<string, string> {
    const headers: Record<string, string> = this.contentType ? { "content-type": this.contentType } : {};
    for (const [name, value] of Object.entries(this.options)) headers[`workpull-${name.replace(/[A-Z]/, "-$&").toLowerCase()}`] = String(value);
    for (const [name, value] of Object.entries(this.header)) headers[`workpull-header-${name}`] = value;
    return headers;
  }

  line(): Bytes {
    const body = this.kind === "base64" ? btoa(latin1(this.body)) : new TextDecoder("utf-8", { ignoreBOM: true }).decode(this.body);
    const fields = JSON.stringify({ id: this.id, contentType: this.contentType, header: this.header, ...this.options });
    return encode(`${fields.slice(0, -1)},"${this.kind}":${this.kind === "json" ? body : JSON.stringify(body)}}\n`);
  }

  /** Reads an answer that accepts the job. A producer also accepts other work under a known id, until it is upgraded. */
  outcomeOf({ state, known, sameBody, warnings }: Reply): Receipt | RefusedError {
    const { id } = this;
    if (known && !sameBody) {
      const error = `the id ${JSON.stringify(id)} belongs to a job that is not shown to be the same work`;
      return Object.assign(new IdTakenError(409, error, "a new id for new work"), { id });
    }
    const receipt = { id, state, known: known === true && !this.inDoubt, warnings: warnings ?? [] };
    // The property is not enumerable, because programs compare receipts with objects that they build.
    return receipt.known ? Object.defineProperty(receipt, "comparison", { value: "same" }) : receipt;
  }
}

export function* batches(jobs: Submission[]): Generator<Line[]> {
  let lines: Line[] = [];
  let size = 0;
  for (const job of jobs) {
    const bytes = job.line();
    if (lines.length === batchJobs || (size > 0 && size + bytes.length > batchBytes)) {
      yield lines;
      [lines, size] = [[], 0];
    }
    lines.push({ job, bytes });
    size += bytes.length;
  }
  if (size > 0) yield lines;
}

/** Returns a UUID of version 7. It begins with the time, which keeps the queue's index fast. */
function newId(): string {
  const now = Date.now().toString(16).padStart(12, "0");
  return `${now.slice(0, 8)}-${now.slice(8)}-7${crypto.randomUUID().slice(15)}`;
}
