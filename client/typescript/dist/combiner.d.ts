import { type Answer } from "./answer";
import { type Reply } from "./reply";
import type { Submission } from "./submission";
import type { Retry, Transport } from "./transport";
export declare class Combiner {
    #private;
    constructor(transport: Transport);
    /**
     * Reads from a successful answer whether the producer takes combined batches. A batch's request can carry only one caller's
     * context. So if a tracer adds that to requests, a job needs a trace of its own, and with an unknown wrapper nothing is combined.
     */
    noteOffer({ head }: Answer): void;
    takes(job: Submission): boolean;
    /**
     * Returns the reply to a job's line, or throws a Temporary. Unless a reply accepts the job, the caller sends it alone. Only a
     * request of its own gets the exact refusal, and has its id looked up in a full backlog.
     */
    send(job: Submission, retry: Retry, signal?: AbortSignal): Promise<Reply | undefined> | undefined;
}
