// The values and options of the client's calls.

/** A job to submit, with either `json` or `body`. */
export type Job = ({ json: unknown; body?: undefined } | { body: string | Uint8Array; json?: undefined }) & {
  /** Chooses the handler's function and the lane. It travels as the header `kind`. */
  kind?: string;
  /** The default is a generated id. */
  id?: string;
  contentType?: string;
  /** Headers for the job's handler. */
  headers?: Record<string, string>;
  /** A time, or a duration from the job's arrival, such as "1h30m". */
  runAt?: Date | string;
  /** Like runAt. No attempt starts later, and a running one goes on. */
  startBy?: Date | string;
  /** Like startBy, but a running attempt is stopped too. */
  deadline?: Date | string;
  /** A duration for each attempt, such as "30s". */
  timeout?: string;
  maxAttempts?: number;
  priority?: "high" | "normal" | "low";
  group?: string;
  /** Without it, the kind decides. */
  lane?: string;
  /** The job replaces a waiting one with this key, and waits for a running one. */
  uniqueKey?: string;
  /** Names a set of jobs. */
  tag?: string;
  /** A tag. The job waits until all jobs with it have ended. */
  after?: string;
};

/** The job of a periodic entry. It needs no body. */
export interface PeriodicJob extends Omit<Job, "id" | "runAt" | "startBy" | "deadline" | "uniqueKey"> {
  /** These are durations from each due time, such as "30m". */
  startBy?: string;
  deadline?: string;
}

/** When a periodic entry is due. `cron` has five fields, and its zone defaults to UTC. `every` is a duration, such as "15m". */
export type Schedule = { cron: string; timeZone?: string; every?: undefined } | { every: string; cron?: undefined; timeZone?: undefined };

/** A periodic entry, as the producer sends it. Times are in RFC 3339. */
export interface Periodic {
  name: string;
  cron?: string;
  timeZone?: string;
  every?: string;
  /** It is in the Producer's manifest, so clients cannot replace or remove it. */
  manifest?: boolean;
  kind?: string;
  lane: string;
  next?: string;
  /** The id of the run that a worker has. */
  running?: string;
  /** The id of the run that waits. */
  waiting?: string;
  lastOutcome?: { id: string; outcome: "succeeded" | "failed" | "dead" | "expired" | "canceled"; time: string; reason?: string };
  lastSuccess?: string;
  failingSince?: string;
  /** Why it does not run as it was written. */
  fault?: string;
  /** Why `cron` is probably due at other times than meant. */
  warning?: string;
  skipped: number;
}

export type State = "scheduled" | "waiting" | "running" | "delayed" | "dead" | "confirmed" | "dropped";

/** How a submission compares with the job that had its id already. */
export type Comparison = "same" | "different" | "notCompared";

/** An accepted job. */
export interface Receipt {
  id: string;
  state: State;
  /** The id had the same job before the call. */
  known: boolean;
  warnings: string[];
  /** The id of the waiting job with the same unique key, if this job has taken its place. */
  replaced?: string;
  /** The id of an earlier unfinished job with that key that this job has not replaced. */
  kept?: string;
  /** It is "same" if the id was known. It is not enumerable. */
  readonly comparison?: Comparison;
}

/** A job's fields, as the producer sends them. Times are in RFC 3339. */
export interface JobInfo extends Pick<Job, "timeout" | "maxAttempts" | "priority" | "group" | "uniqueKey" | "tag" | "after"> {
  id: string;
  state: State;
  detail?: string;
  kind?: string;
  /** It is absent for the lane "default". */
  lane?: string;
  /** The id of the job that has replaced this one. */
  replacedBy?: string;
  /** The lane for which it leaves the free slots. */
  keptFor?: string;
  /** Numbers the set of its tag to which the job belongs. */
  set?: number;
  canceling?: boolean;
  attempt?: number;
  /** The latest report of a running job's handler. The fraction is from 0 to 1. */
  progress?: { fraction: number; text?: string };
  interruptions?: number;
  reason?: string;
  failures?: { attempt: number; started?: string; time: string; worker?: string; pod?: string; revision?: string; reason?: string }[];
  runAt?: string;
  startBy?: string;
  deadline?: string;
  worker?: string;
  pod?: string;
  /** Names the pool's template under which a finished job ran last. */
  revision?: string;
  result?: string;
  resultError?: string;
  received?: string;
  accepted?: string;
  started?: string;
  due?: string;
  /** When it was confirmed or dropped, or has died. */
  ended?: string;
  confirmed?: string;
}

/** One wait, run or pause of a job. It has no `to` while it goes on. Only a run has the fields from `attempt` on. */
export interface Step {
  kind: "scheduled" | "waiting" | "running" | "backoff" | "snoozed" | "dead" | "unknown";
  from?: string;
  to?: string;
  attempt?: number;
  outcome?: "succeeded" | "failed" | "dead" | "snoozed" | "interrupted" | "canceled";
  reason?: string;
  pod?: string;
  revision?: string;
  hasLog?: boolean;
}

/** How a job has spent its time. `state` and `detail` name the cause of its end. */
export interface Timeline extends Pick<JobInfo, "id" | "state" | "detail" | "replacedBy"> {
  steps: Step[];
}

