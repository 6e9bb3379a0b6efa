/** Unlike instanceof, it also knows the values of another realm. */
export declare const typeOf: (value: unknown) => string;
/** Returns the value as JSON, or throws a TypeError. In a body, a typed array is an object by its indexes, as handlers expect it. */
export declare function toJson(value: unknown, use: "body" | "result"): string;
