import { Answer, Temporary } from "./answer";
import { type Bytes } from "./bytes";
import type { ClientOptions } from "./types";
export declare const slowTransfer: number;
export type Retry = {
    since: number;
    failures: number;
    last?: Temporary;
};
export declare class Transport {
    #private;
    readonly retryForMs: number;
    readonly requestTimeoutMs: number;
    constructor(url: string | URL, options: ClientOptions);
    retry<T>(signal: AbortSignal | undefined, known: () => string, attempt: (retry: Retry) => Promise<T>): Promise<T>;
    send(method: string, path: string, signal?: AbortSignal, body?: Bytes, own?: Record<string, string>, timeoutMs?: number): Promise<Answer>;
}
