/** Returns a module of Node.js. Bundlers must not see its name. Jest lacks import, and Node before 20.16 getBuiltinModule. */
export declare function builtin(name: string): Promise<unknown>;
