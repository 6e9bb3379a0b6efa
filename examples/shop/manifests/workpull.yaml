apiVersion: workpull.dev/v1alpha1
kind: Producer
metadata: {name: invoices, namespace: shop}
spec:
  queue:
    embedded:
      volumeClaimTemplate: # uses the cluster's default storage class
        spec:
          accessModes: [ReadWriteOnce] # some storage classes lack the default, ReadWriteOncePod
          resources: {requests: {storage: 1Gi}}
  security:
    networkPolicy: {intakeFrom: [{podSelector: {matchLabels: {app: web}}}]}
  intake:
    auth: {callers: [{serviceAccount: {name: web}, roles: [Submit, Read]}]}
  delivery:
    results: {retention: 24h} # customers can fetch an invoice for a day
    jobTimeout: 1m
  template:
    spec:
      containers:
        - name: producer
          resources: {requests: {cpu: 100m, memory: 512Mi}, limits: {memory: 512Mi}}
---
apiVersion: workpull.dev/v1alpha1
kind: WorkerPool
metadata: {name: invoicers, namespace: shop}
spec:
  producerRef: {name: invoices}
  autoscaling: {maxReplicas: 5}
  worker: {concurrency: 4}
  template:
    spec:
      containers:
        - name: worker
          image: localhost/workpull/example-shop:dev
          args: [worker]
          resources: {requests: {cpu: 100m, memory: 128Mi}, limits: {memory: 128Mi}}
