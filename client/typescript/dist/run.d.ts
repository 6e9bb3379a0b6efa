import { type Ending, type Handler, type Hook } from "./handler";
import type { ReceivedJob } from "./received";
import type { RunningJob } from "./running";
/** Returns the job whose handler or hook has led to this call, or undefined. A logger can use it. */
export declare const currentJob: () => RunningJob | undefined;
/** Calls a function whose processes stay when the current job is canceled, such as a browser that all jobs share. */
export declare const outsideJob: <T>(start: () => T) => T;
/** Returns a function that runs one job, and resolves when its handler and its canceled processes have ended. That never rejects. */
export declare function runner(handler: Handler, around?: Hook): Promise<(job: ReceivedJob) => Promise<Ending>>;
