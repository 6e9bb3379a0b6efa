/** Unlike instanceof, it also knows the values of another realm. */
export declare const typeOf: (value: unknown) => string;
/** Like JSON.parse, but throws a RangeError for an integer that would become another one, such as an id of 64 bits. */
export declare function fromJson(text: string): unknown;
/** Returns the value as JSON, or throws a TypeError. In a body, a typed array is an object by its indexes, as handlers expect it. */
export declare function toJson(value: unknown, use: "body" | "result"): string;
