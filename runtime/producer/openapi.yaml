# The producer serves this document at /v1/openapi.json. The tests of this package check its answers against it.
openapi: 3.0.3 # code generators support it best
info:
  title: Workpull producer
  version: v1
  license: {name: Apache-2.0, url: "https://www.apache.org/licenses/LICENSE-2.0"}
  description: >-
    Submit, follow and cancel jobs. Later releases may add fields and enum values to answers, so ignore unknown ones.
    An unknown path gets 404, and an unsupported method gets 405 with `Allow`. Both have a `Problem`.
    A request that is not valid HTTP gets plain text.
servers:
  - url: /
security: [{}, {bearer: []}]
tags:
  - {name: jobs, description: Submit jobs. Read or change one job.}
  - {name: periodic, description: Entries that make a job at each time of a schedule.}
  - {name: producer, description: The producer itself.}
  - {name: admin, description: An intake without authentication refuses these routes unless they select by `tag`. A selected job matches every query parameter.}

paths:
  /v1/jobs:
    post:
      tags: [jobs]
      operationId: submitJob
      summary: Submit a job
      description: >-
        A known id creates no job, so a request with an id is safe to repeat. Other work under that id gets 409.
        After a 503, the job may still be accepted.
        The handler also gets each header `Workpull-Header-<Name>`, up to 64 names and 16 KiB.
      parameters:
        - {name: id, in: query, schema: {$ref: "#/components/schemas/JobId"}, description: "The job's id. Without any id, the producer generates one."}
        - {name: Workpull-Id, in: header, schema: {$ref: "#/components/schemas/JobId"}, description: The same as the parameter `id`.}
        - {name: Idempotency-Key, in: header, schema: {type: string}, description: "The job's id, if the request has no other."}
        - $ref: "#/components/parameters/Wait"
        - $ref: "#/components/parameters/RunAt"
        - $ref: "#/components/parameters/StartBy"
        - $ref: "#/components/parameters/Deadline"
        - $ref: "#/components/parameters/Priority"
        - $ref: "#/components/parameters/Group"
        - $ref: "#/components/parameters/Lane"
        - $ref: "#/components/parameters/UniqueKey"
        - $ref: "#/components/parameters/Tag"
        - $ref: "#/components/parameters/AfterTag"
        - $ref: "#/components/parameters/WorkerJob"
        - $ref: "#/components/parameters/MaxAttempts"
        - $ref: "#/components/parameters/Timeout"
        - $ref: "#/components/parameters/Traceparent"
        - $ref: "#/components/parameters/Tracestate"
      requestBody:
        description: The payload of any type, up to `spec.intake.maxJobBytes`. The handler gets it with its `Content-Type`.
        content:
          application/json: {schema: {}}
          application/octet-stream: {schema: {$ref: "#/components/schemas/Bytes"}}
          "*/*": {schema: {$ref: "#/components/schemas/Bytes"}}
      responses:
        "200":
          description: The job is confirmed. Its id was known, or the request has waited.
          headers: {Workpull-Combine: {$ref: "#/components/headers/Combine"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/Submission"}}}
        "202":
          description: The job is accepted. A durable queue has stored it.
          headers: {Workpull-Combine: {$ref: "#/components/headers/Combine"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/Submission"}}}
        "409":
          description: The id belongs to other work, or the job is dead, canceled or dropped. Only the latter have the job's fields.
          content: {application/json: {schema: {$ref: "#/components/schemas/SubmissionConflict"}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "415": {$ref: "#/components/responses/UnsupportedMedia"}
        "429": {$ref: "#/components/responses/TooMany"}
        "503": {$ref: "#/components/responses/Unavailable"}
    get:
      tags: [admin]
      operationId: listJobs
      summary: List jobs
      parameters:
        - $ref: "#/components/parameters/SearchState"
        - $ref: "#/components/parameters/SelectFrom"
        - $ref: "#/components/parameters/SelectTo"
        - $ref: "#/components/parameters/SelectPrefix"
        - $ref: "#/components/parameters/SelectGroup"
        - $ref: "#/components/parameters/SelectTag"
        - $ref: "#/components/parameters/SelectKind"
        - $ref: "#/components/parameters/SelectLane"
        - $ref: "#/components/parameters/SelectReason"
        - $ref: "#/components/parameters/SelectPattern"
        - $ref: "#/components/parameters/SelectUntil"
        - $ref: "#/components/parameters/Limit"
        - $ref: "#/components/parameters/After"
      responses:
        "200":
          description: A page of the selected jobs.
          content: {application/json: {schema: {$ref: "#/components/schemas/Page"}}}
        "410":
          description: The list is of finished jobs, but the history is off, or the outcomes of the tag are no longer kept.
          content: {application/json: {schema: {$ref: "#/components/schemas/Problem"}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "503": {$ref: "#/components/responses/Unavailable"}

  /v1/batch:
    post:
      tags: [jobs]
      operationId: submitBatch
      summary: Submit one job a line
      description: Jobs are stored in line order. A refused line does not undo the others. A header applies to each line that lacks the field.
      parameters:
        - $ref: "#/components/parameters/RunAt"
        - $ref: "#/components/parameters/StartBy"
        - $ref: "#/components/parameters/Deadline"
        - $ref: "#/components/parameters/Priority"
        - $ref: "#/components/parameters/Group"
        - $ref: "#/components/parameters/Lane"
        - $ref: "#/components/parameters/UniqueKey"
        - $ref: "#/components/parameters/Tag"
        - $ref: "#/components/parameters/AfterTag"
        - $ref: "#/components/parameters/WorkerJob"
        - $ref: "#/components/parameters/MaxAttempts"
        - $ref: "#/components/parameters/Timeout"
        - $ref: "#/components/parameters/Traceparent"
        - $ref: "#/components/parameters/Tracestate"
        - name: Workpull-Combine
          in: header
          schema: {type: boolean, enum: [true]}
          description: The lines are the submissions of unrelated callers, so none waits for room. The batch has at most 128 lines and 64 KiB.
        - name: Workpull-Durable
          in: header
          schema: {type: boolean, enum: [true]}
          description: A producer with a memory queue refuses the batch.
        - name: Workpull-Source
          in: header
          schema: {type: string, maxLength: 300, example: mails}
          description: The queue or table that the lines come from. A line whose id belongs to other work from elsewhere gets the id `ID@SOURCE`.
        - name: Prefer
          in: header
          schema: {type: string, example: wait=0}
          description: With `wait=0`, a line without room in the backlog gets 429 at once. Other preferences are ignored.
        - name: Workpull-Source-Backlog
          in: header
          schema: {type: integer, minimum: 0}
          description: The number of further messages that are due in the source which `Workpull-Source` names. Autoscaled pools count them for 15 s.
      requestBody:
        required: true
        content: {application/x-ndjson: {schema: {$ref: "#/components/schemas/Batch"}}}
      responses:
        "200":
          description: Every line is accepted.
          headers: {Workpull-Combine: {$ref: "#/components/headers/Combine"}}
          content: {application/x-ndjson: {schema: {$ref: "#/components/schemas/BatchAnswer"}}}
        "204":
          description: The batch has `Workpull-Durable` and no body, and the producer would take one with jobs.
          headers: {Workpull-Source: {schema: {type: string}, description: That of the request. It shows that the producer tells sources apart.}}
        "422":
          description: A line is refused. Do not repeat the whole batch. Each line's answer says what to do.
          headers: {Workpull-Combine: {$ref: "#/components/headers/Combine"}}
          content: {application/x-ndjson: {schema: {$ref: "#/components/schemas/BatchAnswer"}}}
        "429":
          description: A line got 429, or a combined batch is refused with a `Problem`. Send the batch again.
          headers: {Retry-After: {$ref: "#/components/headers/RetryAfter"}, Workpull-Combine: {$ref: "#/components/headers/Combine"}}
          content:
            application/x-ndjson: {schema: {$ref: "#/components/schemas/BatchAnswer"}}
            application/json: {schema: {$ref: "#/components/schemas/Problem"}}
        "503":
          description: A line got 503, or the whole batch is refused with a `Problem`. Send the batch again.
          headers: {Retry-After: {$ref: "#/components/headers/RetryAfter"}, Workpull-Combine: {$ref: "#/components/headers/Combine"}}
          content:
            application/x-ndjson: {schema: {$ref: "#/components/schemas/BatchAnswer"}}
            application/json: {schema: {$ref: "#/components/schemas/Problem"}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "412":
          description: The batch has `Workpull-Durable`, and the queue is in memory.
          content: {application/json: {schema: {$ref: "#/components/schemas/Problem"}}}
        "413": {$ref: "#/components/responses/TooLarge"}
        "415": {$ref: "#/components/responses/UnsupportedMedia"}

  /v1/jobs/{id}:
    get:
      tags: [jobs]
      operationId: getJob
      summary: Read a job, or wait for its end
      parameters:
        - $ref: "#/components/parameters/Id"
        - $ref: "#/components/parameters/Wait"
      responses:
        "200":
          description: The job. If the wait was too short, it has not ended.
          content: {application/json: {schema: {$ref: "#/components/schemas/JobAnswer"}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "429": {$ref: "#/components/responses/TooMany"}
        "503": {$ref: "#/components/responses/Unavailable"}

  /v1/jobs/{id}/result:
    get:
      tags: [jobs]
      operationId: getResult
      summary: Read what the handler returned
      description: Only a 200 has the result, so check the status.
      parameters:
        - $ref: "#/components/parameters/Id"
        - $ref: "#/components/parameters/Wait"
      responses:
        "200": {$ref: "#/components/responses/Download"}
        "202":
          description: The job has not ended.
          content: {application/json: {schema: {$ref: "#/components/schemas/JobAnswer"}}}
        "204":
          description: The job is confirmed without a result.
        "410":
          description: The job is dead or dropped, its result is not kept, or the producer keeps no results.
          content: {application/json: {schema: {$ref: "#/components/schemas/NoResult"}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "429": {$ref: "#/components/responses/TooMany"}
        "503": {$ref: "#/components/responses/Unavailable"}

  /v1/jobs/{id}/cancel:
    post:
      tags: [jobs]
      operationId: cancelJob
      summary: Cancel a job
      description: After 200 or 202, the job is never dispatched again. A confirmed job gets 409.
      parameters:
        - $ref: "#/components/parameters/Id"
      responses:
        "200":
          description: The job is dropped.
          content: {application/json: {schema: {$ref: "#/components/schemas/JobAnswer"}}}
        "202":
          description: The job is running, and its handler is told to stop. It may still be confirmed.
          content: {application/json: {schema: {$ref: "#/components/schemas/JobAnswer"}}}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/WrongState"}
        "503": {$ref: "#/components/responses/Unavailable"}

  /v1/jobs/{id}/redrive:
    post:
      tags: [jobs]
      operationId: redriveJob
      summary: Redrive a job
      description: A dead job gets all its attempts again. A delayed or scheduled job is due now. Another job, or one past its deadline, gets 409.
      parameters:
        - $ref: "#/components/parameters/Id"
      responses:
        "202":
          description: The job is waiting.
          content: {application/json: {schema: {$ref: "#/components/schemas/JobAnswer"}}}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/WrongState"}
        "503": {$ref: "#/components/responses/Unavailable"}

  /v1/jobs/{id}/reschedule:
    post:
      tags: [jobs]
      operationId: rescheduleJob
      summary: Give a scheduled job a new run-at time
      description: A job that is not scheduled, or whose deadline is not after the new time, gets 409.
      parameters:
        - $ref: "#/components/parameters/Id"
        - {name: Workpull-Run-At, in: header, required: true, schema: {$ref: "#/components/schemas/TimeOrDuration"}, description: The new earliest start.}
      responses:
        "200":
          description: The job has the new time, and the queue has stored it.
          content: {application/json: {schema: {$ref: "#/components/schemas/JobAnswer"}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/WrongState"}
        "503": {$ref: "#/components/responses/Unavailable"}

  /v1/jobs/{id}/start:
    post:
      tags: [jobs]
      operationId: startJob
      summary: Ask whether a run is the first to begin its job's work
      description: A handler sends this before work that must not begin twice. A run that has lost its job gets 409.
      parameters:
        - $ref: "#/components/parameters/Id"
        - {name: token, in: query, required: true, schema: {type: string}, description: The Workpull-Token of the run.}
        - {name: unless, in: query, schema: {type: string}, description: "A unique key. While an unfinished job has it, the answer is forbidden."}
      responses:
        "200":
          description: After the answer first, the queue has stored the start. A repeated request gets the same answer.
          content:
            application/json:
              schema:
                type: object
                required: [id, start]
                properties:
                  id: {type: string}
                  start: {type: string, enum: [first, again, forbidden]}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "409":
          description: The run has lost its job, or the job is canceled or has ended.
          content: {application/json: {schema: {$ref: "#/components/schemas/Problem"}}}
        "503": {$ref: "#/components/responses/Unavailable"}

  /v1/jobs/{id}/drop:
    post:
      tags: [jobs]
      operationId: dropJob
      summary: Drop a dead job
      parameters:
        - $ref: "#/components/parameters/Id"
      responses:
        "200":
          description: The job is dropped. A repeated request gets the same answer.
          content: {application/json: {schema: {$ref: "#/components/schemas/JobAnswer"}}}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/WrongState"}
        "503": {$ref: "#/components/responses/Unavailable"}

  /v1/status:
    get:
      tags: [producer]
      operationId: getStatus
      summary: Read the producer's counts and workers
      responses:
        "200":
          description: The producer's status.
          content: {application/json: {schema: {$ref: "#/components/schemas/Status"}}}
        "503":
          description: The producer has no counts now. `accepting` says why. A token that cannot be checked gets a `Problem`.
          headers: {Retry-After: {schema: {type: integer, minimum: 1}, description: The seconds to wait after a `Problem`.}}
          content: {application/json: {schema: {oneOf: [{$ref: "#/components/schemas/Status"}, {$ref: "#/components/schemas/Problem"}]}}}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}

  /v1/openapi.json:
    get:
      tags: [producer]
      operationId: getOpenApi
      summary: Read this document
      responses:
        "200":
          description: This document. A producer that is starting or a standby serves it too.
          content: {application/json: {schema: {type: object, additionalProperties: true}}}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "503": {$ref: "#/components/responses/Unavailable"}

  /readyz:
    get:
      tags: [producer]
      operationId: checkHealth
      summary: Check the intake, as a load balancer does
      security: []
      responses:
        "200": {description: This is the active producer.}
        "503": {description: "The producer is starting, stopping, a standby or fenced."}

  /v1/count:
    get:
      tags: [jobs]
      operationId: countJobs
      summary: Count jobs by their states
      description: >-
        It counts the jobs that a list would have. A selection by `tag` alone also counts the confirmed and dropped jobs of its latest set.
        One request examines a bounded number of jobs. Add the answers until one has no `next`.
      parameters:
        - $ref: "#/components/parameters/SearchState"
        - $ref: "#/components/parameters/SelectFrom"
        - $ref: "#/components/parameters/SelectTo"
        - $ref: "#/components/parameters/SelectPrefix"
        - $ref: "#/components/parameters/SelectGroup"
        - $ref: "#/components/parameters/SelectTag"
        - $ref: "#/components/parameters/SelectKind"
        - $ref: "#/components/parameters/SelectLane"
        - $ref: "#/components/parameters/After"
      responses:
        "200":
          description: The numbers of the selected jobs.
          content: {application/json: {schema: {$ref: "#/components/schemas/Counts"}}}
        "410": {$ref: "#/components/responses/NoHistory"}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "503": {$ref: "#/components/responses/Unavailable"}

  /v1/outcomes:
    get:
      tags: [jobs]
      operationId: listOutcomes
      summary: List the jobs of a tag with their results
      description: >-
        The list has every job of the sets that a join reads, in any state, in the order of their sets and their acceptance. A page ends after about 1 MiB of results.
        A request that names no join gets the sets of the running joins, or else the latest set.
      parameters:
        - {name: tag, in: query, required: true, schema: {$ref: "#/components/schemas/Tag"}}
        - {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 1000}, description: "At most so many. The default is 1,000."}
        - $ref: "#/components/parameters/After"
        - $ref: "#/components/parameters/WorkerJob"
      responses:
        "200":
          description: A page of outcomes.
          content: {application/json: {schema: {$ref: "#/components/schemas/Outcomes"}}}
        "409":
          description: The named job has ended, or none is named and joins of different sets are running.
          content: {application/json: {schema: {$ref: "#/components/schemas/Problem"}}}
        "410":
          description: A set has lost its outcomes.
          content: {application/json: {schema: {$ref: "#/components/schemas/Problem"}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "503": {$ref: "#/components/responses/Unavailable"}

  /v1/jobs/{id}/timeline:
    get:
      tags: [jobs]
      operationId: getTimeline
      summary: Read the waits, runs and pauses of a job
      parameters:
        - $ref: "#/components/parameters/Id"
      responses:
        "200":
          description: The job's timeline.
          content: {application/json: {schema: {$ref: "#/components/schemas/Timeline"}}}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "503": {$ref: "#/components/responses/Unavailable"}

  /v1/joins:
    get:
      tags: [jobs]
      operationId: listJoins
      summary: List the jobs that wait for a tag
      parameters:
        - {name: tag, in: query, required: true, schema: {$ref: "#/components/schemas/Tag"}}
      responses:
        "200":
          description: The joins of the tag.
          content: {application/json: {schema: {$ref: "#/components/schemas/Joins"}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "503": {$ref: "#/components/responses/Unavailable"}

  /v1/lanes/{name}/pause:
    post:
      tags: [jobs]
      operationId: pauseLane
      summary: Let no further job of a lane start
      description: The queue keeps the pause. With `spec.intake.auth`, it needs the role `Operate`.
      parameters:
        - {name: name, in: path, required: true, schema: {$ref: "#/components/schemas/Lane"}}
      responses:
        "200":
          description: The lane is paused.
          content: {application/json: {schema: {$ref: "#/components/schemas/LanePause"}}}
        "404":
          description: There is no such lane.
          content: {application/json: {schema: {$ref: "#/components/schemas/Problem"}}}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "503": {$ref: "#/components/responses/Unavailable"}

  /v1/lanes/{name}/resume:
    post:
      tags: [jobs]
      operationId: resumeLane
      summary: End the pause that a client has begun
      description: With `spec.intake.auth`, it needs the role `Operate`.
      parameters:
        - {name: name, in: path, required: true, schema: {$ref: "#/components/schemas/Lane"}}
      responses:
        "200":
          description: The lane is not paused.
          content: {application/json: {schema: {$ref: "#/components/schemas/LanePause"}}}
        "404":
          description: There is no such lane.
          content: {application/json: {schema: {$ref: "#/components/schemas/Problem"}}}
        "409":
          description: The lane is in `spec.pausedLanes`, and stays paused.
          content: {application/json: {schema: {$ref: "#/components/schemas/Problem"}}}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "503": {$ref: "#/components/responses/Unavailable"}

  /v1/periodic:
    get:
      tags: [periodic]
      operationId: listPeriodic
      summary: List the periodic entries
      parameters:
        - {name: prefix, in: query, schema: {type: string, minLength: 1}, description: Entries whose name begins with this text.}
        - {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 1000}, description: "At most so many. The default is 1,000."}
        - $ref: "#/components/parameters/After"
      responses:
        "200":
          description: A page of entries in the order of their names.
          content: {application/json: {schema: {$ref: "#/components/schemas/PeriodicPage"}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "503": {$ref: "#/components/responses/Unavailable"}

  /v1/periodic/{name}:
    get:
      tags: [periodic]
      operationId: getPeriodic
      summary: Read a periodic entry
      parameters:
        - $ref: "#/components/parameters/PeriodicName"
      responses:
        "200":
          description: The entry.
          content: {application/json: {schema: {$ref: "#/components/schemas/Periodic"}}}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/UnknownPeriodic"}
        "503": {$ref: "#/components/responses/Unavailable"}
    put:
      tags: [periodic]
      operationId: putPeriodic
      summary: Create or replace a periodic entry
      description: A new entry does not run at once. A replaced one keeps its next time if its schedule stays, so the request is safe to repeat.
      parameters:
        - $ref: "#/components/parameters/PeriodicName"
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/PeriodicRequest"}}}
      responses:
        "200":
          description: The queue has stored the entry.
          content: {application/json: {schema: {$ref: "#/components/schemas/Periodic"}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "409": {$ref: "#/components/responses/RefusedPeriodic"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "415": {$ref: "#/components/responses/UnsupportedMedia"}
        "503": {$ref: "#/components/responses/Unavailable"}
    delete:
      tags: [periodic]
      operationId: deletePeriodic
      summary: Remove a periodic entry
      description: Its waiting run is canceled, and a running one goes on. The request also succeeds if there is no such entry.
      parameters:
        - $ref: "#/components/parameters/PeriodicName"
      responses:
        "200":
          description: The entry is gone.
          content: {application/json: {schema: {$ref: "#/components/schemas/PeriodicRemoved"}}}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "409": {$ref: "#/components/responses/RefusedPeriodic"}
        "503": {$ref: "#/components/responses/Unavailable"}

  /v1/periodic/{name}/run:
    post:
      tags: [periodic]
      operationId: runPeriodic
      summary: Run a periodic entry now
      description: The run replaces a waiting one, and waits for a running one. The entry's next time stays.
      parameters:
        - $ref: "#/components/parameters/PeriodicName"
      responses:
        "202":
          description: The queue has stored the run.
          content: {application/json: {schema: {$ref: "#/components/schemas/JobAnswer"}}}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/UnknownPeriodic"}
        "409": {$ref: "#/components/responses/RefusedPeriodic"}
        "503": {$ref: "#/components/responses/Unavailable"}

  /v1/stats:
    get:
      tags: [admin]
      operationId: sumUpJobs
      summary: Sum up finished jobs, with their failures and their times
      parameters:
        - {name: by, in: query, schema: {type: string, minLength: 1}, description: "Any of `kind`, `lane` and `revision`, with commas. Without it, one row has all jobs."}
        - {name: step, in: query, schema: {type: string, minLength: 1}, description: "A duration such as `1h`. It divides the jobs by the times of their ends."}
        - {name: state, in: query, schema: {type: string, enum: [confirmed, dropped, all]}, description: Jobs in this state. The default is both.}
        - $ref: "#/components/parameters/SelectFrom"
        - $ref: "#/components/parameters/SelectTo"
        - $ref: "#/components/parameters/SelectPrefix"
        - $ref: "#/components/parameters/SelectGroup"
        - $ref: "#/components/parameters/SelectTag"
        - $ref: "#/components/parameters/SelectKind"
        - $ref: "#/components/parameters/SelectLane"
        - $ref: "#/components/parameters/SelectReason"
        - $ref: "#/components/parameters/SelectPattern"
      responses:
        "200":
          description: The sums of the selected jobs.
          content: {application/json: {schema: {$ref: "#/components/schemas/Stats"}}}
        "410": {$ref: "#/components/responses/NoHistory"}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "503": {$ref: "#/components/responses/Unavailable"}

  /v1/reasons:
    get:
      tags: [admin]
      operationId: countReasons
      summary: Count the reasons of dead or delayed jobs
      parameters:
        - {name: state, in: query, schema: {type: string, enum: [dead, delayed]}, description: Jobs in this state. The default is `dead`.}
        - $ref: "#/components/parameters/SelectFrom"
        - $ref: "#/components/parameters/SelectTo"
        - $ref: "#/components/parameters/SelectPrefix"
        - $ref: "#/components/parameters/SelectGroup"
        - $ref: "#/components/parameters/SelectTag"
        - $ref: "#/components/parameters/SelectKind"
        - $ref: "#/components/parameters/SelectLane"
        - $ref: "#/components/parameters/SelectReason"
        - $ref: "#/components/parameters/SelectPattern"
        - $ref: "#/components/parameters/SelectUntil"
        - $ref: "#/components/parameters/Limit"
        - $ref: "#/components/parameters/After"
      responses:
        "200":
          description: The most frequent reasons of the selected jobs.
          content: {application/json: {schema: {$ref: "#/components/schemas/Reasons"}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "503": {$ref: "#/components/responses/Unavailable"}

  /v1/jobs/{id}/body:
    get:
      tags: [admin]
      operationId: getBody
      summary: Read a job as it was posted
      description: The answer also has the job's headers `Workpull-Header-<Name>`.
      parameters:
        - $ref: "#/components/parameters/Id"
      responses:
        "200": {$ref: "#/components/responses/Download"}
        "410":
          description: The job is confirmed or dropped, and its body is not kept.
          content: {application/json: {schema: {$ref: "#/components/schemas/Problem"}}}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "503": {$ref: "#/components/responses/Unavailable"}

  /v1/jobs/{id}/logs:
    get:
      tags: [admin]
      operationId: getLogs
      summary: Read the output of a job's failed attempts
      parameters:
        - $ref: "#/components/parameters/Id"
      responses:
        "200":
          description: The last 4 KiB of each, the oldest first.
          content: {application/json: {schema: {$ref: "#/components/schemas/Logs"}}}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "410": {$ref: "#/components/responses/NoHistory"}
        "503": {$ref: "#/components/responses/Unavailable"}

  /v1/jobs/{id}/copy:
    get:
      tags: [admin]
      operationId: getCopy
      summary: Read a job as a line of a batch
      description: The line has no id, no times and no tag, so it submits a new job like this one.
      parameters:
        - $ref: "#/components/parameters/Id"
      responses:
        "200":
          description: The line.
          content: {application/json: {schema: {$ref: "#/components/schemas/BatchLine"}}}
        "410":
          description: The job's body is not kept.
          content: {application/json: {schema: {$ref: "#/components/schemas/Problem"}}}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "503": {$ref: "#/components/responses/Unavailable"}

  /v1/jobs/{id}/erase:
    post:
      tags: [admin]
      operationId: eraseJob
      summary: Cancel a job, and remove its body, result, logs and summary
      parameters:
        - $ref: "#/components/parameters/Id"
      responses:
        "200":
          description: What is left of the job.
          content: {application/json: {schema: {$ref: "#/components/schemas/JobAnswer"}}}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "503": {$ref: "#/components/responses/Unavailable"}

  /v1/erase:
    post:
      tags: [admin]
      operationId: eraseJobs
      summary: Erase the selected jobs
      description: The selection has the jobs of all states, unless it names one. With a `group`, the periodic entries of that group go too.
      parameters:
        - $ref: "#/components/parameters/SearchState"
        - $ref: "#/components/parameters/SelectFrom"
        - $ref: "#/components/parameters/SelectTo"
        - $ref: "#/components/parameters/SelectPrefix"
        - $ref: "#/components/parameters/SelectGroup"
        - $ref: "#/components/parameters/SelectTag"
        - $ref: "#/components/parameters/SelectKind"
        - $ref: "#/components/parameters/SelectLane"
        - $ref: "#/components/parameters/SelectReason"
        - $ref: "#/components/parameters/SelectPattern"
        - $ref: "#/components/parameters/SelectUntil"
        - $ref: "#/components/parameters/Limit"
        - $ref: "#/components/parameters/After"
      responses:
        "200":
          description: A part of the jobs is erased.
          content: {application/json: {schema: {$ref: "#/components/schemas/Erasure"}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "503": {$ref: "#/components/responses/Unavailable"}

  /v1/redrive:
    post:
      tags: [admin]
      operationId: redriveJobs
      summary: Redrive the selected jobs
      description: The request needs at least one of `state`, `prefix`, `group`, `tag`, `kind`, `lane`, `reason` and `pattern`.
      parameters:
        # With a default in the schema, a generated client would redrive all dead jobs in a call without arguments.
        - {name: state, in: query, schema: {type: string, enum: [dead, delayed, scheduled]}, description: Jobs in this state. The default is `dead`.}
        - $ref: "#/components/parameters/SelectPrefix"
        - $ref: "#/components/parameters/SelectGroup"
        - $ref: "#/components/parameters/SelectTag"
        - $ref: "#/components/parameters/SelectKind"
        - $ref: "#/components/parameters/SelectLane"
        - $ref: "#/components/parameters/SelectReason"
        - $ref: "#/components/parameters/SelectPattern"
        - $ref: "#/components/parameters/SelectUntil"
        - $ref: "#/components/parameters/Limit"
        - $ref: "#/components/parameters/After"
      responses:
        "200": {$ref: "#/components/responses/Changed"}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "503": {$ref: "#/components/responses/PartlyChanged"}

  /v1/cancel:
    post:
      tags: [admin]
      operationId: cancelJobs
      summary: Cancel the selected jobs
      description: The request needs at least one of `state`, `prefix`, `group`, `tag`, `kind`, `lane`, `reason` and `pattern`.
      parameters:
        - $ref: "#/components/parameters/SelectState"
        - $ref: "#/components/parameters/SelectPrefix"
        - $ref: "#/components/parameters/SelectGroup"
        - $ref: "#/components/parameters/SelectTag"
        - $ref: "#/components/parameters/SelectKind"
        - $ref: "#/components/parameters/SelectLane"
        - $ref: "#/components/parameters/SelectReason"
        - $ref: "#/components/parameters/SelectPattern"
        - $ref: "#/components/parameters/SelectUntil"
        - $ref: "#/components/parameters/Limit"
        - $ref: "#/components/parameters/After"
      responses:
        "200": {$ref: "#/components/responses/Changed"}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "503": {$ref: "#/components/responses/PartlyChanged"}

components:
  securitySchemes:
    bearer: {type: http, scheme: bearer, description: An API key or a ServiceAccount token. Only an intake with `spec.intake.auth` needs it.}

  parameters:
    Id: {name: id, in: path, required: true, schema: {$ref: "#/components/schemas/JobId"}, description: "The job's id, with `%2F` for a slash."}
    PeriodicName: {name: name, in: path, required: true, schema: {$ref: "#/components/schemas/PeriodicName"}}
    Wait:
      name: wait
      in: query
      schema: {type: string, example: 30s}
      description: How long to wait until the job is confirmed, dropped or dead, from `0s` to `5m`.
    RunAt: {name: Workpull-Run-At, in: header, schema: {$ref: "#/components/schemas/TimeOrDuration"}, description: The earliest start.}
    StartBy: {name: Workpull-Start-By, in: header, schema: {$ref: "#/components/schemas/TimeOrDuration"}, description: The latest start of an attempt. A running attempt goes on.}
    Deadline: {name: Workpull-Deadline, in: header, schema: {$ref: "#/components/schemas/TimeOrDuration"}, description: When the job is canceled unless it has ended.}
    Priority: {name: Workpull-Priority, in: header, schema: {$ref: "#/components/schemas/Priority"}}
    Group: {name: Workpull-Group, in: header, schema: {$ref: "#/components/schemas/Group"}}
    Lane: {name: Workpull-Lane, in: header, schema: {$ref: "#/components/schemas/Lane"}}
    UniqueKey: {name: Workpull-Unique-Key, in: header, schema: {$ref: "#/components/schemas/UniqueKey"}}
    Tag: {name: Workpull-Tag, in: header, schema: {$ref: "#/components/schemas/Tag"}}
    WorkerJob: {name: Worker-Job, in: header, schema: {type: string}, description: "The percent-encoded id of the job whose handler makes the request, or `-` from a program that is no worker. A job with that job's tag joins its set, and a join reads its own sets."}
    AfterTag: {name: Workpull-After, in: header, schema: {$ref: "#/components/schemas/AfterTag"}}
    MaxAttempts: {name: Workpull-Max-Attempts, in: header, schema: {$ref: "#/components/schemas/MaxAttempts"}}
    Timeout: {name: Workpull-Timeout, in: header, schema: {$ref: "#/components/schemas/Timeout"}}
    Traceparent: {name: traceparent, in: header, schema: {type: string}, description: The W3C trace context for the handler.}
    Tracestate: {name: tracestate, in: header, schema: {type: string}, description: The W3C trace state. It needs `traceparent`.}
    SelectState:
      name: state
      in: query
      schema: {type: string, enum: [scheduled, waiting, running, delayed, dead]}
      description: Jobs in this state. With `reason` or `pattern`, it is `dead`, the default, or `delayed`.
    SearchState:
      name: state
      in: query
      schema: {type: string, enum: [scheduled, waiting, running, delayed, dead, confirmed, dropped, all]}
      description: >-
        Jobs in this state. `confirmed` and `dropped` jobs come from the history. The default is `all` with `from` or `to`, and `dead`
        with `reason` or `pattern`. Otherwise it is the unfinished and dead jobs.
    SelectFrom: {name: from, in: query, schema: {type: string, minLength: 1}, description: "Jobs that were accepted, last ran or ended from this time on. It is in RFC 3339, or a duration ago such as `90m` or `2d`."}
    SelectTo: {name: to, in: query, schema: {type: string, minLength: 1}, description: "Like `from`, but up to this time."}
    SelectPrefix: {name: prefix, in: query, schema: {type: string, minLength: 1}, description: Jobs whose id begins with this text.}
    SelectGroup: {name: group, in: query, schema: {type: string, minLength: 1}, description: Jobs of this group.}
    SelectTag: {name: tag, in: query, schema: {type: string, minLength: 1}, description: "Jobs with this tag. With it, reading needs only the role `Read`, and a change as much as that of one job."}
    SelectKind: {name: kind, in: query, schema: {type: string, minLength: 1}, description: Jobs whose header `kind` has this value.}
    SelectLane: {name: lane, in: query, schema: {type: string, minLength: 1}, description: "Jobs in this lane, which may be `default`."}
    SelectReason: {name: reason, in: query, schema: {type: string, minLength: 1}, description: Jobs whose last error contains this text.}
    SelectPattern: {name: pattern, in: query, schema: {type: string, minLength: 1}, description: The jobs of one entry of `/v1/reasons`.}
    SelectUntil: {name: until, in: query, schema: {type: string, format: date-time}, description: Jobs that have not failed after this time.}
    Limit:
      name: limit
      in: query
      schema: {type: integer, minimum: 1, maximum: 1000}
      description: At most so many jobs or reasons. The default is 100, and 1,000 for a change.
    After: {name: after, in: query, schema: {type: string}, description: The `next` of an earlier answer with the same selection.}

  headers:
    Combine: {schema: {type: boolean}, description: The producer takes batches with this header.}
    RetryAfter: {required: true, schema: {type: integer, minimum: 1}, description: The seconds to wait before a retry.}

  responses:
    Download:
      description: The bytes with their own `Content-Type`, or `application/octet-stream`.
      headers:
        Content-Disposition: {required: true, schema: {type: string}, description: A browser saves the body.}
        Content-Security-Policy: {required: true, schema: {type: string}, description: A browser runs nothing in the body.}
      content: {"*/*": {schema: {$ref: "#/components/schemas/Bytes"}}}
    Changed:
      description: The queue has stored the changes.
      content: {application/json: {schema: {$ref: "#/components/schemas/Changes"}}}
    PartlyChanged:
      description: Some jobs may not be changed. Repeat the same request.
      headers: {Retry-After: {$ref: "#/components/headers/RetryAfter"}}
      content: {application/json: {schema: {$ref: "#/components/schemas/PartialChanges"}}}
    NoHistory:
      description: The request is about finished jobs, but the history is off.
      content: {application/json: {schema: {$ref: "#/components/schemas/Problem"}}}
    BadRequest:
      description: A parameter, a header or the body is invalid.
      content: {application/json: {schema: {$ref: "#/components/schemas/Problem"}}}
    Unauthorized:
      description: The credentials are missing or invalid.
      headers: {Www-Authenticate: {required: true, schema: {type: string}, description: The scheme `Bearer`.}}
      content: {application/json: {schema: {$ref: "#/components/schemas/Problem"}}}
    Forbidden:
      description: >-
        The caller lacks the route's role. An intake without authentication refuses admin routes.
        The admin port refuses web pages of another origin, and a `Host` that is not local.
      content: {application/json: {schema: {$ref: "#/components/schemas/Problem"}}}
    NotFound:
      description: The id is not known. A finished job is found only while the history has it, or its id is still taken.
      content: {application/json: {schema: {$ref: "#/components/schemas/Problem"}}}
    UnknownPeriodic:
      description: There is no periodic entry with this name.
      content: {application/json: {schema: {$ref: "#/components/schemas/Problem"}}}
    RefusedPeriodic:
      description: The entry belongs to the Producer's manifest, the entries are at their limit, or the entry to run has never been valid.
      content: {application/json: {schema: {$ref: "#/components/schemas/Problem"}}}
    WrongState:
      description: The job's state does not allow the change.
      content: {application/json: {schema: {$ref: "#/components/schemas/Conflict"}}}
    TooLarge:
      description: The body is too large.
      content: {application/json: {schema: {$ref: "#/components/schemas/Problem"}}}
    UnsupportedMedia:
      description: The body is compressed, or a batch is a workbook or a multipart form.
      content: {application/json: {schema: {$ref: "#/components/schemas/Problem"}}}
    TooMany:
      description: The backlog, the scheduled jobs, the groups, the memory for jobs or the waiting requests are at their limit.
      headers: {Retry-After: {$ref: "#/components/headers/RetryAfter"}}
      content: {application/json: {schema: {$ref: "#/components/schemas/Problem"}}}
    Unavailable:
      description: The producer is starting, stopping, a standby, fenced or busy. Or its queue is full or failing. Or it cannot check the token.
      headers: {Retry-After: {$ref: "#/components/headers/RetryAfter"}}
      content: {application/json: {schema: {$ref: "#/components/schemas/Problem"}}}

  schemas:
    Bytes: {type: string, format: binary}
    JobId: {type: string, minLength: 1, maxLength: 256, example: mail-7, description: "Text without control characters or outer spaces, not starting with `workpull:`."}
    TimeOrDuration: {type: string, example: 90s, description: "An RFC 3339 time, or a duration from now. It is at most 366 days ahead."}
    Priority: {type: string, enum: [high, normal, low], description: Which waiting jobs are dispatched first. The default is `normal`.}
    Group: {type: string, minLength: 1, maxLength: 128, description: "A tenant, customer or host, in up to 128 bytes. Groups take turns."}
    Lane: {type: string, minLength: 1, maxLength: 63, description: "One of the Producer's lanes. Without it, the job's kind decides. A job in the lane `default` is shown without it."}
    UniqueKey: {type: string, minLength: 1, maxLength: 128, description: "Work that waits only once, in up to 128 bytes. Jobs with one key never run at the same time. A further job replaces the waiting one that has its kind, group, set and `after`, and expires no later."}
    Tag: {type: string, minLength: 1, maxLength: 128, description: "The name of a set of jobs, in up to 128 bytes."}
    AfterTag: {type: string, minLength: 1, maxLength: 128, description: "A tag. The job waits until each job with that tag is confirmed, dropped or dead."}
    PeriodicName: {type: string, minLength: 1, maxLength: 100, example: digest, description: "Letters, digits, dashes, dots, colons and underscores, beginning with a letter or digit."}
    MaxAttempts: {type: integer, minimum: 1, maximum: 1000, description: The job is dead after so many failed attempts.}
    Timeout: {type: string, example: 1h30m, description: "The time limit of each attempt, from `1s` to `168h`."}
    State: {type: string, enum: [scheduled, waiting, running, delayed, dead, confirmed, dropped]}
    Detail:
      type: string
      enum: [stored, buffered, groupFull, rateLimited, otherPod, runsAlone, heldBack, childrenFirst, shortOfTime, shortOfMemory, queueStalled, noRoom, lanePaused, laneFull, slotsKept, laneResting, noPool, keyRunning, awaitsTag, replaced, circuitOpen, confirming, backoff, snoozed, expired, canceled, discarded, failed, erased]
      description: Why the job is in its state.
    Warnings: {type: array, items: {type: string}, description: Sentences for people about what the producer ignored or doubts.}
    Next: {type: string, description: More jobs may match. Repeat the request with this value as `after`.}

    JobFields:
      description: The optional fields of a job. The options are the job's own, without the producer's defaults.
      type: object
      properties:
        detail: {$ref: "#/components/schemas/Detail"}
        replacedBy: {type: string, description: The id of the job for which one with the detail `replaced` was dropped.}
        keptFor: {type: string, description: The lane for which a job with the detail `slotsKept` leaves the free slots.}
        canceling: {type: boolean, description: "The job was canceled or has passed its deadline, and has not ended yet."}
        attempt: {type: integer, description: "The running or next attempt, from 1. For a dead job, the last attempt. For a finished job, one more than its failed attempts."}
        interruptions: {type: integer, description: Runs that were cut short without using an attempt.}
        reason: {type: string, description: "The last error of a delayed, dead or dropped job."}
        failures: {type: array, items: {$ref: "#/components/schemas/Failure"}, description: "The last five failed runs, the oldest first."}
        worker: {type: string, description: "The slot of a running job, or of a finished job's last attempt."}
        pod: {type: string, description: "The pod of a running job, or of the last attempt of a delayed, dead or finished job."}
        revision: {type: string, description: The revision of the pool's template under which a finished job ran last.}
        runAt: {type: string, format: date-time, description: The earliest start.}
        startBy: {type: string, format: date-time, description: The latest start of an attempt.}
        deadline: {type: string, format: date-time, description: When the job is canceled unless it has ended.}
        priority: {$ref: "#/components/schemas/Priority"}
        group: {$ref: "#/components/schemas/Group"}
        lane: {$ref: "#/components/schemas/Lane"}
        uniqueKey: {$ref: "#/components/schemas/UniqueKey"}
        tag: {$ref: "#/components/schemas/Tag"}
        set: {type: integer, format: int64, description: The number of the job's set among those of its tag.}
        after: {$ref: "#/components/schemas/AfterTag"}
        kind: {type: string, description: "The first 200 bytes of the job's header `kind`."}
        maxAttempts: {$ref: "#/components/schemas/MaxAttempts"}
        timeout: {$ref: "#/components/schemas/Timeout"}
        received: {type: string, format: date-time, description: When the producer received the job. It is absent if the producer has restarted while the job was unfinished.}
        accepted: {type: string, format: date-time, description: "When the producer accepted the job. After a restart, it is right to a second, or absent if the history is off."}
        started: {type: string, format: date-time, description: "When the running attempt, or otherwise the last one, has started."}
        ended: {type: string, format: date-time, description: "When the job was confirmed or dropped, or has died."}
        progress: {$ref: "#/components/schemas/Progress"}
        due: {type: string, format: date-time, description: "When a scheduled or delayed job joins the backlog. For a finished job, it is the end of its last backoff or snooze, or the time of its redrive."}
        confirmed: {type: string, format: date-time, description: When the job was confirmed or dropped.}
        result: {type: string, description: "The path of a confirmed job's result, within the retention of results, unless there is a `resultError`."}
        resultError: {type: string, description: "Why a confirmed job's result was not kept: it was too large, or could not be encoded."}
    Progress:
      type: object
      description: The latest report of a running job's handler. It is absent until the handler reports in the current attempt.
      required: [fraction]
      properties:
        fraction: {type: number, format: double, minimum: 0, maximum: 1, description: How far the attempt has come.}
        text: {type: string, maxLength: 1024, description: "What the handler is doing, in up to 1 KiB without control characters. In the status, it is cut after 64 characters."}
    Failure:
      type: object
      required: [attempt, time]
      properties:
        attempt: {type: integer, description: "The number of the attempt. If the failure was not counted, as in an outage, the next run has the same number."}
        started: {type: string, format: date-time, description: "When it began, if that is known."}
        time: {type: string, format: date-time, description: When it failed.}
        worker: {type: string, description: The slot that had the job.}
        pod: {type: string, description: That slot's pod.}
        revision: {type: string, description: The pool's template from which that pod was made. Only a finished job has it.}
        reason: {type: string, description: The error.}
    Job:
      allOf:
        - type: object
          required: [id, state]
          properties:
            id: {type: string}
            state: {$ref: "#/components/schemas/State"}
        - $ref: "#/components/schemas/JobFields"
    JobAnswer:
      allOf:
        - $ref: "#/components/schemas/Job"
        - type: object
          properties:
            warnings: {$ref: "#/components/schemas/Warnings"}
    Resubmission:
      type: object
      properties:
        known: {type: boolean, description: The id already has a job. It is absent if the request created the job.}
        idTaken: {type: boolean, description: "The request is refused, because that job has another body, kind, group, `uniqueKey`, `tag` or `after`, or cannot be compared."}
        sameBody: {type: boolean, description: Whether that job has the same body and kind. It is absent if they were not compared.}
        replaced: {type: string, description: The id of the waiting job with the same unique key that the new job has replaced.}
        kept: {type: string, description: "The id of an earlier job with that key that is unfinished, and was not replaced."}
    Submission:
      allOf:
        - $ref: "#/components/schemas/JobAnswer"
        - $ref: "#/components/schemas/Resubmission"

    Problem:
      type: object
      required: [error, wanted]
      properties:
        error: {type: string, description: What was wrong.}
        wanted: {type: string, description: What would be right.}
        warnings: {$ref: "#/components/schemas/Warnings"}
    Conflict:
      allOf:
        - $ref: "#/components/schemas/Problem"
        - $ref: "#/components/schemas/Job"
    SubmissionConflict:
      allOf:
        - $ref: "#/components/schemas/Problem"
        - $ref: "#/components/schemas/Resubmission"
        - $ref: "#/components/schemas/JobFields"
        - type: object
          properties:
            id: {type: string}
            state: {$ref: "#/components/schemas/State"}
    NoResult:
      description: It has the job's fields, unless the producer keeps no results.
      allOf:
        - $ref: "#/components/schemas/Problem"
        - $ref: "#/components/schemas/JobFields"
        - type: object
          properties:
            id: {type: string}
            state: {$ref: "#/components/schemas/State"}

    # OpenAPI 3.0 cannot describe lines. With an object or an array here, generated clients would send and parse one JSON value.
    Batch: {type: string, format: binary, description: "One `BatchLine` a line, in UTF-8. At most 10,000 lines and 64 MiB."}
    BatchAnswer: {type: string, format: binary, description: "One `BatchLineAnswer` for each line that is not blank, in order. The last line is `BatchTotals`."}
    BatchLine:
      description: One job. It has exactly one of `json`, `text` and `base64`.
      type: object
      additionalProperties: false
      properties:
        id:
          description: The job's id. Without it, the producer generates one.
          oneOf: [{$ref: "#/components/schemas/JobId"}, {type: integer, format: int64}]
        json: {description: The payload as any JSON value.}
        text: {type: string, description: The payload as a string.}
        base64: {type: string, description: The payload in standard or URL-safe base64.}
        contentType: {type: string, description: "The default is `application/json` for `json`, and `text/plain; charset=utf-8` for `text`."}
        header:
          description: Headers for the handler.
          type: object
          maxProperties: 64
          additionalProperties: {oneOf: [{type: string}, {type: number}, {type: boolean}]}
        runAt: {$ref: "#/components/schemas/TimeOrDuration"}
        startBy: {$ref: "#/components/schemas/TimeOrDuration"}
        deadline: {$ref: "#/components/schemas/TimeOrDuration"}
        priority: {$ref: "#/components/schemas/Priority"}
        group: {$ref: "#/components/schemas/Group"}
        lane: {$ref: "#/components/schemas/Lane"}
        uniqueKey: {$ref: "#/components/schemas/UniqueKey"}
        tag: {$ref: "#/components/schemas/Tag"}
        after: {$ref: "#/components/schemas/AfterTag"}
        maxAttempts: {$ref: "#/components/schemas/MaxAttempts"}
        timeout: {$ref: "#/components/schemas/Timeout"}
    BatchLineAnswer:
      allOf:
        - type: object
          required: [line, status]
          properties:
            line: {type: integer, description: "The line's number, from 1. Blank lines count."}
            status: {type: integer, description: The status code that `POST /v1/jobs` would answer.}
            id: {type: string, description: "A refused line has its id too, if that could be read."}
            state: {$ref: "#/components/schemas/State"}
            duplicateOf: {type: integer, description: The earlier line that this one repeats. This line creates no job.}
            error: {type: string, description: Why the line is refused.}
            wanted: {type: string, description: What would be right.}
            warnings: {$ref: "#/components/schemas/Warnings"}
        - $ref: "#/components/schemas/Resubmission"
        - $ref: "#/components/schemas/JobFields"
    BatchTotals:
      type: object
      required: [accepted, refused]
      properties:
        accepted: {type: integer, description: Answers with a status below 400.}
        refused: {type: integer, description: The other answers.}
        duplicates: {type: integer, description: Answers with `duplicateOf`.}
        unreadFrom: {type: integer, description: The batch ended at this line. Send it and all later lines again.}
        warnings: {$ref: "#/components/schemas/Warnings"}

    Status:
      description: The totals, except `lost`, start from zero when the producer restarts or reopens its queue.
      type: object
      required: [producer, queue, since, accepting, settings, scheduled, waiting, inFlight, running, delayed, dead, groups, blocked,
        fullGroups, accepted, confirmed, requeued, rejected, snoozed, canceled, expired, lost, lanes, workers]
      properties:
        producer: {type: string, description: The Producer's name.}
        queue: {type: string, description: "`memory`, `embedded` or `postgres`."}
        since: {type: string, format: date-time, description: The start of the process.}
        session: {type: string, description: It changes whenever the totals begin again at 0.}
        accepting: {type: string, description: "`yes`, or why jobs are refused."}
        settings: {type: object, additionalProperties: {type: string}, description: The settings that change without a restart.}
        scheduled: {type: integer, description: Jobs whose run-at time has not come.}
        waiting: {type: integer, description: Waiting jobs that no worker has buffered.}
        inFlight: {type: integer, description: Running and buffered jobs.}
        running: {type: integer, description: Jobs in a handler.}
        delayed: {type: integer, description: Jobs in a backoff or a snooze.}
        dead: {type: integer, description: Dead jobs.}
        groups: {type: integer, description: "Groups that have waiting, delayed or running jobs."}
        groupConcurrency: {type: integer, description: The limit of each group's running jobs.}
        blocked: {type: integer, description: "Waiting jobs that `groupConcurrency`, their lane's `concurrency`, their unique key or a tag holds back."}
        dependent: {type: integer, description: The blocked jobs that wait for their unique key or for a tag.}
        fullGroups: {type: integer, description: The groups of the blocked jobs.}
        rateLimit: {$ref: "#/components/schemas/RateLimit"}
        failingJobs: {type: integer, description: "Different jobs that have failed since the last success. It is absent until several have failed and 30 s have passed, or 10 s with a tripped circuit breaker."}
        failingSeconds: {type: number, format: double, description: The time since the first of these failures.}
        templateReason: {type: string, description: The last error of the latest new template that has kept failing jobs.}
        failingReason: {type: string, description: At most 256 bytes of their commonest reason.}
        stuck:
          type: array
          description: "The kinds whose jobs hang or only fail: for each cause, the five that have done so longest."
          items:
            type: object
            required: [cause, lane, kind, jobs, seconds]
            properties:
              cause: {type: string, enum: [overdue, failing, unjudged, overlong, snoozed], description: "`overdue` jobs far outlast their kind's usual time while others wait, and `overlong` ones while none does. For `unjudged` ones, that time is not known yet."}
              lane: {type: string}
              kind: {type: string}
              jobs: {type: integer}
              seconds: {type: number, format: double, description: "The longest time without progress, or the time since the first failure."}
              usualSeconds: {type: number, format: double, description: The longest recent run that has succeeded.}
              reason: {type: string, description: At most 256 bytes of the latest error.}
        breakerTripped: {type: boolean, description: "The circuit breaker assumes an outage."}
        breakerOpen: {type: boolean, description: The circuit breaker holds back retries.}
        shortOfMemory: {type: boolean, description: "Failed jobs have used up the producer's memory, so few new jobs start."}
        unstored: {type: integer, description: "The outcomes of jobs that the queue has not stored, once one of them has waited for 2 s. No job is dispatched meanwhile, except joins while results wait for room. If the queue's disk is full, enlarge it or delete other data there."}
        room:
          type: object
          description: What takes the room of the queue, and which jobs wait for room. The sizes are estimates in bytes.
          properties:
            size: {type: integer, description: The size of an embedded queue's volume.}
            free: {type: integer, description: What new jobs may still take of that volume.}
            jobs: {type: integer, description: What the unfinished and dead jobs take of that volume.}
            results: {type: integer, description: "The results of untagged jobs, before any compression."}
            outcomes: {type: integer, description: "The outcomes of tagged jobs with their results, before any compression."}
            history: {type: integer, description: The summaries and bodies of finished jobs.}
            deferredResults: {type: integer, description: The finished jobs whose results wait for room. Only joins start while there are any.}
            heldJobs: {type: integer, description: The jobs with the detail `noRoom`.}
            heldTag: {type: string, description: The tag among theirs whose set takes the most room.}
            heldTagBytes: {type: integer, description: The room that this set takes.}
        resultRetention: {type: string, description: "How long a result is kept, such as `1h`. It is absent if none are kept."}
        maxResultBytes: {type: integer, description: The size of the largest result that is kept.}
        accepted: {type: integer, format: int64, description: Total of accepted jobs.}
        confirmed: {type: integer, format: int64, description: Total of confirmed jobs.}
        requeued: {type: integer, format: int64, description: Total of jobs that returned from a worker that ended or paused.}
        rejected: {type: integer, format: int64, description: Total of runs that ended with an error.}
        snoozed: {type: integer, format: int64, description: Total of runs that ended with a snooze.}
        canceled: {type: integer, format: int64, description: "Total of jobs that were dropped because a client canceled or dropped them, their handler gave them up, or a later job with their unique key replaced them."}
        expired: {type: integer, format: int64, description: Total of jobs that were dropped at their deadline or start-by time.}
        discardedResults: {type: integer, format: int64, description: "Total of confirmed jobs whose result was too large, or could not be encoded."}
        lost: {type: integer, format: int64, description: Total of jobs that this process has accepted and that its database has lost.}
        oldestSeconds: {type: number, format: double, description: The age of the oldest waiting or buffered job.}
        acceptedPerSecond: {type: number, format: double, description: A moving average over 30 s.}
        confirmedPerSecond: {type: number, format: double, description: A moving average over 30 s.}
        periodic: {type: integer, description: Periodic entries.}
        olderThanStart: {type: boolean, description: "The oldest job was loaded from the queue without its age, so `oldestSeconds` is only a lower bound."}
        failingPeriodic: {type: integer, description: Periodic entries that have a `failingSince`.}
        periodicFault: {type: string, description: The name and the `fault` of one periodic entry that has a fault.}
        localMode: {type: string, description: The address at which the plug-in finds the pools of local mode.}
        lanes: {type: array, items: {$ref: "#/components/schemas/LaneStatus"}}
        workers: {type: array, items: {$ref: "#/components/schemas/Worker"}}
        warnings: {$ref: "#/components/schemas/Warnings"}
    Counts:
      description: The numbers of jobs in each state.
      type: object
      required: [scheduled, waiting, running, delayed, dead]
      properties:
        scheduled: {type: integer}
        waiting: {type: integer, description: It includes buffered jobs.}
        running: {type: integer}
        delayed: {type: integer}
        dead: {type: integer}
        confirmed: {type: integer, description: "The confirmed jobs. Only a count of finished jobs, or by `tag` alone, has it, and only if it is above 0."}
        dropped: {type: integer, description: "The same for canceled, replaced and expired jobs."}
        since: {type: string, format: date-time, description: A count from the history lacks the jobs that finished before this time.}
        next: {$ref: "#/components/schemas/Next"}
    LaneStatus:
      description: One lane. Fields that the status has too mean the same.
      allOf:
        - $ref: "#/components/schemas/Counts"
        - type: object
          required: [name, accepted, confirmed, rejected, kinds]
          properties:
            name: {type: string}
            pools: {type: array, items: {type: string}, description: "The pools that serve the lane, if the Producer or a pool has lanes."}
            noPool: {type: boolean, description: No pool serves the lane.}
            paused: {type: boolean, description: The lane is paused.}
            aliases: {type: array, items: {type: string}, description: Further names by which jobs choose the lane.}
            pausedByClient: {type: boolean, description: A client has paused the lane.}
            pausedByManifest: {type: boolean, description: The lane is in `spec.pausedLanes`.}
            dedicated: {type: boolean, description: Only a pool that names the lane may serve it.}
            removed: {type: boolean, description: "The Producer lacks the lane, and keeps its jobs until it is told where they belong."}
            resting: {type: boolean, description: "Its jobs keep crashing or pausing workers that other lanes need, so it runs few of them."}
            concurrency: {type: integer, description: The limit of its jobs at workers.}
            blocked: {type: integer, description: "Waiting jobs that `concurrency`, `groupConcurrency`, their unique key or a tag holds back."}
            dependent: {type: integer, description: The blocked jobs that wait for their unique key or for a tag.}
            maxAttempts: {type: integer}
            jobTimeout: {type: string, example: 30s}
            rateLimit: {$ref: "#/components/schemas/RateLimit"}
            oldestSeconds: {type: number, format: double}
            olderThanStart: {type: boolean}
            full: {type: boolean, description: "The lane's backlog has reached `maxPending`."}
            failingJobs: {type: integer}
            failingSeconds: {type: number, format: double}
            failingReason: {type: string}
            breakerTripped: {type: boolean}
            breakerOpen: {type: boolean}
            accepted: {type: integer, format: int64}
            confirmed: {type: integer, format: int64}
            rejected: {type: integer, format: int64}
            kinds: {type: array, items: {$ref: "#/components/schemas/KindStatus"}}
    KindStatus:
      description: The jobs of one kind in one lane.
      allOf:
        - $ref: "#/components/schemas/Counts"
        - type: object
          required: [kind, accepted, confirmed, rejected]
          properties:
            kind: {type: string, description: "Empty for jobs without a kind, and `(other)` for all beyond the first 1,000 kinds."}
            accepted: {type: integer, format: int64}
            confirmed: {type: integer, format: int64}
            rejected: {type: integer, format: int64}
    RateLimit:
      type: object
      required: [jobs, interval, waitSeconds]
      properties:
        jobs: {type: integer, description: The attempts that may start in any interval.}
        interval: {type: string, description: A duration such as `1s`.}
        waitSeconds: {type: number, format: double, description: The least time until the limit allows a start.}
    Worker:
      description: A registered slot. It runs one job at a time.
      type: object
      required: [identity, since, demand, inFlight]
      properties:
        identity: {type: string, description: The slot's name.}
        pod: {type: string, description: The slot's pod.}
        pool: {type: string, description: The pool of that pod.}
        kind: {type: string, description: The kind of the running job.}
        host: {type: string, description: The host and port of the slot's process.}
        since: {type: string, format: date-time, description: When the slot registered.}
        demand: {type: integer, description: How many more jobs the slot has asked for.}
        inFlight: {type: integer, description: How many jobs the slot holds.}
        running: {type: string, description: The id of the job in the handler.}
        attempt: {type: integer, description: That job's attempt.}
        started: {type: string, format: date-time, description: When the producer learned that the job had started.}
        progress: {$ref: "#/components/schemas/Progress"}
        suspended: {type: boolean, description: The slot gets no jobs until it answers again.}
        draining: {type: boolean, description: "The slot is shutting down, or its handler is unavailable."}
        unavailable: {type: boolean, description: The slot is draining because its handler is unavailable.}
        retired: {type: boolean, description: The slot gets no jobs because its pod is retired.}
        paused: {type: boolean, description: The slot gets no jobs because its pod fails jobs.}

    Page:
      type: object
      required: [jobs]
      properties:
        jobs: {type: array, items: {$ref: "#/components/schemas/Job"}, description: "The oldest is first, but finished jobs come last and the latest of them first. An empty page can still have `next`."}
        next: {$ref: "#/components/schemas/Next"}
        since: {type: string, format: date-time, description: A list from the history lacks the jobs that finished before this time.}
        warnings: {$ref: "#/components/schemas/Warnings"}
    Stats:
      type: object
      required: [rows]
      properties:
        rows: {type: array, items: {$ref: "#/components/schemas/StatsRow"}, description: "They are ordered by time, kind, lane and revision."}
        since: {type: string, format: date-time, description: The sums lack the jobs that finished before this time. It is later than the history's beginning if the request ran out of time.}
    StatsRow:
      type: object
      required: [confirmed, dropped, failures]
      properties:
        time: {type: string, format: date-time, description: The beginning of the step.}
        kind: {type: string}
        lane: {type: string}
        revision: {type: string}
        confirmed: {type: integer}
        dropped: {type: integer}
        failures: {type: integer, description: The failed attempts of these jobs. Each counts for the revision under which it failed.}
        waitingSeconds: {$ref: "#/components/schemas/Percentiles"}
        runningSeconds: {$ref: "#/components/schemas/Percentiles"}
    Percentiles:
      description: The median and the 95th percentile of the waits of the last attempts, or of the successful attempts.
      type: object
      required: [p50, p95]
      properties:
        p50: {type: number}
        p95: {type: number}
    Outcomes:
      type: object
      required: [outcomes]
      properties:
        outcomes: {type: array, items: {$ref: "#/components/schemas/Outcome"}, description: An empty page can still have `next`.}
        next: {$ref: "#/components/schemas/Next"}
    Outcome:
      type: object
      required: [id, state]
      properties:
        id: {type: string}
        state: {$ref: "#/components/schemas/State"}
        detail: {$ref: "#/components/schemas/Detail"}
        replacedBy: {type: string, description: The id of the job for which one with the detail `replaced` was dropped.}
        kind: {type: string, description: The job's kind.}
        reason: {type: string, description: The last error of a delayed or dead job.}
        base64: {type: string, format: byte, description: The result of a confirmed job. It is absent if the job has none.}
        contentType: {type: string, description: The type of that result.}
        resultError: {type: string, description: "Why the result is missing, although the handler returned one."}
    Schedule:
      description: Either `cron` or `every`.
      type: object
      properties:
        cron: {type: string, maxLength: 256, example: 0 2 * * *, description: "Five fields, or a name such as `@daily`."}
        timeZone: {type: string, example: Europe/Berlin, description: The IANA zone of `cron`. The default is UTC.}
        every: {type: string, example: 15s, description: "The time between two runs, from `1s` to `366d`."}
    PeriodicRequest:
      description: An entry. Its job has at most one of `json`, `text` and `base64`, and at most 64 KiB with its headers.
      allOf:
        - $ref: "#/components/schemas/Schedule"
        - type: object
          properties:
            kind: {type: string, description: The header `kind` of each run.}
            json: {description: The payload as any JSON value.}
            text: {type: string, description: The payload as a string.}
            base64: {type: string, description: The payload in standard or URL-safe base64.}
            contentType: {type: string, description: As in a `BatchLine`.}
            header: {type: object, additionalProperties: {type: string}, description: Headers for the handler.}
            startBy: {type: string, example: 30m, description: A run no longer starts this long after its due time.}
            deadline: {type: string, example: 30m, description: A run is canceled this long after its due time unless it has ended.}
            priority: {$ref: "#/components/schemas/Priority"}
            group: {$ref: "#/components/schemas/Group"}
            lane: {$ref: "#/components/schemas/Lane"}
            tag: {$ref: "#/components/schemas/Tag"}
            after: {$ref: "#/components/schemas/AfterTag"}
            maxAttempts: {$ref: "#/components/schemas/MaxAttempts"}
            timeout: {$ref: "#/components/schemas/Timeout"}
    Periodic:
      description: "A periodic entry. The id of a run is its name and due time, such as `digest@2027-03-01T01:00:00Z`."
      allOf:
        - $ref: "#/components/schemas/Schedule"
        - type: object
          required: [name, lane, skipped]
          properties:
            name: {type: string}
            manifest: {type: boolean, description: "The entry is in the Producer's `spec.periodic`, so clients cannot replace or remove it."}
            kind: {type: string, description: The kind of its runs.}
            lane: {type: string, description: The lane of its runs.}
            next: {type: string, format: date-time, description: The next due time. It is in the past while the producer cannot store that run.}
            running: {type: string, description: The id of the run that a worker has.}
            waiting: {type: string, description: The id of the run that waits for a worker or for a retry.}
            lastOutcome: {$ref: "#/components/schemas/RunOutcome"}
            lastSuccess: {type: string, format: date-time, description: When a run was last confirmed.}
            failingSince: {type: string, format: date-time, description: "When a run first failed, expired or was skipped after the last success. A skip does not count while the running job has taken less than twice as long as the last successful one."}
            skipped: {type: integer, format: int64, description: Total of runs that the next one replaced before they started.}
            fault: {type: string, description: "Why the entry does not run as it was written: it is invalid, or waits for a clock that was set back. It then has a `failingSince` too."}
            warning: {type: string, description: Why `cron` is probably due at other times than its author meant.}
            warnings: {$ref: "#/components/schemas/Warnings"}
    RunOutcome:
      type: object
      required: [id, outcome, time]
      properties:
        id: {type: string, description: The run's id.}
        outcome: {type: string, enum: [succeeded, failed, dead, expired, canceled], description: "A failed run is retried, unless the next one replaces it."}
        time: {type: string, format: date-time}
        reason: {type: string, description: At most 256 bytes of the error.}
    PeriodicPage:
      type: object
      required: [entries]
      properties:
        entries: {type: array, items: {$ref: "#/components/schemas/Periodic"}}
        next: {$ref: "#/components/schemas/Next"}
    PeriodicRemoved:
      type: object
      required: [name]
      properties:
        name: {type: string}
        warnings: {$ref: "#/components/schemas/Warnings"}
    Reasons:
      type: object
      required: [reasons]
      properties:
        reasons: {type: array, items: {$ref: "#/components/schemas/Reason"}, description: The most frequent is first.}
        others: {type: integer, description: Jobs whose patterns are not listed.}
        pastDeadline: {type: integer, description: "How many of all counted jobs are past their deadline or start-by time, so that a redrive skips them."}
        began: {type: string, format: date-time, description: "When the count began. As `until`, it keeps a change to the counted jobs."}
        next: {$ref: "#/components/schemas/Next"}
        warnings: {$ref: "#/components/schemas/Warnings"}
    Reason:
      type: object
      required: [pattern, count, id, reason]
      properties:
        pattern: {type: string, description: The reason with `*` for the parts that differ from job to job.}
        count: {type: integer, description: The number of jobs.}
        pastDeadline: {type: integer, description: How many of them are past their deadline or start-by time.}
        id: {type: string, description: The job that failed last.}
        reason: {type: string, description: That job's reason.}
        last: {type: string, format: date-time, description: When that job failed.}
    Changes:
      type: object
      required: [changed]
      properties:
        changed: {type: integer, description: The number of changed jobs.}
        next: {$ref: "#/components/schemas/Next"}
        warnings: {$ref: "#/components/schemas/Warnings"}
    Timeline:
      type: object
      required: [id, state, steps]
      properties:
        id: {type: string}
        state: {$ref: "#/components/schemas/State"}
        detail: {$ref: "#/components/schemas/Detail"}
        replacedBy: {type: string, description: The job that has replaced this one.}
        steps: {type: array, items: {$ref: "#/components/schemas/Step"}, description: The oldest comes first.}
    Step:
      type: object
      required: [kind]
      properties:
        kind: {type: string, enum: [scheduled, waiting, running, backoff, snoozed, dead, unknown]}
        from: {type: string, format: date-time, description: It is absent if it is unknown.}
        to: {type: string, format: date-time, description: It is absent while the step goes on.}
        attempt: {type: integer, description: "Only a run, or an `unknown` step that ends with one, has this and the following fields."}
        outcome: {type: string, enum: [succeeded, failed, dead, snoozed, interrupted, canceled]}
        reason: {type: string}
        pod: {type: string}
        revision: {type: string}
        hasLog: {type: boolean}
    Logs:
      type: object
      required: [logs]
      properties:
        logs: {type: array, items: {$ref: "#/components/schemas/Log"}}
    Log:
      type: object
      required: [attempt, time, text]
      properties:
        attempt: {type: integer}
        time: {type: string, format: date-time, description: When the attempt failed.}
        pod: {type: string}
        text: {type: string}
    Joins:
      type: object
      required: [joins]
      properties:
        joins: {type: array, items: {$ref: "#/components/schemas/Job"}, description: The oldest 20 that are unfinished or dead.}
        last: {type: string, description: The id of the join that was last let run on the tag's latest set.}
        outdated: {type: boolean, description: A job of that set has run again since.}
    LanePause:
      type: object
      required: [name, paused]
      properties:
        name: {type: string}
        paused: {type: boolean}
    Erasure:
      type: object
      required: [changed]
      properties:
        changed: {type: integer, description: The number of erased jobs.}
        entries: {type: integer, description: The number of removed periodic entries.}
        keptEntries: {type: array, items: {type: string}, description: The selected entries that stay because they are in the Producer's manifest.}
        resultsUntil: {type: string, format: date-time, description: "By then the results expire whose jobs the history lacks, and which no selection finds."}
        next: {$ref: "#/components/schemas/Next"}
    PartialChanges:
      allOf:
        - $ref: "#/components/schemas/Problem"
        - type: object
          properties:
            changed: {type: integer, description: The changes that are certain. It is absent if the request tried none.}
