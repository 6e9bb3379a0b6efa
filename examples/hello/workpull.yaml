apiVersion: workpull.dev/v1alpha1
kind: Producer
metadata: {name: jobs}
spec:
  queue: {embedded: {ephemeral: true}}
  security: {transport: MutualTLS, networkPolicy: {}}
  intake: {auth: {}} # only kubectl workpull may submit, until you add callers
  delivery:
    circuitBreaker: {} # an outage does not use up attempts
    results: {} # keeps each result of up to 256 KiB for an hour
    maxAttempts: 25 # with this backoff, retries for about 12 hours
    backoff: {max: 1h}
---
apiVersion: workpull.dev/v1alpha1
kind: WorkerPool
metadata: {name: greeters}
spec:
  producerRef: {name: jobs}
  autoscaling: {maxReplicas: 5, targetDrainSeconds: 5, idleTimeoutSeconds: 5}
  template:
    spec:
      containers:
        - name: worker
          image: example.com/hello:1
