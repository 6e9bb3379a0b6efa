apiVersion: workpull.dev/v1alpha1
kind: Producer
metadata: {name: jobs}
spec: {}
---
apiVersion: workpull.dev/v1alpha1
kind: WorkerPool
metadata: {name: model}
spec:
  producerRef: {name: jobs}
  replicas: 1
  worker: {concurrency: 64, handler: {http: {}}}
  template: {spec: {containers: [{name: worker, image: localhost/model}]}}
