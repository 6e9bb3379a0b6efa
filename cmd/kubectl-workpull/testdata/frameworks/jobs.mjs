// The functions of frameworks_test.go. jobs.py has the same kinds. A program that imports this module serves them.
import { exec, execFile, spawnSync } from "node:child_process";
import { resolve } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";
import * as Sentry from "@sentry/node";
import { byKind } from "workpull";

// Returns the arguments of a command that never ends. Before that, it reports how many of them run.
function ffmpeg({ id }) {
  const output = resolve(`${id}.wav`);
  console.log(id, "finds", String(spawnSync("pgrep", ["-c", "-f", output]).stdout).trim());
  return ["-nostdin", "-loglevel", "error", "-re", "-f", "lavfi", "-i", "anullsrc", "-y", output];
}

function fail(job) {
  if (job.text()) Sentry.setUser({ id: job.text() });
  throw new Error("no water");
}

async function hang_here({ signal }) {
  await sleep(600_000, null, { signal });
}

export const kinds = {
  run: (job) => promisify(execFile)("ffmpeg", ffmpeg(job)),
  shell: (job) => promisify(exec)(`ffmpeg ${ffmpeg(job).join(" ")} | cat`, { signal: job.signal }),
  fail,
  "fail-async": (job) => sleep(1).then(() => fail(job)),
  hang: hang_here,
  unencodable: (job) => fetch(job.text(), { method: "POST" }),
  done() {},
};
export const handler = byKind(kinds);
