import { type Handler } from "./handler";
/**
 * Calls a function with each job. Jobs arrive only from this call on. It resolves after SIGTERM and the last job.
 * The process then has 3 s to end by itself.
 */
export declare function serve(handler: Handler): Promise<void>;
