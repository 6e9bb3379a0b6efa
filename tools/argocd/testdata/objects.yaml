# Objects as an API server returned them while the operator ran, without the spec, counts and times.
budget-changed:
  kind: WorkerBudget
  metadata: {generation: 2}
  status:
    observedGeneration: 1
    conditions:
      - {type: Ready, status: "True", reason: Ready, message: "the operator divides the limit among the pools"}
budget-new:
  kind: WorkerBudget
  metadata: {generation: 1}
  status:
    observedGeneration: -1
budget-ready:
  kind: WorkerBudget
  metadata: {generation: 1}
  status:
    observedGeneration: 1
    conditions:
      - {type: Ready, status: "True", reason: Ready, message: "the operator divides the limit among the pools"}
budget-too-small:
  kind: WorkerBudget
  metadata: {generation: 1}
  status:
    observedGeneration: 1
    conditions:
      - {type: Ready, status: "False", reason: PodExceedsBudget, message: "one pod of pool large requests 4 nvidia.com/gpu, but the limit of WorkerBudget gpus is 2"}
pool-changed:
  kind: WorkerPool
  metadata: {generation: 2}
  status:
    observedGeneration: 1
    conditions:
      - {type: Ready, status: "True", reason: Ready, message: "all workers are ready"}
      - {type: Available, status: "True", reason: Ready, message: "all workers are ready"}
      - {type: Progressing, status: "False", reason: Stable, message: "no workers are starting or stopping"}
      - {type: ReplicaFailure, status: "False", reason: NoFailure, message: "no pod failures detected"}
      - {type: Degraded, status: "False", reason: AsExpected, message: "no persistent error detected; see the Ready condition for the current state"}
pool-corrected:
  kind: WorkerPool
  metadata: {generation: 9}
  status:
    observedGeneration: 8
    conditions:
      - {type: Ready, status: "False", reason: ImagePullFailed, message: "the template failed earlier: pod fixed-0 cannot start: container worker: image mailer:5: not found"}
      - {type: Available, status: "False", reason: WorkersNotReady, message: "fewer workers are ready than desired"}
      - {type: Progressing, status: "True", reason: RollingOut, message: "the template fails, so new workers get the template that was rolled out last"}
      - {type: ReplicaFailure, status: "True", reason: ImagePullFailed, message: "the template failed earlier: pod fixed-0 cannot start: container worker: image mailer:5: not found"}
      - {type: Degraded, status: "True", reason: ImagePullFailed, message: "the template failed earlier: pod fixed-0 cannot start: container worker: image mailer:5: not found"}
pool-new:
  kind: WorkerPool
  metadata: {generation: 1}
  status:
    observedGeneration: -1
pool-paused:
  kind: WorkerPool
  metadata: {generation: 2}
  status:
    observedGeneration: 2
    conditions:
      - {type: Ready, status: "True", reason: Paused, message: "spec.paused is true; not all workers have the latest template"}
      - {type: Available, status: "True", reason: Ready, message: "all workers are ready"}
      - {type: Progressing, status: "False", reason: Paused, message: "spec.paused is true; not all workers have the latest template"}
      - {type: ReplicaFailure, status: "False", reason: NoFailure, message: "no pod failures detected"}
      - {type: Degraded, status: "False", reason: AsExpected, message: "no persistent error detected; see the Ready condition for the current state"}
pool-ready:
  kind: WorkerPool
  metadata: {generation: 1}
  status:
    observedGeneration: 1
    conditions:
      - {type: Ready, status: "True", reason: Ready, message: "all workers are ready"}
      - {type: Available, status: "True", reason: Ready, message: "all workers are ready"}
      - {type: Progressing, status: "False", reason: Stable, message: "no workers are starting or stopping"}
      - {type: ReplicaFailure, status: "False", reason: NoFailure, message: "no pod failures detected"}
      - {type: Degraded, status: "False", reason: AsExpected, message: "no persistent error detected; see the Ready condition for the current state"}
pool-rolling-out:
  kind: WorkerPool
  metadata: {generation: 3}
  status:
    observedGeneration: 3
    conditions:
      - {type: Ready, status: "False", reason: RollingOut, message: "updated workers available: 0 of 1"}
      - {type: Available, status: "True", reason: Ready, message: "all workers are ready"}
      - {type: Progressing, status: "True", reason: RollingOut, message: "updated workers available: 0 of 1"}
      - {type: ReplicaFailure, status: "False", reason: NoFailure, message: "no pod failures detected"}
      - {type: Degraded, status: "False", reason: AsExpected, message: "no persistent error detected; see the Ready condition for the current state"}
pool-scaled-to-zero:
  kind: WorkerPool
  metadata: {generation: 4}
  status:
    observedGeneration: 4
    conditions:
      - {type: Ready, status: "True", reason: ScaledToZero, message: "the pool is scaled to zero; no pod has tried the template yet"}
      - {type: Available, status: "True", reason: ScaledToZero, message: "the pool is scaled to zero; no pod has tried the template yet"}
      - {type: Progressing, status: "False", reason: Stable, message: "no workers are starting or stopping"}
      - {type: ReplicaFailure, status: "False", reason: NoFailure, message: "no pod failures detected"}
      - {type: Degraded, status: "False", reason: AsExpected, message: "no persistent error detected; see the Ready condition for the current state"}
pool-starting:
  kind: WorkerPool
  metadata: {generation: 1}
  status:
    observedGeneration: 1
    conditions:
      - {type: Ready, status: "False", reason: Scaling, message: "workers are starting or stopping"}
      - {type: Available, status: "False", reason: WorkersNotReady, message: "fewer workers are ready than desired"}
      - {type: Progressing, status: "True", reason: Scaling, message: "workers are starting or stopping"}
      - {type: ReplicaFailure, status: "False", reason: NoFailure, message: "no pod failures detected"}
      - {type: Degraded, status: "False", reason: AsExpected, message: "no persistent error detected; see the Ready condition for the current state"}
