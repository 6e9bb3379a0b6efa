// Hides the secrets in errors. The Go package internal/mask explains the rules, and has the cases that test them.

import { builtin } from "./builtin";

declare const process: { env: Record<string, string | undefined> };

const shortest = 6; // characters of a known secret
const raw = String.raw;

const name = raw`(?:password|passwd|passphrase|pwd|[_-]pass|secret|token|authorization|cookie|(?:api|access|account|auth|private|secret|subscription)[_-]?key)`;
const password = "(?:password|passwd|passphrase|pwd)";
const strongName = `(?:${password}|secret|(?:api|access|auth|private|secret)[_-]?(?:key|token))`;
const nextLine = raw`:(?: [|>]-?)?[ \t]{0,20}\r?\n[ \t]{1,20}`;
const letter = raw`[^\s"'\\.,;:=*()<\[\]{}]`;
const moreWords = `(?: ${letter}{1,30}){1,11}`;
const phraseEnd = raw`\.?(?:[\r\n,;)\]}"']|$)`;
const prose = "(?:a|an|the|is|are|was|has|have|be|not?|too|must|should|can|could|does|did|may|will|of|to|for|in|at|or|bad|error|field|value|characters?" +
  "|required|missing|invalid|expired|failed|denied|refused|rejected|incorrect|wrong|unknown|expected|unexpected|cannot|empty|exceeded|closed|reset|unavailable)";
const assigned = raw`\\?["']? ?(?:=>|[:=]) ?b?`;
const word = raw`[^\s"']*[^\s"'\\.,:;)\]}]`;
const sign = raw`[\w+/=.~!@#$%^&*-]`;
const mixed = raw`(?:[a-z]\d|\d[a-z])`;
const random = `(?:${sign}{4,}${mixed}|${sign}*${mixed}${sign}{4})(?:${word})?`;
const next = raw`(?:\\?["'], ?\\?["']| ["']?)`;
const plain = raw`(?:[a-z]{1,12}|v?\d{1,4})(?:[_.:/-](?:[a-z]{1,12}|v?\d{1,4}))*`;

const rule = (before: string, secret: string, after = "") => new RegExp(`(${before})(${secret})(${after})`, "gi");

const urlPassword = rule(raw`://[^\s"/:\[]*:`, raw`[^\s"/]+|\d*[^\s"/\d][^\s":]*`, "@");
const rules = [
  urlPassword,
  rule("https?://", raw`[\w.~%-]{20,}`, raw`(?::[^\s/@]*)?@`),
  rule("(?:nonnumeric port|with base 10): '", raw`[^\s']+`, "@"),
  rule(raw`header value:? b?'|headers\.(?:append|set): "`, raw`[^'"\n]+`),
  rule(raw`\w:`, raw`[^\s:]+`, raw`@tcp\(`),
  rule(raw`(?:\?|(?:(?:^|[ "'(])[a-z]{1,2})?&(?:amp;)?|\\u0026)[\w.%\[\]-]+=`, raw`[^\s"'&<>\\]*[^\s"'&<>\\.,:;)\]}]`),
  rule(raw`authorization\W{1,6}(?:basic|bearer|token) `, word),
  rule("bearer ", raw`[\w+/=.~-]{16,}|${random}`),
  rule(`${name}${assigned}"`, raw`(?:[^"\\\n]|\\.){3,}`),
  rule(`${name}${assigned}'`, raw`(?:[^'\\\n]|\\.){3,}`),
  rule(raw`${name}${assigned}\\["']`, raw`[^\\\n]{3,}`),
  rule(`${name}=`, raw`[^\s"'\\>](?:${word})?`),
  rule(raw`(?:^|[\n{,:])[ \t]{0,20}[\w.-]{0,30}${password}(?::[ \t]{1,20}|${nextLine})`, `${letter}{1,30}${moreWords}`, phraseEnd),
  rule(raw`${password}:[ \t]{1,20}`, `${letter}{6,30}${moreWords}`, phraseEnd),
  rule(`${strongName}${nextLine}["']?`, raw`[^\s"']{2,200}[^\s"':]`, raw`["']?(?:[\r\n]|$)`),
  rule(raw`<[\w:.-]{0,30}${name}(?: [^<>]{0,200})?>`, raw`(?:<!\[CDATA\[)?[^<]+`, raw`</[\w:.-]{0,30}${name}`),
  rule(raw`\(b?["'][\w-]{0,30}${name}["'], ?b?["']`, raw`[^"'\n]{3,}`, raw`["']\)`),
  rule(`${name}(?::| =) ?`, random),
  rule(raw`${strongName}:[ \t]{1,20}`, raw`[^\s"']{5}${word}`),
  rule(raw`${name}:\[?`, raw`[^\s"'\\:/\[\]{}](?:${word})?`),
  rule(raw`${name}(?::| {1,20}=)[ \t]{1,20}`, raw`[^\s"'\\,;:()<\[\]{}]{2,64}[^\s"'\\,;:()<\[\]{}.]`, raw`${phraseEnd}| \w{1,30}[:=]`),
  rule(raw`${name}(?::| =)?[ \t]{1,20}`, raw`[a-z\d]{20}[\w+/=-]*`),
  rule(`-pass(?:in|out|word)?${next}pass:`, word),
  rule(raw`jdbc:oracle:\w{1,10}:[^\s/@:]{1,128}/`, raw`[^\s@:]+`, "@"),
  rule(raw`--[\w-]{0,30}${name}${next}`, raw`[^\s"'-][^\s"']{2}${word}`),
  rule(raw`(?:mysql|mariadb|mongo|sshpass|sqlcmd|login)[^\n]{0,200}?[ "']-p${next}?`, word),
  rule(raw`redis-cli[^\n]{0,200}?[ "']-a${next}|curl[^\n]{0,200}?[ "'](?:-[a-z]{0,5}u|--user)${next}[^\s"':]{0,100}:`, word),
  rule(raw`\.eyJ|\b(?:sk-|[sr]k_live_|gh[ps]_|github_pat_|glpat-|xox[bp]-|hooks\.slack\.com/services/|discord\.com/api/webhooks/|bot\d{6,12}:)`,
    raw`[\w./-]{15,}[\w-]`),
  rule("BEGIN [A-Z ]{0,20}PRIVATE KEY-----", raw`[\s\\\w+/=]{16,}`),
];
const harmless = new RegExp(raw`^(?:[ "'(]?[a-z]{1,2}&[a-z]=.*|token[=:]\d{1,5}|token eyj\w+|sk-${plain}` +
  raw`|[\s{,:]*[\w.-]*${password}:\s+(?:(?:\S+ )+${prose}(?: ${letter}+)*|${prose}${moreWords})${phraseEnd}` +
  raw`|\(.*, ?["'][a-z_]*(?:name|user|mail|login|password|token|secret|_key|_id|confirm|confirmation|required|missing)\d?["']\)` +
  raw`|[\w-]+(?::| =)\s*\[?(?:required|missing|invalid|expired|undefined|unknown|expected|cannot|failed|timeout|context|connection|permission|environment|variable|parameter|header|string` +
  raw`|incorrect|mismatch|malformed|revoked|unauthorized|forbidden|unexpected|secrets|empty|unset|wrong|null|none|nil|true|false|eof|basic|bearer|token)(?:\.?[\r\n,;)\]}\x22']?| \w+[:=]))$`, "i");
