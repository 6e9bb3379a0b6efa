// The errors of the client's calls.

import type { Comparison, JobInfo, Receipt } from "./types";

/** A failed call. */
export class WorkpullError extends Error {
  override name = "WorkpullError";
  /** The job of a failed submission. */
  declare id?: string;
}

/** The producer would refuse the same request again. `job` is set if the job's state is the cause. */
export class RefusedError extends WorkpullError {
  override name = "RefusedError";
  constructor(readonly status: number, readonly error: string, readonly wanted: string, readonly job?: JobInfo) {
    super(`${error}; wanted ${wanted}`);
  }

  /** It is "different" for an IdTakenError, and "same" for the submission of a dead or dropped job. */
  get comparison(): Comparison | undefined {
    return this instanceof IdTakenError ? "different" : this.status === 409 && this.job && "known" in this.job ? "same" : undefined;
  }
}

/**
 * The id belongs to other work: a job with another body, kind, group, uniqueKey, tag or after.
 * The submitted job does not run, so give it a new id.
 */
export class IdTakenError extends RefusedError {
  override name = "IdTakenError";
}

/** The retries are used up. A submitted job may be accepted, so submit it again with the same id. */
export class UnavailableError extends WorkpullError {
  override name = "UnavailableError";
}

/** Not every job has a receipt. `outcomes` has a receipt or an error for each job, in order and with its id. */
export class BatchError extends WorkpullError {
  override name = "BatchError";
  constructor(message: string, readonly outcomes: (Receipt | WorkpullError)[], options?: { cause?: unknown }) {
    super(message, options);
  }
}

/** Copies an error that several jobs share, so that it can have the id of one. */
export function errorFor(id: string, error: unknown): WorkpullError {
  if (error instanceof RefusedError) return Object.assign(new RefusedError(error.status, error.error, error.wanted, error.job), { id });
  const { message, cause } = error instanceof WorkpullError ? error : { message: String(error), cause: error };
  return Object.assign(new (error instanceof UnavailableError ? UnavailableError : WorkpullError)(message, { cause }), { id });
}
