export type Bytes = Uint8Array<ArrayBuffer>;
export declare const encode: (text: string) => Uint8Array<ArrayBuffer>;
export declare const decode: (bytes: Uint8Array) => string;
/** Returns the number of bytes, which for a text are those of UTF-8. */
export declare function byteLength(body: string | Uint8Array): number;
export declare function latin1(bytes: Uint8Array): string;
export declare function concat(chunks: Uint8Array[]): Bytes;
/** Undoes latin1. */
export declare const fromLatin1: (text: string) => Bytes;
