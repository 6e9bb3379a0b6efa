# Jobs from a RabbitMQ queue: docs/guides/brokers.md. First create the queue greetings, and the Secret:
#   kubectl create secret generic broker --from-literal=url='amqp://relay:PASSWORD@rabbitmq.example:5672'
apiVersion: workpull.dev/v1alpha1
kind: Producer
metadata: {name: greetings}
spec:
  sources:
    - name: broker
      rabbitmq: {urlSecretKeyRef: {name: broker, key: url}, queue: greetings}
  queue: {embedded: {volumeClaimTemplate: {spec: {resources: {requests: {storage: 1Gi}}}}}} # or in PostgreSQL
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
