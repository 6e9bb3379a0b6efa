import type { RunningJob } from "./running";
/** Returns values as console.log shows them, with secrets masked. */
export declare const linesOf: (values: unknown[]) => string;
/** Names a job at the end of the first line, or inside a JSON object. */
export declare function withJob(text: string, { id, attempt }: RunningJob): string;
/** Holds the end of one job's output while the agent does not read. Otherwise each line is sent at once, so that a crash loses none. */
export declare class LogBuffer {
    #private;
    readonly isReady: () => boolean;
    readonly send: (value: string) => void;
    /** send gets the text as the value of a header. */
    constructor(isReady: () => boolean, send: (value: string) => void);
    put(lines: string): void;
    flush(): void;
}
