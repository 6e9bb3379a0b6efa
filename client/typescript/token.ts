// Reads bearer tokens.

import { need } from "./arguments";
import { decode } from "./bytes";
import { WorkpullError } from "./errors";
import { builtin } from "./builtin";

const maxToken = 8 << 10;
const maxTokenFile = 64 << 10;

/** Returns the first line that is neither empty nor a comment. */
export function parseToken(source: string, text: string): string {
  const token = text.split("\n").map((line) => line.trim()).find((line) => line && !line.startsWith("#")); // trim also drops a BOM
  need(token !== undefined, `${source} is empty; wanted a ServiceAccount token or an API key`);
  need(token.length <= maxToken && !/[^!-~]/.test(token),
    `${source} is invalid; wanted at most 8 KiB of ASCII, without spaces or "Bearer", and not UTF-16`);
  return token;
}

type Files = { stat(path: string): Promise<{ size: number; isFile(): boolean }>; readFile(path: string): Promise<Uint8Array> };

export async function readToken(path: string): Promise<string> {
  try {
    const files = (await builtin("node:fs/promises")) as Files;
    const info = await files.stat(path);
    need(info.isFile() && info.size <= maxTokenFile, "the token file is invalid; wanted a regular file of at most 64 KiB");
    return parseToken("the token file", decode(await files.readFile(path)));
  } catch (error) {
    const { code, message } = error as Error & { code?: string }; // Node's message has the path, which may be a token in the wrong option
    throw new WorkpullError(code ? `the token file cannot be read: ${code}` : message);
  }
}
