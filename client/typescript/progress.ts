// Sends a handler's reports of progress to the agent.

import { mask } from "./mask";
import type { RunningJob } from "./running";

const intervalMs = 250; // the agent passes on one report a second
const maxText = 1024; // characters; the agent keeps 1 KiB
const warningIntervalMs = 60_000;

/** The key of a job's ProgressBuffer. A copy of the job, as in `{ ...job }`, has it too, and each copy of the package knows it. */
export const progressKey = Symbol.for("workpull.progress");

let warnedAt = -Infinity;

/**
 * Reports how far a job has come, as a fraction from 0 to 1 and a text of up to 1 KiB. Clients see the latest report while
 * the attempt runs. The call is cheap and never throws. A report with another fraction is ignored, and logged as a warning.
 */
export function setProgress(job: RunningJob, fraction: number, text = ""): void {
  if (typeof fraction === "number" && fraction >= 0 && fraction <= 1 && typeof text === "string") {
    (job as { [progressKey]?: ProgressBuffer } | undefined)?.[progressKey]?.put(fraction, text);
  } else if (performance.now() - warnedAt >= warningIntervalMs) {
    warnedAt = performance.now();
    const shown = typeof fraction === "number" ? fraction : `of the type ${typeof fraction}`;
    const problem = typeof text === "string" ? `the fraction is ${shown}` : `the text is of the type ${typeof text}`;
    console.warn(`a report of progress is ignored: ${problem}; wanted a number from 0 to 1, such as 0.5 for 50%, and a string`);
  }
}

/**
 * Holds the latest report of one job, and sends at most one in each interval. A report that is due is sent within
 * the call, because no timer fires while a handler computes.
 */
export class ProgressBuffer {
  readonly #send: (report: string) => boolean;
  #fraction = 0;
  #text = "";
  #due = 0;
  #timer?: ReturnType<typeof setTimeout>;

  /** send gets a report as the value of a header. It returns false if it must be called again later. */
  constructor(send: (report: string) => boolean) {
    this.#send = send;
  }

  put(fraction: number, text: string): void {
    this.#fraction = fraction;
    this.#text = text;
    const wait = this.#due - performance.now();
    if (wait <= 0) this.#flush();
    else this.#flushAfter(wait);
  }

  #flushAfter(ms: number): void {
    this.#timer ??= setTimeout(() => this.#flush(), ms);
  }

  #flush(): void {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    this.#due = performance.now() + intervalMs;
    if (!this.#send(`${this.#fraction} ${mask(this.#text.slice(0, 2 * maxText)).slice(0, maxText).replace(/\p{Cc}/gu, " ")}`)) this.#flushAfter(intervalMs);
  }
}
