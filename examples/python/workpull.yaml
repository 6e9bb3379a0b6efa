apiVersion: workpull.dev/v1alpha1
kind: Producer
metadata: {name: jobs}
spec:
  queue: {embedded: {ephemeral: true}}
---
apiVersion: workpull.dev/v1alpha1
kind: WorkerPool
metadata: {name: greeters}
spec:
  producerRef: {name: jobs}
  autoscaling: {maxReplicas: 5, targetDrainSeconds: 5, idleTimeoutSeconds: 5}
  worker:
    concurrency: 8
    handler: {http: {}}
  template:
    spec:
      containers:
        - name: worker
          image: registry.example/greeter:1
