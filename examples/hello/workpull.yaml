apiVersion: workpull.dev/v1alpha1
kind: Producer
metadata: {name: jobs}
spec:
  queue: {embedded: {ephemeral: true}}
  security: {transport: MutualTLS, networkPolicy: {}}
  intake: {auth: {}} # only kubectl workpull may submit, until you add callers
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
