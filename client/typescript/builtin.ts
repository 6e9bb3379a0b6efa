// Loads the modules of Node.js.

declare const process: { getBuiltinModule?(name: string): unknown };

/** Returns a module of Node.js. Bundlers must not see its name. Jest lacks import, and Node before 20.16 getBuiltinModule. */
export async function builtin(name: string): Promise<unknown> {
  return process.getBuiltinModule?.(name) ?? (await import(/* webpackIgnore: true */ name));
}
