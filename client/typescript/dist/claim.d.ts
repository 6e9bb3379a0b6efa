/** Creates the agent's file, and returns whether it exists. An empty one counts only if the pool's path is /. */
export declare function claim(certain?: boolean): Promise<boolean>;
/** It ends before the program answers another request. */
export declare function claimUnlessPlain(): Promise<void>;
