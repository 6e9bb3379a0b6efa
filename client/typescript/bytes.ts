// Converts between text and bytes, and joins bytes.

export type Bytes = Uint8Array<ArrayBuffer>;

declare const Buffer: { byteLength(text: string): number } | undefined;

let decoder: TextDecoder | undefined;

export const encode = (text: string) => new TextEncoder().encode(text);
export const decode = (bytes: Uint8Array) => (decoder ??= new TextDecoder()).decode(bytes);

/** Returns the number of bytes, which for a text are those of UTF-8. */
export function byteLength(body: string | Uint8Array): number {
  if (typeof body !== "string") return body.length;
  return typeof Buffer === "undefined" ? encode(body).length : Buffer.byteLength(body);
}

export function latin1(bytes: Uint8Array): string {
  let text = "";
  for (let i = 0; i < bytes.length; i += 4096) text += String.fromCharCode(...bytes.subarray(i, i + 4096));
  return text;
}

export function concat(chunks: Uint8Array[]): Bytes {
  const all = new Uint8Array(chunks.reduce((size, chunk) => size + chunk.length, 0));
  let at = 0;
  for (const chunk of chunks) {
    all.set(chunk, at);
    at += chunk.length;
  }
  return all;
}

/** Undoes latin1. */
export const fromLatin1 = (text: string): Bytes => Uint8Array.from(text, (each) => each.charCodeAt(0));
