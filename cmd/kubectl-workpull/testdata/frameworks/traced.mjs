// Prints its spans. It is a worker, or with a Producer's address a web server that answers one request of its own.
import { createRequire } from "node:module";
import { trace } from "@opentelemetry/api";
import { registerInstrumentations } from "@opentelemetry/instrumentation";
import { HttpInstrumentation } from "@opentelemetry/instrumentation-http";
import { UndiciInstrumentation } from "@opentelemetry/instrumentation-undici";
import { NodeTracerProvider, SimpleSpanProcessor } from "@opentelemetry/sdk-trace-node";
import { byKind, Client, Dead, serve } from "workpull";

function print(spans, done) {
  for (const span of spans) {
    const { traceId, spanId } = span.spanContext();
    const outcome = [span.status.code, span.attributes["messaging.operation.name"], span.attributes["error.type"]].join("/");
    console.log("span", traceId, spanId, span.parentSpanContext?.spanId ?? "0", outcome, span.name);
  }
  done({ code: 0 });
}

new NodeTracerProvider({ spanProcessors: [new SimpleSpanProcessor({ export: print, shutdown: async () => {} })] }).register();
registerInstrumentations({ instrumentations: [new HttpInstrumentation(), new UndiciInstrumentation()] });
const work = () => trace.getTracer("shop").startSpan("work").end();

if (process.argv[2]) {
  const jobs = new Client(process.argv[2]);
  const server = createRequire(import.meta.url)("node:http").createServer(async (_, response) => {
    await jobs.submit({ id: "one", body: "", headers: { kind: "plain" } });
    await jobs.submitMany([{ id: "many", body: "", headers: { kind: "async" } }]);
    response.end(() => server.close().closeAllConnections());
  });
  server.listen(0, "127.0.0.1", () => fetch(`http://127.0.0.1:${server.address().port}`, { method: "POST" }));
} else {
  await serve(byKind({ plain: work, async: () => Promise.resolve().then(work).then(() => Promise.reject(new Dead("no water"))) }));
}
