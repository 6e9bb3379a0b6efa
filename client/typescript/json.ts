// Encodes the JSON of bodies and of results. A value that JSON cannot hold in full is refused.

/** Unlike instanceof, it also knows the values of another realm. */
export const typeOf = (value: unknown) => Object.prototype.toString.call(value).slice(8, -1);

const refuse = (what: string): never => {
  throw new TypeError(`JSON has no ${what}`);
};

/** Returns the value as JSON, or throws a TypeError. In a body, a typed array is an object by its indexes, as handlers expect it. */
export function toJson(value: unknown, use: "body" | "result"): string {
  function replace(this: Record<string, unknown>, key: string, part: unknown): unknown {
    if (typeof part === "number" && !Number.isFinite(part)) refuse(`number ${part}`);
    if (part === null && this[key] !== null && typeOf(this[key]) === "Date") refuse("Invalid Date");
    if ((typeof part === "function" || typeof part === "symbol") && Array.isArray(this)) refuse(`value of the type ${typeOf(part)}`);
    if (typeof part !== "object" || part === null || Array.isArray(part)) return part;
    return use === "body" && ArrayBuffer.isView(part) && typeOf(part) !== "DataView" ? part : convert(part);
  }
  return (JSON.stringify(value, replace) as string | undefined) ?? refuse(`value of the type ${typeOf(value)}`);
}

/** Converts or refuses the objects that JSON.stringify would silently turn into {}. */
function convert(value: object): unknown {
  const prototype = Object.getPrototypeOf(value) as object | null;
  if (prototype === Object.prototype || prototype === null) return value;
  const type = typeOf(value);
  if (type === "Map") return ofMap(value as Map<unknown, unknown>);
  if (type === "Set" || type.endsWith("Array")) return [...(value as Iterable<unknown>)];
  if (type === "Number" && !Number.isFinite(Number(value))) refuse(`number ${Number(value)}`);
  if (type === "Number" || type === "String" || type === "Boolean") return value;
  if (type === "Promise") refuse("value of the type Promise; an await may be missing");
  if (type === "Error") refuse("value of the type Error");
  if (Object.keys(value).length === 0 && (type !== "Object" || hasPrivateFields(prototype))) {
    refuse(`value of the type ${type === "Object" ? value.constructor.name : type}`);
  }
  return value;
}

function hasPrivateFields(prototype: object | null): boolean {
  if (prototype === null || Object.getPrototypeOf(prototype) === null) return false;
  const hasGetter = Object.values(Object.getOwnPropertyDescriptors(prototype)).some((property) => property.get);
  return hasGetter || String(prototype.constructor).includes("this.#") || hasPrivateFields(Object.getPrototypeOf(prototype) as object | null);
}

function ofMap(map: Map<unknown, unknown>): object {
  const entries = [...map].map(([key, value]): [string, unknown] => {
    const name: unknown = typeOf(key) === "Date" ? (key as Date).toISOString() : key;
    if (typeof name === "symbol" || String(name).startsWith("[object ") && typeof name === "object") refuse(`key of the type ${typeOf(key)}`);
    return [String(name), value];
  });
  const converted = Object.fromEntries(entries);
  return Object.keys(converted).length === entries.length ? converted : refuse("place for two keys of a Map that are equal as strings");
}