/** The end of a failed attempt's output. */
export interface Log {
  attempt: number;
  time: string;
  pod?: string;
  text: string;
}

/** What eraseAll has removed. */
export interface Erasure {
  /** The numbers of jobs and of periodic entries. */
  changed: number;
  entries: number;
  /** The entries of the Producer's manifest, which stay. */
  keptEntries: string[];
  /** By then the results expire whose jobs the history lacks, and which no selection finds. */
  resultsUntil?: string;
}

/** Selects the jobs that match each of its fields. A field that is present must have a value. */
export interface Selection {
  /** Without it, confirmed and dropped jobs are left out, except in the count of a tag. */
  state?: State;
  /** The beginning of the id. */
  prefix?: string;
  group?: string;
  kind?: string;
  lane?: string;
  tag?: string;
}

/** A selection for a search or an erasure. With `from` or `to` and no state, it has the jobs of all states. */
export interface Search extends Omit<Selection, "state"> {
  state?: State | "all";
  /** Selects the jobs that were accepted, last ran or ended from this time on. A text is a duration ago, such as "2h" or "3d". */
  from?: Date | string;
  to?: Date | string;
}

/** Says which jobs share a row of `stats`. */
export interface Grouping {
  by?: ("kind" | "lane" | "revision")[];
  /** Divides the jobs by the times of their ends, such as "1h". */
  step?: string;
}

/** The finished jobs that have the same time, kind, lane and revision, as far as they are grouped by these. */
export interface StatsRow {
  time?: string;
  kind?: string;
  lane?: string;
  revision?: string;
  confirmed: number;
  dropped: number;
  /** The failed attempts of these jobs. */
  failures: number;
  waitingSeconds?: { p50: number; p95: number };
  runningSeconds?: { p50: number; p95: number };
}

/** The sums of finished jobs. Those that have finished before `since` are missing. */
export interface Stats {
  rows: StatsRow[];
  since?: string;
}

type Held = Record<Exclude<State, "confirmed" | "dropped">, number>;

/** The numbers of jobs in each state. Only a selection of finished jobs, or by tag alone, has `confirmed` and `dropped`. */
export type Counts = Held & {
  confirmed?: number;
  dropped?: number;
  /** Jobs that have finished before this time are not counted. */
  since?: string;
};

interface Totals extends Held {
  accepted: number;
  confirmed: number;
  rejected: number;
}

/** Counts the jobs of one kind in one lane. The kind is empty for the jobs without one. */
export interface KindStatus extends Totals {
  kind: string;
}

interface Health {
  blocked?: number;
  dependent?: number;
  rateLimit?: { jobs: number; interval: string; waitSeconds: number };
  oldestSeconds?: number;
  failingJobs?: number;
  failingSeconds?: number;
  failingReason?: string;
  breakerTripped?: boolean;
  breakerOpen?: boolean;
}

/** One lane, as the producer sends it. An optional field is absent while it is false, zero or empty. */
export interface LaneStatus extends Totals, Health {
  name: string;
  kinds: KindStatus[];
  pools?: string[];
  aliases?: string[];
  dedicated?: boolean;
  removed?: boolean;
  noPool?: boolean;
  paused?: boolean;
  pausedByClient?: boolean;
  pausedByManifest?: boolean;
  concurrency?: number;
}

/** A producer's status, as the producer sends it. /v1/openapi.json describes further fields. */
export interface Status extends Totals, Health {
  producer: string;
  /** It is "yes", or says why new jobs are refused. */
  accepting: string;
  inFlight: number;
  lanes: LaneStatus[];
  workers: Record<string, unknown>[];
}

/** What a handler returned. Both fields are empty if it returned nothing. */
export interface Result {
  body: Uint8Array;
  contentType: string;
  /** Decodes the body as UTF-8. */
  text(): string;
  json(): unknown;
}

/** One job of a tag, with its result. The body is empty unless the job is confirmed, and its handler returned something. */
export interface JobOutcome extends Result {
  id: string;
  state: State;
  detail?: string;
  kind?: string;
  /** The last error of a dead or delayed job. */
  reason?: string;
  /** The id of the job that has replaced this one. */
  replacedBy?: string;
  /** Why the result of a confirmed job is missing, although its handler returned one. */
  resultError?: string;
}

export interface ClientOptions {
  /** How long a failing request is repeated. The default is 2 minutes. */
  retryForMs?: number;
  /** How long one request may wait for its answer. The default is 1 minute. */
  requestTimeoutMs?: number;
  /** Headers for every request. */
  headers?: Record<string, string>;
  /** An API key or a ServiceAccount token. */
  token?: string;
  /** The path of a file with the token. It is read for each request, so the token can be rotated. */
  tokenFile?: string;
  /** Makes all requests. The client then combines no submissions, and only time-outs find a lost producer. */
  fetch?: (url: string, init: RequestInit) => Promise<Response>;
}

export interface CallOptions {
  /** Ends the call with the signal's reason, or submitMany with a BatchError. No job is canceled. The message of a time-out names the job. */
  signal?: AbortSignal;
}

export interface OutcomesOptions extends CallOptions {
  /** The id of the join that reads. A function of serve need not pass it. An empty one names no join. */
  join?: string;
}
