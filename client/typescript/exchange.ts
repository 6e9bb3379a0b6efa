// What a request is, whichever library makes it, and when that library must be fetch.

import { type Bytes, encode } from "./bytes";
import type { ClientOptions } from "./types";

/** Each character of a header's value stands for one byte. */
export type Request = { method: string; path: string; headers: Record<string, string>; body?: string | Bytes };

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

export function withFetch(call: NonNullable<ClientOptions["fetch"]>, url: string, request: Request, received: (chunk: Uint8Array) => void): Exchange {
  const { method, path, headers, body } = request;
  const stop = new AbortController();
  async function exchange(): Promise<Head> {
    const response = await call(url + path, {
      method, headers, body: typeof body === "string" ? encode(body) : body, redirect: "manual", signal: stop.signal,
      cache: "no-store", // the fetch of Next.js would repeat its first answer
    });
    for await (const chunk of response.body ?? []) {
      received(chunk);
      stop.signal.throwIfAborted();
    }
    return { status: response.status, header: (name) => response.headers.get(name) ?? undefined, wrapper: "unknown" };
  }
  const answer = exchange().catch((error: unknown) => {
    stop.signal.throwIfAborted();
    throw ((error as Error | undefined)?.cause ?? error) as Error; // the error of fetch itself says only "fetch failed"
  });
  return { answer, abort: (reason) => stop.abort(reason) };
}

/** Whether fetch has thrown to tell Next.js or React that a page cannot be rendered at build time. That must reach them as it is. */
export const endsPrerendering = (thrown: unknown) => typeof thrown === "object" && thrown !== null && ("digest" in thrown || "$$typeof" in thrown);

type Dispatcher = Record<symbol, unknown> & { dispatch: unknown };

const dispatcherKeys = [1, 2, 3].map((version) => Symbol.for(`undici.globalDispatcher.${version}`));
const verdicts = new WeakMap<object, boolean>();

/**
 * Whether the global fetch would just connect to the URL, so that node:http can take its place. That is not so if the program
 * has a proxy, certificates, a mock or a wrapper for fetch, or if the runtime is not Node.js. Whatever is unknown counts as such.
 */
export function fetchIsPlain(): boolean {
  const dispatchers = dispatcherKeys.map((key) => (globalThis as Record<symbol, Dispatcher | undefined>)[key]);
  // undici puts a wrapper of its dispatcher under the key of its earlier versions.
  const wrapsNext = (each: Dispatcher, i: number) => dispatchers[i + 1] !== undefined && /^Dispatcher\dWrapper$/.test(each.constructor?.name);
  return once(fetch, isFromNode) && dispatchers.every((each, i) => !each || wrapsNext(each, i) || once(each, isDefaultAgent));
}

function once<T extends object>(value: T, test: (value: T) => boolean): boolean {
  if (!verdicts.has(value)) verdicts.set(value, test(value));
  return verdicts.get(value) === true;
}

// A sandbox such as Jest's gets the fetch of another realm, and cannot see that realm's dispatcher.
const isFromNode = (call: object) => call instanceof Function && /internal\/deps\/undici|lazyUndici\(\)/.test(String(call));

function isDefaultAgent(agent: Dispatcher): boolean {
  const field = (name: string) => Object.getOwnPropertySymbols(agent).filter((key) => key.description === name).map((key) => agent[key])[0];
  const [options, factory] = [field("options"), field("factory") as { name: string } | undefined];
  const intercepted = agent.dispatch !== (Object.getPrototypeOf(agent) as Dispatcher | null)?.dispatch;
  return agent.constructor?.name === "Agent" && !intercepted && factory?.name === "defaultFactory" &&
    options instanceof Object && Object.values(options).every((value) => value === undefined || value === Infinity);
}
