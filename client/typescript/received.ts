// A job that the agent has sent, and what is known of its cancellation.

import { encodeCheckpoint, sendCheckpoint } from "./checkpoint";
import { fromJson } from "./json";
import { linesOf, withJob } from "./log";
import { Dead } from "./outcomes";
import { type ProgressBuffer, progressKey } from "./progress";
import type { RunningJob } from "./running";

const prefix = "workpull-header-";

export const abortError = () => new DOMException("the job is canceled or has timed out", "AbortError");

let utf8: TextDecoder | undefined; // some runtimes that only submit jobs lack the class

export class ReceivedJob implements RunningJob {
  readonly id: string;
  readonly kind?: string;
  readonly attempt: number;
  readonly lastAttempt: boolean;
  readonly after?: string;
  readonly tag?: string;
  readonly group?: string;
  readonly submitted?: Date;
  readonly token: string;
  readonly contentType: string;
  readonly headers = Object.create(null) as Record<string, string>; // a header can have the name "constructor"
  readonly trace: RunningJob["trace"] = {};
  [progressKey]?: Pick<ProgressBuffer, "put">;
  checkpoint?: unknown;
  readonly #progressUrl?: string;
  #saved: Promise<unknown> = Promise.resolve(); // keeps the saves in order
  #keepLog?: (lines: string) => void;
  readonly #timeoutAt: number;
  #lost = false;
  #inDoubt = false;
  #disturbedAtEnd?: boolean; // once the function has ended
  #cancellation?: AbortController; // once the handler has taken the signal
  #canceled = false;
  #onCancel?: () => void;

  constructor(fields: Map<string, string>, readonly body: Uint8Array) {
    this.id = fields.get("workpull-id") ?? "";
    this.attempt = Number(fields.get("workpull-attempt") ?? 1);
    this.lastAttempt = fields.get("workpull-last-attempt") === "true";
    this.#timeoutAt = Number(fields.get("workpull-timeout-at")) || Infinity;
    this.after = fields.get("workpull-after");
    this.tag = fields.get("workpull-tag");
    this.group = fields.get("workpull-group");
    const submitted = fields.get("workpull-submitted");
    this.submitted = submitted === undefined ? undefined : new Date(submitted);
    const checkpoint = fields.get("workpull-checkpoint");
    if (checkpoint !== undefined) this.checkpoint = JSON.parse(checkpoint);
    this.#progressUrl = fields.get("workpull-progress-url");
    this.token = fields.get("workpull-token") ?? "";
    this.contentType = fields.get("content-type") ?? "";
    for (const [name, value] of fields) {
      if (name.startsWith(prefix)) this.headers[name.slice(prefix.length)] = value;
      else if (name === "traceparent" || name === "tracestate") this.trace[name] = value;
    }
    this.kind = this.headers.kind;
  }

  /** It is read from an id such as digest@2027-03-01T01:00:00Z. */
  get due(): Date | undefined {
    const time = Date.parse(/^[\w.:-]+@(\d{4}-\d\d-\d\dT[\d:.]+Z)$/.exec(this.id)?.[1] ?? "");
    return Number.isNaN(time) ? undefined : new Date(time);
  }

  get signal(): AbortSignal {
    this.#cancellation ??= new AbortController();
    if (this.#canceled) this.#abort();
    return this.#cancellation.signal;
  }

  /** In milliseconds since 1970, or Infinity. */
  get timeoutAt(): number {
    return this.#timeoutAt;
  }

  get canceled(): boolean {
    return this.#canceled;
  }

  /** Whether the function may have stopped early. Nothing shows what it has done with the signal, so having taken it is enough. */
  get disturbed(): boolean {
    return this.#disturbedAtEnd ?? (this.#lost || (this.#canceled && this.#cancellation !== undefined));
  }

  get endedUndisturbed(): boolean {
    return this.#disturbedAtEnd === false;
  }

  /** Whether one of the function's processes was ended while it ran, or the job moves. */
  get lost(): boolean {
    return this.#lost;
  }

  noteLoss(): void {
    this.#lost ||= this.#disturbedAtEnd === undefined;
  }

  /** Whether the end of another job has ended a process that may have worked for this one. */
  get inDoubt(): boolean {
    return this.#inDoubt;
  }

  /** Returns whether the doubt is new. A function that has ended is not affected. */
  noteDoubt(): boolean {
    return !this.#inDoubt && (this.#inDoubt = this.#disturbedAtEnd === undefined);
  }

  /** Notes that the function has ended. A cancellation while its hook runs does not change the outcome. */
  noteEnd(): void {
    this.#disturbedAtEnd = this.disturbed;
  }

  /** Sets the function that is called just before the signal is aborted. */
  set onCancel(listener: (() => void) | undefined) {
    this.#onCancel = listener;
  }

  /** Sets the function that gets the job's output while the attempt runs. */
  set onLog(listener: ((lines: string) => void) | undefined) {
    this.#keepLog = listener;
  }

  /** Keeps values in the job's log, which are printed elsewhere. */
  keepLog(...values: unknown[]): void {
    this.#keepLog?.(linesOf(values));
  }

  // These are properties, so that a handler can destructure its job.
  readonly save = (value: unknown): Promise<void> => {
    const text = encodeCheckpoint(value);
    this.checkpoint = JSON.parse(text);
    const saved = this.#saved.then(async () => {
      if (!this.#progressUrl || (await sendCheckpoint(this.#progressUrl, text))) return;
      this.noteLoss();
      throw new DOMException("the job moves to another worker", "AbortError");
    });
    this.#saved = saved.catch(() => {}); // a save without an await must not end the process
    return saved;
  };

  readonly log = (...values: unknown[]): void => {
    const lines = linesOf(values);
    this.#keepLog?.(lines);
    console.error("%s", withJob(lines, this));
  };

  readonly text = (): string => {
    try {
      return (utf8 ??= new TextDecoder("utf-8", { fatal: true })).decode(this.body);
    } catch (cause) {
      throw new Dead(`the body is not UTF-8: ${(cause as Error).message}`, { cause });
    }
  };

  readonly json = <T>(): T => {
    const text = this.text();
    try {
      return fromJson(text) as T;
    } catch (cause) {
      throw new Dead(`the body ${cause instanceof RangeError ? "cannot be read" : "is not JSON"}: ${(cause as Error).message}`, { cause });
    }
  };

  cancel(): void {
    if (this.#canceled) return;
    this.#canceled = true;
    this.#onCancel?.();
    this.#abort();
  }

  #abort(): void {
    if (this.#cancellation?.signal.aborted === false) this.#cancellation.abort(abortError());
  }
}
