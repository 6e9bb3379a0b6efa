// Does what worker.steps describes.
import { setTimeout as sleep } from "node:timers/promises";
import { Dead, serve, Snooze } from "workpull";

await serve(async (job) => {
  const text = Buffer.from(job.body).toString();
  if (text === "fail") throw new Error("upstream failed:\n  connection refused");
  if (text === "dead") throw new Dead("no such user");
  if (text === "snooze") throw new Snooze(3600);
  if (text === "hold") await sleep(3_600_000, null, { signal: job.signal });
  return Buffer.concat([Buffer.from(`${job.id} ${job.attempt} ${job.contentType} ${job.headers.kind} `), job.body]);
});
