# Prometheus alerting rules for Workpull. docs/operate/monitoring.md explains them.
#
# The operator's series are missing while it restarts. Alerts that use them end in "or ... ALERTS", which keeps their
# state for up to three minutes without a leader.
groups:
  - name: workpull
    rules:
      # The average covers an operator that crashes soon after each start.
      - alert: WorkpullOperatorDown
        expr: |
          absent(workpull_operator_leader == 1)
          or avg_over_time((max(workpull_operator_leader) or vector(0))[10m:1m]) < 0.25
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: The Workpull operator has no leader, or Prometheus is not scraping it.
          description: Existing workers keep running, but pools do not scale and failed pods are not replaced.

      # Retries of a failed reconcile are up to 17 minutes apart.
      - alert: WorkpullReconcileErrors
        expr: |
          sum by (controller) (
            rate(controller_runtime_reconcile_errors_total[18m]) and on (job, instance) workpull_operator_leader
          ) > 0
        for: 30m
        labels:
          severity: warning
        annotations:
          summary: The operator keeps failing to reconcile.
          description: Check the operator's log for errors from controller {{ $labels.controller }}. The API server may be overloaded.

      # Six of the last ten minutes, which covers a producer that crashes soon after each start.
      - alert: WorkpullProducerUnavailable
        expr: |
          count_over_time((max by (namespace, producer) (workpull_producer_condition{condition="Available"}) == 0)[10m:1m]) >= 6
        labels:
          severity: critical
        annotations:
          summary: A Producer is not accepting jobs.
          description: "To find the cause, run: kubectl -n {{ $labels.namespace }} describe producer {{ $labels.producer }}"

      # A failing source has an alert of its own.
      - alert: WorkpullProducerDegraded
        expr: |
          max by (namespace, producer) (max_over_time(workpull_producer_condition{condition="Degraded", reason!="SourceFailing"}[3m])) == 1
          and on (namespace, producer) workpull_producer_condition{condition="Available"} == 1
          or max by (namespace, producer) (ALERTS{alertname="WorkpullProducerDegraded"})
            and on () max_over_time(workpull_operator_leader[3m]) == 1 unless on () workpull_operator_leader == 1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: A Producer is accepting jobs but is Degraded.
          description: "To find the cause, run: kubectl -n {{ $labels.namespace }} describe producer {{ $labels.producer }}"

      - alert: WorkpullProducerNotScraped
        expr: |
          max by (namespace, producer) (workpull_producer_condition{condition="Available"}) == 1
          unless on (namespace, producer) workpull_jobs_waiting
          or max by (namespace, producer) (ALERTS{alertname="WorkpullProducerNotScraped"})
            and on () max_over_time(workpull_operator_leader[3m]) == 1 unless on () workpull_operator_leader == 1
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: Prometheus has no metrics from a running Producer.
          description: Alerts about the jobs of {{ $labels.namespace }}/{{ $labels.producer }} cannot fire. Check the PodMonitor and NetworkPolicies.

      - alert: WorkpullProducerUnreachable
        expr: |
          max by (namespace, producer) (workpull_pool_producer_reachable) == 0
          and on (namespace, producer) workpull_producer_condition{condition="Available"} == 1
          or max by (namespace, producer) (ALERTS{alertname="WorkpullProducerUnreachable"})
            and on () max_over_time(workpull_operator_leader[3m]) == 1 unless on () workpull_operator_leader == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: A running Producer is not responding to the operator.
          description: The pools of {{ $labels.namespace }}/{{ $labels.producer }} cannot scale with their load. Check the operator's log for the cause.

      # The operator has already compared the templates, so this alert does not wait.
      - alert: WorkpullTemplateFailsJobs
        expr: |
          max by (namespace, producer, pool) (workpull_pool_condition{condition="Degraded", reason="JobsFail"}) == 1
          or max by (namespace, producer, pool) (ALERTS{alertname="WorkpullTemplateFailsJobs"})
            and on () max_over_time(workpull_operator_leader[3m]) == 1 unless on () workpull_operator_leader == 1
        labels:
          severity: warning
        annotations:
          summary: The new template of a WorkerPool fails jobs that its last good template finishes.
          description: "Correct the template. To see the jobs' error, run: kubectl -n {{ $labels.namespace }} describe workerpool {{ $labels.pool }}"

      - alert: WorkpullPoolDegraded
        expr: |
          max by (namespace, producer, pool) (workpull_pool_condition{condition="Degraded", reason!="JobsFail"}) == 1
          or max by (namespace, producer, pool) (ALERTS{alertname="WorkpullPoolDegraded"})
            and on () max_over_time(workpull_operator_leader[3m]) == 1 unless on () workpull_operator_leader == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: A WorkerPool is Degraded and needs manual action.
          description: "To find the cause, run: kubectl -n {{ $labels.namespace }} describe workerpool {{ $labels.pool }}"

      # The range bridges the start of a replacement. Repeated short waits for a node are normal, and are not bridged.
      - alert: WorkpullWorkersFailing
        expr: |
          max by (namespace, producer, pool) (
            max_over_time(workpull_pool_condition{condition="ReplicaFailure", reason!="Unschedulable"}[3m])
            or workpull_pool_condition{condition="ReplicaFailure"}
          ) == 1
          unless on (namespace, pool) ALERTS{alertname=~"WorkpullPoolDegraded|WorkpullTemplateFailsJobs", alertstate="firing"}
          or max by (namespace, producer, pool) (ALERTS{alertname="WorkpullWorkersFailing"})
            and on () max_over_time(workpull_operator_leader[3m]) == 1 unless on () workpull_operator_leader == 1
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: Worker pods are crashing, cannot be scheduled or exceed a quota.
          description: "To find the cause, run: kubectl -n {{ $labels.namespace }} describe workerpool {{ $labels.pool }}"

      # A full pool is normal while another pool of the producer can still grow.
      - alert: WorkpullPoolAtMaximum
        expr: |
          max by (namespace, producer, pool) (workpull_decision_limited_by{limit="MaxReplicas"})
          and on (namespace, pool) workpull_decision_jobs{state=~"waiting|buffered"} > 0
          unless on (namespace, producer) (
            workpull_decision_wanted_workers < workpull_decision_max_workers
            unless on (namespace, pool) workpull_decision_limited_by{limit=~"StuckPods|ScaleUpPolicy"}
            unless on (namespace, producer) workpull_lane_pool
          )
          unless on (namespace, pool) (workpull_lane_pool and on (namespace, producer, lane) (
            workpull_lane_pool and on (namespace, pool) workpull_decision_wanted_workers < workpull_decision_max_workers
            unless on (namespace, pool) workpull_decision_limited_by{limit=~"StuckPods|ScaleUpPolicy"}
          ))
          or max by (namespace, producer, pool) (ALERTS{alertname="WorkpullPoolAtMaximum"})
            and on () max_over_time(workpull_operator_leader[3m]) == 1 unless on () workpull_operator_leader == 1
        for: 30m
        labels:
          severity: warning
        annotations:
          summary: The jobs need more workers than maxReplicas allows.
          description: Jobs of pool {{ $labels.namespace }}/{{ $labels.pool }} are waiting longer than the pool's autoscaling target.

      # The need of the whole budget stays high while its pools take turns. A limit of 0 stops them on purpose.
      - alert: WorkpullBudgetAtLimit
        expr: |
          max by (namespace, budget) (workpull_budget_need > (workpull_budget_limit > 0))
          or max by (namespace, budget) (ALERTS{alertname="WorkpullBudgetAtLimit"})
            and on () max_over_time(workpull_operator_leader[3m]) == 1 unless on () workpull_operator_leader == 1
        for: 30m
        labels:
          severity: warning
        annotations:
          summary: The pools of a WorkerBudget need more than its limit.
          description: "To see which pools wait, run: kubectl -n {{ $labels.namespace }} describe workerbudget {{ $labels.budget }}"

      # The operator has already waited for ten minutes.
      - alert: WorkpullPoolStarved
        expr: |
          max by (namespace, producer, pool) (workpull_pool_condition{condition="Ready", reason="Starved"}) == 0
          or max by (namespace, producer, pool) (ALERTS{alertname="WorkpullPoolStarved"})
            and on () max_over_time(workpull_operator_leader[3m]) == 1 unless on () workpull_operator_leader == 1
        labels:
          severity: warning
        annotations:
          summary: A pool in a WorkerBudget has jobs, and gets no worker.
          description: "To see what it waits for, run: kubectl -n {{ $labels.namespace }} describe workerpool {{ $labels.pool }}"

      # Jobs wait on purpose if all pools are suspended, are closed by a schedule, or wait for a place in a budget that
      # can give them one. Only the operator knows that. A Producer with lanes has the next alert instead.
      - alert: WorkpullJobsWithoutWorkers
        expr: |
          max by (namespace, producer) (workpull_jobs_waiting > 0 and workpull_workers == 0 unless workpull_rate_limit_wait_seconds > 0)
          and on () workpull_operator_leader == 1
          unless on (namespace, producer) workpull_lane_pool
          unless
          count by (namespace, producer) (workpull_pool_desired_workers) == count by (namespace, producer) (
            (
              workpull_decision_max_workers == 0
              or on (namespace, pool) (workpull_budget_pool_need > 0 and workpull_budget_pool_used == 0)
            )
            unless on (namespace, pool) workpull_pool_condition{condition=~"Degraded|Ready", reason=~"BudgetUnavailable|ResourceNotRequested|PodExceedsBudget|Starved"}
            or on (namespace, pool) workpull_pool_condition{condition="Available", reason="Suspended"}
          )
          or max by (namespace, producer) (ALERTS{alertname="WorkpullJobsWithoutWorkers"})
            and on () max_over_time(workpull_operator_leader[3m]) == 1 unless on () workpull_operator_leader == 1
        for: 15m
        labels:
          severity: critical
        annotations:
          summary: Jobs are waiting, and no worker is registered.
          description: "To find the cause, run: kubectl -n {{ $labels.namespace }} get workerpools"

      - alert: WorkpullLaneStalled
        expr: |
          max by (namespace, producer, lane) (
            workpull_lane_oldest_unstarted_job_age_seconds > 0 unless workpull_lane_paused == 1 unless workpull_lane_rate_limit_wait_seconds > 0
          )
          and on (namespace, producer) workpull_lane_pool
          and on () workpull_operator_leader == 1
          unless on (namespace, producer, lane) (
            workpull_kind_jobs{state="running"} > 0 or rate(workpull_kind_confirmed_total[2m]) > 0 or rate(workpull_kind_rejected_total[2m]) > 0
          )
          unless
          count by (namespace, producer, lane) (workpull_lane_pool) == count by (namespace, producer, lane) (workpull_lane_pool and on (namespace, pool) (
            (
              workpull_decision_max_workers == 0
              or on (namespace, pool) (workpull_budget_pool_need > 0 and workpull_budget_pool_used == 0)
            )
            unless on (namespace, pool) workpull_pool_condition{condition=~"Degraded|Ready", reason=~"BudgetUnavailable|ResourceNotRequested|PodExceedsBudget|Starved"}
            or on (namespace, pool) workpull_pool_condition{condition="Available", reason="Suspended"}
          ))
          or max by (namespace, producer, lane) (ALERTS{alertname="WorkpullLaneStalled"})
            and on () max_over_time(workpull_operator_leader[3m]) == 1 unless on () workpull_operator_leader == 1
        for: 15m
        labels:
          severity: critical
        annotations:
          summary: Jobs are waiting in a lane, and none of them starts.
          description: "To find the cause for the lane {{ $labels.lane }}, run: kubectl workpull top {{ $labels.producer }} -n {{ $labels.namespace }}"

      # The producer has already waited for up to 30 s. The range bridges its restart.
      - alert: WorkpullJobsFailing
        expr: max by (namespace, producer) (max_over_time(workpull_jobs_failing[2m])) > 0
        labels:
          severity: warning
        annotations:
          summary: Jobs are failing, and none succeeds.
          description: "To see the commonest reason, run: kubectl workpull top {{ $labels.producer }} -n {{ $labels.namespace }}"

      # The producer has already waited for 30 s. The range bridges its restart.
      - alert: WorkpullKindOnlyFails
        expr: |
          max by (namespace, producer, lane, kind) (max_over_time(workpull_kind_jobs_stuck{cause="failing"}[2m])) > 0
          unless on (namespace, producer, lane) max_over_time(workpull_lane_jobs_failing[2m]) > 0
        labels:
          severity: warning
        annotations:
          summary: The jobs of one kind are failing, and none of them succeeds.
          description: "To see the error of the kind '{{ $labels.kind }}', run: kubectl workpull top {{ $labels.producer }} -n {{ $labels.namespace }}"

      # The producer has already waited for a minute or more.
      - alert: WorkpullJobsStuck
        expr: max by (namespace, producer, lane, kind) (max_over_time(workpull_kind_jobs_stuck{cause="overdue"}[2m])) > 0
        labels:
          severity: warning
        annotations:
          summary: Jobs have run far longer than their kind usually does, while others wait.
          description: "To see the jobs of the kind '{{ $labels.kind }}', run: kubectl workpull top {{ $labels.producer }} -n {{ $labels.namespace }}"

      # irate notices the start, which earlier successes hide from rate. rate keeps the alert from flapping.
      # The minimum leaves out the retries of a single job.
      - alert: WorkpullMostAttemptsFailing
        expr: |
          max by (namespace, producer) (
            increase(workpull_jobs_rejected_total[2m]) >= 20
            and (
              irate(workpull_jobs_rejected_total[2m]) > 9 * irate(workpull_jobs_confirmed_total[2m])
              or rate(workpull_jobs_rejected_total[2m]) > 9 * rate(workpull_jobs_confirmed_total[2m])
            )
          )
          unless on (namespace, producer) (max_over_time(workpull_jobs_failing[2m]) > 0 or max_over_time(workpull_kind_jobs_stuck{cause="failing"}[2m]) > 0)
        for: 30s
        labels:
          severity: warning
        annotations:
          summary: More than nine in ten attempts are failing.
          description: "To see the reasons, run: kubectl workpull jobs {{ $labels.producer }} -n {{ $labels.namespace }} --state delayed --by reason"

      # With lanes, only those count that have both running and waiting jobs. The others have WorkpullLaneStalled.
      - alert: WorkpullJobsNotFinishing
        expr: |
          max by (namespace, producer) (
            workpull_jobs_waiting + workpull_jobs_in_flight - workpull_jobs_running > 0
            and workpull_workers > 0
            and rate(workpull_jobs_confirmed_total[5m]) == 0
            unless workpull_rate_limit_wait_seconds > 300
          )
          unless on (namespace, producer) (workpull_lane_pool unless on (namespace, producer) (
            workpull_lane_oldest_unstarted_job_age_seconds > 0 and on (namespace, producer, lane) workpull_kind_jobs{state="running"} > 0
            unless workpull_lane_paused == 1 unless workpull_lane_rate_limit_wait_seconds > 300
          ))
          unless on (namespace, producer) max_over_time(workpull_kind_jobs_stuck{cause="overdue"}[2m]) > 0
        for: 45m
        labels:
          severity: warning
        annotations:
          summary: Jobs are waiting, and the workers are not finishing any.
          description: The handlers of {{ $labels.namespace }}/{{ $labels.producer }} are stuck or unavailable, or their jobs take very long.

      # Jobs grow old on purpose while all pools are suspended, are closed by a schedule or wait for their turn in a
      # budget, behind a rate limit, in a full group, or in a lane that is held back. The pools then get an hour to catch up.
      - alert: WorkpullJobWaitingLong
        expr: |
          max by (namespace, producer) (workpull_oldest_unstarted_job_age_seconds > 3600 and workpull_workers > 0)
          unless max_over_time((
            count by (namespace, producer) (workpull_pool_desired_workers) == count by (namespace, producer) (
              workpull_decision_max_workers == 0
              or on (namespace, pool) workpull_pool_condition{condition="Available", reason="Suspended"}
            )
          )[1h:1m])
          unless on (namespace, producer) (
            max_over_time(workpull_jobs_blocked[1h]) > 0
            or max_over_time(workpull_rate_limit_wait_seconds[1h]) > 0
            or max_over_time(workpull_decision_limited_by{limit=~"RateLimit|LaneLimit"}[1h])
            or max_over_time(workpull_lane_paused[1h]) == 1 or max_over_time(workpull_lane_rate_limit_wait_seconds[1h]) > 0
            or workpull_lane_pool and on (namespace, pool) (
              min_over_time(workpull_decision_max_workers[1h]) == 0
              or max_over_time(workpull_pool_condition{condition="Available", reason="Suspended"}[1h])
            )
          )
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: A job has waited for more than an hour to start.
          description: "To find the jobs that run before it, run: kubectl -n {{ $labels.namespace }} exec service/{{ $labels.producer }} -- /workpull top"

      - alert: WorkpullJobRunningLong
        expr: max by (namespace, producer) (workpull_longest_running_job_age_seconds) > 3600
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: A job has run for more than an hour, and may be stuck.
          description: "To find the job, read the column FOR of: kubectl -n {{ $labels.namespace }} exec service/{{ $labels.producer }} -- /workpull top"

      # A nightly run may take hours for its retry, so an entry fails only once a run has ended badly or was skipped.
      # Runs are skipped on purpose in a paused lane, and while its pools are suspended or are closed by a schedule.
      # The ranges bridge a restart of the producer.
      - alert: WorkpullPeriodicFailing
        expr: |
          max by (namespace, producer, name, lane) (last_over_time(workpull_periodic_failing_seconds[3m])) > 300
          unless on (namespace, producer, name) last_over_time(workpull_periodic_retrying[3m]) == 1
          unless on (namespace, producer, lane) last_over_time(workpull_lane_paused[3m]) == 1
          unless on (namespace, producer)
          count by (namespace, producer) (workpull_pool_desired_workers) == count by (namespace, producer) (
            workpull_decision_max_workers == 0
            or on (namespace, pool) workpull_pool_condition{condition="Available", reason="Suspended"}
          )
          unless on (namespace, producer, lane)
          count by (namespace, producer, lane) (workpull_lane_pool) == count by (namespace, producer, lane) (workpull_lane_pool and on (namespace, pool) (
            workpull_decision_max_workers == 0
            or on (namespace, pool) workpull_pool_condition{condition="Available", reason="Suspended"}
          ))
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: A periodic entry no longer succeeds.
          description: "To see the last outcome of the entry {{ $labels.name }}, run: kubectl workpull periodic {{ $labels.producer }} -n {{ $labels.namespace }}"

      - alert: WorkpullDeadJobs
        expr: max by (namespace, producer) (workpull_jobs_dead) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: Jobs have failed for good.
          description: "Dead jobs in Producer {{ $labels.namespace }}/{{ $labels.producer }}: {{ $value }}. Redrive or drop them."

      - alert: WorkpullQueueErrors
        expr: sum by (namespace, producer) (rate(workpull_queue_errors_total[3m])) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: Operations on a durable queue keep failing.
          description: Check the log and the disk or database of Producer {{ $labels.namespace }}/{{ $labels.producer }}.

      - alert: WorkpullQueueWentBack
        expr: sum by (namespace, producer) (increase(workpull_queue_gaps_total[1h])) > 0
        labels:
          severity: critical
        annotations:
          summary: PostgreSQL has lost commits that it had acknowledged.
          description: Accepted jobs may be missing. The log of Producer {{ $labels.namespace }}/{{ $labels.producer }} says how many, and since when to submit jobs again.

      # This covers a source in the state ProducerFull, because its relay gets 429 at least once a second.
      - alert: WorkpullBacklogFull
        expr: sum by (namespace, producer) (rate(workpull_intake_requests_total{code="429"}[3m])) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: A Producer is refusing jobs because its backlog is full.
          description: Add workers to Producer {{ $labels.namespace }}/{{ $labels.producer }}, or raise its spec.intake.maxPending. If workpull_job_memory_ratio is 1 or more, remove dead jobs or raise its memory limit.

      # Three of the last five minutes, which covers a relay that crashes soon after each start, and a restart of the
      # operator. A fault of the producer affects all its sources, so those minutes do not count.
      - alert: WorkpullSourceNotWorking
        expr: |
          count_over_time((
            max by (namespace, producer, source) (workpull_source_state{state=~"Starting|Failing|Unknown"}) == 1
            unless on (namespace, producer) (
              workpull_producer_condition{condition="Available"} == 0
              or ALERTS{alertname=~"WorkpullQueueErrors|WorkpullProducerUnreachable", alertstate="firing"}
            )
          )[5m:1m]) >= 3
        for: 8m
        labels:
          severity: critical
        annotations:
          summary: The messages of a source are not becoming jobs, or its relay does not answer.
          description: "To find the cause, read the status of source {{ $labels.source }} in: kubectl -n {{ $labels.namespace }} describe producer {{ $labels.producer }}"

      # The range bridges a restart of the relay or the operator.
      - alert: WorkpullSourceMessagesSetAside
        expr: max by (namespace, producer, source) (last_over_time(workpull_source_messages_set_aside[3m])) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: Messages of a source were refused, and did not become jobs.
          description: "Messages set aside in source {{ $labels.source }} of Producer {{ $labels.namespace }}/{{ $labels.producer }}: {{ $value }}. Correct or delete them. An outbox has the reasons in its column relay_error. RabbitMQ's queue NAME.set-aside and SQS's dead-letter queue have them as Workpull-Reason on each message. The relay also logs them."
