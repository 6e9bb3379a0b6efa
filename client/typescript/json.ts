// Encodes and parses the JSON of bodies and of results. A value that would not arrive in full is refused.

/** Unlike instanceof, it also knows the values of another realm. */
export const typeOf = (value: unknown) => Object.prototype.toString.call(value).slice(8, -1);

class Refusal extends TypeError {}

const refuse = (what: string): never => {
  throw new Refusal(`JSON has no ${what}`);
};

/** Like JSON.parse, but throws a RangeError for an integer that would become another one, such as an id of 64 bits. */
export function fromJson(text: string): unknown {
  const value: unknown = JSON.parse(text);
  if (!/(?<![\d."])\d{16}/.test(text)) return value;
  for (const [digits] of text.replace(/\\./g, "").matchAll(/"[^"]*"|[\d.eE+-]+/g)) {
    const number = /^-?\d{16,}$/.test(digits) ? Number(digits) : undefined;
    if (number !== undefined && String(number) !== digits && !(Number.isFinite(number) && BigInt(number) === BigInt(digits))) {
      throw new RangeError(`the integer ${digits.slice(0, 100)} would become ${number}; wanted it as a string, or a parser of your own on text()`);
    }
  }
  return value;
}

/** Returns the value as JSON, or throws a TypeError. In a body, a typed array is an object by its indexes, as handlers expect it. */
export function toJson(value: unknown, use: "body" | "result"): string {
  let lastKey = "";
  function replace(this: Record<string, unknown>, key: string, part: unknown): unknown {
    lastKey = key;
    if (use === "body") { // in a result, JSON.stringify makes these null
      if ((typeof part === "number" || part instanceof Number) && !Number.isFinite(Number(part))) refuse(`number ${Number(part)}`);
      if (part === null && this[key] !== null && isInvalidDate(this[key])) refuse("Invalid Date");
    }
    if (typeof part !== "object" || part === null || Array.isArray(part)) return part;
    return use === "body" && ArrayBuffer.isView(part) && typeOf(part) !== "DataView" ? part : convert(part);
  }
  try {
    return JSON.stringify(value, replace) ?? refuse(`value of the type ${typeOf(value)}`);
  } catch (error) {
    if (error instanceof Refusal && lastKey) error.message += ` (at the key ${JSON.stringify(lastKey.slice(0, 100))})`;
    throw error;
  }
}

/** The value's toJSON has returned null. Luxon has the property isValid, and Moment and Day.js have the method. */
function isInvalidDate(value: unknown): boolean {
  const date = value as { isValid?: boolean | (() => boolean) };
  return typeOf(date) === "Date" || (typeof date.isValid === "function" ? date.isValid() : date.isValid) === false;
}

/** Converts or refuses the objects whose data JSON.stringify would silently leave out. */
function convert(value: object): unknown {
  const prototype = Object.getPrototypeOf(value) as object | null;
  if (typeof (value as Partial<PromiseLike<unknown>>).then === "function") refuse("value of the type Promise; an await may be missing");
  if (prototype === Object.prototype || prototype === null) return value;
  const type = typeOf(value);
  if (type === "Map") return ofMap(value as Map<unknown, unknown>);
  if (type === "Set" || type.endsWith("Array")) return [...(value as Iterable<unknown>)];
  if (type === "Number" || type === "String" || type === "Boolean") return value;
  if (type === "Error" || type.endsWith("Generator")) refuse(`value of the type ${type}`);
  const { has, shows } = privateFieldsOf(prototype);
  const hidesAll = Object.keys(value).length === 0 && (type !== "Object" || has || Reflect.ownKeys(value).length > 0 || Symbol.iterator in value || Symbol.asyncIterator in value);
  if (hidesAll || shows || "_readableState" in value) refuse(`value of the type ${type === "Object" ? value.constructor.name : type}`);
  return value;
}

/** Whether a class has private fields, and whether a getter shows one of them, which makes it part of the object's data. */
type PrivateFields = { has: boolean; shows: boolean };

const privateFields = new WeakMap<object, PrivateFields>();
const privateField = /this\.#|__classPrivateField|__private(Get|Add)/; // also as tsc and esbuild compile it for older engines
const plainGetter = /^[^{]*\{\s*return (this\.#[\w$]+|(__classPrivateFieldGet|__privateGet)\([^()]*\));?\s*\}$/;

function privateFieldsOf(prototype: object | null): PrivateFields {
  if (prototype === null || Object.getPrototypeOf(prototype) === null) return { has: false, shows: false };
  let fields = privateFields.get(prototype);
  if (!fields) {
    const inherited = privateFieldsOf(Object.getPrototypeOf(prototype) as object | null);
    const properties: { get?: unknown }[] = Object.values(Object.getOwnPropertyDescriptors(prototype));
    const shows = properties.some(({ get }) => plainGetter.test(String(get)));
    privateFields.set(prototype, (fields = { has: inherited.has || privateField.test(String(prototype.constructor)), shows: inherited.shows || shows }));
  }
  return fields;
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
