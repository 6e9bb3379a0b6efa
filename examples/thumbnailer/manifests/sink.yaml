apiVersion: apps/v1
kind: Deployment
metadata:
  name: thumbnail-sink
  labels: &labels
    app.kubernetes.io/name: thumbnail-sink
spec:
  replicas: 1
  strategy:
    type: Recreate # results are in memory
  selector:
    matchLabels: *labels
  template:
    metadata:
      labels: *labels
    spec:
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: sink
          image: workpull/example-sink:v0.2.0
          ports:
            - name: http
              containerPort: 8080
          readinessProbe:
            httpGet:
              path: /healthz
              port: http
            periodSeconds: 1
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          resources:
            requests:
              cpu: 20m
              memory: 32Mi
            limits:
              memory: 256Mi
---
apiVersion: v1
kind: Service
metadata:
  name: thumbnail-sink
spec:
  selector:
    app.kubernetes.io/name: thumbnail-sink
  ports:
    - name: http
      port: 80
      targetPort: http
