// Puts a load on the job queue that BENCH_QUEUE names. driver.go describes the commands, and load.go the variables.

const { once } = require("node:events");
const { readFileSync } = require("node:fs");

/** @param {string} name */
const setting = (name) => process.env[`BENCH_${name}`] ?? "";
const [url, option, lanes] = [setting("URL"), setting("OPTION"), (setting("LANES") || "default").split(" ")];
const [callers, batch, keys, seconds] = ["CALLERS", "BATCH", "KEYS", "SECONDS"].map(setting).map(Number);

/**
 * @typedef {object} Driver
 * @property {(n: number, text: string) => Promise<unknown>} submit submits job number n.
 * @property {(first: number, texts: string[]) => Promise<unknown>} submitMany submits jobs with the numbers from first on.
 * @property {() => Promise<number>} [held] returns the number of jobs that have arrived and are not replaced.
 */

/** @returns {Driver} */
function workpull() {
  const client = new (require("../../client/typescript").Client)(url);
  /** @type {Record<string, (n: number) => object>} */
  const options = {
    lanes: (n) => ({ lane: lanes[n % lanes.length] }),
    keys: (n) => ({ uniqueKey: `key-${n}` }),
    debounce: (n) => ({ uniqueKey: `key-${n % keys}`, runAt: "1h" }),
    tags: (n) => ({ [n % batch === batch - 1 ? "after" : "tag"]: `tag-${n - (n % batch)}` }),
  };
  const job = (/** @type {number} */ n, /** @type {string} */ json) => ({ json, ...options[option]?.(n) });
  return {
    submit: (n, text) => client.submit(job(n, text)),
    submitMany: (first, texts) => client.submitMany(texts.map((text, n) => job(first + n, text))),
  };
}

/** @returns {Driver} */
function bullmq() {
  // @ts-expect-error Only the benchmark installs it.
  const { FlowProducer, Queue } = require("bullmq");
  const connection = { host: "127.0.0.1", port: Number(new URL(url).port) };
  const queues = lanes.map((name) => new Queue(name, { connection }));
  const flows = option === "tags" && new FlowProducer({ connection });
  /** @type {Record<string, (n: number) => object>} */
  const options = {
    keys: (n) => ({ deduplication: { id: `key-${n}` } }),
    debounce: (n) => ({ deduplication: { id: `key-${n % keys}`, ttl: 3_600_000, extend: true, replace: true }, delay: 3_600_000 }),
  };
  return {
    submit: (n, text) => queues[n % queues.length].add("job", text, options[option]?.(n)),
    submitMany(_, texts) {
      const jobs = texts.map((data) => ({ name: "job", queueName: lanes[0], data }));
      return flows ? flows.add({ ...jobs[0], children: jobs.slice(1) }) : queues[0].addBulk(jobs);
    },
    async held() {
      let sum = 0;
      for (const queue of queues) sum += await queue.getJobCountByTypes("waiting", "delayed", "waiting-children");
      return sum;
    },
  };
}

const queue = setting("QUEUE") === "bullmq" ? bullmq() : workpull();
const payloads = () => readFileSync(`${setting("DIR")}/payloads`, "latin1").trimEnd().split("\n");

async function measure() {
  const texts = payloads();
  const text = (/** @type {number} */ n) => texts[n % texts.length];
  let sent = 0;
  async function call(/** @type {number} */ end) {
    do {
      const n = (sent += batch) - batch;
      await (batch > 1 ? queue.submitMany(n, Array.from({ length: batch }, (_, each) => text(n + each))) : queue.submit(n, text(n)));
    } while (performance.now() < end);
  }
  const run = (/** @type {number} */ time) => Promise.all(Array(callers).fill(performance.now() + 1000 * time).map(call));
  const ask = (/** @type {string} */ line) => (console.log(line), once(process.stdin, "data"));

  await run(seconds / 2); // for the just-in-time compiler
  const warm = sent;
  await ask("ready");
  const begun = performance.now();
  await run(seconds);
  await ask(`${sent - warm} ${(performance.now() - begun) / 1000}`);
  console.log(sent);
}

/** @type {Record<string, () => Promise<unknown>>} */
const commands = { measure, once: () => queue.submit(0, payloads()[0]), held: async () => console.log(await queue.held?.()) };
commands[process.argv[2]]().then(() => process.exit());
