import { RefusedError } from "./errors";
import type { JobInfo, Receipt } from "./types";
/** One JSON object of an answer. Any field can be absent until `names` or `refuses` has checked it. */
export type Reply = JobInfo & Partial<Receipt> & {
    status: number;
    error: string;
    wanted: string;
    line?: number;
    unreadFrom?: number;
};
export declare function parse(text: string): Reply | undefined;
export declare const names: (reply: Reply, id: string) => boolean;
export declare const refuses: (reply: Reply) => boolean;
export declare function refusal(status: number, { error, wanted, ...rest }: Reply): RefusedError;
