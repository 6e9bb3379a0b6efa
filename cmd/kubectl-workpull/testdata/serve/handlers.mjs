// The handlers of serve_test.go. handlers.py has the same kinds.
import { AsyncLocalStorage } from "node:async_hooks";
import { execFile, spawn } from "node:child_process";
import { createHash } from "node:crypto";
import { once } from "node:events";
import { existsSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";
import { byKind, currentJob, Dead, outsideJob, serve, setProgress, Snooze, Unavailable, withBody } from "workpull";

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

const hookOf = new AsyncLocalStorage();

/** @type {import("workpull").Hook} */
const around = (job, run) => hookOf.run(job.id, run).catch((error) => {
  if (job.headers.hook !== "hide") throw job.headers.hook === "replace" ? new Dead("by the hook") : error;
});

/** @param {string} name */
async function waitForFile(name) {
  while (!existsSync(name)) await sleep(10);
}

/** @param {string} fate @param {string} how */
async function start(fate, how, script = "echo $$; exec sleep 600", detached = false) {
  const child = spawn("sh", ["-c", script], { detached });
  const exited = once(child, "exit");
  console.log(`process ${Number((await once(child.stdout, "data"))[0])} ${fate}: ${how}`);
  return { child, exited };
}

process.on("SIGTERM", () => console.log("the earlier handler of SIGTERM has run"));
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
  async late({ id }) {
    console.log(id, "started");
    await waitForFile(id);
    return "finished";
  },
  async spawn({ id }) {
    await start("ends", "a grandchild without variables", "env -i sleep 600 & echo $!; wait");
    await start("ends", "in a session of its own", undefined, true);
    if (process.platform === "linux") await (await start("ends", "an orphan", "sleep 600 & echo $!")).exited;
    await start("ends", "it ignores SIGTERM", process.env.WORKPULL_CONCURRENCY === "1" ? "trap '' TERM; echo $$; exec sleep 600" : undefined);
    await outsideJob(() => start("stays", "outsideJob", "echo $$; exec cat"));
    /** @type {any} */ ((await start("stays", "a service, whose input is unrefed", "echo $$; exec cat")).child.stdin).unref();
    await start("ends", "a child");
    const { exited } = await start("ends", "the job waits for it");
    console.log(id, "started");
    await exited;
    console.log((await promisify(execFile)("sh", ["-c", `sleep 0.3; echo ${id} has cleaned up`])).stdout.trim());
  },
  last: ({ attempt, lastAttempt }) => (lastAttempt ? { attempt } : Promise.reject(new Error())),
  *generator() {
    yield 1;
  },
  hooked: () => sleep(1).then(() => [hookOf.getStore(), currentJob()?.id]),
  unavailable: throwing(new Unavailable(7, { cause: new Error("the database is down") })),
}), { around });
console.log("serve has returned");
if (process.argv[2] === "flush") await waitForFile("flush").then(() => console.log("flushed"));
