// The handlers of serve_neighbors_test.go. neighbors.py has the same kinds.
import { AsyncLocalStorage } from "node:async_hooks";
import { spawn } from "node:child_process";
import { existsSync } from "node:fs";
import { text } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import { byKind, serve } from "workpull";

const tenant = new AsyncLocalStorage();

/** @type {(() => void)[]} */
const conversions = [];

/**
 * Ignores the exit code of its process, which runs until a file has the job's id.
 * @param {string} id @param {AbortSignal} [signal]
 */
async function convert(id, signal) {
  const script = `${signal ? "trap 'sleep 0.5; exit' TERM;" : ""} echo ${id} converts >&2; until [ -e ${id} ]; do sleep 0.05; done; printf whole`;
  return (await text(spawn("sh", ["-c", script], { stdio: ["ignore", "pipe", "inherit"], signal }).on("error", () => {}).stdout)) || "half";
}

await serve(byKind({
  remember(job) {
    if (job.text()) tenant.enterWith(job.text());
    return tenant.getStore() ?? "nobody";
  },
  async share({ signal }) {
    setInterval(() => conversions.shift()?.(), 10);
    await sleep(3_600_000, null, { signal });
  },
  borrow: ({ id }) => new Promise((resolve) => conversions.push(() => resolve(convert(id)))),
  own: ({ id }) => convert(id),
  "own-async": ({ id, signal }) => sleep(1).then(() => convert(id, signal)),
  async wait({ id }) {
    console.log(id, "started");
    while (!existsSync(id)) await sleep(10);
  },
}));
