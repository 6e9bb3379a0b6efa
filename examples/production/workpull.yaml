apiVersion: workpull.dev/v1alpha1
kind: Producer
metadata: {name: jobs, namespace: shop}
spec:
  replicas: 2 # one active pod and one standby
  queue: {postgres: {urlSecretKeyRef: {name: database, key: url}}}
  security:
    networkPolicy: {intakeFrom: [{podSelector: {matchLabels: {app: web}}}]}
  intake:
    auth: {callers: [{serviceAccount: {name: web}, roles: [Submit, Read]}]}
  delivery:
    jobTimeout: 5m
    groupConcurrency: 4 # no customer takes all workers
  template:
    spec:
      priorityClassName: workpull-producer
      tolerations:
        - {key: node.kubernetes.io/not-ready, operator: Exists, effect: NoExecute, tolerationSeconds: 30}
        - {key: node.kubernetes.io/unreachable, operator: Exists, effect: NoExecute, tolerationSeconds: 30}
      containers:
        - name: producer
          resources: {requests: {cpu: 100m, memory: 128Mi}, limits: {memory: 512Mi}}
---
apiVersion: workpull.dev/v1alpha1
kind: WorkerPool
metadata: {name: workers, namespace: shop}
spec:
  producerRef: {name: jobs}
  autoscaling: {minReplicas: 3, maxReplicas: 6}
  worker: {concurrency: 3}
  template:
    spec:
      containers:
        - name: worker
          image: registry.example/worker:1
          resources: {requests: {cpu: 100m, memory: 256Mi}, limits: {memory: 256Mi}}
---
apiVersion: scheduling.k8s.io/v1
kind: PriorityClass
metadata: {name: workpull-producer}
value: 1000
---
apiVersion: v1
kind: ServiceAccount
metadata: {name: web, namespace: shop}
---
# Your application, which submits the jobs.
apiVersion: apps/v1
kind: Deployment
metadata: {name: web, namespace: shop}
spec:
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      serviceAccountName: web
      containers:
        - name: web
          image: registry.example/web:1
          env:
            - {name: JOBS_URL, value: "http://jobs.shop.svc"}
            - {name: JOBS_TOKEN_FILE, value: /var/run/jobs/token}
          volumeMounts: [{name: jobs, mountPath: /var/run/jobs}]
      volumes:
        - name: jobs
          projected: {sources: [{serviceAccountToken: {audience: workpull.dev/shop/jobs, path: token}}]}
