/** Creates the agent's file, and returns whether it exists. Without it, the agent posts jobs to PORT. */
export declare function claim(): Promise<boolean>;
/** Reads the main module, and the files that it leads to by relative paths. It ends before the program answers another request. */
export declare function claimIfServeIsUsed(): Promise<void>;
