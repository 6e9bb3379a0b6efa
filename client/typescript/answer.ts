// Tells what an answer means, and whether it is from a producer.

import { type Bytes, decode } from "./bytes";
import { RefusedError, WorkpullError } from "./errors";
import type { Head } from "./exchange";
import { names, parse, refusal, refuses, type Reply } from "./reply";
import type { Submission } from "./submission";

export const temporary = [429, 502, 503, 504];

export class Answer {
  readonly status: number;
  readonly contentType: string;

  constructor(readonly head: Head, readonly body: Bytes, readonly secrets: string[]) {
    this.status = head.status;
    this.contentType = head.header("content-type") ?? "";
  }

  job(id: string): Reply {
    const reply = parse(decode(this.body));
    if (this.status >= 300 || !reply || !names(reply, id)) throw this.failure();
    return reply;
  }

  /** Returns the body's JSON, whatever the status. It is empty if the body is no JSON. */
  fields<T>(): Partial<T> {
    return Object(parse(decode(this.body))) as Partial<T>;
  }

  /** Returns an object that must have a field. Otherwise the JSON of another server would count as no jobs. */
  having<T>(field: keyof T): T {
    const reply = this.fields<T & { accepting: string }>();
    if (this.status === 503 && reply.accepting) throw new Temporary(new WorkpullError(reply.accepting), this); // a status without counts
    if (this.status >= 300 || !(field in reply)) throw this.failure();
    return reply as T;
  }

  /** Returns the replies to the lines that the producer has read, and a cause unless those are all. */
  lines(jobs: Submission[]): { replies: Reply[]; unread?: Error } {
    const replies = decode(this.body).trimEnd().split("\n").map(parse);
    const totals = replies.pop();
    if (!totals || totals.line || !replies.every((reply) => reply !== undefined)) {
      return { replies: [], unread: new WorkpullError("the answer is incomplete") };
    }
    const valid = (reply: Reply, i: number) => reply.line === i + 1 && (reply.status < 300 ? names(reply, jobs[i].id) : refuses(reply));
    const least = totals.unreadFrom ? 1 : jobs.length;
    if (replies.length < least || replies.length > jobs.length || !replies.every(valid)) throw this.failure();
    // With unreadFrom, the last reply stands for the rest, as after a slow upload.
    return { replies, unread: totals.unreadFrom ? new WorkpullError(replies.pop()?.error) : undefined };
  }

  refusal(): RefusedError | undefined {
    const reply = this.status >= 400 && parse(decode(this.body));
    return reply && refuses(reply) ? refusal(this.status, reply) : undefined;
  }

  /** Tells an unknown path from an unknown job, which has the same status. */
  lacksRoute(): boolean {
    const refused = this.refusal();
    return refused?.status === 405 || (refused?.status === 404 && refused.error.startsWith("path "));
  }

  error(): WorkpullError {
    if (this.lacksRoute()) return new WorkpullError("the producer has no such route: check the URL's path, or upgrade the producer");
    if (this.status === 431) return new WorkpullError("the request's id, options and headers are too large (431); wanted at most 64 KiB in all");
    return this.refusal() ?? new WorkpullError(`a server that is no producer answered ${this.status}: ${this.excerpt()}`);
  }

  excerpt(): string {
    let text = this.head.header("location")?.split("?")[0] || decode(this.body);
    for (const secret of this.secrets) text = text.replaceAll(secret, "***"); // an error page can repeat the request's path and headers
    return JSON.stringify(text.slice(0, 1000).replace(/\s+/g, " ").trim().slice(0, 100));
  }

  failure(): Error {
    const noPod = this.status === 500 && !this.refusal(); // as some proxies say it
    return temporary.includes(this.status) || noPod ? new Temporary(this.error(), this) : this.error();
  }
}

/** A failure after which the request is repeated. */
export class Temporary extends Error {
  readonly retryAfterMs: number;

  /** `began` is the time of the request, which leaves out its wait for a place. */
  constructor(cause: Error & { code?: string }, answer?: Answer, readonly status = answer?.status, public began = 0) {
    super(cause instanceof RefusedError ? cause.error : cause.message || cause.code, { cause });
    this.retryAfterMs = 1000 * Number(answer?.head.header("retry-after")?.match(/^\d+$/)?.[0] ?? 0);
  }
}
