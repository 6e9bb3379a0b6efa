/** A ChildProcess. Its method spawn gets the options of each function of node:child_process that does not block. */
export interface Child {
    pid?: number;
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
    /** Sends SIGTERM, and SIGKILL in a later call. It returns whether a member was still running. */
    end(): Promise<boolean>;
}
