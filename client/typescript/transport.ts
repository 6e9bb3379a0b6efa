// Sends the requests of a Client, and repeats those that fail for a while.

import { Answer, Temporary } from "./answer";
import { checkFields, checkHeaders, need } from "./arguments";
import { byteLength, type Bytes, concat, encode, latin1 } from "./bytes";
import { workerEnvironment, workerJobHeader } from "./caller";
import { type Direct, directTo } from "./direct";
import { UnavailableError, WorkpullError } from "./errors";
import { endsPrerendering, fetchIsPlain, withFetch } from "./exchange";
import { explainTimeout } from "./pending";
import { Places } from "./places";
import type { Reply } from "./reply";
import { maxTimerMs, onAbort, sleep } from "./signals";
import type { Submission } from "./submission";
import { parseToken, readToken } from "./token";
import type { ClientOptions } from "./types";

const maxAnswer = 64 << 20;
const slowTransfer = 32 << 10; // bytes that add a second to a request's time
const firstTimeoutMs = 12_000; // a producer answers a small job within 10 s
const slowFailureMs = 1000;
const frozenMs = 1000; // an attempt that outlasts its time-out by so much shows that this process was frozen
const ndjson = "application/x-ndjson";

export type Retry = { since: number; failures: number; last?: Temporary };

