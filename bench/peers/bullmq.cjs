// Submits the lines of the standard input to BullMQ in batches, and prints the time until a worker process has completed all.
// The arguments are the port of Redis, the number of jobs and the size of a batch.

const { fork } = require("node:child_process");
const { once } = require("node:events");
const { readFileSync } = require("node:fs");
// @ts-expect-error Only the benchmark installs it.
const { Queue, Worker } = require("bullmq");

const [port, jobs, batch] = process.argv.slice(2).map(Number);
const connection = { host: "127.0.0.1", port };

async function work() {
  process.on("disconnect", () => process.exit());
  const worker = new Worker("jobs", async () => {}, { connection, concurrency: 8, removeOnComplete: { count: 0 } });
  let completed = 0;
  worker.on("completed", () => ++completed === jobs && process.send?.("done"));
  await worker.waitUntilReady();
  process.send?.("ready");
}

async function submit() {
  const all = readFileSync(0, "utf8").split("\n", jobs).map((data) => ({ name: "job", data }));
  const queue = new Queue("jobs", { connection });
  const worker = fork(__filename, process.argv.slice(2)).on("exit", () => process.exit(1));
  await Promise.all([once(worker, "message"), queue.waitUntilReady()]);
  const done = once(worker, "message");
  const begun = performance.now();
  for (let sent = 0; sent < jobs; sent += batch) {
    await queue.addBulk(all.slice(sent, sent + batch));
  }
  await done;
  const took = performance.now() - begun;
  const left = await queue.getJobCountByTypes("waiting", "active", "delayed", "failed");
  if (left > 0) {
    throw new Error(`${left} jobs are not completed`);
  }
  process.stdout.write(`${took}ms\n`, () => process.exit());
}

(process.send ? work : submit)();
