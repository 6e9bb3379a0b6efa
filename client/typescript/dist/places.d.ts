import { Temporary } from "./answer";
/** A call's turn in the queue for a place. It is released once, whether it has got the place or not. */
export type Claim = {
    granted: boolean;
    dismissed?: Temporary;
    wake?(): void;
};
/** Grants a number of places, in the order of the claims. */
export declare class Places {
    #private;
    readonly count: number;
    readonly slowMs: number;
    /** A failure after `slowMs` is slow. */
    constructor(count: number, slowMs?: number);
    get taken(): number;
    get waiting(): number;
    claim(): Claim;
    release(claim: Claim): void;
    /**
     * Runs a task in a place. The wait has no limit while the producer serves the others. If it has left them all waiting, the
     * queue shares their failure, or each of its calls would wait for its own time-out, in turn.
     */
    use<T>(signal: AbortSignal | undefined, task: () => Promise<T> | T): Promise<T>;
}
