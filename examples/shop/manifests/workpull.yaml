apiVersion: workpull.dev/v1alpha1
kind: Producer
metadata: {name: app, namespace: shop}
spec:
  delivery:
    results: {retention: 24h} # customers can fetch an invoice for a day
    jobTimeout: 1m
  lanes:
    - {name: invoices, kinds: [invoice]}
    - {name: mails, kinds: [mail], rateLimit: {jobs: 5, interval: 1s}} # the provider's limit
  periodic:
    - {name: digest, cron: "0 7 * * *", timeZone: Europe/Berlin, kind: digest, json: {to: owner@example.com}}
    - name: canary # shows that invoices can be made, also on a day without orders
      every: 6h
      kind: invoice
      json: {number: canary, customer: Canary, country: DE, items: [{name: Seed, quantity: 1, cents: 100}]}
---
apiVersion: workpull.dev/v1alpha1
kind: WorkerPool
metadata: {name: light, namespace: shop}
spec:
  producerRef: {name: app}
  lanes: [default, mails]
  autoscaling: {maxReplicas: 2}
  worker: {concurrency: 16}
  template:
    spec:
      containers:
        - name: worker
          image: localhost/workpull/example-shop:dev
          args: [worker]
          env: [{name: JOBS_URL, value: "http://app"}]
          resources: {requests: {cpu: 50m, memory: 128Mi}, limits: {memory: 128Mi}}
---
apiVersion: workpull.dev/v1alpha1
kind: WorkerPool
metadata: {name: heavy, namespace: shop}
spec:
  producerRef: {name: app}
  lanes: [invoices]
  autoscaling: {maxReplicas: 5}
  template:
    spec:
      containers:
        - name: worker
          image: localhost/workpull/example-shop:dev
          args: [worker]
          env: [{name: JOBS_URL, value: "http://app"}]
          resources: {requests: {cpu: 250m, memory: 512Mi}, limits: {memory: 512Mi}}
