"use strict";
// Tests handlers, and code that submits jobs, without a producer. Bodies and results pass through the real encoder.
Object.defineProperty(exports, "__esModule", { value: true });
exports.FakeClient = void 0;
exports.runJob = runJob;
const bytes_1 = require("./bytes");
const client_1 = require("./client");
const received_1 = require("./received");
const run_1 = require("./run");
const states = { 200: "confirmed", 422: "dead", 429: "snoozed", 500: "failed", 503: "unavailable" };
const jobStates = { confirmed: "confirmed", failed: "dead", dead: "dead", snoozed: "delayed", unavailable: "delayed", canceled: "dropped" };
const stateOf = ({ outcome, running }) => (outcome ? jobStates[outcome.state] : running ? "running" : "waiting");
function infoOf(id, entry) {
    const [kind, group, lane] = ["header-kind", "group", "lane"].map((name) => entry.fields.get(`workpull-${name}`));
    return { id, state: stateOf(entry), reason: entry.outcome?.reason, kind, group, lane: lane === "default" ? undefined : lane };
}
function cancel(entry) {
    if (stateOf(entry) === "running")
        entry.running?.abort();
    else if (stateOf(entry) !== "confirmed")
        entry.outcome = { state: "canceled" };
}
/** Runs one attempt as serve does. */
async function runJob(handler, job, options = {}) {
    const producer = new FakeProducer();
    const { id } = await new client_1.Client("http://fake", { fetch: producer.fetch }).submit(job);
    return attempt(handler, producer.entries.get(id), { lastAttempt: job.maxAttempts === (options.attempt ?? 1), ...options });
}
async function attempt(handler, { fields, body }, { around, attempt = 1, lastAttempt, signal }) {
    const job = new received_1.ReceivedJob(new Map([...fields, ["workpull-attempt", String(attempt)], ["workpull-last-attempt", String(lastAttempt)]]), body);
    const [run, abort] = [await (0, run_1.runner)(handler, around), () => job.cancel()];
    signal?.addEventListener("abort", abort);
    if (signal?.aborted)
        abort();
    const { answer, error } = await run(job);
    signal?.removeEventListener("abort", abort);
    if (!answer.uninterrupted)
        return { state: "canceled", error };
    const bytes = typeof answer.body === "string" ? (0, bytes_1.encode)(answer.body) : (answer.body ?? new Uint8Array());
    const text = () => new TextDecoder().decode(bytes);
    if (answer.status !== 200)
        return { state: states[answer.status], reason: text(), error, seconds: answer.retryAfter };
    if (answer.resultError)
        return { state: "confirmed", reason: answer.resultError };
    return { state: "confirmed", result: { body: bytes, contentType: (bytes.length > 0 && answer.contentType) || "", text, json: () => JSON.parse(text()) } };
}
/**
 * Takes the place of a Client, and keeps the jobs in memory. It runs a job once, and ignores times, priorities and groups.
 * A job runs when its result is asked for, or in runAll. Both need the handler.
 * A job is in the lane that it names, and otherwise in the lane "default".
 */
