// Tests that the errors of a handler show no secret. CASES names the file of cases that all languages share.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { format } from "node:util";
import { Dead } from "workpull";
import { runJob } from "workpull/testing";

/** @type {{ environment: object, masked: string[][], unchanged: string[] }} */
const cases = JSON.parse(readFileSync(String(process.env.CASES), "utf8"));
Object.assign(process.env, cases.environment);

/** @param {unknown} error */
async function run(error) {
  /** @type {unknown[]} */
  let logged = [];
  console.error = (...values) => void (logged = values);
  const { reason } = await runJob(() => Promise.reject(error), { body: "" });
  return { reason: String(reason), logged };
}

test("the shared cases", async () => {
  for (const [text, want = text] of [...cases.masked, ...cases.unchanged.map((text) => [text])]) {
    assert.equal((await run(new Dead(text))).reason, want);
  }
});

test("a logged error keeps its class, its stack and its properties", async () => {
  const cause = Object.assign(new Error("refused from-a-Secret"), { headers: { Authorization: "Bearer hunter" } });
  const { reason, logged } = await run(new TypeError("fetch https://a.example/?key=hunter", { cause }));
  assert.match(reason, /^TypeError: fetch https:\/\/a.example\/\?key=\*\*\* .*caused by Error: refused \*\*\*/);
  assert.match(format(...logged), /TypeError]?: fetch .*key=\*\*\*\n +at .*refused \*\*\*.*Authorization: '\*\*\*'/s);
  assert.doesNotMatch(format(...logged) + String(logged.at(-1)), /hunter|from-a-Secret/);
  assert.equal(format(...(await run("password=hunter")).logged).includes("hunter"), false);
});

test("an error without a secret is logged itself", async () => {
  const error = new Error("no water");
  assert.equal((await run(error)).logged.at(-1), error);
});
