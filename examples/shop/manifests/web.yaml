apiVersion: v1
kind: Namespace
metadata: {name: shop}
---
# The Producer lists this ServiceAccount among its callers. It needs no role in Kubernetes.
apiVersion: v1
kind: ServiceAccount
metadata: {name: web, namespace: shop}
automountServiceAccountToken: false
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: web, namespace: shop}
spec:
  replicas: 2
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}} # the Producer's NetworkPolicy admits this label
    spec:
      serviceAccountName: web
      containers:
        - name: web
          image: localhost/workpull/example-shop:dev
          args: [web]
          env:
            - {name: LISTEN, value: ":8000"}
            - {name: INVOICES_URL, value: "http://invoices"}
            - {name: INVOICES_TOKEN_FILE, value: /var/run/invoices/token}
          volumeMounts: [{name: token, mountPath: /var/run/invoices, readOnly: true}]
          ports: [{name: http, containerPort: 8000}]
          readinessProbe: {httpGet: {path: /healthz, port: http}, periodSeconds: 2}
          lifecycle: {preStop: {sleep: {seconds: 5}}} # keeps serving until the Service has dropped the pod
          resources: {requests: {cpu: 50m, memory: 128Mi}, limits: {memory: 256Mi}}
          securityContext:
            runAsNonRoot: true
            readOnlyRootFilesystem: true
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
            seccompProfile: {type: RuntimeDefault}
      volumes:
        - name: token # the audience is workpull.dev/NAMESPACE/PRODUCER
          projected: {sources: [{serviceAccountToken: {audience: workpull.dev/shop/invoices, path: token}}]}
---
apiVersion: v1
kind: Service
metadata: {name: web, namespace: shop}
spec:
  selector: {app: web}
  ports: [{port: 80, targetPort: http}]
