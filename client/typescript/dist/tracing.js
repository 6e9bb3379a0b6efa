"use strict";
// Carries a trace from a submission to the handler, if the program has set OpenTelemetry up. Its API keeps what is
// registered in a global that all its copies share, so this package need not depend on it.
Object.defineProperty(exports, "__esModule", { value: true });
exports.currentTrace = currentTrace;
exports.inSpan = inSpan;
const mask_1 = require("./mask");
const apiKey = Symbol.for("opentelemetry.js.api.1");
const spanKey = Symbol.for("OpenTelemetry Context Key SPAN");
const consumerKind = 4;
const errorStatus = 2;
const registered = () => globalThis[apiKey];
/** Returns traceparent and tracestate of the active span, or nothing. */
function currentTrace() {
    const { context, propagation } = registered() ?? {};
    if (!context || !propagation)
        return undefined;
    const trace = {};
    propagation.inject(context.active(), trace, {
        set: (_, name, value) => /^trace(parent|state)$/.test(name) && (trace[name] = value),
    });
    return trace;
}
/** Names the class of an error. Many classes inherit the name "Error", and a program can throw any value. */
function typeOf(error) {
    if (!(error instanceof Error))
        return "_OTHER";
    return error.name === "Error" ? error.constructor.name || error.name : error.name;
}
/** Runs a job in a span of its own. */
function inSpan(job, run) {
    const api = registered();
    if (!api?.context || !api.trace)
        return run();
    const getter = { get: (from, name) => from[name], keys: Object.keys };
    const parent = api.propagation?.extract(api.context.active(), job.trace, getter) ?? api.context.active();
    const attributes = {
        "messaging.system": "workpull", "messaging.operation.name": "process", "messaging.operation.type": "process",
        "messaging.message.id": job.id, "workpull.attempt": job.attempt,
    };
    const span = api.trace.getTracer("workpull").startSpan(`process ${job.headers.kind || "job"}`, { kind: consumerKind, attributes }, parent);
    return api.context.with(parent.setValue(spanKey, span), async () => {
        try {
            await run();
        }
        catch (error) {
            if (!/^(Snooze|Unavailable)$/.test(error?.name ?? "")) {
                span.recordException((0, mask_1.withoutSecrets)(error));
                span.setAttribute("error.type", typeOf(error));
                span.setStatus({ code: errorStatus });
            }
            throw error;
        }
        finally {
            span.end();
        }
    });
}
