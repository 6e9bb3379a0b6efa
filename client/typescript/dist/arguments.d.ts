import type { CallOptions, Search } from "./types";
export declare const optionNames: readonly ["runAt", "startBy", "deadline", "timeout", "maxAttempts", "priority", "group", "lane", "uniqueKey", "tag", "after"];
export declare function need(condition: boolean, message: string): asserts condition;
/** Unlike instanceof, it also knows the values of another realm, such as Jest's. */
export declare const is: (value: unknown, type: string) => boolean;
export declare function checkFields(what: string, value: object, known: string[]): void;
export declare function signalOf(options?: CallOptions): AbortSignal | undefined;
/** A stored job can have an id with outer spaces, so only a submission refuses it. */
export declare function checkNewId(id: string): string;
export declare const pathOf: (id: string) => string;
export declare function entryPath(name: string): string;
export declare function lanePath(name: string): string;
/** Refuses undefined, because leaving it out would select more jobs than the caller has meant. */
export declare function queryOf(selection: Search, { changes }?: {
    changes?: boolean | undefined;
}): URLSearchParams;
/** Checks a header's value. The errors do not quote it, because it may be a secret. */
export declare function checkValue(name: string, value: unknown): string;
export declare function checkHeaders(headers?: Record<string, string>): Record<string, string>;
export declare function checkOption(name: (typeof optionNames)[number] | "every", value: unknown): string | number;
