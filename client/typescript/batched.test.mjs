// Tests batch handlers. CASES names the file of cases that all languages share.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { batched, Broken, Dead, Snooze } from "workpull";
import { runJob } from "workpull/testing";

/** @type {{ cases: { name: string, size?: number, wait?: number, split?: boolean, keyed?: boolean, calls?: number, jobs: Record<string, [number, string]> }[] }} */
const { cases } = JSON.parse(readFileSync(String(process.env.CASES), "utf8"));
console.error = () => {};

/** @param {import("workpull").RunningJob[]} jobs */
function scripted(jobs) {
  const bodies = jobs.map((job) => job.text());
  for (const [body, error] of Object.entries({ raise: new Error("bad input"), doom: new Dead("bad input"), snooze: new Snooze(1), break: new Broken("gone") })) {
    if (bodies.includes(body)) throw error;
  }
  if (bodies.includes("none")) return undefined;
  if (bodies.includes("short")) return [1];
  return jobs.map((job) => (job.text() === "error" ? new Error("bad input") : job.text() === "dead" ? new Dead("bad input") : job.id));
}

for (const { name, size, wait = 3600, split, keyed, calls, jobs } of cases) {
  void test(name, async () => {
    const bodies = Object.entries(jobs).flatMap(([body, [count]]) => Array.from({ length: count }, () => body));
    let called = 0;
    const handler = batched({ size: size ?? bodies.length, wait, split, key: keyed ? (job) => job.text() : undefined }, (batch) => (called++, scripted(batch)));
    await Promise.all(bodies.map(async (text, n) => {
      const { state, result } = await runJob(handler, { id: String(n), body: text }, { lastAttempt: text === "once" });
      assert.equal(state, jobs[text][1]);
      if (result) assert.equal(result.text(), text === "none" ? "" : String(n));
    }));
    assert.equal(called, calls ?? called);
  });
}

void test("a call is stopped only when all its jobs are", async () => {
  /** @type {(signal: AbortSignal) => void} */
  let began = () => {};
  /** @type {Promise<AbortSignal>} */
  const called = new Promise((resolve) => (began = resolve));
  let returned = false;
  const handler = batched({ size: 2, wait: 3600 }, async (_, signal) => {
    began(signal);
    await new Promise((resolve) => signal.addEventListener("abort", () => setTimeout(resolve, 1)));
    returned = true;
  });
  const stops = [new AbortController(), new AbortController()];
  const runs = stops.map(({ signal }) => runJob(handler, { body: "" }, { signal }));
  const signal = await called;
  for (const n of [0, 1]) {
    assert.equal(signal.aborted, false);
    stops[n].abort();
    assert.equal((await runs[n]).state, "canceled");
  }
  assert.equal(returned, true);
});

void test("no job waits for a function that hangs", async () => {
  const stop = new AbortController();
  /** @type {(value?: unknown) => void} */
  let returns = () => {};
  const handler = batched({ size: 1 }, () => new Promise((resolve) => ((returns = resolve), setTimeout(() => stop.abort()))));
  const hung = runJob(handler, { body: "" }, { signal: stop.signal });
  await new Promise((resolve) => stop.signal.addEventListener("abort", resolve));
  assert.equal((await runJob(handler, { body: "" })).state, "snoozed");
  returns();
  await hung;
});