type Lines = { answer: Answer; replies: Reply[]; unread?: Error };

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
  #direct?: Direct;
  readonly #calls: Places;
  readonly repeats: Places; // calls that keep failing must not be ahead of new ones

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
    this.#calls = this.newPlaces(64);
    this.repeats = this.newPlaces(16);
    for (const name of ["connection", "content-length", "content-type", "host", "transfer-encoding"]) {
      need(!(name in this.#headers), `the client itself sets the header ${name}`);
    }
  }

  get callsUnderWay(): number {
    return this.#calls.taken + this.repeats.taken;
  }

  newPlaces(count: number): Places {
    return new Places(count, Math.min(slowFailureMs, this.requestTimeoutMs));
  }

  placesFor(retry: Retry): Places {
    return retry.last ? this.repeats : this.#calls;
  }

  // Repeats an attempt, each time in a place.
  retry<T>(signal: AbortSignal | undefined, known: () => string, attempt: (retry: Retry) => Promise<T>): Promise<T> {
    return this.repeat(signal, known, (retry) => this.placesFor(retry).use(signal, () => attempt(retry)));
  }

  // Repeats an attempt that takes its own place. `known` says for the error of a time-out what is known of the job.
  async repeat<T>(signal: AbortSignal | undefined, known: () => string, attempt: (retry: Retry) => Promise<T>): Promise<T> {
    let spared = false;
    for (const retry: Retry = { since: performance.now(), failures: 0 }; ; retry.failures++) {
      const began = performance.now();
      try {
        return await attempt(retry);
      } catch (failure) {
        if (signal?.aborted && failure === signal.reason) {
          explainTimeout(failure, () => (retry.last ? `the last request failed: ${retry.last.message}; ${known()}` : known()));
        }
        if (!(failure instanceof Temporary)) throw failure;
        if (!retry.last) retry.since = Math.max(retry.since, failure.began);
        const late = performance.now() - retry.since >= this.retryForMs;
        const frozen = performance.now() - Math.max(began, failure.began) > this.requestTimeoutMs + frozenMs;
        if (late && frozen && !spared && this.retryForMs > 0) spared = true; // that failure says nothing about the producer
        else if (late || failure.retryAfterMs > this.retryForMs) {
          throw new UnavailableError(`the producer is unavailable: ${failure.message}; ${known()}`, { cause: failure.cause });
        }
        retry.last = failure;
        await sleep(Math.max(Math.min(100 * 1.2 ** retry.failures, 1000), failure.retryAfterMs) * (1 + Math.random() / 4), signal);
      }
    }
  }

  // Makes one request, and reads its whole answer. A small request that is `prompt` is given up early, if there is time to
  // repeat it, because a frozen process, or a proxy before a lost pod, keeps its connection alive.
  async send(method: string, path: string, signal?: AbortSignal, body?: string | Bytes, own?: Record<string, string>, prompt = false): Promise<Answer> {
    const direct = this.#fetch || !fetchIsPlain() ? undefined : (this.#direct ??= await directTo(this.#url));
    // The await also lets a long loop of calls end before the time of its first request begins.
    const token = await (this.#tokenFile === undefined ? this.#token : readToken(this.#tokenFile));
    signal?.throwIfAborted();
    const headers = { ...this.#workerPod, ...this.#headers, ...own };
    if (token) headers.authorization = `Bearer ${token}`;
    for (const name in headers) if (/[^\t -~]/.test(headers[name])) headers[name] = latin1(encode(headers[name]));
    const request = { method, path, headers, body };
    const chunks: Uint8Array[] = [];
    let received = 0;
    const receive = (chunk: Uint8Array) => {
      if ((received += chunk.length) <= maxAnswer) chunks.push(chunk);
      else exchange.abort(new WorkpullError(`the answer has more than ${maxAnswer} bytes, so it is not from a producer`));
    };
    const exchange = direct ? direct(request, receive) : withFetch(this.#fetch ?? fetch, this.#url, request, receive);
    const [began, sent] = [performance.now(), byteLength(body ?? "")];
    const timeoutMs = Math.min(this.requestTimeoutMs, prompt && this.retryForMs > firstTimeoutMs ? firstTimeoutMs : Infinity);
    let timer: ReturnType<typeof setTimeout> | undefined;
    const watch = () => {
      const limitMs = timeoutMs + 1000 * Math.floor((sent + received) / slowTransfer);
      const leftMs = Math.ceil(began + limitMs - performance.now());
      if (leftMs > 0) timer = setTimeout(watch, Math.min(leftMs, maxTimerMs));
      else exchange.abort(new Error(`no answer within ${limitMs / 1000}s`));
    };
    watch();
    const forget = onAbort(signal, () => exchange.abort(new Error("aborted")));
    if (signal?.aborted) exchange.abort(new Error("aborted")); // by the program's fetch
    try {
      return new Answer(await exchange.answer, concat(chunks), token ? [token, ...this.#secrets] : this.#secrets);
    } catch (error) {
      signal?.throwIfAborted();
      if (error instanceof WorkpullError || endsPrerendering(error)) throw error;
      throw networkFailure((error ?? {}) as Error);
    } finally {
      clearTimeout(timer);
      forget();
    }
  }

  // Sends one job. It throws unless the answer shows the job.
  async sendJob(job: Submission, signal?: AbortSignal): Promise<{ answer: Answer; reply: Reply }> {
    const prompt = !job.inDoubt && job.body.length < slowTransfer && byteLength(job.body) < slowTransfer;
    const answer = await this.send("POST", `/v1/jobs?id=${encodeURIComponent(job.id)}`, signal, job.body, job.headers(), prompt);
    return { answer, reply: answer.job(job.id) };
  }

  // Sends the lines of jobs as a batch, and notes which jobs are in doubt. `unread` says why some have no reply.
  async sendLines(jobs: Submission[], lines: string[], signal?: AbortSignal, combined?: Record<string, string>): Promise<Lines> {
    const doubted = jobs.map((job) => job.inDoubt);
    for (const job of jobs) job.inDoubt = true; // until its line has a reply
    const prompt = combined !== undefined && !doubted.includes(true);
    const headers = { ...combined, ...workerJobHeader(jobs.map((job) => job.workerJob)), "content-type": ndjson };
    const answer = await this.send("POST", "/v1/batch", signal, lines.join(""), headers, prompt);
    if (!answer.contentType.startsWith(ndjson)) {
      if (answer.status >= 300 && answer.status < 500) jobs.forEach((job, i) => (job.inDoubt = doubted[i]));
      if (answer.status === 413) return { answer, replies: [] };
      throw answer.failure();
    }
    const { replies, unread } = answer.lines(jobs);
    replies.forEach((reply, i) => (jobs[i].inDoubt = doubted[i] || reply.status >= 500));
    return { answer, replies, unread };
  }
}

function networkFailure(cause: Error & { code?: string }): Error {
  if (/wrong.version.number|packet.length.too.long/i.test(`${cause.code} ${cause.message}`)) {
    return new WorkpullError("the server does not speak HTTPS; wanted a URL with http://", { cause });
  }
  if (!/CERT(?!IFICATE)|^UNABLE_TO_VERIFY|^INVALID_(CA|PURPOSE)$/.test(cause.code ?? "")) return new Temporary(cause);
  return new WorkpullError(`the server's certificate is not trusted: ${cause.message}; NODE_EXTRA_CA_CERTS can name its CA`, { cause });
}

// Returns the header by which a handler names its pod, so that its jobs have room in a full backlog.
function workerPod(): Record<string, string> {
  try {
    const env = workerEnvironment();
    return env ? { "worker-pod": /^[\w.-]{1,253}$/.exec(env.HOSTNAME ?? "")?.[0] ?? "unknown" } : {};
  } catch {
    return {}; // Deno can forbid single variables
  }
}
