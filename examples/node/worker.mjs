// Greets the name in each job, such as {"name": "Ann", "seconds": 20}.

import { setTimeout as sleep } from "node:timers/promises";
import { Dead, serve } from "workpull";

await serve(async (job) => {
  console.log(`job ${job.id} attempt ${job.attempt} started`);
  const { name, seconds } = job.json() ?? {};
  if (!name) throw new Dead("the job has no name");
  if (seconds) await sleep(seconds * 1000, null, { signal: job.signal }); // stands in for real work
  console.log(`Hello, ${name}!`);
  console.log(`job ${job.id} attempt ${job.attempt} done`);
  return { greeting: `Hello, ${name}!` };
});
