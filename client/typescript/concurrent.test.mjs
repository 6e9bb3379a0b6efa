// Tests how concurrent calls share requests and connections. ../concurrent_typescript_test.go starts the producers.
import assert from "node:assert/strict";
import { AsyncLocalStorage } from "node:async_hooks";
import { execFile } from "node:child_process";
import { EventEmitter, once } from "node:events";
import http from "node:http";
import { buffer } from "node:stream/consumers";
import { test } from "node:test";
import { promisify } from "node:util";
import { gzipSync } from "node:zlib";
import { Client } from "workpull";

/** @typedef {import("workpull").Job} Job */
/** @typedef {{ path: string, ids: string[], headers: http.IncomingHttpHeaders, body: string, pass(): Promise<Reply> }} Seen */
/** @typedef {{ status: number, headers?: http.IncomingHttpHeaders, body?: Buffer | string }} Reply */

const { SERVED_URL = "", FULL_URL = "" } = process.env; // the first has a worker that returns each body, and the second room for one job
const limit = { timeout: 120_000 };
const forward = http.request;
const idle = new Client(SERVED_URL);
const never = () => /** @type {Promise<never>} */ (new Promise(() => {}));

/** @type {<T>(count: number, make: (n: number) => T) => T[]} */
const times = (count, make) => Array.from({ length: count }, (_, n) => make(n));

/** A reverse proxy that records requests. `handle` can spoil them. */
class Gateway extends EventEmitter {
  /** @type {Seen[]} */
  seen = [];
  /** @type {(request: Seen) => Promise<Reply> | Reply} */
  handle = (request) => request.pass();
  open = 0; // requests without an answer
  mostOpen = 0;
  url = "";

  /** @param {import("node:test").TestContext} t */
  async start(t, producer = SERVED_URL) {
    const server = http.createServer((request, response) => {
      this.mostOpen = Math.max(this.mostOpen, ++this.open);
      response.on("close", () => this.emit("change", --this.open));
      this.#answer(producer, request).then(({ status, headers, body }) => response.writeHead(status, headers).end(body), () => response.destroy());
    });
    t.after(() => server.close().closeAllConnections());
    await once(server.listen(0, "127.0.0.1", 1024), "listening");
    this.url = `http://127.0.0.1:${/** @type {import("node:net").AddressInfo} */ (server.address()).port}`;
    return this;
  }

  /** @param {() => boolean} holds */
  async until(holds) {
    while (!holds()) await once(this, "change");
  }

  /** @param {string} id */
  pathsOf = (id) => this.seen.filter(({ ids }) => ids.includes(id)).map(({ path }) => path);

  /**
   * @param {string} producer
   * @param {http.IncomingMessage} request
   */
  async #answer(producer, request) {
    const [url, body] = [new URL(producer + request.url), await buffer(request)];
    const ids = url.pathname === "/v1/batch" ? String(body).trimEnd().split("\n").map((line) => JSON.parse(line).id) : url.searchParams.getAll("id");
    const pass = async () => {
      const [answer] = await once(forward(url, { method: request.method, headers: request.headers }).end(body), "response");
      return { status: answer.statusCode, headers: answer.headers, body: await buffer(answer) };
    };
    const seen = { path: url.pathname, ids, headers: request.headers, body: String(body), pass };
    this.emit("change", this.seen.push(seen));
    return this.handle(seen);
  }
}

/**
 * Returns a client that knows that it may combine.
 * @param {import("node:test").TestContext} t
 * @param {import("workpull").ClientOptions} options
 */
async function combining(t, options = {}, producer = SERVED_URL) {
  const gateway = await new Gateway().start(t, producer);
  const client = new Client(gateway.url, options);
  await client.submit({ id: "first", body: "" });
  gateway.seen = [];
  return { gateway, client };
}

/** @param {Seen} request */
const withoutPause = (request) => request.pass().then((reply) => ({ ...reply, headers: { ...reply.headers, "retry-after": "0" } }));

