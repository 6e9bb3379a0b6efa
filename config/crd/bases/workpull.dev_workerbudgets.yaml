---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    controller-gen.kubebuilder.io/version: v0.23.0
  name: workerbudgets.workpull.dev
spec:
  group: workpull.dev
  names:
    categories:
    - workpull
    - all
    kind: WorkerBudget
    listKind: WorkerBudgetList
    plural: workerbudgets
    shortNames:
    - wb
    singular: workerbudget
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - jsonPath: .spec.resource
      name: Resource
      type: string
    - jsonPath: .spec.limit
      name: Limit
      type: string
    - jsonPath: .status.used
      name: Used
      type: string
    - jsonPath: .status.need
      name: Need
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
        description: WorkerBudget is an amount of a resource, such as GPUs, that pools
          of several Producers share. A pool joins it with spec.budget. The operator
          moves places between the pools as their jobs require, and interrupts no
          job for that.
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
            description: Desired state of the WorkerBudget.
            properties:
              limit:
                anyOf:
                - type: integer
                - type: string
                description: How much of the resource the pods of all pools may request
                  together, such as `8` or `64Gi`. Pending and terminating pods count
                  too. When you lower it, surplus workers finish their jobs before
                  they are removed. The limit of pods or devices is a whole number.
                  Write a fraction of a core as `1500m`.
                oneOf:
                - enum:
                  - a quantity such as 8 for pods or devices, 64Gi for a size, or
                    1500m for cpu
                - maxItems: 0
                  maxProperties: 0
                  minItems: 1
                  minProperties: 1
                  multipleOf: 1
                  not:
                    enum:
                    - true
                    - false
                pattern: (a quantity such as 8 for pods or devices, 64Gi for a size,
                  or 1500m for cpu){0}^[+-]?([0-9]+(\.[0-9]*)?|\.[0-9]+)([KMGTPE]i|[numkMGTPE]|[eE][+-]?[0-9]{1,3})?$
                x-kubernetes-int-or-string: true
                x-kubernetes-validations:
                - message: limit must be between 0 and 1Pi, such as 8 or 64Gi
                  rule: string(self).matches('^[0-9]{1,16}([.][0-9]{1,9})?(m|k|Ki|[MGTP]i?)?$')
                    && quantity(string(self)).compareTo(quantity('1Pi')) <= 0
              minTurnSeconds:
                anyOf:
                - enum:
                  - a whole number of seconds without a unit or quotes, such as 300
                - multipleOf: 1
                  not:
                    maximum: 0
                    minimum: 1
                description: How long a worker that has become ready keeps its place
                  while its pool has jobs for it, even if another pool waits. A longer
                  time loses less to pod starts, and a shorter time lets pools wait
                  less. Defaults to four times the time that the pool's pods take
                  to start, and at least 30.
                format: int32
                nullable: true
                type: integer
                x-kubernetes-validations:
                - message: minTurnSeconds must be between 1 and 86400 seconds
                  rule: self >= 1 && self <= 86400
              resource:
                anyOf:
                - enum:
                  - 'a string, such as nvidia.com/gpu: put it in quotes if it is a
                    number or a word like true, yes or off'
                - not:
                    maxLength: 0
                    minLength: 1
                default: pods
                description: The resource that the pools share, such as `nvidia.com/gpu`,
                  `cpu` or `memory`. A pod counts with what it requests. With the
                  default, `pods`, each pod counts as one.
                maxLength: 317
                type: string
                x-kubernetes-validations:
                - message: resource must be pods, or a name in the resources of a
                    container, such as nvidia.com/gpu, cpu or memory, without the
                    prefix requests. or limits.
                  rule: self.matches('^(pods|cpu|memory|ephemeral-storage|hugepages-[0-9]+[KMG]i|[a-z0-9]([-a-z0-9.]*[a-z0-9])?/[A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?)$')
                    && !self.startsWith('requests.') && !self.startsWith('limits.')
            required:
            - limit
            type: object
            x-kubernetes-validations:
            - fieldPath: .limit
              message: 'limit must be a whole number for pods and for devices, such
                as 8; for a fraction of a core, set resource: cpu'
              rule: '!(self.resource == ''pods'' || self.resource.contains(''/''))
                || !string(self.limit).matches(''^[0-9]{1,16}([.][0-9]{1,9})?(m|k|Ki|[MGTP]i?)?$'')
                || string(self.limit).matches(''^[0-9]+([kKMGTP]i?)?$'')'
            - fieldPath: .limit
              message: 'limit must be at most 1000000 for pods and cpu, such as 8;
                for a size, set resource: memory'
              rule: '!(self.resource in [''pods'', ''cpu'']) || !string(self.limit).matches(''^[0-9]{1,16}([.][0-9]{1,9})?(m|k|Ki|[MGTP]i?)?$'')
                || quantity(string(self.limit)).compareTo(quantity(''1M'')) <= 0'
            - fieldPath: .limit
              message: 'limit counts bytes for this resource, and must be 0 or at
                least 1Mi: write the unit Mi or Gi, such as 64Gi'
              rule: '!self.resource.matches(''^(memory|ephemeral-storage|hugepages-[^/]*)$'')
                || !string(self.limit).matches(''^[0-9]{1,16}([.][0-9]{1,9})?(m|k|Ki|[MGTP]i?)?$'')
                || quantity(string(self.limit)).compareTo(quantity(''1Mi'')) >= 0
                || quantity(string(self.limit)).compareTo(quantity(''0'')) == 0'
          status:
            default:
              observedGeneration: -1
            description: State of the WorkerBudget as the operator last observed it.
              Changes of the amounts are written at most every 5 s.
            properties:
              conditions:
                description: The condition Ready.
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
              need:
                description: How much of the resource the pools need together. It
                  can be above the limit.
                maxItems: 0
                maxProperties: 0
                minItems: 1
                minProperties: 1
                not:
                  enum:
                  - true
                  - false
                pattern: ^[+-]?([0-9]+(\.[0-9]*)?|\.[0-9]+)([KMGTPE]i|[numkMGTPE]|[eE][+-]?[0-9]{1,3})?$
                x-kubernetes-preserve-unknown-fields: true
              observedGeneration:
                description: The metadata.generation that this status describes. It
                  is -1 in a new object, so that tools such as Helm wait for the operator.
                format: int64
                type: integer
              pools:
                description: The pools that name this budget.
                items:
                  description: BudgetPoolStatus is one pool's part of a budget. All
                    amounts are in the unit of spec.resource.
                  properties:
                    name:
                      description: Name of the WorkerPool.
                      type: string
                    need:
                      description: How much the pool needs for its jobs and its minReplicas,
                        up to its maxReplicas. Idle and spare workers do not count.
                      maxItems: 0
                      maxProperties: 0
                      minItems: 1
                      minProperties: 1
                      not:
                        enum:
                        - true
                        - false
                      pattern: ^[+-]?([0-9]+(\.[0-9]*)?|\.[0-9]+)([KMGTPE]i|[numkMGTPE]|[eE][+-]?[0-9]{1,3})?$
                      x-kubernetes-preserve-unknown-fields: true
                    producer:
                      description: Name of the pool's Producer.
                      type: string
                    share:
                      description: How much the budget gives to the pool now. This
                        includes idle and spare workers whose places no other pool
                        needs.
                      maxItems: 0
                      maxProperties: 0
                      minItems: 1
                      minProperties: 1
                      not:
                        enum:
                        - true
                        - false
                      pattern: ^[+-]?([0-9]+(\.[0-9]*)?|\.[0-9]+)([KMGTPE]i|[numkMGTPE]|[eE][+-]?[0-9]{1,3})?$
                      x-kubernetes-preserve-unknown-fields: true
                    used:
                      description: How much the pool's pods request. It is above the
                        share while retired workers finish their jobs, and below it
                        while the pool waits for those of another pool.
                      maxItems: 0
                      maxProperties: 0
                      minItems: 1
                      minProperties: 1
                      not:
                        enum:
                        - true
                        - false
                      pattern: ^[+-]?([0-9]+(\.[0-9]*)?|\.[0-9]+)([KMGTPE]i|[numkMGTPE]|[eE][+-]?[0-9]{1,3})?$
                      x-kubernetes-preserve-unknown-fields: true
                  required:
                  - name
                  - need
                  - share
                  - used
                  type: object
                type: array
                x-kubernetes-list-map-keys:
                - name
                x-kubernetes-list-type: map
              used:
                description: How much of the resource the pods of the pools request
                  together.
                maxItems: 0
                maxProperties: 0
                minItems: 1
                minProperties: 1
                not:
                  enum:
                  - true
                  - false
                pattern: ^[+-]?([0-9]+(\.[0-9]*)?|\.[0-9]+)([KMGTPE]i|[numkMGTPE]|[eE][+-]?[0-9]{1,3})?$
                x-kubernetes-preserve-unknown-fields: true
            type: object
        required:
        - spec
        type: object
        x-kubernetes-validations:
        - message: metadata.name must be at most 50 lower-case letters, digits or
            dashes, such as gpus
          rule: self.metadata.name.matches('^[a-z0-9]([-a-z0-9]{0,48}[a-z0-9])?$')
    served: true
    storage: true
    subresources:
      status: {}
