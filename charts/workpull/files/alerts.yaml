# Prometheus alerting rules for Workpull. docs/monitoring.md explains them.
groups:
  - name: workpull
    rules:
      - alert: WorkpullOperatorDown
        expr: absent(workpull_operator_leader == 1)
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: No Workpull operator is leading, or it is not scraped.
          description: Running workers go on, but pools do not scale and failed pods are not replaced.

      - alert: WorkpullProducerUnavailable
        expr: max by (namespace, producer) (workpull_producer_condition{condition="Available"}) == 0
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: A Producer accepts no jobs.
          description: "For the cause, run: kubectl -n {{ $labels.namespace }} describe producer {{ $labels.producer }}"

      - alert: WorkpullProducerUnreachable
        expr: |
          max by (namespace, producer) (workpull_pool_producer_reachable) == 0
          and on (namespace, producer) workpull_producer_condition{condition="Available"} == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: A running Producer does not answer the operator.
          description: The pools of {{ $labels.namespace }}/{{ $labels.producer }} do not follow their load. The operator's log has the cause.

      - alert: WorkpullPoolDegraded
        expr: max by (namespace, producer, pool) (workpull_pool_condition{condition="Degraded"}) == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: A WorkerPool has a fault that does not pass by itself.
          description: "For the cause, run: kubectl -n {{ $labels.namespace }} describe workerpool {{ $labels.pool }}"

      # The range bridges the moments in which the replacement of a crashing pod is starting.
      - alert: WorkpullWorkersFailing
        expr: |
          max by (namespace, producer, pool) (max_over_time(workpull_pool_condition{condition="ReplicaFailure"}[3m])) == 1
          unless on (namespace, pool) workpull_pool_condition{condition="Degraded"} == 1
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: Workers crash, find no node or exceed a quota.
          description: "For the cause, run: kubectl -n {{ $labels.namespace }} describe workerpool {{ $labels.pool }}"

      # A full pool is normal while another pool of the producer can still grow.
      - alert: WorkpullPoolAtMaximum
        expr: |
          max by (namespace, producer, pool) (workpull_decision_limited_by{limit="MaxReplicas"})
          and on (namespace, pool) workpull_decision_jobs{state=~"waiting|buffered"} > 0
          unless on (namespace, producer) workpull_decision_wanted_workers < workpull_decision_max_workers
        for: 30m
        labels:
          severity: warning
        annotations:
          summary: The jobs need more workers than maxReplicas allows.
          description: Jobs of pool {{ $labels.namespace }}/{{ $labels.pool }} wait longer than its target.

      # Jobs wait on purpose if all pools are suspended, or closed by a schedule.
      - alert: WorkpullJobsWithoutWorkers
        expr: |
          max by (namespace, producer) (workpull_jobs_waiting > 0 and workpull_workers == 0)
          unless
          count by (namespace, producer) (workpull_pool_desired_workers) == count by (namespace, producer) (
            workpull_decision_max_workers == 0
            or on (namespace, pool) workpull_pool_condition{condition="Available", reason="Suspended"}
          )
        for: 15m
        labels:
          severity: critical
        annotations:
          summary: Jobs are waiting, and no worker is registered.
          description: "For the cause, run: kubectl -n {{ $labels.namespace }} get workerpools"

      - alert: WorkpullDeadJobs
        expr: max by (namespace, producer) (workpull_jobs_dead) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: Jobs have used all their attempts.
          description: "Dead letters of Producer {{ $labels.namespace }}/{{ $labels.producer }}: {{ $value }}. Redrive or drop them."

      - alert: WorkpullQueueErrors
        expr: sum by (namespace, producer) (rate(workpull_queue_errors_total[3m])) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: Operations on a durable queue keep failing.
          description: Check the disk or database of Producer {{ $labels.namespace }}/{{ $labels.producer }}. Its log has the errors.

      - alert: WorkpullBacklogFull
        expr: sum by (namespace, producer) (rate(workpull_intake_requests_total{code="429"}[3m])) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: A Producer refuses jobs because its backlog is full.
          description: Add workers to Producer {{ $labels.namespace }}/{{ $labels.producer }}, or raise its spec.intake.maxPending.
