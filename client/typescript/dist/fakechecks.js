"use strict";
// Refuses for a FakeClient what every producer refuses, and writes options as a producer does.
Object.defineProperty(exports, "__esModule", { value: true });
exports.expiry = exports.isAhead = void 0;
exports.demand = demand;
exports.timeOf = timeOf;
exports.checkedOptions = checkedOptions;
exports.checkSchedule = checkSchedule;
const bytes_1 = require("./bytes");
const errors_1 = require("./errors");
const yearMs = 366 * 86_400_000;
const unitMs = { h: 3_600_000, m: 60_000, s: 1000, ms: 1, us: 1e-3, µs: 1e-3, ns: 1e-6 };
const cronRanges = [[0, 59], [0, 23], [1, 31], [1, 12], [0, 7]];
function demand(holds, name, value, wanted) {
    if (!holds)
        throw new errors_1.RefusedError(400, `${name} is ${JSON.stringify(value)}`, wanted);
}
/** Returns NaN for a text that is no duration. */
function durationMs(text) {
    if (!/^-?([\d.]+([nuµm]?s|m|h))+$/.test(text))
        return NaN;
    return [...text.matchAll(/([\d.]+)([^\d.]+)/g)].reduce((sum, [, n, unit]) => sum + Number(n) * unitMs[unit], 0) * (text.startsWith("-") ? -1 : 1);
}
/** Returns a time in UTC for a time or a duration. Such texts sort by their times. */
function timeOf(name, text) {
    const at = text.endsWith("Z") ? Date.parse(text) : Date.now() + durationMs(text);
    demand(at - Date.now() <= yearMs, name, text, "a time at most 366 days ahead");
    return new Date(at).toISOString();
}
const isAhead = (time = "") => time > new Date().toISOString();
exports.isAhead = isAhead;
const expiry = ({ startBy = "never", deadline = "never" }) => (startBy < deadline ? startBy : deadline);
exports.expiry = expiry;
function checkedOptions(sent) {
    const options = { ...sent };
    for (const name of ["runAt", "startBy", "deadline"])
        if (sent[name])
            options[name] = timeOf(name, sent[name]);
    for (const name of ["group", "uniqueKey", "tag", "after"]) {
        if (sent[name] === undefined)
            continue;
        const text = (options[name] = sent[name].trim());
        demand(text !== "" && (0, bytes_1.byteLength)(text) <= 128, name, text, "1 to 128 bytes of text");
    }
    const { priority, maxAttempts = 1, timeout, uniqueKey = "", tag, after = "", runAt = "" } = options;
    demand(/^(high|normal|low)$/i.test(priority ?? "low"), "priority", priority, "high, normal or low");
    demand(maxAttempts >= 1 && maxAttempts <= 1000, "maxAttempts", maxAttempts, "a whole number from 1 to 1000");
    demand(!uniqueKey.startsWith("periodic:"), "uniqueKey", uniqueKey, 'one that does not begin with "periodic:"');
    demand(after !== tag, "after", after, "another tag than the job's own, or it would never run");
    demand(!(durationMs(after) > 0), "after", after, "a tag, or a time in runAt");
    demand((0, exports.expiry)(options) > runAt, "the job's last time to start", (0, exports.expiry)(options), "a time after the run-at time");
    if (timeout) {
        const seconds = durationMs(timeout) / 1000;
        demand(seconds >= 1 && seconds <= 168 * 3600, "timeout", timeout, "a duration from 1s to 168h");
        options.timeout = `${Math.floor(seconds / 3600)}h${Math.floor(seconds / 60) % 60}m${seconds % 60}s`.replace(/^0h(0m)?/, "");
    }
    return options;
}
function checkSchedule({ cron = "", every, timeZone }) {
    if (every) {
        demand(durationMs(every) >= 1000 && durationMs(every) <= yearMs, "every", every, "a duration from 1s to 366 days");
        demand(!timeZone, "timeZone", timeZone, "none, because every follows real time");
    }
    else if (!/^@(hourly|daily|midnight|weekly|monthly|yearly|annually)$/i.test(cron.trim())) {
        const fields = cron.trim().split(/\s+/);
        demand(fields.length === 5, "cron", cron, "five fields, from the minute to the day of the week");
        for (const [i, [least, most]] of cronRanges.entries()) {
            const numbers = [...fields[i].replace(/[/#]\d+/g, "").matchAll(/\d+/g)].map(Number);
            demand(numbers.every((each) => each >= least && each <= most), "a field of cron", fields[i], `numbers from ${least} to ${most}`);
        }
    }
}
