// Makes calls with the TypeScript client. driver_test.go describes the protocol.
import { deepStrictEqual } from "node:assert";
import { AsyncResource } from "node:async_hooks";
import { createInterface } from "node:readline";
import { BatchError, Client, Dead, IdTakenError, RefusedError, Snooze, UnavailableError } from "workpull";
import { FakeClient, runJob } from "workpull/testing";

/** @type {Map<string, Client>} */
const clients = new Map();

/** @param {any} fields */
function job({ text, base64, runAt, startBy, deadline, timeout, ...same }) {
  return {
    ...same,
    body: base64 === undefined ? text : Buffer.from(base64, "base64"),
    runAt: runAt && new Date(runAt * 1000),
    startBy: startBy && new Date(startBy * 1000),
    deadline: deadline && new Date(deadline * 1000),
    timeout: timeout && `${timeout}s`,
  };
}

/** @param {import("workpull").Receipt} fields */
function receipt(fields) {
  const { id, state, known, warnings, replaced, kept, comparison } = fields;
  deepStrictEqual(fields, { id, state, known, warnings, ...(replaced && { replaced }), ...(kept && { kept }) }); // as a released program may
  return { ...fields, comparison };
}

/** @param {import("workpull").Result} result */
function withBase64({ body, ...fields }) {
  return { ...fields, base64: Buffer.from(body).toString("base64") };
}

/**
 * @template T
 * @param {AsyncIterable<T>} listed
 */
async function items(listed) {
  const all = [];
  for await (const each of listed) all.push(each);
  return all;
}

/** @type {{ id: string }[]} */
const ran = [];

/** Its handler plays a script, as in fake_cases_test.go. */
function newFake() {
  const runs = new Map();
  /** @type {FakeClient} */
  const client = new FakeClient(async ({ id, after, json }) => {
    ran.push({ id });
    const [{ adds, onRun, ends }, run] = [json(), runs.set(id, (runs.get(id) ?? 0) + 1).get(id)];
    for (const child of [0, run].includes(onRun) ? adds : []) await client.submit(job(child));
    const end = ends.slice(0, run).pop();
    if (end === "dead" || end === "snooze") throw end === "dead" ? new Dead() : new Snooze(3600);
    return after && (await items(client.outcomes(after))).map((each) => `${each.id}:${each.state}`).join(" ");
  });
  return client;
}

/** @param {any} selection */
const search = ({ from, to, ...rest }) => ({ ...rest, ...(from && { from: `${Date.now() - Date.parse(from)}ms` }), ...(to && { to: new Date(to) }) });

/** @param {any} call */
async function run({ url, fake, retryFor, requestTimeout, headers, token, tokenFile, method, id, jobs, limit, runAt, selection, schedule, join }) {
  const settings = { retryForMs: retryFor && retryFor * 1000, requestTimeoutMs: requestTimeout && requestTimeout * 1000, headers };
  const key = JSON.stringify([url, token, tokenFile]);
  const client = clients.get(key) ?? (fake ? newFake() : new Client(url, { ...settings, token, tokenFile }));
  clients.set(key, client);
  switch (method) {
    case "submit":
      return receipt(await client.submit(job(jobs[0])));
    case "gather":
      return { jobs: await Promise.all(jobs.map((/** @type {any} */ each) => client.submit(job(each)).then(receipt, failure))) };
    case "runAll":
      await /** @type {FakeClient} */ (client).runAll();
      return { jobs: ran.splice(0) };
    case "submitMany":
      return { jobs: (await client.submitMany((jobs ?? []).map(job))).map(receipt) };
    case "get":
      return client.get(id);
    case "result":
      return withBase64(await client.result(id, { signal: limit && AbortSignal.timeout(Math.ceil(limit * 1000)) }));
    case "cancel":
      return { state: await client.cancel(id) };
    case "reschedule":
      return client.reschedule(id, new Date(runAt * 1000));
    case "status":
      return { lanes: (await client.status()).lanes };
    case "count":
      return { counts: await client.count(search(selection)) };
    case "list":
      return { jobs: await items(client.list(search(selection))) };
    case "stats":
      return client.stats({ ...search(selection), by: ["kind", "lane"], step: "1000h" });
    case "outcomes":
      return { jobs: (await items(client.outcomes(id, { join }))).map(withBase64) };
    case "redriveAll":
      return { changed: await client.redriveAll(selection) };
    case "schedule": {
      const { every, startBy, deadline, ...cron } = schedule;
      const periodic = { ...job(jobs[0]), ...(startBy && { startBy: `${startBy}s` }), ...(deadline && { deadline: `${deadline}s` }) };
      return { entries: [await client.schedule(id, periodic, { ...cron, every: every && `${every}s` })] };
    }
    case "periodic":
      return { entries: [await client.periodic(id)] };
    case "listPeriodic":
      return { entries: await items(client.listPeriodic(id)) };
    case "unschedule":
      await client.unschedule(id);
      return {};
    case "runPeriodic":
      return { id: await client.runPeriodic(id) };
    case "cancelAll":
      return { changed: await client.cancelAll(selection) };
    case "timeline":
      return client.timeline(id);
    case "logs":
      return { logs: await client.logs(id) };
    case "submitLike":
      return receipt(await client.submit(await client.like(id)));
    case "eraseAll":
      return { changed: (await client.eraseAll(search(selection))).changed };
    case "erase":
      return client.erase(id).then(() => ({}));
    case "pauseLane":
      return client.pauseLane(id).then(() => ({}));
    case "resumeLane":
      return client.resumeLane(id).then(() => ({}));
  }
  throw new Error(`unknown method ${method}`);
}

/**
 * @param {Error & { id?: string }} error
 * @returns {object}
 */
function failure(error) {
  const outcome = { message: error.message, id: error.id };
  if (error instanceof RefusedError) {
    const { status, wanted, comparison, job } = error;
    return { ...outcome, error: "refused", status, wanted, comparison, idTaken: error instanceof IdTakenError, state: job?.state, reason: job?.reason };
  }
  if (error instanceof BatchError) {
    return { ...outcome, error: "batch", jobs: error.outcomes.map((each) => (each instanceof Error ? failure(each) : receipt(each))) };
  }
  if (error.name === "TimeoutError") return { ...outcome, error: "limit" };
  return { ...outcome, error: error instanceof UnavailableError ? "unavailable" : "other" };
}

/**
 * Makes a call in the background, in a handler, after a handler, or plainly.
 * @param {any} call
 */
async function inPlace(call) {
  const answer = () => run(call).catch(failure);
  if (call.background) return void answer(), {};
  if (!call.handler) return answer();
  if (!call.late) return (await runJob(answer, job(call.handler))).result?.json();
  let late = answer;
  await runJob(() => void (late = AsyncResource.bind(answer)), job(call.handler));
  return late();
}

for await (const line of createInterface({ input: process.stdin })) {
  console.log(JSON.stringify(await inPlace(JSON.parse(line))));
}
