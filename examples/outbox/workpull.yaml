# Jobs from the rows of a table: docs/guides/outbox.md. First create the table with outbox.sql, and the Secret:
#   kubectl create secret generic shop-database --from-literal=url='postgres://shop:PASSWORD@database.example/shop'
apiVersion: workpull.dev/v1alpha1
kind: Producer
metadata: {name: greetings}
spec:
  sources:
    - name: shop
      postgres: {urlSecretKeyRef: {name: shop-database, key: url}}
  queue: {postgres: {urlSecretKeyRef: {name: shop-database, key: url}}} # or another database, or a volume
  delivery:
    deduplicationWindow: 24h # longer than any absence of the relay
---
apiVersion: workpull.dev/v1alpha1
kind: WorkerPool
metadata: {name: greeters}
spec:
  producerRef: {name: greetings}
  autoscaling: {maxReplicas: 5}
  template:
    spec:
      containers:
        - name: worker
          image: localhost/workpull/example-hello:dev
