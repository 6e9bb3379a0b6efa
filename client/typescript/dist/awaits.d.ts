type Hooks = {
    init?(promise: object, parent?: object): void;
    before?(promise: object): void;
    after?(): void;
    settled?(promise: object): void;
};
type V8 = {
    promiseHooks?: {
        createHook(hooks: Hooks): () => void;
    };
};
/** depth is greater if the awaited promise is younger, as that of an inner function is. */
type Place = {
    depth: number;
    stack?: string;
};
/** The places at which one job waits. */
export declare class Awaits {
    readonly close: () => void;
    readonly places: Map<object, Place>;
    /** The job must call `close` once, at its end. */
    constructor(close: () => void);
    /** Returns them as the lines of a stack, the innermost first, without those of Node.js and of this package. */
    lines(): string[];
}
/**
 * Returns a function that makes the Awaits of a new job, unless there is no credit. Each await is noted in the Awaits
 * that `current` returns. While no job has any, promises are not followed, and cost nothing more.
 */
export declare function followAwaits(current: () => Awaits | undefined): Promise<() => Awaits | undefined>;
/** The work that a program begins when it shuts down, such as a flush. A connection that is merely open does not count. */
export declare class Cleanup {
    #private;
    readonly v8: V8;
    constructor(v8: V8);
    /** Counts what is awaited in this turn of the event loop, and whatever that leads to. */
    followThisTurn(): void;
    get waits(): boolean;
    get stalled(): boolean;
}
export declare const newCleanup: () => Promise<Cleanup>;
export {};
