import type { JobInfo, Periodic } from "./types";
export type Options = Pick<JobInfo, "runAt" | "startBy" | "deadline" | "timeout" | "maxAttempts" | "priority" | "group" | "lane" | "uniqueKey" | "tag" | "after">;
export declare function demand(holds: boolean, name: string, value: unknown, wanted: string): void;
/** Returns a time in UTC for a time or a duration. Such texts sort by their times. */
export declare function timeOf(name: string, text: string): string;
export declare const isAhead: (time?: string) => boolean;
export declare const expiry: ({ startBy, deadline }: Options) => string;
export declare function checkedOptions(sent: Options): Options;
export declare function checkSchedule({ cron, every, timeZone }: Pick<Periodic, "cron" | "every" | "timeZone">): void;