class FakeClient extends client_1.Client {
    #producer;
    constructor(handler, options = {}) {
        const producer = new FakeProducer(handler, options.around);
        super("http://fake", { fetch: producer.fetch });
        this.#producer = producer;
    }
    /** Each new job, as a handler gets it. */
    get jobs() {
        return [...this.#producer.entries.values()].map(({ fields, body }) => new received_1.ReceivedJob(fields, body));
    }
    /** Runs the jobs that have not run, also those that they submit, and returns their outcomes. */
    async runAll() {
        const outcomes = [];
        for (const entry of this.#producer.entries.values())
            if (stateOf(entry) === "waiting")
                outcomes.push(await this.#producer.run(entry));
        return outcomes;
    }
}
exports.FakeClient = FakeClient;
/** Answers a Client's requests, so that its checks and errors are the real ones. */
class FakeProducer {
    handler;
    around;
    entries = new Map();
    constructor(handler, around) {
        this.handler = handler;
        this.around = around;
    }
    async run(entry) {
        if (!this.handler)
            throw new TypeError("this FakeClient has no handler; wanted new FakeClient(handler)");
        entry.running = new AbortController();
        return (entry.outcome = await attempt(this.handler, entry, { around: this.around, lastAttempt: true, signal: entry.running.signal }));
    }
    fetch = async (url, init) => {
        const { pathname, searchParams } = new URL(url);
        const [, , route, id, verb] = pathname.split("/").map(decodeURIComponent);
        const body = init.body;
        if (route === "batch")
            return this.#addLines(new TextDecoder().decode(body).trimEnd().split("\n").map((line) => JSON.parse(line)));
        if (id !== undefined)
            return this.#about(id, verb);
        if (route === "status")
            return Response.json({ error: "a FakeClient has no status", wanted: "count, or a mock of status" }, { status: 501 });
        if (route !== "jobs" || init.method === "GET")
            return this.#select(route, searchParams);
        const fromBytes = (text) => new TextDecoder().decode(Uint8Array.from(text, (each) => each.charCodeAt(0)));
        const fields = Object.entries(init.headers).map(([name, value]) => [name, fromBytes(value)]);
        const reply = this.#add(searchParams.get("id") ?? "", fields, body);
        return Response.json(reply, { status: reply.status });
    };
    #addLines(lines) {
        const replies = lines.map(({ id, contentType, header, group, lane, json, text, base64 }, i) => {
            const body = base64 === undefined ? (0, bytes_1.encode)(text ?? JSON.stringify(json)) : Uint8Array.from(atob(base64), (each) => each.charCodeAt(0));
            const fields = Object.entries(header).map(([name, value]) => [`workpull-header-${name}`, value]);
            if (group !== undefined)
                fields.push(["workpull-group", group]);
            if (lane !== undefined)
                fields.push(["workpull-lane", lane]);
            return { line: i + 1, ...this.#add(id, [...fields, ["content-type", contentType]], body) };
        });
        return new Response([...replies, {}].map((reply) => JSON.stringify(reply)).join("\n"), { headers: { "content-type": "application/x-ndjson" } });
    }
    #add(id, headers, body) {
        const [first, fields] = [this.entries.get(id), new Map([...headers, ["workpull-id", id]])];
        if (!first) {
            for (const [name, value] of headers)
                if (/^workpull-header-trace(parent|state)$/.test(name))
                    fields.set(name.replace(/.*-/, ""), value);
            this.entries.set(id, { fields, body });
            return { status: 202, id, state: "waiting" };
        }
        if (String(first.body) !== String(body) || ["workpull-header-kind", "workpull-group"].some((name) => first.fields.get(name) !== fields.get(name))) {
            return { status: 409, error: `the id "${id}" belongs to a job with another body, kind or group`, wanted: "a new id for new work" };
        }
        const state = stateOf(first);
        const known = { id, state, known: true, sameBody: true };
        return state === "dead" || state === "dropped" ? { ...known, status: 409, error: `job "${id}" is ${state}`, wanted: "a new id" } : { ...known, status: 202 };
    }
    #select(route, query) {
        const selected = [...this.entries].filter(([id, entry]) => {
            const info = { ...infoOf(id, entry), lane: entry.fields.get("workpull-lane") ?? "default" };
            const matches = ["state", "group", "kind", "lane"].every((name) => !query.has(name) || query.get(name) === info[name]);
            return matches && id.startsWith(query.get("prefix") ?? "") && (query.has("state") || !["confirmed", "dropped"].includes(info.state));
        });
        if (route === "jobs")
            return Response.json({ jobs: selected.map(([id, entry]) => infoOf(id, entry)) });
        if (route === "count") {
            const count = (state) => [state, selected.filter(([, entry]) => stateOf(entry) === state).length];
            return Response.json(Object.fromEntries(["scheduled", "waiting", "running", "delayed", "dead"].map(count)));
        }
        for (const [, entry] of selected)
            cancel(entry);
        return Response.json({ changed: selected.length });
    }
    async #about(id, verb) {
        const entry = this.entries.get(id);
        if (!entry)
            return Response.json({ error: `job "${id}" is unknown`, wanted: "the id of a submitted job" }, { status: 404 });
        if (verb === "result" && stateOf(entry) === "waiting" && this.handler)
            await this.run(entry);
        if (verb === "cancel")
            cancel(entry);
        const info = infoOf(id, entry);
        const refusal = (status, wanted) => Response.json({ ...info, error: [`job "${id}" is ${info.state}`, info.reason].filter(Boolean).join(": "), wanted }, { status });
        if (verb === "cancel" && info.state === "confirmed")
            return refusal(409, "a job that has not ended");
        if (verb === "reschedule" && info.state !== "waiting")
            return refusal(409, "a scheduled job");
        if (verb !== "result" || info.state === "running")
            return Response.json(info, { status: verb === "result" ? 202 : 200 });
        const { result } = entry.outcome ?? {};
        if (!result)
            return refusal(410, this.handler ? "a job with a result" : "a FakeClient with a handler");
        return new Response(new Uint8Array(result.body), { headers: result.contentType ? { "content-type": result.contentType } : {} });
    }
}