/** @param {Promise<any>} call */
const outcomeOf = (call) => call.catch((error) => ({ ...error, message: error.message }));

test("a combined job is stored as if it were sent alone", limit, async (t) => {
  /** @type {Job[]} */
  const jobs = [
    { json: { text: "Zoë <🎉>\u2028\ud800", numbers: [1e21, -0.1] } },
    { json: null },
    { json: "text", contentType: "application/vnd.shop+json" },
    { body: "\ufeffa\0\r\n\"\\ \udc00 🎉" },
    { body: "" },
    { body: new Uint8Array() },
    { body: Uint8Array.from(times(256, (n) => n)), contentType: "image/png" },
    { body: "x", contentType: "application/x-ndjson", headers: { a_b: "c" } }, // both get warnings
    { body: "x", headers: { To: " Zoë\t", kind: "mail", empty: "" } },
    { body: "x", group: " Müller ", tag: " t ", priority: "high", timeout: "1m", maxAttempts: 2, lane: "default" },
  ];
  const { gateway, client } = await combining(t);
  const receipts = await Promise.all(jobs.map((job, n) => client.submit({ ...job, id: `combined-${n}` })));
  assert.deepEqual(gateway.seen.map(({ path }) => path), ["/v1/batch"]);
  /** @param {string} id */
  async function stored(id) {
    const { body, contentType } = await idle.result(id);
    const { kind, group, tag, priority, timeout, maxAttempts, lane } = await idle.get(id);
    return { body, contentType, kind, group, tag, priority, timeout, maxAttempts, lane };
  }
  for (const [n, job] of jobs.entries()) {
    assert.deepEqual(receipts[n], { ...(await idle.submit({ ...job, id: `alone-${n}` })), id: `combined-${n}` });
    assert.deepEqual(await stored(`combined-${n}`), await stored(`alone-${n}`));
  }
});

test("each caller gets the answer of a request of its own", limit, async (t) => {
  for (const [id, body] of [["done", "x"], ["dead", "die"]]) await idle.result((await idle.submit({ id, body })).id).catch(() => {});
  const [combined, refused, alone] = [["/v1/batch"], ["/v1/batch", "/v1/jobs"], ["/v1/jobs"]];
  /** @type {[Job & { id: string }, string[]][]} */
  const cases = [
    [{ id: "done", body: "x" }, combined],
    [{ id: "first", body: "other work" }, refused],
    [{ id: "dead", body: "die" }, refused],
    [{ id: "lane", body: "", lane: "mails" }, refused],
    [{ id: "type", body: "", contentType: "a b" }, refused],
    [{ id: "group", body: "", group: "" }, refused],
    [{ id: "too-large", body: "x".repeat(5 << 20) }, alone],
  ];
  const { gateway, client } = await combining(t);
  const outcomes = await Promise.all(cases.map(([job]) => outcomeOf(client.submit(job))));
  for (const [n, [job, paths]] of cases.entries()) {
    assert.deepEqual(gateway.pathsOf(job.id), paths, job.id);
    assert.deepEqual(outcomes[n], await outcomeOf(idle.submit(job)));
  }
});

test("the jobs of a batch know each other's ids, and a key's next job follows it", limit, async (t) => {
  const { gateway, client } = await combining(t);
  const jobs = [{ id: "twice" }, { id: "twice" }, { id: "old", uniqueKey: "k" }, { id: "new", uniqueKey: "k" }];
  const receipts = await Promise.all(jobs.map((job) => client.submit({ ...job, body: "", runAt: "1h" })));
  assert.deepEqual(receipts.map(({ known, replaced }) => [known, replaced]), [[false, undefined], [true, undefined], [false, undefined], [false, "old"]]);
  assert.deepEqual(gateway.seen.map(({ ids }) => ids), [["twice", "twice", "old"], ["new"]]);
});

