---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    controller-gen.kubebuilder.io/version: v0.23.0
  name: producers.workpull.dev
spec:
  group: workpull.dev
  names:
    categories:
    - workpull
    - all
    kind: Producer
    listKind: ProducerList
    plural: producers
    shortNames:
    - wpp
    singular: producer
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - jsonPath: .status.conditions[?(@.type=="Available")].status
      name: Available
      type: string
    - jsonPath: .status.conditions[?(@.type=="Ready")].reason
      name: Reason
      type: string
    - jsonPath: .status.endpoint
      name: Endpoint
      type: string
    - jsonPath: .status.jobs.waiting
      name: Waiting
      type: integer
    - jsonPath: .status.jobs.buffered
      name: Buffered
      type: integer
    - jsonPath: .status.jobs.running
      name: Running
      type: integer
    - jsonPath: .status.jobs.delayed
      name: Delayed
      priority: 1
      type: integer
    - jsonPath: .status.jobs.scheduled
      name: Scheduled
      priority: 1
      type: integer
    - jsonPath: .status.jobs.dead
      name: Dead
      type: integer
    - jsonPath: .status.activePod
      name: Active Pod
      priority: 1
      type: string
    - jsonPath: .metadata.creationTimestamp
      name: Age
      type: date
    - jsonPath: .status.conditions[?(@.type=="Ready")].message
      name: Message
      type: string
    name: v1alpha1
    schema:
      openAPIV3Schema:
        description: Producer is a server that holds one queue. It accepts jobs from
          your application over HTTP, and dispatches each job to one worker at a time.
        properties:
          apiVersion:
            description: 'APIVersion defines the versioned schema of this representation
              of an object. Servers should convert recognized schemas to the latest
              internal value, and may reject unrecognized values. More info: https://git.k8s.io/community/contributors/devel/sig-architecture/api-conventions.md#resources'
            type: string
          kind:
            description: 'Kind is a string value representing the REST resource this
              object represents. Servers may infer this from the endpoint the client
              submits requests to. Cannot be updated. In CamelCase. More info: https://git.k8s.io/community/contributors/devel/sig-architecture/api-conventions.md#types-kinds'
            type: string
          metadata:
            type: object
          spec:
            description: Desired state of the Producer.
            properties:
              delivery:
                anyOf:
                - enum:
                  - 'a map, such as delivery: {maxAttempts: 5}'
                - not:
                    maxProperties: 0
                    minProperties: 1
                default: {}
                description: How jobs are retried and deduplicated, and whether their
                  results are kept.
                properties:
                  backoff:
                    anyOf:
                    - enum:
                      - 'a map, such as backoff: {initial: 1s, max: 1m}'
                    - not:
                        maxProperties: 0
                        minProperties: 1
                    default: {}
                    description: Delay before a failed job is retried. It doubles
                      with each attempt, and varies at random by up to a quarter.
                      It is always between backoff.initial and backoff.max.
                    properties:
                      initial:
                        anyOf:
                        - enum:
                          - a duration with the unit ms, s, m or h, such as 1s
                        - not:
                            maxLength: 0
                            minLength: 1
                        default: 1s
                        description: Delay after the first failed attempt, such as
                          `1s`.
                        maxLength: 20
                        type: string
                        x-kubernetes-validations:
                        - message: backoff.initial must be a duration between 1ms
                            and 24h, such as 1s
                          rule: self.matches('^([0-9]{1,6}([.][0-9]{1,9})?(ms|s|m|h))+$')
                            && duration(self) >= duration('1ms') && duration(self)
                            <= duration('24h')
                      max:
                        anyOf:
                        - enum:
                          - a duration with the unit ms, s, m or h, such as 1m
                        - not:
                            maxLength: 0
                            minLength: 1
                        description: Maximum delay, such as `10m`. It must be at least
                          backoff.initial. Defaults to 1h, or to backoff.initial if
                          that is longer.
                        maxLength: 20
                        nullable: true
                        type: string
                        x-kubernetes-validations:
                        - message: backoff.max must be a duration between 1ms and
                            24h, such as 1m
                          rule: self.matches('^([0-9]{1,6}([.][0-9]{1,9})?(ms|s|m|h))+$')
                            && duration(self) >= duration('1ms') && duration(self)
                            <= duration('24h')
                    type: object
                    x-kubernetes-validations:
                    - message: backoff.max must not be less than backoff.initial
                      rule: '!has(self.initial) || !has(self.max) || !self.initial.matches(''^([0-9]{1,6}([.][0-9]{1,9})?(ms|s|m|h))+$'')
                        || !self.max.matches(''^([0-9]{1,6}([.][0-9]{1,9})?(ms|s|m|h))+$'')
                        || duration(self.initial) <= duration(self.max)'
                  circuitBreaker:
                    anyOf:
                    - enum:
                      - 'a map, such as circuitBreaker: {failedJobs: 10}'
                    - not:
                        maxProperties: 0
                        minProperties: 1
                    description: When failures count as an outage. While many different
                      jobs fail and none succeeds, jobs that keep failing wait longer,
                      and pools grow later. Every run still counts as an attempt.
                      The breaker also works without this field.
                    nullable: true
                    properties:
                      failedJobs:
                        anyOf:
                        - enum:
                          - a whole number without a unit or quotes, such as 10
                        - multipleOf: 1
                          not:
                            maximum: 0
                            minimum: 1
                        default: 10
                        description: Number of different jobs that must fail, with
                          no success in between, until the breaker trips.
                        format: int32
                        type: integer
                        x-kubernetes-validations:
                        - message: circuitBreaker.failedJobs must be between 2 and
                            1000000
                          rule: self >= 2 && self <= 1000000
                    type: object
                  deduplicationWindow:
                    anyOf:
                    - enum:
                      - a duration with the unit ms, s, m or h, such as 5m
                    - not:
                        maxLength: 0
                        minLength: 1
                    default: 5m
                    description: How long the id of a finished job stays taken, such
                      as `5m` or `24h`, also across restarts. If a client submits
                      the same id within this time, the job does not run again. It
                      does not apply to queue.memory, which knows the last 10,000
                      ids for an hour.
                    maxLength: 20
                    type: string
                    x-kubernetes-validations:
                    - message: deduplicationWindow must be a duration between 0s and
                        168h, such as 5m or 1h
                      rule: self.matches('^([0-9]{1,6}([.][0-9]{1,9})?(ms|s|m|h))+$')
                        && duration(self) >= duration('0s') && duration(self) <= duration('168h')
                  groupConcurrency:
                    anyOf:
                    - enum:
                      - a whole number without a unit or quotes, such as 5
                    - multipleOf: 1
                      not:
                        maximum: 0
                        minimum: 1
                    description: Maximum number of jobs of one group that run at once
                      in a lane, across all workers. A group is a name, such as a
                      tenant's, that a client gives its jobs. Jobs without a group
                      are not limited. Defaults to no limit.
                    format: int32
                    nullable: true
                    type: integer
                    x-kubernetes-validations:
                    - message: groupConcurrency must be between 1 and 1000000; leave
                        it out for no limit
                      rule: self >= 1 && self <= 1000000
                  history:
                    anyOf:
                    - enum:
                      - a duration with the unit ms, s, m or h, such as 24h
                    - not:
                        maxLength: 0
                        minLength: 1
                    description: How long the summary of a finished job is kept, such
                      as `24h`. Lookups and the lists of finished jobs read it. A
                      body of up to 16 KiB is kept for as long as results. The history
                      yields its room to jobs, and blocks no id. With `0s`, neither
                      summaries nor bodies are kept. A change replaces the producer's
                      pods. Defaults to 168h.
                    maxLength: 20
                    nullable: true
                    type: string
                    x-kubernetes-validations:
                    - message: history must be a duration between 1s and 168h, such
                        as 24h, or 0s to keep no history
                      rule: self.matches('^([0-9]{1,6}([.][0-9]{1,9})?(ms|s|m|h))+$')
                        && (duration(self) >= duration('1s') || duration(self) ==
                        duration('0s')) && duration(self) <= duration('168h')
                  jobTimeout:
                    anyOf:
                    - enum:
                      - a duration with the unit ms, s, m or h, such as 30s
                    - not:
                        maxLength: 0
                        minLength: 1
                    description: |-
                      Time limit of one attempt, such as `30s` or `2h`. After it, the handler is told to stop, and the attempt fails unless the handler still completes it. A client can set another limit for a job. Defaults to no limit.

                      If the handler is still running 30 s later, the worker finishes its other jobs and restarts it.
                    maxLength: 20
                    nullable: true
                    type: string
                    x-kubernetes-validations:
                    - message: jobTimeout must be a duration between 1s and 168h,
                        such as 30s or 2h
                      rule: self.matches('^([0-9]{1,6}([.][0-9]{1,9})?(ms|s|m|h))+$')
                        && duration(self) >= duration('1s') && duration(self) <= duration('168h')
                  maxAttempts:
                    anyOf:
                    - enum:
                      - a whole number without a unit or quotes, such as 3
                    - multipleOf: 1
                      not:
                        maximum: 0
                        minimum: 1
                    description: 'Maximum number of attempts of a job. An attempt
                      counts if the handler fails, or the worker dies while it runs
                      the job. After the last attempt the job is dead: it is kept,
                      and not retried. A job that crashes its worker can run up to
                      two more times. A client can set another maximum for a job.
                      Defaults to 25.'
                    format: int32
                    nullable: true
                    type: integer
                    x-kubernetes-validations:
                    - message: maxAttempts must be between 1 and 1000
                      rule: self >= 1 && self <= 1000
                  queueRetry:
                    anyOf:
                    - enum:
                      - 'a map, such as queueRetry: {attempts: 3, backoff: 100ms}'
                    - not:
                        maxProperties: 0
                        minProperties: 1
                    default: {}
                    description: How a failed queue operation, such as a database
                      write, is retried before the producer stops accepting jobs.
                    properties:
                      attempts:
                        anyOf:
                        - enum:
                          - a whole number without a unit or quotes, such as 3
                        - multipleOf: 1
                          not:
                            maximum: 0
                            minimum: 1
                        default: 3
                        description: Maximum number of attempts of one operation,
                          including the first.
                        format: int32
                        type: integer
                        x-kubernetes-validations:
                        - message: queueRetry.attempts must be between 1 and 100
                          rule: self >= 1 && self <= 100
                      backoff:
                        anyOf:
                        - enum:
                          - a duration with the unit ms, s, m or h, such as 100ms
                        - not:
                            maxLength: 0
                            minLength: 1
                        default: 100ms
                        description: Delay between two attempts, such as `100ms`.
                        maxLength: 20
                        type: string
                        x-kubernetes-validations:
                        - message: queueRetry.backoff must be a duration between 1ms
                            and 1m, such as 100ms
                          rule: self.matches('^([0-9]{1,6}([.][0-9]{1,9})?(ms|s|m|h))+$')
                            && duration(self) >= duration('1ms') && duration(self)
                            <= duration('1m')
                    type: object
                  rateLimit:
                    anyOf:
                    - enum:
                      - 'a map, such as rateLimit: {jobs: 100, interval: 1s}'
                    - not:
                        maxProperties: 0
                        minProperties: 1
                    description: |-
                      Limits how many jobs start in an interval, across all workers. A retry counts as a start. Lanes with a rateLimit of their own do not count. Defaults to no limit.

                      Pools grow only as far as this rate needs.
                    nullable: true
                    properties:
                      interval:
                        anyOf:
                        - enum:
                          - a duration with the unit ms, s, m or h, such as 1s
                        - not:
                            maxLength: 0
                            minLength: 1
                        default: 1s
                        description: Length of the interval, such as `1s` or `1h`.
                        maxLength: 20
                        type: string
                        x-kubernetes-validations:
                        - message: rateLimit.interval must be a duration between 10ms
                            and 24h, such as 1s or 1m
                          rule: self.matches('^([0-9]{1,6}([.][0-9]{1,9})?(ms|s|m|h))+$')
                            && duration(self) >= duration('10ms') && duration(self)
                            <= duration('24h')
                      jobs:
                        anyOf:
                        - enum:
                          - a whole number without a unit or quotes, such as 100
                        - multipleOf: 1
                          not:
                            maximum: 0
                            minimum: 1
                        description: Maximum number of jobs that start in any interval.
                          They may all start at once.
                        format: int32
                        type: integer
                        x-kubernetes-validations:
                        - message: rateLimit.jobs must be between 1 and 1000000; leave
                            out rateLimit for no limit
                          rule: self >= 1 && self <= 1000000
                    required:
                    - jobs
                    type: object
                  results:
                    anyOf:
                    - enum:
                      - 'a map, such as results: {retention: 1h, maxBytes: 256Ki}'
                    - not:
                        maxProperties: 0
                        minProperties: 1
                    description: How long the result of a successful job is kept for
                      clients to fetch, and how large it may be. Results are also
                      kept without this field. A change replaces the producer's pods,
                      so a memory or ephemeral queue loses its jobs and results.
                    nullable: true
                    properties:
                      maxBytes:
                        anyOf:
                        - type: integer
                        - type: string
                        description: Maximum size of a result, such as `256Ki` or
                          `1Mi`. A job with a larger result is still done, and a client
                          that asks for the result gets an error. Defaults to 8Mi.
                        nullable: true
                        oneOf:
                        - enum:
                          - a quantity such as 256Ki
                        - maxItems: 0
                          maxProperties: 0
                          minItems: 1
                          minProperties: 1
                          multipleOf: 1
                          not:
                            enum:
                            - true
                            - false
                        pattern: (a quantity such as 256Ki){0}^[+-]?([0-9]+(\.[0-9]*)?|\.[0-9]+)([KMGTPE]i|[numkMGTPE]|[eE][+-]?[0-9]{1,3})?$
                        x-kubernetes-int-or-string: true
                        x-kubernetes-validations:
                        - message: results.maxBytes must be between 1 and 8Mi, in
                            bytes or with the unit Ki or Mi, such as 256Ki
                          rule: string(self).matches('^[0-9]+$|[0-9][kKM]i?$') &&
                            quantity(string(self)).compareTo(quantity('1')) >= 0 &&
                            quantity(string(self)).compareTo(quantity('8Mi')) <= 0
                      retention:
                        anyOf:
                        - enum:
                          - a duration with the unit ms, s, m or h, such as 1h
                        - not:
                            maxLength: 0
                            minLength: 1
                        default: 1h
                        description: How long a result is kept after its job has succeeded,
                          such as `1h`. Until then, the job's id cannot be used again.
                          With `0s`, no results are kept. queue.memory keeps only
                          the latest 64 MiB of results.
                        maxLength: 20
                        type: string
                        x-kubernetes-validations:
                        - message: results.retention must be a duration between 1s
                            and 168h, such as 1h or 24h, or 0s to keep no results
                          rule: self.matches('^([0-9]{1,6}([.][0-9]{1,9})?(ms|s|m|h))+$')
                            && (duration(self) >= duration('1s') || duration(self)
                            == duration('0s')) && duration(self) <= duration('168h')
                    type: object
                  retryInterval:
                    anyOf:
                    - enum:
                      - a duration with the unit ms, s, m or h, such as 500ms
                    - not:
                        maxLength: 0
                        minLength: 1
                    default: 500ms
                    description: Interval at which the producer resends messages that
                      a worker has not answered, such as `500ms`. The delay before
                      a failed job is retried is delivery.backoff.
                    maxLength: 20
                    type: string
                    x-kubernetes-validations:
                    - message: retryInterval must be a duration between 10ms and 1m,
                        such as 500ms or 2s
                      rule: self.matches('^([0-9]{1,6}([.][0-9]{1,9})?(ms|s|m|h))+$')
                        && duration(self) >= duration('10ms') && duration(self) <=
                        duration('1m')
                type: object
              intake:
                anyOf:
                - enum:
                  - 'a map, such as intake: {maxPending: 10000}'
                - not:
                    maxProperties: 0
                    minProperties: 1
                default: {}
                description: The intake is the producer's HTTP API, to which your
                  application submits jobs.
                properties:
                  auth:
                    anyOf:
                    - enum:
                      - 'a map, such as auth: {} or {callers: [{serviceAccount: {name:
                        web}, roles: [Submit]}]}'
                    - not:
                        maxProperties: 0
                        minProperties: 1
                    description: 'The clients that may use the intake. If unset, these
                      are the pods of this namespace, which need no credentials and
                      may use all routes but the admin routes. If set, they are only
                      the listed callers. `auth: {}` admits none, but `kubectl workpull`
                      still works, because it uses the producer''s admin port. Only
                      a change of apiKeysSecretName replaces the producer''s pods,
                      so it needs a queue on a volume or in PostgreSQL. This field
                      cannot be used with hostNetwork.'
                    nullable: true
                    properties:
                      apiKeysSecretName:
                        anyOf:
                        - enum:
                          - 'a string, such as jobs-keys: put it in quotes if it is
                            a number or a word like true, yes or off'
                        - not:
                            maxLength: 0
                            minLength: 1
                        description: Name of a Secret in this namespace with the API
                          keys. A change of its entries replaces no pod.
                        maxLength: 253
                        nullable: true
                        type: string
                        x-kubernetes-validations:
                        - message: apiKeysSecretName must be the lower-case name of
                            a Secret in the same namespace, such as jobs-keys
                          rule: self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                      callers:
                        anyOf:
                        - enum:
                          - 'a list, such as callers: [{serviceAccount: {name: web},
                            roles: [Submit]}]'
                        - not:
                            maxItems: 0
                            minItems: 1
                        description: The clients and their roles. Each has one of
                          ownNamespace, serviceAccount, apiKey and anyone, and at
                          least one role. A client has the roles of all callers that
                          it matches. A change usually takes a few seconds and at
                          most two minutes. It replaces no pod, except to return the
                          intake to a service mesh.
                        items:
                          anyOf:
                          - enum:
                            - 'a map, such as {serviceAccount: {name: web}, roles:
                              [Submit]}'
                          - not:
                              maxProperties: 0
                              minProperties: 1
                          description: Caller is a client of the intake.
                          properties:
                            anyone:
                              anyOf:
                              - enum:
                                - true or false, without quotes
                              - enum:
                                - true
                                - false
                              description: Admits every client that can reach the
                                intake, without credentials.
                              nullable: true
                              type: boolean
                            apiKey:
                              anyOf:
                              - enum:
                                - 'a string, such as partner: put it in quotes if
                                  it is a number or a word like true, yes or off'
                              - not:
                                  maxLength: 0
                                  minLength: 1
                              description: Admits clients that send an API key. This
                                is the name of an entry in the Secret `apiKeysSecretName`,
                                and not the key itself. Each line of that entry is
                                a key of at least 32 characters.
                              maxLength: 253
                              nullable: true
                              type: string
                              x-kubernetes-validations:
                              - message: apiKey must be the name of an entry in the
                                  Secret, such as partner, and not the key itself
                                rule: self.matches('^[-_a-zA-Z0-9][-._a-zA-Z0-9]*$')
                            ownNamespace:
                              anyOf:
                              - enum:
                                - true or false, without quotes
                              - enum:
                                - true
                                - false
                              description: Admits the pods of the Producer's namespace
                                by their addresses, without credentials. That leaves
                                out pods with hostNetwork, and requests through a
                                proxy or a mesh's sidecar.
                              nullable: true
                              type: boolean
                            roles:
                              anyOf:
                              - enum:
                                - 'a list, such as roles: [Submit, Read]'
                              - not:
                                  maxItems: 0
                                  minItems: 1
                              description: What the caller may do. `Submit` allows
                                it to submit jobs and batches. `Read` allows it to
                                read jobs, results and the status. `Operate` allows
                                everything.
                              items:
                                description: CallerRole is a set of the intake's routes.
                                enum:
                                - Submit
                                - Read
                                - Operate
                                type: string
                              maxItems: 3
                              type: array
                              x-kubernetes-list-type: atomic
                              x-kubernetes-validations:
                              - message: roles must have one or more of Submit, Read
                                  and Operate
                                rule: self.size() > 0
                            serviceAccount:
                              anyOf:
                              - enum:
                                - 'a map, such as serviceAccount: {namespace: shop,
                                  name: web}'
                              - not:
                                  maxProperties: 0
                                  minProperties: 1
                              description: Admits clients that send a token of this
                                ServiceAccount. The token must have the audience `workpull.dev/NAMESPACE/PRODUCER`.
                              nullable: true
                              properties:
                                name:
                                  anyOf:
                                  - enum:
                                    - 'a string, such as web: put it in quotes if
                                      it is a number or a word like true, yes or off'
                                  - not:
                                      maxLength: 0
                                      minLength: 1
                                  description: Name of the ServiceAccount.
                                  maxLength: 253
                                  type: string
                                  x-kubernetes-validations:
                                  - message: name must be the lower-case name of one
                                      ServiceAccount without its namespace, such as
                                      web
                                    rule: self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                                namespace:
                                  anyOf:
                                  - enum:
                                    - 'a string, such as shop: put it in quotes if
                                      it is a number or a word like true, yes or off'
                                  - not:
                                      maxLength: 0
                                      minLength: 1
                                  description: Namespace of the ServiceAccount. If
                                    unset, it is that of the Producer.
                                  maxLength: 63
                                  nullable: true
                                  type: string
                                  x-kubernetes-validations:
                                  - message: namespace must be the lower-case name
                                      of one namespace, such as shop
                                    rule: self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?$')
                              required:
                              - name
                              type: object
                          required:
                          - roles
                          type: object
                          x-kubernetes-validations:
                          - message: 'a caller must have exactly one of ownNamespace:
                              true, serviceAccount, apiKey and anyone: true, such
                              as {serviceAccount: {name: web}, roles: [Submit]}'
                            rule: '[has(self.serviceAccount), has(self.apiKey), self.?ownNamespace.orValue(false),
                              self.?anyone.orValue(false)].exists_one(set, set)'
                        maxItems: 32
                        nullable: true
                        type: array
                        x-kubernetes-list-type: atomic
                    type: object
                    x-kubernetes-map-type: atomic
                    x-kubernetes-validations:
                    - message: a caller with apiKey needs apiKeysSecretName, the name
                        of the Secret that has this entry
                      rule: has(self.apiKeysSecretName) || !has(self.callers) || self.callers.all(c,
                        !has(c.apiKey))
                  maxJobBytes:
                    anyOf:
                    - enum:
                      - a whole number of bytes without a unit or quotes, such as
                        1048576 for 1 MiB
                    - multipleOf: 1
                      not:
                        maximum: 0
                        minimum: 1
                    default: 1048576
                    description: |-
                      Maximum size of a job in bytes, without a unit: 1048576 is 1 MiB. The intake answers 413 to a larger job.

                      The upper bound exists because a message between pods holds at most 16 MiB.
                    format: int32
                    type: integer
                    x-kubernetes-validations:
                    - message: maxJobBytes must be between 1 and 15728640 bytes (15
                        MiB)
                      rule: self >= 1 && self <= 15728640
                  maxPending:
                    anyOf:
                    - enum:
                      - a whole number without a unit or quotes, such as 10000
                    - multipleOf: 1
                      not:
                        maximum: 0
                        minimum: 1
                    description: |-
                      Maximum number of waiting jobs in each lane. Beyond it, the intake refuses new jobs with status 429. Defaults to 1000000.

                      Scheduled jobs, and jobs whose retry is delayed by more than 30 s, count only when they are due. The intake allows some more for jobs with a higher priority, jobs of small groups, and jobs that handlers submit. It also answers 429 when the jobs have used up their share of the producer's memory.
                    format: int32
                    nullable: true
                    type: integer
                    x-kubernetes-validations:
                    - message: maxPending must be between 1 and 1000000 jobs
                      rule: self >= 1 && self <= 1000000
                  service:
                    anyOf:
                    - enum:
                      - 'a map, such as service: {type: LoadBalancer}'
                    - not:
                        maxProperties: 0
                        minProperties: 1
                    default: {}
                    description: The Service in front of the intake. It has the same
                      name as the Producer.
                    properties:
                      annotations:
                        additionalProperties:
                          anyOf:
                          - enum:
                            - 'a string, such as ''true'': put it in quotes if it
                              is a number or a word like true, yes or off'
                          - not:
                              maxLength: 0
                              minLength: 1
                          type: string
                        anyOf:
                        - enum:
                          - 'a map, such as annotations: {example.com/team: media}'
                        - not:
                            maxProperties: 0
                            minProperties: 1
                        description: Annotations of the Service, for example to ask
                          your cloud for an internal load balancer. The operator keeps
                          annotations that others add.
                        maxProperties: 64
                        nullable: true
                        type: object
                        x-kubernetes-validations:
                        - message: a key of annotations must be a name with an optional
                            DNS prefix, such as example.com/internal
                          messageExpression: '''key %s must be a name with an optional
                            DNS prefix, such as example.com/internal''.format([self.filter(k,
                            !k.matches(''(?i)^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$''))[0]])'
                          rule: self.all(k, k.matches('(?i)^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$'))
                      appProtocol:
                        anyOf:
                        - enum:
                          - 'a string, such as HTTPS: put it in quotes if it is a
                            number or a word like true, yes or off'
                        - not:
                            maxLength: 0
                            minLength: 1
                        description: The port's appProtocol, which tells gateways
                          and meshes how to connect. With intake.tls, it defaults
                          to https. GKE's Gateway needs HTTPS in capitals.
                        maxLength: 317
                        nullable: true
                        type: string
                        x-kubernetes-validations:
                        - message: appProtocol must be a name with an optional DNS
                            prefix, such as HTTPS
                          rule: self.matches('^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$')
                      externalTrafficPolicy:
                        description: With Local, only the node of the active producer
                          takes requests from outside the cluster, and they keep their
                          source address. It needs the type NodePort or LoadBalancer.
                          Defaults to Cluster.
                        enum:
                        - Cluster
                        - Local
                        type: string
                      labels:
                        additionalProperties:
                          anyOf:
                          - enum:
                            - 'a string, such as ''1'': put it in quotes if it is
                              a number or a word like true, yes or off'
                          - not:
                              maxLength: 0
                              minLength: 1
                          description: LabelValue is the value of a label.
                          maxLength: 63
                          type: string
                          x-kubernetes-validations:
                          - message: must be at most 63 letters, digits, -, _ and
                              ., with a letter or digit at both ends, such as media
                            rule: self.matches('^([A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?)?$')
                        anyOf:
                        - enum:
                          - 'a map, such as labels: {team: media}'
                        - not:
                            maxProperties: 0
                            minProperties: 1
                        description: Labels of the Service. They do not replace the
                          operator's own labels.
                        maxProperties: 64
                        nullable: true
                        type: object
                        x-kubernetes-validations:
                        - message: a key of labels must be a name with an optional
                            DNS prefix, such as example.com/team
                          messageExpression: '''key %s must be a name with an optional
                            DNS prefix, such as example.com/team''.format([self.filter(k,
                            !k.matches(''^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$''))[0]])'
                          rule: self.all(k, k.matches('^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$'))
                      loadBalancerClass:
                        anyOf:
                        - enum:
                          - 'a string, such as example.com/internal: put it in quotes
                            if it is a number or a word like true, yes or off'
                        - not:
                            maxLength: 0
                            minLength: 1
                        description: The implementation of the load balancer, such
                          as service.k8s.aws/nlb. It needs the type LoadBalancer,
                          and cannot be changed while the Service has that type.
                        maxLength: 317
                        nullable: true
                        type: string
                        x-kubernetes-validations:
                        - message: loadBalancerClass must be a name with an optional
                            DNS prefix, such as example.com/internal
                          rule: self.matches('^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$')
                      loadBalancerSourceRanges:
                        anyOf:
                        - enum:
                          - 'a list, such as loadBalancerSourceRanges: [10.0.0.0/8]'
                        - not:
                            maxItems: 0
                            minItems: 1
                        description: Networks whose clients the load balancer admits,
                          such as 10.0.0.0/8. It needs the type LoadBalancer. If it
                          is unset or empty, all clients are admitted.
                        items:
                          anyOf:
                          - enum:
                            - 'a string, such as 10.0.0.0/8: put it in quotes if it
                              is a number or a word like true, yes or off'
                          - not:
                              maxLength: 0
                              minLength: 1
                          maxLength: 49
                          type: string
                          x-kubernetes-validations:
                          - message: each of loadBalancerSourceRanges must be a network
                              in canonical form without host bits, such as 10.0.0.0/8,
                              or 10.1.2.3/32 for one address
                            rule: isCIDR(self) && string(cidr(self).masked()) == self
                        maxItems: 256
                        nullable: true
                        type: array
                        x-kubernetes-list-type: atomic
                      nodePort:
                        anyOf:
                        - enum:
                          - a port number without quotes, such as 30080
                        - multipleOf: 1
                          not:
                            maximum: 0
                            minimum: 1
                        description: Port of the Service on each node, in the cluster's
                          range for node ports. It needs the type NodePort or LoadBalancer.
                          If unset, Kubernetes chooses a port.
                        format: int32
                        nullable: true
                        type: integer
                        x-kubernetes-validations:
                        - message: nodePort must be in the cluster's range for node
                            ports, such as 30080
                          rule: self >= 1 && self <= 65535
                      port:
                        anyOf:
                        - enum:
                          - a port number without quotes, such as 80
                        - multipleOf: 1
                          not:
                            maximum: 0
                            minimum: 1
                        default: 80
                        description: Port of the Service.
                        format: int32
                        type: integer
                        x-kubernetes-validations:
                        - message: port must be between 1 and 65535
                          rule: self >= 1 && self <= 65535
                      type:
                        default: ClusterIP
                        description: Type of the Service.
                        enum:
                        - ClusterIP
                        - NodePort
                        - LoadBalancer
                        type: string
                    type: object
                    x-kubernetes-validations:
                    - message: 'loadBalancerClass needs type: LoadBalancer'
                      rule: '!has(self.loadBalancerClass) || self.type == ''LoadBalancer'''
                    - message: 'loadBalancerSourceRanges needs type: LoadBalancer'
                      rule: '!has(self.loadBalancerSourceRanges) || self.loadBalancerSourceRanges.size()
                        == 0 || self.type == ''LoadBalancer'''
                    - message: 'externalTrafficPolicy needs type: NodePort or LoadBalancer'
                      rule: '!has(self.externalTrafficPolicy) || self.type != ''ClusterIP'''
                    - message: 'nodePort needs type: NodePort or LoadBalancer'
                      rule: '!has(self.nodePort) || self.type != ''ClusterIP'''
                    - message: 'loadBalancerClass is immutable while the type is LoadBalancer;
                        apply type: ClusterIP first, which deletes the load balancer,
                        and then type: LoadBalancer with the new class'
                      rule: self.type != 'LoadBalancer' || oldSelf.type != 'LoadBalancer'
                        || has(self.loadBalancerClass) == has(oldSelf.loadBalancerClass)
                        && (!has(self.loadBalancerClass) || self.loadBalancerClass
                        == oldSelf.loadBalancerClass)
                  tls:
                    anyOf:
                    - enum:
                      - 'a map, such as tls: {secretName: jobs-https}'
                    - not:
                        maxProperties: 0
                        minProperties: 1
                    description: If set, the intake serves only HTTPS. A change replaces
                      the producer's pods, so it is allowed only with a queue on a
                      volume or in PostgreSQL.
                    nullable: true
                    properties:
                      secretName:
                        anyOf:
                        - enum:
                          - 'a string, such as jobs-https: put it in quotes if it
                            is a number or a word like true, yes or off'
                        - not:
                            maxLength: 0
                            minLength: 1
                        description: Name of a Secret in this namespace with `tls.crt`
                          and `tls.key`. A new certificate in it replaces no pod.
                        maxLength: 253
                        type: string
                        x-kubernetes-validations:
                        - message: secretName must be the lower-case name of a Secret
                            in the same namespace, such as jobs-https
                          rule: self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                    required:
                    - secretName
                    type: object
                type: object
              lanes:
                anyOf:
                - enum:
                  - 'a list, such as lanes: [{name: pages, kinds: [ocr]}] in a Producer,
                    or [pages] in a WorkerPool'
                - not:
                    maxItems: 0
                    minItems: 1
                description: 'Divides the jobs by their kinds, such as `lanes: [{name:
                  pages, kinds: [ocr]}]`. Each lane has its own backlog of up to intake.maxPending
                  jobs, its own circuit breaker, and optionally its own limits and
                  pools. A job is in the first lane that takes its kind, or else in
                  the lane `default`. A change also moves waiting jobs, and replaces
                  no pod.'
                items:
                  anyOf:
                  - enum:
                    - 'a map, such as {name: pages, kinds: [ocr]} in a Producer, or
                      pages in a WorkerPool'
                  - not:
                      maxProperties: 0
                      minProperties: 1
                  description: Lane is a part of a Producer's jobs with its own backlog,
                    circuit breaker and limits.
                  properties:
                    aliases:
                      anyOf:
                      - enum:
                        - 'a list, such as aliases: [pages]'
                      - not:
                          maxItems: 0
                          minItems: 1
                      description: Further names by which jobs and pools choose the
                        lane, such as its name before a rename, or a Django queue.
                        No pool follows an alias of the lane `default`, and pausedLanes
                        needs the lane's own name.
                      items:
                        anyOf:
                        - enum:
                          - 'a string, such as pages: put it in quotes if it is a
                            number or a word like true, yes or off'
                        - not:
                            maxLength: 0
                            minLength: 1
                        maxLength: 63
                        pattern: ^[a-zA-Z0-9][-a-zA-Z0-9._]*$
                        type: string
                      maxItems: 16
                      nullable: true
                      type: array
                      x-kubernetes-list-type: set
                    backoff:
                      anyOf:
                      - enum:
                        - 'a map, such as backoff: {initial: 10s, max: 1h}'
                      - not:
                          maxProperties: 0
                          minProperties: 1
                      description: Delay before a failed job is retried. Defaults
                        to delivery.backoff.
                      nullable: true
                      properties:
                        initial:
                          anyOf:
                          - enum:
                            - a duration with the unit ms, s, m or h, such as 1s
                          - not:
                              maxLength: 0
                              minLength: 1
                          description: Delay after the first failed attempt, such
                            as `10s`. Defaults to delivery.backoff.initial, or to
                            max if that is shorter.
                          maxLength: 20
                          nullable: true
                          type: string
                          x-kubernetes-validations:
                          - message: backoff.initial must be a duration between 1ms
                              and 24h, such as 1s
                            rule: self.matches('^([0-9]{1,6}([.][0-9]{1,9})?(ms|s|m|h))+$')
                              && duration(self) >= duration('1ms') && duration(self)
                              <= duration('24h')
                        max:
                          anyOf:
                          - enum:
                            - a duration with the unit ms, s, m or h, such as 1m
                          - not:
                              maxLength: 0
                              minLength: 1
                          description: Maximum delay, such as `1h`. Defaults to delivery.backoff.max,
                            or to initial if that is longer.
                          maxLength: 20
                          nullable: true
                          type: string
                          x-kubernetes-validations:
                          - message: backoff.max must be a duration between 1ms and
                              24h, such as 1m
                            rule: self.matches('^([0-9]{1,6}([.][0-9]{1,9})?(ms|s|m|h))+$')
                              && duration(self) >= duration('1ms') && duration(self)
                              <= duration('24h')
                      type: object
                      x-kubernetes-validations:
                      - message: backoff.max must not be less than backoff.initial
                        rule: '!has(self.initial) || !has(self.max) || !self.initial.matches(''^([0-9]{1,6}([.][0-9]{1,9})?(ms|s|m|h))+$'')
                          || !self.max.matches(''^([0-9]{1,6}([.][0-9]{1,9})?(ms|s|m|h))+$'')
                          || duration(self.initial) <= duration(self.max)'
                    concurrency:
                      anyOf:
                      - enum:
                        - a whole number without a unit or quotes, such as 3
                      - multipleOf: 1
                        not:
                          maximum: 0
                          minimum: 1
                      description: Maximum number of the lane's jobs that run at once,
                        across all workers. Defaults to no limit.
                      format: int32
                      nullable: true
                      type: integer
                      x-kubernetes-validations:
                      - message: concurrency must be between 1 and 1000000; leave
                          it out for no limit
                        rule: self >= 1 && self <= 1000000
                    dedicated:
                      anyOf:
                      - enum:
                        - true or false, without quotes
                      - enum:
                        - true
                        - false
                      description: Whether the lane's jobs wait while no pool names
                        it. With `false`, the pools without lanes get them then. If
                        unset, a lane is dedicated from the moment when a pool has
                        named it.
                      nullable: true
                      type: boolean
                    jobTimeout:
                      anyOf:
                      - enum:
                        - a duration with the unit ms, s, m or h, such as 30s
                      - not:
                          maxLength: 0
                          minLength: 1
                      description: Time limit of one attempt, such as `30s` or `2h`.
                        Defaults to delivery.jobTimeout.
                      maxLength: 20
                      nullable: true
                      type: string
                      x-kubernetes-validations:
                      - message: jobTimeout must be a duration between 1s and 168h,
                          such as 30s or 2h
                        rule: self.matches('^([0-9]{1,6}([.][0-9]{1,9})?(ms|s|m|h))+$')
                          && duration(self) >= duration('1s') && duration(self) <=
                          duration('168h')
                    kinds:
                      anyOf:
                      - enum:
                        - 'a list, such as kinds: [ocr, ''thumbnails.*'']'
                      - not:
                          maxItems: 0
                          minItems: 1
                      description: The kinds of job that the lane takes, such as `[ocr,
                        "shop.thumbnails.*"]`. A job's kind is its header `kind`,
                        and `*` stands for any text. Without kinds, the lane has only
                        the jobs that name it.
                      items:
                        anyOf:
                        - enum:
                          - 'a string, such as ocr: put it in quotes if it is a number
                            or a word like true, yes or off'
                        - not:
                            maxLength: 0
                            minLength: 1
                        maxLength: 200
                        minLength: 1
                        type: string
                      maxItems: 256
                      nullable: true
                      type: array
                      x-kubernetes-list-type: atomic
                    maxAttempts:
                      anyOf:
                      - enum:
                        - a whole number without a unit or quotes, such as 3
                      - multipleOf: 1
                        not:
                          maximum: 0
                          minimum: 1
                      description: Maximum number of attempts of a job. Defaults to
                        delivery.maxAttempts.
                      format: int32
                      nullable: true
                      type: integer
                      x-kubernetes-validations:
                      - message: maxAttempts must be between 1 and 1000
                        rule: self >= 1 && self <= 1000
                    name:
                      anyOf:
                      - enum:
                        - 'a string, such as pages: put it in quotes if it is a number
                          or a word like true, yes or off'
                      - not:
                          maxLength: 0
                          minLength: 1
                      description: 'Name of the lane, such as `mails`: letters, digits,
                        dashes, dots or underscores. List the lane `default` only
                        to give it settings.'
                      maxLength: 63
                      type: string
                      x-kubernetes-validations:
                      - message: the name of a lane must be letters, digits, dashes,
                          dots or underscores, and begin with a letter or digit, such
                          as mails
                        rule: self.matches('^[a-zA-Z0-9][-a-zA-Z0-9._]*$')
                    rateLimit:
                      anyOf:
                      - enum:
                        - 'a map, such as rateLimit: {jobs: 100, interval: 1s}'
                      - not:
                          maxProperties: 0
                          minProperties: 1
                      description: Limits how many of the lane's jobs start in an
                        interval, which defaults to `1s`. The lanes without this field
                        share delivery.rateLimit.
                      nullable: true
                      properties:
                        interval:
                          anyOf:
                          - enum:
                            - a duration with the unit ms, s, m or h, such as 1s
                          - not:
                              maxLength: 0
                              minLength: 1
                          description: Length of the interval, such as `1s` or `1h`.
                          maxLength: 20
                          nullable: true
                          type: string
                          x-kubernetes-validations:
                          - message: rateLimit.interval must be a duration between
                              10ms and 24h, such as 1s or 1m
                            rule: self.matches('^([0-9]{1,6}([.][0-9]{1,9})?(ms|s|m|h))+$')
                              && duration(self) >= duration('10ms') && duration(self)
                              <= duration('24h')
                        jobs:
                          anyOf:
                          - enum:
                            - a whole number without a unit or quotes, such as 100
                          - multipleOf: 1
                            not:
                              maximum: 0
                              minimum: 1
                          description: Maximum number of jobs that start in any interval.
                            They may all start at once.
                          format: int32
                          type: integer
                          x-kubernetes-validations:
                          - message: rateLimit.jobs must be between 1 and 1000000;
                              leave out rateLimit for no limit
                            rule: self >= 1 && self <= 1000000
                      required:
                      - jobs
                      type: object
                  required:
                  - name
                  type: object
                maxItems: 128
                nullable: true
                type: array
                x-kubernetes-list-map-keys:
                - name
                x-kubernetes-list-type: map
              pausedLanes:
                anyOf:
                - enum:
                  - 'a list, such as pausedLanes: [webhooks]'
                - not:
                    maxItems: 0
                    minItems: 1
                description: Names of the lanes whose jobs do not start. Running jobs
                  finish, and new jobs are still accepted. `kubectl workpull pause
                  --lane` adds a name, and `kubectl workpull resume --lane` removes
                  it.
                items:
                  anyOf:
                  - enum:
                    - 'a string, such as webhooks: put it in quotes if it is a number
                      or a word like true, yes or off'
                  - not:
                      maxLength: 0
                      minLength: 1
                  maxLength: 63
                  pattern: ^[a-zA-Z0-9][-a-zA-Z0-9._]*$
                  type: string
                maxItems: 128
                nullable: true
                type: array
                x-kubernetes-list-type: set
              periodic:
                anyOf:
                - enum:
                  - 'a list, such as periodic: [{name: sync, every: 15s, kind: sync}]'
                - not:
                    maxItems: 0
                    minItems: 1
                description: 'Jobs that recur, such as `periodic: [{name: digest,
                  cron: "0 2 * * *", kind: digest}]`. The runs of an entry never overlap,
                  and only the latest missed run is made up after an outage. A change
                  replaces no pod. An invalid entry makes the Producer Degraded, and
                  does not stop the others.'
                items:
                  anyOf:
                  - enum:
                    - 'a map, such as {name: sync, every: 15s, kind: sync}'
                  - not:
                      maxProperties: 0
                      minProperties: 1
                  description: PeriodicEntry makes a job at each time of a schedule.
                    Its JSON is also what PUT /v1/periodic/{name} takes.
                  properties:
                    after:
                      anyOf:
                      - enum:
                        - 'a string, such as nightly: put it in quotes if it is a
                          number or a word like true, yes or off'
                      - not:
                          maxLength: 0
                          minLength: 1
                      description: A tag. Each run waits until no job with that tag
                        is unfinished.
                      nullable: true
                      type: string
                    base64:
                      anyOf:
                      - enum:
                        - 'a string, such as aGVsbG8=: put it in quotes if it is a
                          number or a word like true, yes or off'
                      - not:
                          maxLength: 0
                          minLength: 1
                      description: The payload in base64.
                      nullable: true
                      type: string
                    contentType:
                      anyOf:
                      - enum:
                        - 'a string, such as text/csv: put it in quotes if it is a
                          number or a word like true, yes or off'
                      - not:
                          maxLength: 0
                          minLength: 1
                      description: Media type of the payload. Defaults to `application/json`
                        for json, and to `text/plain` for text.
                      nullable: true
                      type: string
                    cron:
                      anyOf:
                      - enum:
                        - 'a string, such as ''0 2 * * *'': put it in quotes if it
                          is a number or a word like true, yes or off'
                      - not:
                          maxLength: 0
                          minLength: 1
                      description: The due times as a cron expression of five fields,
                        such as `"0 2 * * *"`, or as a name such as `"@daily"`. Set
                        either cron or every.
                      nullable: true
                      type: string
                    deadline:
                      anyOf:
                      - enum:
                        - a duration with the unit ms, s, m or h, such as 30m
                      - not:
                          maxLength: 0
                          minLength: 1
                      description: A run is canceled this long after its due time
                        unless it has ended, such as `30m`. Defaults to no deadline.
                      maxLength: 20
                      nullable: true
                      type: string
                      x-kubernetes-validations:
                      - message: deadline must be a duration between 1s and 8784h,
                          such as 30m
                        rule: self.matches('^([0-9]{1,6}([.][0-9]{1,9})?(ms|s|m|h))+$')
                          && duration(self) >= duration('1s') && duration(self) <=
                          duration('8784h')
                    every:
                      anyOf:
                      - enum:
                        - a duration with the unit ms, s, m or h, such as 15s
                      - not:
                          maxLength: 0
                          minLength: 1
                      description: Time between two runs, such as `15s`, `6h` or `7d`.
                        A day is 24 hours. The first run is due that long after the
                        entry was added.
                      maxLength: 20
                      nullable: true
                      type: string
                      x-kubernetes-validations:
                      - message: every must be a duration between 1s and 8784h, such
                          as 15s, or whole days up to 366d
                        rule: self.matches('^([1-9][0-9]?|[12][0-9]{2}|3[0-5][0-9]|36[0-6])d$')
                          || self.matches('^([0-9]{1,6}([.][0-9]{1,9})?(ms|s|m|h))+$')
                          && duration(self) >= duration('1s') && duration(self) <=
                          duration('8784h')
                    group:
                      anyOf:
                      - enum:
                        - 'a string, such as ''7'': put it in quotes if it is a number
                          or a word like true, yes or off'
                      - not:
                          maxLength: 0
                          minLength: 1
                      description: Group of each run, such as a tenant's name.
                      nullable: true
                      type: string
                    header:
                      additionalProperties:
                        anyOf:
                        - enum:
                          - 'a string, such as ''1'': put it in quotes if it is a
                            number or a word like true, yes or off'
                        - not:
                            maxLength: 0
                            minLength: 1
                        type: string
                      anyOf:
                      - enum:
                        - 'a map, such as header: {language: en}'
                      - not:
                          maxProperties: 0
                          minProperties: 1
                      description: 'Headers for the handler, such as `{language: en}`.'
                      nullable: true
                      type: object
                    json:
                      description: 'The payload as any JSON value, such as `{full:
                        false}`. Set at most one of json, text and base64. Without
                        them, the payload is empty. It may have 64 KiB together with
                        the headers. Put a text in quotes if YAML would take it for
                        something else, such as NO, on or 01234. A patch by kubectl
                        removes the fields that are null.'
                      nullable: true
                      x-kubernetes-preserve-unknown-fields: true
                    kind:
                      anyOf:
                      - enum:
                        - 'a string, such as digest: put it in quotes if it is a number
                          or a word like true, yes or off'
                      - not:
                          maxLength: 0
                          minLength: 1
                      description: The header `kind` of each run, which selects its
                        handler and its lane.
                      nullable: true
                      type: string
                    lane:
                      anyOf:
                      - enum:
                        - 'a string, such as pages: put it in quotes if it is a number
                          or a word like true, yes or off'
                      - not:
                          maxLength: 0
                          minLength: 1
                      description: Lane of each run. Defaults to the lane that takes
                        its kind.
                      nullable: true
                      type: string
                    maxAttempts:
                      anyOf:
                      - enum:
                        - a whole number without a unit or quotes, such as 3
                      - multipleOf: 1
                        not:
                          maximum: 0
                          minimum: 1
                      description: Maximum number of attempts of a run. Defaults to
                        that of its lane.
                      format: int32
                      nullable: true
                      type: integer
                      x-kubernetes-validations:
                      - message: maxAttempts must be between 1 and 1000
                        rule: self >= 1 && self <= 1000
                    name:
                      anyOf:
                      - enum:
                        - 'a string, such as digest: put it in quotes if it is a number
                          or a word like true, yes or off'
                      - not:
                          maxLength: 0
                          minLength: 1
                      description: Name of the entry, such as `digest`. The id of
                        a run is this name and its due time, such as `digest@2027-03-01T01:00:00Z`.
                      maxLength: 100
                      type: string
                      x-kubernetes-validations:
                      - message: the name of an entry must be letters, digits, dashes,
                          dots, colons or underscores, and begin with a letter or
                          digit, such as digest
                        rule: self.matches('^[a-zA-Z0-9][-a-zA-Z0-9._:]*$')
                    priority:
                      anyOf:
                      - enum:
                        - 'a string, such as high, normal or low: put it in quotes
                          if it is a number or a word like true, yes or off'
                      - not:
                          maxLength: 0
                          minLength: 1
                      description: 'Priority of each run: `high`, `normal` or `low`.
                        Defaults to normal.'
                      nullable: true
                      type: string
                    startBy:
                      anyOf:
                      - enum:
                        - a duration with the unit ms, s, m or h, such as 30s
                      - not:
                          maxLength: 0
                          minLength: 1
                      description: A run no longer starts this long after its due
                        time, such as `30m`. A running one goes on. Defaults to no
                        limit.
                      maxLength: 20
                      nullable: true
                      type: string
                      x-kubernetes-validations:
                      - message: startBy must be a duration between 1s and 8784h,
                          such as 30m
                        rule: self.matches('^([0-9]{1,6}([.][0-9]{1,9})?(ms|s|m|h))+$')
                          && duration(self) >= duration('1s') && duration(self) <=
                          duration('8784h')
                    tag:
                      anyOf:
                      - enum:
                        - 'a string, such as nightly: put it in quotes if it is a
                          number or a word like true, yes or off'
                      - not:
                          maxLength: 0
                          minLength: 1
                      description: Tag of each run.
                      nullable: true
                      type: string
                    text:
                      anyOf:
                      - enum:
                        - 'a string, such as ''7'': put it in quotes if it is a number
                          or a word like true, yes or off'
                      - not:
                          maxLength: 0
                          minLength: 1
                      description: The payload as a string.
                      nullable: true
                      type: string
                    timeZone:
                      anyOf:
                      - enum:
                        - 'a string, such as Europe/Berlin: put it in quotes if it
                          is a number or a word like true, yes or off'
                      - not:
                          maxLength: 0
                          minLength: 1
                      description: IANA time zone of cron, such as `Europe/Berlin`.
                        Defaults to UTC.
                      nullable: true
                      type: string
                    timeout:
                      anyOf:
                      - enum:
                        - a duration with the unit ms, s, m or h, such as 30s
                      - not:
                          maxLength: 0
                          minLength: 1
                      description: Time limit of one attempt, such as `30s` or `2h`.
                        Defaults to the jobTimeout of its lane.
                      maxLength: 20
                      nullable: true
                      type: string
                      x-kubernetes-validations:
                      - message: timeout must be a duration between 1s and 168h, such
                          as 30s or 2h
                        rule: self.matches('^([0-9]{1,6}([.][0-9]{1,9})?(ms|s|m|h))+$')
                          && duration(self) >= duration('1s') && duration(self) <=
                          duration('168h')
                  required:
                  - name
                  type: object
                  x-kubernetes-validations:
                  - message: 'set exactly one of cron and every, such as cron: ''0
                      2 * * *'' or every: 15s'
                    rule: has(self.cron) != has(self.every)
                  - message: timeZone is only for cron, because every follows real
                      time
                    rule: '!has(self.timeZone) || !has(self.every)'
                  - message: set at most one of json, text and base64
                    rule: '(has(dyn(self).json) ? 1 : 0) + (has(self.text) ? 1 : 0)
                      + (has(self.base64) ? 1 : 0) <= 1'
                maxItems: 256
                nullable: true
                type: array
                x-kubernetes-list-map-keys:
                - name
                x-kubernetes-list-type: map
              queue:
                anyOf:
                - enum:
                  - 'a map, such as queue: {memory: {}}'
                - not:
                    maxProperties: 0
                    minProperties: 1
                default:
                  embedded:
                    volumeClaimTemplate:
                      spec:
                        resources:
                          requests:
                            storage: 10Gi
                description: 'Where accepted jobs are stored. Set exactly one of `memory`,
                  `embedded` and `postgres`, such as `queue: {memory: {}}`. Defaults
                  to an embedded queue on a volume of 10Gi from the cluster''s default
                  storage class. That volume is kept when the Producer is deleted.
                  The kind of queue cannot be changed later.'
                properties:
                  embedded:
                    anyOf:
                    - enum:
                      - 'a map, such as embedded: {volumeClaimTemplate: {spec: {resources:
                        {requests: {storage: 10Gi}}}}}'
                    - not:
                        maxProperties: 0
                        minProperties: 1
                    description: 'Keeps jobs in a database inside the producer''s
                      process, on a dedicated volume. Set either volumeClaimTemplate
                      or `ephemeral: true`. You cannot switch later.'
                    nullable: true
                    properties:
                      ephemeral:
                        anyOf:
                        - enum:
                          - true or false, without quotes
                        - enum:
                          - true
                          - false
                        description: Keeps the jobs in an emptyDir, instead of a volumeClaimTemplate.
                          They survive a restart of the container, and are lost when
                          the pod is deleted.
                        nullable: true
                        type: boolean
                      persistentVolumeClaimRetentionPolicy:
                        anyOf:
                        - enum:
                          - 'a map, such as persistentVolumeClaimRetentionPolicy:
                            {whenDeleted: Delete}'
                        - not:
                            maxProperties: 0
                            minProperties: 1
                        description: What happens to the claim when the Producer is
                          deleted. By default the claim is kept. This field needs
                          volumeClaimTemplate.
                        nullable: true
                        properties:
                          whenDeleted:
                            default: Retain
                            description: 'Retain keeps the claim: a new Producer with
                              the same name continues with its jobs. Delete deletes
                              the claim with the Producer.'
                            enum:
                            - Retain
                            - Delete
                            type: string
                        type: object
                      volumeClaimTemplate:
                        anyOf:
                        - enum:
                          - 'a map, such as volumeClaimTemplate: {spec: {resources:
                            {requests: {storage: 10Gi}}}}'
                        - not:
                            maxProperties: 0
                            minProperties: 1
                        description: Template of the PersistentVolumeClaim that holds
                          the jobs. In its spec, only the storage request can be changed
                          later, and only upwards.
                        nullable: true
                        properties:
                          metadata:
                            anyOf:
                            - enum:
                              - 'a map, such as metadata: {labels: {team: media}}'
                            - not:
                                maxProperties: 0
                                minProperties: 1
                            description: Labels and annotations of the claim. A change
                              does not affect an existing claim. It applies to claims
                              that are created after the storage request is next raised.
                            nullable: true
                            properties:
                              annotations:
                                additionalProperties:
                                  anyOf:
                                  - enum:
                                    - 'a string, such as ''true'': put it in quotes
                                      if it is a number or a word like true, yes or
                                      off'
                                  - not:
                                      maxLength: 0
                                      minLength: 1
                                  type: string
                                anyOf:
                                - enum:
                                  - 'a map, such as annotations: {example.com/team:
                                    media}'
                                - not:
                                    maxProperties: 0
                                    minProperties: 1
                                description: Annotations of the claim.
                                nullable: true
                                type: object
                              labels:
                                additionalProperties:
                                  anyOf:
                                  - enum:
                                    - 'a string, such as ''1'': put it in quotes if
                                      it is a number or a word like true, yes or off'
                                  - not:
                                      maxLength: 0
                                      minLength: 1
                                  type: string
                                anyOf:
                                - enum:
                                  - 'a map, such as labels: {team: media}'
                                - not:
                                    maxProperties: 0
                                    minProperties: 1
                                description: Labels of the claim.
                                nullable: true
                                type: object
                            type: object
                          spec:
                            anyOf:
                            - enum:
                              - 'a map, such as spec: {resources: {requests: {storage:
                                10Gi}}}'
                            - not:
                                maxProperties: 0
                                minProperties: 1
                            description: 'Spec of the claim: a subset of the fields
                              of a PersistentVolumeClaim.'
                            properties:
                              accessModes:
                                anyOf:
                                - enum:
                                  - 'a list, such as accessModes: [ReadWriteOnce]'
                                - not:
                                    maxItems: 0
                                    minItems: 1
                                description: Access modes of the volume. Set `[ReadWriteOnce]`
                                  if the storage class does not support ReadWriteOncePod.
                                  Defaults to [ReadWriteOncePod].
                                items:
                                  enum:
                                  - ReadWriteOncePod
                                  - ReadWriteOnce
                                  - ReadWriteMany
                                  type: string
                                maxItems: 4
                                minItems: 1
                                nullable: true
                                type: array
                                x-kubernetes-list-type: atomic
                              dataSource:
                                anyOf:
                                - enum:
                                  - 'a map, such as dataSource: {apiGroup: snapshot.storage.k8s.io,
                                    kind: VolumeSnapshot, name: nightly}'
                                - not:
                                    maxProperties: 0
                                    minProperties: 1
                                description: Object from which the new volume is populated,
                                  such as a snapshot.
                                nullable: true
                                properties:
                                  apiGroup:
                                    anyOf:
                                    - enum:
                                      - 'a string, such as snapshot.storage.k8s.io:
                                        put it in quotes if it is a number or a word
                                        like true, yes or off'
                                    - not:
                                        maxLength: 0
                                        minLength: 1
                                    description: API group of the object. Leave it
                                      empty for a PersistentVolumeClaim.
                                    maxLength: 253
                                    nullable: true
                                    type: string
                                  kind:
                                    anyOf:
                                    - enum:
                                      - 'a string, such as VolumeSnapshot: put it
                                        in quotes if it is a number or a word like
                                        true, yes or off'
                                    - not:
                                        maxLength: 0
                                        minLength: 1
                                    description: Kind of the object, such as VolumeSnapshot.
                                    maxLength: 63
                                    type: string
                                  name:
                                    anyOf:
                                    - enum:
                                      - 'a string, such as nightly: put it in quotes
                                        if it is a number or a word like true, yes
                                        or off'
                                    - not:
                                        maxLength: 0
                                        minLength: 1
                                    description: Name of the object.
                                    maxLength: 253
                                    type: string
                                required:
                                - kind
                                - name
                                type: object
                              resources:
                                anyOf:
                                - enum:
                                  - 'a map, such as resources: {requests: {storage:
                                    10Gi}}'
                                - not:
                                    maxProperties: 0
                                    minProperties: 1
                                description: Resources of the volume.
                                properties:
                                  requests:
                                    anyOf:
                                    - enum:
                                      - 'a map, such as requests: {storage: 10Gi}'
                                    - not:
                                        maxProperties: 0
                                        minProperties: 1
                                    description: Minimum resources of the volume.
                                    properties:
                                      storage:
                                        anyOf:
                                        - type: integer
                                        - type: string
                                        description: Size of the volume, such as 10Gi.
                                          It can be raised if the storage class allows
                                          volume expansion.
                                        oneOf:
                                        - enum:
                                          - a quantity such as 10Gi
                                        - maxItems: 0
                                          maxProperties: 0
                                          minItems: 1
                                          minProperties: 1
                                          multipleOf: 1
                                          not:
                                            enum:
                                            - true
                                            - false
                                        pattern: (a quantity such as 10Gi){0}^[+-]?([0-9]+(\.[0-9]*)?|\.[0-9]+)([KMGTPE]i|[numkMGTPE]|[eE][+-]?[0-9]{1,3})?$
                                        x-kubernetes-int-or-string: true
                                        x-kubernetes-validations:
                                        - message: resources.requests.storage must
                                            be at least 1Mi, with a unit such as 10Gi
                                          rule: quantity(string(self)).compareTo(quantity('1Mi'))
                                            >= 0
                                        - message: resources.requests.storage cannot
                                            be decreased
                                          rule: quantity(string(self)).compareTo(quantity(string(oldSelf)))
                                            >= 0
                                    required:
                                    - storage
                                    type: object
                                required:
                                - requests
                                type: object
                              storageClassName:
                                anyOf:
                                - enum:
                                  - 'a string, such as standard: put it in quotes
                                    if it is a number or a word like true, yes or
                                    off'
                                - not:
                                    maxLength: 0
                                    minLength: 1
                                description: Storage class of the volume. If unset,
                                  the cluster's default class is used. An empty string
                                  means no class.
                                maxLength: 253
                                nullable: true
                                type: string
                              volumeName:
                                anyOf:
                                - enum:
                                  - 'a string, such as jobs-volume: put it in quotes
                                    if it is a number or a word like true, yes or
                                    off'
                                - not:
                                    maxLength: 0
                                    minLength: 1
                                description: Name of a PersistentVolume to bind the
                                  claim to.
                                maxLength: 253
                                nullable: true
                                type: string
                            required:
                            - resources
                            type: object
                            x-kubernetes-validations:
                            - message: volumeClaimTemplate.spec is immutable, except
                                that resources.requests.storage can be increased
                              rule: has(self.accessModes) == has(oldSelf.accessModes)
                                && (!has(self.accessModes) || self.accessModes ==
                                oldSelf.accessModes) && has(self.storageClassName)
                                == has(oldSelf.storageClassName) && (!has(self.storageClassName)
                                || self.storageClassName == oldSelf.storageClassName)
                                && has(self.volumeName) == has(oldSelf.volumeName)
                                && (!has(self.volumeName) || self.volumeName == oldSelf.volumeName)
                                && has(self.dataSource) == has(oldSelf.dataSource)
                                && (!has(self.dataSource) || self.dataSource == oldSelf.dataSource)
                        required:
                        - spec
                        type: object
                    type: object
                    x-kubernetes-validations:
                    - message: 'set either volumeClaimTemplate or ephemeral: true,
                        for example volumeClaimTemplate: {spec: {resources: {requests:
                        {storage: 10Gi}}}}'
                      rule: has(self.volumeClaimTemplate) != (has(self.ephemeral)
                        && self.ephemeral)
                    - message: cannot switch between volumeClaimTemplate and ephemeral;
                        delete the Producer and create it with the other volume
                      rule: has(self.volumeClaimTemplate) == has(oldSelf.volumeClaimTemplate)
                    - message: persistentVolumeClaimRetentionPolicy needs volumeClaimTemplate
                      rule: '!has(self.persistentVolumeClaimRetentionPolicy) || has(self.volumeClaimTemplate)'
                  memory:
                    anyOf:
                    - enum:
                      - 'a map, such as memory: {}'
                    - not:
                        maxProperties: 0
                        minProperties: 1
                    description: 'Keeps jobs only in the producer''s memory, so a
                      restart of the producer loses all unfinished jobs. It has no
                      fields: write `memory: {}`.'
                    nullable: true
                    type: object
                  postgres:
                    anyOf:
                    - enum:
                      - 'a map, such as postgres: {urlSecretKeyRef: {name: database,
                        key: url}}'
                    - not:
                        maxProperties: 0
                        minProperties: 1
                    description: Keeps jobs in a PostgreSQL database. Only this kind
                      of queue supports standbys.
                    nullable: true
                    properties:
                      urlSecretKeyRef:
                        anyOf:
                        - enum:
                          - 'a map, such as urlSecretKeyRef: {name: database, key:
                            url}'
                        - not:
                            maxProperties: 0
                            minProperties: 1
                        description: Key of a Secret, in the same namespace, that
                          holds the database URL in the form postgres://user:password@host:port/database.
                        properties:
                          key:
                            anyOf:
                            - enum:
                              - 'a string, such as url: put it in quotes if it is
                                a number or a word like true, yes or off'
                            - not:
                                maxLength: 0
                                minLength: 1
                            description: Key within the Secret.
                            maxLength: 253
                            type: string
                            x-kubernetes-validations:
                            - message: 'urlSecretKeyRef.key must be the name of a
                                key: letters, digits, -, _ and ., such as url'
                              rule: self.matches('^[-._a-zA-Z0-9]+$')
                          name:
                            anyOf:
                            - enum:
                              - 'a string, such as database: put it in quotes if it
                                is a number or a word like true, yes or off'
                            - not:
                                maxLength: 0
                                minLength: 1
                            description: Name of the Secret.
                            maxLength: 253
                            type: string
                            x-kubernetes-validations:
                            - message: urlSecretKeyRef.name must be the name of a
                                Secret
                              rule: self.size() >= 1
                            - message: urlSecretKeyRef.name must be the lower-case
                                name of a Secret in the same namespace, such as database
                              optionalOldSelf: true
                              rule: oldSelf.hasValue() && oldSelf.value() == self
                                || self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                        required:
                        - key
                        - name
                        type: object
                    required:
                    - urlSecretKeyRef
                    type: object
                type: object
                x-kubernetes-validations:
                - message: 'set exactly one kind of queue, for example queue: {memory:
                    {}}; the kinds are memory, embedded and postgres'
                  rule: '(has(self.memory) ? 1 : 0) + (has(self.embedded) ? 1 : 0)
                    + (has(self.postgres) ? 1 : 0) == 1'
                - message: the kind of queue is immutable; delete the Producer and
                    create it with the other queue
                  rule: has(self.memory) == has(oldSelf.memory) && has(self.embedded)
                    == has(oldSelf.embedded) && has(self.postgres) == has(oldSelf.postgres)
              replicas:
                anyOf:
                - enum:
                  - a whole number without a unit or quotes, such as 3
                - multipleOf: 1
                  not:
                    maximum: 0
                    minimum: 1
                default: 1
                description: Number of producer pods. One pod is active. The others
                  are standbys that take over if it fails. More than one pod requires
                  queue.postgres.
                format: int32
                type: integer
                x-kubernetes-validations:
                - message: replicas must be between 1 and 10
                  rule: self >= 1 && self <= 10
              security:
                anyOf:
                - enum:
                  - 'a map, such as security: {networkPolicy: {}}'
                - not:
                    maxProperties: 0
                    minProperties: 1
                description: Restricts and encrypts connections to the pods of the
                  Producer and of its pools. If unset, they use mutual TLS.
                nullable: true
                properties:
                  networkPolicy:
                    anyOf:
                    - enum:
                      - 'a map, such as networkPolicy: {} or {intakeFrom: [{podSelector:
                        {matchLabels: {app: shop}}}]}'
                    - not:
                        maxProperties: 0
                        minProperties: 1
                    description: 'If set, the operator creates NetworkPolicies that
                      restrict connections to the pods of the Producer and of its
                      pools. With `networkPolicy: {}`, only pods of this namespace
                      can reach the intake and the metrics. The cluster''s network
                      plug-in must enforce NetworkPolicies. A change replaces no pod.'
                    nullable: true
                    properties:
                      intakeFrom:
                        anyOf:
                        - enum:
                          - 'a list, such as intakeFrom: [{podSelector: {matchLabels:
                            {app: shop}}}]'
                        - not:
                            maxItems: 0
                            minItems: 1
                        description: Clients that may connect to the intake. If unset,
                          these are all pods of this namespace. An empty list is refused.
                        items:
                          anyOf:
                          - enum:
                            - 'a map, such as {podSelector: {matchLabels: {app: shop}}}'
                          - not:
                              maxProperties: 0
                              minProperties: 1
                          properties:
                            ipBlock:
                              anyOf:
                              - enum:
                                - 'a map, such as ipBlock: {cidr: 10.0.0.0/8}'
                              - not:
                                  maxProperties: 0
                                  minProperties: 1
                              nullable: true
                              properties:
                                cidr:
                                  anyOf:
                                  - enum:
                                    - 'a string, such as 10.0.0.0/8: put it in quotes
                                      if it is a number or a word like true, yes or
                                      off'
                                  - not:
                                      maxLength: 0
                                      minLength: 1
                                  maxLength: 49
                                  type: string
                                  x-kubernetes-validations:
                                  - message: cidr must be a network in canonical form
                                      without host bits, such as 10.0.0.0/8, or 10.1.2.3/32
                                      for one address
                                    rule: isCIDR(self) && string(cidr(self).masked())
                                      == self
                                except:
                                  anyOf:
                                  - enum:
                                    - 'a list, such as except: [10.1.0.0/16]'
                                  - not:
                                      maxItems: 0
                                      minItems: 1
                                  items:
                                    anyOf:
                                    - enum:
                                      - 'a string, such as 10.1.0.0/16: put it in
                                        quotes if it is a number or a word like true,
                                        yes or off'
                                    - not:
                                        maxLength: 0
                                        minLength: 1
                                    maxLength: 49
                                    type: string
                                    x-kubernetes-validations:
                                    - message: each of except must be a network in
                                        canonical form without host bits, such as
                                        10.0.0.0/8, or 10.1.2.3/32 for one address
                                      rule: isCIDR(self) && string(cidr(self).masked())
                                        == self
                                  maxItems: 32
                                  nullable: true
                                  type: array
                                  x-kubernetes-list-type: atomic
                              required:
                              - cidr
                              type: object
                            namespaceSelector:
                              anyOf:
                              - enum:
                                - 'a map, such as namespaceSelector: {matchLabels:
                                  {kubernetes.io/metadata.name: shop}}'
                              - not:
                                  maxProperties: 0
                                  minProperties: 1
                              nullable: true
                              properties:
                                matchExpressions:
                                  anyOf:
                                  - enum:
                                    - 'a list, such as matchExpressions: [{key: app,
                                      operator: Exists}]'
                                  - not:
                                      maxItems: 0
                                      minItems: 1
                                  items:
                                    anyOf:
                                    - enum:
                                      - 'a map, such as {key: app, operator: Exists}'
                                    - not:
                                        maxProperties: 0
                                        minProperties: 1
                                    properties:
                                      key:
                                        anyOf:
                                        - enum:
                                          - 'a string, such as app: put it in quotes
                                            if it is a number or a word like true,
                                            yes or off'
                                        - not:
                                            maxLength: 0
                                            minLength: 1
                                        type: string
                                      operator:
                                        anyOf:
                                        - enum:
                                          - 'a string, such as In or Exists: put it
                                            in quotes if it is a number or a word
                                            like true, yes or off'
                                        - not:
                                            maxLength: 0
                                            minLength: 1
                                        type: string
                                      values:
                                        anyOf:
                                        - enum:
                                          - 'a list, such as values: [shop]'
                                        - not:
                                            maxItems: 0
                                            minItems: 1
                                        items:
                                          anyOf:
                                          - enum:
                                            - 'a string, such as ''true'': put it
                                              in quotes if it is a number or a word
                                              like true, yes or off'
                                          - not:
                                              maxLength: 0
                                              minLength: 1
                                          type: string
                                        nullable: true
                                        type: array
                                        x-kubernetes-list-type: atomic
                                    required:
                                    - key
                                    - operator
                                    type: object
                                  nullable: true
                                  type: array
                                  x-kubernetes-list-type: atomic
                                matchLabels:
                                  additionalProperties:
                                    anyOf:
                                    - enum:
                                      - 'a string, such as ''true'': put it in quotes
                                        if it is a number or a word like true, yes
                                        or off'
                                    - not:
                                        maxLength: 0
                                        minLength: 1
                                    type: string
                                  anyOf:
                                  - enum:
                                    - 'a map, such as matchLabels: {app: shop}'
                                  - not:
                                      maxProperties: 0
                                      minProperties: 1
                                  nullable: true
                                  type: object
                              type: object
                              x-kubernetes-map-type: atomic
                              x-kubernetes-validations:
                              - message: 'matchLabels must have a label with a value,
                                  such as {kubernetes.io/metadata.name: shop}; to
                                  select all namespaces, write namespaceSelector:
                                  {}'
                                rule: '!has(self.matchLabels) || self.matchLabels.size()
                                  > 0'
                            podSelector:
                              anyOf:
                              - enum:
                                - 'a map, such as podSelector: {matchLabels: {app:
                                  shop}}'
                              - not:
                                  maxProperties: 0
                                  minProperties: 1
                              nullable: true
                              properties:
                                matchExpressions:
                                  anyOf:
                                  - enum:
                                    - 'a list, such as matchExpressions: [{key: app,
                                      operator: Exists}]'
                                  - not:
                                      maxItems: 0
                                      minItems: 1
                                  items:
                                    anyOf:
                                    - enum:
                                      - 'a map, such as {key: app, operator: Exists}'
                                    - not:
                                        maxProperties: 0
                                        minProperties: 1
                                    properties:
                                      key:
                                        anyOf:
                                        - enum:
                                          - 'a string, such as app: put it in quotes
                                            if it is a number or a word like true,
                                            yes or off'
                                        - not:
                                            maxLength: 0
                                            minLength: 1
                                        type: string
                                      operator:
                                        anyOf:
                                        - enum:
                                          - 'a string, such as In or Exists: put it
                                            in quotes if it is a number or a word
                                            like true, yes or off'
                                        - not:
                                            maxLength: 0
                                            minLength: 1
                                        type: string
                                      values:
                                        anyOf:
                                        - enum:
                                          - 'a list, such as values: [shop]'
                                        - not:
                                            maxItems: 0
                                            minItems: 1
                                        items:
                                          anyOf:
                                          - enum:
                                            - 'a string, such as ''true'': put it
                                              in quotes if it is a number or a word
                                              like true, yes or off'
                                          - not:
                                              maxLength: 0
                                              minLength: 1
                                          type: string
                                        nullable: true
                                        type: array
                                        x-kubernetes-list-type: atomic
                                    required:
                                    - key
                                    - operator
                                    type: object
                                  nullable: true
                                  type: array
                                  x-kubernetes-list-type: atomic
                                matchLabels:
                                  additionalProperties:
                                    anyOf:
                                    - enum:
                                      - 'a string, such as ''true'': put it in quotes
                                        if it is a number or a word like true, yes
                                        or off'
                                    - not:
                                        maxLength: 0
                                        minLength: 1
                                    type: string
                                  anyOf:
                                  - enum:
                                    - 'a map, such as matchLabels: {app: shop}'
                                  - not:
                                      maxProperties: 0
                                      minProperties: 1
                                  nullable: true
                                  type: object
                              type: object
                              x-kubernetes-map-type: atomic
                              x-kubernetes-validations:
                              - message: 'matchLabels must have a label with a value,
                                  such as {app: shop}; to select all pods, write podSelector:
                                  {}'
                                rule: '!has(self.matchLabels) || self.matchLabels.size()
                                  > 0'
                          type: object
                          x-kubernetes-validations:
                          - message: 'a client must have either ipBlock, or one or
                              both of podSelector and namespaceSelector, such as {podSelector:
                              {matchLabels: {app: shop}}}'
                            rule: has(self.ipBlock) != (has(self.podSelector) || has(self.namespaceSelector))
                        maxItems: 64
                        nullable: true
                        type: array
                        x-kubernetes-list-type: atomic
                        x-kubernetes-validations:
                        - message: 'intakeFrom must not be empty, which in a NetworkPolicy
                            admits all clients; omit it to admit this namespace, or
                            list clients, such as [{podSelector: {matchLabels: {app:
                            shop}}}]'
                          rule: self.size() > 0
                      metricsFrom:
                        anyOf:
                        - enum:
                          - 'a list, such as metricsFrom: [{namespaceSelector: {matchLabels:
                            {kubernetes.io/metadata.name: monitoring}}}]'
                        - not:
                            maxItems: 0
                            minItems: 1
                        description: Clients that may read the metrics and health
                          of producers and workers, such as Prometheus. If unset,
                          these are all pods of this namespace. An empty list is refused.
                        items:
                          anyOf:
                          - enum:
                            - 'a map, such as {namespaceSelector: {matchLabels: {kubernetes.io/metadata.name:
                              monitoring}}}'
                          - not:
                              maxProperties: 0
                              minProperties: 1
                          properties:
                            ipBlock:
                              anyOf:
                              - enum:
                                - 'a map, such as ipBlock: {cidr: 10.0.0.0/8}'
                              - not:
                                  maxProperties: 0
                                  minProperties: 1
                              nullable: true
                              properties:
                                cidr:
                                  anyOf:
                                  - enum:
                                    - 'a string, such as 10.0.0.0/8: put it in quotes
                                      if it is a number or a word like true, yes or
                                      off'
                                  - not:
                                      maxLength: 0
                                      minLength: 1
                                  maxLength: 49
                                  type: string
                                  x-kubernetes-validations:
                                  - message: cidr must be a network in canonical form
                                      without host bits, such as 10.0.0.0/8, or 10.1.2.3/32
                                      for one address
                                    rule: isCIDR(self) && string(cidr(self).masked())
                                      == self
                                except:
                                  anyOf:
                                  - enum:
                                    - 'a list, such as except: [10.1.0.0/16]'
                                  - not:
                                      maxItems: 0
                                      minItems: 1
                                  items:
                                    anyOf:
                                    - enum:
                                      - 'a string, such as 10.1.0.0/16: put it in
                                        quotes if it is a number or a word like true,
                                        yes or off'
                                    - not:
                                        maxLength: 0
                                        minLength: 1
                                    maxLength: 49
                                    type: string
                                    x-kubernetes-validations:
                                    - message: each of except must be a network in
                                        canonical form without host bits, such as
                                        10.0.0.0/8, or 10.1.2.3/32 for one address
                                      rule: isCIDR(self) && string(cidr(self).masked())
                                        == self
                                  maxItems: 32
                                  nullable: true
                                  type: array
                                  x-kubernetes-list-type: atomic
                              required:
                              - cidr
                              type: object
                            namespaceSelector:
                              anyOf:
                              - enum:
                                - 'a map, such as namespaceSelector: {matchLabels:
                                  {kubernetes.io/metadata.name: shop}}'
                              - not:
                                  maxProperties: 0
                                  minProperties: 1
                              nullable: true
                              properties:
                                matchExpressions:
                                  anyOf:
                                  - enum:
                                    - 'a list, such as matchExpressions: [{key: app,
                                      operator: Exists}]'
                                  - not:
                                      maxItems: 0
                                      minItems: 1
                                  items:
                                    anyOf:
                                    - enum:
                                      - 'a map, such as {key: app, operator: Exists}'
                                    - not:
                                        maxProperties: 0
                                        minProperties: 1
                                    properties:
                                      key:
                                        anyOf:
                                        - enum:
                                          - 'a string, such as app: put it in quotes
                                            if it is a number or a word like true,
                                            yes or off'
                                        - not:
                                            maxLength: 0
                                            minLength: 1
                                        type: string
                                      operator:
                                        anyOf:
                                        - enum:
                                          - 'a string, such as In or Exists: put it
                                            in quotes if it is a number or a word
                                            like true, yes or off'
                                        - not:
                                            maxLength: 0
                                            minLength: 1
                                        type: string
                                      values:
                                        anyOf:
                                        - enum:
                                          - 'a list, such as values: [shop]'
                                        - not:
                                            maxItems: 0
                                            minItems: 1
                                        items:
                                          anyOf:
                                          - enum:
                                            - 'a string, such as ''true'': put it
                                              in quotes if it is a number or a word
                                              like true, yes or off'
                                          - not:
                                              maxLength: 0
                                              minLength: 1
                                          type: string
                                        nullable: true
                                        type: array
                                        x-kubernetes-list-type: atomic
                                    required:
                                    - key
                                    - operator
                                    type: object
                                  nullable: true
                                  type: array
                                  x-kubernetes-list-type: atomic
                                matchLabels:
                                  additionalProperties:
                                    anyOf:
                                    - enum:
                                      - 'a string, such as ''true'': put it in quotes
                                        if it is a number or a word like true, yes
                                        or off'
                                    - not:
                                        maxLength: 0
                                        minLength: 1
                                    type: string
                                  anyOf:
                                  - enum:
                                    - 'a map, such as matchLabels: {app: shop}'
                                  - not:
                                      maxProperties: 0
                                      minProperties: 1
                                  nullable: true
                                  type: object
                              type: object
                              x-kubernetes-map-type: atomic
                              x-kubernetes-validations:
                              - message: 'matchLabels must have a label with a value,
                                  such as {kubernetes.io/metadata.name: shop}; to
                                  select all namespaces, write namespaceSelector:
                                  {}'
                                rule: '!has(self.matchLabels) || self.matchLabels.size()
                                  > 0'
                            podSelector:
                              anyOf:
                              - enum:
                                - 'a map, such as podSelector: {matchLabels: {app:
                                  shop}}'
                              - not:
                                  maxProperties: 0
                                  minProperties: 1
                              nullable: true
                              properties:
                                matchExpressions:
                                  anyOf:
                                  - enum:
                                    - 'a list, such as matchExpressions: [{key: app,
                                      operator: Exists}]'
                                  - not:
                                      maxItems: 0
                                      minItems: 1
                                  items:
                                    anyOf:
                                    - enum:
                                      - 'a map, such as {key: app, operator: Exists}'
                                    - not:
                                        maxProperties: 0
                                        minProperties: 1
                                    properties:
                                      key:
                                        anyOf:
                                        - enum:
                                          - 'a string, such as app: put it in quotes
                                            if it is a number or a word like true,
                                            yes or off'
                                        - not:
                                            maxLength: 0
                                            minLength: 1
                                        type: string
                                      operator:
                                        anyOf:
                                        - enum:
                                          - 'a string, such as In or Exists: put it
                                            in quotes if it is a number or a word
                                            like true, yes or off'
                                        - not:
                                            maxLength: 0
                                            minLength: 1
                                        type: string
                                      values:
                                        anyOf:
                                        - enum:
                                          - 'a list, such as values: [shop]'
                                        - not:
                                            maxItems: 0
                                            minItems: 1
                                        items:
                                          anyOf:
                                          - enum:
                                            - 'a string, such as ''true'': put it
                                              in quotes if it is a number or a word
                                              like true, yes or off'
                                          - not:
                                              maxLength: 0
                                              minLength: 1
                                          type: string
                                        nullable: true
                                        type: array
                                        x-kubernetes-list-type: atomic
                                    required:
                                    - key
                                    - operator
                                    type: object
                                  nullable: true
                                  type: array
                                  x-kubernetes-list-type: atomic
                                matchLabels:
                                  additionalProperties:
                                    anyOf:
                                    - enum:
                                      - 'a string, such as ''true'': put it in quotes
                                        if it is a number or a word like true, yes
                                        or off'
                                    - not:
                                        maxLength: 0
                                        minLength: 1
                                    type: string
                                  anyOf:
                                  - enum:
                                    - 'a map, such as matchLabels: {app: shop}'
                                  - not:
                                      maxProperties: 0
                                      minProperties: 1
                                  nullable: true
                                  type: object
                              type: object
                              x-kubernetes-map-type: atomic
                              x-kubernetes-validations:
                              - message: 'matchLabels must have a label with a value,
                                  such as {app: shop}; to select all pods, write podSelector:
                                  {}'
                                rule: '!has(self.matchLabels) || self.matchLabels.size()
                                  > 0'
                          type: object
                          x-kubernetes-validations:
                          - message: 'a client must have either ipBlock, or one or
                              both of podSelector and namespaceSelector, such as {podSelector:
                              {matchLabels: {app: shop}}}'
                            rule: has(self.ipBlock) != (has(self.podSelector) || has(self.namespaceSelector))
                        maxItems: 64
                        nullable: true
                        type: array
                        x-kubernetes-list-type: atomic
                        x-kubernetes-validations:
                        - message: 'metricsFrom must not be empty, which in a NetworkPolicy
                            admits all clients; omit it to admit this namespace, or
                            list clients, such as [{podSelector: {matchLabels: {app:
                            prometheus}}}]'
                          rule: self.size() > 0
                    type: object
                    x-kubernetes-map-type: atomic
                  transport:
                    description: How the producer, its workers and the operator connect
                      to each other. With MutualTLS, they encrypt their traffic and
                      refuse all other clients, and the operator creates and rotates
                      the keys. The intake is not affected. A change pauses dispatch
                      and replaces all pods, so it is allowed only with a queue on
                      a volume or in PostgreSQL. Defaults to MutualTLS.
                    enum:
                    - Plain
                    - MutualTLS
                    type: string
                type: object
              sources:
                anyOf:
                - enum:
                  - 'a list, such as sources: [{name: orders, postgres: {urlSecretKeyRef:
                    {name: database, key: url}}}]'
                - not:
                    maxItems: 0
                    minItems: 1
                description: Places outside Workpull whose messages become jobs. The
                  operator runs a relay for each source, and lets it submit jobs also
                  if the Producer has authentication and NetworkPolicies. A message
                  leaves its source only when its job is stored. Sources need a queue
                  on a volume or in PostgreSQL. A change replaces no producer pod.
                items:
                  anyOf:
                  - enum:
                    - 'a map, such as {name: orders, postgres: {urlSecretKeyRef: {name:
                      database, key: url}}}'
                  - not:
                      maxProperties: 0
                      minProperties: 1
                  description: Source is a place outside Workpull whose messages become
                    jobs. It has exactly one kind.
                  properties:
                    name:
                      anyOf:
                      - enum:
                        - 'a string, such as orders: put it in quotes if it is a number
                          or a word like true, yes or off'
                      - not:
                          maxLength: 0
                          minLength: 1
                      description: 'Name of the source in the status, in metrics and
                        in its jobs'' header `relay-source`: at most 40 lower-case
                        letters, digits or dashes. Its relay''s Deployment is named
                        `PRODUCER-relay-NAME`.'
                      maxLength: 253
                      type: string
                      x-kubernetes-validations:
                      - message: the name of a source must be at most 40 lower-case
                          letters, digits or dashes, such as orders
                        rule: self.size() <= 40 && self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?$')
                    postgres:
                      anyOf:
                      - enum:
                        - 'a map, such as postgres: {urlSecretKeyRef: {name: database,
                          key: url}}'
                      - not:
                          maxProperties: 0
                          minProperties: 1
                      description: 'An outbox: a table in your application''s PostgreSQL
                        database. Each committed row becomes a job.'
                      nullable: true
                      properties:
                        table:
                          anyOf:
                          - enum:
                            - 'a string, such as shop.outbox: put it in quotes if
                              it is a number or a word like true, yes or off'
                          - not:
                              maxLength: 0
                              minLength: 1
                          description: Name of the table as SQL writes it, such as
                            `outbox` or `shop.outbox`. Capitals count only inside
                            double quotes. If unset, it is `workpull_outbox`.
                          maxLength: 255
                          nullable: true
                          type: string
                          x-kubernetes-validations:
                          - message: table must be a name as SQL writes it, such as
                              outbox, shop.outbox or "Outbox"
                            rule: size(self) == 0 || self.matches(r'^((?:[\pL_][\pL0-9_$]*|"(?:[^"\pC]|"")+")\.)?(?:[\pL_][\pL0-9_$]*|"(?:[^"\pC]|"")+")$')
                        urlSecretKeyRef:
                          anyOf:
                          - enum:
                            - 'a map, such as urlSecretKeyRef: {name: database, key:
                              url}'
                          - not:
                              maxProperties: 0
                              minProperties: 1
                          description: Key of a Secret, in the same namespace, that
                            holds the database URL in the form postgres://user:password@host:port/database.
                            A change of the Secret replaces no pod.
                          properties:
                            key:
                              anyOf:
                              - enum:
                                - 'a string, such as url: put it in quotes if it is
                                  a number or a word like true, yes or off'
                              - not:
                                  maxLength: 0
                                  minLength: 1
                              description: Key within the Secret.
                              maxLength: 253
                              type: string
                              x-kubernetes-validations:
                              - message: 'urlSecretKeyRef.key must be the name of
                                  a key: letters, digits, -, _ and ., such as url'
                                rule: self.matches('^[-._a-zA-Z0-9]+$')
                            name:
                              anyOf:
                              - enum:
                                - 'a string, such as database: put it in quotes if
                                  it is a number or a word like true, yes or off'
                              - not:
                                  maxLength: 0
                                  minLength: 1
                              description: Name of the Secret.
                              maxLength: 253
                              type: string
                              x-kubernetes-validations:
                              - message: urlSecretKeyRef.name must be the name of
                                  a Secret
                                rule: self.size() >= 1
                              - message: urlSecretKeyRef.name must be the lower-case
                                  name of a Secret in the same namespace, such as
                                  database
                                optionalOldSelf: true
                                rule: oldSelf.hasValue() && oldSelf.value() == self
                                  || self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                          required:
                          - key
                          - name
                          type: object
                      required:
                      - urlSecretKeyRef
                      type: object
                    rabbitmq:
                      anyOf:
                      - enum:
                        - 'a map, such as rabbitmq: {urlSecretKeyRef: {name: broker,
                          key: url}, queue: mails}'
                      - not:
                          maxProperties: 0
                          minProperties: 1
                      description: A queue of a RabbitMQ broker. Each message becomes
                        a job.
                      nullable: true
                      properties:
                        queue:
                          anyOf:
                          - enum:
                            - 'a string, such as mails: put it in quotes if it is
                              a number or a word like true, yes or off'
                          - not:
                              maxLength: 0
                              minLength: 1
                          description: 'Name of a classic or quorum queue that exists:
                            at most 245 bytes. Refused messages are moved to the queue
                            `NAME.set-aside`, which the relay creates.'
                          maxLength: 1024
                          type: string
                          x-kubernetes-validations:
                          - message: 'queue must be the name of a queue, such as mails:
                              1 to 245 bytes without control characters'
                            rule: size(bytes(self)) <= 245 && self.matches(r'^\P{Cc}+$')
                        urlSecretKeyRef:
                          anyOf:
                          - enum:
                            - 'a map, such as urlSecretKeyRef: {name: database, key:
                              url}'
                          - not:
                              maxProperties: 0
                              minProperties: 1
                          description: Key of a Secret, in the same namespace, that
                            holds the broker's URL in the form amqp://user:password@host:port/vhost,
                            or with amqps for TLS. A change of the Secret replaces
                            no pod.
                          properties:
                            key:
                              anyOf:
                              - enum:
                                - 'a string, such as url: put it in quotes if it is
                                  a number or a word like true, yes or off'
                              - not:
                                  maxLength: 0
                                  minLength: 1
                              description: Key within the Secret.
                              maxLength: 253
                              type: string
                              x-kubernetes-validations:
                              - message: 'urlSecretKeyRef.key must be the name of
                                  a key: letters, digits, -, _ and ., such as url'
                                rule: self.matches('^[-._a-zA-Z0-9]+$')
                            name:
                              anyOf:
                              - enum:
                                - 'a string, such as database: put it in quotes if
                                  it is a number or a word like true, yes or off'
                              - not:
                                  maxLength: 0
                                  minLength: 1
                              description: Name of the Secret.
                              maxLength: 253
                              type: string
                              x-kubernetes-validations:
                              - message: urlSecretKeyRef.name must be the name of
                                  a Secret
                                rule: self.size() >= 1
                              - message: urlSecretKeyRef.name must be the lower-case
                                  name of a Secret in the same namespace, such as
                                  database
                                optionalOldSelf: true
                                rule: oldSelf.hasValue() && oldSelf.value() == self
                                  || self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                          required:
                          - key
                          - name
                          type: object
                      required:
                      - queue
                      - urlSecretKeyRef
                      type: object
                    sqs:
                      anyOf:
                      - enum:
                        - 'a map, such as sqs: {queueURL: https://sqs.eu-west-1.amazonaws.com/123456789012/uploads}'
                      - not:
                          maxProperties: 0
                          minProperties: 1
                      description: 'A standard queue of Amazon SQS. Each message becomes
                        a job. The relay gets its credentials from the template: a
                        ServiceAccount with an IAM role, or variables such as `AWS_ACCESS_KEY_ID`
                        in the container "relay".'
                      nullable: true
                      properties:
                        queueURL:
                          anyOf:
                          - enum:
                            - 'a string, such as https://sqs.eu-west-1.amazonaws.com/123456789012/uploads:
                              put it in quotes if it is a number or a word like true,
                              yes or off'
                          - not:
                              maxLength: 0
                              minLength: 1
                          description: URL of the queue, such as `https://sqs.eu-west-1.amazonaws.com/123456789012/uploads`.
                            Refused messages are moved to the dead-letter queue of
                            its redrive policy. Without one, they stay in the queue.
                          maxLength: 1024
                          type: string
                          x-kubernetes-validations:
                          - message: queueURL must be the URL of a queue, not its
                              ARN or name, such as https://sqs.eu-west-1.amazonaws.com/123456789012/uploads
                            rule: self.matches(r'^https?://[-.:\w\[\]]+(/[-.\w]+)+$')
                          - message: queueURL must name a standard queue, because
                              jobs would not keep the order of a FIFO queue
                            rule: '!self.endsWith(''.fifo'')'
                      required:
                      - queueURL
                      type: object
                    template:
                      anyOf:
                      - enum:
                        - 'a map, such as template: {spec: {serviceAccountName: orders}}'
                      - not:
                          maxProperties: 0
                          minProperties: 1
                      description: Template of the relay's pod. The operator completes
                        the container named "relay", or adds it. If the template names
                        a ServiceAccount, all pods with that account may submit jobs
                        to this Producer. Volumes may be of the kinds `secret`, `configMap`,
                        `projected`, `downwardAPI`, `emptyDir`, `csi` and `hostPath`.
                      nullable: true
                      properties:
                        metadata:
                          anyOf:
                          - enum:
                            - 'a map, such as metadata: {labels: {team: media}}'
                          - not:
                              maxProperties: 0
                              minProperties: 1
                          nullable: true
                          properties:
                            annotations:
                              additionalProperties:
                                anyOf:
                                - enum:
                                  - 'a string, such as ''true'': put it in quotes
                                    if it is a number or a word like true, yes or
                                    off'
                                - not:
                                    maxLength: 0
                                    minLength: 1
                                type: string
                              anyOf:
                              - enum:
                                - 'a map, such as annotations: {example.com/team:
                                  media}'
                              - not:
                                  maxProperties: 0
                                  minProperties: 1
                              nullable: true
                              type: object
                            creationTimestamp:
                              format: date-time
                              maxItems: 0
                              minItems: 1
                              nullable: true
                              pattern: ^[0-9TZ:.+-]+$
                              type: string
                            finalizers:
                              items:
                                type: string
                              nullable: true
                              type: array
                            labels:
                              additionalProperties:
                                anyOf:
                                - enum:
                                  - 'a string, such as ''1'': put it in quotes if
                                    it is a number or a word like true, yes or off'
                                - not:
                                    maxLength: 0
                                    minLength: 1
                                type: string
                              anyOf:
                              - enum:
                                - 'a map, such as labels: {team: media}'
                              - not:
                                  maxProperties: 0
                                  minProperties: 1
                              nullable: true
                              type: object
                            name:
                              nullable: true
                              type: string
                            namespace:
                              nullable: true
                              type: string
                          type: object
                        spec:
                          nullable: true
                          properties:
                            activeDeadlineSeconds:
                              format: int64
                              nullable: true
                              type: integer
                            affinity:
                              nullable: true
                              properties:
                                nodeAffinity:
                                  nullable: true
                                  properties:
                                    preferredDuringSchedulingIgnoredDuringExecution:
                                      items:
                                        properties:
                                          preference:
                                            properties:
                                              matchExpressions:
                                                items:
                                                  properties:
                                                    key:
                                                      type: string
                                                    operator:
                                                      type: string
                                                    values:
                                                      items:
                                                        type: string
                                                      nullable: true
                                                      type: array
                                                      x-kubernetes-list-type: atomic
                                                  required:
                                                  - key
                                                  - operator
                                                  type: object
                                                nullable: true
                                                type: array
                                                x-kubernetes-list-type: atomic
                                              matchFields:
                                                items:
                                                  properties:
                                                    key:
                                                      type: string
                                                    operator:
                                                      type: string
                                                    values:
                                                      items:
                                                        type: string
                                                      nullable: true
                                                      type: array
                                                      x-kubernetes-list-type: atomic
                                                  required:
                                                  - key
                                                  - operator
                                                  type: object
                                                nullable: true
                                                type: array
                                                x-kubernetes-list-type: atomic
                                            type: object
                                            x-kubernetes-map-type: atomic
                                          weight:
                                            format: int32
                                            type: integer
                                        required:
                                        - preference
                                        - weight
                                        type: object
                                      nullable: true
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    requiredDuringSchedulingIgnoredDuringExecution:
                                      nullable: true
                                      properties:
                                        nodeSelectorTerms:
                                          items:
                                            properties:
                                              matchExpressions:
                                                items:
                                                  properties:
                                                    key:
                                                      type: string
                                                    operator:
                                                      type: string
                                                    values:
                                                      items:
                                                        type: string
                                                      nullable: true
                                                      type: array
                                                      x-kubernetes-list-type: atomic
                                                  required:
                                                  - key
                                                  - operator
                                                  type: object
                                                nullable: true
                                                type: array
                                                x-kubernetes-list-type: atomic
                                              matchFields:
                                                items:
                                                  properties:
                                                    key:
                                                      type: string
                                                    operator:
                                                      type: string
                                                    values:
                                                      items:
                                                        type: string
                                                      nullable: true
                                                      type: array
                                                      x-kubernetes-list-type: atomic
                                                  required:
                                                  - key
                                                  - operator
                                                  type: object
                                                nullable: true
                                                type: array
                                                x-kubernetes-list-type: atomic
                                            type: object
                                            x-kubernetes-map-type: atomic
                                          type: array
                                          x-kubernetes-list-type: atomic
                                      required:
                                      - nodeSelectorTerms
                                      type: object
                                      x-kubernetes-map-type: atomic
                                  type: object
                                podAffinity:
                                  nullable: true
                                  properties:
                                    preferredDuringSchedulingIgnoredDuringExecution:
                                      items:
                                        properties:
                                          podAffinityTerm:
                                            properties:
                                              labelSelector:
                                                nullable: true
                                                properties:
                                                  matchExpressions:
                                                    items:
                                                      properties:
                                                        key:
                                                          type: string
                                                        operator:
                                                          type: string
                                                        values:
                                                          items:
                                                            type: string
                                                          nullable: true
                                                          type: array
                                                          x-kubernetes-list-type: atomic
                                                      required:
                                                      - key
                                                      - operator
                                                      type: object
                                                    nullable: true
                                                    type: array
                                                    x-kubernetes-list-type: atomic
                                                  matchLabels:
                                                    additionalProperties:
                                                      type: string
                                                    nullable: true
                                                    type: object
                                                type: object
                                                x-kubernetes-map-type: atomic
                                              matchLabelKeys:
                                                items:
                                                  type: string
                                                nullable: true
                                                type: array
                                                x-kubernetes-list-type: atomic
                                              mismatchLabelKeys:
                                                items:
                                                  type: string
                                                nullable: true
                                                type: array
                                                x-kubernetes-list-type: atomic
                                              namespaceSelector:
                                                nullable: true
                                                properties:
                                                  matchExpressions:
                                                    items:
                                                      properties:
                                                        key:
                                                          type: string
                                                        operator:
                                                          type: string
                                                        values:
                                                          items:
                                                            type: string
                                                          nullable: true
                                                          type: array
                                                          x-kubernetes-list-type: atomic
                                                      required:
                                                      - key
                                                      - operator
                                                      type: object
                                                    nullable: true
                                                    type: array
                                                    x-kubernetes-list-type: atomic
                                                  matchLabels:
                                                    additionalProperties:
                                                      type: string
                                                    nullable: true
                                                    type: object
                                                type: object
                                                x-kubernetes-map-type: atomic
                                              namespaces:
                                                items:
                                                  type: string
                                                nullable: true
                                                type: array
                                                x-kubernetes-list-type: atomic
                                              topologyKey:
                                                type: string
                                            required:
                                            - topologyKey
                                            type: object
                                          weight:
                                            format: int32
                                            type: integer
                                        required:
                                        - podAffinityTerm
                                        - weight
                                        type: object
                                      nullable: true
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    requiredDuringSchedulingIgnoredDuringExecution:
                                      items:
                                        properties:
                                          labelSelector:
                                            nullable: true
                                            properties:
                                              matchExpressions:
                                                items:
                                                  properties:
                                                    key:
                                                      type: string
                                                    operator:
                                                      type: string
                                                    values:
                                                      items:
                                                        type: string
                                                      nullable: true
                                                      type: array
                                                      x-kubernetes-list-type: atomic
                                                  required:
                                                  - key
                                                  - operator
                                                  type: object
                                                nullable: true
                                                type: array
                                                x-kubernetes-list-type: atomic
                                              matchLabels:
                                                additionalProperties:
                                                  type: string
                                                nullable: true
                                                type: object
                                            type: object
                                            x-kubernetes-map-type: atomic
                                          matchLabelKeys:
                                            items:
                                              type: string
                                            nullable: true
                                            type: array
                                            x-kubernetes-list-type: atomic
                                          mismatchLabelKeys:
                                            items:
                                              type: string
                                            nullable: true
                                            type: array
                                            x-kubernetes-list-type: atomic
                                          namespaceSelector:
                                            nullable: true
                                            properties:
                                              matchExpressions:
                                                items:
                                                  properties:
                                                    key:
                                                      type: string
                                                    operator:
                                                      type: string
                                                    values:
                                                      items:
                                                        type: string
                                                      nullable: true
                                                      type: array
                                                      x-kubernetes-list-type: atomic
                                                  required:
                                                  - key
                                                  - operator
                                                  type: object
                                                nullable: true
                                                type: array
                                                x-kubernetes-list-type: atomic
                                              matchLabels:
                                                additionalProperties:
                                                  type: string
                                                nullable: true
                                                type: object
                                            type: object
                                            x-kubernetes-map-type: atomic
                                          namespaces:
                                            items:
                                              type: string
                                            nullable: true
                                            type: array
                                            x-kubernetes-list-type: atomic
                                          topologyKey:
                                            type: string
                                        required:
                                        - topologyKey
                                        type: object
                                      nullable: true
                                      type: array
                                      x-kubernetes-list-type: atomic
                                  type: object
                                podAntiAffinity:
                                  nullable: true
                                  properties:
                                    preferredDuringSchedulingIgnoredDuringExecution:
                                      items:
                                        properties:
                                          podAffinityTerm:
                                            properties:
                                              labelSelector:
                                                nullable: true
                                                properties:
                                                  matchExpressions:
                                                    items:
                                                      properties:
                                                        key:
                                                          type: string
                                                        operator:
                                                          type: string
                                                        values:
                                                          items:
                                                            type: string
                                                          nullable: true
                                                          type: array
                                                          x-kubernetes-list-type: atomic
                                                      required:
                                                      - key
                                                      - operator
                                                      type: object
                                                    nullable: true
                                                    type: array
                                                    x-kubernetes-list-type: atomic
                                                  matchLabels:
                                                    additionalProperties:
                                                      type: string
                                                    nullable: true
                                                    type: object
                                                type: object
                                                x-kubernetes-map-type: atomic
                                              matchLabelKeys:
                                                items:
                                                  type: string
                                                nullable: true
                                                type: array
                                                x-kubernetes-list-type: atomic
                                              mismatchLabelKeys:
                                                items:
                                                  type: string
                                                nullable: true
                                                type: array
                                                x-kubernetes-list-type: atomic
                                              namespaceSelector:
                                                nullable: true
                                                properties:
                                                  matchExpressions:
                                                    items:
                                                      properties:
                                                        key:
                                                          type: string
                                                        operator:
                                                          type: string
                                                        values:
                                                          items:
                                                            type: string
                                                          nullable: true
                                                          type: array
                                                          x-kubernetes-list-type: atomic
                                                      required:
                                                      - key
                                                      - operator
                                                      type: object
                                                    nullable: true
                                                    type: array
                                                    x-kubernetes-list-type: atomic
                                                  matchLabels:
                                                    additionalProperties:
                                                      type: string
                                                    nullable: true
                                                    type: object
                                                type: object
                                                x-kubernetes-map-type: atomic
                                              namespaces:
                                                items:
                                                  type: string
                                                nullable: true
                                                type: array
                                                x-kubernetes-list-type: atomic
                                              topologyKey:
                                                type: string
                                            required:
                                            - topologyKey
                                            type: object
                                          weight:
                                            format: int32
                                            type: integer
                                        required:
                                        - podAffinityTerm
                                        - weight
                                        type: object
                                      nullable: true
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    requiredDuringSchedulingIgnoredDuringExecution:
                                      items:
                                        properties:
                                          labelSelector:
                                            nullable: true
                                            properties:
                                              matchExpressions:
                                                items:
                                                  properties:
                                                    key:
                                                      type: string
                                                    operator:
                                                      type: string
                                                    values:
                                                      items:
                                                        type: string
                                                      nullable: true
                                                      type: array
                                                      x-kubernetes-list-type: atomic
                                                  required:
                                                  - key
                                                  - operator
                                                  type: object
                                                nullable: true
                                                type: array
                                                x-kubernetes-list-type: atomic
                                              matchLabels:
                                                additionalProperties:
                                                  type: string
                                                nullable: true
                                                type: object
                                            type: object
                                            x-kubernetes-map-type: atomic
                                          matchLabelKeys:
                                            items:
                                              type: string
                                            nullable: true
                                            type: array
                                            x-kubernetes-list-type: atomic
                                          mismatchLabelKeys:
                                            items:
                                              type: string
                                            nullable: true
                                            type: array
                                            x-kubernetes-list-type: atomic
                                          namespaceSelector:
                                            nullable: true
                                            properties:
                                              matchExpressions:
                                                items:
                                                  properties:
                                                    key:
                                                      type: string
                                                    operator:
                                                      type: string
                                                    values:
                                                      items:
                                                        type: string
                                                      nullable: true
                                                      type: array
                                                      x-kubernetes-list-type: atomic
                                                  required:
                                                  - key
                                                  - operator
                                                  type: object
                                                nullable: true
                                                type: array
                                                x-kubernetes-list-type: atomic
                                              matchLabels:
                                                additionalProperties:
                                                  type: string
                                                nullable: true
                                                type: object
                                            type: object
                                            x-kubernetes-map-type: atomic
                                          namespaces:
                                            items:
                                              type: string
                                            nullable: true
                                            type: array
                                            x-kubernetes-list-type: atomic
                                          topologyKey:
                                            type: string
                                        required:
                                        - topologyKey
                                        type: object
                                      nullable: true
                                      type: array
                                      x-kubernetes-list-type: atomic
                                  type: object
                              type: object
                            automountServiceAccountToken:
                              nullable: true
                              type: boolean
                            containers:
                              anyOf:
                              - enum:
                                - 'a list, such as containers: [{name: ..., image:
                                  ...}]'
                              - not:
                                  maxItems: 0
                                  minItems: 1
                              items:
                                anyOf:
                                - enum:
                                  - 'a map, such as {name: ..., image: ...}'
                                - not:
                                    maxProperties: 0
                                    minProperties: 1
                                properties:
                                  args:
                                    anyOf:
                                    - enum:
                                      - 'a list, such as args: [--port, ''8080'']'
                                    - not:
                                        maxItems: 0
                                        minItems: 1
                                    items:
                                      anyOf:
                                      - enum:
                                        - 'a string, such as ''8080'': put it in quotes
                                          if it is a number or a word like true, yes
                                          or off'
                                      - not:
                                          maxLength: 0
                                          minLength: 1
                                      type: string
                                    nullable: true
                                    type: array
                                    x-kubernetes-list-type: atomic
                                  command:
                                    anyOf:
                                    - enum:
                                      - 'a list, such as command: [python3, job.py]'
                                    - not:
                                        maxItems: 0
                                        minItems: 1
                                    items:
                                      anyOf:
                                      - enum:
                                        - 'a string, such as ''5'': put it in quotes
                                          if it is a number or a word like true, yes
                                          or off'
                                      - not:
                                          maxLength: 0
                                          minLength: 1
                                      type: string
                                    nullable: true
                                    type: array
                                    x-kubernetes-list-type: atomic
                                  env:
                                    anyOf:
                                    - enum:
                                      - 'a list, such as env: [{name: MODE, value:
                                        fast}]'
                                    - not:
                                        maxItems: 0
                                        minItems: 1
                                    items:
                                      anyOf:
                                      - enum:
                                        - 'a map, such as {name: MODE, value: fast}'
                                      - not:
                                          maxProperties: 0
                                          minProperties: 1
                                      properties:
                                        name:
                                          type: string
                                        value:
                                          anyOf:
                                          - enum:
                                            - 'a string, such as ''8080'': put it
                                              in quotes if it is a number or a word
                                              like true, yes or off'
                                          - not:
                                              maxLength: 0
                                              minLength: 1
                                          nullable: true
                                          type: string
                                        valueFrom:
                                          nullable: true
                                          properties:
                                            configMapKeyRef:
                                              nullable: true
                                              properties:
                                                key:
                                                  type: string
                                                name:
                                                  nullable: true
                                                  type: string
                                                optional:
                                                  nullable: true
                                                  type: boolean
                                              required:
                                              - key
                                              type: object
                                              x-kubernetes-map-type: atomic
                                            fieldRef:
                                              nullable: true
                                              properties:
                                                apiVersion:
                                                  nullable: true
                                                  type: string
                                                fieldPath:
                                                  type: string
                                              required:
                                              - fieldPath
                                              type: object
                                              x-kubernetes-map-type: atomic
                                            fileKeyRef:
                                              nullable: true
                                              properties:
                                                key:
                                                  type: string
                                                optional:
                                                  default: false
                                                  type: boolean
                                                path:
                                                  type: string
                                                volumeName:
                                                  anyOf:
                                                  - enum:
                                                    - 'a string, such as jobs-volume:
                                                      put it in quotes if it is a
                                                      number or a word like true,
                                                      yes or off'
                                                  - not:
                                                      maxLength: 0
                                                      minLength: 1
                                                  type: string
                                              required:
                                              - key
                                              - path
                                              - volumeName
                                              type: object
                                              x-kubernetes-map-type: atomic
                                            resourceFieldRef:
                                              nullable: true
                                              properties:
                                                containerName:
                                                  nullable: true
                                                  type: string
                                                divisor:
                                                  maxItems: 0
                                                  maxProperties: 0
                                                  minItems: 1
                                                  minProperties: 1
                                                  not:
                                                    enum:
                                                    - true
                                                    - false
                                                  nullable: true
                                                  pattern: (a quantity such as 512Mi
                                                    or 2Gi for a size, or 500m or
                                                    2 for cpu){0}^[+-]?([0-9]+(\.[0-9]*)?|\.[0-9]+)([KMGTPE]i|[numkMGTPE]|[eE][+-]?[0-9]{1,3})?$
                                                  x-kubernetes-preserve-unknown-fields: true
                                                resource:
                                                  type: string
                                              required:
                                              - resource
                                              type: object
                                              x-kubernetes-map-type: atomic
                                            secretKeyRef:
                                              nullable: true
                                              properties:
                                                key:
                                                  type: string
                                                name:
                                                  nullable: true
                                                  type: string
                                                optional:
                                                  nullable: true
                                                  type: boolean
                                              required:
                                              - key
                                              type: object
                                              x-kubernetes-map-type: atomic
                                          type: object
                                      required:
                                      - name
                                      type: object
                                    nullable: true
                                    type: array
                                    x-kubernetes-list-map-keys:
                                    - name
                                    x-kubernetes-list-type: map
                                  envFrom:
                                    anyOf:
                                    - enum:
                                      - 'a list, such as envFrom: [{secretRef: {name:
                                        mail}}]'
                                    - not:
                                        maxItems: 0
                                        minItems: 1
                                    items:
                                      anyOf:
                                      - enum:
                                        - 'a map, such as {secretRef: {name: mail}}'
                                      - not:
                                          maxProperties: 0
                                          minProperties: 1
                                      properties:
                                        configMapRef:
                                          anyOf:
                                          - enum:
                                            - 'a map, such as configMapRef: {name:
                                              mail}'
                                          - not:
                                              maxProperties: 0
                                              minProperties: 1
                                          nullable: true
                                          properties:
                                            name:
                                              nullable: true
                                              type: string
                                            optional:
                                              nullable: true
                                              type: boolean
                                          type: object
                                          x-kubernetes-map-type: atomic
                                        prefix:
                                          nullable: true
                                          type: string
                                        secretRef:
                                          anyOf:
                                          - enum:
                                            - 'a map, such as secretRef: {name: mail}'
                                          - not:
                                              maxProperties: 0
                                              minProperties: 1
                                          nullable: true
                                          properties:
                                            name:
                                              nullable: true
                                              type: string
                                            optional:
                                              nullable: true
                                              type: boolean
                                          type: object
                                          x-kubernetes-map-type: atomic
                                      type: object
                                    nullable: true
                                    type: array
                                    x-kubernetes-list-type: atomic
                                  image:
                                    anyOf:
                                    - enum:
                                      - 'a string, such as example/mailer:1.0: put
                                        it in quotes if it is a number or a word like
                                        true, yes or off'
                                    - not:
                                        maxLength: 0
                                        minLength: 1
                                    nullable: true
                                    type: string
                                  imagePullPolicy:
                                    nullable: true
                                    type: string
                                  lifecycle:
                                    nullable: true
                                    properties:
                                      postStart:
                                        nullable: true
                                        properties:
                                          exec:
                                            nullable: true
                                            properties:
                                              command:
                                                anyOf:
                                                - enum:
                                                  - 'a list, such as command: [python3,
                                                    job.py]'
                                                - not:
                                                    maxItems: 0
                                                    minItems: 1
                                                items:
                                                  anyOf:
                                                  - enum:
                                                    - 'a string, such as ''5'': put
                                                      it in quotes if it is a number
                                                      or a word like true, yes or
                                                      off'
                                                  - not:
                                                      maxLength: 0
                                                      minLength: 1
                                                  type: string
                                                nullable: true
                                                type: array
                                                x-kubernetes-list-type: atomic
                                            type: object
                                          httpGet:
                                            nullable: true
                                            properties:
                                              host:
                                                nullable: true
                                                type: string
                                              httpHeaders:
                                                items:
                                                  properties:
                                                    name:
                                                      type: string
                                                    value:
                                                      type: string
                                                  required:
                                                  - name
                                                  - value
                                                  type: object
                                                nullable: true
                                                type: array
                                                x-kubernetes-list-type: atomic
                                              path:
                                                nullable: true
                                                type: string
                                              port:
                                                anyOf:
                                                - type: integer
                                                - type: string
                                                maximum: 2147483647
                                                minimum: -2147483648
                                                x-kubernetes-int-or-string: true
                                              protocol:
                                                nullable: true
                                                type: string
                                              scheme:
                                                nullable: true
                                                type: string
                                            required:
                                            - port
                                            type: object
                                          sleep:
                                            nullable: true
                                            properties:
                                              seconds:
                                                format: int64
                                                type: integer
                                            required:
                                            - seconds
                                            type: object
                                          tcpSocket:
                                            nullable: true
                                            properties:
                                              host:
                                                nullable: true
                                                type: string
                                              port:
                                                anyOf:
                                                - type: integer
                                                - type: string
                                                maximum: 2147483647
                                                minimum: -2147483648
                                                x-kubernetes-int-or-string: true
                                            required:
                                            - port
                                            type: object
                                        type: object
                                      preStop:
                                        nullable: true
                                        properties:
                                          exec:
                                            nullable: true
                                            properties:
                                              command:
                                                anyOf:
                                                - enum:
                                                  - 'a list, such as command: [python3,
                                                    job.py]'
                                                - not:
                                                    maxItems: 0
                                                    minItems: 1
                                                items:
                                                  anyOf:
                                                  - enum:
                                                    - 'a string, such as ''5'': put
                                                      it in quotes if it is a number
                                                      or a word like true, yes or
                                                      off'
                                                  - not:
                                                      maxLength: 0
                                                      minLength: 1
                                                  type: string
                                                nullable: true
                                                type: array
                                                x-kubernetes-list-type: atomic
                                            type: object
                                          httpGet:
                                            nullable: true
                                            properties:
                                              host:
                                                nullable: true
                                                type: string
                                              httpHeaders:
                                                items:
                                                  properties:
                                                    name:
                                                      type: string
                                                    value:
                                                      type: string
                                                  required:
                                                  - name
                                                  - value
                                                  type: object
                                                nullable: true
                                                type: array
                                                x-kubernetes-list-type: atomic
                                              path:
                                                nullable: true
                                                type: string
                                              port:
                                                anyOf:
                                                - type: integer
                                                - type: string
                                                maximum: 2147483647
                                                minimum: -2147483648
                                                x-kubernetes-int-or-string: true
                                              protocol:
                                                nullable: true
                                                type: string
                                              scheme:
                                                nullable: true
                                                type: string
                                            required:
                                            - port
                                            type: object
                                          sleep:
                                            nullable: true
                                            properties:
                                              seconds:
                                                format: int64
                                                type: integer
                                            required:
                                            - seconds
                                            type: object
                                          tcpSocket:
                                            nullable: true
                                            properties:
                                              host:
                                                nullable: true
                                                type: string
                                              port:
                                                anyOf:
                                                - type: integer
                                                - type: string
                                                maximum: 2147483647
                                                minimum: -2147483648
                                                x-kubernetes-int-or-string: true
                                            required:
                                            - port
                                            type: object
                                        type: object
                                      stopSignal:
                                        nullable: true
                                        type: string
                                    type: object
                                  livenessProbe:
                                    nullable: true
                                    properties:
                                      exec:
                                        nullable: true
                                        properties:
                                          command:
                                            anyOf:
                                            - enum:
                                              - 'a list, such as command: [python3,
                                                job.py]'
                                            - not:
                                                maxItems: 0
                                                minItems: 1
                                            items:
                                              anyOf:
                                              - enum:
                                                - 'a string, such as ''5'': put it
                                                  in quotes if it is a number or a
                                                  word like true, yes or off'
                                              - not:
                                                  maxLength: 0
                                                  minLength: 1
                                              type: string
                                            nullable: true
                                            type: array
                                            x-kubernetes-list-type: atomic
                                        type: object
                                      failureThreshold:
                                        format: int32
                                        nullable: true
                                        type: integer
                                      grpc:
                                        nullable: true
                                        properties:
                                          mode:
                                            nullable: true
                                            type: string
                                          port:
                                            format: int32
                                            type: integer
                                          service:
                                            default: ""
                                            type: string
                                        required:
                                        - port
                                        type: object
                                      httpGet:
                                        nullable: true
                                        properties:
                                          host:
                                            nullable: true
                                            type: string
                                          httpHeaders:
                                            items:
                                              properties:
                                                name:
                                                  type: string
                                                value:
                                                  type: string
                                              required:
                                              - name
                                              - value
                                              type: object
                                            nullable: true
                                            type: array
                                            x-kubernetes-list-type: atomic
                                          path:
                                            nullable: true
                                            type: string
                                          port:
                                            anyOf:
                                            - type: integer
                                            - type: string
                                            maximum: 2147483647
                                            minimum: -2147483648
                                            x-kubernetes-int-or-string: true
                                          protocol:
                                            nullable: true
                                            type: string
                                          scheme:
                                            nullable: true
                                            type: string
                                        required:
                                        - port
                                        type: object
                                      initialDelaySeconds:
                                        format: int32
                                        nullable: true
                                        type: integer
                                      periodSeconds:
                                        format: int32
                                        nullable: true
                                        type: integer
                                      successThreshold:
                                        format: int32
                                        nullable: true
                                        type: integer
                                      tcpSocket:
                                        nullable: true
                                        properties:
                                          host:
                                            nullable: true
                                            type: string
                                          port:
                                            anyOf:
                                            - type: integer
                                            - type: string
                                            maximum: 2147483647
                                            minimum: -2147483648
                                            x-kubernetes-int-or-string: true
                                        required:
                                        - port
                                        type: object
                                      terminationGracePeriodSeconds:
                                        anyOf:
                                        - enum:
                                          - a whole number of seconds without a unit
                                            or quotes, such as 30
                                        - multipleOf: 1
                                          not:
                                            maximum: 0
                                            minimum: 1
                                        format: int64
                                        nullable: true
                                        type: integer
                                      timeoutSeconds:
                                        format: int32
                                        nullable: true
                                        type: integer
                                    type: object
                                  name:
                                    type: string
                                  ports:
                                    anyOf:
                                    - enum:
                                      - 'a list, such as ports: [{containerPort: 8080}]'
                                    - not:
                                        maxItems: 0
                                        minItems: 1
                                    items:
                                      anyOf:
                                      - enum:
                                        - 'a map, such as {containerPort: 8080}'
                                      - not:
                                          maxProperties: 0
                                          minProperties: 1
                                      properties:
                                        containerPort:
                                          anyOf:
                                          - enum:
                                            - a port number without quotes, such as
                                              8080
                                          - multipleOf: 1
                                            not:
                                              maximum: 0
                                              minimum: 1
                                          format: int32
                                          type: integer
                                        hostIP:
                                          nullable: true
                                          type: string
                                        hostPort:
                                          format: int32
                                          nullable: true
                                          type: integer
                                        name:
                                          nullable: true
                                          type: string
                                        protocol:
                                          default: TCP
                                          type: string
                                      required:
                                      - containerPort
                                      type: object
                                    nullable: true
                                    type: array
                                    x-kubernetes-list-map-keys:
                                    - containerPort
                                    - protocol
                                    x-kubernetes-list-type: map
                                  readinessProbe:
                                    nullable: true
                                    properties:
                                      exec:
                                        nullable: true
                                        properties:
                                          command:
                                            anyOf:
                                            - enum:
                                              - 'a list, such as command: [python3,
                                                job.py]'
                                            - not:
                                                maxItems: 0
                                                minItems: 1
                                            items:
                                              anyOf:
                                              - enum:
                                                - 'a string, such as ''5'': put it
                                                  in quotes if it is a number or a
                                                  word like true, yes or off'
                                              - not:
                                                  maxLength: 0
                                                  minLength: 1
                                              type: string
                                            nullable: true
                                            type: array
                                            x-kubernetes-list-type: atomic
                                        type: object
                                      failureThreshold:
                                        format: int32
                                        nullable: true
                                        type: integer
                                      grpc:
                                        nullable: true
                                        properties:
                                          mode:
                                            nullable: true
                                            type: string
                                          port:
                                            format: int32
                                            type: integer
                                          service:
                                            default: ""
                                            type: string
                                        required:
                                        - port
                                        type: object
                                      httpGet:
                                        nullable: true
                                        properties:
                                          host:
                                            nullable: true
                                            type: string
                                          httpHeaders:
                                            items:
                                              properties:
                                                name:
                                                  type: string
                                                value:
                                                  type: string
                                              required:
                                              - name
                                              - value
                                              type: object
                                            nullable: true
                                            type: array
                                            x-kubernetes-list-type: atomic
                                          path:
                                            nullable: true
                                            type: string
                                          port:
                                            anyOf:
                                            - type: integer
                                            - type: string
                                            maximum: 2147483647
                                            minimum: -2147483648
                                            x-kubernetes-int-or-string: true
                                          protocol:
                                            nullable: true
                                            type: string
                                          scheme:
                                            nullable: true
                                            type: string
                                        required:
                                        - port
                                        type: object
                                      initialDelaySeconds:
                                        format: int32
                                        nullable: true
                                        type: integer
                                      periodSeconds:
                                        format: int32
                                        nullable: true
                                        type: integer
                                      successThreshold:
                                        format: int32
                                        nullable: true
                                        type: integer
                                      tcpSocket:
                                        nullable: true
                                        properties:
                                          host:
                                            nullable: true
                                            type: string
                                          port:
                                            anyOf:
                                            - type: integer
                                            - type: string
                                            maximum: 2147483647
                                            minimum: -2147483648
                                            x-kubernetes-int-or-string: true
                                        required:
                                        - port
                                        type: object
                                      terminationGracePeriodSeconds:
                                        anyOf:
                                        - enum:
                                          - a whole number of seconds without a unit
                                            or quotes, such as 30
                                        - multipleOf: 1
                                          not:
                                            maximum: 0
                                            minimum: 1
                                        format: int64
                                        nullable: true
                                        type: integer
                                      timeoutSeconds:
                                        format: int32
                                        nullable: true
                                        type: integer
                                    type: object
                                  resizePolicy:
                                    items:
                                      properties:
                                        resourceName:
                                          type: string
                                        restartPolicy:
                                          type: string
                                      required:
                                      - resourceName
                                      - restartPolicy
                                      type: object
                                    nullable: true
                                    type: array
                                    x-kubernetes-list-type: atomic
                                  resources:
                                    anyOf:
                                    - enum:
                                      - 'a map, such as resources: {requests: {cpu:
                                        500m, memory: 512Mi}}'
                                    - not:
                                        maxProperties: 0
                                        minProperties: 1
                                    nullable: true
                                    properties:
                                      claims:
                                        items:
                                          properties:
                                            name:
                                              type: string
                                            request:
                                              nullable: true
                                              type: string
                                          required:
                                          - name
                                          type: object
                                        nullable: true
                                        type: array
                                        x-kubernetes-list-map-keys:
                                        - name
                                        x-kubernetes-list-type: map
                                      limits:
                                        additionalProperties:
                                          maxItems: 0
                                          maxProperties: 0
                                          minItems: 1
                                          minProperties: 1
                                          not:
                                            enum:
                                            - true
                                            - false
                                          pattern: (a quantity such as 512Mi or 2Gi
                                            for a size, or 500m or 2 for cpu){0}^[+-]?([0-9]+(\.[0-9]*)?|\.[0-9]+)([KMGTPE]i|[numkMGTPE]|[eE][+-]?[0-9]{1,3})?$
                                          x-kubernetes-preserve-unknown-fields: true
                                        anyOf:
                                        - enum:
                                          - 'a map, such as limits: {memory: 512Mi}'
                                        - not:
                                            maxProperties: 0
                                            minProperties: 1
                                        nullable: true
                                        type: object
                                      requests:
                                        additionalProperties:
                                          maxItems: 0
                                          maxProperties: 0
                                          minItems: 1
                                          minProperties: 1
                                          not:
                                            enum:
                                            - true
                                            - false
                                          pattern: (a quantity such as 512Mi or 2Gi
                                            for a size, or 500m or 2 for cpu){0}^[+-]?([0-9]+(\.[0-9]*)?|\.[0-9]+)([KMGTPE]i|[numkMGTPE]|[eE][+-]?[0-9]{1,3})?$
                                          x-kubernetes-preserve-unknown-fields: true
                                        anyOf:
                                        - enum:
                                          - 'a map, such as requests: {cpu: 500m,
                                            memory: 512Mi}'
                                        - not:
                                            maxProperties: 0
                                            minProperties: 1
                                        nullable: true
                                        type: object
                                    type: object
                                  restartPolicy:
                                    nullable: true
                                    type: string
                                  restartPolicyRules:
                                    items:
                                      properties:
                                        action:
                                          type: string
                                        exitCodes:
                                          nullable: true
                                          properties:
                                            operator:
                                              type: string
                                            values:
                                              items:
                                                format: int32
                                                type: integer
                                              nullable: true
                                              type: array
                                              x-kubernetes-list-type: set
                                          required:
                                          - operator
                                          type: object
                                      required:
                                      - action
                                      type: object
                                    nullable: true
                                    type: array
                                    x-kubernetes-list-type: atomic
                                  securityContext:
                                    nullable: true
                                    properties:
                                      allowPrivilegeEscalation:
                                        nullable: true
                                        type: boolean
                                      appArmorProfile:
                                        nullable: true
                                        properties:
                                          localhostProfile:
                                            nullable: true
                                            type: string
                                          type:
                                            type: string
                                        required:
                                        - type
                                        type: object
                                      capabilities:
                                        nullable: true
                                        properties:
                                          add:
                                            items:
                                              type: string
                                            nullable: true
                                            type: array
                                            x-kubernetes-list-type: atomic
                                          drop:
                                            items:
                                              type: string
                                            nullable: true
                                            type: array
                                            x-kubernetes-list-type: atomic
                                        type: object
                                      privileged:
                                        nullable: true
                                        type: boolean
                                      procMount:
                                        nullable: true
                                        type: string
                                      readOnlyRootFilesystem:
                                        nullable: true
                                        type: boolean
                                      runAsGroup:
                                        anyOf:
                                        - enum:
                                          - a whole number without a unit or quotes,
                                            such as 1000
                                        - multipleOf: 1
                                          not:
                                            maximum: 0
                                            minimum: 1
                                        format: int64
                                        nullable: true
                                        type: integer
                                      runAsNonRoot:
                                        nullable: true
                                        type: boolean
                                      runAsUser:
                                        anyOf:
                                        - enum:
                                          - a whole number without a unit or quotes,
                                            such as 1000
                                        - multipleOf: 1
                                          not:
                                            maximum: 0
                                            minimum: 1
                                        format: int64
                                        nullable: true
                                        type: integer
                                      seLinuxOptions:
                                        nullable: true
                                        properties:
                                          level:
                                            nullable: true
                                            type: string
                                          role:
                                            nullable: true
                                            type: string
                                          type:
                                            nullable: true
                                            type: string
                                          user:
                                            nullable: true
                                            type: string
                                        type: object
                                      seccompProfile:
                                        nullable: true
                                        properties:
                                          localhostProfile:
                                            nullable: true
                                            type: string
                                          type:
                                            type: string
                                        required:
                                        - type
                                        type: object
                                      windowsOptions:
                                        nullable: true
                                        properties:
                                          gmsaCredentialSpec:
                                            nullable: true
                                            type: string
                                          gmsaCredentialSpecName:
                                            nullable: true
                                            type: string
                                          hostProcess:
                                            nullable: true
                                            type: boolean
                                          runAsUserName:
                                            nullable: true
                                            type: string
                                        type: object
                                    type: object
                                  startupProbe:
                                    nullable: true
                                    properties:
                                      exec:
                                        nullable: true
                                        properties:
                                          command:
                                            anyOf:
                                            - enum:
                                              - 'a list, such as command: [python3,
                                                job.py]'
                                            - not:
                                                maxItems: 0
                                                minItems: 1
                                            items:
                                              anyOf:
                                              - enum:
                                                - 'a string, such as ''5'': put it
                                                  in quotes if it is a number or a
                                                  word like true, yes or off'
                                              - not:
                                                  maxLength: 0
                                                  minLength: 1
                                              type: string
                                            nullable: true
                                            type: array
                                            x-kubernetes-list-type: atomic
                                        type: object
                                      failureThreshold:
                                        format: int32
                                        nullable: true
                                        type: integer
                                      grpc:
                                        nullable: true
                                        properties:
                                          mode:
                                            nullable: true
                                            type: string
                                          port:
                                            format: int32
                                            type: integer
                                          service:
                                            default: ""
                                            type: string
                                        required:
                                        - port
                                        type: object
                                      httpGet:
                                        nullable: true
                                        properties:
                                          host:
                                            nullable: true
                                            type: string
                                          httpHeaders:
                                            items:
                                              properties:
                                                name:
                                                  type: string
                                                value:
                                                  type: string
                                              required:
                                              - name
                                              - value
                                              type: object
                                            nullable: true
                                            type: array
                                            x-kubernetes-list-type: atomic
                                          path:
                                            nullable: true
                                            type: string
                                          port:
                                            anyOf:
                                            - type: integer
                                            - type: string
                                            maximum: 2147483647
                                            minimum: -2147483648
                                            x-kubernetes-int-or-string: true
                                          protocol:
                                            nullable: true
                                            type: string
                                          scheme:
                                            nullable: true
                                            type: string
                                        required:
                                        - port
                                        type: object
                                      initialDelaySeconds:
                                        format: int32
                                        nullable: true
                                        type: integer
                                      periodSeconds:
                                        format: int32
                                        nullable: true
                                        type: integer
                                      successThreshold:
                                        format: int32
                                        nullable: true
                                        type: integer
                                      tcpSocket:
                                        nullable: true
                                        properties:
                                          host:
                                            nullable: true
                                            type: string
                                          port:
                                            anyOf:
                                            - type: integer
                                            - type: string
                                            maximum: 2147483647
                                            minimum: -2147483648
                                            x-kubernetes-int-or-string: true
                                        required:
                                        - port
                                        type: object
                                      terminationGracePeriodSeconds:
                                        anyOf:
                                        - enum:
                                          - a whole number of seconds without a unit
                                            or quotes, such as 30
                                        - multipleOf: 1
                                          not:
                                            maximum: 0
                                            minimum: 1
                                        format: int64
                                        nullable: true
                                        type: integer
                                      timeoutSeconds:
                                        format: int32
                                        nullable: true
                                        type: integer
                                    type: object
                                  stdin:
                                    nullable: true
                                    type: boolean
                                  stdinOnce:
                                    nullable: true
                                    type: boolean
                                  terminationMessagePath:
                                    nullable: true
                                    type: string
                                  terminationMessagePolicy:
                                    nullable: true
                                    type: string
                                  tty:
                                    nullable: true
                                    type: boolean
                                  volumeDevices:
                                    items:
                                      properties:
                                        devicePath:
                                          type: string
                                        name:
                                          type: string
                                      required:
                                      - devicePath
                                      - name
                                      type: object
                                    nullable: true
                                    type: array
                                    x-kubernetes-list-map-keys:
                                    - devicePath
                                    x-kubernetes-list-type: map
                                  volumeMounts:
                                    anyOf:
                                    - enum:
                                      - 'a list, such as volumeMounts: [{name: scratch,
                                        mountPath: /tmp}]'
                                    - not:
                                        maxItems: 0
                                        minItems: 1
                                    items:
                                      anyOf:
                                      - enum:
                                        - 'a map, such as {name: scratch, mountPath:
                                          /tmp}'
                                      - not:
                                          maxProperties: 0
                                          minProperties: 1
                                      properties:
                                        bindMountOptions:
                                          items:
                                            type: string
                                          nullable: true
                                          type: array
                                          x-kubernetes-list-type: set
                                        mountPath:
                                          type: string
                                        mountPropagation:
                                          nullable: true
                                          type: string
                                        name:
                                          type: string
                                        readOnly:
                                          nullable: true
                                          type: boolean
                                        recursiveReadOnly:
                                          nullable: true
                                          type: string
                                        subPath:
                                          nullable: true
                                          type: string
                                        subPathExpr:
                                          nullable: true
                                          type: string
                                      required:
                                      - mountPath
                                      - name
                                      type: object
                                    nullable: true
                                    type: array
                                    x-kubernetes-list-map-keys:
                                    - mountPath
                                    x-kubernetes-list-type: map
                                  workingDir:
                                    nullable: true
                                    type: string
                                required:
                                - name
                                type: object
                              nullable: true
                              type: array
                              x-kubernetes-list-map-keys:
                              - name
                              x-kubernetes-list-type: map
                            dnsConfig:
                              nullable: true
                              properties:
                                nameservers:
                                  items:
                                    type: string
                                  nullable: true
                                  type: array
                                  x-kubernetes-list-type: atomic
                                options:
                                  items:
                                    properties:
                                      name:
                                        nullable: true
                                        type: string
                                      value:
                                        nullable: true
                                        type: string
                                    type: object
                                  nullable: true
                                  type: array
                                  x-kubernetes-list-type: atomic
                                searches:
                                  items:
                                    type: string
                                  nullable: true
                                  type: array
                                  x-kubernetes-list-type: atomic
                              type: object
                            dnsPolicy:
                              nullable: true
                              type: string
                            enableServiceLinks:
                              nullable: true
                              type: boolean
                            evictionResponders:
                              items:
                                properties:
                                  name:
                                    minLength: 1
                                    type: string
                                  priority:
                                    format: int32
                                    maximum: 100000
                                    minimum: 0
                                    type: integer
                                required:
                                - name
                                - priority
                                type: object
                                x-kubernetes-map-type: atomic
                              maxItems: 10
                              nullable: true
                              type: array
                              x-kubernetes-list-map-keys:
                              - name
                              x-kubernetes-list-type: map
                            hostAliases:
                              items:
                                properties:
                                  hostnames:
                                    items:
                                      type: string
                                    nullable: true
                                    type: array
                                    x-kubernetes-list-type: atomic
                                  ip:
                                    type: string
                                required:
                                - ip
                                type: object
                              nullable: true
                              type: array
                              x-kubernetes-list-map-keys:
                              - ip
                              x-kubernetes-list-type: map
                            hostIPC:
                              nullable: true
                              type: boolean
                            hostNetwork:
                              nullable: true
                              type: boolean
                            hostPID:
                              nullable: true
                              type: boolean
                            hostUsers:
                              nullable: true
                              type: boolean
                            hostname:
                              nullable: true
                              type: string
                            hostnameOverride:
                              nullable: true
                              type: string
                            imagePullSecrets:
                              anyOf:
                              - enum:
                                - 'a list, such as imagePullSecrets: [{name: registry}]'
                              - not:
                                  maxItems: 0
                                  minItems: 1
                              items:
                                anyOf:
                                - enum:
                                  - 'a map, such as {name: registry}'
                                - not:
                                    maxProperties: 0
                                    minProperties: 1
                                properties:
                                  name:
                                    default: ""
                                    type: string
                                type: object
                                x-kubernetes-map-type: atomic
                              nullable: true
                              type: array
                              x-kubernetes-list-map-keys:
                              - name
                              x-kubernetes-list-type: map
                            initContainers:
                              anyOf:
                              - enum:
                                - 'a list, such as initContainers: [{name: ..., image:
                                  ...}]'
                              - not:
                                  maxItems: 0
                                  minItems: 1
                              items:
                                properties:
                                  args:
                                    items:
                                      type: string
                                    nullable: true
                                    type: array
                                    x-kubernetes-list-type: atomic
                                  command:
                                    items:
                                      type: string
                                    nullable: true
                                    type: array
                                    x-kubernetes-list-type: atomic
                                  env:
                                    items:
                                      properties:
                                        name:
                                          type: string
                                        value:
                                          nullable: true
                                          type: string
                                        valueFrom:
                                          nullable: true
                                          properties:
                                            configMapKeyRef:
                                              nullable: true
                                              properties:
                                                key:
                                                  type: string
                                                name:
                                                  nullable: true
                                                  type: string
                                                optional:
                                                  nullable: true
                                                  type: boolean
                                              required:
                                              - key
                                              type: object
                                              x-kubernetes-map-type: atomic
                                            fieldRef:
                                              nullable: true
                                              properties:
                                                apiVersion:
                                                  nullable: true
                                                  type: string
                                                fieldPath:
                                                  type: string
                                              required:
                                              - fieldPath
                                              type: object
                                              x-kubernetes-map-type: atomic
                                            fileKeyRef:
                                              nullable: true
                                              properties:
                                                key:
                                                  type: string
                                                optional:
                                                  default: false
                                                  type: boolean
                                                path:
                                                  type: string
                                                volumeName:
                                                  type: string
                                              required:
                                              - key
                                              - path
                                              - volumeName
                                              type: object
                                              x-kubernetes-map-type: atomic
                                            resourceFieldRef:
                                              nullable: true
                                              properties:
                                                containerName:
                                                  nullable: true
                                                  type: string
                                                divisor:
                                                  maxItems: 0
                                                  maxProperties: 0
                                                  minItems: 1
                                                  minProperties: 1
                                                  not:
                                                    enum:
                                                    - true
                                                    - false
                                                  nullable: true
                                                  pattern: (a quantity such as 512Mi
                                                    or 2Gi for a size, or 500m or
                                                    2 for cpu){0}^[+-]?([0-9]+(\.[0-9]*)?|\.[0-9]+)([KMGTPE]i|[numkMGTPE]|[eE][+-]?[0-9]{1,3})?$
                                                  x-kubernetes-preserve-unknown-fields: true
                                                resource:
                                                  type: string
                                              required:
                                              - resource
                                              type: object
                                              x-kubernetes-map-type: atomic
                                            secretKeyRef:
                                              nullable: true
                                              properties:
                                                key:
                                                  type: string
                                                name:
                                                  nullable: true
                                                  type: string
                                                optional:
                                                  nullable: true
                                                  type: boolean
                                              required:
                                              - key
                                              type: object
                                              x-kubernetes-map-type: atomic
                                          type: object
                                      required:
                                      - name
                                      type: object
                                    nullable: true
                                    type: array
                                    x-kubernetes-list-map-keys:
                                    - name
                                    x-kubernetes-list-type: map
                                  envFrom:
                                    items:
                                      properties:
                                        configMapRef:
                                          nullable: true
                                          properties:
                                            name:
                                              nullable: true
                                              type: string
                                            optional:
                                              nullable: true
                                              type: boolean
                                          type: object
                                          x-kubernetes-map-type: atomic
                                        prefix:
                                          nullable: true
                                          type: string
                                        secretRef:
                                          nullable: true
                                          properties:
                                            name:
                                              nullable: true
                                              type: string
                                            optional:
                                              nullable: true
                                              type: boolean
                                          type: object
                                          x-kubernetes-map-type: atomic
                                      type: object
                                    nullable: true
                                    type: array
                                    x-kubernetes-list-type: atomic
                                  image:
                                    nullable: true
                                    type: string
                                  imagePullPolicy:
                                    nullable: true
                                    type: string
                                  lifecycle:
                                    nullable: true
                                    properties:
                                      postStart:
                                        nullable: true
                                        properties:
                                          exec:
                                            nullable: true
                                            properties:
                                              command:
                                                items:
                                                  type: string
                                                nullable: true
                                                type: array
                                                x-kubernetes-list-type: atomic
                                            type: object
                                          httpGet:
                                            nullable: true
                                            properties:
                                              host:
                                                nullable: true
                                                type: string
                                              httpHeaders:
                                                items:
                                                  properties:
                                                    name:
                                                      type: string
                                                    value:
                                                      type: string
                                                  required:
                                                  - name
                                                  - value
                                                  type: object
                                                nullable: true
                                                type: array
                                                x-kubernetes-list-type: atomic
                                              path:
                                                nullable: true
                                                type: string
                                              port:
                                                anyOf:
                                                - type: integer
                                                - type: string
                                                maximum: 2147483647
                                                minimum: -2147483648
                                                x-kubernetes-int-or-string: true
                                              protocol:
                                                nullable: true
                                                type: string
                                              scheme:
                                                nullable: true
                                                type: string
                                            required:
                                            - port
                                            type: object
                                          sleep:
                                            nullable: true
                                            properties:
                                              seconds:
                                                format: int64
                                                type: integer
                                            required:
                                            - seconds
                                            type: object
                                          tcpSocket:
                                            nullable: true
                                            properties:
                                              host:
                                                nullable: true
                                                type: string
                                              port:
                                                anyOf:
                                                - type: integer
                                                - type: string
                                                maximum: 2147483647
                                                minimum: -2147483648
                                                x-kubernetes-int-or-string: true
                                            required:
                                            - port
                                            type: object
                                        type: object
                                      preStop:
                                        nullable: true
                                        properties:
                                          exec:
                                            nullable: true
                                            properties:
                                              command:
                                                items:
                                                  type: string
                                                nullable: true
                                                type: array
                                                x-kubernetes-list-type: atomic
                                            type: object
                                          httpGet:
                                            nullable: true
                                            properties:
                                              host:
                                                nullable: true
                                                type: string
                                              httpHeaders:
                                                items:
                                                  properties:
                                                    name:
                                                      type: string
                                                    value:
                                                      type: string
                                                  required:
                                                  - name
                                                  - value
                                                  type: object
                                                nullable: true
                                                type: array
                                                x-kubernetes-list-type: atomic
                                              path:
                                                nullable: true
                                                type: string
                                              port:
                                                anyOf:
                                                - type: integer
                                                - type: string
                                                maximum: 2147483647
                                                minimum: -2147483648
                                                x-kubernetes-int-or-string: true
                                              protocol:
                                                nullable: true
                                                type: string
                                              scheme:
                                                nullable: true
                                                type: string
                                            required:
                                            - port
                                            type: object
                                          sleep:
                                            nullable: true
                                            properties:
                                              seconds:
                                                format: int64
                                                type: integer
                                            required:
                                            - seconds
                                            type: object
                                          tcpSocket:
                                            nullable: true
                                            properties:
                                              host:
                                                nullable: true
                                                type: string
                                              port:
                                                anyOf:
                                                - type: integer
                                                - type: string
                                                maximum: 2147483647
                                                minimum: -2147483648
                                                x-kubernetes-int-or-string: true
                                            required:
                                            - port
                                            type: object
                                        type: object
                                      stopSignal:
                                        nullable: true
                                        type: string
                                    type: object
                                  livenessProbe:
                                    nullable: true
                                    properties:
                                      exec:
                                        nullable: true
                                        properties:
                                          command:
                                            items:
                                              type: string
                                            nullable: true
                                            type: array
                                            x-kubernetes-list-type: atomic
                                        type: object
                                      failureThreshold:
                                        format: int32
                                        nullable: true
                                        type: integer
                                      grpc:
                                        nullable: true
                                        properties:
                                          mode:
                                            nullable: true
                                            type: string
                                          port:
                                            format: int32
                                            type: integer
                                          service:
                                            default: ""
                                            type: string
                                        required:
                                        - port
                                        type: object
                                      httpGet:
                                        nullable: true
                                        properties:
                                          host:
                                            nullable: true
                                            type: string
                                          httpHeaders:
                                            items:
                                              properties:
                                                name:
                                                  type: string
                                                value:
                                                  type: string
                                              required:
                                              - name
                                              - value
                                              type: object
                                            nullable: true
                                            type: array
                                            x-kubernetes-list-type: atomic
                                          path:
                                            nullable: true
                                            type: string
                                          port:
                                            anyOf:
                                            - type: integer
                                            - type: string
                                            maximum: 2147483647
                                            minimum: -2147483648
                                            x-kubernetes-int-or-string: true
                                          protocol:
                                            nullable: true
                                            type: string
                                          scheme:
                                            nullable: true
                                            type: string
                                        required:
                                        - port
                                        type: object
                                      initialDelaySeconds:
                                        format: int32
                                        nullable: true
                                        type: integer
                                      periodSeconds:
                                        format: int32
                                        nullable: true
                                        type: integer
                                      successThreshold:
                                        format: int32
                                        nullable: true
                                        type: integer
                                      tcpSocket:
                                        nullable: true
                                        properties:
                                          host:
                                            nullable: true
                                            type: string
                                          port:
                                            anyOf:
                                            - type: integer
                                            - type: string
                                            maximum: 2147483647
                                            minimum: -2147483648
                                            x-kubernetes-int-or-string: true
                                        required:
                                        - port
                                        type: object
                                      terminationGracePeriodSeconds:
                                        format: int64
                                        nullable: true
                                        type: integer
                                      timeoutSeconds:
                                        format: int32
                                        nullable: true
                                        type: integer
                                    type: object
                                  name:
                                    type: string
                                  ports:
                                    items:
                                      properties:
                                        containerPort:
                                          format: int32
                                          type: integer
                                        hostIP:
                                          nullable: true
                                          type: string
                                        hostPort:
                                          format: int32
                                          nullable: true
                                          type: integer
                                        name:
                                          nullable: true
                                          type: string
                                        protocol:
                                          default: TCP
                                          type: string
                                      required:
                                      - containerPort
                                      type: object
                                    nullable: true
                                    type: array
                                    x-kubernetes-list-map-keys:
                                    - containerPort
                                    - protocol
                                    x-kubernetes-list-type: map
                                  readinessProbe:
                                    nullable: true
                                    properties:
                                      exec:
                                        nullable: true
                                        properties:
                                          command:
                                            items:
                                              type: string
                                            nullable: true
                                            type: array
                                            x-kubernetes-list-type: atomic
                                        type: object
                                      failureThreshold:
                                        format: int32
                                        nullable: true
                                        type: integer
                                      grpc:
                                        nullable: true
                                        properties:
                                          mode:
                                            nullable: true
                                            type: string
                                          port:
                                            format: int32
                                            type: integer
                                          service:
                                            default: ""
                                            type: string
                                        required:
                                        - port
                                        type: object
                                      httpGet:
                                        nullable: true
                                        properties:
                                          host:
                                            nullable: true
                                            type: string
                                          httpHeaders:
                                            items:
                                              properties:
                                                name:
                                                  type: string
                                                value:
                                                  type: string
                                              required:
                                              - name
                                              - value
                                              type: object
                                            nullable: true
                                            type: array
                                            x-kubernetes-list-type: atomic
                                          path:
                                            nullable: true
                                            type: string
                                          port:
                                            anyOf:
                                            - type: integer
                                            - type: string
                                            maximum: 2147483647
                                            minimum: -2147483648
                                            x-kubernetes-int-or-string: true
                                          protocol:
                                            nullable: true
                                            type: string
                                          scheme:
                                            nullable: true
                                            type: string
                                        required:
                                        - port
                                        type: object
                                      initialDelaySeconds:
                                        format: int32
                                        nullable: true
                                        type: integer
                                      periodSeconds:
                                        format: int32
                                        nullable: true
                                        type: integer
                                      successThreshold:
                                        format: int32
                                        nullable: true
                                        type: integer
                                      tcpSocket:
                                        nullable: true
                                        properties:
                                          host:
                                            nullable: true
                                            type: string
                                          port:
                                            anyOf:
                                            - type: integer
                                            - type: string
                                            maximum: 2147483647
                                            minimum: -2147483648
                                            x-kubernetes-int-or-string: true
                                        required:
                                        - port
                                        type: object
                                      terminationGracePeriodSeconds:
                                        format: int64
                                        nullable: true
                                        type: integer
                                      timeoutSeconds:
                                        format: int32
                                        nullable: true
                                        type: integer
                                    type: object
                                  resizePolicy:
                                    items:
                                      properties:
                                        resourceName:
                                          type: string
                                        restartPolicy:
                                          type: string
                                      required:
                                      - resourceName
                                      - restartPolicy
                                      type: object
                                    nullable: true
                                    type: array
                                    x-kubernetes-list-type: atomic
                                  resources:
                                    nullable: true
                                    properties:
                                      claims:
                                        items:
                                          properties:
                                            name:
                                              type: string
                                            request:
                                              nullable: true
                                              type: string
                                          required:
                                          - name
                                          type: object
                                        nullable: true
                                        type: array
                                        x-kubernetes-list-map-keys:
                                        - name
                                        x-kubernetes-list-type: map
                                      limits:
                                        additionalProperties:
                                          maxItems: 0
                                          maxProperties: 0
                                          minItems: 1
                                          minProperties: 1
                                          not:
                                            enum:
                                            - true
                                            - false
                                          pattern: (a quantity such as 512Mi or 2Gi
                                            for a size, or 500m or 2 for cpu){0}^[+-]?([0-9]+(\.[0-9]*)?|\.[0-9]+)([KMGTPE]i|[numkMGTPE]|[eE][+-]?[0-9]{1,3})?$
                                          x-kubernetes-preserve-unknown-fields: true
                                        nullable: true
                                        type: object
                                      requests:
                                        additionalProperties:
                                          maxItems: 0
                                          maxProperties: 0
                                          minItems: 1
                                          minProperties: 1
                                          not:
                                            enum:
                                            - true
                                            - false
                                          pattern: (a quantity such as 512Mi or 2Gi
                                            for a size, or 500m or 2 for cpu){0}^[+-]?([0-9]+(\.[0-9]*)?|\.[0-9]+)([KMGTPE]i|[numkMGTPE]|[eE][+-]?[0-9]{1,3})?$
                                          x-kubernetes-preserve-unknown-fields: true
                                        nullable: true
                                        type: object
                                    type: object
                                  restartPolicy:
                                    nullable: true
                                    type: string
                                  restartPolicyRules:
                                    items:
                                      properties:
                                        action:
                                          type: string
                                        exitCodes:
                                          nullable: true
                                          properties:
                                            operator:
                                              type: string
                                            values:
                                              items:
                                                format: int32
                                                type: integer
                                              nullable: true
                                              type: array
                                              x-kubernetes-list-type: set
                                          required:
                                          - operator
                                          type: object
                                      required:
                                      - action
                                      type: object
                                    nullable: true
                                    type: array
                                    x-kubernetes-list-type: atomic
                                  securityContext:
                                    nullable: true
                                    properties:
                                      allowPrivilegeEscalation:
                                        nullable: true
                                        type: boolean
                                      appArmorProfile:
                                        nullable: true
                                        properties:
                                          localhostProfile:
                                            nullable: true
                                            type: string
                                          type:
                                            type: string
                                        required:
                                        - type
                                        type: object
                                      capabilities:
                                        nullable: true
                                        properties:
                                          add:
                                            items:
                                              type: string
                                            nullable: true
                                            type: array
                                            x-kubernetes-list-type: atomic
                                          drop:
                                            items:
                                              type: string
                                            nullable: true
                                            type: array
                                            x-kubernetes-list-type: atomic
                                        type: object
                                      privileged:
                                        nullable: true
                                        type: boolean
                                      procMount:
                                        nullable: true
                                        type: string
                                      readOnlyRootFilesystem:
                                        nullable: true
                                        type: boolean
                                      runAsGroup:
                                        format: int64
                                        nullable: true
                                        type: integer
                                      runAsNonRoot:
                                        nullable: true
                                        type: boolean
                                      runAsUser:
                                        format: int64
                                        nullable: true
                                        type: integer
                                      seLinuxOptions:
                                        nullable: true
                                        properties:
                                          level:
                                            nullable: true
                                            type: string
                                          role:
                                            nullable: true
                                            type: string
                                          type:
                                            nullable: true
                                            type: string
                                          user:
                                            nullable: true
                                            type: string
                                        type: object
                                      seccompProfile:
                                        nullable: true
                                        properties:
                                          localhostProfile:
                                            nullable: true
                                            type: string
                                          type:
                                            type: string
                                        required:
                                        - type
                                        type: object
                                      windowsOptions:
                                        nullable: true
                                        properties:
                                          gmsaCredentialSpec:
                                            nullable: true
                                            type: string
                                          gmsaCredentialSpecName:
                                            nullable: true
                                            type: string
                                          hostProcess:
                                            nullable: true
                                            type: boolean
                                          runAsUserName:
                                            nullable: true
                                            type: string
                                        type: object
                                    type: object
                                  startupProbe:
                                    nullable: true
                                    properties:
                                      exec:
                                        nullable: true
                                        properties:
                                          command:
                                            items:
                                              type: string
                                            nullable: true
                                            type: array
                                            x-kubernetes-list-type: atomic
                                        type: object
                                      failureThreshold:
                                        format: int32
                                        nullable: true
                                        type: integer
                                      grpc:
                                        nullable: true
                                        properties:
                                          mode:
                                            nullable: true
                                            type: string
                                          port:
                                            format: int32
                                            type: integer
                                          service:
                                            default: ""
                                            type: string
                                        required:
                                        - port
                                        type: object
                                      httpGet:
                                        nullable: true
                                        properties:
                                          host:
                                            nullable: true
                                            type: string
                                          httpHeaders:
                                            items:
                                              properties:
                                                name:
                                                  type: string
                                                value:
                                                  type: string
                                              required:
                                              - name
                                              - value
                                              type: object
                                            nullable: true
                                            type: array
                                            x-kubernetes-list-type: atomic
                                          path:
                                            nullable: true
                                            type: string
                                          port:
                                            anyOf:
                                            - type: integer
                                            - type: string
                                            maximum: 2147483647
                                            minimum: -2147483648
                                            x-kubernetes-int-or-string: true
                                          protocol:
                                            nullable: true
                                            type: string
                                          scheme:
                                            nullable: true
                                            type: string
                                        required:
                                        - port
                                        type: object
                                      initialDelaySeconds:
                                        format: int32
                                        nullable: true
                                        type: integer
                                      periodSeconds:
                                        format: int32
                                        nullable: true
                                        type: integer
                                      successThreshold:
                                        format: int32
                                        nullable: true
                                        type: integer
                                      tcpSocket:
                                        nullable: true
                                        properties:
                                          host:
                                            nullable: true
                                            type: string
                                          port:
                                            anyOf:
                                            - type: integer
                                            - type: string
                                            maximum: 2147483647
                                            minimum: -2147483648
                                            x-kubernetes-int-or-string: true
                                        required:
                                        - port
                                        type: object
                                      terminationGracePeriodSeconds:
                                        format: int64
                                        nullable: true
                                        type: integer
                                      timeoutSeconds:
                                        format: int32
                                        nullable: true
                                        type: integer
                                    type: object
                                  stdin:
                                    nullable: true
                                    type: boolean
                                  stdinOnce:
                                    nullable: true
                                    type: boolean
                                  terminationMessagePath:
                                    nullable: true
                                    type: string
                                  terminationMessagePolicy:
                                    nullable: true
                                    type: string
                                  tty:
                                    nullable: true
                                    type: boolean
                                  volumeDevices:
                                    items:
                                      properties:
                                        devicePath:
                                          type: string
                                        name:
                                          type: string
                                      required:
                                      - devicePath
                                      - name
                                      type: object
                                    nullable: true
                                    type: array
                                    x-kubernetes-list-map-keys:
                                    - devicePath
                                    x-kubernetes-list-type: map
                                  volumeMounts:
                                    items:
                                      properties:
                                        bindMountOptions:
                                          items:
                                            type: string
                                          nullable: true
                                          type: array
                                          x-kubernetes-list-type: set
                                        mountPath:
                                          type: string
                                        mountPropagation:
                                          nullable: true
                                          type: string
                                        name:
                                          type: string
                                        readOnly:
                                          nullable: true
                                          type: boolean
                                        recursiveReadOnly:
                                          nullable: true
                                          type: string
                                        subPath:
                                          nullable: true
                                          type: string
                                        subPathExpr:
                                          nullable: true
                                          type: string
                                      required:
                                      - mountPath
                                      - name
                                      type: object
                                    nullable: true
                                    type: array
                                    x-kubernetes-list-map-keys:
                                    - mountPath
                                    x-kubernetes-list-type: map
                                  workingDir:
                                    nullable: true
                                    type: string
                                required:
                                - name
                                type: object
                              nullable: true
                              type: array
                              x-kubernetes-list-map-keys:
                              - name
                              x-kubernetes-list-type: map
                            nodeName:
                              nullable: true
                              type: string
                            nodeSelector:
                              additionalProperties:
                                anyOf:
                                - enum:
                                  - 'a string, such as ''true'': put it in quotes
                                    if it is a number or a word like true, yes or
                                    off'
                                - not:
                                    maxLength: 0
                                    minLength: 1
                                type: string
                              anyOf:
                              - enum:
                                - 'a map, such as nodeSelector: {kubernetes.io/arch:
                                  arm64}'
                              - not:
                                  maxProperties: 0
                                  minProperties: 1
                              nullable: true
                              type: object
                              x-kubernetes-map-type: atomic
                            os:
                              nullable: true
                              properties:
                                name:
                                  type: string
                              required:
                              - name
                              type: object
                            overhead:
                              additionalProperties:
                                maxItems: 0
                                maxProperties: 0
                                minItems: 1
                                minProperties: 1
                                not:
                                  enum:
                                  - true
                                  - false
                                pattern: (a quantity such as 512Mi or 2Gi for a size,
                                  or 500m or 2 for cpu){0}^[+-]?([0-9]+(\.[0-9]*)?|\.[0-9]+)([KMGTPE]i|[numkMGTPE]|[eE][+-]?[0-9]{1,3})?$
                                x-kubernetes-preserve-unknown-fields: true
                              nullable: true
                              type: object
                            preemptionPolicy:
                              nullable: true
                              type: string
                            priority:
                              format: int32
                              nullable: true
                              type: integer
                            priorityClassName:
                              nullable: true
                              type: string
                            readinessGates:
                              items:
                                properties:
                                  conditionType:
                                    type: string
                                required:
                                - conditionType
                                type: object
                              nullable: true
                              type: array
                              x-kubernetes-list-type: atomic
                            resourceClaims:
                              items:
                                properties:
                                  name:
                                    type: string
                                  resourceClaimName:
                                    nullable: true
                                    type: string
                                  resourceClaimTemplateName:
                                    nullable: true
                                    type: string
                                required:
                                - name
                                type: object
                              nullable: true
                              type: array
                              x-kubernetes-list-map-keys:
                              - name
                              x-kubernetes-list-type: map
                            resources:
                              anyOf:
                              - enum:
                                - 'a map, such as resources: {requests: {cpu: 500m,
                                  memory: 512Mi}}'
                              - not:
                                  maxProperties: 0
                                  minProperties: 1
                              nullable: true
                              properties:
                                claims:
                                  items:
                                    properties:
                                      name:
                                        type: string
                                      request:
                                        nullable: true
                                        type: string
                                    required:
                                    - name
                                    type: object
                                  nullable: true
                                  type: array
                                  x-kubernetes-list-map-keys:
                                  - name
                                  x-kubernetes-list-type: map
                                limits:
                                  additionalProperties:
                                    maxItems: 0
                                    maxProperties: 0
                                    minItems: 1
                                    minProperties: 1
                                    not:
                                      enum:
                                      - true
                                      - false
                                    pattern: (a quantity such as 512Mi or 2Gi for
                                      a size, or 500m or 2 for cpu){0}^[+-]?([0-9]+(\.[0-9]*)?|\.[0-9]+)([KMGTPE]i|[numkMGTPE]|[eE][+-]?[0-9]{1,3})?$
                                    x-kubernetes-preserve-unknown-fields: true
                                  nullable: true
                                  type: object
                                requests:
                                  additionalProperties:
                                    maxItems: 0
                                    maxProperties: 0
                                    minItems: 1
                                    minProperties: 1
                                    not:
                                      enum:
                                      - true
                                      - false
                                    pattern: (a quantity such as 512Mi or 2Gi for
                                      a size, or 500m or 2 for cpu){0}^[+-]?([0-9]+(\.[0-9]*)?|\.[0-9]+)([KMGTPE]i|[numkMGTPE]|[eE][+-]?[0-9]{1,3})?$
                                    x-kubernetes-preserve-unknown-fields: true
                                  anyOf:
                                  - enum:
                                    - 'a map, such as requests: {cpu: 500m, memory:
                                      512Mi}'
                                  - not:
                                      maxProperties: 0
                                      minProperties: 1
                                  nullable: true
                                  type: object
                              type: object
                            restartPolicy:
                              nullable: true
                              type: string
                            runtimeClassName:
                              nullable: true
                              type: string
                            schedulerName:
                              nullable: true
                              type: string
                            schedulingGates:
                              items:
                                properties:
                                  name:
                                    type: string
                                required:
                                - name
                                type: object
                              nullable: true
                              type: array
                              x-kubernetes-list-map-keys:
                              - name
                              x-kubernetes-list-type: map
                            schedulingGroup:
                              nullable: true
                              properties:
                                podGroupName:
                                  nullable: true
                                  type: string
                              type: object
                            securityContext:
                              nullable: true
                              properties:
                                appArmorProfile:
                                  nullable: true
                                  properties:
                                    localhostProfile:
                                      nullable: true
                                      type: string
                                    type:
                                      type: string
                                  required:
                                  - type
                                  type: object
                                fsGroup:
                                  anyOf:
                                  - enum:
                                    - a whole number without a unit or quotes, such
                                      as 1000
                                  - multipleOf: 1
                                    not:
                                      maximum: 0
                                      minimum: 1
                                  format: int64
                                  nullable: true
                                  type: integer
                                fsGroupChangePolicy:
                                  nullable: true
                                  type: string
                                runAsGroup:
                                  anyOf:
                                  - enum:
                                    - a whole number without a unit or quotes, such
                                      as 1000
                                  - multipleOf: 1
                                    not:
                                      maximum: 0
                                      minimum: 1
                                  format: int64
                                  nullable: true
                                  type: integer
                                runAsNonRoot:
                                  nullable: true
                                  type: boolean
                                runAsUser:
                                  anyOf:
                                  - enum:
                                    - a whole number without a unit or quotes, such
                                      as 1000
                                  - multipleOf: 1
                                    not:
                                      maximum: 0
                                      minimum: 1
                                  format: int64
                                  nullable: true
                                  type: integer
                                seLinuxChangePolicy:
                                  nullable: true
                                  type: string
                                seLinuxOptions:
                                  nullable: true
                                  properties:
                                    level:
                                      nullable: true
                                      type: string
                                    role:
                                      nullable: true
                                      type: string
                                    type:
                                      nullable: true
                                      type: string
                                    user:
                                      nullable: true
                                      type: string
                                  type: object
                                seccompProfile:
                                  nullable: true
                                  properties:
                                    localhostProfile:
                                      nullable: true
                                      type: string
                                    type:
                                      type: string
                                  required:
                                  - type
                                  type: object
                                supplementalGroups:
                                  items:
                                    format: int64
                                    type: integer
                                  nullable: true
                                  type: array
                                  x-kubernetes-list-type: atomic
                                supplementalGroupsPolicy:
                                  nullable: true
                                  type: string
                                sysctls:
                                  items:
                                    properties:
                                      name:
                                        type: string
                                      value:
                                        type: string
                                    required:
                                    - name
                                    - value
                                    type: object
                                  nullable: true
                                  type: array
                                  x-kubernetes-list-type: atomic
                                windowsOptions:
                                  nullable: true
                                  properties:
                                    gmsaCredentialSpec:
                                      nullable: true
                                      type: string
                                    gmsaCredentialSpecName:
                                      nullable: true
                                      type: string
                                    hostProcess:
                                      nullable: true
                                      type: boolean
                                    runAsUserName:
                                      nullable: true
                                      type: string
                                  type: object
                              type: object
                            serviceAccount:
                              nullable: true
                              type: string
                            serviceAccountName:
                              nullable: true
                              type: string
                            setHostnameAsFQDN:
                              nullable: true
                              type: boolean
                            shareProcessNamespace:
                              nullable: true
                              type: boolean
                            subdomain:
                              nullable: true
                              type: string
                            terminationGracePeriodSeconds:
                              anyOf:
                              - enum:
                                - a whole number of seconds without a unit or quotes,
                                  such as 30
                              - multipleOf: 1
                                not:
                                  maximum: 0
                                  minimum: 1
                              format: int64
                              nullable: true
                              type: integer
                            tolerations:
                              anyOf:
                              - enum:
                                - 'a list, such as tolerations: [{key: dedicated,
                                  operator: Exists}]'
                              - not:
                                  maxItems: 0
                                  minItems: 1
                              items:
                                anyOf:
                                - enum:
                                  - 'a map, such as {key: dedicated, operator: Exists}'
                                - not:
                                    maxProperties: 0
                                    minProperties: 1
                                properties:
                                  effect:
                                    nullable: true
                                    type: string
                                  key:
                                    nullable: true
                                    type: string
                                  operator:
                                    nullable: true
                                    type: string
                                  tolerationSeconds:
                                    format: int64
                                    nullable: true
                                    type: integer
                                  value:
                                    anyOf:
                                    - enum:
                                      - 'a string, such as ''true'': put it in quotes
                                        if it is a number or a word like true, yes
                                        or off'
                                    - not:
                                        maxLength: 0
                                        minLength: 1
                                    nullable: true
                                    type: string
                                type: object
                              nullable: true
                              type: array
                              x-kubernetes-list-type: atomic
                            topologySpreadConstraints:
                              items:
                                properties:
                                  labelSelector:
                                    nullable: true
                                    properties:
                                      matchExpressions:
                                        items:
                                          properties:
                                            key:
                                              type: string
                                            operator:
                                              type: string
                                            values:
                                              items:
                                                type: string
                                              nullable: true
                                              type: array
                                              x-kubernetes-list-type: atomic
                                          required:
                                          - key
                                          - operator
                                          type: object
                                        nullable: true
                                        type: array
                                        x-kubernetes-list-type: atomic
                                      matchLabels:
                                        additionalProperties:
                                          type: string
                                        nullable: true
                                        type: object
                                    type: object
                                    x-kubernetes-map-type: atomic
                                  matchLabelKeys:
                                    items:
                                      type: string
                                    nullable: true
                                    type: array
                                    x-kubernetes-list-type: atomic
                                  maxSkew:
                                    format: int32
                                    type: integer
                                  minDomains:
                                    format: int32
                                    nullable: true
                                    type: integer
                                  nodeAffinityPolicy:
                                    nullable: true
                                    type: string
                                  nodeTaintsPolicy:
                                    nullable: true
                                    type: string
                                  topologyKey:
                                    type: string
                                  whenUnsatisfiable:
                                    type: string
                                required:
                                - maxSkew
                                - topologyKey
                                - whenUnsatisfiable
                                type: object
                              nullable: true
                              type: array
                              x-kubernetes-list-map-keys:
                              - topologyKey
                              - whenUnsatisfiable
                              x-kubernetes-list-type: map
                            volumes:
                              anyOf:
                              - enum:
                                - 'a list, such as volumes: [{name: scratch, emptyDir:
                                  {}}]'
                              - not:
                                  maxItems: 0
                                  minItems: 1
                              items:
                                properties:
                                  configMap:
                                    nullable: true
                                    properties:
                                      defaultMode:
                                        format: int32
                                        nullable: true
                                        type: integer
                                      defaultUser:
                                        format: int64
                                        nullable: true
                                        type: integer
                                      items:
                                        items:
                                          properties:
                                            key:
                                              type: string
                                            mode:
                                              format: int32
                                              nullable: true
                                              type: integer
                                            path:
                                              type: string
                                            user:
                                              format: int64
                                              nullable: true
                                              type: integer
                                          required:
                                          - key
                                          - path
                                          type: object
                                        nullable: true
                                        type: array
                                        x-kubernetes-list-type: atomic
                                      name:
                                        nullable: true
                                        type: string
                                      optional:
                                        nullable: true
                                        type: boolean
                                    type: object
                                    x-kubernetes-map-type: atomic
                                  csi:
                                    nullable: true
                                    properties:
                                      driver:
                                        type: string
                                      fsType:
                                        nullable: true
                                        type: string
                                      nodePublishSecretRef:
                                        nullable: true
                                        properties:
                                          name:
                                            nullable: true
                                            type: string
                                        type: object
                                        x-kubernetes-map-type: atomic
                                      readOnly:
                                        nullable: true
                                        type: boolean
                                      volumeAttributes:
                                        additionalProperties:
                                          type: string
                                        nullable: true
                                        type: object
                                    required:
                                    - driver
                                    type: object
                                  downwardAPI:
                                    nullable: true
                                    properties:
                                      defaultMode:
                                        format: int32
                                        nullable: true
                                        type: integer
                                      defaultUser:
                                        format: int64
                                        nullable: true
                                        type: integer
                                      items:
                                        items:
                                          properties:
                                            fieldRef:
                                              nullable: true
                                              properties:
                                                apiVersion:
                                                  nullable: true
                                                  type: string
                                                fieldPath:
                                                  type: string
                                              required:
                                              - fieldPath
                                              type: object
                                              x-kubernetes-map-type: atomic
                                            mode:
                                              format: int32
                                              nullable: true
                                              type: integer
                                            path:
                                              type: string
                                            resourceFieldRef:
                                              nullable: true
                                              properties:
                                                containerName:
                                                  nullable: true
                                                  type: string
                                                divisor:
                                                  maxItems: 0
                                                  maxProperties: 0
                                                  minItems: 1
                                                  minProperties: 1
                                                  not:
                                                    enum:
                                                    - true
                                                    - false
                                                  nullable: true
                                                  pattern: (a quantity such as 512Mi
                                                    or 2Gi for a size, or 500m or
                                                    2 for cpu){0}^[+-]?([0-9]+(\.[0-9]*)?|\.[0-9]+)([KMGTPE]i|[numkMGTPE]|[eE][+-]?[0-9]{1,3})?$
                                                  x-kubernetes-preserve-unknown-fields: true
                                                resource:
                                                  type: string
                                              required:
                                              - resource
                                              type: object
                                              x-kubernetes-map-type: atomic
                                            user:
                                              format: int64
                                              nullable: true
                                              type: integer
                                          required:
                                          - path
                                          type: object
                                        nullable: true
                                        type: array
                                        x-kubernetes-list-type: atomic
                                    type: object
                                  emptyDir:
                                    anyOf:
                                    - enum:
                                      - 'a map, such as emptyDir: {}'
                                    - not:
                                        maxProperties: 0
                                        minProperties: 1
                                    nullable: true
                                    properties:
                                      medium:
                                        nullable: true
                                        type: string
                                      mode:
                                        format: int32
                                        nullable: true
                                        type: integer
                                      sizeLimit:
                                        maxItems: 0
                                        maxProperties: 0
                                        minItems: 1
                                        minProperties: 1
                                        not:
                                          enum:
                                          - true
                                          - false
                                        nullable: true
                                        pattern: (a quantity such as 1Gi){0}^[+-]?([0-9]+(\.[0-9]*)?|\.[0-9]+)([KMGTPE]i|[numkMGTPE]|[eE][+-]?[0-9]{1,3})?$
                                        x-kubernetes-preserve-unknown-fields: true
                                    type: object
                                  hostPath:
                                    nullable: true
                                    properties:
                                      path:
                                        type: string
                                      type:
                                        nullable: true
                                        type: string
                                    required:
                                    - path
                                    type: object
                                  name:
                                    type: string
                                  projected:
                                    nullable: true
                                    properties:
                                      defaultMode:
                                        format: int32
                                        nullable: true
                                        type: integer
                                      defaultUser:
                                        format: int64
                                        nullable: true
                                        type: integer
                                      sources:
                                        items:
                                          properties:
                                            clusterTrustBundle:
                                              nullable: true
                                              properties:
                                                labelSelector:
                                                  nullable: true
                                                  properties:
                                                    matchExpressions:
                                                      items:
                                                        properties:
                                                          key:
                                                            type: string
                                                          operator:
                                                            type: string
                                                          values:
                                                            items:
                                                              type: string
                                                            nullable: true
                                                            type: array
                                                            x-kubernetes-list-type: atomic
                                                        required:
                                                        - key
                                                        - operator
                                                        type: object
                                                      nullable: true
                                                      type: array
                                                      x-kubernetes-list-type: atomic
                                                    matchLabels:
                                                      additionalProperties:
                                                        type: string
                                                      nullable: true
                                                      type: object
                                                  type: object
                                                  x-kubernetes-map-type: atomic
                                                name:
                                                  nullable: true
                                                  type: string
                                                optional:
                                                  nullable: true
                                                  type: boolean
                                                path:
                                                  type: string
                                                signerName:
                                                  nullable: true
                                                  type: string
                                                user:
                                                  format: int64
                                                  nullable: true
                                                  type: integer
                                              required:
                                              - path
                                              type: object
                                            configMap:
                                              nullable: true
                                              properties:
                                                items:
                                                  items:
                                                    properties:
                                                      key:
                                                        type: string
                                                      mode:
                                                        format: int32
                                                        nullable: true
                                                        type: integer
                                                      path:
                                                        type: string
                                                      user:
                                                        format: int64
                                                        nullable: true
                                                        type: integer
                                                    required:
                                                    - key
                                                    - path
                                                    type: object
                                                  nullable: true
                                                  type: array
                                                  x-kubernetes-list-type: atomic
                                                name:
                                                  nullable: true
                                                  type: string
                                                optional:
                                                  nullable: true
                                                  type: boolean
                                              type: object
                                              x-kubernetes-map-type: atomic
                                            downwardAPI:
                                              nullable: true
                                              properties:
                                                items:
                                                  items:
                                                    properties:
                                                      fieldRef:
                                                        nullable: true
                                                        properties:
                                                          apiVersion:
                                                            nullable: true
                                                            type: string
                                                          fieldPath:
                                                            type: string
                                                        required:
                                                        - fieldPath
                                                        type: object
                                                        x-kubernetes-map-type: atomic
                                                      mode:
                                                        format: int32
                                                        nullable: true
                                                        type: integer
                                                      path:
                                                        type: string
                                                      resourceFieldRef:
                                                        nullable: true
                                                        properties:
                                                          containerName:
                                                            nullable: true
                                                            type: string
                                                          divisor:
                                                            maxItems: 0
                                                            maxProperties: 0
                                                            minItems: 1
                                                            minProperties: 1
                                                            not:
                                                              enum:
                                                              - true
                                                              - false
                                                            nullable: true
                                                            pattern: (a quantity such
                                                              as 512Mi or 2Gi for
                                                              a size, or 500m or 2
                                                              for cpu){0}^[+-]?([0-9]+(\.[0-9]*)?|\.[0-9]+)([KMGTPE]i|[numkMGTPE]|[eE][+-]?[0-9]{1,3})?$
                                                            x-kubernetes-preserve-unknown-fields: true
                                                          resource:
                                                            type: string
                                                        required:
                                                        - resource
                                                        type: object
                                                        x-kubernetes-map-type: atomic
                                                      user:
                                                        format: int64
                                                        nullable: true
                                                        type: integer
                                                    required:
                                                    - path
                                                    type: object
                                                  nullable: true
                                                  type: array
                                                  x-kubernetes-list-type: atomic
                                              type: object
                                            podCertificate:
                                              nullable: true
                                              properties:
                                                certificateChainPath:
                                                  nullable: true
                                                  type: string
                                                credentialBundlePath:
                                                  nullable: true
                                                  type: string
                                                keyPath:
                                                  nullable: true
                                                  type: string
                                                keyType:
                                                  type: string
                                                maxExpirationSeconds:
                                                  format: int32
                                                  nullable: true
                                                  type: integer
                                                signerName:
                                                  type: string
                                                user:
                                                  format: int64
                                                  nullable: true
                                                  type: integer
                                                userAnnotations:
                                                  additionalProperties:
                                                    type: string
                                                  nullable: true
                                                  type: object
                                              required:
                                              - keyType
                                              - signerName
                                              type: object
                                            secret:
                                              nullable: true
                                              properties:
                                                items:
                                                  items:
                                                    properties:
                                                      key:
                                                        type: string
                                                      mode:
                                                        format: int32
                                                        nullable: true
                                                        type: integer
                                                      path:
                                                        type: string
                                                      user:
                                                        format: int64
                                                        nullable: true
                                                        type: integer
                                                    required:
                                                    - key
                                                    - path
                                                    type: object
                                                  nullable: true
                                                  type: array
                                                  x-kubernetes-list-type: atomic
                                                name:
                                                  nullable: true
                                                  type: string
                                                optional:
                                                  nullable: true
                                                  type: boolean
                                              type: object
                                              x-kubernetes-map-type: atomic
                                            serviceAccountToken:
                                              nullable: true
                                              properties:
                                                audience:
                                                  nullable: true
                                                  type: string
                                                expirationSeconds:
                                                  format: int64
                                                  nullable: true
                                                  type: integer
                                                path:
                                                  type: string
                                                user:
                                                  format: int64
                                                  nullable: true
                                                  type: integer
                                              required:
                                              - path
                                              type: object
                                          type: object
                                        nullable: true
                                        type: array
                                        x-kubernetes-list-type: atomic
                                    type: object
                                  secret:
                                    nullable: true
                                    properties:
                                      defaultMode:
                                        format: int32
                                        nullable: true
                                        type: integer
                                      defaultUser:
                                        format: int64
                                        nullable: true
                                        type: integer
                                      items:
                                        items:
                                          properties:
                                            key:
                                              type: string
                                            mode:
                                              format: int32
                                              nullable: true
                                              type: integer
                                            path:
                                              type: string
                                            user:
                                              format: int64
                                              nullable: true
                                              type: integer
                                          required:
                                          - key
                                          - path
                                          type: object
                                        nullable: true
                                        type: array
                                        x-kubernetes-list-type: atomic
                                      optional:
                                        nullable: true
                                        type: boolean
                                      secretName:
                                        nullable: true
                                        type: string
                                    type: object
                                required:
                                - name
                                type: object
                              nullable: true
                              type: array
                              x-kubernetes-list-map-keys:
                              - name
                              x-kubernetes-list-type: map
                          type: object
                      type: object
                  required:
                  - name
                  type: object
                  x-kubernetes-validations:
                  - message: 'set exactly one kind of source, for example postgres:
                      {urlSecretKeyRef: {name: shop-database, key: url}}; the kinds
                      are postgres, rabbitmq and sqs'
                    rule: '(has(self.postgres) ? 1 : 0) + (has(self.rabbitmq) ? 1
                      : 0) + (has(self.sqs) ? 1 : 0) == 1'
                maxItems: 16
                nullable: true
                type: array
                x-kubernetes-list-map-keys:
                - name
                x-kubernetes-list-type: map
              template:
                anyOf:
                - enum:
                  - 'a map, such as template: {spec: {containers: [...]}}'
                - not:
                    maxProperties: 0
                    minProperties: 1
                description: Template of the producer's pods. The operator adds environment
                  variables, ports and probes to the container named "producer". If
                  there is no template, or that container has no image, the pods run
                  the default producer image.
                nullable: true
                properties:
                  metadata:
                    anyOf:
                    - enum:
                      - 'a map, such as metadata: {labels: {team: media}}'
                    - not:
                        maxProperties: 0
                        minProperties: 1
                    nullable: true
                    properties:
                      annotations:
                        additionalProperties:
                          anyOf:
                          - enum:
                            - 'a string, such as ''true'': put it in quotes if it
                              is a number or a word like true, yes or off'
                          - not:
                              maxLength: 0
                              minLength: 1
                          type: string
                        anyOf:
                        - enum:
                          - 'a map, such as annotations: {example.com/team: media}'
                        - not:
                            maxProperties: 0
                            minProperties: 1
                        nullable: true
                        type: object
                      creationTimestamp:
                        format: date-time
                        maxItems: 0
                        minItems: 1
                        nullable: true
                        pattern: ^[0-9TZ:.+-]+$
                        type: string
                      finalizers:
                        items:
                          type: string
                        nullable: true
                        type: array
                      labels:
                        additionalProperties:
                          anyOf:
                          - enum:
                            - 'a string, such as ''1'': put it in quotes if it is
                              a number or a word like true, yes or off'
                          - not:
                              maxLength: 0
                              minLength: 1
                          type: string
                        anyOf:
                        - enum:
                          - 'a map, such as labels: {team: media}'
                        - not:
                            maxProperties: 0
                            minProperties: 1
                        nullable: true
                        type: object
                      name:
                        nullable: true
                        type: string
                      namespace:
                        nullable: true
                        type: string
                    type: object
                  spec:
                    nullable: true
                    properties:
                      activeDeadlineSeconds:
                        format: int64
                        nullable: true
                        type: integer
                      affinity:
                        nullable: true
                        properties:
                          nodeAffinity:
                            nullable: true
                            properties:
                              preferredDuringSchedulingIgnoredDuringExecution:
                                items:
                                  properties:
                                    preference:
                                      properties:
                                        matchExpressions:
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
                                                items:
                                                  type: string
                                                nullable: true
                                                type: array
                                                x-kubernetes-list-type: atomic
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          nullable: true
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        matchFields:
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
                                                items:
                                                  type: string
                                                nullable: true
                                                type: array
                                                x-kubernetes-list-type: atomic
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          nullable: true
                                          type: array
                                          x-kubernetes-list-type: atomic
                                      type: object
                                      x-kubernetes-map-type: atomic
                                    weight:
                                      format: int32
                                      type: integer
                                  required:
                                  - preference
                                  - weight
                                  type: object
                                nullable: true
                                type: array
                                x-kubernetes-list-type: atomic
                              requiredDuringSchedulingIgnoredDuringExecution:
                                nullable: true
                                properties:
                                  nodeSelectorTerms:
                                    items:
                                      properties:
                                        matchExpressions:
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
                                                items:
                                                  type: string
                                                nullable: true
                                                type: array
                                                x-kubernetes-list-type: atomic
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          nullable: true
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        matchFields:
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
                                                items:
                                                  type: string
                                                nullable: true
                                                type: array
                                                x-kubernetes-list-type: atomic
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          nullable: true
                                          type: array
                                          x-kubernetes-list-type: atomic
                                      type: object
                                      x-kubernetes-map-type: atomic
                                    type: array
                                    x-kubernetes-list-type: atomic
                                required:
                                - nodeSelectorTerms
                                type: object
                                x-kubernetes-map-type: atomic
                            type: object
                          podAffinity:
                            nullable: true
                            properties:
                              preferredDuringSchedulingIgnoredDuringExecution:
                                items:
                                  properties:
                                    podAffinityTerm:
                                      properties:
                                        labelSelector:
                                          nullable: true
                                          properties:
                                            matchExpressions:
                                              items:
                                                properties:
                                                  key:
                                                    type: string
                                                  operator:
                                                    type: string
                                                  values:
                                                    items:
                                                      type: string
                                                    nullable: true
                                                    type: array
                                                    x-kubernetes-list-type: atomic
                                                required:
                                                - key
                                                - operator
                                                type: object
                                              nullable: true
                                              type: array
                                              x-kubernetes-list-type: atomic
                                            matchLabels:
                                              additionalProperties:
                                                type: string
                                              nullable: true
                                              type: object
                                          type: object
                                          x-kubernetes-map-type: atomic
                                        matchLabelKeys:
                                          items:
                                            type: string
                                          nullable: true
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        mismatchLabelKeys:
                                          items:
                                            type: string
                                          nullable: true
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        namespaceSelector:
                                          nullable: true
                                          properties:
                                            matchExpressions:
                                              items:
                                                properties:
                                                  key:
                                                    type: string
                                                  operator:
                                                    type: string
                                                  values:
                                                    items:
                                                      type: string
                                                    nullable: true
                                                    type: array
                                                    x-kubernetes-list-type: atomic
                                                required:
                                                - key
                                                - operator
                                                type: object
                                              nullable: true
                                              type: array
                                              x-kubernetes-list-type: atomic
                                            matchLabels:
                                              additionalProperties:
                                                type: string
                                              nullable: true
                                              type: object
                                          type: object
                                          x-kubernetes-map-type: atomic
                                        namespaces:
                                          items:
                                            type: string
                                          nullable: true
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        topologyKey:
                                          type: string
                                      required:
                                      - topologyKey
                                      type: object
                                    weight:
                                      format: int32
                                      type: integer
                                  required:
                                  - podAffinityTerm
                                  - weight
                                  type: object
                                nullable: true
                                type: array
                                x-kubernetes-list-type: atomic
                              requiredDuringSchedulingIgnoredDuringExecution:
                                items:
                                  properties:
                                    labelSelector:
                                      nullable: true
                                      properties:
                                        matchExpressions:
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
                                                items:
                                                  type: string
                                                nullable: true
                                                type: array
                                                x-kubernetes-list-type: atomic
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          nullable: true
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        matchLabels:
                                          additionalProperties:
                                            type: string
                                          nullable: true
                                          type: object
                                      type: object
                                      x-kubernetes-map-type: atomic
                                    matchLabelKeys:
                                      items:
                                        type: string
                                      nullable: true
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    mismatchLabelKeys:
                                      items:
                                        type: string
                                      nullable: true
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    namespaceSelector:
                                      nullable: true
                                      properties:
                                        matchExpressions:
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
                                                items:
                                                  type: string
                                                nullable: true
                                                type: array
                                                x-kubernetes-list-type: atomic
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          nullable: true
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        matchLabels:
                                          additionalProperties:
                                            type: string
                                          nullable: true
                                          type: object
                                      type: object
                                      x-kubernetes-map-type: atomic
                                    namespaces:
                                      items:
                                        type: string
                                      nullable: true
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    topologyKey:
                                      type: string
                                  required:
                                  - topologyKey
                                  type: object
                                nullable: true
                                type: array
                                x-kubernetes-list-type: atomic
                            type: object
                          podAntiAffinity:
                            nullable: true
                            properties:
                              preferredDuringSchedulingIgnoredDuringExecution:
                                items:
                                  properties:
                                    podAffinityTerm:
                                      properties:
                                        labelSelector:
                                          nullable: true
                                          properties:
                                            matchExpressions:
                                              items:
                                                properties:
                                                  key:
                                                    type: string
                                                  operator:
                                                    type: string
                                                  values:
                                                    items:
                                                      type: string
                                                    nullable: true
                                                    type: array
                                                    x-kubernetes-list-type: atomic
                                                required:
                                                - key
                                                - operator
                                                type: object
                                              nullable: true
                                              type: array
                                              x-kubernetes-list-type: atomic
                                            matchLabels:
                                              additionalProperties:
                                                type: string
                                              nullable: true
                                              type: object
                                          type: object
                                          x-kubernetes-map-type: atomic
                                        matchLabelKeys:
                                          items:
                                            type: string
                                          nullable: true
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        mismatchLabelKeys:
                                          items:
                                            type: string
                                          nullable: true
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        namespaceSelector:
                                          nullable: true
                                          properties:
                                            matchExpressions:
                                              items:
                                                properties:
                                                  key:
                                                    type: string
                                                  operator:
                                                    type: string
                                                  values:
                                                    items:
                                                      type: string
                                                    nullable: true
                                                    type: array
                                                    x-kubernetes-list-type: atomic
                                                required:
                                                - key
                                                - operator
                                                type: object
                                              nullable: true
                                              type: array
                                              x-kubernetes-list-type: atomic
                                            matchLabels:
                                              additionalProperties:
                                                type: string
                                              nullable: true
                                              type: object
                                          type: object
                                          x-kubernetes-map-type: atomic
                                        namespaces:
                                          items:
                                            type: string
                                          nullable: true
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        topologyKey:
                                          type: string
                                      required:
                                      - topologyKey
                                      type: object
                                    weight:
                                      format: int32
                                      type: integer
                                  required:
                                  - podAffinityTerm
                                  - weight
                                  type: object
                                nullable: true
                                type: array
                                x-kubernetes-list-type: atomic
                              requiredDuringSchedulingIgnoredDuringExecution:
                                items:
                                  properties:
                                    labelSelector:
                                      nullable: true
                                      properties:
                                        matchExpressions:
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
                                                items:
                                                  type: string
                                                nullable: true
                                                type: array
                                                x-kubernetes-list-type: atomic
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          nullable: true
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        matchLabels:
                                          additionalProperties:
                                            type: string
                                          nullable: true
                                          type: object
                                      type: object
                                      x-kubernetes-map-type: atomic
                                    matchLabelKeys:
                                      items:
                                        type: string
                                      nullable: true
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    mismatchLabelKeys:
                                      items:
                                        type: string
                                      nullable: true
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    namespaceSelector:
                                      nullable: true
                                      properties:
                                        matchExpressions:
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
                                                items:
                                                  type: string
                                                nullable: true
                                                type: array
                                                x-kubernetes-list-type: atomic
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          nullable: true
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        matchLabels:
                                          additionalProperties:
                                            type: string
                                          nullable: true
                                          type: object
                                      type: object
                                      x-kubernetes-map-type: atomic
                                    namespaces:
                                      items:
                                        type: string
                                      nullable: true
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    topologyKey:
                                      type: string
                                  required:
                                  - topologyKey
                                  type: object
                                nullable: true
                                type: array
                                x-kubernetes-list-type: atomic
                            type: object
                        type: object
                      automountServiceAccountToken:
                        nullable: true
                        type: boolean
                      containers:
                        anyOf:
                        - enum:
                          - 'a list, such as containers: [{name: ..., image: ...}]'
                        - not:
                            maxItems: 0
                            minItems: 1
                        items:
                          anyOf:
                          - enum:
                            - 'a map, such as {name: ..., image: ...}'
                          - not:
                              maxProperties: 0
                              minProperties: 1
                          properties:
                            args:
                              anyOf:
                              - enum:
                                - 'a list, such as args: [--port, ''8080'']'
                              - not:
                                  maxItems: 0
                                  minItems: 1
                              items:
                                anyOf:
                                - enum:
                                  - 'a string, such as ''8080'': put it in quotes
                                    if it is a number or a word like true, yes or
                                    off'
                                - not:
                                    maxLength: 0
                                    minLength: 1
                                type: string
                              nullable: true
                              type: array
                              x-kubernetes-list-type: atomic
                            command:
                              anyOf:
                              - enum:
                                - 'a list, such as command: [python3, job.py]'
                              - not:
                                  maxItems: 0
                                  minItems: 1
                              items:
                                anyOf:
                                - enum:
                                  - 'a string, such as ''5'': put it in quotes if
                                    it is a number or a word like true, yes or off'
                                - not:
                                    maxLength: 0
                                    minLength: 1
                                type: string
                              nullable: true
                              type: array
                              x-kubernetes-list-type: atomic
                            env:
                              anyOf:
                              - enum:
                                - 'a list, such as env: [{name: MODE, value: fast}]'
                              - not:
                                  maxItems: 0
                                  minItems: 1
                              items:
                                anyOf:
                                - enum:
                                  - 'a map, such as {name: MODE, value: fast}'
                                - not:
                                    maxProperties: 0
                                    minProperties: 1
                                properties:
                                  name:
                                    type: string
                                  value:
                                    anyOf:
                                    - enum:
                                      - 'a string, such as ''8080'': put it in quotes
                                        if it is a number or a word like true, yes
                                        or off'
                                    - not:
                                        maxLength: 0
                                        minLength: 1
                                    nullable: true
                                    type: string
                                  valueFrom:
                                    nullable: true
                                    properties:
                                      configMapKeyRef:
                                        nullable: true
                                        properties:
                                          key:
                                            type: string
                                          name:
                                            nullable: true
                                            type: string
                                          optional:
                                            nullable: true
                                            type: boolean
                                        required:
                                        - key
                                        type: object
                                        x-kubernetes-map-type: atomic
                                      fieldRef:
                                        nullable: true
                                        properties:
                                          apiVersion:
                                            nullable: true
                                            type: string
                                          fieldPath:
                                            type: string
                                        required:
                                        - fieldPath
                                        type: object
                                        x-kubernetes-map-type: atomic
                                      fileKeyRef:
                                        nullable: true
                                        properties:
                                          key:
                                            type: string
                                          optional:
                                            default: false
                                            type: boolean
                                          path:
                                            type: string
                                          volumeName:
                                            anyOf:
                                            - enum:
                                              - 'a string, such as jobs-volume: put
                                                it in quotes if it is a number or
                                                a word like true, yes or off'
                                            - not:
                                                maxLength: 0
                                                minLength: 1
                                            type: string
                                        required:
                                        - key
                                        - path
                                        - volumeName
                                        type: object
                                        x-kubernetes-map-type: atomic
                                      resourceFieldRef:
                                        nullable: true
                                        properties:
                                          containerName:
                                            nullable: true
                                            type: string
                                          divisor:
                                            maxItems: 0
                                            maxProperties: 0
                                            minItems: 1
                                            minProperties: 1
                                            not:
                                              enum:
                                              - true
                                              - false
                                            nullable: true
                                            pattern: (a quantity such as 512Mi or
                                              2Gi for a size, or 500m or 2 for cpu){0}^[+-]?([0-9]+(\.[0-9]*)?|\.[0-9]+)([KMGTPE]i|[numkMGTPE]|[eE][+-]?[0-9]{1,3})?$
                                            x-kubernetes-preserve-unknown-fields: true
                                          resource:
                                            type: string
                                        required:
                                        - resource
                                        type: object
                                        x-kubernetes-map-type: atomic
                                      secretKeyRef:
                                        nullable: true
                                        properties:
                                          key:
                                            type: string
                                          name:
                                            nullable: true
                                            type: string
                                          optional:
                                            nullable: true
                                            type: boolean
                                        required:
                                        - key
                                        type: object
                                        x-kubernetes-map-type: atomic
                                    type: object
                                required:
                                - name
                                type: object
                              nullable: true
                              type: array
                              x-kubernetes-list-map-keys:
                              - name
                              x-kubernetes-list-type: map
                            envFrom:
                              anyOf:
                              - enum:
                                - 'a list, such as envFrom: [{secretRef: {name: mail}}]'
                              - not:
                                  maxItems: 0
                                  minItems: 1
                              items:
                                anyOf:
                                - enum:
                                  - 'a map, such as {secretRef: {name: mail}}'
                                - not:
                                    maxProperties: 0
                                    minProperties: 1
                                properties:
                                  configMapRef:
                                    anyOf:
                                    - enum:
                                      - 'a map, such as configMapRef: {name: mail}'
                                    - not:
                                        maxProperties: 0
                                        minProperties: 1
                                    nullable: true
                                    properties:
                                      name:
                                        nullable: true
                                        type: string
                                      optional:
                                        nullable: true
                                        type: boolean
                                    type: object
                                    x-kubernetes-map-type: atomic
                                  prefix:
                                    nullable: true
                                    type: string
                                  secretRef:
                                    anyOf:
                                    - enum:
                                      - 'a map, such as secretRef: {name: mail}'
                                    - not:
                                        maxProperties: 0
                                        minProperties: 1
                                    nullable: true
                                    properties:
                                      name:
                                        nullable: true
                                        type: string
                                      optional:
                                        nullable: true
                                        type: boolean
                                    type: object
                                    x-kubernetes-map-type: atomic
                                type: object
                              nullable: true
                              type: array
                              x-kubernetes-list-type: atomic
                            image:
                              anyOf:
                              - enum:
                                - 'a string, such as example/mailer:1.0: put it in
                                  quotes if it is a number or a word like true, yes
                                  or off'
                              - not:
                                  maxLength: 0
                                  minLength: 1
                              nullable: true
                              type: string
                            imagePullPolicy:
                              nullable: true
                              type: string
                            lifecycle:
                              nullable: true
                              properties:
                                postStart:
                                  nullable: true
                                  properties:
                                    exec:
                                      nullable: true
                                      properties:
                                        command:
                                          anyOf:
                                          - enum:
                                            - 'a list, such as command: [python3,
                                              job.py]'
                                          - not:
                                              maxItems: 0
                                              minItems: 1
                                          items:
                                            anyOf:
                                            - enum:
                                              - 'a string, such as ''5'': put it in
                                                quotes if it is a number or a word
                                                like true, yes or off'
                                            - not:
                                                maxLength: 0
                                                minLength: 1
                                            type: string
                                          nullable: true
                                          type: array
                                          x-kubernetes-list-type: atomic
                                      type: object
                                    httpGet:
                                      nullable: true
                                      properties:
                                        host:
                                          nullable: true
                                          type: string
                                        httpHeaders:
                                          items:
                                            properties:
                                              name:
                                                type: string
                                              value:
                                                type: string
                                            required:
                                            - name
                                            - value
                                            type: object
                                          nullable: true
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        path:
                                          nullable: true
                                          type: string
                                        port:
                                          anyOf:
                                          - type: integer
                                          - type: string
                                          maximum: 2147483647
                                          minimum: -2147483648
                                          x-kubernetes-int-or-string: true
                                        protocol:
                                          nullable: true
                                          type: string
                                        scheme:
                                          nullable: true
                                          type: string
                                      required:
                                      - port
                                      type: object
                                    sleep:
                                      nullable: true
                                      properties:
                                        seconds:
                                          format: int64
                                          type: integer
                                      required:
                                      - seconds
                                      type: object
                                    tcpSocket:
                                      nullable: true
                                      properties:
                                        host:
                                          nullable: true
                                          type: string
                                        port:
                                          anyOf:
                                          - type: integer
                                          - type: string
                                          maximum: 2147483647
                                          minimum: -2147483648
                                          x-kubernetes-int-or-string: true
                                      required:
                                      - port
                                      type: object
                                  type: object
                                preStop:
                                  nullable: true
                                  properties:
                                    exec:
                                      nullable: true
                                      properties:
                                        command:
                                          anyOf:
                                          - enum:
                                            - 'a list, such as command: [python3,
                                              job.py]'
                                          - not:
                                              maxItems: 0
                                              minItems: 1
                                          items:
                                            anyOf:
                                            - enum:
                                              - 'a string, such as ''5'': put it in
                                                quotes if it is a number or a word
                                                like true, yes or off'
                                            - not:
                                                maxLength: 0
                                                minLength: 1
                                            type: string
                                          nullable: true
                                          type: array
                                          x-kubernetes-list-type: atomic
                                      type: object
                                    httpGet:
                                      nullable: true
                                      properties:
                                        host:
                                          nullable: true
                                          type: string
                                        httpHeaders:
                                          items:
                                            properties:
                                              name:
                                                type: string
                                              value:
                                                type: string
                                            required:
                                            - name
                                            - value
                                            type: object
                                          nullable: true
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        path:
                                          nullable: true
                                          type: string
                                        port:
                                          anyOf:
                                          - type: integer
                                          - type: string
                                          maximum: 2147483647
                                          minimum: -2147483648
                                          x-kubernetes-int-or-string: true
                                        protocol:
                                          nullable: true
                                          type: string
                                        scheme:
                                          nullable: true
                                          type: string
                                      required:
                                      - port
                                      type: object
                                    sleep:
                                      nullable: true
                                      properties:
                                        seconds:
                                          format: int64
                                          type: integer
                                      required:
                                      - seconds
                                      type: object
                                    tcpSocket:
                                      nullable: true
                                      properties:
                                        host:
                                          nullable: true
                                          type: string
                                        port:
                                          anyOf:
                                          - type: integer
                                          - type: string
                                          maximum: 2147483647
                                          minimum: -2147483648
                                          x-kubernetes-int-or-string: true
                                      required:
                                      - port
                                      type: object
                                  type: object
                                stopSignal:
                                  nullable: true
                                  type: string
                              type: object
                            livenessProbe:
                              nullable: true
                              properties:
                                exec:
                                  nullable: true
                                  properties:
                                    command:
                                      anyOf:
                                      - enum:
                                        - 'a list, such as command: [python3, job.py]'
                                      - not:
                                          maxItems: 0
                                          minItems: 1
                                      items:
                                        anyOf:
                                        - enum:
                                          - 'a string, such as ''5'': put it in quotes
                                            if it is a number or a word like true,
                                            yes or off'
                                        - not:
                                            maxLength: 0
                                            minLength: 1
                                        type: string
                                      nullable: true
                                      type: array
                                      x-kubernetes-list-type: atomic
                                  type: object
                                failureThreshold:
                                  format: int32
                                  nullable: true
                                  type: integer
                                grpc:
                                  nullable: true
                                  properties:
                                    mode:
                                      nullable: true
                                      type: string
                                    port:
                                      format: int32
                                      type: integer
                                    service:
                                      default: ""
                                      type: string
                                  required:
                                  - port
                                  type: object
                                httpGet:
                                  nullable: true
                                  properties:
                                    host:
                                      nullable: true
                                      type: string
                                    httpHeaders:
                                      items:
                                        properties:
                                          name:
                                            type: string
                                          value:
                                            type: string
                                        required:
                                        - name
                                        - value
                                        type: object
                                      nullable: true
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    path:
                                      nullable: true
                                      type: string
                                    port:
                                      anyOf:
                                      - type: integer
                                      - type: string
                                      maximum: 2147483647
                                      minimum: -2147483648
                                      x-kubernetes-int-or-string: true
                                    protocol:
                                      nullable: true
                                      type: string
                                    scheme:
                                      nullable: true
                                      type: string
                                  required:
                                  - port
                                  type: object
                                initialDelaySeconds:
                                  format: int32
                                  nullable: true
                                  type: integer
                                periodSeconds:
                                  format: int32
                                  nullable: true
                                  type: integer
                                successThreshold:
                                  format: int32
                                  nullable: true
                                  type: integer
                                tcpSocket:
                                  nullable: true
                                  properties:
                                    host:
                                      nullable: true
                                      type: string
                                    port:
                                      anyOf:
                                      - type: integer
                                      - type: string
                                      maximum: 2147483647
                                      minimum: -2147483648
                                      x-kubernetes-int-or-string: true
                                  required:
                                  - port
                                  type: object
                                terminationGracePeriodSeconds:
                                  anyOf:
                                  - enum:
                                    - a whole number of seconds without a unit or
                                      quotes, such as 30
                                  - multipleOf: 1
                                    not:
                                      maximum: 0
                                      minimum: 1
                                  format: int64
                                  nullable: true
                                  type: integer
                                timeoutSeconds:
                                  format: int32
                                  nullable: true
                                  type: integer
                              type: object
                            name:
                              type: string
                            ports:
                              anyOf:
                              - enum:
                                - 'a list, such as ports: [{containerPort: 8080}]'
                              - not:
                                  maxItems: 0
                                  minItems: 1
                              items:
                                anyOf:
                                - enum:
                                  - 'a map, such as {containerPort: 8080}'
                                - not:
                                    maxProperties: 0
                                    minProperties: 1
                                properties:
                                  containerPort:
                                    anyOf:
                                    - enum:
                                      - a port number without quotes, such as 8080
                                    - multipleOf: 1
                                      not:
                                        maximum: 0
                                        minimum: 1
                                    format: int32
                                    type: integer
                                  hostIP:
                                    nullable: true
                                    type: string
                                  hostPort:
                                    format: int32
                                    nullable: true
                                    type: integer
                                  name:
                                    nullable: true
                                    type: string
                                  protocol:
                                    default: TCP
                                    type: string
                                required:
                                - containerPort
                                type: object
                              nullable: true
                              type: array
                              x-kubernetes-list-map-keys:
                              - containerPort
                              - protocol
                              x-kubernetes-list-type: map
                            readinessProbe:
                              nullable: true
                              properties:
                                exec:
                                  nullable: true
                                  properties:
                                    command:
                                      anyOf:
                                      - enum:
                                        - 'a list, such as command: [python3, job.py]'
                                      - not:
                                          maxItems: 0
                                          minItems: 1
                                      items:
                                        anyOf:
                                        - enum:
                                          - 'a string, such as ''5'': put it in quotes
                                            if it is a number or a word like true,
                                            yes or off'
                                        - not:
                                            maxLength: 0
                                            minLength: 1
                                        type: string
                                      nullable: true
                                      type: array
                                      x-kubernetes-list-type: atomic
                                  type: object
                                failureThreshold:
                                  format: int32
                                  nullable: true
                                  type: integer
                                grpc:
                                  nullable: true
                                  properties:
                                    mode:
                                      nullable: true
                                      type: string
                                    port:
                                      format: int32
                                      type: integer
                                    service:
                                      default: ""
                                      type: string
                                  required:
                                  - port
                                  type: object
                                httpGet:
                                  nullable: true
                                  properties:
                                    host:
                                      nullable: true
                                      type: string
                                    httpHeaders:
                                      items:
                                        properties:
                                          name:
                                            type: string
                                          value:
                                            type: string
                                        required:
                                        - name
                                        - value
                                        type: object
                                      nullable: true
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    path:
                                      nullable: true
                                      type: string
                                    port:
                                      anyOf:
                                      - type: integer
                                      - type: string
                                      maximum: 2147483647
                                      minimum: -2147483648
                                      x-kubernetes-int-or-string: true
                                    protocol:
                                      nullable: true
                                      type: string
                                    scheme:
                                      nullable: true
                                      type: string
                                  required:
                                  - port
                                  type: object
                                initialDelaySeconds:
                                  format: int32
                                  nullable: true
                                  type: integer
                                periodSeconds:
                                  format: int32
                                  nullable: true
                                  type: integer
                                successThreshold:
                                  format: int32
                                  nullable: true
                                  type: integer
                                tcpSocket:
                                  nullable: true
                                  properties:
                                    host:
                                      nullable: true
                                      type: string
                                    port:
                                      anyOf:
                                      - type: integer
                                      - type: string
                                      maximum: 2147483647
                                      minimum: -2147483648
                                      x-kubernetes-int-or-string: true
                                  required:
                                  - port
                                  type: object
                                terminationGracePeriodSeconds:
                                  anyOf:
                                  - enum:
                                    - a whole number of seconds without a unit or
                                      quotes, such as 30
                                  - multipleOf: 1
                                    not:
                                      maximum: 0
                                      minimum: 1
                                  format: int64
                                  nullable: true
                                  type: integer
                                timeoutSeconds:
                                  format: int32
                                  nullable: true
                                  type: integer
                              type: object
                            resizePolicy:
                              items:
                                properties:
                                  resourceName:
                                    type: string
                                  restartPolicy:
                                    type: string
                                required:
                                - resourceName
                                - restartPolicy
                                type: object
                              nullable: true
                              type: array
                              x-kubernetes-list-type: atomic
                            resources:
                              anyOf:
                              - enum:
                                - 'a map, such as resources: {requests: {cpu: 500m,
                                  memory: 512Mi}}'
                              - not:
                                  maxProperties: 0
                                  minProperties: 1
                              nullable: true
                              properties:
                                claims:
                                  items:
                                    properties:
                                      name:
                                        type: string
                                      request:
                                        nullable: true
                                        type: string
                                    required:
                                    - name
                                    type: object
                                  nullable: true
                                  type: array
                                  x-kubernetes-list-map-keys:
                                  - name
                                  x-kubernetes-list-type: map
                                limits:
                                  additionalProperties:
                                    maxItems: 0
                                    maxProperties: 0
                                    minItems: 1
                                    minProperties: 1
                                    not:
                                      enum:
                                      - true
                                      - false
                                    pattern: (a quantity such as 512Mi or 2Gi for
                                      a size, or 500m or 2 for cpu){0}^[+-]?([0-9]+(\.[0-9]*)?|\.[0-9]+)([KMGTPE]i|[numkMGTPE]|[eE][+-]?[0-9]{1,3})?$
                                    x-kubernetes-preserve-unknown-fields: true
                                  anyOf:
                                  - enum:
                                    - 'a map, such as limits: {memory: 512Mi}'
                                  - not:
                                      maxProperties: 0
                                      minProperties: 1
                                  nullable: true
                                  type: object
                                requests:
                                  additionalProperties:
                                    maxItems: 0
                                    maxProperties: 0
                                    minItems: 1
                                    minProperties: 1
                                    not:
                                      enum:
                                      - true
                                      - false
                                    pattern: (a quantity such as 512Mi or 2Gi for
                                      a size, or 500m or 2 for cpu){0}^[+-]?([0-9]+(\.[0-9]*)?|\.[0-9]+)([KMGTPE]i|[numkMGTPE]|[eE][+-]?[0-9]{1,3})?$
                                    x-kubernetes-preserve-unknown-fields: true
                                  anyOf:
                                  - enum:
                                    - 'a map, such as requests: {cpu: 500m, memory:
                                      512Mi}'
                                  - not:
                                      maxProperties: 0
                                      minProperties: 1
                                  nullable: true
                                  type: object
                              type: object
                            restartPolicy:
                              nullable: true
                              type: string
                            restartPolicyRules:
                              items:
                                properties:
                                  action:
                                    type: string
                                  exitCodes:
                                    nullable: true
                                    properties:
                                      operator:
                                        type: string
                                      values:
                                        items:
                                          format: int32
                                          type: integer
                                        nullable: true
                                        type: array
                                        x-kubernetes-list-type: set
                                    required:
                                    - operator
                                    type: object
                                required:
                                - action
                                type: object
                              nullable: true
                              type: array
                              x-kubernetes-list-type: atomic
                            securityContext:
                              nullable: true
                              properties:
                                allowPrivilegeEscalation:
                                  nullable: true
                                  type: boolean
                                appArmorProfile:
                                  nullable: true
                                  properties:
                                    localhostProfile:
                                      nullable: true
                                      type: string
                                    type:
                                      type: string
                                  required:
                                  - type
                                  type: object
                                capabilities:
                                  nullable: true
                                  properties:
                                    add:
                                      items:
                                        type: string
                                      nullable: true
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    drop:
                                      items:
                                        type: string
                                      nullable: true
                                      type: array
                                      x-kubernetes-list-type: atomic
                                  type: object
                                privileged:
                                  nullable: true
                                  type: boolean
                                procMount:
                                  nullable: true
                                  type: string
                                readOnlyRootFilesystem:
                                  nullable: true
                                  type: boolean
                                runAsGroup:
                                  anyOf:
                                  - enum:
                                    - a whole number without a unit or quotes, such
                                      as 1000
                                  - multipleOf: 1
                                    not:
                                      maximum: 0
                                      minimum: 1
                                  format: int64
                                  nullable: true
                                  type: integer
                                runAsNonRoot:
                                  nullable: true
                                  type: boolean
                                runAsUser:
                                  anyOf:
                                  - enum:
                                    - a whole number without a unit or quotes, such
                                      as 1000
                                  - multipleOf: 1
                                    not:
                                      maximum: 0
                                      minimum: 1
                                  format: int64
                                  nullable: true
                                  type: integer
                                seLinuxOptions:
                                  nullable: true
                                  properties:
                                    level:
                                      nullable: true
                                      type: string
                                    role:
                                      nullable: true
                                      type: string
                                    type:
                                      nullable: true
                                      type: string
                                    user:
                                      nullable: true
                                      type: string
                                  type: object
                                seccompProfile:
                                  nullable: true
                                  properties:
                                    localhostProfile:
                                      nullable: true
                                      type: string
                                    type:
                                      type: string
                                  required:
                                  - type
                                  type: object
                                windowsOptions:
                                  nullable: true
                                  properties:
                                    gmsaCredentialSpec:
                                      nullable: true
                                      type: string
                                    gmsaCredentialSpecName:
                                      nullable: true
                                      type: string
                                    hostProcess:
                                      nullable: true
                                      type: boolean
                                    runAsUserName:
                                      nullable: true
                                      type: string
                                  type: object
                              type: object
                            startupProbe:
                              nullable: true
                              properties:
                                exec:
                                  nullable: true
                                  properties:
                                    command:
                                      anyOf:
                                      - enum:
                                        - 'a list, such as command: [python3, job.py]'
                                      - not:
                                          maxItems: 0
                                          minItems: 1
                                      items:
                                        anyOf:
                                        - enum:
                                          - 'a string, such as ''5'': put it in quotes
                                            if it is a number or a word like true,
                                            yes or off'
                                        - not:
                                            maxLength: 0
                                            minLength: 1
                                        type: string
                                      nullable: true
                                      type: array
                                      x-kubernetes-list-type: atomic
                                  type: object
                                failureThreshold:
                                  format: int32
                                  nullable: true
                                  type: integer
                                grpc:
                                  nullable: true
                                  properties:
                                    mode:
                                      nullable: true
                                      type: string
                                    port:
                                      format: int32
                                      type: integer
                                    service:
                                      default: ""
                                      type: string
                                  required:
                                  - port
                                  type: object
                                httpGet:
                                  nullable: true
                                  properties:
                                    host:
                                      nullable: true
                                      type: string
                                    httpHeaders:
                                      items:
                                        properties:
                                          name:
                                            type: string
                                          value:
                                            type: string
                                        required:
                                        - name
                                        - value
                                        type: object
                                      nullable: true
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    path:
                                      nullable: true
                                      type: string
                                    port:
                                      anyOf:
                                      - type: integer
                                      - type: string
                                      maximum: 2147483647
                                      minimum: -2147483648
                                      x-kubernetes-int-or-string: true
                                    protocol:
                                      nullable: true
                                      type: string
                                    scheme:
                                      nullable: true
                                      type: string
                                  required:
                                  - port
                                  type: object
                                initialDelaySeconds:
                                  format: int32
                                  nullable: true
                                  type: integer
                                periodSeconds:
                                  format: int32
                                  nullable: true
                                  type: integer
                                successThreshold:
                                  format: int32
                                  nullable: true
                                  type: integer
                                tcpSocket:
                                  nullable: true
                                  properties:
                                    host:
                                      nullable: true
                                      type: string
                                    port:
                                      anyOf:
                                      - type: integer
                                      - type: string
                                      maximum: 2147483647
                                      minimum: -2147483648
                                      x-kubernetes-int-or-string: true
                                  required:
                                  - port
                                  type: object
                                terminationGracePeriodSeconds:
                                  anyOf:
                                  - enum:
                                    - a whole number of seconds without a unit or
                                      quotes, such as 30
                                  - multipleOf: 1
                                    not:
                                      maximum: 0
                                      minimum: 1
                                  format: int64
                                  nullable: true
                                  type: integer
                                timeoutSeconds:
                                  format: int32
                                  nullable: true
                                  type: integer
                              type: object
                            stdin:
                              nullable: true
                              type: boolean
                            stdinOnce:
                              nullable: true
                              type: boolean
                            terminationMessagePath:
                              nullable: true
                              type: string
                            terminationMessagePolicy:
                              nullable: true
                              type: string
                            tty:
                              nullable: true
                              type: boolean
                            volumeDevices:
                              items:
                                properties:
                                  devicePath:
                                    type: string
                                  name:
                                    type: string
                                required:
                                - devicePath
                                - name
                                type: object
                              nullable: true
                              type: array
                              x-kubernetes-list-map-keys:
                              - devicePath
                              x-kubernetes-list-type: map
                            volumeMounts:
                              anyOf:
                              - enum:
                                - 'a list, such as volumeMounts: [{name: scratch,
                                  mountPath: /tmp}]'
                              - not:
                                  maxItems: 0
                                  minItems: 1
                              items:
                                anyOf:
                                - enum:
                                  - 'a map, such as {name: scratch, mountPath: /tmp}'
                                - not:
                                    maxProperties: 0
                                    minProperties: 1
                                properties:
                                  bindMountOptions:
                                    items:
                                      type: string
                                    nullable: true
                                    type: array
                                    x-kubernetes-list-type: set
                                  mountPath:
                                    type: string
                                  mountPropagation:
                                    nullable: true
                                    type: string
                                  name:
                                    type: string
                                  readOnly:
                                    nullable: true
                                    type: boolean
                                  recursiveReadOnly:
                                    nullable: true
                                    type: string
                                  subPath:
                                    nullable: true
                                    type: string
                                  subPathExpr:
                                    nullable: true
                                    type: string
                                required:
                                - mountPath
                                - name
                                type: object
                              nullable: true
                              type: array
                              x-kubernetes-list-map-keys:
                              - mountPath
                              x-kubernetes-list-type: map
                            workingDir:
                              nullable: true
                              type: string
                          required:
                          - name
                          type: object
                        type: array
                        x-kubernetes-list-map-keys:
                        - name
                        x-kubernetes-list-type: map
                      dnsConfig:
                        nullable: true
                        properties:
                          nameservers:
                            items:
                              type: string
                            nullable: true
                            type: array
                            x-kubernetes-list-type: atomic
                          options:
                            items:
                              properties:
                                name:
                                  nullable: true
                                  type: string
                                value:
                                  nullable: true
                                  type: string
                              type: object
                            nullable: true
                            type: array
                            x-kubernetes-list-type: atomic
                          searches:
                            items:
                              type: string
                            nullable: true
                            type: array
                            x-kubernetes-list-type: atomic
                        type: object
                      dnsPolicy:
                        nullable: true
                        type: string
                      enableServiceLinks:
                        nullable: true
                        type: boolean
                      ephemeralContainers:
                        items:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        maxItems: 0
                        nullable: true
                        type: array
                      evictionResponders:
                        items:
                          properties:
                            name:
                              minLength: 1
                              type: string
                            priority:
                              format: int32
                              maximum: 100000
                              minimum: 0
                              type: integer
                          required:
                          - name
                          - priority
                          type: object
                          x-kubernetes-map-type: atomic
                        maxItems: 10
                        nullable: true
                        type: array
                        x-kubernetes-list-map-keys:
                        - name
                        x-kubernetes-list-type: map
                      hostAliases:
                        items:
                          properties:
                            hostnames:
                              items:
                                type: string
                              nullable: true
                              type: array
                              x-kubernetes-list-type: atomic
                            ip:
                              type: string
                          required:
                          - ip
                          type: object
                        nullable: true
                        type: array
                        x-kubernetes-list-map-keys:
                        - ip
                        x-kubernetes-list-type: map
                      hostIPC:
                        nullable: true
                        type: boolean
                      hostNetwork:
                        nullable: true
                        type: boolean
                      hostPID:
                        nullable: true
                        type: boolean
                      hostUsers:
                        nullable: true
                        type: boolean
                      hostname:
                        nullable: true
                        type: string
                      hostnameOverride:
                        nullable: true
                        type: string
                      imagePullSecrets:
                        anyOf:
                        - enum:
                          - 'a list, such as imagePullSecrets: [{name: registry}]'
                        - not:
                            maxItems: 0
                            minItems: 1
                        items:
                          anyOf:
                          - enum:
                            - 'a map, such as {name: registry}'
                          - not:
                              maxProperties: 0
                              minProperties: 1
                          properties:
                            name:
                              default: ""
                              type: string
                          type: object
                          x-kubernetes-map-type: atomic
                        nullable: true
                        type: array
                        x-kubernetes-list-map-keys:
                        - name
                        x-kubernetes-list-type: map
                      initContainers:
                        anyOf:
                        - enum:
                          - 'a list, such as initContainers: [{name: ..., image: ...}]'
                        - not:
                            maxItems: 0
                            minItems: 1
                        items:
                          anyOf:
                          - enum:
                            - 'a map, such as {name: ..., image: ...}'
                          - not:
                              maxProperties: 0
                              minProperties: 1
                          properties:
                            args:
                              anyOf:
                              - enum:
                                - 'a list, such as args: [--port, ''8080'']'
                              - not:
                                  maxItems: 0
                                  minItems: 1
                              items:
                                anyOf:
                                - enum:
                                  - 'a string, such as ''8080'': put it in quotes
                                    if it is a number or a word like true, yes or
                                    off'
                                - not:
                                    maxLength: 0
                                    minLength: 1
                                type: string
                              nullable: true
                              type: array
                              x-kubernetes-list-type: atomic
                            command:
                              anyOf:
                              - enum:
                                - 'a list, such as command: [python3, job.py]'
                              - not:
                                  maxItems: 0
                                  minItems: 1
                              items:
                                anyOf:
                                - enum:
                                  - 'a string, such as ''5'': put it in quotes if
                                    it is a number or a word like true, yes or off'
                                - not:
                                    maxLength: 0
                                    minLength: 1
                                type: string
                              nullable: true
                              type: array
                              x-kubernetes-list-type: atomic
                            env:
                              anyOf:
                              - enum:
                                - 'a list, such as env: [{name: MODE, value: fast}]'
                              - not:
                                  maxItems: 0
                                  minItems: 1
                              items:
                                anyOf:
                                - enum:
                                  - 'a map, such as {name: MODE, value: fast}'
                                - not:
                                    maxProperties: 0
                                    minProperties: 1
                                properties:
                                  name:
                                    type: string
                                  value:
                                    anyOf:
                                    - enum:
                                      - 'a string, such as ''8080'': put it in quotes
                                        if it is a number or a word like true, yes
                                        or off'
                                    - not:
                                        maxLength: 0
                                        minLength: 1
                                    nullable: true
                                    type: string
                                  valueFrom:
                                    nullable: true
                                    properties:
                                      configMapKeyRef:
                                        nullable: true
                                        properties:
                                          key:
                                            type: string
                                          name:
                                            nullable: true
                                            type: string
                                          optional:
                                            nullable: true
                                            type: boolean
                                        required:
                                        - key
                                        type: object
                                        x-kubernetes-map-type: atomic
                                      fieldRef:
                                        nullable: true
                                        properties:
                                          apiVersion:
                                            nullable: true
                                            type: string
                                          fieldPath:
                                            type: string
                                        required:
                                        - fieldPath
                                        type: object
                                        x-kubernetes-map-type: atomic
                                      fileKeyRef:
                                        nullable: true
                                        properties:
                                          key:
                                            type: string
                                          optional:
                                            default: false
                                            type: boolean
                                          path:
                                            type: string
                                          volumeName:
                                            anyOf:
                                            - enum:
                                              - 'a string, such as jobs-volume: put
                                                it in quotes if it is a number or
                                                a word like true, yes or off'
                                            - not:
                                                maxLength: 0
                                                minLength: 1
                                            type: string
                                        required:
                                        - key
                                        - path
                                        - volumeName
                                        type: object
                                        x-kubernetes-map-type: atomic
                                      resourceFieldRef:
                                        nullable: true
                                        properties:
                                          containerName:
                                            nullable: true
                                            type: string
                                          divisor:
                                            maxItems: 0
                                            maxProperties: 0
                                            minItems: 1
                                            minProperties: 1
                                            not:
                                              enum:
                                              - true
                                              - false
                                            nullable: true
                                            pattern: (a quantity such as 512Mi or
                                              2Gi for a size, or 500m or 2 for cpu){0}^[+-]?([0-9]+(\.[0-9]*)?|\.[0-9]+)([KMGTPE]i|[numkMGTPE]|[eE][+-]?[0-9]{1,3})?$
                                            x-kubernetes-preserve-unknown-fields: true
                                          resource:
                                            type: string
                                        required:
                                        - resource
                                        type: object
                                        x-kubernetes-map-type: atomic
                                      secretKeyRef:
                                        nullable: true
                                        properties:
                                          key:
                                            type: string
                                          name:
                                            nullable: true
                                            type: string
                                          optional:
                                            nullable: true
                                            type: boolean
                                        required:
                                        - key
                                        type: object
                                        x-kubernetes-map-type: atomic
                                    type: object
                                required:
                                - name
                                type: object
                              nullable: true
                              type: array
                              x-kubernetes-list-map-keys:
                              - name
                              x-kubernetes-list-type: map
                            envFrom:
                              anyOf:
                              - enum:
                                - 'a list, such as envFrom: [{secretRef: {name: mail}}]'
                              - not:
                                  maxItems: 0
                                  minItems: 1
                              items:
                                anyOf:
                                - enum:
                                  - 'a map, such as {secretRef: {name: mail}}'
                                - not:
                                    maxProperties: 0
                                    minProperties: 1
                                properties:
                                  configMapRef:
                                    anyOf:
                                    - enum:
                                      - 'a map, such as configMapRef: {name: mail}'
                                    - not:
                                        maxProperties: 0
                                        minProperties: 1
                                    nullable: true
                                    properties:
                                      name:
                                        nullable: true
                                        type: string
                                      optional:
                                        nullable: true
                                        type: boolean
                                    type: object
                                    x-kubernetes-map-type: atomic
                                  prefix:
                                    nullable: true
                                    type: string
                                  secretRef:
                                    anyOf:
                                    - enum:
                                      - 'a map, such as secretRef: {name: mail}'
                                    - not:
                                        maxProperties: 0
                                        minProperties: 1
                                    nullable: true
                                    properties:
                                      name:
                                        nullable: true
                                        type: string
                                      optional:
                                        nullable: true
                                        type: boolean
                                    type: object
                                    x-kubernetes-map-type: atomic
                                type: object
                              nullable: true
                              type: array
                              x-kubernetes-list-type: atomic
                            image:
                              anyOf:
                              - enum:
                                - 'a string, such as example/mailer:1.0: put it in
                                  quotes if it is a number or a word like true, yes
                                  or off'
                              - not:
                                  maxLength: 0
                                  minLength: 1
                              nullable: true
                              type: string
                            imagePullPolicy:
                              nullable: true
                              type: string
                            lifecycle:
                              nullable: true
                              properties:
                                postStart:
                                  nullable: true
                                  properties:
                                    exec:
                                      nullable: true
                                      properties:
                                        command:
                                          anyOf:
                                          - enum:
                                            - 'a list, such as command: [python3,
                                              job.py]'
                                          - not:
                                              maxItems: 0
                                              minItems: 1
                                          items:
                                            anyOf:
                                            - enum:
                                              - 'a string, such as ''5'': put it in
                                                quotes if it is a number or a word
                                                like true, yes or off'
                                            - not:
                                                maxLength: 0
                                                minLength: 1
                                            type: string
                                          nullable: true
                                          type: array
                                          x-kubernetes-list-type: atomic
                                      type: object
                                    httpGet:
                                      nullable: true
                                      properties:
                                        host:
                                          nullable: true
                                          type: string
                                        httpHeaders:
                                          items:
                                            properties:
                                              name:
                                                type: string
                                              value:
                                                type: string
                                            required:
                                            - name
                                            - value
                                            type: object
                                          nullable: true
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        path:
                                          nullable: true
                                          type: string
                                        port:
                                          anyOf:
                                          - type: integer
                                          - type: string
                                          maximum: 2147483647
                                          minimum: -2147483648
                                          x-kubernetes-int-or-string: true
                                        protocol:
                                          nullable: true
                                          type: string
                                        scheme:
                                          nullable: true
                                          type: string
                                      required:
                                      - port
                                      type: object
                                    sleep:
                                      nullable: true
                                      properties:
                                        seconds:
                                          format: int64
                                          type: integer
                                      required:
                                      - seconds
                                      type: object
                                    tcpSocket:
                                      nullable: true
                                      properties:
                                        host:
                                          nullable: true
                                          type: string
                                        port:
                                          anyOf:
                                          - type: integer
                                          - type: string
                                          maximum: 2147483647
                                          minimum: -2147483648
                                          x-kubernetes-int-or-string: true
                                      required:
                                      - port
                                      type: object
                                  type: object
                                preStop:
                                  nullable: true
                                  properties:
                                    exec:
                                      nullable: true
                                      properties:
                                        command:
                                          anyOf:
                                          - enum:
                                            - 'a list, such as command: [python3,
                                              job.py]'
                                          - not:
                                              maxItems: 0
                                              minItems: 1
                                          items:
                                            anyOf:
                                            - enum:
                                              - 'a string, such as ''5'': put it in
                                                quotes if it is a number or a word
                                                like true, yes or off'
                                            - not:
                                                maxLength: 0
                                                minLength: 1
                                            type: string
                                          nullable: true
                                          type: array
                                          x-kubernetes-list-type: atomic
                                      type: object
                                    httpGet:
                                      nullable: true
                                      properties:
                                        host:
                                          nullable: true
                                          type: string
                                        httpHeaders:
                                          items:
                                            properties:
                                              name:
                                                type: string
                                              value:
                                                type: string
                                            required:
                                            - name
                                            - value
                                            type: object
                                          nullable: true
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        path:
                                          nullable: true
                                          type: string
                                        port:
                                          anyOf:
                                          - type: integer
                                          - type: string
                                          maximum: 2147483647
                                          minimum: -2147483648
                                          x-kubernetes-int-or-string: true
                                        protocol:
                                          nullable: true
                                          type: string
                                        scheme:
                                          nullable: true
                                          type: string
                                      required:
                                      - port
                                      type: object
                                    sleep:
                                      nullable: true
                                      properties:
                                        seconds:
                                          format: int64
                                          type: integer
                                      required:
                                      - seconds
                                      type: object
                                    tcpSocket:
                                      nullable: true
                                      properties:
                                        host:
                                          nullable: true
                                          type: string
                                        port:
                                          anyOf:
                                          - type: integer
                                          - type: string
                                          maximum: 2147483647
                                          minimum: -2147483648
                                          x-kubernetes-int-or-string: true
                                      required:
                                      - port
                                      type: object
                                  type: object
                                stopSignal:
                                  nullable: true
                                  type: string
                              type: object
                            livenessProbe:
                              nullable: true
                              properties:
                                exec:
                                  nullable: true
                                  properties:
                                    command:
                                      anyOf:
                                      - enum:
                                        - 'a list, such as command: [python3, job.py]'
                                      - not:
                                          maxItems: 0
                                          minItems: 1
                                      items:
                                        anyOf:
                                        - enum:
                                          - 'a string, such as ''5'': put it in quotes
                                            if it is a number or a word like true,
                                            yes or off'
                                        - not:
                                            maxLength: 0
                                            minLength: 1
                                        type: string
                                      nullable: true
                                      type: array
                                      x-kubernetes-list-type: atomic
                                  type: object
                                failureThreshold:
                                  format: int32
                                  nullable: true
                                  type: integer
                                grpc:
                                  nullable: true
                                  properties:
                                    mode:
                                      nullable: true
                                      type: string
                                    port:
                                      format: int32
                                      type: integer
                                    service:
                                      default: ""
                                      type: string
                                  required:
                                  - port
                                  type: object
                                httpGet:
                                  nullable: true
                                  properties:
                                    host:
                                      nullable: true
                                      type: string
                                    httpHeaders:
                                      items:
                                        properties:
                                          name:
                                            type: string
                                          value:
                                            type: string
                                        required:
                                        - name
                                        - value
                                        type: object
                                      nullable: true
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    path:
                                      nullable: true
                                      type: string
                                    port:
                                      anyOf:
                                      - type: integer
                                      - type: string
                                      maximum: 2147483647
                                      minimum: -2147483648
                                      x-kubernetes-int-or-string: true
                                    protocol:
                                      nullable: true
                                      type: string
                                    scheme:
                                      nullable: true
                                      type: string
                                  required:
                                  - port
                                  type: object
                                initialDelaySeconds:
                                  format: int32
                                  nullable: true
                                  type: integer
                                periodSeconds:
                                  format: int32
                                  nullable: true
                                  type: integer
                                successThreshold:
                                  format: int32
                                  nullable: true
                                  type: integer
                                tcpSocket:
                                  nullable: true
                                  properties:
                                    host:
                                      nullable: true
                                      type: string
                                    port:
                                      anyOf:
                                      - type: integer
                                      - type: string
                                      maximum: 2147483647
                                      minimum: -2147483648
                                      x-kubernetes-int-or-string: true
                                  required:
                                  - port
                                  type: object
                                terminationGracePeriodSeconds:
                                  anyOf:
                                  - enum:
                                    - a whole number of seconds without a unit or
                                      quotes, such as 30
                                  - multipleOf: 1
                                    not:
                                      maximum: 0
                                      minimum: 1
                                  format: int64
                                  nullable: true
                                  type: integer
                                timeoutSeconds:
                                  format: int32
                                  nullable: true
                                  type: integer
                              type: object
                            name:
                              type: string
                            ports:
                              anyOf:
                              - enum:
                                - 'a list, such as ports: [{containerPort: 8080}]'
                              - not:
                                  maxItems: 0
                                  minItems: 1
                              items:
                                anyOf:
                                - enum:
                                  - 'a map, such as {containerPort: 8080}'
                                - not:
                                    maxProperties: 0
                                    minProperties: 1
                                properties:
                                  containerPort:
                                    anyOf:
                                    - enum:
                                      - a port number without quotes, such as 8080
                                    - multipleOf: 1
                                      not:
                                        maximum: 0
                                        minimum: 1
                                    format: int32
                                    type: integer
                                  hostIP:
                                    nullable: true
                                    type: string
                                  hostPort:
                                    format: int32
                                    nullable: true
                                    type: integer
                                  name:
                                    nullable: true
                                    type: string
                                  protocol:
                                    default: TCP
                                    type: string
                                required:
                                - containerPort
                                type: object
                              nullable: true
                              type: array
                              x-kubernetes-list-map-keys:
                              - containerPort
                              - protocol
                              x-kubernetes-list-type: map
                            readinessProbe:
                              nullable: true
                              properties:
                                exec:
                                  nullable: true
                                  properties:
                                    command:
                                      anyOf:
                                      - enum:
                                        - 'a list, such as command: [python3, job.py]'
                                      - not:
                                          maxItems: 0
                                          minItems: 1
                                      items:
                                        anyOf:
                                        - enum:
                                          - 'a string, such as ''5'': put it in quotes
                                            if it is a number or a word like true,
                                            yes or off'
                                        - not:
                                            maxLength: 0
                                            minLength: 1
                                        type: string
                                      nullable: true
                                      type: array
                                      x-kubernetes-list-type: atomic
                                  type: object
                                failureThreshold:
                                  format: int32
                                  nullable: true
                                  type: integer
                                grpc:
                                  nullable: true
                                  properties:
                                    mode:
                                      nullable: true
                                      type: string
                                    port:
                                      format: int32
                                      type: integer
                                    service:
                                      default: ""
                                      type: string
                                  required:
                                  - port
                                  type: object
                                httpGet:
                                  nullable: true
                                  properties:
                                    host:
                                      nullable: true
                                      type: string
                                    httpHeaders:
                                      items:
                                        properties:
                                          name:
                                            type: string
                                          value:
                                            type: string
                                        required:
                                        - name
                                        - value
                                        type: object
                                      nullable: true
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    path:
                                      nullable: true
                                      type: string
                                    port:
                                      anyOf:
                                      - type: integer
                                      - type: string
                                      maximum: 2147483647
                                      minimum: -2147483648
                                      x-kubernetes-int-or-string: true
                                    protocol:
                                      nullable: true
                                      type: string
                                    scheme:
                                      nullable: true
                                      type: string
                                  required:
                                  - port
                                  type: object
                                initialDelaySeconds:
                                  format: int32
                                  nullable: true
                                  type: integer
                                periodSeconds:
                                  format: int32
                                  nullable: true
                                  type: integer
                                successThreshold:
                                  format: int32
                                  nullable: true
                                  type: integer
                                tcpSocket:
                                  nullable: true
                                  properties:
                                    host:
                                      nullable: true
                                      type: string
                                    port:
                                      anyOf:
                                      - type: integer
                                      - type: string
                                      maximum: 2147483647
                                      minimum: -2147483648
                                      x-kubernetes-int-or-string: true
                                  required:
                                  - port
                                  type: object
                                terminationGracePeriodSeconds:
                                  anyOf:
                                  - enum:
                                    - a whole number of seconds without a unit or
                                      quotes, such as 30
                                  - multipleOf: 1
                                    not:
                                      maximum: 0
                                      minimum: 1
                                  format: int64
                                  nullable: true
                                  type: integer
                                timeoutSeconds:
                                  format: int32
                                  nullable: true
                                  type: integer
                              type: object
                            resizePolicy:
                              items:
                                properties:
                                  resourceName:
                                    type: string
                                  restartPolicy:
                                    type: string
                                required:
                                - resourceName
                                - restartPolicy
                                type: object
                              nullable: true
                              type: array
                              x-kubernetes-list-type: atomic
                            resources:
                              anyOf:
                              - enum:
                                - 'a map, such as resources: {requests: {cpu: 500m,
                                  memory: 512Mi}}'
                              - not:
                                  maxProperties: 0
                                  minProperties: 1
                              nullable: true
                              properties:
                                claims:
                                  items:
                                    properties:
                                      name:
                                        type: string
                                      request:
                                        nullable: true
                                        type: string
                                    required:
                                    - name
                                    type: object
                                  nullable: true
                                  type: array
                                  x-kubernetes-list-map-keys:
                                  - name
                                  x-kubernetes-list-type: map
                                limits:
                                  additionalProperties:
                                    maxItems: 0
                                    maxProperties: 0
                                    minItems: 1
                                    minProperties: 1
                                    not:
                                      enum:
                                      - true
                                      - false
                                    pattern: (a quantity such as 512Mi or 2Gi for
                                      a size, or 500m or 2 for cpu){0}^[+-]?([0-9]+(\.[0-9]*)?|\.[0-9]+)([KMGTPE]i|[numkMGTPE]|[eE][+-]?[0-9]{1,3})?$
                                    x-kubernetes-preserve-unknown-fields: true
                                  anyOf:
                                  - enum:
                                    - 'a map, such as limits: {memory: 512Mi}'
                                  - not:
                                      maxProperties: 0
                                      minProperties: 1
                                  nullable: true
                                  type: object
                                requests:
                                  additionalProperties:
                                    maxItems: 0
                                    maxProperties: 0
                                    minItems: 1
                                    minProperties: 1
                                    not:
                                      enum:
                                      - true
                                      - false
                                    pattern: (a quantity such as 512Mi or 2Gi for
                                      a size, or 500m or 2 for cpu){0}^[+-]?([0-9]+(\.[0-9]*)?|\.[0-9]+)([KMGTPE]i|[numkMGTPE]|[eE][+-]?[0-9]{1,3})?$
                                    x-kubernetes-preserve-unknown-fields: true
                                  anyOf:
                                  - enum:
                                    - 'a map, such as requests: {cpu: 500m, memory:
                                      512Mi}'
                                  - not:
                                      maxProperties: 0
                                      minProperties: 1
                                  nullable: true
                                  type: object
                              type: object
                            restartPolicy:
                              nullable: true
                              type: string
                            restartPolicyRules:
                              items:
                                properties:
                                  action:
                                    type: string
                                  exitCodes:
                                    nullable: true
                                    properties:
                                      operator:
                                        type: string
                                      values:
                                        items:
                                          format: int32
                                          type: integer
                                        nullable: true
                                        type: array
                                        x-kubernetes-list-type: set
                                    required:
                                    - operator
                                    type: object
                                required:
                                - action
                                type: object
                              nullable: true
                              type: array
                              x-kubernetes-list-type: atomic
                            securityContext:
                              nullable: true
                              properties:
                                allowPrivilegeEscalation:
                                  nullable: true
                                  type: boolean
                                appArmorProfile:
                                  nullable: true
                                  properties:
                                    localhostProfile:
                                      nullable: true
                                      type: string
                                    type:
                                      type: string
                                  required:
                                  - type
                                  type: object
                                capabilities:
                                  nullable: true
                                  properties:
                                    add:
                                      items:
                                        type: string
                                      nullable: true
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    drop:
                                      items:
                                        type: string
                                      nullable: true
                                      type: array
                                      x-kubernetes-list-type: atomic
                                  type: object
                                privileged:
                                  nullable: true
                                  type: boolean
                                procMount:
                                  nullable: true
                                  type: string
                                readOnlyRootFilesystem:
                                  nullable: true
                                  type: boolean
                                runAsGroup:
                                  anyOf:
                                  - enum:
                                    - a whole number without a unit or quotes, such
                                      as 1000
                                  - multipleOf: 1
                                    not:
                                      maximum: 0
                                      minimum: 1
                                  format: int64
                                  nullable: true
                                  type: integer
                                runAsNonRoot:
                                  nullable: true
                                  type: boolean
                                runAsUser:
                                  anyOf:
                                  - enum:
                                    - a whole number without a unit or quotes, such
                                      as 1000
                                  - multipleOf: 1
                                    not:
                                      maximum: 0
                                      minimum: 1
                                  format: int64
                                  nullable: true
                                  type: integer
                                seLinuxOptions:
                                  nullable: true
                                  properties:
                                    level:
                                      nullable: true
                                      type: string
                                    role:
                                      nullable: true
                                      type: string
                                    type:
                                      nullable: true
                                      type: string
                                    user:
                                      nullable: true
                                      type: string
                                  type: object
                                seccompProfile:
                                  nullable: true
                                  properties:
                                    localhostProfile:
                                      nullable: true
                                      type: string
                                    type:
                                      type: string
                                  required:
                                  - type
                                  type: object
                                windowsOptions:
                                  nullable: true
                                  properties:
                                    gmsaCredentialSpec:
                                      nullable: true
                                      type: string
                                    gmsaCredentialSpecName:
                                      nullable: true
                                      type: string
                                    hostProcess:
                                      nullable: true
                                      type: boolean
                                    runAsUserName:
                                      nullable: true
                                      type: string
                                  type: object
                              type: object
                            startupProbe:
                              nullable: true
                              properties:
                                exec:
                                  nullable: true
                                  properties:
                                    command:
                                      anyOf:
                                      - enum:
                                        - 'a list, such as command: [python3, job.py]'
                                      - not:
                                          maxItems: 0
                                          minItems: 1
                                      items:
                                        anyOf:
                                        - enum:
                                          - 'a string, such as ''5'': put it in quotes
                                            if it is a number or a word like true,
                                            yes or off'
                                        - not:
                                            maxLength: 0
                                            minLength: 1
                                        type: string
                                      nullable: true
                                      type: array
                                      x-kubernetes-list-type: atomic
                                  type: object
                                failureThreshold:
                                  format: int32
                                  nullable: true
                                  type: integer
                                grpc:
                                  nullable: true
                                  properties:
                                    mode:
                                      nullable: true
                                      type: string
                                    port:
                                      format: int32
                                      type: integer
                                    service:
                                      default: ""
                                      type: string
                                  required:
                                  - port
                                  type: object
                                httpGet:
                                  nullable: true
                                  properties:
                                    host:
                                      nullable: true
                                      type: string
                                    httpHeaders:
                                      items:
                                        properties:
                                          name:
                                            type: string
                                          value:
                                            type: string
                                        required:
                                        - name
                                        - value
                                        type: object
                                      nullable: true
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    path:
                                      nullable: true
                                      type: string
                                    port:
                                      anyOf:
                                      - type: integer
                                      - type: string
                                      maximum: 2147483647
                                      minimum: -2147483648
                                      x-kubernetes-int-or-string: true
                                    protocol:
                                      nullable: true
                                      type: string
                                    scheme:
                                      nullable: true
                                      type: string
                                  required:
                                  - port
                                  type: object
                                initialDelaySeconds:
                                  format: int32
                                  nullable: true
                                  type: integer
                                periodSeconds:
                                  format: int32
                                  nullable: true
                                  type: integer
                                successThreshold:
                                  format: int32
                                  nullable: true
                                  type: integer
                                tcpSocket:
                                  nullable: true
                                  properties:
                                    host:
                                      nullable: true
                                      type: string
                                    port:
                                      anyOf:
                                      - type: integer
                                      - type: string
                                      maximum: 2147483647
                                      minimum: -2147483648
                                      x-kubernetes-int-or-string: true
                                  required:
                                  - port
                                  type: object
                                terminationGracePeriodSeconds:
                                  anyOf:
                                  - enum:
                                    - a whole number of seconds without a unit or
                                      quotes, such as 30
                                  - multipleOf: 1
                                    not:
                                      maximum: 0
                                      minimum: 1
                                  format: int64
                                  nullable: true
                                  type: integer
                                timeoutSeconds:
                                  format: int32
                                  nullable: true
                                  type: integer
                              type: object
                            stdin:
                              nullable: true
                              type: boolean
                            stdinOnce:
                              nullable: true
                              type: boolean
                            terminationMessagePath:
                              nullable: true
                              type: string
                            terminationMessagePolicy:
                              nullable: true
                              type: string
                            tty:
                              nullable: true
                              type: boolean
                            volumeDevices:
                              items:
                                properties:
                                  devicePath:
                                    type: string
                                  name:
                                    type: string
                                required:
                                - devicePath
                                - name
                                type: object
                              nullable: true
                              type: array
                              x-kubernetes-list-map-keys:
                              - devicePath
                              x-kubernetes-list-type: map
                            volumeMounts:
                              anyOf:
                              - enum:
                                - 'a list, such as volumeMounts: [{name: scratch,
                                  mountPath: /tmp}]'
                              - not:
                                  maxItems: 0
                                  minItems: 1
                              items:
                                anyOf:
                                - enum:
                                  - 'a map, such as {name: scratch, mountPath: /tmp}'
                                - not:
                                    maxProperties: 0
                                    minProperties: 1
                                properties:
                                  bindMountOptions:
                                    items:
                                      type: string
                                    nullable: true
                                    type: array
                                    x-kubernetes-list-type: set
                                  mountPath:
                                    type: string
                                  mountPropagation:
                                    nullable: true
                                    type: string
                                  name:
                                    type: string
                                  readOnly:
                                    nullable: true
                                    type: boolean
                                  recursiveReadOnly:
                                    nullable: true
                                    type: string
                                  subPath:
                                    nullable: true
                                    type: string
                                  subPathExpr:
                                    nullable: true
                                    type: string
                                required:
                                - mountPath
                                - name
                                type: object
                              nullable: true
                              type: array
                              x-kubernetes-list-map-keys:
                              - mountPath
                              x-kubernetes-list-type: map
                            workingDir:
                              nullable: true
                              type: string
                          required:
                          - name
                          type: object
                        nullable: true
                        type: array
                        x-kubernetes-list-map-keys:
                        - name
                        x-kubernetes-list-type: map
                      nodeName:
                        nullable: true
                        type: string
                      nodeSelector:
                        additionalProperties:
                          anyOf:
                          - enum:
                            - 'a string, such as ''true'': put it in quotes if it
                              is a number or a word like true, yes or off'
                          - not:
                              maxLength: 0
                              minLength: 1
                          type: string
                        anyOf:
                        - enum:
                          - 'a map, such as nodeSelector: {kubernetes.io/arch: arm64}'
                        - not:
                            maxProperties: 0
                            minProperties: 1
                        nullable: true
                        type: object
                        x-kubernetes-map-type: atomic
                      os:
                        nullable: true
                        properties:
                          name:
                            type: string
                        required:
                        - name
                        type: object
                      overhead:
                        additionalProperties:
                          maxItems: 0
                          maxProperties: 0
                          minItems: 1
                          minProperties: 1
                          not:
                            enum:
                            - true
                            - false
                          pattern: (a quantity such as 512Mi or 2Gi for a size, or
                            500m or 2 for cpu){0}^[+-]?([0-9]+(\.[0-9]*)?|\.[0-9]+)([KMGTPE]i|[numkMGTPE]|[eE][+-]?[0-9]{1,3})?$
                          x-kubernetes-preserve-unknown-fields: true
                        nullable: true
                        type: object
                      preemptionPolicy:
                        nullable: true
                        type: string
                      priority:
                        format: int32
                        nullable: true
                        type: integer
                      priorityClassName:
                        nullable: true
                        type: string
                      readinessGates:
                        items:
                          properties:
                            conditionType:
                              type: string
                          required:
                          - conditionType
                          type: object
                        nullable: true
                        type: array
                        x-kubernetes-list-type: atomic
                      resourceClaims:
                        items:
                          properties:
                            name:
                              type: string
                            resourceClaimName:
                              nullable: true
                              type: string
                            resourceClaimTemplateName:
                              nullable: true
                              type: string
                          required:
                          - name
                          type: object
                        nullable: true
                        type: array
                        x-kubernetes-list-map-keys:
                        - name
                        x-kubernetes-list-type: map
                      resources:
                        anyOf:
                        - enum:
                          - 'a map, such as resources: {requests: {cpu: 500m, memory:
                            512Mi}}'
                        - not:
                            maxProperties: 0
                            minProperties: 1
                        nullable: true
                        properties:
                          claims:
                            items:
                              properties:
                                name:
                                  type: string
                                request:
                                  nullable: true
                                  type: string
                              required:
                              - name
                              type: object
                            nullable: true
                            type: array
                            x-kubernetes-list-map-keys:
                            - name
                            x-kubernetes-list-type: map
                          limits:
                            additionalProperties:
                              maxItems: 0
                              maxProperties: 0
                              minItems: 1
                              minProperties: 1
                              not:
                                enum:
                                - true
                                - false
                              pattern: (a quantity such as 512Mi or 2Gi for a size,
                                or 500m or 2 for cpu){0}^[+-]?([0-9]+(\.[0-9]*)?|\.[0-9]+)([KMGTPE]i|[numkMGTPE]|[eE][+-]?[0-9]{1,3})?$
                              x-kubernetes-preserve-unknown-fields: true
                            nullable: true
                            type: object
                          requests:
                            additionalProperties:
                              maxItems: 0
                              maxProperties: 0
                              minItems: 1
                              minProperties: 1
                              not:
                                enum:
                                - true
                                - false
                              pattern: (a quantity such as 512Mi or 2Gi for a size,
                                or 500m or 2 for cpu){0}^[+-]?([0-9]+(\.[0-9]*)?|\.[0-9]+)([KMGTPE]i|[numkMGTPE]|[eE][+-]?[0-9]{1,3})?$
                              x-kubernetes-preserve-unknown-fields: true
                            anyOf:
                            - enum:
                              - 'a map, such as requests: {cpu: 500m, memory: 512Mi}'
                            - not:
                                maxProperties: 0
                                minProperties: 1
                            nullable: true
                            type: object
                        type: object
                      restartPolicy:
                        nullable: true
                        type: string
                      runtimeClassName:
                        nullable: true
                        type: string
                      schedulerName:
                        nullable: true
                        type: string
                      schedulingGates:
                        items:
                          properties:
                            name:
                              type: string
                          required:
                          - name
                          type: object
                        nullable: true
                        type: array
                        x-kubernetes-list-map-keys:
                        - name
                        x-kubernetes-list-type: map
                      schedulingGroup:
                        nullable: true
                        properties:
                          podGroupName:
                            nullable: true
                            type: string
                        type: object
                      securityContext:
                        nullable: true
                        properties:
                          appArmorProfile:
                            nullable: true
                            properties:
                              localhostProfile:
                                nullable: true
                                type: string
                              type:
                                type: string
                            required:
                            - type
                            type: object
                          fsGroup:
                            anyOf:
                            - enum:
                              - a whole number without a unit or quotes, such as 1000
                            - multipleOf: 1
                              not:
                                maximum: 0
                                minimum: 1
                            format: int64
                            nullable: true
                            type: integer
                          fsGroupChangePolicy:
                            nullable: true
                            type: string
                          runAsGroup:
                            anyOf:
                            - enum:
                              - a whole number without a unit or quotes, such as 1000
                            - multipleOf: 1
                              not:
                                maximum: 0
                                minimum: 1
                            format: int64
                            nullable: true
                            type: integer
                          runAsNonRoot:
                            nullable: true
                            type: boolean
                          runAsUser:
                            anyOf:
                            - enum:
                              - a whole number without a unit or quotes, such as 1000
                            - multipleOf: 1
                              not:
                                maximum: 0
                                minimum: 1
                            format: int64
                            nullable: true
                            type: integer
                          seLinuxChangePolicy:
                            nullable: true
                            type: string
                          seLinuxOptions:
                            nullable: true
                            properties:
                              level:
                                nullable: true
                                type: string
                              role:
                                nullable: true
                                type: string
                              type:
                                nullable: true
                                type: string
                              user:
                                nullable: true
                                type: string
                            type: object
                          seccompProfile:
                            nullable: true
                            properties:
                              localhostProfile:
                                nullable: true
                                type: string
                              type:
                                type: string
                            required:
                            - type
                            type: object
                          supplementalGroups:
                            items:
                              format: int64
                              type: integer
                            nullable: true
                            type: array
                            x-kubernetes-list-type: atomic
                          supplementalGroupsPolicy:
                            nullable: true
                            type: string
                          sysctls:
                            items:
                              properties:
                                name:
                                  type: string
                                value:
                                  type: string
                              required:
                              - name
                              - value
                              type: object
                            nullable: true
                            type: array
                            x-kubernetes-list-type: atomic
                          windowsOptions:
                            nullable: true
                            properties:
                              gmsaCredentialSpec:
                                nullable: true
                                type: string
                              gmsaCredentialSpecName:
                                nullable: true
                                type: string
                              hostProcess:
                                nullable: true
                                type: boolean
                              runAsUserName:
                                nullable: true
                                type: string
                            type: object
                        type: object
                      serviceAccount:
                        nullable: true
                        type: string
                      serviceAccountName:
                        nullable: true
                        type: string
                      setHostnameAsFQDN:
                        nullable: true
                        type: boolean
                      shareProcessNamespace:
                        nullable: true
                        type: boolean
                      subdomain:
                        nullable: true
                        type: string
                      terminationGracePeriodSeconds:
                        anyOf:
                        - enum:
                          - a whole number of seconds without a unit or quotes, such
                            as 30
                        - multipleOf: 1
                          not:
                            maximum: 0
                            minimum: 1
                        format: int64
                        nullable: true
                        type: integer
                      tolerations:
                        anyOf:
                        - enum:
                          - 'a list, such as tolerations: [{key: dedicated, operator:
                            Exists}]'
                        - not:
                            maxItems: 0
                            minItems: 1
                        items:
                          anyOf:
                          - enum:
                            - 'a map, such as {key: dedicated, operator: Exists}'
                          - not:
                              maxProperties: 0
                              minProperties: 1
                          properties:
                            effect:
                              nullable: true
                              type: string
                            key:
                              nullable: true
                              type: string
                            operator:
                              nullable: true
                              type: string
                            tolerationSeconds:
                              format: int64
                              nullable: true
                              type: integer
                            value:
                              anyOf:
                              - enum:
                                - 'a string, such as ''true'': put it in quotes if
                                  it is a number or a word like true, yes or off'
                              - not:
                                  maxLength: 0
                                  minLength: 1
                              nullable: true
                              type: string
                          type: object
                        nullable: true
                        type: array
                        x-kubernetes-list-type: atomic
                      topologySpreadConstraints:
                        items:
                          properties:
                            labelSelector:
                              nullable: true
                              properties:
                                matchExpressions:
                                  items:
                                    properties:
                                      key:
                                        type: string
                                      operator:
                                        type: string
                                      values:
                                        items:
                                          type: string
                                        nullable: true
                                        type: array
                                        x-kubernetes-list-type: atomic
                                    required:
                                    - key
                                    - operator
                                    type: object
                                  nullable: true
                                  type: array
                                  x-kubernetes-list-type: atomic
                                matchLabels:
                                  additionalProperties:
                                    type: string
                                  nullable: true
                                  type: object
                              type: object
                              x-kubernetes-map-type: atomic
                            matchLabelKeys:
                              items:
                                type: string
                              nullable: true
                              type: array
                              x-kubernetes-list-type: atomic
                            maxSkew:
                              format: int32
                              type: integer
                            minDomains:
                              format: int32
                              nullable: true
                              type: integer
                            nodeAffinityPolicy:
                              nullable: true
                              type: string
                            nodeTaintsPolicy:
                              nullable: true
                              type: string
                            topologyKey:
                              type: string
                            whenUnsatisfiable:
                              type: string
                          required:
                          - maxSkew
                          - topologyKey
                          - whenUnsatisfiable
                          type: object
                        nullable: true
                        type: array
                        x-kubernetes-list-map-keys:
                        - topologyKey
                        - whenUnsatisfiable
                        x-kubernetes-list-type: map
                      volumes:
                        anyOf:
                        - enum:
                          - 'a list, such as volumes: [{name: scratch, emptyDir: {}}]'
                        - not:
                            maxItems: 0
                            minItems: 1
                        items:
                          properties:
                            awsElasticBlockStore:
                              nullable: true
                              properties:
                                fsType:
                                  nullable: true
                                  type: string
                                partition:
                                  format: int32
                                  nullable: true
                                  type: integer
                                readOnly:
                                  nullable: true
                                  type: boolean
                                volumeID:
                                  type: string
                              required:
                              - volumeID
                              type: object
                            azureDisk:
                              nullable: true
                              properties:
                                cachingMode:
                                  nullable: true
                                  type: string
                                diskName:
                                  type: string
                                diskURI:
                                  type: string
                                fsType:
                                  default: ext4
                                  type: string
                                kind:
                                  nullable: true
                                  type: string
                                readOnly:
                                  default: false
                                  type: boolean
                              required:
                              - diskName
                              - diskURI
                              type: object
                            azureFile:
                              nullable: true
                              properties:
                                readOnly:
                                  nullable: true
                                  type: boolean
                                secretName:
                                  type: string
                                shareName:
                                  type: string
                              required:
                              - secretName
                              - shareName
                              type: object
                            cephfs:
                              nullable: true
                              properties:
                                monitors:
                                  items:
                                    type: string
                                  type: array
                                  x-kubernetes-list-type: atomic
                                path:
                                  nullable: true
                                  type: string
                                readOnly:
                                  nullable: true
                                  type: boolean
                                secretFile:
                                  nullable: true
                                  type: string
                                secretRef:
                                  nullable: true
                                  properties:
                                    name:
                                      nullable: true
                                      type: string
                                  type: object
                                  x-kubernetes-map-type: atomic
                                user:
                                  nullable: true
                                  type: string
                              required:
                              - monitors
                              type: object
                            cinder:
                              nullable: true
                              properties:
                                fsType:
                                  nullable: true
                                  type: string
                                readOnly:
                                  nullable: true
                                  type: boolean
                                secretRef:
                                  nullable: true
                                  properties:
                                    name:
                                      nullable: true
                                      type: string
                                  type: object
                                  x-kubernetes-map-type: atomic
                                volumeID:
                                  type: string
                              required:
                              - volumeID
                              type: object
                            configMap:
                              nullable: true
                              properties:
                                defaultMode:
                                  format: int32
                                  nullable: true
                                  type: integer
                                defaultUser:
                                  format: int64
                                  nullable: true
                                  type: integer
                                items:
                                  items:
                                    properties:
                                      key:
                                        type: string
                                      mode:
                                        format: int32
                                        nullable: true
                                        type: integer
                                      path:
                                        type: string
                                      user:
                                        format: int64
                                        nullable: true
                                        type: integer
                                    required:
                                    - key
                                    - path
                                    type: object
                                  nullable: true
                                  type: array
                                  x-kubernetes-list-type: atomic
                                name:
                                  nullable: true
                                  type: string
                                optional:
                                  nullable: true
                                  type: boolean
                              type: object
                              x-kubernetes-map-type: atomic
                            csi:
                              nullable: true
                              properties:
                                driver:
                                  type: string
                                fsType:
                                  nullable: true
                                  type: string
                                nodePublishSecretRef:
                                  nullable: true
                                  properties:
                                    name:
                                      nullable: true
                                      type: string
                                  type: object
                                  x-kubernetes-map-type: atomic
                                readOnly:
                                  nullable: true
                                  type: boolean
                                volumeAttributes:
                                  additionalProperties:
                                    type: string
                                  nullable: true
                                  type: object
                              required:
                              - driver
                              type: object
                            downwardAPI:
                              nullable: true
                              properties:
                                defaultMode:
                                  format: int32
                                  nullable: true
                                  type: integer
                                defaultUser:
                                  format: int64
                                  nullable: true
                                  type: integer
                                items:
                                  items:
                                    properties:
                                      fieldRef:
                                        nullable: true
                                        properties:
                                          apiVersion:
                                            nullable: true
                                            type: string
                                          fieldPath:
                                            type: string
                                        required:
                                        - fieldPath
                                        type: object
                                        x-kubernetes-map-type: atomic
                                      mode:
                                        format: int32
                                        nullable: true
                                        type: integer
                                      path:
                                        type: string
                                      resourceFieldRef:
                                        nullable: true
                                        properties:
                                          containerName:
                                            nullable: true
                                            type: string
                                          divisor:
                                            maxItems: 0
                                            maxProperties: 0
                                            minItems: 1
                                            minProperties: 1
                                            not:
                                              enum:
                                              - true
                                              - false
                                            nullable: true
                                            pattern: (a quantity such as 512Mi or
                                              2Gi for a size, or 500m or 2 for cpu){0}^[+-]?([0-9]+(\.[0-9]*)?|\.[0-9]+)([KMGTPE]i|[numkMGTPE]|[eE][+-]?[0-9]{1,3})?$
                                            x-kubernetes-preserve-unknown-fields: true
                                          resource:
                                            type: string
                                        required:
                                        - resource
                                        type: object
                                        x-kubernetes-map-type: atomic
                                      user:
                                        format: int64
                                        nullable: true
                                        type: integer
                                    required:
                                    - path
                                    type: object
                                  nullable: true
                                  type: array
                                  x-kubernetes-list-type: atomic
                              type: object
                            emptyDir:
                              anyOf:
                              - enum:
                                - 'a map, such as emptyDir: {}'
                              - not:
                                  maxProperties: 0
                                  minProperties: 1
                              nullable: true
                              properties:
                                medium:
                                  nullable: true
                                  type: string
                                mode:
                                  format: int32
                                  nullable: true
                                  type: integer
                                sizeLimit:
                                  maxItems: 0
                                  maxProperties: 0
                                  minItems: 1
                                  minProperties: 1
                                  not:
                                    enum:
                                    - true
                                    - false
                                  nullable: true
                                  pattern: (a quantity such as 1Gi){0}^[+-]?([0-9]+(\.[0-9]*)?|\.[0-9]+)([KMGTPE]i|[numkMGTPE]|[eE][+-]?[0-9]{1,3})?$
                                  x-kubernetes-preserve-unknown-fields: true
                              type: object
                            ephemeral:
                              nullable: true
                              properties:
                                volumeClaimTemplate:
                                  nullable: true
                                  properties:
                                    metadata:
                                      anyOf:
                                      - enum:
                                        - 'a map, such as metadata: {labels: {team:
                                          media}}'
                                      - not:
                                          maxProperties: 0
                                          minProperties: 1
                                      nullable: true
                                      properties:
                                        annotations:
                                          additionalProperties:
                                            anyOf:
                                            - enum:
                                              - 'a string, such as ''true'': put it
                                                in quotes if it is a number or a word
                                                like true, yes or off'
                                            - not:
                                                maxLength: 0
                                                minLength: 1
                                            type: string
                                          anyOf:
                                          - enum:
                                            - 'a map, such as annotations: {example.com/team:
                                              media}'
                                          - not:
                                              maxProperties: 0
                                              minProperties: 1
                                          nullable: true
                                          type: object
                                        creationTimestamp:
                                          format: date-time
                                          maxItems: 0
                                          minItems: 1
                                          nullable: true
                                          pattern: ^[0-9TZ:.+-]+$
                                          type: string
                                        finalizers:
                                          items:
                                            type: string
                                          nullable: true
                                          type: array
                                        labels:
                                          additionalProperties:
                                            anyOf:
                                            - enum:
                                              - 'a string, such as ''1'': put it in
                                                quotes if it is a number or a word
                                                like true, yes or off'
                                            - not:
                                                maxLength: 0
                                                minLength: 1
                                            type: string
                                          anyOf:
                                          - enum:
                                            - 'a map, such as labels: {team: media}'
                                          - not:
                                              maxProperties: 0
                                              minProperties: 1
                                          nullable: true
                                          type: object
                                        name:
                                          nullable: true
                                          type: string
                                        namespace:
                                          nullable: true
                                          type: string
                                      type: object
                                    spec:
                                      anyOf:
                                      - enum:
                                        - 'a map, such as spec: {resources: {requests:
                                          {storage: 10Gi}}}'
                                      - not:
                                          maxProperties: 0
                                          minProperties: 1
                                      properties:
                                        accessModes:
                                          anyOf:
                                          - enum:
                                            - 'a list, such as accessModes: [ReadWriteOnce]'
                                          - not:
                                              maxItems: 0
                                              minItems: 1
                                          items:
                                            anyOf:
                                            - enum:
                                              - 'a string, such as ReadWriteOncePod
                                                or ReadWriteOnce: put it in quotes
                                                if it is a number or a word like true,
                                                yes or off'
                                            - not:
                                                maxLength: 0
                                                minLength: 1
                                            type: string
                                          nullable: true
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        dataSource:
                                          anyOf:
                                          - enum:
                                            - 'a map, such as dataSource: {apiGroup:
                                              snapshot.storage.k8s.io, kind: VolumeSnapshot,
                                              name: nightly}'
                                          - not:
                                              maxProperties: 0
                                              minProperties: 1
                                          nullable: true
                                          properties:
                                            apiGroup:
                                              anyOf:
                                              - enum:
                                                - 'a string, such as snapshot.storage.k8s.io:
                                                  put it in quotes if it is a number
                                                  or a word like true, yes or off'
                                              - not:
                                                  maxLength: 0
                                                  minLength: 1
                                              nullable: true
                                              type: string
                                            kind:
                                              anyOf:
                                              - enum:
                                                - 'a string, such as VolumeSnapshot:
                                                  put it in quotes if it is a number
                                                  or a word like true, yes or off'
                                              - not:
                                                  maxLength: 0
                                                  minLength: 1
                                              type: string
                                            name:
                                              anyOf:
                                              - enum:
                                                - 'a string, such as nightly: put
                                                  it in quotes if it is a number or
                                                  a word like true, yes or off'
                                              - not:
                                                  maxLength: 0
                                                  minLength: 1
                                              type: string
                                          required:
                                          - kind
                                          - name
                                          type: object
                                          x-kubernetes-map-type: atomic
                                        dataSourceRef:
                                          nullable: true
                                          properties:
                                            apiGroup:
                                              nullable: true
                                              type: string
                                            kind:
                                              type: string
                                            name:
                                              type: string
                                            namespace:
                                              nullable: true
                                              type: string
                                          required:
                                          - kind
                                          - name
                                          type: object
                                        resources:
                                          anyOf:
                                          - enum:
                                            - 'a map, such as resources: {requests:
                                              {storage: 10Gi}}'
                                          - not:
                                              maxProperties: 0
                                              minProperties: 1
                                          nullable: true
                                          properties:
                                            limits:
                                              additionalProperties:
                                                maxItems: 0
                                                maxProperties: 0
                                                minItems: 1
                                                minProperties: 1
                                                not:
                                                  enum:
                                                  - true
                                                  - false
                                                pattern: (a quantity such as 512Mi
                                                  or 2Gi for a size, or 500m or 2
                                                  for cpu){0}^[+-]?([0-9]+(\.[0-9]*)?|\.[0-9]+)([KMGTPE]i|[numkMGTPE]|[eE][+-]?[0-9]{1,3})?$
                                                x-kubernetes-preserve-unknown-fields: true
                                              nullable: true
                                              type: object
                                            requests:
                                              additionalProperties:
                                                maxItems: 0
                                                maxProperties: 0
                                                minItems: 1
                                                minProperties: 1
                                                not:
                                                  enum:
                                                  - true
                                                  - false
                                                pattern: (a quantity such as 512Mi
                                                  or 2Gi for a size, or 500m or 2
                                                  for cpu){0}^[+-]?([0-9]+(\.[0-9]*)?|\.[0-9]+)([KMGTPE]i|[numkMGTPE]|[eE][+-]?[0-9]{1,3})?$
                                                x-kubernetes-preserve-unknown-fields: true
                                              anyOf:
                                              - enum:
                                                - 'a map, such as requests: {storage:
                                                  10Gi}'
                                              - not:
                                                  maxProperties: 0
                                                  minProperties: 1
                                              nullable: true
                                              type: object
                                          type: object
                                        selector:
                                          nullable: true
                                          properties:
                                            matchExpressions:
                                              items:
                                                properties:
                                                  key:
                                                    type: string
                                                  operator:
                                                    type: string
                                                  values:
                                                    items:
                                                      type: string
                                                    nullable: true
                                                    type: array
                                                    x-kubernetes-list-type: atomic
                                                required:
                                                - key
                                                - operator
                                                type: object
                                              nullable: true
                                              type: array
                                              x-kubernetes-list-type: atomic
                                            matchLabels:
                                              additionalProperties:
                                                type: string
                                              nullable: true
                                              type: object
                                          type: object
                                          x-kubernetes-map-type: atomic
                                        storageClassName:
                                          anyOf:
                                          - enum:
                                            - 'a string, such as standard: put it
                                              in quotes if it is a number or a word
                                              like true, yes or off'
                                          - not:
                                              maxLength: 0
                                              minLength: 1
                                          nullable: true
                                          type: string
                                        volumeAttributesClassName:
                                          nullable: true
                                          type: string
                                        volumeMode:
                                          nullable: true
                                          type: string
                                        volumeName:
                                          anyOf:
                                          - enum:
                                            - 'a string, such as jobs-volume: put
                                              it in quotes if it is a number or a
                                              word like true, yes or off'
                                          - not:
                                              maxLength: 0
                                              minLength: 1
                                          nullable: true
                                          type: string
                                      type: object
                                  required:
                                  - spec
                                  type: object
                              type: object
                            fc:
                              nullable: true
                              properties:
                                fsType:
                                  nullable: true
                                  type: string
                                lun:
                                  format: int32
                                  nullable: true
                                  type: integer
                                readOnly:
                                  nullable: true
                                  type: boolean
                                targetWWNs:
                                  items:
                                    type: string
                                  nullable: true
                                  type: array
                                  x-kubernetes-list-type: atomic
                                wwids:
                                  items:
                                    type: string
                                  nullable: true
                                  type: array
                                  x-kubernetes-list-type: atomic
                              type: object
                            flexVolume:
                              nullable: true
                              properties:
                                driver:
                                  type: string
                                fsType:
                                  nullable: true
                                  type: string
                                options:
                                  additionalProperties:
                                    type: string
                                  nullable: true
                                  type: object
                                readOnly:
                                  nullable: true
                                  type: boolean
                                secretRef:
                                  nullable: true
                                  properties:
                                    name:
                                      nullable: true
                                      type: string
                                  type: object
                                  x-kubernetes-map-type: atomic
                              required:
                              - driver
                              type: object
                            flocker:
                              nullable: true
                              properties:
                                datasetName:
                                  nullable: true
                                  type: string
                                datasetUUID:
                                  nullable: true
                                  type: string
                              type: object
                            gcePersistentDisk:
                              nullable: true
                              properties:
                                fsType:
                                  nullable: true
                                  type: string
                                partition:
                                  format: int32
                                  nullable: true
                                  type: integer
                                pdName:
                                  type: string
                                readOnly:
                                  nullable: true
                                  type: boolean
                              required:
                              - pdName
                              type: object
                            gitRepo:
                              nullable: true
                              properties:
                                directory:
                                  nullable: true
                                  type: string
                                repository:
                                  type: string
                                revision:
                                  nullable: true
                                  type: string
                              required:
                              - repository
                              type: object
                            glusterfs:
                              nullable: true
                              properties:
                                endpoints:
                                  type: string
                                path:
                                  type: string
                                readOnly:
                                  nullable: true
                                  type: boolean
                              required:
                              - endpoints
                              - path
                              type: object
                            hostPath:
                              nullable: true
                              properties:
                                path:
                                  type: string
                                type:
                                  nullable: true
                                  type: string
                              required:
                              - path
                              type: object
                            image:
                              nullable: true
                              properties:
                                pullPolicy:
                                  nullable: true
                                  type: string
                                reference:
                                  nullable: true
                                  type: string
                              type: object
                            iscsi:
                              nullable: true
                              properties:
                                chapAuthDiscovery:
                                  nullable: true
                                  type: boolean
                                chapAuthSession:
                                  nullable: true
                                  type: boolean
                                fsType:
                                  nullable: true
                                  type: string
                                initiatorName:
                                  nullable: true
                                  type: string
                                iqn:
                                  type: string
                                iscsiInterface:
                                  default: default
                                  type: string
                                lun:
                                  format: int32
                                  type: integer
                                portals:
                                  items:
                                    type: string
                                  nullable: true
                                  type: array
                                  x-kubernetes-list-type: atomic
                                readOnly:
                                  nullable: true
                                  type: boolean
                                secretRef:
                                  nullable: true
                                  properties:
                                    name:
                                      nullable: true
                                      type: string
                                  type: object
                                  x-kubernetes-map-type: atomic
                                targetPortal:
                                  type: string
                              required:
                              - iqn
                              - lun
                              - targetPortal
                              type: object
                            name:
                              type: string
                            nfs:
                              nullable: true
                              properties:
                                path:
                                  type: string
                                readOnly:
                                  nullable: true
                                  type: boolean
                                server:
                                  type: string
                              required:
                              - path
                              - server
                              type: object
                            persistentVolumeClaim:
                              nullable: true
                              properties:
                                claimName:
                                  type: string
                                readOnly:
                                  nullable: true
                                  type: boolean
                              required:
                              - claimName
                              type: object
                            photonPersistentDisk:
                              nullable: true
                              properties:
                                fsType:
                                  nullable: true
                                  type: string
                                pdID:
                                  type: string
                              required:
                              - pdID
                              type: object
                            portworxVolume:
                              nullable: true
                              properties:
                                fsType:
                                  nullable: true
                                  type: string
                                readOnly:
                                  nullable: true
                                  type: boolean
                                volumeID:
                                  type: string
                              required:
                              - volumeID
                              type: object
                            projected:
                              nullable: true
                              properties:
                                defaultMode:
                                  format: int32
                                  nullable: true
                                  type: integer
                                defaultUser:
                                  format: int64
                                  nullable: true
                                  type: integer
                                sources:
                                  items:
                                    properties:
                                      clusterTrustBundle:
                                        nullable: true
                                        properties:
                                          labelSelector:
                                            nullable: true
                                            properties:
                                              matchExpressions:
                                                items:
                                                  properties:
                                                    key:
                                                      type: string
                                                    operator:
                                                      type: string
                                                    values:
                                                      items:
                                                        type: string
                                                      nullable: true
                                                      type: array
                                                      x-kubernetes-list-type: atomic
                                                  required:
                                                  - key
                                                  - operator
                                                  type: object
                                                nullable: true
                                                type: array
                                                x-kubernetes-list-type: atomic
                                              matchLabels:
                                                additionalProperties:
                                                  type: string
                                                nullable: true
                                                type: object
                                            type: object
                                            x-kubernetes-map-type: atomic
                                          name:
                                            nullable: true
                                            type: string
                                          optional:
                                            nullable: true
                                            type: boolean
                                          path:
                                            type: string
                                          signerName:
                                            nullable: true
                                            type: string
                                          user:
                                            format: int64
                                            nullable: true
                                            type: integer
                                        required:
                                        - path
                                        type: object
                                      configMap:
                                        nullable: true
                                        properties:
                                          items:
                                            items:
                                              properties:
                                                key:
                                                  type: string
                                                mode:
                                                  format: int32
                                                  nullable: true
                                                  type: integer
                                                path:
                                                  type: string
                                                user:
                                                  format: int64
                                                  nullable: true
                                                  type: integer
                                              required:
                                              - key
                                              - path
                                              type: object
                                            nullable: true
                                            type: array
                                            x-kubernetes-list-type: atomic
                                          name:
                                            nullable: true
                                            type: string
                                          optional:
                                            nullable: true
                                            type: boolean
                                        type: object
                                        x-kubernetes-map-type: atomic
                                      downwardAPI:
                                        nullable: true
                                        properties:
                                          items:
                                            items:
                                              properties:
                                                fieldRef:
                                                  nullable: true
                                                  properties:
                                                    apiVersion:
                                                      nullable: true
                                                      type: string
                                                    fieldPath:
                                                      type: string
                                                  required:
                                                  - fieldPath
                                                  type: object
                                                  x-kubernetes-map-type: atomic
                                                mode:
                                                  format: int32
                                                  nullable: true
                                                  type: integer
                                                path:
                                                  type: string
                                                resourceFieldRef:
                                                  nullable: true
                                                  properties:
                                                    containerName:
                                                      nullable: true
                                                      type: string
                                                    divisor:
                                                      maxItems: 0
                                                      maxProperties: 0
                                                      minItems: 1
                                                      minProperties: 1
                                                      not:
                                                        enum:
                                                        - true
                                                        - false
                                                      nullable: true
                                                      pattern: (a quantity such as
                                                        512Mi or 2Gi for a size, or
                                                        500m or 2 for cpu){0}^[+-]?([0-9]+(\.[0-9]*)?|\.[0-9]+)([KMGTPE]i|[numkMGTPE]|[eE][+-]?[0-9]{1,3})?$
                                                      x-kubernetes-preserve-unknown-fields: true
                                                    resource:
                                                      type: string
                                                  required:
                                                  - resource
                                                  type: object
                                                  x-kubernetes-map-type: atomic
                                                user:
                                                  format: int64
                                                  nullable: true
                                                  type: integer
                                              required:
                                              - path
                                              type: object
                                            nullable: true
                                            type: array
                                            x-kubernetes-list-type: atomic
                                        type: object
                                      podCertificate:
                                        nullable: true
                                        properties:
                                          certificateChainPath:
                                            nullable: true
                                            type: string
                                          credentialBundlePath:
                                            nullable: true
                                            type: string
                                          keyPath:
                                            nullable: true
                                            type: string
                                          keyType:
                                            type: string
                                          maxExpirationSeconds:
                                            format: int32
                                            nullable: true
                                            type: integer
                                          signerName:
                                            type: string
                                          user:
                                            format: int64
                                            nullable: true
                                            type: integer
                                          userAnnotations:
                                            additionalProperties:
                                              type: string
                                            nullable: true
                                            type: object
                                        required:
                                        - keyType
                                        - signerName
                                        type: object
                                      secret:
                                        nullable: true
                                        properties:
                                          items:
                                            items:
                                              properties:
                                                key:
                                                  type: string
                                                mode:
                                                  format: int32
                                                  nullable: true
                                                  type: integer
                                                path:
                                                  type: string
                                                user:
                                                  format: int64
                                                  nullable: true
                                                  type: integer
                                              required:
                                              - key
                                              - path
                                              type: object
                                            nullable: true
                                            type: array
                                            x-kubernetes-list-type: atomic
                                          name:
                                            nullable: true
                                            type: string
                                          optional:
                                            nullable: true
                                            type: boolean
                                        type: object
                                        x-kubernetes-map-type: atomic
                                      serviceAccountToken:
                                        nullable: true
                                        properties:
                                          audience:
                                            nullable: true
                                            type: string
                                          expirationSeconds:
                                            format: int64
                                            nullable: true
                                            type: integer
                                          path:
                                            type: string
                                          user:
                                            format: int64
                                            nullable: true
                                            type: integer
                                        required:
                                        - path
                                        type: object
                                    type: object
                                  nullable: true
                                  type: array
                                  x-kubernetes-list-type: atomic
                              type: object
                            quobyte:
                              nullable: true
                              properties:
                                group:
                                  nullable: true
                                  type: string
                                readOnly:
                                  nullable: true
                                  type: boolean
                                registry:
                                  type: string
                                tenant:
                                  nullable: true
                                  type: string
                                user:
                                  nullable: true
                                  type: string
                                volume:
                                  type: string
                              required:
                              - registry
                              - volume
                              type: object
                            rbd:
                              nullable: true
                              properties:
                                fsType:
                                  nullable: true
                                  type: string
                                image:
                                  type: string
                                keyring:
                                  default: /etc/ceph/keyring
                                  type: string
                                monitors:
                                  items:
                                    type: string
                                  type: array
                                  x-kubernetes-list-type: atomic
                                pool:
                                  default: rbd
                                  type: string
                                readOnly:
                                  nullable: true
                                  type: boolean
                                secretRef:
                                  nullable: true
                                  properties:
                                    name:
                                      nullable: true
                                      type: string
                                  type: object
                                  x-kubernetes-map-type: atomic
                                user:
                                  default: admin
                                  type: string
                              required:
                              - image
                              - monitors
                              type: object
                            scaleIO:
                              nullable: true
                              properties:
                                fsType:
                                  default: xfs
                                  type: string
                                gateway:
                                  type: string
                                protectionDomain:
                                  nullable: true
                                  type: string
                                readOnly:
                                  nullable: true
                                  type: boolean
                                secretRef:
                                  properties:
                                    name:
                                      nullable: true
                                      type: string
                                  type: object
                                  x-kubernetes-map-type: atomic
                                sslEnabled:
                                  nullable: true
                                  type: boolean
                                storageMode:
                                  default: ThinProvisioned
                                  type: string
                                storagePool:
                                  nullable: true
                                  type: string
                                system:
                                  type: string
                                volumeName:
                                  anyOf:
                                  - enum:
                                    - 'a string, such as jobs-volume: put it in quotes
                                      if it is a number or a word like true, yes or
                                      off'
                                  - not:
                                      maxLength: 0
                                      minLength: 1
                                  nullable: true
                                  type: string
                              required:
                              - gateway
                              - secretRef
                              - system
                              type: object
                            secret:
                              nullable: true
                              properties:
                                defaultMode:
                                  format: int32
                                  nullable: true
                                  type: integer
                                defaultUser:
                                  format: int64
                                  nullable: true
                                  type: integer
                                items:
                                  items:
                                    properties:
                                      key:
                                        type: string
                                      mode:
                                        format: int32
                                        nullable: true
                                        type: integer
                                      path:
                                        type: string
                                      user:
                                        format: int64
                                        nullable: true
                                        type: integer
                                    required:
                                    - key
                                    - path
                                    type: object
                                  nullable: true
                                  type: array
                                  x-kubernetes-list-type: atomic
                                optional:
                                  nullable: true
                                  type: boolean
                                secretName:
                                  nullable: true
                                  type: string
                              type: object
                            storageos:
                              nullable: true
                              properties:
                                fsType:
                                  nullable: true
                                  type: string
                                readOnly:
                                  nullable: true
                                  type: boolean
                                secretRef:
                                  nullable: true
                                  properties:
                                    name:
                                      nullable: true
                                      type: string
                                  type: object
                                  x-kubernetes-map-type: atomic
                                volumeName:
                                  anyOf:
                                  - enum:
                                    - 'a string, such as jobs-volume: put it in quotes
                                      if it is a number or a word like true, yes or
                                      off'
                                  - not:
                                      maxLength: 0
                                      minLength: 1
                                  nullable: true
                                  type: string
                                volumeNamespace:
                                  nullable: true
                                  type: string
                              type: object
                            vsphereVolume:
                              nullable: true
                              properties:
                                fsType:
                                  nullable: true
                                  type: string
                                storagePolicyID:
                                  nullable: true
                                  type: string
                                storagePolicyName:
                                  nullable: true
                                  type: string
                                volumePath:
                                  type: string
                              required:
                              - volumePath
                              type: object
                          required:
                          - name
                          type: object
                        nullable: true
                        type: array
                        x-kubernetes-list-map-keys:
                        - name
                        x-kubernetes-list-type: map
                    required:
                    - containers
                    type: object
                type: object
            type: object
            x-kubernetes-validations:
            - message: replicas above 1 need queue.postgres, because a standby must
                be able to read the jobs that the active producer stored
              rule: '!has(self.replicas) || self.replicas <= 1 || has(self.queue.postgres)'
            - message: intake.tls and intake.auth.apiKeysSecretName cannot be changed
                with a memory or ephemeral queue, whose jobs would be lost with the
                producer's pod; create a second Producer, and delete this one when
                its jobs are done
              rule: 'self.?queue.?postgres.hasValue() || self.?queue.?embedded.?volumeClaimTemplate.hasValue()
                || (self.?intake.?auth.?apiKeysSecretName.hasValue() ? oldSelf.?intake.?auth.?apiKeysSecretName.hasValue()
                && self.intake.auth.apiKeysSecretName == oldSelf.intake.auth.apiKeysSecretName
                : !oldSelf.?intake.?auth.?apiKeysSecretName.hasValue()) && (self.?intake.?tls.?secretName.hasValue()
                ? oldSelf.?intake.?tls.?secretName.hasValue() && self.intake.tls.secretName
                == oldSelf.intake.tls.secretName : !oldSelf.?intake.?tls.?secretName.hasValue())'
            - message: intake.auth cannot be used with hostNetwork, which opens the
                admin port to the node; remove one of the fields
              rule: '!self.?intake.?auth.hasValue() || !self.?template.?spec.?hostNetwork.orValue(false)'
            - message: sources need queue.postgres or queue.embedded.volumeClaimTemplate,
                because a source deletes each message that has become a job, and a
                memory or ephemeral queue loses its jobs with the pod
              rule: '!has(self.sources) || self.sources.size() == 0 || self.?queue.?postgres.hasValue()
                || self.?queue.?embedded.?volumeClaimTemplate.hasValue()'
            - message: delivery.deduplicationWindow must be at least 5m with sources,
                because a relay submits its last messages again after a crash
              rule: '!has(self.sources) || self.sources.size() == 0 || !has(self.delivery)
                || !has(self.delivery.deduplicationWindow) || !self.delivery.deduplicationWindow.matches(''^([0-9]{1,6}([.][0-9]{1,9})?(ms|s|m|h))+$'')
                || duration(self.delivery.deduplicationWindow) >= duration(''5m'')'
          status:
            default:
              observedGeneration: -1
            description: State of the Producer as the operator last observed it.
            properties:
              activePod:
                description: Name of the pod that serves the intake. With standbys,
                  it is the pod that holds the Lease.
                type: string
              conditions:
                description: The conditions Ready, Available, Progressing, Degraded,
                  JobsFailing, JobsStuck, LanesServed and Secured.
                items:
                  properties:
                    lastTransitionTime:
                      format: date-time
                      type: string
                    message:
                      maxLength: 32768
                      type: string
                    observedGeneration:
                      format: int64
                      minimum: 0
                      type: integer
                    reason:
                      maxLength: 1024
                      minLength: 1
                      pattern: ^[A-Za-z]([A-Za-z0-9_,:]*[A-Za-z0-9_])?$
                      type: string
                    status:
                      enum:
                      - "True"
                      - "False"
                      - Unknown
                      type: string
                    type:
                      maxLength: 316
                      pattern: ^([a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])$
                      type: string
                  required:
                  - lastTransitionTime
                  - message
                  - reason
                  - status
                  - type
                  type: object
                type: array
                x-kubernetes-list-map-keys:
                - type
                x-kubernetes-list-type: map
              dedicatedLanes:
                description: 'The lanes whose jobs wait while no pool names them.
                  To hand one back, give it `dedicated: false` in spec.lanes.'
                items:
                  description: DedicatedLane is a lane that only a pool which names
                    it may serve.
                  properties:
                    name:
                      description: Name of the lane.
                      type: string
                    pools:
                      description: The pools that named it last.
                      items:
                        type: string
                      type: array
                      x-kubernetes-list-type: atomic
                  required:
                  - name
                  type: object
                type: array
                x-kubernetes-list-map-keys:
                - name
                x-kubernetes-list-type: map
              endpoint:
                description: URL of the intake inside the cluster.
                type: string
              jobs:
                description: Numbers of unfinished jobs, updated at most every 5 seconds.
                  Absent while the producer does not report them to the operator.
                properties:
                  blocked:
                    description: Waiting jobs that cannot start because of delivery.groupConcurrency
                      or their lane's concurrency. Absent if there are none.
                    format: int64
                    type: integer
                  buffered:
                    description: Jobs that are dispatched to a worker and have not
                      started.
                    format: int64
                    type: integer
                  dead:
                    description: Jobs that have used all their attempts, or that a
                      handler declared dead.
                    format: int64
                    type: integer
                  delayed:
                    description: Failed or snoozed jobs that wait for their next run.
                    format: int64
                    type: integer
                  discardedResults:
                    description: Jobs that were confirmed since the producer's start,
                      and whose result was too large or could not be encoded. Absent
                      if there are none.
                    format: int64
                    type: integer
                  running:
                    description: Jobs that are running in a worker's handler.
                    format: int64
                    type: integer
                  scheduled:
                    description: Jobs that are scheduled for a later time. Absent
                      if there are none.
                    format: int64
                    type: integer
                  waiting:
                    description: Jobs that are due and have not been dispatched to
                      a worker.
                    format: int64
                    type: integer
                type: object
              observedGeneration:
                description: The metadata.generation that this status describes. It
                  is -1 in a new object, so that tools such as Helm wait for the operator.
                format: int64
                type: integer
              sources:
                description: The state of each source in spec.sources. The counts
                  are updated at most every 5 seconds. Absent while the spec is invalid.
                items:
                  description: SourceStatus is the state of one source.
                  properties:
                    lastTransitionTime:
                      description: When the state last changed.
                      format: date-time
                      type: string
                    message:
                      description: The cause of the state, for people. It never has
                        a password.
                      type: string
                    name:
                      description: Name of the source in spec.sources.
                      type: string
                    setAside:
                      description: 'Messages that were refused, and are kept for you
                        to correct or delete: in an outbox''s table, in RabbitMQ''s
                        queue `NAME.set-aside`, or in SQS''s dead-letter queue. The
                        count stops at 100,000. Absent while the relay cannot count
                        them.'
                      format: int64
                      type: integer
                    state:
                      description: '`Working` means that the relay passes on each
                        message as it comes. Messages wait in the source while the
                        state is `Starting`, `ProducerFull` or `Failing`. `Unknown`
                        means that the relay runs, but does not answer the operator.'
                      type: string
                    waiting:
                      description: Messages in the source that have not become jobs
                        yet. The count stops at 100,000. Absent while the relay cannot
                        count them.
                      format: int64
                      type: integer
                  required:
                  - name
                  - state
                  type: object
                type: array
                x-kubernetes-list-map-keys:
                - name
                x-kubernetes-list-type: map
              transport:
                description: The transport with which new pods are created.
                type: string
            type: object
        required:
        - spec
        type: object
        x-kubernetes-validations:
        - message: metadata.name must be at most 40 lower-case letters, digits or
            dashes and begin with a letter, such as mail-jobs, because Services get
            their names from it
          rule: self.metadata.name.size() <= 40 && self.metadata.name.matches('^[a-z]([-a-z0-9]*[a-z0-9])?$')
        - message: spec.security.transport cannot be changed with a memory or ephemeral
            queue, whose jobs would be lost with the producer's pod; create a second
            Producer, and delete this one when its jobs are done
          rule: 'self.?spec.?queue.?postgres.hasValue() || self.?spec.?queue.?embedded.?volumeClaimTemplate.hasValue()
            || (self.?spec.?security.?transport.orValue(''MutualTLS'') == ''Plain''
            ? oldSelf.?spec.?security.?transport.orValue(''MutualTLS'') == ''Plain''
            || oldSelf.?status.?transport.orValue(''Plain'') == ''Plain'' : oldSelf.?spec.?security.?transport.orValue(''MutualTLS'')
            != ''Plain'' || oldSelf.?status.?transport.orValue(''Plain'') != ''Plain'')'
    served: true
    storage: true
    subresources:
      status: {}
