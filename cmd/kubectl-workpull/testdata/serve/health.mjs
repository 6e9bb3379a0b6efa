// A worker whose health server answers everything. It calls serve only when the file "connected" exists.
import { existsSync } from "node:fs";
import http from "node:http";
import { setTimeout as sleep } from "node:timers/promises";
import { serve } from "workpull";

http.createServer((request, response) => response.end("ok")).listen(Number(process.env.PORT), "127.0.0.1", () => console.log("healthy on", process.env.PORT));
while (!existsSync("connected")) await sleep(20);
await serve((job) => {
  console.log("serve has a job");
  return `ran ${job.id}`;
});
process.exit();
