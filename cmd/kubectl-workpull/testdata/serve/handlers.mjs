// The handlers of serve_test.go. handlers.py has the same kinds.
import { createHash } from "node:crypto";
import { existsSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { byKind, Dead, serve, setProgress, Snooze, withBody } from "workpull";

/** @type {((value: undefined) => void)[]} */
const met = [];

/** @param {unknown} error */
const throwing = (error) => () => {
  throw error;
};

const Mail = {
  /** @param {any} json */
  parse(json) {
    if (typeof json.to !== "string") throw new Error(`"to" is ${json.to}; wanted a string`);
    return { to: String(json.to) };
  },
};

setInterval(() => {}, 3_600_000); // keeps the process, as a database connection does

console.log("running on node", process.versions.node);
await serve(byKind({
  describe: ({ id, attempt, token, contentType, headers, trace, body }) =>
    ({ id, attempt, hasToken: token !== "", contentType, headers, trace, sha256: createHash("sha256").update(body).digest("hex") }),
  json: ({ json }) => json(),
  text: (job) => job.text(),
  bytes: (job) => job.body,
  image: (job) => new Blob([job.body], { type: "image/png" }),
  forward: ({ body, text, json }) => ({ body, contentType: "a/b", text, json }), // as Client.result returns it
  common: () => ({ set: new Set([1]), map: new Map([["a", 1]]), floats: Float32Array.of(0.5) }),
  function: () => () => {},
  nan: () => [NaN],
  fail: () => Promise.reject(new TypeError("no café", { cause: new Error("no water") })),
  odd: throwing({ code: 3 }),
  dead: throwing(new Dead("no such user")),
  silent: throwing(new Dead()),
  snooze: throwing(new Snooze(3600)),
  mail: withBody(Mail, (_, mail) => mail),
  async hang({ id, signal }) {
    console.log(id, "started");
    await sleep(3_600_000, null, { signal }).finally(() => console.log(id, "stopped"));
  },
  // Notices the cancellation, and goes on until a file has the job's id.
  async ignore({ id, signal }) {
    console.log(id, "started");
    while (!signal.aborted && !existsSync(id)) await sleep(10);
    console.log(id, "noticed");
    while (!existsSync(id)) await sleep(10);
    return "finished";
  },
  async progress(job) {
    const text = job.text();
    for (let i = 1; i <= 10_000; i++) setProgress({ ...job }, i / 10_000, text);
    setProgress(job, 50);
    while (!existsSync(job.id)) await sleep(50);
  },
  meet: () => new Promise((resolve) => {
    if (met.push(resolve) === Number(process.env.WORKPULL_CONCURRENCY)) for (const each of met) each(undefined);
  }),
  crash: (job) => (job.attempt === 1 ? process.exit(1) : "survived"),
}));
console.log("serve has returned");