test("an aborted call lets no later one with its key overtake", limit, async (t) => {
  const { gateway, client } = await combining(t);
  gateway.handle = (request) => (gateway.seen.length === 1 ? { status: 503 } : request.pass());
  const submit = (/** @type {string} */ id, signal = new AbortController().signal) => client.submit({ id, body: "", uniqueKey: "turns", runAt: "1h" }, { signal });
  const ends = await Promise.allSettled([submit("turn-1"), submit("turn-2", AbortSignal.abort()), submit("turn-3")]);
  assert.deepEqual(ends.map(({ status }) => status), ["fulfilled", "rejected", "fulfilled"]);
  assert.deepEqual(gateway.seen.flatMap(({ ids }) => ids), ["turn-1", "turn-1", "turn-3"]);
});

test("a join does not overtake the earlier calls with its tag", limit, async (t) => {
  const { gateway, client } = await combining(t);
  gateway.handle = (request) => (gateway.pathsOf("part").length === 1 && request.ids.includes("part") ? { status: 503 } : request.pass());
  const stop = new AbortController();
  const calls = [client.submit({ id: "part", body: "", tag: "parts" }), client.submit({ id: "join", body: "", after: "parts" })];
  const aborted = client.submit({ id: "unwanted", body: "", after: "parts" }, { signal: stop.signal });
  stop.abort("enough");
  await assert.rejects(aborted, /enough/);
  await Promise.all(calls);
  assert.deepEqual(gateway.seen.map(({ ids }) => ids), [["part"], ["part"], ["join"]]);
});

test("the retries of many jobs without room share requests", limit, async (t) => {
  const { gateway, client } = await combining(t, {}, FULL_URL);
  let held = 0; // with these requests, the client is busy
  /** @type {Promise<Reply>[]} */
  const passed = [];
  gateway.handle = (request) => {
    if (stop.signal.aborted || (request.path === "/v1/jobs" && gateway.pathsOf(request.ids[0]).length > 2 && held++ < 8)) return never();
    return (passed[passed.length] = withoutPause(request));
  };
  const stop = new AbortController();
  const calls = times(100, () => assert.rejects(client.submit({ body: "" }, { signal: stop.signal }), /enough/));
  await gateway.until(() => gateway.seen.at(-1)?.ids.some((id) => gateway.pathsOf(id).join().endsWith("/v1/batch,/v1/batch")) ?? false);
  stop.abort("enough");
  await Promise.all([...calls, ...passed]); // a late job would take the room that the next test makes
});

test("a job without room has its own retries and its own error", limit, async (t) => {
  const { gateway, client } = await combining(t, {}, FULL_URL);
  gateway.handle = withoutPause;
  const stop = new AbortController();
  t.after(() => stop.abort());
  const second = client.submit({ id: "second", body: "" }, { signal: stop.signal });
  assert.equal((await client.submit({ id: "first", body: "" })).known, true);

  const impatient = (await combining(t, { retryForMs: 0 }, FULL_URL)).client;
  const [known, ...outcomes] = await Promise.all(["first", "a", "b"].map((id) => outcomeOf(impatient.submit({ id, body: "" }))));
  assert.equal(known.known, true);
  assert.deepEqual(outcomes[1], await outcomeOf(impatient.submit({ id: "b", body: "" })));
  assert.match(JSON.stringify(outcomes[0]), /UnavailableError.*maxPending/);

  await gateway.until(() => gateway.pathsOf("second").length >= 2);
  assert.deepEqual(gateway.pathsOf("second").slice(0, 2), ["/v1/batch", "/v1/jobs"]);
  await client.cancel("first");
  assert.deepEqual(await second, { id: "second", state: "waiting", known: false, warnings: [] });
});

test("a signal ends only its own call", limit, async (t) => {
  const { gateway, client } = await combining(t);
  const [early, late] = [new AbortController(), new AbortController()];
  gateway.handle = (request) => {
    late.abort("late");
    return request.pass();
  };
  const calls = [early.signal, late.signal, undefined].map((signal, n) => client.submit({ id: `signal-${n}`, body: "" }, { signal }));
  early.abort("early");
  assert.deepEqual(await Promise.all(calls.map((call) => call.then(({ id }) => id, String))), ["early", "late", "signal-2"]);
  assert.deepEqual(gateway.seen.map(({ ids }) => ids), [["signal-1", "signal-2"]]);
});

