import { type Answer } from "./handler";
import { ReceivedJob } from "./received";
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
    answer({ status, body, contentType, retryAfter, resultError, uninterrupted, broken }: Answer): void;
    closeWhenIdle(): void;
}
export {};
