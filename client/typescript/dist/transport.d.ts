import { Answer, Temporary } from "./answer";
import { type Bytes } from "./bytes";
import { Places } from "./places";
import type { Reply } from "./reply";
import type { Submission } from "./submission";
import type { ClientOptions } from "./types";
export type Retry = {
    since: number;
    failures: number;
    last?: Temporary;
};
type Lines = {
    answer: Answer;
    replies: Reply[];
    unread?: Error;
};
export declare class Transport {
    #private;
    readonly retryForMs: number;
    readonly requestTimeoutMs: number;
    readonly repeats: Places;
    constructor(url: string | URL, options: ClientOptions);
    get callsUnderWay(): number;
    newPlaces(count: number): Places;
    placesFor(retry: Retry): Places;
    retry<T>(signal: AbortSignal | undefined, known: () => string, attempt: (retry: Retry) => Promise<T>): Promise<T>;
    repeat<T>(signal: AbortSignal | undefined, known: () => string, attempt: (retry: Retry) => Promise<T>): Promise<T>;
    send(method: string, path: string, signal?: AbortSignal, body?: string | Bytes, own?: Record<string, string>, prompt?: boolean): Promise<Answer>;
    sendJob(job: Submission, signal?: AbortSignal): Promise<{
        answer: Answer;
        reply: Reply;
    }>;
    sendLines(jobs: Submission[], lines: string[], signal?: AbortSignal, combined?: Record<string, string>): Promise<Lines>;
}
export {};