test("a batch ends with its last caller", limit, async (t) => {
  const { gateway, client } = await combining(t, { requestTimeoutMs: Infinity, retryForMs: 0 });
  const stop = new AbortController();
  gateway.handle = () => {
    stop.abort("enough");
    return never();
  };
  await Promise.all(times(3, () => assert.rejects(client.submit({ body: "" }, { signal: stop.signal }), /enough/)));
  await gateway.until(() => gateway.open === 0);
});

test("a lost answer creates no second job", limit, async (t) => {
  const { gateway, client } = await combining(t);
  gateway.handle = (request) => request.pass().then((reply) => (request.path === "/v1/batch" ? Promise.reject(new Error("lost")) : reply));
  for (const { id, known } of await Promise.all(times(2, () => client.submit({ body: "" })))) {
    assert.deepEqual([known, gateway.pathsOf(id)], [false, ["/v1/batch", "/v1/jobs"]]);
  }
});

test("a gateway that fails a batch fails no call, and gets no further batch", limit, async (t) => {
  for (const status of [200, 302, 404, 413, 500, 502]) {
    const { gateway, client } = await combining(t, { retryForMs: 0 });
    gateway.handle = (request) => (request.path === "/v1/batch" ? { status, body: "a page" } : request.pass());
    for (let round = 0; round < 2; round++) await Promise.all(times(2, () => client.submit({ body: "" })));
    assert.deepEqual(gateway.seen.map(({ path }) => path), ["/v1/batch", ...times(4, () => "/v1/jobs")], String(status));
  }
});

test("a gateway is asked not to compress, and a compressed answer is never taken for a result", limit, async (t) => {
  const { gateway, client } = await combining(t);
  const { id } = await client.submit({ body: "plain" });
  assert.equal(gateway.seen[0].headers["accept-encoding"], "identity");
  const statuses = [502, 200];
  gateway.handle = () => ({ status: statuses.shift() ?? 400, headers: { "content-encoding": "gzip" }, body: gzipSync("plain") });
  await assert.rejects(client.result(id), /has compressed the answer/);
  assert.deepEqual(statuses, [], "the compressed error page was retried");
});

test("calls end although the timers were fake when the package was loaded", limit, async () => {
  const program = `(async () => {
    const real = setImmediate;
    globalThis.setImmediate = () => {};
    const client = new (require("workpull").Client)("${SERVED_URL}");
    globalThis.setImmediate = real;
    console.log((await Promise.all(Array.from({ length: 300 }, () => client.submit({ body: "" })))).length);
  })()`;
  const { stdout } = await promisify(execFile)(process.execPath, [...process.execArgv, "-e", program]);
  assert.equal(stdout, "300\n");
});

test("nothing is combined with the option fetch, or if each request has a warning", limit, async (t) => {
  for (const options of [{ fetch }, { headers: { "x-workpull-token": "x" } }]) {
    const { gateway, client } = await combining(t, options);
    await Promise.all(times(2, () => client.submit({ body: "" })));
    assert.deepEqual(gateway.seen.map(({ path }) => path), ["/v1/jobs", "/v1/jobs"]);
  }
});

