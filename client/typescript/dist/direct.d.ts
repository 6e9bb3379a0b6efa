import type { Exchange, Request } from "./exchange";
export type Direct = (request: Request, received: (chunk: Uint8Array) => void) => Exchange;
/** Returns a function that makes requests below a URL. */
export declare function directTo(url: string): Promise<Direct>;
