import { type ProgressBuffer, progressKey } from "./progress";
import type { RunningJob } from "./running";
export declare const abortError: () => DOMException;
export declare class ReceivedJob implements RunningJob {
    #private;
    readonly body: Uint8Array;
    readonly id: string;
    readonly kind?: string;
    readonly attempt: number;
    readonly lastAttempt: boolean;
    readonly after?: string;
    readonly tag?: string;
    readonly group?: string;
    readonly submitted?: Date;
    readonly token: string;
    readonly contentType: string;
    readonly headers: Record<string, string>;
    readonly trace: RunningJob["trace"];
    [progressKey]?: Pick<ProgressBuffer, "put">;
    checkpoint?: unknown;
    constructor(fields: Map<string, string>, body: Uint8Array);
    /** It is read from an id such as digest@2027-03-01T01:00:00Z. */
    get due(): Date | undefined;
    get signal(): AbortSignal;
    /** In milliseconds since 1970, or Infinity. */
    get timeoutAt(): number;
    get canceled(): boolean;
    /** Whether the function may have stopped early. Nothing shows what it has done with the signal, so having taken it is enough. */
    get disturbed(): boolean;
    get endedUndisturbed(): boolean;
    /** Whether one of the function's processes was ended while it ran, or the job moves. */
    get lost(): boolean;
    noteLoss(): void;
    /** Whether the end of another job has ended a process that may have worked for this one. */
    get inDoubt(): boolean;
    /** Returns whether the doubt is new. A function that has ended is not affected. */
    noteDoubt(): boolean;
    /** Notes that the function has ended. A cancellation while its hook runs does not change the outcome. */
    noteEnd(): void;
    /** Sets the function that is called just before the signal is aborted. */
    set onCancel(listener: (() => void) | undefined);
    /** Sets the function that gets the job's output while the attempt runs. */
    set onLog(listener: ((lines: string) => void) | undefined);
    /** Keeps values in the job's log, which are printed elsewhere. */
    keepLog(...values: unknown[]): void;
    readonly save: (value: unknown) => Promise<void>;
    readonly log: (...values: unknown[]) => void;
    readonly text: () => string;
    readonly json: <T>() => T;
    cancel(): void;
}
