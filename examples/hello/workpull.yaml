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
  template:
    spec:
      containers:
        - name: worker
          image: example.com/hello:1
