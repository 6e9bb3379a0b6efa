// The public names of the package.

import { claimUnlessPlain } from "./claim";
import * as client from "./client";

claimUnlessPlain().catch(() => {}); // Deno can deny a client its variables

// `export { Client } from` would compile to a getter, which a user's test cannot replace with a mock.
export import Client = client.Client;
export { batched, type BatchFunction, type BatchOptions } from "./batched";
export { BatchError, IdTakenError, RefusedError, UnavailableError, WorkpullError } from "./errors";
export { byKind, type Handler, type Hook, withBody } from "./handler";
export { defineKinds, type Handlers, type JobOptions, type Kind, type Kinds, type KindsClient, type Schema, type Submitted, unchecked } from "./kinds";
export { Broken, Dead, Snooze, Unavailable } from "./outcomes";
export { setProgress } from "./progress";
export { currentJob, outsideJob } from "./run";
export type { RunningJob } from "./running";
export { serve, type ServeOptions } from "./serve";
export type {
  CallOptions, ClientOptions, Comparison, Counts, Erasure, Grouping, Job, JobInfo, JobOutcome, KindStatus, LaneStatus, Log, OutcomesOptions,
  Periodic, PeriodicJob, Receipt, Result, Schedule, Search, Selection, State, Stats, StatsRow, Status, Step, Timeline,
} from "./types";
