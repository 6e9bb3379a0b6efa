import { type Bytes } from "./bytes";
import type { ClientOptions } from "./types";
/** Each character of a header's value stands for one byte. */
export type Request = {
    method: string;
    path: string;
    headers: Record<string, string>;
    body?: string | Bytes;
};
/** The beginning of an answer. */
export interface Head {
    status: number;
    /** Takes a name in lower case. */
    header(name: string): string | undefined;
    /** Other code can add something of the caller to a request, as a tracer adds traceparent. The client cannot see that with fetch. */
    wrapper: "none" | "tracing" | "unknown";
}
/** One request. Its answer resolves when `received` has got the whole body. */
export interface Exchange {
    answer: Promise<Head>;
    abort(reason: Error): void;
}
export declare function withFetch(call: NonNullable<ClientOptions["fetch"]>, url: string, request: Request, received: (chunk: Uint8Array) => void): Exchange;
/** Whether fetch has thrown to tell Next.js or React that a page cannot be rendered at build time. That must reach them as it is. */
export declare const endsPrerendering: (thrown: unknown) => thrown is (object & Record<"digest", unknown>) | (object & Record<"$$typeof", unknown>);
/**
 * Whether the global fetch would just connect to the URL, so that node:http can take its place. That is not so if the program
 * has a proxy, certificates, a mock or a wrapper for fetch, or if the runtime is not Node.js. Whatever is unknown counts as such.
 */
export declare function fetchIsPlain(): boolean;
