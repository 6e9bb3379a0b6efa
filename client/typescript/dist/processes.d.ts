/** A ChildProcess. Its method spawn gets the options of each function of node:child_process that does not block. */
export interface Child {
    pid?: number;
    killed?: boolean;
    stdin?: {
        unref?(): unknown;
    } | null;
    spawn(options: {
        envPairs?: string[];
    }): unknown;
    once(event: "exit", listener: () => void): void;
}
/** Some processes and their descendants. */
export declare class Family {
    #private;
    /** Takes a child before it starts. */
    add(child: Child): void;
    /** Returns the running members, parents first. They are remembered, because their parents may end before them. */
    find(): Promise<number[]>;
    /** Sends SIGTERM, and SIGKILL in a later call. It returns the ids and names of the members that were still running. If there is one, it first calls before. */
    end(before: () => void): Promise<string[]>;
}
