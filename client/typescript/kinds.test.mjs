// Tests defineKinds with a FakeClient. testdata/mistakes.mts has the cases for the compiler.
import assert from "node:assert/strict";
import { test } from "node:test";
import { Dead, defineKinds, unchecked } from "workpull";
import { FakeClient, runJob } from "workpull/testing";

/** @type {import("workpull").Schema<{ to: unknown }, { to: string }>} */
const Mail = {
  "~standard": {
    validate(value) {
      const { to } = /** @type {{ to?: unknown }} */ (value ?? {});
      return typeof to === "string" ? { value: { to: to.trim() } } : { issues: [{ message: "wanted a string", path: [{ key: "to" }] }] };
    },
  },
};
/** @type {typeof Mail} */
const Slow = { "~standard": { validate: async (value) => Mail["~standard"].validate(value) } };

const app = defineKinds({
  mail: { body: Mail, result: Mail, maxAttempts: 5, headers: { team: "a" } },
  slow: { body: Slow, result: Slow },
  echo: { body: unchecked(), result: unchecked() },
  cleanup: {},
});
const handler = app.handler({
  mail({ to }) {
    if (!to) throw new Dead("no recipient");
    return { to: to === "wrong" ? 7 : to };
  },
  slow: (mail) => mail,
  echo: (value) => value,
  cleanup() {},
});
/** @type {any} */
const untyped = app;

test("a job has its kind's options, and its result has passed the schema", async () => {
  const client = new FakeClient(handler);
  const mail = await app.client(client).submit("mail", { to: " ann " }, { id: "a", headers: { x: "y" }, group: "g", maxAttempts: undefined });
  assert.deepEqual([mail.id, mail.state, await mail.result()], ["a", "waiting", { to: "ann" }]);
  const [{ headers, maxAttempts, group }] = client.submitted;
  assert.deepEqual([headers, maxAttempts, group, client.jobs[0].kind], [{ kind: "mail", team: "a", x: "y" }, 5, "g", "mail"]);
  assert.equal(await (await app.client(client).submit("cleanup")).result(), undefined);
  assert.deepEqual(await (await app.client(client).submit("slow", { to: " b" })).result(), { to: "b" });
});

test("values arrive as they were sent", async () => {
  const jobs = app.client(new FakeClient(handler));
  for (const value of ["", null, undefined, "null", "é", 0, false, [], { a: [1.5] }]) {
    assert.deepEqual(await (await jobs.submit("echo", value)).result(), value);
  }
});

test("the caller learns of a body that does not fit", async () => {
  const client = new FakeClient(handler);
  const jobs = untyped.client(client);
  await assert.rejects(jobs.submit("mail", { to: 7 }), /^TypeError: the body of the kind "mail" is invalid as JSON: to: wanted a string$/);
  await assert.rejects(jobs.submit("slow"), /to: wanted a string/);
  await assert.rejects(jobs.submit("mial", {}), /unknown kind "mial"; wanted one of "cleanup", "echo", "mail", "slow"/);
  await assert.rejects(jobs.submit("cleanup", { runAt: "1h" }), /has no body; wanted undefined before the options/);
  await assert.rejects(jobs.submit("cleanup", undefined, { kind: "mail" }), /unknown field "kind"/);
  assert.throws(() => app.job("slow", { to: "a" }), /is async; wanted submit/);
  assert.deepEqual(client.jobs, []);
});

test("a body or a result from elsewhere is checked", async () => {
  const { state, reason } = await runJob(handler, { kind: "mail", json: {} });
  assert.deepEqual([state, reason], ["dead", "the body is invalid: to: wanted a string"]);
  const invalid = await runJob(defineKinds({ at: { result: unchecked() } }).handler({ at: () => [new Date(NaN)] }), { kind: "at", body: "" });
  assert.deepEqual([invalid.state, invalid.result], ["confirmed", undefined]);
  const wrong = await app.client(new FakeClient(handler)).submit("mail", { to: "wrong" });
  await assert.rejects(wrong.result(), /the result does not fit the kind "mail": to: wanted a string/);
});

test("a join reads typed outcomes, and an entry runs a kind", async () => {
  const client = new FakeClient(handler);
  await client.submitMany(["ann", ""].map((to) => app.job("mail", { to }, { tag: "t" })));
  await client.runAll();
  const outcomes = [];
  for await (const outcome of client.outcomes("t")) outcomes.push(outcome);
  assert.deepEqual(await app.resultOf("mail", outcomes[0]), { to: "ann" });
  await assert.rejects(app.resultOf("mail", outcomes[1]), /is dead, and has no result: no recipient/);
  await assert.rejects(app.resultOf("echo", outcomes[0]), /has the kind "mail"; wanted/);
  await client.schedule("nightly", app.job("echo", 7), { every: "24h" });
  assert.equal(await app.resultOf("echo", await client.result(await client.runPeriodic("nightly"))), 7);
});

test("invalid definitions are refused at the start", async () => {
  /** @type {Function} */
  const define = defineKinds;
  assert.throws(() => define({ mail: { maxAtempts: 1 } }), /unknown field "maxAtempts" in the kind "mail"/);
  assert.throws(() => define({ mail: { body: undefined } }), /the body of the kind "mail" is no schema/);
  assert.throws(() => untyped.handler({ mail() {} }), /the kind "slow" has no handler/);
  assert.throws(() => untyped.handler({ mial() {} }), /unknown kind "mial"/);
  await assert.rejects(new FakeClient().submit({ kind: "a", headers: { Kind: "b" }, body: "" }), /wanted one kind/);
});
