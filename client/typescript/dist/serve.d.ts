import { type Handler, type Hook } from "./handler";
export interface ServeOptions {
    /** Surrounds each job. */
    around?: Hook;
}
/**
 * Calls a function with each job. Jobs arrive only from this call on. It resolves after SIGTERM and the last job.
 * It then ends the process after 3 s, or later if the program still awaits something that it has begun since SIGTERM.
 */
export declare function serve(handler: Handler, options?: ServeOptions): Promise<void>;
