/** What an error asks for. seconds is 0 for a dead job and for 590, which stands for a broken process. */
export type Meaning = {
    status: 422 | 429 | 503 | 590;
    seconds: number;
    error: Error;
};
/** Throw it if the job can never succeed. The job is dead at once, with this message as its reason. */
export declare class Dead extends Error {
    name: string;
    constructor(message?: string, options?: {
        cause?: unknown;
    });
}
/** Throw it if this process can run no further job. The worker restarts once its other jobs have ended, and the job is retried. */
export declare class Broken extends Error {
    name: string;
    constructor(message?: string, options?: {
        cause?: unknown;
    });
}
/** Throw it to run the job again after a time from 1 s to 24 h. That spends no attempt. */
export declare class Snooze extends Error {
    readonly seconds: number;
    name: string;
    constructor(seconds: number);
}
/** Like Snooze, for a cause that affects all jobs, such as a database that is down. The worker also takes no jobs for that time. */
export declare class Unavailable extends Snooze {
    name: string;
    constructor(seconds?: number, options?: {
        cause?: unknown;
    });
}
/** Returns what an error asks for, or undefined for a failure. An AggregateError asks for something if each of its members does, or one is Broken. */
export declare function meaningOf(thrown: unknown): Meaning | undefined;
