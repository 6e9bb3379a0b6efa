import { type Answer, type RunningJob } from "./handler";
import { ProgressBuffer, progressKey } from "./progress";
interface Bytes extends Uint8Array {
    indexOf(value: number | Uint8Array, from?: number): number;
    subarray(start?: number, end?: number): Bytes;
    toString(encoding?: "utf8", start?: number, end?: number): string;
}
export interface Socket {
    readonly writable: boolean;
    readonly writableLength: number;
    on(event: "data", listener: (chunk: Bytes) => void): Socket;
    on(event: "end" | "error" | "close", listener: () => void): Socket;
    write(data: string | Uint8Array): void;
    destroySoon(): void;
}
/** Carries one job at a time. It stays open until the answer, because the agent keeps the job's slot that long. */
export declare class Connection {
    #private;
    constructor(socket: Socket, received: (job: ReceivedJob) => void, canceled: () => void);
    answer({ status, body, contentType, retryAfter, resultError, uninterrupted }: Answer): void;
    closeWhenIdle(): void;
}
export declare class ReceivedJob implements RunningJob {
    #private;
    readonly body: Uint8Array;
    readonly id: string;
    readonly attempt: number;
    readonly lastAttempt: boolean;
    readonly token: string;
    readonly contentType: string;
    readonly headers: Record<string, string>;
    readonly trace: RunningJob["trace"];
    [progressKey]?: ProgressBuffer;
    constructor(fields: Map<string, string>, body: Uint8Array);
    get signal(): AbortSignal;
    /** In milliseconds since 1970, or Infinity. */
    get timeoutAt(): number;
    get canceled(): boolean;
    /** Whether the function may have stopped early. Nothing shows what it has done with the signal, so having taken it is enough. */
    get disturbed(): boolean;
    get endedUndisturbed(): boolean;
    /** Whether one of the function's processes was ended while it ran. */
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
    readonly text: () => string;
    readonly json: <T>() => T;
    cancel(): void;
}
export {};
