import { FakeJobs, type Stored } from "./fakejobs";
export declare class FakeProducer {
    #private;
    readonly run?: ((job: Stored) => Promise<unknown>) | undefined;
    readonly jobs: FakeJobs;
    /** `run` makes an attempt. It is absent without a handler. */
    constructor(run?: ((job: Stored) => Promise<unknown>) | undefined);
    /** Returns a job that can run. If there is none, time passes until the next scheduled one. */
    next(): Stored | undefined;
    readonly fetch: (url: string, init: RequestInit) => Promise<Response>;
}
