"use strict";
// Checks the arguments of calls. An invalid one is a TypeError.
Object.defineProperty(exports, "__esModule", { value: true });
exports.pathOf = exports.is = exports.optionNames = void 0;
exports.need = need;
exports.checkFields = checkFields;
exports.signalOf = signalOf;
exports.checkNewId = checkNewId;
exports.entryPath = entryPath;
exports.lanePath = lanePath;
exports.queryOf = queryOf;
exports.checkValue = checkValue;
exports.checkHeaders = checkHeaders;
exports.checkOption = checkOption;
const textOptions = ["priority", "group", "lane", "uniqueKey", "tag", "after"];
exports.optionNames = ["runAt", "startBy", "deadline", "timeout", "maxAttempts", ...textOptions];
const selectors = ["state", "prefix", "group", "kind", "lane", "tag"];
function need(condition, message) {
    if (!condition)
        throw new TypeError(message);
}
/** Unlike instanceof, it also knows the values of another realm, such as Jest's. */
const is = (value, type) => Object.prototype.toString.call(value) === `[object ${type}]`;
exports.is = is;
function checkFields(what, value, known) {
    need((0, exports.is)(value, "Object"), `${what} must be a plain object`);
    const unknown = Object.keys(value).find((name) => !known.includes(name));
    if (unknown !== undefined)
        throw new TypeError(`unknown field "${unknown}" in ${what}; wanted only ${known.join(", ")}`);
}
function signalOf(options = {}) {
    checkFields("the call's options", options, ["signal"]);
    need(!options.signal || (0, exports.is)(options.signal, "AbortSignal"), "signal must be an AbortSignal");
    return options.signal;
}
function checkId(id) {
    need(typeof id === "string", `an id must be a string, not ${typeof id}`);
    need(!/^$|(^|\/)\.\.?(\/|$)|\p{Surrogate}/u.test(id), `the id is ${JSON.stringify(id)}; wanted one that is not empty, and has no path segment "." or ".."`);
    return id;
}
/** A stored job can have an id with outer spaces, so only a submission refuses it. */
function checkNewId(id) {
    need(!/^ | $/.test(checkId(id)), `the id is ${JSON.stringify(id)}; wanted one without outer spaces, which would not reach the handler`);
    return id;
}
const pathOf = (id) => `/v1/jobs/${encodeURIComponent(checkId(id))}`;
exports.pathOf = pathOf;
function entryPath(name) {
    need(typeof name === "string", `the name of a periodic entry must be a string, not ${typeof name}`);
    need(/^[A-Za-z\d][\w.:-]{0,99}$/.test(name), `the name of the periodic entry is ${JSON.stringify(name.slice(0, 110))}; ` +
        "wanted 1 to 100 letters, digits, dashes, dots, colons or underscores, beginning with a letter or digit");
    return `/v1/periodic/${name}`;
}
function lanePath(name) {
    need(/^[A-Za-z\d][\w.-]{0,62}$/.test(checkValue("the lane", name)), `the lane is ${JSON.stringify(name.slice(0, 70))}; ` +
        "wanted 1 to 63 letters, digits, dashes, dots or underscores");
    return `/v1/lanes/${name}`;
}
/** Refuses undefined, because leaving it out would select more jobs than the caller has meant. */
function queryOf(selection, { changes = false } = {}) {
    checkFields("a selection", selection, changes ? selectors : [...selectors, "from", "to"]);
    const fields = Object.entries(selection).map(([name, value]) => {
        const isTime = (name === "from" || name === "to") && (0, exports.is)(value, "Date");
        need(!isTime || !Number.isNaN(Number(value)), `${name} is an Invalid Date`);
        return [name, isTime ? value.toISOString() : checkValue(name, value)];
    });
    for (const [name, value] of fields)
        need(value.trim() !== "", `${name} is empty; wanted a value, or no such field`);
    need(!changes || fields.length > 0, `the selection is empty; wanted at least one of ${selectors.join(", ")}`);
    need(!changes || selection.state !== "all", 'the state is "all", but finished jobs cannot be changed; wanted one state, or none');
    return new URLSearchParams(fields);
}
/** Checks a header's value. The errors do not quote it, because it may be a secret. */
function checkValue(name, value) {
    need(typeof value === "string", `${name} must be a string, not ${typeof value}`);
    need(!/[^\t -~\x80-\u{10ffff}]|\p{Surrogate}/u.test(value), `${name} has a control character or a lone surrogate; wanted one line of text`);
    return value;
}
function checkHeaders(headers = {}) {
    need((0, exports.is)(headers, "Object"), "headers must be a plain object");
    const checked = new Map();
    for (const [name, value] of Object.entries(headers)) {
        need(/^[\w!#$%&'*+.^`|~-]+$/.test(name) && !checked.has(name.toLowerCase()), "a header name is invalid or repeated; wanted ASCII letters, digits and hyphens");
        checked.set(name.toLowerCase(), checkValue(`the header ${name}`, value));
    }
    return Object.fromEntries(checked);
}
function checkOption(name, value) {
    if (textOptions.some((option) => option === name))
        return checkValue(name, value);
    if (name === "maxAttempts") {
        need(Number.isInteger(value), "maxAttempts must be an integer");
        return value;
    }
    const isTime = name === "runAt" || name === "startBy" || name === "deadline";
    if (isTime && (0, exports.is)(value, "Date")) {
        need(!Number.isNaN(Number(value)), `${name} is an Invalid Date`);
        return value.toISOString();
    }
    need(typeof value === "string" && /^-?(\d+(\.\d+)?([nuµm]?s|m|h))+$/.test(value), `${name} must be ${isTime ? "a Date or " : ""}a duration such as "90s" or "1h30m"`);
    return value;
}
