apiVersion: workpull.dev/v1alpha1
kind: Producer
metadata: {name: jobs}
spec:
  queue: {embedded: {ephemeral: true}}
  delivery: {results: {}, maxAttempts: 2, backoff: {initial: 1ms}}
---
apiVersion: workpull.dev/v1alpha1
kind: WorkerPool
metadata: {name: workers}
spec:
  producerRef: {name: jobs}
  replicas: 1
  template:
    spec:
      containers: [{name: worker, image: registry.example/worker:1}]
