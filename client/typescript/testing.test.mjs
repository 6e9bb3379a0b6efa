// Tests workpull/testing, and with it the encoder and the hook. cmd/kubectl-workpull/serve_test.go runs those behind an agent.
import assert from "node:assert/strict";
import { createRequire } from "node:module";
import { Readable } from "node:stream";
import { test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { Worker } from "node:worker_threads";
import { currentJob, Dead, setProgress, Snooze, Unavailable } from "workpull";
import { FakeClient, runJob } from "workpull/testing";

const empty = { body: "" };
console.error = () => {};

class Account {
  #balance = 1;
  pay() {
    return this.#balance--;
  }
}

class Money {
  #cents = 1;
  currency = "EUR";
  get cents() {
    return this.#cents;
  }
}

class Filter {
  get isEmpty() {
    return true;
  }
}

test("bodies and results have the same JSON", async () => {
  const value = { ids: new Set([1]), byDay: new Map([[new Date(0), new Map([[1, "a"]])]]), none: undefined, options: new Filter(), n: Object(1), parsers: [Number] };
  const want = { ids: [1], byDay: { "1970-01-01T00:00:00.000Z": { 1: "a" } }, options: {}, n: 1, parsers: [null] };
  assert.deepEqual((await runJob(() => value, empty)).result?.json(), want);
  assert.deepEqual((await runJob((job) => job.body, { json: value })).result?.json(), want);
});

test("a typed array keeps the form that v0.4.0 gave it", async () => {
  const outcome = await runJob((job) => [job.json(), Uint8Array.of(7)], { json: [Uint8Array.of(7)] });
  assert.equal(outcome.result?.text(), '[[{"0":7}],[7]]');
});

test("NaN and invalid dates are null in a result, and refused in a body", async () => {
  for (const value of [NaN, -Infinity, Object(NaN), new Date(NaN), { isValid: false, toJSON: () => null }]) {
    assert.equal((await runJob(() => [value, 1], empty)).result?.text(), "[null,1]");
    await assert.rejects(new FakeClient().submit({ json: [value] }), /JSON has no (number|Invalid Date)/);
  }
});

test("what JSON lacks is refused in a body, and costs only the result", async () => {
  const loop = { self: {} };
  loop.self = loop;
  /** @type {[unknown, RegExp][]} */
  const values = [
    [1n, /BigInt/], [Promise.resolve(), /await may be missing/], [new Error(), /type Error/],
    [new Account(), /type Account/], [new Response(), /type Response/], [/a/, /type RegExp/], [loop, /circular/],
    [{ price: new Money() }, /type Money \(at the key "price"/], [Readable.from([]), /type Readable/], [{ then() {} }, /await may be missing/],
    [(function* () {})(), /type Generator/],
    [new Map([[{}, 1]]), /key of the type Object/], [new Map().set(1, 0).set("1", 0), /two keys/],
  ];
  for (const [value, reason] of values) {
    const outcome = await runJob(() => [value], empty);
    assert.deepEqual([outcome.state, outcome.result], ["confirmed", undefined]);
    assert.match(String(outcome.reason), reason);
    await assert.rejects(new FakeClient().submit({ json: [value] }), (error) => error instanceof TypeError && reason.test(error.message));
  }
});

test("an exception decides the outcome", async () => {
  for (const [error, ...want] of [[undefined, "failed", undefined], [new Dead(), "dead", undefined], [new Snooze(60), "snoozed", 60], [new Unavailable(), "unavailable", 5]]) {
    const outcome = await runJob(() => Promise.reject(error), empty, { around: (_, run) => run() });
    assert.deepEqual([outcome.state, outcome.seconds, outcome.error], [...want, error]);
  }
});

test("a canceled job counts unless its function has taken the signal", async () => {
  const signal = AbortSignal.abort();
  assert.equal((await runJob((job) => job.signal.aborted, empty, { signal })).state, "canceled");
  assert.equal((await runJob(() => {}, empty, { signal })).state, "confirmed");
});

test("a hook commits exactly the attempts that count", async () => {
  const [late, committed] = [new AbortController(), /** @type {string[]} */ ([])];
  /** @type {import("workpull").Hook} */
  const around = (job, run) => run().then(() => (committed.push(job.id), late.abort()));
  assert.equal((await runJob((job) => job.signal.aborted, { id: "a", body: "" }, { around, signal: AbortSignal.abort() })).state, "canceled");
  assert.equal((await runJob((job) => job.signal.aborted, { id: "b", body: "" }, { around, signal: late.signal })).state, "confirmed");
  assert.deepEqual(committed, ["b"]);
});

test("no mistake in a hook confirms a job that is not done", async () => {
  const fail = () => sleep(1).then(() => Promise.reject(new Error(`in ${currentJob()?.id}`)));
  assert.match(String((await runJob(fail, { id: "a", body: "" }, { around: (_, run) => void run() })).reason), /in a/);
  assert.match(String((await runJob(fail, empty, { around() {} })).reason), /has not called run/);
  assert.match(String((await runJob(() => 1, empty, { around: (_, run) => run().then(() => Promise.reject(new Error("no commit"))) })).reason), /no commit/);
  assert.equal(currentJob(), undefined);
});

test("a FakeClient without a handler keeps the jobs", async () => {
  const [client, job] = [new FakeClient(), { id: "é/1", json: 1, headers: { kind: "é" }, maxAttempts: 3 }];
  assert.equal((await client.submit(job)).known, false);
  const receipts = await client.submitMany([job, { body: Uint8Array.of(255) }]);
  assert.deepEqual(receipts.map((each) => each.known), [true, false]);
  for (const other of [{ ...job, json: 2 }, { ...job, headers: { kind: "b" } }, { ...job, group: "b" }]) {
    await assert.rejects(client.submit(other), { name: "IdTakenError", id: job.id });
    await assert.rejects(client.submitMany([other]), /belongs to a job with another body/);
  }
  assert.deepEqual(client.jobs.map((each) => [each.headers.kind, ...each.body]), [["é", 49], [undefined, 255]]);
  await assert.rejects(client.result(job.id), /wanted a FakeClient with a handler/);
  assert.equal(await client.cancel(job.id), "dropped");
  await assert.rejects(client.submit(job), { status: 409 });
  await assert.rejects(client.get("b"), { status: 404 });
});

test("a FakeClient runs its handler", async () => {
  /** @type {FakeClient} */
  const client = new FakeClient(async (job) => {
    if (job.json() === 0) throw new Error("the end");
    await client.submit({ json: job.json() - 1 });
    return job.lastAttempt;
  });
  assert.equal((await client.result((await client.submit({ json: 2 })).id)).json(), true);
  assert.deepEqual((await client.runAll()).map((each) => each.state), ["confirmed", "failed"]);
  await assert.rejects(client.result(client.jobs[2].id), { status: 410, message: /is dead: Error: the end/ });
});

/** Returns another copy of the package, as a library with its own node_modules has it. */
function secondCopy() {
  const require = createRequire(import.meta.url);
  for (const path of Object.keys(require.cache)) delete require.cache[path];
  return /** @type {typeof import("workpull")} */ (require("workpull"));
}

/** @param {unknown} error */
async function outcomeOf(error) {
  const { state, seconds, reason } = await runJob(() => Promise.reject(error), empty);
  return [state, seconds ?? reason];
}

test("an outcome keeps its meaning in another copy of the package, and from a thread", async () => {
  const other = secondCopy();
  assert.notEqual(other.Dead, Dead);
  const fromThread = async (/** @type {string} */ code) => {
    const source = `const { Dead, Snooze, Unavailable } = require("workpull"); ${code}`;
    const thread = new Worker(source, { eval: true });
    return new Promise((resolve) => thread.on("message", resolve).on("error", resolve));
  };
  for (const [name, argument, want] of /** @type {const} */ ([
    ["Dead", "no such customer", ["dead", "no such customer"]], ["Snooze", 1.5, ["snoozed", 2]], ["Unavailable", 7, ["unavailable", 7]],
  ])) {
    const error = new other[name](/** @type {never} */ (argument));
    assert.deepEqual(await outcomeOf(error), want);
    const made = `new ${name}(${JSON.stringify(argument)})`;
    assert.deepEqual(await outcomeOf(await fromThread(`throw ${made}`)), want);
    assert.deepEqual(await outcomeOf(await fromThread(`require("node:worker_threads").parentPort.postMessage(${made})`)), want);
    Error.captureStackTrace(error);
    assert.deepEqual(await outcomeOf(error), want);
  }
  assert.equal((await runJob(() => other.currentJob()?.id, { ...empty, id: "a" })).result?.text(), "a");
  assert.equal((await outcomeOf(new Error("wrapped", { cause: new Dead() })))[0], "failed");
  assert.equal((await outcomeOf(Object.assign(new Error(), { name: "Dead" })))[0], "failed");
});

test("an AggregateError means what its members agree on", async () => {
  assert.deepEqual(await outcomeOf(new AggregateError([new Snooze(1), new Snooze(9)])), ["snoozed", 9]);
  assert.deepEqual(await outcomeOf(new AggregateError([new Snooze(9), new Unavailable(2)])), ["unavailable", 2]);
  assert.deepEqual(await outcomeOf(new AggregateError([new Dead("a"), new Dead("b")])), ["dead", "a"]);
  for (const members of [[], [new Snooze(1), new Error()], [new Dead(), new Error()]]) assert.equal((await outcomeOf(new AggregateError(members)))[0], "failed");
});

test("a FakeClient counts, lists and cancels by selection", async () => {
  const client = new FakeClient();
  await client.submitMany([{ ...empty, id: "a1", headers: { kind: "mail" }, lane: "mails" }, { ...empty, id: "a2" }]);
  await client.submit({ ...empty, id: "b", lane: "pages" });
  assert.deepEqual((await client.list({ kind: "mail" }).next()).value, { id: "a1", state: "waiting", kind: "mail", lane: "mails" });
  assert.equal((await client.get("b")).lane, "pages");
  assert.equal(await client.cancelAll({ lane: "default", prefix: "a" }), 1);
  await assert.rejects(client.reschedule("a2", "1h"), /is dropped/);
  assert.deepEqual(await client.count(), { scheduled: 0, waiting: 2, running: 0, delayed: 0, dead: 0 });
  await assert.rejects(client.status(), /a FakeClient has no status/);
});

test("a test sees a job's options and its progress", async () => {
  const client = new FakeClient((job) => [setProgress(job, 0.5, "half"), setProgress(job, 1)].length);
  const options = /** @type {const} */ ({ runAt: "10s", priority: "low", timeout: "90s", maxAttempts: 2, uniqueKey: "k" });
  const { id } = await client.submit({ ...empty, ...options });
  await client.submitMany([{ ...empty, ...options, uniqueKey: "other" }]);
  for (const sent of client.submitted) assert.deepEqual(sent, { ...sent, ...options, uniqueKey: sent.id === id ? "k" : "other" });
  assert.equal((await client.result(id)).json(), 2);
  assert.deepEqual((await client.runAll()).map((each) => each.progress), [[{ fraction: 0.5, text: "half" }, { fraction: 1 }]]);
});

test("a FakeClient runs a join after its tag", async () => {
  for (const runAll of [false, true]) {
    /** @type {FakeClient} */
    const client = new FakeClient(async (job) => {
      if (job.after) {
        const seen = [];
        for await (const each of client.outcomes(job.after)) seen.push(each.state === "confirmed" ? each.json() : each.reason);
        return seen;
      }
      if (job.json() === 0) throw new Dead("zero");
      await client.submit({ json: job.json() - 1, tag: "t" });
      return job.json();
    });
    await client.submitMany([{ json: 2, tag: "t" }, { ...empty, id: "join", after: "t" }]);
    if (runAll) assert.equal((await client.runAll()).length, 4);
    assert.deepEqual((await client.result("join")).json(), [2, 1, "zero"]);
    assert.deepEqual(await client.count({ tag: "t" }), { scheduled: 0, waiting: 0, running: 0, delayed: 0, dead: 1, confirmed: 2, dropped: 0 });
    assert.deepEqual([await client.redriveAll({ tag: "t" }), (await client.runAll()).length], [1, 1]);
  }
});

test("a FakeClient keeps periodic entries", async () => {
  const client = new FakeClient((job) => `sync@${job.due?.toISOString()}`);
  const entry = await client.schedule("sync", { headers: { kind: "sync" } }, { every: "15s" });
  assert.deepEqual(entry, { name: "sync", every: "15s", kind: "sync", lane: "default", skipped: 0 });
  assert.deepEqual([(await client.listPeriodic().next()).value, await client.runAll()], [entry, []]);
  const id = await client.runPeriodic("sync");
  assert.equal((await client.result(id)).text(), id);
  const waiting = await client.runPeriodic("sync");
  await client.unschedule("sync");
  assert.equal((await client.get(waiting)).state, "dropped");
  await assert.rejects(client.runPeriodic("sync"), /unknown/);
});

test("the due time is in the id", async () => {
  const dueOf = async (/** @type {string} */ id) => (await runJob((job) => [job.due], { ...empty, id })).result?.json();
  assert.deepEqual(await dueOf("a:b@2027-03-01T01:00:00.123456789Z"), ["2027-03-01T01:00:00.123Z"]);
  for (const id of ["ann@example.com", "a@2027-13-01T01:00:00Z", "2027-03-01T01:00:00Z"]) assert.deepEqual(await dueOf(id), [null]);
});

test("a selection never loses a field", async () => {
  const client = new FakeClient();
  await assert.rejects(client.cancelAll({ kind: "mail", group: undefined }), /TypeError: group must be a string/);
  await assert.rejects(client.cancelAll({ kind: "mail", group: "" }), /TypeError: group is empty/);
  await assert.rejects(client.cancelAll(/** @type {never} */ ({ kind: "mail", queue: "a" })), /TypeError: unknown field "queue"/);
});

test("a reason has the innermost line of the application", async () => {
  const library = ["node:net:1:2", "settle (/app/node_modules/axios/settle.js:19:12)", "file:///clone/client/typescript/dist/client.js:3:4"];
  for (const [want, frames] of Object.entries({ "mail.js:7": [...library, "async send (/app/mail.js:7:1)", "/app/main.js:2:1"], "settle.js:19": library })) {
    const error = Object.assign(new Error("refused"), { stack: ["Error: refused", ...frames].join("\n    at ") });
    assert.deepEqual(await outcomeOf(error), ["failed", `Error: refused (${want})`]);
  }
});
