// Tests what only the TypeScript client has. ../cases_test.go has the cases of all clients.
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { getEventListeners, once } from "node:events";
import { existsSync, readFileSync } from "node:fs";
import { createServer } from "node:http";
import { createRequire } from "node:module";
import { test } from "node:test";
import { inspect, promisify } from "node:util";
import { BatchError, Client } from "workpull";

const patient = { retryForMs: Infinity, requestTimeoutMs: Infinity };

/** @param {import("workpull").ClientOptions["fetch"]} fetch */
const withFetch = (fetch) => new Client("http://127.0.0.1/secret-path", { ...patient, headers: { Key: "secret-key" }, fetch });

/**
 * @param {import("node:test").TestContext} t
 * @param {import("node:http").RequestListener} handle
 */
async function serve(t, handle) {
  const server = createServer({ keepAliveTimeout: 3_600_000 }, handle).listen(0, "127.0.0.1");
  t.after(() => {
    server.close();
    server.closeAllConnections();
  });
  await once(server, "listening");
  return `http://127.0.0.1:${/** @type {import("node:net").AddressInfo} */ (server.address()).port}`;
}

test("require and import get the same classes, with types", () => {
  const require = createRequire(import.meta.url);
  assert.equal(require("workpull").BatchError, BatchError);
  assert.ok(existsSync(require.resolve("workpull").replace(/js$/, "d.ts")));
});

test("the imports form no cycle", () => {
  const main = createRequire(import.meta.url).resolve("workpull");
  /** @param {string[]} chain */
  function follow(...chain) {
    // The declarations have the imports of types, which the compiled code lacks.
    const text = ["js", "d.ts"].map((ending) => readFileSync(main.replace(/workpull\.js$/, `${chain.at(-1)}.${ending}`))).join();
    for (const name of new Set(text.match(/(?<="\.\/)[^"]+/g))) {
      assert.ok(!chain.includes(name), [...chain, name].join(" imports "));
      follow(...chain, name);
    }
  }
  follow("workpull");
  follow("testing");
});

test("invalid arguments send nothing", async () => {
  /** @type {any} */
  const client = withFetch(async () => new Response("it was sent"));
  for (const [job, message] of [
    [undefined, /plain object/],
    [{ json: 1, runat: "1h" }, /unknown field "runat"/],
    [{ id: "a" }, /exactly one/],
    [{ json: null, body: "" }, /exactly one/],
    [{ json: () => 1 }, /JSON/],
    [{ body: {} }, /use json/],
    [{ json: 1, id: "" }, /id is ""/],
    [{ json: 1, id: "\ud800" }, /id is/],
    [{ json: 1, runAt: new Date("soon") }, /Invalid Date/],
    [{ json: 1, runAt: "2030-01-01T09:00" }, /a Date or a duration/],
    [{ json: 1, timeout: 30 }, /a duration/],
    [{ json: 1, headers: new Headers({ a: "b" }) }, /plain object/],
  ]) {
    await assert.rejects(client.submit(job), { name: "TypeError", message });
    await assert.rejects(client.submitMany([{ json: 1 }, job]), { name: "TypeError", message });
  }
  await assert.rejects(client.get(undefined), /TypeError: an id must be a string/);
  await assert.rejects(client.result("a", { timeout: 1 }), /TypeError: unknown field "timeout"/);
});

test("a null field is absent, except for json", async () => {
  /** @type {any} */
  const job = { id: "a", json: null, body: null, group: null, runAt: null, headers: null };
  /** @type {RequestInit} */
  let sent = {};
  await withFetch(async (_, init) => {
    sent = init;
    return Response.json({ id: "a", state: "waiting" });
  }).submit(job);
  assert.deepEqual([await new Response(sent.body).text(), sent.headers], ["null", { key: "secret-key", "content-type": "application/json" }]);
});

test("a signal ends many requests with its reason", async (t) => {
  const stop = new AbortController();
  let listeners = 0;
  const client = new Client(await serve(t, () => {
    listeners ||= getEventListeners(stop.signal, "abort").length;
    stop.abort("enough");
  }), patient);
  const options = { signal: stop.signal };
  const calls = [client.submit({ json: 1 }, options), client.get("a", options), client.result("a", options), client.cancel("a", options)];
  for (const call of await Promise.allSettled(calls)) assert.deepEqual(call, { status: "rejected", reason: "enough" });
  assert.deepEqual([listeners, getEventListeners(stop.signal, "abort").length], [1, 0]);
});

