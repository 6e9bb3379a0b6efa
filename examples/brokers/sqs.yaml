# Jobs from an SQS queue: docs/guides/brokers.md. First put your queue's URL below, and create the Secret:
#   kubectl create secret generic aws --from-literal=AWS_ACCESS_KEY_ID=KEY --from-literal=AWS_SECRET_ACCESS_KEY=SECRET
apiVersion: workpull.dev/v1alpha1
kind: Producer
metadata: {name: greetings}
spec:
  sources:
    - name: broker
      sqs: {queueURL: "https://sqs.eu-west-1.amazonaws.com/123456789012/greetings"}
      template: {spec: {containers: [{name: relay, envFrom: [{secretRef: {name: aws}}]}]}}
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
