// Finds and ends the processes that a job has started, and theirs.

import { builtin } from "./builtin";

declare const process: { platform: string; kill(pid: number, signal: string): void };

type Files = { readdirSync(path: string): string[]; readFileSync(path: string, encoding: "latin1"): string };
type Programs = { execFileSync(file: string, args: string[], options: { encoding: "latin1" }): string };
/** start tells the processes of one id apart. */
type Table = Map<number, { parent: number; start: string }>;

/** A ChildProcess. Its method spawn gets the options of each function of node:child_process that does not block. */
export interface Child {
  pid?: number;
  killed?: boolean;
  stdin?: { unref?(): unknown } | null;
  spawn(options: { envPairs?: string[] }): unknown;
  once(event: "exit", listener: () => void): void;
}

const markName = "STARTED_BY_WORKPULL_JOB"; // a variable, by which a process is still known after its parent has ended
const killAfterMs = 5000; // from SIGTERM to SIGKILL

/** Some processes and their descendants. */
export class Family {
  readonly #mark = `${markName}=${Date.now()}${Math.random()}.`; // a child's number follows
  readonly #services = new Set<string>(); // the marks of children that serve all jobs
  readonly #children = new Set<Child>();
  readonly #known = new Map<number, string>(); // the start of each process that was found
  readonly #terminated = new Set<number>();
  #killAt = Infinity;
  #count = 0;

  /** Takes a child before it starts. */
  add(child: Child): void {
    const [spawn, mark] = [child.spawn.bind(child), this.#mark + ++this.#count];
    child.spawn = (options) => {
      options.envPairs?.push(mark);
      const failure = spawn(options);
      if (child.pid) this.#children.add(child);
      this.#spareIfService(child, mark);
      return failure;
    };
    child.once("exit", () => this.#children.delete(child));
  }

  /** A library such as esbuild starts a service at its first call. It unrefs the service's input, so that the program can still end. */
  #spareIfService(child: Child, mark: string): void {
    const { stdin } = child;
    const unref = stdin?.unref?.bind(stdin);
    if (!stdin || !unref) return;
    stdin.unref = () => {
      this.#children.delete(child);
      this.#services.add(mark);
      return unref();
    };
  }

  /** Returns the running members, parents first. They are remembered, because their parents may end before them. */
  async find(): Promise<number[]> {
    const files = (await builtin("node:fs")) as Files;
    const table = process.platform === "linux" ? readProc(files) : readPs((await builtin("node:child_process")) as Programs);
    const own = new Set([...this.#children].map((child) => child.pid));
    const isMarked = (pid: number) => read(files, pid, "environ").split("\0").some((each) => each.startsWith(this.#mark) && !this.#services.has(each));
    const isMember = (pid: number, start: string) => own.has(pid) || this.#known.get(pid) === start || isMarked(pid);
    const found = new Set([...table].filter(([pid, { start }]) => isMember(pid, start)).map(([pid]) => pid));
    for (let before = 0; before < found.size; ) {
      before = found.size;
      for (const [pid, { parent }] of table) if (found.has(parent)) found.add(pid);
    }
    for (const [pid, { start }] of table) if (found.has(pid)) this.#known.set(pid, start);
    return [...found];
  }

  /** Sends SIGTERM, and SIGKILL in a later call. It returns the ids and names of the members that were still running. If there is one, it first calls before. */
  async end(before: () => void): Promise<string[]> {
    const files = (await builtin("node:fs")) as Files;
    const found = await this.find();
    const names = found.map((pid) => `${pid} ${read(files, pid, "comm")}`.trim());
    if (found.length === 0) return names;
    before();
    this.#killAt = Math.min(this.#killAt, performance.now() + killAfterMs);
    for (const pid of found) {
      try {
        if (performance.now() >= this.#killAt) process.kill(pid, "SIGKILL");
        else if (!this.#terminated.has(pid)) process.kill(pid, "SIGTERM");
      } catch {
        // It has just ended, or belongs to another user.
      }
      this.#terminated.add(pid);
    }
    return names;
  }
}

function read(files: Files, pid: number | string, name: string): string {
  try {
    return files.readFileSync(`/proc/${pid}/${name}`, "latin1");
  } catch {
    return "";
  }
}

/** A zombie with several threads is still running. */
function readProc(files: Files): Table {
  const table: Table = new Map();
  for (const pid of files.readdirSync("/proc").filter((name) => /^\d+$/.test(name))) {
    const stat = read(files, pid, "stat");
    const fields = stat.slice(stat.lastIndexOf(")") + 2).split(" ");
    if (stat && (fields[0] !== "Z" || Number(fields[17]) > 1)) table.set(Number(pid), { parent: Number(fields[1]), start: fields[19] });
  }
  return table;
}

function readPs(programs: Programs): Table {
  const rows = programs.execFileSync("ps", ["-A", "-o", "pid=,ppid=,stat=,lstart="], { encoding: "latin1" }).matchAll(/^ *(\d+) +(\d+) +[^Z ]\S* +(.*)$/gm);
  return new Map([...rows].map(([, pid, parent, start]) => [Number(pid), { parent: Number(parent), start }]));
}
