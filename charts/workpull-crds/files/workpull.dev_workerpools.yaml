---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    controller-gen.kubebuilder.io/version: v0.23.0
  name: workerpools.workpull.dev
spec:
  group: workpull.dev
  names:
    categories:
    - workpull
    - all
    kind: WorkerPool
    listKind: WorkerPoolList
    plural: workerpools
    shortNames:
    - wp
    singular: workerpool
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - jsonPath: .spec.producerRef.name
      name: Producer
      type: string
    - jsonPath: .status.desiredReplicas
      name: Desired
      type: integer
    - jsonPath: .status.readyReplicas
      name: Ready
      type: integer
    - jsonPath: .status.busyReplicas
      name: Busy
      type: integer
    - jsonPath: .status.idleReplicas
      name: Idle
      type: integer
    - jsonPath: .status.lastDecision.limitedBy
      name: Limited By
      type: string
    - jsonPath: .status.updatedReplicas
      name: Updated
      type: integer
    - jsonPath: .status.startingReplicas
      name: Starting
      priority: 1
      type: integer
    - jsonPath: .status.retiringReplicas
      name: Retiring
      priority: 1
      type: integer
    - jsonPath: .status.terminatingReplicas
      name: Terminating
      priority: 1
      type: integer
    - jsonPath: .status.failedReplicas
      name: Failed
      priority: 1
      type: integer
    - jsonPath: .status.template.state
      name: Template
      priority: 1
      type: string
    - jsonPath: .status.conditions[?(@.type=="Available")].status
      name: Available
      type: string
    - jsonPath: .status.conditions[?(@.type=="Ready")].reason
      name: Reason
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
        description: WorkerPool is a set of identical worker pods that run the jobs
          of one Producer.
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
            description: Desired state of the WorkerPool.
            properties:
              autoscaling:
                anyOf:
                - enum:
                  - 'a map, such as autoscaling: {minReplicas: 0, maxReplicas: 10}'
                - not:
                    maxProperties: 0
                    minProperties: 1
                description: 'Lets the operator set the number of workers from the
                  Producer''s jobs, such as `autoscaling: {minReplicas: 0, maxReplicas:
                  10}`. If unset, the pool has spec.replicas workers.'
                nullable: true
                properties:
                  behavior:
                    anyOf:
                    - enum:
                      - 'a map, such as behavior: {scaleDown: {stabilizationWindowSeconds:
                        300}}'
                    - not:
                        maxProperties: 0
                        minProperties: 1
                    description: Limits how fast the number of workers changes. It
                      has the fields of a HorizontalPodAutoscaler's behavior, except
                      tolerance. By default there is no limit and no stabilization.
                    nullable: true
                    properties:
                      scaleDown:
                        anyOf:
                        - enum:
                          - 'a map, such as scaleDown: {stabilizationWindowSeconds:
                            300}'
                        - not:
                            maxProperties: 0
                            minProperties: 1
                        description: Limits how fast workers are removed. idleTimeoutSeconds
                          applies too.
                        nullable: true
                        properties:
                          policies:
                            anyOf:
                            - enum:
                              - 'a list, such as policies: [{type: Percent, value:
                                50, periodSeconds: 60}]'
                            - not:
                                maxItems: 0
                                minItems: 1
                            description: Limits on the change within a period. Without
                              policies there is no limit.
                            items:
                              anyOf:
                              - enum:
                                - 'a map, such as {type: Percent, value: 50, periodSeconds:
                                  60}'
                              - not:
                                  maxProperties: 0
                                  minProperties: 1
                              description: ScalingPolicy limits the change of the
                                number of workers within a period.
                              properties:
                                periodSeconds:
                                  anyOf:
                                  - enum:
                                    - a whole number of seconds without a unit or
                                      quotes, such as 300
                                  - multipleOf: 1
                                    not:
                                      maximum: 0
                                      minimum: 1
                                  description: Length of the period.
                                  format: int32
                                  type: integer
                                  x-kubernetes-validations:
                                  - message: periodSeconds must be between 1 and 1800
                                      seconds
                                    rule: self >= 1 && self <= 1800
                                type:
                                  description: 'Unit of the value: a number of workers
                                    (Pods), or a percentage of the workers at the
                                    start of the period (Percent).'
                                  enum:
                                  - Pods
                                  - Percent
                                  type: string
                                value:
                                  anyOf:
                                  - enum:
                                    - a whole number without a unit or quotes, such
                                      as 50
                                  - multipleOf: 1
                                    not:
                                      maximum: 0
                                      minimum: 1
                                  description: Maximum change within the period.
                                  format: int32
                                  type: integer
                                  x-kubernetes-validations:
                                  - message: the value of a policy must be at least
                                      1
                                    rule: self >= 1
                              required:
                              - periodSeconds
                              - type
                              - value
                              type: object
                            maxItems: 20
                            nullable: true
                            type: array
                            x-kubernetes-list-type: atomic
                          selectPolicy:
                            description: Which of several policies applies. Max selects
                              the policy that allows the largest change, and Min the
                              smallest. Disabled turns off scaling in this direction.
                              Defaults to Max.
                            enum:
                            - Max
                            - Min
                            - Disabled
                            type: string
                          stabilizationWindowSeconds:
                            anyOf:
                            - enum:
                              - a whole number of seconds without a unit or quotes,
                                such as 300
                            - multipleOf: 1
                              not:
                                maximum: 0
                                minimum: 1
                            description: How long a change in this direction must
                              have been needed before the number of workers changes.
                              Defaults to 0.
                            format: int32
                            nullable: true
                            type: integer
                            x-kubernetes-validations:
                            - message: stabilizationWindowSeconds must be between
                                0 and 3600 seconds
                              rule: self >= 0 && self <= 3600
                        type: object
                      scaleUp:
                        anyOf:
                        - enum:
                          - 'a map, such as scaleUp: {policies: [{type: Pods, value:
                            4, periodSeconds: 60}]}'
                        - not:
                            maxProperties: 0
                            minProperties: 1
                        description: Limits how fast workers are added.
                        nullable: true
                        properties:
                          policies:
                            anyOf:
                            - enum:
                              - 'a list, such as policies: [{type: Percent, value:
                                50, periodSeconds: 60}]'
                            - not:
                                maxItems: 0
                                minItems: 1
                            description: Limits on the change within a period. Without
                              policies there is no limit.
                            items:
                              anyOf:
                              - enum:
                                - 'a map, such as {type: Percent, value: 50, periodSeconds:
                                  60}'
                              - not:
                                  maxProperties: 0
                                  minProperties: 1
                              description: ScalingPolicy limits the change of the
                                number of workers within a period.
                              properties:
                                periodSeconds:
                                  anyOf:
                                  - enum:
                                    - a whole number of seconds without a unit or
                                      quotes, such as 300
                                  - multipleOf: 1
                                    not:
                                      maximum: 0
                                      minimum: 1
                                  description: Length of the period.
                                  format: int32
                                  type: integer
                                  x-kubernetes-validations:
                                  - message: periodSeconds must be between 1 and 1800
                                      seconds
                                    rule: self >= 1 && self <= 1800
                                type:
                                  description: 'Unit of the value: a number of workers
                                    (Pods), or a percentage of the workers at the
                                    start of the period (Percent).'
                                  enum:
                                  - Pods
                                  - Percent
                                  type: string
                                value:
                                  anyOf:
                                  - enum:
                                    - a whole number without a unit or quotes, such
                                      as 50
                                  - multipleOf: 1
                                    not:
                                      maximum: 0
                                      minimum: 1
                                  description: Maximum change within the period.
                                  format: int32
                                  type: integer
                                  x-kubernetes-validations:
                                  - message: the value of a policy must be at least
                                      1
                                    rule: self >= 1
                              required:
                              - periodSeconds
                              - type
                              - value
                              type: object
                            maxItems: 20
                            nullable: true
                            type: array
                            x-kubernetes-list-type: atomic
                          selectPolicy:
                            description: Which of several policies applies. Max selects
                              the policy that allows the largest change, and Min the
                              smallest. Disabled turns off scaling in this direction.
                              Defaults to Max.
                            enum:
                            - Max
                            - Min
                            - Disabled
                            type: string
                          stabilizationWindowSeconds:
                            anyOf:
                            - enum:
                              - a whole number of seconds without a unit or quotes,
                                such as 300
                            - multipleOf: 1
                              not:
                                maximum: 0
                                minimum: 1
                            description: How long a change in this direction must
                              have been needed before the number of workers changes.
                              Defaults to 0.
                            format: int32
                            nullable: true
                            type: integer
                            x-kubernetes-validations:
                            - message: stabilizationWindowSeconds must be between
                                0 and 3600 seconds
                              rule: self >= 0 && self <= 3600
                        type: object
                    type: object
                  idleTimeoutSeconds:
                    anyOf:
                    - enum:
                      - a whole number of seconds without a unit or quotes, such as
                        300
                    - multipleOf: 1
                      not:
                        maximum: 0
                        minimum: 1
                    description: |-
                      How long surplus workers are kept before they are removed. Without it, they are kept for 60 seconds, and the operator keeps those of the usual load for up to 20 minutes if pods take longer to start than jobs take to run.

                      If this is shorter than the time between two jobs, a pod is created and deleted for each job.
                    format: int32
                    nullable: true
                    type: integer
                    x-kubernetes-validations:
                    - message: autoscaling.idleTimeoutSeconds must be between 0 and
                        86400 seconds
                      rule: self >= 0 && self <= 86400
                  maxReplicas:
                    anyOf:
                    - enum:
                      - a whole number without a unit or quotes, such as 3
                    - multipleOf: 1
                      not:
                        maximum: 0
                        minimum: 1
                    description: |-
                      Maximum number of workers. The pool can have more pods during a rollout (see maxSurge), and while workers finish their jobs on a node that they must leave.

                      When you lower it, busy workers finish their jobs before they are removed.
                    format: int32
                    type: integer
                    x-kubernetes-validations:
                    - message: autoscaling.maxReplicas must be between 0 and 1000
                      rule: self >= 0 && self <= 1000
                  minReplicas:
                    anyOf:
                    - enum:
                      - a whole number without a unit or quotes, such as 3
                    - multipleOf: 1
                      not:
                        maximum: 0
                        minimum: 1
                    default: 0
                    description: Minimum number of workers, even without jobs. With
                      0, the first job starts the first worker. The minimum must not
                      exceed maxReplicas.
                    format: int32
                    type: integer
                    x-kubernetes-validations:
                    - message: autoscaling.minReplicas must be between 0 and 1000
                      rule: self >= 0 && self <= 1000
                  schedules:
                    anyOf:
                    - enum:
                      - 'a list, such as schedules: [{name: day, start: ''0 8 * *
                        *'', end: ''0 20 * * *'', minReplicas: 2}]'
                    - not:
                        maxItems: 0
                        minItems: 1
                    description: Schedules that override minReplicas, maxReplicas
                      or both, from each start to the next end. If several are active,
                      the largest minReplicas and the largest maxReplicas apply.
                    items:
                      anyOf:
                      - enum:
                        - 'a map, such as {name: day, start: ''0 8 * * *'', end: ''0
                          20 * * *'', minReplicas: 2}'
                      - not:
                          maxProperties: 0
                          minProperties: 1
                      description: ScalingSchedule replaces minReplicas, maxReplicas
                        or both, from each start to the next end.
                      properties:
                        end:
                          anyOf:
                          - enum:
                            - 'a string, such as ''0 20 * * 1-5'': put it in quotes
                              if it is a number or a word like true, yes or off'
                          - not:
                              maxLength: 0
                              minLength: 1
                          description: When the schedule becomes inactive, as a cron
                            expression like `start`.
                          maxLength: 100
                          type: string
                          x-kubernetes-validations:
                          - message: end must be a cron expression of minute, hour,
                              day of the month, month, and day of the week, with values
                              and steps that fit their fields, such as 0 20 * * 1-5
                            rule: self.matches('^(?i)[[:space:]]*(@(hourly|daily|midnight|weekly|monthly|yearly|annually)|(([*?]|([0-5]?[0-9])(-([0-5]?[0-9]))?)(/0*([1-9]|[1-5][0-9]|60))?)(,(([*?]|([0-5]?[0-9])(-([0-5]?[0-9]))?)(/0*([1-9]|[1-5][0-9]|60))?))*[[:space:]]+(([*?]|([01]?[0-9]|2[0-3])(-([01]?[0-9]|2[0-3]))?)(/0*([1-9]|1[0-9]|2[0-4]))?)(,(([*?]|([01]?[0-9]|2[0-3])(-([01]?[0-9]|2[0-3]))?)(/0*([1-9]|1[0-9]|2[0-4]))?))*[[:space:]]+(([*?]|(0?[1-9]|[12][0-9]|3[01])(-(0?[1-9]|[12][0-9]|3[01]))?)(/0*([1-9]|[12][0-9]|30))?|l(w|-[0-9]+)?|[0-9]+w)(,(([*?]|(0?[1-9]|[12][0-9]|3[01])(-(0?[1-9]|[12][0-9]|3[01]))?)(/0*([1-9]|[12][0-9]|30))?|l(w|-[0-9]+)?|[0-9]+w))*[[:space:]]+(([*?]|(0?[1-9]|1[0-2]|(jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)[a-z]*)(-(0?[1-9]|1[0-2]|(jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)[a-z]*))?)(/0*([1-9]|1[0-2]))?)(,(([*?]|(0?[1-9]|1[0-2]|(jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)[a-z]*)(-(0?[1-9]|1[0-2]|(jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)[a-z]*))?)(/0*([1-9]|1[0-2]))?))*[[:space:]]+(([*?]|(0?[0-7]|(sun|mon|tue|wed|thu|fri|sat)[a-z]*)(-(0?[0-7]|(sun|mon|tue|wed|thu|fri|sat)[a-z]*))?)(/0*([1-7]))?|(0?[0-7]|(sun|mon|tue|wed|thu|fri|sat)[a-z]*)(#[1-5l]|l))(,(([*?]|(0?[0-7]|(sun|mon|tue|wed|thu|fri|sat)[a-z]*)(-(0?[0-7]|(sun|mon|tue|wed|thu|fri|sat)[a-z]*))?)(/0*([1-7]))?|(0?[0-7]|(sun|mon|tue|wed|thu|fri|sat)[a-z]*)(#[1-5l]|l)))*)[[:space:]]*$')
                        maxReplicas:
                          anyOf:
                          - enum:
                            - a whole number without a unit or quotes, such as 3
                          - multipleOf: 1
                            not:
                              maximum: 0
                              minimum: 1
                          description: Overrides autoscaling.maxReplicas.
                          format: int32
                          nullable: true
                          type: integer
                          x-kubernetes-validations:
                          - message: maxReplicas of a schedule must be between 0 and
                              1000
                            rule: self >= 0 && self <= 1000
                        minReplicas:
                          anyOf:
                          - enum:
                            - a whole number without a unit or quotes, such as 3
                          - multipleOf: 1
                            not:
                              maximum: 0
                              minimum: 1
                          description: Overrides autoscaling.minReplicas. If it is
                            above the maxReplicas in effect, the maximum applies.
                            It must not exceed this schedule's maxReplicas.
                          format: int32
                          nullable: true
                          type: integer
                          x-kubernetes-validations:
                          - message: minReplicas of a schedule must be between 0 and
                              1000
                            rule: self >= 0 && self <= 1000
                        name:
                          anyOf:
                          - enum:
                            - 'a string, such as office-hours: put it in quotes if
                              it is a number or a word like true, yes or off'
                          - not:
                              maxLength: 0
                              minLength: 1
                          description: Name of the schedule, unique within the pool.
                          maxLength: 63
                          type: string
                          x-kubernetes-validations:
                          - message: the name of a schedule must be lower-case letters,
                              digits or dashes, such as office-hours
                            rule: self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?$')
                        start:
                          anyOf:
                          - enum:
                            - 'a string, such as ''0 8 * * 1-5'': put it in quotes
                              if it is a number or a word like true, yes or off'
                          - not:
                              maxLength: 0
                              minLength: 1
                          description: 'When the schedule becomes active, as a cron
                            expression: minute, hour, day of the month, month, and
                            day of the week. For example, "0 8 * * 1-5" is 08:00 from
                            Monday to Friday.'
                          maxLength: 100
                          type: string
                          x-kubernetes-validations:
                          - message: start must be a cron expression of minute, hour,
                              day of the month, month, and day of the week, with values
                              and steps that fit their fields, such as 0 8 * * 1-5
                            rule: self.matches('^(?i)[[:space:]]*(@(hourly|daily|midnight|weekly|monthly|yearly|annually)|(([*?]|([0-5]?[0-9])(-([0-5]?[0-9]))?)(/0*([1-9]|[1-5][0-9]|60))?)(,(([*?]|([0-5]?[0-9])(-([0-5]?[0-9]))?)(/0*([1-9]|[1-5][0-9]|60))?))*[[:space:]]+(([*?]|([01]?[0-9]|2[0-3])(-([01]?[0-9]|2[0-3]))?)(/0*([1-9]|1[0-9]|2[0-4]))?)(,(([*?]|([01]?[0-9]|2[0-3])(-([01]?[0-9]|2[0-3]))?)(/0*([1-9]|1[0-9]|2[0-4]))?))*[[:space:]]+(([*?]|(0?[1-9]|[12][0-9]|3[01])(-(0?[1-9]|[12][0-9]|3[01]))?)(/0*([1-9]|[12][0-9]|30))?|l(w|-[0-9]+)?|[0-9]+w)(,(([*?]|(0?[1-9]|[12][0-9]|3[01])(-(0?[1-9]|[12][0-9]|3[01]))?)(/0*([1-9]|[12][0-9]|30))?|l(w|-[0-9]+)?|[0-9]+w))*[[:space:]]+(([*?]|(0?[1-9]|1[0-2]|(jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)[a-z]*)(-(0?[1-9]|1[0-2]|(jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)[a-z]*))?)(/0*([1-9]|1[0-2]))?)(,(([*?]|(0?[1-9]|1[0-2]|(jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)[a-z]*)(-(0?[1-9]|1[0-2]|(jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)[a-z]*))?)(/0*([1-9]|1[0-2]))?))*[[:space:]]+(([*?]|(0?[0-7]|(sun|mon|tue|wed|thu|fri|sat)[a-z]*)(-(0?[0-7]|(sun|mon|tue|wed|thu|fri|sat)[a-z]*))?)(/0*([1-7]))?|(0?[0-7]|(sun|mon|tue|wed|thu|fri|sat)[a-z]*)(#[1-5l]|l))(,(([*?]|(0?[0-7]|(sun|mon|tue|wed|thu|fri|sat)[a-z]*)(-(0?[0-7]|(sun|mon|tue|wed|thu|fri|sat)[a-z]*))?)(/0*([1-7]))?|(0?[0-7]|(sun|mon|tue|wed|thu|fri|sat)[a-z]*)(#[1-5l]|l)))*)[[:space:]]*$')
                        timeZone:
                          anyOf:
                          - enum:
                            - 'a string, such as Europe/Paris: put it in quotes if
                              it is a number or a word like true, yes or off'
                          - not:
                              maxLength: 0
                              minLength: 1
                          description: 'Time zone of `start` and `end`: a name from
                            the IANA time zone database, such as Europe/Paris. Defaults
                            to UTC.'
                          maxLength: 64
                          nullable: true
                          type: string
                          x-kubernetes-validations:
                          - message: timeZone must be a name of the IANA time zone
                              database, such as Europe/Paris
                            rule: self != 'Local' && !self.contains(':') && timestamp('2000-01-01T00:00:00Z').getFullYear(self)
                              > 0
                      required:
                      - end
                      - name
                      - start
                      type: object
                      x-kubernetes-validations:
                      - message: a schedule must set minReplicas, maxReplicas or both
                        rule: has(self.minReplicas) || has(self.maxReplicas)
                      - message: minReplicas of a schedule must not be greater than
                          its maxReplicas
                        rule: '!has(self.minReplicas) || !has(self.maxReplicas) ||
                          self.minReplicas <= self.maxReplicas'
                    maxItems: 20
                    nullable: true
                    type: array
                    x-kubernetes-list-map-keys:
                    - name
                    x-kubernetes-list-type: map
                  spareReplicas:
                    anyOf:
                    - enum:
                      - a whole number without a unit or quotes, such as 3
                    - multipleOf: 1
                      not:
                        maximum: 0
                        minimum: 1
                    description: Number of additional idle workers to keep while the
                      Producer has jobs, so that new jobs do not wait for a pod. They
                      are removed with the other workers, so the pool still scales
                      to zero. They count towards maxReplicas. Defaults to 0.
                    format: int32
                    nullable: true
                    type: integer
                    x-kubernetes-validations:
                    - message: autoscaling.spareReplicas must be between 0 and 1000
                      rule: self >= 0 && self <= 1000
                  targetDrainSeconds:
                    anyOf:
                    - enum:
                      - a whole number of seconds without a unit or quotes, such as
                        300
                    - multipleOf: 1
                      not:
                        maximum: 0
                        minimum: 1
                    description: |-
                      Time in which the waiting jobs should be finished. A lower value creates more workers. Not used with targetJobsPerSlot. Defaults to 30.

                      The operator measures how long jobs take. Until the first job has finished, it plans enough workers to run all jobs at once. It adds workers if a job would wait for longer than this time plus the start of a pod.
                    format: int32
                    nullable: true
                    type: integer
                    x-kubernetes-validations:
                    - message: autoscaling.targetDrainSeconds must be between 1 and
                        86400 seconds
                      rule: self >= 1 && self <= 86400
                  targetJobsPerSlot:
                    anyOf:
                    - enum:
                      - a whole number without a unit or quotes, such as 3
                    - multipleOf: 1
                      not:
                        maximum: 0
                        minimum: 1
                    description: Target number of jobs, waiting or running, for each
                      slot. A worker has worker.concurrency slots. Set it instead
                      of targetDrainSeconds if the number of workers should not depend
                      on how long jobs take.
                    format: int32
                    nullable: true
                    type: integer
                    x-kubernetes-validations:
                    - message: autoscaling.targetJobsPerSlot must be between 1 and
                        100000 jobs
                      rule: self >= 1 && self <= 100000
                required:
                - maxReplicas
                type: object
                x-kubernetes-validations:
                - message: autoscaling.minReplicas must not be greater than autoscaling.maxReplicas
                  rule: '!has(self.minReplicas) || self.minReplicas <= self.maxReplicas'
                - message: set either autoscaling.targetDrainSeconds or autoscaling.targetJobsPerSlot,
                    and remove the other
                  rule: '!has(self.targetDrainSeconds) || !has(self.targetJobsPerSlot)'
              budget:
                anyOf:
                - enum:
                  - 'a map, such as budget: {name: gpus}'
                - not:
                    maxProperties: 0
                    minProperties: 1
                description: 'Shares a limit, such as a number of GPUs, with pools
                  of this and other Producers: `budget: {name: gpus}`. It needs spec.autoscaling.
                  The budget can keep the pool below the number of workers that its
                  jobs need.'
                nullable: true
                properties:
                  name:
                    anyOf:
                    - enum:
                      - 'a string, such as gpus: put it in quotes if it is a number
                        or a word like true, yes or off'
                    - not:
                        maxLength: 0
                        minLength: 1
                    description: Name of the WorkerBudget, which must be in the same
                      namespace. While it does not exist, the pool gets no new pods.
                    maxLength: 253
                    type: string
                    x-kubernetes-validations:
                    - message: budget.name must be the lower-case name of a WorkerBudget
                        in the same namespace, such as gpus, without a namespace or
                        a kind
                      rule: self.matches('^[a-z0-9]([-a-z0-9]{0,48}[a-z0-9])?$')
                  share:
                    anyOf:
                    - enum:
                      - a whole number without a unit or quotes, such as 2
                    - multipleOf: 1
                      not:
                        maximum: 0
                        minimum: 1
                    default: 1
                    description: Weight of the pool when the pools need more than
                      the limit. A pool with share 2 gets twice as much of the resource
                      as a pool with share 1. When pools have to take turns, its turns
                      are twice as long.
                    format: int32
                    type: integer
                    x-kubernetes-validations:
                    - message: budget.share must be between 1 and 1000
                      rule: self >= 1 && self <= 1000
                required:
                - name
                type: object
              drain:
                anyOf:
                - enum:
                  - 'a map, such as drain: {timeout: 30s}'
                - not:
                    maxProperties: 0
                    minProperties: 1
                default: {}
                description: How a worker shuts down when its pod is deleted or evicted.
                properties:
                  timeout:
                    anyOf:
                    - enum:
                      - a duration with the unit ms, s, m or h, such as 30s
                    - not:
                        maxLength: 0
                        minLength: 1
                    description: How long running jobs may continue after the pod
                      is deleted or evicted, such as `30s` or `10m`. The pod's grace
                      period is this plus 5 s, or that of the template if it is longer.
                      A longer one in the template is refused if it exceeds 30 s.
                      A worker exits as soon as its jobs have ended. A change replaces
                      the pods. Defaults to 1h, or to the jobTimeout of the Producer
                      or of the pool's lanes, or the template's grace period if one
                      of those is longer.
                    maxLength: 20
                    nullable: true
                    type: string
                    x-kubernetes-validations:
                    - message: drain.timeout must be a duration between 0s and 24h,
                        such as 30s or 10m
                      rule: self.matches('^([0-9]{1,6}([.][0-9]{1,9})?(ms|s|m|h))+$')
                        && duration(self) <= duration('24h')
                type: object
              eviction:
                anyOf:
                - enum:
                  - 'a map, such as eviction: {safe: Never}'
                - not:
                    maxProperties: 0
                    minProperties: 1
                description: Whether node autoscalers and node drains may evict workers.
                nullable: true
                properties:
                  safe:
                    description: 'Always lets node autoscalers and node drains evict
                      any worker. OnUpgrade lets node drains evict any worker, and
                      node autoscalers only idle workers. Never refuses evictions
                      with a PodDisruptionBudget: workers on a cordoned node are deleted
                      when they have finished their jobs. A change applies to existing
                      pods and restarts none. Defaults to OnUpgrade, or to Always
                      if drain.timeout is at most 10m. Without drain.timeout, it is
                      also Always on GKE Autopilot, and for a template that selects
                      GKE''s Spot nodes.'
                    enum:
                    - Always
                    - OnUpgrade
                    - Never
                    type: string
                type: object
              lanes:
                anyOf:
                - enum:
                  - 'a list, such as lanes: [{name: pages, kinds: [ocr]}] in a Producer,
                    or [pages] in a WorkerPool'
                - not:
                    maxItems: 0
                    minItems: 1
                description: Names of the Producer's lanes that this pool serves,
                  such as `[pages]`. The pool gets only their jobs, and scales on
                  them alone. The lists of two pools must be equal or disjoint. If
                  unset, the pool serves every lane that is not dedicated, which a
                  lane becomes when a pool names it. A change replaces no pod.
                items:
                  anyOf:
                  - enum:
                    - 'a string, such as {name: pages, kinds: [ocr]} in a Producer,
                      or pages in a WorkerPool: put it in quotes if it is a number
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
              minReadySeconds:
                anyOf:
                - enum:
                  - a whole number of seconds without a unit or quotes, such as 300
                - multipleOf: 1
                  not:
                    maximum: 0
                    minimum: 1
                description: How long a new worker must be ready before a rollout
                  retires an old worker for it. Defaults to 0.
                format: int32
                nullable: true
                type: integer
                x-kubernetes-validations:
                - message: minReadySeconds must be between 0 and 86400 seconds
                  rule: self >= 0 && self <= 86400
              paused:
                anyOf:
                - enum:
                  - true or false, without quotes
                - enum:
                  - true
                  - false
                description: 'Holds rollouts: a change of the template reaches no
                  worker until this is false again. New pods are created from the
                  template that was rolled out last. Workers keep running jobs. To
                  stop that, use spec.suspend.'
                nullable: true
                type: boolean
              producerRef:
                anyOf:
                - enum:
                  - 'a map, such as producerRef: {name: jobs}'
                - not:
                    maxProperties: 0
                    minProperties: 1
                description: 'The Producer whose jobs the workers run, such as `producerRef:
                  {name: mails}`. It must be in the same namespace, and cannot be
                  changed later.'
                properties:
                  name:
                    anyOf:
                    - enum:
                      - 'a string, such as jobs: put it in quotes if it is a number
                        or a word like true, yes or off'
                    - not:
                        maxLength: 0
                        minLength: 1
                    description: Name of the Producer.
                    maxLength: 253
                    type: string
                    x-kubernetes-validations:
                    - message: producerRef.name must be the name of a Producer, 1
                        to 40 characters
                      rule: self.size() >= 1 && self.size() <= 40
                    - message: producerRef.name must be the lower-case name of a Producer
                        in the same namespace, such as jobs, without a namespace or
                        a kind
                      optionalOldSelf: true
                      rule: oldSelf.hasValue() || self.matches('^[a-z]([-a-z0-9]{0,38}[a-z0-9])?$')
                required:
                - name
                type: object
                x-kubernetes-validations:
                - message: producerRef is immutable; create another WorkerPool for
                    the other Producer
                  rule: self == oldSelf
              progressDeadlineSeconds:
                anyOf:
                - enum:
                  - a whole number of seconds without a unit or quotes, such as 300
                - multipleOf: 1
                  not:
                    maximum: 0
                    minimum: 1
                default: 600
                description: How long a rollout may wait for a new worker before the
                  pool reports ProgressDeadlineExceeded. The time in which old workers
                  finish their jobs does not count. The deadline must be greater than
                  minReadySeconds.
                format: int32
                type: integer
                x-kubernetes-validations:
                - message: progressDeadlineSeconds must be between 1 and 86400 seconds
                  rule: self >= 1 && self <= 86400
              recycle:
                anyOf:
                - enum:
                  - 'a map, such as recycle: {maxAge: 24h}'
                - not:
                    maxProperties: 0
                    minProperties: 1
                description: Replaces workers after a time or a number of jobs, for
                  example because they leak memory. They are replaced as in a rollout,
                  and finish their jobs first.
                nullable: true
                properties:
                  maxAge:
                    anyOf:
                    - enum:
                      - a duration with the unit ms, s, m or h, such as 24h
                    - not:
                        maxLength: 0
                        minLength: 1
                    description: Age of the pod at which a worker is replaced, such
                      as `24h`. It must be longer than a worker takes to start.
                    maxLength: 20
                    nullable: true
                    type: string
                    x-kubernetes-validations:
                    - message: recycle.maxAge must be a duration between 1m and 8760h,
                        such as 24h
                      rule: self.matches('^([0-9]{1,6}([.][0-9]{1,9})?(ms|s|m|h))+$')
                        && duration(self) >= duration('1m') && duration(self) <= duration('8760h')
                  maxJobs:
                    anyOf:
                    - enum:
                      - a whole number without a unit or quotes, such as 1000
                    - multipleOf: 1
                      not:
                        maximum: 0
                        minimum: 1
                    description: |-
                      Number of jobs after which a worker is replaced, including failed and snoozed jobs. It counts from the start of the worker process.

                      The worker can run a few more jobs before it is replaced.
                    format: int32
                    nullable: true
                    type: integer
                    x-kubernetes-validations:
                    - message: recycle.maxJobs must be between 1 and 1000000000 jobs
                      rule: self >= 1 && self <= 1000000000
                type: object
              replicas:
                anyOf:
                - enum:
                  - a whole number without a unit or quotes, such as 3
                - multipleOf: 1
                  not:
                    maximum: 0
                    minimum: 1
                default: 1
                description: Number of worker pods. You can also set it with `kubectl
                  scale`, or with an autoscaler that uses the scale subresource. With
                  spec.autoscaling the operator writes this field, so leave it out
                  of the manifest.
                format: int32
                type: integer
                x-kubernetes-validations:
                - message: replicas must be between 0 and 1000
                  rule: self >= 0 && self <= 1000
              revisionHistoryLimit:
                anyOf:
                - enum:
                  - a whole number without a unit or quotes, such as 3
                - multipleOf: 1
                  not:
                    maximum: 0
                    minimum: 1
                default: 10
                description: Number of old templates to keep.
                format: int32
                type: integer
                x-kubernetes-validations:
                - message: revisionHistoryLimit must be between 0 and 1000
                  rule: self >= 0 && self <= 1000
              startupDeadlineSeconds:
                anyOf:
                - enum:
                  - a whole number of seconds without a unit or quotes, such as 300
                - multipleOf: 1
                  not:
                    maximum: 0
                    minimum: 1
                default: 600
                description: |-
                  How long a worker may take to become ready, for example to load a model. After that its pod is replaced. The time starts when the pod is scheduled, and again when its container restarts. It does not run while the Producer is unavailable.

                  A worker that stops being ready has the same time to recover, and is then replaced when it has no job.
                format: int32
                type: integer
                x-kubernetes-validations:
                - message: startupDeadlineSeconds must be between 1 and 86400 seconds
                  rule: self >= 1 && self <= 86400
              strategy:
                anyOf:
                - enum:
                  - 'a map, such as strategy: {rollingUpdate: {maxSurge: 25%}}'
                - not:
                    maxProperties: 0
                    minProperties: 1
                description: |-
                  How workers are replaced when spec.template, spec.worker, spec.drain or spec.weight changes.

                  Old workers get no more jobs, and are deleted when the producer confirms that they have finished.
                nullable: true
                properties:
                  rollingUpdate:
                    anyOf:
                    - enum:
                      - 'a map, such as rollingUpdate: {maxSurge: 25%, maxUnavailable:
                        0}'
                    - not:
                        maxProperties: 0
                        minProperties: 1
                    description: Limits how many workers are replaced at once. As
                      in a Deployment, each limit is a number of workers or a percentage
                      of the desired number.
                    nullable: true
                    properties:
                      maxSurge:
                        anyOf:
                        - type: integer
                        - type: string
                        description: Maximum number of pods above the desired number
                          of workers. Old workers that are finishing their jobs count.
                          A percentage is rounded up. This field and maxUnavailable
                          cannot both be 0. Defaults to 25%.
                        maximum: 2147483647
                        minimum: -2147483648
                        nullable: true
                        oneOf:
                        - enum:
                          - a whole number or a string, such as 1 or 25%
                        - maxItems: 0
                          maxProperties: 0
                          minItems: 1
                          minProperties: 1
                          multipleOf: 1
                          not:
                            enum:
                            - true
                            - false
                        x-kubernetes-int-or-string: true
                        x-kubernetes-validations:
                        - message: strategy.rollingUpdate.maxSurge must be a number
                            from 0 to 1000 or a percentage from 0% to 100%, such as
                            1 (without quotes) or 25%
                          rule: 'type(self) == int ? self >= 0 && self <= 1000 : self.matches(''^(100|[0-9]{1,2})%$'')'
                      maxUnavailable:
                        anyOf:
                        - type: integer
                        - type: string
                        description: Maximum number of the desired workers that may
                          be unavailable. Old workers that are finishing their jobs
                          count as unavailable. A percentage is rounded down. Defaults
                          to 0, or to 1 if maxSurge is 0 or the cluster has no room
                          for another pod.
                        maximum: 2147483647
                        minimum: -2147483648
                        nullable: true
                        oneOf:
                        - enum:
                          - a whole number or a string, such as 1 or 25%
                        - maxItems: 0
                          maxProperties: 0
                          minItems: 1
                          minProperties: 1
                          multipleOf: 1
                          not:
                            enum:
                            - true
                            - false
                        x-kubernetes-int-or-string: true
                        x-kubernetes-validations:
                        - message: strategy.rollingUpdate.maxUnavailable must be a
                            number from 0 to 1000 or a percentage from 0% to 100%,
                            such as 1 (without quotes) or 25%
                          rule: 'type(self) == int ? self >= 0 && self <= 1000 : self.matches(''^(100|[0-9]{1,2})%$'')'
                    type: object
                    x-kubernetes-validations:
                    - message: strategy.rollingUpdate.maxSurge and maxUnavailable
                        must not both be 0
                      rule: '!has(self.maxSurge) || !has(self.maxUnavailable) || !string(self.maxSurge).matches(''^0+%?$'')
                        || !string(self.maxUnavailable).matches(''^0+%?$'')'
                  tryTemplate:
                    anyOf:
                    - enum:
                      - true or false, without quotes
                    - enum:
                      - true
                      - false
                    description: |-
                      Starts one worker of a new template even if the pool needs none, and keeps it until it has been ready.

                      The pool is not Ready before that, so Helm 4's `--wait` fails for a broken template even in a pool without jobs.
                    nullable: true
                    type: boolean
                  type:
                    anyOf:
                    - enum:
                      - 'a string, such as RollingUpdate: put it in quotes if it is
                        a number or a word like true, yes or off'
                    - not:
                        maxLength: 0
                        minLength: 1
                    description: The only type is RollingUpdate. The field exists
                      so that you can copy the strategy of a Deployment. Defaults
                      to RollingUpdate.
                    nullable: true
                    type: string
                    x-kubernetes-validations:
                    - message: 'strategy.type must be RollingUpdate; to replace all
                        workers at once, set strategy.rollingUpdate: {maxSurge: 0,
                        maxUnavailable: 100%}'
                      rule: self == 'RollingUpdate'
                type: object
              suspend:
                anyOf:
                - enum:
                  - true or false, without quotes
                - enum:
                  - true
                  - false
                description: Removes all workers, with or without spec.autoscaling.
                  Busy workers finish their jobs first, and the Producer still accepts
                  jobs. `kubectl workpull pause` sets this field, and `kubectl workpull
                  resume` removes it.
                nullable: true
                type: boolean
              template:
                anyOf:
                - enum:
                  - 'a map, such as template: {spec: {containers: [...]}}'
                - not:
                    maxProperties: 0
                    minProperties: 1
                description: |-
                  Template of the worker pods. The container that runs the jobs must be named "worker". A change replaces the pods, which finish their jobs first. The restartPolicy must be absent or Always. With a handler, the worker and the agent must have no preStop hook. With handler.exec, there must be no container `workpull-agent`.

                  The operator adds environment variables, ports and probes to it, or to the agent's container with an http or pull handler. It keeps a serviceAccountName that you set. You can copy the template of a Deployment.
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
                x-kubernetes-validations:
                - message: 'template.spec.containers must have a container named "worker":
                    rename the container that runs the jobs to "worker"'
                  rule: has(self.spec) && self.spec.containers.exists(c, c.name ==
                    'worker')
                - message: template.spec.restartPolicy must be absent or Always, because
                    a worker that exits must be restarted
                  rule: '!has(self.spec) || !has(self.spec.restartPolicy) || self.spec.restartPolicy
                    in ['''', ''Always'']'
              weight:
                anyOf:
                - enum:
                  - a whole number without a unit or quotes, such as 3
                - multipleOf: 1
                  not:
                    maximum: 0
                    minimum: 1
                description: Priority among the pools that serve the same lanes. A
                  pool with a greater weight gets jobs first and grows first. A change
                  replaces the pods. Defaults to 0.
                format: int32
                nullable: true
                type: integer
                x-kubernetes-validations:
                - message: weight must be between 0 and 1000
                  rule: self >= 0 && self <= 1000
              worker:
                anyOf:
                - enum:
                  - 'a map, such as worker: {concurrency: 4}'
                - not:
                    maxProperties: 0
                    minProperties: 1
                default: {}
                description: How each pod connects to the producer and receives jobs.
                properties:
                  concurrency:
                    anyOf:
                    - enum:
                      - a whole number without a unit or quotes, such as 3
                    - multipleOf: 1
                      not:
                        maximum: 0
                        minimum: 1
                    default: 1
                    description: Number of jobs that a pod runs at once, also called
                      its slots. A change replaces the pods.
                    format: int32
                    type: integer
                    x-kubernetes-validations:
                    - message: concurrency must be between 1 and 2000 jobs per pod
                      rule: self >= 1 && self <= 2000
                  flowControlWindow:
                    anyOf:
                    - enum:
                      - a whole number without a unit or quotes, such as 3
                    - multipleOf: 1
                      not:
                        maximum: 0
                        minimum: 1
                    default: 50
                    description: Maximum number of jobs that are dispatched to one
                      slot, including the running job. The others are buffered in
                      the worker. A change replaces the pods.
                    format: int32
                    type: integer
                    x-kubernetes-validations:
                    - message: flowControlWindow must be between 1 and 10000 jobs
                      rule: self >= 1 && self <= 10000
                  handler:
                    anyOf:
                    - enum:
                      - 'a map, such as handler: {http: {port: 8080}}'
                    - not:
                        maxProperties: 0
                        minProperties: 1
                    description: |-
                      How jobs reach a program in any language, such as `handler: {http: {port: 8080}}`. Set exactly one of http, exec and pull. If unset, the program must use the Go SDK. A change replaces the pods.

                      The operator adds an agent to the pod, which pulls the jobs and passes them on.
                    nullable: true
                    properties:
                      exec:
                        anyOf:
                        - enum:
                          - 'a map, such as exec: {command: [python3, job.py]}'
                        - not:
                            maxProperties: 0
                            minProperties: 1
                        description: Runs a command for each job in the container
                          "worker". The exit code decides the outcome.
                        nullable: true
                        properties:
                          command:
                            anyOf:
                            - enum:
                              - 'a list, such as command: [python3, job.py]'
                            - not:
                                maxItems: 0
                                minItems: 1
                            description: |-
                              The program and its arguments, such as `[python3, job.py]`. It gets the job's body on its standard input. It runs without a shell, in place of the image's ENTRYPOINT and CMD, and the container "worker" must have no command or args.

                              Kubernetes replaces `$(NAME)` with the container's variable, and `$$` with `$`.
                            items:
                              anyOf:
                              - enum:
                                - 'a string, such as ''5'': put it in quotes if it
                                  is a number or a word like true, yes or off'
                              - not:
                                  maxLength: 0
                                  minLength: 1
                              maxLength: 32768
                              type: string
                            maxItems: 256
                            type: array
                            x-kubernetes-list-type: atomic
                            x-kubernetes-validations:
                            - message: command must begin with the name of a program,
                                such as [python3, job.py]
                              rule: self.size() > 0 && self[0].size() > 0
                        required:
                        - command
                        type: object
                      http:
                        anyOf:
                        - enum:
                          - 'a map, such as http: {port: 8080, path: /jobs}'
                        - not:
                            maxProperties: 0
                            minProperties: 1
                        description: Posts each job to an HTTP server in the container
                          "worker". The status code of the response decides the outcome.
                        nullable: true
                        properties:
                          confirmOnClose:
                            anyOf:
                            - enum:
                              - true or false, without quotes
                            - enum:
                              - true
                              - false
                            description: Set this for a server that exits after each
                              job and sends neither Content-Length nor a chunked body.
                              A 2xx response then counts as complete when the connection
                              closes, even if the server exits. A crash in the middle
                              of such a response also counts as a success.
                            nullable: true
                            type: boolean
                          exposed:
                            anyOf:
                            - enum:
                              - true or false, without quotes
                            - enum:
                              - true
                              - false
                            description: Lets other pods connect to the server, and
                              so make it run jobs of their own. Without this field,
                              a NetworkPolicy closes all ports of the pod but Workpull's.
                              If the operator can still connect to the server, a new
                              template fails.
                            nullable: true
                            type: boolean
                          failOn:
                            anyOf:
                            - enum:
                              - 'a map, such as failOn: {field: status, value: failed}'
                            - not:
                                maxProperties: 0
                                minProperties: 1
                            description: 'Fails the attempt if the JSON body of a
                              2xx response reports a failure, such as `{field: status,
                              value: failed}`.'
                            nullable: true
                            properties:
                              field:
                                anyOf:
                                - enum:
                                  - 'a string, such as status: put it in quotes if
                                    it is a number or a word like true, yes or off'
                                - not:
                                    maxLength: 0
                                    minLength: 1
                                description: Name of the field, such as `status`.
                                  Dots lead into nested objects and into all items
                                  of an array, as in `result.status`.
                                maxLength: 128
                                type: string
                                x-kubernetes-validations:
                                - message: 'field must be a name such as status, or
                                    names with dots between them such as result.status,
                                    with no index: all items of an array are searched'
                                  rule: self.matches('^[^.$/[][^.[]*([.][^.[]+)*$')
                                    && !self.matches('(^|[.])[0-9*]+([.]|$)')
                              value:
                                anyOf:
                                - enum:
                                  - 'a string, such as failed or ''false'': put it
                                    in quotes if it is a number or a word like true,
                                    yes or off'
                                - not:
                                    maxLength: 0
                                    minLength: 1
                                description: Value that means a failure, such as `failed`.
                                  Write a number or a boolean in quotes, such as `"false"`.
                                  If unset, the attempt fails if the field exists
                                  and is not null, false, 0 or empty.
                                maxLength: 128
                                nullable: true
                                type: string
                            required:
                            - field
                            type: object
                          headers:
                            additionalProperties:
                              anyOf:
                              - enum:
                                - 'a string, such as ''1'': put it in quotes if it
                                  is a number or a word like true, yes or off'
                              - not:
                                  maxLength: 0
                                  minLength: 1
                              description: HeaderValue is the value of an HTTP header.
                              maxLength: 1024
                              type: string
                              x-kubernetes-validations:
                              - message: a value must be one line without control
                                  characters
                                rule: '!self.matches(''[[:cntrl:]]'')'
                            anyOf:
                            - enum:
                              - 'a map, such as headers: {Host: shop.example.com}'
                            - not:
                                maxProperties: 0
                                minProperties: 1
                            description: 'Headers to add to each request, such as
                              `{Host: shop.example.com, X-Forwarded-Proto: https}`.
                              They replace headers of the same name, including the
                              job''s Content-Type. Every user who can read the pool
                              or its pods can see the values. A name has at most 128
                              characters. Connection, Content-Length, Transfer-Encoding,
                              Upgrade and Workpull-* are reserved.'
                            maxProperties: 16
                            nullable: true
                            type: object
                            x-kubernetes-validations:
                            - message: a name must be at most 128 letters, digits,
                                hyphens, underscores and dots, such as X-Forwarded-Proto
                              rule: self.all(name, name.matches('^[-A-Za-z0-9_.]{1,128}$'))
                            - message: 'Connection, Content-Length, Transfer-Encoding,
                                Upgrade and Workpull-* are reserved for the agent:
                                remove the header'
                              rule: '!self.exists(name, name.matches(''^(?i:connection|content-length|transfer-encoding|upgrade|workpull-.*)$''))'
                            - message: 'two names differ only in case: remove one'
                              rule: self.all(a, self.exists_one(b, a.lowerAscii()
                                == b.lowerAscii()))
                            - message: Host must be a name without a scheme or path,
                                such as shop.example.com
                              rule: self.all(name, name.lowerAscii() != 'host' ||
                                self[name].matches('^[^/ ]+$'))
                          ignoresCancellation:
                            anyOf:
                            - enum:
                              - true or false, without quotes
                            - enum:
                              - true
                              - false
                            description: Lets a job run on when it is canceled or
                              times out, even with `serve` or stopsOnClose.
                            nullable: true
                            type: boolean
                          keepAlive:
                            anyOf:
                            - enum:
                              - true or false, without quotes
                            - enum:
                              - true
                              - false
                            description: |-
                              Reuses a connection for several jobs, which makes short jobs faster. The server must read the whole body of each request. If a job gets no response on a reused connection, it is sent again at once without using up an attempt, so it can run twice.

                              A program that uses `serve` does not need this field. Without it, its connections are reused too, and no job is sent again.
                            nullable: true
                            type: boolean
                          path:
                            anyOf:
                            - enum:
                              - 'a string, such as /jobs: put it in quotes if it is
                                a number or a word like true, yes or off'
                            - not:
                                maxLength: 0
                                minLength: 1
                            default: /
                            description: Path to which jobs are posted, such as `/jobs`.
                              It may have a query.
                            maxLength: 1024
                            type: string
                            x-kubernetes-validations:
                            - message: path must be a URL path that begins with a
                                slash, such as /jobs, with special characters percent-encoded
                              rule: self.matches('^/([-A-Za-z0-9._~!&()*+,;=:@/?]|%[0-9A-Fa-f]{2})*$')
                          port:
                            anyOf:
                            - enum:
                              - a port number without quotes, such as 8080
                            - multipleOf: 1
                              not:
                                maximum: 0
                                minimum: 1
                            default: 8080
                            description: Number of the port on which the server listens,
                              such as 8080. The container gets it in the variable
                              PORT, unless the template sets that. The ports 8081,
                              8082 and 9000 are reserved for the agent.
                            format: int32
                            type: integer
                            x-kubernetes-validations:
                            - message: port must be between 1 and 65535
                              rule: self >= 1 && self <= 65535
                            - message: 'port must not be 8081, 8082 or 9000, which
                                are reserved for the agent: use another port, such
                                as 8080'
                              rule: '!(self in [8081, 8082, 9000])'
                          readyPath:
                            anyOf:
                            - enum:
                              - 'a string, such as /health: put it in quotes if it
                                is a number or a word like true, yes or off'
                            - not:
                                maxLength: 0
                                minLength: 1
                            description: Path that shows whether the server is ready,
                              such as `/health`. The server gets jobs only while it
                              answers a GET of this path with 2xx. If unset, the server
                              is ready when its port is open.
                            maxLength: 1024
                            nullable: true
                            type: string
                            x-kubernetes-validations:
                            - message: readyPath must be a URL path that begins with
                                a slash, such as /health, with special characters
                                percent-encoded
                              rule: self.matches('^(/([-A-Za-z0-9._~!&()*+,;=:@/?]|%[0-9A-Fa-f]{2})*)?$')
                          stopsOnClose:
                            anyOf:
                            - enum:
                              - true or false, without quotes
                            - enum:
                              - true
                              - false
                            description: Set this if your server stops its work when
                              the connection closes, as most model servers do. The
                              agent then closes its side when a job is canceled or
                              times out. Otherwise it waits for the response, which
                              counts as usual. `serve` in Python and TypeScript needs
                              no such setting.
                            nullable: true
                            type: boolean
                          unavailableOn:
                            anyOf:
                            - enum:
                              - 'a list, such as unavailableOn: [503, 409]'
                            - not:
                                maxItems: 0
                                minItems: 1
                            description: |-
                              Status codes with which the server says that it is loading or busy, such as `[503, 409]`. Such an answer does not use up an attempt.

                              The worker then takes no jobs for the time in the Retry-After header, or else for 1 s.
                            items:
                              anyOf:
                              - enum:
                                - a whole number without a unit or quotes, such as
                                  503
                              - multipleOf: 1
                                not:
                                  maximum: 0
                                  minimum: 1
                              format: int32
                              type: integer
                            maxItems: 32
                            nullable: true
                            type: array
                            x-kubernetes-list-type: atomic
                            x-kubernetes-validations:
                            - message: each status code must be between 400 and 599,
                                such as [503, 409]
                              rule: self.all(code, code >= 400 && code <= 599)
                        type: object
                      pull:
                        anyOf:
                        - enum:
                          - 'a map, such as pull: {}'
                        - not:
                            maxProperties: 0
                            minProperties: 1
                        description: 'Lets a loop in the container "worker" ask for
                          jobs over HTTP, at the address in the variable WORKPULL_AGENT_URL.
                          It has no fields: write `pull: {}`.'
                        nullable: true
                        type: object
                    type: object
                    x-kubernetes-validations:
                    - message: 'handler must say how jobs reach the program: set http:
                        {port: 8080}, exec: {command: [python3, job.py]} or pull:
                        {} (with the braces)'
                      rule: has(self.http) || has(self.exec) || has(self.pull)
                    - message: 'handler must have only one of http, exec and pull:
                        remove the others'
                      rule: '(has(self.http) ? 1 : 0) + (has(self.exec) ? 1 : 0) +
                        (has(self.pull) ? 1 : 0) <= 1'
                  membership:
                    default: Attached
                    description: How workers connect to the producer. Attached suits
                      nearly all pools, and any number of such workers can start or
                      die at once. Member is for Go workers whose GoAkt actors must
                      be addressable by name. These join the producer's GoAkt cluster,
                      which suits up to a few tens of workers. A change replaces the
                      pods. A pool with a handler must be Attached.
                    enum:
                    - Attached
                    - Member
                    type: string
                type: object
                x-kubernetes-validations:
                - message: membership must be Attached in a pool with a handler
                  rule: '!has(self.handler) || !has(self.membership) || self.membership
                    != ''Member'''
            required:
            - producerRef
            - template
            type: object
            x-kubernetes-validations:
            - message: progressDeadlineSeconds (600 by default) must be greater than
                minReadySeconds
              rule: '!has(self.minReadySeconds) || !has(self.progressDeadlineSeconds)
                || self.minReadySeconds < self.progressDeadlineSeconds'
            - message: 'template.spec.terminationGracePeriodSeconds is longer than
                drain.timeout, after which running jobs are interrupted: set drain.timeout'
              messageExpression: '''template.spec.terminationGracePeriodSeconds is
                %s, but running jobs are interrupted after drain.timeout (%s): set
                drain.timeout: %ss''.format([string(self.template.spec.terminationGracePeriodSeconds),
                self.drain.timeout, string(self.template.spec.terminationGracePeriodSeconds)])'
              rule: '!has(self.template.spec) || !has(self.template.spec.terminationGracePeriodSeconds)
                || self.template.spec.terminationGracePeriodSeconds <= 30 || !has(self.drain)
                || !has(self.drain.timeout) || !self.drain.timeout.matches(''^([0-9]{1,6}([.][0-9]{1,9})?(ms|s|m|h))+$'')
                || self.template.spec.terminationGracePeriodSeconds <= duration(self.drain.timeout).getSeconds()
                + 5'
            - message: 'template.spec.containers: worker and workpull-agent must have
                no lifecycle.preStop in a pool with a handler, because the hook would
                run before the jobs have finished: remove it (an http or pull handler
                can clean up on SIGTERM)'
              rule: '!has(self.worker) || !has(self.worker.handler) || !has(self.template.spec)
                || self.template.spec.containers.all(c, !has(c.lifecycle) || !has(c.lifecycle.preStop)
                || c.name != ''worker'' && c.name != ''workpull-agent'')'
            - message: 'template.spec.containers: worker must have no command or args
                with handler.exec, because they would not run: move them to worker.handler.exec.command'
              rule: '!has(self.worker) || !has(self.worker.handler) || !has(self.worker.handler.exec)
                || !has(self.template.spec) || self.template.spec.containers.all(c,
                c.name != ''worker'' || (!has(c.command) || c.command.size() == 0)
                && (!has(c.args) || c.args.size() == 0))'
            - message: 'template.spec.containers must have no workpull-agent with
                handler.exec, because the agent runs in the container worker: move
                its settings there'
              rule: '!has(self.worker) || !has(self.worker.handler) || !has(self.worker.handler.exec)
                || !has(self.template.spec) || self.template.spec.containers.all(c,
                c.name != ''workpull-agent'')'
            - message: 'a pool with a budget needs autoscaling, such as {maxReplicas:
                4}'
              rule: '!has(self.budget) || has(self.autoscaling)'
          status:
            default:
              observedGeneration: -1
            description: State of the WorkerPool as the operator last observed it.
              Changes of the pod counts, except desiredReplicas, are written at most
              every 5 s.
            properties:
              busyReplicas:
                description: Number of pods that have a job. Absent while the producer
                  does not report which workers have jobs.
                format: int32
                type: integer
              conditions:
                description: The conditions Ready, Available, Progressing, ReplicaFailure,
                  JobsFailing, JobsStuck and Degraded.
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
              currentRevision:
                description: Revision of the template that was rolled out last. Its
                  pods have this value in the label workpull.dev/revision. Absent
                  until a pod has been ready.
                type: string
              desiredReplicas:
                description: Number of pods that the pool should have.
                format: int32
                type: integer
              failedReplicas:
                description: Number of pods that failed, keep crashing, missed their
                  startup deadline, or are on a lost node.
                format: int32
                type: integer
              idleReplicas:
                description: Number of pods that are registered with the producer
                  and have no job. Absent while the producer does not report which
                  workers have jobs.
                format: int32
                type: integer
              lastDecision:
                description: |-
                  Why a pool with spec.autoscaling has its number of workers.

                  It is updated at once when the desired number changes, or the producer stops or starts answering. Otherwise it is updated at most every 5 s.
                properties:
                  buffered:
                    description: Number of jobs that are dispatched to a worker and
                      have not started. Absent if the producer did not report it.
                    format: int64
                    type: integer
                  desired:
                    description: Number of workers that the operator chose.
                    format: int32
                    type: integer
                  idleTimeoutSeconds:
                    description: The idle timeout that the operator chose from the
                      start time of pods. Absent if autoscaling.idleTimeoutSeconds
                      is set.
                    format: int32
                    type: integer
                  limitedBy:
                    description: |-
                      The limit that set the number of workers. It is empty if the pool has the workers that its jobs need.

                        - MaxReplicas: The jobs need more workers than autoscaling.maxReplicas allows.
                        - MinReplicas: The jobs need fewer workers than autoscaling.minReplicas.
                        - ScheduleMax: The jobs need more workers than the maxReplicas of an active schedule allows.
                        - ScheduleMin: The jobs need fewer workers than the minReplicas of an active schedule.
                        - Budget: The WorkerBudget of spec.budget allows no more workers. The message names the pools that have the rest.
                        - Suspended: spec.suspend is true. All workers are removed. Busy workers finish first.
                        - Jobs: More workers would be idle, because the pool can already run all jobs at once.
                        - RateLimit: More workers would be idle, because of the Producer's delivery.rateLimit.
                        - GroupConcurrency: More workers would be idle, because of the Producer's delivery.groupConcurrency.
                        - LaneLimit: More workers would be idle, because of the concurrency or the rateLimit of a lane.
                        - CircuitBreaker: The pool does not grow yet, because all jobs fail and the Producer's circuit breaker has tripped.
                        - QueueStalled: The pool does not grow, because the Producer's queue is full or too slow to store outcomes, and no job starts.
                        - SpareReplicas: The pool keeps additional idle workers, because of autoscaling.spareReplicas.
                        - Busy: Fewer workers are needed, and the surplus workers are finishing their jobs.
                        - IdleTime: More workers were needed within the idle timeout.
                        - RecentArrival: A free slot and the spare workers are kept, because a job arrived within the idle timeout.
                        - ScheduledJob: Workers were started ahead of time, because a scheduled job is due soon.
                        - UntriedTemplate: One worker runs although none is needed, because of strategy.tryTemplate, or to judge a new template by its jobs.
                        - ScaleUpPolicy: behavior.scaleUp does not allow the pool to grow further yet.
                        - ScaleDownPolicy: behavior.scaleDown does not allow the pool to shrink further yet.
                        - Stabilized: A stabilization window of autoscaling.behavior keeps an earlier number.
                        - StuckPods: Pods cannot be scheduled, fail or are not ready, or the API server refuses more pods.
                        - NoProgress: The workers that were added last did not raise the throughput.
                        - ProducerUnknown: The producer does not answer, so only pods without a node are removed.
                        - ProducerNotFound: The Producer does not exist or is being deleted. All workers are removed. Busy workers finish first.
                    type: string
                  message:
                    description: Human-readable explanation of the decision.
                    type: string
                  running:
                    description: Number of running jobs. Absent if the producer did
                      not report it.
                    format: int64
                    type: integer
                  time:
                    description: When the operator wrote this decision.
                    format: date-time
                    type: string
                  waiting:
                    description: Number of jobs that are not dispatched to a worker.
                      Absent if the producer did not report it.
                    format: int64
                    type: integer
                  warmReplicas:
                    description: Greatest number of surplus workers that stay for
                      that timeout. It follows the recent load. Others stay for 60
                      seconds.
                    format: int32
                    type: integer
                type: object
              lastGoodRevision:
                description: Revision of the latest earlier template that has not
                  failed. The pool goes back to it if spec.template fails jobs that
                  this one finishes. It becomes the revision of spec.template an hour
                  after its rollout, if that has confirmed a job. After a rollback
                  or `kubectl workpull rollout accept`, it does so at once.
                type: string
              observedGeneration:
                description: The metadata.generation that this status describes. It
                  is -1 in a new object, so that tools such as Helm wait for the operator.
                format: int64
                type: integer
              olderRevisions:
                description: Revisions before lastGoodRevision, the latest first,
                  if that template was replaced within its hour. The pool tries them
                  if it fails the same kind of job.
                items:
                  type: string
                type: array
                x-kubernetes-list-type: atomic
              readyReplicas:
                description: Number of ready pods. A pod is ready when it is registered
                  with the producer.
                format: int32
                type: integer
              rejectedRevisions:
                description: Earlier revisions that have failed, or that a rollback
                  has replaced. If you apply one of them again, it is judged like
                  a new template.
                items:
                  type: string
                type: array
                x-kubernetes-list-type: atomic
              replicas:
                description: Number of pods that are neither finished nor terminating.
                  It is capped at desiredReplicas, so that a rollout does not mislead
                  an autoscaler.
                format: int32
                type: integer
              retiringReplicas:
                description: Number of pods that get no more jobs, and are deleted
                  when they have finished their current jobs.
                format: int32
                type: integer
              rolloutBaseline:
                description: |-
                  Highest number of workers that were available at once during the current rollout, up to the desired number. Absent while no worker needs to be replaced.

                  When the rollout has to make room on a full cluster, it goes at most one worker below this number.
                format: int32
                type: integer
              selector:
                description: Label selector of the pool's pods. Autoscalers read it
                  through the scale subresource.
                type: string
              startingReplicas:
                description: Number of pods that wait for a node, or have not been
                  ready since they last started.
                format: int32
                type: integer
              template:
                description: Whether spec.template works. While it fails, new workers
                  get the template of lastGoodRevision.
                properties:
                  message:
                    description: Message of the last failure. It stays when the pod
                      is gone.
                    type: string
                  reason:
                    description: Reason of the last failure, as in the condition ReplicaFailure.
                      Absent unless the state is Failed.
                    type: string
                  revision:
                    description: Revision of the template. Its pods have this value
                      in the label workpull.dev/revision.
                    type: string
                  rolledOutAt:
                    description: When the rollout of the template ended. For an hour
                      from then, the pool can still go back to lastGoodRevision.
                    format: date-time
                    type: string
                  state:
                    description: The state is Trying while the template's first pods
                      start, or their jobs are compared with the last good template's.
                      It is Proven once a pod has been ready for spec.minReadySeconds
                      and, if short jobs arrive, has confirmed one. It is Failed if
                      a pod failed before that, or if its pods fail jobs that the
                      template of lastGoodRevision finishes. It is Untried if the
                      pool has needed no workers.
                    type: string
                type: object
              terminatingReplicas:
                description: Number of pods that are being deleted. They do not count
                  as capacity.
                format: int32
                type: integer
              undoneRevision:
                description: Revision of spec.template, while `kubectl workpull rollout
                  undo` keeps it from the workers. The other fields then describe
                  the earlier template that they get.
                type: string
              updatedReplicas:
                description: Number of pods that were created from the current spec.template.
                format: int32
                type: integer
            type: object
        required:
        - spec
        type: object
        x-kubernetes-validations:
        - message: metadata.name must be at most 50 lower-case letters, digits or
            dashes, such as mail-workers, because pods get their names from it
          rule: self.metadata.name.size() <= 50 && self.metadata.name.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?$')
    served: true
    storage: true
    subresources:
      scale:
        labelSelectorPath: .status.selector
        specReplicasPath: .spec.replicas
        statusReplicasPath: .status.replicas
      status: {}