test("a time-out stays the signal's reason, and names the first calls that share it", async (t) => {
  const stop = new AbortController();
  const client = new Client(await serve(t, () => stop.abort(new DOMException("too late", "TimeoutError"))), patient);
  const options = { signal: stop.signal };
  const calls = [client.submit({ id: "a", json: 1 }, options), ...["b", "c", "d", "e"].map((id) => client.result(id, options))];
  for (const call of calls.map((each) => each.catch((error) => error))) assert.equal(await call, stop.signal.reason);
  assert.match(stop.signal.reason.message, /^too late(; [^;]*job "\w"[^;]*){3}; further calls have timed out too$/);
  assert.ok(inspect(stop.signal.reason).includes(stop.signal.reason.message));
});

test("a signal ends a pause, and submitMany keeps its receipts", async () => {
  const stop = new AbortController();
  const client = withFetch(async () => {
    setImmediate(() => stop.abort("enough"));
    const lines = [{ line: 1, status: 202, id: "a", state: "waiting" }, { line: 2, status: 429, error: "full", wanted: "room" }, { accepted: 1 }];
    const headers = { "Content-Type": "application/x-ndjson", "Retry-After": "3600" };
    return new Response(lines.map((line) => JSON.stringify(line)).join("\n"), { status: 429, headers });
  });
  const error = await client.submitMany([{ id: "a", json: 1 }, { id: "b", json: 2 }], { signal: stop.signal }).catch((error) => error);
  assert.ok(error instanceof BatchError);
  assert.equal(error.cause, "enough");
  assert.deepEqual(error.outcomes.map((each) => [each.id, each instanceof Error]), [["a", false], ["b", true]]);
});

test("a result is decoded", async () => {
  const result = await withFetch(async () => Response.json(["ü"])).result("a");
  assert.deepEqual([result.text(), result.json()], ['["ü"]', ["ü"]]);
});

test("an integer arrives as it was sent, or is refused", async () => {
  const parsed = async (/** @type {string} */ text) => (await withFetch(async () => new Response(text)).result("a")).json();
  for (const text of ['{"id":9007199254740993}', '["\\\\",-12345678901234567891]']) await assert.rejects(parsed(text), /RangeError: the integer -?\d+ would become/);
  const exact = '[9007199254740992,18446744073709551616,12345678901234567000,0.12345678901234567891,"\\" 9007199254740993"]';
  assert.deepEqual(await parsed(exact), JSON.parse(exact));
});

test("no answer comes from a cache, and Next.js gets the error that ends its prerendering", async () => {
  const dynamic = Object.assign(new Error("Dynamic server usage"), { digest: "DYNAMIC_SERVER_USAGE" });
  const client = withFetch(async (_, init) => (Reflect.get(init, "cache") === "no-store" ? Promise.reject(dynamic) : Response.json({ waiting: 0 })));
  for (const call of [() => client.count(), () => client.submitMany([{ json: 1 }])]) await assert.rejects(call, (error) => error === dynamic);
});

test("a frozen caller makes one more attempt", async (t) => {
  let [now, failures] = [0, 0];
  t.mock.method(performance, "now", () => now);
  const frozen = async () => {
    if (failures-- === 0) return Response.json({ id: "a", state: "waiting" });
    now += 130_000;
    throw new Error("the connection is lost");
  };
  const client = new Client("http://127.0.0.1", { fetch: frozen });
  failures = 1;
  assert.equal((await client.submit({ id: "a", json: 1 })).state, "waiting");
  failures = 2;
  await assert.rejects(client.get("a"), /the producer is unavailable/);
  failures = 1;
  await assert.rejects(new Client("http://127.0.0.1", { fetch: frozen, retryForMs: 0 }).get("a"), /the producer is unavailable/);
});

test("an endless answer fails", async () => {
  const body = new ReadableStream({ pull: (stream) => stream.enqueue(new Uint8Array(1 << 20)) });
  await assert.rejects(withFetch(async () => new Response(body)).result("a"), /more than/);
});

test("errors and the client show no secrets", async () => {
  const client = withFetch(async (url, { headers }) => Response.json([url, headers], { status: 401 }));
  const shown = inspect([client, await client.get("a").catch((error) => error)]);
  assert.match(shown, /answered 401/);
  assert.doesNotMatch(shown, /secret-/);
});

test("a token is not empty, and is not shown", () => {
  assert.throws(() => new Client("http://jobs", { token: "" }), /TypeError: the token is empty/);
  assert.doesNotMatch(inspect(new Client("http://jobs", { token: "secret" }), { showHidden: true }), /secret/);
});

test("a process ends after its last call", async (t) => {
  const url = await serve(t, (_, response) => response.end('{"id":"a","state":"waiting"}'));
  await promisify(execFile)(process.execPath, ["-e", `new (require("workpull").Client)("${url}", { requestTimeoutMs: Infinity }).get("a")`]);
});