pool-suspended-without-ready-producer:
  kind: WorkerPool
  metadata: {generation: 3}
  status:
    observedGeneration: 3
    conditions:
      - {type: Ready, status: "True", reason: Suspended, message: "spec.suspend is true"}
      - {type: Available, status: "True", reason: Suspended, message: "spec.suspend is true"}
      - {type: Progressing, status: "False", reason: Stable, message: "no workers are starting or stopping"}
      - {type: ReplicaFailure, status: "False", reason: NoFailure, message: "no pod failures detected"}
      - {type: Degraded, status: "False", reason: AsExpected, message: "no persistent error detected; see the Ready condition for the current state"}
pool-suspended:
  kind: WorkerPool
  metadata: {generation: 5}
  status:
    observedGeneration: 5
    conditions:
      - {type: Ready, status: "True", reason: Suspended, message: "spec.suspend is true"}
      - {type: Available, status: "True", reason: Suspended, message: "spec.suspend is true"}
      - {type: Progressing, status: "True", reason: Scaling, message: "spec.replicas is 1."}
      - {type: ReplicaFailure, status: "False", reason: NoFailure, message: "no pod failures detected"}
      - {type: Degraded, status: "False", reason: AsExpected, message: "no persistent error detected; see the Ready condition for the current state"}
pool-waiting-for-producer:
  kind: WorkerPool
  metadata: {generation: 2}
  status:
    observedGeneration: 2
    conditions:
      - {type: Ready, status: "False", reason: ProducerNotReady, message: "Producer jobs is not available: the producer has no ready pod"}
      - {type: Available, status: "True", reason: ScaledToZero, message: "the pool is scaled to zero; no pod has tried the template yet"}
      - {type: Progressing, status: "False", reason: Stable, message: "no workers are starting or stopping"}
      - {type: ReplicaFailure, status: "False", reason: NoFailure, message: "no pod failures detected"}
      - {type: Degraded, status: "False", reason: AsExpected, message: "no persistent error detected; see the Ready condition for the current state"}
pool-without-producer:
  kind: WorkerPool
  metadata: {generation: 1}
  status:
    observedGeneration: 1
    conditions:
      - {type: Ready, status: "False", reason: ProducerNotFound, message: "Producer job does not exist or is being deleted"}
      - {type: Available, status: "False", reason: WorkersNotReady, message: "fewer workers are ready than desired"}
      - {type: Progressing, status: "True", reason: Scaling, message: "workers are starting or stopping"}
      - {type: ReplicaFailure, status: "False", reason: NoFailure, message: "no pod failures detected"}
      - {type: Degraded, status: "True", reason: ProducerNotFound, message: "Producer job does not exist or is being deleted"}
pool-wrong-image:
  kind: WorkerPool
  metadata: {generation: 8}
  status:
    observedGeneration: 8
    conditions:
      - {type: Ready, status: "False", reason: ImagePullFailed, message: "the template failed earlier: pod fixed-0 cannot start: container worker: image mailer:5: not found"}
      - {type: Available, status: "False", reason: WorkersNotReady, message: "fewer workers are ready than desired"}
      - {type: Progressing, status: "True", reason: RollingOut, message: "the template fails, so new workers get the template that was rolled out last"}
      - {type: ReplicaFailure, status: "True", reason: ImagePullFailed, message: "the template failed earlier: pod fixed-0 cannot start: container worker: image mailer:5: not found"}
      - {type: Degraded, status: "True", reason: ImagePullFailed, message: "the template failed earlier: pod fixed-0 cannot start: container worker: image mailer:5: not found"}
producer-name-conflict:
  kind: Producer
  metadata: {generation: 1}
  status:
    observedGeneration: 1
    conditions:
      - {type: Ready, status: "False", reason: NameConflict, message: "Service taken already exists and is not owned by this Producer; delete it, or use another name for the Producer"}
      - {type: Available, status: "False", reason: PodNotReady, message: "the producer has no ready pod"}
      - {type: Progressing, status: "True", reason: Deploying, message: "the producer's pods are rolling out"}
      - {type: Degraded, status: "True", reason: NameConflict, message: "Service taken already exists and is not owned by this Producer; delete it, or use another name for the Producer"}
producer-new:
  kind: Producer
  metadata: {generation: 1}
  status:
    observedGeneration: -1
producer-ready:
  kind: Producer
  metadata: {generation: 1}
  status:
    observedGeneration: 1
    conditions:
      - {type: Ready, status: "True", reason: Ready, message: "the producer is accepting jobs"}
      - {type: Available, status: "True", reason: Ready, message: "the producer is accepting jobs"}
      - {type: Progressing, status: "False", reason: Stable, message: "no rollout is in progress"}
      - {type: Degraded, status: "False", reason: AsExpected, message: "no persistent error detected; see the Ready condition for the current state"}
producer-starting:
  kind: Producer
  metadata: {generation: 1}
  status:
    observedGeneration: 1
    conditions:
      - {type: Ready, status: "False", reason: PodNotReady, message: "the producer has no ready pod"}
      - {type: Available, status: "False", reason: PodNotReady, message: "the producer has no ready pod"}
      - {type: Progressing, status: "True", reason: Deploying, message: "the producer's pods are rolling out"}
      - {type: Degraded, status: "False", reason: AsExpected, message: "no persistent error detected; see the Ready condition for the current state"}
