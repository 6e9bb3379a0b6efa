// Is only compiled. Each comment expects an error, and tsc fails if there is none.
import { Client, defineKinds, serve, unchecked } from "workpull";
import { z } from "zod";

const app = defineKinds({
  mail: { body: z.object({ to: z.string(), copies: z.number().default(1) }), result: z.object({ sentTo: z.string() }), maxAttempts: 5 },
  reindex: { body: unchecked<{ album: number }>(), runAt: "10s", priority: "low" },
  cleanup: {},
});
const client = new Client("http://mails");
const jobs = app.client(client);
const others = { reindex: async ({ album }: { album: number }) => console.log(album), cleanup: () => {} };

const sentTo: string = (await (await jobs.submit("mail", { to: "ann" }, { id: "a", runAt: new Date() })).result()).sentTo;
await jobs.submit("cleanup");
await client.submitMany([app.job("mail", { to: sentTo }, { tag: "t" }), app.job("cleanup", undefined, { after: "t" })]);
await client.schedule("cleanup", app.job("cleanup"), { every: "1h" });
await serve(app.handler({ ...others, mail: async ({ to, copies }, job) => ({ sentTo: to.repeat(copies) + job.id }) }));

// @ts-expect-error a misspelled kind
await jobs.submit("mial", { to: "ann" });
// @ts-expect-error another kind's body
await jobs.submit("mail", { album: 7 });
// @ts-expect-error no body
await jobs.submit("reindex");
// @ts-expect-error a body for a kind without one
await jobs.submit("cleanup", { days: 1 });
// @ts-expect-error a misspelled option
await jobs.submit("mail", { to: "ann" }, { maxAtempts: 1 });
// @ts-expect-error a field that the result lacks
console.log((await (await jobs.submit("mail", { to: "ann" })).result()).sendTo);
// @ts-expect-error the same from an outcome
console.log((await app.resultOf("mail", await client.result("a"))).sendTo);
// @ts-expect-error a missing handler
app.handler(others);
// @ts-expect-error a wrong result
app.handler({ ...others, mail: async ({ to }) => ({ sendTo: to }) });
// @ts-expect-error a field that the body lacks
app.handler({ ...others, mail: async ({ from }) => ({ sentTo: from }) });
// @ts-expect-error a misspelled option of a kind
defineKinds({ mail: { body: z.string(), maxAtempts: 5 } });
// @ts-expect-error no schema
defineKinds({ mail: { body: String } });
