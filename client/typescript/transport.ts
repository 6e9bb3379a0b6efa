// Sends the requests of a Client, and repeats those that fail for a while.

import { Answer, Temporary } from "./answer";
import { checkFields, checkHeaders, need } from "./arguments";
import { type Bytes, concat, encode, latin1 } from "./bytes";
import { UnavailableError, WorkpullError } from "./errors";
import { Exchange } from "./exchange";
import { explainTimeout } from "./pending";
import { maxTimerMs, onAbort, sleep } from "./signals";
import { parseToken, readToken } from "./token";
import type { ClientOptions } from "./types";

const maxAnswer = 64 << 20;
export const slowTransfer = 32 << 10; // bytes that add a second to a request's time

export type Retry = { since: number; failures: number; last?: Temporary };

export class Transport {
  readonly #url: string;
  readonly retryForMs: number;
  readonly requestTimeoutMs: number;
  readonly #workerPod = workerPod();
  readonly #headers: Record<string, string>;
  readonly #token?: string;
  readonly #tokenFile?: string;
  readonly #secrets: string[];
  readonly #fetch: ClientOptions["fetch"];

  constructor(url: string | URL, options: ClientOptions) {
    checkFields("the options", options, ["retryForMs", "requestTimeoutMs", "headers", "token", "tokenFile", "fetch"]);
    const { retryForMs = 120_000, requestTimeoutMs = 60_000, token, tokenFile } = options;
    need(/^https?:\/\/[^/?#@]+(\/[^?#]*)?$/i.test(String(url)) && URL.canParse(url),
      "the URL must have http:// or https:// and a host, and no user, query or fragment");
    need(typeof retryForMs === "number" && retryForMs >= 0, "retryForMs must be a number from 0");
    need(typeof requestTimeoutMs === "number" && requestTimeoutMs > 0, "requestTimeoutMs must be a number above 0");
    need(typeof (options.fetch ?? fetch) === "function", "fetch must be a function");
    this.#url = new URL(url).href.replace(/\/+$/, "");
    this.retryForMs = retryForMs;
    this.requestTimeoutMs = requestTimeoutMs;
    this.#headers = checkHeaders(options.headers);
    need([token, tokenFile].every((text) => text === undefined || typeof text === "string"), "token and tokenFile must be strings");
    need([token, tokenFile, this.#headers.authorization].filter((source) => source !== undefined).length <= 1,
      "token, tokenFile and an Authorization header exclude each other");
    this.#token = token === undefined ? undefined : parseToken("the token", token);
    this.#tokenFile = tokenFile;
    const words = [new URL(url).pathname, ...Object.values(this.#headers)].join(" ").match(/[\p{L}\w.~-]{4,}/gu) ?? [];
    this.#secrets = [...words].sort((a, b) => b.length - a.length);
    this.#fetch = options.fetch;
    for (const name of ["connection", "content-length", "content-type", "host", "transfer-encoding"]) {
      need(!(name in this.#headers), `the client itself sets the header ${name}`);
    }
  }

  // Repeats an attempt. `known` says for the error of a time-out what is known of the job.
  async retry<T>(signal: AbortSignal | undefined, known: () => string, attempt: (retry: Retry) => Promise<T>): Promise<T> {
    for (const retry: Retry = { since: performance.now(), failures: 0 }; ; retry.failures++) {
      try {
        return await attempt(retry);
      } catch (failure) {
        if (signal?.aborted && failure === signal.reason) {
          explainTimeout(failure, () => (retry.last ? `the last request failed: ${retry.last.message}; ${known()}` : known()));
        }
        if (!(failure instanceof Temporary)) throw failure;
        if (performance.now() - retry.since >= this.retryForMs || failure.retryAfterMs > this.retryForMs) {
          throw new UnavailableError(`the producer is unavailable: ${failure.message}; ${known()}`, { cause: failure.cause });
        }
        retry.last = failure;
        await sleep(Math.max(Math.min(100 * 1.2 ** retry.failures, 1000), failure.retryAfterMs) * (1 + Math.random() / 4), signal);
      }
    }
  }

  // Makes one request, and reads its whole answer.
  async send(method: string, path: string, signal?: AbortSignal, body?: Bytes, own?: Record<string, string>, timeoutMs = Infinity): Promise<Answer> {
    const token = this.#tokenFile === undefined ? this.#token : await readToken(this.#tokenFile);
    signal?.throwIfAborted();
    const headers = { ...this.#workerPod, ...this.#headers, ...own };
    if (token) headers.authorization = `Bearer ${token}`;
    for (const name of Object.keys(headers)) headers[name] = latin1(encode(headers[name])); // fetch sends a byte for each character
    const request = new Exchange();
    const began = performance.now();
    let received = 0;
    let timer: ReturnType<typeof setTimeout> | undefined;
    const watch = () => {
      const limitMs = Math.min(this.requestTimeoutMs, timeoutMs) + 1000 * Math.floor(((body?.length ?? 0) + received) / slowTransfer);
      const leftMs = began + limitMs - performance.now();
      if (leftMs > 0) timer = setTimeout(watch, Math.min(leftMs, maxTimerMs));
      else request.abort(new Error(`no answer within ${limitMs / 1000}s`));
    };
    watch();
    const forget = onAbort(signal, () => request.abort(new Error("aborted")));
    try {
      const response = await request.fetch(this.#url + path, { method, headers, body, redirect: "manual" }, this.#fetch);
      const chunks: Uint8Array[] = [];
      for await (const chunk of response.body ?? []) {
        received += chunk.length;
        if (received > maxAnswer) throw new WorkpullError(`the answer has more than ${maxAnswer} bytes, so it is not from a producer`);
        chunks.push(chunk);
      }
      return new Answer(response, concat(chunks), token ? [token, ...this.#secrets] : this.#secrets);
    } catch (error) {
      signal?.throwIfAborted();
      throw error instanceof WorkpullError ? error : networkFailure(request.reason ?? error);
    } finally {
      clearTimeout(timer);
      forget();
      request.end();
    }
  }
}

function networkFailure(error: unknown): Error {
  // The error of fetch itself says only "fetch failed".
  const cause = ((error as Error | undefined)?.cause ?? error ?? {}) as Error & { code?: string };
  if (/^ERR_SSL_(WRONG_VERSION_NUMBER|PACKET_LENGTH_TOO_LONG)$/.test(cause.code ?? "")) {
    return new WorkpullError("the server does not speak HTTPS; wanted a URL with http://", { cause });
  }
  if (!/CERT(?!IFICATE)|^UNABLE_TO_VERIFY|^INVALID_(CA|PURPOSE)$/.test(cause.code ?? "")) return new Temporary(cause);
  return new WorkpullError(`the server's certificate is not trusted: ${cause.message}; NODE_EXTRA_CA_CERTS can name its CA`, { cause });
}

declare const process: { env?: Record<string, string | undefined> };

// Returns the header by which a handler names its pod, so that its jobs have room in a full backlog.
function workerPod(): Record<string, string> {
  try {
    if (!process.env?.WORKPULL_CONCURRENCY && !process.env?.WORKPULL_JOB_ID) return {};
    return { "worker-pod": /^[\w.-]{1,253}$/.exec(process.env.HOSTNAME ?? "")?.[0] ?? "unknown" };
  } catch {
    return {}; // the runtime has no environment, or forbids reading it
  }
}
