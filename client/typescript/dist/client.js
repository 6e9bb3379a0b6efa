"use strict";
// Submits jobs to a Workpull producer, and fetches their results. docs/reference/clients.md has the rules.
Object.defineProperty(exports, "__esModule", { value: true });
exports.Client = void 0;
const answer_1 = require("./answer");
const arguments_1 = require("./arguments");
const bytes_1 = require("./bytes");
const caller_1 = require("./caller");
const combiner_1 = require("./combiner");
const errors_1 = require("./errors");
const exchange_1 = require("./exchange");
const json_1 = require("./json");
const pending_1 = require("./pending");
const places_1 = require("./places");
const reply_1 = require("./reply");
const signals_1 = require("./signals");
const submission_1 = require("./submission");
const transport_1 = require("./transport");
const turns_1 = require("./turns");
const resultWaitMs = 20_000;
const firstWaitMs = 250; // of a call with a signal
const pollSpacingMs = 2; // between the polls of all calls of result that have no seat
const minPollMs = 100;
const pageJobs = 1000; // a producer allows no more
/** Calls one producer. A call rejects with a TypeError before it sends anything, and with a WorkpullError afterwards. */
class Client {
    #transport;
    #combiner;
    #turns;
    // The producer holds the requests of a call of result that has a seat. The other calls poll, so that a short job does not
    // wait behind long ones.
    #seats = new places_1.Places(256);
    #polls;
    constructor(url, options = {}) {
        this.#transport = new transport_1.Transport(url, options);
        this.#combiner = new combiner_1.Combiner(this.#transport);
        this.#turns = new turns_1.Turns(this.#transport.retryForMs);
        this.#polls = this.#transport.newPlaces(8);
    }
    /** Submits a job, and resolves when it is accepted. Concurrent calls share requests, and those with one unique key keep their order. */
    async submit(job, options) {
        const signal = (0, arguments_1.signalOf)(options);
        const sent = new submission_1.Submission(job);
        const known = () => `job ${JSON.stringify(sent.id)} may or may not be accepted`;
        try {
            const submit = () => this.#transport.repeat(signal, known, (retry) => this.#submitOnce(sent, retry, signal));
            return await this.#turns.take([sent], signal, known, submit);
        }
        catch (error) {
            if (error instanceof errors_1.WorkpullError && error !== signal?.reason)
                error.id = sent.id;
            throw error;
        }
    }
    /**
     * Submits jobs in order, and returns their receipts. It rejects with a BatchError unless all are accepted.
     * Of several jobs with one unique key, the last wins. A job with `after` is sent when the earlier jobs with that tag are
     * accepted, and is refused if one of them is.
     */
    async submitMany(jobs, options) {
        const signal = (0, arguments_1.signalOf)(options);
        const all = [...jobs].map((job, index) => {
            try {
                return new submission_1.Submission(job);
            }
            catch (cause) {
                throw new TypeError(`the job at index ${index}: ${cause.message}`, { cause });
            }
        });
        let ended;
        const known = () => "the jobs without a receipt may or may not be accepted";
        try {
            await this.#turns.take(all, signal, known, async () => {
                for (const lines of (0, submission_1.batches)(all))
                    await this.#transport.retry(signal, known, (retry) => this.#sendBatch(lines, retry, signal));
            });
        }
        catch (cause) {
            if ((0, exchange_1.endsPrerendering)(cause))
                throw cause;
            ended = { cause };
        }
        const outcomes = all.map((job) => job.outcome ?? (0, errors_1.errorFor)(job.id, ended?.cause));
        const failed = outcomes.filter((outcome) => outcome instanceof errors_1.WorkpullError);
        if (failed.length === 0)
            return outcomes;
        const first = `job ${JSON.stringify(failed[0].id)}: ${failed[0].message}`;
        throw new errors_1.BatchError(`the submission of ${failed.length} of ${all.length} jobs failed; ${first}`, outcomes, ended);
    }
    /** Returns a job's fields. An unknown id is a RefusedError with the status 404. */
    async get(id, options) {
        const signal = (0, arguments_1.signalOf)(options);
        return this.#transport.retry(signal, () => (0, pending_1.describe)(id), async () => (await this.#transport.send("GET", (0, arguments_1.pathOf)(id), signal)).job(id));
    }
    /** Waits for a job's end, and returns its result. A dead, dropped or replaced job is a RefusedError with the status 410. */
    async result(id, options) {
        const signal = (0, arguments_1.signalOf)(options);
        const path = `${(0, arguments_1.pathOf)(id)}/result`;
        const began = performance.now();
        let pending;
        const known = () => (0, pending_1.describe)(id, pending);
        const read = (answer) => {
            if (answer.status === 200 || answer.status === 204)
                return resultOf(answer.body, answer.contentType);
            pending = answer.job(id);
        };
        const poll = async () => read(await this.#transport.send("GET", path, signal));
        const seat = this.#seats.claim();
        try {
            for (;;) {
                const asked = performance.now();
                // A signal does not tell when it times out. So the waits grow with the call's time, and the last answer is recent.
                const freshMs = signal ? Math.max(firstWaitMs, (asked - began) / 2) : Infinity;
                const waitMs = Math.floor(Math.min(resultWaitMs, this.#transport.requestTimeoutMs / 2, freshMs));
                const seated = seat.granted;
                const result = await this.#transport.repeat(signal, known, async (retry) => {
                    if (!seated)
                        return this.#polls.use(signal, poll);
                    if (retry.last)
                        return poll(); // a repeated request is not held, so all its time counts
                    const answer = await this.#transport.send("GET", `${path}?wait=${waitMs / 1000}s`, signal).finally(() => {
                        retry.since = Math.min(performance.now(), asked + waitMs);
                    });
                    const tooManyWait = answer.status === 429 && answer.error() instanceof errors_1.RefusedError;
                    return tooManyWait ? poll() : read(answer);
                });
                if (result)
                    return result;
                if (seated)
                    await (0, signals_1.sleep)(asked + Math.min(waitMs, 1000) - performance.now(), signal);
                else if (!seat.granted)
                    await (0, signals_1.sleep)(Math.max(minPollMs, this.#seats.waiting * pollSpacingMs), signal, seat);
            }
        }
        finally {
            this.#seats.release(seat);
        }
    }
    /** Cancels a job. It returns the state: "dropped", or "running" until the handler stops. */
    async cancel(id, options) {
        const signal = (0, arguments_1.signalOf)(options);
        return this.#transport.retry(signal, () => (0, pending_1.describe)(id), async () => (await this.#transport.send("POST", `${(0, arguments_1.pathOf)(id)}/cancel`, signal)).job(id).state);
    }
    /** Gives a scheduled job another time, and returns its fields. A job in another state is a RefusedError with the status 409. */
    async reschedule(id, runAt, options) {
        const signal = (0, arguments_1.signalOf)(options);
        const [path, headers] = [`${(0, arguments_1.pathOf)(id)}/reschedule`, { "workpull-run-at": String((0, arguments_1.checkOption)("runAt", runAt)) }];
        return this.#transport.retry(signal, () => (0, pending_1.describe)(id), async () => (await this.#transport.send("POST", path, signal, undefined, headers)).job(id));
    }
    /** Returns the producer's counts, its lanes with their kinds, and its workers. */
    async status(options) {
        return this.#read("/v1/status", "accepting", "the status is unknown", (0, arguments_1.signalOf)(options));
    }
    /** Returns the numbers of the selected jobs in each state. */
    async count(selection = {}, options) {
        const signal = (0, arguments_1.signalOf)(options);
        const query = (0, arguments_1.queryOf)(selection);
        const byTagAlone = Object.keys(selection).filter((name) => name !== "state").join() === "tag";
        const finished = byTagAlone || ["confirmed", "dropped", "all"].includes(selection.state ?? (selection.from || selection.to ? "all" : ""));
        const counts = { scheduled: 0, waiting: 0, running: 0, delayed: 0, dead: 0, ...(finished && { confirmed: 0, dropped: 0 }) };
        const read = (query) => this.#read(`/v1/count?${query}`, "waiting", "the jobs are not counted", signal);
        let since;
        for await (const part of parts(query, read)) {
            for (const state of Object.keys(counts))
                counts[state] = (counts[state] ?? 0) + (part[state] ?? 0);
            since = part.since;
        }
        return { ...counts, ...(since && { since }) };
    }
    /** Sums up the selected finished jobs: their numbers, their failed attempts and their times. It needs the role of list. */
    async stats(selection = {}, options) {
        (0, arguments_1.need)((0, arguments_1.is)(selection, "Object"), "a selection must be a plain object");
        const { by = [], step, ...search } = selection;
        const query = (0, arguments_1.queryOf)(search);
        if (by.length > 0)
            query.set("by", String(by));
        if (step !== undefined)
            query.set("step", (0, arguments_1.checkValue)("step", step));
        return this.#read(`/v1/stats?${query.toString()}`, "rows", "the jobs are not summed up", (0, arguments_1.signalOf)(options));
    }
    /** Yields the selected jobs, and fetches them in pages as the loop goes on. Without a tag, it needs the role Operate. */
    async *list(selection = {}, options) {
        yield* this.#items("/v1/jobs", "jobs", (0, arguments_1.queryOf)(selection), options);
    }
    /**
     * Yields each job of a tag with its state and result, in the order of their acceptance. It does not wait for unfinished jobs.
     * A running join gets the jobs that it has waited for. A handler that does not use serve passes its job's id as `join`.
     */
    async *outcomes(tag, options = {}) {
        (0, arguments_1.checkFields)("the call's options", options, ["signal", "join"]);
        const { join, ...call } = options;
        const [query, headers] = [(0, arguments_1.queryOf)({ tag }), (0, caller_1.workerJobHeader)([(0, caller_1.reader)(tag, join === undefined ? join : (0, arguments_1.checkValue)("join", join))])];
        for await (const { base64, contentType, ...job } of this.#items("/v1/outcomes", "outcomes", query, call, headers)) {
            const noResult = () => {
                throw new SyntaxError([`job ${JSON.stringify(job.id)} is ${job.state}, and has no result`, job.resultError ?? job.reason].filter(Boolean).join(": "));
            };
            yield { ...job, ...resultOf((0, bytes_1.fromLatin1)(atob(base64 ?? "")), contentType ?? ""), ...(base64 ? {} : { json: noResult }) };
        }
    }
    /** Cancels the selected jobs, and returns their number. The selection must not be empty. Without a tag, it needs the role Operate. */
    async cancelAll(selection, options) {
        return this.#changeAll("cancel", "canceled", selection, options);
    }
    /** Like cancelAll, but runs the selected dead jobs again. With the state "delayed" or "scheduled", it runs those jobs now. */
    async redriveAll(selection, options) {
        return this.#changeAll("redrive", "redriven", selection, options);
    }
    /** Returns the waits, runs and pauses of a job, with each failure and the cause of its end. */
    async timeline(id, options) {
        return this.#read(`${(0, arguments_1.pathOf)(id)}/timeline`, "steps", (0, pending_1.describe)(id), (0, arguments_1.signalOf)(options));
    }
    /** Returns the end of the output of each failed attempt, the oldest first. It needs the role Operate. */
    async logs(id, options) {
        return (await this.#read(`${(0, arguments_1.pathOf)(id)}/logs`, "logs", (0, pending_1.describe)(id), (0, arguments_1.signalOf)(options))).logs;
    }
    /**
     * Returns a job with the body, headers and options of an earlier one, but without its id, times and tag.
     * A body that is no longer kept is a RefusedError with the status 410. It needs the role Operate.
     */
    async like(id, options) {
        const { base64, header, ...job } = await this.#read(`${(0, arguments_1.pathOf)(id)}/copy`, "base64", (0, pending_1.describe)(id), (0, arguments_1.signalOf)(options));
        const { kind, ...headers } = header ?? {};
        return { ...job, ...(kind ? { kind } : {}), headers, body: (0, bytes_1.fromLatin1)(atob(base64)) };
    }
    /** Cancels a job if it is unfinished, and removes its body, result, logs and summary. It needs the role Operate. */
    async erase(id, options) {
        await this.#post(`${(0, arguments_1.pathOf)(id)}/erase`, "state", (0, pending_1.describe)(id), (0, arguments_1.signalOf)(options));
    }
    /** Erases the selected jobs, in all states by default. With a group, it also removes that group's periodic entries. */
    async eraseAll(selection, options) {
        const [query, signal] = [(0, arguments_1.queryOf)(selection), (0, arguments_1.signalOf)(options)];
        (0, arguments_1.need)(query.toString() !== "", "the selection is empty; wanted at least one of group, tag, prefix, kind, lane, from, to and state");
        const erased = { changed: 0, entries: 0, keptEntries: [] };
        const erase = (query) => this.#post(`/v1/erase?${query}`, "changed", "some jobs may not be erased", signal);
        for await (const part of parts(query, erase)) {
            erased.changed += part.changed ?? 0;
            erased.entries += part.entries ?? 0;
            erased.keptEntries.push(...(part.keptEntries ?? []));
            if (part.resultsUntil)
                erased.resultsUntil = part.resultsUntil;
        }
        return erased;
    }
    /** Lets no further job of a lane start until resumeLane, also after a restart of the producer. It needs the role Operate. */
    async pauseLane(lane, options) {
        await this.#post(`${(0, arguments_1.lanePath)(lane)}/pause`, "paused", "the lane may not be paused", (0, arguments_1.signalOf)(options));
    }
    /** Ends the pause of pauseLane. A lane in the Producer's spec.pausedLanes is a RefusedError with the status 409. */
    async resumeLane(lane, options) {
        await this.#post(`${(0, arguments_1.lanePath)(lane)}/resume`, "paused", "the lane may still be paused", (0, arguments_1.signalOf)(options));
    }
    /**
     * Creates or replaces the periodic entry with a name, and returns it. An entry keeps its next time while its schedule stays, so a
     * program can call this at each start. An entry of the Producer's manifest is a RefusedError with the status 409.
     */
    async schedule(name, job, schedule, options) {
        return this.#aboutEntry("PUT", (0, arguments_1.entryPath)(name), "name", options, (0, submission_1.entryOf)(job, schedule));
    }
    /** Removes a periodic entry and its waiting run. It also succeeds if there is no such entry. */
    async unschedule(name, options) {
        await this.#aboutEntry("DELETE", (0, arguments_1.entryPath)(name), "name", options);
    }
    /** Returns a periodic entry. An unknown name is a RefusedError with the status 404. */
    async periodic(name, options) {
        return this.#aboutEntry("GET", (0, arguments_1.entryPath)(name), "name", options);
    }
    /** Yields the periodic entries whose names begin with a prefix. */
    async *listPeriodic(prefix = "", options) {
        yield* this.#items("/v1/periodic", "entries", (0, arguments_1.queryOf)(prefix === "" ? {} : { prefix }), options);
    }
    /** Makes a run of a periodic entry now, and returns the id of that job. The entry's next time stays. */
    async runPeriodic(name, options) {
        return (await this.#aboutEntry("POST", `${(0, arguments_1.entryPath)(name)}/run`, "id", options)).id;
    }
    // `known` ends the message of a call that gives up.
    #read(path, field, known, signal, headers) {
        return this.#transport.retry(signal, () => known, async () => (await this.#transport.send("GET", path, signal, undefined, headers)).having(field));
    }
    #post(path, field, known, signal) {
        return this.#transport.retry(signal, () => known, async () => (await this.#transport.send("POST", path, signal)).having(field)).catch(aboutNoId);
    }
    async *#items(path, field, query, options, headers) {
        const signal = (0, arguments_1.signalOf)(options);
        const read = (query) => this.#read(`${path}?${query}`, field, "the list is incomplete", signal, headers)
            .catch(aboutNoId);
        query.set("limit", String(pageJobs));
        for await (const part of parts(query, read))
            yield* part[field];
    }
    async #changeAll(route, done, selection, options) {
        const signal = (0, arguments_1.signalOf)(options);
        let certain = 0;
        const change = (query) => this.#transport.retry(signal, () => `at least ${certain} jobs are ${done}`, async () => {
            const answer = await this.#transport.send("POST", `/v1/${route}?${query}`, signal);
            if (answer.status >= 300)
                certain += answer.fields().changed ?? 0; // a 503 counts the changes that are certain
            return answer.having("changed");
        });
        for await (const { changed } of parts((0, arguments_1.queryOf)(selection, { changes: true }), change))
            certain += changed;
        return certain;
    }
    async #aboutEntry(method, path, field, options, body) {
        const signal = (0, arguments_1.signalOf)(options);
        const send = () => this.#transport.send(method, path, signal, body, body ? { "content-type": "application/json" } : {});
        try {
            return await this.#transport.retry(signal, () => "the state of the periodic entry is unknown", async () => (await send()).having(field));
        }
        catch (error) {
            return aboutNoId(error);
        }
    }
    async #submitOnce(job, retry, signal) {
        job.inDoubt ||= retry.last !== undefined && retry.last.status !== 429;
        const [combiner, places] = [this.#combiner, this.#transport.placesFor(retry)];
        // While the calls of a new client wait for their places, it learns whether it may combine them.
        let reply = combiner.takes(job) ? undefined : await places.use(signal, () => (combiner.takes(job) ? undefined : this.#sendAlone(job, signal)));
        reply ??= await combiner.send(job, retry, signal);
        if (!reply || reply.status >= 300)
            reply = await (reply ? this.#transport.repeats : places).use(signal, () => this.#sendAlone(job, signal));
        return job.receipt(reply);
    }
    async #sendAlone(job, signal) {
        const { answer, reply } = await this.#transport.sendJob(job, signal);
        this.#combiner.noteOffer(answer);
        return reply;
    }
    // Sends the undecided lines once, and notes their outcomes. It throws unless all are then decided.
    async #sendBatch(lines, retry, signal) {
        const open = lines.filter(({ job }) => !job.outcome);
        const jobs = open.map(({ job }) => job);
        const { answer, replies, unread } = await this.#transport.sendLines(jobs, open.map(({ text }) => text), signal);
        if (answer.status === 413) {
            const error = answer.error();
            for (const job of jobs)
                job.outcome = (0, errors_1.errorFor)(job.id, error);
            return;
        }
        let cause = unread;
        for (const [i, reply] of replies.entries()) {
            const job = jobs[i];
            if (answer_1.temporary.includes(reply.status)) {
                cause ??= (0, reply_1.refusal)(reply.status, reply);
                continue;
            }
            job.outcome = reply.status < 300 ? job.receipt(reply) : Object.assign((0, reply_1.refusal)(reply.status, reply), { id: job.id });
            retry.since = performance.now();
            retry.failures = 0;
        }
        if (cause)
            throw new answer_1.Temporary(cause, answer);
    }
}
exports.Client = Client;
function resultOf(body, contentType) {
    return { body, contentType, text: () => (0, bytes_1.decode)(body), json: () => (0, json_1.fromJson)((0, bytes_1.decode)(body)) };
}
/** Yields the answers to a selection, until one has no `next`. */
async function* parts(query, ask) {
    for (;;) {
        const part = await ask(query.toString());
        yield part;
        if (!part.next)
            return;
        query.set("after", part.next);
    }
}
/** Keeps a conflict from looking like one of an id. */
function aboutNoId(error) {
    throw error instanceof errors_1.IdTakenError ? new errors_1.RefusedError(error.status, error.error, error.wanted) : error;
}
