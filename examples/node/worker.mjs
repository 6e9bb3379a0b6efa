// A worker that greets the name in each job. It needs Node.js 18 or later, and no packages.
//
// A job is an HTTP request with a body such as {"name": "Ann", "seconds": 20}. Replace handle() with your own work.

import { createServer } from "node:http";
import { setTimeout as sleep } from "node:timers/promises";

// Runs one job. A return confirms the job, and an exception fails the attempt.
// The returned value is the job's result, as JSON. undefined is no result.
async function handle(job) {
  console.log(`job ${job.id} attempt ${job.attempt} started`);
  let body;
  try {
    body = JSON.parse(job.body);
  } catch (error) {
    throw new Invalid(`the body is not JSON: ${error.message}`);
  }
  const { name, seconds = 0 } = body ?? {};
  if (typeof name !== "string" || name === "") {
    throw new Invalid("the job has no name");
  }
  if (typeof seconds !== "number" || seconds < 0 || seconds > 86400) {
    throw new Invalid("seconds must be a number from 0 to 86400");
  }

  // If the job cannot run yet, for example because of a rate limit: throw new Snooze(60);

  if (seconds > 0) {
    await sleep(seconds * 1000, null, { signal: job.signal }); // stands in for real work
  }
  console.log(`Hello, ${name}!`);
  console.log(`job ${job.id} attempt ${job.attempt} done`);
  return { greeting: `Hello, ${name}!` };
}

// The job can never succeed. It is dead at once.
class Invalid extends Error {}

// The job runs again after 1 to 86400 whole seconds. No attempt is spent.
class Snooze extends Error {
  constructor(seconds) {
    super();
    this.seconds = seconds;
  }
}

async function serve(request, response) {
  // The agent cancels a job by closing the connection. The request's own "close" only means that the body was read.
  const cancel = new AbortController();
  response.on("close", () => response.writableEnded || cancel.abort());

  // Node.js decodes headers as Latin-1, but clients send UTF-8.
  const { headers } = request;
  for (const name in headers) {
    if (/[\x80-\xff]/.test(headers[name])) {
      headers[name] = Buffer.from(headers[name], "latin1").toString();
    }
  }
  const id = headers["workpull-id"] ?? "";
  const attempt = Number(headers["workpull-attempt"] ?? 1);
  try {
    const chunks = [];
    await new Promise((resolve, reject) => request.on("data", (chunk) => chunks.push(chunk)).on("end", resolve).on("error", reject));
    const result = await handle({ id, attempt, headers, body: Buffer.concat(chunks), signal: cancel.signal });
    response.setHeader("Content-Type", "application/json").end(JSON.stringify(result));
  } catch (error) {
    if (cancel.signal.aborted) {
      console.log(`job ${id} attempt ${attempt} cancelled`);
    } else if (error instanceof Invalid) {
      response.writeHead(422).end(error.message);
    } else if (error instanceof Snooze) {
      response.writeHead(429, { "Retry-After": error.seconds }).end();
    } else {
      console.error(`job ${id} failed:`, error);
      response.writeHead(500).end(String(error));
    }
  }
}

// SIGTERM comes after the last job. This handler makes the exit status 0.
process.on("SIGTERM", () => process.exit());

const options = {
  // These limit how long a request may take to arrive. A job that blocks the event loop could make others miss them.
  requestTimeout: 0,
  headersTimeout: 0,
  // A job's own headers can fill the default of 16 KiB.
  maxHeaderSize: 64 * 1024,
};
createServer(options, serve).listen(Number(process.env.PORT ?? 8080), "127.0.0.1");
