// Tells the agent that the program uses serve, so that no other server on PORT, such as one for health checks, gets its jobs.
//
// That cannot wait for the call of serve, because programs connect and load before it. So the import of the package claims the jobs,
// unless the program is evidently a plain HTTP handler. A wrong claim stops the jobs visibly, and a missing one loses them.

import { builtin } from "./builtin";
import { isPlain } from "./source";

declare const process: { env?: Record<string, string | undefined>; argv: string[] };

interface Files {
  existsSync(path: string): boolean;
  mkdirSync(path: string, options: { recursive: true; mode: number }): void;
  appendFileSync(path: string, data: string): void;
  writeFileSync(path: string, data: string, options: { flag: string }): void;
}

const agentsFile = () => (typeof process === "undefined" ? undefined : process.env?.WORKPULL_SERVE_FILE); // a client also runs without Node.js

/** Creates the agent's file, and returns whether it exists. An empty one counts only if the pool's path is /. */
export async function claim(certain = true): Promise<boolean> {
  const path = agentsFile();
  if (!path) return false;
  const [files, paths] = [(await builtin("node:fs")) as Files, (await builtin("node:path")) as { dirname(path: string): string }];
  let exists = false;
  try {
    exists = files.existsSync(path);
    files.mkdirSync(paths.dirname(path), { recursive: true, mode: 0o700 });
    files.appendFileSync(path, "");
    exists = true;
    if (certain) files.writeFileSync(path, "serve", { flag: "r+" });
  } catch {
    // Deno and Node.js can deny a program its files.
  }
  return exists;
}

/** It ends before the program answers another request. */
export async function claimUnlessPlain(): Promise<void> {
  if (agentsFile() && !(await isPlain(process.argv[1]).catch(() => false))) await claim(false);
}
