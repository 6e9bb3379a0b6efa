"use strict";
// The errors of the client's calls.
Object.defineProperty(exports, "__esModule", { value: true });
exports.BatchError = exports.UnavailableError = exports.IdTakenError = exports.RefusedError = exports.WorkpullError = void 0;
exports.errorFor = errorFor;
/** A failed call. */
class WorkpullError extends Error {
    name = "WorkpullError";
}
exports.WorkpullError = WorkpullError;
/** The producer would refuse the same request again. `job` is set if the job's state is the cause. */
class RefusedError extends WorkpullError {
    status;
    error;
    wanted;
    job;
    name = "RefusedError";
    constructor(status, error, wanted, job) {
        super(`${error}; wanted ${wanted}`);
        this.status = status;
        this.error = error;
        this.wanted = wanted;
        this.job = job;
    }
    /** It is "different" for an IdTakenError, and "same" for the submission of a dead or dropped job. */
    get comparison() {
        return this instanceof IdTakenError ? "different" : this.status === 409 && this.job && "known" in this.job ? "same" : undefined;
    }
}
exports.RefusedError = RefusedError;
/**
 * The id belongs to other work: a job with another body, kind, group, uniqueKey, tag or after.
 * The submitted job does not run, so give it a new id.
 */
class IdTakenError extends RefusedError {
    name = "IdTakenError";
}
exports.IdTakenError = IdTakenError;
/** The retries are used up. A submitted job may be accepted, so submit it again with the same id. */
class UnavailableError extends WorkpullError {
    name = "UnavailableError";
}
exports.UnavailableError = UnavailableError;
/** Not every job has a receipt. `outcomes` has a receipt or an error for each job, in order and with its id. */
class BatchError extends WorkpullError {
    outcomes;
    name = "BatchError";
    constructor(message, outcomes, options) {
        super(message, options);
        this.outcomes = outcomes;
    }
}
exports.BatchError = BatchError;
/** Copies an error that several jobs share, so that it can have the id of one. */
function errorFor(id, error) {
    if (error instanceof RefusedError)
        return Object.assign(new RefusedError(error.status, error.error, error.wanted, error.job), { id });
    const { message, cause } = error instanceof WorkpullError ? error : { message: String(error), cause: error };
    return Object.assign(new (error instanceof UnavailableError ? UnavailableError : WorkpullError)(message, { cause }), { id });
}
