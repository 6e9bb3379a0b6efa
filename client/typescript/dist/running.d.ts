/** One run of a job. */
export interface RunningJob {
    /** The same in every run. */
    readonly id: string;
    /** The job's kind, if it has one. */
    readonly kind?: string;
    readonly attempt: number;
    /** A failure leaves the job no attempt. serve always sets it. */
    readonly lastAttempt?: boolean;
    /** The tag that the job has waited for. */
    readonly after?: string;
    /** The job's own tag. */
    readonly tag?: string;
    readonly group?: string;
    /** When the producer received the job, or the due time of a periodic run. */
    readonly submitted?: Date;
    /** The time for which this run of a periodic entry was due. Other jobs have none. */
    readonly due?: Date;
    /** A later run has the greater token. */
    readonly token: string;
    readonly contentType: string;
    /** The headers as they were submitted, with names in lower case. */
    readonly headers: Record<string, string | undefined>;
    /** The trace context, if the client sent one. */
    readonly trace: {
        traceparent?: string;
        tracestate?: string;
    };
    readonly body: Uint8Array;
    /** Aborted when the job is canceled or has timed out. */
    readonly signal: AbortSignal;
    /** Prints values to stderr with the job's id. If the attempt fails, the history keeps the last 4 KiB, with secrets masked. */
    log(...values: unknown[]): void;
    /** What this or an earlier run has last saved, or undefined. */
    readonly checkpoint?: any;
    /**
     * Stores the job's position, as JSON of up to 4 KiB. Await it after each step whose work is durable.
     * It rejects with an AbortError if the worker's pod should leave. The job then goes on elsewhere, and uses no attempt.
     */
    save(value: unknown): Promise<void>;
    /** Decodes the body as UTF-8. For another body it throws Dead. */
    text(): string;
    /** Parses the body as JSON, and does not check the type. For another body it throws Dead. */
    json<T = any>(): T;
}
