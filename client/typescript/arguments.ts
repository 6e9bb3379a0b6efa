// Checks the arguments of calls. An invalid one is a TypeError.

import type { CallOptions, Search } from "./types";

const textOptions = ["priority", "group", "lane", "uniqueKey", "tag", "after"] as const;
export const optionNames = ["runAt", "startBy", "deadline", "timeout", "maxAttempts", ...textOptions] as const;
const selectors = ["state", "prefix", "group", "kind", "lane", "tag"];

export function need(condition: boolean, message: string): asserts condition {
  if (!condition) throw new TypeError(message);
}

/** Unlike instanceof, it also knows the values of another realm, such as Jest's. */
export const is = (value: unknown, type: string) => Object.prototype.toString.call(value) === `[object ${type}]`;

export function checkFields(what: string, value: object, known: string[]): void {
  need(is(value, "Object"), `${what} must be a plain object`);
  const unknown = Object.keys(value).find((name) => !known.includes(name));
  if (unknown !== undefined) throw new TypeError(`unknown field "${unknown}" in ${what}; wanted only ${known.join(", ")}`);
}

export function signalOf(options: CallOptions = {}): AbortSignal | undefined {
  checkFields("the call's options", options, ["signal"]);
  need(!options.signal || is(options.signal, "AbortSignal"), "signal must be an AbortSignal");
  return options.signal;
}

function checkId(id: string): string {
  need(typeof id === "string", `an id must be a string, not ${typeof id}`);
  need(!/^$|(^|\/)\.\.?(\/|$)|\p{Surrogate}/u.test(id),
    `the id is ${JSON.stringify(id)}; wanted one that is not empty, and has no path segment "." or ".."`);
  return id;
}

/** A stored job can have an id with outer spaces, so only a submission refuses it. */
export function checkNewId(id: string): string {
  need(!/^ | $/.test(checkId(id)), `the id is ${JSON.stringify(id)}; wanted one without outer spaces, which would not reach the handler`);
  return id;
}

export const pathOf = (id: string) => `/v1/jobs/${encodeURIComponent(checkId(id))}`;

export function entryPath(name: string): string {
  need(typeof name === "string", `the name of a periodic entry must be a string, not ${typeof name}`);
  need(/^[A-Za-z\d][\w.:-]{0,99}$/.test(name), `the name of the periodic entry is ${JSON.stringify(name.slice(0, 110))}; ` +
    "wanted 1 to 100 letters, digits, dashes, dots, colons or underscores, beginning with a letter or digit");
  return `/v1/periodic/${name}`;
}

export function lanePath(name: string): string {
  need(/^[A-Za-z\d][\w.-]{0,62}$/.test(checkValue("the lane", name)), `the lane is ${JSON.stringify(name.slice(0, 70))}; ` +
    "wanted 1 to 63 letters, digits, dashes, dots or underscores");
  return `/v1/lanes/${name}`;
}

/** Refuses undefined, because leaving it out would select more jobs than the caller has meant. */
export function queryOf(selection: Search, { changes = false } = {}): URLSearchParams {
  checkFields("a selection", selection, changes ? selectors : [...selectors, "from", "to"]);
  const fields = Object.entries(selection).map(([name, value]) => {
    const isTime = (name === "from" || name === "to") && is(value, "Date");
    need(!isTime || !Number.isNaN(Number(value)), `${name} is an Invalid Date`);
    return [name, isTime ? (value as Date).toISOString() : checkValue(name, value)];
  });
  for (const [name, value] of fields) need(value.trim() !== "", `${name} is empty; wanted a value, or no such field`);
  need(!changes || fields.length > 0, `the selection is empty; wanted at least one of ${selectors.join(", ")}`);
  need(!changes || selection.state !== "all", 'the state is "all", but finished jobs cannot be changed; wanted one state, or none');
  return new URLSearchParams(fields);
}

/** Checks a header's value. The errors do not quote it, because it may be a secret. */
export function checkValue(name: string, value: unknown): string {
  need(typeof value === "string", `${name} must be a string, not ${typeof value}`);
  need(!/[^\t -~\x80-\u{10ffff}]|\p{Surrogate}/u.test(value), `${name} has a control character or a lone surrogate; wanted one line of text`);
  return value;
}

export function checkHeaders(headers: Record<string, string> = {}): Record<string, string> {
  need(is(headers, "Object"), "headers must be a plain object");
  const checked = new Map<string, string>();
  for (const [name, value] of Object.entries(headers)) {
    need(/^[\w!#$%&'*+.^`|~-]+$/.test(name) && !checked.has(name.toLowerCase()),
      "a header name is invalid or repeated; wanted ASCII letters, digits and hyphens");
    checked.set(name.toLowerCase(), checkValue(`the header ${name}`, value));
  }
  return Object.fromEntries(checked);
}

export function checkOption(name: (typeof optionNames)[number] | "every", value: unknown): string | number {
  if (textOptions.some((option) => option === name)) return checkValue(name, value);
  if (name === "maxAttempts") {
    need(Number.isInteger(value), "maxAttempts must be an integer");
    return value as number;
  }
  const isTime = name === "runAt" || name === "startBy" || name === "deadline";
  if (isTime && is(value, "Date")) {
    need(!Number.isNaN(Number(value)), `${name} is an Invalid Date`);
    return (value as Date).toISOString();
  }
  need(typeof value === "string" && /^-?(\d+(\.\d+)?([nuµm]?s|m|h))+$/.test(value),
    `${name} must be ${isTime ? "a Date or " : ""}a duration such as "90s" or "1h30m"`);
  return value;
}
