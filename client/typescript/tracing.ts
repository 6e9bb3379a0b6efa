// Carries a trace from a submission to the handler, if the program has set OpenTelemetry up. Its API keeps what is
// registered in a global that all its copies share, so this package need not depend on it.

import { withoutSecrets } from "./mask";
import type { RunningJob } from "./running";

type Context = { setValue(key: symbol, value: unknown): Context };
type Span = { end(): void; recordException(error: unknown): void; setAttribute(name: string, value: string): void; setStatus(status: { code: number }): void };
type Carrier = Record<string, string | undefined>;
type Registered = {
  context?: { active(): Context; with<T>(context: Context, call: () => T): T };
  trace?: { getTracer(name: string): { startSpan(name: string, options: object, parent: Context): Span } };
  propagation?: { inject(context: Context, to: Carrier, setter: object): void; extract(context: Context, from: Carrier, getter: object): Context };
};

const apiKey = Symbol.for("opentelemetry.js.api.1");
const spanKey = Symbol.for("OpenTelemetry Context Key SPAN");
const consumerKind = 4;
const errorStatus = 2;
const registered = () => (globalThis as { [apiKey]?: Registered })[apiKey];

/** Returns traceparent and tracestate of the active span, or nothing. */
export function currentTrace(): Record<string, string> | undefined {
  const { context, propagation } = registered() ?? {};
  if (!context || !propagation) return undefined;
  const trace: Record<string, string> = {};
  propagation.inject(context.active(), trace, {
    set: (_: unknown, name: string, value: string) => /^trace(parent|state)$/.test(name) && (trace[name] = value),
  });
  return trace;
}

/** Names the class of an error. Many classes inherit the name "Error", and a program can throw any value. */
function typeOf(error: unknown): string {
  if (!(error instanceof Error)) return "_OTHER";
  return error.name === "Error" ? error.constructor.name || error.name : error.name;
}

/** Runs a job in a span of its own. */
export function inSpan(job: RunningJob, run: () => Promise<unknown>): Promise<unknown> {
  const api = registered();
  if (!api?.context || !api.trace) return run();
  const getter = { get: (from: Carrier, name: string) => from[name], keys: Object.keys };
  const parent = api.propagation?.extract(api.context.active(), job.trace, getter) ?? api.context.active();
  const attributes = {
    "messaging.system": "workpull", "messaging.operation.name": "process", "messaging.operation.type": "process",
    "messaging.message.id": job.id, "workpull.attempt": job.attempt,
  };
  const span = api.trace.getTracer("workpull").startSpan(`process ${job.headers.kind || "job"}`, { kind: consumerKind, attributes }, parent);
  return api.context.with(parent.setValue(spanKey, span), async () => {
    try {
      await run();
    } catch (error) {
      if (!/^(Snooze|Unavailable)$/.test((error as Error | undefined)?.name ?? "")) {
        span.recordException(withoutSecrets(error));
        span.setAttribute("error.type", typeOf(error));
        span.setStatus({ code: errorStatus });
      }
      throw error;
    } finally {
      span.end();
    }
  });
}
