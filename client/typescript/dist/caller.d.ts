export declare const noJob = "-";
/** Returns the variables of a handler's process, or undefined in a program that is no worker. */
export declare function workerEnvironment(): Record<string, string | undefined> | undefined;
/** Returns the header's value for a job with a tag. It is empty without a tag, and in a worker that cannot tell its job. */
export declare function submitter(tag: string): string;
/** Returns the header's value for the outcomes of a tag. */
export declare function reader(tag: string, join?: string): string;
/** Returns the header of a request with these values. A job's name also suits the jobs of other tags. */
export declare function workerJobHeader(values: string[]): Record<string, string>;