test("each job keeps its trace beside a tracer that adds one to each request", limit, async (t) => {
  const active = new AsyncLocalStorage();
  const parent = (digit = "f") => `00-${digit.repeat(32)}-${digit.repeat(16)}-01`;
  /** @type {(trace: unknown, to: object, setter: any) => void} */
  const inject = (trace, to, setter) => trace && setter.set(to, "traceparent", trace);
  const api = Symbol.for("opentelemetry.js.api.1");
  Reflect.set(globalThis, api, { context: { active: () => active.getStore() }, propagation: { inject } });
  t.after(() => Reflect.deleteProperty(globalThis, api));
  t.mock.method(http, "request", (/** @type {object} */ options) => forward(options).setHeader("traceparent", parent()));
  const { gateway, client } = await combining(t);
  const traced = ["1", "2"].map((digit) => active.run(parent(digit), () => client.submit({ body: "" })));
  await Promise.all([...traced, client.submit({ id: "untraced", body: "" })]);
  const lines = gateway.seen.find(({ path }) => path === "/v1/batch")?.body.trimEnd().split("\n");
  assert.deepEqual(lines?.map((line) => JSON.parse(line).header), [{ traceparent: parent("1") }, { traceparent: parent("2") }]);
  assert.deepEqual(gateway.pathsOf("untraced"), ["/v1/jobs"]);
});

test("a new client submits many jobs and awaits their results with few connections", limit, async (t) => {
  const gateway = await new Gateway().start(t);
  const statuses = new Set();
  gateway.handle = (request) => request.pass().then((reply) => (statuses.add(reply.status), reply));
  const client = new Client(gateway.url, { requestTimeoutMs: 600_000 }); // a time-out would also make it repeat its jobs
  const bodies = times(360, (n) => `${n}`.padEnd([1, 1, 1, 1, 2000, 10_000][n % 6], "ü"));
  const receipts = await Promise.all(bodies.map((body) => client.submit({ body })));
  assert.ok(gateway.mostOpen <= 64 + 8, `${gateway.mostOpen} requests were open`);
  if (!statuses.has(503)) { // a stalled producer makes the client repeat its jobs, and send each alone
    assert.ok(gateway.seen.length < 200, `${gateway.seen.length} requests got ${[...statuses].join(", ")}`);
    assert.equal(gateway.seen.flatMap(({ ids }) => ids).length, bodies.length);
  }
  assert.deepEqual(await Promise.all(receipts.map(async ({ id }) => (await client.result(id)).text())), bodies);
  assert.ok(gateway.mostOpen <= 256 + 8);
});

test("long waits for results hold back neither a submission nor a short job's result", limit, async (t) => {
  const { gateway, client } = await combining(t);
  const stop = new AbortController();
  gateway.handle = (request) => (request.path.includes("long") ? never() : request.pass());
  const long = times(256, () => assert.rejects(client.result("long", { signal: stop.signal }), /enough/));
  await gateway.until(() => gateway.open === 256);
  const { id } = await client.submit({ body: "short", runAt: "50ms" });
  assert.equal((await client.result(id)).text(), "short");
  stop.abort("enough");
  await Promise.all(long);
});

test("the wait for a place uses up neither the time of a request nor that of retries", limit, async (t) => {
  const { gateway, client } = await combining(t, { requestTimeoutMs: 3_600_000, retryForMs: 3_600_000 });
  let passedMs = 0;
  const now = performance.now.bind(performance);
  t.mock.method(performance, "now", () => now() + passedMs);
  const full = gateway.until(() => gateway.open === 64).then(() => (passedMs = 7_200_000));
  gateway.handle = async (request) => {
    await full;
    return gateway.pathsOf("late").length === 1 && request.ids[0] === "late" ? { status: 503 } : request.pass();
  };
  await Promise.all([...times(64, () => client.get("first")), client.submit({ id: "late", body: "x".repeat(10_000) })]);
  assert.equal(gateway.pathsOf("late").length, 2);
});

test("the calls that wait for a place share the time-out of a silent producer", limit, async (t) => {
  const gateway = await new Gateway().start(t);
  gateway.handle = never;
  const client = new Client(gateway.url, { requestTimeoutMs: 100, retryForMs: 0 });
  await Promise.all(times(1000, () => assert.rejects(client.submit({ body: "" }), /UnavailableError: .*no answer within 0.1s/)));
  assert.ok(gateway.seen.length <= 64);
});
