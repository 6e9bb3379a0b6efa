apiVersion: workpull.dev/v1alpha1
kind: Producer
metadata: {name: app}
spec:
  lanes: [{name: mails}]
---
apiVersion: workpull.dev/v1alpha1
kind: WorkerPool
metadata: {name: celery}
spec:
  producerRef: {name: app}
  autoscaling: {maxReplicas: 3, idleTimeoutSeconds: 10}
  strategy: {tryTemplate: true}
  worker:
    concurrency: 2
    handler: {http: {}}
  template:
    spec:
      containers:
        - name: worker
          image: registry.example/proj:1
          command: [celery, -A, proj, worker]
