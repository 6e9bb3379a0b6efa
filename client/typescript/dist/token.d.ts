/** Returns the first line that is neither empty nor a comment. */
export declare function parseToken(source: string, text: string): string;
export declare function readToken(path: string): Promise<string>;
