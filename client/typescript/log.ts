// Prints a job's own output, and sends it to the agent, which keeps its end if the attempt fails.

import { inspected, mask } from "./mask";
import type { RunningJob } from "./running";

const sentChars = 4 << 10;

/** Returns values as console.log shows them, with secrets masked. */
export const linesOf = (values: unknown[]) => mask(values.map((value) => (typeof value === "string" ? value : inspected(value))).join(" "));

/** Names a job at the end of the first line, or inside a JSON object. */
export function withJob(text: string, { id, attempt }: RunningJob): string {
  if (text.startsWith('{"') && text.endsWith("}")) return `{"job":${JSON.stringify(id)},"attempt":${attempt},${text.slice(1)}`;
  const name = /^[^\s="\\]+$/.test(id) ? id : JSON.stringify(id);
  return text.replace(/\n|$/, (end) => ` job=${name} attempt=${attempt}${end}`);
}

/** Holds the end of one job's output while the agent does not read. Otherwise each line is sent at once, so that a crash loses none. */
export class LogBuffer {
  #text = "";

  /** send gets the text as the value of a header. */
  constructor(readonly isReady: () => boolean, readonly send: (value: string) => void) {}

  put(lines: string): void {
    this.#text = `${this.#text}${lines}\n`.slice(-sentChars);
    if (this.isReady()) this.flush();
  }

  flush(): void {
    if (this.#text) this.send(encodeURIComponent(this.#text.replace(/\p{Surrogate}/gu, "\ufffd")));
    this.#text = "";
  }
}