const plainValue = new RegExp(`^${plain}$`, "i");
const commonWord = new RegExp(`^(?:postgres|${name})$`, "i");
const secretVariable = /(?:password|passwd|passphrase|secret|token|(?:api|access|auth|private|secret|signing|encryption|master)_?key|_(?:pass|pwd|key_base|credentials|webhook|webhook_url))$/i;

let known: string[] | undefined;

/** Returns the secrets of the environment, the longest first. They are read at the first error, and so after a file .env. */
function inEnvironment(): string[] {
  const listed = process.env.WORKPULL_SECRET_VARIABLES?.split(",") ?? [];
  const values = Object.entries(process.env).flatMap(([variable, value = ""]) => {
    const suggested = secretVariable.test(variable) || (/_key$/i.test(variable) && !plainValue.test(value));
    const whole = listed.includes(variable) || (suggested && !/^\.{0,2}\/[a-z]+\//.test(value));
    return [...(whole ? value.split("\n").map((line) => line.trim()) : []), ...[...value.matchAll(urlPassword)].map((url) => url[2])];
  });
  return values.filter((value) => value.length >= shortest && !commonWord.test(value)).sort((a, b) => b.length - a.length);
}

/** Replaces the secrets with ***. Cut a text only after this. */
export function mask(text: string): string {
  for (const value of (known ??= inEnvironment())) text = text.replaceAll(value, "***");
  const hide = (found: string, before: string, _secret: string, after: string) => (harmless.test(found) ? found : `${before}***${after}`);
  return rules.reduce((masked, pattern) => masked.replace(pattern, hide), text);
}

/** Shows a value as console.error does, once loadInspect has ended. */
let inspect: (value: unknown) => string = String;

export const inspected = (value: unknown) => inspect(value);

export async function loadInspect(): Promise<void> {
  ({ inspect } = (await builtin("node:util")) as { inspect: typeof inspect });
}

/** Returns the exception, or a masked copy if it shows a secret, also in a property or a cause. */
export function withoutSecrets(error: unknown): unknown {
  const shown = inspect(error);
  const stack = mask(shown);
  if (stack === shown) return error;
  if (!(error instanceof Error)) return stack;
  const copy = Object.assign(new Error(mask(String(error.message))), { stack });
  return Object.defineProperty(copy, "name", { value: error.name });
}
