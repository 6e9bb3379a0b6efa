// The handler of job_logs_test.go. logging_jobs.py and logging_jobs.sh do the same.
import { existsSync, writeFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { serve } from "workpull";

await serve(async (job) => {
  job.log(job.id, "of", job.submitted instanceof Date && job.group, "opens postgres://app:hunter2@db/shop");
  writeFileSync(job.id, "");
  while (!existsSync(job.text())) await sleep(10);
  job.log(job.id, "ends");
  if (job.id === "crash") await sleep(100).then(() => process.exit(3));
  throw new Error("no disk");
});
