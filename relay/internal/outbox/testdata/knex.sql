-- Written by the schema builder of knex 3.3.0.
create table "workpull_outbox" ("id" serial primary key, "body" jsonb, "priority" text check ("priority" in ('high', 'normal', 'low')), "group" varchar(255), "maxAttempts" integer, "runAfter" timestamptz, "relayError" text, "createdAt" timestamptz not null default CURRENT_TIMESTAMP, "updatedAt" timestamptz not null default CURRENT_TIMESTAMP);
