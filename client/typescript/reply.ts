// Reads what a producer says about one job.

import { IdTakenError, RefusedError } from "./errors";
import type { JobInfo, Receipt } from "./types";

/** One JSON object of an answer. Any field can be absent until `names` or `refuses` has checked it. */
export type Reply = JobInfo & Partial<Receipt> & {
  status: number; error: string; wanted: string; line?: number; unreadFrom?: number;
};

export function parse(text: string): Reply | undefined {
  try {
    return (JSON.parse(text) as Reply | null) ?? undefined;
  } catch {
    return undefined;
  }
}

export const names = (reply: Reply, id: string) => reply.id === id && typeof reply.state === "string";
export const refuses = (reply: Reply) => [reply.error, reply.wanted].every((text) => typeof text === "string" && text !== "");

export function refusal(status: number, { error, wanted, ...rest }: Reply): RefusedError {
  const job: JobInfo & Partial<Reply> = rest;
  delete job.line;
  delete job.status;
  if (job.state) return new RefusedError(status, error, wanted, job);
  return new (status === 409 ? IdTakenError : RefusedError)(status, error, wanted); // a taken id is the only conflict that shows no job
}
