// Tests that a program's settings for fetch apply to the client. ../concurrent_typescript_test.go starts the producer.
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { once } from "node:events";
import { createServer, request } from "node:http";
import { connect } from "node:net";
import { test } from "node:test";
import { promisify } from "node:util";

const { PRODUCER_URL = "" } = process.env;

/**
 * Runs a program that submits a job, makes a setting, and submits another. It returns whether anything came
 * through a proxy, and whether the second job was sent with node:http.
 * @param {import("node:test").TestContext} t
 * @param {string} setting
 * @param {(proxy: string) => object} variables
 */
async function submitAfter(t, setting, variables = () => ({})) {
  let proxied = 0;
  const proxy = createServer((incoming, response) => {
    proxied++;
    const { method, headers } = incoming;
    incoming.pipe(request(PRODUCER_URL + new URL(String(incoming.url)).href.replace(/^http:..[^/]*/, ""), { method, headers }, (answer) => {
      answer.pipe(response.writeHead(Number(answer.statusCode), answer.headers));
    }));
  }).on("connect", (_, socket) => {
    proxied++;
    const producer = connect(Number(new URL(PRODUCER_URL).port), "127.0.0.1", () => socket.write("HTTP/1.1 200 OK\r\n\r\n"));
    socket.on("error", () => producer.destroy()).pipe(producer).pipe(socket);
  });
  t.after(() => proxy.close());
  await once(proxy.listen(0, "127.0.0.1"), "listening");
  const url = `http://127.0.0.1:${/** @type {import("node:net").AddressInfo} */ (proxy.address()).port}`;
  const program = `(async () => {
    const http = require("node:http"), client = new (require("workpull").Client)("${PRODUCER_URL}", { retryForMs: 0 });
    await client.submit({ json: 1 });
    new Headers(); // loads the undici of Node.js
    const keys = Object.getOwnPropertySymbols(globalThis).filter((key) => key.description.startsWith("undici.globalDispatcher"));
    const { constructor: Agent } = keys.map((key) => globalThis[key]).find((each) => each.constructor.name === "Agent") ?? {};
    const setGlobalDispatcher = (dispatcher) => keys.forEach((key) => (globalThis[key] = dispatcher));
    const tunnel = ({ host }, done) => http.request("${url}", { method: "CONNECT", path: host }).on("connect", (_, socket) => done(null, socket)).end();
    ${setting};
    let direct = false;
    require("node:diagnostics_channel").subscribe("http.client.request.start", ({ request }) => (direct ||= request.method === "POST"));
    await client.submit({ json: 2 });
    console.log(direct);
  })()`;
  const env = { ...variables(url), NODE_NO_WARNINGS: "1" };
  const { stdout } = await promisify(execFile)(process.execPath, [...process.execArgv, "-e", program], { env });
  return { proxied: proxied > 0, direct: stdout.trim() === "true" };
}

const throughProxy = { proxied: true, direct: false };

test("a program that only uses fetch keeps the fast way", async (t) => {
  assert.deepEqual(await submitAfter(t, `await fetch("${PRODUCER_URL}/v1/status")`), { proxied: false, direct: true });
});

test("a global dispatcher gets the requests", async (t) => {
  assert.deepEqual(await submitAfter(t, "setGlobalDispatcher(new Agent({ connect: tunnel }))"), throughProxy);
});

test("a replacement of the global fetch gets the requests", async (t) => {
  const setting = "const own = fetch, dispatcher = new Agent({ connect: tunnel }); globalThis.fetch = (url, init) => own(url, { ...init, dispatcher })";
  assert.deepEqual(await submitAfter(t, setting), throughProxy);
});

test("the proxy of the environment applies if Node.js applies it to fetch", async (t) => {
  const applies = Number.parseInt(process.versions.node) >= 24 || process.allowedNodeEnvironmentFlags.has("--use-env-proxy");
  const seen = await submitAfter(t, "", (proxy) => ({ NODE_USE_ENV_PROXY: "1", HTTP_PROXY: proxy }));
  assert.deepEqual(seen, applies ? throughProxy : { proxied: false, direct: true });
});
